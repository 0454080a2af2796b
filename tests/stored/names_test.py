"""Released names stay, and a header of 0.5.0 or earlier gains none in a released namespace.

After `using namespace piccolo`, a new name could collide with a user's, and a new overload could make a call of a user's function
ambiguous. A new alternative of a variant breaks its visitors, and another default changes what a released call does."""

import tempfile
import tomllib
import unittest
from functools import cache
from pathlib import Path

from names import (HERE, changed_signatures, lost_names, names_lost_by, new_names, parse, read, read_with_signatures,
                   released_headers)

ROOT = HERE.parent.parent
# The headers of 0.5.0 and earlier, and those that they included. All later ones may gain names.
FROZEN = {header for commit in ("70d03fb", "bbf188f", "e511854", "1082bb4c") for header in read(HERE / commit / "names.txt")}
MAIN_HEADERS = [f"piccolo/{name}.hpp"
                for name in "piccolo real rpc tls asio testing config replication replication/world programs".split()]


@cache
def current_headers():
    directories = [each for pattern in ("*/include", "*/*/include", "*/*/*/include") for each in ROOT.glob(pattern)
                   if not each.is_relative_to(ROOT / "build")]
    return parse(sorted({header for names in HERE.glob("*/names.txt") for header in released_headers(names.parent)}), directories)


class NamesTest(unittest.TestCase):
    def test_released_headers_have_the_same_names(self):
        releases = list(HERE.glob("*/names.txt"))
        self.assertTrue(releases)
        now = current_headers()
        for then in map(read, releases):
            self.assertEqual(lost_names(then, now), [], "keep each released name, if need be in compat/")
            found = new_names(then, now, FROZEN)
            lines = [f"{name} is new in {', '.join(headers[:4])}" for name, headers in sorted(found.items())]
            if lines:
                self.fail("\n".join(["use a nested namespace, or a header that no header of 0.5.0 includes:", *lines]))

    def test_main_headers_keep_their_names(self):
        for then in map(read, HERE.glob("*/names.txt")):
            for header in MAIN_HEADERS:
                self.assertEqual(names_lost_by(header, then, current_headers()), [], header)

    def test_a_lost_include_is_found(self):
        then = {"main.hpp": {"part.hpp"}, "part.hpp": {"::piccolo::X"}}
        self.assertEqual(names_lost_by("main.hpp", then, then | {"main.hpp": set()}), ["::piccolo::X"])

    def found_after_adding(self, text, frozen=("piccolo/old.hpp",)):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "piccolo").mkdir()
        for name in ("old", "other", "added"):
            (root / f"piccolo/{name}.hpp").write_text(f"#pragma once\nnamespace piccolo {{ struct {name} {{ void f(); }}; }}\n")
        released = ["piccolo/old.hpp", "piccolo/other.hpp"]
        then = parse(released, [root])
        with open(root / released[0], "a") as header:
            header.write(text)
        return list(new_names(then, parse(released, [root]), frozen))

    def test_each_kind_of_declaration_is_found(self):
        for text in ("class X;", "void X();", "using X = int;", "enum { X };", "template <class> concept X = true;",
                     "template <class> int X;", "inline namespace v2 { int X; }", "namespace { int X; }", "class X* old();",
                     'extern "C" { int X; }', "namespace detail { int X; } using detail::X;", "namespace X = piccolo;"):
            self.assertEqual(self.found_after_adding(f"namespace piccolo {{ {text} }}"), ["::piccolo::X"], text)
        self.assertEqual(self.found_after_adding("int X;"), ["::X"])
        self.assertTrue(self.found_after_adding("namespace piccolo { namespace more {} using namespace more; }"))

    def test_a_new_include_is_found(self):
        for name in ("added", "other"):
            self.assertEqual(self.found_after_adding(f'#include "piccolo/{name}.hpp"'), [f"::piccolo::{name}"])

    def test_a_later_header_may_gain_names(self):
        self.assertEqual(self.found_after_adding("namespace piccolo { int X; }", frozen=["piccolo/other.hpp"]), [])

    def test_nested_names_are_allowed(self):
        for text in ("namespace detail { int X; }", "namespace more { int X; }", "inline void old::f() {}"):
            self.assertEqual(self.found_after_adding(f"namespace piccolo {{ {text} }}"), [], text)


