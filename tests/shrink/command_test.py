"""`shrink`, and `replay` of what it writes, as the command line of a program with broken worlds has them."""

import os
import re
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

PATIENCE = 280
ZOO = os.path.abspath(sys.argv.pop(1))
WORLD = ["--world", "register.stale-read"]
for _name in ("CI", "NO_COLOR"):
    os.environ.pop(_name, None)


def zoo(*words, **more):
    done = subprocess.run([ZOO, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                          timeout=PATIENCE, check=False, **more)  # fmt: skip
    return done.returncode, done.stdout, done.stderr


def failing_seed():
    _, out, _ = zoo("sim", *WORLD, "--seeds", "7..300", "--max-failures", "1", "--shard", "none")
    return re.search(r"replay (\d+) ", out)[1]


class Shrink(unittest.TestCase):
    maxDiff = 3000

    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory()
        cls.seed = failing_seed()
        cls.file = os.path.join(cls.folder.name, "repro.toml")
        cls.done = zoo("shrink", cls.seed, *WORLD, "-o", cls.file)

    @classmethod
    def tearDownClass(cls):
        cls.folder.cleanup()

    def text(self):
        with open(self.file, encoding="utf-8") as file:
            return file.read()

    def refuse(self, words, *expected):
        code, out, err = zoo(*words)
        self.assertEqual((code, out), (2, ""), (words, err))
        self.assertRegex(err, r"\Azoo [^\n]+\n\Z")
        for word in expected:
            self.assertIn(word, err)

    def test_it_writes_a_file_and_reports_its_progress(self):
        code, out, err = self.done
        self.assertEqual((code, out), (0, ""), err)
        self.assertRegex(err, r"(?m)^  faults +\d+ +\d+$")
        self.assertRegex(err, r"(?m)^the result fails with \d+ of 20 other seeds$")
        self.assertRegex(self.text(), rf"\A# `linearizable` fails at [\d.]+s: .+\n# Shrunk from seed {self.seed} of the world register")
        self.assertIn(f'[repro]\nseed = {self.seed}\ninvariant = "linearizable"\n', self.text())

    def test_replay_of_the_file_reports_that_it_still_fails(self):
        code, out, _ = zoo("replay", self.file)
        self.assertEqual(code, 1, out)
        self.assertRegex(out, r"\nstill fails `linearizable` at [\d.]+s\n\Z")
        self.assertEqual(zoo("replay", self.file), (code, out, ""))

    def test_replay_of_the_file_reports_that_the_bug_is_fixed(self):
        mended = os.path.join(self.folder.name, "mended.toml")
        with open(mended, "w", encoding="utf-8") as file:
            file.write(self.text().replace('world = "register.stale-read"', 'world = "register.stale-read.fixed"'))
        code, out, _ = zoo("replay", mended)
        self.assertEqual(code, 0, out)
        self.assertTrue(out.endswith("\nno longer fails `linearizable`\n"), out[-300:])
        self.refuse(["shrink", mended], "passes")

    def test_the_number_of_threads_does_not_change_the_result(self):
        printed = [zoo("shrink", self.seed, *WORLD, "--jobs", jobs)[1] for jobs in ("1", "3")]
        self.assertEqual(printed[0], printed[1])
        self.assertEqual(printed[0].replace("repro.toml", self.file), self.text())

    def test_a_file_can_be_shrunk_again(self):
        code, out, err = zoo("shrink", self.file)
        self.assertEqual(code, 0, err)
        faults = [len(re.findall(r'(?m)^  "', text)) for text in (out, self.text())]
        self.assertLessEqual(faults[0], faults[1])

    def test_it_prints_a_test(self):
        code, out, err = zoo("shrink", self.file, "--emit-test")
        self.assertEqual(code, 0, err)
        self.assertIn(f'TEST_CASE("repro: register.stale-read shrunk from seed {self.seed}") {{', out)
        self.assertIn("[repro]\n", out)

    def test_out_has_the_files_of_a_node_in_cpp(self):
        out = Path(self.folder.name, "out")
        outages = [f"--fault={second}s power off counter, back in 1s" for second in (1, 3, 5, 7, 9, 11, 13)]
        code, text, err = zoo("sim", "--seed", "1", "--world", "storage.early-answer", *outages, "--out", str(out))
        self.assertEqual(code, 1, err)
        self.assertIn("shrunk to 1 of 7 faults", text)
        [saved] = out.iterdir()
        self.assertTrue(any((saved / "files/counter").iterdir()))
        self.assertIn("process killed", (saved / "output/counter.log").read_text(encoding="utf-8"))
        self.assertIn("\nstill fails", zoo("replay", str(saved / "repro.toml"))[1])

    def test_a_known_failure_ends_the_run_of_a_world_in_cpp(self):
        known = Path(self.folder.name, "known.toml")
        known.write_text('known = ["^linearizable$"]\n' + self.text(), encoding="utf-8")
        code, out, _ = zoo("replay", str(known))
        self.assertEqual(code, 0, out)
        self.assertIn("this counts as a known failure; it ends the run", out)
        self.assertTrue(out.endswith("\nhas only known failures; the file is for `linearizable`\n"), out[-300:])

    def test_invalid_input_is_refused_on_one_line(self):
        self.refuse(["shrink", "7", "--world", "register.stale-read.fixed"], "seed 7 passes", "use a seed that fails")
        self.refuse(["shrink", "seven"], "SEED", "`seven`")
        self.refuse(["shrink", self.file + "x.toml"], "no such file")
        self.refuse(["shrink", self.file, "--scenario", "calm"], "--scenario", "omit one of the two")
        self.refuse(["shrink", self.seed, *WORLD, "-o", self.folder.name], "-o", "cannot write")
        self.refuse(["shrink", self.seed, *WORLD, "--cpu-budget", "soon"], "--cpu-budget")
        self.refuse(["shrink", self.seed, *WORLD, "--jobs", "many"], "--jobs")
        scenario = os.path.join(self.folder.name, "scenario.toml")
        with open(scenario, "w", encoding="utf-8") as file:
            file.write('world = "register.stale-read"\n')
        self.refuse(["replay", scenario], "`[repro]`", "--scenario")


class OnlyTheCause(unittest.TestCase):
    def shrink(self, world, seed, *faults):
        """Returns the summary, and the faults that are left."""
        listed = [word for fault in faults for word in ("--fault", fault)]
        code, out, err = zoo("shrink", str(seed), "--world", world, *listed)
        self.assertEqual(code, 0, err)
        return err, tomllib.loads(out)["faults"]["list"]

    def first_failing(self, world, *more):
        _, out, _ = zoo("sim", "--world", world, "--seeds", "1..300", "--max-failures", "1", "--shard", "none", *more)
        return re.search(r"replay (\d+) ", out)[1]

    def test_a_fault_that_only_brings_about_the_moment_for_another_is_dropped(self):
        world = "storage.unsynced-rename"
        faults = ["100ms kill counter, restart in 1ms", "200ms power off counter, back in 1ms, losing unsynced data"]
        seed = self.first_failing(world, "--fault", faults[0], "--fault", faults[1])
        _, left = self.shrink(world, seed, *faults)
        self.assertEqual(["power off" in line for line in left], [True], left)

    def test_a_buggify_that_fires_is_named(self):
        world = "locks.paused-holder"
        summary, left = self.shrink(world, self.first_failing(world, "--fault", "1s pause store for 1ms"), "1s pause store for 1ms")
        self.assertEqual(left, [])
        self.assertIn("`buggify` fires in it: a worker stalls before it writes\n", summary)


if __name__ == "__main__":
    unittest.main()
