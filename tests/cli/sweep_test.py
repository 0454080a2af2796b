import json
import re

from support import CliTest, main, piccolo

KINDS = ["refuse", "delay", "hup", "partition", "crash", "power-loss", "loss", "duplicate", "reorder", "hold",
         "throttle", "swizzle", "pause", "clock-step", "clock-drift", "port-taken", "no-descriptors", "short-io",
         "names", "filter", "dead-address"]  # fmt: skip
BY_NAME = ["dead-flow", "new-address", "suspend", "recreate"]
DISK_KINDS = ["slow-disk", "disk-error", "full-disk", "torn-write", "damage", "new-disk", "ignored-sync",
              "read-error"]
SMALL = ["--nodes", "3", "--duration", "5s"]
PROGRESS = re.compile(r"\d+/\d+ seeds, 0 failed, \d+/(?:s|min)(, \d+s left)?")


class Sweep(CliTest):
    def sweep(self, *words):
        done = piccolo("sim", *words)
        self.assertEqual(done.code, 0, done.err)
        for line in done.err.splitlines():
            self.assertTrue(PROGRESS.fullmatch(line), f"not progress: {line!r}")
        return done.out

    def totals(self, *words):
        found = json.loads(self.sweep("--json", *words))
        del found["wall_ns"]
        return found

    def test_the_result_is_on_standard_output_and_progress_is_not(self):
        text = self.sweep("--seeds", "1..20", *SMALL, "--verbose")
        self.assertRegex(text, r"\nall 20 seeds passed \(.*seeds/s\)\nnext: .* sim --seeds 21..220 .*\n\Z")
        self.assertIn("world: --world piccolo --nodes 3 --duration 5s --faults all\n", text)
        for kind in KINDS:
            self.assertRegex(text, rf"(?m)^  {kind.replace('crash', 'kill')} +[\d,]+ +[\d,]+")
        columns = {line.index(line.split()[1]) + len(line.split()[1]) for line in re.findall(r"(?m)^  [a-z-]+ +[\d,]+ +[\d,]+", text)}
        self.assertEqual(len(columns), 1, text)
        self.assertNotRegex(text, PROGRESS)
        self.assertNotIn("trace hash", text)

    def test_progress_is_printed(self):
        done = piccolo("sim", "--seeds", "1..20", *SMALL)
        self.assertRegex(done.err, r"\d+/20 seeds")

    def test_a_range_can_have_one_seed(self):
        self.assertRegex(self.sweep("--seeds", "7", *SMALL), r"(?s)`--seeds 1..7` runs 7 seeds.*\n1 seed passed")
        alone = piccolo("sim", "--json", "--seeds", "7", *SMALL)
        self.assertIn("runs only one seed", alone.err)
        self.assertEqual(json.loads(alone.out)["fingerprint"], self.totals("--seeds", "7..7", *SMALL)["fingerprint"])

    def test_one_seed_need_not_draw_all_faults_of_a_scenario(self):
        words = ["--scenario", "wan", "--duration", "1s"]
        self.assertIn("warning: these faults had no effect", self.sweep("--seeds", "1..1", *words))
        for more in (["--seeds", "1..2"], ["--seeds", "1..1", "--strict"]):
            done = piccolo("sim", *more, *words)
            self.assertEqual(done.code, 6)
            self.assertIn("partition had no effect", done.out)

    def test_the_range_can_end_at_the_largest_seed(self):
        found = self.totals("--seeds", "18446744073709551614..18446744073709551615", *SMALL)
        self.assertEqual((found["seeds"], found["last_seed"]), (2, 18446744073709551615))

    def test_the_number_of_threads_does_not_change_the_result(self):
        one = self.totals("--seeds", "1..20", *SMALL, "--jobs", "1")
        for jobs in ("0", "2", "7", "1024"):
            self.assertEqual(self.totals("--seeds", "1..20", *SMALL, "--jobs", jobs), one)

    def test_totals_are_the_sums_of_single_runs(self):
        both = self.totals("--seeds", "3..4", *SMALL)
        parts = [self.totals("--seeds", seed, *SMALL) for seed in ("3..3", "4..4")]
        for key in ("seeds", "events", "virtual_ns", "failed"):
            self.assertEqual(both[key], parts[0][key] + parts[1][key], key)
        for name, value in both["counters"].items():
            self.assertEqual(value, parts[0]["counters"][name] + parts[1]["counters"][name], name)


class Json(CliTest):
    def test_json_is_one_object_with_the_keys_that_scripts_use(self):
        done = piccolo("sim", "--seeds", "1..10", *SMALL, "--json")
        self.assertEqual(done.code, 0)
        found, end = json.JSONDecoder().raw_decode(done.out)
        self.assertEqual(done.out[end:], "\n")
        self.assertEqual(found["seeds"], 10)
        self.assertEqual((found["failures"], found["failed"], found["end"]), ([], 0, "all_seeds"))
        for key in ("events", "virtual_ns", "wall_ns"):
            self.assertIsInstance(found[key], int)
            self.assertGreater(found[key], 0, key)
        self.assertEqual(sorted(found["faults"]), sorted(KINDS + DISK_KINDS + BY_NAME + ["upgrade", "preempt", "stop", "action"]))
        for kind, counts in found["faults"].items():
            self.assertGreaterEqual(counts["injected"], 0, kind)
            self.assertGreaterEqual(counts["observed"], 0, kind)

    def test_json_of_a_single_run_is_the_only_output(self):
        done = piccolo("sim", "--seed", "1", *SMALL, "--json")
        self.assertEqual((done.code, done.err), (0, ""))
        self.assertEqual(json.loads(done.out)["seeds"], 1)


if __name__ == "__main__":
    main()
