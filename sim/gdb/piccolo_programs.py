"""Existing programs: their threads, and the signals of the simulated kernel.

programs/posix/src/debug/debugger.cpp is the other side.
"""

import signal
from collections.abc import Callable
from typing import Any, NamedTuple

import gdb
from piccolo_calls import call
from piccolo_gdb import Hook, read_registers, read_table, read_word, run, write_registers, write_words
from piccolo_images import Image, Images, StepBreakpoints, has_condition_on_global, images_of

# The offsets in `DebuggerLink`.
IS_ATTACHED, WANTS, FORGETS, PASSES_TRAPS, EVENT, BEGIN, END, CPU, IS_STEPPING, STACK, SERVE = range(0, 88, 8)
RUNNING, REPLY, WATCHED = 88, 104, 120
WATCHED_MAX = 128
# The values of `Wants` and `DebugEvent`.
NOTHING, NEW_CODE, EACH_SWITCH = range(3)
FIRST_PROGRAM, THREAD_RUNS, CODE_MOVES, THREAD_FAILS, SIMULATOR_FAULTS, SINGLE_STEPS, THREAD_IS_PREEMPTED = range(7)
LIST_THREADS = -1
OWN_SIGNALS = "SIGSYS SIGSEGV SIGBUS SIGILL SIGFPE"


class Thread(NamedTuple):
    node: str
    pid: int
    tid: int
    name: str
    state: str
    registers: dict[str, int]

    @staticmethod
    def of(row: list[str]) -> "Thread":
        node, pid, tid, name, state, registers = row
        pairs = (each.split("=") for each in registers.split())
        return Thread(node, int(pid), int(tid), name, state, {register: int(value, 16) for register, value in pairs})

    def is_same(self, other: "Thread | None") -> bool:
        return other is not None and self[:3] == other[:3]

    def __str__(self) -> str:
        thread = "" if self.tid == self.pid else f", thread {self.tid}"
        return f"{self.node}: {self.name}, pid {self.pid}{thread}"


