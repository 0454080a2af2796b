"""The default faults include what happens every day, and waste few seeds."""

import re
from pathlib import Path

from perl_sockets import SOCKETS
from support import main, piccolo
from workspace import RunTest

SERVER = SOCKETS + r"""
$SIG{PIPE} = "IGNORE";
my $listener = listener();
while (1) {
    accept my $peer, $listener or select(undef, undef, undef, 0.1), next;
    put $peer, "ok\n" if <$peer>;
}
"""
# Its argument is the number of refusals in a row after which it gives up.
CLIENT = SOCKETS + r"""
$| = 1;
$SIG{PIPE} = "IGNORE";
$SIG{ALRM} = sub {};
my $ECONNREFUSED = 111;
for (my $refused = 0;; select undef, undef, undef, 0.5) {
    alarm 1;
    my $server = dial("db");
    my $error = $! + 0;
    alarm 0;
    if ($server) {
        $refused = 0;
        put $server, "ping\n";
        print "\@reached served\n" if <$server>;
    } elsif ($error == $ECONNREFUSED && ++$refused == $ARGV[0]) {
        print "\@fail patient\n";
    }
}
"""
PAIR = """{top}
[node.db]
run = "perl server.pl"
{keys}
[client.app]
run = "perl client.pl {refusals}"
"""
# Twenty small writes, then a large one.
WRITER = r"""
$| = 1;
open my $file, ">", "data" or die;
for my $size ((100) x 20, 40000) {
    select undef, undef, undef, 0.1;
    print "$size: ", syswrite($file, "x" x $size) // "error", "\n";
}
sleep;
"""


def seeds(last):
    return ["--seeds", f"1..{last}", "--shard", "none", "--check", "none"]


