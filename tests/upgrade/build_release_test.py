"""build_release builds each release once for all clones. A tiny CMake project stands in for the release."""

import os
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

PROJECT = """
cmake_minimum_required(VERSION 4.4)
project(release NONE)
add_custom_target(piccolo ALL sh ${CMAKE_SOURCE_DIR}/build.sh USES_TERMINAL)
install(PROGRAMS ${CMAKE_BINARY_DIR}/bin/piccolo DESTINATION bin)
"""
# The program is only half written until the build gets a line on its standard input.
BUILD = """
echo >>"$BUILDS"
mkdir bin
echo half >bin/piccolo
echo paused
read -r _ && echo whole >bin/piccolo
"""


class BuildReleaseTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "one/tests/upgrade").mkdir(parents=True)
        shutil.copy(Path(__file__).with_name("build_release"), self.root / "one/tests/upgrade")
        (self.root / "one/CMakeLists.txt").write_text(PROJECT)
        (self.root / "one/build.sh").write_text(BUILD)
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.root), "BUILDS": str(self.root / "builds"),
                            "CXX": "echo compiler 1"}
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "first")
        self.git("clone", ".", "../two")

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *words], cwd=self.root / "one",
                       env=self.environment, capture_output=True, check=True)

    def start(self, clone, *words):
        return self.enterContext(subprocess.Popen(
            [self.root / clone / "tests/upgrade/build_release", *words], env=self.environment, text=True, start_new_session=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE))

    def finish(self, script):
        output, errors = script.communicate("\n")
        self.assertEqual(script.returncode, 0, errors)
        result = Path(output.strip())
        self.assertEqual((result / "bin/piccolo").read_text(), "whole\n")
        return result

    def builds(self):
        return len((self.root / "builds").read_text())

    def test_the_cache_has_one_entry_for_each_commit_and_compiler(self):
        first = self.finish(self.start("one", "HEAD", "--install"))
        self.assertTrue(first.is_relative_to(self.root / ".cache/piccolo-releases"), first)
        self.assertEqual(self.finish(self.start("two", "HEAD")), first)
        self.git("commit", "--allow-empty", "-m", "second")
        other_commit = self.finish(self.start("one", "HEAD"))
        self.environment["CXX"] = "echo compiler 2"
        other_compiler = self.finish(self.start("two", "HEAD"))
        self.assertEqual((len({first, other_commit, other_compiler}), self.builds()), (3, 3))

    def test_a_second_clone_waits_for_the_first(self):
        self.environment["XDG_CACHE_HOME"] = str(self.root / "elsewhere")
        first = self.start("one", "HEAD")
        self.assertIn("paused\n", first.stderr)
        second = self.start("two", "HEAD")
        self.assertIn("waiting", second.stderr.readline())
        result = self.finish(first)
        self.assertEqual((self.finish(second), self.builds()), (result, 1))
        self.assertTrue(result.is_relative_to(self.root / "elsewhere"), result)

    def test_an_interrupted_build_starts_again(self):
        for words in (["HEAD"], ["HEAD", "--install"]):
            killed = self.start("one", *words)
            self.assertIn("paused\n", killed.stderr)
            os.killpg(killed.pid, signal.SIGKILL)
            self.finish(self.start("two", *words))
        self.assertEqual(self.builds(), 4)

    def test_an_unknown_commit_is_an_error(self):
        script = self.start("one", "0123abc")
        output, errors = script.communicate()
        self.assertEqual((script.returncode, output), (1, ""))
        self.assertIn("lacks the commit 0123abc", errors)


if __name__ == "__main__":
    unittest.main()
