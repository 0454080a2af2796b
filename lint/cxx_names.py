"""Finds out which class a name such as `v1::Bank` stands for, with a simplified form of the name lookup of C++.

A *scope* is the qualified name of a namespace or class, as a tuple. Lookup goes from the innermost scope outwards, and follows
aliases, using-directives and base classes. It gives no answer if a name is ambiguous, is a template parameter, or is not declared
in the files that the linter has read.
"""

from collections import defaultdict
from collections.abc import Iterator
from functools import cache
from typing import NamedTuple

from cxx_classes import Class, Function, after, classes_of, compiled, function_at, outer_tokens
from cxx_source import Source, is_word

Scope = tuple[str, ...]

_SPECIFIERS = {"public", "protected", "private", "virtual", "const", "mutable", "typename", "struct", "class"}


class Name(NamedTuple):
    """A use of a name, which can be qualified and can have template arguments. The numbers are indexes of tokens."""
    file: "File"
    begin: int
    end: int
    path: Scope  # without template arguments; the first part of `::a::b` is empty
    arguments: tuple[int, ...]  # where each template argument of the last part begins


class Declaration(NamedTuple):
    """A declaration of a type or a namespace."""
    file: "File"
    position: int  # the index of one of its tokens
    path: Scope  # its fully qualified name
    meaning: Class | Name | None = None  # a class, or the target of an alias
    is_namespace: bool = False


class File:
    """The names that one file declares."""

    def __init__(self, source: Source) -> None:
        self.source = compiled(source)
        self.declarations: list[Declaration] = []
        self.forward_declarations: list[Declaration] = []
        self.directives: list[tuple[Scope, Name]] = []  # each `using namespace`, with the scope that it is in
        self._scopes: dict[int, Scope] = {-1: ()}  # by the index of the opening brace
        self._parameters: list[tuple[range, set[str]]] = []  # of each template: where they apply, and their names
        classes = {each.key: each for each in classes_of(source)}
        readers = {"namespace": self._read_namespace, "using": self._read_using, "typedef": self._read_typedef,
                   "template": self._read_template, "enum": self._read_other_type, "union": self._read_other_type}
        for index, token in enumerate(self.source.tokens):
            if index in classes:
                found = classes[index]
                self._scopes[found.body] = self.scope_at(index) + (found.path or (f"{source.path}:{index}",))
                self.declarations.append(Declaration(self, index, self._scopes[found.body], found))
            elif token.text in ("struct", "class") and self.source.at(index + 2) == ";":
                self.forward_declarations.append(Declaration(self, index, (*self.scope_at(index), self.source.at(index + 1))))
            elif token.text in readers:
                readers[token.text](index)

    def scope_at(self, index: int) -> Scope:
        """The scope around a token. Any other pair of brackets, such as a function's body, gets a name of its own."""
        blocks: Scope = ()
        while (index := self.source.parent[index]) not in self._scopes:
            blocks = (f"{self.source.path}:{index}", *blocks)
        return self._scopes[index] + blocks

    def name_at(self, index: int) -> Name | None:
        """The name that begins at this token, or after the specifiers there."""
        source = self.source
        while source.at(index) in _SPECIFIERS:
            index += 1
        path, here = ([""], index + 1) if source.at(index) == "::" else ([], index)
        while is_word(source.at(here)):
            path.append(source.at(here))
            end = after(source, here + 1) if source.at(here + 1) == "<" else here + 1
            if source.at(end) != "::":
                commas = [each for each in outer_tokens(source, here + 2, end - 1) if source.at(each) == ","]
                arguments = (here + 2, *(each + 1 for each in commas)) if end > here + 3 else ()
                return Name(self, index, end, tuple(path), arguments)
            here = end + 1
        return None

    def is_template_parameter(self, name: Name) -> bool:
        return any(name.begin in where and name.path[0] in names for where, names in self._parameters)

    def _declare(self, index: int, name: str, meaning: Name | None) -> None:
        self.declarations.append(Declaration(self, index, (*self.scope_at(index), name), meaning))

    def _end_of_statement(self, index: int) -> int:
        end = len(self.source.tokens)
        return next((each for each in outer_tokens(self.source, index, end) if self.source.at(each) == ";"), end)

    def _read_namespace(self, index: int) -> None:
        scope, name = self.scope_at(index), self.name_at(index + 1)
        if name is None:
            self._scopes[index + 1] = scope  # the members of an unnamed namespace are visible outside of it
        elif self.source.at(index - 1) == "using":
            self.directives.append((scope, name))
        elif self.source.at(name.end) == "=":
            self._declare(index, name.path[0], self.name_at(name.end + 1))
        elif self.source.at(name.end) == "{":
            self._scopes[name.end] = scope + name.path
            for count in range(1, len(name.path) + 1):
                self.declarations.append(Declaration(self, index, scope + name.path[:count], is_namespace=True))
            if self.source.at(index - 1) == "inline":
                self.directives.append((scope, name))

    def _read_using(self, index: int) -> None:
        name = self.name_at(index + 1)
        if name and self.source.at(name.end) == "=":
            target = self.name_at(name.end + 1)
            self._declare(self._end_of_statement(index) - 1, name.path[0],
                          target if target and self.source.at(target.end) == ";" else None)
        elif name and self.source.at(name.end) == ";":
            self._declare(name.end, name.path[-1], name)

    def _read_typedef(self, index: int) -> None:
        last, target = self._end_of_statement(index) - 1, self.name_at(index + 1)
        self._declare(last, self.source.at(last), target if target and target.end == last else None)

    def _read_template(self, index: int) -> None:
        if self.source.at(index + 1) == "<":
            ends = [each for each in range(index + 2, after(self.source, index + 1)) if self.source.at(each) in (",", "=", ">")]
            self._parameters.append((range(index, self._end_of_statement(index)), {self.source.at(each - 1) for each in ends}))

    def _read_other_type(self, index: int) -> None:
        if name := self.name_at(index + 1):
            self._declare(index, name.path[-1], None)

    def functions_outside(self, function: str) -> Iterator[tuple[Name, Function]]:
        """The definitions of member functions of this name outside of their classes, each with the name of its class."""
        source = self.source
        for brace in self._scopes:
            first = brace + 1
            for here in outer_tokens(source, first, source.match.get(brace, len(source.tokens))):
                is_first_part = is_word(source.at(here)) and source.at(here) not in _SPECIFIERS and source.at(here - 1) != "::"
                name = self.name_at(here) if is_first_part else None
                if source.at(here) in (";", "{"):
                    first = after(source, here)
                elif name and len(name.path) > 1 and name.path[-1] == function and source.at(name.end) == "(":
                    rest = outer_tokens(source, name.end, len(source.tokens))
                    last = next((each for each in rest if source.at(each) in ("{", ";", ",", "=")), -1)
                    if source.at(last) == "{":
                        yield name._replace(path=name.path[:-1]), function_at(source, first, name.end - 1, last, frozenset())


