"""Exits that Piccolo has not caused, and the key `may_exit`."""

from support import main
from workspace import FEW, RunTest

# A delay excuses the exit of a node that uses the network.
DELAY = ["--duration", "4s", "--fault", "0s delay all links by 1ms for 4s"]
CALM = ["--duration", "4s", "--faults", "none"]
REDIS = '[node.db]\nrun = "redis-server --protected-mode no --save \'\'"\nready = "redis-cli -e PING"\n'
WORKER = "[ -e died ] && exec sleep 1000; sleep 1; redis-cli -h db PING; : > died"
FIRST_PASSES = "[ -e ok ] || { : > ok; exit 0; }"
HEADING = "programs that exited by themselves, the rarest first (`may_exit = false` makes that a failure):\n"


class ExitTest(RunTest):
    def describe(self, section, command, keys=""):
        self.write("piccolo.toml", f"{REDIS}[{section}]\nrun = '''{command}'''\n{keys}\n")


class Nodes(ExitTest):
    def test_an_excused_exit_is_quoted(self):
        self.describe("node.worker", f'{WORKER}; echo "FATAL: bad state $PICCOLO_SEED"; echo bye; exit 3')
        line = HEADING + "  seed 1 and 2 more: worker exited with 3, after `FATAL: bad state 1`\n"
        self.expect(0, [*DELAY, *FEW], line, "all 3 seeds passed")
        for shard in "12":
            self.expect(0, [*DELAY, "--seeds", "1..3", "--shard", f"{shard}/2", "--jsonl", shard])
        self.expect(0, ["merge", "1", "2"], line)

    def test_the_key_forbids_any_exit(self):
        for code in (0, 3):
            self.describe("node.worker", f"{WORKER}; echo bye; exit {code}", "may_exit = false")
            self.expect(1, [*DELAY, *FEW], "seed 1 failed `worker keeps running`",
                        f"its last exit code was {code}, after `bye`, and it has `may_exit = false`")

    def test_what_piccolo_causes_is_no_exit(self):
        self.describe("node.worker", "trap 'echo error: stopped; exit 1' TERM; sleep 1000 & wait",
                      "may_exit = false\nstateless = true\nupgrade = 'sleep 1000'")
        faults = ["500ms stop worker, restart in 100ms", "1s kill worker, restart in 100ms",
                  "1500ms power off worker, back in 100ms", "2s recreate worker, back in 500ms",
                  "3s upgrade worker, restart in 500ms"]
        listed = [word for each in faults for word in ("--fault", each)]
        output = self.expect(0, ["replay", "1", "--duration", "4s", "--detail", "faults", *listed])
        self.assertNotIn(HEADING, output)

    def test_a_taken_port_must_be_asked_for(self):
        self.write("piccolo.toml", f'{REDIS}may_exit = false\n[client.app]\nrun = "redis-cli -e -h db PING"\n')
        words = ["--seeds", "1..20", "--shard", "none", "--duration", "4s"]
        self.assertEqual(self.result(0, [*words, "--faults", "kills"])["faults"]["port-taken"]["injected"], 0)
        self.expect(1, [*words, "--faults", "port-taken", "--max-failures", "1"], "failed `db keeps running`")


class Clients(ExitTest):
    def test_the_rarest_error_comes_first(self):
        error = '[ $PICCOLO_SEED = 2 ] && echo "error: rare" || echo "error: usual $$"'
        self.describe("client.app", f"{FIRST_PASSES}; {error}; exit 1")
        self.expect(0, [*CALM, *FEW], HEADING + "  seed 2: app exited with 1, after `error: rare`\n"
                    "  seed 1 and 1 more: app exited with 1, after `error: usual ", "3 seeds")

    def test_the_list_is_short(self):
        self.describe("client.app", f'{FIRST_PASSES}; echo "error $(tr -dc a-z < /dev/urandom | head -c 8)"; exit 1')
        self.assertEqual(self.expect(0, [*CALM, *FEW], "more; --verbose lists them").count("app exited with"), 5)

    def test_declared_outages_are_left_out(self):
        self.describe("client.tests", "redis-cli -e -h db PING", "must_succeed = true\noutages = ['refused']")
        output = self.expect(0, ["--duration", "4s", *FEW, "--fault", "500ms db refuses connections for 1s"], "excused messages")
        self.assertNotIn(HEADING, output)

    def test_an_abandoned_request(self):
        command = "echo @begin calls a; sleep 0.1; echo @end calls a; echo @begin calls $(tr -dc a-z < /dev/urandom | head -c 8)"
        self.describe("client.app", command)
        output = self.expect(0, [*CALM, *FEW], "of `@begin calls`, and exited with 0; `may_exit = false` makes this a failure "
                             "(in 3 of 3 seeds, first in seed 1)")
        self.assertEqual(output.count("warning: app abandoned the request `"), 1)
        self.describe("client.app", command, "may_exit = false")
        self.expect(1, [*CALM, *FEW], "seed 1 failed `calls`", "is abandoned: its client has exited with 0")

    def test_the_key_allows_a_clean_exit(self):
        command = "echo @begin calls a; sleep 0.1; echo @end calls a"
        self.describe("client.app", command, "may_exit = false")
        self.assertNotIn("abandon", self.expect(0, [*CALM, *FEW], "all 3 seeds passed"))
        self.describe("client.app", f"{command}; echo no; exit 2", "may_exit = false")
        self.expect(1, [*CALM, *FEW], "seed 1 failed `app keeps running`", "its last exit code was 2, after `no`")

    def test_an_error_exit_abandons_nothing(self):
        self.describe("client.app", "echo @begin calls a; sleep 0.1; [ -e ok ] && exit 1; : > ok; echo @end calls a")
        output = self.expect(0, [*CALM, *FEW], "app exited with 1, without an error message")
        self.assertNotIn("abandon", output)

    def test_the_key_is_not_for_tests_and_jobs(self):
        self.describe("client.tests", "true", "may_exit = false\nmust_succeed = true")
        self.expect(2, FEW, "piccolo.toml:", "`may_exit` cannot be false with `must_succeed`")
        self.describe("node.migrate", "true", "may_exit = false\njob = true")
        self.expect(2, FEW, "`may_exit` does not apply to a job")


if __name__ == "__main__":
    main()
