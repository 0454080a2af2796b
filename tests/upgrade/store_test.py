"""Upgrades a real store of the previous release as the changelog says, under load and with kills.

    own_network python3 store_test.py OLD_PICCOLO NEW_PICCOLO

`./dev test-long upgrade` runs this. The store is upgraded once with TLS and once without it."""

import itertools
import json
import signal
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path

import redis

OLD, NEW = (Path(sys.argv.pop(1)).resolve() for _ in range(2))
HOST = "192.0.2.1"  # see own_network
MEMBERS = (1, 2, 3)
PASSWORD = "upgrade"
TIMEOUT = 120  # seconds
ACKNOWLEDGED, REFUSED, UNKNOWN = (b"1",), (None,), (b"1", None)  # the values that a key may have after its only INCR


def peer_port(member):
    return 6500 + member


def client_port(member):
    return 6400 + member


class Load(threading.Thread):
    """Sends batches of writes to each member in turn. Each write increments a key of its own, so a lost write leaves no key,
    and a repeated one leaves a 2. `outcomes` has the values that each key may have."""

    def __init__(self, name, connections):
        super().__init__(name=name, daemon=True)
        self.connections, self.outcomes, self.acknowledged, self.must_stop = connections, {}, 0, False

    def run(self):
        for connection in itertools.cycle(self.connections):
            if self.must_stop:
                return
            try:
                connection.connect()
                self.write_batch(connection)
            except redis.ConnectionError:
                connection.disconnect()

    def write_batch(self, connection):
        keys = [f"{self.name}:{len(self.outcomes) + number}" for number in range(10)]
        self.outcomes |= dict.fromkeys(keys, UNKNOWN)
        connection.send_packed_command(connection.pack_commands([("INCR", key) for key in keys]))
        for key in keys:
            try:
                assert connection.read_response() == 1, key
                self.outcomes[key] = ACKNOWLEDGED
                self.acknowledged += 1
            except redis.ResponseError as error:
                # Newer versions of redis-py turn the word into a class.
                is_refused = isinstance(error, redis.exceptions.TryAgainError) or str(error).startswith("TRYAGAIN")
                assert is_refused or str(error).startswith("UNKNOWN"), error
                self.outcomes[key] = REFUSED if is_refused else UNKNOWN

    def stop(self):
        self.must_stop = True
        self.join()