class SignaturesTest(unittest.TestCase):
    def test_released_headers_have_the_same_signatures(self):
        releases = [read_with_signatures(each.parent) for each in HERE.glob("*/signatures.txt")]
        self.assertTrue(releases)
        found = {change for then in releases for change in changed_signatures(then, current_headers())}
        exceptions = tomllib.loads((HERE / "allowed_signatures.toml").read_text())["exception"]
        self.assertTrue(all(each["reason"] for each in exceptions))
        allowed = {change for each in exceptions for change in each["changes"]}
        problems = [f"not allowed: {each}" for each in sorted(found - allowed)]
        problems += [f"allowed, but not found: {each}" for each in sorted(allowed - found)]
        if problems:
            self.fail("\n".join(["these changes can break programs; see tests/compat/allowed_signatures.toml:", *problems]))

    def changes(self, before, after, include="", of_defaults=False):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "piccolo").mkdir()
        (root / "piccolo/other.hpp").write_text("#pragma once\nnamespace piccolo { void f(bool); }\n")
        versions = []
        for text, end in [(before, ""), (after, include)]:
            (root / "piccolo/old.hpp").write_text(
                f"namespace std {{ template <class...> class variant {{}}; }}\nnamespace piccolo {{ {text} }}\n{end}")
            versions.append(parse(["piccolo/old.hpp", "piccolo/other.hpp"], [root]))
        return sorted(each for each in changed_signatures(*versions) if ("(default)" in each) == of_defaults)

    def assert_replaced(self, text, before, after):
        changes = self.changes(text.replace("@", before), text.replace("@", after))
        self.assertEqual([each[0] for each in changes], ["+", "-"], text)

    def test_a_new_overload_is_found(self):
        old, expected = "void f(int);", ["+ ::piccolo::f: void f(char)"]
        for text in ("void f(char c);", "inline namespace v2 { void f(char); }",
                     "namespace detail { void f(char); } using detail::f;"):
            self.assertEqual(self.changes(old, old + text), expected, text)
        self.assertEqual(self.changes(old, old, '#include "piccolo/other.hpp"'), ["+ ::piccolo::f: void f(bool)"])

    def test_a_changed_signature_or_constraint_is_found(self):
        for text in ("void f(@);", "@ f();", "void f(int = sizeof(@));", "template <class = @> void f();",
                     "template <class T> requires __is_same(T, @) void f(T) {}",
                     "template <class T> void f(T) requires requires { T(@()); } {}",
                     "template <class T> concept C = __is_same(T, @);",
                     "template <class, class> concept C = true; template <C<@> T> void f(T);",
                     "template <class, class> concept C = true; void f(C<@> auto);"):
            self.assert_replaced(text, "int", "long")

    def test_changed_alternatives_are_found(self):
        for text in ("using V = @;", "typedef @ V;", "template <class> using V = @;", "struct S { @ v; };", "struct S : @ {};",
                     "struct S { struct N { using V = @; }; };", "struct S { const @& get(); };",
                     "namespace detail { using V = @; } using V = detail::V;"):
            for alternatives in ("int, char, long", "char, int", "int"):
                self.assert_replaced(text, "std::variant<int, char>", f"std::variant<{alternatives}>")

    def test_a_changed_default_is_found(self):
        for text in ("struct S { int limit = @; };", "struct S { int limit{@}; };", "struct S { struct N { int limit = @; }; };",
                     "constexpr int limit = @;", "class C { public: static constexpr int limit = @; };",
                     "struct S { void f(int limit = @); };", "struct S { explicit S(int limit = @); };"):
            changes = self.changes(text.replace("@", "1"), text.replace("@", "2"), of_defaults=True)
            self.assertEqual([each[0] for each in changes], ["+", "-"], text)
        for before, after in [("struct S { int a = 1; };", "struct S { int b = 2; int a = 1; };"),
                              ("class C { int a = 1; };", "class C { int a = 2; };")]:
            self.assertEqual(self.changes(before, after, of_defaults=True), [], after)

    def test_harmless_changes_are_allowed(self):
        for before, after in [("void f(int a, int& b);", '[[deprecated("old")]] inline void f(int c, /* d */ int&) {}'),
                              ("void f(int);", "void f(int); namespace more { void f(long); }"),
                              ("struct S { void f(); };", "struct S { void f(); void f(int); std::variant<int> v; };"),
                              ("class S { std::variant<int> v; };", "class S { std::variant<long> v; };")]:
            self.assertEqual(self.changes(before, after), [], after)


if __name__ == "__main__":
    unittest.main()
