"""Nodes that bypass their Env, and functions of a world that throw: wayward_test.py WAYWARD_WORLDS [CLASS]."""

import ctypes
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
import xml.etree.ElementTree as ET
from pathlib import Path

PROGRAM = str(Path(sys.argv.pop(1)).resolve())
FILE, SOCKET, THREAD = "a wrote a real file", "a used a real socket", "a started a real thread or process"


class Case(unittest.TestCase):
    wrapper = []

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def expect(self, code, words, *texts):
        """Runs a command with its output in a regular file, and returns the output."""
        with (self.root / "output").open("w") as output:
            done = subprocess.run([*self.wrapper, PROGRAM, *words], cwd=self.root, stdout=output, stderr=output, check=False)
        told = (self.root / "output").read_text(encoding="utf-8")
        self.assertEqual(done.returncode, code, told)
        for text in texts:
            self.assertIn(text, told)
        return told

    def campaign(self, code, world, options, *texts):
        return self.expect(code, ["sim", "--world", world, "--seeds", "1..4", "--check", "none", *options.split()], *texts)


class RealCalls(Case):
    def test_each_call_is_named_with_its_stack(self):
        for world, *texts in (
            ("stream", FILE + ': openat("ticket")', "wayward::write_stream", "wayward::node"),
            ("fopen", FILE, "fopen"),
            ("mkstemp", FILE, "wayward::write_temporary_file"),
            ("rename", FILE + ': rename("missing")'),
            ("mkdir", FILE + ': mkdir("data")'),
            ("syscall", FILE + ': unlinkat("missing")'),
            ("opened-earlier", FILE + ": write(", '/journal")'),
            ("killed", FILE, "~AtExit"),
            ("socket", SOCKET, "wayward::open_socket"),
            ("getaddrinfo", SOCKET, "wayward::resolve_address"),
            ("thread", THREAD, "wayward::start_thread"),
            ("async", THREAD, "wayward::node"),
            ("fork", THREAD, "wayward::start_child"),
            ("system", THREAD, "wayward::node"),
            ("beside-executable", SOCKET),
        ):
            with self.subTest(world):
                told = self.campaign(6, world, "--strict --jobs 1", "(in 4 of 4 seeds, first in seed 1)", *texts)
                self.assertEqual(told.count("stack of "), 1, told)

    def test_without_strict_it_is_a_warning(self):
        for options in ("--jobs 2", "--no-fork"):
            self.campaign(0, "stream", "--only 3 " + options, "warning: " + FILE, "(in 1 of 4 seeds, first in seed 3)")
        self.expect(0, ["replay", "3", "--world", "stream"], "warning: " + FILE, "wayward::write_stream")

    def test_a_world_allows_each_kind_alone_and_the_run_stays_the_same(self):
        fingerprints = set()
        cases = {0: [FILE, SOCKET, THREAD], 1: [SOCKET, THREAD], 2: [FILE, THREAD], 4: [FILE, SOCKET], 7: []}
        for allowed, noticed in cases.items():
            told = self.campaign(6 if noticed else 0, "everything", f"--strict --json --allow {allowed}")
            report = json.loads(told[told.index("{"):])  # after the progress
            self.assertEqual([each["text"].split(":")[0] for each in report["warnings"] if each.get("not_simulated")], noticed)
            fingerprints.add(report["fingerprint"])
        self.assertEqual(len(fingerprints), 1)

    def test_shards_keep_the_call_for_merge_and_junit(self):
        self.campaign(0, "socket", "--strict --only 3 --shard 1/2 --jsonl 1.jsonl")
        self.campaign(6, "socket", "--strict --only 3 --shard 2/2 --jsonl 2.jsonl")
        self.expect(6, ["merge", "--junit", "all.xml", "1.jsonl", "2.jsonl"], SOCKET, "first in seed 3", "\n  stack of socket:\n")
        self.assertIn("wayward::open_socket", ET.parse(self.root / "all.xml").find(".//failure").text)

    def test_printing_reading_and_code_outside_of_nodes_are_no_alarm(self):
        for world in ("harmless", "sigsuspend", "ppoll", "outside"):
            self.assertNotIn("real", self.campaign(0, world, "--strict"))
            self.assertNotIn("real", self.expect(0, ["replay", "1", "--world", world, "--pcapng", "run.pcapng"]))

    def test_a_crash_and_a_hang_in_a_system_call_keep_their_stack(self):
        for code, world, options, text in ((1, "abort", "", "SIGABRT"), (3, "pause", "--seed-timeout 1s", "`hang`")):
            told = self.campaign(code, world, "--only 2 " + options, text, "wayward::node")
            self.assertNotIn("piccolo_call_stubs", told)

    def test_strict_says_if_the_guard_is_off(self):
        def trace_me():
            ctypes.CDLL(None).ptrace(0, 0, 0, 0)

        # A traced process stops at `execve` until its tracer lets it continue.
        def traced(*options):
            words = [PROGRAM, "sim", "--world", "stream", "--seeds", "1..2", "--check", "none", "--no-fork", *options]
            environment = os.environ | {"ASAN_OPTIONS": "detect_leaks=0"}  # that check needs ptrace itself
            with subprocess.Popen(words, cwd=self.root, env=environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                                  text=True, preexec_fn=trace_me) as child:
                while os.WIFSTOPPED(status := os.waitpid(child.pid, 0)[1]):
                    ctypes.CDLL(None).ptrace(7, child.pid, 0, 0)  # PTRACE_CONT
                self.assertEqual(status, 0)
                return child.stdout.read()

        self.assertIn("warning: real files, sockets and threads of nodes cannot be noticed under a debugger", traced("--strict"))
        self.assertNotIn("real", traced())


