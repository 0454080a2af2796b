"""bench/blind: the cases are valid and have no aiming, and the measurement counts only what it should."""

import json
import re
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

from scripts import ROOT, python

sys.path[:0] = [str(ROOT / "bench/blind"), str(ROOT / "bench/planted")]
from blind_cases import GALLERY, Missing, Subject, blind_file, read_cases, set_up  # noqa: E402
from blind_rates import Count, gain, time_per_find  # noqa: E402
from planting import read_bugs  # noqa: E402

CASES = {case.name: case for case in read_cases()}
AIMED = tomllib.loads((GALLERY / "cases.toml").read_text())

# Takes the place of piccolo-run. A campaign without a failure runs until it is interrupted.
PROGRAM = """#!{python} -S
import json, os, signal, sys
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
failures = {twin!r} if ".twin/" in os.getcwd() else {bug!r}
if sys.argv[1] == "replay":
    failure = failures.get(int(sys.argv[2]))
    print(failure and failure[1])
    sys.exit(1 if failure else 0)
if "--keep-going" in sys.argv:
    sys.exit(print(*(f"seed {{seed}} failed" for seed in failures if seed != 13), sep="\\n"))
first = int(sys.argv[sys.argv.index("--seeds") + 1].split("..")[0])
seeds = [seed for seed in failures if seed >= first]
while not seeds and signal.SIGINT not in signal.sigpending():
    pass
seeds = seeds[:int(sys.argv[sys.argv.index("--max-failures") + 1])]
records = [dict(record="failure", seed=seed, invariant=failures[seed][0]) for seed in seeds]
with open(sys.argv[sys.argv.index("--jsonl") + 1], "w") as log:
    for record in [*records, dict(record="summary", seeds=seeds[-1] - first + 1 if seeds else 9)]:
        print(json.dumps(record), file=log)
"""
# A dpkg-query for which every package is installed.
INSTALLED = "#!/bin/sh\nprintf installed\n"
CAUSE = ("never_prints", "power loss: the name `f.gz` was rolled back")


