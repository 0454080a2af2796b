"""The scheduler finds races, its preemptions are faults like others, and `stress` is the short way to use it."""

import os
import re
import shutil
import subprocess
import tomllib
from pathlib import Path

from schedules import LINKINGS, SOURCE, line_of, subject
from support import main, piccolo
from workspace import CALM, GCC, RunTest

ONE_SHARD = ["--shard", "none", "--jobs", "1"]


class ScheduleTest(RunTest):
    def first_failure(self, *command):
        words = ["stress", *ONE_SHARD, "--max-failures", "1", "--seeds", "1..300", "--", *command]
        return re.search(r"(?m)^seed (\d+) failed", self.expect(1, words))[1]

    def shrunk(self, *command):
        """Writes repro.toml, and returns its faults."""
        self.expect(0, ["stress", "shrink", self.first_failure(*command), "-o", "repro.toml", "--", *command])
        return tomllib.loads(Path("repro.toml").read_text())["faults"]


class Races(ScheduleTest):
    def test_they_are_found_however_the_program_is_linked(self):
        for linking in LINKINGS:
            for race in ("plain", "sections", "processes"):
                with self.subTest(linking=linking, race=race):
                    self.first_failure(subject(linking), race)

    def test_a_race_that_needs_all_workers_at_one_point(self):
        self.first_failure(subject(), "all-workers")

    def test_their_fixes_pass(self):
        for linking in LINKINGS:
            for race in ("plain", "sections", "processes", "lost-signal"):
                with self.subTest(linking=linking, race=race):
                    self.expect(0, ["stress", *ONE_SHARD, "--seeds", "1..40", "--check", "all", "--strict", "--",
                                    subject(linking), race, "fixed"], "all 40 seeds passed")

    def test_none_shows_without_preemptions(self):
        self.expect(0, ["stress", *ONE_SHARD, "--seeds", "1..50", "--faults-max", "preempt=0", "--", subject(), "plain"])

    def test_a_signal_can_come_just_before_a_call(self):
        self.expect(3, ["stress", *ONE_SHARD, "--max-failures", "1", "--", subject(), "lost-signal"],
                    "failed `test ends`", "thread 1000 of `subject` waits at `rt_sigsuspend` in lost_signal at schedules.c:")

    def test_a_few_ordinary_seeds_find_a_race_between_threads_that_mostly_sleep(self):
        for linking in LINKINGS:
            with self.subTest(linking=linking):
                self.expect(1, ["--node", "a=sleep 1000", "--client", f"{subject(linking)} sleepers", *CALM, *ONE_SHARD,
                                "--seeds", "1..16"], "failed `c1 succeeds`")

    def test_an_ordinary_campaign_finds_them_and_no_preemption_excuses_an_error(self):
        self.expect(1, ["--node", "a=sleep 1000", "--client", f"{subject()} plain", *CALM, *ONE_SHARD, "--max-failures", "1"],
                    "failed `c1 succeeds`", "before any fault had an effect")


