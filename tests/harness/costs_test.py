"""tests/costs.py, on a made-up build directory."""

import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]


class Costs(unittest.TestCase):
    def test_it_adds_up_targets_and_names_slow_tests_without_a_reason(self):
        excused = next(iter(tomllib.loads((TESTS / "slow_tests.toml").read_text())))
        build = Path(self.enterContext(tempfile.TemporaryDirectory()))
        rows = [(90, "a.dir/1.o"), (2, "a.dir/1.o"), (3, "a.dir/2.o"), (7, "b.dir/1.o")]
        log = "".join(f"1000\t{1000 + seconds * 1000}\t0\tCMakeFiles/{output}\thash\n" for seconds, output in rows)
        (build / ".ninja_log").write_text("# ninja log v5\n" + log)
        cases = "".join(f'<testcase name="{name}" time="{time}"/>' for name, time in (("quick", 19), ("new", 21), (excused, 50)))
        (build / "junit.xml").write_text(f"<testsuite>{cases}</testsuite>")
        output = subprocess.check_output([sys.executable, TESTS / "costs.py", build], text=True)
        self.assertIn("     7 s  b\n     5 s  a\n", output)
        self.assertEqual([line.split("`")[1] for line in output.splitlines() if line.startswith("slow:")], ["new"])


if __name__ == "__main__":
    unittest.main()
