"""Runs a flaky test again and again on the real kernel: what a developer would do without Piccolo."""

import os
import select
import signal
import subprocess
import tempfile
import time
from contextlib import suppress
from typing import NamedTuple

from bench.support.cpu_time import cpu_seconds_of_children

HANG_SECONDS = 2
# Ends the loop of a program that mostly sleeps.
REAL_SECONDS_PER_CPU_SECOND = 4


class Loop(NamedTuple):
    has_failed: bool
    runs: int
    cpu_seconds: float


def ends_in_time(pid: int) -> bool:
    """Does not reap the process. Popen.wait with a timeout would poll, and sleep for longer than most runs take."""
    descriptor = os.pidfd_open(pid)
    try:
        return bool(select.select([descriptor], [], [], HANG_SECONDS)[0])
    finally:
        os.close(descriptor)


def passes(command: list[str], directory: str) -> bool:
    with subprocess.Popen(command, cwd=directory, env=os.environ | {"TMPDIR": directory}, stdin=subprocess.DEVNULL,
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True) as process:
        try:
            has_ended = ends_in_time(process.pid)
        finally:
            # Kills a run that hangs, and any children that a run has left.
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
    return has_ended and process.returncode == 0


def run_loop(command: list[str], cpu_seconds: float) -> Loop:
    """Until a run fails or hangs, or the budget is spent. Only the CPU time of the runs counts, not that of this script."""
    before = cpu_seconds_of_children()
    deadline = time.monotonic() + REAL_SECONDS_PER_CPU_SECOND * cpu_seconds
    loop = Loop(False, 0, 0.0)
    with tempfile.TemporaryDirectory() as directory:
        while not loop.has_failed and loop.cpu_seconds < cpu_seconds and time.monotonic() < deadline:
            has_failed = not passes(command, directory)
            loop = Loop(has_failed, loop.runs + 1, cpu_seconds_of_children() - before)
    return loop
