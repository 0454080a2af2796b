"""`piccolo demo`: three real nodes, of which one is killed. Nothing is left when it ends."""

import os
import signal
import subprocess

from store_support import Demo, StoreTest, redis, runs
from support import main, piccolo


class DemoTest(StoreTest):
    def test_data_survives_the_leader(self):
        demo = Demo(self)
        ports = [port for port, _ in demo.nodes.values()]
        self.assertEqual(redis(ports[0], "SET", "color", "green"), "OK")
        self.assertEqual([redis(port, "GET", "color") for port in ports], ["green"] * 3)

        port, pid = demo.nodes[demo.leader]
        others = [each for each in ports if each != port]
        os.kill(pid, signal.SIGKILL)
        # The demo has a `sentinel_name`, so a member that loses its leader closes its connections.
        self.wait_until(lambda: all(redis(each, "GET", "color") for each in others), "the others answer")
        self.assertEqual([redis(each, "GET", "color") for each in others], ["green"] * 2)
        demo.read_until(f"{demo.leader} (process {pid}) was killed by SIGKILL. It restarts in 3 s.")
        status = piccolo("status", f"127.0.0.1:{others[0]}")
        self.assertEqual(status.code, 1)
        self.assertRegex(status.out, rf"127\.0\.0\.1:{port} +no answer: connection_refused\n")

        back = demo.read_until(f"{demo.leader} is back: process ")
        self.assertEqual(redis(port, "GET", "color"), "green")
        self.wait_until(lambda: piccolo("status", f"127.0.0.1:{port}").code == 0, "all members answer")
        self.assertEqual([member["keys"] for member in self.members(port).values()], [1, 1, 1])

        self.assertEqual(demo.end(), 0)
        pids = [pid for _, pid in demo.nodes.values()] + [int(back.rsplit("process ", 1)[1].rstrip(".\n"))]
        self.assertEqual([pid for pid in pids if runs(pid)], [])
        self.assertEqual(os.listdir(self.folder), [])

    def test_a_folder_is_kept(self):
        demo = Demo(self, "--directory", "data")
        self.assertEqual((self.folder / "data").stat().st_mode & 0o777, 0o700)
        port, _ = demo.nodes["n1"]
        self.assertEqual(redis(port, "SET", "color", "green"), "OK")
        self.refuse(["demo", "--directory", str(self.folder / "data")], "in use", "--directory")
        self.assertEqual(demo.end(signal.SIGTERM), 0)
        again = Demo(self, "--directory", "data")
        self.assertEqual(redis(port, "GET", "color"), "green")
        # Even a demo that cannot clean up leaves no process.
        again.end(signal.SIGKILL)
        for _, pid in again.nodes.values():
            self.wait_until(lambda pid=pid: not runs(pid), "the node has ended")

    def test_a_signal_before_it_is_ready(self):
        """The signal is pending since before the program was started."""

        def send_early():
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
            os.kill(os.getpid(), signal.SIGTERM)

        demo = self.start("demo", stdout=subprocess.DEVNULL, env=os.environ | {"TMPDIR": str(self.folder)}, preexec_fn=send_early)
        self.assertEqual(demo.wait(), 0)
        self.assertEqual(os.listdir(self.folder), [])

    def test_a_node_that_cannot_start(self):
        (self.folder / "n2").write_text("not a folder", encoding="utf-8")
        self.refuse(["demo", "--directory", str(self.folder)], "n2 did not start: directory `n2`")

    def test_wrong_words(self):
        self.refuse(["demo", "x"], "`x`", "piccolo demo --help")
        self.refuse(["demo", "--directory", ""], "--directory", "empty")
        self.refuse(["demo", "--directory", "/proc/x"], "--directory", "/proc/x")


if __name__ == "__main__":
    main()
