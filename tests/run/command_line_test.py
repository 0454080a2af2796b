"""The options of `piccolo-run`, and the commands in them."""

import itertools
import os
import re
import shutil
import subprocess
from unittest import mock

from support import main
from workspace import CALM, FEW, IDLE, RunTest

PICCOLO = os.environ["PICCOLO"]


class Options(RunTest):
    def test_an_unknown_flag_before_another_option_is_named(self):
        self.expect(2, ["--steady", "--seeds", "1..2"], "unknown option `--steady`")

    def test_any_order_gives_the_same_run(self):
        parts = (["--node", "a=sleep 1000"], ["--client=true"], ["--duration", "2s"], ["--no-fork"], ["replay", "1"])
        orders = list(itertools.permutations(parts))[::7]
        hashes = {self.hash_of(self.succeed(*itertools.chain(*order))) for order in orders}
        self.assertEqual(len(hashes), 1)

    def test_the_default_command_is_sim(self):
        self.expect(0, [*FEW, "--node=a=sleep 1000", *CALM, "--client", "true"], "all 3 seeds passed")

    def test_nodes_keep_their_order_around_the_command(self):
        self.expect(0, ["--node", "a=echo first", "replay", "--node", "a=echo second", "1", *CALM],
                    "a     first\n", "a-2   second\n")

    def test_a_value_may_be_the_name_of_a_command(self):
        self.expect(0, [*IDLE, "--jsonl", "replay", *CALM, *FEW], "all 3 seeds passed")
        self.expect(0, [*IDLE, "merge", "replay"], "all 3 seeds passed")

    def test_all_commands_accept_the_programs(self):
        self.expect(0, [*IDLE, "list"], "programs\n")
        self.expect(0, [*IDLE, "scenario", "list"], "split-brain")
        self.expect(0, [*IDLE, "scenario", "check", "calm"], "valid scenario")
        self.expect(0, [*IDLE, "diff", "1", *CALM], "the traces are equal")

    def test_help_and_version(self):
        self.assertRegex(self.succeed("--version"), r"\Apiccolo-run \d+\.\d+\.\d+\n\Z")
        self.assertRegex(self.succeed(*IDLE, "--version"), r"\Apiccolo-run \d")
        self.expect(0, ["--help"], "--node NAME=COMMAND", "@fail NAME: text", "replay")
        self.expect(0, [*IDLE, "--help-all"], "--node", "--seeds", "--stop-timeout", "--recovery-timeout", "--file-system")

    def test_the_printed_replay_command_works(self):
        output = self.expect(1, ["--client", "sh -c 'echo \"@fail it'\\''s: $HOME\"'", *IDLE, *FEW], "it's")
        command = re.search(r"^  replay: (.*)$", output, re.MULTILINE)[1]
        again = subprocess.run(["bash", "-c", command], capture_output=True, text=True, check=False)
        self.assertEqual(again.returncode, 1)
        self.assertIn(output.splitlines()[0], again.stdout)

    def test_mistakes(self):
        self.refuse([], "--node NAME=COMMAND")
        self.refuse(["--client", "true"], "--node NAME=COMMAND")
        self.refuse([*IDLE, "replai", "1"], "unknown command `replai`", "replay")
        self.refuse([*IDLE, "--durration", "3s"], "did you mean `--duration`")
        self.refuse(["--node", "/bin/true"], "name the host", "`--node 'db=/bin/true'`")
        self.refuse(["--node", "server --port=1"], "name the host")
        self.refuse(["--node", "db=sleep", "1000"], "in quotes: --node 'db=sleep 1000'")
        self.refuse([*IDLE, "--client", "sh", "-c", "true"], "in quotes")
        self.refuse([*IDLE, "--client", "--version"], "no program `--version`")
        self.refuse(["repro.toml"], "use `replay repro.toml`")
        self.refuse([*IDLE, "--stop-timeout", "10"], "--stop-timeout", "a unit")
        self.refuse([*IDLE, "--file-system", "ntfs"], "--file-system", "ext4-xfs")


