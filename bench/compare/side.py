"""Measures the commands of one build of piccolo-run on one project."""

import ctypes
import json
import os
import shutil
import signal
import subprocess
import sys
import tomllib
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.support.cpu_time import cpu_seconds_of_children, wait_for  # noqa: E402

PR_SET_CHILD_SUBREAPER = 36
PASSED = (0,)
FAILED = (1, 3)
INCONCLUSIVE = (6,)
INTERRUPTED = (130,)
VERDICTS = PASSED + FAILED + INCONCLUSIVE
ONE_WORKER = ("--jobs", "1")
SEARCHED_SEEDS = 20
CAMPAIGN_SEEDS = "11..1000000"  # those after the first ten
# The command of docs/guide/compose.md, on two cores: the budget for shrinking is per worker.
SHOP_COMMAND = ("--seeds", "1..20", "--max-failures", "1", "--out", "found", "--jobs", "2")
# Not the user's PATH, whose wrappers would run in the simulation. Node.js often comes from elsewhere.
PATH = f"/usr/bin:/bin:{Path(shutil.which('node') or '/bin/node').parent}"


class CannotMeasure(Exception):
    pass


class Finished(NamedTuple):
    code: int
    cpu: float
    output: str


@dataclass
class Result:
    cpu: float = 0  # seconds; 0 if there was nothing to measure
    remark: str = ""
    failed_check: str = ""
    work: dict[str, int] = field(default_factory=dict)  # of a campaign
    repro: str = ""  # the text of the file that a shrink wrote


