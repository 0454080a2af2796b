"""The verdicts of `run`, with two stand-ins for installed copies."""

import subprocess
import tempfile
import unittest
from pathlib import Path

RUN = Path(__file__).resolve().with_name("run")


class RunTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("old", "new"):
            program = self.root / name / "bin/piccolo"
            program.parent.mkdir(parents=True)
            program.write_text(f"#!/bin/sh\necho {name} | tee -a {self.root}/calls\n")
            program.chmod(0o755)

    def expect(self, code, cases, *names):
        (self.root / "cases.toml").write_text(f"[group]\n{cases}\n")
        done = subprocess.run([RUN, "old", "new", *names, "--cases", "cases.toml", "--out", "out"], cwd=self.root,
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def test_verdicts(self):
        known = 'a.known = "a reason"\na.known_output = "symptom"'
        for script, more, code, verdict in [
            ("true", "", 0, "ok"), ("piccolo | grep new", "", 0, "fixed"), ("piccolo | grep old", "", 1, "BROKEN"),
            ("false | true; true", "", 1, "NEVER PASSES"), ("echo symptom; false", known, 0, "known: a reason"),
            ("false", known, 1, "NEVER PASSES"), ("echo symptom; piccolo | grep old", known, 1, "BROKEN"),
            ("piccolo | grep new", known, 1, "NO LONGER KNOWN"),
        ]:
            self.assertRegex(self.expect(code, f'a.run = "{script}"\n{more}'), rf"\ngroup/a .*\d  {verdict}")

    def test_selection_and_usage_errors(self):
        for code, name in [(0, "good"), (1, "group"), (2, "absent")]:
            self.expect(code, 'good = "true"\nbad = "false"', name)
        for cases in ("", 'a = ""', 'a = {run = "false", known = "a reason"}'):
            self.expect(2, cases)

    def test_only_passes_of_the_same_old_copy_are_cached(self):
        for _ in range(2):
            self.expect(0, 'a = "piccolo"\nb = "piccolo | grep new"')
        (self.root / "old/added").touch()
        self.expect(0, 'a = "piccolo"')
        self.assertEqual((self.root / "calls").read_text().split(), "old new old new  new old new  old new".split())


if __name__ == "__main__":
    unittest.main()
