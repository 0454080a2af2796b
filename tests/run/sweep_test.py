"""The sweep of a test suite, and the warning about a client that never recovers."""

import re
import signal
import subprocess
import tomllib
from pathlib import Path

import support
from support import main, piccolo
from workspace import RunTest

SUITE = Path(__file__).resolve().with_name("swept_suite.py")
QUICK = ["--shard", "none", "--check-determinism", "none"]
FINISH = ["--finish-sweep", *QUICK]
KEYS = 'results = "junit.xml"\noutages = ["^outage"]'
MIXED = ["plain", "varied", "plain", "plain", "varied"]
LOSS = re.compile(r"on that stream \S+ <-> \S+ at the \S+ (call|reply) of|tests +lost (\w+) (\d+)")


class SweepTest(RunTest):
    def describe(self, traits, cases, top="", keys=KEYS):
        self.write("suite.py", SUITE.read_text())
        self.write("piccolo.toml", f'{top}\n[node.db]\nrun = "redis-server --protected-mode no"\nready = "redis-cli -e PING"\n'
                   f'trusted = true\n[client.tests]\nrun = "python3 -IS suite.py {traits} -- {" ".join(cases)}"\n'
                   f'must_succeed = true\n{keys}\n')

    def finish(self, *words):
        result = self.result(0, [*FINISH, *words])
        [sweep] = result["sweeps"]
        self.assertTrue(sweep["complete"])
        return sweep


