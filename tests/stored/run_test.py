"""run_test.py COMMIT NAME=PATH...: all flags of a release still exist, and its check lines give the same verdicts."""

import json
import re
import shlex
import sys
import tempfile
import unittest

from release import Workspace

COMMIT, *PROGRAMS = sys.argv[1:]


def script(text):
    return "; ".join(f"echo {shlex.quote(each)}" if each.startswith("@") else each for each in text.split("; "))


def scenario(first, second="", final="", key=""):
    text = f"final = {json.dumps(script(final))}\n" if final else ""
    text += f'{key}\nduration = "2s"\n[node.n]\nrun = "sleep 1000"\n'
    for name, delay, commands in (("a", 0.1, first), ("b", 0.5, second)):
        if commands:
            text += f"[client.{name}]\nrun = {json.dumps(f'sleep {delay}; {script(commands)}; exec sleep 1000')}\n"
    return text


class RunTest(unittest.TestCase):
    def setUp(self):
        self.workspace = Workspace(COMMIT, PROGRAMS, self.enterContext(tempfile.TemporaryDirectory()))

    def rows(self, name, separator):
        lines = [line for line in (self.workspace.path / name).read_text().splitlines() if not line.startswith("#")]
        self.assertTrue(lines)
        return [[cell.strip() for cell in line.split(separator)] for line in lines]

    def test_flags(self):
        """A flag that takes a value ends with `=`. One that is no longer listed must still be accepted."""
        listed = {
            command["command"]: {name + "=" * bool(option["value"]) for option in command["options"] for name in option["names"]}
            for program in ("piccolo", "piccolo-run")
            for command in json.loads(self.workspace.run(f"{program} --generate json").stdout)
        }
        for command, flags in self.rows("flags.txt", ":"):
            for flag in sorted(set(flags.split()) - listed[command]):
                self.assertTrue(self.workspace.parses(f"{command} {flag.replace('=', ' 1')}"), f"{command} {flag}")

    def test_check_lines(self):
        for code, invariant, *programs in self.rows("checks.txt", "|"):
            with self.subTest(programs):
                (self.workspace.path / "case.toml").write_text(scenario(*programs))
                done = self.workspace.run("piccolo-run -f case.toml --faults none --seeds 1..1 --jobs 1 --check none --json")
                self.assertEqual(done.returncode, int(code), done.stderr)
                if invariant:
                    self.assertIn(invariant, re.findall(r'"invariant": *"([^"]*)"', done.stdout))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
