#!/usr/bin/python3
"""Runs the earlier releases' own tests of the public API, unchanged, against an installed Piccolo.

The tests come from the history of this clone. release_tests.toml says which of them run, and lists the expected differences.
A file of test cases that several releases have unchanged runs only with the first of them.
Exit code 1 if any other test fails, if a listed one passes, or if the tests no longer compile."""

import argparse
import os
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Container
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
LINES_SHOWN = 25
# For each test: "passed", "failed" or "skipped", and its output.
Outcomes = dict[str, tuple[str, str]]


def extract(commit: str, directory: Path) -> Path:
    if not (directory / "tests").is_dir():
        archive = subprocess.run(["git", "archive", f"{commit}:tests"], cwd=ROOT, stdout=subprocess.PIPE, check=False)
        if archive.returncode != 0:
            raise ValueError(f"this clone lacks the commit {commit}: run git fetch --unshallow")
        (directory / "extracting").mkdir(parents=True, exist_ok=True)
        subprocess.run(["tar", "-x", "-C", directory / "extracting"], input=archive.stdout, check=True)
        (directory / "extracting").rename(directory / "tests")
    return directory / "tests"


def repeated_files(tests: Path, earlier: list[Path]) -> set[str]:
    """The files of test cases in `tests` that one of the `earlier` directories has with the same name and content."""
    return {str(file.relative_to(tests)) for directory in earlier for old in sorted(directory.glob("*_test.cpp"))
            if (file := tests / directory.name / old.name).exists() and file.read_bytes() == old.read_bytes()}


def build(tests: Path, directories: list[str], left_out: list[str], prefix: Path, tree: Path) -> bool:
    launcher = ["-DCMAKE_CXX_COMPILER_LAUNCHER=" + ";".join(["bash", str(ROOT / "cmake/cached_compile"), ccache, str(ROOT)])
                for ccache in filter(None, [shutil.which("ccache")])]
    configure = ["cmake", "-S", str(HERE / "release_tests"), "-B", str(tree), "-GNinja", f"-Dpiccolo_ROOT={prefix}",
                 f"-DTESTS={tests}", f"-DDIRECTORIES={';'.join(directories)}", f"-DLEFT_OUT={';'.join(left_out)}",
                 "-DPython3_EXECUTABLE=/usr/bin/python3", "--log-level=WARNING", *launcher]
    compile_all = ["cmake", "--build", str(tree), "--parallel", str(len(os.sched_getaffinity(0))), "--", "-k", "0"]
    return all(subprocess.run(command, check=False).returncode == 0 for command in (configure, compile_all))


def read_outcomes(report: Path) -> Outcomes:
    outcomes = {}
    for case in ElementTree.parse(report).iter("testcase"):
        skip = case.find("skipped")
        is_skipped = skip is not None and skip.get("message", "").startswith("SKIP_RETURN_CODE")  # and not a missing program
        word = "passed" if case.get("status") == "run" else "skipped" if is_skipped else "failed"
        outcomes[case.attrib["name"]] = (word, case.findtext("system-out") or "")
    return outcomes


def run(prefix: Path, tree: Path) -> Outcomes:
    report = tree / "junit.xml"
    report.unlink(missing_ok=True)
    # Some tests compile a file, and name include directories of their own tree, which is not here.
    subprocess.run(["ctest", "--test-dir", tree, "--quiet", "-j", str(len(os.sched_getaffinity(0))), "--output-junit", report],
                   env=os.environ | {"CPATH": str(prefix / "include")}, stdin=subprocess.DEVNULL, check=False)
    return read_outcomes(report)


def judge(outcomes: Outcomes, expected: dict[str, str], varying: Container[str] = ()) -> tuple[list[str], bool]:
    """`expected` has the reason for each test that must fail, but those in `varying` may also pass.

    Returns the lines to print, and whether all is as expected."""
    lines, problems = [], [] if any(word == "passed" for word, _ in outcomes.values()) else ["NO TEST HAS PASSED"]
    for name, (word, output) in outcomes.items():
        if word == "failed" and name in expected:
            lines.append(f"differs as expected: {name} ({expected[name]})")
        elif word == "failed":
            problems.append("\n    ".join([f"BROKEN: {name}", *output.splitlines()[-LINES_SHOWN:]]))
        elif word == "skipped":
            lines.append(f"skipped: {name} ({output.strip().partition('skipped: ')[2].partition(chr(10))[0]})")
        elif name in expected and name not in varying:
            problems.append(f"NO LONGER DIFFERS: {name}; remove it from release_tests.toml")
    problems += [f"NO SUCH TEST: {name}; correct release_tests.toml" for name in expected if name not in outcomes]
    return lines + problems, not problems


def check_release(commit: str, settings: dict[str, Any], prefix: Path, out: Path) -> bool:
    directories = settings["directories"]
    tests, tree = extract(commit, out / commit), out / commit / "build"
    earlier = list(directories)[:list(directories).index(commit)]
    repeated = repeated_files(tests, [extract(each, out / each) / name for each in earlier for name in directories[each]])
    print(f"\nThe tests of {commit}: {' '.join(directories[commit])}, without {len(repeated)} repeated files", flush=True)
    if not build(tests, directories[commit], sorted(repeated.union(settings["internal"])), prefix, tree):
        print(f"BROKEN: the tests of {commit} no longer compile")
        return False
    outcomes = run(prefix, tree)
    listed = {name: each for each in settings["difference"] for name in each["tests"].get(commit, [])}
    lines, is_right = judge(outcomes, {name: each["reason"] for name, each in listed.items()},
                            [name for name, each in listed.items() if each.get("varies")])
    words = [word for word, _ in outcomes.values()]
    counts = ", ".join(f"{words.count(word)} {word}" for word in ("passed", "failed", "skipped"))
    print(*lines, f"tests of {commit}: {counts}; {'as expected' if is_right else 'NOT AS EXPECTED'}", sep="\n", flush=True)
    return is_right


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("prefix", metavar="PREFIX", type=Path, help="the installed copy to test")
    parser.add_argument("commits", metavar="RELEASE", nargs="*", help="only the tests of these releases")
    parser.add_argument("--previous", metavar="RELEASE", help="fail unless release_tests.toml lists this release")
    parser.add_argument("--out", type=Path, default=ROOT / "build/corpus/releases")
    options = parser.parse_args()
    settings = tomllib.loads((HERE / "release_tests.toml").read_text(encoding="utf-8"))
    for commit in filter(None, [*options.commits, options.previous]):
        if commit not in settings["directories"]:
            parser.error(f"release_tests.toml has no directories for {commit}; it has {', '.join(settings['directories'])}")
    try:
        results = [check_release(commit, settings, options.prefix.resolve(), options.out.resolve())
                   for commit in options.commits or settings["directories"]]
    except ValueError as error:
        parser.error(str(error))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
