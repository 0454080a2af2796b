"""Repro files of existing programs."""

import os
import shutil
from pathlib import Path

from support import main, piccolo
from workspace import RunTest

SERVER = "#!/bin/sh\n[ -e started ] && kill -ABRT $$\n: > started; exec sleep 1000\n"
STILL = "still fails `crash` at "
# As commit b283275 writes it.
OLD = """world = "programs"
duration = "1s"
heal = "all"
order = "fifo"
buggify = false
events_max = 20000000
[faults]
list = ["500ms kill a, restart in 1ms"]
[repro]
seed = 1
invariant = "exception"
"""


class Repro(RunTest):
    shrunk = ""  # the repro file, which is the same for all cases

    def setUp(self):
        super().setUp()
        self.write("project/bin/server", SERVER)
        self.write("project/start", '#!/bin/sh\n[ "$MODE $1" = "a b $HOME" ] || exit 9\nexec server\n')
        self.write("project/client.sh", "true\n")
        os.mkdir("project/repros")
        os.chdir("project")
        if Repro.shrunk:
            self.write("repros/r.toml", Repro.shrunk, 0o644)
            return
        self.expect(0, ["--node", "db=MODE='a b' $START /", "--node", "db=sleep 1000", "--client", "sh client.sh",
                        "shrink", "1", "--fault", "2s kill db, restart in 1s", "-o", "repros/r.toml"],
                    "no simpler run fails", env={"PATH": "repros:bin:/usr/bin", "START": "./start"})
        Repro.shrunk = Path("repros/r.toml").read_text()

    def test_it_replays_alone_from_any_directory(self):
        first = self.expect(1, ["replay", "repros/r.toml"], STILL)
        self.assertNotIn("since the repro file", first)
        self.assertIn("trust this file as you would a script", Path("repros/r.toml").read_text())
        os.chdir("..")
        self.expect(1, ["replay", "project/repros/r.toml"], STILL)
        os.rename("project", "moved")
        self.assertNotIn("since the repro file", self.expect(1, ["replay", "moved/repros/r.toml"], STILL))

    def test_a_moved_file_finds_the_programs_in_the_working_directory(self):
        shutil.copy("repros/r.toml", "..")
        self.expect(1, ["replay", "../r.toml"], STILL)

    def test_the_other_commands_take_it(self):
        self.expect(0, ["when", "repros/r.toml", "--points", "2", "--continuations", "3"], "failed `crash`")
        self.expect(1, ["--scenario", "repros/r.toml", "--seeds", "1..2", "--shard", "none"], "2 of 2 seeds FAILED")
        self.expect(0, ["scenario", "check", "repros/r.toml"], "valid")
        self.expect(0, ["shrink", "repros/r.toml", "-o", "again.toml"], "no simpler run fails")
        self.expect(1, ["replay", "again.toml"], STILL)

    def test_it_says_which_file_has_changed(self):
        self.write("client.sh", "true # changed\n")
        self.expect(1, ["replay", "repros/r.toml"], "warning: `client.sh` has changed since the repro file", STILL)
        self.write("bin/server", "#!/bin/sh\nexec sleep 1000 3> open\n")
        warning = "warning: `bin/server` has changed since the repro file was written\n"
        self.expect(0, ["replay", "repros/r.toml"], warning, "no longer fails `crash`")
        self.expect(0, ["replay", "repros/r.toml", "--json"], warning)
        self.expect(0, ["--scenario", "repros/r.toml", "--seeds", "1..1", "--shard", "none"], warning)
        os.remove("start")
        self.refuse(["replay", "repros/r.toml"], "db: there is no program", "start")

    def test_and_which_command(self):
        self.expect(0, ["replay", "repros/r.toml", "--node", "db=/bin/true"], "no longer fails",
                    "warning: the nodes have changed since the repro file was written: `db=/bin/true`, not `db=MODE=")

    def test_and_which_program_takes_the_place_of_another(self):
        self.write("repros/server", "#!/bin/sh\nexec sleep 1000\n")
        self.expect(0, ["replay", "repros/r.toml"], "no longer fails", "`repros/server` is new")

    def test_programs_of_the_file_keep_their_directory_and_path(self):
        os.chdir("..")
        self.write("mine", "#!/bin/sh\n")
        self.expect(1, ["replay", "project/repros/r.toml", "--client", "./mine"], STILL, "the clients have changed")

    def test_standard_output_can_be_saved_anywhere(self):
        self.write("../saved.toml", piccolo("shrink", "repros/r.toml").out)
        os.chdir("..")
        self.expect(1, ["replay", "saved.toml"], STILL)

    def test_a_command_that_is_not_utf_8_stays_out_of_the_file(self):
        node = ["--node", b"a=bin/server \xe9"]
        self.expect(0, [*node, "shrink", "1", "--fault", "2s kill a, restart in 1s", "-o", "r.toml"], "not UTF-8")
        self.expect(1, [*node, "replay", "r.toml"], STILL)

    def test_a_file_without_programs_still_works(self):
        self.write("old.toml", OLD)
        self.expect(1, ["--node", "a=bin/server", "replay", "old.toml"], "still fails `exception` at ")
        self.expect(0, ["--node", "a=bin/server", "shrink", "old.toml", "-o", "new.toml"], "no simpler run fails")
        self.expect(1, ["replay", "new.toml"], STILL)
        self.refuse(["replay", "old.toml"], "--node NAME=COMMAND")

    def test_mistakes_in_the_file(self):
        for text, *expected in (('[node.a]\nrn = "true"\n', "2:1", "did you mean `run`"), ("[node.a]\n", "has no `run`"),
                                ('[node]\nrun = "true"\n', "[node.NAME]"),
                                ('[node."a b"]\nrun = "true"\n', "name of a host"),
                                ('[node.a]\nrun = "true"\n[client.a]\nrun = "true"\n', "rename this one"),
                                ('[node.a]\nrun = "true"\ndirectory = "gone"\n', "no directory `gone`")):
            with self.subTest(text):
                self.write("wrong.toml", text)
                self.refuse(["--scenario", "wrong.toml"], *expected)


if __name__ == "__main__":
    main()
