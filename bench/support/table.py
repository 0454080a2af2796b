#!/usr/bin/env python3
"""Prints the table of docs/results/benchmarks.md from measurements: table.py [--into PAGE] [--only PATTERN] FILE.json...

With --into, replaces the table between the two marks in that file instead. The measurements come from
`./dev bench micro --json FILE` and `./dev bench micro memory --json FILE`. If several files contain a case, the last one counts.

The page has only the main cases:

    bench/support/table.py --into docs/results/benchmarks.md --only 'echo/(1|1000)|seeds/.*' all.json
"""

import argparse
import json
import re
import sys
from pathlib import Path

BEGIN = "<!-- table -->\n"
END = "<!-- end of table -->"

# (names, meaning of an item)
CASES = [
    (r"echo/1", "a simulated 64-byte round trip, one connection"),
    (r"echo/64", "the same, 64 connections"),
    (r"echo/1000", "the same, 1,000 connections"),
    (r"timers/\d+", "a timer that fires"),
    (r"yields/\d+", "a yield"),
    (r"seeds/no_fault", "a seed of the benchmark world, 3 nodes for 60 s"),
    (r"seeds/every_fault", "the same with every fault"),
    (r"clusters/.*", "an event of the default clusters"),
    (r"storage_seed", "a record on the disks of 3 nodes, relative to one that is only sent"),
    (r"posix_echo", "a question and its answer over Boost.Asio in an unchanged program, relative to the real kernel"),
    (r"posix_threads", "a turn of a thread in an unchanged program, relative to the real kernel"),
    (r"posix_starts", "a start of another program, relative to the real kernel"),
    (r"idle", "an hour of 10 idle hosts"),
    (r"bulk", "a byte through a stream"),
    (r"scale_hosts/\d+", "an iteration, growth from 10 hosts"),
    (r"scale_messages/\d+", "an iteration, growth from 100 messages in flight"),
    (r"threads", "a seed on 2 cores, compared to 1, in real time"),
    (r"memory/world_\w+", "largest memory of a world; resident includes the program itself"),
    (r"memory/growth_\w+", "memory growth over many seeds"),
    (r"memory/bulk_\w+", "largest memory during a transfer of this size"),
]


def time_text(nanoseconds):
    for unit, size in (("s", 1e9), ("ms", 1e6), ("us", 1e3)):
        if nanoseconds >= size:
            return f"{nanoseconds / size:.3g} {unit}"
    return f"{nanoseconds:.3g} ns"


def plain_name(name):
    """The name without the parts that Google Benchmark adds."""
    return re.sub(r"/(?:iterations:\d+|manual_time|real_time|process_time|repeats:\d+)", "", name)


def read(paths):
    cases = {}
    for path in paths:
        try:
            found = json.loads(path.read_text(encoding="utf-8"))["benchmarks"]
        except (OSError, ValueError, KeyError) as error:
            raise SystemExit(f"table: {path} is no file of benchmarks: {error}") from error
        cases |= {plain_name(case["name"]): case for case in found}
    return cases


def command(name):
    first = name.split("/")[0]
    return f"./dev bench micro {first if first == 'memory' else name}"


def place(name):
    """The position in `CASES`. Other names come last."""
    return next((number for number, known in enumerate(CASES) if re.fullmatch(known[0], name)), len(CASES))


def row(name, case):
    _, meaning = [*CASES, ("", "")][place(name)]
    if "KiB" in case:
        ours, baseline = f"{case['KiB']:.0f} KiB", ""
    elif "ours_ns" in case:
        ours, baseline = time_text(case["ours_ns"]), time_text(case["baseline_ns"])
    elif "cpu_per_event" in case:
        ours, baseline = time_text(1e9 * case["cpu_per_event"]), ""
    else:
        unit = {"ns": 1, "us": 1e3, "ms": 1e6, "s": 1e9}[case["time_unit"]]
        ours, baseline = time_text(case["cpu_time"] * unit), ""
    if "ours_growth" in case:
        ours += f" (x {case['ours_growth']:.2f})"
        baseline += f" (x {case['baseline_growth']:.2f})"
    ratio = f"{case['ratio']:.2f}" if "ratio" in case else ""
    if "cpu_ratio" in case:
        ratio += f" ({case['cpu_ratio']:.2f} by CPU time, {case['busy_with_others']:.1f} cores busy with others)"
    cells = (f"`{name}`", meaning, ours, baseline, ratio, f"`{command(name)}`")
    return "| " + " | ".join(cells) + " |"


def table(cases):
    whole = [name for name, case in cases.items() if not case.get("error_occurred")]
    rows = [row(name, cases[name]) for name in sorted(whole, key=place)]
    head = ["| case | unit | ours | baseline | ratio | command |", "| --- | --- | --- | --- | --- | --- |"]
    return "\n".join(head + rows) + "\n"


def put_into(page, text):
    before, begin, rest = page.read_text(encoding="utf-8").partition(BEGIN)
    _, end, after = rest.partition(END)
    if not end:
        raise SystemExit(f"table: {page} lacks the marks {BEGIN.strip()} and {END}")
    page.write_text(before + begin + text + end + after, encoding="utf-8")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--into", type=Path, metavar="FILE")
    parser.add_argument("--only", default=".*", metavar="PATTERN", help="a regular expression for the whole name of a case")
    parser.add_argument("files", nargs="+", type=Path)
    arguments = parser.parse_args()
    try:
        wanted = re.compile(arguments.only)
    except re.error as error:
        parser.error(f"--only is not a regular expression: {error}")
    cases = {name: case for name, case in read(arguments.files).items() if wanted.fullmatch(name)}
    if not cases:
        parser.error(f"no measured case matches `{arguments.only}`")
    text = table(cases)
    if arguments.into:
        put_into(arguments.into, text)
    else:
        print(text, end="")


if __name__ == "__main__":
    sys.exit(main())
