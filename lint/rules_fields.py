"""Finds data members that `fields()` leaves out. They are neither sent nor stored, so their values are lost.

A finding fails the build, so this rule only reports what is wrong with every setting of the macros. It leaves a class alone if
it cannot see all that its `fields()` ties. A class that only inherits `fields()` may never be encoded, so the rule only checks it
if some file shows that it is a request, a reply, a state machine, or a part of something else that is encoded.
"""

import re
from collections.abc import Iterator
from typing import NamedTuple

from cxx_classes import Class, Function, Member, classes_of, looks_like_macro
from cxx_conditions import is_certain
from cxx_names import Name, Names, file_of
from cxx_source import Source
from cxx_ties import Ties, ties_of

RULE = "fields-missing"

_DEFINITION = re.compile(r"^[ \t]*#[ \t]*define\s+(\w+)", re.MULTILINE)
_MESSAGE_TYPES = ("Commands", "Queries", "Reply", "ClientMessage", "ServerMessage")
_MACHINE_RUNNERS = {"run_main", "world", "upgrade_world", "Member", "SimulatedGroup"}
# These templates encode their arguments. Any other one may use an argument only as a tag, as in `Id<Account>`.
_CONTAINERS = {"array", "deque", "expected", "flat_map", "flat_multimap", "flat_multiset", "flat_set", "inplace_vector", "list",
               "map", "multimap", "multiset", "optional", "pair", "priority_queue", "queue", "set", "stack", "tuple",
               "unique_ptr", "unordered_map", "unordered_multimap", "unordered_multiset", "unordered_set", "variant", "vector"}


class Finding(NamedTuple):
    """A member that is left out."""
    line: int
    lines: range  # a NOLINT comment on any of these applies
    message: str


class _Classes:
    """The classes and macros of a file and of its own headers."""

    def __init__(self, sources: list[Source]) -> None:
        self.names = Names(sources)
        self._macros = {name for source in sources for name in _DEFINITION.findall(source.code)}

    def family(self, owner: Class) -> list[Class]:
        """The class, followed by its direct and indirect bases, as far as they are known."""
        found = [owner]
        for each in found:
            found += [base for base in self.names.bases_of(each) if base not in found]
        return found

    def is_macro(self, word: str) -> bool:
        return word in self._macros or looks_like_macro(word)

    def has_type(self, owner: Class, name: str) -> bool:
        return any(self.names.nested(each, name) for each in self.family(owner))

    def is_machine(self, owner: Class) -> bool:
        return self.has_type(owner, "Commands")

    def is_sliced(self, owner: Class) -> bool:
        """A state machine with slices only needs `fields()` for the members of its earlier versions."""
        return all(any(name in each.functions for each in self.family(owner)) for name in ("snapshot", "restore"))

    def only_inherits_fields(self, owner: Class) -> bool:
        return len(owner.bases) == 1 and "fields" not in owner.words and not any(map(self.is_macro, owner.words))

    def _functions(self, owner: Class, name: str) -> list[Function]:
        """The overloads of a member function. Definitions later in the file replace the declarations, if all are there."""
        inside = owner.functions.get(name, [])
        declared = sum(each.body is None for each in inside)
        candidates = self.names.file_of(owner).functions_outside(name) if declared else ()
        outside = [function for of, function in candidates if self.names.class_named(of) is owner]
        return inside if len(outside) < declared else [each for each in inside if each.body is not None] + outside

    def tied_by(self, owner: Class) -> Ties | None:
        """What its `fields()` and the functions that this calls mention, or None if it may tie other members too."""
        family = self.family(owner)
        members = {member.name for each in family for member in each.members}
        definer = next((each for each in family if "fields" in each.functions), None)
        if definer is None or not any(function.is_plain for function in definer.functions["fields"]):
            return None
        left, total = self._functions(definer, "fields"), Ties(set(), set(), set(), False)
        while left:
            ties = ties_of(left.pop(), {each.path[-1] for each in family[1:] if each.path} | self._base_names(owner))
            if ties is None or not all(any(call in each.functions for each in family) for call in ties.calls):
                return None
            for word in ties.words - total.words:
                is_reference = any(word in each.references for each in family)
                if word == "this" or is_reference or (word not in members and self.is_macro(word)):
                    return None
                left += [function for each in family for function in self._functions(each, word)]
            total = Ties(total.words | ties.words, total.whole | ties.whole, set(), total.has_tuple or ties.has_tuple)
        return total if total.has_tuple else None

    def _base_names(self, owner: Class) -> set[str]:
        return {name.path[-1] for each in owner.bases if (name := self.names.file_of(owner).name_at(each))}

    def encoded_with(self, name: Name | None, depth: int = 0) -> Iterator[Class]:
        """The classes that a value of this type consists of, such as `Account` for `std::map<int, Account>`."""
        if name is None or name.file.source.at(name.end) in ("*", "&", "(") or depth > 20:
            return
        found = self.names.look_up(name)
        if found and isinstance(found.meaning, Class):
            yield found.meaning
        elif found and isinstance(found.meaning, Name):
            yield from self.encoded_with(found.meaning, depth + 1)
        elif not found and name.path[:-1] in ((), ("std",), ("", "std")) and name.path[-1] in _CONTAINERS:
            for argument in name.arguments:
                yield from self.encoded_with(name.file.name_at(argument), depth + 1)