class Commands(RunTest):
    def printed(self, command, line):
        self.expect(0, ["--node", "a=" + command, "replay", "1", *CALM], f"a     {line}\n")

    def test_scripts(self):
        self.write("sh", "#!/bin/sh\necho script $1\n")
        self.write("env", "#!/usr/bin/env sh\necho env $1\n")
        self.write("plain", "echo plain $1\n")
        for name, line in (("sh", "script x"), ("env", "env x"), ("plain", "plain x")):
            self.printed(f"./{name} x", line)

    def test_a_program_that_is_started_by_a_link_knows_its_file(self):
        os.symlink("/usr/bin/readlink", "link")
        self.printed("./link /proc/self/exe", "/usr/bin/readlink")

    def test_assignments(self):
        self.printed("A='x y' B=z HOME=/h sh -c 'echo $A $B $HOME' C=no", "x y z /h")
        self.printed("HOME=/h printenv HOME", "/h")

    def test_commands_of_the_shell(self):
        self.enterContext(mock.patch.dict(os.environ, MINE="x y", PICCOLO_BIN="/usr/bin"))
        self.printed("$PICCOLO_BIN/echo found", "found")
        self.printed("$PICCOLO_BIN/echo $PICCOLO_HOST", "a")
        self.printed('true && echo "$MINE" $(echo z)', "x y z")
        self.printed("echo $PICCOLO_HOST ${PICCOLO_INDEX} $PICCOLO_SEED $MINE", "a 1 1 x y")

    def test_the_names_of_hosts_are_the_users(self):
        self.expect(0, ["--node", "c1=sleep 1000", "--node", "a=true", "--node", "a=echo second", "--node", "a-2=true",
                        "--client", "echo client", "replay", "1", *CALM], "c2    client\n", "a-3   second\n")

    def test_what_cannot_start(self):
        self.write("here", "#!/bin/sh\n")
        self.write("data", "#!/bin/sh\n", 0o644)
        self.write("windows", "#!/bin/sh\r\n")
        self.write("other", "#!/no/such/shell\n")
        self.write("binary", "MZ\0\0")
        self.write("arm", "\x7fELF\1" + "\0" * 60)
        for command, *texts in (("nosuch", "there is no program `nosuch` in PATH"), ("./nosuch", "no program `./nosuch`"),
                                ("here", "write `./here`"), ("./data", "chmod +x ./data"), ("/tmp/", "directory"),
                                ("./windows", "line endings"), ("./other", "`/no/such/shell`"), ("./binary", "neither"),
                                ("./arm", "x86-64"), ("A=1", "add a program"), ("", "empty")):
            with self.subTest(command):
                self.refuse(["--node", "a=" + command], *texts)
                self.refuse([*IDLE, "--client", command], *texts)

    def test_a_syntax_error_is_the_users_mistake(self):
        for words in (["--node", "a=echo 'a"], [*IDLE, "--client", "echo 'a"]):
            self.expect(2, words, "Unterminated quoted string", "fix the command")


class PiccoloRun(RunTest):
    def piccolo(self, program, *words):
        return subprocess.run([program, *words], capture_output=True, text=True, check=False)

    def test_piccolo_starts_it(self):
        self.assertRegex(self.piccolo(PICCOLO, "--help").stdout, r"\n  run +.*`piccolo-run`")
        self.assertIn("--node NAME=COMMAND", self.piccolo(PICCOLO, "run", "--help").stdout)
        done = self.piccolo(PICCOLO, "run", *IDLE, "--client", "echo @fail x: y", *FEW)
        self.assertEqual(done.returncode, 1)
        self.assertIn("failed `x`", done.stdout)

    def test_or_says_that_it_is_missing(self):
        shutil.copy(PICCOLO, "piccolo")
        done = subprocess.run(["./piccolo", "run"], capture_output=True, text=True, check=False, env={"PATH": "."})
        self.assertEqual(done.returncode, 2)
        self.assertIn("cannot start `piccolo-run`", done.stderr)


class Scenarios(RunTest):
    def test_each_built_in_one_runs_with_any_hosts(self):
        names = [line.split()[0] for line in self.succeed("scenario", "list").splitlines()]
        self.assertIn("split-brain", names)
        for name, nodes in itertools.product(names, (["db"], ["x", "y", "z"])):
            with self.subTest(name=name, nodes=nodes):
                words = [word for node in nodes for word in ("--node", node + "=sleep 1000")]
                self.expect(0, [*words, "--client", "sleep 9", "--scenario", name, "replay", "1"], "seed 1 passed")

    def test_numbered_hosts_are_the_hosts_in_their_order(self):
        self.write("s.toml", 'hosts = 4\nduration = "9s"\n[[links]]\nbetween = ["n1", "n2"]\nloss = "1%"\n[faults]\n'
                   'list = ["1s kill n2, restart in 1s", "3s pause n3 for 1s", "5s cut n1 -> n3 for 1s"]\n')
        self.expect(0, ["--node", "x=sleep 99", "--node", "y=sleep 99", "--scenario", "s.toml", "replay", "1"],
                    "fault: kill y,", "fault: pause x for", "warning: `5s cut n1 -> n3 for 1s` was omitted")


if __name__ == "__main__":
    main()
