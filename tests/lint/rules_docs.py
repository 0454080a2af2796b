"""Rules for documentation: each row of the truth table begins with the name of an existing test."""

import re
from functools import cache

RULES = {
    "row-without-test": "this row of the truth table does not begin with the name of a test: copy that of a TEST_CASE",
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
        if not line.startswith("|"):
            continue
        name = line.split("|")[1].strip()
        if name not in ("behaviour", "---") and name not in cases(root):
            findings.append((number, "row-without-test"))
    return findings
