"""Builds schedules.c for the tests that run it."""

import subprocess
import tempfile
from pathlib import Path

from workspace import GCC

SOURCE = Path(__file__).resolve().with_name("schedules.c")
LINKINGS = {"dynamic": [GCC], "static": [GCC, "-static"], "musl": ["musl-gcc"]}
_DIRECTORY = tempfile.TemporaryDirectory()


def subject(linking="dynamic"):
    program = Path(_DIRECTORY.name, linking, "subject")
    if not program.exists():
        program.parent.mkdir()
        subprocess.run([*LINKINGS[linking], "-O1", "-g", "-pthread", str(SOURCE), "-o", str(program)], check=True)
    return str(program)


def line_of(comment):
    lines = SOURCE.read_text().split("\n")
    return f"schedules.c:{next(number for number, line in enumerate(lines, 1) if line.endswith('// ' + comment))}"
