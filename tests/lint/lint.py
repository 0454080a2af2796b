#!/usr/bin/env python3
"""Checks Piccolo's own rules, and those for all programs (lint/). Findings: exit code 1. Usage errors: 2.

lint.py [--root DIR] [FILE...]   checks all files of the project, or these
lint.py --self-test              checks that every rule finds its samples and has no false alarms
"""

import argparse
import re
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True

HERE = Path(__file__).resolve().parent
sys.path.insert(1, str(HERE.parent.parent / "lint"))

import piccolo_lint  # noqa: E402
import rules_docs  # noqa: E402
import rules_house  # noqa: E402
import rules_terms  # noqa: E402
from cxx_source import Source  # noqa: E402

RULES = piccolo_lint.RULES | rules_docs.RULES | rules_house.RULES | rules_terms.RULES
OFFENCES = "tests/lint/offences/"


def project_files(root):
    """All files that git tracks or would add. Without git (in a release archive), everything except the build trees."""
    command = ["git", "-C", str(root), "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    try:
        listed = subprocess.run(command, capture_output=True, check=True, text=True).stdout.split("\0")
    except (OSError, subprocess.CalledProcessError):
        listed = [str(path.relative_to(root)) for path in root.rglob("*")]
    skipped = re.compile(r"^(?:build|\.git|\.cache)/|(?:^|/)__pycache__/|^" + re.escape(OFFENCES))
    return sorted(name for name in listed if name and not skipped.match(name) and (root / name).is_file())


def neighbours(root, source):
    """The project's own headers included by this file."""
    room = rules_house.room_of(source.path)
    for _, target in rules_house.includes(source):
        own = target.startswith("piccolo/")
        for folder in (f"{rules_house.room_of(target.removeprefix('piccolo/'))}/include" if own else f"{room}/src",):
            header = root / folder / target
            if header.is_file():
                yield Source(f"{folder}/{target}", header.read_text(encoding="utf-8"))


def check(root, path, text):
    findings = rules_house.check_text(path, text) + rules_docs.check(root, path, text) + rules_terms.check_text(path, text)
    if path.endswith((".cpp", ".hpp", ".h")):
        source = Source(path, text)
        findings += rules_house.check_cxx(source) + rules_terms.check_cxx(source)
        shared = piccolo_lint.check(source, list(neighbours(root, source)))
        findings += [found for found in shared if rules_house.applies(path, found[1])]
    return sorted(set(findings))


def lint(root, names):
    count = 0
    for name in names:
        try:
            text = (root / name).read_text(encoding="utf-8")
        except UnicodeDecodeError:
            continue  # a picture or a capture
        findings = check(root, name, text)
        piccolo_lint.report(name, findings, RULES)
        count += len(findings)
    print(f"lint: {len(names)} files, {count} findings")
    return 1 if count else 0


def self_test(root):
    """Line 1 of a sample names the path that the lint assumes. `expect: RULE` marks a line with a finding."""
    problems, caught = [], set()
    samples = sorted(HERE.glob("offences/*.cpp.txt")) + sorted(HERE.glob("innocent/*.cpp.txt"))
    for sample in samples:
        text = sample.read_text(encoding="utf-8")
        header = re.match(r"// lint-as: (\S+)(?: pad: (\d+))?", text)
        if not header:
            problems.append(f"{sample.name}: line 1 must be `// lint-as: PATH`")
            continue
        lines = text.split("\n")
        expected = {
            (number, rule)
            for number, line in enumerate(lines, 1)
            for marked in re.findall(r"expect: ([\w, -]+)", line)
            for rule in marked.strip().split(", ")
        }
        if bool(expected) != (sample.parent.name == "offences"):
            problems.append(f"{sample.name}: offences expect something, the innocent nothing")
        found = set(check(root, header[1], text + "\n" * int(header[2] or 0)))
        caught |= {rule for _, rule in found & expected}
        problems += [f"{sample.name}:{line}: {rule} was not found" for line, rule in sorted(expected - found)]
        problems += [f"{sample.name}:{line}: {rule} is a false alarm" for line, rule in sorted(found - expected)]
    problems += [f"no planted offence for {rule}" for rule in sorted(set(RULES) - caught)]
    explained = (root / "docs/guide/lint.md").read_text(encoding="utf-8")
    problems += [f"docs/guide/lint.md does not explain {rule}" for rule in piccolo_lint.RULES if f"`{rule}`" not in explained]
    print("\n".join(problems) or f"lint: {len(samples)} samples, {len(caught)} rules tested")
    return 1 if problems else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--root", type=Path, default=HERE.parent.parent)
    parser.add_argument("--self-test", action="store_true")
    parser.add_argument("files", nargs="*", type=Path)
    arguments = parser.parse_args()
    root = arguments.root.resolve()
    if arguments.self_test:
        return self_test(root)
    names = []
    for file in arguments.files:
        if not file.is_file() or not file.resolve().is_relative_to(root):
            parser.error(f"{file} is not a file in {root}")
        names.append(str(file.resolve().relative_to(root)))
    return lint(root, names or project_files(root))


if __name__ == "__main__":
    sys.exit(main())
