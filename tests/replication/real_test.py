"""Real members of a replicated service, and their command line: real_test.py BIN [ROUNDS]"""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tarfile
import unittest
import urllib.error
from pathlib import Path

from real_group import BIN, Group

ROUNDS = int(sys.argv.pop(1)) if sys.argv[1:2] and sys.argv[1].isdigit() else 1
SAMPLES = Path(__file__).resolve().parents[1] / "stored"
# A backup of `Tokens`, from a group whose clock showed the year 2200.
FROM_THE_FUTURE = bytes.fromhex(
    "706963636f6c6f20736e6170203030313a00000000000000bff43092a82520ee06000000000000000200000000000000766f74657220313033343334"
    "3533383633393733303336323538203132372e302e302e313a373130310a34000000000000008aac42bd253f53b08f0246546f6b656e7301011b64bd"
    "3f82f696b1620101811be12ef9d2eb86ceeb811b94077aa560f11a38f4011a08f6cc0f0000000100000000000000646b867743583b87800200000000"
    "000000ff9e8259d1cc864081010000000000000000569bbf4267ea3dd4")


class UnderLoad(Group):
    tls = True

    def disturb(self, version):
        leader = self.until_ready()
        self.stop(leader, signal.SIGKILL)
        self.load.see_progress()
        self.start(leader, version)

        leader = self.until_ready()
        self.nodes[leader].send_signal(signal.SIGSTOP)
        self.load.see_progress()
        self.nodes[leader].send_signal(signal.SIGCONT)

        leader = self.until_ready()
        self.stop(leader, signal.SIGKILL)
        shutil.rmtree(self.directory / leader)
        self.start(leader, version)
        self.load.see_progress()

        old = self.until_ready()
        [new] = set("abcd") - set(self.members)
        self.members.append(new)
        self.start(new, version)
        self.ask("add-member", self.address[new])
        self.ask("remove-member", self.address[old])
        self.members.remove(old)
        self.stop(old)
        shutil.rmtree(self.directory / old)
        self.load.see_progress()

        self.until_ready()
        for name in self.members:
            self.stop(name, signal.SIGKILL)
        for name in self.members:
            self.start(name, version)
        self.load.see_progress()

    def test_no_command_is_lost_or_repeated(self):
        self.members = list("abc")
        for name in self.members:
            self.start(name)
        self.load = self.start_load()
        for _ in range(ROUNDS):
            self.disturb("1")

        for name in self.members:
            self.until_ready()
            self.assertIn("upgrade all members first", self.ask("call", "Clear", "x", code=1))
            self.stop(name)
            self.start(name, "2")
            self.load.see_progress()
        self.until_ready(version=2)
        self.assertEqual(self.ask("call", "Clear", "x"), "done")
        for _ in range(ROUNDS - 1):
            self.disturb("2")
        self.ask("transfer-leadership", self.address[self.members[0]])

        self.ask("call", "Add", "stop", "1")
        total = self.load.total()
        self.assertEqual(int(self.ask("call", "Sum")), total + 1)
        print("total", total, "commands")
        for name in "abcd":
            self.assertNotRegex(self.log(name), "diverged|Repairing")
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

    def test_values_of_a_call(self):
        self.start("a", "tokens")
        for words, reply in [(['say "hi" \\o/'], r'"say \"hi\" \\o/"'), (["--", "-h"], '"-h"'), (["--", "--help"], '"--help"'),
                             (["--", "--"], '"--"'), ([""], '""')]:
            self.assertEqual(self.ask("call", "Echo", *words, version="tokens"), reply)
        self.assertIn("put `--` before the values", self.ask("call", "Echo", "-h", code=2, version="tokens"))
        self.assertIn("Requests: Take, Echo", self.ask("call", "-h", version="tokens"))

    def test_too_many_clients(self):
        self.start("a", "1", "--clients-max", "3")
        crowd = self.spawn("crowd", "3", self.client["a"], stdout=subprocess.PIPE)
        self.assertEqual(crowd.stdout.readline(), "3 clients were served\n")
        while "`clients_max` clients" not in self.ask("call", "Add", "x", "1", code=1, timeout="200ms"):
            pass  # a slow member has not answered in time
        self.assertIn("--clients-max", self.log("a"))
        self.assertRegex(self.page("a", "/metrics"), "(?m)^replication_clients_max 3$")
        self.ask("status")
        self.ask("backup", "copy")
        crowd.kill()
        self.assertEqual(self.ask("call", "Add", "x", "1"), "1")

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
            (["member", "add", *to], "use `member add ADDRESS`"), (["member", "ad"], "unknown command `member ad`"),
            (["status", *to, "--json=yes"], "takes no value"), (["status", *to, "--cert", "a.crt"], "both --cert and --key"),
            (["status", *to, "--ca", "a", "--cacert", "a"], "given twice"), (["status", *to, "--tls"], "TLS needs"),
            (["status", *to, "--identity", "a", "--key", "a.key"], "give either"), (["backup", to[1]], "needs --output FILE"),
            (["backup", "copy", *to, "--directory", "a"], "not both"), ([*serve, "--administrators", "ops"], "TLS needs"),
            ([*serve, "--clients-max", "0"], "--clients-max must be"), ([*serve, "--clients-max", "5k"], "not a whole number"),
            ([*serve, "--request-bytes-max", "1GiB"], "--request-bytes-max must be"),
            ([re.sub(f"^{self.client['a'].split(':')[1]}$", self.address["a"].split(":")[1], each) for each in serve],
             "a port of its own"),
        ]:
            done = self.run_program(*words)
            self.assertEqual(done.returncode, 2, words)
            self.assertIn(error, done.stderr)
        self.assertFalse((self.directory / "a").exists())
        self.assertIn("--client-port PORT", self.run_program("serve", "--help").stdout)