class Hits(SweepTest):
    def claimed_and_lost(self, seed):
        [sweep] = self.result(0, ["replay", seed])["sweeps"]
        claimed = {(part["name"], number, step) for part in sweep["parts"] if part["is_case"]
                   for number, digit in enumerate(part["hits"], 1)
                   for bit, step in ((1, "reply"), (2, "call")) if int(digit) & bit}
        lost, step = set(), None
        for fault, case, number in LOSS.findall(self.expect(0, ["replay", seed, "--verbose"])):
            step = fault or step
            if case:
                lost.add((case, int(number), step))
        return claimed, lost

    def test_a_seed_reports_exactly_what_the_suite_has_lost(self):
        for traits in ("", "fixture", "fixture retries", "fixture gives-up", "fixture shuffled fixed-keys", "slow polls"):
            self.describe(traits, MIXED * 2 + ["plain"])
            for seed in ("1", "5"):
                with self.subTest(traits=traits, seed=seed):
                    claimed, lost = self.claimed_and_lost(seed)
                    self.assertEqual(claimed, lost)
                    self.assertGreaterEqual(len(lost), 11 if seed == "1" else 0)

    def test_each_request_of_a_pipeline_is_hit_although_a_retry_repeats_them_all(self):
        self.describe("arrays retries fixed-keys", ["pipelined"] * 4)
        self.assertEqual(self.finish()["requests"], 4 * (3 * 3 + 1))
        # The suite only knows which transaction has failed, and each has three requests.
        claimed, lost = self.claimed_and_lost("1")
        self.assertLessEqual({(case, (number + 2) // 3, step) for case, number, step in claimed}, lost)
        self.assertGreaterEqual(len(claimed), 4)

    def test_one_round_is_enough_for_similar_cases_whether_they_retry_or_not(self):
        for cases in (["alike"] * 6, ["alike", "alike", "impatient"] * 2):
            with self.subTest(cases):
                self.describe("fixture retries fixed-keys", cases)
                sweep = self.finish()
                self.assertEqual(sweep["seeds"], sweep["seeds_per_round"])

    def test_an_extra_request_does_not_count_for_a_later_one(self):
        self.describe("retries fixed-keys", ["drifting"])
        claimed, lost = self.claimed_and_lost("1")
        self.assertLessEqual(claimed, lost)
        self.assertGreaterEqual(len(claimed), 4)

    def test_new_requests_and_replies_come_first_and_handshakes_and_edges_last(self):
        self.describe("fixture handshake", ["plain"] * 6 + ["varied"], top="passes = 3")
        hits = {part["name"]: part["hits"] for part in self.result(0, ["replay", "1"])["sweeps"][0]["parts"]}
        self.assertEqual(hits["varied7"], "0011")
        self.assertEqual(hits["plain1"][:2], "00")
        self.assertEqual(self.finish()["requests"], 1 + 6 * 5 + 4)

    def test_each_kind_of_loss_finds_its_bug_and_shrinks_to_it(self):
        for kind, step, faults, traits in (("twice", "reply", 1, "fixture"), ("unsent", "call", 1, "shuffled fixed-keys fixture"),
                                           ("exhausted", "call", 4, "")):
            with self.subTest(kind):
                self.describe(traits, MIXED + [kind] + MIXED)
                seed = "1" if faults == 1 else "11"
                run = self.result(1, ["replay", seed])["violation"]
                self.assertEqual((run["invariant"], run["theme"]), (kind + "6", "sweep"))
                self.expect(0, ["shrink", seed, "-o", kind + ".toml"])
                repro = tomllib.loads(Path(kind + ".toml").read_text())
                self.assertEqual([line.split()[-3] for line in repro["faults"]["list"]], [step] * faults, repro)
                self.assertEqual("same_order" in repro, "shuffled" in traits)
                self.expect(1, ["replay", kind + ".toml"], f"failed `{kind}6`")

    def test_a_careless_case_does_not_stop_the_sweep(self):
        self.describe("", ["careless", "unsent"])
        result = self.result(1, ["--seeds", "1..1", *QUICK])
        self.assertTrue(result["sweeps"][0]["complete"])
        self.assertEqual([each["failed_seeds"] for each in result["cases"]], [1, 1])

    def test_the_choice_of_faults_applies(self):
        self.describe("", MIXED)
        self.assertEqual(self.result(0, ["replay", "1", "--faults-max", "hup=2"])["faults"]["hup"]["injected"], 2)
        self.assertGreater(self.result(0, ["replay", "11"])["faults"]["hold"]["injected"], 0)
        self.assertEqual(self.result(0, ["replay", "11", "--faults", "hup"])["faults"]["hold"]["injected"], 0)
        for words in (["--faults", "hold"], ["--duration", "1s"], ["--faults", "none"]):
            with self.subTest(words):
                self.expect(6, [*FINISH, *words], "--finish-sweep has nothing to sweep")


class Progress(SweepTest):
    def test_an_incomplete_sweep_is_only_a_warning(self):
        self.describe("fixture", ["offline"] + MIXED, top="passes = 3")
        output = self.expect(0, ["--seeds", "1..1", "--strict", *QUICK], "warning: the sweep of `tests` is not complete",
                             "of 25 requests", "not covered yet: `offline1`, `plain2`")
        more = int(re.search(r"about (\d+) more seeds would finish it", output)[1])
        output = self.expect(0, ["--seeds", f"1..{more + 3}", *QUICK], "sweep of `tests`: complete; each of 25 requests")
        self.assertNotIn("not complete", output)
        self.expect(6, [*FINISH, "--seeds", "1..2"], "is not complete: raise the end of --seeds")

    def test_an_interrupted_sweep_does_not_blame_its_seeds(self):
        self.describe("gives-up", MIXED * 400, top="passes = 1")  # far too long to finish
        with subprocess.Popen([support.PICCOLO, *FINISH, "--jobs", "1"], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True) as run:
            self.assertTrue(any(re.match(r"[1-9]\d*/\d+ seeds", line) for line in run.stderr))
            run.send_signal(signal.SIGINT)
            output = run.communicate()[0]
        self.assertIn("is not complete: the campaign was interrupted", output)

    def test_any_range_finishes_with_any_number_of_workers(self):
        self.describe("fixture gives-up", MIXED)
        one, two = (self.result(0, [*FINISH, "--seeds", "1000..9000", "--jobs", jobs]) for jobs in "12")
        self.assertTrue(one["sweeps"][0]["complete"])
        self.assertEqual(one["fingerprint"], two["fingerprint"])

    def test_merge_judges_the_shards(self):
        self.describe("", MIXED, top="passes = 4")
        for last, code in ((2, 6), (9, 0)):
            for shard in "12":
                self.expect(0, ["--finish-sweep", "--seeds", f"1..{last}", "--shard", f"{shard}/2", "--jsonl", shard])
            self.expect(code, ["merge", "1", "2"], "sweep of `tests`: " + ("of 13 requests" if code else "complete"))

    def test_each_shard_gets_each_kind_of_seed(self):
        self.describe("", ["careless"] * 9, top="passes = 1")
        for shard in range(1, 9):
            self.expect(1, ["--seeds", "1..48", "--shard", f"{shard}/8", "--check-determinism", "none", "--jsonl", "log"])
            self.assertLessEqual({"sweep", "paced"}, set(re.findall(r'"theme": ?"(\w+)"', Path("log").read_text())), shard)

    def test_a_poller_counts_once(self):
        self.describe("slow polls", MIXED)
        sweep = self.finish()
        self.assertEqual(sweep["requests"], 13 + 1)
        self.assertRegex(" ".join(sweep["remarks"]), r"\d+ requests only poll, so they count as one")

    def test_each_fallback_is_named(self):
        for traits, keys, remark in (("binary", KEYS, "cannot be read"), ("", 'outages = ["^outage"]', "has no `results`"),
                                     ("shuffled", KEYS, "only one pass")):
            with self.subTest(remark):
                self.describe(traits, MIXED, keys=keys)
                sweep = self.finish()
                self.assertEqual(sweep["requests"], 13)
                self.assertIn(remark, " ".join(sweep["remarks"]))
        self.describe("shuffled-by-time", MIXED * 2)
        self.expect(6, FINISH, "of 3 kinds of requests, 3 lost their reply and 3 were lost", "give it a fixed seed")

    def test_the_runners_of_ruby_get_a_seed(self):
        for variable in ("SEED", "SPEC_OPTS"):
            self.describe(f"{variable} fixed-keys", MIXED)
            self.assertEqual(self.finish()["requests"], 13)

    def test_repeated_random_bytes_cause_no_false_alarm(self):
        self.describe("shuffled", ["counting"] * 6)
        self.finish()
        self.describe("shuffled signed", ["plain"] * 6)
        self.assertIn("only one pass", " ".join(self.result(0, ["replay", "1"])["sweeps"][0]["remarks"]))
        other = '\n[client.other]\nrun = "python3 -IS suite.py -- counting counting"\nmust_succeed = true\n'
        self.describe("shuffled fixed-keys", MIXED, keys=KEYS + other + KEYS)
        self.assertEqual([each["complete"] for each in self.result(0, FINISH)["sweeps"]], [True, True])

    def test_handshakes_and_short_connections_are_swept_too(self):
        for traits, cases, requests in (("handshake", ["plain"] * 4, 13), ("handshake retries", MIXED, 14),
                                        ("one-shot fixed-keys", ["rounds"] * 7, 50)):
            with self.subTest(traits):
                self.describe(traits, cases)
                self.assertEqual(self.finish()["requests"], requests)


class Recovery(SweepTest):
    def run_with(self, traits, code, keys=KEYS):
        self.describe(traits, ["plain"] * 8, keys=keys)
        return self.expect(code, ["--seeds", "1..2", "--strict", *QUICK])

    def test_a_client_that_stays_closed_is_a_warning_or_a_failure(self):
        for traits in ("stays-closed", "stays-closed slow"):
            with self.subTest(traits):
                self.assertRegex(self.run_with(traits, 0), "warning: tests never recovers: .*not connected.*reconnects = true")
                self.assertIn("seed 1 failed `tests reconnects`", self.run_with(traits, 1, KEYS + "\nreconnects = true"))
        self.expect(0, ["shrink", "1", "-o", "repro.toml"])
        self.assertEqual(piccolo("replay", "repro.toml").out.count("setup begins"), 1)
        self.expect(1, ["replay", "repro.toml"], "failed `tests reconnects`")

    def test_the_pauses_do_not_take_a_seed_to_its_time_limit(self):
        # The node only works once a suite has been paused.
        self.write("busy.py", "import time\ntime.sleep(55)\nwhile True:\n    sum(range(10**6))\n    time.sleep(0.001)\n")
        self.describe("stays-closed", ["plain"] * 8, top='passes = 2\n[node.busy]\nrun = "python3 -IS busy.py"\nready = "true"')
        self.assertNotIn("recover", self.expect(0, ["--seeds", "1..1", "--seed-timeout", "3s", *QUICK]))
        # If the verdict depends on those pauses, the seed is unfinished, and not hung.
        self.write("piccolo.toml", Path("piccolo.toml").read_text().replace(KEYS, KEYS + "\nreconnects = true"))
        self.expect(6, ["--seeds", "1..1", "--seed-timeout", "1s", *QUICK], "did not finish")

    def test_a_circuit_breaker_is_neither(self):
        for traits in ("breaker", "breaker slow", "fixture"):
            with self.subTest(traits):
                self.assertNotIn("recover", self.run_with(traits, 0))
                self.run_with(traits, 0, KEYS + "\nreconnects = true")

    def test_a_pool_that_recovers_after_some_calls_is_neither(self):
        self.describe("slow pool", ["plain"] * 8, keys=KEYS + "\nreconnects = true")
        fault = "hang up (RST) on that stream tests <-> db at the 2nd call of tests"
        self.expect(0, ["replay", "1", "--duration", "1s", "--fault", fault], "outage: not connected")

    def test_the_promise_needs_results_and_outages(self):
        self.describe("", MIXED, keys="reconnects = true")
        self.expect(2, QUICK, "`reconnects` is for a test suite; add `results` and `outages`")


if __name__ == "__main__":
    main()
