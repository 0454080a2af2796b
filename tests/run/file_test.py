"""How `piccolo-run` reads piccolo.toml, and starts its commands."""

import json
import os
import resource
import subprocess
from pathlib import Path

from support import main
from workspace import CALM, FEW, IDLE, RunTest

NODE = '[node.a]\nrun = "sleep 1000"\n'
LOSES = """duration = "5s"
setup = "true"
final = "true"
env = { WORD = "lost" }
[disk]
sync = "3ms"
[node.n]
count = 2
init = "echo 0 > starts"
run = "echo 1 >> starts; [ $(wc -l < starts) -lt 3 ] || echo $WORD; exec sleep 1000"
ready = "true"
never_prints = '^lo\\w+$'
stop_timeout = "2s"
[node.side]
on = "n"
run = "sleep 1000"
[client.c]
run = "sleep 1000"
[faults]
list = ["1s pause side1 for 1s", "2s kill n2, restart in 1s"]
"""


class File(RunTest):
    def test_it_is_found_unless_nodes_are_given(self):
        self.write("piccolo.toml", '[node.own]\nrun = "echo default"\n')
        self.write("other/file", '[node.own]\nrun = "cat data"\n')
        self.write("other/data", "beside the file\n")
        self.expect(0, ["replay", "1", *CALM], "own   default\n")
        self.expect(0, ["-f", "other/file", "replay", "1", *CALM], "own   beside the file\n")
        self.expect(0, ["replay", "1", "--client", "echo added", *CALM], "own   default\n", "c1    added\n")
        self.expect(0, ["replay", "1", "--scenario", "calm"], "own   default\n", "link latency 80us")
        self.assertNotIn("default", self.expect(0, [*IDLE, "replay", "1", *CALM]))

    def test_options_are_a_short_form(self):
        self.write("piccolo.toml", NODE + '[node.a-2]\non = "a"\nrun = "sleep 2"\n'
                   '[client.c1]\nrun = "date"\nmust_succeed = true\n')
        short = self.succeed(*IDLE, "--node", "a=sleep 2", "--client", "date", "replay", "3")
        self.assertEqual(self.hash_of(self.succeed("replay", "3")), self.hash_of(short))

    def test_as_people_save_it(self):
        text = '[node.a]\nrun = """\necho one\necho two\n"""\n'
        self.write("piccolo.toml", text)
        clean = self.expect(0, ["replay", "1", *CALM], "a     one\n", "a     two\n")
        self.write("piccolo.toml", "\ufeff" + text.replace("\n", "\r\n").rstrip())
        self.assertEqual(self.succeed("replay", "1", *CALM), clean)

    def test_hosts_and_variables(self):
        show = "run = 'echo $PICCOLO_HOST $PICCOLO_INDEX $PICCOLO_SEED $A $B'\n"
        self.write("piccolo.toml", f'env = {{ A = 1, B = "top" }}\n[node.n]\ncount = 2\n{show}[node.s]\non = "n"\n{show}'
                   f'env = ["B=own"]\n[node.one]\non = "n2"\n{show}[client.c]\ncount = 2\n{show}')
        self.expect(0, ["replay", "7", *CALM], "n2    n2 2 7 1 top\n", "s1    n1 1 7 1 own\n", "one   n2 2 7 1 top\n",
                    "c2    c2 2 7 1 top\n")

    def test_commands_are_those_of_sh(self):
        commands = ("printf [%s] $E a", 'printf %s- "$E" $S "$S" \'$S\' ${S}x', "printf %s- a\\ b \\$S a#b #c", "echo 'a\\tb'",
                    "X=$S Y=$X printenv Y", "X=1 printf %s- $X x", "printf %s- da*a $G", "cd /; pwd", "exec echo a", "umask",
                    "printf %s- $((1 + 2)) `echo a` ${NONE:-b} $ a$", "echo a |\n cat", "printf %s- ~")
        self.write("data", "")
        variables = {"E": "", "S": "a  b", "G": "d*", "HOME": "/", "PATH": os.environ["PATH"]}
        text = "env = " + json.dumps([f"{name}={value}" for name, value in variables.items()]) + "\n"
        text += "".join(f"[node.n{index:04}]\nrun = {json.dumps(each)}\n" for index, each in enumerate(commands))
        self.write("piccolo.toml", text)
        log = self.succeed("replay", "1", "--faults", "none", "--duration", "1s")
        for index, command in enumerate(commands):
            real = subprocess.run(["sh", "-c", command], env=variables, capture_output=True, text=True, check=True, umask=0o22)
            with self.subTest(command):
                self.assertRegex(log, f"n{index:04} " + "".join(f"\\x{ord(c):02x}" if c != "\t" else r"\S*\s*"
                                                                for c in real.stdout.rstrip("\n")) + "\n")

    def test_the_speed_of_the_disks(self):
        self.write("piccolo.toml", '[disk]\nsync = "700ms"\n[node.a]\nrun = "echo > f; sync f; echo synced; sleep 9"\n')
        log = self.expect(0, ["replay", "1", *CALM], "a: disk: latency 10us, sync 700ms, bandwidth 500MB/s\n")
        self.assertRegex(log, r" 0\.[3-9]\d+  a     synced")

    def test_every_command_works_with_it(self):
        self.write("sub/system.toml", LOSES)
        file = ["-f", "sub/system.toml"]
        for shard in ("1", "2"):
            self.expect(1, [*file, "--seeds", "1..2", "--shard", f"{shard}/2", "--jsonl", shard], "n2 printed `lost`")
        self.expect(1, ["merge", "1", "2"], "2 of 2 seeds FAILED", "replay 1 -f sub/system.toml")
        self.expect(0, [*file, "diff", "1"], "the traces are equal")
        self.expect(0, [*file, "when", "1", "--continuations", "2"], "never_prints")
        self.expect(0, [*file, "shrink", "1", "-o", "repro.toml"])
        repro = Path("repro.toml").read_text()
        self.assertNotIn("pause", repro)
        for line in ('sync = "3ms"', 'on = "n"', 'setup = "true"', 'directory = "sub"', 'stop_timeout = "2s"'):
            self.assertIn(line, repro)
        os.remove("sub/system.toml")
        self.write("piccolo.toml", "not read")
        self.expect(1, ["replay", "repro.toml"], "still fails `never_prints`")

    def test_mistakes(self):
        for text, *expected in (
                (NODE + 'redy = "true"', "piccolo.toml:3:1", "did you mean `ready`"),
                (NODE + 'final = "true"', "piccolo.toml:3:1", "`final`"),
                ('finl = "true"\n' + NODE, "piccolo.toml:1:1", "did you mean `final`"),
                (NODE + 'ready = "nosuch -x"', "piccolo.toml:3:9", "no program `nosuch`"),
                (NODE + 'ready = " "', "piccolo.toml:3:9", "empty"),
                (NODE + 'ready = ["true"]', "piccolo.toml:3:9", "a command in quotes"),
                (NODE + 'leader = "a("', "piccolo.toml:3:10", "not a regular expression"),
                (NODE + 'count = 0', "piccolo.toml:3:9", "1 to 64"),
                (NODE + 'env = { "A B" = "x" }', "piccolo.toml:3:", "not a variable"),
                (NODE + '[node.b]\nrun = "true"\non = "b"', "piccolo.toml:5:6", "neither a node"),
                (NODE + '[node.b]\nrun = "true"\non = "a"\ncount = 2', "piccolo.toml:6:1", "remove `count`"),
                (NODE + 'count = 2\n[client.a1]\nrun = "true"', "piccolo.toml:4:9", "`a1` is the name of another"),
                (NODE + 'count = 64\n[client.c]\nrun = "true"', "more than 64 hosts"),
                ('final = "true"\n[node.final]\nrun = "true"', "two programs are called `final`"),
                (NODE + '[client.c]\nrun = "true"\nready = "true"', "piccolo.toml:5:1", "`ready`"),
                (NODE + '[disk]\nbandwidth = "unlimited"', "piccolo.toml:4:13", "disk bandwidth cannot be unlimited"),
                ('final = "true"', "[node.NAME]"), ("", "piccolo run init")):
            with self.subTest(text):
                self.write("piccolo.toml", text)
                self.refuse(FEW, *expected)
        self.refuse(["-f", "none.toml"], "none.toml: no such file")

    def test_many_nodes_are_refused_in_linear_time(self):
        def cpu_seconds(count):
            self.write("piccolo.toml", "".join(f'[node.a{number}x]\nrun = "true"\n' for number in range(count)))
            before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
            self.refuse(["scenario", "check", "piccolo.toml"], "piccolo.toml:129:", "more than 64 hosts")
            return resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before

        self.assertLess(cpu_seconds(30_000), 20 * cpu_seconds(3000) + 1)


class Init(RunTest):
    def test_its_file_finds_a_lost_write_and_passes_with_the_safe_setting(self):
        self.expect(0, ["init"], "wrote piccolo.toml")
        lose = ["--seeds", "1..10", "--shard", "none", "--duration", "4s", "--fault", "2.5s power off db, back in 1s"]
        self.expect(1, [*lose, "--max-failures", "1"], "failed `writes`")
        safe = Path("piccolo.toml").read_text().replace("only yes", "only yes --appendfsync always")
        self.write("piccolo.toml", safe.replace("# known", "known"))
        self.expect(0, lose)

    def test_it_replaces_nothing(self):
        self.write("piccolo.toml", "mine")
        self.refuse(["init"], "`piccolo.toml` exists")
        self.refuse(["init", "-f", "new.toml", *IDLE], "omit them")
        self.assertEqual(os.listdir(), ["piccolo.toml"])
        self.assertEqual(Path("piccolo.toml").read_text(), "mine")


if __name__ == "__main__":
    main()
