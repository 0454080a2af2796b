#!/usr/bin/env python3
"""Reads and writes .ci/verified, which has the last commit that has passed the lint. Run it in the checkout.

commit       prints that commit, or nothing if this clone lacks it
changed      prints the files that differ from that commit, and were not only moved; exit code 1 if this clone lacks it
head         prints HEAD, or nothing if the checkout differs from it. Ask before the lint begins
record HEAD  notes that this commit has passed, if `head` still prints it
"""

import subprocess
import sys
from pathlib import Path

RECORD = Path(".ci/verified")
HEADER = "# The last commit that has passed the lint. `./dev lint` updates this file: commit it.\n"


def git(*words: str) -> str | None:
    """The output of git, or None if it fails or is not installed."""
    try:
        done = subprocess.run(["git", *words], capture_output=True, text=True, check=False)
    except OSError:
        return None
    return done.stdout if done.returncode == 0 else None


def verified_commit() -> str | None:
    """None if the clone is shallow, or the commit was rebased."""
    commit = RECORD.read_text(encoding="utf-8").strip().rpartition("\n")[2]
    return commit if git("cat-file", "-e", commit + "^{commit}") is not None else None


def changed_files() -> list[str] | None:
    commit = verified_commit()
    if commit is None:
        return None
    edited = git("diff", "-z", "--name-only", "--find-renames=100%", "--relative", "--diff-filter=dr", commit)
    added = git("ls-files", "-z", "--others", "--exclude-standard")
    if edited is None or added is None:
        return None
    return sorted(filter(None, (edited + added).split("\0")))


def clean_head() -> str:
    is_clean = git("status", "--porcelain", "--", ".", f":!{RECORD}") == ""
    return (git("rev-parse", "--short=12", "HEAD") or "").strip() if is_clean else ""


def record(head: str) -> None:
    if not head or head != clean_head():
        print(f"{RECORD} is not updated, because this checkout differed from a commit during the check")
        return
    RECORD.write_text(f"{HEADER}{head}\n", encoding="utf-8")
    print(f"{RECORD} now says that {head} has passed: commit it")


def run(words: list[str]) -> int:
    match words:
        case ["commit"]:
            print(verified_commit() or "")
        case ["changed"]:
            files = changed_files()
            if files is None:
                return 1
            print("".join(f"{file}\n" for file in files), end="")
        case ["head"]:
            print(clean_head())
        case ["record", head]:
            record(head)
        case _:
            raise ValueError(__doc__)
    return 0


def main() -> int:
    try:
        return run(sys.argv[1:])
    except (OSError, ValueError) as error:
        print(f"verified.py: {error}", file=sys.stderr)
        return 2


if __name__ == "__main__":
    sys.exit(main())
