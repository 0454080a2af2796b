"""release_tests.py accepts exactly the listed differences."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from release_tests import judge, repeated_files, run


class ReleaseTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        tree = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (tree / "CMakeLists.txt").write_text("""
            cmake_minimum_required(VERSION 3.25)
            project(sample NONE)
            enable_testing()
            add_test(passes true)
            add_test(NAME fails COMMAND sh -c "echo 7 is not 6 && false")
            add_test(missing /no/such/program)
            add_test(NAME skips COMMAND sh -c "echo skipped: no IPv6 && exit 4")
            set_tests_properties(skips PROPERTIES SKIP_RETURN_CODE 4)""")
        subprocess.run(["cmake", "-S", tree, "-B", tree], check=True, stdout=subprocess.DEVNULL)
        cls.outcomes = run(tree, tree)

    def verdict(self, *expected):
        lines, is_right = judge(self.outcomes, dict.fromkeys(expected, "on purpose"))
        return is_right, "\n".join(lines)

    def test_listed_failures_pass_and_skips_are_shown(self):
        is_right, text = self.verdict("fails", "missing")
        self.assertTrue(is_right, text)
        self.assertIn("differs as expected: fails (on purpose)", text)
        self.assertIn("skipped: skips (no IPv6)", text)

    def test_each_other_outcome_fails(self):
        for expected, problem in [(["missing"], "BROKEN: fails\n    7 is not 6"), (["fails"], "BROKEN: missing"),
                                  (["fails", "missing", "passes"], "NO LONGER DIFFERS: passes"),
                                  (["fails", "missing", "typo"], "NO SUCH TEST: typo")]:
            is_right, text = self.verdict(*expected)
            self.assertFalse(is_right, text)
            self.assertIn(problem, text)

    def test_a_test_that_varies_may_pass(self):
        self.assertTrue(judge(self.outcomes, dict.fromkeys(["fails", "missing", "passes"], "random"), ["passes"])[1])

    def test_no_tests_are_no_pass(self):
        self.assertFalse(judge({}, {})[1])

    def test_only_unchanged_files_of_cases_are_left_out(self):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for release in ("old", "new"):
            for name, text in [("sim/same_test.cpp", ""), ("sim/changed_test.cpp", release), (f"sim/{release}_test.cpp", ""),
                               ("sim/helper.cpp", ""), ("unlisted/same_test.cpp", "")]:
                (root / release / name).parent.mkdir(parents=True, exist_ok=True)
                (root / release / name).write_text(text)
        self.assertEqual(repeated_files(root / "new", [root / "old/sim"]), {"sim/same_test.cpp"})


if __name__ == "__main__":
    unittest.main()
