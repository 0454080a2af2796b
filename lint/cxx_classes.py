"""Finds the classes of a C++ file, with their bases, data members and functions. It leaves out what it does not understand."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cache
from typing import NamedTuple

from cxx_conditions import Guard, guards_of
from cxx_source import CLOSER, Source, is_word

_NO_DATA = {"static", "using", "typedef", "friend", "template", "static_assert", "operator"}
_ACCESS = {"public", "protected", "private"}
_TYPE_KEYS = {"struct", "class", "union", "enum"}
_QUALIFIERS = {"const", "volatile", "mutable", "typename"} | _TYPE_KEYS
_BUILT_IN = {"bool", "char", "short", "int", "long", "signed", "unsigned", "float", "double"}
_NO_CALLS = {"alignas", "decltype", "__attribute__"}


class Member(NamedTuple):
    """A data member that can be assigned to."""
    name: str
    words: frozenset[str]  # its name, and any macros around that name
    line: int
    lines: range  # of its whole declaration
    guard: Guard  # within the class


class Function(NamedTuple):
    """A member function."""
    line: int
    guard: Guard  # within the class
    is_plain: bool  # it has no parameters, and is not const
    body: list[str] | None  # its tokens, unless a part of it is elsewhere


@dataclass
class Class:
    """A class or struct."""
    name: str
    bases: list[str]  # an empty name stands for one that is qualified or a template
    words: set[str] = field(default_factory=set)  # of its declarations, outside of all brackets
    members: list[Member] = field(default_factory=list)
    functions: dict[str, list[Function]] = field(default_factory=dict)


def looks_like_macro(word: str) -> bool:
    return bool(re.fullmatch(r"[A-Z_][A-Z\d_]+", word))


def _after(source: Source, index: int) -> int:
    """The index after a token, or after the brackets or template arguments that it opens."""
    if source.at(index) in CLOSER:
        return int(source.after_group(index))
    if source.at(index) == "<" and is_word(source.at(index - 1)) and source.at(index - 1) != "operator":
        depth, here = 0, index
        while source.at(here) not in (";", "}", ""):
            depth += {"<": 1, ">": -1}.get(source.at(here), 0)
            here = source.after_group(here) if source.at(here) in CLOSER else here + 1
            if depth == 0:
                return here
    return index + 1


def _outer_tokens(source: Source, begin: int, end: int) -> Iterator[int]:
    """Skips what is inside of brackets, and all of attributes and template arguments."""
    while begin < end:
        text = source.at(begin)
        is_argument = text == "<" or (text == "(" and source.at(begin - 1) in _NO_CALLS)
        if not is_argument and text not in _NO_CALLS - {"decltype"} and (text, source.at(begin + 1)) != ("[", "["):
            yield begin
        begin = _after(source, begin)


def _is_function(words: list[str]) -> bool:
    return "(" in words and ("operator" in words or "=" not in words[:words.index("(")])


def _declarations(source: Source, body: int) -> Iterator[list[int]]:
    """The outer tokens of each declaration in a class, including its `;` or the `{` of its function body."""
    tokens: list[int] = []
    words: list[str] = []
    for here in _outer_tokens(source, body + 1, source.match[body]):
        text = source.at(here)
        is_label = text == ":" and not _ACCESS.isdisjoint(words[-2:])
        is_initializer = ":" in words and is_word(words[-1])  # of a constructor
        is_complete = text == ";" or (text == "{" and _is_function(words) and not is_initializer)
        tokens.append(here)
        words.append(text)
        if is_complete:
            yield tokens
        if is_complete or is_label:
            tokens, words = [], []
    if tokens:  # a macro without a semicolon
        yield tokens


def _declarators(source: Source, declaration: list[int]) -> Iterator[list[int]]:
    """For each data member that can be assigned to, the tokens that can be its name."""
    words = [source.at(each) for each in declaration]
    if _NO_DATA.intersection(words) or not (is_word(words[0]) or words[0] == "::"):
        return
    has_type, is_complete, is_const = False, False, False
    names: list[int] = []
    signs: list[str] = []
    if "{" in words and _TYPE_KEYS.intersection(words[:2]):  # only what follows the body of a nested type is a member
        has_type, is_const, declaration = True, words[0] == "const", declaration[words.index("{") + 1:]
    for each in declaration:
        text = source.at(each)
        if text in (",", ";"):
            is_fixed = signs[-1] != "*" if signs else is_const
            if names and not is_fixed:
                yield names
            names, signs, is_complete = [], [], False
        elif is_complete or text in ("=", "{", "[", ":"):
            is_complete = True
        elif text in ("*", "&", "&&") or (text == "const" and signs):
            signs.append(text)
        elif text in _QUALIFIERS:
            is_const = is_const or text == "const"
        elif is_word(text):
            if has_type and text not in _BUILT_IN and "::" not in (source.at(each - 1), source.at(each + 1)):
                names.append(each)
            has_type = True


def _body(source: Source, begin: int) -> list[str] | None:
    if source.at(begin) != "{" or begin not in source.match:
        return None
    lines = source.code.split("\n")[source.tokens[begin].line:source.tokens[source.match[begin]].line]
    if any(re.match(r"\s*#\s*include\b", line) for line in lines):
        return None
    return [source.at(each) for each in range(begin, source.match[begin] + 1)]


def _add_declaration(owner: Class, source: Source, declaration: list[int], guards: dict[int, Guard]) -> None:
    words = [source.at(each) for each in declaration]
    owner.words.update(words)
    if _is_function(words):
        for each in declaration:
            if source.at(each + 1) == "(":
                line, after = source.tokens[each].line, source.after_group(each + 1)
                is_plain = after - each == 3 + (source.at(each + 2) == "void") and source.at(after) != "const"
                function = Function(line, guards[line], is_plain, _body(source, declaration[-1]))
                owner.functions.setdefault(source.at(each), []).append(function)
        return
    lines = range(source.tokens[declaration[0]].line, source.tokens[declaration[-1]].line + 1)
    for names in _declarators(source, declaration):
        name = source.tokens[([each for each in names if not looks_like_macro(source.at(each))] or names)[-1]]
        owner.members.append(Member(name.text, frozenset(map(source.at, names)), name.line, lines, guards[name.line]))


def _head(source: Source, key: int) -> tuple[Class, int] | None:
    """The class that this `struct` or `class` defines, still without its members, and the index of its `{`."""
    found, is_in_bases = Class("", []), False
    for here in _outer_tokens(source, key + 1, len(source.tokens)):
        text = source.at(here)
        if text == "{":
            return (found, here) if here in source.match else None
        if text == ":" or (text == "," and is_in_bases):
            is_in_bases = True
            found.bases.append("")
        elif not is_word(text) and text not in ("::", "..."):
            return None
        elif is_in_bases:
            found.bases[-1] = text if source.at(here - 1) != "::" and source.at(here + 1) != "<" else ""
        elif text != "final":
            found.name = text
    return None


@cache
def classes_of(file: Source) -> list[Class]:
    """All classes outside of the lines that are never compiled."""
    guards = guards_of(file.code)
    source = file
    if None in guards:
        source = Source(file.path, "\n".join("" if guard is None else line for guard, line in zip(guards, file.code.split("\n"))))
    classes = []
    for key, token in enumerate(source.tokens):
        head = _head(source, key) if token.text in ("struct", "class") and source.at(key - 1) != "enum" else None
        if head is None:
            continue
        found, body = head
        outside = guards[source.tokens[body].line - 1] or frozenset()
        lines = range(source.tokens[body].line, source.tokens[source.match[body]].line + 1)
        inner = {line: (guards[line - 1] or frozenset()) - outside for line in lines}
        for declaration in _declarations(source, body):
            _add_declaration(found, source, declaration, inner)
        classes.append(found)
    return classes
