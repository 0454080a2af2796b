"""Seeds whose faults are paced by the requests of a test suite, and what the summary says about its cases."""

import re
import tomllib
from pathlib import Path

from support import main
from workspace import RunTest

SUITE = Path(__file__).resolve().with_name("counting_suite.py")
PLAIN = ["plain"]


def seeds(last):
    return ["--seeds", f"1..{last}", "--shard", "none", "--check-determinism", "none"]


def paced(*words):
    """Both of these seeds are paced."""
    return ["--seeds", "15..16", "--shard", "none", "--check-determinism", "none", *words]


class SuiteTest(RunTest):
    def describe(self, cases, top="", node="trusted = true", client='results = "junit.xml"\noutages = ["^outage"]'):
        self.write("suite.py", SUITE.read_text())
        self.write("piccolo.toml", f'{top}\n[node.db]\nrun = "redis-server --protected-mode no"\n'
                   f'ready = "redis-cli -e PING"\n{node}\n'
                   f'[client.tests]\nrun = "python3 -IS suite.py {" ".join(cases)}"\nmust_succeed = true\n{client}\n')

    def log(self, seed, *words):
        return self.expect(0, ["replay", str(seed), "--verbose", "--detail", "faults", *words])


class Pacing(SuiteTest):
    def test_a_late_case_fails_replays_and_shrinks_to_one_fault(self):
        self.describe(PLAIN * 24 + ["retrying"] + PLAIN * 5)
        examples = self.result(1, seeds(16))["failures"][0]["examples"]
        failure = next(each for each in examples if each["theme"] == "paced")
        self.assertEqual(failure["invariant"], "retrying25")
        self.assertLess(len(failure["replay"].partition(" replay ")[2]), 30)
        seed = str(failure["seed"])
        self.assertEqual(self.result(1, ["replay", seed])["trace_hash"], failure["trace_hash"])
        self.expect(0, ["shrink", seed, "-o", "repro.toml"])
        repro = tomllib.loads(Path("repro.toml").read_text())
        self.assertEqual(len(repro["faults"]["list"]), 1, repro)
        self.assertRegex(repro["faults"]["list"][0], r" at (the|its) 24\d\w\w request")
        self.expect(1, ["replay", "repro.toml"], "failed `retrying25`")

    def test_the_faults_outlast_a_suite_of_minutes(self):
        self.describe(["slow"] * 30 + ["retrying"] * 10)
        self.expect(1, paced("--verbose"), "counted twice", "theme: paced")

    def test_an_outage_can_exhaust_a_retry_loop(self):
        self.describe(PLAIN * 10 + ["exhausted"] * 10)
        self.expect(1, paced("--faults", "hup", "--verbose"), "a write is missing", "theme: paced")

    def test_a_suite_that_hangs_fails_soon(self):
        self.describe(["hanging"] * 20)
        output = self.expect(3, seeds(1), "failed `tests succeeds`")
        self.assertLess(float(re.search(r"` at ([\d.]+) s", output)[1]), 300)

    def test_the_kinds_of_faults(self):
        self.describe(PLAIN * 30, node="trusted = true\ndurable = true")
        log = "".join(self.log(seed) for seed in (2, 6, 9))
        for line in (r"hang up \(RST\) before a message db -> tests", r"hang up \(FIN\) before a message tests -> db",
                     "hold tests -> db", "hold db -> tests", "stop db, restart in"):
            self.assertRegex(log, f"fault: {line}.* request of db")
        self.assertNotIn("inside a message", log)

    def test_the_choices_of_the_user_win(self):
        self.describe(PLAIN * 30)
        self.assertNotIn("stop db", "".join(self.log(seed) for seed in (2, 6, 9)))
        only_holds = self.log(2, "--faults", "hold")
        self.assertIn("theme: paced", only_holds)
        self.assertEqual(set(re.findall(r"fault: (\w+).* request of db", only_holds)), {"hold", "ended"})
        self.assertLessEqual(self.result(0, ["replay", "2", "--faults-max", "hup=2"])["faults"]["hup"]["injected"], 2)
        self.describe(PLAIN)
        self.assertIn("theme: paced", self.log(2))
        for words in (["--duration", "2s"], ["--fault", "1s isolate db for 1s"], ["--faults", "pause"]):
            with self.subTest(words):
                self.assertNotIn("paced", self.log(2, *words))
        self.assertNotIn("paced", self.log(3))

    def test_other_clients_are_not_paced(self):
        self.describe(PLAIN, client="")
        self.assertNotIn("paced", self.log(2))
        self.describe(PLAIN, client="outages = ['.']")
        self.assertIn("theme: paced", self.log(2))

    def test_a_pass_that_ends_early_does_not_use_up_the_seed(self):
        self.describe(["slow"] + ["fatal"] * 20)
        attempts = self.result(0, ["replay", "2"])["attempts"]
        self.assertGreater(next(each["disturbed"] for each in attempts if each["command"] == "tests"), 4)

    def test_passes_end_the_fault_phase(self):
        self.describe(PLAIN, top='duration = "10m"\npasses = 3')
        attempts = self.result(0, ["replay", "1", "--faults", "none"])["attempts"]
        self.assertEqual([each["passed"] for each in attempts if each["command"] == "tests"], [4])


