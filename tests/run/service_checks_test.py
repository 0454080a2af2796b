"""Checks and keys for services (docs/guide/checks.md): each fails when it must, and only then."""

import os
import subprocess
from pathlib import Path

from checks_test import ONE, ChecksTest, lines
from support import main

# Counts the attempts of `final` in $n.
ATTEMPT = "n=$(($(cat n 2>/dev/null || echo 0) + 1)); echo $n > n\n"


class ServiceTest(ChecksTest):
    def top_level(self, text):
        self.write("piccolo.toml", text + "\n" + Path("piccolo.toml").read_text())

    def node_key(self, text):
        self.write("piccolo.toml", Path("piccolo.toml").read_text().replace("[node.db]", "[node.db]\n" + text))

    def run_world(self, code, text):
        words = [os.environ["PROGRAMS"] + "/checks_world", "sim", *ONE, "--faults", "none", "--duration", "3s"]
        done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertIn(text, done.stdout)


class Once(ServiceTest):
    def test_a_value_of_two_clients(self):
        self.system(lines("@once paid 1 2"), lines("sleep 1", "@once paid 3 2"))
        self.expect(1, ONE, "failed `paid` at 1.0", "`2` occurs twice: a printed it at 0.0", ", and b at 1.0")
        self.system(lines("@once paid 1 2"), lines("@once paid 3", "@once sent 2"))
        self.expect(0, ONE, "@once paid")

    def test_only_the_successful_attempt_of_final_counts(self):
        self.system("true", final=ATTEMPT + "echo @once paid 1 2; [ $n = 2 ] || { echo @once paid 1; exit 1; }")
        self.passes()
        self.system("true", final=lines("@once paid 1 2", "@once paid 1"))
        self.expect(1, ONE, "`1` occurs twice: final printed it")

    def test_no_value_is_no_pass(self):
        self.system("true", final=lines("@once paid"))
        self.expect(6, ONE, "`@once paid` had nothing to check")


class Same(ServiceTest):
    def test_clients_must_agree_at_once(self):
        self.system(lines("@same winner x"), lines("sleep 1", "@same winner y"))
        self.expect(1, ONE, "failed `winner` at 1.0", "a printed `x` at 0.0", "but b printed `y` at 1.0")
        self.system(lines("@same winner x"), lines("@same winner x"))
        self.passes()

    def test_final_repeats_until_the_values_agree(self):
        self.system(lines("@acked s 1"),
                    final=ATTEMPT + "echo @same d 5; echo @same d $n; echo @once o 1; [ $n != 5 ] || echo @has s 1")
        self.passes()
        self.run_world(0, "passed")

    def test_values_that_never_agree(self):
        self.system("true", final=lines("@same d x", "@same d y"))
        self.expect(1, ONE, "failed `d` at 63.0", "final printed `x`", "repeated until the recovery timed out")
        self.run_world(1, "failed `d`")
        self.top_level("known = ['^d$']")
        self.expect(0, ["replay", "1"], "known failure")

    def test_a_later_error_of_final_is_reported_as_such(self):
        self.system("true", final=ATTEMPT + "echo @same d x; echo @same d y; [ $n = 1 ]")
        self.expect(3, ONE, "final succeeds")

    def test_one_value_is_no_pass(self):
        self.system("true", final=lines("@same d x"))
        self.expect(6, ONE, "`@same d` had nothing to compare")
        self.system("true", final=lines("@same d x", "@same d"))
        self.expect(2, ONE, "a field is missing; print `@same NAME VALUE`")


class HasWaits(ServiceTest):
    def test_a_late_value_is_only_missing_without_the_key(self):
        self.system(lines("@acked jobs 5"), final=ATTEMPT + "echo @has jobs $n")
        self.expect(1, ONE, "failed `jobs` at 3.0")
        self.top_level("has_waits = true")
        self.passes()

    def test_a_lost_value_fails_when_the_recovery_times_out(self):
        self.system(lines("@acked jobs 1", "@acked jobs 2"), final=lines("@has jobs 1"))
        self.top_level('has_waits = true\nrecovery_timeout = "10s"')
        self.expect(1, ONE, "failed `jobs` at 13.0", "`2` is missing")


