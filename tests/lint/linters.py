#!/usr/bin/env python3
"""Runs clang-tidy, flake8, mypy, shellcheck and ESLint on all files that are not in tests/lint/exempt.txt.

clang-tidy is slow, so it leaves out what has passed with the same content (passes.py).
The options --since and --cpu-minutes can limit it further.
Findings: exit code 1. Usage errors, a missing linter or a changed exempt list: 2.
"""

import argparse
import hashlib
import math
import os
import re
import shutil
import subprocess
import sys
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True

import clang_tidy  # noqa: E402
from changes import changed_since  # noqa: E402
from lint import project_files  # noqa: E402
from passes import Passes  # noqa: E402

EXEMPT_LIST = "tests/lint/exempt.txt"
# The list is final. Do not update this digest to exempt another file: fix the file.
EXEMPT_SHA256 = "5ccd0cc7c707bc78d3af1ea82b6d7dbc8bd97facd5db754fd0b18d21bf3d61c0"
PROGRAMS = (clang_tidy.TIDY, clang_tidy.COMPILER, clang_tidy.SCANNER, "flake8", "mypy", "shellcheck", "eslint")
# For each language: its suffixes, and its interpreters in a `#!` line.
LANGUAGES = {
    "C++": (clang_tidy.SUFFIXES, None),
    "Python": ((".py", ".pyi"), rb"python[\d.]*"),
    "shell": ((".sh", ".bash"), rb"(?:ba|da|k)?sh"),
    "JavaScript": ((".js", ".mjs", ".cjs"), rb"node(?:js)?"),
}
# A run of one linter. It returns the findings, or an empty string.
Job = Callable[[], str]


def read_exempt(root: Path) -> set[str]:
    content = (root / EXEMPT_LIST).read_bytes()
    if hashlib.sha256(content).hexdigest() != EXEMPT_SHA256:
        raise ValueError(f"{EXEMPT_LIST} has changed. The list is final: restore it, and make new files pass")
    return {line for line in content.decode().splitlines() if not line.startswith("#")}


def language_of(file: Path) -> str | None:
    for language, (suffixes, _) in LANGUAGES.items():
        if file.suffix in suffixes:
            return language
    with file.open("rb") as stream:
        first_line = stream.readline(200)
    for language, (_, interpreter) in LANGUAGES.items():
        if interpreter and re.match(rb"#!.*[/\s]" + interpreter + rb"(?:\s|$)", first_line):
            return language
    return None


def needs_types(name: str) -> bool:
    """All Python outside tests/, and the tools in tests/lint."""
    return not name.startswith("tests/") or (name.startswith("tests/lint/") and not name.endswith("_test.py"))


def run_linter(root: Path, command: list[str], names: list[str]) -> str:
    # Only Debian's own Node looks for modules where Debian's ESLint has them.
    environment = os.environ | {"NODE_PATH": "/usr/share/nodejs"}
    done = subprocess.run([*command, "--", *names], cwd=root, env=environment, capture_output=True, text=True, check=False)
    return f"{done.stdout}{done.stderr}{command[0]}: exit code {done.returncode}\n" if done.returncode else ""


def script_jobs(root: Path, build: Path, files: dict[str, list[str]]) -> list[Job]:
    runs = [
        (["flake8", "--jobs=1"], files["Python"]),
        (["shellcheck", "--format=gcc", "--external-sources"], files["shell"]),
        (["eslint", "--format=unix", "--no-ignore", "--max-warnings=0"], files["JavaScript"]),
    ]
    # One directory at a time, because mypy refuses two modules with the same name.
    typed = defaultdict(list)
    for name in filter(needs_types, files["Python"]):
        typed[Path(name).parent].append(name)
    runs += [(["mypy", f"--cache-dir={build / 'mypy' / directory}"], names) for directory, names in typed.items()]
    return [partial(run_linter, root, command, names) for command, names in runs if names]


def tidy_candidates(root: Path, names: list[str], release: str | None) -> list[str]:
    """The files that differ from the release, with the newest changes first. All files if that cannot tell what needs a check."""
    if release is None:
        return names
    changed = changed_since(root, release)
    if changed is None:
        print(f"linters: this checkout lacks the commit {release}, so clang-tidy gets all files")
        return names
    wanted = set(names)
    newest_first = [name for name in changed if name in wanted]
    if any(Path(name).name == ".clang-tidy" for name in changed):
        print(f"linters: the settings of clang-tidy differ from those of {release}, so it gets all files")
        return list(dict.fromkeys(newest_first + names))
    return newest_first


