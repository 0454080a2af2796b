"""Races of Go programs. It needs Go, so `./dev test-long services` runs it. The variable GO can name another one."""

import os
import re
import subprocess
from pathlib import Path

from support import main
from workspace import CALM, RunTest

SOURCE = Path(__file__).resolve().with_name("schedules.go")
GO = os.environ.get("GO", "go")
STRESS = ["stress", "--shard", "none", "--jobs", "1", "--max-failures", "1"]
WRITES = next(number for number, line in enumerate(SOURCE.read_text().split("\n"), 1) if line.endswith("// writes"))


def build(*flags):
    subprocess.run([GO, "build", *flags, "-o", "subject", str(SOURCE)], check=True)
    return "./subject"


class Go(RunTest):
    def test_each_range_of_seeds_finds_a_deadlock_of_goroutines(self):
        program = build("-ldflags=-s")
        for first in (1, 201, 401):
            self.expect(1, [*STRESS, "--seeds", f"{first}..{first + 149}", "--", program, "lock-order"], "deadlock")
        self.expect(0, [*STRESS, "--seeds", "1..100", "--check", "all", "--", program, "lock-order", "fixed"])

    def test_the_runtime_is_spared(self):
        program = build()
        offsets = set()
        for seed in range(1, 21):
            log = self.expect(0, ["stress", "replay", str(seed), "--log-level", "trace", "--", program, "plain", "fixed"])
            offsets.update(int(each, 16) for each in re.findall(r"fault: preempt .* before subject\+(\w+)", log))
        addresses = "".join(f"{0x400000 + each:#x}\n" for each in offsets)
        places = subprocess.run([GO, "tool", "addr2line", program], input=addresses, capture_output=True, text=True, check=True)
        functions = places.stdout.split("\n")[::2]
        self.assertIn("main.add", functions)
        self.assertEqual([each for each in functions if each.startswith("runtime.") and not each.startswith("runtime.map")], [])

    def test_an_explanation_names_goroutines_and_the_lines_of_the_program(self):
        program = build()
        seed = re.search(r"(?m)^seed (\d+) failed", self.expect(1, [*STRESS, "--", program, "plain"]))[1]
        self.expect(0, ["stress", "shrink", seed, "-o", "repro.toml", "--", program, "plain"])
        report = self.expect(1, ["replay", "repro.toml"])
        self.assertRegex(report, r"running goroutine \d+, was stopped in main\.add at schedules\.go:\d+\n")
        self.assertRegex(report, rf"goroutine \d+ wrote `main\.total` in main\.add at schedules\.go:{WRITES}\n")

    def test_the_race_detector_runs_and_its_report_fails_the_seed(self):
        program = build("-race")
        self.expect(0, [*STRESS, "--seeds", "1..10", "--check", "all", "--", program, "plain", "fixed"])
        self.expect(1, [*STRESS, "--", program, "plain"], "failed `crash`",
                    "`subject` has a data race in main.add at schedules.go:")

    def test_several_nodes_can_have_the_race_detector(self):
        loop = f"while {build('-race')} plain fixed; do sleep 0.3; done"
        self.expect(0, ["replay", "1", "--node", f"a={loop}", "--node", f"b={loop}", *CALM])


if __name__ == "__main__":
    main()
