"""inside.py MODULE [--from INDEX | TEST...]: runs tests of CPython, and prints a line for each. For `run`."""

import errno
import os
import socket
import sys
import time
import unittest

from test import support

# Tests replace and close the standard streams.
REPORT = os.dup2(1, 200, inheritable=False)
OWNER = os.getpid()


def report(*words):
    if os.getpid() == OWNER:
        os.write(REPORT, f"\n@@ {' '.join(words)}\n".encode())


def flatten(suite):
    for each in suite:
        yield from flatten(each) if isinstance(each, unittest.TestSuite) else [each]


class Result(unittest.TestResult):
    def startTest(self, test):
        self.before = len(self.failures), len(self.errors), len(self.skipped)
        report("started", test.id())

    def stopTest(self, test):
        problems = self.failures[self.before[0]:] + self.errors[self.before[1]:]
        if problems:
            report("failed", test.id(), ascii(problems[0][1][-700:]))
        else:
            report("skipped" if len(self.skipped) > self.before[2] else "passed", test.id())

    def addError(self, test, err):
        super().addError(test, err)
        if not isinstance(test, unittest.TestCase):  # in the set-up of a class or module
            report("failed", test.id().replace(" ", ""), ascii(self.errors[-1][1][-700:]))


def hide_missing_udplite() -> None:
    """Makes CPython skip its tests of UDP-Lite if the kernel lacks it, as the simulated one and some real ones do.

    For other optional protocols, CPython tries to open a socket. For this one, it only looks for the constant.
    """
    try:
        socket.socket(socket.AF_INET, socket.SOCK_DGRAM, socket.IPPROTO_UDPLITE).close()
    except OSError as error:
        if error.errno != errno.EPROTONOSUPPORT:
            raise
        del socket.IPPROTO_UDPLITE


def main():
    module, *words = sys.argv[1:]
    hide_missing_udplite()
    support.use_resources = []  # no other machines, nothing huge
    support.verbose = 0
    tests = list(flatten(unittest.defaultTestLoader.loadTestsFromName(f"test.{module}")))
    if words[0] == "--from":
        for index, test in enumerate(tests):
            if index >= int(words[1]):
                report("listed", test.id(), str(index))
        tests = tests[int(words[1]):]
    else:
        tests = [test for test in tests if test.id() in words]
    unittest.TestSuite(tests).run(Result())
    report("done", module)


if __name__ == "__main__":
    # A simulated program is started again when it ends.
    if not os.path.exists("started"):
        os.mkdir("started")
        os.chdir("started")
        main()
    if "SIMULATED" in os.environ:
        time.sleep(1e6)
