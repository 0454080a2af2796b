"""What campaigns and searches run, and that a check's name is only shown."""

import json
import os
import re
import signal
import subprocess
from pathlib import Path

import support
from support import main
from workspace import CALM, IDLE, RunTest

BUILT_IN_NAMES = ["deterministic", "hang", "crash", "exception", "endless", "assertion", "simulator_limit"]

# The setup has enough events for a checkpoint. The failure needs a restart of the node.
RESTARTS = """
duration = "4s"
[node.a]
run = "echo x >> starts; exec sleep 1000"
ready = "seq 120"
[client.c]
on = "a"
run = "while sleep 0.3; do { read a; read b; } < starts && echo '@fail once: restarted'; done"
[faults]
kinds = "crash,pause,clock-step"
"""


class Names(RunTest):
    def test_a_check_with_the_name_of_a_built_in_failure_is_a_check(self):
        for name in BUILT_IN_NAMES:
            with self.subTest(name):
                client = f"sleep 1; echo '@fail {name}: the run did not end after all'"
                words = [*IDLE, "--client", client, *CALM, "--seeds", "1..1"]
                self.expect(1, [*words, "--out", name, "--jsonl", "log"], f"seed 1 failed `{name}`", "shrunk to 0 of 0 faults")
                self.assertEqual(self.result(1, words)["failures"][0]["examples"][0]["origin"], "check")
                self.expect(1, ["merge", "log"], f"seed 1 failed `{name}`")
                self.expect(1, ["replay", f"{name}/seed-1-{name}/repro.toml"], "same run", f"still fails `{name}`")


class Branches(RunTest):
    def trace_hash(self, branches):
        self.write("piccolo.toml", f"branches = {branches}\n[node.a]\nrun = 'while sleep 0.4; do shuf -i 1-99999 -n 1; done'\n")
        return self.result(0, ["replay", "1", *CALM])["trace_hash"]

    def test_each_branch_point_changes_the_run_and_their_order_does_not(self):
        hashes = [self.trace_hash(each) for each in ([], ["1.5s seed 7"], ["1.5s seed 8"], ["1.5s seed 7", "2.5s seed 9"])]
        self.assertEqual(len(set(hashes)), 4)
        self.assertEqual(self.trace_hash(["2.5s seed 9", "1.5s seed 7"]), hashes[3])

    def test_a_wrong_one_is_refused_with_an_example(self):
        for text in ("1s", "seed 7", "1s seed", "1s seed -1", "1 seed 7", "1s seed 7 8", "99h seed 7"):
            self.write("piccolo.toml", f"branches = ['{text}']\n[node.a]\nrun = 'sleep 9'\n")
            self.expect(2, ["replay", "1"], "piccolo.toml:1:", f"`{text}` is not a branch point", "1.5s seed 77")

    def test_shrinking_keeps_only_those_that_the_failure_needs(self):
        def describe(branches, client):
            programs = f"[node.a]\nrun = 'sleep 99'\n[client.c]\nrun = '''sleep 1; {client}; sleep 99'''\n"
            self.write("piccolo.toml", f"branches = {branches}\n{programs}")

        branches = ["500ms seed 7", "2s seed 8"]
        describe(branches, "echo number $(shuf -i 1-999999999 -n 1)")
        number = re.search(r"number (\d+)", self.expect(0, ["replay", "1", *CALM]))[1]
        describe(branches, f"[ $(shuf -i 1-999999999 -n 1) = {number} ] && echo '@fail lucky: it is'")
        self.expect(0, ["shrink", "1", *CALM, "-o", "repro.toml"])
        self.assertIn('branches = [\n  "500ms seed 7",\n]', Path("repro.toml").read_text())
        self.expect(1, ["replay", "repro.toml"], "same run")


class Seeds(RunTest):
    def test_a_failure_that_its_setup_decides_is_tried_with_other_setups(self):
        self.write("piccolo.toml", """
[node.db]
run = "echo $((PICCOLO_SEED % 8)) > mode; touch up; sleep 1; [ $(cat mode) = $(cat bad) ] && echo BUG; sleep 999"
ready = "test -e up"
never_prints = "BUG"
""")
        self.write("bad", "1")
        self.expect(0, ["shrink", "1", *CALM, "-o", "repro.toml"], "the result fails with 0 of 4 other seeds")
        self.write("bad", "0")
        self.expect(1, ["replay", "repro.toml", "--as-test"], "nearby run 7 still fails")

    def test_a_slow_test_shares_setups_and_names_runs_that_replay(self):
        is_bad = '[ "$(cat bad)" = "$PICCOLO_SEED $(wc -l < starts)" ]'
        client = f"seq 10000; while sleep 0.2; do {is_bad} && echo '@fail once: it is'; done"
        self.write("piccolo.toml", f"""
duration = "2s"
[node.a]
run = "echo x >> starts; exec sleep 1000"
[client.c]
on = "a"
run = '''{client}'''
[faults]
list = ["1s kill a, restart in 100ms"]
[repro]
seed = 1
invariant = "once"
""")
        self.write("bad", "never")
        self.expect(0, ["replay", "piccolo.toml", "--as-test", "--detail", "faults"], "tried 16 nearby runs")
        self.write("bad", "2 3")  # only a run that repeats the fault has three starts
        self.expect(1, ["replay", "piccolo.toml", "--as-test", "--detail", "faults"], "nearby run 3004 still fails")
        self.expect(1, ["replay", "piccolo.toml", "--nearby", "3004", "--detail", "faults"], "seed 2 failed `once`")


class Checkpoints(RunTest):
    def setUp(self):
        super().setUp()
        self.write("piccolo.toml", RESTARTS)
        self.seed = str(self.result(1, ["--seeds", "1..10", "--max-failures", "1"])["failures"][0]["examples"][0]["seed"])

    def test_shrink_and_when_give_the_same_without_them(self):
        def results(caches, jobs):
            env = os.environ | {"PICCOLO_CACHES": caches}
            self.expect(0, ["shrink", self.seed, "--jobs", jobs, "-o", "repro.toml"], env=env)
            when = self.expect(0, ["when", self.seed, "--jobs", jobs, "--points", "4", "--continuations", "2", "--json"], env=env)
            return Path("repro.toml").read_text(), json.JSONDecoder().raw_decode(when[when.index("{"):])[0]["points"]

        expected = results("off", "1")
        self.assertEqual(results("on", "1"), expected)
        self.assertEqual(results("on", "2"), expected)

    def test_no_process_is_left_when_the_command_is_interrupted_or_killed(self):
        def depth(process):
            children = Path(f"/proc/{process}/task/{process}/children")
            try:
                return 1 + max(map(depth, children.read_text().split()), default=0)
            except OSError:
                return 0

        for number in (signal.SIGINT, signal.SIGKILL):
            words = [support.PICCOLO, "when", self.seed, "--jobs", "1", "--continuations", "100000", "--cpu-budget", "none"]
            # Each process inherits standard output, so its end shows that all have ended.
            with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as command:
                while command.poll() is None and depth(command.pid) < 3:
                    os.sched_yield()
                self.assertIsNone(command.poll())
                command.send_signal(number)
                command.communicate(timeout=60)


main()
