"""A run knows its inputs: campaigns freeze them, and repro files record them."""

import json
import os
import re
import shutil
import subprocess
import tomllib
from pathlib import Path

import support
from support import main
from workspace import RunTest

PROGRAMS = 'duration = "1s"\n[node.n]\nrun = "sleep 1000"\n[client.c]\nrun = "{}"\n[faults]\nkinds = "none"\n'
FAILS = "echo '@fail bug: found'\n"


class Project(RunTest):
    def setUp(self):
        super().setUp()
        self.top = Path.cwd()
        os.mkdir("tmp")
        os.environ["TMPDIR"] = str(self.top / "tmp")
        self.addCleanup(os.environ.pop, "TMPDIR")
        self.addCleanup(lambda: self.assertEqual(os.listdir(self.top / "tmp"), [], "temporary files are left"))
        self.write("project/piccolo.toml", PROGRAMS.format("sh client.sh; sleep 1000"), 0o644)
        os.chdir("project")

    def shrink(self, *words, **more):
        self.expect(0, ["shrink", "1", "--jobs", "1", "-o", "repro.toml", *words], **more)
        return tomllib.loads(Path("repro.toml").read_text())


class Freezing(Project):
    def campaign_with(self, change, *words):
        """Changes files once seed 1 has failed. A full pipe stops the campaign before it can start the last seeds."""
        os.mkfifo("../log")
        command = [support.PICCOLO, "--seeds", "1..400", "--keep-going", "--shard", "none", "--jobs", "2", "--json", "--jsonl",
                   "../log"]
        with subprocess.Popen([*command, *words], stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL) as campaign, open("../log") as log:
            while '"failure"' not in log.readline():
                pass
            change()
            log.read()
            return json.load(campaign.stdout)

    def test_a_campaign_keeps_the_files_that_it_began_with(self):
        padding = "x" * 1000  # so that the records of a few seeds fill the pipe
        self.write("client.sh", f'. ../shared.sh; [ -e new ] || echo "@fail old: $value $(ls lib) {padding}"\n')
        self.write("../shared.sh", "value=first\n")
        self.write("lib/a", "")

        def change():
            with open("../shared.sh", "r+") as in_place:
                in_place.write("value=other\n")
            self.write("new", "")
            self.write("lib/b", "")
            os.remove("client.sh")
            self.write("piccolo.toml", "not TOML")

        report = self.campaign_with(change, "--check", "all")
        self.assertEqual(report["failed"], 400)
        (group,) = report["failures"]
        self.assertEqual({each["invariant"] for each in group["examples"]}, {"old"})
        self.assertTrue(all("first a x" in each["detail"] and "other" not in each["detail"] for each in group["examples"]))

    def test_a_missing_copy_is_an_internal_error(self):
        self.write("client.sh", f'echo "@fail old: {"x" * 1000}"\n')
        os.mkfifo("../log")
        command = [support.PICCOLO, "--seeds", "1..400", "--keep-going", "--shard", "none", "--jobs", "1", "--jsonl", "../log"]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as campaign:
            with open("../log") as log:
                while '"failure"' not in log.readline():
                    pass
                for copy in self.top.glob("tmp/*/*"):
                    copy.unlink()
                later = [json.loads(line) for line in log]
            errors = campaign.communicate()[1]
        self.assertIn("internal error: another program has removed the simulator's copy of `", errors)
        self.assertEqual(campaign.returncode, 5)
        self.assertEqual([each for each in later if each.get("invariant") != "old"], [])

    def test_runs_do_not_see_what_piccolo_writes(self):
        self.write("client.sh",
                   'echo "@fail listing: $(find . | sort | xargs) $(stat -c %h . ; ls -d found junit.xml 2>/dev/null)"\n')
        os.mkdir("reports")
        outputs = ["--out", "found", "--junit", "junit.xml", "--jsonl", "reports/log", "--report", "page.html"]
        first = self.result(1, ["--seeds", "1..1", "--shard", "none", *outputs])["failures"][0]["examples"][0]
        self.assertIn("listing: . ./client.sh ./piccolo.toml 2\n", "listing: " + first["detail"] + "\n")
        self.expect(1, ["replay", "1", "--jsonl", "trace", "--pcapng", "packets", "--perfetto", "timeline"])
        self.shrink()
        self.write(".git/HEAD", "")
        self.assertEqual(self.result(1, ["replay", "1"])["trace_hash"], first["trace_hash"])

    def test_other_files_of_an_output_directory_stay_visible(self):
        self.write("client.sh", 'echo "@fail listing: $(ls data) $(cat .git/HEAD)"\n')
        self.write("data/mine", "")
        self.write(".git/HEAD", "main")
        for _ in range(2):
            self.expect(1, ["--seeds", "1..1", "--shard", "none", "--out", "data"], "mine main")


