"""What fails a seed, and what does not."""

import os
from pathlib import Path

from support import main
from workspace import CALM, FEW, IDLE, RunTest

RESTART = ["--fault", "1s kill b, restart in 1s", "--duration", "2s"]


class Clients(RunTest):
    def test_a_fail_line_fails_the_seed(self):
        self.write("client", "#!/bin/sh\necho '@fail lost write: 7 is gone'\n")
        self.expect(1, [*IDLE, "--client", "./client", *CALM, *FEW],
                    "seed 1 failed `lost write` at ", " s: c1: 7 is gone\n", "3 of 3 seeds FAILED")

    def test_however_the_line_is_written(self):
        for command in ("echo '@fail x: y' >&2", "printf '@fail x: y'", r"printf '@fail x: y\r\n'",
                        "echo '@fail x: y' > /dev/stderr", "echo '@fail x: y' > /dev/stdout",
                        r"printf '10%%\r@fail x: y\n'", r"printf '\033[1;31m@fail x\033[0m: y\n'",
                        "(echo '@fail x: y') | cat", "echo '@fail x'", "echo '  @fail  x : y'"):
            with self.subTest(command):
                self.write("client", f"#!/bin/sh\n{command}\n")
                self.expect(1, [*IDLE, "--client", "./client", *CALM, *FEW], "failed `x`")

    def test_the_line_does_not_wait_in_a_buffer(self):
        for command in ("""python3 -c 'import time; print("@fail x: y"); time.sleep(1000)'""",
                        """sh -c '(echo "@fail x: y"; sleep 1000) | tr y z'"""):
            with self.subTest(command):
                self.expect(1, [*IDLE, "--client", command, *CALM, "--seeds", "1..1"], "failed `x` at 0.")

    def test_other_lines_and_the_lines_of_nodes_are_no_verdict(self):
        self.expect(0, ["--node", "a=sh -c 'echo @fail x: y; exec sleep 1000'",
                        "--client", "sh -c 'echo @failed 7; echo no @fail x: y'", *CALM, *FEW], "all 3 seeds passed",
                    "warning: c1 printed `@fail` inside a line")

    def test_an_error_during_the_faults_is_listed_with_verbose(self):
        self.write("client", "#!/bin/sh\necho x >> starts\ncase $(wc -l < starts) in\n"
                   "1) echo refused 1; exit 1;; 2) echo a write is lost; exit 1;; 3) exit 4;; esac\n")
        self.write("piccolo.toml", '[node.a]\nrun = "sleep 1000"\n[client.c1]\nrun = "./client"\n')
        words = ["--faults", "none", "--duration", "9s"]
        warnings = ("expected: c1 ended with exit code 1, 6 times in 3 of 3 seeds; "
                    "last line in seed 1: `a write is lost`; or in seed 1: `refused 1`\n",
                    "expected: c1 ended with exit code 4, 3 times in 3 of 3 seeds; it printed nothing\n")
        self.expect(0, [*words, *FEW, "--verbose"], "all 3 seeds passed", *warnings)
        for shard in "12":
            self.expect(0, [*words, "--seeds", "1..3", "--shard", f"{shard}/2", "--jsonl", shard], "passed")
        self.expect(0, ["merge", "1", "2", "--verbose"], *warnings)

    def test_the_crash_of_a_child_can_be_allowed(self):
        command = """sh -c 'python3 -c "import os; os.abort()"; true'"""
        self.expect(1, [*IDLE, "--client", command, *CALM, *FEW], "failed `crash`")
        self.expect(0, [*IDLE, "--client", f"PICCOLO_CHILDREN_MAY_CRASH=1 {command}", *CALM, *FEW], "all 3 seeds passed")

    def test_being_stopped_is_no_error(self):
        self.assertNotIn("exit code", self.expect(0, [*IDLE, "--client", "sleep 1", *CALM, *FEW], "passed"))

    def test_the_time_to_recover_is_an_option(self):
        words = [*IDLE, "--client", "sleep 70", *CALM, *FEW]
        self.expect(0, words, "all 3 seeds passed")
        self.expect(3, [*IDLE, "--client", "sleep 9999", *CALM, *FEW],
                    "`c1 succeeds` at 63.000000 s: it started at 0.000000 s and has not exited")
        self.expect(3, [*words, "--recovery-timeout", "5s"], "within 5s", "--recovery-timeout 5s")


