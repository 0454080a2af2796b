"""The checks of the manual fail when they must, and only then."""

import contextlib
import io
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import links
import run_page
from run_page import Failure, Reader


def block(words, *lines):
    return "\n".join([f"```{words}", *lines, "```\n"])


NOTES = "This is `notes`:\n" + block("text file=notes", "one", "  two", "three")
PROGRAM = "This is `a.cpp`:\n" + block("cpp file=a.cpp", "int x;")
COMPILE = block("sh", "touch a.cpp.o")


class WithFiles(unittest.TestCase):
    def directory(self, files):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text, encoding="utf-8")
        return root


@mock.patch("outputs.HAS_PROGRAMS_OF_MANUAL", True)
class Pages(WithFiles):
    def follow(self, page, is_strict=True):
        root = self.directory({"page.md": page, "other.md": NOTES + block("sh", "false"), "a prefix/share/data": "installed"})
        with contextlib.redirect_stdout(io.StringIO()):
            return Reader(root / "a prefix", self.directory({}), is_strict).read(root / "page.md")

    def test_correct_pages_pass(self):
        for page in (
            NOTES + block("text append=notes", "four") + block("console", "$ cat notes", "one", "…", "four"),
            NOTES + block("diff file=notes", " one", "-  two", "+2") + block("console", "$ cat \\", "notes", "one", "2", "…"),
            NOTES + block("text excerpt=notes", "one", "// …", "three"),
            block("text source=LICENSE", "Apache License"),
            block("console exit=3", "$ echo unchecked", "$ echo a >&2; (exit 3)", "…", "a", "…"),
            block("console sample=0", "$ seq -f 'a %g' 2", "a 1,000", "  …"),
            block("console exit=1,0", "$ false", "$ cat /usr/local/share/data", "installed"),
            block("console", "$ echo '1/9 seeds, 0 failed, 1/s' >&2; echo done", "done"),
            block("sh", "printf 'a = 1  # one\\n# two\\nb = 2' > f") + block("toml excerpt=f", "a = 1", "b = 2"),
            PROGRAM + COMPILE + PROGRAM + COMPILE,
            block("sh", "./dev test  # listed"),
            block("sh", "mkdir a", "cd a", "x=1") + NOTES + block("console", "$ echo $x $PWD *", "1 /home/me/a notes"),
            "`s`:\n" + block("sh file=s", "#!/bin/sh") + "<!-- run: ./s && touch t -->\n\n" + block("sh", "test -f t"),
            block("console", "$ echo 'done (1.5 s, 2,000 seeds/s)'", "done (0.1 s, 9.5 seeds/s)"),
            block("console", "$ printf '(gdb) '; rev", "(gdb) print", "tnirp"),
            block("console sample=0", "$ echo 1 fault at 0x7f3a, 9ab0 in 1.5ms", "2 faults at 0x1, c0ffee in 2s"),
            block("console", "$ mkfifo f; (echo up; cat f) &", "up", "$ echo > f; wait"),
            "<!-- files of: other.md -->\n\n" + block("sh", "test -s notes"),
        ):
            with self.subTest(page):
                self.assertGreater(self.follow(page), 0)

    def test_wrong_pages_fail(self):
        for page, message in (
            (block("", "x"), "page.md:1: error: the test cannot check"),
            ("text\n\n    indented\n", "page.md:3: error: the test cannot check"),
            ("* item\n\n  ```cpp\n  int x;\n  ```\n", "cannot check"),
            ("<pre>x</pre>\n", "cannot check"),
            (block("sh exit=1", "false"), "cannot check"),
            (block("sh", "# nothing"), "no command"),
            (block("sh", "true", "false | cat"), "exited with 1 instead of 0"),
            (block("sh", "./dev nothing"), "cannot run here"),
            (block("console", "output"), "begins with"),
            (block("console", "$ ./dev test", "passed"), "cannot be checked"),
            (block("console sample=0", "$ echo a 1", "b 1"), "b 1"),
            (block("console sample=0", "$ echo a 1", "a 2", "  because"), "because"),
            (block("console exit=1", "$ true"), "exited with 0 instead of 1"),
            (block("console exit=1", "$ false", "$ false"), "exited with 1 instead of 0"),
            (block("console exit=0,0", "$ true"), "2 exit codes for 1"),
            (block("console", "$ seq 3", "1", "2"), "nothing more"),
            (block("console", "$ seq 3", "2", "3"), "`seq 3`: 2"),
            (block("console", "$ seq 3", "…", "3", "…", "2", "…"), "`seq 3`: 2"),
            (block("console", "$ echo 123", "1…3"), "1…3"),
            (block("console", "$ echo down &", "up"), "`echo down &`: up"),
            (block("console", "$ printf '(gdb) '; rev", "(gdb) print", "print"), "rev`: print"),
            (block("sh", "exit 0"), "ended the shell"),
            ("<!-- run: false -->\n", "exited with 1"),
            (block("sh not-run=needs root", "true"), "cannot check"),
            (block("console", "$ echo abc", "a.c"), "a.c"),
            (block("text file=notes", "x"), "does not name `notes`"),
            (block("text append=notes", "x"), "No such file"),
            (NOTES + block("diff file=notes", "-two"), "occur 0 times"),
            (NOTES + block("diff file=notes", "one"), "each line of a diff"),
            (NOTES + block("text excerpt=notes", "one", "three"), "at that place: three"),
            (block("text source=LICENSE", "no such line"), "no such line"),
            (PROGRAM, "last version of a.cpp"),
            (PROGRAM + PROGRAM + COMPILE, "previous version"),
            (PROGRAM + COMPILE + block("diff file=a.cpp", "-int x;", "+int y;") + block("sh", "true"), "last version"),
        ):
            with self.subTest(page):
                with self.assertRaises(Failure) as raised:
                    self.follow(page)
                self.assertIn(message, str(raised.exception))

    def test_an_update_replaces_outputs_and_keeps_omissions(self):
        command = "$ printf '%s\\n' start 'seed 4 failed' '  it lost a file' '  theme: disks' more end"
        before = [("console", "$ seq 2", "7", "$ echo unchecked"), ("console sample=0", command, "…", "seed 3 failed", "  why",
                                                                    "  theme: disks again", "…")]
        after = [("console", "$ seq 2", "1", "2", "$ echo unchecked"),
                 ("console sample=0", command, "…", "seed 4 failed", "  it lost a file", "  theme: disks", "…")]
        page = self.directory({"page.md": "text\n".join(block(*each) for each in before)}) / "page.md"
        with contextlib.redirect_stdout(io.StringIO()):
            Reader(page.parent, self.directory({}), updates=True).read(page)
        self.assertEqual(page.read_text(encoding="utf-8"), "text\n".join(block(*each) for each in after))

    def test_a_page_without_commands_fails_as_a_test_but_can_be_updated(self) -> None:
        page = self.directory({"page.md": block("sh not-run=needs root", "false")}) / "page.md"
        for options, code in (([], 1), (["--update"], 0)):
            with self.subTest(options), mock.patch("sys.argv", ["run_page.py", *options, str(page.parent), str(page)]):
                with contextlib.redirect_stdout(io.StringIO()), self.assertRaises(SystemExit) as raised:
                    run_page.main()
                self.assertEqual(raised.exception.code, code)

    def test_only_tutorials_must_be_checked_in_full(self):
        self.assertEqual(self.follow(block("toml", "a = 1") + block("sh not-run=needs root", "false") + COMPILE, False), 1)
        for page in (block("sh", "false"), block("sh not-run", "true"), block("bash", "true"), block("cpp", "int x;"),
                     block("toml fiel=a", "a = 1")):
            with self.subTest(page), self.assertRaises(Failure):
                self.follow(page, False)


