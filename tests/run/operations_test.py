"""What operators do every day: the faults `stop` and `action`."""

import re
import tomllib
from pathlib import Path

from support import main
from workspace import RunTest

REPLAY = ["replay", "1", "--duration", "20s"]
SEEDS = ["--seeds", "1..10", "--shard", "none"]
UNTIL_A_FAILURE = ["--seeds", "1..100", "--shard", "none", "--check", "none", "--max-failures", "1"]


def times_of(log, text):
    return [round(float(time), 1) for time in re.findall(rf"(?m)^ *([\d.]+) +\S+ +{text}", log)]


def faults_of_repro():
    return "\n".join(tomllib.loads(Path("repro.toml").read_text())["faults"]["list"])


class Stop(RunTest):
    def node(self, at_signal, keys=""):
        run = f'trap "{at_signal}" TERM; echo up; while :; do sleep 0.1; done'
        self.write("piccolo.toml", f"[node.n]\nrun = '{run}'\n{keys}")

    def starts(self, *faults):
        return times_of(self.expect(0, [*REPLAY, *(word for each in faults for word in ("--fault", each))]), "up$")

    def test_a_node_starts_again_after_the_time_and_its_exit_code_does_not_count(self):
        for keys in ("", 'restart = "no"', "trusted = true\ndurable = true"):
            with self.subTest(keys=keys):
                self.node("exit 3", keys)
                self.assertEqual(self.starts("2s stop n, restart in 1s")[1:], [3.0])

    def test_a_slow_node_gets_its_time(self):
        self.node("sleep 4; exit")
        self.assertEqual(self.starts("2s stop n, restart in 1s")[1:], [6.0])

    def test_a_node_that_ignores_the_signal_is_killed(self):
        self.node("", 'stop_timeout = "5s"')
        self.assertEqual(self.starts("2s stop n, restart in 1s")[1:], [7.0])

    def test_the_timeout_of_one_stop_does_not_cut_the_next_short(self):
        self.node("sleep 2; exit", 'stop_timeout = "5s"')
        self.assertEqual(self.starts("1s stop n, restart in 3s", "5s stop n, restart in 1s")[1:], [4.0, 7.0])

    def test_the_recovery_waits_for_a_node_that_is_still_stopping(self):
        self.node("sleep 8; exit")
        self.assertEqual(self.starts("19s stop n, restart in 1s")[1:], [27.0])

    def test_ready_and_final_see_the_next_start_of_such_a_node(self):
        run = """test -e state || touch up; trap "sleep 3; touch state; rm up; exit" TERM; while :; do sleep 0.1; done"""
        for top, keys, invariant in [("", 'ready = "test -e up"', "n becomes ready"),
                                     ('final = "test -e up"\nfinal_on = "n"', "", "final succeeds")]:
            self.write("piccolo.toml", f"{top}\n[node.n]\nrun = '''{run}'''\n{keys}")
            self.expect(3, [*REPLAY, "--fault", "19s stop n, restart in 100ms"], f"failed `{invariant}`")

    def test_a_slow_stop_does_not_prevent_the_next_one(self):
        self.node("sleep 2; exit")
        self.assertEqual(self.starts("1s stop n, restart in 100ms", "5s stop n, restart in 3s")[1:], [3.0, 8.0])

    def test_it_does_not_cut_a_kill_or_an_upgrade_short(self):
        self.node("sleep 2; exit", 'upgrade = "echo up; sleep 99"')
        for faults in [("1s stop n, restart in 100ms", "2s kill n, restart in 5s"),
                       ("1s stop n, restart in 4s", "2s kill n, restart in 5s"),
                       ("1s stop n, restart in 4s", "4s upgrade n, restart in 3s"),
                       ("1s upgrade n, restart in 6s", "2s stop n, restart in 3s")]:
            with self.subTest(faults=faults):
                self.assertEqual(self.starts(*faults)[1:], [7.0])

    def test_it_restarts_a_node_that_a_power_loss_has_started_during_a_kill(self):
        self.node("exit")
        faults = ["1s kill n, restart in 9s", "2s power off n, back in 1s", "4s stop n, restart in 1s"]
        self.assertEqual(self.starts(*faults)[1:], [3.0, 5.0])

    def test_a_server_that_cannot_start_after_a_clean_stop_is_found(self):
        self.write("piccolo.toml", """[node.n]
run = '''test -e state && exit 1; trap "touch state; exit" TERM; while :; do sleep 0.5; done'''""")
        self.expect(0, [*REPLAY, "--fault", "2s kill n, restart in 1s"])
        self.expect(3, [*UNTIL_A_FAILURE, "--faults", "stop"], "failed `n keeps running`")
        self.expect(0, ["shrink", "1", "--faults", "stop", "-o", "repro.toml"])
        self.assertRegex(faults_of_repro(), r"\A\S+ stop n, restart in \S+\Z")

    def test_some_seeds_restart_all_nodes_in_order(self):
        self.write("piccolo.toml", '[node.n]\ncount = 5\nrun = "sleep 999"\n')

        def has_rolling_restart(seed):
            log = self.expect(0, ["replay", str(seed), "--faults", "stop"])
            order = "".join(re.findall(r"fault: stop n(\d)", log))
            return any(re.search(".*".join("123451234"[first:first + 5]), order) for first in range(5))

        self.assertGreaterEqual(sum(map(has_rolling_restart, range(1, 13))), 4)