class Status(Group):
    def assert_fails(self, text, to):
        status = self.until_status(lambda status: any(text in problem for problem in status["problems"]), to=to)
        self.assertFalse(status["healthy"])
        self.ask("status", code=1, to=to)
        return status

    def test_a_follower_reports_on_the_whole_group(self):
        self.members = list("abc")
        for name, members in zip("abc", ("abc", "bca", "cab")):  # the order does not matter
            self.start(name, members=members)
        self.ask("call", "Add", "x", "1")
        leader = self.until_ready(commands=1, format=2)
        follower, dead = set(self.members) - {leader}
        status = self.until_status(lambda status: status["healthy"], to=[follower])
        [row] = status["members"]
        self.assertIn(status["leader"], self.address.values())
        self.assertEqual([status["problems"], status["held_back"], status["group"]], [[], None, row["group"]])
        self.assertEqual([row[key] for key in ("clients", "address", "version", "newest_version", "newest_format", "problem")],
                         [self.client[follower], self.address[follower], 1, 1, 2, None])
        self.stop(dead, signal.SIGKILL)
        self.assert_fails(f"cannot reach the member {self.address[dead]}", to=[follower])
        [row] = json.loads(self.ask("status", "--json", code=None, to=[dead], timeout="100ms"))["members"]
        self.assertFalse(row["ready"])
        self.assertRegex(row["problem"], "^no answer")

    def test_separate_groups(self):
        self.members = list("ab")
        for name in self.members:
            self.start(name, members=[name])
        self.assert_fails("belong to different groups", to=self.members)

    def test_a_list_of_members_that_could_found_a_second_group(self):
        self.start("a")
        self.members = list("ab")
        self.start("b")
        refusal = self.ask("member add", self.address["b"], "--log-level", "error", to=["a"], code=1)
        self.assertIn(f"{self.address['a']} would list only 1 of 2 members in `members`", refusal)
        self.stop("a")
        self.start("a")
        self.ask("member add", self.address["b"], to=["a"])
        self.until_status(lambda status: status["healthy"])
        self.stop("a")
        self.start("a", members=["a"])
        self.assert_fails(f"{self.address['a']} lists only 1 of 2 members", to=["b"])

    def test_held_versions(self):
        self.start("a")
        self.ask("call", "Add", "x", "1")
        self.stop("a")
        self.start("a", "2", "--hold-versions")
        self.assertEqual(self.ask("call", "Add", "x", "1"), "2")
        self.ask("call", "Clear", "x", code=1)
        self.until_ready(version=1, newest_version=2)
        status = self.run_program("status", "--to", self.client["a"], "--timeout", "60s")
        self.assertRegex(status.stdout, r"\A.*, ready\n\Z")
        self.assertIn(f"not upgraded because {self.address['a']} runs with --hold-versions", status.stderr)
        self.stop("a")
        self.start("a", "1")
        self.assertEqual(self.ask("call", "Add", "x", "1"), "3")
        self.stop("a")
        self.start("a", "2")
        self.until_ready(version=2)


