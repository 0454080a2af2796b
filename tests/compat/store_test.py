"""store_test.py PICCOLO: the data directories and backups of all releases open with their whole content."""

import json
import subprocess
import sys
import unittest
from pathlib import Path

from store import address, ask, digest, temporary_store

PICCOLO = sys.argv[1]
ARCHIVES = sorted(Path(__file__).resolve().parent.glob("*/samples/store.tar.gz"))


class StoreTest(unittest.TestCase):
    def for_each_archive(self, check):
        self.assertTrue(ARCHIVES)
        for archive in ARCHIVES:
            with self.subTest(archive.parts[-3]), temporary_store(PICCOLO) as store:
                subprocess.run(["tar", "xf", archive, "--no-same-owner"], cwd=store.root, check=True)
                check(store, json.loads((store.root / "expected.json").read_text()))

    def assert_content(self, member, expected, part):
        for request, reply in expected.get(f"{part} replies", []):
            self.assertEqual(ask(member, *request), reply.encode() if isinstance(reply, str) else reply, request)
        self.assertEqual(ask(member, "DBSIZE"), len(expected[part]) + expected.get(f"{part} collections", 0))
        for key, described in expected[part].items():
            value = ask(member, "GET", bytes.fromhex(key))
            self.assertIsInstance(value, bytes, (bytes.fromhex(key), value))
            self.assertEqual(digest(value), described, bytes.fromhex(key))

    def check_directories(self, store, expected):
        members = expected["members"]
        for opening in (1, 2):  # the second time with a new entry after the old ones, and after SIGKILL
            for member in members:
                store.start(member, members)
            store.wait_until_settled()
            for member in members:  # only the leader answers from its own data
                store.administer(member, "member", "lead", address(member))
                self.assert_content(member, expected, "store")
            status = json.loads(store.administer(members[0], "status", "--json"))
            self.assertEqual(sorted(row["address"] for row in status["members"]), [address(member) for member in members])
            self.assertEqual(ask(members[0], "INCR", "new"), opening)
            expected["store"][b"new".hex()] = digest(b"1")
            for member in members:
                store.stop(member)

    def check_backup(self, store, expected):
        store.run("restore", "backup", "-c", store.configure(5, [5]))
        store.start(5, [5])
        store.wait_until_settled()
        self.assert_content(5, expected, "backup")

    def test_data_directories(self):
        self.for_each_archive(self.check_directories)

    def test_backup(self):
        self.for_each_archive(self.check_backup)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
