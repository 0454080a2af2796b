"""Remembers which C++ files have passed a slow check, so that a check is not repeated for the same content.

A pass is an empty file in the user's cache directory, outside the repository. Its name is a digest of all that the result depends
on: the checked file, everything that it includes, its flags, and the checker with its settings. So no commit can claim a pass.
"""

import hashlib
import os
import shutil
from collections.abc import Iterable
from functools import cache
from pathlib import Path


@cache
def _digest_of_file(file: Path, root: Path) -> str:
    """Leaves out the path of the checkout, which unity files contain."""
    return hashlib.sha256(file.read_bytes().replace(bytes(root), b"")).hexdigest()


class Passes:
    """`programs` and `scripts` make up the checker.

    Paths below `root` count as relative ones, so that clones share their passes."""

    def __init__(self, root: Path, programs: Iterable[str], scripts: Iterable[str]) -> None:
        self._root = root
        self._directory = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "piccolo-lint"
        checker = [shutil.which(each) or each for each in programs] + list(scripts)
        self._checker = [_digest_of_file(Path(each), root) for each in checker]

    def marker(self, file: Path, flags: Iterable[str], inputs: Iterable[Path]) -> Path:
        """The file that exists if this check has passed."""
        def relative(text: str) -> str:
            return text.replace(str(self._root), "")

        contents = sorted(relative(f"{each} {_digest_of_file(each, self._root)}") for each in inputs)
        key = repr([self._checker, relative(str(file)), list(map(relative, flags)), contents])
        return self._directory / hashlib.sha256(key.encode()).hexdigest()

    def record(self, marker: Path) -> None:
        """A cache that cannot be written only costs time."""
        try:
            self._directory.mkdir(parents=True, exist_ok=True)
            marker.touch()
        except OSError as error:
            print(f"warning: cannot remember what has passed: {error}; set XDG_CACHE_HOME to a writable directory")
