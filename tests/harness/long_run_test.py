"""tests/long_run.py, in a small repository whose `dev` does what the files in build/ say."""

import importlib
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
TABLE = """# comment
@parts = left right
@specific = @parts notes checks/*/*
a | always | | first | left
b | always | | second | @parts *.md
c | always | | third | checks/c
d | matching | | fourth |
e | release | | fifth |
f | demand | | sixth |
"""
sys.path.insert(0, str(CHECKOUT / "tests"))
long_run = importlib.import_module("long_run")


class LongRun(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("tests/long_tests.txt", TABLE)
        self.write("dev", '#!/bin/sh\necho "ran $2"\n[ ! -e build/$2 ] || . build/$2\n')
        self.write(".gitignore", "build\n")
        subprocess.run("chmod +x dev && git init -q && git add -A && git -c user.name=test -c user.email=test@example.com "
                       "-c commit.gpgsign=false commit -qm first", shell=True, cwd=self.root, check=True)

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def expect(self, code, ran, *words):
        done = subprocess.run([sys.executable, "-B", CHECKOUT / "tests/long_run.py", *words], cwd=self.root, capture_output=True,
                              text=True, check=False, start_new_session=True)
        output = done.stdout + done.stderr
        self.assertEqual((done.returncode, "".join(re.findall(r"(?m)^ran ([a-f])", output))), (code, ran), output)
        return output

    def test_it_goes_on_after_a_failure_and_then_repeats_only_that(self):
        self.write("build/b", "exit 3")
        self.assertRegex(self.expect(1, "abc"), r"\na +passed.*\nb +FAILED.*b.log\nc +passed")
        self.write("build/b", "")
        self.expect(0, "b")
        self.expect(0, "")

    def test_it_continues_after_a_kill(self):
        self.write("dev", '#!/bin/sh\n[ ! -e build/$2 ] || kill -KILL 0\necho "ran $2"\n')
        self.write("build/b", "")
        self.expect(-9, "a")
        self.assertRegex(self.expect(1, "", "--table"), r"\nb +unfinished.*\nc +not run")
        (self.root / "build/b").unlink()
        self.expect(0, "bc")

    def test_a_pass_only_counts_for_the_same_files(self):
        self.expect(0, "abc")
        self.write("notes/page.md", "only one test follows pages")
        self.expect(0, "b")
        self.write("new.cpp", "")
        self.assertIn("files have changed since", self.expect(1, "", "--table"))
        self.expect(0, "abc")

    def test_a_pass_survives_the_edits_that_cannot_affect_it(self):
        self.expect(0, "abc")
        for file, ran in (("right/src/x.cpp", "b"), ("left/x.cpp", "ab"), ("left/README.md", "b"), ("checks/c/x.py", "c"),
                          ("checks/cc/x.py", ""), ("notes/picture.png", ""), ("checks/common.py", "abc"),
                          ("leftover/x.cpp", "abc")):
            self.write(file, "new")
            self.expect(0, ran)
        (self.root / "right/src/x.cpp").unlink()
        self.expect(0, "b")

    def test_the_table_has_the_dearest_tests_of_all_long_tests(self):
        self.write("build/a", r"printf '150\trelease\tsmall\n' >>$DEV_CPU_TIMES")
        self.write("build/c", r"printf '900\tasan\tlarge\n' >>$DEV_CPU_TIMES")
        self.assertRegex(self.expect(0, "abc"), r"(?s)9.0 s +asan +large\n +1.5 s +release +small\n.*\ntotal +\d")

    def test_each_tier_adds_its_tests(self):
        self.assertEqual(self.expect(0, "", "--list", "--matching"), '["a", "b", "c", "d"]\n')
        self.expect(0, "abc")
        self.expect(0, "d", "--matching")
        self.expect(0, "e", "--release")
        self.expect(0, "f", "f")

    def test_named_tests_always_run(self):
        self.expect(0, "ca", "c", "a")
        self.expect(0, "a", "a", "a")
        self.assertIn("use some of: a b c", self.expect(2, "", "a", "z"))


class ListOfTheProject(unittest.TestCase):
    def setUp(self):
        scripts = [*CHECKOUT.glob("*/*commands.sh"), *CHECKOUT.glob("cmake/*/*.sh")]
        sources = "".join(each.read_text() for each in [CHECKOUT / "dev", *scripts])
        found = re.findall(r"(?ms)^test_(\w+)\(\) \{( [^\n]*|\n.*?^)\}$", sources)
        self.functions = {name.replace("_", "-"): body for name, body in found}
        self.tests = long_run.read_tests(CHECKOUT / "tests/long_tests.txt")

    def test_it_has_each_function(self):
        self.assertCountEqual(self.functions, ["long", *(test.name for test in self.tests)])

    def test_each_pattern_names_a_file(self):
        for test in self.tests:
            for pattern in test.patterns + test.specific:
                self.assertTrue(any(CHECKOUT.glob(pattern)), f"{test.name}: {pattern}")

    def test_each_test_depends_on_the_files_that_its_function_names(self):
        for test in self.tests:
            for path in re.findall(r"\b(?:tests|examples|docs|deploy)/[\w./-]+", self.functions[test.name]):
                if (CHECKOUT / path).is_file():
                    self.assertTrue(test.depends_on(path), f"{test.name} uses {path}")

    def test_an_edit_of_the_store_keeps_the_results_of_the_simulated_kernel(self):
        affected = {test.name for test in self.tests if test.depends_on("nodes/store/server/src/replica/replica.hpp")}
        self.assertLessEqual({"slow", "store", "upgrade"}, affected)
        self.assertFalse({"cpython", "gallery", "consensus"} & affected)


if __name__ == "__main__":
    unittest.main()
