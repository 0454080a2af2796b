"""store_test.py PICCOLO ARCHIVE [TEST]: the data directories and the backup of a release open with their whole content."""

import json
import shutil
import sys
import unittest

from store import DEFAULT_BASE_PORT, Store, address, ask, describe_keys, digest, info, temporary_store

PICCOLO, ARCHIVE, *TESTS = sys.argv[1:]
TTL_TOLERANCE = 600_000  # ms. The store's time stands still while no member runs, so the date does not matter.
# This member replays the old log at both openings, and sends it to a new member. A backup gives each other one a new snapshot.
KEEPS_ITS_LOG = 2


class StoreTest(unittest.TestCase):
    def setUp(self):
        self.store = self.enterContext(temporary_store(PICCOLO))
        shutil.unpack_archive(ARCHIVE, self.store.root)
        self.expected = json.loads((self.store.root / "expected.json").read_text())
        Store.base_port = self.expected.get("base port", DEFAULT_BASE_PORT)

    def assert_keys(self, member, keys, is_restored):
        found = describe_keys(member)
        self.assertEqual(found.keys(), keys.keys())
        for key, then in keys.items():
            now, name = found[key], bytes.fromhex(key)
            self.assertAlmostEqual(now["ttl"], then["ttl"], delta=TTL_TOLERANCE, msg=name)
            self.assertGreaterEqual(now["fence"], then["fence"], name)
            for fact in ["type", "value", "deadline"] + ["fence"] * (not is_restored):
                self.assertEqual(now[fact], then[fact], (name, fact))

    def assert_writes_work(self, member, expected):
        sources = expected.get("a hash and a sorted set", ["early:3:odd-hash", "early:3:odd-zset"])
        for source, write in zip(sources, [["HSET", "copy", "new", 1], ["ZADD", "copy", 1, "new"]]):
            self.assertEqual([ask(member, "COPY", source, "copy"), ask(member, *write)], [1, 1])
            self.assertGreater(ask(member, "FENCE", "copy"), expected["highest fence"])
            ask(member, "DEL", "copy")

    def assert_content(self, member, expected, part, is_restored=False):
        """Later samples describe each key fully. Earlier ones have the values of strings, and only count other keys."""
        for request, reply in expected.get(f"{part} replies", []):
            self.assertEqual(ask(member, *request), reply.encode() if isinstance(reply, str) else reply, request)
        if f"{part} keys" in expected:
            self.assert_keys(member, expected[f"{part} keys"], is_restored)
            self.assert_writes_work(member, expected)
            return
        self.assertEqual(ask(member, "DBSIZE"), len(expected[part]) + expected.get(f"{part} collections", 0))
        for key, described in expected[part].items():
            value = ask(member, "GET", bytes.fromhex(key))
            self.assertIsInstance(value, bytes, (bytes.fromhex(key), value))
            self.assertEqual(digest(value), described, bytes.fromhex(key))

    def test_directories(self):
        store, expected = self.store, self.expected
        members = expected["members"]
        for opening in (1, 2):  # the second time with a new entry after the old ones, and after SIGKILL
            for member in members:
                store.start(member, members)
            store.wait_until_settled()
            for member in members:  # only the leader answers from its own data
                store.administer(member, "member", "lead", address(member))
                self.assert_content(member, expected, "store")
                self.assertEqual(info(member)["data"], "ok")
                self.assertIn(info(member)["founding_hosts"], ("0", "3"))
                if opening == 1 and member != KEEPS_ITS_LOG:
                    store.administer(member, "backup", "-o", "new.backup")
            self.assertNotIn("Repairing", store.logs())  # that would hide files which cannot be read
            status = json.loads(store.administer(members[0], "status", "--json"))
            self.assertEqual(sorted(row["address"] for row in status["members"]), [address(member) for member in members])
            self.assertEqual(ask(members[0], "INCR", "new"), opening)
            if "store keys" not in expected:
                expected["store"][b"new".hex()] = digest(b"1")
            else:
                expected["store keys"][b"new".hex()] = describe_keys(members[0])[b"new".hex()]
                if opening == 2:
                    self.check_new_member(store, expected)
            for member in list(store.nodes):
                store.stop(member)

    def check_new_member(self, store, expected):
        store.start(4, [*expected["members"], 4])
        for action, member in ("lead", KEEPS_ITS_LOG), ("add", 4), ("lead", 4):
            store.administer(KEEPS_ITS_LOG, "member", action, address(member))
        self.assert_content(4, expected, "store")

    def test_backups(self):
        store, expected = self.store, self.expected
        sources = [(5, "backup", "backup")] + [(6, "n2", "store")] * ("store keys" in expected)
        for member, source, part in sources:
            store.run("restore", source, "-c", store.configure(member, [member]))
            store.start(member, [member])
            store.wait_until_settled()
            self.assert_content(member, expected, part, is_restored=True)
            store.stop(member)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *TESTS])
