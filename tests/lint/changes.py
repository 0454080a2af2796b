"""Finds the files of a checkout that differ from a commit."""

import subprocess
from pathlib import Path


def _git(root: Path, command: str, *words: str) -> set[str] | None:
    """The names that git prints, or None if it fails or is not installed."""
    try:
        done = subprocess.run(["git", command, "-z", *words], cwd=root, capture_output=True, text=True, check=False)
    except OSError:
        return None
    return set(filter(None, done.stdout.split("\0"))) if done.returncode == 0 else None


def changed_since(root: Path, commit: str) -> set[str] | None:
    """The files that are new, edited or deleted. None if this checkout lacks that commit."""
    edited = _git(root, "diff", "--name-only", "--relative", "--no-renames", commit, "--")
    added = _git(root, "ls-files", "--others", "--exclude-standard")
    return None if edited is None or added is None else edited | added
