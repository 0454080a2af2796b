"""What existing programs get without asking: steps, the busiest node, unusual faults, and reports that keep causes apart."""

import re
from pathlib import Path

from support import main
from workspace import CALM, FEW, RunTest

# Appends each request to a file, and answers 100 ms later. It syncs after the answer.
SERVER = r"""
use IO::Socket::INET;
$| = 1;
open my $log, ">>", "log-1.txt" or die;
syswrite $log, "started\n";
$log->sync;
my $listener = IO::Socket::INET->new(LocalPort => 7, Listen => 5, ReuseAddr => 1) or die;
while (my $client = $listener->accept) {
    while (my $line = <$client>) {
        select undef, undef, undef, 0.1;
        syswrite $log, $line;
        print "stored request 4711\n";
        syswrite $client, "stored $line";
        select undef, undef, undef, 0.1;
        $log->sync;
    }
}
"""
# One request each second, from 1 s on. It has no timeout.
CLIENT = r"""
use IO::Socket::INET;
$| = 1;
$SIG{PIPE} = "IGNORE";
my $server;
for my $number (1 .. 1000) {
    select undef, undef, undef, $number == 1 ? 1 : 0.9;
    $server ||= IO::Socket::INET->new("db2:7") or next;
    print $server "$number\n";
    local $SIG{ALRM} = sub { print "\@fail stuck\n"; exit };
    alarm $ENV{PATIENCE};
    my $reply = <$server> // "";
    alarm 0;
    print "got '$reply'\n" if $reply !~ /\n/;
    undef $server if $reply !~ /\n/;
}
"""
SERVICE = """duration = "10s"
[node.db]
count = 3
run = "perl server.pl"
[client.c]
run = "perl client.pl"
env = { PATIENCE = "%d" }
"""
# Fails one check in two ways: after a restart, and after a step of the clock.
TWO_CAUSES = """duration = "6s"
[node.a]
checks = true
run = '''
test -e started && echo @fail steady
touch started; sync
while before=$(date +%s); sleep 1; do test $(( $(date +%s) - before )) -lt 0 && echo @fail steady; done'''
[faults]
kinds = "crash,clock-step"
"""


class Service(RunTest):
    def setUp(self):
        super().setUp()
        self.write("server.pl", SERVER)
        self.write("client.pl", CLIENT)
        self.write("piccolo.toml", SERVICE % 0)

    def log_with(self, *faults):
        return self.expect(0, ["replay", "1", *(word for fault in faults for word in ("--fault", fault))])

    def time_of_pause(self, step, *earlier):
        """In tenths of a second."""
        began = re.search(r"^ *([\d.]+) .*fault: pause db2", self.log_with(*earlier, f"1.5s pause db2 for 10ms {step}"), re.M)
        return began and int(float(began[1]) * 10)

    def test_faults_begin_at_the_steps_of_an_unchanged_program(self):
        request = self.time_of_pause("at its next request")
        self.assertIn(request, range(20, 24))
        for step in ("reply", "acknowledgement", "unsynced send", "unsynced acknowledgement",
                     '"log: stored request"'):
            with self.subTest(step):
                self.assertIn(self.time_of_pause(f"at its next {step}") - request, (1, 2))
        self.assertIn(self.time_of_pause('at its next "sync: log-*.txt"') - request, (2, 3))

    def test_recovery_and_reconnection_need_an_earlier_fault(self):
        restart = "3.5s kill db2, restart in 1s"
        self.assertIsNone(self.time_of_pause("at its next recovery"))
        self.assertEqual(self.time_of_pause("at its next recovery", restart), 45)
        self.assertIsNone(self.time_of_pause("at the next reconnection of c"))
        self.assertIn(self.time_of_pause("at the next reconnection of c", restart), range(45, 60))

    def test_the_busiest_node_is_the_one_that_gets_the_requests(self):
        self.assertIn("pause db2 for 10ms (aimed at the busiest node)", self.log_with("2.3s pause busiest for 10ms"))

    def test_a_reply_ends_in_the_middle(self):
        self.assertIn("got 'stor'", self.log_with("1.5s hang up (FIN) inside a message db2 -> c within 2s #3"))

    def test_a_failure_that_needs_an_unusual_fault_says_how_to_opt_out(self):
        self.write("piccolo.toml", 'recovery_timeout = "30s"\n' + (SERVICE % 12).replace('"10s"', '"30s"'))
        rest = "all,-partition,-hold,-pause,-filter,-loss,-delay,-throttle,-swizzle,-power-loss,-slow-disk"
        seed = self.result(1, ["--seeds", "1..200", "--max-failures", "1", "--faults", rest])["failures"][0]["examples"][0]
        self.assertEqual(seed["theme"], "one kind")
        note = self.expect(0, ["shrink", str(seed["seed"]), "--faults", rest, "-o", "r.toml"],
                           "needs an unusual fault, a connection that dies silently")
        self.expect(0, ["replay", str(seed["seed"]), "--faults", re.search(r"use `--faults (\S+)`", note)[1]])

    def test_so_does_one_that_needs_a_large_step_of_a_clock(self):
        self.write("piccolo.toml", """[node.n]
run = 'while sleep 1; do test $(date +%Y) -ge 2026 || test $(date +%H%M) -gt 2350 || echo early; done'
never_prints = "early"
""")
        seed = self.result(1, ["--seeds", "1..200", "--max-failures", "1"])["failures"][0]["examples"][0]["seed"]
        self.expect(0, ["shrink", str(seed), "-o", "r.toml"], "a large step of a clock", "use `--faults all,-clock-step`")