class Outbound(Case):
    """In a network namespace without a route, where a call that is not refused fails with ENETUNREACH."""

    wrapper = ["unshare", "--net", *([] if os.geteuid() == 0 else ["--map-root-user"])]

    def replay(self, code, world, *texts, allow=0):
        return self.expect(code, ["replay", "1", "--world", world, "--allow", str(allow)], *texts)

    def test_a_call_beyond_the_loopback_is_refused_and_fails_the_seed(self):
        for world in ("connect", "sendto", "sendmsg", "sendmmsg", "ipv6", "mapped", "from-thread"):
            with self.subTest(world):
                address = "[fd00::1]" if world == "ipv6" else "10.0.0.1"
                self.replay(1, world, "errno 1;", "`real_socket`", f"tried to reach {address}:7000", "wayward::reach")
        self.campaign(1, "connect", "--only 3", "seed 3 failed `real_socket`", "wayward::reach")

    def test_its_stack_is_also_shown_if_the_program_fails_first(self):
        self.campaign(1, "then-throw", "", "no database", "a tried to reach 10.0.0.1:7000", "stack of connect")

    def test_so_is_that_of_a_destructor_after_a_failure(self):
        self.replay(1, "after-failure", "errno 1;")

    def test_the_loopback_and_allowed_sockets_are_not_refused(self):
        self.replay(0, "loopback", "errno 101;", "warning: " + SOCKET)
        self.replay(0, "connect", "errno 101;", allow=2)
        self.replay(0, "from-thread", "errno 101;", allow=2)
        self.replay(1, "from-thread", "errno 1;", allow=4)


class Exceptions(Case):
    def follow(self, label, report, code, *texts):
        return self.expect(code, shlex.split(re.search(rf"{label}: (.*)", report)[1])[1:], *texts)

    def test_each_function_fails_its_seed_by_name_and_replays(self):
        for world, source, *options in (
            ("build", "`build`"),
            ("always", "the invariant `x`"),
            ("eventually", "the `eventually` condition `x`"),
            ("sometimes", "the `sometimes` condition `x`"),
            ("at-end", "the `at_end` check `x`"),
            ("at-heal", "an action of `at_heal`"),
            ("counter", "the counter `x`"),
            ("progress", "the function of `progress`"),
            ("require", "the requirement `x`"),
            ("set-up", "the condition of `set_up`"),
            ("set-up-state", "the state of `set_up`"),
            ("destructor", "the destructor of an object of `keep`"),
            ("observer", "the observer `wayward::Watcher`"),
            ("role", "the role `x`", "--fault", "100ms kill x, restart in 1ms"),
            ("upgrade", "the function of `upgradable`", "--fault", "100ms upgrade a, restart in 1ms"),
        ):
            with self.subTest(world):
                texts = ("seed 3 failed `exception`", source + " threw: no key")
                told = self.expect(1, ["sim", "--world", world, "--seeds", "1..4", "--only", "3", *options], *texts)
                self.follow("replay", told, 1, *texts)

    def test_the_failure_shrinks(self):
        for world, text in (("build", "no key"), ("at-end", "no key"), ("number", "is not a std::exception")):
            with self.subTest(world):
                told = self.campaign(1, world, "--only 1 --faults all", text)
                self.follow("replay", self.follow("next", told, 0, "shrunk to"), 1, "still fails `exception`", text)

    def test_an_invariant_keeps_its_failure_if_its_state_throws(self):
        self.campaign(1, "state", "--only 3", "seed 3 failed `x`", "the function that tells its state threw: no key")

    def test_a_usage_error_of_build_exits_with_2(self):
        for seed in (1, 3):
            self.campaign(2, "usage", f"--only {seed}", "too few nodes; add one")


if __name__ == "__main__":
    unittest.main()
