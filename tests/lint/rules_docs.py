"""Rules for documentation: each row of the truth table begins with a test, and each test directory has a component."""

import re
from functools import cache

RULES = {
    "row-without-test": "this row of the truth table does not begin with the name of a test: copy that of a TEST_CASE",
    "unlisted-tests": "add this directory to a component in tests/components.txt",
}

TABLE = "docs/reference/truth-table.md"
CASE = re.compile(r'\b(?:TEST_CASE|CONFORMANCE|NETWORK_CASE|NETWORK_CASE_NOT_YET_SIMULATED)\(\s*"((?:[^"\\]|\\.)*)"')


@cache
def cases(root):
    names = [name for file in (root / "tests").rglob("*.cpp") for name in CASE.findall(file.read_text(encoding="utf-8"))]
    return {re.sub(r"^(?:sim|real): ", "", name) for name in names}


@cache
def listed_directories(root):
    rows = (root / "tests/components.txt").read_text(encoding="utf-8").splitlines()
    return {directory for row in rows if not row.startswith("#") for directory in row.split("|")[1].split()}


def check(root, path, text):
    directory = re.match(r"tests/([^/]+)/", path)
    if directory and directory[1] not in listed_directories(root):
        return [(1, "unlisted-tests")]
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
