#!/usr/bin/env python3
"""Finds bugs that compilers accept in programs for Piccolo: uses of co_await that g++ 16 miscompiles, code that makes two
runs of one seed differ, and data members that fields() leaves out. docs/guide/lint.md explains the rules. Findings: exit
code 1. Usage errors: 2.

piccolo_lint.py [-I DIR]... [--allow RULE]... FILE...

Headers that these files include by "..." are checked, too, if they are in the same directory or in a DIR.
"""

import argparse
import re
import sys
from fnmatch import fnmatchcase
from pathlib import Path

sys.dont_write_bytecode = True

import rules_await  # noqa: E402
import rules_determinism  # noqa: E402
import rules_fields  # noqa: E402
from cxx_source import Source  # noqa: E402

RULES = rules_await.RULES | rules_determinism.RULES
CXX = (".cpp", ".hpp", ".h", ".cc", ".cxx", ".hh", ".hxx", ".ipp", ".inl")


def check(source, headers):
    """(line, rule) of each finding. headers: the project's own headers that this file includes."""
    return without_exempt(source, rules_await.check(source) + rules_determinism.check(source, headers))


def without_exempt(source, findings):
    exempt = exemptions(source.text)
    return sorted({(line, rule) for line, rule in findings if not is_exempt(exempt, line, rule)})


def exemptions(text):
    """(first line, last line, rules) of each NOLINT comment. Their syntax is that of clang-tidy."""
    found, begun = [], []
    for number, line in enumerate(text.split("\n"), 1):
        for kind, names in re.findall(r"//.*?\bNOLINT(NEXTLINE|BEGIN|END|)\(([^)]*)\)", line):
            rules = tuple(name.strip() for name in names.split(","))
            if kind == "BEGIN":
                begun.append((number, rules))
            elif kind == "END":
                found += [(first, number, rules) for first, begun_rules in begun if begun_rules == rules]
                begun = [each for each in begun if each[1] != rules]
            else:
                at = number + (kind == "NEXTLINE")
                found.append((at, at, rules))
    return found


def is_exempt(exempt, line, rule):
    return any(first <= line <= last and any(fnmatchcase(rule, name) for name in rules) for first, last, rules in exempt)


def report(path, findings, rules):
    """Prints findings in the format of compilers, so that editors can link to the places."""
    for line, rule in findings:
        print(f"{path}:{line}: error: {rules[rule]} [{rule}]")


def report_fields(path, source, findings):
    """Prints the members that fields() leaves out, and returns their number."""
    exempt, rule = exemptions(source.text), rules_fields.RULE
    missing = [each for each in findings if not any(is_exempt(exempt, line, rule) for line in each.lines)]
    for each in missing:
        report(path, [(each.line, rule)], {rule: each.message})
    return len(missing)


def own_headers(file, text, folders):
    for name in re.findall(r'^\s*#\s*include\s*"([^"]+)"', text, re.MULTILINE):
        if name.startswith("piccolo/"):
            continue
        header = next((folder / name for folder in (file.parent, *folders) if (folder / name).is_file()), None)
        if header:
            yield header.resolve()


def read_all(files, folders):
    """{path: (source, paths of its own headers)} of the files and of all headers that they include."""
    sources, left = {}, [file.resolve() for file in files if file.suffix in CXX]
    while left:
        file = left.pop()
        if file not in sources:
            text = file.read_text(encoding="utf-8", errors="replace")
            headers = set(own_headers(file, text, folders))
            sources[file] = Source(str(file), text), headers
            left += headers
    return sources


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("-I", dest="folders", metavar="DIR", type=Path, action="append", default=[])
    parser.add_argument("--allow", metavar="RULE", action="append", default=[], help="a rule that does not apply")
    parser.add_argument("--warnings-as-errors", action="store_true", help="no effect, because every finding is an error")
    parser.add_argument("files", metavar="FILE", nargs="+", type=Path)
    arguments = parser.parse_args()
    for rule in arguments.allow:
        if rule.startswith("await-") and rule not in RULES:
            parser.error(f"`{rule}` is not a rule: remove it from ALLOW in piccolo_lint(), or from --allow."
                         f" The rules for co_await are {', '.join(rules_await.RULES)}, and what they find is unsafe with g++ 16")
        if rule not in (*RULES, rules_fields.RULE):
            parser.error(f"--allow: `{rule}` is not a rule; use one of {', '.join(sorted((*RULES, rules_fields.RULE)))}")
    for file in arguments.files:
        if not file.is_file():
            parser.error(f"cannot read `{file}`; give C++ sources")
    sources = read_all(arguments.files, arguments.folders)
    allowed = rules_determinism.BETWEEN_MACHINES | set(arguments.allow)
    included = {source: [sources[header][0] for header in sorted(headers)] for source, headers in sources.values()}
    missing = {} if rules_fields.RULE in allowed else rules_fields.check(included)
    count = 0
    for path, (source, _) in sorted(sources.items()):
        findings = [found for found in check(source, included[source]) if found[1] not in allowed]
        report(path, findings, RULES)
        count += len(findings) + report_fields(path, source, missing.get(source, []))
    return 1 if count else 0


if __name__ == "__main__":
    sys.exit(main())
