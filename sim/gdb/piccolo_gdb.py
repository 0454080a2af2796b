"""What the other modules need of gdb: commands without output, memory, registers and hidden breakpoints."""

import os
import struct
from collections.abc import Callable
from typing import Any

import gdb


def run(command: str) -> str:
    """Executes a command without questions, and returns its output."""
    with gdb.with_parameter("confirm", False):
        return str(gdb.execute(command, to_string=True))


def evaluate(expression: str) -> Any:
    """The expression is C, whatever the language of the selected frame is."""
    return run_in_c(lambda: gdb.parse_and_eval(expression))


def run_in_c(action: Callable[[], Any]) -> Any:
    before = gdb.parameter("language")
    run("set language c")
    try:
        return action()
    finally:
        run(f"set language {before}")


def say(text: str) -> None:
    gdb.write(text + "\n")
    gdb.flush()


def start_silently() -> None:
    """Stops at the first instruction. gdb cannot capture its report of a stop, so its output is closed after the fork."""
    def close_output(_event: Any) -> None:
        with open(os.devnull, "wb") as nothing:
            os.dup2(nothing.fileno(), 1)

    gdb.flush()
    output = os.dup(1)
    gdb.events.new_thread.connect(close_output)
    try:
        run("starti")
    finally:
        gdb.events.new_thread.disconnect(close_output)
        gdb.flush()
        os.dup2(output, 1)
        os.close(output)


def read_word(address: int) -> int:
    return int(struct.unpack("=Q", gdb.selected_inferior().read_memory(address, 8))[0])


def write_words(address: int, *words: int) -> None:
    gdb.selected_inferior().write_memory(address, struct.pack(f"={len(words)}Q", *words))


def read_table(address: int) -> list[list[str]]:
    """At `address` are the address and the size of a text. It has a row in each line, with tabs between the cells."""
    size = read_word(address + 8)
    text = bytes(gdb.selected_inferior().read_memory(read_word(address), size)) if size else b""
    return [line.split("\t") for line in text.decode(errors="replace").split("\n") if line]


def read_registers(names: list[str]) -> dict[str, int]:
    frame = gdb.newest_frame()
    return {name: int(frame.read_register(name)) % 2**64 for name in names}


def write_registers(values: dict[str, int]) -> None:
    gdb.newest_frame().select()
    run_in_c(lambda: [gdb.parse_and_eval(f"${name} = {value:#x}") for name, value in values.items()])


def user_breakpoints() -> list[Any]:
    """Without watchpoints and catchpoints."""
    return [each for each in gdb.breakpoints() if each.visible and each.location is not None]


class Hook(gdb.Breakpoint):
    """A breakpoint that the user neither sees nor can delete. It stops if `action` returns true."""

    def __init__(self, address: int, action: Callable[[], bool]) -> None:
        run_in_c(lambda: gdb.Breakpoint.__init__(self, f"*{address:#x}", internal=True))
        self.silent = True
        self.action = action

    def stop(self) -> bool:
        return self.action()


class Command(gdb.Command):
    """The docstring of `action` is the help."""

    def __init__(self, name: str, action: Callable[[str], None], prefix: bool = False) -> None:
        self.__doc__ = "\n".join(line.strip() for line in (action.__doc__ or "").strip().split("\n"))
        self.action = action
        super().__init__(name, gdb.COMMAND_USER, gdb.COMPLETE_COMMAND, prefix)

    def invoke(self, argument: str, _from_tty: bool) -> None:
        self.dont_repeat()
        try:
            self.action(argument.strip())
        except gdb.error as error:
            raise gdb.GdbError(str(error)) from None


class Function(gdb.Function):
    """A convenience function. The docstring of `action` is the help."""

    def __init__(self, name: str, action: Callable[..., Any]) -> None:
        self.__doc__ = action.__doc__
        self.action = action
        super().__init__(name)

    def invoke(self, *arguments: gdb.Value) -> Any:
        return self.action(*arguments)
