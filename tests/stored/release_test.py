"""release_test.py VERSION NAME=PATH...: the repro files, bundles, campaign logs and record logs of a release still open."""

import json
import shlex
import sys
import tempfile
import tomllib
import unittest

from release import Workspace, records

VERSION, *PROGRAMS = sys.argv[1:]


class ReleaseTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.workspace = Workspace(VERSION, PROGRAMS, self.enterContext(tempfile.TemporaryDirectory()))
        self.samples = self.workspace.path / "samples"

    def assert_contains(self, now, then, place):
        """Later releases can add keys, but all old values must be there."""
        if isinstance(then, dict):
            for key, value in then.items():
                self.assertIn(key, now, place)
                self.assert_contains(now[key], value, f"{place}.{key}")
        elif isinstance(then, list):
            self.assertEqual(len(now), len(then), place)
            for item_now, item_then in zip(now, then):
                self.assert_contains(item_now, item_then, place + "[]")
        elif place.endswith((".flags", ".replay")):  # the kind of quotes does not matter
            self.assertEqual(shlex.split(now), shlex.split(then), place)
        elif place.endswith(".jsonl.path"):  # a machine that lacks a file of the run appends its own PATH
            self.assertEqual(now.split(":")[:then.count(":") + 1], then.split(":"), place)
        else:
            self.assertEqual(now, then, place)

    def test_the_commands_that_read_samples(self):
        problems = self.workspace.run_list("commands.txt")
        self.assertFalse(problems, "\n" + "\n".join(problems))

    def test_campaign_logs_merge_to_the_same_result(self):
        results = sorted(self.samples.glob("*.merged.json"))
        self.assertTrue(results)
        for result in results:
            name = result.name.partition(".")[0]
            done = self.workspace.run(f"piccolo merge samples/{name}.*.jsonl --json")
            self.assertEqual(done.stderr, "")
            now, then = json.loads(done.stdout), json.loads(result.read_text())
            # Later releases write `all` with the kinds that did not exist yet taken away.
            self.assertTrue(now.pop("kinds_of_faults").startswith(then.pop("kinds_of_faults")))
            self.assert_contains(now, then, name)

    def test_scenarios_and_repros_have_the_same_content(self):
        """Each NAME.read.jsonl has the scenario as the release read it. The same command now writes it again."""
        commands = (self.workspace.path / "write_samples.txt").read_text().splitlines()
        traces = sorted(self.samples.glob("*.read.jsonl"))
        self.assertTrue(traces)
        for trace in traces:
            then = tomllib.loads(records(trace)[0]["scenario"])
            if "events_max" in then:  # still read, but written with its new name
                then["iterations_max"] = then.pop("events_max")
            if then.get("directory") == ".":  # the default, which need not be written
                del then["directory"]
            [command] = [line.partition(" ")[2] for line in commands if line.endswith(trace.name)]
            self.assertEqual(self.workspace.run(command).returncode, 0, command)
            self.assert_contains(tomllib.loads(records(trace)[0]["scenario"]), then, trace.name)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
