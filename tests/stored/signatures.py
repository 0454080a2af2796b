"""What a declaration promises beyond its name: signatures, defaults, and the alternatives of a variant. For names.py."""

import re
from typing import Iterator

from clang.cindex import AccessSpecifier, Cursor, CursorKind, PrintingPolicy, PrintingPolicyProperty, conf

_FUNCTIONS = (CursorKind.FUNCTION_DECL, CursorKind.FUNCTION_TEMPLATE)
_WITH_MEMBERS = (CursorKind.STRUCT_DECL, CursorKind.CLASS_DECL, CursorKind.CLASS_TEMPLATE, CursorKind.TYPE_ALIAS_TEMPLATE_DECL)
_ALIASES = (CursorKind.TYPE_ALIAS_DECL, CursorKind.TYPEDEF_DECL)
_TYPED = (*_ALIASES, CursorKind.FUNCTION_DECL, CursorKind.CXX_METHOD, CursorKind.FIELD_DECL, CursorKind.VAR_DECL,
          CursorKind.CXX_BASE_SPECIFIER)


def _printed(cursor: Cursor) -> str:
    """The declaration with its constraints and default arguments, but without the names of its parameters."""
    policy = PrintingPolicy.create(cursor)
    policy.set_property(PrintingPolicyProperty.TerseOutput, 1)  # no body
    policy.set_property(PrintingPolicyProperty.PolishForDeclaration, 1)  # no attributes
    text = " ".join(cursor.pretty_printed(policy).split())
    for child in cursor.get_children():
        if child.kind == CursorKind.PARM_DECL and child.spelling:
            text = re.sub(rf" ?(?<![\w:]){child.spelling}(?=[,)]| =)", "", text)
    return re.sub(r"\binline ", "", text)


def overloads(cursor: Cursor) -> Iterator[str]:
    """The functions that a declaration adds to its namespace, or the definition of a concept, which can constrain them."""
    if cursor.kind in (*_FUNCTIONS, CursorKind.CONCEPT_DECL):
        yield _printed(cursor)
    elif cursor.kind == CursorKind.USING_DECLARATION:
        for index in range(conf.lib.clang_getNumOverloadedDecls(cursor.referenced)):
            yield from overloads(Cursor.from_cursor_result(conf.lib.clang_getOverloadedDecl(cursor.referenced, index), cursor))


def _variants_in(spelling: str) -> Iterator[str]:
    for found in re.finditer(r"\bvariant<", spelling):
        depth, end = 1, found.end()
        while depth:
            depth += {"<": 1, ">": -1}.get(spelling[end], 0)
            end += 1
        yield spelling[found.start():end]


def variants(cursor: Cursor, name: str) -> Iterator[tuple[str, str]]:
    """Each variant that a declaration or its public members give to a user, with the name that leads to it."""
    if cursor.kind in _WITH_MEMBERS:
        for member in cursor.get_children():
            if member.access_specifier != AccessSpecifier.PRIVATE:
                yield from variants(member, f"{name}::{member.spelling}" if member.spelling.isidentifier() else name)
    elif cursor.kind in _TYPED:
        given = cursor.result_type if cursor.result_type.spelling else cursor.type
        yield from ((name, each) for each in _variants_in(given.get_canonical().spelling))


def defaults(cursor: Cursor, name: str) -> Iterator[tuple[str, str]]:
    """Each constant, public field and public method with default arguments, by name, with its type and its values."""
    if cursor.kind in _WITH_MEMBERS:
        for member in cursor.get_children():
            if member.access_specifier == AccessSpecifier.PUBLIC:
                yield from defaults(member, f"{name}::{member.spelling}")
    elif cursor.kind in (CursorKind.FIELD_DECL, CursorKind.VAR_DECL):
        yield name, _printed(cursor)
    elif cursor.kind in (CursorKind.CXX_METHOD, CursorKind.CONSTRUCTOR):
        if " = " in (text := _printed(cursor)).rpartition(")")[0]:
            yield name, text
