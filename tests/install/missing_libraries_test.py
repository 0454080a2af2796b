"""Plain CMake, and what a missing library costs: missing_libraries_test.py PICCOLO_WITHOUT_STORE"""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class MissingLibraries(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = directory.name

    def output(self, *words, code=0, **more):
        done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
                              cwd=self.directory, **more)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def configure(self, *words):
        """What CMake prints, and the commands of the build."""
        return self.output("cmake", "-S", ROOT, "-B", ".", "-G", "Ninja", *words), self.output("ninja", "-t", "commands")

    def test_the_defaults_are_for_users(self):
        summary, commands = self.configure("-DCMAKE_DISABLE_FIND_PACKAGE_Catch2=ON")
        self.assertNotIn("Not found", summary)
        self.assertIn(" -O3 ", commands)
        self.assertNotRegex(commands, "-Werror|/fallback/| -o (tests|examples)/")

    def test_the_program_needs_no_optional_library(self):
        summary, commands = self.configure(*(f"-DPICCOLO_{each}_INCLUDE=" for each in ("LUA", "LIBDW", "NGHTTP2")),
                                           "-DCMAKE_DISABLE_FIND_PACKAGE_OpenSSL=ON", "-DPICCOLO_UNITY=OFF")
        for text in ("programs: piccolo\n", "liblua5.1-0-dev, for the store", "libdw-dev, for", "libnghttp2-dev, for"):
            self.assertIn(text, summary)
        for text in ("-o bin/piccolo ", "fallback/symbolizer.cpp", "fallback/hpack.cpp", "fallback/store_commands.cpp"):
            self.assertIn(text, commands)
        self.assertNotRegex(commands, r"lib(dw|nghttp2|ssl)\.so|libpiccolo_store|(src/symbolizer|traffic/hpack)\.cpp")

    def test_the_simulator_works_without_the_store(self):
        self.assertIn("all 20 seeds passed", self.output(sys.argv[1], "sim", "--seeds", "1..20", "--shard", "none"))

    def test_a_command_that_is_left_out_says_what_to_install(self):
        for command in ("demo", "member list 127.0.0.1:1", "backup --help", "node --directory data", "sim --world store",
                        "replay 1 --world store"):
            self.assertIn("install liblua5.1-0-dev", self.output(sys.argv[1], *command.split(), code=2))
        self.assertIn("install libzydis-dev", self.output(sys.argv[1], "run", code=2, env={"PATH": self.directory}))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