class Faults(ScheduleTest):
    def test_they_are_counted(self):
        result = piccolo("stress", *ONE_SHARD, "--seeds", "1..20", "--verbose", "--", subject(), "plain", "fixed")
        injected, observed = re.search(r"(?m)^  preempt +(\d+) +(\d+)$", result.out).groups()
        self.assertTrue(0 < int(observed) <= int(injected), result.out)

    def test_they_are_as_deep_as_the_seed_says(self):
        program = f"{subject()} plain fixed"
        worlds = {"stress": ["--stress", program], "run": ["--node", "a=sleep 1000", "--client", program, *CALM]}
        depths = {"stress": set(), "run": set()}
        for name, world in worlds.items():
            for seed in range(1, 11):
                log = self.expect(0, ["replay", str(seed), "--verbose", "--log-level", "trace", "--detail", "faults", *world])
                depth = re.search(r"(?m)^  preemptions: (.*)$", log)[1]
                points = re.findall(r"fault: preempt .* (?:before|after) (\S+)", log)
                in_code = [point for point in points if "+0x" in point]
                if depth == "none":
                    self.assertEqual(points, [])
                if depth in ("after wake-ups", "at system calls"):
                    self.assertEqual(in_code, [])
                depths[name].add((depth, bool(in_code)))
        self.assertLessEqual({("after wake-ups", False), ("at memory accesses", True)}, depths["stress"])
        self.assertLessEqual({("none", False), ("at system calls", False), ("at memory accesses", True)}, depths["run"])
        without = self.expect(0, ["replay", "1", "--verbose", "--faults-max", "preempt=0", *worlds["stress"]])
        self.assertNotIn("preemptions:", without)

    def points_in_code(self, seed, *words):
        log = self.expect(0, ["replay", str(seed), "--verbose", "--log-level", "trace", "--detail", "faults", *words])
        return re.findall(r"fault: (preempt \S+ thread \d+ before (\S+\+0x\w+) #\d+ for \w+)", log), log

    def test_later_seeds_of_one_point_do_not_repeat_it(self):
        source = ("#include <pthread.h>\n#include <unistd.h>\n"
                  f"void* work(void* unused) {{ {'getpid(); ' * 30} return unused; }}\n"
                  "int main() { pthread_t other; pthread_create(&other, 0, work, 0); work(0); pthread_join(other, 0); }\n")
        subprocess.run([GCC, "-pthread", "-xc", "-", "-o", "calls"], input=source, text=True, check=True)
        # By then, the groups are single points. Every third one of these seeds takes more than calls.
        all_seeds = [tens + last for tens in range(900, 970, 10) for last in (2, 6, 8, 9)]
        seeds = [seed for index, seed in enumerate(all_seeds) if index % 3 != 2]
        taken = []
        for seed in seeds:
            found, log = self.points_in_code(seed, "--stress", "./calls")
            self.assertIn("preemptions: at one or a few points in the code", log)
            points = {point for _, point in found}
            self.assertLessEqual(len(points), 1)
            taken += points
        self.assertGreater(len(taken), 8)
        self.assertEqual(len(set(taken)), len(taken))

    def test_a_trusted_node_has_only_listed_ones_in_its_code(self):
        node = f'[node.a]\nrun = "{subject()} plain fixed; sleep 1000"\n'
        self.write("piccolo.toml", node)
        seed, lines = next((seed, found) for seed in range(1, 17) if (found := self.points_in_code(seed, *CALM)[0]))
        self.write("piccolo.toml", node + "trusted = true\n")
        self.assertEqual(self.points_in_code(seed, *CALM)[0], [])
        self.assertIn(lines[0], self.points_in_code(seed, "--duration", "3s", "--fault", f"0s {lines[0][0]}")[0])

    def test_a_listed_one_gives_a_trusted_node_no_other_breakpoints(self):
        # One in its loop would never be used up.
        self.write("piccolo.toml", f'[node.a]\nrun = "{subject()} count-atomically; sleep 1000"\ntrusted = true\n')
        for seed in range(1, 9):
            self.points_in_code(seed, "--duration", "2s", "--fault", "0s preempt a thread 1 before subject+0x1 #1 for 1ms")

    def test_a_listed_one_can_be_at_a_clock_reading(self):
        line = "preempt test thread 1000 after clock_gettime #2 for 1ms"
        self.expect(0, ["replay", "1", "--stress", f"{subject()} calibrate", "--fault", f"0s {line}"], f"fault: {line}")

    def test_a_race_shrinks_to_one_and_is_explained_by_two_lines(self):
        faults = self.shrunk(subject(), "plain")
        self.assertNotIn("preempt", faults)
        self.assertRegex(" ".join(faults["list"]), r"\A0s preempt test thread 100[12] before subject\+0x\w+ #1 for \w+\Z")
        self.expect(1, ["replay", "repro.toml"], f"of `subject` was stopped in add at {line_of('writes')}\n",
                    "meanwhile thread 100", f"wrote `total` in add at {line_of('writes')}\n", "still fails")

    def test_a_repro_file_has_random_ones_only_if_it_says_so(self):
        seed = self.first_failure(subject(), "plain")
        self.shrunk(subject(), "plain")
        text = re.sub(r"(?s)list = \[.*?\]\n", "list = []\n", Path("repro.toml").read_text())
        self.write("none.toml", text)
        self.expect(0, ["sim", "--scenario", "none.toml", "--seeds", f"1..{seed}", *ONE_SHARD], f"{seed} seed")
        self.write("random.toml", text + "[faults.preempt]\nmax = 1000\n")
        self.expect(1, ["sim", "--scenario", "random.toml", "--seeds", "1..300", "--max-failures", "1", *ONE_SHARD])

    def test_a_preemption_in_a_library_names_the_line_of_the_caller(self):
        self.shrunk(subject("static"), "sections")
        self.assertRegex(self.expect(1, ["replay", "repro.toml"]), r"was stopped in add_in_two_sections at schedules\.c:\d+\n")

    def test_a_list_of_them_gives_the_same_run_with_and_without_its_explanation(self):
        words = ["--stress", f"{subject()} sections fixed"]
        compared = 0
        for seed in map(str, range(1, 13)):
            log = self.expect(0, ["replay", seed, *words, "--log-level", "trace"])
            # Those of this test all fall into the first window.
            lines = re.findall(r"fault: (preempt .*)", log)
            self.write("faults.txt", "".join(f"0s {line}\n" for line in lines))
            listed = self.expect(0, ["replay", seed, *words, "--fault-list", "faults.txt", "--faults-max", "preempt=0"])
            self.assertEqual(self.hash_of(listed), self.hash_of(log), seed)
            compared += len(lines) > 1
        self.assertGreater(compared, 3)

    def test_one_that_never_comes_is_reported(self):
        line = "0s preempt test thread 1001 before subject+0x1 #1 for 1ms"
        self.expect(6, ["sim", "--seeds", "1..2", "--shard", "none", "--stress", f"{subject()} plain", "--fault", line,
                        "--faults-max", "preempt=0"], f"`{line}` did not happen", "preempt had no effect")

    def test_wrong_lines_and_keys_are_refused(self):
        words = ["--stress", subject(), "--fault"]
        self.refuse([*words, "0s preempt test thread 1000 before a+0xg #1 for 1ms"], "server+0x11a9")
        self.refuse([*words, "0s preempt test thread 1000 after a+0x1 #1 for 1ms"], "`before`")
        self.refuse([*words, "0s preempt all thread 1000 after read #1 for 1ms"], "one node or client")
        self.refuse(["--node", "a=true", "--faults", "all,-preempt"], "preempt=0")
        self.write("piccolo.toml", '[node.a]\nrun = "true"\n[faults.preempt]\nrate = "1 per second"\n')
        self.refuse([], "piccolo.toml:4", "use `max`")

    def test_debug_stops_there(self):
        if shutil.which("gdb") is None:
            self.skipTest("no gdb")
        self.shrunk(subject(), "plain")
        done = piccolo("debug", "repro.toml", "--", "-nx", "-batch", "-iex", "set debuginfod enabled off",
                       "-d", str(SOURCE.parent), "-ex", "print total", "-ex", "continue", "-ex", "continue")
        self.assertRegex(done.out,
                         rf"(?s)the thread is preempted for .* add .*{line_of('writes')}\n.*\$1 = \d+\n.*failed `test succeeds`")


