"""A shell can run all printed commands as they are, whatever the names of files."""

import html
import json
import os
import re
import shlex
import subprocess
import tempfile

import support
from support import PATIENCE, CliTest, main

SCENARIO = "./$(touch pwned) 'it'; touch pwned.toml"
NO_RECOVERY = ["--duration", "2s", "--fault", "0s isolate n1 for 2s", "--heal", "all", "--recovery-timeout", "1ms"]
WORLD = ["--scenario", SCENARIO, *NO_RECOVERY]


class Pasted(CliTest):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        os.mkdir(os.path.join(self.folder, "my `touch pwned`"))
        os.symlink(support.PICCOLO, os.path.join(self.folder, "my `touch pwned`/piccolo"))
        with open(os.path.join(self.folder, SCENARIO), "w", encoding="utf-8") as file:
            file.write('world = "piccolo"\nduration = "5s"\n')

    def run_here(self, *words):
        done = subprocess.run(
            words, cwd=self.folder, capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=PATIENCE, check=False
        )
        self.assertNotIn("pwned", os.listdir(self.folder), words)
        return done

    def piccolo(self, *words):
        return self.run_here("./my `touch pwned`/piccolo", *words)

    def paste(self, command, shell="sh"):
        done = self.run_here(shell, "-c", command)
        self.assertEqual(done.returncode, 3, (command, done.stderr))
        self.assertRegex(done.stdout, r"(?m)^seed 2 failed `", command)

    def test_printed_by_sim(self):
        done = self.piccolo("sim", "--seeds", "2..2", *WORLD)
        self.paste(re.search(r"(?m)^  replay: (.*)$", done.stdout)[1])

    def test_each_next_command_leads_to_the_one_after_it(self):
        done = self.piccolo("sim", "--seeds", "2..2", *WORLD)
        done = self.run_here("sh", "-c", done.stdout.splitlines()[-1].removeprefix("next: "))
        self.paste(re.search(r"(?m)^  replay: +(.*)$", done.stdout)[1])
        done = self.piccolo("sim", "--seeds", "2..2", "--out", "it's out", *WORLD)
        self.paste(re.search(r"\n1 of 1 seeds FAILED .*\nnext: (.*)\n\Z", done.stdout)[1])

    def test_printed_as_json(self):
        done = self.piccolo("sim", "--seeds", "2..2", "--json", *WORLD)
        self.paste(json.loads(done.stdout)["failures"][0]["examples"][0]["replay"])

    def test_written_to_files(self):
        self.piccolo("sim", "--seeds", "2..2", "--jsonl", "log", "--junit", "junit", "--report", "page", *WORLD)
        with open(os.path.join(self.folder, "log"), encoding="utf-8") as file:
            self.paste(json.loads(file.readlines()[1])["replay"])
        with open(os.path.join(self.folder, "junit"), encoding="utf-8") as file:
            self.paste(re.search(r"(?m)^replay: (.*)$", html.unescape(file.read()))[1])
        with open(os.path.join(self.folder, "page"), encoding="utf-8") as file:
            self.paste(json.loads(re.search(r'"replay": ?("(?:[^"\\]|\\.)*")', file.read())[1]))

    def test_printed_by_merge(self):
        self.piccolo("sim", "--seeds", "2..2", "--jsonl", "log", *WORLD)
        done = self.piccolo("merge", "log")
        self.paste(re.search(r"(?m)^  replay: (.*)$", done.stdout)[1])

    def test_printed_by_shrink(self):
        shrink = ["shrink", "2", "--cpu-budget", "1s", *WORLD]
        self.piccolo(*shrink, "-o", "it's `touch pwned`.toml")
        with open(os.path.join(self.folder, "it's `touch pwned`.toml"), encoding="utf-8") as file:
            self.paste(re.search(r"(?m)^# Run it: (.*)$", file.read())[1])
        program = re.search(r", by `(.*) shrink --emit-test`", self.piccolo(*shrink, "--emit-test").stdout)[1]
        self.paste(f"{program} replay 2 {shlex.join(NO_RECOVERY)}")

    def test_with_control_characters_in_the_path(self):
        odd = "a\x1b[2J\nb'"
        os.rename(os.path.join(self.folder, "my `touch pwned`"), os.path.join(self.folder, odd))
        done = self.run_here(f"./{odd}/piccolo", "sim", "--seeds", "2..2", *WORLD)
        self.assertNotIn("\x1b", done.stdout)
        self.paste(re.search(r"(?m)^  replay: (.*)$", done.stdout)[1], "bash")


if __name__ == "__main__":
    main()