def _named_for_encoding(source: Source, classes: _Classes, has_codec: bool) -> Iterator[Class]:
    """The classes that this file defines or uses in a way that only makes sense if they are encoded."""
    for owner in classes_of(source):
        if not classes.is_machine(owner) and not any("fields" in each.functions for each in classes.family(owner)):
            continue
        types = [each for name in _MESSAGE_TYPES for each in classes.names.nested(owner, name)]
        has_version = not owner.statics.isdisjoint(("version", "since"))
        extends_machine = not owner.words.isdisjoint(("apply", "upgrade")) and classes.is_machine(owner)
        is_new_request = "name" in owner.statics and classes.has_type(owner, "Reply")
        if types or has_version or extends_machine or is_new_request or "fields" in owner.functions:
            yield owner
        for each in () if has_codec else types:
            if isinstance(each.meaning, Class):
                yield each.meaning
            else:
                yield from classes.encoded_with(each.meaning)
    file = file_of(source)
    for index, token in enumerate(file.source.tokens):
        runner = file.name_at(index) if token.text in _MACHINE_RUNNERS else None
        for argument in runner.arguments if runner else ():
            machine = classes.names.class_named(file.name_at(argument))
            if machine and classes.is_machine(machine):
                yield machine


def _encoded_parts(owner: Class, classes: _Classes) -> Iterator[Class]:
    """The classes that are encoded whenever this one is."""
    tied = classes.tied_by(owner)
    if tied is None or classes.is_sliced(owner):
        return
    if classes.only_inherits_fields(owner):
        yield from classes.names.bases_of(owner)
    members = [(each, member) for each in classes.family(owner) for member in each.members if member.name in tied.whole]
    for each, member in members:
        if not member.guard and sum(other.name == member.name for _, other in members) == 1:
            yield from classes.encoded_with(classes.names.file_of(each).name_at(member.start))


def _encoded(files: dict[Source, _Classes]) -> set[Class]:
    # A specialisation of rpc::Codec encodes a message without its `fields()`.
    has_codec = any(each.path[-1:] == ("Codec",) for source in files for each in classes_of(source))
    found: set[Class] = set()
    for source, classes in files.items():
        left = list(_named_for_encoding(source, classes, has_codec))
        while left:
            if (owner := left.pop()) not in found:
                found.add(owner)
                left += _encoded_parts(owner, classes)
    return found


def _message(member: str, fix: str) -> str:
    return (f"fields() leaves out {member}, so it is neither sent nor stored: {fix}."
            f" If it is a cache that may be lost, mark it with // NOLINT({RULE})")


def _advice(member: Member, has_own_fields: bool) -> str:
    fix = "add it at the end of std::tie"
    if not has_own_fields:
        fix = "give this struct its own fields(), with the members of its base first"
    if member.is_bit_field:
        fix = f"remove its width, because a bit-field cannot be tied, and {fix}"
    if member.name in ("version", "since"):
        fix = f"declare it as `static constexpr int {member.name}` if it is meant for the replication library, or else {fix}"
    return _message(f"`{member.name}`", fix)


def _check_class(owner: Class, classes: _Classes) -> Iterator[Finding]:
    tied = classes.tied_by(owner)
    own = [function for function in owner.functions.get("fields", []) if function.is_plain]
    if tied is None or classes.is_sliced(owner) or not (own or classes.only_inherits_fields(owner)):
        return
    builds = [function.guard for function in own] or [frozenset()]
    for member in owner.members:
        guards = [each.guard for each in owner.members if each.name == member.name]
        if not member.words & tied.words and any(is_certain(guards, build) for build in builds):
            yield Finding(member.line, member.lines, _advice(member, bool(own)))
    for base in classes.names.bases_of(owner) if own else ():
        tied_by_base = classes.tied_by(base)
        lost = tied_by_base.words - tied.words if tied_by_base else set()
        for member in (member for each in classes.family(base) for member in each.members):
            if member.name in lost and not member.guard:
                message = _message(f"`{member.name}` of the base `{base.path[-1]}`", "add it to std::tie")
                yield Finding(own[0].line, range(own[0].line, own[0].line + 1), message)


def _with_headers(source: Source, headers: dict[Source, list[Source]]) -> list[Source]:
    found = [source]
    for each in found:
        found += [header for header in headers[each] if header not in found]
    return found


def check(headers: dict[Source, list[Source]]) -> dict[Source, list[Finding]]:
    """The findings in each file. headers: for each file, the project's own headers that it includes directly."""
    if not any("fields" in source.code for source in headers):
        return {}
    files = {source: _Classes(_with_headers(source, headers)) for source in headers}
    encoded = _encoded(files)
    return {source: sorted((finding for owner in classes_of(source) if owner in encoded
                            for finding in _check_class(owner, classes)), key=lambda each: each.line)
            for source, classes in files.items()}
