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
    start: int  # the index of the first token of its declaration
    is_bit_field: bool


class Function(NamedTuple):
    """A member function."""
    line: int
    guard: Guard  # within the class
    is_plain: bool  # it takes no arguments, and is not const
    head: list[str]  # its tokens before the body
    body: list[str] | None  # its tokens, unless a part of it is elsewhere. The object is always spelled `this`.


@dataclass(eq=False)
class Class:
    """A class or struct. The numbers are indexes of tokens in its source."""
    source: Source
    key: int  # the keyword `class` or `struct`
    body: int = 0  # the opening brace
    path: tuple[str, ...] = ()  # the parts of its name, as in `struct Outer::Inner {`
    bases: list[int] = field(default_factory=list)  # where each one begins
    words: set[str] = field(default_factory=set)  # of its declarations, outside of all brackets
    members: list[Member] = field(default_factory=list)
    statics: set[str] = field(default_factory=set)  # the words that declare its static data members, without their values
    references: set[str] = field(default_factory=set)  # the data members that are references or contain some
    functions: dict[str, list[Function]] = field(default_factory=dict)


def looks_like_macro(word: str) -> bool:
    return bool(re.fullmatch(r"[A-Z_][A-Z\d_]+", word))


def after(source: Source, index: int) -> int:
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


def outer_tokens(source: Source, begin: int, end: int) -> Iterator[int]:
    """Skips what is inside of brackets, and all of attributes and template arguments."""
    while begin < end:
        text = source.at(begin)
        is_argument = text == "<" or (text == "(" and source.at(begin - 1) in _NO_CALLS)
        if not is_argument and text not in _NO_CALLS - {"decltype"} and (text, source.at(begin + 1)) != ("[", "["):
            yield begin
        begin = after(source, begin)


def _is_function(words: list[str]) -> bool:
    return "(" in words and ("operator" in words or "=" not in words[:words.index("(")])


def _declarations(source: Source, body: int) -> Iterator[list[int]]:
    """The outer tokens of each declaration in a class, including its `;` or the `{` of its function body."""
    tokens: list[int] = []
    words: list[str] = []
    for here in outer_tokens(source, body + 1, source.match[body]):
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


def _with_this(body: list[str], name: str) -> list[str]:
    """Writes `this->a` for `(*this).a`, and for `self.a` if `self` is the name of the explicit object parameter."""
    text = " ".join(body).replace("( * this ) . ", "this -> ")
    if name:
        text = re.sub(rf"\b{name}\b", "this", re.sub(rf"\b{name} \. (?=\w)", "this -> ", text))
    return text.split()


def _body(source: Source, begin: int) -> list[str] | None:
    if source.at(begin) != "{" or begin not in source.match:
        return None
    lines = source.code.split("\n")[source.tokens[begin].line:source.tokens[source.match[begin]].line]
    if any(re.match(r"\s*#\s*include\b", line) for line in lines):
        return None
    return [source.at(each) for each in range(begin, source.match[begin] + 1)]


def function_at(source: Source, first: int, name: int, last: int, guard: Guard) -> Function:
    """Reads a function, given the indexes of its first token, of its name, and of the `;` or `{` that ends its head."""
    end = source.after_group(name + 1)
    parameters = [source.at(each) for each in outer_tokens(source, name + 2, end - 1)]
    has_object = parameters[:1] == ["this"]
    is_plain = parameters in ([], ["void"]) and source.at(end) != "const"
    if has_object and "," not in parameters:
        is_plain = "const" not in parameters and not {"&", "&&"}.isdisjoint(parameters)
    object_name = parameters[[*parameters, ","].index(",") - 1] if has_object else ""
    body = _body(source, last)
    return Function(source.tokens[name].line, guard, is_plain, [source.at(each) for each in range(first, last)],
                    body and _with_this(body, object_name if is_word(object_name) else ""))


def _add_declaration(owner: Class, source: Source, declaration: list[int], guards: dict[int, Guard]) -> None:
    words = [source.at(each) for each in declaration]
    owner.words.update(words)
    if _is_function(words):
        for each in declaration:
            if source.at(each + 1) == "(":
                function = function_at(source, declaration[0], each, declaration[-1], guards[source.tokens[each].line])
                owner.functions.setdefault(source.at(each), []).append(function)
        return
    type_end = next((each for each in declaration if source.at(each) in ("=", "{")), declaration[-1])
    if "static" in words:
        owner.statics.update(source.at(each) for each in declaration if each <= type_end)
    if _NO_DATA.isdisjoint(words) and any(source.at(each) in ("&", "reference_wrapper")
                                          for each in range(declaration[0], type_end)):
        owner.references.add(source.at(type_end - 1))
    lines = range(source.tokens[declaration[0]].line, source.tokens[declaration[-1]].line + 1)
    for names in _declarators(source, declaration):
        index = ([each for each in names if not looks_like_macro(source.at(each))] or names)[-1]
        name = source.tokens[index]
        owner.members.append(Member(name.text, frozenset(map(source.at, names)), name.line, lines, guards[name.line],
                                    declaration[0], source.at(index + 1) == ":"))


def _head(source: Source, key: int) -> Class | None:
    """The class that this `struct` or `class` defines, still without its members."""
    found = Class(source, key)
    for here in outer_tokens(source, key + 1, len(source.tokens)):
        text = source.at(here)
        if text == "{":
            found.body = here
            return found if here in source.match else None
        if text == ":" or (text == "," and found.bases):
            found.bases.append(here + 1)
        elif not is_word(text) and text not in ("::", "..."):
            return None
        elif is_word(text) and text != "final" and not found.bases:
            found.path = (*found.path, text) if source.at(here - 1) == "::" else (text,)
    return None


@cache
def compiled(file: Source) -> Source:
    """The file without the lines that are never compiled."""
    guards = guards_of(file.code)
    if None not in guards:
        return file
    return Source(file.path, "\n".join("" if guard is None else line for guard, line in zip(guards, file.code.split("\n"))))


@cache
def classes_of(file: Source) -> list[Class]:
    """All classes outside of the lines that are never compiled."""
    guards, source = guards_of(file.code), compiled(file)
    classes = []
    for key, token in enumerate(source.tokens):
        found = _head(source, key) if token.text in ("struct", "class") and source.at(key - 1) != "enum" else None
        if found is None:
            continue
        body = found.body
        outside = guards[source.tokens[body].line - 1] or frozenset()
        lines = range(source.tokens[body].line, source.tokens[source.match[body]].line + 1)
        inner = {line: (guards[line - 1] or frozenset()) - outside for line in lines}
        for declaration in _declarations(source, body):
            _add_declaration(found, source, declaration, inner)
        classes.append(found)
    return classes
