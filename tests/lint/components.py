#!/usr/bin/env python3
"""Reads cmake/components.txt. As a program, it prints the top-level directories of the product."""

from pathlib import Path
from typing import NamedTuple


class Component(NamedTuple):
    name: str
    directory: str
    kind: list[str]


_ROWS = (Path(__file__).resolve().parents[2] / "cmake/components.txt").read_text(encoding="utf-8").splitlines()
COMPONENTS = [Component(name, directory, kind) for name, directory, *kind in (row.split() for row in _ROWS if row[:1].isalpha())]
PRODUCT = tuple(dict.fromkeys(each.directory.partition("/")[0] + "/" for each in COMPONENTS))

if __name__ == "__main__":
    print(*(each.rstrip("/") for each in PRODUCT))