class Requests(ServiceTest):
    def test_a_request_that_never_ends_is_a_liveness_failure(self):
        for final in (None, "true"):
            self.system(lines("@begin get 1", "@end get 1", "sleep 1", "@begin get 2"), final=final)
            self.expect(3, ONE, "failed `get` at 63.0", "`2`, which a began at 1.0", "is still open")
        self.run_world(3, "failed `get`")

    def test_an_early_fault_that_never_heals_is_shown(self):
        self.system("exec bash -c 'sleep 0.5; exec 3<>/dev/tcp/db/80; sleep 1; echo @begin get 1; echo >&3; read <&3'",
                    node="exec perl -MIO::Socket -e '$s = IO::Socket::INET->new(LocalPort => 80, Listen => 1); sleep 1000'")
        faults = ["1s forget all connections a <-> db", "2100ms kill db, restart in 1ms", "2200ms kill db, restart in 1ms"]
        self.expect(3, ["sim", *ONE, *(f"--fault={fault}" for fault in faults)], "|     1.000000  fault: forget all")

    def test_clients_run_until_their_requests_have_ended(self):
        self.system(lines("@begin get 1", "sleep 20", "@acked s 1", "@end get 1", "@begin get 2"), lines("@acked s 2"),
                    final=lines("@has s 2"))
        self.expect(1, ONE, "failed `s` at 20.0", "`1` is missing")

    def test_a_client_in_a_loop_passes(self):
        self.system("while :; do echo @begin get 1; sleep 0.7; echo @end get 1; done", final="true")
        self.expect(0, ONE, "@begin get")
        self.run_world(0, "passed")

    def test_requests_end_with_their_client(self):
        self.system("echo @begin get 1; echo @end get 1; echo @begin get 2; sleep 10", again=True)
        self.passes()
        self.system("echo @begin get 1; sleep 1", again=True)
        self.expect(6, ONE, "`@begin get` had nothing to check")

    def test_a_paused_client_is_no_failure(self):
        self.system(lines("@begin get 1", "sleep 1", "@end get 1"))
        self.expect(0, ["replay", "1", "--fault", "500ms pause a for 2500ms"], "seed 1 passed")

    def test_source_code_stays_ordinary_output(self):
        self.system(lines("@once", "@end", "@name x", "@same", "@acked s 1"), final=lines("@has s 1"))
        self.assertNotIn("warning: a", self.expect(0, ONE))


