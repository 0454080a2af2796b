"""standing_test.py PICCOLO: the standing that 0.7.0 has stored in each member's `vote` still counts.

In 0.7.0/samples/standing.tar.xz, n0 has its own data, n2 has an unconfirmed copy of it, and n1 has been outvoted, because its key
`disputed` has another value. The archive also has a backup of n0. The copy on n2 has no vote, so only the stored standing can
say that n1 is wrong."""

import subprocess
import sys
import unittest
from pathlib import Path

from store import Store, address, ask, info, temporary_store

PICCOLO = sys.argv.pop(1)
ARCHIVE = Path(__file__).resolve().parent / "0.7.0/samples/standing.tar.xz"
MEMBERS = [0, 1, 2]
STANDING_OFFSET, STANDING_BYTES = 2048, 16
Store.base_port = 26880


class StandingTest(unittest.TestCase):
    def setUp(self):
        self.store = self.enterContext(temporary_store(PICCOLO))
        subprocess.run(["tar", "xf", ARCHIVE, "--strip-components=1", "--no-same-owner"], cwd=self.store.root, check=True)

    def first_verdict_on_n1(self):
        verdicts = []

        def has_verdict():
            verdicts.append(info(1).get("data", "ok"))
            return verdicts[-1] != "ok"
        self.store.wait_until("n1 has a verdict on its data", has_verdict)
        return verdicts[-1]

    def forget_verdict_on_n1(self):
        with open(self.store.root / "n1/vote", "r+b") as vote:
            vote.seek(STANDING_OFFSET)
            vote.write(bytes(STANDING_BYTES))

    def start_all(self):
        for member in MEMBERS:
            self.store.start(member, MEMBERS)

    def assert_content(self, member):
        self.assertEqual(ask(member, "DBSIZE"), 24)
        self.assertEqual([ask(member, "GET", key) for key in ("disputed", "string")], [b"right", b"\0\xff"])
        self.assertEqual(ask(member, "HMGET", "hash", "a", "b"), [b"1", b"2"])
        self.assertEqual(ask(member, "ZRANGE", "zset", 0, -1, "WITHSCORES"), [b"b", b"-2", b"a", b"1.5"])
        for number in range(20):
            self.assertEqual(ask(member, "GET", f"long {number}"), b"%d" % number * 2000)

    def test_the_member_stays_outvoted(self):
        self.start_all()
        self.assertEqual(self.first_verdict_on_n1(), "outvoted")
        for member in (0, 2):  # only the leader answers from its own data
            self.store.wait_until("a member with the right data leads", lambda: "leader" in [info(n).get("role") for n in (0, 2)])
            self.store.administer(member, "member", "lead", address(member))
            self.assert_content(member)
        self.assertNotIn("Repairing", self.store.logs())

    def test_the_copy_stays_unconfirmed(self):
        self.forget_verdict_on_n1()
        self.start_all()
        self.assertEqual(self.first_verdict_on_n1(), "differs")
        self.store.wait_until_settled()
        self.assertEqual(info(1)["data"], "differs")
        self.assertEqual((self.store.root / "n2/vote").read_bytes()[STANDING_OFFSET:][:STANDING_BYTES].strip(), b"data: copy")

    def test_disputed_data_replaces_no_backup(self):
        backup = self.store.root / "backup"
        before = backup.read_bytes()
        self.forget_verdict_on_n1()
        with self.assertRaisesRegex(AssertionError, "exit code 2.* a stopped member cannot show.* --force"):
            self.store.run("backup", "-o", "backup", "--directory", "n1")
        self.start_all()
        self.store.wait_until("all members know of the dispute", lambda: all(info(n).get("data") == "differs" for n in MEMBERS))
        with self.assertRaisesRegex(AssertionError, "exit code 2.* the members have different data"):
            self.store.administer(0, "backup", "-o", "backup")
        self.assertEqual(backup.read_bytes(), before)
        self.store.administer(0, "backup", "-o", "new.backup")
        self.store.administer(0, "backup", "--force", "-o", "backup")
        self.assertNotEqual(backup.read_bytes(), before)

    def test_an_outvoted_member_does_not_keep_a_backup_from_being_replaced(self):
        self.start_all()
        settled = {"data": "differs", "disputed": "0"}
        self.store.wait_until("the others know of the verdict", lambda: all(settled.items() <= info(n).items() for n in (0, 2)))
        self.store.stop(1)
        self.store.administer(0, "backup", "-o", "backup")

    def test_an_outvoted_member_is_not_restored(self):
        with self.assertRaisesRegex(AssertionError, "exit code 2.* has differed from that of the majority"):
            self.store.run("restore", "n1", "-c", self.store.configure(3, [3]))

    def test_the_backup(self):
        self.store.run("restore", "backup", "-c", self.store.configure(3, [3]))
        self.store.start(3, [3])
        self.store.wait_until_settled()
        self.assert_content(3)


if __name__ == "__main__":
    unittest.main()
