"""Runs clang-tidy on any C++ file of the project, whether or not the build compiles it. For linters.py.

Most of its time goes into parsing the included headers. So files that compile together are checked as one translation unit.
"""

import json
import math
import re
import shlex
import shutil
import subprocess
import tempfile
from collections import defaultdict
from dataclasses import dataclass
from functools import cache
from pathlib import Path

TIDY = "clang-tidy-22"
COMPILER = "clang++-19"
SCANNER = "clang-scan-deps-19"
SUFFIXES = (".cpp", ".cc", ".cxx", ".hpp", ".hh", ".h", ".inc", ".ipp")

# Warnings are left to the build. In a group they would also be about the names of other files.
_BASE_FLAGS = ["-x", "c++", "-std=c++23", "-w"]
_MAX_GROUP_SIZE = 16
# In a group, the macros of one file could hide code of another, and only one file can have a main function.
_NOT_IN_GROUPS = re.compile(r"^\s*#\s*(?:if|define|undef)|\bmain\s*\(", re.MULTILINE)
_USING_DECLARATION = re.compile(r"\busing\s+\w*::[^=;]*;")
_DIAGNOSTIC = re.compile(r"^(?=(?:.+:\d+:\d+: )?(?:error|warning): )", re.MULTILINE)
_LOCATION = re.compile(r"(.+?):\d+:\d+: ")


@dataclass(frozen=True)
class Command:
    """An entry of the compilation database."""

    file: Path
    directory: str
    arguments: list[str]

    def output(self) -> Path:
        return Path(self.directory, self.arguments[self.arguments.index("-o") + 1]).resolve()

    def preprocessor_flags(self) -> list[str]:
        """The macros and include directories, each as one argument."""
        flags = []
        for argument, following in zip(self.arguments, self.arguments[1:]):
            if argument == "-isystem":
                flags.append(argument + following)
            elif argument.startswith(("-I", "-D")):
                flags.append(argument)
        return flags


def read_database(path: Path) -> list[Command]:
    entries = json.loads(path.read_text(encoding="utf-8"))
    return [Command(Path(entry["file"]).resolve(), entry["directory"], shlex.split(entry["command"])) for entry in entries]


def files_read_by_each(commands: list[Command]) -> dict[Path, set[Path]]:
    """For the source of each command: itself and all that it includes. A source that cannot be preprocessed is left out."""
    entries = [{"file": str(each.file), "directory": each.directory, "arguments": each.arguments} for each in commands]
    with tempfile.NamedTemporaryFile("w", suffix=".json", encoding="utf-8") as database:
        json.dump(entries, database)
        database.flush()
        scan = _run([SCANNER, "-format=experimental-full", f"-compilation-database={database.name}"])
    units = json.loads(scan.stdout)["translation-units"]
    resolve = cache(lambda name: Path(name).resolve())
    return {resolve(each["input-file"]): set(map(resolve, each["file-deps"])) for unit in units for each in unit["commands"]}


def inputs_of_each(files: list[Path], database: list[Command]) -> dict[Path, tuple[list[str], set[Path]]]:
    """For each file that can be preprocessed: its flags, and all files on which its findings depend."""
    flags = {file: _flags([file], database) for file in files}
    compiler = shutil.which(COMPILER) or COMPILER
    read = files_read_by_each([Command(file, str(file.parent), [compiler, *flags[file], "-c", str(file)]) for file in files])
    return {file: (flags[file], read[file].union(_configuration_files(file))) for file in files if file in read}


def groups(files: list[Path]) -> list[list[Path]]:
    """Divides the files into groups that are worth trying as one translation unit. The groups of the first files come first."""
    result = []
    by_configuration = defaultdict(list)
    for file in files:
        if _contains(file, _NOT_IN_GROUPS):
            result.append([file])
        else:
            by_configuration[_configuration_files(file)].append(file)
    for similar in by_configuration.values():
        size = math.ceil(len(similar) / math.ceil(len(similar) / _MAX_GROUP_SIZE))
        result += [similar[start:start + size] for start in range(0, len(similar), size)]
    places = {file: place for place, file in enumerate(files)}
    return sorted(result, key=lambda group: places[group[0]])


