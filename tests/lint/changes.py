"""Finds the files of a checkout that differ from a release."""

import subprocess
from pathlib import Path


def _git(root: Path, command: str, *words: str) -> list[str] | None:
    """The names that git prints, or None if it fails or is not installed."""
    try:
        done = subprocess.run(["git", command, "-z", *words], cwd=root, capture_output=True, text=True, check=False)
    except OSError:
        return None
    return list(filter(None, done.stdout.split("\0"))) if done.returncode == 0 else None


def changed_since(root: Path, release: str) -> list[str] | None:
    """The files that are new or edited, with the newest changes first. None if this checkout lacks the release's commit."""
    edited = _git(root, "diff", "--name-only", "--relative", "--no-renames", "--diff-filter=d", release, "--")
    added = _git(root, "ls-files", "--others", "--exclude-standard")
    if edited is None or added is None:
        return None
    uncommitted = _git(root, "diff", "--name-only", "--relative", "HEAD", "--") or []
    committed = _git(root, "log", "--name-only", "--relative", "--format=", f"{release}..HEAD", "--") or []
    changed = {*edited, *added}
    return [name for name in dict.fromkeys([*added, *uncommitted, *committed, *edited]) if name in changed]
