"""`./dev help` lists exactly the commands of `dev`, and fits in a terminal."""

import re
import subprocess
import unittest
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parent.parent.parent


def commands_in_source():
    """The patterns of the last `case` in `dev`, and the words after `bench`."""
    cases = (CHECKOUT / "dev").read_text(encoding="utf-8").rpartition("\ncase $word in\n")[2]
    words = {word for patterns in re.findall(r"(?m)^    ([a-z][\w |-]*)\)", cases) for word in patterns.split(" | ")}
    benchmarks = re.search(r'(?m)^bench_words="(.*)"$', (CHECKOUT / "bench/commands.sh").read_text(encoding="utf-8"))[1]
    return {word for word in words if not word.startswith("-")} | {f"bench {word}" for word in benchmarks.split()}


class DevHelp(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.help = subprocess.run([CHECKOUT / "dev", "help"], stdout=subprocess.PIPE, text=True, check=True).stdout

    def test_it_lists_each_command_and_no_others(self):
        commands = commands_in_source()
        self.assertLessEqual({"run", "test-long", "help", "bench zoo"}, commands)
        self.assertEqual(set(re.findall(r"(?m)^  (bench [a-z]+|[a-z][\w-]*)", self.help)), commands, "edit dev-help.sh")

    def test_it_fits_in_100_columns(self):
        self.assertEqual([line for line in self.help.splitlines() if len(line) > 100], [])


if __name__ == "__main__":
    unittest.main()
