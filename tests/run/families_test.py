"""Families of faults, the causes within a group, and the faults that evidence shows."""

import re
from pathlib import Path

from attempts_test import AttemptsTest
from perl_sockets import SOCKETS
from support import main

STEADY_CLIENT = SOCKETS + r"""
$SIG{PIPE} = "IGNORE";
while (sleep 1) {
    my $s = dial("web") or next;
    put $s, "GET / HTTP/1.1\r\n\r\n";
    <$s>;
}
"""


def seeds(count, faults="all"):
    return ["--seeds", f"1..{count}", "--shard", "none", "--check", "none", "--faults", faults]


class Families(AttemptsTest):
    def setUp(self):
        super().setUp()
        # The client keeps running, so that a seed does not pay for starting it every second.
        self.project(self.node("web", "200", ""), "perl steady.pl", "")
        self.write("steady.pl", STEADY_CLIENT)

    def injected(self, faults):
        return {kind for kind, count in self.result(0, seeds(25, faults))["faults"].items() if count["injected"]} - {"preempt"}

    def test_a_list_has_only_its_faults(self):
        self.assertEqual(self.injected("deploys,clocks,hup"), {"stop", "clock-step", "clock-drift", "hup"})
        self.expect(0, seeds(9, "stalls,deploys"),
                    "faults injected: deploys, stalls\nnot injected: network, kills, power, moves (")

    def test_without_kills_only_clean_stops_remain(self):
        for faults in ("all,-kills", "deploys,-kills,power"):
            self.assertEqual(self.injected(faults) & {"crash", "power-loss", "port-taken", "new-address", "stop"}, {"stop"})

    def test_failed_syncs_are_a_family_of_their_own(self):
        self.write("piccolo.toml", 'duration = "3s"\n[node.a]\nchecks = true\n'
                   'run = "while sleep 0.2; do echo >>f && { sync f || echo @fail synced; }; done"\n')
        self.expect(0, seeds(20, "disks"))
        self.expect(1, seeds(20, "failed-syncs"), "failed `synced`")

    def test_families_without_any_effect_do_not_pass(self):
        self.expect(6, seeds(3, "failed-syncs"), "no fault of the chosen families had an effect")

    def test_the_printed_list_means_the_same(self):
        for faults in ("all,moves,-kills,-hup", "network,disks,kill,-loss", "network,power-loss,-torn-write"):
            self.expect(0, seeds(6, faults), f"--faults {faults}\n")

    def test_an_early_seed_pauses_a_client_for_seconds(self):
        self.expect(0, ["replay", "35"], "fault: pause tests for 4s")

    def test_mistakes_are_named(self):
        for faults, text in (("killz", "did you mean `kill"), ("crash,-power", "needs `all` or other families"),
                             ("network,-kills,crash", "`-kills` excludes `kill`"), ("power,-kills", "leave no fault")):
            self.expect(2, seeds(1, faults), text)


class Moves(AttemptsTest):
    def call(self, address):
        loop = 'echo @begin call $((++n)); until timeout 1 bash -c "exec 3<>/dev/tcp/$to/80"; do sleep 1; done; echo @end call $n'
        self.write("calls.sh", f"to={address}; while sleep 1; do {loop}; done")
        self.project(self.node("web", "200"), "bash calls.sh", "")

    def test_they_expose_a_caller_that_keeps_an_address(self):
        self.call("$(getent ahostsv4 web | awk 'NR == 1 {print $1}')")
        self.expect(3, [*seeds(9, "moves"), "--max-failures", "1"], "failed `call`", "fault: move web to a new address")
        self.call("web")
        self.expect(0, seeds(9, "moves"), "faults injected: moves\n")

    def test_only_with_kills_they_can_be_abrupt(self):
        self.call("web")
        for faults, expected in (("moves", False), ("moves,kills", True)):
            logs = (self.expect(0, ["replay", str(seed), "--faults", faults]) for seed in range(1, 17))
            self.assertEqual(any("fault: move web to a new address abruptly" in log for log in logs), expected, faults)

    def test_a_server_that_is_called_by_its_address_stays(self):
        self.call("10.0.0.1")
        self.expect(6, seeds(9, "moves"), "an untrusted server that its callers find by name")
        self.expect(0, ["replay", "1", "--fault", "1s move web to a new address abruptly, back in 1s, if it is found by name"],
                    "nobody had looked up the target")


