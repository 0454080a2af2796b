"""Real nodes of examples/journal, with TLS: journal_test.py BIN"""

import signal
import unittest

from real_nodes import RealNodes


class Journal(RealNodes):
    def setUp(self):
        super().setUp()
        self.rpc, self.http = ({name: self.reserve_port() for name in ("primary", "backup")} for _ in range(2))
        self.start("backup")
        self.start("primary")

    def start(self, name):
        role = ["--primary"] if name == "primary" else []
        self.start_node(name, ["journal_node", "serve", "--metrics", self.http[name], *role], self.rpc[name], self.rpc.values())

    def submit(self, number):
        options = ["--identity", "tls/client-app", "--to", self.rpc["primary"], "--id", str(number)]
        return self.spawn("journal_node", "submit", *options, "text")

    def test_nodes_survive_kill(self):
        for number, name in enumerate(("backup", "primary"), 1):
            self.assertEqual(self.submit(number).stdout.read(), f"record {number}\n")
            self.nodes[name].kill()
            self.nodes[name].wait()
            self.start(name)
        self.assertEqual([self.submit(each).stdout.read() for each in (1, 3)], ["record 1\n", "record 3\n"])
        self.assertEqual(self.metric(self.http["backup"], "records"), 3)
        self.assertEqual(self.metric(self.http["primary"], "rpc_server_call_seconds_bucket", request="Submit", le="+Inf"), 2)

    def test_an_open_request_is_answered_after_sigterm(self):
        self.assertEqual(self.submit(1).stdout.read(), "record 1\n")
        self.nodes["backup"].send_signal(signal.SIGSTOP)
        client = self.submit(2)
        while self.metric(self.http["primary"], "records") != 2:
            self.assertIsNone(client.poll())
        self.nodes["primary"].terminate()
        self.wait_for_line("primary", "Received SIGTERM")
        self.nodes["backup"].send_signal(signal.SIGCONT)
        self.assertEqual(self.nodes["primary"].wait(), 0)
        self.assertEqual(client.stdout.read(), "record 2\n")


unittest.main()