class Actions(RunTest):
    def test_they_run_on_the_host_of_their_node_and_are_shrunk(self):
        self.write("piccolo.toml", """duration = "4s"
[node.n]
count = 2
run = "until test -e $PICCOLO_HOST.bad; do sleep 0.5; done; echo broken; sleep 999"
never_prints = "broken"
actions = ["true", "touch $PICCOLO_HOST.bad"]""")
        self.expect(0, [*SEEDS, "--faults-max", "action=0", "--faults", "pause"])
        self.expect(0, [*SEEDS, "--faults", "none"])
        seed = re.search(r"seed (\d+) failed", self.expect(1, UNTIL_A_FAILURE, "failed `never_prints`"))[1]
        self.expect(0, ["shrink", seed, "-o", "repro.toml"])
        self.assertRegex(faults_of_repro(), r"\A\S+ run action #2 of n\d\Z")
        Path("piccolo.toml").unlink()
        self.expect(1, ["replay", "repro.toml"], "-action2 runs `touch $PICCOLO_HOST.bad`")

    def test_one_excuses_no_error(self):
        self.write("piccolo.toml", """[node.n]
run = "until test -e bad; do sleep 0.1; done; rm bad; exit 1"
ready = "true"
actions = ["touch bad"]""")
        self.expect(1, [*REPLAY, "--fault", "2s run action #1 of n"], "failed `n keeps running`")

    def test_one_that_always_fails_has_tested_nothing(self):
        self.write("piccolo.toml", '[node.n]\nrun = "sleep 999"\nactions = ["true", "false"]\n')
        output = self.expect(6, [*SEEDS, "--faults", "action"], "the action `false` never exited with 0")
        self.assertNotIn("`true` never", output)

    def test_mistakes(self):
        for keys, fault, text in [
            ('actions = "true"', [], "a list"),
            ('actions = [""]', [], "is empty"),
            ('actions = ["no-such-tool"]', [], "no-such-tool"),
            (f"actions = {['true'] * 33}", [], "can have 32 commands"),
            ("", ["--fault", "1s run action #1 of n"], "`n` has no actions"),
            ('actions = ["true"]', ["--fault", "1s run action #2 of n"], "the last action of `n` is #1"),
        ]:
            with self.subTest(keys=keys):
                self.write("piccolo.toml", f'[node.n]\nrun = "sleep 999"\n{keys}\n')
                self.expect(2, [*REPLAY, *fault], text)


if __name__ == "__main__":
    main()
