"""A simulated process behaves like a real one from its first constructor on, and no cache shows."""

import os
import re
import subprocess

from schedules import subject
from support import main, piccolo
from workspace import BUSY_LIMIT, CALM, GCC, IDLE, RunTest

LIBRARY = r"""
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>
static long now(clockid_t clock) { struct timespec t; clock_gettime(clock, &t); return t.tv_sec * 1000 + t.tv_nsec / 1000000; }
__attribute__((constructor)) static void start(void) {
  const long before = now(CLOCK_MONOTONIC);
  usleep(10000);
  unsigned long id = 0;
  getrandom(&id, sizeof id, 0);
  printf("slept %ld at %ld on %s with %lx and %lx\n", now(CLOCK_MONOTONIC) - before, now(CLOCK_REALTIME) / 1000 % 60,
         getenv("PICCOLO_HOST"), id, *(unsigned long*)getauxval(AT_RANDOM));
}
"""


class ConstructorTest(RunTest):
    def setUp(self):
        super().setUp()
        subprocess.run([GCC, "-shared", "-fPIC", "-xc", "-", "-o", "library.so"], input=LIBRARY, text=True, check=True)
        command = "sleep 1; LD_PRELOAD=./library.so /bin/true; " * 2 + "sleep 1000"
        self.nodes = ["--node", f"a={command}", "--node", f"b={command}"]

    def compare_with_and_without_caches(self, seeds):
        clients = ["--client", f"{subject()} sections fixed",
                   "--client", "/usr/bin/python3 -IS -c 'import threading as t; t.Thread(target=print).start()'",
                   "--client", "echo a | sed s/a/b/ | grep b"]
        words = [*self.nodes, *clients, "--seeds", seeds, "--shard", "none", "--jobs", "1", "--check", "none",
                 "--duration", "2s", "--faults", "crash", "--json"]
        outputs = [piccolo(*words, env=os.environ | {"PICCOLO_CACHES": caches}).out for caches in ("on", "off")]
        fingerprints = [re.search(r'"fingerprint": *"(\w+)"', each)[1] for each in outputs]
        self.assertEqual(fingerprints[0], fingerprints[1])


class Constructors(ConstructorTest):
    def test_they_see_the_clock_the_environment_and_random_numbers(self):
        logs = "".join(self.expect(0, ["replay", seed, *self.nodes, *CALM]) for seed in "12")
        starts = re.findall(r"slept (\d+) at (\d+) on (\w+) with (\w+) and (\w+)", logs)
        self.assertEqual(sorted(each[:3] for each in starts),
                         sorted([("10", second, host) for second in "12" for host in "ab"] * 2))
        self.assertEqual(len({number for each in starts for number in each[3:]}), 16)

    def test_a_run_is_the_same_without_caches(self):
        # The second seed uses what the first has cached. processes_campaigns_test.py compares more seeds.
        self.compare_with_and_without_caches("1..2")


class Processes(RunTest):
    def passes(self, *command, seeds="1..3"):
        return self.expect(0, ["stress", "--seeds", seeds, "--shard", "none", "--check", "all", "--", *command])

    def test_musl_knows_its_thread_in_each_start(self):
        self.passes("sh", "-c", f"{subject('musl')} raise && {subject('musl')} raise")

    def test_a_copy_of_code_with_breakpoints_runs(self):
        self.passes(subject(), "copy-code", seeds="1..16")

    def test_instructions_with_breakpoints_do_the_same(self):
        subprocess.run([subject(), "use-instructions"], check=True)
        self.passes(subject(), "use-instructions", seeds="1..40")

    def test_what_is_reserved_can_be_used(self):
        self.passes(subject(), "reserve")

    def test_a_loop_that_counts_while_it_waits_ends_with_the_same_count(self):
        for loop in ("count-atomically", "count-in-memory", "count-in-registers", "count-among-copies", "spin"):
            with self.subTest(loop=loop):
                self.passes(subject(), loop)

    def test_a_thread_that_polls_under_a_lock_lets_another_one_take_it(self):
        for lock, inside in (("mutex", "nothing"), ("two-mutexes", "count"), ("mutex", "local-count"), ("mutex", "sleep"),
                             ("spin-lock", "yield"), ("spin-lock", "read-clock")):
            with self.subTest(lock=lock, inside=inside):
                # Without faults, no preemption helps the other thread.
                client = f"{subject()} poll {lock} {inside}; echo ended with $?"
                self.expect(0, ["replay", "1", *IDLE, "--client", client, *CALM, "--seed-timeout", "20s"], "ended with 0")

    def test_a_thread_that_is_woken_together_with_a_poller_wins_in_the_end(self):
        self.passes(subject("musl"), "poll", "write-lock", "yield", seeds="1..10")

    def test_pause_does_not_renew_a_time_slice(self):
        self.passes(subject(), "spin-with-calls")

    def test_a_calibration_ends(self):
        self.passes(subject(), "calibrate")

    def test_clock_readings_are_the_same_wherever_they_go(self):
        logs = [self.expect(0, ["stress", "replay", "1", "--", subject(), "read-clocks", place]) for place in ("stack", "data")]
        self.assertEqual(*(re.search(r"readings \d+ \d+", log)[0] for log in logs))

    def test_clock_readings_into_the_stack_seldom_enter_the_simulator(self):
        words = ["stress", "replay", "1", "--detail", "syscalls", "--", subject(), "read-clocks"]
        self.assertGreaterEqual(self.expect(0, [*words, "data"]).count("clock_gettime"), 5000)
        self.assertLess(self.expect(0, [*words, "stack"]).count("clock_gettime"), 50)

    def test_a_stub_of_rdtsc_does_not_replace_the_target_of_a_jump(self):
        self.passes(subject(), "cold-time-stamp", "fixed")

    def test_a_signal_never_finds_a_thread_in_that_stub(self):
        self.passes(subject(), "interrupt-time-stamps", seeds="1..10")

    def test_a_report_of_the_race_detector_of_go_is_a_crash(self):
        self.expect(1, ["stress", "replay", "1", "--", "sh", "-c", f"{subject()} report-race 2> log"], "failed `crash`",
                    "`subject` has a data race in example.org/a.(*T).put at t.go:21\n  | Write at 0x10 by goroutine 7:\n")

    def test_a_program_without_that_detector_may_print_such_a_report(self):
        self.passes(subject(), "report-race", "fixed")

    def test_another_loop_is_a_limit_and_not_a_bug(self):
        self.expect(6, ["stress", "--seeds", "1..1", "--seed-timeout", BUSY_LIMIT, "--", subject(), "hash"],
                    "simulator limit: seed 1 did not finish", "in hash at schedules.c:", "(libc.so.6)\n",
                    "may be waiting for time or another thread")

    def test_the_time_limit_of_a_replay_shows_the_thread_that_polls(self):
        output = self.expect(6, ["stress", "replay", "1", "--seed-timeout", BUSY_LIMIT, "--duration", "24h", "--",
                                 subject(), "poll", "mutex", "yield-forever"],
                             "seed 1 did not finish", "with a busy loop of thread")
        self.assertRegex(output, r"\n.*poll_under_lock at schedules.c:")
        self.assertNotIn("raise --seed-timeout", output)


if __name__ == "__main__":
    main()