class Access(Group):
    tls = True

    def test_the_words_of_the_store_and_those_of_the_first_release(self):
        self.members = list("ab")
        for name in self.members:
            self.start(name)
        a, b = self.client["a"], self.client["b"]
        pair = ["--tls", "--cacert", "tls/ca.crt", "--cert", "tls/client-app.crt", "--key", "tls/client-app.key",
                "--timeout", "60s"]
        identity = ["--ca", "tls/ca.crt", "--identity", "tls/client-app.crt", "--timeout", "60s"]
        for options, to, (show, lead, remove, add, backup) in [
            (pair, [a, b], ["member list", "member lead", "member remove", "member add", "backup -o"]),
            (identity, ["--to", f"{a}, {b}"], ["status", "transfer-leadership", "remove-member", "add-member", "backup"]),
        ]:
            self.until_ready()
            self.assertIn(f"{b}: member {self.address['b']}", self.expect(None, *show.split(), *to, *options))
            for command, output in (lead, "is the leader"), (remove, "is no longer a member"), (add, "is a voting member"):
                self.assertIn(output, self.expect(0, *command.split(), self.address["b"], *to, *options))
                if command == remove:
                    self.stop("b")
                    shutil.rmtree(self.directory / "b")
                    self.start("b")
            self.assertIn("bytes to copy", self.expect(0, *backup.split(), "copy", *to, *options))

    def test_administrators(self):
        self.make_certificates("--client", "ops")
        for self.administrators, code_of_ops in (None, 1), ("nobody,ops", 0):
            self.start("a")
            self.ask("call", "Add", "x", "1")
            self.until_ready()
            for command, word in [("backup", "copy"), ("member add", self.address["b"]), ("member remove", self.address["a"]),
                                  ("member lead", self.address["a"])]:
                self.assertIn("only the leader's `administrators`", self.ask(command, word, code=1))
            self.assertFalse((self.directory / "copy").exists())
            self.expect(code_of_ops, "backup", f"ops-{code_of_ops}", self.client["a"], "--identity", "tls/client-ops")
            self.expect(0, "backup", f"member-{code_of_ops}", self.client["a"], "--identity", "tls/member-127.0.0.1")
            self.stop("a")
        self.assertIn("its certificate is for `app`", self.log("a"))

    def test_ports_that_other_machines_can_reach_need_tls(self):
        self.tls = False
        serve = [*self.serve_words("a"), "--listen-host", "203.0.113.1"]
        refusal = self.expect(2, *serve, "--log-level", "off")
        for advice in "`piccolo certs`", "add --no-tls", "needs a full stop":
            self.assertIn(advice, refusal)
        # With either option, the member goes on to listen. That fails, because the machine does not have the address.
        identity = ["--identity", "tls/member-127.0.0.1"]
        for option in ["--no-tls"], identity:
            self.assertIn("address_not_available", self.expect(1, *serve, *option))
        self.assertIn("both a certificate and --no-tls", self.expect(2, *serve, "--no-tls", *identity))


