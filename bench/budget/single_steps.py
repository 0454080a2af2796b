"""Counts the instructions of `piccolo run` for a round trip of echo.c, by single steps under ptrace.

Valgrind cannot run the simulated kernel, and virtual machines often lack hardware counters. Steps are slow, so only the part
between two marks is counted. A mark is an `int3` with MARK in rax, and the number of round trips in rdx.
"""

import ctypes
import os
import signal
import subprocess
import tempfile
from contextlib import suppress
from pathlib import Path

from callgrind import Failed

MARK = 0x6D61726B
# Steps do not see the real kernel, so each real system call or signal counts as this many instructions.
KERNEL_ENTRY = 2000
# The simulator's real timer would make the count depend on time, so its signal is never delivered.
STALL_SIGNAL = signal.SIGVTALRM
OPTIONS = ["--seeds", "1..1", "--jobs", "1", "--faults", "none", "--check", "none", "--duration", "1s",
           "--node", "idle=sleep infinity", "--client", "./echo"]

# From <sys/ptrace.h>, <sys/wait.h> and <sys/reg.h>.
TRACEME, CONT, SINGLESTEP, GETREGS, SETOPTIONS = 0, 7, 9, 12, 0x4200
TRACEFORK, TRACECLONE, EXITKILL = 0x2, 0x8, 0x100000
WALL = 0x40000000
RAX, RDX, ORIG_RAX, RIP, REGISTERS = 10, 12, 15, 16, 27

LIBC = ctypes.CDLL(None, use_errno=True)
LIBC.ptrace.argtypes = [ctypes.c_long] * 4


def ptrace(request: int, thread: int = 0, data: int = 0) -> None:
    if LIBC.ptrace(request, thread, 0, data) != 0:
        raise OSError(ctypes.get_errno(), f"ptrace: {os.strerror(ctypes.get_errno())}")


def registers_of(thread: int) -> ctypes.Array[ctypes.c_long]:
    registers = (ctypes.c_long * REGISTERS)()
    ptrace(GETREGS, thread, ctypes.addressof(registers))
    return registers


def count_to_next_mark(thread: int) -> int:
    """Steps a thread from one mark until it loads MARK for the next."""
    count = pending = address = 0
    is_at_first_mark = True
    while True:
        ptrace(SINGLESTEP, thread, pending)
        status = os.waitpid(thread, WALL)[1]
        if not os.WIFSTOPPED(status):
            raise Failed("piccolo-run ended between the marks")
        pending = 0 if os.WSTOPSIG(status) in (signal.SIGTRAP, STALL_SIGNAL) else os.WSTOPSIG(status)
        if os.WSTOPSIG(status) == STALL_SIGNAL:
            continue
        registers = registers_of(thread)
        is_at_first_mark &= registers[RAX] == MARK
        if registers[RAX] == MARK and not is_at_first_mark:
            return count
        if pending or registers[ORIG_RAX] >= 0:
            count += KERNEL_ENTRY
        elif registers[RIP] != address:  # a `rep` instruction stops after each byte, but counts once
            count += 1
        address = registers[RIP]


def trace(process: int) -> float | None:
    """Follows a process and its workers to its end. Returns the count for each round trip, or None without marks."""
    result = None
    os.waitpid(process, WALL)
    ptrace(SETOPTIONS, process, TRACEFORK | TRACECLONE | EXITKILL)
    ptrace(CONT, process)
    while True:
        thread, status = os.waitpid(-1, WALL)
        if not os.WIFSTOPPED(status):
            if thread == process:
                return result
            continue
        number = os.WSTOPSIG(status)
        with suppress(ProcessLookupError):  # piccolo-run has killed this worker
            registers = registers_of(thread)
            if number == signal.SIGTRAP and registers[RAX] == MARK and result is None:
                result = count_to_next_mark(thread) / registers[RDX]
            ptrace(CONT, thread, 0 if number in (signal.SIGTRAP, signal.SIGSTOP, STALL_SIGNAL) else number)


def per_round_trip(piccolo_run: Path) -> float:
    os.sched_setaffinity(0, {LIBC.sched_getcpu()})  # a step is much faster if it wakes no other core
    with tempfile.TemporaryDirectory() as directory, tempfile.TemporaryFile("w+") as output:
        environment = {"PATH": "/usr/bin:/bin", "HOME": directory}
        try:
            subprocess.run(["gcc", "-O1", "-pthread", Path(__file__).with_name("echo.c"), "-o", f"{directory}/echo"], check=True)
            process = subprocess.Popen([piccolo_run.resolve(), *OPTIONS], cwd=directory, env=environment, stdout=output,
                                       stderr=output, stdin=subprocess.DEVNULL, preexec_fn=lambda: ptrace(TRACEME))
            result = trace(process.pid)
        except (OSError, subprocess.SubprocessError) as error:
            raise Failed(f"cannot trace {piccolo_run}, which needs gcc and the permission for ptrace: {error}") from error
        if result is None:
            output.seek(0)
            raise Failed(f"{piccolo_run} did not run echo.c to its marks:\n{output.read().strip()}")
        return result
