"""Aimed faults in piccolo.toml: roles, clients, probes, files, limits and upgrades."""

import re
from pathlib import Path

from support import main
from workspace import FEW, RunTest

NODES = """duration = "8s"
recovery_timeout = "2s"
[node.n]
count = 3
run = "[ $PICCOLO_HOST = n2 ] && echo I lead; echo version 1; exec sleep 1000"
"""
LEADER = 'leader = "I lead"\n'
# The lease of the lock is over after two seconds.
HOLDER = """[client.holder]
run = "t=$(date +%s); echo @reached locked; sleep 1; [ $(($(date +%s) - t)) -le 2 ] || echo @fail lease"
"""


class Aim(RunTest):
    def test_a_fault_hits_the_leader_and_the_log_says_who_it_was(self):
        self.write("piccolo.toml", NODES + LEADER)
        self.expect(0, ["replay", "1", "--verbose",
                        "--fault", "1s kill leader, restart in 1s", "--fault", "1.5s pause leader for 1s"],
                    "fault: kill n2, restart in 1s (aimed at leader)", "1 faults hit the role `leader`",
                    "warning: `pause leader for 1s` did not begin, because no running process had the role `leader`")

    def test_a_campaign_does_not_pass_if_its_role_or_probe_never_came(self):
        self.write("piccolo.toml", NODES + 'leader = "elected"\n')
        self.expect(0, FEW, "warning: no fault found a running process with the role `leader`")
        for words in (["--targets", "leader,nodes"], ["--fault", "1s kill leader, restart in 1s"]):
            self.expect(6, [*FEW, *words], "FAILED: no running process had the role `leader` when a fault was aimed at it")
        self.write("piccolo.toml", NODES + LEADER)
        self.assertNotIn("no fault found", self.expect(0, FEW))
        self.write("piccolo.toml", NODES + HOLDER + '[faults]\nwhen = "lockd"\n')
        self.expect(6, FEW, 'FAILED: no fault began at the probe "lockd"')

    def test_a_paused_lock_holder_is_found_only_on_request_and_shrinks(self):
        faults = '[faults]\nkinds = "pause"\nhosts_max = "minority"\nwhen = "locked"\n'
        self.write("piccolo.toml", NODES + HOLDER + faults + 'pause.rate = "60 per minute"\npause.lasts = "3s..4s"\n')
        self.assertEqual(self.result(6, FEW)["failed"], 0)  # a sleeping node does not notice a pause
        self.expect(1, [*FEW, "--targets", "clients", "--out", "out"], "`lease`", "--targets clients")
        (repro,) = Path("out").rglob("*.toml")
        self.assertRegex(repro.read_text(), r'hosts_max = "minority"\nlist = \[\n  "[^\n]*pause holder for [^\n]*\n\]')
        self.expect(1, ["replay", str(repro)], "failed `lease`")

    def test_only_matching_files_are_damaged_and_the_log_names_them(self):
        self.write("piccolo.toml", """duration = "8s"
recovery_timeout = "2s"
[node.a]
run = "mkdir -p data; while :; do echo x >> data/1.blk; echo y >> data/meta; read x < data/1.blk; sleep 1; done"
[faults]
kinds = "damage"
files = "data/*.blk"
damage.rate = "1 per second"
preempt.max = 0
""")
        log = self.expect(0, ["replay", "1"], "damage: flipped a bit of byte", "of `data/1.blk`", "to `data/1.blk` went to")
        self.assertNotIn("data/meta`", log)

    def test_a_stalled_file_leaves_the_others_alone(self):
        self.write("piccolo.toml", 'duration = "8s"\n[node.a]\nrun = "sleep 2; echo > b; echo one; echo > a.wal; echo two"\n')
        log = self.expect(0, ["replay", "1", "--fault", "1s stall the disk of a for 4s in files *.wal"])
        self.assertRegex(log, r"(?s) 2\.\d+  a +one\n.* 5\.\d+  a +two\n")

    def test_upgrades_mix_two_versions_whatever_the_kinds_are(self):
        self.write("piccolo.toml", NODES + 'upgrade = "echo version 2; exec sleep 1000"\n')
        log = self.expect(0, ["replay", "1", "--faults", "clock-drift", "--verbose"], "version 2", "fault: upgrade n")
        self.assertNotIn("exited", log.split("statistics:")[1])
        self.assertRegex(log, r"(?m)^  upgrade +([1-3]) +\1$")
        for words in (["--faults", "none"], ["--faults-max", "upgrade=0"]):
            self.assertNotIn("version 2", self.expect(0, ["replay", "1", *words]))

    def test_flags_limit_the_faults_and_are_printed_for_a_replay(self):
        self.write("piccolo.toml", NODES)
        words = ["--faults", "kill,power-loss", "--hosts-max", "1", "--faults-max", "1,crash=0"]
        log = self.expect(0, ["replay", "--verbose", "1", *words], " ".join(words[:4]), "1,crash=0")
        self.assertEqual((log.count("fault: power off"), log.count("fault: kill")), (1, 0))

    def test_a_kind_has_its_own_duration(self):
        self.write("piccolo.toml", NODES + '[faults]\nkinds = "crash"\ncrash = { lasts = "2s..3s", rate = "1 per second" }\n')
        times = re.findall(r"fault: kill n\d, restart in (\S+)", self.expect(0, ["replay", "1"]))
        self.assertGreater(len(set(times)), 1)
        for time in times:
            self.assertRegex(time, r"\A2(\.\d+)?s\Z")

    def test_bad_aims_get_one_message(self):
        for faults, message in [
            ('hosts_max = "half"', "piccolo.toml:7:13: `half` is not a number of hosts; use 1 or more, or minority"),
            ("hosts_max = 0", "piccolo.toml:7:13: "),
            ("max = -1", "piccolo.toml:7:7: "),
            ('targets = "leader"', "piccolo.toml:7:11: this world has no role `leader`; declare it"),
            ('targets = "n1,,n2"', "is not a list of 1 to 100 targets"),
            ('targets = "clients"', "this world has no clients"),
            ('files = "a b"', "`files` is one pattern"),
            ('kinds = "crash"\nfiles = "a"', "none of the `kinds` can be limited to some files"),
            ('crash.files = "a"', "kill cannot be limited to some files; these kinds can: slow-disk"),
            ('partition.form = "island"', "no line of partition contains `island`"),
            ('upgrade.rate = "1 per second"', "upgrades have no `rate`"),
            ('crash.lasts = "3s..2s"', "`3s..2s` is not a time above 0s, or a range"),
            ('hup.lasts = "3s"', "hup has no duration"),
            ('when = ""', "`when` must have 1 to 200 characters"),
        ]:
            self.write("piccolo.toml", f"{NODES}[faults]\n{faults}\n")
            self.assertEqual(self.expect(2, FEW, message).count("\n"), 1)
        self.write("piccolo.toml", NODES.replace("count = 3", "count = 2"))
        self.expect(2, ["--hosts-max", "minority"], "a minority of 2 hosts is empty")
        self.expect(2, ["--faults-max", "crsh=1"], "--faults-max: `crsh=1` is not a limit")
        self.expect(2, ["--faults", "all,-upgrade"], "--faults-max upgrade=0")
        self.expect(2, ["--targets", "n1", "--fault", "1s isolate n1 for 1s"], "--targets: it applies to random faults")


if __name__ == "__main__":
    main()
