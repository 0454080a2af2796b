"""Finds out under which `#if` conditions each line of a C++ file is compiled.

The linter does not know the macros of the build. So it treats the text of a condition as a variable that can be true or false,
and only evaluates numbers and the macros that the file itself has defined. A *guard* is the set of such variables, with their
values, that a line needs.
"""

import re
from collections.abc import Iterable

Guard = frozenset[tuple[str, bool]]

_DIRECTIVE = re.compile(r"^[ \t]*#[ \t]*(\w+)((?:\\\n|[^\n])*)", re.MULTILINE)
_NEVER = ("1", False)


def _variable(keyword: str, text: str) -> tuple[str, bool]:
    """A condition in a form that is the same for `#ifndef X` and `#if !defined(X)`."""
    if keyword.endswith("def"):
        return f"defined {text}", not keyword.endswith("ndef")
    text = re.sub(r"\bdefined\s*\(\s*(\w+)\s*\)", r"defined \1", text)
    single = re.fullmatch(r"(!?)\s*((?:defined )?\w+)", text)
    return (single[2], not single[1]) if single else (text, True)


def _requiring(guard: Guard, name: str, value: bool, macros: dict[str, tuple[str, Guard]]) -> Guard:
    text, where = macros.get(name.removeprefix("defined "), (name, guard))
    if where <= guard:
        text = "1" if name.startswith("defined ") and text != name else text
        if text in ("0", "1", "false", "true"):
            return guard if (text in ("1", "true")) == value else guard | {_NEVER}
    return guard | {(name, value)}


def guards_of(code: str) -> list[Guard | None]:
    """The guard of each line of code without comments, or None if the line is never compiled. Index 0 is line 1."""
    guards: list[Guard] = []
    guard: Guard = frozenset()
    macros: dict[str, tuple[str, Guard]] = {}  # the text of each one, and the guard of its definition
    open_ifs: list[tuple[Guard, Guard]] = []  # the guard outside of each one, and that of its `#else`
    for found in _DIRECTIVE.finditer(code):
        guards += [guard] * (code.count("\n", 0, found.end()) + 1 - len(guards))
        keyword, text = found[1], " ".join(found[2].replace("\\\n", " ").split())
        if keyword.startswith("if"):
            open_ifs.append((guard, guard))
        if keyword.startswith(("if", "elif")) and open_ifs:
            outside, otherwise = open_ifs[-1]
            name, value = _variable(keyword, text)
            guard = _requiring(otherwise, name, value, macros)
            open_ifs[-1] = outside, _requiring(otherwise, name, not value, macros)
        elif keyword == "else" and open_ifs:
            guard = open_ifs[-1][1]
        elif keyword == "endif" and open_ifs:
            guard = open_ifs.pop()[0]
        elif keyword == "define" and _NEVER not in guard:
            name, _, replacement = text.partition(" ")
            macros[name] = replacement, guard
        elif keyword == "undef":
            macros.pop(text, None)
    guards += [guard] * (code.count("\n") + 1 - len(guards))
    return [None if _NEVER in each else each for each in guards]


def is_certain(alternatives: Iterable[Guard], known: Guard) -> bool:
    """Whether at least one of these guards is met in every build that meets the known one."""
    left = [each - known for each in alternatives if not any((name, not value) in known for name, value in each)]
    if not left or not all(left):
        return bool(left)
    name, _ = min(left[0])
    return all(is_certain(left, known | {(name, value)}) for value in (True, False))
