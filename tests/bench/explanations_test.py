"""bench/explanations: each known bug has a label, and only an explanation that fits it counts."""

import re
import sys
import tomllib
import unittest
from dataclasses import replace

from scripts import ROOT

sys.path.insert(0, str(ROOT / "bench/explanations"))
from explained_cases import Explanation, flaws_of, read_cases  # noqa: E402

CASES = {case.name: case for case in read_cases()}
SYNCS = "0s fail syncs on queue for 10ms"
POWER = "power off queue, back in 1ms at its next acknowledgement"
PATH = """path of `job-1`:
    0.000000  fault: fail syncs on queue for 10ms
    0.001000  queue: writes it to `binlog.1` (its sync failed at 0.002000 s: io_error)
    0.002000  fault: power off queue, back in 1ms at its next acknowledgement
    0.002000  queue: loses it from `binlog.1` (its sync had failed, so page 0 of the file kept its old content)"""
RIGHT = Explanation("`job-1` is missing", PATH, [SYNCS, POWER], [], {"disk-error", "power-loss"})


class ExplanationsTest(unittest.TestCase):
    def flaws(self, **changes):
        return "; ".join(flaws_of(CASES["beanstalkd"], replace(RIGHT, **changes)))

    def test_the_gallery_is_labelled_with_kinds_that_exist(self):
        self.assertLessEqual(set(tomllib.loads((ROOT / "examples/gallery/cases.toml").read_text())), set(CASES))
        header = (ROOT / "net_sim/include/piccolo/net_sim/fault_kinds.hpp").read_text()
        kinds = set(re.findall(r'KIND\(\w+, "(.*)"\)', header))
        for case in CASES.values():
            self.assertLessEqual(case.may.union(*case.needs), kinds, case.name)

    def test_the_cause_must_be_named(self):
        self.assertEqual(self.flaws(), "")
        self.assertIn("omits a fault that it needs: fail", self.flaws(path=PATH.replace("fault: fail", "queue: fail")))
        self.assertIn("does not match", self.flaws(path=PATH.partition(" (its sync had")[0]))
        self.assertIn("has no fault of the kinds disk-error", self.flaws(kinds={"power-loss"}))

    def test_nothing_else_may_be_blamed(self):
        self.assertIn("blames other kinds: pause", self.flaws(kinds=RIGHT.kinds | {"pause"}))
        kill = "1s kill queue, restart in 1ms"
        more = {"faults": [SYNCS, POWER, kill], "needless": [kill]}
        self.assertEqual(self.flaws(**more), "")
        self.assertIn("does not need: 1s kill", self.flaws(**more, path=f"{PATH}\n    1.000000  fault: {kill[3:]}"))
        self.assertIn("does not need: 1s kill", self.flaws(**more, path=""))


if __name__ == "__main__":
    unittest.main()
