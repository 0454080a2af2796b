"""Runs the tests that the gate leaves out, and ends with a table. They need root and micromamba.

Without names, it runs the second level of checks, which every change needs. --matching adds the tests
that cover one part of the product, and --release runs all that a release needs. These three leave out
each test that has passed and whose files have not changed since, so they continue after an
interruption. Logs and results are in build/long. Exit code 1: a test has failed.
"""

import argparse
import hashlib
import json
import os
import subprocess
import sys
import time
from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple

import costs

RESULTS = Path("build/long")
TIERS = ("always", "matching", "release", "demand")


class LongTest(NamedTuple):
    name: str
    tier: str
    arguments: str
    about: str
    patterns: list[str]  # the files that it depends on
    specific: list[str]  # the files that only count for the tests that name them

    def depends_on(self, file: str) -> bool:
        if file.endswith(".md"):
            return matches(file, [pattern for pattern in self.patterns if pattern.endswith(".md")])
        return matches(file, self.patterns) or not matches(file, self.specific)

    def digest(self) -> str:
        """Covers the files of the checkout that can affect this test, with their edits."""
        digest = hashlib.sha256()
        for name in sorted(git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")):
            if os.path.isfile(name) and self.depends_on(name):
                digest.update(f"{name} {os.access(name, os.X_OK)}\0".encode() + Path(name).read_bytes())
        return digest.hexdigest()


class Result(NamedTuple):
    outcome: str = "not run"
    commit: str = ""
    files: str = ""  # see LongTest.digest
    minutes: float = 0
    cpu_minutes: float = 0


def git(*words: str) -> str:
    return subprocess.run(["git", *words], stdout=subprocess.PIPE, text=True, check=True).stdout


def matches(file: str, patterns: list[str]) -> bool:
    return any(fnmatchcase(file, pattern) or file.startswith(f"{pattern}/") for pattern in patterns)


def read_tests(table: Path) -> list[LongTest]:
    groups: dict[str, list[str]] = {}

    def expand(words: str) -> list[str]:
        return [pattern for word in words.split() for pattern in (groups[word] if word.startswith("@") else [word])]

    tests = []
    for row in table.read_text(encoding="utf-8").splitlines():
        if row.startswith("@"):
            group, _, words = row.partition(" = ")
            groups[group] = expand(words)
        elif row[:1].isalpha():
            name, tier, arguments, about, files = map(str.strip, row.split("|"))
            tests.append(LongTest(name, tier, arguments, about, expand(files), groups["@specific"]))
    return tests


def read_result(name: str) -> Result:
    try:
        return Result(*json.loads((RESULTS / f"{name}.json").read_text(encoding="utf-8")))
    except (FileNotFoundError, ValueError):  # a kill can leave half a file
        return Result()


def write_result(name: str, result: Result) -> None:
    (RESULTS / f"{name}.json").write_text(json.dumps(result), encoding="utf-8")


def times_of(test: LongTest) -> Path:
    """The file with the CPU time of each test that ctest has run for this long test."""
    return RESULTS / f"{test.name}.tsv"


def run(test: LongTest) -> None:
    name = test.name
    print(f"\n######## {name}", flush=True)
    result = Result("unfinished", git("describe", "--always", "--dirty", "--exclude=*").strip(), test.digest())
    write_result(name, result)
    times = times_of(test)
    times.write_text("", encoding="utf-8")
    began, cpu_before = time.monotonic(), sum(os.times()[:4])
    # As in the gate, a skip that is not listed is a failure.
    script = 'set -o pipefail; CI=true ./dev test-long "$0" -- 2>&1 | tee "$1"'
    code = subprocess.run(["bash", "-c", script, name, RESULTS / f"{name}.log"], stdin=subprocess.DEVNULL, check=False,
                          env=os.environ | {"DEV_CPU_TIMES": str(times.resolve())}).returncode
    write_result(name, result._replace(outcome="FAILED" if code else "passed", minutes=(time.monotonic() - began) / 60,
                                       cpu_minutes=(sum(os.times()[:4]) - cpu_before) / 60))


def print_table(tests: list[LongTest]) -> None:
    if dearest := costs.read_costs(*filter(Path.exists, map(times_of, tests))):
        print()
        costs.print_tests(dearest)
    print(f"\n{'long test':12} {'result':11} {'minutes':>7} {'CPU':>6}  commit")
    for test in tests:
        name, result = test.name, read_result(test.name)
        remark = "; files have changed since" if result.files and result.files != test.digest() else ""
        remark += f"; see {RESULTS / name}.log" if result.outcome == "FAILED" else ""
        print(f"{name:12} {result.outcome:11} {result.minutes:7.1f} {result.cpu_minutes:6.1f}  {result.commit}{remark}".rstrip())
    results = [read_result(test.name) for test in tests]
    print(f"{'total':24} {sum(each.minutes for each in results):7.1f} {sum(each.cpu_minutes for each in results):6.1f}")


def unfinished(tests: list[LongTest]) -> list[LongTest]:
    return [each for each in tests if (result := read_result(each.name)).outcome != "passed" or result.files != each.digest()]


def parse_options(tests: list[LongTest]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="./dev test-long",
        usage="%(prog)s [--table | --list] [--matching | --release | NAME...]\n       %(prog)s NAME -- ARGUMENT...",
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="tests, when they run (`always`: the second level; `demand`: only by name), and their arguments:\n"
        + "".join(f"  {each.name:13}{each.tier:9}{each.arguments:11}{each.about}\n" for each in tests))
    parser.add_argument("names", nargs="*", metavar="NAME", help="run these tests, even if they have passed")
    parser.add_argument("--matching", dest="tier", action="store_const", const="matching", default="always",
                        help="also the tests that each cover one part of the product")
    parser.add_argument("--release", dest="tier", action="store_const", const="release",
                        help="all tests except those that only run by name")
    parser.add_argument("--table", action="store_true", help="only print the table")
    parser.add_argument("--list", action="store_true", help="only print the names, as JSON")
    options = parser.parse_args()
    names = []
    for word in options.names:
        if not (meant := [each for each in tests if word == each.name]):
            parser.error(f"unknown long test `{word}`; use some of: {' '.join(each.name for each in tests)}; "
                         "the arguments of a test come after `--`")
        names += meant
    options.names = list({each.name: each for each in names}.values())
    return options


def main() -> int:
    tests = read_tests(Path("tests/long_tests.txt"))
    options = parse_options(tests)
    chosen = options.names or [each for each in tests if TIERS.index(each.tier) <= TIERS.index(options.tier)]
    if options.list:
        print(json.dumps([each.name for each in chosen]))
        return 0
    RESULTS.mkdir(parents=True, exist_ok=True)
    try:
        for test in [] if options.table else options.names or unfinished(chosen):
            run(test)
    except KeyboardInterrupt:
        print_table(chosen)
        print("interrupted; the same command continues")
        return 130
    print_table(chosen)
    if rest := unfinished(chosen):
        print(f"FAILED, or not run with these files: {' '.join(each.name for each in rest)}")
    return 1 if rest else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except subprocess.CalledProcessError:
        sys.exit("dev: the long tests need a clone of the repository, with its history")
