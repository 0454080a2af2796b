"""No name that a program or a user has chosen begins a line of the output, where a CI runner would take it for a command."""

import os
import shutil

from support import main, piccolo
from workspace import RunTest

NAME = "a\n::notice::b"
ONE = ["--seeds", "1..1", "--shard", "none", "--jobs", "1"]
WRITER = 'name=$(printf "a\\n::notice::b"); while :; do echo 1234 >> "$name"; mv "$name" "$name.2"; sleep 1; done'
LOSS = ["--node", "db=sh writer.sh", "--duration", "4s", "--fault", "2.5s power off db, back in 1s", "--file-system", "posix"]


class LogLines(RunTest):
    def check(self, words, *texts):
        done = piccolo(*words)
        output = done.out + done.err
        self.assertNotRegex(output, r"(?m)^[ |]*::notice")
        for text in texts:
            self.assertRegex(output, text)

    def test_names_of_files(self):
        self.write("writer.sh", WRITER)
        self.check(["replay", "1", *LOSS, "--detail", "data"], r"append `.*a\\n::notice::b`",
                   r"rename `.*` to `.*a\\n::notice::b.2`", r"power loss: .*a\\n::notice::b")

    def test_the_name_of_a_program_that_crashes(self):
        shutil.copy("/bin/dash", NAME)
        self.write("piccolo.toml", '[node.db]\nrun = "sleep 99"\ninit = "sh init.sh"')
        self.write("init.sh", f"exec './{NAME}' -c 'kill -SEGV $$'")
        self.check(ONE, r"`a\\n::notice::b` crashed with SIGSEGV")

    def test_the_name_of_a_program_that_hangs(self):
        shutil.copy("/bin/sleep", NAME)
        self.check(["stress", *ONE, "--", f"./{NAME}", "1000"], r"thread \d+ of `a\\n::notice::b` waits")

    def test_a_command_of_several_lines_is_the_same_in_a_new_process(self):
        self.expect(1, [*ONE, "--faults", "none", "--duration", "1s", "--node", "db=sleep 99", "--client",
                        "echo '$' \"'\" \\\\\n\techo @fail second: é; sleep 99"], "failed `second`", ": é")


class VariablesOfStress(RunTest):
    def stress(self, *words, **variables):
        done = piccolo("stress", *ONE, *words, env={"PATH": os.environ["PATH"], "HOME": os.getcwd(), "TERM": "dumb"} | variables)
        return done.out + done.err

    def test_it_names_those_that_it_drops_and_keeps_no_value(self):
        self.write("test", '#!/bin/sh\n[ -n "$SLOW" ]\n')
        output = self.stress("--out", "found", "--no-bundle", "--", "./test", SLOW="value-of-slow", **{NAME: "x"})
        self.assertIn("does not get your environment variables (SLOW, a\\n::notice::b)", output)
        self.assertIn("failed `test succeeds`", output)
        files = [os.path.join(where, name) for where, _, names in os.walk("found") for name in names]
        self.assertTrue(any(each.endswith("repro.toml") for each in files))
        for each in files:
            with open(each, "rb") as file:
                self.assertNotIn(b"value-of-slow", file.read())

    def test_no_note_if_the_test_gets_all(self):
        self.write("test", '#!/bin/sh\n[ -n "$SLOW" ]\n')
        for words in (["env", "SLOW=1", "./test"], ["env", "SLOW=a b", "./test"], ["sh", "-c", "SLOW=$SLOW ./test"]):
            output = self.stress("--", *words, SLOW="1")
            self.assertIn("passed", output)
            self.assertNotIn("environment variables", output)


if __name__ == "__main__":
    main()
