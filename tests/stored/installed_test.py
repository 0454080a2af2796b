"""installed_test.py COMMIT CMAKE BUILD_DIRECTORY [CMAKE_OPTION...]: a release's project works with the installed package.

The project is COMMIT/CMakeLists.txt. COMMIT/tests.txt has the names of its tests."""

import re
import shlex
import sys
import tempfile
import unittest
from pathlib import Path

from release import Workspace

COMMIT, CMAKE, BUILD, *OPTIONS = sys.argv[1:]


class InstalledTest(unittest.TestCase):
    def succeed(self, *words):
        command = shlex.join(map(str, words))
        done = self.workspace.run(command)
        self.assertEqual(done.returncode, 0, f"{command}\n{done.stdout}{done.stderr}")
        return done.stdout

    def lines_of(self, name):
        lines = (self.workspace.path / name).read_text().split()
        self.assertTrue(lines)
        return lines

    def test_the_project_builds_and_passes_its_tests(self):
        self.workspace = Workspace(COMMIT, [], self.enterContext(tempfile.TemporaryDirectory()))
        prefix = self.workspace.path / "prefix"
        self.succeed(CMAKE, "--install", BUILD, "--prefix", prefix)
        self.assertEqual([name for name in self.lines_of("headers.txt") if not (prefix / "include" / name).is_file()], [])
        self.succeed("sh", "build.sh")
        self.succeed(CMAKE, "-B", "build", f"-Dpiccolo_ROOT={prefix}", *OPTIONS)
        self.succeed(CMAKE, "--build", "build")
        report = self.succeed(Path(CMAKE).with_name("ctest"), "--test-dir", "build", "--output-on-failure")
        self.assertCountEqual(re.findall(r"#\d+: (\S+) \.+ +Passed", report), self.lines_of("tests.txt"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
