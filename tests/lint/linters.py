#!/usr/bin/env python3
"""Runs clang-tidy, flake8, mypy, shellcheck and ESLint on all files that are not in tests/lint/exempt.txt.

Findings: exit code 1. Usage errors, a missing linter or a changed exempt list: 2.
"""

import argparse
import hashlib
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
from lint import project_files  # noqa: E402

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


def cxx_jobs(root: Path, build: Path, names: list[str], exempt: set[str], tidied: list[str]) -> list[Job]:
    database = clang_tidy.read_database(build / "compile_commands.json")
    elsewhere = [
        command for command in database for directory in tidied
        if command.file.is_relative_to(root / directory) and command.output().is_relative_to(build / directory)
    ]
    ignored = {root / name for name in exempt}.union(*clang_tidy.files_read_by_each(elsewhere).values())
    files = [root / name for name in names if root / name not in ignored]
    return [partial(clang_tidy.check, group, database, ignored) for group in clang_tidy.groups(files)]


def run_linters(root: Path, build: Path, names: list[str], tidied: list[str]) -> int:
    if missing := [program for program in PROGRAMS if not shutil.which(program)]:
        raise ValueError(f"not installed: {', '.join(missing)}")
    exempt = read_exempt(root)
    files: dict[str, list[str]] = {language: [] for language in LANGUAGES}
    for name in names:
        if name not in exempt and (language := language_of(root / name)):
            files[language].append(name)
    jobs = cxx_jobs(root, build, files["C++"], exempt, tidied) if files["C++"] else []
    jobs += script_jobs(root, build, files)
    failed = False
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for future in [pool.submit(job) for job in jobs]:
            findings = future.result()
            print(findings, end="", flush=True)
            failed |= bool(findings)
    counts = ", ".join(f"{len(found)} {language}" for language, found in files.items())
    print(f"linters: {'FAILED' if failed else 'no findings'} (files that are not exempt: {counts})")
    return 1 if failed else 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--root", type=Path, default=Path(__file__).resolve().parents[2])
    parser.add_argument("--tidied", type=str.split, default=[], metavar="'DIRECTORY...'",
                        help="the caller runs clang-tidy on the targets of these directories: skip their sources and headers")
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
        return run_linters(root, arguments.build.resolve(), names, arguments.tidied)
    except (OSError, ValueError) as error:
        print(f"linters: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
