"""Real nodes of examples/journal, with TLS: journal_test.py BIN"""

import signal
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

BIN = Path(sys.argv.pop(1))


class Journal(unittest.TestCase):
    def setUp(self):
        self.directory = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.run([BIN / "piccolo", "certs", "127.0.0.1", "-o", "tls"], cwd=self.directory, check=True, capture_output=True)
        self.rpc, self.http = ({name: self.reserve_port() for name in ("primary", "backup")} for _ in range(2))
        self.nodes = {}
        self.start("backup")
        self.start("primary")

    def reserve_port(self):
        """Bound, but not listening: no other test gets the port, and a node can listen there."""
        holder = self.enterContext(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{holder.getsockname()[1]}"

    def spawn(self, *words):
        process = self.enterContext(subprocess.Popen([BIN / "journal_node", *words], cwd=self.directory, text=True,
                                                     stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process

    def start(self, name):
        backups = [self.rpc["backup"]] if name == "primary" else []
        self.nodes[name] = self.spawn("serve", "tls/member-127.0.0.1", name, self.rpc[name], self.http[name], *backups)
        self.wait_for_line(name, "Serving RPC")

    def wait_for_line(self, name, words):
        self.assertTrue(any(words in line for line in self.nodes[name].stderr), words)

    def submit(self, number):
        return self.spawn("submit", "tls/client-app", self.rpc["primary"], str(number), "text")

    def page(self, path):
        command = ["curl", "-sS", "--noproxy", "*", "-w", "%{http_code}", f"http://{self.http['primary']}{path}"]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout

    def test_nodes_survive_kill(self):
        for number, name in enumerate(("backup", "primary"), 1):
            self.assertEqual(self.submit(number).stdout.read(), f"record {number}\n")
            self.nodes[name].kill()
            self.nodes[name].wait()
            self.start(name)
        self.assertEqual([self.submit(each).stdout.read() for each in (1, 3)], ["record 1\n", "record 3\n"])
        self.assertEqual([self.page(each) for each in ("/healthz", "/metrics", "/other")], ["ok\n200", "records 3\n200", "404"])

    def test_an_open_request_is_answered_after_sigterm(self):
        self.assertEqual(self.submit(1).stdout.read(), "record 1\n")
        self.nodes["backup"].send_signal(signal.SIGSTOP)
        client = self.submit(2)
        while self.page("/metrics") != "records 2\n200":
            self.assertIsNone(client.poll())
        self.nodes["primary"].terminate()
        self.wait_for_line("primary", "Received SIGTERM")
        self.nodes["backup"].send_signal(signal.SIGCONT)
        self.assertEqual(self.nodes["primary"].wait(), 0)
        self.assertEqual(client.stdout.read(), "record 2\n")


unittest.main()
