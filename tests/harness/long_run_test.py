"""tests/long_run.py, in a small repository whose `dev` does what the files in build/ say."""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]


class LongRun(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("tests/long_tests.txt", "# comment\na | always | | first | old\nb | always pages | | second | old\n"
                   "c | always | | third |\nd | matching | | fourth |\ne | release | | fifth |\n")
        self.write("dev", '#!/bin/sh\necho "ran $2"\n[ ! -e build/$2 ] || . build/$2\n')
        self.write(".gitignore", "build\n")
        subprocess.run("chmod +x dev && git init -q && git add -A && git -c user.name=test -c user.email=test@example.com "
                       "-c commit.gpgsign=false commit -qm first", shell=True, cwd=self.root, check=True)

    def write(self, name, text):
        (self.root / name).parent.mkdir(exist_ok=True)
        (self.root / name).write_text(text)

    def expect(self, code, ran, *words):
        done = subprocess.run([sys.executable, CHECKOUT / "tests/long_run.py", *words], cwd=self.root, capture_output=True,
                              text=True, check=False, start_new_session=True)
        output = done.stdout + done.stderr
        self.assertEqual((done.returncode, "".join(re.findall(r"(?m)^ran ([a-e])", output))), (code, ran), output)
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

    def test_each_tier_adds_its_tests(self):
        self.assertEqual(self.expect(0, "", "--list", "--matching"), '["a", "b", "c", "d"]\n')
        self.expect(0, "abc")
        self.expect(0, "d", "--matching")
        self.expect(0, "e", "--release")

    def test_named_tests_always_run(self):
        self.expect(0, "ca", "c", "a")
        self.expect(0, "ab", "old", "a")
        self.assertIn("use some of: a b c", self.expect(2, "", "a", "z"))

    def test_the_list_of_the_project_has_each_function(self):
        scripts = [*CHECKOUT.glob("*/*commands.sh"), *CHECKOUT.glob("cmake/*/*.sh")]
        sources = "".join(each.read_text() for each in [CHECKOUT / "dev", *scripts])
        listed = re.findall(r"(?m)^\w\S*", (CHECKOUT / "tests/long_tests.txt").read_text().replace("-", "_"))
        self.assertCountEqual(re.findall(r"(?m)^test_(\w+)\(\)", sources), ["long", *listed])


if __name__ == "__main__":
    unittest.main()