class Links(WithFiles):
    PAGE = "# The `co_await` rule: don't, a/b!\n## Twice\n## Twice\n```\n# Code\n```\n[up](../README.md) ![a](a.svg)\n"

    def findings(self, line, more=None):
        files = {"README.md": f"# Top\n[a](docs/a.md)\n{line}\n", "docs/a.md": self.PAGE, "docs/a.svg": "", "src/x.cpp": ""}
        return [f"{name}:{line}: {problem}" for name, line, problem in links.findings(self.directory(files | (more or {})))[0]]

    def test_correct_links_pass(self):
        line = "[a](docs/a.md#the-co_await-rule-dont-ab) [a](docs/a.md#twice-1) [a](#top) [a](src) [a](https://a.org) `[a](b)`"
        self.assertEqual(self.findings(line, {"src/x.cpp": "// See docs/a.md#twice, or https://a.org/docs/b.md."}), [])

    def test_broken_links_fail(self):
        for line, message in (
            ("[a](b.md)", "README.md:3: there is no b.md"),
            ("![a](b.png)", "there is no b.png"),
            ('<img src="b.png">', "there is no b.png"),
            ("\n| a |\n| --- |\n| [a](b.md) |", "README.md:6: there is no b.md"),
            ("[a][b]\n\n[b]: b.md", "there is no b.md"),
            ("[a](../README.md)", "there is no ../README.md"),
            ("[a](#bottom)", "no heading #bottom"),
            ("[a](./docs/a.md#code)", "no heading #code"),
            ("[a](./docs/a.md#twice-2)", "no heading #twice-2"),
            ("[a](src/x.cpp#b)", "not a page"),
            ("[a]()", "without a target"),
            ("[a](b c.md)", "malformed"),
            ("[a][b]", "undefined reference"),
            ("[a](https:/a.org)", "https://"),
        ):
            with self.subTest(line):
                (found,) = self.findings(line)
                self.assertIn(message, found)

    def test_sources_name_existing_pages(self):
        found = self.findings("", {"src/x.cpp": '\n"docs/b.md"\n// docs/a.md#b\n/usr/share/doc/piccolo/docs/c.md'})
        self.assertEqual([each.split()[0] for each in found], ["src/x.cpp:2:", "src/x.cpp:3:", "src/x.cpp:4:"])

    def test_pages_that_only_link_to_each_other_are_orphans(self):
        found = self.findings("", {"docs/b.md": "[c](c.md)", "docs/c.md": "[b](b.md)"})
        self.assertEqual([each.split(":")[0] for each in found], ["docs/b.md", "docs/c.md"])


if __name__ == "__main__":
    unittest.main()