class Nodes(RunTest):
    def test_a_node_that_never_works_is_a_mistake_in_the_set_up(self):
        for script in ("echo no configuration; exit 78", "sleep 2; echo no configuration; exit 78",
                       "sleep 1000 & echo no configuration; exit 78", "(sleep 1; echo no configuration; exit 78) &"):
            for more in ([], ["--client", "false"], ["--no-fork"]):
                with self.subTest(script=script, more=more):
                    self.expect(2, [*IDLE, "--node", f"b=sh -c '{script}'", *more, "--seeds", "1..100000",
                                    "--shard", "none"],
                                "`b keeps running` fails even without faults: its last exit code was 78",
                                "| last lines of b", "  no configuration", "stopped after 1 of 100,000 seeds")

    def test_all_outputs_say_so(self):
        result = self.result(2, ["--node", "b=false", *FEW, "--junit", "junit", "--jsonl", "log"])
        self.assertEqual(result["end"], "wrong_setup")
        self.assertIn('failures="1"', Path("junit").read_text())
        self.expect(2, ["merge", "log"], "fails even without faults")

    def test_a_client_cannot_claim_it(self):
        self.expect(1, [*IDLE, "--client", "echo @fail a keeps running", *CALM, *FEW], "3 of 3 seeds FAILED")

    def test_a_node_that_cannot_start_again_fails_the_seed(self):
        for delay in (0, 3):
            with self.subTest(delay):
                self.write("node", f"#!/bin/sh\n[ -e data ] && {{ sleep {delay}; echo corrupt; exit 1; }}\n"
                           ": > data; exec sleep 1000\n")
                self.expect(3, [*IDLE, "--node", "b=./node", *RESTART, *FEW], "3 of 3 seeds FAILED",
                            "failed `b keeps running` at 62.000000 s: its last exit code was 1, after `corrupt`")

    def test_it_must_still_run_when_the_last_client_has_succeeded(self):
        self.write("node", "#!/bin/sh\necho x >> starts\n"
                   "case $(wc -l < starts) in 1) exec sleep 1000;; 2) sleep 10;; esac\nexit 1\n")
        self.expect(3, ["--node", "b=./node", "--client", "sleep 20", *RESTART, *FEW], "failed `b keeps running`")

    def test_a_node_that_recovers_from_errors_passes(self):
        self.write("node", "#!/bin/sh\necho x >> starts\n"
                   "case $(wc -l < starts) in 2|3) echo locked; exit 1;; esac\nexec sleep 1000 3> open\n")
        self.expect(0, ["--node", "b=./node", *RESTART, *FEW, "--verbose"], "all 3 seeds passed",
                    "expected: b ended with exit code 1, 6 times in 3 of 3 seeds; last line in seed 1: `locked`")

    def test_a_node_may_exit_with_0_or_become_a_daemon(self):
        self.expect(0, ["--node", "a=true", "--node", "b=sh -c 'sleep 1000 &'", *CALM, *FEW], "all 3 seeds passed")

    def test_a_daemon_does_not_keep_its_client_from_succeeding(self):
        client = "sh -c 'setsid sleep 1000 & sleep 1'"
        self.expect(0, ["--node", "a=true", "--client", client, *CALM, *FEW], "all 3 seeds passed")

    def test_a_slow_stop_is_no_failure(self):
        self.write("node", "#!/bin/sh\ntrap 'sleep $1; echo bye; exit 0' TERM\nsleep 1000 & wait\n")
        self.expect(0, ["--node", "a=./node 2", "replay", "1", *CALM, "--verbose"], "bye", "events in 5 s of virtual time")
        killed = self.expect(0, ["--node", "a=./node 20", "replay", "1", *CALM, "--verbose"], "seed 1 passed",
                             "13.000000  *     a did not stop within 10s; killing it", "in 13 s of")
        self.assertNotIn("bye", killed)
        self.expect(0, ["--node", "a=./node 20", "replay", "1", *CALM, "--stop-timeout", "30s"], "bye")
        result = self.result(0, ["--node", "a=./node 20", *CALM, *FEW])
        self.assertEqual(result["faults"]["crash"], {"injected": 0, "observed": 0})


class WhichProgram(RunTest):
    def test_it_is_the_one_that_the_shell_would_start(self):
        self.write("not-executable/sleep", "#!/bin/sh\n", 0o644)
        os.makedirs("directory/sleep")
        self.write("mine/sleep", "#!/bin/sh\necho mine\n")
        self.write("wrapper", "#!/bin/sh\nexec sleep 1000\n")
        path = {"PATH": f"not-executable:directory:{os.getcwd()}/mine:/usr/bin"}
        for command, env in (("sleep 1000", path), ("./wrapper", path), ("PATH=mine sleep 1000", None)):
            with self.subTest(command):
                self.expect(0, ["--node", "a=" + command, "replay", "1", *CALM], "a     mine\n", env=env)

    def test_a_single_seed_says_so(self):
        self.expect(0, [*IDLE, *CALM, "--seeds", "100"], "1 seed passed",
                    "warning: `--seeds 100` runs only one seed; `--seeds 1..100` runs 100 seeds\n")
        self.assertNotIn("only one", self.expect(0, [*IDLE, *CALM, "--seeds", "100..100"], "1 seed passed"))


class PowerLoss(RunTest):
    def test_a_failure_that_needs_strict_posix_says_so(self):
        self.write("node", "#!/bin/sh\n[ $(date +%S) = 00 ] || [ -e file ] || kill -ABRT $$\n"
                   "echo x | dd of=file conv=fsync status=none; exec sleep 1000\n")
        words = ["--node", "a=./node", "--fault", "2s power off a, back in 1s", "--duration", "3s"]
        self.assertNotIn("FAILED", self.expect(6, [*words, "--seeds", "1..20"], "all 20 seeds passed")
                         .replace("FAILED: power-loss had no effect", ""))
        failure = self.result(1, [*words, "--seeds", "1..20", "--file-system", "posix"])["failures"][0]["examples"][0]
        note = "needs a state that only strict POSIX allows"
        self.assertIn(note, failure["detail"])
        self.assertIn("file` lost its name", failure["detail"])
        self.expect(1, [*words, "--file-system", "posix", "replay", str(failure["seed"])], note)

    def test_other_failures_do_not(self):
        self.write("node", "#!/bin/sh\n[ $(date +%S) = 00 ] || kill -ABRT $$\n"
                   "echo x | dd of=file conv=fsync status=none; exec sleep 1000\n")
        result = self.result(1, ["--node", "a=./node", "--fault", "2s power off a, back in 1s", "--duration", "3s",
                                 "--seeds", "1..5", "--file-system", "posix"])
        self.assertEqual([each["seeds"] for each in result["failures"]], [5])
        self.assertNotIn("POSIX", str(result))


if __name__ == "__main__":
    main()
