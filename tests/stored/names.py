"""names.py COMMIT INCLUDE_DIRECTORY: writes COMMIT/names.txt and signatures.txt from the installed headers of that commit."""

import re
import sys
from collections import defaultdict
from itertools import filterfalse
from pathlib import Path
from typing import Container, Iterator

from clang.cindex import Cursor, CursorKind, Diagnostic, Index, TranslationUnit, conf

from signatures import defaults, overloads, variants

HERE = Path(__file__).resolve().parent
_INCLUDE = re.compile(r'(?m)^# *include ["<](piccolo/.*?)[">]')
# For each file: the qualified names that it declares, and the files of Piccolo that it includes.
# It also has signatures, as `NAME: TEXT`. Only those contain a space.
Contents = dict[str, set[str]]


def _names(cursor: Cursor, scope: str) -> Iterator[tuple[Cursor, str]]:
    """What a declaration adds to namespaces. Members of classes cannot collide with the names of a user."""
    if cursor.kind in (CursorKind.NAMESPACE, CursorKind.LINKAGE_SPEC):
        is_transparent = not cursor.spelling or conf.lib.clang_Cursor_isInlineNamespace(cursor)
        for child in cursor.get_children():
            yield from _names(child, scope if is_transparent else f"{scope}{cursor.spelling}::")
    elif cursor.kind == CursorKind.USING_DIRECTIVE:
        yield cursor, f"{scope}using({list(cursor.get_children())[-1].spelling})"
    elif cursor.kind.is_declaration() and cursor.semantic_parent.canonical == cursor.lexical_parent.canonical:
        if cursor.spelling.isidentifier():
            yield cursor, scope + cursor.spelling
        if cursor.kind == CursorKind.ENUM_DECL and not cursor.is_scoped_enum():
            yield from ((cursor, scope + each.spelling) for each in cursor.get_children() if each.kind.is_declaration())


def _signatures(cursor: Cursor, name: str) -> Iterator[str]:
    yield from (f"{name}: {text}" for text in overloads(cursor))
    yield from (f"{member}: {text}" for member, text in variants(cursor, name))
    yield from (f"{member} (default): {text}" for member, text in defaults(cursor, name))


def _is_signature(word: str) -> bool:
    return " " in word


def parse(headers: list[str], directories: list[Path]) -> Contents:
    source = "".join(f'#include "{header}"\n' for header in headers)
    unit = Index.create().parse("all.cpp", ["-std=c++23", "-w", *(f"-I{each}" for each in directories)], [("all.cpp", source)],
                                TranslationUnit.PARSE_SKIP_FUNCTION_BODIES)
    if errors := [str(each) for each in unit.diagnostics if each.severity >= Diagnostic.Error]:
        raise ValueError("\n".join(errors))
    paths = {Path(each.include.name) for each in unit.get_includes()}
    own = {str(path): str(path.relative_to(each)) for path in paths for each in directories if path.is_relative_to(each)}
    contents = {name: set(_INCLUDE.findall(Path(path).read_text())) for path, name in own.items()}
    for outermost in unit.cursor.get_children():
        if str(outermost.location.file) in own:
            for cursor, name in _names(outermost, "::"):
                if re.fullmatch(r"(::piccolo.*)?::[^:]+", name) and "::detail::" not in name:
                    contents[own[str(cursor.location.file)]].update([name], _signatures(cursor, name))
    return contents


def _visible(header: str, contents: Contents) -> set[str]:
    seen, pending = set(), {header}
    while pending:
        seen |= pending
        pending = {word for each in pending for word in contents.get(each, ())} - seen
    return {word for word in seen if word.startswith("::")}


def new_names(then: Contents, now: Contents, frozen: Container[str]) -> dict[str, list[str]]:
    """Each name of a released namespace that is new to one of the `frozen` headers, with these headers."""
    namespaces = {""} | {name.rpartition("::")[0] for names in then.values() for name in names}
    found = defaultdict(list)
    for header in sorted(each for each in then if each in frozen):
        for name in _visible(header, now) - _visible(header, then):
            if not _is_signature(name) and name.rpartition("::")[0] in namespaces:
                found[name].append(header)
    return dict(found)


def _released(then: Contents) -> set[str]:
    """What the headers declared. Users must not include the headers of `detail`."""
    return {word for header, words in then.items() if "/detail/" not in header for word in words if word.startswith("::")}


def _lost(then: Contents, now: Contents) -> list[str]:
    """What a released header declared, and no header declares any more."""
    return sorted(_released(then).difference(*now.values()))


def lost_names(then: Contents, now: Contents) -> list[str]:
    return [word for word in _lost(then, now) if not _is_signature(word)]


def names_lost_by(header: str, then: Contents, now: Contents) -> list[str]:
    """The released names that a program no longer gets by including this header."""
    return sorted(filterfalse(_is_signature, (_visible(header, then) & _released(then)) - _visible(header, now)))


def changed_signatures(then: Contents, now: Contents) -> set[str]:
    """`- SIGNATURE` for each one that is lost, and `+ SIGNATURE` for each that a released header adds to one of its names."""
    changes = {f"- {word}" for word in _lost(then, now) if _is_signature(word)}
    for header in then:
        released = _visible(header, then)
        names = {word.partition(": ")[0] for word in released}
        added = filter(_is_signature, _visible(header, now) - released)
        changes.update(f"+ {word}" for word in added if word.partition(": ")[0] in names)
    return changes


def released_headers(directory: Path) -> list[str]:
    """Without the adapters, each of which needs its test framework."""
    return [header for header in (directory / "headers.txt").read_text().split() if "/adapters/" not in header]


def read(path: Path) -> Contents:
    return {file: set(words) for file, *words in map(str.split, path.read_text().splitlines())}


def read_with_signatures(directory: Path) -> Contents:
    contents = read(directory / "names.txt")
    for line in (directory / "signatures.txt").read_text().splitlines():
        file, _, signature = line.partition(" ")
        contents[file].add(signature)
    return contents


def main(commit: str, directory: str) -> None:
    contents = parse(released_headers(HERE / commit), [Path(directory).resolve()])
    lines = [" ".join([file, *sorted(filterfalse(_is_signature, contents[file]))]) + "\n" for file in sorted(contents)]
    (HERE / commit / "names.txt").write_text("".join(lines))
    lines = [f"{file} {word}\n" for file in sorted(contents) for word in sorted(filter(_is_signature, contents[file]))]
    (HERE / commit / "signatures.txt").write_text("".join(lines))


if __name__ == "__main__":
    main(*sys.argv[1:])
