"""The stops and commands of `debug`. sim/src/command/debug/gdb_breakpoint.cpp is the other side."""

import struct
from typing import Any

import gdb
from piccolo_calls import call
from piccolo_gdb import Command, Function, Hook, read_table, read_word, run, say, start_silently, user_breakpoints
from piccolo_programs import Programs, Thread
from piccolo_tasks import Fiber, fibers_of, other_fibers, show_fiber

# The offsets in `GdbLink`.
NOW, STOP, _, TASKS, _ = range(0, 40, 8)
STEPPING = ("next", "step", "finish", "until", "advance", "nexti", "stepi", "jump", "return")
CONTINUING = ("continue", "signal", "detach")


def _entry_point(pid: int) -> int:
    at_entry = 9
    with open(f"/proc/{pid}/auxv", "rb") as file:
        return next(int(value) for kind, value in struct.iter_unpack("=QQ", file.read()) if kind == at_entry)


class Session:
    """`offsets` has the places in the simulator, relative to its entry point. So it needs no symbols."""

    def __init__(self, offsets: dict[str, int], hides_simulator: bool) -> None:
        self._offsets = offsets
        self._hides_simulator = hides_simulator
        self._entry = 0  # 0: the simulator does not run
        self._hook: Hook | None = None
        self._programs: Programs | None = None
        self._stop: tuple[str, str | None] | None = None  # why the simulator stops, and the node that it is executing
        self._is_starting = False
        self._has_failed = False
        self._is_in_thread = False  # a thread, and not the simulator, has caused this stop
        self._has_stopped = False
        self._has_tasks = False  # the simulator has listed them at this stop
        self._matched: set[int] = set()  # the numbers of the breakpoints that had a location
        self._last_thread = ""
        run("set breakpoint pending on")
        run("set print inferior-events off")
        if hides_simulator:
            run("set sysroot /nonexistent")  # so gdb does not find the simulator's libraries
            Command("run", self._run)
        elif "programs" in offsets:
            run("set libthread-db-search-path /nonexistent")  # it would take each simulated thread for a real one
        self._add_commands()
        gdb.events.new_objfile.connect(self._attach)
        gdb.events.exited.connect(self._exited)
        gdb.events.stop.connect(self._stopped)
        gdb.events.breakpoint_created.connect(self._breakpoint_created)
        gdb.events.breakpoint_modified.connect(self._note_match)

    def _add_commands(self) -> None:
        Command("piccolo", self._status, prefix=True)
        Command("piccolo threads", self._threads)
        Command("piccolo thread", self._thread)
        Command("piccolo-resume", self._resume)
        Command("piccolo-break", self._break)
        Function("_time", self._time)
        if "programs" not in self._offsets:
            return
        Function("_node", self._node)
        Function("_piccolo_trap", self._trap)
        for name in STEPPING + CONTINUING:
            run(f"define hook-{name}\npiccolo-resume {name}\nend")

    # ---- events ----

    def _address(self, name: str) -> int:
        return self._entry + self._offsets[name]

    def _attach(self, _event: Any) -> None:
        """The first file that gdb finds in a new process comes before its first instruction."""
        pid = gdb.selected_inferior().pid
        if pid == 0 or self._entry != 0:
            return
        self._entry = _entry_point(pid)
        self._has_failed = self._has_stopped = False
        self._last_thread = ""
        self._hook = Hook(self._address("stop"), self._simulator_stops)
        if "programs" in self._offsets:
            self._programs = Programs(self._address("programs"), self._address("event"), self._thread_stops)

    def _exited(self, event: Any) -> None:
        if self._hook is not None:
            self._hook.delete()
        if self._programs is not None:
            self._programs.close()
        self._entry, self._hook, self._programs = 0, None, None
        if getattr(event, "exit_code", 2) == 2:  # killed, or a usage error
            return
        for each in user_breakpoints():
            if each.number not in self._matched:
                say(f"Breakpoint {each.number} ({each.location}) matched no code. Source lines need a program built with -g.")
        if not self._has_stopped:
            say("The run has ended without a stop. Set a breakpoint, and `run` it again.")

    def _breakpoint_created(self, created: Any) -> None:
        self._note_match(created)
        if created.visible and self._programs is not None:
            self._programs.breakpoints_changed()

    def _note_match(self, changed: Any) -> None:
        if changed.visible and not changed.pending:
            self._matched.add(changed.number)

    def _simulator_stops(self) -> bool:
        kind, node, reason = read_table(self._address("link") + STOP)[0]
        if kind == "failure" and self._has_failed:
            return False
        self._stop = (reason, node or None)
        return True

    def _thread_stops(self, reason: str, has_failed: bool) -> None:
        thread = self._programs.running() if self._programs else None
        self._has_failed |= has_failed
        self._is_in_thread = True
        self._stop = (reason, thread.node if thread else None)

    def _stopped(self, event: Any) -> None:
        if self._entry == 0 or self._is_starting:
            return
        reason, node = self._stop or (None, None)
        self._has_tasks = reason is not None and not (self._has_failed or self._is_in_thread)
        self._has_stopped, self._stop = True, None
        self._is_in_thread = False
        is_signal = hasattr(event, "stop_signal")
        had_symbols = gdb.newest_frame().name() is not None
        if self._programs is not None:
            self._programs.stopped(node, is_signal)
        shown = self._programs.shown if self._programs else None
        if reason is not None:
            say(f"\nStopped at {self._seconds()} s: {reason}")
        if shown is not None and (reason is not None or str(shown) != self._last_thread or hasattr(event, "breakpoints")):
            say(f"[{shown}]" if reason is not None else f"[{shown}, at {self._seconds()} s]")
        self._last_thread = str(shown)
        if shown is None and (self._hides_simulator or (reason is not None and node is None)):
            say("No program is running. `piccolo threads` lists the threads, and `piccolo thread N` shows one.")
        elif reason is not None or (shown is not None and (not had_symbols or is_signal)):
            if shown is None:
                self._select_users_frame()
            gdb.execute("frame")

    @staticmethod
    def _select_users_frame() -> None:
        frame: Any = gdb.newest_frame()

        def file_of(each: Any) -> str:
            return str(getattr(each.find_sal().symtab, "filename", ""))

        # If Piccolo was built with -g1, its functions have no namespace.
        root, sources, _ = file_of(frame).rpartition("sim/src/")
        ours = (root + sources, root + "net_sim/src/") if sources else ()
        while frame is not None and ((frame.name() or "std::").startswith(("piccolo_", "piccolo::", "std::", "non-virtual"))
                                     or file_of(frame).startswith(ours) or "/include/c++/" in file_of(frame)):
            frame = frame.older()
        if frame is not None and frame.name() != "main" and not frame.name().startswith("CLI::"):
            frame.select()

    # ---- commands ----

    def _require_run(self) -> None:
        if self._entry == 0:
            raise gdb.GdbError("The simulation is not running; `run` starts it.")

    def _seconds(self) -> str:
        microseconds = read_word(self._address("link") + NOW) // 1000
        return f"{microseconds // 10**6}.{microseconds % 10**6:06}"

    def _time(self) -> float:
        """The virtual time in seconds, for conditions: break FILE:LINE if $_time() > 4.5"""
        self._require_run()
        return read_word(self._address("link") + NOW) / 1e9

    def _node(self, name: Any) -> bool:
        """Whether the running program belongs to this node, for conditions: break FILE:LINE if $_node("db")"""
        thread = self._programs.running() if self._programs else None
        return thread is not None and thread.node == name.string()

    def _trap(self) -> bool:
        """Used by Piccolo for its own SIGTRAP."""
        if self._programs is not None:
            self._programs.route_trap()
        return False

    @staticmethod
    def _break(location: str) -> None:
        """Used by Piccolo for --break: `break`, without the complaint that no symbols are loaded yet."""
        run(f"break {location}")

    def _resume(self, command: str) -> None:
        """Used by Piccolo before each command that continues the run."""
        if self._programs is not None:
            if command in STEPPING:
                self._programs.begin_step()
            self._programs.leave()

    def _run(self, argument: str) -> None:
        """Start the run from its beginning. It is the same every time."""
        if argument:
            raise gdb.GdbError("`run` takes no arguments here; give them to `debug`.")
        self._is_starting = True
        try:
            start_silently()
        finally:
            self._is_starting = False
        gdb.execute("continue")

    def _status(self, argument: str) -> None:
        """Commands for the simulation. Without one, shows the virtual time and the selected thread."""
        if argument:
            raise gdb.GdbError(f"Unknown command `piccolo {argument}`; use `piccolo threads` or `piccolo thread N`.")
        self._require_run()
        shown = self._programs.shown if self._programs else None
        say(f"[{shown or 'no thread'}, at {self._seconds()} s]")

    def _all(self) -> list[Thread | Fiber]:
        self._require_run()
        found: list[Thread | Fiber] = []
        if self._programs is not None:
            found += sorted(self._programs.threads(), key=lambda thread: thread[:3])
        if self._hides_simulator:
            return found
        if not self._has_tasks and self._programs is not None:
            self._programs.call(self._address("list_tasks"), 0)
        elif not self._has_tasks:
            call(self._address("list_tasks"))
        return found + list(fibers_of(read_table(self._address("link") + TASKS)))

    def _show(self, chosen: Thread | Fiber) -> None:
        if isinstance(chosen, Fiber):
            show_fiber(chosen)
        elif self._programs is not None:
            self._programs.show(chosen)

    def _threads(self, command: str) -> None:
        """List the simulated threads, and the fibers of nodes in C++.
        Usage: piccolo threads [COMMAND]
        With a command, such as `backtrace`, executes it in each thread, and shows the tasks of each fiber."""
        everything = self._all()
        before = self._programs.shown if self._programs else None
        if not everything:
            say("No threads.")
        # Hundreds of fibers can wait at the same line, so the plain list has each place only once.
        alike: dict[str, list[int]] = {}
        for number, each in enumerate(everything, 1):
            if isinstance(each, Fiber) and not command:
                alike.setdefault(str(each), []).append(number)
        for number, each in enumerate(everything, 1):
            first, *others = alike.get(str(each), [number])
            if number != first:
                continue
            is_selected = isinstance(each, Thread) and each.is_same(before)
            state = f", {each.state}" if isinstance(each, Thread) and each.state else ""
            say(f"{'*' if is_selected else ' '} {number:<3} {each}{state}{other_fibers(others)}")
            if command:
                self._show(each)
                try:
                    if isinstance(each, Thread):
                        gdb.execute(command)
                except gdb.error as error:
                    say(str(error))
        if command and self._programs is not None:
            self._programs.show(before) if before else self._programs.leave()

    def _thread(self, number: str) -> None:
        """Select a simulated thread, for `backtrace`, `frame` and `print`.
        Usage: piccolo thread N
        For a fiber, shows its tasks with their variables, and sets $task0, $task1, ... to their frames.
        `piccolo thread 0` returns to where the run has stopped."""
        everything = self._all()
        if not number.isdecimal() or int(number) > len(everything):
            raise gdb.GdbError(f"No thread `{number}`; `piccolo threads` lists their numbers.")
        if int(number) == 0:
            self._resume("continue")
        else:
            chosen = everything[int(number) - 1]
            say(f"[{chosen if isinstance(chosen, Thread) else chosen.node}]")
            self._show(chosen)
            if isinstance(chosen, Fiber):
                return
        gdb.execute("frame")
