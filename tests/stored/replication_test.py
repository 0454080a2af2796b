"""replication_test.py LEDGER PICCOLO: the stored data, the protocols and the command line of a replicated state machine of 0.6.0.

LEDGER is ledger.cpp, with which 0.6.0 wrote 0.6.0/samples/ledger.tar.xz. That archive contains:

* n1 and n2, with a snapshot of version 1. Their log continues with a session that expires, retries, the upgrade to version 2 and
  changes of the members. n2 ended with SIGKILL.
* n3, which joined later and has a snapshot in slices.
* A backup of each version, and four files of `SnapshotWriter` in blobs/.
* expected.json, with the content of all these, and the first frames that two members sent to each other."""

import json
import os
import shutil
import socket
import struct
import subprocess
import sys
import unittest
from pathlib import Path

from replication import DONE, REFUSED, Group, call, decode, encode, metrics_port, status, stream_backup
from rpc_wire import get_page
from store import TIMEOUT, Store, address, client_port, temporary_store

LEDGER, PICCOLO = sys.argv[1:]
ARCHIVE = Path(__file__).resolve().parent / "0.6.0/samples/ledger.tar.xz"
MEMBERS = [1, 2, 3]
ERRORS = {"not_upgraded": 4, "unknown_request": 5, "bad_request": 6, "too_large": 7, "other_application": 8,
          "session_expired": 10, "not_a_member": 13}
RAFT_MESSAGE = 2  # a kind of frame between members
Store.base_port = 26800


