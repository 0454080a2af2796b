"""Runs the command lines of a release, with its own programs or with those of a later one."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any, Iterator

HERE = Path(__file__).resolve().parent
_HIDDEN_VARIABLES = re.compile("SHARD|^SLURM_ARRAY|^CI_NODE|^JOB_COMPLETION|^PICCOLO_OUT$|^COMPOSE_|^WORD$|^MERGED$|"
                               "^BUG$|^TOKEN$|^PICCOLO_SHOW_SECRETS$")


class Workspace:
    """A copy of the directory of a release. Each of `programs` is NAME=PATH; command lines find it as NAME."""

    def __init__(self, commit: str, programs: list[str], directory: str) -> None:
        self.path = Path(shutil.copytree(HERE / commit, Path(directory) / commit))
        (self.path / "bin").mkdir()
        for name, _, path in (program.partition("=") for program in programs):
            (self.path / "bin" / name).symlink_to(Path(path).resolve())
        self.environment = {name: value for name, value in os.environ.items() if not _HIDDEN_VARIABLES.search(name)}
        self.environment["PATH"] = f"{self.path}/bin:/usr/bin:/bin"
        self.environment["PICCOLO_IMAGE_CACHE"] = f"{directory}/images"
        self.environment["XDG_CACHE_HOME"] = f"{directory}/cache"

    def run(self, command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(command, shell=True, cwd=self.path, env=self.environment, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, errors="replace", timeout=120, check=False)

    def parses(self, command: str) -> bool:
        """Appends an unknown option, which must be the only one that is refused: so nothing runs, and no socket is opened."""
        done = self.run(command + " --unknown")
        errors = re.sub(r"(?m)^warning: .*", "", done.stderr)
        named = set(re.findall(r"(?<![\w-])--?[a-z][a-z-]*", errors))
        return done.returncode == 2 and named - {"--help", "--help-all"} == {"--unknown"}

    def run_list(self, name: str) -> list[str]:
        """Runs the lines of a file, and returns the problems. Each line begins with its exit code, or with `parses`."""
        lines = [line for line in (self.path / name).read_text().splitlines() if line and not line.startswith("#")]
        problems = [] if lines else [f"{name} has no commands"]
        for expected, _, command in (line.partition(" ") for line in lines):
            if expected == "parses":
                if not self.parses(command):
                    problems.append(f"{command}: an option is refused")
            elif (done := self.run(command)).returncode != int(expected):
                problems.append(f"{command}: exit code {done.returncode}, expected {expected}\n{done.stdout[-500:]}{done.stderr}")
        return problems

    def json_keys(self) -> set[str]:
        """The keys and their types in the files that the command lines wrote."""
        keys: set[str] = set()
        for file in self.path.glob("*.json"):
            keys.update(_keys(json.loads(file.read_text()), file.name))
        for file in self.path.glob("*.jsonl"):
            for record in records(file):
                keys.update(_keys(record, f"{file.name}:{record.get('record', record.get('type'))}"))
        return keys


def records(file: Path) -> list[Any]:
    return [json.loads(line) for line in file.read_text().splitlines()]


def _keys(value: Any, place: str) -> Iterator[str]:
    # The members of `buggify` depend on the run. All kinds of faults have the same members.
    if isinstance(value, dict) and not place.endswith(".buggify"):
        for key, item in value.items():
            yield from _keys(item, f"{place}.{'*' if place.endswith('.faults') else key}")
    elif isinstance(value, list):
        for item in value:
            if isinstance(item, dict):
                yield from _keys(item, place + "[]")
    yield place
    if value is not None:
        yield f"{place} {type(value).__name__}"
