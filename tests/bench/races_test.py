"""bench/races: the native loop, the tuning set and the exit code. Scripts take the place of piccolo-run and of the bugs."""

import sys
import tempfile
import unittest
from pathlib import Path
from unittest.mock import patch

from scripts import ROOT, python

sys.path[:0] = [str(ROOT / "bench/races"), str(ROOT)]
import native_loop  # noqa: E402
from race_programs import BUGS  # noqa: E402

PICCOLO_RUN = """case "$*" in *fixed) code={twin} ;; {missed}) code=0 ;; *) code=1 ;; esac
echo '{{"seeds": 1, "failed": '$code', "failures": []}}'
exit $code"""


def write_script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


class LoopTest(unittest.TestCase):
    def loop(self, script, seconds):
        return native_loop.run_loop(["sh", "-c", script], seconds)

    def test_it_stops_at_the_first_failure(self):
        self.assertEqual(self.loop("echo >>runs; test $(wc -l <runs) != 3", 10)[:2], (True, 3))

    def test_a_hang_is_a_failure(self):
        with patch.object(native_loop, "HANG_SECONDS", 0.1):
            self.assertEqual(self.loop("sleep 1000", 10)[:2], (True, 1))

    def test_it_stops_when_the_cpu_time_is_spent(self):
        with patch.object(native_loop, "REAL_SECONDS_PER_CPU_SECOND", 100_000):
            loop = self.loop("true", 0.02)
        self.assertFalse(loop.has_failed)
        self.assertGreaterEqual(loop.cpu_seconds, 0.02)

    def test_real_time_bounds_a_program_that_sleeps(self):
        self.assertEqual(self.loop("sleep 0.5", 0.1)[:2], (False, 1))


class MeasureTest(unittest.TestCase):
    def measure(self, *words, missed="none", twin=0):
        """lost_update fails natively at once. `missed` is a shell pattern of the commands that pass under Piccolo."""
        with tempfile.TemporaryDirectory() as directory:
            top = Path(directory)
            write_script(top / "run", PICCOLO_RUN.format(missed=missed, twin=twin))
            for compiler in ("gcc", "g++", "musl-gcc", "go", "rustc", "javac", "java"):
                write_script(top / compiler, "")
            write_script(top / "lost_update", "exit 1")
            return python("bench/races/measure", top / "run", "--build", top, *words, env={"PATH": directory})

    def test_a_bug_that_only_the_loop_finds_fails(self):
        done = self.measure("lost_update", missed="*")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stdout, r"\| tuning \| missed \| 1 \| [\d.]+ \| found \| 1 \|")
        self.assertEqual(self.measure("lost_update").returncode, 0)
        self.assertEqual(self.measure("lost_update", "--no-native", missed="*").returncode, 0)

    def test_a_twin_must_pass(self):
        self.assertEqual(self.measure("lost_update", twin=1).returncode, 1)

    def test_nine_in_ten_must_be_found(self):
        allowed = len(BUGS) // 10
        for misses, code in ((allowed, 0), (allowed + 1, 1)):
            done = self.measure("--no-native", missed="|".join(f"*/{bug.name}" for bug in BUGS[:misses]))
            self.assertEqual(done.returncode, code, done.stderr)
            self.assertIn("| held out |", done.stdout)

    def test_tuning_shows_no_bug_that_is_held_out(self):
        held_out = [bug.name for bug in BUGS if bug.is_held_out]
        done = self.measure("--tuning", "--no-native")
        self.assertEqual(done.stdout.count("| tuning |"), len(BUGS) - len(held_out))
        self.assertNotIn("held out", done.stdout)
        self.assertEqual(self.measure("--tuning", held_out[0]).returncode, 2)


if __name__ == "__main__":
    unittest.main()
