"""Real members of a replicated service, and their command line: real_test.py BIN [ROUNDS]"""

import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tarfile
import tempfile
import threading
import unittest
import urllib.error
import urllib.request
from pathlib import Path

BIN = Path(sys.argv.pop(1)).resolve()
ROUNDS = int(sys.argv.pop(1)) if sys.argv[1:2] and sys.argv[1].isdigit() else 1
SAMPLES = Path(__file__).resolve().parents[1] / "compat"


class Group(unittest.TestCase):
    tls = False

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.address, self.client, self.http = ({name: self.reserve_port() for name in "abcd"} for _ in range(3))
        self.members, self.nodes = ["a"], {}

    def reserve_port(self):
        """Bound, but not listening: no other test gets the port, and a member can listen there."""
        holder = self.enterContext(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{holder.getsockname()[1]}"

    def serve_words(self, name):
        return ["serve", "--directory", name, "--address", self.address[name], "--client-port", self.client[name].split(":")[1],
                "--members", ",".join(self.address[each] for each in self.members), "--metrics", self.http[name],
                "--leader-timeout", "300ms", "--log-bytes", "20KiB", *["--identity", "tls/member-127.0.0.1"] * self.tls]

    def spawn(self, *words, **options):
        process = self.enterContext(subprocess.Popen([BIN / "tally_node", *words], cwd=self.directory, text=True, **options))
        self.addCleanup(process.kill)
        return process

    def start(self, name, version="1"):
        with open(self.directory / f"{name}.log", "a") as log:
            self.nodes[name] = self.spawn(version, *self.serve_words(name), stderr=log)

    def stop(self, name, how=signal.SIGTERM):
        self.nodes[name].send_signal(how)
        self.assertEqual(self.nodes[name].wait(), 0 if how == signal.SIGTERM else -how)

    def run_program(self, *words, version="2"):
        return subprocess.run([BIN / "tally_node", version, *words], cwd=self.directory, text=True,
                              capture_output=True, check=False)

    def ask(self, command, *words, code=0, timeout="60s"):
        done = self.run_program(command, "--to", ",".join(self.client[each] for each in self.members), "--timeout", timeout,
                                *["--identity", "tls/client-app"] * self.tls, *words)
        if code is not None:
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout.strip() if code in (0, None) else done.stderr

    def until_ready(self, pattern=""):
        """Returns the leader."""
        while True:
            for name in self.members:
                self.assertIsNone(self.nodes[name].poll(), (self.directory / f"{name}.log").read_text())
            lines = self.ask("status", code=None).splitlines()
            leaders = [name for name, line in zip(self.members, lines) if ", leader," in line]
            if len(leaders) == 1 and all(line.endswith(", ready") and pattern in line for line in lines):
                return leaders[0]

    def page(self, name, path):
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{self.http[name]}{path}") as page:
            return page.read().decode()

    def files(self, name):
        return {path: path.read_bytes() for path in (self.directory / name).rglob("*") if path.is_file()}


class UnderLoad(Group):
    tls = True

    def follow_load(self):
        for line in self.load.stdout:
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
            self.assertFalse(self.has_ended, self.lines[-1:])

    def disturb(self, version):
        leader = self.until_ready()
        self.stop(leader, signal.SIGKILL)
        self.see_progress()
        self.start(leader, version)

        leader = self.until_ready()
        self.nodes[leader].send_signal(signal.SIGSTOP)
        self.see_progress()
        self.nodes[leader].send_signal(signal.SIGCONT)

        leader = self.until_ready()
        self.stop(leader, signal.SIGKILL)
        shutil.rmtree(self.directory / leader)
        self.start(leader, version)
        self.see_progress()

        old = self.until_ready()
        [new] = set("abcd") - set(self.members)
        self.members.append(new)
        self.start(new, version)
        self.ask("add-member", self.address[new])
        self.ask("remove-member", self.address[old])
        self.members.remove(old)
        self.stop(old)
        shutil.rmtree(self.directory / old)
        self.see_progress()

        self.until_ready()
        for name in self.members:
            self.stop(name, signal.SIGKILL)
        for name in self.members:
            self.start(name, version)
        self.see_progress()

    def test_no_command_is_lost_or_repeated(self):
        subprocess.run([BIN / "piccolo", "certs", "127.0.0.1", "-o", "tls"], cwd=self.directory, check=True, capture_output=True)
        self.members = list("abc")
        for name in self.members:
            self.start(name)
        self.load = self.spawn("load", *self.client.values(), stdout=subprocess.PIPE)
        self.lines, self.has_ended, self.progress = [], False, threading.Condition()
        reader = threading.Thread(target=self.follow_load, daemon=True)
        reader.start()
        for _ in range(ROUNDS):
            self.disturb("1")

        for name in self.members:
            self.until_ready()
            self.assertIn("upgrade all members first", self.ask("call", "Clear", "x", code=1))
            self.stop(name)
            self.start(name, "2")
            self.see_progress()
        self.until_ready("version 2 of 2")
        self.assertEqual(self.ask("call", "Clear", "x"), "done")
        for _ in range(ROUNDS - 1):
            self.disturb("2")
        self.ask("transfer-leadership", self.address[self.members[0]])

        self.ask("call", "Add", "stop", "1")
        reader.join()
        self.assertEqual(self.load.wait(), 0, self.lines[-1])
        self.assertEqual(f"total {int(self.ask('call', 'Sum')) - 1}\n", self.lines[-1])
        print(self.lines[-1].strip(), "commands")
        for name in "abcd":
            self.assertNotRegex((self.directory / f"{name}.log").read_text(), "diverged|Repairing")
        self.tls = False
        self.assertIn("no leader answered", self.ask("call", "--log-level", "off", "Get", "x", code=1, timeout="200ms"))


class OneMember(Group):
    def test_backup_and_restore(self):
        self.start("a")
        self.assertEqual(self.ask("call", "Add", "two words", "-5"), "-5")
        self.until_ready()
        self.assertRegex(self.page("a", "/metrics"), "(?m)^replication_commands_total 1$")
        self.assertEqual(self.page("a", "/readyz").strip(), "ok")
        self.ask("backup", "copy")
        self.assertEqual(os.stat(self.directory / "copy").st_mode & 0o77, 0)
        restore = ["restore", "--address", self.address["b"], "--directory"]
        (self.directory / "short").write_bytes((self.directory / "copy").read_bytes()[:-3])
        self.assertIn("damaged or incomplete", self.run_program(*restore, "b", "short").stderr)
        self.assertEqual(self.files("b"), {})
        self.assertEqual(self.run_program(*restore, "b", "copy").returncode, 0)
        self.assertIn("is not empty", self.run_program(*restore, "b", "copy").stderr)
        self.members = ["b"]
        self.start("b")
        self.assertEqual(self.ask("call", "Add", "two words", "1"), "-4")

    def test_a_member_without_a_majority_is_not_ready(self):
        self.members = ["a", "b"]
        self.start("a")
        while "waiting for all members" not in self.ask("status", code=None, timeout="200ms"):
            self.assertIsNone(self.nodes["a"].poll())
        with self.assertRaisesRegex(urllib.error.HTTPError, "503"):
            self.page("a", "/readyz")
        self.assertIn("nothing was changed", self.ask("call", "Add", "x", "1", code=1, timeout="200ms"))

    def test_the_store_and_a_service_refuse_each_other(self):
        self.start("a")
        self.ask("call", "Add", "x", "1")
        self.stop("a")
        before = self.files("a")
        (self.directory / "store.toml").write_text(
            f"[discovery]\nhosts = {[self.address['a'], self.address['b']]}\nbind_port = {self.address['a'].split(':')[1]}\n"
            f"[store]\ndirectory = 'a'\nclient_port = {self.client['a'].split(':')[1]}\n")
        store = subprocess.run([BIN / "piccolo", "node", "-c", "store.toml"], cwd=self.directory,
                               text=True, capture_output=True, check=False)
        self.assertIn("belongs to `Tally`", store.stderr)
        self.assertEqual(self.files("a"), before)

        with tarfile.open(SAMPLES / "0.6.0/samples/store.tar.xz") as archive:
            archive.extractall(self.directory / "store")
        next((self.directory / "store").rglob("vote")).parent.rename(self.directory / "b")
        before = self.files("b")
        self.members = ["a", "b"]
        self.assertIn("belongs to Piccolo's store", self.run_program(*self.serve_words("b")).stderr)
        self.assertEqual(self.files("b"), before)

    def test_stored_data_of_each_release_opens(self):
        """Each sample has a directory of version 1 with a snapshot and later entries, and a backup of version 2."""
        samples = sorted(SAMPLES.glob("*/samples/tally.tar.xz"))
        self.assertTrue(samples)
        for sample in samples:
            for name in "ab":
                shutil.rmtree(self.directory / name, ignore_errors=True)
            with tarfile.open(sample) as archive:
                archive.extractall(self.directory)
            restored = self.run_program("restore", "--address", self.address["b"], "--directory", "b", "backup")
            self.assertEqual(restored.returncode, 0)
            for name in "ab":
                self.members = [name]
                self.start(name, "2")
                self.assertEqual([self.ask("call", *each) for each in (["Get", "early"], ["Get", "late"], ["Sum"])],
                                 ["7", "-2", "5"])
                self.stop(name)

    def test_wrong_command_lines(self):
        to = ["--to", self.client["a"]]
        serve = self.serve_words("a")
        for words, error in [
            ([], "missing command"), (["start"], "use one of serve, status"), (["serve"], "needs --directory DIR"),
            (["status", "--to"], "--to needs a value"), (["status", "--to", "host"], "not a host with a port"),
            (["status", *to, *to], "given twice"), (["status", *to, "--directory", "a"], "has no option --directory"),
            (["status", *to, "--timeout", "5"], "such as 500ms"), (["status", *to, "now"], "unexpected argument `now`"),
            (["call", *to], "missing argument"), (["call", *to, "Sub"], "use one of Add KEY AMOUNT, Clear"),
            (["call", *to, "Add", "x"], "needs 2 values"), (["call", *to, "Add", "x", "1.5"], "got `1.5` as value 2"),
            (["add-member", *to, to[1]], "is a client port"),
            ([*serve, "--request-bytes-max", "1GiB"], "--request-bytes-max must be"),
            ([re.sub(f"^{self.client['a'].split(':')[1]}$", self.address["a"].split(":")[1], each) for each in serve],
             "a port of its own"),
        ]:
            done = self.run_program(*words)
            self.assertEqual(done.returncode, 2, words)
            self.assertIn(error, done.stderr)
        self.assertFalse((self.directory / "a").exists())
        self.assertIn("--client-port PORT", self.run_program("serve", "--help").stdout)


unittest.main()
