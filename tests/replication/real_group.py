"""Runs real members of tally_node.cpp on loopback. The first argument of the test is the directory of that program."""

import json
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
import urllib.request
from pathlib import Path

BIN = Path(sys.argv.pop(1)).resolve()
TALLY = BIN / "tally_node"


class Load:
    """Follows a `tally_node load`, which fails if a command is lost or repeated."""

    def __init__(self, process):
        self.process, self.lines, self.has_ended, self.progress = process, [], False, threading.Condition()
        self.reader = threading.Thread(target=self.follow, daemon=True)
        self.reader.start()

    def follow(self):
        for line in self.process.stdout:
            with self.progress:
                self.lines.append(line)
                self.progress.notify()
        with self.progress:
            self.has_ended = True
            self.progress.notify()

    def see_progress(self):
        with self.progress:
            wanted = len(self.lines) + 2
            self.progress.wait_for(lambda: len(self.lines) >= wanted or self.has_ended)
            assert not self.has_ended, self.lines[-1:]

    def total(self):
        """Waits for its end, and returns the number of its commands."""
        self.reader.join()
        assert self.process.wait() == 0, self.lines[-1:]
        return int(self.lines[-1].removeprefix("total "))


class Group(unittest.TestCase):
    tls = False
    administrators = "app"  # with TLS
    leader_timeout = "300ms"

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.address, self.client, self.http = ({name: self.reserve_port() for name in "abcd"} for _ in range(3))
        self.members, self.nodes = ["a"], {}
        if self.tls:
            self.make_certificates("127.0.0.1")

    def make_certificates(self, *words):
        subprocess.run([BIN / "piccolo", "certs", *words, "-o", "tls"], cwd=self.directory, check=True, capture_output=True)

    def reserve_port(self):
        """Bound, but not listening: no other test gets the port, and a member can listen there."""
        holder = self.enterContext(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{holder.getsockname()[1]}"

    def serve_words(self, name, members=None):
        return ["serve", "--directory", name, "--address", self.address[name], "--client-port", self.client[name].split(":")[1],
                "--members", ",".join(self.address[each] for each in members or self.members), "--metrics", self.http[name],
                "--leader-timeout", self.leader_timeout, "--log-bytes", "20KiB",
                *["--identity", "tls/member-127.0.0.1"] * self.tls,
                *["--administrators", self.administrators] * bool(self.tls and self.administrators)]

    def spawn(self, *words, program=TALLY, **options):
        process = self.enterContext(subprocess.Popen([program, *words], cwd=self.directory, text=True, **options))
        self.addCleanup(process.kill)
        return process

    def start(self, name, version="1", *options, members=None, program=TALLY):
        with open(self.directory / f"{name}.log", "a") as log:
            self.nodes[name] = self.spawn(version, *self.serve_words(name, members), *options, program=program, stderr=log)

    def stop(self, name, how=signal.SIGTERM):
        self.nodes[name].send_signal(how)
        self.assertEqual(self.nodes[name].wait(), 0 if how == signal.SIGTERM else -how)

    def start_load(self, program=TALLY, **options):
        return Load(self.spawn("load", *self.client.values(), program=program, stdout=subprocess.PIPE, **options))

    def run_program(self, *words, version="2", program=TALLY):
        return subprocess.run([program, version, *words], cwd=self.directory, text=True, capture_output=True, check=False)

    def expect(self, code, *words, **how):
        """Returns the output, or the errors of a command that must fail. A code of None allows any."""
        done = self.run_program(*words, **how)
        if code is not None:
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout.strip() if code in (0, None) else done.stderr

    def ask(self, command, *words, code=0, timeout="60s", to=None, **how):
        return self.expect(code, *command.split(), "--to", ",".join(self.client[each] for each in to or self.members),
                           "--timeout", timeout, *["--identity", "tls/client-app"] * self.tls, *words, **how)

    def until_status(self, condition, to=None, version="2"):
        """Returns the first result of `status --json` that meets the condition."""
        while True:
            for name in to or self.members:
                self.assertIsNone(self.nodes[name].poll(), self.log(name))
            status = json.loads(self.ask("status", "--json", code=None, to=to, version=version))
            if condition(status):
                return status

    def until_ready(self, **fields):
        """Waits until all members are ready and have these fields in their status. Returns the leader."""
        def is_ready(status):
            return ([row.get("role") for row in status["members"]].count("leader") == 1
                    and all(row["ready"] and fields.items() <= row.items() for row in status["members"]))
        rows = self.until_status(is_ready)["members"]
        self.assertFalse(any(row["diverged"] for row in rows), rows)
        return next(name for name, row in zip(self.members, rows) if row["role"] == "leader")

    def log(self, name):
        return (self.directory / f"{name}.log").read_text()

    def page(self, name, path):
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{self.http[name]}{path}") as page:
            return page.read().decode()

    def files(self, name):
        return {path: path.read_bytes() for path in (self.directory / name).rglob("*") if path.is_file()}
