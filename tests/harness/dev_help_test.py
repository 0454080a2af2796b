"""`./dev help` lists exactly the commands of `dev`, and fits in a terminal."""

import re
import subprocess
import unittest
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parent.parent.parent


def commands_in_source():
    """The patterns of the last `case` in `dev`, without those that the help does not list."""
    cases = (CHECKOUT / "dev").read_text(encoding="utf-8").rpartition("\ncase $word in\n")[2]
    return set(re.findall(r"(?m)^    ([a-z][\w-]*)\)", cases.partition("# The help does not list")[0]))


class DevHelp(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.help = subprocess.run([CHECKOUT / "dev", "help"], stdout=subprocess.PIPE, text=True, check=True).stdout

    def test_it_lists_each_command_and_no_others(self):
        commands = commands_in_source()
        self.assertLessEqual({"run", "test-long", "bench"}, commands)
        self.assertEqual(set(re.findall(r"(?m)^  ([a-z][\w-]*)", self.help)), commands, "edit cmake/dev/help.sh")

    def test_it_fits_on_one_screen(self):
        self.assertEqual([line for line in self.help.splitlines() if len(line) > 80], [])
        self.assertLess(self.help.count("\n"), 24)

    def test_long_tests_check_their_arguments(self):
        for word, message in (("store", "number of seconds"), ("fuzz", "number of seconds"), ("consensus", "--planted"),
                              ("install", "'fetch'"), ("threads", "no arguments"), ("x", "unknown long test")):
            command = [CHECKOUT / "dev", "test-long", word, "--", "wrong"]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 2)
            self.assertIn(message, done.stderr)

    def test_docs_checks_its_arguments_before_it_builds(self) -> None:
        for words, message in ((["wrong"], "'docs' takes"), (["update", "missing.md"], "not a Markdown file")):
            done = subprocess.run([CHECKOUT / "dev", "docs", *words], capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 2)
            self.assertIn(message, done.stderr)


if __name__ == "__main__":
    unittest.main()