def check(group: list[Path], database: list[Command], ignored: set[Path]) -> str:
    """The findings in a group and in what it includes, except those in ignored files. Empty if there are none."""
    flags = _flags(group, database)
    if len(group) == 1:
        return _tidy(group[0], flags, ignored)
    with tempfile.TemporaryDirectory() as directory:
        unit = _write_unit(Path(directory), group)
        findings = _tidy(unit, [*flags, "-ferror-limit=0"], ignored)
    # Usually two files define the same name, and the error is in the second.
    locations = {_location(text) for text in _DIAGNOSTIC.split(findings) if "[clang-diagnostic-" in text}
    if not locations and not findings.startswith(f"{TIDY} failed"):
        return findings + "".join(_unused_using(file, database, ignored) for file in group)
    rejected = [file for file in group if file in locations]
    if len(rejected) in (0, len(group)):
        rejected = group[len(group) // 2:]
    accepted = [file for file in group if file not in rejected]
    return check(accepted, database, ignored) + check(rejected, database, ignored)


def _run(command: list[str]) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)


def _contains(file: Path, pattern: re.Pattern[str]) -> bool:
    return bool(pattern.search(file.read_text(encoding="utf-8", errors="replace")))


def _configuration_files(file: Path) -> tuple[Path, ...]:
    """The .clang-tidy files above a file, the outermost first."""
    candidates = (directory / ".clang-tidy" for directory in reversed(file.parents))
    return tuple(candidate for candidate in candidates if candidate.is_file())


def _write_unit(directory: Path, group: list[Path]) -> Path:
    """Writes a source that includes the group, below copies of the group's .clang-tidy files."""
    for configuration in _configuration_files(group[0]):
        directory /= "nested"
        directory.mkdir()
        shutil.copy(configuration, directory)
    unit = directory / "group.cpp"
    unit.write_text("".join(f'#include "{file}"  // NOLINT(bugprone-suspicious-include)\n' for file in group), encoding="utf-8")
    return unit


def _unused_using(file: Path, database: list[Command], ignored: set[Path]) -> str:
    """This check reads only the main file of a translation unit, so it finds nothing in a group."""
    if not _contains(file, _USING_DECLARATION):
        return ""
    return _tidy(file, _flags([file], database), ignored, "--checks=-*,misc-unused-using-decls")


def _flags(files: list[Path], database: list[Command]) -> list[str]:
    own = [flag for file in files for command in _commands_for(file, database) for flag in command.preprocessor_flags()]
    # Searched last. A file that the build does not compile may use components that its neighbours do not.
    others = [flag for command in database for flag in command.preprocessor_flags() if flag.startswith("-I")]
    return _BASE_FLAGS + list(dict.fromkeys(own + others))


def _commands_for(file: Path, database: list[Command]) -> list[Command]:
    """The first command that compiles a file. Without one, all commands of the nearest directory that has any."""
    for command in database:
        if command.file == file:
            return [command]
    for directory in file.parents:
        if commands := [command for command in database if command.file.is_relative_to(directory)]:
            return commands
    return []


def _location(diagnostic: str) -> Path | None:
    found = _LOCATION.match(diagnostic)
    return Path(found[1]).resolve() if found else None


def _tidy(file: Path, flags: list[str], ignored: set[Path], *options: str) -> str:
    done = _run([TIDY, "--quiet", *options, str(file), "--", *flags])
    diagnostics = [text for text in _DIAGNOSTIC.split(done.stdout) if text.strip()]
    # After an error in a .clang-tidy file, clang-tidy goes on without that file.
    if "Error parsing" in done.stderr or done.returncode not in (0, 1) or (done.returncode == 1 and not diagnostics):
        return f"{TIDY} failed on {file} with exit code {done.returncode}:\n{done.stdout}{done.stderr}"
    # Not with --exclude-header-filter: it sees a path as it was included, such as `tests/harness/../catch.hpp`.
    return "".join(text for text in diagnostics if _location(text) not in ignored or "[clang-diagnostic-error]" in text)
