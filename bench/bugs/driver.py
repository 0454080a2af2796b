"""Runs commands and campaigns for the parts of `./dev bench bugs`."""

import json
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from bench.support.cpu_time import run_for

# The PATH of the gallery's repro files. Wrappers in the user's PATH would run in the simulation.
ENVIRONMENT = {"PATH": "/usr/bin:/bin:/usr/sbin:/usr/lib/postgresql/15/bin"}
FAILURE_CODES = (1, 3)
VERDICT_CODES = (0, 6, *FAILURE_CODES)
SEEDS_MAX = 10**9


class CannotMeasure(Exception):
    pass


class Failure(NamedTuple):
    seed: int
    invariant: str

    def __str__(self) -> str:
        return f"seed {self.seed} fails `{self.invariant}`"


class Campaign(NamedTuple):
    cpu_seconds: float
    failures: list[Failure]
    seeds: int | None  # None if it was killed before its summary


def run(words: list[str], directory: Path | None = None,
        environment: Mapping[str, str] | None = None) -> subprocess.CompletedProcess[str]:
    return subprocess.run(words, cwd=directory, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          errors="replace", check=False)


def error_of(done: subprocess.CompletedProcess[str], problem: str = "failed") -> CannotMeasure:
    return CannotMeasure(f"`{' '.join(done.args)}` {problem} (exit code {done.returncode}):\n{done.stderr.rstrip()}")


def run_campaign(command: list[str], first: int, limit: float, environment: Mapping[str, str], *, seeds_max: int = SEEDS_MAX,
                 failures_max: int = 1, directory: Path | None = None, grace: float = 2) -> Campaign:
    """Runs seeds from `first` with one worker, for at most `limit` CPU seconds. The last seed gets `grace` more to finish."""
    with tempfile.NamedTemporaryFile("r") as log:
        options = ["--seeds", f"{first}..{first + seeds_max - 1}", "--jobs", "1", "--shard", "none",
                   "--max-failures", str(failures_max), "--jsonl", log.name]
        used, errors = run_for(command + options, limit, environment, directory, grace)
        records = [json.loads(line) for line in Path(log.name).read_text().splitlines()]
    failures = [Failure(record["seed"], record["invariant"]) for record in records if record["record"] == "failure"]
    seeds = next((record["seeds"] for record in records if record["record"] == "summary"), None)
    if used < limit and not failures and seeds != seeds_max:
        raise CannotMeasure(f"the campaign in {directory or Path.cwd()} ended early without a failure:\n{errors}")
    return Campaign(used, failures, seeds)


def toml_value(value: object) -> str:
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{json.dumps(key)} = {toml_value(item)}" for key, item in value.items()) + " }"
    return json.dumps(value, ensure_ascii=False)
