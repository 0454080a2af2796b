"""Reads CMake's compilation database, and finds the files that each of its commands reads."""

import json
import re
import shlex
import subprocess
import tempfile
from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path

COMPILER = "clang++-22"
SCANNER = "clang-scan-deps-22"


@dataclass(frozen=True)
class Command:
    """An entry of the compilation database."""

    file: Path
    directory: str
    arguments: tuple[str, ...]

    def output(self) -> Path:
        return Path(self.directory, self.arguments[self.arguments.index("-o") + 1]).resolve()

    def flags(self) -> tuple[str, ...]:
        """The arguments without the compiler, the output and the source."""
        return self.arguments[1:self.arguments.index("-o")]

    def preprocessor_flags(self) -> list[str]:
        """The macros and include directories, each as one argument."""
        flags = []
        for argument, following in zip(self.arguments, self.arguments[1:]):
            if argument == "-isystem":
                flags.append(argument + following)
            elif argument.startswith(("-I", "-D")):
                flags.append(argument)
        return flags

    @cached_property
    def sources(self) -> list[Path]:
        """The sources that a unity file includes. Any other file is its own source."""
        if self.file.parent.name != "Unity":
            return [self.file]
        return [Path(name).resolve() for name in re.findall(r'^#include "(.+)"', self.file.read_text("utf-8"), re.MULTILINE)]


def read_database(build: Path) -> list[Command]:
    entries = json.loads((build / "compile_commands.json").read_text(encoding="utf-8"))
    return [Command(Path(each["file"]).resolve(), each["directory"], tuple(shlex.split(each["command"]))) for each in entries]


def files_read_by_each(commands: list[Command]) -> dict[Path, set[Path]]:
    """For the file of each command: itself and all that it includes. A file that cannot be preprocessed is left out."""
    entries = [{"file": str(each.file), "directory": each.directory, "arguments": each.arguments} for each in commands]
    with tempfile.NamedTemporaryFile("w", suffix=".json", encoding="utf-8") as database:
        json.dump(entries, database)
        database.flush()
        scan = subprocess.run([SCANNER, "-format=experimental-full", f"-compilation-database={database.name}"],
                              capture_output=True, text=True, errors="replace", check=False)
    units = json.loads(scan.stdout)["translation-units"]
    resolve = cache(lambda name: Path(name).resolve())
    return {resolve(each["input-file"]): set(map(resolve, each["file-deps"])) for unit in units for each in unit["commands"]}
