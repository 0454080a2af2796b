"""Processes race on a file (TOCTOU): each tests that a lock file is missing and then creates it, so two can become leader."""

import os
import sys
import tempfile

FIXED = sys.argv[1:] == ["fixed"]


def become_leader(path: str) -> bool:
    if os.path.exists(path):
        return False
    try:
        with open(path, "x" if FIXED else "w", encoding="ascii") as file:
            file.write(str(os.getpid()))
    except FileExistsError:
        return False
    return True


def main() -> None:
    with tempfile.TemporaryDirectory() as directory:
        children = []
        for _ in range(3):
            child = os.fork()
            if child == 0:
                os._exit(0 if become_leader(os.path.join(directory, "leader.pid")) else 1)
            children.append(child)
        leaders = sum(os.waitpid(child, 0)[1] == 0 for child in children)
    assert leaders == 1, f"{leaders} leaders"


if __name__ == "__main__":
    main()
