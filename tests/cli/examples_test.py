"""The help leads to the right command: each command has examples, and they work."""

import json
import os
import re
import shlex
import subprocess
from pathlib import Path

import support
from store_support import StoreTest, free_ports
from support import main, piccolo
from workspace import RunTest

FAILING = 'duration = "3s"\n[node.db]\nrun = "sleep 1000"\n[client.c]\nrun = "sleep 2; echo @fail x: y"\n'
STORE = ("node", "demo", "status", "member", "backup", "restore")
NEED_INSTALLATION = ("example",)  # see copy_example_test.py
EXAMPLES = Path(__file__).resolve().parents[2] / "examples"


def examples_of(*program: str) -> dict[str, list[str]]:
    commands = json.loads(piccolo(*program, "--generate", "json").out)
    return {each["command"].partition(" ")[2]: each["examples"] for each in commands}


class Simulator(RunTest):
    def works(self, line: str) -> None:
        """Exit codes 1 and 3 are the failures that the examples are about."""
        batch = " -- -batch -nx" if " debug " in line else ""
        path = f"{Path(support.PICCOLO).parent}:{os.environ['PATH']}"
        done = subprocess.run(["sh", "-c", line + batch], env=os.environ | {"PATH": path}, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, check=False)
        self.assertIn(done.returncode, (0, 1, 3), (line, done.stdout, done.stderr))

    def test_each_command_shows_an_example_of_itself(self) -> None:
        for program in ([], ["run"]):
            for command, examples in examples_of(*program).items():
                self.assertTrue(any(f" {command}" in each for each in examples), command)
                self.assertRegex(self.succeed(*program, *command.split(), "--help"), r"\nExamples?:\n  piccolo ")

    def test_each_short_help_is_short_and_leads_to_the_full_one(self) -> None:
        for program in ([], ["run"]):
            for command in examples_of(*program):
                short, full = (self.succeed(*program, *command.split(), flag) for flag in ("--help", "--help-all"))
                listed, every = (set(re.findall(r"(?m)^  (-\S+)", text)) - {"--help-all"} for text in (short, full))
                self.assertLessEqual(listed, every, command)
                self.assertLessEqual(len(listed), 15, command)
                self.assertEqual("`--help-all`" in short.splitlines()[-1], listed != every, command)
                self.assertEqual(len(re.findall(r"\nExamples?:\n  piccolo ", full)), 1, command)

    def test_the_help_of_run_lists_the_options_of_a_campaign(self) -> None:
        self.expect(0, ["run", "--help"], "  --seeds A..B", "  --out DIR", "  --faults KINDS", "  -f,--file FILE")
        self.assertNotIn("--shard", self.succeed("run", "--help"))
        self.expect(0, ["run", "--help-all"], "  --seeds A..B", "  --shard I/N", "  --no-bundle")

    def test_the_examples_work(self) -> None:
        for program in ([], ["run"]):
            for command, examples in examples_of(*program).items():
                for line in [] if command.startswith((*STORE, *NEED_INSTALLATION)) else examples:
                    if line.split()[1] in ("node", *NEED_INSTALLATION):  # a node never ends: see Store
                        continue
                    self.write("piccolo.toml", FAILING)
                    self.write("queue_test", "#!/bin/sh\n")
                    os.chmod("queue_test", 0o755)
                    if " init" in line:
                        os.remove("piccolo.toml")
                    self.works(line)

    def test_the_built_in_worlds_say_that_they_ignore_the_file(self) -> None:
        self.write("piccolo.toml", FAILING)
        for words in (["replay", "1"], ["shrink", "1"], ["when", "1"], ["diff", "1", "1"], ["debug"]):
            lines = piccolo(*words, stderr=subprocess.STDOUT).out.splitlines()
            for line in (lines[0], lines[-1]):
                self.assertRegex(line, rf"^warning: .*piccolo\.toml.*`piccolo run {words[0]}`")
        done = piccolo("sim", "--seed", "1", "--json")
        self.assertEqual((done.code, json.loads(done.out)["seed"]), (0, 1))
        self.assertIn("`piccolo run`", done.err)
        self.succeed("sim", "--help")
        self.succeed("sim", "--help-all")

    def test_a_file_for_the_built_in_worlds_leads_to_run(self) -> None:
        for command, *rest in (["sim"], ["replay", "3"], ["shrink", "3"], ["when", "3"], ["debug", "3"], ["diff", "3", "4"]):
            for option in (["-f", "piccolo.toml"], ["--file", "other.toml"], ["--file=other.toml"]):
                self.expect(2, [command, *rest, *option], f"unknown option `{option[0]}`; did you mean `piccolo run {command}`?")
        self.expect(2, ["node", "-f", "piccolo.toml"], "unknown option `-f`; see `piccolo node --help`")

    def test_the_first_help_names_examples_that_exist(self) -> None:
        names = re.findall(r"(?m)^  piccolo example (\w+)", self.succeed("--help"))
        self.assertEqual(names, ["hello", "bank"])
        for name in names:
            self.assertTrue((EXAMPLES / name).is_dir(), name)

    def test_examples_use_the_current_name_of_kill(self) -> None:
        self.succeed("run", "init")
        self.assertRegex(Path("piccolo.toml").read_text(encoding="utf-8"), r'(?m)^kinds = "kill,')
        for program in ([], ["run"]):
            for command, examples in examples_of(*program).items():
                self.assertNotRegex("\n".join(examples), r"--faults \S*\bcrash\b", command)

    def test_printed_commands_begin_as_the_user_typed(self) -> None:
        self.write("piccolo.toml", FAILING)
        self.expect(1, ["run", "--seeds", "1..2"], "piccolo run replay ")


class Store(StoreTest):
    def test_the_examples_work(self) -> None:
        """With free ports in place of the default ones."""
        examples = examples_of()
        node, port, client_port = self.start_node()
        second = free_ports(2)
        self.restart_with_hosts(node, port, second)
        self.start("node", "--directory", "second", "--bind-port", str(second), "--client-port", str(second + 1),
                   "--peer", f"127.0.0.1:{port}", "--peer", f"127.0.0.1:{second}", "--log-level", "off")
        for command in ("status", "member", "member list", "backup", "restore", "member add", "member lead", "member remove"):
            for line in examples[command]:
                words = shlex.split(line.replace(":6379", f":{client_port}").replace(":19920", f":{second}"))
                done = piccolo(*words[1:], cwd=self.folder)
                self.assertEqual(done.code, 0, (line, done.out, done.err))

    def test_the_examples_that_never_end_have_valid_options(self) -> None:
        examples = examples_of()
        for line in examples["node"] + examples["demo"] + [each for each in examples[""] if each.startswith("piccolo node")]:
            self.refuse([*shlex.split(line, comments=True)[1:], "--the-end"], "unknown option `--the-end`")


if __name__ == "__main__":
    main()
