"""Chooses the runs of clang-tidy that cover some C++ files, and carries them out. For linters.py.

Much of clang-tidy's time goes into the included headers, so the sources that the build compiles in one unity file are checked
together. That unit is first narrowed to the sources that need a check. A header is checked in one unit that includes it. A file
that no unit reads is checked alone.
"""

import hashlib
import re
import shutil
import subprocess
from dataclasses import dataclass, replace
from pathlib import Path

import database
from database import Command, files_read_by_each, read_database
from passes import Passes

TIDY = "clang-tidy-22"
SOURCE_SUFFIXES = (".cpp", ".cc", ".cxx")
SUFFIXES = (*SOURCE_SUFFIXES, ".hpp", ".hh", ".h", ".inc", ".ipp")

# A few tests and an example use libraries that Debian's Boost lacks. Each of them says so in an #error.
_NEWER_BOOST = "1.91"
_NEEDS_NEWER_BOOST = re.compile(r'^#error "This needs a newer Boost', re.MULTILINE)
_USING_DECLARATION = re.compile(r"\busing\s+\w*::[^=;]*;")
_DIAGNOSTIC = re.compile(r"^(?=(?:.+:\d+:\d+: )?(?:error|warning): )", re.MULTILINE)
_LOCATION = re.compile(r"(.+?):\d+:\d+: ")


@dataclass(frozen=True)
class Run:
    """One run of clang-tidy. `marker` exists if it has passed before, and is None if its file cannot be preprocessed.

    `fallback` checks the whole unit. It replaces this run if the narrowed unit does not compile, because a source can rely on
    what an earlier one includes."""

    file: Path
    arguments: list[str]
    marker: Path | None
    fallback: "Run | None" = None

    def has_passed(self) -> bool:
        return self.marker is not None and self.marker.exists()


