"""A seed is the same run wherever it is started, and the determinism check notices output that differs."""

import itertools
import os
import resource
import shutil
import subprocess
import threading
from pathlib import Path

import support
from support import main
from workspace import CALM, RunTest

NOBODY = 65534
# Prints what it can find out about its surroundings.
SHELL = """#!/bin/bash
date; id; umask; ulimit -a; locale; env | grep -v '^PWD='; uname -a; nproc; echo $0 $$ $RANDOM; pwd
mkdir -p made; echo more >> made/file; cp input made/copy; ls -ldi --time-style=full-iso . * made/*
stat input /usr/bin/env; stat -f .; ls /proc/self/fd; cat /proc/self/{status,limits} /proc/{loadavg,meminfo,uptime}
"""
PYTHON = """#!/usr/bin/python3 -I
import locale, os, random, signal, time
print(time.tzname, time.localtime(), time.monotonic(), time.process_time(), locale.setlocale(locale.LC_ALL, ""))
print(hash("text"), random.random(), os.listdir("."), os.times(), os.sched_getaffinity(0), os.nice(0))
print(signal.getsignal(signal.SIGHUP), signal.pthread_sigmask(signal.SIG_BLOCK, []), os.access("input", os.W_OK))
"""


def other_limits():
    os.nice(3)
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
    for limit, value in ((resource.RLIMIT_NOFILE, 300), (resource.RLIMIT_STACK, 4 << 20), (resource.RLIMIT_CORE, 0)):
        resource.setrlimit(limit, (value, value))


class Everywhere(RunTest):
    def log_in(self, name, program=None, owner=None, **settings):
        """The log of one seed in a new directory, without the path of that directory.

        Use names of one length. Programs keep the path in memory, so its length can decide when they ask for more.
        """
        directory = Path(name).absolute()
        for file, text, mode in (("shell", SHELL, 0o755), ("python", PYTHON, 0o755), ("input", "text\n", 0o644)):
            self.write(directory / file, text, mode)
        directory.chmod(0o755)
        for each in [directory, *directory.iterdir()] if owner else []:
            os.chown(each, owner, owner)
        words = ["replay", "7", "--node", "a=./shell", "--node", "b=./python", "--duration", "1500ms", "--detail", "logs",
                 "--fault", "500ms power off a, back in 100ms"]
        done = subprocess.run([program or support.PICCOLO, *words], cwd=directory, capture_output=True, text=True,
                              timeout=support.PATIENCE, check=False, **settings)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout, r"a +uid=1000(.|\n)*b +\('UTC'(.|\n)*trace hash: ")
        return done.stdout.replace(str(directory), "DIRECTORY")

    def test_in_another_directory_with_other_settings(self):
        environment = {"PATH": os.environ["PATH"], "TZ": "XYZ-9", "LC_ALL": "POSIX", "LANG": "de_DE.UTF-8", "HOME": "/nowhere",
                       "TMPDIR": os.getcwd(), "PYTHONHASHSEED": "5", "GLIBC_TUNABLES": "glibc.malloc.perturb=7",
                       "PADDING": "x" * 5000}
        self.assertEqual(self.log_in("one"),
                         self.log_in("two", env=environment, umask=0o077, preexec_fn=other_limits))

    def test_as_another_user(self):
        if os.getuid() != 0:
            self.skipTest("not root")
        os.chmod(".", 0o755)
        program = shutil.copy(support.PICCOLO, os.getcwd())
        self.assertEqual(self.log_in("one", program),
                         self.log_in("two", program, NOBODY, user=NOBODY, group=NOBODY, extra_groups=[]))


class Redirection(RunTest):
    def test_a_replay_warns_if_a_program_sees_its_output_file(self):
        for script, warnings in (("ls", 1), ("echo", 0)):
            with open("replay.log", "w") as log:
                done = subprocess.run([support.PICCOLO, "run", "replay", "1", *CALM, "--node", f"a={script}; sleep 99"],
                                      stdout=log, stderr=subprocess.PIPE, text=True, check=True)
            self.assertEqual(done.stderr.count("/replay.log`, which gets this command's output"), warnings, done.stderr)


class Check(RunTest):
    WORDS = ["--node", "a=sh -c 'echo begins; sleep 0.5; cat input; exec sleep 1000'", *CALM, "--check", "all", "--shard", "none"]

    def test_the_trace_hash_covers_the_output(self):
        hashes = set()
        for text in ("one\n", "two\n", "one\n"):
            self.write("input", text)
            hashes.add(self.result(0, [*self.WORDS[:2], *CALM, "replay", "1"])["trace_hash"])
        self.assertEqual(len(hashes), 2)

    def test_the_report_has_the_first_line_that_differs(self):
        for name, text in (("node", "echo begins; sleep 0.5; echo version $1; exec sleep 1000"), ("a", "true"), ("count", "")):
            self.write(name, f"#!/bin/sh\n{text}\n")
        done = subprocess.run([os.environ["PROGRAMS"] + "/checks_world", "sim", *CALM, "--seeds", "1..1", "--shard", "none"],
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 4, done.stdout + done.stderr)
        self.assertRegex(done.stdout,
                         r"first differs at line \d:\n.* 0\.5\d+ +db +version (\d+)\n.* 0\.5\d+ +db +version (?!\1\n)")

    def test_a_file_that_keeps_changing_does_not_matter(self):
        self.write("input", "version 00000000\n")
        self.expect(0, [*self.WORDS, "--seeds", "1..2"])
        has_ended = threading.Event()

        def change_input():
            for number in itertools.takewhile(lambda _: not has_ended.wait(0.0005), itertools.count()):
                self.write("next", f"version {number:08}\n")
                os.replace("next", "input")

        writer = threading.Thread(target=change_input)
        writer.start()
        self.addCleanup(writer.join)
        self.addCleanup(has_ended.set)
        self.expect(0, [*self.WORDS, "--seeds", "1..50"], "all 50 seeds passed")


if __name__ == "__main__":
    main()
