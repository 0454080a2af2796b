"""Measures and limits the CPU time of a command and its workers."""

import os
import resource
import signal
import subprocess
import tempfile
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path


def cpu_seconds_of(session: int) -> float:
    """Of its processes, running or ended. The option --time-budget would count real time, which depends on the load."""
    ticks = 0
    for path in Path("/proc").glob("[0-9]*"):
        with suppress(OSError, IndexError):  # it has just ended
            fields = (path / "stat").read_bytes().rpartition(b")")[2].split()
            ticks += sum(map(int, fields[11:15])) if int(fields[3]) == session else 0
    return ticks / os.sysconf("SC_CLK_TCK")


def cpu_seconds_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def wait_for(process: subprocess.Popen[bytes], limit: float) -> float:
    """Until it ends or has used so many CPU seconds. Returns the last number that was seen."""
    used = 0.0
    while used < limit:
        with suppress(subprocess.TimeoutExpired):
            process.wait(0.25)
            break
        used = cpu_seconds_of(process.pid)
    return used


def run_for(command: list[str], limit: float, environment: Mapping[str, str], directory: Path | None = None,
            grace: float = 2) -> tuple[float, str]:
    """Interrupts the command after `limit` CPU seconds, and kills it after `grace` more.

    Returns the CPU seconds that it used, and its standard error.
    """
    before = cpu_seconds_of_children()
    with tempfile.TemporaryFile("w+", errors="replace") as errors:
        process = subprocess.Popen(command, env=environment, cwd=directory, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                                   stderr=errors, start_new_session=True)
        try:
            used = wait_for(process, limit)
            process.send_signal(signal.SIGINT)
            wait_for(process, limit + grace)
        finally:
            if process.poll() is None:  # a run hangs
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()
        errors.seek(0)
        return max(used, cpu_seconds_of_children() - before), errors.read()