class Replaying(Project):
    def setUp(self):
        super().setUp()
        self.write("client.sh", ". ./module.sh; . ../outside.sh; ls plugins; [ -e flag ] || [ $limit = 2 ] || " + FAILS)
        self.write("module.sh", "limit=1\n")
        self.write("../outside.sh", "")
        self.write("plugins/a", "")
        self.repro = self.shrink()["repro"]

    def test_the_file_records_the_run(self):
        self.assertEqual(self.repro["trace_hash"], self.result(1, ["replay", "repro.toml"])["trace_hash"])
        self.assertIn(self.repro["version"], self.expect(0, ["--version"]))
        self.assertLessEqual({"client.sh", "module.sh", "plugins/", str(self.top / "outside.sh")}, set(self.repro["digests"]))
        self.assertTrue(any("/libc.so" in name for name in self.repro["digests"]))
        self.assertNotIn(str(Path.cwd()), Path("repro.toml").read_text())

    def test_the_same_run(self):
        self.write("notes.txt", "")
        self.expect(1, ["replay", "repro.toml"], "\nsame run", "still fails `bug`")
        self.assertEqual(self.result(1, ["replay", "repro.toml"])["repro"]["result"], "same run")

    def test_another_run_that_fails(self):
        self.write("plugins/b", "")
        self.write("../outside.sh", "echo more\n")
        output = self.expect(1, ["replay", "repro.toml"], "different run that fails;", "`plugins/` lists other files",
                             "outside.sh` has changed", "still fails `bug`")
        self.assertNotIn("module.sh`", output)

    def test_another_run_that_passes(self):
        self.write("module.sh", "limit=2\n")
        self.expect(0, ["replay", "repro.toml"], "different run that passes;", "  `module.sh` has changed",
                    "no longer fails `bug`")
        self.write("module.sh", "limit=1\n")
        self.write("flag", "")
        repro = self.result(0, ["replay", "repro.toml"])["repro"]
        self.assertEqual((repro["result"], repro["changes"]),
                         ("different run that passes", ["`flag` is new, or was not read before"]))

    def test_another_version(self):
        text = re.sub(r'version = ".*"', 'version = "0.0.1"', Path("repro.toml").read_text())
        self.write("repro.toml", re.sub(r'trace_hash = ".*"', 'trace_hash = "1"', text))
        self.expect(1, ["replay", "repro.toml"], "Piccolo has changed from 0.0.1 to ")
        self.write("repro.toml", re.sub(r'trace_hash = ".*"', 'trace_hash = "xyz"', text))
        self.refuse(["replay", "repro.toml"], "not a trace hash")


class Places(Project):
    def test_path_entries_of_the_project_move_with_it(self):
        self.write("client.sh", "cd /; tool\n")
        self.write("venv/bin/tool", "#!/bin/sh\n" + FAILS)
        repro = self.shrink(env={"PATH": f"{Path.cwd()}/venv/bin:/usr/bin"})
        self.assertTrue(repro["path"].startswith("$PWD/venv/bin:/usr/bin"), repro["path"])
        os.chdir(self.top)
        os.rename("project", "other name")
        self.expect(1, ["replay", "other name/repro.toml"], "still fails `bug`")

    def test_a_program_that_is_elsewhere_on_this_machine(self):
        self.write("client.sh", "tool\n")
        self.write("../ci/tool", "#!/bin/sh\n" + FAILS)
        self.shrink(env={"PATH": f"{self.top}/ci:/usr/bin"})
        os.rename("../ci", "../laptop")
        self.expect(1, ["replay", "repro.toml"], "still fails `bug`", env={"PATH": f"{self.top}/laptop:/usr/bin"})

    def test_what_only_the_cached_init_reads_counts(self):
        self.write("piccolo.toml",
                   '[node.n]\ninit = "cp template data"\nrun = "sh data"\nchecks = true\n[faults]\nkinds = "none"\n')
        self.write("template", FAILS + "sleep 1000\n")
        self.assertIn("template", self.shrink()["repro"]["digests"])

    def test_very_many_files_share_digests(self):
        self.write("client.sh", "cat data/*/* >/dev/null; cat data/0/*0 | grep x; " + FAILS)
        for number in range(2000):
            self.write(f"data/{number % 2}/{'n' * 220}{number}", "")
        digests = self.shrink()["repro"]["digests"]
        self.assertIn("data/0/**", digests)
        shutil.copy("client.sh", f"data/0/{'n' * 220}0")
        self.assertNotIn("data/1/",
                         self.expect(1, ["replay", "repro.toml"], "`data/0/**` has changed").rpartition("trace hash")[2])


if __name__ == "__main__":
    main()
