"""The tasks of nodes that are written in C++. They have no stack while they wait, only their coroutine frames."""

import re
from typing import Any, NamedTuple

import gdb
from piccolo_gdb import read_word, say

# What the compilers add to a frame.
_INTERNAL = re.compile(r"_Coro_|__|Aw\d|[IF]s(?:_|$)|T\d{3}|D\.|(?:class|struct)_|(?:Pointer|Unknown)Type_")


class Task(NamedTuple):
    frame: int
    line: int
    function: str


class Fiber(NamedTuple):
    node: str
    tasks: list[Task]  # the innermost first

    def __str__(self) -> str:
        """Names the innermost task of the user, and the part of Piccolo that it is waiting for."""
        names = [short_name(task.function) for task in self.tasks]
        own = next((depth for depth, name in enumerate(names) if not name.startswith("piccolo::")), len(names) - 1)
        waits = f", in {names[own - 1]}" if own > 0 else ""
        return f"{self.node}: {names[own]} at line {self.tasks[own].line}{waits}"


def short_name(function: str) -> str:
    """Turns `Task<int> {anonymous}::Shard::watch(Env&) [with T = int]` into `Shard::watch`."""
    name = re.sub(r"(?:\{anonymous}|\(anonymous namespace\))::| \[.*", "", function)
    name = re.sub(r"<lambda\(.*|\((?:anonymous class|lambda at).*", "{lambda}", name)
    count = 1
    while count:
        name, count = re.subn(r"<[^<>]*>|\([^()]*\)(?: const)?(?=::)", "", name)
    return name.split("(")[0].split(" ")[-1] or function


def fibers_of(rows: list[list[str]]) -> list[Fiber]:
    fibers = []
    for node, depth, frame, line, function in rows:
        if depth == "0":
            fibers.append(Fiber(node, []))
        fibers[-1].tasks.append(Task(int(frame, 16), int(line), function))
    return fibers


def other_fibers(numbers: list[int]) -> str:
    """The end of a fiber's line, with the numbers of the other fibers that wait at the same place."""
    if not numbers:
        return ""
    return f" (and {len(numbers)} more: {', '.join(map(str, numbers[:5]))}{', ...' if len(numbers) > 5 else ''})"


def _typed_frame(task: Task) -> Any:
    """A frame begins with the address of the function that resumes it, whose debug information has its type. Or None."""
    block: Any = gdb.block_for_pc(read_word(task.frame))
    while block is not None and not block.is_static:
        for symbol in block:
            if symbol.name == "frame_ptr":  # g++
                return gdb.Value(task.frame).cast(symbol.type)
            if symbol.name == "__coro_frame":  # clang++
                return gdb.Value(task.frame).cast(symbol.type.pointer())
        block = block.superblock
    return None


def _show_variable(name: str, value: Any) -> None:
    try:
        text = value.format_string(max_depth=2, max_elements=40, deref_refs=False)
    except gdb.error as error:  # a variable whose lifetime has not begun can have any content
        text = f"<{error}>"
    say(f"        {name} = {text}")


def show_fiber(fiber: Fiber) -> None:
    for number, task in enumerate(fiber.tasks):
        frame = _typed_frame(task)
        gdb.set_convenience_variable(f"task{number}", frame)
        gdb.set_convenience_variable(f"this{number}", None)
        say(f"#{number}  {short_name(task.function)} at line {task.line}")
        if frame is None:
            say("        no variables; compile it with -g")
            continue
        fields = frame.type.target().fields()
        variables = {field.name: frame.dereference()[field] for field in fields if field.name}
        for name, value in variables.items():
            if name == "this":
                gdb.set_convenience_variable(f"this{number}", value)
                _show_variable("*this", value.dereference())
            elif not _INTERNAL.match(name):
                _show_variable(name, value)