class Defaults(RunTest):
    def test_a_nearly_full_disk_makes_a_write_short(self):
        self.expect(0, ["replay", "1", "--node", "a=: > f; sleep 2; head -c 20000 /dev/zero > f; wc -c f; sleep 99",
                        "--duration", "5s", "--fault", "1s leave 2 free pages on the disk of a for 3s"], "8192 f")

    def test_clients_are_not_paused_once_a_check_depends_on_their_timing(self):
        for check, text in (("@once", "fault: pause c"), ("@rises", "a check depends on their timing")):
            run = f"sleep 0.$PICCOLO_INDEX; echo {check} n $PICCOLO_INDEX; sleep 99"
            self.write("piccolo.toml", f'[node.a]\nrun = "sleep 99"\n[client.c]\ncount = 2\nrun = "{run}"\n')
            self.expect(0, ["replay", "1", "--duration", "3s", "--fault", "1s pause any-client for 1s"], text)

    def test_only_a_check_of_a_client_spares_the_clients(self):
        file = 'setup = "%s"\n[node.a]\nrun = "sleep 99"\n[client.c]\nrun = "echo %s; sleep 99"\n'
        for setup, line in (("true", "bob@enterprise.com"), ("true", "it @rises n 1"), ("true", "@enter.setter"),
                            ("true", "@once n bob@enterprise.com"), ("echo @rises n 1", "hello")):
            with self.subTest(line):
                self.write("piccolo.toml", file % (setup, line))
                self.expect(0, ["replay", "1", "--duration", "3s", "--fault", "1s pause any-client for 1s"], "pause c for 1s")

    def test_faults_wait_for_the_clients_and_not_only_for_the_setup(self):
        self.write("piccolo.toml", 'setup = "echo @once job 0"\n[node.a]\nrun = "sleep 99"\nready = "true"\n'
                                   '[client.c]\nrun = "sleep 2; echo @once job $(date +%N)1; sleep 99"\n')
        self.assertRegex(self.expect(0, ["replay", "1"]), r"2\.\d+ +\* +the system is up")

    def test_clients_on_one_host_share_its_files(self):
        file = '[node.a]\nrun = "sleep 99"\n[client.c]\non = "%s"\ncount = 2\nrun = "%s"\n'
        hold = "echo @enter lock; sleep 0.5; echo @leave lock"
        self.write("piccolo.toml", file % ("a", f"flock lock sh -c '{hold}'"))
        self.expect(0, [*FEW, *CALM], "check `@enter lock`")
        self.write("piccolo.toml", file % ("a", hold))
        self.expect(1, [*FEW, *CALM], "failed `lock`")
        self.write("piccolo.toml", file % ("b", hold))
        self.expect(2, FEW, "`b` is neither a node without `on` nor one of its hosts")

    def test_each_cause_gets_its_own_repro(self):
        self.write("piccolo.toml", TWO_CAUSES)
        self.expect(1, ["--seeds", "1..10", "--out", "out"], "also fails without")
        repros = [path.read_text() for path in Path("out").glob("*/repro.toml")]
        self.assertCountEqual([("kill a" in text, "wall clock" in text) for text in repros], [(True, False), (False, True)])

    def test_known_names_a_cause_by_its_faults(self):
        self.write("piccolo.toml", 'known = ["needs crash: ^steady$"]\n' + TWO_CAUSES)
        self.expect(0, ["replay", "1", "--fault", "2.5s kill a, restart in 1s"], "known failure `needs crash: ^steady$`")
        self.expect(1, ["replay", "1", "--fault", "2.5s step the wall clock of a by -1h"], "failed `steady`")

    def test_known_does_not_hide_a_failure_that_occurs_without_its_kind(self):
        self.write("piccolo.toml", 'known = ["needs crash: ^steady$"]\n' + TWO_CAUSES)
        faults = ["--fault", "2.5s step the wall clock of a by -1h", "--fault", "0.1s kill a, restart in 1ms"]
        for command in (["replay", "1"], [*FEW, "--check", "all"]):
            output = self.expect(1, [*command, *faults], "failed `steady`", "also occurs without `crash`, so it is not known")
            self.assertNotIn("matched no failure", output)

    def test_known_warns_if_another_failure_hides_whether_it_needs_its_kind(self):
        self.write("piccolo.toml", 'known = ["needs crash: ^steady$"]\n[node.a]\nchecks = true\n'
                                   'run = "test -e a || { touch a; sleep 2; echo @fail other; }; echo @fail steady; sleep 99"')
        self.expect(0, ["replay", "1", "--fault", "1s kill a, restart in 1s"], "a seed fails `other` without `crash`")

    def test_the_result_counts_the_error_lines_of_nodes(self):
        node = "a=echo error: no peers yet; test $PICCOLO_SEED = 17 && echo FATAL: page 7 is torn; sleep 99"
        lines = self.result(0, ["--seeds", "1..20", "--node", node, *CALM])["error_lines"]
        self.assertEqual({each["example"]: each["seeds"] for each in lines},
                         {"a: FATAL: page 7 is torn": 1, "a: error: no peers yet": 20})


if __name__ == "__main__":
    main()
