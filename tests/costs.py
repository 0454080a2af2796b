#!/usr/bin/env python3
"""Prints the targets and tests that took longest in a build directory, and the slow tests that have no reason to be slow.

The times are real time, so they never fail a run.
"""

import argparse
import re
import sys
import tomllib
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

REASONS = Path(__file__).resolve().with_name("slow_tests.toml")
SLOW = 20  # seconds
SHOWN = 10


def build_times(build: Path) -> Counter[str]:
    """Milliseconds of the latest compilation of each source, by target."""
    rows = [line.split("\t") for line in (build / ".ninja_log").read_text(encoding="utf-8").splitlines() if "\t" in line]
    latest = {output: int(end) - int(start) for start, end, _, output, _ in rows}
    times: Counter[str] = Counter()
    for output, milliseconds in latest.items():
        if target := re.search(r"([^/]+)\.dir/", output):
            times[target[1]] += milliseconds
    return times


def test_times(build: Path) -> Counter[str]:
    cases = ElementTree.parse(build / "junit.xml").iter("testcase")
    return Counter({case.attrib["name"]: round(float(case.attrib["time"]) * 1000) for case in cases})


def print_longest(title: str, times: Counter[str]) -> None:
    print(f"{title}, of {times.total() / 60_000:.1f} minutes in all:")
    for name, milliseconds in times.most_common(SHOWN):
        print(f"{milliseconds / 1000:6.0f} s  {name}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    build = parser.parse_args().build
    try:
        targets, tests = build_times(build), test_times(build)
        reasons = tomllib.loads(REASONS.read_text(encoding="utf-8"))
    except (OSError, ValueError, ElementTree.ParseError) as error:
        parser.error(f"{error}; run the tests with ./dev first")
    print_longest("the longest compilations", targets)
    print_longest("the longest tests", tests)
    for name, milliseconds in tests.most_common():
        if milliseconds > SLOW * 1000 and not reasons.get(name):
            print(f"slow: `{name}` took {milliseconds / 1000:.0f} s: shorten it, or give the reason in tests/{REASONS.name}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
