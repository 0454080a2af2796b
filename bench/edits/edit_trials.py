"""Replays a repro file as a test, and tells how that has ended."""

import json
import subprocess
import tomllib
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from bench.bugs.driver import ENVIRONMENT, FAILURE_CODES, VERDICT_CODES, error_of, run


@dataclass
class Row:
    """What has become of one repro file."""

    name: str
    own_run_fails: list[str] = field(default_factory=list)  # names of edits
    test_fails: list[str] = field(default_factory=list)
    lost: list[str] = field(default_factory=list)
    fix_code: int | None = None  # None if no fix is known

    def try_edit(self, edit: str, program: Path, repro: Path, *words: str, env: Mapping[str, str] = ENVIRONMENT) -> None:
        invariant = tomllib.loads(repro.read_text())["repro"]["invariant"]
        done = piccolo(program, repro.parent, "replay", str(repro), "--as-test", "--json", *words, env=env)
        if done.returncode not in VERDICT_CODES:
            raise error_of(done)
        result = json.loads(done.stdout)
        is_own = bool(result["violation"]) and result["violation"]["invariant"] == invariant
        if is_own:
            self.own_run_fails.append(edit)
        is_nearby = bool(result.get("repro", {}).get("failing_nearby"))
        (self.test_fails if is_own or is_nearby else self.lost).append(edit)

    def try_fix(self, program: Path, repro: Path, *words: str) -> None:
        self.fix_code = piccolo(program, repro.parent, "replay", str(repro), "--as-test", *words).returncode


def piccolo(program: Path, directory: Path, *words: str,
            env: Mapping[str, str] = ENVIRONMENT) -> "subprocess.CompletedProcess[str]":
    return run([str(program), *words], directory, env)


def first_failures(done: "subprocess.CompletedProcess[str]") -> dict[str, int]:
    """The seed of the shortest run of each invariant that has failed in a campaign with --json."""
    if done.returncode not in (0, *FAILURE_CODES):
        raise error_of(done)
    return {group["examples"][0]["invariant"]: group["quickest"] for group in reversed(json.loads(done.stdout)["failures"])}


def shrink(program: Path, repro: Path, seed: int, *words: str) -> None:
    done = piccolo(program, repro.parent, "shrink", str(seed), "-o", str(repro), *words)
    if done.returncode != 0:
        raise error_of(done)
