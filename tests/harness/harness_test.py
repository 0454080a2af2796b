"""The main function of the test programs, check_command.py, skips.py and repeated_runs report what they must."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent


def run(*command, cwd=None):
    done = subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout


class Assertions(unittest.TestCase):
    def test_a_case_without_an_assertion_fails(self):
        for cases in ("asserts nothing", "*"):
            code, output = run(os.environ["SAMPLES"], cases)
            self.assertEqual(code, 1)
            self.assertEqual(output.count("FAILED"), 1)
            self.assertIn("FAILED: no assertion ran in `asserts nothing`\n", output)

    def test_other_cases_pass_or_are_skipped(self):
        for cases, code in (("asserts", 0), ("skips", 4), ("asserts,skips", 0)):
            self.assertEqual(run(os.environ["SAMPLES"], cases)[0], code, cases)


class Commands(unittest.TestCase):
    def check(self, script, output, *codes):
        options = [f"--exit-code={code}" for code in codes]
        return run(sys.executable, TESTS / "check_command.py", *options, f"--output={output}", "--", "sh", "-c", script)

    def test_the_expected_code_and_output_pass(self):
        self.assertEqual(self.check("echo a; echo b >&2; exit 3", "a.b", 1, 3), (0, "a\nb\n"))

    def test_another_exit_code_fails(self):
        self.assertEqual(self.check("echo ok; exit 6", "ok", 0), (1, "ok\nFAILED: exit code 6, expected 0\n"))
        self.assertEqual(self.check("echo ok; kill -9 $$", "ok", 0), (1, "ok\nFAILED: exit code -9, expected 0\n"))

    def test_other_output_fails(self):
        self.assertEqual(self.check("echo no", "ok", 0), (1, "no\nFAILED: the output does not match 'ok'\n"))

    def test_only_a_command_that_says_so_is_skipped(self):
        self.assertEqual(self.check("echo skipped: no root; exit 4", "ok", 0)[0], 4)
        self.assertEqual(self.check("echo ok; exit 4", "ok", 0)[0], 1)
        self.assertEqual(self.check("echo skipped: no root; exit 1", "ok", 0)[0], 1)


class RepeatedRuns(unittest.TestCase):
    def report(self, repeats):
        """Of tests that pass after so many repeats."""
        with tempfile.TemporaryDirectory() as tree:
            line = "repeated after a stall: run 1 of 6\\\\n"
            tests = [f'add_test([=[{name}]=] printf "passed\\\\n{line * count}")\n' for name, count in repeats.items()]
            (Path(tree) / "CTestTestfile.cmake").write_text("".join(tests), encoding="utf-8")
            self.assertEqual(run(os.environ["CTEST"], cwd=tree)[0], 0)
            return run(TESTS / "conformance/repeated_runs", tree)

    def test_none(self):
        self.assertEqual(self.report({"calm": 0}), (0, "repeated runs of kernel tests: 0\n"))

    def test_each_test_is_listed_with_its_count(self):
        expected = "repeated runs of kernel tests: 3\nrepeated runs: 2 of netns: a b\nrepeated runs: 1 of c\n"
        self.assertEqual(self.report({"netns: a b": 2, "calm": 0, "c": 1}), (0, expected))


class Skips(unittest.TestCase):
    def check(self, *command, name="a", properties="SKIP_RETURN_CODE 4", options=("--strict",)):
        with tempfile.TemporaryDirectory() as directory:
            tree = Path(directory, "release")
            tree.mkdir()
            words = " ".join(f"[=[{word}]=]" for word in command)
            tests = f"add_test(passes true)\nadd_test({name} {words})\nset_tests_properties({name} PROPERTIES {properties})\n"
            (tree / "CTestTestfile.cmake").write_text(tests, encoding="utf-8")
            self.assertEqual(run(os.environ["CTEST"], "--output-junit", "junit.xml", cwd=tree)[0], 0)
            return run(sys.executable, TESTS / "skips.py", *options, tree)

    def assert_refused(self, result, message):
        expected = f"FAILED: skipped, but not in tests/allowed_skips.toml: release | a | {message}\nskips: 1\n"
        self.assertEqual(result, (1, expected))

    def test_a_test_that_did_not_run_is_refused(self):
        self.assert_refused(self.check("sh", "-c", "exit 4"), "did not run")
        self.assert_refused(self.check("true", properties="DISABLED ON"), "did not run")

    def test_a_skip_inside_a_passing_test_is_refused(self):
        self.assert_refused(self.check("sh", "-c", "seq 9999 && echo skipped: no root"), "no root")
        script = "import unittest as u\nclass A(u.TestCase):\n def test_a(s): s.skipTest('')\n def test_b(s): pass\nu.main()"
        self.assert_refused(self.check(sys.executable, "-c", script), "skipped=1")
        self.assert_refused(self.check("echo", "# skipped 2"), "skipped 2")

    def test_other_runs_pass(self):
        self.assertEqual(self.check("echo", "# skipped 0"), (0, "skips: 0\n"))
        self.assertEqual(self.check("echo", "skipped: no name server answers", name="conformance:real")[0], 0)
        self.assertEqual(self.check("echo", "skipped: no root", options=()), (0, "skipped: release | a | no root\nskips: 1\n"))


if __name__ == "__main__":
    unittest.main()
