"""Tests `./dev docs` on small repositories, and on this one."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parent.parent.parent
PAGE = """# A page

## `--seed` & more

1. A step:
   ```cpp file=a.cpp
   int needle;
   ```
   * a [directory](../core)
     * a [header](../core/include/piccolo/box.hpp)

## `--seed` & more
"""
HEADER = """#pragma once

// An overview of Box<T>, for @once and `data/*`.
//
//   if (ready)
//     Box<int> box;  // an example

namespace piccolo {
namespace detail {
struct Hidden {};
}  // namespace detail

struct Box {
  // Leads with <b> and --flag.
  void open();
  int detail;  // trails
  int other;  // NOLINT(misc-*)
};

}  // namespace piccolo
"""
FILES = {
    "README.md": "# Home\n\n[second](docs/a.md#--seed--more-1) [example](examples/one/README.md)\n",
    "CONTRIBUTING.md": "# Contributing\n",
    "examples/one/README.md": "# One\n",
    "docs/README.md": "# Manual\n## Writers\n[a](a.md)\n## Developers\n[a](a.md) [c](../CONTRIBUTING.md)\n",
    "docs/a.md": PAGE,
    "cmake/components.txt": "core core public\nos os private\n",
    "cmake/headers.txt": "[Pack things]\nsupported piccolo/box.hpp Box\n[Old]\ncompatibility piccolo/old.hpp\n",
    "core/include/piccolo/box.hpp": HEADER,
    "core/include/piccolo/old.hpp": "struct HiddenInTier {};\n",
    "core/include/piccolo/detail/inner.hpp": "struct HiddenInFile {};\n",
    "os/include/piccolo/os.hpp": "struct HiddenInComponent {};\n",
}


class Site(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def repository(self, files: dict[str, str]) -> Path:
        root = self.directory / "repository"
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text, encoding="utf-8")
        return root

    def build(self, root: Path, exit_code: int = 0) -> str:
        command = [sys.executable, "-B", f"{CHECKOUT}/cmake/site/build_site.py", f"--root={root}", f"{self.directory}/site"]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, exit_code, done.stderr)
        return done.stderr

    def read(self, name: str) -> str:
        return (self.directory / "site" / name).read_text(encoding="utf-8")

    def test_markdown_is_rendered_as_on_github(self) -> None:
        self.build(self.repository(FILES))
        self.assertRegex(self.read("docs/a.html"), r'(?s)<li>A step:\s*<pre><code class="language-cpp">.*directory</a>\s*<ul>')
        self.assertRegex(self.read("index.html"), r"(?s)Writers.*A page.*Developers.*Contributing")
        self.assertEqual(self.read("index.html").count("A page"), 1)
        self.assertRegex(self.read("search/index.js"), r'"docs/a.html#--seed--more"[^}]*needle')
        self.assertIn("Box&lt;T&gt;", self.read("source/core/include/piccolo/box.hpp.html"))

    def test_comments_of_public_headers_become_documentation(self) -> None:
        self.build(self.repository(FILES))
        box = self.read("api/structpiccolo_1_1Box.html")
        for page in (box, self.read("api/box_8hpp.html")):
            self.assertIn("&lt;T&gt;, for @once and <code>data/&zwj;*</code>", page)
            self.assertRegex(page, r"( *)if \(ready\)\n\1  Box&lt;int&gt; box;  // an example")
        self.assertRegex(box, r"(?s)>open<.*?Leads with &lt;b&gt; and --flag.*?>detail<.*?trails")
        self.assertNotIn("NOLINT", box)
        self.assertNotIn("Hidden", self.read("api/annotated.html"))

    def test_the_front_page_lists_the_summaries_by_task(self) -> None:
        self.build(self.repository(FILES))
        self.assertRegex(self.read("api/index.html"), r"(?s)Pack things.*>Box</a>.*An overview of Box")
        self.assertNotIn("old.hpp", self.read("api/index.html") + self.read("api/files.html"))

    def test_a_class_without_a_summary_fails_the_build(self) -> None:
        header = HEADER + "namespace piccolo {\nstruct Other;  // in other.hpp\n\nstruct Lid {};\n}\n"
        errors = self.build(self.repository({**FILES, "core/include/piccolo/box.hpp": header}), exit_code=1)
        self.assertIn("piccolo::Lid needs a comment", errors)

    def test_errors_fail_the_build(self) -> None:
        home = "# Home\n[a](gone.cpp) [b](docs/a.md#gone) ![c](https://example.invalid/c.png)\n"
        errors = self.build(self.repository({**FILES, "README.md": home, "docs/b.md": "# B\n"}), exit_code=1)
        for error in ("broken link: gone.cpp", "broken anchor: docs/a.html#gone", "another host", "no link to docs/b.md"):
            self.assertIn(error, errors)

    def test_the_manual_builds(self) -> None:
        self.build(CHECKOUT)


if __name__ == "__main__":
    unittest.main()