class Tidy:
    """Runs clang-tidy with the commands of a configured build tree. Findings in exempt files are dropped."""

    def __init__(self, root: Path, build: Path, exempt: set[Path]) -> None:
        self._root = root
        self._build = build
        self._exempt = exempt
        self._database = read_database(build)
        self._passes = Passes(root, [TIDY], [__file__, database.__file__])
        # Some tests compile sources of the product again. The first command is that of the product.
        self._unit_of = {
            source: unit for unit in reversed(self._database) for source in unit.sources
            if source not in exempt and not source.is_relative_to(build)
        }

    def runs_for(self, files: list[Path]) -> list[Run]:
        sources = [file for file in files if file.suffix in SOURCE_SUFFIXES]
        headers = [file for file in files if file.suffix not in SOURCE_SUFFIXES]
        unit_of = {source: self._unit_of.get(source) or self._alone(source) for source in sources}
        whole_of = {self._narrowed(unit, sources): unit for unit in dict.fromkeys(unit_of.values())}
        chosen = list(whole_of)
        candidates = list(dict.fromkeys([*chosen, *self._unit_of.values()])) if headers else chosen
        read = files_read_by_each(candidates)
        for header in headers:
            # A unit with other settings does not count, because tests are held to fewer checks.
            settings = self._settings(header)
            readers = [
                unit for unit in candidates if header in read.get(unit.file, ()) and self._settings(unit.sources[0]) == settings
            ]
            if not readers:
                chosen.append(self._alone(header))
                read |= files_read_by_each(chosen[-1:])
            elif not any(unit in chosen for unit in readers):
                chosen.append(min(readers, key=lambda unit: len(read[unit.file])))
        runs = [self._run(unit.file, unit, read) for unit in chosen]
        for at, (narrowed, whole) in enumerate(whole_of.items()):
            if narrowed != whole:
                runs[at] = replace(runs[at], fallback=self._run(whole.file, whole, read))
        # This check reads only the main file of a translation unit, so it finds nothing in a unity file.
        return runs + [
            self._run(source, unit, read, "--checks=-*,misc-unused-using-decls") for unit in whole_of for source in unit.sources
            if source != unit.file and source in sources and _contains(source, _USING_DECLARATION)
        ]

    def check(self, run: Run) -> str:
        """The findings of a run, or an empty string."""
        done = subprocess.run([TIDY, *run.arguments], capture_output=True, text=True, errors="replace", check=False)
        diagnostics = [text for text in _DIAGNOSTIC.split(done.stdout) if text.strip()]
        # After an error in an inherited .clang-tidy file, clang-tidy goes on without that file.
        if "Error parsing" in done.stderr or done.returncode not in (0, 1) or (done.returncode == 1 and not diagnostics):
            return f"{TIDY} failed on {run.file} with exit code {done.returncode}:\n{done.stdout}{done.stderr}"
        if run.fallback and any("[clang-diagnostic-error]" in text for text in diagnostics):
            return self.check(run.fallback)
        # Not with --exclude-header-filter: it sees a path as it was included, such as `tests/harness/../catch.hpp`.
        findings = "".join(
            text for text in diagnostics if _location(text) not in self._exempt or "[clang-diagnostic-error]" in text
        )
        if not findings and run.marker:
            self._passes.record(run.marker)
        return findings

    def _run(self, file: Path, unit: Command, read: dict[Path, set[Path]], *options: str) -> Run:
        """A run on the unit's own file or on one of its sources. Compiler warnings are left to the build."""
        # A unity file is in the build tree, where clang-tidy would not find the settings of its sources.
        settings = self._settings(unit.sources[0])
        arguments = ["--quiet", f"--config-file={settings[0]}", *options, str(file), "--", *unit.flags(), "-w"]
        marker = self._passes.marker(file, arguments, read[unit.file].union(settings)) if unit.file in read else None
        return Run(file, arguments, marker)

    def _narrowed(self, unit: Command, sources: list[Path]) -> Command:
        """The unit without its sources that are not in `sources`."""
        kept = [source for source in unit.sources if source in sources]
        if kept == unit.sources:
            return unit
        # The name does not depend on the checkout's path, so that clones share their passes.
        name = hashlib.sha256(repr([str(each.relative_to(self._root)) for each in kept]).encode()).hexdigest()[:16]
        file = self._build / "Unity" / f"{name}.cxx"
        file.parent.mkdir(exist_ok=True)
        file.write_text("".join(f'// NOLINTNEXTLINE(bugprone-suspicious-include)\n#include "{each}"\n' for each in kept), "utf-8")
        return Command(file, unit.directory, (*unit.arguments[:-1], str(file)))

    def _settings(self, file: Path) -> list[Path]:
        """The project's .clang-tidy files above a file, the nearest first."""
        candidates = (directory / ".clang-tidy" for directory in file.parents if directory.is_relative_to(self._root))
        return [candidate for candidate in candidates if candidate.is_file()]

    def _alone(self, file: Path) -> Command:
        """A command for a file that no unit reads, with the flags of the nearest directory that the build compiles."""
        flags = [f"-isystem{self._newer_boost()}"] if _contains(file, _NEEDS_NEWER_BOOST) else []
        for directory in file.parents:
            if neighbours := [unit for unit in self._database if unit.sources[0].is_relative_to(directory)]:
                flags += [flag for unit in neighbours for flag in unit.preprocessor_flags()]
                break
        # These are searched last. The file may use components that its neighbours do not.
        flags += [flag for unit in self._database for flag in unit.preprocessor_flags() if flag.startswith("-I")]
        compiler = shutil.which(database.COMPILER) or database.COMPILER
        arguments = (compiler, "-x", "c++", "-std=c++23", *dict.fromkeys(flags), "-o", "unused.o", "-c", str(file))
        return Command(file, str(self._build), arguments)

    def _newer_boost(self) -> Path:
        """The include directory of the newer Boost. The first call downloads it."""
        prefix = self._root / f"build/packages/boost-{_NEWER_BOOST}"
        if not (prefix / "include/boost/redis").is_dir():
            if not shutil.which("micromamba"):
                raise ValueError("a file needs a newer Boost than Debian's: install micromamba, which downloads it")
            print(f"linters: downloading the headers of Boost {_NEWER_BOOST} from conda-forge", flush=True)
            subprocess.run(["micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel", "conda-forge",
                            "--prefix", str(prefix), f"libboost-headers={_NEWER_BOOST}"], check=True)
        return prefix / "include"


def _contains(file: Path, pattern: re.Pattern[str]) -> bool:
    return bool(pattern.search(file.read_text(encoding="utf-8", errors="replace")))


def _location(diagnostic: str) -> Path | None:
    found = _LOCATION.match(diagnostic)
    return Path(found[1]).resolve() if found else None
