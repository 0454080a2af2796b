"""Released names stay, and a released header gains none in a released namespace.

After `using namespace piccolo`, a new name could collide with a user's."""

import tempfile
import unittest
from pathlib import Path

from names import HERE, lost_names, new_names, parse, read, released_headers

ROOT = HERE.parent.parent


class NamesTest(unittest.TestCase):
    def test_released_headers_have_the_same_names(self):
        directories = [each for pattern in ("*/include", "*/*/include") for each in ROOT.glob(pattern)
                       if not each.is_relative_to(ROOT / "build")]
        releases = list(HERE.glob("*/names.txt"))
        self.assertTrue(releases)
        now = parse(sorted({header for names in releases for header in released_headers(names.parent)}), directories)
        for then in map(read, releases):
            self.assertEqual(lost_names(then, now), [], "keep each released name, if need be in compat/")
            found = new_names(then, now)
            lines = [f"{name} is new in {', '.join(headers[:4])}" for name, headers in sorted(found.items())]
            if lines:
                self.fail("\n".join(["use a nested namespace, or a header that no released header includes:", *lines]))

    def found_after_adding(self, text):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "piccolo").mkdir()
        for name in ("old", "other", "added"):
            (root / f"piccolo/{name}.hpp").write_text(f"#pragma once\nnamespace piccolo {{ struct {name} {{ void f(); }}; }}\n")
        released = ["piccolo/old.hpp", "piccolo/other.hpp"]
        then = parse(released, [root])
        with open(root / released[0], "a") as header:
            header.write(text)
        return list(new_names(then, parse(released, [root])))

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

    def test_nested_names_are_allowed(self):
        for text in ("namespace detail { int X; }", "namespace more { int X; }", "inline void old::f() {}"):
            self.assertEqual(self.found_after_adding(f"namespace piccolo {{ {text} }}"), [], text)


if __name__ == "__main__":
    unittest.main()