class Upgrade(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.nodes, self.loads, self.client_options = {}, [], {}

    def run_tool(self, program, *words, code=0):
        """A code of None allows any."""
        done = subprocess.run([program, *words], cwd=self.directory, text=True, capture_output=True, timeout=TIMEOUT,
                              check=False)
        if code is not None:
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def configure(self, member, tls_section):
        hosts = json.dumps([f"{HOST}:{peer_port(each)}" for each in MEMBERS])
        (self.directory / f"n{member}.toml").write_text(
            f'[discovery]\nhosts = {hosts}\nbind_host = "{HOST}"\nbind_port = {peer_port(member)}\n'
            f'[store]\ndirectory = "n{member}"\nclient_host = "{HOST}"\nclient_port = {client_port(member)}\n'
            f'password = "{PASSWORD}"\nlog_bytes = 20000\nrequest_timeout = "30s"\n{tls_section}')

    def start(self, member, program):
        with open(self.directory / f"n{member}.log", "a") as log:
            self.nodes[member] = self.enterContext(
                subprocess.Popen([program, "node", "-c", f"n{member}.toml"], cwd=self.directory, stderr=log))
        self.addCleanup(self.nodes[member].kill)

    def stop(self, member, how):
        """Returns when the remaining members have acknowledged further writes."""
        self.nodes[member].send_signal(how)
        self.assertEqual(self.nodes[member].wait(), 0 if how == signal.SIGTERM else -how)
        self.see_progress()

    def connect(self, member):
        kind = redis.SSLConnection if self.client_options else redis.Connection
        connection = kind(host=HOST, port=client_port(member), password=PASSWORD, socket_timeout=TIMEOUT, **self.client_options)
        self.addCleanup(connection.disconnect)
        return connection

    def wait_until(self, what, holds):
        deadline = time.monotonic() + TIMEOUT
        while not holds():
            if time.monotonic() > deadline:
                self.fail(f"waited in vain until {what}:\n" + "".join(self.log(member)[-1500:] for member in MEMBERS))
            time.sleep(0.02)

    def log(self, member):
        return (self.directory / f"n{member}.log").read_text()

    def see_progress(self):
        for load in self.loads:
            wanted = load.acknowledged + 100
            self.wait_until("writes were acknowledged", lambda: load.acknowledged >= wanted or not load.is_alive())
            self.assertTrue(load.is_alive(), "a client got a wrong reply")

    def until_success(self, tool, *words):
        self.wait_until(f"{words} worked", lambda: self.run_tool(tool, *words, "-c", "n1.toml", code=None).returncode == 0)

    def until_healthy(self):
        """Waits until `status` of both releases succeeds."""
        for tool in OLD, NEW:
            self.until_success(tool, "status")

    def restart(self, member, program, how=signal.SIGKILL):
        self.stop(member, how)
        self.start(member, program)
        self.until_healthy()

    def lead(self, member, tool):
        self.until_success(tool, "member", "lead", f"{HOST}:{peer_port(member)}")

    def disturb_mixed_store(self, old_member, new_member):
        """Both members lead once, serve the tools of both releases, and are killed as a follower and as the leader."""
        pairs = [(old_member, OLD), (new_member, NEW)]
        for (leader, program), (follower, other_program) in itertools.permutations(pairs):
            self.lead(leader, other_program)
            for tool in OLD, NEW:
                self.run_tool(tool, "backup", "-o", "backup", "-c", f"n{leader}.toml")
            self.restart(follower, other_program)
            self.lead(leader, program)
            self.restart(leader, program)

    def start_old_store(self, tls_section):
        for member in MEMBERS:
            self.configure(member, tls_section)
            self.start(member, OLD)
        self.until_healthy()
        self.loads = [Load(f"client{number}", [self.connect(member) for member in MEMBERS]) for number in range(2)]
        for load in self.loads:
            load.start()
            self.addCleanup(load.stop)
        self.see_progress()
        self.run_tool(OLD, "backup", "-o", "backup", "-c", "n1.toml")

    def upgrade(self, tls_section):
        """Gives each member this section and the new program, beginning with member 1, which must be stopped."""
        self.configure(1, tls_section)
        self.start(1, NEW)
        self.until_healthy()
        self.disturb_mixed_store(old_member=2, new_member=1)
        self.configure(2, tls_section)
        self.restart(2, NEW)
        self.configure(3, tls_section)  # so the old program is restarted with the new configuration
        self.disturb_mixed_store(old_member=3, new_member=2)
        self.restart(1, OLD)  # the way back
        self.restart(1, NEW)
        self.lead(3, NEW)
        self.restart(3, NEW, signal.SIGTERM)
        self.see_progress()
        self.check_data()

    def check_data(self):
        for load in self.loads:
            load.stop()
        outcomes = {key: allowed for load in self.loads for key, allowed in load.outcomes.items()}
        keys = list(outcomes)
        for member in MEMBERS:  # each answers from its own data
            self.lead(member, NEW)
            connection = self.connect(member)
            for first in range(0, len(keys), 1000):
                connection.send_command("MGET", *keys[first:first + 1000])
                for key, value in zip(keys[first:first + 1000], connection.read_response(), strict=True):
                    self.assertIn(value, outcomes[key], f"{key} on n{member}")
            self.assertNotRegex(self.log(member), "diverged|differs|Repairing")
        self.until_healthy()
        print(f"{sum(load.acknowledged for load in self.loads)} of {len(outcomes)} writes were acknowledged")

    def test_with_tls(self):
        self.client_options = {"ssl_ca_certs": self.directory / "certs/ca.crt"}
        tls_section = self.run_tool(OLD, "certs", HOST).stdout
        self.start_old_store(tls_section)
        self.stop(1, signal.SIGTERM)
        self.upgrade(tls_section)

    def test_without_tls(self):
        self.start_old_store("")
        self.stop(1, signal.SIGTERM)
        refusal = self.run_tool(NEW, "node", "-c", "n1.toml", code=2).stderr
        self.assertIn('add [tls] with `members = "off"` and `clients = "off"`', refusal)
        self.upgrade('[tls]\nmembers = "off"\nclients = "off"\n')


unittest.main()