@cache
def file_of(source: Source) -> File:
    return File(source)


class Names:
    """The names that are declared in a file and in its headers."""

    def __init__(self, sources: list[Source]) -> None:
        self._declared: dict[Scope, list[Declaration]] = defaultdict(list)
        self._forward: dict[Scope, Declaration] = {}
        self._directives: dict[Scope, list[Name]] = defaultdict(list)
        self._classes: dict[Class, Declaration] = {}
        self._meanings: dict[Name, Declaration | None] = {}
        for file in map(file_of, sources):
            for each in file.declarations:
                self._declared[each.path].append(each)
                if isinstance(each.meaning, Class):
                    self._classes[each.meaning] = each
            self._forward |= {each.path: each for each in file.forward_declarations}
            for scope, name in file.directives:
                self._directives[scope].append(name)

    def file_of(self, owner: Class) -> File:
        return self._classes[owner].file

    def class_named(self, name: Name | None) -> Class | None:
        found = self.look_up(name) if name else None
        return found.meaning if found and isinstance(found.meaning, Class) else None

    def bases_of(self, owner: Class) -> list[Class]:
        """The direct bases, as far as they are known."""
        return [base for each in owner.bases if (base := self.class_named(self.file_of(owner).name_at(each)))]

    def nested(self, owner: Class, name: str) -> list[Declaration]:
        """The declarations of a type in the class itself."""
        return [each for each in self._declared.get((*self._classes[owner].path, name), [])
                if each.file.source is owner.source and owner.body < each.position < owner.source.match[owner.body]]

    def look_up(self, name: Name) -> Declaration | None:
        """The declaration that a name refers to. For an alias, that of its target, if the target is known."""
        if name not in self._meanings:
            self._meanings[name] = None  # ends a cycle
            self._meanings[name] = None if name.file.is_template_parameter(name) else self._look_up(name)
        return self._meanings[name]

    def _look_up(self, name: Name) -> Declaration | None:
        scope = name.file.scope_at(name.begin) if name.path[0] else ()
        first, *rest = name.path if name.path[0] else name.path[1:]
        outwards = (self._find(scope[:size], first, name, set()) for size in range(len(scope), -1, -1))
        found = self._only(next(filter(None, outwards), []))
        for part in rest:
            found = found and self._only(self._find(found.path, part, name, set()))
        return found

    def _only(self, candidates: list[Declaration]) -> Declaration | None:
        if len({each.path if each.is_namespace else each for each in candidates}) != 1:
            return None
        found = candidates[0]
        return (isinstance(found.meaning, Name) and self.look_up(found.meaning)) or found

    def _find(self, scope: Scope, part: str, use: Name, seen: set[Scope]) -> list[Declaration]:
        """The declarations of one part of a name in a scope, or else in the namespaces that it uses and in its bases."""
        if scope in seen:
            return []
        seen.add(scope)
        path = (*scope, part)
        if path in self._forward:
            return self._declared.get(path) or [self._forward[path]]
        if found := [each for each in self._declared.get(path, []) if each.file is not use.file or each.position < use.begin]:
            return found
        owners = [each.meaning for each in self._declared.get(scope, []) if isinstance(each.meaning, Class)]
        others = [self._classes[base] for owner in owners for base in self.bases_of(owner)]
        used = [each for each in self._directives.get(scope, []) if each.file is not use.file or each.begin < use.begin]
        others += filter(None, map(self.look_up, used))
        return [each for other in others for each in self._find(other.path, part, use, seen)]