class Programs:
    """Lives as long as one process of the simulator."""

    def __init__(self, link: int, hook: int, thread_stops: Callable[[str, bool], None]) -> None:
        self._link = link
        self._simulator_code = hook
        self._thread_stops = thread_stops
        self._images = Images()
        self._hook = Hook(hook, self._handle_event)
        self._host_storage = 0  # the FS register of the simulator; 0 until the first program starts
        self._trap_catchpoint: Any = None
        self._step: tuple[Thread, StepBreakpoints] | None = None
        # The real registers, while gdb has those of a thread that does not run.
        self._real_registers: dict[str, int] | None = None
        self._interrupted: Thread | None = None  # its code, or its system call, continues after the stop
        self._is_in_program = False  # the real registers at this stop are those of that thread
        self.shown: Thread | None = None
        write_words(link + IS_ATTACHED, 1)
        self.breakpoints_changed()

    def close(self) -> None:
        self._hook.delete()
        self._images.load_only([])
        run(f"handle {OWN_SIGNALS} stop print")
        self._stop_passing_traps()

    def breakpoints_changed(self) -> None:
        self._images.breakpoints_changed()
        write_words(self._link + WANTS, NEW_CODE, 1)

    def running(self) -> Thread | None:
        """The thread that has run last."""
        rows = read_table(self._link + RUNNING)
        return Thread.of(rows[0]) if rows else None

    # ---- while the run goes on ----

    def _handle_event(self) -> bool:
        event = read_word(self._link + EVENT)
        if event == FIRST_PROGRAM:
            self._host_storage = read_registers(["fs_base"])["fs_base"]
            run(f"handle {OWN_SIGNALS} nostop noprint pass")
        elif event == THREAD_RUNS:
            self._thread_runs()
        elif event == CODE_MOVES:
            lifted = self._images.lift(read_word(self._link + BEGIN), read_word(self._link + END))
            if self._step and lifted:
                self._step[1].lift(lifted)
        elif event in (THREAD_FAILS, THREAD_IS_PREEMPTED):
            self._thread_stops(" ".join(read_table(self._link + REPLY)[0]), event == THREAD_FAILS)
        elif event == SIMULATOR_FAULTS:
            run(f"handle {signal.Signals(read_word(self._link + BEGIN)).name} stop print")
        elif event == SINGLE_STEPS:
            run("catch signal SIGTRAP")
            self._trap_catchpoint = max(gdb.breakpoints(), key=lambda each: int(each.number))
            self._trap_catchpoint.condition = "$_piccolo_trap()"
        self._watch_code()
        return event in (THREAD_FAILS, THREAD_IS_PREEMPTED)

    def _is_stepping(self) -> bool:
        return read_word(read_word(self._link + IS_STEPPING)) & 1 != 0

    def route_trap(self) -> None:
        """The simulator single-steps a thread that may spin. It must get those traps, but not those of breakpoints."""
        trap_trace = 2
        info: Any = gdb.convenience_variable("_siginfo")
        is_own = self._is_stepping() and int(info["si_code"]) == trap_trace
        run(f"handle SIGTRAP {'pass' if is_own else 'nopass'}")

    def _stop_passing_traps(self) -> None:
        if self._trap_catchpoint is not None and self._trap_catchpoint.is_valid():
            self._trap_catchpoint.delete()
        self._trap_catchpoint = None
        run("handle SIGTRAP nopass")

    def _running_images(self) -> list[Image]:
        return images_of(read_table(self._link + RUNNING)[1:])

    def _thread_runs(self) -> None:
        images = self._running_images()
        thread = self.running()
        is_stepped = self._step is not None and thread is not None and thread[:2] == self._step[0][:2]
        if self._step and is_stepped:
            self._step[1].put_back()
        self._images.prepare_to_run(images)
        if self._step and not is_stepped:
            self._step[1].lift(self._images.in_place(), keeps_user_breakpoints=True)
        is_exclusive = has_condition_on_global()
        if is_exclusive:
            self._images.unload_other_copies(images)
        has_breakpoints = any(each.visible for each in gdb.breakpoints())
        write_words(self._link + WANTS, EACH_SWITCH if is_exclusive or self._step else NEW_CODE if has_breakpoints else NOTHING)

    def _watch_code(self) -> None:
        ranges = sorted((image.begin, image.end) for image in self._images.in_place())
        if len(ranges) > WATCHED_MAX:
            ranges[WATCHED_MAX - 1:] = [(ranges[WATCHED_MAX - 1][0], ranges[-1][1])]
        write_words(self._link + WATCHED, len(ranges), *(address for each in ranges for address in each))

    def begin_step(self) -> None:
        if self.shown is not None and not (self._is_in_program and self.shown.is_same(self._interrupted)):
            raise gdb.GdbError("This thread is not running. Set a breakpoint where it should stop, and `continue`.")
        if self.shown is not None:
            self._step = (self.shown, StepBreakpoints(self._images.in_place()))
            write_words(self._link + WANTS, EACH_SWITCH)

    # ---- at a stop ----

    def _is_of_simulator(self, address: int) -> bool:
        libraries = 0x7f00_0000_0000
        return abs(address - self._simulator_code) < 2**30 or address >= libraries

    def stopped(self, node: str | None, is_signal: bool) -> None:
        """Selects the thread that has caused the stop, if any. `node`: the one whose system call is being made."""
        self._step = None
        self._interrupted = self.shown = None
        write_words(self._link + WANTS, NEW_CODE, 1)
        if self._trap_catchpoint is not None and not self._is_stepping():
            self._stop_passing_traps()
            write_words(self._link + PASSES_TRAPS, 0)
        last = self.running()
        has_entered = self._host_storage != 0 and read_word(read_word(self._link + CPU)) != 0
        # Ctrl-C can stop in a signal handler of the simulator. The saved registers of the thread are more useful then.
        self._is_in_program = has_entered and not (is_signal and self._is_of_simulator(int(gdb.newest_frame().pc())))
        if self._is_in_program:
            self._interrupted = self.shown = last
            self._load(self._running_images())
        elif last is not None and (has_entered or last.node == node) and any(last.is_same(each) for each in self.threads()):
            self._interrupted = last
            self.show(last)

    def call(self, function: int, argument: int) -> None:
        """Calls a function of the simulator, also from the code of a program."""
        call(function, argument, read_word(self._link + STACK), self._host_storage)

    def _serve(self, request: int) -> list[list[str]]:
        if self._host_storage == 0:
            return []
        self.call(read_word(self._link + SERVE), request)
        return read_table(self._link + REPLY)

    def threads(self) -> list[Thread]:
        return [Thread.of(row) for row in self._serve(LIST_THREADS)]

    def _load(self, images: list[Image]) -> None:
        self._images.load_only(images)
        self._watch_code()

    def _move_in(self, thread: Thread) -> Thread:
        index = next(index for index, each in enumerate(self.threads()) if thread.is_same(each))
        self._restore_registers()
        row, *mappings = self._serve(index)
        self._load(images_of(mappings))
        return Thread.of(row)

    def _restore_registers(self) -> None:
        if self._real_registers is not None:
            write_registers(self._real_registers)
        self._real_registers = None

    def show(self, thread: Thread) -> None:
        """Gives gdb the memory, the symbols and the registers of the thread."""
        self.shown = thread = self._move_in(thread)
        if not (self._is_in_program and thread.is_same(self._interrupted)):
            self._real_registers = read_registers(list(thread.registers))
            write_registers(thread.registers)
        gdb.newest_frame().select()

    def leave(self) -> None:
        """Undoes `show`. The run must not continue without it."""
        if self._interrupted is not None and not self._interrupted.is_same(self.shown):
            self._move_in(self._interrupted)
        self._restore_registers()
        self.shown = self._interrupted if self._is_in_program else None
