"""What the scripts of this directory share. Their argument is the directory of the programs."""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SOURCES = Path(__file__).resolve().parent.parent.parent
PROGRAMS = Path(sys.argv[1]).resolve()
GTEST, CATCH2, PLAIN = (PROGRAMS / f"{name}_runner" for name in ("gtest", "catch2", "plain"))
# Of the CI system that runs these tests, or of a developer.
FOREIGN = re.compile(r"GTEST_|TEST_|SLURM_|CI_NODE_|CTEST_|PICCOLO_|JOB_COMPLETION_|XML_OUTPUT_FILE$|FIXED$")


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.root = Path(directory.name).resolve()

    def expect(self, code, command, *texts, errors=subprocess.STDOUT, **variables):
        """Runs a list of words, or a line with a shell. Each text must be in the output, apart from line breaks."""
        words = ["bash", "-ec", command] if isinstance(command, str) else command
        own = {name: value for name, value in os.environ.items() if not FOREIGN.match(name)}
        done = subprocess.run(words, cwd=self.root, env=own | {"TMPDIR": str(self.root)} | variables, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=errors, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout)
        for text in texts:
            self.assertIn(text, " ".join(done.stdout.split()))
        return done.stdout

    def line(self, label, output):
        """The first command with this label in a report."""
        found = re.search(rf"(?m)^ *{label}: +(.*)$", output)
        self.assertIsNotNone(found, output)
        return found[1]

    def project(self, lines):
        """A project with piccolo_add_test, in which the programs are the targets `gtest_runner` and `plain_runner`."""
        text = f'cmake_minimum_required(VERSION 4.4)\nproject(user NONE)\ninclude("{SOURCES}/cmake/add_test.cmake")\n'
        for target in ("gtest_runner", "plain_runner", "piccolo::piccolo-run"):
            path = PROGRAMS / target.removeprefix("piccolo::")
            text += f'add_executable({target} IMPORTED)\nset_target_properties({target} PROPERTIES IMPORTED_LOCATION "{path}")\n'
        (self.root / "CMakeLists.txt").write_text(text + lines, encoding="utf-8")


def main():
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
