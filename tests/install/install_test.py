"""Builds the project of docs/install.md with an installed Piccolo and as a subproject: install_test.py BUILD_TREE [words of CMake]"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PICCOLO = Path(__file__).resolve().parent.parent.parent
FETCH = """include(FetchContent)
FetchContent_Declare(piccolo URL nowhere)
FetchContent_MakeAvailable(piccolo)
add_library(other STATIC other.cpp)
"""
for _name in ("CXXFLAGS", "CMAKE_BUILD_TYPE"):
    os.environ.pop(_name, None)


class Install(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name).resolve()
        shutil.copy(PICCOLO / "examples/hello/main.cpp", self.root)
        text = (PICCOLO / "docs/install.md").read_text(encoding="utf-8")
        self.project = re.search(r"```cmake\n(.*?)```", text, re.DOTALL)[1]

    def run_all(self, *words, **more):
        done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False, **more)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def configure(self, project, *words):
        (self.root / "CMakeLists.txt").write_text(project, encoding="utf-8")
        return self.run_all("cmake", "-S", self.root, "-B", self.root / "build", *sys.argv[2:], *words)

    def test_with_find_package(self):
        prefix = self.root / "prefix"
        self.run_all("cmake", "--install", sys.argv[1], "--prefix", prefix)
        self.check_headers(prefix / "include")
        self.run_all(prefix / "bin/piccolo", "--version")
        self.configure(self.project, f"-DCMAKE_PREFIX_PATH={prefix}")
        self.run_all("cmake", "--build", self.root / "build")
        hello = self.root / "build/hello"
        self.assertIn("all 20 seeds passed", self.run_all(hello, "sim", "--seeds", "1..20", "--shard", "none"))
        self.run_all(sys.executable, "-B", PICCOLO / "tests/e2e/hello_test.py", env=os.environ | {"HELLO": str(hello)})

    def check_headers(self, include):
        """Installed headers include only installed headers."""
        headers = list(include.rglob("*.hpp"))
        self.assertGreater(len(headers), 50)
        for header in headers:
            for name in re.findall(r'^#include "(.*)"', header.read_text(encoding="utf-8"), re.MULTILINE):
                self.assertTrue((include / name).is_file(), f"{header} includes {name}")

    def test_as_a_subproject(self):
        """Piccolo is optimised, and the user's project is compiled with its own settings."""
        (self.root / "other.cpp").touch()
        project = self.project.replace("find_package(piccolo REQUIRED)\n", FETCH)
        told = self.configure(
            project, f"-DFETCHCONTENT_SOURCE_DIR_PICCOLO={PICCOLO}", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", "-DCMAKE_CXX_STANDARD=20"
        )
        self.assertIn("Piccolo's own sources are compiled with -O2", told)
        commands = json.loads((self.root / "build/compile_commands.json").read_text(encoding="utf-8"))
        own = {Path(each["file"]).name: each["command"] for each in commands if Path(each["file"]).parent == self.root}
        self.assertEqual(sorted(own), ["main.cpp", "other.cpp"])
        for command in own.values():
            self.assertNotRegex(command, " -O| -W")
        self.assertIn("-std=gnu++20", own["other.cpp"])
        theirs = [each["command"] for each in commands if Path(each["file"]).parent != self.root]
        self.assertGreater(len(theirs), 5)
        for command in theirs:
            self.assertIn(" -O2 ", command)
            self.assertNotIn("-Werror", command)
            self.assertRegex(command, r" -o \S*/piccolo[a-z_-]*\.dir/")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
