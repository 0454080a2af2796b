"""list_test.py COMMIT LIST NAME=PATH...: the command lines in the file COMMIT/LIST end with the same exit codes."""

import sys
import tempfile
import unittest

from release import Workspace

COMMIT, LIST, *PROGRAMS = sys.argv[1:]


class ListTest(unittest.TestCase):
    def test_exit_codes(self):
        problems = Workspace(COMMIT, PROGRAMS, self.enterContext(tempfile.TemporaryDirectory())).run_list(LIST)
        self.assertFalse(problems, "\n" + "\n".join(problems))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
