#!/usr/bin/env python3
"""Runs clang-tidy on C files, and gofmt and `go vet` on Go files, except on exempt_c_and_go.txt. Findings: exit code 1."""

import subprocess
import sys
from pathlib import Path

from clang_tidy import TIDY
from lint import project_files

HERE = Path(__file__).resolve().parent


def commands_for(file: Path) -> list[list[str]]:
    if file.suffix != ".go":
        return [[TIDY, "-quiet", f"--config-file={HERE / 'clang-tidy-for-c.yaml'}", file.name, "--", "-xc", "-std=gnu23",
                 "-Wall", "-Wextra"]]
    is_in_module = any((directory / "go.mod").exists() for directory in file.parents)
    return [["gofmt", "-d", file.name], ["go", "vet", "." if is_in_module else file.name]]


def findings_of(file: Path) -> str:
    findings = ""
    for command in commands_for(file):
        done = subprocess.run(command, cwd=file.parent, capture_output=True, text=True, check=False)
        if done.returncode != 0 or done.stdout:  # gofmt exits with 0
            findings += f"{file}: error: {command[0]} reports:\n{done.stdout}{done.stderr}"
    return findings


def main() -> int:
    root = HERE.parents[1]
    exempt = (HERE / "exempt_c_and_go.txt").read_text(encoding="utf-8").splitlines()
    files = [root / name for name in project_files(root) if name.endswith((".c", ".h", ".go")) and name not in exempt]
    findings = "".join(map(findings_of, files))
    print(f"{findings}C and Go: {'FAILED' if findings else 'no findings'} ({len(files)} files are not exempt)")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