class Stress(ScheduleTest):
    def test_a_test_that_always_fails_is_broken(self):
        self.expect(1, ["stress", *ONE_SHARD, "--", "sh", "-c", "echo 'no such table'; exit 4"],
                    "its exit code was 4, after `no such table`", "broken rather than flaky")

    def test_a_flaky_one_is_not(self):
        seed = self.first_failure(subject(), "plain")
        self.assertNotIn("broken", self.expect(1, ["stress", *ONE_SHARD, "--seeds", f"{seed}..{seed}", "--", subject(), "plain"]))

    def test_a_deadlock_fails_although_a_signal_could_end_it(self):
        self.expect(1, ["stress", *ONE_SHARD, "--seeds", "1..1", "--", subject(), "deadlock"],
                    "failed `deadlock`", "lock_forever")

    def test_a_program_without_threads_has_proved_little(self):
        words = [*ONE_SHARD, "--seeds", "1..5", "--", "true"]
        self.expect(0, ["stress", *words], "all schedules were alike")
        self.expect(6, ["stress", "--strict", *words])

    def test_arguments_stay_as_they_are(self):
        self.expect(0, ["stress", "replay", "1", "--", "printf", "[%s]", "a b", "$HOME", "*", "", "--", "it's"],
                    "[a b][$HOME][*][][--][it's]")
        self.expect(0, ["stress", "replay", "1", "--", "sh", "-c", "a='x'\n\techo [$a]"], "[x]")

    def test_piccolo_prints_commands_that_work(self):
        words = [os.environ["PICCOLO"], "stress", *ONE_SHARD, "--max-failures", "1", "--out", "found", "--", subject(), "plain"]
        output = subprocess.run(words, capture_output=True, text=True, check=False).stdout
        commands = re.findall(r"(?m)^ *(?:replay|next): +(.*)$", output)
        self.assertEqual(len(commands), 3, output)
        for command in commands:
            self.assertEqual(subprocess.run(command, shell=True, capture_output=True, check=False).returncode, 1, command)

    def test_mistakes_are_named(self):
        self.refuse(["stress", "./test"], "after `--`")
        self.refuse(["stress", "--"], "after `--`")
        self.refuse(["stress", "--", "./missing"], "./missing")
        self.refuse(["stress", "--faults", "crash", "--", "true"], "no faults but preemptions")
        self.refuse(["stress", "--node", "a=true", "--", "true"], "runs alone")

    def test_the_help_says_what_stress_does_by_default(self):
        self.expect(0, ["stress", "--help"], "Examples:", "seeds 1 to 1000", "all options of `piccolo run` work")


if __name__ == "__main__":
    main()
