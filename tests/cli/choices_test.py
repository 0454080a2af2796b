"""`--verbose` prints the choices of a seed, and they are those of its run. tests/run/schedules_test.py has the preemptions."""

import collections
import json
import re

from support import CliTest, main, piccolo

UNITS = {"us": 1e-6, "ms": 1e-3, "s": 1}
FAILING = ["--recovery-timeout", "1ms"]


def choices_in(text):
    """The values of each name under the first heading."""
    heading = re.search(r"(?m)^( *)choices:\n((?:\1  \S.*\n)+)", text)
    found = collections.defaultdict(list)
    for line in heading[2].splitlines():
        name, value = line.strip().split(": ", 1)
        found[name].append(value)
    return found


def injected_in(text):
    return {kind: int(count) for kind, count in re.findall(r"(?m)^  ([a-z-]+) +([1-9]\d*) +[\d,]+", text)}


def seconds(text):
    number, unit = re.fullmatch(r"([\d.]+)(us|ms|s)", text).groups()
    return float(number) * UNITS[unit]


class Choices(CliTest):
    def replay(self, seed, *words):
        return self.succeed("replay", str(seed), "--verbose", "--detail", "faults", *words)

    def test_options_that_repeat_them_give_the_same_run(self):
        for seed in range(1, 9):
            text = self.replay(seed)
            choices = choices_in(text)
            fixed = self.replay(seed, "--nodes", *choices["nodes"], "--duration", *choices["duration"],
                                "--order", *choices["task order"])
            self.assertEqual(self.hash_of(fixed), self.hash_of(text))
            self.assertEqual(set(choices) - set(choices_in(fixed)), {"nodes", "duration", "task order"})

    def test_the_log_has_the_same_network_start_and_broken_hosts(self):
        seen = set()
        for seed in range(1, 25):
            text = self.replay(seed)
            choices = choices_in(text)
            self.assertRegex(text, rf"\* +{re.escape(choices['network'][0])}\n")
            waits = choices["faults begin"] == ["when the system works"]
            self.assertEqual("faults can begin" in text, waits)
            broken = re.search(r"still faulty: (.*);", text)
            self.assertEqual(broken[1].split(", ") if broken else [], choices["stays broken"])
            seen |= {("waits", waits), ("broken", bool(broken))}
        self.assertEqual(len(seen), 4)

    def test_a_theme_has_the_printed_kinds_and_tempo(self):
        lengths = []
        for seed in range(1, 61):
            text = self.replay(seed, "--nodes", "3", "--duration", "10s")
            choices = choices_in(text)
            if choices["theme"] != ["restarts"]:
                continue
            kinds = {kind for line in choices["at random times"] for kind in line.split(", ")}
            self.assertEqual(set(injected_in(text)) - {"crash", "power-loss", "pause", "partition", "hold"}, kinds - {"hold"})
            tempo = seconds(choices["tempo"][0].removeprefix("about "))
            outages = re.findall(r"fault: (?:kill|power off) .*?(?:restart|back) in ([\d.]+\w+)", text)
            lengths += [seconds(time) / tempo for time in outages]
        self.assertTrue(0.5 < max(lengths) <= 1, lengths)  # its outages last for up to one tempo

    def test_a_swarm_has_the_printed_rates(self):
        compared = 0
        for seed in range(1, 21):
            text = self.replay(seed, "--swarm", "on", "--faults", "clock-step,clock-drift", "--duration", "60s", "--nodes", "2")
            choices = choices_in(text)
            self.assertEqual(choices["theme"], ["swarm (set by the scenario)"])
            rates = dict(re.match(r"(\S+), ([\d.]+) a minute", line).groups() for line in choices["at random times"])
            injected = injected_in(text)
            self.assertEqual(set(injected), set(rates))
            if "clock-step" in rates:  # steps cannot overlap, so none is dropped
                self.assertAlmostEqual(injected["clock-step"], float(rates["clock-step"]), delta=2)
                compared += 1
        self.assertGreater(compared, 1)

    def test_what_the_scenario_fixes_is_left_out(self):
        self.assertNotIn("network", choices_in(self.replay(1, "--scenario", "wan")))
        self.assertNotIn("at random times", choices_in(self.replay(4, "--faults", "crash,loss")))
        self.assertEqual(set(choices_in(self.replay(1, "--fault", "1s pause n1 for 1s"))), {"network", "task order"})

    def test_a_campaign_has_them_for_a_failing_seed(self):
        words = ["sim", "--seeds", "2..2", *FAILING]
        choices = choices_in(piccolo(*words, "--verbose").out)
        self.assertEqual(choices, choices_in(piccolo("sim", "--seed", "2", *FAILING, "--verbose").out))
        self.assertNotIn("theme", piccolo(*words).out)

    def test_they_change_nothing_else(self):
        plain = self.succeed("replay", "1")
        self.assertNotIn("choices:", plain)
        self.assertEqual(self.hash_of(plain), self.hash_of(self.replay(1)))
        self.assertEqual(json.loads(self.succeed("replay", "1", "--verbose", "--json"))["trace_hash"], self.hash_of(plain))


if __name__ == "__main__":
    main()
