"""Runs a function of the stopped simulator, without gdb's own way of calling functions.

After such a call, gdb 13 cannot restore the registers of a processor with AMX, because it does not know the size of their state.
This module runs inside gdb, which is the tracer of the simulator, so it can use ptrace itself. It restores the thread exactly,
and gdb never notices that it has run.
"""

import ctypes
import os
import platform
import signal
from collections.abc import Iterator
from contextlib import contextmanager

import gdb
from piccolo_gdb import evaluate, run, write_words

# From <sys/ptrace.h> and <elf.h>.
CONT, GETREGS, SETREGS = 7, 12, 13
GETSIGINFO, SETSIGINFO, GETREGSET, SETREGSET, GETSIGMASK, SETSIGMASK = 0x4202, 0x4203, 0x4204, 0x4205, 0x420A, 0x420B
NT_X86_XSTATE = 0x202
WAIT_FOR_ANY_THREAD = 0x4000_0000
# The places in `user_regs_struct`.
RDI, ORIG_RAX, RIP, EFLAGS, RSP, FS_BASE, REGISTER_COUNT = 14, 15, 16, 18, 19, 21, 27
TRAP_FLAG, DIRECTION_FLAG = 1 << 8, 1 << 10
RED_ZONE_BYTES = 128
# The function itself can cause these, and the simulator has handlers for them. All other signals wait until it has returned.
SYNCHRONOUS = (signal.SIGSEGV, signal.SIGBUS, signal.SIGILL, signal.SIGFPE, signal.SIGSYS, signal.SIGTRAP)

_libc = ctypes.CDLL(None, use_errno=True)


def _ptrace(request: int, thread: int, address: int, data: int) -> None:
    if _libc.ptrace(*map(ctypes.c_ulong, (request, thread, address, data))) != 0:
        raise gdb.GdbError(f"Cannot ask the simulator: ptrace: {os.strerror(ctypes.get_errno())}.")


@contextmanager
def _restored(thread: int) -> Iterator[None]:
    """Afterwards, the thread has the same registers, signal mask and pending signal as before."""
    vectors = ctypes.create_string_buffer(1 << 16)
    io_vector = (ctypes.c_ulong * 2)(ctypes.addressof(vectors), len(vectors))  # Linux reduces the size to that of the state
    parts = [(GETREGS, SETREGS, 0, (ctypes.c_ulong * REGISTER_COUNT)()), (GETREGSET, SETREGSET, NT_X86_XSTATE, io_vector),
             (GETSIGINFO, SETSIGINFO, 0, (ctypes.c_ulong * 16)()), (GETSIGMASK, SETSIGMASK, 8, (ctypes.c_ulong * 1)())]
    for get, _, address, saved in parts:
        _ptrace(get, thread, address, ctypes.addressof(saved))
    try:
        yield
    finally:
        for _, put, address, saved in parts:
            _ptrace(put, thread, address, ctypes.addressof(saved))


def _run_until_return(thread: int) -> None:
    """The function returns to address 0. That faults, and the signal is never delivered."""
    registers = (ctypes.c_ulong * REGISTER_COUNT)()
    passed = 0
    while True:
        _ptrace(CONT, thread, 0, passed)
        _, status = os.waitpid(thread, WAIT_FOR_ANY_THREAD)
        if not os.WIFSTOPPED(status):
            raise gdb.GdbError("The simulator has ended; `run` starts it again.")
        _ptrace(GETREGS, thread, 0, ctypes.addressof(registers))
        if registers[RIP] == 0:
            return
        # A trap here is that of a watchpoint, which is about the run and not about this call.
        passed = 0 if os.WSTOPSIG(status) in (signal.SIGTRAP, signal.SIGSTOP) else os.WSTOPSIG(status)


def call(function: int, argument: int = 0, stack: int = 0, thread_storage: int = 0) -> None:
    """Calls `void function(int64_t)`. If the thread is in the code of a program, pass the simulator's stack and FS register."""
    if platform.machine() != "x86_64":  # it has neither AMX nor simulated programs
        evaluate(f"((void (*)(long)) {function:#x})({argument})")
        return
    thread = gdb.selected_thread().ptid[1]
    level = gdb.selected_frame().level()
    # Otherwise the code could contain gdb's breakpoints.
    with gdb.with_parameter("breakpoint always-inserted", False), _restored(thread):
        registers = (ctypes.c_ulong * REGISTER_COUNT)()
        _ptrace(GETREGS, thread, 0, ctypes.addressof(registers))
        registers[RSP] = (stack or registers[RSP] - RED_ZONE_BYTES) // 16 * 16 - 8
        write_words(registers[RSP], 0)
        registers[RIP], registers[RDI] = function, argument
        registers[ORIG_RAX] = -1  # so that Linux does not restart an interrupted system call now
        registers[EFLAGS] &= ~(TRAP_FLAG | DIRECTION_FLAG)
        registers[FS_BASE] = thread_storage or registers[FS_BASE]
        _ptrace(SETREGS, thread, 0, ctypes.addressof(registers))
        blocked = ctypes.c_ulong(~sum(1 << (each - 1) for each in SYNCHRONOUS))
        _ptrace(SETSIGMASK, thread, 8, ctypes.addressof(blocked))
        _run_until_return(thread)
    # The function may have changed memory that gdb has cached.
    run("maintenance flush dcache")
    run("maintenance flush register-cache")
    run(f"select-frame level {level}")