def blob_content(size):
    period = bytes(at * at // 4099 % 251 for at in range(4099))
    return period * (size // len(period)) + b"e" * (size % len(period))


def read_peer_frame(file):
    """Returns a whole frame of the protocol between members. Its header has the size, the kind and a checksum."""
    header = file.read(16)
    return header + file.read(struct.unpack("<IIQ", header)[0])


class ReplicationTest(unittest.TestCase):
    def setUp(self):
        self.group = self.enterContext(temporary_store(LEDGER, Group))
        shutil.unpack_archive(ARCHIVE, self.group.root)
        self.expected = json.loads((self.group.root / "expected.json").read_text())

    def expect(self, code, *words, version=2):
        done = self.group.try_run(*words, version=version)
        self.assertEqual(done.returncode, code, f"{words}\n{done.stdout}{done.stderr}")
        return done.stdout

    def tell(self, command, *words, code=0):
        return self.expect(code, command, *self.group.to_members(), *words)

    def restore(self, backup, member, version=2, code=0):
        self.expect(code, "restore", backup, "--directory", f"n{member}", "--address", address(member), version=version)

    def assert_refused(self, answer, error):
        self.assertEqual(answer[:2], [REFUSED, ERRORS[error]], error)

    def assert_state(self, member, state):
        self.assertEqual(self.group.dump(member), state["dump"])
        for session, number, fields, reply in state["retries"]:  # a retry gets the stored reply
            self.assertEqual(self.group.propose(member, session, number, 20, "Pay", fields)[::2], [DONE, reply])
        self.assert_refused(self.group.propose(member, self.expected["expired"], 3, 3, "Pay", ["never", 1]), "session_expired")
        now = status(member)
        self.assertEqual([now[name] for name in ("application", "role", "commands", "version", "has_diverged")],
                         ["Ledger", "leader", state["commands"], state["version"], False])

    def assert_state_as_leader(self, member):
        """Only the leader answers from its own data."""
        self.tell("transfer-leadership", address(member), "--timeout", "30s")
        self.assert_state(member, self.expected["group"])
        self.assertNotIn("Repairing", self.group.logs())  # that would hide files which cannot be read

    def open_directories(self):
        """Checks each member, and adds a payment. Member 2 is the leader afterwards."""
        for member in MEMBERS:
            self.group.start(member, MEMBERS)
        self.group.wait_until_ready()
        for member in (1, 3, 2):
            self.assert_state_as_leader(member)
        self.assertCountEqual([row[:2] for row in status(2)["members"]], [[address(member), "voter"] for member in MEMBERS])

        # The next command continues from the stored index and time. Version 2 takes a fee of 1.
        state = self.expected["group"]
        accounts = state["dump"][0]
        state["commands"] += 1
        balance, index, time, _ = decode(self.group.propose(2, self.group.open_session(2), 1, 1, "Pay", ["last", 3])[2])
        self.assertEqual([balance, index], [accounts["last"][0] + 2, state["commands"]])
        self.assertGreaterEqual(time, accounts["retried"][2])
        accounts["last"][:3] = balance, accounts["last"][1] + [index], time

    def test_data_directories(self):
        self.open_directories()
        self.tell("backup", "new.backup")  # so n2 takes a snapshot
        # Members exchange digests of their states once per leader timeout, so the other two have compared before they elect.
        self.group.stop(2)
        self.group.wait_until("a new leader was elected", lambda: any(status(each).get("role") == "leader" for each in (1, 3)))
        for member in (1, 3):
            self.assertFalse(status(member)["has_diverged"])
        for member in (1, 3):
            self.group.stop(member)

        self.open_directories()
        self.group.start(4, [*MEMBERS, 4])
        self.tell("add-member", address(4))
        self.assert_state_as_leader(4)
        self.tell("remove-member", address(1))

    def test_backups(self):
        for member, backup, version in (5, "backup-1", 1), (6, "backup-1", 2), (7, "backup-2", 2):
            state = self.expected[backup]
            if version > state["version"]:  # the upgrade records the sum of all balances
                accounts = state["dump"][0]
                state = state | {"version": version, "dump": [accounts, sum(account[0] for account in accounts.values())]}
            self.restore(backup, member, version)
            self.group.start(member, [member], version=version)
            self.group.wait_until(f"{backup} had version {version}", lambda: status(member).get("version") == version)
            self.group.wait_until_ready()
            self.assert_state(member, state)
            self.group.stop(member)
        self.restore("backup-2", 6, code=2)  # that directory is in use
        self.group.start(7, [7], version=1)
        self.assertEqual(self.group.nodes[7].wait(TIMEOUT), 1, "version 1 must refuse a directory of version 2")

    def test_snapshot_files(self):
        self.assertEqual(len(self.expected["blobs"]), 4)
        for name, size in self.expected["blobs"].items():
            done = subprocess.run([self.group.program, "read-blob", name], cwd=self.group.root, capture_output=True, check=True)
            self.assertEqual(done.stdout, blob_content(size), name)

    def test_an_old_member(self):
        """The test stands in for n3, and n2 asks it for a vote."""
        hello, vote_request = (bytes.fromhex(self.expected["peers"][name]) for name in ("hello of n3", "n2 asks for a vote"))
        with socket.create_server(("127.0.0.1", Store.base_port + 3)) as listener:
            listener.settimeout(TIMEOUT)
            self.group.start(2, MEMBERS)
            connection = self.enterContext(listener.accept()[0])
        connection.settimeout(TIMEOUT)
        file = self.enterContext(connection.makefile("rb"))
        frame = read_peer_frame(file)
        self.assertEqual(frame[4:8] + frame[16:34], hello[4:8] + hello[16:34])  # its kind, `piccoloA` and the application
        while frame[4] != RAFT_MESSAGE:
            connection.sendall(hello)  # repeated hellos keep the connection open
            frame = read_peer_frame(file)
        self.assertEqual(frame, vote_request)

    def start_version_1(self):
        self.restore("backup-1", 5, version=1)
        self.group.start(5, [5, 9], "--request-bytes-max", "1KiB", "--log-bytes", "1MiB", "--listen-host", "127.0.0.1",
                         "--log-level", "warn", version=1)
        self.group.wait_until_ready()

    def test_an_old_client(self):
        self.start_version_1()
        session = self.group.open_session(5)
        for name, fields, since, error in [("Close", ["a"], 2, "not_upgraded"), ("Nothing", [], 1, "unknown_request"),
                                           ("Pay", ["a", 1, 1], 1, "unknown_request"), ("Pay", [1, "a"], 1, "bad_request"),
                                           ("Pay", ["x" * 2000, 1], 1, "too_large")]:
            self.assert_refused(self.group.propose(5, session, 1, 1, name, fields, since), error)
        self.assert_refused(call(5, "Read", "Other", 1, "Balance", encode(["a"])), "other_application")
        find_leader, transfer_leadership = 0, 3
        self.assertEqual(call(5, "Administer", "Ledger", find_leader, "")[0], DONE)
        self.assert_refused(call(5, "Administer", "Ledger", transfer_leadership, address(8)), "not_a_member")
        (self.group.root / "streamed").write_bytes(stream_backup(5))
        self.restore("streamed", 8)

    def test_command_lines_and_metrics(self):
        self.start_version_1()
        self.tell("call", "Pay", "typed", "--", "-5")
        self.assertEqual(self.tell("call", "Balance", "typed"), "-5\n")
        self.assertEqual(self.tell("call", "Note", "typed", "a b", "true", "90s", "7", "0.5"), "true\n")
        self.assertEqual(self.group.dump(5)[0]["typed"][3], [["typed", "a b", True, 90_000, 7, 0.5]])
        for line in ("call Close typed", f"call Pay {'x' * 2000} 1", f"remove-member {address(5)}"):
            self.tell(*line.split(), code=1)
        for line in ("call Nothing", "call Pay a b", "call Pay a 1 2", "status --nothing", "nothing"):
            self.tell(*line.split(), code=2)
        self.expect(0, "--help")
        nobody = ["--to", f"127.0.0.1:{client_port(9)}", "--timeout", "300ms"]
        self.expect(1, "call", *nobody, "Pay", "a", "1")
        self.expect(1, "status", *nobody)

        pages = {path: get_page("127.0.0.1", metrics_port(5), path) for path in ("/metrics", "/livez", "/readyz")}
        self.assertEqual([code for code, _ in pages.values()], [200] * 3)
        values = ["ready 1", "has_leader 1", "leader 1", "diverged 0", "version 1", "newest_version 1",
                  f"commands_total {self.expected['backup-1']['commands'] + 2}"]
        names = ("leader_changes_total term commit_index applied_index sessions snapshot_bytes members connected_members "
                 "sync_seconds_count").split()
        for text in [f"{value}\n" for value in values] + [f"{name} " for name in names]:
            self.assertIn(f"\nreplication_{text}", pages["/metrics"][1])

        self.tell("add-member", address(9), "--timeout", "1s", code=3)  # that member does not run
        self.group.nodes[5].terminate()
        self.assertEqual(self.group.nodes[5].wait(TIMEOUT), 0)
        self.group.start(5, [5], version=1)
        self.group.wait_until("the restored member led again", lambda: status(5).get("role") == "leader")

    def test_a_backup_in_the_directory_of_a_member(self):
        self.start_version_1()
        (self.group.root / "n5/backups").mkdir()
        for member, path in enumerate(("n5/backup", "n5/1800000000", "n5/backups/vote"), 6):
            self.tell("backup", path)
            self.restore(path, member)

    @unittest.skipUnless(os.geteuid() == 0, "only root gives the restored files to the owner of the directory")
    def test_a_restore_by_root_that_may_not_change_owners(self):
        directory = self.group.root / "n5"
        directory.mkdir()
        os.chown(directory, 65534, 65534)
        subprocess.run(["setpriv", "--bounding-set", "-chown", "--inh-caps", "-chown", self.group.program, "restore", "backup-2",
                        "--directory", "n5", "--address", address(5)], cwd=self.group.root, capture_output=True, check=True)
        self.group.start(5, [5])
        self.group.wait_until_ready()
        self.assert_state(5, self.expected["backup-2"])

    def test_tls(self):
        self.restore("backup-2", 7)
        subprocess.run([PICCOLO, "certs", "127.0.0.1", "-o", "tls"], cwd=self.group.root, stdout=subprocess.DEVNULL, check=True)
        self.group.start(7, [7], "--identity", "tls/member-127.0.0.1")
        self.group.wait_until_ready("--identity", "tls/client-app", "--ca", "tls/ca.crt")
        self.tell("status", "--timeout", "500ms", code=1)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
