"""`./dev bench`: the help lists all parts and builds nothing, and each part and alias gets its arguments."""

import re
import unittest

from scripts import run

COMMANDS = ["micro", "speed", "bugs", "store", "linux"]


class Commands(unittest.TestCase):
    def shell(self, script: str) -> str:
        """Runs without the functions of `dev`, so an attempt to install or build fails."""
        done = run("bash", "-euc", f"source bench/commands.sh; {script}")
        self.assertEqual((done.returncode, done.stderr), (0, ""), script)
        return str(done.stdout)

    def parts(self, command: str) -> list[str]:
        return self.shell(f"echo ${{bench_parts[{command}]}}").split()

    def listed(self, command: str) -> list[str]:
        return re.findall(r"(?m)^  ([a-z]+) ", self.shell(f"bench {command} --help"))

    def test_the_help_lists_the_commands_and_their_parts(self) -> None:
        self.assertEqual(self.listed(""), COMMANDS)
        for command in COMMANDS:
            self.assertEqual(self.listed(command), self.parts(command))

    def test_the_parts_of_the_store_are_those_of_its_script(self) -> None:
        self.assertIn("--only {" + ",".join(self.parts("store")) + "}", self.shell("bench store --help"))

    def test_each_part_has_help_and_an_alias(self) -> None:
        for command in set(COMMANDS) - {"store"}:
            for part in self.parts(command):
                self.assertIn(f"usage: ./dev bench {command} ", self.shell(f"bench {command} {part} --help"))
                calls = f"bench {command} {part} 'a b' -c; bench {part} 'a b' -c"
                output = self.shell(f'declare -F bench_{part}; bench_{part}() {{ printf "<%s>" "$@"; }}; {calls}')
                self.assertEqual(output, f"bench_{part}\n" + "<a b><-c>" * 2)

    def test_microbenchmarks_run_with_and_without_their_command(self) -> None:
        for words in ("", "echo/1 seeds", "posix_", "--json out.json", "^echo"):
            output = self.shell(f'bench_micro() {{ echo "$*"; }}; bench micro {words}; bench {words}')
            self.assertEqual(output, f"{words}\n" * 2)


if __name__ == "__main__":
    unittest.main()
