"""Listed faults, and campaigns that fail if a kind of fault has no effect."""

import json
import os
import re
import shlex
import tempfile

from support import CliTest, main, piccolo

SMALL = ["--nodes", "3", "--duration", "5s"]
TABLE = ["--log-level", "off", "--verbose"]
FAULTS = ["1s partition n1 <-> n2 for 3s", "1.5s hang up (RST) on a stream n1 <-> n3 #17", "2s lose 12.5% n2 -> n3 for 1s"]


def listed(lines):
    return [word for line in lines for word in ("--fault", line)]


class Listed(CliTest):
    def test_only_the_listed_faults_occur_and_at_their_times(self):
        story = self.succeed("sim", "--seed", "1", "--verbose", *SMALL, *listed(FAULTS))
        told = re.findall(r"(?m)^ +([\d.]+)  \* +fault: (?!ended)(.*?)(?: \(between .*\))?$", story)
        self.assertEqual([f"{float(at):g}s {what}" for at, what in told], FAULTS)
        self.assertRegex(story, r"(?m)^ +4.000000  \* +fault: ended: partition n1 <-> n2 for 3s$")

    def test_a_hang_up_names_the_connection_that_it_ends(self):
        faults = ["0s hang up (FIN) on any stream #1", "3s hang up (RST) on any stream #8775671233001497315",
                  "4s hang up (RST) before a message n1 -> n2 within 10s"]
        with tempfile.TemporaryDirectory() as folder:
            export = os.path.join(folder, "run.jsonl")
            log = self.succeed("replay", "1", "--nodes", "2", "--duration", "20s", *listed(faults), "--trace", export,
                               "--verbose")
            with open(export, encoding="utf-8") as file:
                exported = [each for each in map(json.loads, file) if each["type"] == "fault"]
        self.assertIn("fault: hang up (FIN) on any stream #1 (no such stream was open)\n", log)
        ends = r"(between (n\d) at (\S+) and (n\d) at ([^\s)]+))"
        at_once = re.search(rf"fault: hang up \(RST\) on any stream #8775671233001497315 \({ends}\)\n", log)
        later = re.search(rf"the hang-up ends the stream {ends}\n", log)
        for found in (at_once, later):
            self.assertTrue(found, log)
            _, client, client_end, server, server_end = found.groups()
            self.assertRegex(log, rf"{client} +connected to {re.escape(server_end)}\n")
            self.assertRegex(log[found.end():], rf"{server} +stream with {re.escape(client_end)} failed: connection_reset")
        self.assertEqual([each["text"] for each in exported], [each.split(" ", 1)[1] for each in faults])
        self.assertEqual([each["remark"] for each in exported], ["no such stream was open", at_once[1], later[1]])

    def test_a_file_with_the_same_faults_gives_the_same_run(self):
        story = self.succeed("replay", "1", *SMALL, *listed(FAULTS))
        with tempfile.TemporaryDirectory() as folder:
            path = os.path.join(folder, "faults.txt")
            with open(path, "w", encoding="utf-8") as file:
                file.write("# what went wrong\n\n" + "\n".join(reversed(FAULTS)) + "\n")
            self.assertEqual(self.succeed("replay", "1", *SMALL, "--fault-list", path), story)
            both = self.succeed("replay", "1", *SMALL, "--fault-list", path, "--fault", "3s pause n1 for 1s")
            self.assertIn("fault: pause n1 for 1s", both)

    def test_the_printed_options_repeat_the_run_in_a_shell(self):
        story = self.succeed("replay", "1", *SMALL, *listed(FAULTS), "--verbose")
        world = shlex.split(re.search(r"(?m)^  world: (.*)$", story)[1])
        self.assertEqual(world, ["--world", "piccolo", *SMALL, *listed(FAULTS)])
        self.assertEqual(self.succeed("replay", "1", *world, "--verbose"), story)

    def test_the_table_contains_only_their_kinds(self):
        text = self.succeed("replay", "1", *SMALL, *listed(FAULTS), *TABLE)
        found = re.findall(r"(?m)^  ([a-z-]+) +[\d,]+ +[\d,]+", text)
        self.assertEqual(found, ["hup", "partition", "loss"])

    def test_a_list_of_maximum_length(self):
        with tempfile.NamedTemporaryFile("w", suffix=".txt") as file:
            file.write("# one after the other\n" + "".join(f"{ms}ms hold n1 -> n2 for 1ms\n" for ms in range(0, 5000, 1)) * 2)
            file.flush()
            text = self.succeed("replay", "1", *SMALL, "--fault-list", file.name, *TABLE)
        self.assertRegex(text, r"(?m)^  hold +10,000 ")

    def test_a_host_can_be_isolated_twice_at_the_same_time(self):
        twice = ["1s isolate n1 for 3s", "2s isolate n1 for 1s"]
        self.assertIn("seed 1 passed", self.succeed("replay", "1", *SMALL, *listed(twice)))

    def test_a_fault_without_a_victim_is_reported(self):
        text = self.succeed("replay", "1", *SMALL, "--fault", "0s hang up (RST) on a stream n1 <-> n1 #1", *TABLE)
        self.assertRegex(text, r"(?m)^  hup +0 +0  not injected$")

    def test_an_empty_list_means_no_faults(self):
        with tempfile.NamedTemporaryFile("w", suffix=".txt") as file:
            file.write("# nothing\n")
            file.flush()
            text = self.succeed("replay", "1", *SMALL, "--fault-list", file.name, *TABLE)
        self.assertIn("no faults", text)
        self.assertIn("--faults none", text)


