"""Reads the body of a `fields()` function, or of a function that it calls, to see which members it ties."""

import re
from typing import NamedTuple

from cxx_classes import Function
from cxx_source import CLOSER, is_word

_TIES = {"tie", "forward_as_tuple"}
_CHECK = re.compile(r"(?:\w+_)?assert|(?:\w+_)?(?:D?CHECK|ASSERT|VERIFY)(?:_(?:EQ|NE|LT|LE|GT|GE|MSG))?")


class Ties(NamedTuple):
    """What one function mentions."""
    words: set[str]  # all that can name a member of the class. `this` is among them if the whole object is passed on.
    whole: set[str]  # those that are an element of a tuple by themselves, unlike `a` in `std::tie(a.b)`
    calls: set[str]  # the functions that it calls as `this->f()`
    has_tuple: bool  # it builds a tuple of references, or gets one from another `fields()`


def _closing(tokens: list[str], index: int) -> int:
    """The index of the partner of an opening bracket, which can be `<`."""
    steps, depth = {tokens[index]: 1, CLOSER.get(tokens[index], ">"): -1}, 0
    for here in range(index, len(tokens)):
        depth += steps.get(tokens[here], 0)
        if depth == 0:
            return here
    return len(tokens) - 1


def _without_assertions(body: list[str]) -> list[str]:
    """An assertion ties nothing, whichever members and macros it mentions."""
    for index in range(len(body) - 2, 0, -1):
        if _CHECK.fullmatch(body[index]) and body[index - 1] in ("{", "}", ";", ")", "else") and body[index + 1] == "(":
            body = body[:index] + body[_closing(body, index + 1) + 1:]
    return body


def _ends_of_reference_tuples(tokens: list[str]) -> set[int]:
    """The index of the `>` of each type such as `std::tuple<int&>`."""
    ends = {index: _closing(tokens, index + 1) for index in range(len(tokens) - 1) if tokens[index:index + 2] == ["tuple", "<"]}
    return {end for index, end in ends.items() if tokens[end - 1] == "&" and "const" not in tokens[index:end]}


def _element_lists(head: list[str], body: list[str]) -> list[int]:
    """The index of each bracket that encloses the elements of a tuple of references."""
    before = _ends_of_reference_tuples(body) | {index for index, text in enumerate(body) if text in _TIES}
    if "make_tuple" in body:
        before |= {index for index, text in enumerate(body) if text == "ref"}
    if _ends_of_reference_tuples(head):
        before |= {index for index in range(len(body) - 1) if body[index:index + 2] == ["return", "{"]}
    return [index for index, text in enumerate(body) if index - 1 in before and text in ("(", "{")]


def _whole_elements(body: list[str], bracket: int) -> set[str]:
    elements: list[list[str]] = [[]]
    here, end = bracket + 1, _closing(body, bracket)
    while here < end:
        if body[here] == ",":
            elements.append([])
        elif body[here] not in ("this", "->") or elements[-1]:
            elements[-1].append(body[here])
        here = (_closing(body, here) if body[here] in (*CLOSER, "<") else here) + 1
    return {each[0] for each in elements if len(each) == 1}


def ties_of(function: Function, bases: set[str]) -> Ties | None:
    """Returns None if the body is not known. bases: the unqualified names of the base classes."""
    if function.body is None:
        return None
    body = _without_assertions(function.body)
    words, calls = set(), set()
    for index, text in enumerate(body):
        if text == "this" and index >= 5 and body[index - 5] in bases and body[index - 4:index] == ["&", ">", "(", "*"]:
            words.add("fields")  # a base that is tied as a whole is encoded by its own function
        elif is_word(text) and body[index - 1] != "." and (text, body[index + 1]) != ("this", "->"):
            words.add(text)
            if body[index - 2:index] == ["this", "->"] and (body[index + 1] in ("(", "<") or text == "template"):
                calls.add(text)
        elif body[index:index + 3] == ["this", "->", "*"]:
            words.add("this")
    lists = _element_lists(function.head, body)
    whole = {word for bracket in lists for word in _whole_elements(body, bracket)}
    return Ties(words, whole, calls, bool(lists) or "fields" in words or not _TIES.isdisjoint(words))
