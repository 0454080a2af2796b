#!/usr/bin/env python3
"""Lists what the last `ctest --output-junit junit.xml` skipped in each build directory, also inside tests that passed."""

import argparse
import platform
import re
import sys
import tomllib
from pathlib import Path
from xml.etree import ElementTree

ALLOWED = Path(__file__).resolve().with_name("allowed_skips.toml")
MESSAGES = (
    r"^ *skipped: (.*)",  # test::skip, and scripts
    r"^(?:OK|FAILED) \(.*?((?:skipped|expected failures)=.*)\)",  # unittest
    r"^[#ℹ] ((?:skipped|todo) [1-9]\d*)",  # node:test
    r"^\[  SKIPPED \] (\d+ tests?)",  # GoogleTest
    r"^(?:test cases:|=+) .*?\b([1-9]\d* skipped)",  # Catch2 3, pytest
)


def skips(build: Path) -> list[str]:
    # The JUnit file has only the start of each test's output.
    log = (build / "Testing/Temporary/LastTest.log").read_text(encoding="utf-8", errors="replace")
    parts = re.split(r"(?m)^\d+/\d+ Test: (.*)\n", log)
    outputs = dict(zip(parts[1::2], parts[2::2]))
    found = set()
    for case in ElementTree.parse(build / "junit.xml").iter("testcase"):
        name, has_run = case.attrib["name"], case.get("status") in ("run", "fail")
        if has_run and name not in outputs:
            raise ValueError(f"the log in {build} lacks the test `{name}`")
        messages = [text for pattern in MESSAGES for text in re.findall(pattern, outputs.get(name, ""), re.MULTILINE)]
        if not has_run and not messages:
            messages = ["did not run"]
        found.update(f"{build.name} | {name} | {text}" for text in messages)
    return sorted(found)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--strict", action="store_true", help=f"fail if a skip is not in {ALLOWED.name}")
    parser.add_argument("builds", nargs="+", type=Path)
    options = parser.parse_args()
    allowed = [entry["match"] for entry in tomllib.loads(ALLOWED.read_text(encoding="utf-8"))["skip"]
               if entry["why"] and entry.get("debian") in (None, platform.freedesktop_os_release().get("VERSION_ID"))]
    try:
        found = [skip for build in options.builds for skip in skips(build)]
    except (OSError, ValueError, ElementTree.ParseError) as error:
        parser.error(f"{error}; run the tests with ./dev first")
    refused = [skip for skip in found if options.strict and not any(re.match(pattern, skip) for pattern in allowed)]
    for skip in found:
        print(f"FAILED: skipped, but not in tests/{ALLOWED.name}: {skip}" if skip in refused else f"skipped: {skip}")
    print(f"skips: {len(found)}")
    return 1 if refused else 0


if __name__ == "__main__":
    sys.exit(main())
