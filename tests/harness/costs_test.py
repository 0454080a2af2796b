"""The CPU times of tests: how timed_tests.cmake records them, and how costs.py prints them."""

import os
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
# Its child process uses a known amount of CPU time, however busy the machine is.
BURN = """import subprocess, sys
subprocess.run([sys.executable, "-c", "import time\\nwhile time.process_time() < 0.3: pass"])
print(sys.argv[1:])
sys.exit(3)
"""
PROJECT = f"""cmake_minimum_required(VERSION 4.4)
project(timed NONE)
enable_testing()
set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES "{TESTS}/timed_tests.cmake")
add_test(NAME "a: b" COMMAND "{sys.executable}" ${{CMAKE_SOURCE_DIR}}/burn.py "" "x;y" "[z")
"""


class Costs(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.times = self.directory / "times.tsv"

    def costs(self, *words):
        return subprocess.check_output([sys.executable, TESTS / "costs.py", self.times, *words], text=True)

    def test_a_timed_test_keeps_its_arguments_and_its_failure(self):
        (self.directory / "CMakeLists.txt").write_text(PROJECT)
        (self.directory / "burn.py").write_text(BURN)
        subprocess.run(["cmake", "-G", "Ninja", "-B", "build"], cwd=self.directory, capture_output=True, check=True)
        timing = {"PICCOLO_CPU_TIMES": str(self.times), "PICCOLO_PRESET": "asan"}
        done = subprocess.run(["ctest", "--output-on-failure"], cwd=self.directory / "build", capture_output=True, text=True,
                              check=False, env=os.environ | timing)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("['', 'x;y', '[z']", done.stdout)
        hundredths, preset, name = self.times.read_text().rstrip("\n").split("\t")
        self.assertEqual((preset, name), ("asan", "a: b"))
        self.assertGreaterEqual(int(hundredths), 25)

    def test_it_lists_the_twenty_dearest_tests(self):
        self.times.write_text("".join(f"{seconds}00\trelease\ttest {seconds}\n" for seconds in range(1, 25)))
        lines = self.costs().splitlines()
        self.assertIn("24 tests, which used 5.0 CPU minutes", lines[0])
        self.assertEqual([line.split()[-1] for line in lines[1:]], [str(seconds) for seconds in range(24, 4, -1)])

    def test_it_names_slow_tests_of_the_gate_that_have_no_reason(self):
        excused = next(iter(tomllib.loads((TESTS / "slow_tests.toml").read_text())))
        self.times.write_text(f"990\trelease\tquick\n1100\tasan\tnew\n5000\trelease\t{excused}\n")
        self.assertEqual([line.split("`")[1] for line in self.costs("--gate").splitlines() if line.startswith("slow:")], ["new"])

    def test_it_adds_up_the_latest_compilations_of_each_target(self):
        rows = [(90, "a.dir/1.o"), (2, "a.dir/1.o"), (3, "a.dir/2.o"), (7, "b.dir/1.o")]
        log = "".join(f"1000\t{1000 + seconds * 1000}\t0\tCMakeFiles/{output}\thash\n" for seconds, output in rows)
        (self.directory / ".ninja_log").write_text("# ninja log v5\n" + log)
        self.times.touch()
        self.assertIn("     7 s  b\n     5 s  a\n", self.costs("--builds", self.directory))


if __name__ == "__main__":
    unittest.main()
