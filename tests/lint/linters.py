#!/usr/bin/env python3
"""Runs clang-tidy, flake8, mypy, shellcheck and ESLint on all files that are not in tests/lint/exempt.txt.

clang-tidy and mypy are slow, so --since limits them to what differs from a commit. clang-tidy also leaves out what has passed
with the same content (passes.py).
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
import database  # noqa: E402
from changes import changed_since  # noqa: E402
from lint import project_files  # noqa: E402

EXEMPT_LIST = "tests/lint/exempt.txt"
# The list is final. Do not update this digest to exempt another file: fix the file.
EXEMPT_SHA256 = "5ccd0cc7c707bc78d3af1ea82b6d7dbc8bd97facd5db754fd0b18d21bf3d61c0"
PROGRAMS = (clang_tidy.TIDY, database.COMPILER, database.SCANNER, "flake8", "mypy", "shellcheck", "eslint")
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


def differs_beyond_comments(root: Path, name: str, base: str) -> bool:
    def settings_in(text: str) -> list[str]:
        return [line for line in text.splitlines() if not line.lstrip().startswith("#")]

    old = subprocess.run(["git", "show", f"{base}:./{name}"], cwd=root, capture_output=True, text=True, check=False)
    file = root / name
    return old.returncode != 0 or not file.exists() or settings_in(old.stdout) != settings_in(file.read_text(encoding="utf-8"))


def files_to_check(root: Path, names: list[str], base: str | None) -> set[str]:
    """The files that differ from that commit, including deleted ones. All of `names` if that cannot tell what needs a check."""
    if base is None:
        return set(names)
    changed = changed_since(root, base)
    if changed is None:
        print(f"linters: this checkout lacks the commit {base}, so all files are checked")
        return set(names)
    for settings, language in ((".clang-tidy", "C++"), (".mypy.ini", "Python")):
        if any(Path(name).name == settings and differs_beyond_comments(root, name, base) for name in changed):
            print(f"linters: a file {settings} differs from {base}, so all {language} files are checked")
            changed.update(name for name in names if language_of(root / name) == language)
    return changed


def imports_any(file: Path, modules: set[str]) -> bool:
    statements = re.findall(r"^\s*(?:from|import) .*", file.read_text(encoding="utf-8", errors="replace"), re.MULTILINE)
    return not modules.isdisjoint(re.findall(r"\w+", " ".join(statements)))


def script_jobs(root: Path, build: Path, files: dict[str, list[str]], changed: set[str]) -> list[Job]:
    runs = [
        (["flake8", "--jobs=1"], files["Python"]),
        (["shellcheck", "--format=gcc", "--external-sources"], files["shell"]),
        (["eslint", "--format=unix", "--no-ignore", "--max-warnings=0"], files["JavaScript"]),
    ]
    # One directory at a time, because mypy refuses two modules with the same name.
    typed = defaultdict(list)
    changed_modules = {Path(name).stem for name in changed if name.endswith((".py", ".pyi"))}
    for name in filter(needs_types, files["Python"]):
        if name in changed or imports_any(root / name, changed_modules):
            typed[Path(name).parent].append(name)
    runs += [(["mypy", f"--cache-dir={build / 'mypy' / directory}"], names) for directory, names in typed.items()]
    return [partial(run_linter, root, command, names) for command, names in runs if names]


def tidy_jobs(root: Path, build: Path, exempt: set[str], names: list[str]) -> list[Job]:
    if not names:
        return []
    tidy = clang_tidy.Tidy(root, build, {root / name for name in exempt})
    runs = tidy.runs_for([root / name for name in names])
    due = [run for run in runs if not run.has_passed()]
    print(f"clang-tidy: {len(names)} files in {len(runs)} runs, of which {len(runs) - len(due)} have passed before", flush=True)
    return [partial(tidy.check, run) for run in due]


def run_linters(root: Path, names: list[str], arguments: argparse.Namespace) -> int:
    if missing := [program for program in PROGRAMS if not shutil.which(program)]:
        raise ValueError(f"not installed: {', '.join(missing)}")
    build = arguments.build.resolve()
    exempt = read_exempt(root)
    files: dict[str, list[str]] = {language: [] for language in LANGUAGES}
    for name in names:
        if name not in exempt and (language := language_of(root / name)):
            files[language].append(name)
    changed = files_to_check(root, names, arguments.since)
    jobs = tidy_jobs(root, build, exempt, [name for name in files["C++"] if name in changed])
    jobs += script_jobs(root, build, files, changed)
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
    parser.add_argument("--since", metavar="COMMIT", help="give clang-tidy and mypy only what differs from this commit")
    parser.add_argument("build", type=Path, help="a tree in the checkout, configured for clang++-22 without precompiled headers")
    parser.add_argument("files", nargs="*", type=Path, help="default: all files of the project")
    arguments = parser.parse_args()
    root = arguments.root.resolve()
    if not arguments.build.resolve().is_relative_to(root):
        parser.error(f"{arguments.build} is not in {root}, so its unity files would not inherit the settings of clang-tidy")
    for file in arguments.files:
        if not file.is_file() or not file.resolve().is_relative_to(root):
            parser.error(f"{file} is not a file in {root}")
    names = sorted({str(file.resolve().relative_to(root)) for file in arguments.files}) or project_files(root)
    if not names:
        parser.error(f"no files in {root}: does an enclosing git repository ignore it?")
    try:
        return run_linters(root, names, arguments)
    except (OSError, ValueError, subprocess.CalledProcessError) as error:
        print(f"linters: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
