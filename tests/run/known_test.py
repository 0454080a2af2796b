"""Known failures are counted, do not fail a campaign, and hide no others."""

import json
import xml.etree.ElementTree as ET

from support import main, piccolo
from workspace import FEW, IDLE, RunTest

# Aborts once, after a second.
CRASHES_ONCE = ["--node", "a=sh -c '[ -e again ] && exec sleep 1000; : > again; sleep 1; echo bad index; kill -ABRT $$'"]


class Known(RunTest):
    def known(self, *patterns, faults='kinds = "none"'):
        self.write("known.toml", f'duration = "3s"\nknown = {json.dumps(patterns)}\n[faults]\n{faults}\n')
        return ["--scenario", "known.toml"]

    def client(self, script):
        self.write("client.sh", script + "\n")
        return ["--client", "sh client.sh"]

    def test_they_are_counted_and_use_up_no_limit(self):
        words = [*IDLE, *self.client("echo '@fail stale: read 1'"), *FEW, "--max-failures", "1"]
        self.assertNotIn("matched no failure", self.expect(1, [*words, *self.known("fresh")], "stopped after 1 of 3"))
        self.expect(1, [*words[:-2], *self.known("fresh")], "`fresh` of `known` matched no failure")
        words += self.known("^stale$", r"stale: c1: read \d", "unused")
        self.expect(0, [*words, "--junit", "junit.xml"], "known failure `^stale$` in 3 of 3 seeds; seed 1: `stale` at ",
                    "only known failures, in 3 of 3 seeds", "`unused` of `known` matched no failure")
        suite = ET.parse("junit.xml").getroot()
        self.assertEqual(suite.get("failures"), "0")
        self.assertIn("in 3 of 3 seeds", suite.find("testcase[@name='known ^stale$']/skipped").get("message"))
        result = self.result(0, words)
        self.assertEqual((result["failed"], result["known"]["seeds"], result["known"]["seeds_ended"]), (0, 3, 0))
        self.assertEqual([each["seeds"] for each in result["known"]["patterns"]], [3, 3, 0])

    def test_a_run_continues_after_a_known_check_or_crash(self):
        client = self.client("echo '@fail stale'; sleep 2; echo '@fail lost'")
        self.expect(1, ["replay", "1", *CRASHES_ONCE, *client, *self.known("stale", "SIGABRT")], "seed 1 failed `lost`",
                    "known failure; continuing: `stale` failed", "known failure; continuing: `crash` failed")

    def test_only_the_output_of_the_program_that_crashed_is_matched(self):
        self.expect(0, ["replay", "1", *CRASHES_ONCE, *self.known("bad index")], "seed 1 had only known failures")
        client = self.client("echo bystander; sleep 2; echo '@fail lost'")
        self.expect(1, ["replay", "1", *CRASHES_ONCE, *client, *self.known("bystander")], "failed `crash`", "bystander")
        self.expect(1, ["replay", "1", *CRASHES_ONCE, *client, *self.known("bad index")], "seed 1 failed `lost`")

    def test_a_node_that_keeps_crashing_is_no_new_failure_but_little_is_checked(self):
        words = ["--node", "a=sh -c 'sleep 1; kill -ABRT $$'", *self.known("SIGABRT"), *FEW, "--recovery-timeout", "9s"]
        self.expect(0, words, "warning: every seed ended at a known failure")
        self.expect(6, [*words, "--strict"], "FAILED: every seed ended at a known failure")

    def test_a_known_crash_does_not_excuse_a_later_failure_to_recover(self):
        self.expect(3, ["replay", "1", *CRASHES_ONCE, "--client", "false", *self.known("SIGABRT"), "--recovery-timeout", "9s"],
                    "failed `c1 succeeds`")

    def test_a_known_check_does_not_excuse_a_node_that_cannot_start(self):
        self.write("piccolo.toml", """duration = "3s"
            known = ["^lost$"]
            final = "echo @fail lost; false"
            [node.a]
            run = "[ -e old ] && exit 1; touch old; exec sleep 1000"
            """)
        self.expect(0, ["replay", "1", "--faults", "none"], "had only known failures")
        self.expect(3, ["replay", "1", "--fault", "1s kill a, restart in 1s"], "failed `a keeps running`")

    def test_the_history_is_checked_despite_another_key_or_a_failed_recovery(self):
        stale = "for key in j k; do echo @call 1 read $key; echo @return 1 old; done"
        self.expect(1, ["replay", "1", *IDLE, *self.client(stale), *self.known("read j")], "failed `linearizable`", "`read k -> ")
        self.expect(1, ["replay", "1", *IDLE, *self.client(stale + "; sleep 1000"), *self.known("c1 succeeds")],
                    "failed `linearizable`")

    def test_the_last_line_of_a_node_tells_why_it_is_not_ready(self):
        text = """duration = "3s"
            recovery_timeout = "4s"
            [node.a]
            run = "if [ -e up ]; then rm up; echo waiting for $(shuf -n1 -e disk lock); else touch up; fi; exec sleep 1000"
            ready = "test -e up"
            [faults]
            list = ["1s kill a, restart in 1ms"]
            """
        words = ["--seeds", "1..8", "--shard", "none"]
        self.write("piccolo.toml", text)
        self.assertEqual(len(self.result(3, words)["failures"]), 2)
        self.write("piccolo.toml", 'known = ["waiting for disk"]\n' + text)
        self.expect(3, words, "failed `a becomes ready` at 7.000000 s: a last printed `waiting for lock`; ", "known failure `")

    def test_merged_shards_have_the_result_of_one_campaign(self):
        words = [*IDLE, *self.client("echo \"@fail $(shuf -n1 -e old new)\"; sleep 1000"), *self.known("old", "unused"),
                 "--seeds", "1..8", "--recovery-timeout", "1s"]
        whole = self.result(1, [*words, "--shard", "none"])
        self.assertTrue(0 < whole["known"]["seeds"] < 8, whole["known"])
        for shard in "12":
            piccolo(*words, "--shard", shard + "/2", "--jsonl", shard)
        merged = self.result(1, ["merge", "2", "1"])
        self.assertEqual((merged["known"], merged["failed"]), (whole["known"], whole["failed"]))

    def test_shrinking_does_not_end_at_a_known_failure(self):
        node = ["--node", "a=sh -c 'echo >> starts; wc -l < starts > count; exec sleep 1000'",
                "--node", "a=sh -c 'sleep 1; [ $(cat count) -gt 1 ] && echo new || echo old; kill -ABRT $$'"]
        faults = 'list = ["200ms kill a, restart in 1ms"]'
        self.expect(0, ["shrink", "1", *node, *self.known("unused", faults=faults)], "list = [\n]")
        self.expect(0, ["shrink", "1", *node, *self.known("^old", faults=faults)], "kill a,", '"^old"')
        self.expect(2, ["shrink", "1", *node, *self.known("SIGABRT", faults=faults)], "has only known failures")

    def test_a_pattern_that_takes_too_long_excuses_nothing(self):
        self.expect(1, ["replay", "1", *IDLE, *self.client("echo '@fail x: " + "a" * 60 + "'"), *self.known("(a*)*(y|z)")],
                    "failed `x`", "warning: known: the regular expression")

    def test_mistakes(self):
        for text, *expected in (('known = "a"', "1:9", "a list"), ('known = ["a", "("]', "1:15", "not a regular expression"),
                                ('known = [""]', "1:10", "matches everything"), ("known = [1]", "1:10", "strings")):
            with self.subTest(text):
                self.write("wrong.toml", text)
                self.refuse([*IDLE, "--scenario", "wrong.toml"], *expected)


if __name__ == "__main__":
    main()