class Transactions(ServiceTest):
    def write_skew(self):
        self.system(lines("@call 1 txn read x append y 1", "sleep 1", "@return 1 []"),
                    lines("@call 1 txn read y append x 2", "sleep 1", "@return 1 []"))

    def test_write_skew_is_only_allowed_below_serializable(self):
        self.write_skew()
        self.expect(1, ONE, "failed `serializable`", "G2", "is the call `1` of a at 0.0", "is the call `1` of b")
        self.top_level('isolation = "snapshot"')
        self.expect(0, ONE, "@call txn")

    def test_a_repro_keeps_the_level(self):
        self.system(lines("@call 1 txn append x 1", "@return 1"), lines("sleep 1", "@call 1 txn read x", "@return 1 []"))
        self.passes()
        self.top_level('isolation = "strict-serializable"')
        self.expect(0, ["shrink", "1", "-o", "repro.toml"])
        os.remove("piccolo.toml")
        self.expect(1, ["replay", "repro.toml"], "still fails `strict-serializable`")

    def test_only_a_failed_transaction_must_stay_invisible(self):
        read = ("@call 2 txn read x read y", "@return 2 [1, 2] []")
        self.system(lines("@call 1 txn append x 1 append x 2", *read))
        self.passes()
        self.system(lines("@call 1 txn append x 1 append x 2", "@failed 1", *read))
        self.expect(1, ONE, "G1a")

    def test_registers_and_transactions_share_ids(self):
        self.system(lines("@call 1 txn append x 1", "@call 1 read k", "@return 1", "@call 1 txn read x", '@return 1 ["1"]'))
        self.passes()

    def test_no_read_is_no_pass(self):
        self.system(lines("@call 1 txn append x 1", "@return 1"))
        self.expect(6, ONE, "the transactions of `@call` had nothing to check")

    def test_mistakes(self):
        for texts, error in ((["@call 1 txn get x"], "unknown step `get`"), (["@call 1 txn append x"], "a field is missing"),
                             (["@call 1 txn append x 1,2"], "`1,2` cannot be an element of a list"),
                             (["@call 1 txn append x 1 append x 1"], "`1` was already appended to `x`"),
                             (["@call 1 txn read x", "@return 1"], "expected 1 list, not 0"),
                             (["@call 1 txn read x", "@return 1 [1"], "not a list"),
                             (["@call 1 txn read x", "@return 1 nil"], "not a list"),
                             (["@call 1 read x", "@return 1 [1, 2]"], "too many fields")):
            with self.subTest(texts):
                self.system(lines(*texts))
                self.expect(2, ONE, error)
        self.top_level('isolation = "serialisable"')
        self.expect(2, ONE, "did you mean `serializable`")


class Nodes(ServiceTest):
    def test_a_node_can_print_checks(self):
        self.system(node=lines("@once job 1", "sleep 1", "@once job 1") + "\nexec sleep 1000")
        self.expect(0, ["replay", "1"], "db printed `@once`, which is ignored", "`checks = true`")
        self.node_key("checks = true")
        self.expect(1, ONE, "`1` occurs twice: db printed it")

    def test_a_trusted_node_keeps_its_memory_and_clock(self):
        self.write("db.sh", "test -e started && echo RESTARTED\n: > started; sync\n"
                            "while a=$EPOCHSECONDS; sleep 1; do ((EPOCHSECONDS >= a)) || echo STEPPED; done\n")
        text = '[node.app]\nrun = "sleep 1000"\n[node.db]\ncount = 2\nrun = "bash db.sh"\nnever_prints = "RESTARTED|STEPPED"\n'
        seeds = ["--seeds", "1..30", "--shard", "none", "--check", "none"]
        for kind in ("crash", "power-loss", "clock-step"):
            self.write("piccolo.toml", text)
            self.expect(1, [*seeds, "--faults", kind, "--max-failures", "1"], "never_prints")
        self.write("piccolo.toml", text + "trusted = true\n")
        self.expect(0, [*seeds, "--verbose", "--faults", "all,-stop"], "30 seeds passed",
                    "faults skipped, because the target is `trusted`")
        output = self.expect(0, ["replay", "1", "--fault", "1s power off all, back in 1s", "--fault", "3s pause db1 for 1s",
                                 "--fault", "5s kill db2, restart in 1s"],
                             "fault: power off app", "fault: pause db1", "did not begin, because the target is `trusted`")
        self.assertNotIn("fault: power off db", output)


class Clients(ServiceTest):
    def test_the_clock_of_a_client_can_step(self):
        self.system("""bash -c 'while a=$EPOCHSECONDS; sleep 1; do ((EPOCHSECONDS >= a)) || echo @fail clock; done' """)
        self.expect(1, ["replay", "1", "--fault", "1500ms step the wall clock of a by -1h"], "failed `clock`")
        self.expect(1, ["--seeds", "1..60", "--shard", "none", "--faults", "clock-step", "--targets", "clients"],
                    "failed `clock`")


if __name__ == "__main__":
    main()