class Tidy:
    """The runs of clang-tidy. Once they have used `cpu_seconds`, the remaining ones are skipped."""

    def __init__(self, root: Path, build: Path, exempt: set[str], tidied: list[str], cpu_seconds: float) -> None:
        self._root = root
        self._database = clang_tidy.read_database(build / "compile_commands.json")
        elsewhere = [
            command for command in self._database for directory in tidied
            if command.file.is_relative_to(root / directory) and command.output().is_relative_to(build / directory)
        ]
        self._tidied = set[Path]().union(*clang_tidy.files_read_by_each(elsewhere).values())
        self._ignored = self._tidied.union(root / name for name in exempt)
        self._passes = Passes(root, [clang_tidy.TIDY], [clang_tidy.__file__])
        self._markers: dict[Path, Path] = {}
        self._cpu_seconds = cpu_seconds
        self._checked = self._cached = 0
        self._skipped: list[Path] = []

    def jobs(self, names: list[str]) -> list[Job]:
        files = [self._root / name for name in names if self._root / name not in self._ignored]
        inputs = clang_tidy.inputs_of_each(files, self._database)
        self._markers = {file: self._passes.marker(file, *of_file) for file, of_file in inputs.items()}
        unknown = [file for file in files if not (file in self._markers and self._markers[file].exists())]
        self._checked, self._cached = len(unknown), len(files) - len(unknown)
        return [partial(self._check, group) for group in clang_tidy.groups(unknown)]

    def summary(self) -> str:
        text = "".join(f"skipped by clang-tidy: {file.relative_to(self._root)}\n" for file in sorted(self._skipped))
        checked = self._checked - len(self._skipped)
        text += f"clang-tidy: {checked} files checked, {self._cached} passed before with the same content"
        if self._skipped:
            text += f", {len(self._skipped)} skipped for lack of time; run it again, or run `./dev test-long lint`"
        return text

    def _check(self, group: list[Path]) -> str:
        times = os.times()
        if times.children_user + times.children_system >= self._cpu_seconds:
            self._skipped += group
            return ""
        findings = clang_tidy.check(group, self._database, self._ignored)
        if not findings and not self._tidied:  # otherwise, findings in the headers of the product were ignored
            self._passes.record(self._markers[file] for file in group if file in self._markers)
        return findings


def run_linters(root: Path, names: list[str], arguments: argparse.Namespace) -> int:
    if missing := [program for program in PROGRAMS if not shutil.which(program)]:
        raise ValueError(f"not installed: {', '.join(missing)}")
    build = arguments.build.resolve()
    exempt = read_exempt(root)
    files: dict[str, list[str]] = {language: [] for language in LANGUAGES}
    for name in names:
        if name not in exempt and (language := language_of(root / name)):
            files[language].append(name)
    tidy = Tidy(root, build, exempt, arguments.tidied, 60 * arguments.cpu_minutes) if files["C++"] else None
    jobs = tidy.jobs(tidy_candidates(root, files["C++"], arguments.since)) if tidy else []
    jobs += script_jobs(root, build, files)
    failed = False
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for future in [pool.submit(job) for job in jobs]:
            findings = future.result()
            print(findings, end="", flush=True)
            failed |= bool(findings)
    if tidy:
        print(tidy.summary())
    counts = ", ".join(f"{len(found)} {language}" for language, found in files.items())
    print(f"linters: {'FAILED' if failed else 'no findings'} (files that are not exempt: {counts})")
    return 1 if failed else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parents[2])
    parser.add_argument("--tidied", type=str.split, default=[], metavar="'DIRECTORY...'",
                        help="the caller runs clang-tidy on the targets of these directories: skip their sources and headers")
    parser.add_argument("--since", metavar="COMMIT", help="give clang-tidy only the files that differ from this release")
    parser.add_argument("--cpu-minutes", type=float, default=math.inf, metavar="MINUTES",
                        help="start no run of clang-tidy after this time, and list the files that it has skipped")
    parser.add_argument("build", type=Path, help="a tree configured for clang++-19, without unity builds or precompiled headers")
    parser.add_argument("files", nargs="*", type=Path, help="default: all files of the project")
    arguments = parser.parse_args()
    root = arguments.root.resolve()
    for file in arguments.files:
        if not file.is_file() or not file.resolve().is_relative_to(root):
            parser.error(f"{file} is not a file in {root}")
    names = sorted({str(file.resolve().relative_to(root)) for file in arguments.files}) or project_files(root)
    if not names:
        parser.error(f"no files in {root}: does an enclosing git repository ignore it?")
    try:
        return run_linters(root, names, arguments)
    except (OSError, ValueError) as error:
        print(f"linters: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
