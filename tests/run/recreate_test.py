"""The fault `recreate`, stateless nodes, aliases and fixed addresses."""

import os
import re
from pathlib import Path

from support import main
from workspace import FEW, RunTest

REPLAY = ["replay", "1"]
ONCE = ["--fault", "2s recreate n, back in 1s"]


class Files(RunTest):
    def node(self, run, keys="", more=""):
        self.write("piccolo.toml", f"""duration = "10s"
[node.n]
stateless = true
volumes = ["{Path.cwd()}/data"]
run = '''{run}'''
{keys}
{more}""")

    def seen(self, *words):
        return re.findall(r"(?m)(?<!`)seen: (.*)$", self.expect(0, [*REPLAY, *words]))

    def test_only_the_volumes_and_the_files_of_init_are_left(self):
        self.write("real", "real\n")
        self.write("data/first", "first\n")
        self.node("""echo seen: $(cat real made data/*) / $(ls . data) / $(stat -c %a real)
                     echo changed > real; chmod 600 real; rm made; mkdir -p new/deep; echo more >> data/log; rm -f data/first
                     exec sleep 99""", 'init = "echo made > made"')
        self.assertEqual(self.seen(*ONCE), ["real made first / .: data made piccolo.toml real data: first / 755",
                                            "real made more / .: data made piccolo.toml real data: log / 755"])

    def test_each_kind_of_start_of_a_stateless_node_finds_the_first_files(self):
        self.node("""mkdir -p data; echo x >> data/starts; echo x >> starts; sync
                     echo seen: $(wc -l < data/starts) $(wc -l < starts)
                     [ $(wc -l < data/starts) = 3 ] || exec sleep 99""")
        self.assertEqual(self.seen("--fault", "1s kill n, restart in 1s", "--fault", "3s power off n, back in 1s"),
                         ["1 1", "2 1", "3 1", "4 1"])

    def test_other_programs_of_the_host_restart_with_a_stateless_node(self):
        self.node("exec sleep 99", more="""[client.c]
on = "n"
run = 'echo x >> lines; echo seen: $(wc -l < lines); exec sleep 99'""")
        self.assertEqual(self.seen("--fault", "1s kill n, restart in 1s"), ["1", "1"])

    def test_a_volume_can_be_behind_links_and_a_file_can_be_moved_into_it(self):
        self.write("config", "config\n")
        os.mkdir("elsewhere")
        os.symlink("elsewhere", "data")
        self.node("""mkdir -p elsewhere/sub; mv config elsewhere/sub/ && echo x >> elsewhere/lines
                     echo seen: $(cat elsewhere/sub/config elsewhere/lines); exec sleep 99""")
        self.assertEqual(self.seen(*ONCE, "--fault", "5s recreate n, back in 1s"), ["config x", "config x x", "config x x x"])

    def test_a_node_can_save_its_state_when_it_is_stopped(self):
        self.node("""mkdir -p data; echo seen: $(ls data).; trap 'touch data/saved; exit' TERM; sleep 99 & wait""")
        self.assertEqual(self.seen(*ONCE), [".", "saved."])

    def test_unsynced_writes_of_a_volume_can_still_be_lost(self):
        self.write("data/log", "old\n")
        self.node("""echo seen: $(cat data/log); grep -q new data/log || echo new | dd of=data/log conv=notrunc status=none
                     exec sleep 99""")
        self.assertEqual(self.seen(*ONCE, "--fault", "4s power off n, back in 1s, losing unsynced data"), ["old", "new", "old"])


