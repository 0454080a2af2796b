"""Reads cmake/headers.txt, which says whether each installed header is supported or only kept for compatibility."""

from pathlib import Path
from typing import NamedTuple


class Header(NamedTuple):
    path: str  # as in an include directive
    tier: str
    group: str
    names: list[str]  # for the front page of the API reference


def listed_headers(root: Path) -> list[Header]:
    headers = []
    group = ""
    for line in (root / "cmake/headers.txt").read_text(encoding="utf-8").splitlines():
        if line.startswith("["):
            group = line.strip("[]")
        elif line and not line.startswith("#"):
            tier, path, *names = line.split()
            headers.append(Header(path, tier, group, names))
    return headers


def installed_headers(root: Path) -> dict[str, Path]:
    """Returns the source of each header that is installed outside of `detail`, by its path in an include directive."""
    rows = [row.split() for row in (root / "cmake/components.txt").read_text(encoding="utf-8").splitlines() if row[:1].isalpha()]
    includes = [root / directory / "include" for _, directory, kind, *_ in rows if kind in ("public", "library")]
    found = {str(each.relative_to(include)): each for include in includes for each in include.rglob("*") if each.is_file()}
    return {path: source for path, source in found.items() if "/detail/" not in path}
