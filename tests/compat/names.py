"""names.py COMMIT INCLUDE_DIRECTORY: writes COMMIT/names.txt, with the names in the installed headers of that commit."""

import re
import sys
from collections import defaultdict
from pathlib import Path
from typing import Iterator

from clang.cindex import Cursor, CursorKind, Diagnostic, Index, TranslationUnit, conf

HERE = Path(__file__).resolve().parent
_INCLUDE = re.compile(r'(?m)^# *include ["<](piccolo/.*?)[">]')
# For each file: the qualified names that it declares, and the files of Piccolo that it includes.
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
                    contents[own[str(cursor.location.file)]].add(name)
    return contents


def _visible(header: str, contents: Contents) -> set[str]:
    seen, pending = set(), {header}
    while pending:
        seen |= pending
        pending = {word for each in pending for word in contents.get(each, ())} - seen
    return {word for word in seen if word.startswith("::")}


def new_names(then: Contents, now: Contents) -> dict[str, list[str]]:
    """Each name of a released namespace that is new to a released header, with these headers."""
    namespaces = {""} | {name.rpartition("::")[0] for names in then.values() for name in names}
    found = defaultdict(list)
    for header in sorted(then):
        for name in _visible(header, now) - _visible(header, then):
            if name.rpartition("::")[0] in namespaces:
                found[name].append(header)
    return dict(found)


def lost_names(then: Contents, now: Contents) -> list[str]:
    """Each name of a released header that no header declares any more. Users must not include the headers of `detail`."""
    released = {word for header, words in then.items() if "/detail/" not in header for word in words if word.startswith("::")}
    return sorted(released.difference(*now.values()))


def released_headers(directory: Path) -> list[str]:
    """Without the adapters, each of which needs its test framework."""
    return [header for header in (directory / "headers.txt").read_text().split() if "/adapters/" not in header]


def read(path: Path) -> Contents:
    return {file: set(words) for file, *words in map(str.split, path.read_text().splitlines())}


def main(commit: str, directory: str) -> None:
    contents = parse(released_headers(HERE / commit), [Path(directory).resolve()])
    lines = [" ".join([file, *sorted(contents[file])]) + "\n" for file in sorted(contents)]
    (HERE / commit / "names.txt").write_text("".join(lines))


if __name__ == "__main__":
    main(*sys.argv[1:])