class Campaigns(RunTest):
    def store(self, path, keys=""):
        self.write("piccolo.toml", f"""duration = "10s"
[node.n]
stateless = true
volumes = ["{Path.cwd()}/data"]
checks = true
run = '''
mkdir -p data; touch {path}
[ -e data/acked ] && ! grep -q one {path} && echo "@fail lost: one"
echo one > {path}; touch data/acked; date > data/../note; sync
exec sleep 99'''
{keys}""")

    def test_a_loss_is_found_shrunk_and_explained_and_a_volume_prevents_it(self):
        words = ["--faults", "recreate", "--check", "none", *FEW]
        self.store("store.db")
        self.expect(1, words, "fault: recreate n, back in", "files outside the volumes were lost: `note`, `store.db`")
        self.expect(0, ["shrink", "1", "--faults", "recreate"], "recreate n, back in 1s")
        self.store("data/store.db")
        counts = self.result(0, words)["faults"]["recreate"]
        self.assertGreaterEqual(counts["injected"], 3)
        self.assertEqual(counts["observed"], counts["injected"])

    def test_a_recreation_that_loses_nothing_has_no_effect(self):
        self.write("piccolo.toml", '[node.n]\nstateless = true\nrun = "sleep 999"')
        self.expect(6, ["--faults", "recreate", "--check", "none", *FEW], "recreate had no effect")

    def test_it_is_a_default_fault_only_for_hosts_that_allow_it_and_are_not_trusted(self):
        for keys, is_injected in (("stateless = true", True), ("", False), ("stateless = true\ntrusted = true", False)):
            self.write("piccolo.toml", f'[node.n]\nrun = "sleep 999"\n{keys}\n[node.other]\nrun = "sleep 999"')
            result = self.result(0, ["--seeds", "1..12", "--shard", "none", "--check", "none"])
            self.assertEqual(result["faults"]["recreate"]["injected"] > 0, is_injected, keys)

    def test_a_listed_recreation_of_another_host_is_refused(self):
        self.write("piccolo.toml", '[node.n]\nrun = "sleep 999"')
        self.expect(2, ONCE, "`n` cannot be recreated; give it an `image` or `stateless = true`")


class Names(RunTest):
    def nodes(self, first, second, more=""):
        self.write("piccolo.toml", f'duration = "5s"\n{more}\n[node.a]\nrun = "sleep 99"\n{first}\n'
                                   f'[node.b]\nrun = "sleep 99"\n{second}\n')

    def test_aliases_and_fixed_addresses_are_seen_by_programs(self):
        self.write("piccolo.toml", """duration = "5s"
final = "true"
[node.a]
address = "172.20.0.5"
aliases = ["a", "db.internal", "both", "control"]
init = "hostname -i > address"
run = '''
echo init $(cat address), interface $(hostname -I)
exec perl -MIO::Socket -e '$| = 1; $s = IO::Socket::INET->new(LocalAddr => "172.20.0.5:80", Listen => 9);
                           print "from ", $s->accept->peerhost, "\\n"; sleep 99' '''
[node.b]
count = 2
aliases = ["both"]
run = "sleep 99"
[node.c]
address = "10.0.0.2"
run = '''
sleep 1
for name in db.internal both b; do echo $name: $(getent ahostsv4 $name | grep STREAM | cut -d" " -f1 | sort); done
echo reverse: $(getent hosts 172.20.0.5)
perl -MIO::Socket -e 'IO::Socket::INET->new("db.internal:80") or die'
sleep 99'''
""")
        self.expect(0, [*REPLAY, "--faults", "none"], "init 172.20.0.5 fd00::1, interface 172.20.0.5 fd00::1", "from 10.0.0.2",
                    "db.internal: 172.20.0.5", "both: 10.0.0.3 10.1.0.2 172.20.0.5", "b: 10.0.0.3 10.1.0.2",
                    "reverse: 172.20.0.5 a")

    def test_a_fixed_address_does_not_move(self):
        self.nodes('address = "172.20.0.5"', "")
        log = self.expect(0, [*REPLAY, "--faults", "new-address", "--duration", "30s"], "move b to")
        self.assertNotIn("move a to", log)
        self.expect(2, ["--fault", "1s move a to a new address, back in 1s"], "`a` has a fixed address")

    def test_conflicts_are_refused(self):
        for first, second, message in (
            ('address = "172.20.0.5"', 'address = "172.20.0.5"', "piccolo.toml:8:11: `172.20.0.5` is already the address of `a`"),
            ('address = "127.0.0.2"', "", "`127.0.0.2` cannot be the address of a host"),
            ('address = "172.20.0.5"\ncount = 2', "", "`172.20.0.5` is for one host"),
            ('aliases = ["b"]', "", "`b` is the name of a host"),
        ):
            self.nodes(first, second)
            self.expect(2, [], message)


if __name__ == "__main__":
    main()
