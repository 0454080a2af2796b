"""Plain CMake, and what a missing library costs: missing_libraries_test.py PROGRAM_WITH_FALLBACKS CLASS"""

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


class Framework(MissingLibraries):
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

    def test_certificates_need_no_store(self):
        self.assertIn("Created", self.output(sys.argv[1], "certs", "127.0.0.1"))

    def test_a_command_that_is_left_out_says_what_to_install(self):
        for command in ("demo", "member list 127.0.0.1:1", "backup --help", "node --directory data", "sim --world store",
                        "replay 1 --world store"):
            self.assertIn("install liblua5.1-0-dev", self.output(sys.argv[1], *command.split(), code=2))
        self.assertIn("install libzydis-dev", self.output(sys.argv[1], "run", code=2, env={"PATH": self.directory}))


class Programs(MissingLibraries):
    def run_file(self, text, *words, code):
        Path(self.directory, "piccolo.toml").write_text(text)
        return self.output(sys.argv[1], "--seeds", "1..2", "--shard", "none", *words, code=code)

    def test_it_is_built_without_libarchive_and_libfyaml(self):
        summary, commands = self.configure("-DPICCOLO_LIBARCHIVE_INCLUDE=", "-DPICCOLO_LIBFYAML_INCLUDE=")
        for text in ("programs: piccolo-run, piccolo\n", "libarchive-dev, for", "libfyaml-dev, for"):
            self.assertIn(text, summary)
        self.assertNotRegex(commands, r"lib(archive|fyaml)\.so|src/(yaml|tar_reader|archive_file)\.cpp")

    def test_a_failure_is_saved_without_a_bundle(self):
        output = self.run_file('[node.a]\nrun = "echo @fail x"\nchecks = true\n', "--out", "found", code=1)
        self.assertRegex(output, "no bundle: .*install libarchive-dev")
        self.assertIn("still fails", self.output(sys.argv[1], "replay", *Path(self.directory).glob("found/*/repro.toml"), code=1))

    def test_an_input_that_needs_a_library_says_what_to_install(self):
        Path(self.directory, "compose.yaml").write_text("services: {}\n")
        self.output("tar", "cf", "a.tar", "compose.yaml")
        suite = '[node.a]\nrun = "sleep 99"\n[client.t]\nrun = "echo x > r"\nmust_succeed = true\nresults = "r"\n'
        self.assertIn("install libexpat1-dev", self.run_file(suite, code=2))
        self.assertIn("install libfyaml-dev", self.run_file('compose = "compose.yaml"\n', code=2))
        self.assertIn("install libarchive-dev", self.run_file('[node.a]\nimage = "./a.tar"\nrun = "sh"\n', code=2))
        self.assertIn("install libarchive-dev", self.output(sys.argv[1], "replay", "a.tar", code=2))


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], sys.argv[2]])
