"""What the simulated kernel refuses is reported, and `--detail syscalls` shows each call."""

import os
import shlex
import subprocess
import sys

from support import main
from workspace import CALM, FEW, IDLE, RunTest, needs_plain_build

RUN = shlex.quote(os.path.abspath(sys.argv[1]))
PYTHON = "/usr/bin/python3 -S"
REFUSAL = "c1 used an unsimulated feature: chroot(...) = EPERM"


class Refusals(RunTest):
    def client(self, rest=""):
        self.write("client.py", f"import ctypes\nfor _ in range(3):\n    ctypes.CDLL(None).syscall(161, 0, 0)\n{rest}")
        return [*IDLE, "--client", f"{PYTHON} client.py", *CALM]

    def test_the_summary_names_each_refusal_once(self):
        output = self.expect(0, [*self.client(), *FEW], "all 3 seeds passed", f"warning: {REFUSAL}\n")
        self.assertEqual(output.count("unsimulated"), 1)

    def test_strict_fails_on_a_refusal_also_after_a_merge(self):
        self.expect(6, [*self.client(), *FEW, "--strict"], REFUSAL)
        for shard in "12":
            self.expect(6, [*self.client(), "--seeds=1..3", "--strict", f"--shard={shard}/2", "--jsonl", shard], REFUSAL)
        self.expect(6, ["merge", "1", "2"], REFUSAL)

    def test_strict_passes_with_ordinary_programs(self):
        self.expect(0, [*IDLE, "--client", f"bash -c 'ls -l / | sort | wc; {PYTHON} -c pass'", *CALM, *FEW, "--strict"], "passed")

    def test_a_failure_names_the_refusals_of_its_run(self):
        self.expect(1, [*self.client("print('@fail x: y')"), *FEW],
                    "c1 used an unsimulated feature, which may be the cause: chroot(...) = EPERM")

    def test_probes_pass_strict_and_are_named_in_a_failure(self):
        self.write("client.py", """import ctypes, socket, sys, time
ctypes.CDLL(None).socket(socket.AF_INET, socket.SOCK_STREAM, socket.IPPROTO_MPTCP)
ctypes.CDLL(None).socket(socket.AF_NETLINK, socket.SOCK_RAW, 9)
ctypes.CDLL(None).setsockopt(socket.socket().detach(), socket.IPPROTO_TCP, 31, b"tls", 4)
for call in 425, 452:  # io_uring_setup, fchmodat2
    ctypes.CDLL(None).syscall(call, 0, 0)
print(*sys.argv[1:], int(time.time()))
""")
        output = self.expect(0, [*IDLE, "--client", f"{PYTHON} client.py @rises n", *CALM, "--seeds=1", "--strict"])
        self.assertNotIn("unsimulated", output)
        self.expect(1, [*IDLE, "--client", f"{PYTHON} client.py @fail x: y", *CALM, "--seeds=1"], "io_uring_setup(...) = ENOSYS",
                    "socket(IPPROTO_MPTCP) = EPROTONOSUPPORT", "socket(NETLINK_AUDIT) = EPROTONOSUPPORT")

    def test_the_trace_marks_a_refusal(self):
        self.expect(0, [*self.client(), "replay", "1", "--detail", "syscalls"], "not simulated: chroot(...) = EPERM",
                    "] chroot(...) = -1 EPERM (Operation not permitted)\n")


class MachineLimits(RunTest):
    @needs_plain_build
    def test_a_limit_of_the_real_machine_is_named_and_fails_no_program(self):
        self.write("client.py", "import mmap, os\nf = os.memfd_create('')\nos.ftruncate(f, 9**7)\nmmap.mmap(f, 0)\nb'x' * 2**28")
        words = shlex.join([*IDLE, "--client", f"{PYTHON} client.py", *CALM, "--recovery-timeout=1m", "replay", "1"])
        for limit, name in ("-v 4000000", "-v"), ("-d 200000", "-d"), ("-n 6", "-Hn"), ("-n 9", "-Hn"), ("-f 2000", "-f"):
            with self.subTest(limit):
                done = subprocess.run(["bash", "-c", f"ulimit {limit}; exec {RUN} {words}"], capture_output=True, text=True)
                self.assertEqual(done.returncode, 6, done.stdout + done.stderr)
                self.assertIn(f"`ulimit {name}`", done.stdout)


class BusyLoops(RunTest):
    def test_a_loop_that_lacks_a_resource_does_not_stop_the_time(self):
        self.write("client.py", """import os, time
full = os.open("/dev/full", os.O_WRONLY)
end = time.monotonic() + 1
for attempt in range(3000):
    try:
        os.write(full, b"x")
    except OSError:
        time.sleep(1e-6)
if time.monotonic() < end:
    print("@fail slow: 3000 attempts took less than a second")
""")
        self.expect(0, [*IDLE, "--client", f"{PYTHON} client.py", *CALM, "--seeds=1"], "passed")


class Trace(RunTest):
    def test_calls_read_like_strace(self):
        self.write("input", "a\tb\n\x1b")
        self.expect(0, [*IDLE, "--client", "sh -c 'cat input missing | sleep 1'", *CALM, "replay", "1", "--detail", "syscalls"],
                    '] openat(AT_FDCWD, "input", O_RDONLY, ', '"a\\tb\\n\\x1b", ', ") = -1 ENOENT (No such file or directory)\n",
                    '] execve("/usr/bin/sleep", ["sleep", "1"], ', "{tv_sec=1, tv_nsec=", ") <unfinished ...>\n",
                    "] exit_group(0) = ?\n")

    def test_tracing_does_not_change_the_run(self):
        words = [*IDLE, "--client", "sh -c 'date | cat'", *CALM, "replay", "1", "--detail"]
        traced, plain = (self.expect(0, [*words, detail], "passed").splitlines() for detail in ("syscalls", "logs"))
        self.assertGreater(len(traced), len(plain))
        self.assertEqual([line for line in traced if " [" not in line], [line for line in plain if " [" not in line])


if __name__ == "__main__":
    main()
