"""Fails if the manual's tables of fault kinds, families or themes differ from the code. --update rewrites them.

The names of kinds and families come from the program's help. The members of families and the shares of themes come from the
source, because no command prints them. A page keeps its own descriptions.
"""

import argparse
import difflib
import re
import subprocess
import sys
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parent.parent.parent
FAULTS = "docs/reference/faults.md"
RANDOM_FAULTS = "docs/reference/random-faults.md"


def read(path):
    return (CHECKOUT / path).read_text(encoding="utf-8")


def find(pattern, text, what):
    match = re.search(pattern, text)
    if not match:
        sys.exit(f"cannot find {what}")
    return match[1]


def listed(names):
    return ", ".join(f"`{name}`" for name in names)


def description(page, name):
    return find(rf"(?m)^\| `{name}` \|[^|\n]*\| (.+) \|$", read(page), f"a row that describes `{name}` in {page}")


def check_sections(kinds, rows):
    """Each kind has one entry on the page, in the section of one of its families."""
    sections = re.findall(r"(?ms)^## ([^\n]+)(.*?)(?=^## |\Z)", read(FAULTS))
    entries = [(kind, title.lower().replace(" ", "-")) for title, body in sections
               for kind in re.findall(r"(?m)^- `([a-z-]+)`:", body)]
    names = [kind for kind, _ in entries]
    if wrong := sorted(kind for kind in {*kinds, *names} if names.count(kind) != kinds.count(kind)):
        sys.exit(f"{FAULTS} needs exactly one entry for each kind of the program, but differs in {listed(wrong)}")
    members = {family.strip("`"): members for family, members, _ in rows}
    if wrong := [kind for kind, section in entries if kind != "preempt" and f"`{kind}`" not in members.get(section, "")]:
        sys.exit(f"{FAULTS} must describe these kinds in the section of their family: {listed(wrong)}")


def family_rows(families):
    switch = find(r"(?s)\nFamilies family_of\((.*?)\n}", read("sim/src/faults/families.cpp"), "`family_of`").replace("_", "-")
    switch = switch.replace("case crash:", "case kill:")
    members = {family: [] for family in families}
    for labels, statements in re.findall(r"(?s)((?:case [\w-]+:\s+)+)(.*?)(?=case |\Z)", switch):
        for family in members.keys() & re.findall(r"[\w-]+", statements):
            members[family] += re.findall(r"case ([\w-]+):", labels)
    return [(f"`{family}`", listed(kinds), description(FAULTS, family)) for family, kinds in members.items()]


def theme_rows():
    themes = re.findall(r'Theme(?: \w+)?\{"([^"]+)",\s*(\d+)', read("sim/src/faults/themes.cpp"))
    if sum(int(percent) for _, percent in themes) != 100:
        sys.exit(f"the shares that were found in themes.cpp do not add up to 100%: {themes}")
    themes.sort(key=lambda theme: (-int(theme[1]), theme[0]))
    return [(f"`{name}`", f"{percent}%", description(RANDOM_FAULTS, name)) for name, percent in themes]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--update", action="store_true", help="write the tables into the pages")
    parser.add_argument("piccolo", metavar="PICCOLO_EXECUTABLE")
    arguments = parser.parse_args()
    usage = "".join(subprocess.check_output([arguments.piccolo, "sim", "--help-all"], text=True).split())
    kinds = find(r"Kinds:([a-z,-]+)", usage, "the kinds in the help of --faults").split(",")
    families = find(r"Families:([a-z,-]+)", usage, "the families in the help of --faults").split(",")
    check_sections(kinds, family_rows(families))
    tables = [
        (FAULTS, "family", family_rows(families)),
        (RANDOM_FAULTS, "theme", theme_rows()),
    ]
    differs = False
    for page, column, rows in tables:
        text = read(page)
        old = find(rf"(?m)^\| {column} \|.*\n\| ---.*\n((?:\|.*\n)+)", text, f"the table `{column}` in {page}")
        new = "".join(f"| {' | '.join(row)} |\n" for row in rows)
        if arguments.update:
            (CHECKOUT / page).write_text(text.replace(old, new), encoding="utf-8")
        elif old != new:
            sys.stdout.writelines(difflib.unified_diff(old.splitlines(True), new.splitlines(True), page, "the code", n=0))
            differs = True
    if differs:
        sys.exit(f"to update the tables, run: python3 tests/docs/tables.py --update {arguments.piccolo}")


if __name__ == "__main__":
    main()
