"""Rules for documentation: each row of the truth table names existing tests."""

import re
from functools import cache

RULES = {
    "row-without-test": "this row of the truth table names no test, or an unknown one: use the name of a TEST_CASE",
}

TABLE = "docs/reference/truth-table.md"
CASE = re.compile(r'\b(?:TEST_CASE|CONFORMANCE|NETWORK_CASE|NETWORK_CASE_NOT_YET_SIMULATED)\(\s*"((?:[^"\\]|\\.)*)"')


@cache
def cases(root):
    names = [name for file in (root / "tests").rglob("*.cpp") for name in CASE.findall(file.read_text(encoding="utf-8"))]
    return {re.sub(r"^(?:sim|real): ", "", name) for name in names}


def check(root, path, text):
    if path != TABLE:
        return []
    findings = []
    for number, line in enumerate(text.split("\n"), 1):
        cells = [cell.strip() for cell in line.strip().strip("|").split("|")]
        if not line.startswith("|") or cells[0] in ("situation", "---"):
            continue
        names = re.findall(r"`([^`]+)`", cells[-1])
        impossible = cells[1].startswith("not possible")
        if (not names and not impossible) or any(name not in cases(root) for name in names):
            findings.append((number, "row-without-test"))
    return findings