def run_with_orphans(command: list[str], directory: Path, environment: dict[str, str], output: Path,
                     cpu_limit: float | None) -> Finished:
    """Waits for all descendants, and counts their CPU time, even if their parents end first."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    before = cpu_seconds_of_children()
    with output.open("w") as file:
        process = subprocess.Popen(command, cwd=directory, env=environment, stdin=subprocess.DEVNULL, stdout=file, stderr=file,
                                   start_new_session=True)
    try:
        if cpu_limit:
            wait_for(process, cpu_limit)
            process.send_signal(signal.SIGINT)
        process.wait()
        with suppress(ChildProcessError):
            while True:
                os.wait()
    except KeyboardInterrupt:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        raise
    return Finished(process.returncode, cpu_seconds_of_children() - before, output.read_text(errors="replace"))


def repro_key(repro: str, key: str) -> Any:
    return tomllib.loads(repro)["repro"][key]


@dataclass(frozen=True)
class Side:
    program: Path
    project: Path
    outputs: Path  # keeps what each command has printed
    has_images: bool = False

    @property
    def cache(self) -> Path:
        return self.project.parent / "cache"

    def run(self, step: str, *words: str, codes: tuple[int, ...] = VERDICTS, cpu_limit: float | None = None) -> Finished:
        self.outputs.mkdir(parents=True, exist_ok=True)
        output = self.outputs / f"{step}.txt"
        environment = {"PATH": PATH, "HOME": str(self.cache), "XDG_CACHE_HOME": str(self.cache)}
        done = run_with_orphans([str(self.program), *words], self.project, environment, output, cpu_limit)
        if done.code not in codes:
            raise CannotMeasure(f"`{self.program} {' '.join(words)}` ended with exit code {done.code}; see {output}")
        return done

    def empty_cache(self) -> None:
        """Only the pulled images remain, because no campaign can start without them."""
        if self.cache.exists():
            subprocess.run(["chmod", "-R", "u+w", self.cache], check=True)  # an image can have read-only directories
            shutil.rmtree(self.cache)
        self.cache.mkdir()
        if self.has_images:
            self.run("pull", "pull", codes=PASSED)

    def run_seeds(self, step: str, seeds: str, *words: str, cpu_limit: float | None = None) -> tuple[float, list[dict[str, Any]]]:
        """Returns the CPU seconds, and the records of the campaign log."""
        log = self.outputs / f"{step}.jsonl"
        done = self.run(step, "--seeds", seeds, *ONE_WORKER, "--jsonl", str(log), *words, cpu_limit=cpu_limit,
                        codes=VERDICTS + INTERRUPTED if cpu_limit else VERDICTS)
        return done.cpu, [json.loads(line) for line in log.read_text().splitlines()]

    def first(self) -> Result:
        self.empty_cache()
        cpu, records = self.run_seeds("first", "1..10")
        failures = [f"{each['seed']} `{each['invariant']}`" for each in records if each["record"] == "failure"]
        return Result(cpu, f"failing seeds: {', '.join(failures) or 'none'}")

    def campaign(self, seconds: float) -> Result:
        self.empty_cache()
        cpu, records = self.run_seeds("campaign", CAMPAIGN_SEEDS, "--check", "none", "--keep-going", cpu_limit=seconds)
        summary = next(each for each in records if each["record"] == "summary")
        injected = Counter({kind: each["injected"] for kind, each in summary["faults"].items()})
        preemptions = injected.pop("preempt", 0)
        messages = {each["detail"].partition("\n")[0] for each in records if each["record"] == "failure"}
        return Result(cpu, work={"seeds": summary["seeds"], "operations": summary["depth"]["progress_during"],
                                 "faults": injected.total(), "restarts": injected["crash"] + injected["power-loss"],
                                 "preemptions": preemptions, "distinct failures": len(messages)})

    def failing_seed(self, first: int, invariant: str | None) -> int | None:
        last = first + SEARCHED_SEEDS - 1
        while first <= last:
            _, records = self.run_seeds("search", f"{first}..{last}", "--check", "none", "--max-failures", "1")
            failure = next((each for each in records if each["record"] == "failure"), None)
            if not failure:
                break
            if invariant in (None, failure["invariant"]):
                return int(failure["seed"])
            first = failure["seed"] + 1
        return None

    def shrink(self, first: int, invariant: str | None, budget: str | None) -> Result:
        """Shrinks the first failing seed from `first` on. The cache has what the search for that seed has left."""
        self.empty_cache()
        seed = self.failing_seed(first, invariant)
        if seed is None:
            what = f" `{invariant}`" if invariant else ""
            return Result(remark=f"none of the seeds {first}..{first + SEARCHED_SEEDS - 1} fails{what}")
        file = self.project / "repro.toml"
        try:
            done = self.run(f"shrink-{seed}", "shrink", str(seed), *ONE_WORKER, "-o", file.name,
                            *(("--time-budget", budget) if budget else ()), codes=PASSED)
            return self.check_repro(done.cpu, file)
        finally:
            file.unlink(missing_ok=True)

    def shop(self) -> Result:
        self.empty_cache()
        try:
            done = self.run("shop", *SHOP_COMMAND, codes=FAILED)
            files = list(self.project.glob("found/*/repro.toml"))
            if not files:
                raise CannotMeasure(f"`--out` has saved no repro file; see {self.outputs / 'shop.txt'}")
            return self.check_repro(done.cpu, files[0])
        finally:
            shutil.rmtree(self.project / "found", ignore_errors=True)

    def check_repro(self, cpu: float, file: Path) -> Result:
        repro = file.read_text()
        seed, invariant = repro_key(repro, "seed"), repro_key(repro, "invariant")
        faults = len(tomllib.loads(repro).get("faults", {}).get("list", []))
        (self.outputs / f"repro-{seed}.toml").write_text(repro)
        self.empty_cache()
        replay = self.run(f"replay-{seed}", "replay", str(file.relative_to(self.project)), "--nearby-runs", "0")
        fails_again = replay.code in FAILED and f"failed `{invariant}`" in replay.output
        return Result(cpu, f"seed {seed} `{invariant}`, faults left: {faults}", repro=repro,
                      failed_check="" if fails_again else "the repro file does not fail again with an empty cache")

    def as_test(self, repro: str) -> Result:
        """The project is the fixed one."""
        self.empty_cache()
        (self.project / "repro.toml").write_text(repro)
        done = self.run("as-test", "replay", "repro.toml", "--as-test", "-f", "piccolo.toml")
        return Result(done.cpu, failed_check="" if done.code in PASSED else f"the fixed service gets exit code {done.code}")