class Cases(unittest.TestCase):
    def test_every_directory_is_a_case_unless_piccolo_found_its_bug(self):
        files = [*GALLERY.glob("*/piccolo.toml"), *ROOT.glob("bench/blind/cases/*/piccolo.toml")]
        new = {GALLERY / name for name, keys in AIMED.items() if keys.get("is_new")}
        self.assertEqual({case.subject.source for case in CASES.values()}, {file.parent for file in files} - new)

    def test_every_gallery_case_from_debian_has_a_repro(self):
        expected = {name for name, keys in AIMED.items() if not keys.keys() & {"conda", "npm", "compile"}}
        self.assertEqual({file.parent.name for file in GALLERY.glob("*/repro.toml")}, expected)

    def test_the_planted_bugs_exist(self):
        planted = {name for name, case in CASES.items() if case.group == "planted"}
        self.assertGreaterEqual(len(planted), 20)
        self.assertLessEqual(planted, {bug.name for bug in read_bugs(ROOT / "bench/planted/store.toml")})

    def test_every_case_can_tell_its_cause(self):
        for name, case in CASES.items():
            self.assertTrue(case.evidence or case.twin, name)
            self.assertNotEqual(case.twin, case.subject, name)
            for pattern in case.evidence + case.excluded:
                re.compile(pattern)

    def test_a_third_is_held_out(self):
        for group in ("public", "planted"):
            held_out = [case.is_held_out for case in CASES.values() if case.group == group]
            self.assertEqual(sum(held_out), len(held_out) // 3)

    def test_only_the_aiming_is_removed(self):
        for subject in filter(None, (each for case in CASES.values() for each in (case.subject, case.twin))):
            expected = tomllib.loads((subject.source / subject.file).read_text())
            for key in ("faults", "duration", "link"):
                expected.pop(key, None)
            for node in expected["node"].values():
                node.pop("leader", None)
            if subject.env:
                expected.setdefault("env", {}).update(subject.env)
            blind = tomllib.loads(blind_file(subject))
            self.assertEqual(blind.pop("faults", {"kinds": ""}), {"kinds": subject.faults})
            self.assertEqual(blind, expected)
            # A new key may be a new way to aim.
            self.assertLessEqual(set(blind), {"node", "client", "setup", "final", "env", "path", "recovery_timeout", "has_waits",
                                              "final_on", "known"})

    def test_one_power_loss_differs_from_a_blackout(self):
        one = "  1.5  n1    power loss: a\n  1.5  n1    power loss: b\n"
        both = one + "  1.5  n2    process killed\n  1.5  n2    power loss: a\n"
        in_turn = one + "  2.0  n1    process started\n  3.0  n2    power loss: a\n"
        for name, expected in (("nats-one-power-loss", [True, True, False]), ("nats-power-loss", [False, False, True])):
            self.assertEqual([CASES[name].is_shown_by(log) for log in (one, in_turn, both)], expected, name)

    def test_a_missing_package_names_the_fix(self):
        with tempfile.TemporaryDirectory() as directory, self.assertRaisesRegex(Missing, "apt-get install no-such-package"):
            set_up(Subject(source=GALLERY / "mosquitto", debian=["no-such-package"]), "x", Path(directory), Path())


class Rates(unittest.TestCase):
    def test_the_interval_is_that_of_a_poisson_count(self):
        # The exact 90% limits of 10 events are 5.43 and 16.96, and the upper one of none is 3.00.
        self.assertEqual(time_per_find(Count(10, 1000)), "100 (59 to 184)")
        self.assertEqual(time_per_find(Count(0, 60)), "over 20")

    def test_the_gain_is_a_geometric_mean(self):
        same, ninefold, missed = (Count(9, 10), Count(9, 10)), (Count(4, 60), Count(0, 60)), (Count(0, 60), Count(0, 30))
        self.assertAlmostEqual(gain([same, ninefold]).value, 3)
        self.assertAlmostEqual(gain([missed, ninefold]).value, 3)

    def test_luck_is_no_gain(self):
        self.assertLess(gain([(Count(3, 60), Count(1, 60))]).low, 1)
        self.assertGreater(gain([(Count(3, 60), Count(1, 60))] * 10).low, 1)


class Measurement(unittest.TestCase):
    def measure(self, bug, twin, *words, query=INSTALLED, program=PROGRAM):
        """`bug` and `twin` give the invariant and the log of each seed that fails."""
        with tempfile.TemporaryDirectory() as directory:
            for name, text in (("run", program.format(python=sys.executable, bug=bug, twin=twin)), ("dpkg-query", query)):
                Path(directory, name).write_text(text)
                Path(directory, name).chmod(0o755)
            return python("bench/blind/measure", Path(directory, "run"), "unused", "in-place-edit", "--build", directory,
                          "--twins", "0", "--finds", "1", *words, env={"PATH": directory})

    def test_another_cause_does_not_count(self):
        done = self.measure({2: ("crash", CAUSE[1]), 3: (CAUSE[0], "no evidence"), 7: CAUSE}, {})
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stdout, r"tuning +found +[0-9.]+ +7 +1 .* seed 7 .*other causes: 1 `crash`, 1 `never_prints`\n")

    def test_a_find_that_the_summary_omits_does_not_count(self):
        self.assertRegex(self.measure({2: ("crash", ""), 13: CAUSE}, {}).stdout, r"(?s)tuning +hidden .*found 0 of 1")

    def test_finds_are_counted_and_compared_with_a_baseline(self):
        with tempfile.TemporaryDirectory() as directory:
            saved, baseline = Path(directory, "saved.json"), Path(directory, "baseline.json")
            baseline.write_text(json.dumps({"in-place-edit": {"finds": 1, "cpu_seconds": 1e6}}))
            bug = {2: CAUSE, 3: ("crash", ""), 5: CAUSE, 8: CAUSE, 9: CAUSE}
            done = self.measure(bug, {}, "--finds", "3", "--json", saved, "--baseline", baseline)
            self.assertRegex(done.stdout, r"(?s)found +[0-9.]+ +9 +4 .*tuning: found 1 of 1 .*gain in 1 cases: [0-9]{6,} ")
            self.assertEqual(json.loads(saved.read_text())["in-place-edit"]["finds"], 4)

    def test_a_wrong_baseline_names_the_fix(self):
        done = self.measure({}, {}, "--baseline", __file__)
        self.assertEqual(done.returncode, 2)
        self.assertIn("give a file that --json has written", done.stderr)

    def test_a_seed_that_fails_on_the_twin_is_a_false_alarm(self):
        done = self.measure({3: CAUSE}, {3: CAUSE}, "--seconds", "0.5")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stdout, r"(?s)tuning +missed .*found 0 of 1 .*false alarm: the twin of in-place-edit fails seed 3")

    def test_the_campaign_of_a_twin_must_pass(self):
        done = self.measure({3: CAUSE}, {5: CAUSE}, "--twins", "9")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stdout, r"twin +FAILED .* seed 5 ")

    def test_a_skipped_case_is_not_found(self):
        done = self.measure({1: CAUSE}, {}, query="#!/bin/sh\n")
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertRegex(done.stdout, r"(?s)skipped .*apt-get install gzip.*found 0 of 1 \(0%\), 1 not measured")

    def test_a_campaign_that_does_not_run_is_no_miss(self):
        done = self.measure({}, {}, program="#!/bin/sh\necho unknown key >&2; exit 2")
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertRegex(done.stdout, "error .*ended early without a failure:\nunknown key")


if __name__ == "__main__":
    unittest.main()
