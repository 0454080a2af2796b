"""The consumers of examples/leases catch up after any backlog, with a real member: leases_backlog_test.py BIN"""

import signal
import socket
import struct
import subprocess
import sys
import unittest
from pathlib import Path

from real_group import BIN, Group

sys.path.append(str(Path(__file__).resolve().parent.parent / "stored"))
from replication import DONE, decode, encode  # noqa: E402
from rpc_wire import HELLO, REPLY, REQUEST  # noqa: E402

ADDRESS = "10.0.0.5:80"  # of every service; nobody connects to it
HOUR = 3600 * 10**9
CHANGES_MAX = 10_000


class Backlog(Group):
    def setUp(self):
        super().setUp()
        with open(self.directory / "a.log", "a") as log:
            self.nodes["a"] = self.spawn(*self.serve_words("a"), "--log-bytes", "64MiB", program=BIN / "leases", stderr=log)
        self.until_ready()
        self.subscriber = self.reserve_port()
        self.assertEqual(self.ask("call", "Subscribe", self.subscriber), "true")
        host, port = self.client["a"].split(":")
        self.link = self.enterContext(self.enterContext(socket.create_connection((host, int(port)))).makefile("rwb"))
        self.send(HELLO + struct.pack(">IIIB", 60000, 1 << 20, 0, 0))
        self.receive()
        self.requests = self.commands = 0
        [self.session] = self.propose([[0, 0, 0, "", ""]])

    def serve_words(self, name, members=None):
        words = super().serve_words(name, members)
        return words[:words.index("--log-bytes")]

    def run_program(self, *words, version=None, program=BIN / "leases"):
        return subprocess.run([program, *words], cwd=self.directory, text=True, capture_output=True, check=False)

    def send(self, frame):
        self.link.write(struct.pack(">I", len(frame)) + frame)

    def receive(self):
        self.link.flush()
        return self.link.read(int.from_bytes(self.link.read(4), "big"))

    def propose(self, commands):
        """Sends them all at once, because a process for each would be too slow. Returns their replies."""
        name = b"replication.Propose"
        for command in commands:
            self.requests += 1
            self.send(struct.pack(">BQIB", REQUEST, self.requests, 0, len(name)) + name + encode(["Registry", 1, command]))
        replies = []
        while len(replies) < len(commands):
            frame = self.receive()
            if frame[0] == REPLY:
                kind, _, reply, *_ = decode(frame[9:].decode("latin-1"))
                self.assertEqual(kind, DONE)
                replies.append(decode(reply))
        return replies

    def register(self, services, lease=HOUR, reply=True):
        for start in range(0, len(services), 500):
            batch, first = services[start:start + 500], self.commands + 1
            self.commands += len(batch)
            commands = [[self.session, first + at, first, "Register", encode([each, ADDRESS, lease])]
                        for at, each in enumerate(batch)]
            self.assertEqual(self.propose(commands), [reply] * len(batch))

    def consumer(self, program, address):
        process = self.spawn(address, program=BIN / program, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        process.services = set()
        return process

    def see(self, consumer, services):
        """Reads its output until that adds up to exactly these services."""
        wanted = set(services)
        while consumer.services != wanted:
            service, verb = consumer.stdout.readline().split(": ", 1)[1].split()[:2]
            (consumer.services.add if verb == "is" else consumer.services.discard)(service)

    def has_missed_changes(self, consumer):
        consumer.kill()
        return "changes are missing" in consumer.stderr.read()

    def test_a_backlog_that_exceeds_a_message(self):
        services = [str(number).rjust(250_000 - len(ADDRESS), "s") for number in range(6)]
        self.register(services)
        self.register(["s" + services[0]], reply=False)
        first = self.consumer("leases_subscriber", self.subscriber)
        self.see(first, services)
        self.assertFalse(self.has_missed_changes(first))
        first.wait()

        restarted = self.consumer("leases_subscriber", self.subscriber)
        self.register(["later"])
        self.see(restarted, [*services, "later"])
        self.assertTrue(self.has_missed_changes(restarted))

    def test_more_changes_than_the_registry_keeps(self):
        consumers = [self.consumer("leases_follow", self.client["a"]), self.consumer("leases_subscriber", self.subscriber)]
        self.register(["early"])
        for each in consumers:
            self.see(each, ["early"])
            each.send_signal(signal.SIGSTOP)
        # A stopped consumer can still get one batch, which has fewer than 2,000 of these changes.
        services = [f"service-{number}" for number in range(CHANGES_MAX + 2000)]
        self.register(services)
        for each in consumers:
            each.send_signal(signal.SIGCONT)
            self.see(each, ["early", *services])
            self.assertTrue(self.has_missed_changes(each))


unittest.main()
