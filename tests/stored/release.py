"""Runs the command lines that write or read the samples of a release."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
_HIDDEN_VARIABLES = re.compile("SHARD|^SLURM_ARRAY|^CI_NODE|^JOB_COMPLETION|^PICCOLO_OUT$|^COMPOSE_|^WORD$|^MERGED$|"
                               "^BUG$|^TOKEN$|^PICCOLO_SHOW_SECRETS$")


class Workspace:
    """A copy of the directory of a release. Each of `programs` is NAME=PATH; command lines find it as NAME."""

    def __init__(self, version: str, programs: list[str], directory: str) -> None:
        self.path = Path(shutil.copytree(HERE / version, Path(directory) / version))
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

    def run_list(self, name: str) -> list[str]:
        """Runs the lines of a file, and returns the problems. Each line begins with its exit code."""
        lines = [line for line in (self.path / name).read_text().splitlines() if line and not line.startswith("#")]
        problems = [] if lines else [f"{name} has no commands"]
        for expected, _, command in (line.partition(" ") for line in lines):
            if (done := self.run(command)).returncode != int(expected):
                problems.append(f"{command}: exit code {done.returncode}, expected {expected}\n{done.stdout[-500:]}{done.stderr}")
        return problems


def records(file: Path) -> list[Any]:
    return [json.loads(line) for line in file.read_text().splitlines()]
