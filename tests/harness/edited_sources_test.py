"""cmake/edited_sources.cmake, in a project of three sources."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

MODULE = Path(__file__).resolve().parents[2] / "cmake/edited_sources.cmake"
PROJECT = f"""cmake_minimum_required(VERSION 4.4)
project(sample CXX)
set(PICCOLO_UNITY ON)
set(PICCOLO_SEPARATE_EDITS ON)
include("{MODULE}")
add_library(sample STATIC a.cpp b.cpp c.cpp)
set_target_properties(sample PROPERTIES UNITY_BUILD ON)
piccolo_separate_edited_sources(sample)
"""


class EditedSources(unittest.TestCase):
    def run_in_project(self, *command):
        return subprocess.run(command, cwd=self.root, stdout=subprocess.PIPE, text=True, check=True).stdout

    def commit(self):
        self.run_in_project("git", "add", "*.cpp")
        self.run_in_project("git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false",
                            "commit", "-qm", "change")

    def compiled_after_edit(self, name):
        # Instead of waiting for the clock to tick, this makes every file a minute older.
        for file in self.root.rglob("*"):
            modified = file.stat().st_mtime_ns - 60 * 10**9
            os.utime(file, ns=(modified, modified))
        with (self.root / name).open("a") as source:
            source.write("// edited\n")
        return sorted(re.findall(r"Building CXX object \S*/(\w+)\.c", self.run_in_project("cmake", "--build", "build")))

    def test_only_the_first_edit_compiles_the_unit(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "CMakeLists.txt").write_text(PROJECT)
        for name in "abc":
            (self.root / f"{name}.cpp").write_text(f"int {name};\n")
        self.run_in_project("git", "init", "-q")
        self.commit()
        self.run_in_project("cmake", "-B", "build", "-G", "Unix Makefiles")
        self.run_in_project("cmake", "--build", "build")
        self.assertEqual(self.compiled_after_edit("a.cpp"), ["a", "unity_0_cxx"])
        self.assertEqual(self.compiled_after_edit("a.cpp"), ["a"])
        self.commit()
        self.assertEqual(self.compiled_after_edit("b.cpp"), ["b", "unity_0_cxx"])
        self.assertIn("a.cpp", (self.root / "build/CMakeFiles/sample.dir/Unity/unity_0_cxx.cxx").read_text())


if __name__ == "__main__":
    unittest.main()