class Cases(SuiteTest):
    def test_the_coverage_names_the_cases_that_met_no_fault(self):
        self.describe(["offline"] + PLAIN * 10 + ["offline"] + PLAIN * 10 + ["offline"])
        line = "cases of `tests`: 20 of 23 met a fault; these never did: `offline1`, `offline12`, `offline23`\n"
        for shard in "12":
            self.expect(0, ["--seeds", "1..4", "--shard", f"{shard}/2", "--check-determinism", "none", "--jsonl", shard])
        self.expect(0, ["merge", "1", "2"], line)

    def test_a_fault_counts_for_the_case_that_it_hit(self):
        self.describe(PLAIN * 20)
        for nth, name in ((1, "plain1"), (75, "plain8"), (199, "plain20")):
            cases = self.result(0, ["replay", "1", "--duration", "1s", "--fault", "0s delay all links by 1ms for 1s",
                                    "--fault", f"pause db for 100ms at its {nth}{'st' if nth == 1 else 'th'} request"])["cases"]
            self.assertEqual({each["name"]: each["met_faults"] for each in cases if each["met_faults"]}, {name: 1})

    def test_one_case_does_not_hide_another(self):
        self.describe(["careless", "plain", "retrying"])
        words = [*seeds(2), "--duration", "1s"]
        for nth in ("3rd", "17th"):
            words += ["--fault", f"hang up (RST) before a message db -> tests within 1s at the {nth} request of db"]
        output = self.expect(1, words, "seed 1 failed `careless1`", "`retrying3` failed in the same pass: counted twice",
                             "seed 1 also failed `retrying3`, after another case: counted twice", "add '^careless1$' to `known`")
        self.assertEqual(output.count("also fails in 1 more"), 2)
        self.describe(["careless", "plain", "retrying"], top="known = ['^careless1$']")
        output = self.expect(1, words, "seed 1 failed `retrying3`", "known failure `^careless1$` in 2 of 2 seeds")
        self.assertNotIn("also failed", output)

    def test_a_known_case_is_not_listed_after_another(self):
        self.describe(["retrying", "careless"], top="known = ['^careless2$']")
        words = [*seeds(2), "--duration", "1s"]
        for nth in ("3rd", "8th"):
            words += ["--fault", f"hang up (RST) before a message db -> tests within 1s at the {nth} request of db"]
        output = self.expect(1, words, "seed 1 failed `retrying1`", "known failure `^careless2$` in 2 of 2 seeds")
        self.assertNotIn("same pass", output)


if __name__ == "__main__":
    main()
