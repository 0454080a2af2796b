"""Shared code of the command-line tests. Each file runs as: NAME_test.py PICCOLO [words of unittest]."""

import os
import re
import subprocess
import sys
import unittest
from typing import NamedTuple

PATIENCE = 300  # seconds; sanitized builds are slow
SKIPPED = 4  # the exit code of a program that skipped all of its tests: `skip_code` in tests/CMakeLists.txt
PICCOLO = ""
# The tests set these themselves where they matter.
for _name in ("CI", "NO_COLOR"):
    os.environ.pop(_name, None)


class Outcome(NamedTuple):
    code: int
    out: str
    err: str


def piccolo(*words, **more):
    """Runs the program to its end, without standard input."""
    settings = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "timeout": PATIENCE} | more
    done = subprocess.run([PICCOLO, *words], check=False, **settings)
    return Outcome(done.returncode, _text(done.stdout), _text(done.stderr))


def _text(raw):
    return (raw or b"").decode("utf-8", "surrogateescape")


class CliTest(unittest.TestCase):
    maxDiff = 2000

    def succeed(self, *words):
        """The standard output of a command that must succeed without messages."""
        done = piccolo(*words)
        self.assertEqual((done.code, done.err), (0, ""), words)
        return done.out

    def refuse(self, words, *expected):
        """Checks for a usage error: one line with the expected words, only on standard error."""
        done = piccolo(*words)
        self.assertEqual((done.code, done.out), (2, ""), (words, done.err))
        self.assertRegex(done.err, r"\A[^\n]+\n\Z", words)
        self.assertTrue(done.err.isprintable() or done.err[:-1].isprintable(), (words, done.err))
        self.assertTrue(done.err.startswith("piccolo"), (words, done.err))
        for word in expected:
            self.assertIn(word, done.err, words)

    def hash_of(self, story):
        """The trace hash, which must be on the last line."""
        found = re.search(r"^trace hash: ([0-9a-f]{16})\n\Z", story, re.MULTILINE)
        self.assertTrue(found, f"no trace hash at the end of: {story[-300:]}")
        return found[1]


class _Result(unittest.TextTestResult):
    passed = 0

    def addSuccess(self, test):
        super().addSuccess(test)
        self.passed += 1


class _Runner(unittest.TextTestRunner):
    resultclass = _Result


def main():
    global PICCOLO
    if len(sys.argv) < 2 or not os.access(sys.argv[1], os.X_OK):
        sys.exit("give the piccolo program to test")
    PICCOLO = os.path.abspath(sys.argv.pop(1))
    result = unittest.main(exit=False, testRunner=_Runner).result
    if not result.wasSuccessful():
        sys.exit(1)
    sys.exit(SKIPPED if result.skipped and not result.passed else 0)
