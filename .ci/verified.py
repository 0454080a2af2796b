#!/usr/bin/env python3
"""Reads and writes .ci/verified, which has the last commit that each long check has passed. Run it in the checkout.

commit CHECK       prints that commit, or nothing if this clone lacks it
changed CHECK      prints the files that differ from that commit; exit code 1 if this clone lacks it
oldest CHECK...    prints the check that has waited for the most commits. If several have, they take turns with each commit
fresh CHECK...     exit code 1 if one of them has waited for too many commits
head               prints HEAD, or nothing if the checkout differs from it. Ask before a check begins
record HEAD CHECK  notes that this commit has passed, if `head` still prints it
"""

import subprocess
import sys
from pathlib import Path

RECORDS = Path(".ci/verified")
HEADER = """\
# The last commit that each check has passed; a new check starts at the latest release. `./dev lint` and `./dev test-long`
# update this file: commit it, so that CI goes on to the next slice.
"""
MAX_AGE = 1000  # commits


def git(*words: str) -> str | None:
    """The output of git, or None if it fails or is not installed."""
    try:
        done = subprocess.run(["git", *words], capture_output=True, text=True, check=False)
    except OSError:
        return None
    return done.stdout if done.returncode == 0 else None


def read_records() -> dict[str, str]:
    records = {}
    for number, line in enumerate(RECORDS.read_text(encoding="utf-8").splitlines(), 1):
        words = line.partition("#")[0].split()
        if len(words) not in (0, 2):
            raise ValueError(f"{RECORDS}:{number}: expected a check and a commit")
        if words:
            records[words[0]] = words[1]
    return records


def commit_of(check: str) -> str | None:
    """None if the clone is shallow, or the commit was rebased."""
    records = read_records()
    if check not in records:
        raise ValueError(f"{RECORDS} has no line for `{check}`: add one")
    return records[check] if git("cat-file", "-e", records[check] + "^{commit}") is not None else None


def age_of(check: str) -> int | None:
    commit = commit_of(check)
    count = commit and git("rev-list", "--count", f"{commit}..HEAD")
    return int(count) if count else None


def changed_files(check: str) -> list[str] | None:
    commit = commit_of(check)
    if commit is None:
        return None
    edited = git("diff", "-z", "--name-only", "--no-renames", "--relative", "--diff-filter=d", commit)
    added = git("ls-files", "-z", "--others", "--exclude-standard")
    if edited is None or added is None:
        return None
    return sorted(filter(None, (edited + added).split("\0")))


def oldest(checks: list[str]) -> str:
    """CI cannot commit a record. With the turns, its slices vary even while nobody else does."""
    ages = {check: sys.maxsize if (age := age_of(check)) is None else age for check in checks}
    waiting = [check for check in checks if ages[check] == max(ages.values())]
    return waiting[int(git("rev-list", "--count", "HEAD") or 0) % len(waiting)]


def check_ages(checks: list[str]) -> int:
    ages = {check: age_of(check) for check in checks}
    if unknown := [check for check in checks if ages[check] is None]:
        print(f"warning: this clone lacks the commits that passed {', '.join(unknown)}: run `git fetch --unshallow`")
    stale = [check for check in checks if (ages[check] or 0) > MAX_AGE]
    if stale:
        print(f"FAILED: not passed in the last {MAX_AGE} commits. Run `./dev test-long {' '.join(stale)}`, and commit {RECORDS}")
    return 1 if stale else 0


def clean_head() -> str:
    is_clean = git("status", "--porcelain", "--", ".", f":!{RECORDS}") == ""
    return (git("rev-parse", "--short=12", "HEAD") or "").strip() if is_clean else ""


def record(head: str, passed: str) -> None:
    if not head or head != clean_head():
        print(f"{RECORDS} is not updated, because this checkout differed from a commit during the check")
        return
    records = read_records() | {passed: head}
    RECORDS.write_text(HEADER + "".join(f"{check} {commit}\n" for check, commit in records.items()), encoding="utf-8")
    print(f"{RECORDS} now says that {head} has passed {passed}: commit it")


def run(words: list[str]) -> int:
    match words:
        case ["commit", check]:
            print(commit_of(check) or "")
        case ["changed", check]:
            files = changed_files(check)
            if files is None:
                return 1
            print("".join(f"{file}\n" for file in files), end="")
        case ["oldest", *checks] if checks:
            print(oldest(checks))
        case ["fresh", *checks] if checks:
            return check_ages(checks)
        case ["head"]:
            print(clean_head())
        case ["record", head, check]:
            record(head, check)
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
