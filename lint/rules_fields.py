"""Finds data members that `fields()` leaves out. They are neither sent nor stored, so their values are lost.

A finding fails the build, so this rule only reports what is wrong with every setting of the macros. It leaves a class alone if
it cannot see all that its `fields()` ties.
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

from cxx_classes import Class, Function, Member, classes_of, looks_like_macro
from cxx_conditions import is_certain
from cxx_source import Source, is_word

RULE = "fields-missing"

_DEFINITION = re.compile(r"^[ \t]*#[ \t]*define\s+(\w+)", re.MULTILINE)
_TIES = {"tie", "forward_as_tuple", "fields"}
# Other classes can have a base with `fields()` without being encoded themselves.
_SIGNS_OF_ENCODING = {"Commands", "Queries", "Reply", "apply", "upgrade", "since", "version"}


class Finding(NamedTuple):
    """A member that is left out."""
    line: int
    lines: range  # a NOLINT comment on any of these applies
    message: str


class _Classes:
    """The classes and macros of a file and of its own headers."""

    def __init__(self, sources: list[Source]) -> None:
        self._all = [each for source in sources for each in classes_of(source)]
        self._macros = {name for source in sources for name in _DEFINITION.findall(source.code)}

    def family(self, owner: Class) -> list[Class]:
        """The class, followed by its direct and indirect bases, as far as their names are unambiguous."""
        found = [owner]
        for each in found:
            for base in filter(None, each.bases):
                named = [other for other in self._all if other.name == base]
                if len(named) == 1 and not any(named[0] is known for known in found):
                    found += named
        return found

    def is_macro(self, word: str) -> bool:
        return word in self._macros or looks_like_macro(word)

    def tied_by(self, owner: Class) -> set[str] | None:
        """The words in its `fields()` and in the functions that this calls, or None if it may tie other members too."""
        family = self.family(owner)
        members = {member.name for each in family for member in each.members}
        left: list[Function] = next((each.functions["fields"][:] for each in family if "fields" in each.functions), [])
        if not any(function.is_plain for function in left):
            return None
        words: set[str] = set()
        while left:
            body = left.pop().body
            if body is None:
                return None
            for word in _words_in(body, {each.name for each in family[1:]} | set(owner.bases)) - words:
                if word == "this" or (word not in members and self.is_macro(word)):
                    return None
                words.add(word)
                left += [function for each in family for function in each.functions.get(word, [])]
        return words if words & _TIES else None


def _words_in(body: list[str], bases: set[str]) -> set[str]:
    """The words that can name a member of the class itself. `this` is among them if the whole object is passed on."""
    words = set()
    for index, text in enumerate(body):
        if text == "this" and index >= 5 and body[index - 5] in bases and body[index - 4:index] == ["&", ">", "(", "*"]:
            words.add("fields")  # a base that is tied as a whole is encoded by its own function
        elif is_word(text) and body[index - 1] != "." and (text, body[index + 1]) != ("this", "->"):
            words.add(text)
    return words


def _message(member: str, fix: str) -> str:
    return (f"fields() leaves out {member}, so it is neither sent nor stored: {fix}."
            f" If it is a cache that may be lost, mark it with // NOLINT({RULE})")


def _advice(member: Member, has_own_fields: bool) -> str:
    fix = "add it at the end of std::tie"
    if not has_own_fields:
        fix = "give this struct its own fields(), with the members of its base first"
    if member.name in ("version", "since"):
        fix = f"declare it as `static constexpr int {member.name}` if it is meant for the replication library, or else {fix}"
    return _message(f"`{member.name}`", fix)


def _check_class(owner: Class, classes: _Classes) -> Iterator[Finding]:
    family = classes.family(owner)
    tied = classes.tied_by(owner)
    # A state machine with slices only needs `fields()` for the members of its earlier versions.
    if tied is None or all(any(name in each.functions for each in family) for name in ("snapshot", "restore")):
        return
    own = [function for function in owner.functions.get("fields", []) if function.is_plain]
    may_hide_fields = "fields" in owner.words or any(map(classes.is_macro, owner.words)) or len(owner.bases) != 1
    if not own and (may_hide_fields or not owner.words & _SIGNS_OF_ENCODING):
        return
    builds = [function.guard for function in own] or [frozenset()]
    for member in owner.members:
        guards = [each.guard for each in owner.members if each.name == member.name]
        if not member.words & tied and any(is_certain(guards, build) for build in builds):
            yield Finding(member.line, member.lines, _advice(member, bool(own)))
    for base in (each for each in family[1:] if own and each.name in owner.bases):
        lost = (classes.tied_by(base) or set()) - tied
        for member in (member for each in classes.family(base) for member in each.members):
            if member.name in lost and not member.guard:
                message = _message(f"`{member.name}` of the base `{base.name}`", "add it to std::tie")
                yield Finding(own[0].line, range(own[0].line, own[0].line + 1), message)


def check(source: Source, headers: list[Source]) -> list[Finding]:
    """headers: the project's own headers that this file includes."""
    classes = _Classes([source, *(each for each in headers if each is not source)])
    findings = [finding for owner in classes_of(source) for finding in _check_class(owner, classes)]
    return sorted(findings, key=lambda each: each.line)