class Strict(CliTest):
    def sweep(self, *words):
        return piccolo("sim", "--seeds", "1..30", *SMALL, *words)

    def test_a_kind_without_effect_is_reported_and_the_exit_code_is_6(self):
        message = r"(?m)^{}: clock-step had no effect: \d+ injected; it needs a program that reads the wall clock$"
        done = self.sweep("--faults", "hup,clock-step")
        self.assertEqual(done.code, 6)
        self.assertRegex(done.out, message.format("FAILED"))
        self.assertEqual(done.out.count("FAILED:"), 1)
        done = self.sweep("--faults", "hup,clock-step", "--shard", "1/2")
        self.assertEqual(done.code, 0)
        self.assertRegex(done.out, message.format("warning"))

    def test_the_default_kinds_need_no_effect_and_the_next_command_keeps_it_so(self):
        done = piccolo("sim", "--seeds", "1..2", "--nodes", "2", "--duration", "1s", "--strict")
        self.assertEqual(done.code, 0)
        self.assertNotIn("had no effect", done.out)
        self.assertRegex(done.out, r"\nnext: .* --duration 1s --strict\n")

    def test_a_kind_of_an_explicit_all_fails_only_with_strict(self):
        words = ["sim", "--seeds", "1..2", "--nodes", "2", "--duration", "1s", "--faults", "all"]
        done = piccolo(*words)
        self.assertEqual(done.code, 0)
        self.assertRegex(done.out, "(?m)^warning: .* had no effect")
        self.assertEqual(piccolo(*words, "--strict").code, 6)

    def test_the_defaults_take_effect_and_a_node_may_be_immune_to_clock_steps(self):
        done = piccolo("sim", "--seeds", "1..300", "--strict", "--verbose")
        self.assertEqual(done.code, 0)
        self.assertNotIn("warning:", done.out)
        self.assertRegex(done.out, r"clock-step +[1-9][\d,]* +0 ")

    def test_strict_passes_if_all_kinds_took_effect(self):
        done = self.sweep("--faults", "hup,crash", "--strict")
        self.assertEqual(done.code, 0)
        self.assertNotIn("warning:", done.out)
        self.assertEqual(self.sweep("--faults", "none", "--strict").code, 0)

    def test_strict_works_for_listed_faults_and_single_runs(self):
        self.assertEqual(self.sweep("--fault", "1s isolate n1 for 2s", "--strict").code, 0)
        self.assertEqual(self.sweep("--fault", "1s step the wall clock of n1 by 2s", "--strict").code, 6)
        single = ["sim", "--seed", "1", *SMALL, "--fault", "1s step the wall clock of n1 by 2s"]
        self.assertEqual(piccolo(*single).code, 0)
        self.assertIn("warning: clock-step had no effect", piccolo(*single).out)
        self.assertEqual(piccolo(*single, "--strict").code, 6)

    def test_json_names_the_kinds_without_effect(self):
        done = self.sweep("--faults", "hup,clock-step", "--strict", "--json")
        self.assertEqual(done.code, 6)
        found = json.loads(done.out)
        self.assertEqual(found["without_effect"], ["clock-step"])
        self.assertEqual(found["kinds_of_faults"], "hup,clock-step")
        self.assertEqual(len(found["not_tested"]), 1)


if __name__ == "__main__":
    main()
