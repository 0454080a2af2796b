#!/usr/bin/env python3
"""Prints the tests that used the most CPU time, and the targets that took longest to compile.

It also names each test of the gate that is over the limit without a reason in slow_tests.toml. Times depend on the machine, so
they never fail a run.
"""

import argparse
import re
import sys
import tomllib
from collections import Counter
from pathlib import Path
from typing import NamedTuple

TESTS = Path(__file__).resolve().parent
LIMIT = 10  # CPU seconds of a test of the gate
SHOWN_TESTS = 20
SHOWN_TARGETS = 10


class Cost(NamedTuple):
    seconds: float
    preset: str
    name: str


def read_costs(*files: Path) -> list[Cost]:
    """Reads the lines that the script `timed` has written, and sorts them with the dearest test first."""
    rows = [line.split("\t", 2) for file in files for line in file.read_text(encoding="utf-8").splitlines()]
    return sorted((Cost(int(hundredths) / 100, preset, name) for hundredths, preset, name in rows), reverse=True)


def print_tests(costs: list[Cost]) -> None:
    print(f"the dearest of {len(costs):,} tests, which used {sum(cost.seconds for cost in costs) / 60:.1f} CPU minutes in all:")
    for cost in costs[:SHOWN_TESTS]:
        print(f"{cost.seconds:6.1f} s  {cost.preset:8} {cost.name}")


def print_unexplained(costs: list[Cost]) -> None:
    reasons = tomllib.loads((TESTS / "slow_tests.toml").read_text(encoding="utf-8"))
    for cost in costs:
        if cost.seconds > LIMIT and not reasons.get(cost.name):
            print(f"slow: `{cost.name}` used {cost.seconds:.0f} CPU seconds in build/{cost.preset}, and the limit is {LIMIT}: "
                  "make it smaller, or give the reason in tests/slow_tests.toml")


def print_targets(build: Path) -> None:
    """Ninja's log has the real time of each compilation. Only the latest one of each source counts."""
    rows = [line.split("\t") for line in (build / ".ninja_log").read_text(encoding="utf-8").splitlines() if "\t" in line]
    latest = {output: int(end) - int(start) for start, end, _, output, _ in rows}
    times: Counter[str] = Counter()
    for output, milliseconds in latest.items():
        if target := re.search(r"([^/]+)\.dir/", output):
            times[target[1]] += milliseconds
    print(f"the longest compilations in {build}, of {times.total() / 60_000:.1f} minutes in all:")
    for name, milliseconds in times.most_common(SHOWN_TARGETS):
        print(f"{milliseconds / 1000:6.0f} s  {name}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("times", type=Path, help="a file of CPU times, such as build/release/cpu_times.tsv")
    parser.add_argument("--gate", action="store_true", help="the tests are those of the gate, so its limit applies")
    parser.add_argument("--builds", nargs="+", type=Path, default=[], metavar="DIRECTORY", help="also list their compilations")
    options = parser.parse_args()
    try:
        for build in options.builds:
            print_targets(build)
        costs = read_costs(options.times)
        print_tests(costs)
        if options.gate:
            print_unexplained(costs)
    except (OSError, ValueError) as error:
        parser.error(f"{error}; run the tests with ./dev first")
    return 0


if __name__ == "__main__":
    sys.exit(main())
