"""`--config` simulates the cluster of a config.toml, and a repro file keeps it."""

import json
import re
import shlex
import tempfile
import unittest
from pathlib import Path

from support import run

SAMPLE = Path(__file__).resolve().parents[2] / "config.toml"
PAIR = ["127.0.0.1:19919", "127.0.0.1:19920"]
FAILS = ("--recovery-timeout", "1ms")  # the nodes have no known bug


def cluster(hosts=PAIR, **keys):
    def section(name):
        return "limits" if name in ("message_bytes", "messages", "buffer_bytes", "connections_max") else "timing"

    lines = [f"{section(key)}.{key} = {json.dumps(value)}\n" for key, value in keys.items()]
    return f"discovery.hosts = {json.dumps(hosts)}\n" + "".join(lines)


class SimConfig(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="piccolo-e2e-")
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)
        self.file = self.directory / "my nodes.toml"

    def expect(self, code, *words):
        actual, output, errors = run(*words, cwd=self.directory, timeout=None)
        self.assertEqual(actual, code, f"{words}\n{output}{errors}")
        return output + errors

    def simulate(self, code, text, *words):
        self.file.write_bytes(text.encode())
        return self.expect(code, *words, "--config", self.file.name)

    def counters(self, text):
        """Of 10 s without faults."""
        report = self.simulate(0, text, "replay", "1", "--scenario", "calm", "--duration", "10s", "--json")
        return json.JSONDecoder().raw_decode(report)[0]["counters"]

    def test_the_sample_passes_and_repeats_in_a_new_process(self):
        output = self.simulate(0, SAMPLE.read_text(encoding="utf-8"), "sim", "--seeds", "1..20", "--faults", "refuse,delay,hup")
        self.assertRegex(output, r"(?m)^next: .* --config 'my nodes.toml'")

    def test_each_distinct_entry_becomes_a_node(self):
        for hosts, nodes in (
            (PAIR, 2),
            (["a.example.com:1", "b.example.com:1", "10.1.2.3:65535", "[2001:db8::1]:7", "[::1]:7"], 5),
            (["localhost:1", "127.0.0.1:1", "[::ffff:127.0.0.1]:1", "DB:2", "db:2", "db:2", "db:3"], 3),
        ):
            with self.subTest(hosts):
                self.assertEqual(self.counters(cluster(hosts))["processes started, restarts included"], nodes)
                self.simulate(0, cluster(hosts), "sim", "--seeds", "1..10")

    def test_real_nodes_that_could_not_meet_are_reported(self):
        remote = ["db1:19919", "10.1.2.3:19919"]
        for hosts, key, expected in (
            (PAIR, "bind_port = 19921", "never meet"),
            (PAIR, "bind_port = 19000", "never meet"),
            (PAIR, "bind_port = 0", "never meet"),
            (PAIR, 'bind_host = "::1"', "never meet"),
            (remote, 'bind_host = "localhost"', "never meet"),
            (PAIR, "bind_port = 19920", "no real node listens at [127.0.0.1:19919]"),
            (PAIR, 'bind_host = "::"', ""),
            (remote, 'bind_host = "0.0.0.0"', ""),
        ):
            output = self.simulate(0, f"{cluster(hosts)}discovery.{key}\n", "sim", "--seeds", "1..2")
            self.assertIn(expected, output)
            self.assertEqual("bind_port" in output, bool(expected), output)

    def test_timing_and_limits_take_effect(self):
        usual = self.counters(cluster())
        self.assertEqual(usual["messages echoed"], usual["connects established"])
        self.assertEqual(usual["bytes echoed"], 4 * usual["messages echoed"])
        other = self.counters(cluster(hold="400ms", retry="100ms", retry_jitter_percent=0, messages=3, message_bytes=50))
        self.assertIn(other["connects established"], range(40, 45))  # two nodes, every 0.5 s
        self.assertGreaterEqual(other["messages echoed"], 3 * 40)
        self.assertEqual(other["bytes echoed"], 50 * other["messages echoed"])

    def test_valid_settings_raise_no_false_alarm(self):
        for keys in (
            {"retry": "20ms", "hold": "0s", "connect_timeout": "1ms", "reply_timeout": "1ms", "idle_timeout": "1ms"},
            {"retry": "10m", "retry_max": "24h", "hold": "24h", "reply_timeout": "1h", "idle_timeout": "24h"},
            {"message_bytes": 100000, "reply_timeout": "100ms"},
            {"connections_max": 1, "buffer_bytes": 1, "retry_jitter_percent": 100},
        ):
            with self.subTest(keys):
                text = cluster(["a:1", "10.0.0.1:1", "10.0.0.2:1"], **keys)
                self.simulate(0, text, "sim", "--seeds", "1..8", "--duration", "5s")

    def peer_lines(self, text, *faults):
        log = self.simulate(0, text, "replay", "1", "--duration", "20s", "--heal", "all", "--log-level", "info", *faults)
        return re.findall(r"(?m)^ +\S+ +n1 +(.* peer .*)$", log)

    def test_a_node_logs_a_name_that_is_unknown_once(self):
        lines = self.peer_lines(cluster(["a:1", "b:1"]), "--fault", "0s name n2 is unknown for 10s")
        self.assertEqual(lines, ["warn: Cannot reach peer [n2:1]: the lookup failed (host_not_found)",
                                 "Connected to peer [n2:1]"])

    def test_a_peer_that_closes_idle_connections_is_not_lost(self):
        lines = self.peer_lines(cluster(["a:1", "b:1"], idle_timeout="1s"), "--faults", "none")
        self.assertEqual(lines, ["Connected to peer [n2:1]"])

    def test_a_saved_form_of_the_file_gives_the_same_run(self):
        plain = self.simulate(0, cluster(hold="1s"), "replay", "3", "--json")
        self.assertEqual(self.simulate(0, "\ufeff" + cluster(hold="1s").replace("\n", "\r\n"), "replay", "3", "--json"), plain)

    def test_the_printed_replay_fails_in_the_same_way(self):
        output = self.simulate(3, cluster(hold="3s"), "sim", "--seed", "2", *FAILS)
        failure = re.search(r"(?m)^seed 2 failed .*", output)[0]
        self.assertIn(failure, self.expect(3, *shlex.split(re.search(r"replay: (.*)", output)[1])[1:]))

    def test_a_repro_file_needs_no_other_file(self):
        text = cluster([*PAIR, "db:7"], hold="3s")
        self.simulate(0, text, "shrink", "2", *FAILS, "-o", "repro.toml")
        self.simulate(3, text, "sim", "--seed", "2", *FAILS, "--out", "found")
        self.file.unlink()
        for repro in (self.directory / "repro.toml", *self.directory.glob("found/*/repro.toml")):
            output = self.expect(3, "replay", str(repro))
            for words in ("same run", "[db:7] of the configuration is n3", "hold 3s"):
                self.assertIn(words, output)
        self.assertIn("that of `config` in repro.toml", self.expect(2, "replay", "repro.toml", "--nodes", "3"))
        self.assertIn("hold 4s", self.simulate(3, text.replace("3s", "4s"), "replay", "repro.toml"))

    def test_an_invalid_file_gets_the_message_of_a_node(self):
        def message(command):
            return self.expect(2, command, "--config", self.file.name).removeprefix(f"piccolo {command}: ")

        self.assertEqual(message("sim"), message("node"))  # no such file
        for text in ("[timing]\nretri = 1\n", "[discovery\n", cluster(["nonsense"]), cluster(retry="0s"), "#" * (1 << 20) + "\n",
                     '[tls]\nca = "a"\ncertificate = "b"\nkey = "c"\n'):  # fmt: skip
            self.file.write_text(text, encoding="utf-8")
            self.assertEqual(message("sim"), message("node"))

    def test_what_cannot_be_simulated_is_refused(self):
        for text, words, reason in (
            ("", [], "lists no node"),
            (cluster(["localhost:1", "127.0.0.1:1"]), [], "lists only one node"),
            (cluster([f"db:{port}" for port in range(1, 66)]), [], "lists 65 nodes"),
            (cluster() + '[store]\ndirectory = "data"\n', [], "`piccolo sim --world store --nodes 2`"),
            (cluster(), ["--nodes", "3"], "--nodes: the cluster is that of my nodes.toml"),
            (cluster(), ["--world", "store"], "the world `store` reads no configuration file"),
            (cluster(reply_timeout="1ms"), ["--scenario", "wan"], "nodes give up after 1ms"),
            (cluster(), ["--jsonl", self.file.name], "is an input of this command"),
        ):
            with self.subTest(reason):
                self.assertIn(reason, self.simulate(2, text, "sim", *words))

    def test_a_warning_says_if_the_file_replaces_the_cluster_of_a_scenario(self):
        for text, warns in (("[parameters]\nnodes = 7\n", True), (f"config = '''{cluster(hold='1s')}'''\n", True), ("", False)):
            (self.directory / "scenario.toml").write_text('duration = "1s"\n' + text, encoding="utf-8")
            output = self.simulate(0, cluster(), "replay", "1", "--scenario", "scenario.toml", "--faults", "none")
            self.assertEqual("warning: --config my nodes.toml replaces" in output, warns, text)

    def test_errors_in_the_key_of_a_scenario(self):
        valid = f"config = '''\n{cluster()}'''\n"
        for text, reason in (
            ('config = "config.toml"', "1:10: `config` is the content of a file"),
            ("config = 'timing.retri = 1'", "1:10: config:1:8: unknown key `retri`"),
            (valid + "[parameters]\nnodes = 3", "`config` replaces `[parameters]`"),
            ('world = "store"\n' + valid, "the world `store` has no configuration file"),
        ):
            (self.directory / "scenario.toml").write_text(text, encoding="utf-8")
            self.assertIn(reason, self.expect(2, "scenario", "check", "scenario.toml"))


if __name__ == "__main__":
    unittest.main()