class Causes(AttemptsTest):
    def two_bugs(self, top=""):
        """One needs any restart, and the other a step of the clock."""
        self.write("node.sh", 'exec 3>>log; echo >&3; mkdir seen || echo @fail state: restarted\n'
                   'while a=$EPOCHSECONDS; sleep 0.5; do ((EPOCHSECONDS >= a)) || echo @fail state: went back; done')
        self.write("piccolo.toml", f'duration = "4s"\n{top}\n[node.a]\nrun = "exec bash node.sh"\nchecks = true\n')

    def test_they_are_shown_apart_and_the_most_ordinary_first(self):
        self.two_bugs()
        words = [*seeds(30, "kills,clocks,stalls"), "--keep-going"]
        output = self.expect(1, words)
        self.assertEqual(re.findall(r"needs at most: (\w+)", output), ["kills", "clocks"])
        shown = re.findall(r"(?m)^seed (\d+) failed `state`.*a: (.*)", output)
        self.assertEqual([text for _, text in shown], ["restarted", "went back"])
        self.assertRegex(output, f"next: .* shrink {shown[0][0]} ")
        self.assertEqual(*(self.result(1, [*words, "--jobs", jobs])["causes"] for jobs in "13"))

    def test_needs_takes_a_family(self):
        self.two_bugs('known = ["needs kills: ^state$"]')
        self.seed(0, ["1s kill a, restart in 1s"], "known failure")
        self.seed(0, ["1s power off a, back in 1s, losing unsynced contents"], "known failure")
        self.seed(1, ["1s kill a, restart in 1s", "3s step the wall clock of a by -1h"], "also occurs without `kills`")

    def test_a_misspelt_family_after_needs_is_named(self):
        self.two_bugs('known = ["needs kils: ^state$"]')
        self.seed(1, ["1s kill a, restart in 1s"], "`needs` takes kinds or families")

    def test_an_unfinished_shrink_blames_no_fault(self):
        self.project(self.node("web", "200"), "perl client.pl /; sleep 7; echo @fail always", "")
        output = self.expect(1, ["--seeds", "8..8", "--out", "found", "--shrink-budget", "1ms", "--no-bundle"])
        self.assertIn("cut short", output)
        self.assertNotIn("needs an unusual", output)


class Evidence(AttemptsTest):
    def test_it_has_the_faults_that_have_acted(self):
        self.project(self.node("web", "200"), "sleep 1; perl client.pl /order-12345678 || echo @fail whole: order-12345678", "")
        faults = [f"{at}ms hang up ({how}) inside a message web -> tests within 2s #5"
                  for at, how in ((500, "FIN"), (600, "RST"), (700, "RST"))]
        evidence = re.findall(r"(?m)^  \|.*", self.seed(1, faults, "only partly read"))
        self.assertEqual(set(re.findall("FIN|RST", "".join(evidence))), {"FIN"})

    def test_a_fault_is_not_credited_with_the_effect_of_another(self):
        self.project(self.node("web", "200") + self.node("idle", "200"), "sleep 1; perl client.pl / || echo @fail refused", "")
        output = self.seed(1, [f"500ms {host} refuses connections for 1s" for host in ("web", "idle")], "fault: web refuses")
        self.assertNotIn("fault: idle", output)

    def test_a_path_has_a_name_that_led_elsewhere(self):
        nodes = self.node("web", "200") + self.node("cache", "200")
        self.project(nodes, "sleep 1; perl client.pl /order-12345678; echo @fail lost: order-12345678", "")
        self.assertIn("fault: name web", self.seed(1, ["500ms name web leads to cache for 1s"]).split("path of")[1])

    def test_a_line_that_was_about_to_be_flushed_is_not_called_buffered(self):
        Path("late.pl").write_text('$| = 1; print "\\@once n 1\\n"; $| = 0; print "\\@once n 2$_\\n" for 1 .. shift; sleep 99')
        for lines in (1, 2):
            self.project(self.node("web", "200"), f"perl late.pl {lines}", "")
            self.assertEqual("buffers its checks" in self.seed(0, []), lines == 2)


if __name__ == "__main__":
    main()
