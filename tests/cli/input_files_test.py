"""Every text input, as editors on other systems save it, and beyond its limits."""

import itertools
import re
import tempfile
from pathlib import Path

from support import CliTest, main, piccolo

SMALL = ("--nodes", "2", "--duration", "3s")
FILE = "{}"  # stands for the path in a command


def with_line_ends(text, *ends):
    each = itertools.cycle(ends)
    return re.sub("\n", lambda _: next(each), text)


class InputFiles(CliTest):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="piccolo-cli-")
        self.addCleanup(folder.cleanup)
        self.path = Path(folder.name, "input.toml")

    def words(self, command, content):
        self.path.write_bytes(content)
        return [str(self.path) if word == FILE else word for word in command]

    def written_by(self, *command):
        done = piccolo(*self.words(command, b""))
        self.assertEqual(done.code, 0, done)
        return self.path.read_text(encoding="utf-8")

    def check_forms(self, command, text, code, expected):
        """All forms of the text give the result of the clean file, which has this exit code and text."""
        clean = piccolo(*self.words(command, text.encode()))
        self.assertEqual(clean.code, code, clean)
        self.assertIn(expected, clean.out + clean.err)
        forms = {
            "byte order mark": "\ufeff" + text,
            "CRLF": with_line_ends(text, "\r\n"),
            "CR": with_line_ends(text, "\r"),
            "mixed": "\ufeff" + with_line_ends(text, "\r", "\r\n", "\n"),
            "no last line end": text.rstrip("\n"),
            "blank lines at the end": text + "\r\n \r\n",
        }
        for name, form in forms.items():
            with self.subTest(name):
                self.assertEqual(piccolo(*self.words(command, form.encode())), clean)
        for mark, encoding in itertools.product(("", "\ufeff"), ("utf-16-le", "utf-16-be")):
            with self.subTest(encoding, mark=mark):
                self.refuse(self.words(command, (mark + text).encode(encoding)), f"{self.path}:1:", "UTF-16; save it as UTF-8")

    def test_fault_list(self):
        command = ["replay", "1", *SMALL, "--detail", "faults", "--fault-list", FILE]
        self.check_forms(command, "# faults\n1s isolate n2 for 1s\n\n2s pause n1 for 1ms\n", 0, "isolate n2")
        self.check_forms(command, "# faults\n\n1s isolate n7 for 1s\n", 2, f"{self.path}:3: ")

    def test_scenario(self):
        text = '# a slow link\nworld = "piccolo"\n[link]\nlatency = "70ms"\n'
        self.check_forms(["replay", "1", *SMALL, "--faults", "none", "--scenario", FILE], text, 0, "trace hash")

    def test_configuration(self):
        self.check_forms(["node", "-c", FILE], "# a node\n[limits]\nmessages = 0\n", 2, ":3:12: `messages` is 0")

    def test_campaign_log(self):
        log = self.written_by("sim", "--seeds", "1..2", "--jobs", "1", "--faults", "none", *SMALL, "--jsonl", FILE)
        self.check_forms(["merge", FILE], log, 0, "2 seeds")

    def test_trace(self):
        trace = self.written_by("replay", "1", *SMALL, "--jsonl", FILE)
        self.check_forms(["diff", FILE, "1", *SMALL], trace, 0, "the traces are equal")

    def test_limits_of_json(self):
        deep = b'\n{"record":' + b"[" * 300_000 + b"]" * 300_000 + b',"format":2}\n'
        for command, option in ((["merge"], "--jsonl"), (["diff", "1"], "--trace")):
            self.refuse(self.words([*command, FILE], deep), f"{self.path}:2: ", "more than 32 levels", option)
            self.refuse([*command, "/dev/zero"], "/dev/zero:1: ", "longer than 16 MiB", option)

    def test_an_object_with_many_keys(self):
        """In quadratic time, this would take many minutes."""
        wide = "{" + ",".join(f'"{key}":0' for key in range(500_000)) + "}\n"
        self.refuse(self.words(["merge", FILE], wide.encode()), f"{self.path}:1: ", "record")


if __name__ == "__main__":
    main()