class Everyday(RunTest):
    def pair(self, top="", keys="", refusals=0):
        self.write("server.pl", SERVER)
        self.write("client.pl", CLIENT)
        self.write("piccolo.toml", PAIR.format(top=top, keys=keys, refusals=refusals))

    def log_of(self, seed, *words):
        return self.expect(0, ["replay", str(seed), "--verbose", "--detail", "faults", *words])

    def test_a_server_that_cannot_start_after_a_clean_stop_fails(self):
        self.write("piccolo.toml", """[node.n]
run = '''test -e state && exit 1; trap "touch state; exit" TERM; while :; do sleep 0.5; done'''""")
        self.expect(3, [*seeds(12), "--max-failures", "1"], "failed `n keeps running`")
        for without in ("all,-stop", "all,-crash"):
            self.expect(0, [*seeds(12), "--faults", without])

    def test_an_outage_outlasts_the_retries_of_a_client(self):
        self.pair(refusals=21)
        self.expect(1, [*seeds(16), "--max-failures", "1"], "failed `patient`")
        self.expect(0, [*seeds(16), "--duration", "12s"])

    def test_a_campaign_says_which_kinds_it_has_tried(self):
        self.pair()
        self.assertRegex(self.expect(0, seeds(2)), r"(?m)^only these kinds of faults were injected: .*\bhup\b")
        self.assertRegex(self.expect(0, seeds(8)), r"(?m)^kinds of faults that no seed injected: (?!.*\bstop\b)")

    def test_the_first_seeds_try_one_kind_briefly(self):
        self.pair()
        log = self.log_of(2)
        self.assertRegex(log, r"(?s)duration: 6s.*theme: one kind")
        self.assertEqual(set(re.findall(r"fault: (?!ended)(\w+) (?!.*all links)", log)), {"hang"})

    def test_a_trusted_node_gets_no_theme_of_lost_data(self):
        self.pair(keys="trusted = true")
        logs = [self.log_of(seed) for seed in range(1, 20)]
        themes = {re.search(r"theme: (.*)", log)[1] for log in logs}
        self.assertGreaterEqual(themes, {"deployments", "connections", "long outage", "one kind"})
        self.assertFalse(themes & {"blackouts", "restarts", "disk errors"})
        self.assertEqual(set(re.findall(r"side theme: (.*)", "".join(logs[:7]))), {"connections"})

    def test_a_single_node_has_side_themes_instead_of_failovers(self):
        self.pair()
        logs = "".join(map(self.log_of, range(1, 8)))
        self.assertNotIn("theme: failovers", logs)
        self.assertRegex(logs, r"(?s)theme: blackouts\n  side theme: connections\n  side theme: disk errors\n"
                               r"(?:(?!theme: ).)*fault: hang up")
        self.assertIn("theme: failovers", self.log_of(1, "--faults", "crash,hup"))
        self.assertNotIn("side theme", self.log_of(3, "--faults", "crash,power-loss,hup"))
        self.pair(top='[node.other]\nrun = "sleep 999"')
        logs = "".join(map(self.log_of, range(1, 8)))
        self.assertIn("theme: failovers", logs)
        self.assertNotIn("side theme", logs)

    def test_the_first_round_stalls_a_disk_for_long(self):
        self.pair()
        self.assertRegex(self.log_of(32), r"(?s)theme: long outage.*fault: stall the disk of db for (\d\d+[\d.]*s|\dm)")

    def test_a_trusted_node_is_only_stopped_if_it_is_durable_or_named(self):
        syncs = 'use IO::Handle; open my $file, ">", "data"; print $file 1; $file->flush; $file->sync;'
        for target, start in (("db", ""), ("db", syncs), ("all", syncs), ("anyone", "")):
            stop = ["--duration", "3s", "--fault", f"1s stop {target}, restart in 1s"]
            self.pair(keys="trusted = true")
            self.write("server.pl", start + SERVER)
            expected = "fault: stop db" if target == "db" else "because the target is `trusted`, and not `durable`"
            self.assertIn(expected, self.log_of(1, *stop))
            self.pair(top='final = "true"', keys="trusted = true\ndurable = true")
            self.assertIn("fault: stop db", self.log_of(1, *stop))
        self.assertIn("because the target is `trusted`", self.log_of(1, "--fault", "1s kill db, restart in 1s"))

    def test_neither_random_faults_nor_shrinking_stop_a_node_that_is_not_durable(self):
        node = 'run = "test ! -e started || echo second start; touch started; exec sleep 99"\nnever_prints = "second start"\n'
        self.write("piccolo.toml", f'duration = "3s"\n[node.db]\n{node}trusted = true\n[node.web]\n{node}')
        logs = "".join(piccolo("replay", str(seed), "--faults", "stop,crash").out for seed in range(1, 13))
        self.assertIn("fault: stop web", logs)
        self.assertNotIn("fault: stop db", logs)
        self.expect(0, ["shrink", "1", "--fault", "1s stop all, restart in 1s", "--jobs", "1", "-o", "repro.toml"])
        self.assertIn("stop web", Path("repro.toml").read_text())

    def test_a_stateless_node_is_not_stopped_under_a_trusted_one(self):
        self.write("piccolo.toml", '[node.app]\nrun = "sleep 99"\nstateless = true\n'
                                   '[node.db]\nrun = "sleep 99"\non = "app"\ntrusted = true\n')
        self.assertIn("because the target is `trusted`", self.log_of(1, "--fault", "1s stop app, restart in 1s"))

    def test_one_thread_stalls_while_the_others_continue(self):
        self.write("tick.pl", r'$| = 1; print "$ARGV[0]\n" while select(undef, undef, undef, 0.25) + 1')
        self.write("piccolo.toml", '[node.n]\nrun = "perl tick.pl a & perl tick.pl b; wait"')
        log = self.expect(0, ["replay", "1", "--duration", "5s", "--fault", "1.1s stall a thread of n after call #1 for 3s"])
        lines = [(float(time), name) for time, name in re.findall(r"(?m)^ *([\d.]+) +n +([ab])$", log)]
        self.assertEqual(len({name for time, name in lines if 1.1 < time < 4.05}), 1)
        self.assertEqual(len({name for time, name in lines if 4.05 < time < 4.9}), 2)

    def test_the_disk_runs_full_at_a_large_write_and_the_power_fails_at_the_error(self):
        self.write("writer.pl", WRITER)
        replay = ["replay", "1", "--node", "n=perl writer.pl", "--duration", "5s", "--fault"]
        log = self.expect(0, [*replay, "leave 2 free pages on the disk of n for 1s at its next large write"], "40000: 10288")
        self.assertNotIn("error", log)
        log = self.expect(0, [*replay, "1.05s fail writes to the disk of n for 1s",
                              "--fault", "power off n, back in 3s at its next disk error"])
        self.assertRegex(log, r"(?m)^ *1\.1\d+ .*fault: power off n")

    def test_a_power_loss_can_keep_a_rename_and_lose_the_contents(self):
        run = "n=wc -c f; echo old > f; sync; sleep 1; echo newer > g; mv g f; sleep 99"
        fault = "2s power off n, back in 1ms, losing unsynced contents"
        self.expect(0, ["replay", "1", "--node", run, "--duration", "2500ms", "--fault", fault], "0 f")


if __name__ == "__main__":
    main()