class Recovery(Group):
    def take(self, name):
        return int(self.ask("call", "Take", to=[name], version="tokens"))

    def restore(self, source, name, *options, code=0, version="tokens"):
        return self.expect(code, "restore", source, "--directory", name, "--address", self.address[name], *options,
                           version=version)

    def test_tokens_jump_unless_the_numbering_is_kept(self):
        self.start("a", "tokens")
        self.assertEqual(self.take("a"), 1)
        self.ask("backup", "copy", version="tokens")
        self.assertEqual(self.take("a"), 2)
        self.assertIn("has jumped", self.restore("copy", "b"))
        self.assertIn("continues after 1", self.restore("copy", "c", "--keep-numbering"))
        for name in "bc":
            self.start(name, "tokens", members=[name])
        jumped = self.take("b")
        self.assertGreater(jumped, 2 ** 32)
        self.assertEqual([self.take("b"), self.take("c")], [jumped + 1, 2])
        self.assertIn(", 3 commands,", self.ask("status", to=["b"], version="tokens"))
        self.assertRegex(self.page("b", "/metrics"), "(?m)^replication_commands_total 3$")

    def test_a_backup_of_format_1(self):
        with tarfile.open(SAMPLES / "0.6.0/samples/tally.tar.xz") as archive:
            archive.extractall(self.directory)
        self.assertIn("has format 1", self.restore("a", "c", "--keep-numbering", version="2"))
        shutil.rmtree(self.directory / "a")
        self.assertIn("needs format 2", self.restore("backup", "a", version="2"))
        self.assertIn("has format 1", self.restore("backup", "b", "--keep-numbering", version="2"))
        for name, expected in ("a", 2), ("b", 1):
            self.members = [name]
            self.start(name, "2", "--hold-versions")
            self.assertEqual(self.ask("call", "Add", "early", "1"), "8")
            self.assertRegex(self.page(name, "/metrics"), f"(?m)^replication_format {expected}$")

    def test_a_survivor(self):
        self.members = list("ab")
        for name in self.members:
            self.start(name)
        self.ask("call", "Add", "x", "7")
        self.until_ready(commands=1)
        self.stop("b", signal.SIGKILL)
        self.assertIn("is in use", self.expect(2, "backup", "copy", "--directory", "a"))
        self.assertIn("is in use", self.restore("a", "c", code=2, version="1"))
        self.stop("a", signal.SIGKILL)
        self.assertIn("use --directory", self.ask("backup", "copy", code=1, timeout="100ms"))
        before = self.files("a")
        for words, error in [
            (["2", "backup", "a/copy", "--directory", "a"], "must not change"),
            (["2", "restore", "a", "--directory", "a/new", "--address", self.address["c"]], "must not change"),
            (["2", "restore", "a", "--directory", "b", "--address", self.address["c"]], "is not empty"),
            (["2", "backup", "copy", "--directory", "missing"], "use the --directory of a member"),
            (["2", "backup", "copy", "--directory", "c"], "holds no group data"),
            (["tokens", "backup", "copy", "--directory", "a"], "`Tally`"),
            (["tokens", "restore", "a", "--directory", "c", "--address", self.address["c"]], "`Tally`"),
        ]:
            self.assertIn(error, self.expect(2, *words[1:], version=words[0]))
        self.assertEqual(sorted(os.listdir(self.directory)), ["a", "a.log", "b", "b.log", "c"])

        warning = "Commands that this member had not received are lost"
        self.assertIn(warning, self.restore("a", "c", version="1"))
        self.assertIn(warning, self.expect(0, "backup", "-o", "copy", "--directory", "a"))
        self.assertEqual(os.stat(self.directory / "copy").st_mode & 0o77, 0)
        self.restore("copy", "d", version="1")
        self.assertEqual(self.files("a"), before)
        for name in "cd":
            self.start(name, members=[name])
            self.assertEqual(self.ask("call", "Add", "x", "1", to=[name]), "8")

        with open(self.directory / "a/vote", "r+b") as vote:
            vote.seek(2048)
            vote.write(b"data: own, wrong")
            vote.flush()
            outvoted = "has differed from that of the majority"
            self.assertIn(outvoted, self.expect(2, "restore", "a", "--directory", "e", "--address", self.address["c"]))
            self.assertIn(outvoted, self.expect(0, "backup", "-o", "copy", "--directory", "a", "--force"))
            vote.truncate(112)  # as after a crash in the first start
        self.assertNotIn(outvoted, self.expect(0, "backup", "-o", "new", "--directory", "a"))

    def test_data_that_a_member_has_moved_aside(self):
        self.members = list("ab")
        for name in self.members:
            self.start(name)
        self.ask("call", "Add", "x", "7")
        self.ask("call", "Add", "the damaged command", "1")
        self.ask("call", "Add", "x", "100")
        self.until_ready(commands=3)
        for name in self.members:
            self.stop(name)
        for path, content in self.files("a/log").items():
            path.write_bytes(content.replace(b"the damaged command", b"THE DAMAGED COMMAND"))
        self.start("a")
        self.until_status(lambda status: "repairing" in status["members"][0]["problem"], to=["a"])
        self.stop("a")
        self.assertIn("use `a/damaged`", self.restore("a", "c", code=2, version="1"))
        self.assertIn("all later commands are lost", self.restore("a/damaged", "c", version="1"))
        self.assertIn("all later commands are lost", self.expect(0, "backup", "copy", "--directory", "a/damaged"))
        self.restore("copy", "d", version="1")
        for name in "cd":
            self.start(name, members=[name])
            self.assertEqual(self.ask("call", "Get", "x", to=[name]), "7")

    def test_a_backup_replaces_no_file_of_a_member(self):
        self.start("a")
        self.ask("call", "Add", "x", "1")
        for path in "a/vote", "a/snapshots/copy":
            self.assertIn("must not change", self.ask("backup", path, code=2))
            self.assertIn("must not change", self.expect(2, "backup", path, "--directory", "a/log"))

    def test_a_backup_only_replaces_one_of_its_group(self):
        self.start("a")
        self.start("b", members=["b"])
        for name in "ab":
            self.ask("call", "Add", "x", "1", to=[name])
            for _ in range(2):
                self.ask("backup", f"{name}.backup", to=[name])
        (self.directory / "notes").write_text("mine")
        before = {name: (self.directory / name).read_bytes() for name in ("notes", "a.backup")}
        errors = {"notes": "is not a backup", "a.backup": "shares no member with this group"}
        for name, error in errors.items():
            self.assertIn(error, self.ask("backup", name, to=["b"], code=2))
        self.stop("b")
        errors["a.backup"] = "a stopped member cannot show"
        for name, error in errors.items():
            self.assertIn(error, self.expect(2, "backup", name, "--directory", "b"))
            self.assertEqual((self.directory / name).read_bytes(), before[name])
        self.ask("backup", "notes", "--force")
        self.ask("backup", "notes")

    def test_disputed_data_replaces_no_backup(self):
        self.members = list("ab")
        self.start("a")
        self.start("b", "skewed")
        self.until_ready()
        self.ask("backup", "copy")
        good = (self.directory / "copy").read_bytes()
        self.ask("call", "Add", "x", "1")
        self.until_status(lambda status: all(row.get("diverged") for row in status["members"]))
        self.assertIn("the members have different data, so the new one", self.ask("backup", "copy", code=2))
        self.assertEqual((self.directory / "copy").read_bytes(), good)
        self.ask("backup", "new")
        self.ask("backup", "new", "--force")
        self.stop("b")  # neither member is outvoted, so its directory does not show the dispute
        self.assertIn("a stopped member cannot show", self.expect(2, "backup", "copy", "--directory", "b"))
        self.assertEqual((self.directory / "copy").read_bytes(), good)
        self.expect(0, "backup", "copy", "--directory", "b", "--force")
        self.assertNotEqual((self.directory / "copy").read_bytes(), good)

    def test_force_replaces_no_tls_file_of_the_command(self):
        self.tls = True
        self.make_certificates("127.0.0.1")
        before = self.files("tls")
        (self.directory / "symbolic").symlink_to("tls/client-app.key")
        (self.directory / "hard").hardlink_to(self.directory / "tls/client-app.key")
        self.start("a")
        self.until_ready()
        for source in ["--to", self.client["a"]], ["--directory", "a"]:
            if "--directory" in source:
                self.stop("a")
            for path in "tls/ca.crt", "tls/client-app.crt", "a/../tls/client-app.key", "symbolic", "hard":
                self.assertIn("is an input", self.expect(2, "backup", path, "--force", "--identity", "tls/client-app", *source))
        self.assertEqual(self.files("tls"), before)

    def test_a_backup_from_the_future_needs_a_flag(self):
        (self.directory / "copy").write_bytes(FROM_THE_FUTURE)
        self.assertIn("--allow-repeated-numbers", self.restore("copy", "a", code=1))
        self.assertEqual(os.listdir(self.directory / "a"), [])
        self.restore("copy", "a", "--allow-repeated-numbers")
        self.start("a", "tokens")
        self.assertGreater(self.take("a"), 2 ** 32)

    def test_a_crash_in_apply(self):
        self.start("a", "tokens")
        self.assertEqual(self.take("a"), 1)
        (self.directory / "bug").touch()
        client = self.spawn("tokens", "call", "Take", "--to", self.client["a"], "--timeout", "600s",
                            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.assertNotEqual(self.nodes["a"].wait(), 0)
        self.assertRegex(self.log("a"), r"crashed with signal 11 in `apply\(Take\)`, at entry \d+ of the log")
        (self.directory / "bug").unlink()
        self.start("a", "tokens")
        self.assertEqual(client.communicate()[0], "2\n")


unittest.main()
