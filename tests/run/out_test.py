"""`--out`, and shrinking that is cut short."""

import json
import os
import re
import signal
import subprocess
from pathlib import Path

import support
from support import main, piccolo
from workspace import CALM, FEW, IDLE, RunTest

# Aborts at its second start.
SERVER = "#!/bin/sh\necho start >> starts; echo up\n[ $(wc -l < starts) -lt 2 ] || kill -ABRT $$\nexec sleep 1000\n"
FAULTS = ["--fault", "1s pause db for 1s", "--fault", "4s kill db, restart in 1s", "--fault", "9s pause db for 1s"]
CRASH = ["--node", "db=./server", *FAULTS, "--duration", "20s"]
ONE = ["--seeds", "1..1", "--shard", "none"]


def files_in(directory):
    return {str(path.relative_to(directory)): path.read_bytes() for path in Path(directory).rglob("*") if path.is_file()}


class Out(RunTest):
    def setUp(self):
        super().setUp()
        self.write("project/server", SERVER)
        os.chdir("project")

    def test_it_has_the_repro_the_page_the_output_and_the_files(self):
        self.expect(1, [*CRASH, *ONE, "--out", "out"], "shrunk to 1 of 3 faults", "out/seed-1-crash/report.html")
        files = files_in("out/seed-1-crash")
        self.assertEqual(set(files),
                         {"repro.toml", "failure.txt", "report.html", "output/db.log", "files/db/starts", "bundle.tar.zst",
                          "bundle.txt"})
        self.assertEqual(files["files/db/starts"], b"start\nstart\n")
        self.assertRegex(files["output/db.log"].decode(), r"(?s)  up\n.*process killed\n.*  up\n")
        page = json.loads(re.search(r'id="data">(.*?)</script>', files["report.html"].decode())[1])
        self.assertEqual((len(page["faults"]), page["violation"]["invariant"]), (1, "crash"))
        repro = os.path.abspath("out/seed-1-crash/repro.toml")
        os.chdir("/")
        self.expect(1, ["replay", repro], "still fails `crash`", page["hash"])

    def test_each_group_gets_a_directory(self):
        client = ["--client", "sh -c 'echo @fail $(shuf -n1 -e one two)'"]
        done = piccolo(*IDLE, *client, *CALM, "--seeds", "1..6", "--shard", "none", "--out", "out", "--json")
        self.assertEqual((done.code, len(json.loads(done.out)["failures"])), (1, 2))
        self.assertEqual(sorted(path.parent.name[-3:] for path in Path("out").glob("*/repro.toml")), ["one", "two"])

    def test_a_campaign_that_passes_leaves_nothing(self):
        self.expect(0, [*IDLE, *CALM, *FEW, "--out", "out"])
        self.assertEqual(os.listdir("out"), [])

    def test_shrinking_does_not_turn_one_group_into_another(self):
        self.write("server", """#!/bin/sh
            [ -e cause ] || { : > cause; sleep 1; echo "bad [$(shuf -n1 -e page index)]" > cause; exec sleep 1000; }
            [ -s cause ] && cat cause || echo 'bad [page]'; exit 1""")
        self.expect(3, ["--node", "db=./server", "--fault", "2s kill db, restart in 1ms", "--duration", "3s", "--seeds", "1..6",
                        "--shard", "none", "--recovery-timeout", "2s", "--out", "out"])
        causes = [re.search(r"after `(.*?)`", path.read_text())[1] for path in Path("out").glob("*/failure.txt")]
        self.assertCountEqual(causes, ["bad [index]", "bad [page]"])
        self.assertFalse(any("known" in path.read_text() for path in Path("out").glob("*/repro.toml")))

    def test_a_power_loss_is_the_same_cause_as_a_crash(self):
        text = """duration = "10s"
            [node.db]
            run = "test -e {0} && echo again; touch {0}; sync; exec sleep 1000"
            never_prints = "again"
            [faults]
            kinds = "{1}"
            crash.rate = "30 per minute"
            power-loss.rate = "30 per minute"
            """
        self.write("piccolo.toml", text.format("old", "crash,power-loss"))
        self.assertNotIn("also fails", self.expect(1, [*FEW, "--out", "out"], "kill db"))
        self.write("piccolo.toml", text.format("/dev/shm/old", "crash,power-loss"))
        self.assertNotIn("also fails", self.expect(1, [*FEW, "--out", "out"]))

    def test_it_changes_nothing_that_is_there(self):
        self.write("out/seed-1-crash/repro.toml", "mine")
        os.mkdir("elsewhere")
        os.symlink("../elsewhere", "out/seed-1-crash.2")
        self.expect(1, ["sim", "--seed", "1", *CRASH, "--out", "out"], "out/seed-1-crash.3/repro.toml")
        self.expect(0, ["shrink", "out/seed-1-crash.3/repro.toml", "--out", "out"], "out/seed-1-crash.4/files")
        self.assertEqual((files_in("out/seed-1-crash"), os.listdir("elsewhere")), ({"repro.toml": b"mine"}, []))

    def test_names_and_links_of_programs_stay_inside(self):
        self.write("client.sh", "ln -s .. up; echo x > ../above; printf '\\033[2Jtext\\n@fail ../../x y\\n'\n")
        self.expect(1, [*IDLE, "--client", "sh client.sh", *CALM, *ONE, "--out", "out"], "c1.left-out.txt")
        self.assertEqual((os.listdir(".."), sorted(os.listdir("."))), (["project"], ["client.sh", "out", "server"]))
        self.assertEqual(os.listdir("out"), ["seed-1-x-y"])
        self.assertFalse([path for path in Path("out").rglob("*") if path.is_symlink()])
        self.assertIn("\\x1b[2Jtext", Path("out/seed-1-x-y/output/c1.log").read_text())

    def test_long_output_keeps_its_end(self):
        self.write("client.sh", "yes $(printf %09999d 0) | head -n 600; echo @fail late\n")
        self.expect(1, [*IDLE, "--client", "sh client.sh", *CALM, *ONE, "--check", "none", "--out", "out"])
        text = Path("out/seed-1-late/output/c1.log").read_text()
        self.assertLess(len(text), 4.1 * 2**20)
        self.assertRegex(text[:100], r"^-- \d+ earlier lines omitted")
        self.assertIn("@fail late", text[-200:])

    def test_a_directory_that_cannot_be_written_is_refused_at_once(self):
        self.refuse([*IDLE, "--seeds", "1..1000000", "--shard", "none", "--out", "server"], "--out", "`server`")
        self.refuse([*IDLE, "--shard", "none", "--out", ""], "--out")

    def test_shrinking_can_continue_after_its_time_budget(self):
        self.expect(1, [*CRASH, *ONE, "--out", "out", "--shrink-budget", "1ns"], "shrunk to 3 of 3 faults",
                    "shrink out/seed-1-crash/repro.toml --out ./out")
        self.expect(0, ["shrink", "out/seed-1-crash/repro.toml", "-o", "r.toml", "--time-budget", "1ns"],
                    "shrink r.toml -o r.toml")
        self.expect(0, ["shrink", "r.toml", "-o", "r.toml"], "shrinking faults: 1 of 3 faults", "no simpler run fails")
        self.expect(1, ["replay", "r.toml"], "still fails `crash`")

    def test_shrinking_tries_the_likely_kinds_of_faults_first(self):
        noise = [word for at in range(1000, 4000, 30) for word in ("--fault", f"{at}ms db refuses connections for 10ms")]
        output = self.expect(0, ["shrink", "1", *CRASH, *noise, "--jobs", "1", "-o", "r.toml"])
        runs = re.search(r"shrinking faults: 1 of 103 faults, .* (\d+) runs", output)
        self.assertLessEqual(int(runs[1]), 3, output)

    def test_an_interruption_keeps_the_best_result(self):
        with subprocess.Popen([support.PICCOLO, "shrink", "1", *CRASH, "-o", "r.toml"], stderr=subprocess.PIPE, text=True) as run:
            self.assertTrue(any("1 of 3 faults" in line for line in run.stderr))
            run.send_signal(signal.SIGINT)
            run.stderr.read()
        self.assertEqual(run.returncode, 0)
        self.assertIn("3 faults to 1,", Path("r.toml").read_text())
        self.expect(1, ["replay", "r.toml"], "still fails `crash`")

    def test_the_emitted_test_fails_until_the_bug_is_fixed(self):
        self.expect(0, ["shrink", "1", *CRASH, "--emit-test", "-o", "crash_test"])
        path = {"PATH": os.path.dirname(support.PICCOLO)}
        self.assertEqual(subprocess.run("./crash_test", env=path, capture_output=True, check=False).returncode, 1)
        self.write("server", "#!/bin/sh\nexec sleep 1000\n")
        self.assertEqual(subprocess.run("./crash_test", env=path, capture_output=True, check=False).returncode, 0)


if __name__ == "__main__":
    main()
