"""limits_test.py PICCOLO: a real store takes loads near the limits of its manual. `./dev test-long store` runs this.

The store has default settings, except for the quota and `request_timeout`."""

import sys
import unittest

import redis

from store import client_port, temporary_store

PICCOLO = sys.argv.pop(1)
MIB = 1 << 20
QUOTA = f"quota_bytes = {8 * MIB}"
ELEMENTS_MAX = 32768


class Loads(unittest.TestCase):
    def start(self, settings=f"quota_bytes = {1024 * MIB}"):
        """Without a quota, the limits would depend on the machine's memory."""
        self.store = self.enterContext(temporary_store(PICCOLO))
        self.store.settings = f'request_timeout = "60s"\n{settings}'
        self.start_member()

    def start_member(self):
        self.store.start(1, [1])
        self.store.wait_until_settled()
        self.client = self.connect()

    def restart(self):
        self.store.stop(1)
        self.start_member()

    def connect(self):
        connection = redis.Connection("127.0.0.1", client_port(1))
        self.addCleanup(connection.disconnect)
        return connection

    def ask_all(self, commands):
        """An error reply raises an exception."""
        self.client.send_packed_command(self.client.pack_commands(commands))
        return [self.client.read_response() for _ in commands]

    def ask(self, *words):
        return self.ask_all([words])[0]

    def assert_fits_in_quota(self, keys, command, *words):
        self.start(QUOTA)
        self.ask_all([(command, f"key:{number}", *words) for number in range(keys)])
        self.restart()
        self.assertEqual(self.ask("DBSIZE"), keys)
        self.assertEqual(self.ask("SET", "lock", "me", "NX", "EX", 3600), b"OK")

    def assert_commits(self, commands, reply):
        self.assertEqual(self.ask_all([["MULTI"], *commands, ["EXEC"]])[-1].count(reply), len(commands))

    def test_quota_of_strings(self):
        self.assert_fits_in_quota(32000, "SET", "v" * 200)

    def test_quota_of_small_hashes(self):
        self.assert_fits_in_quota(8000, "HSET", *(word for number in range(10) for word in (f"f{number}", "v" * 92)))

    def test_quota_of_hashes(self):
        self.assert_fits_in_quota(8000, "HSET", *(word for number in range(40) for word in (f"f{number}", 1)))

    def test_quota_of_sorted_sets(self):
        self.assert_fits_in_quota(1000, "ZADD", *(word for number in range(100) for word in (number, f"{number:044}")))

    def test_lock_over_quota(self):
        self.start(QUOTA)
        self.ask("SET", "lock", "me", "EX", 3600)
        with self.assertRaisesRegex(redis.ResponseError, "OOM|maxmemory|quota"):
            for number in range(100):
                self.ask("SET", number, "v" * MIB)
        self.assertEqual(self.ask("SET", "lock", "me", "IFEQ", "me", "EX", 3600), b"OK")
        self.assertEqual([self.ask("DEL", 0, 1), self.ask("SET", "new", 1)], [2, b"OK"])

    def test_large_transactions(self):
        self.start()
        self.assert_commits([("SET", f"k{number}", number) for number in range(48000)], b"OK")
        self.assert_commits([("SET", f"e{number}", number, "EX", 3600) for number in range(33000)], b"OK")
        self.ask("SET", "large", "v" * MIB)
        self.assert_commits([("COPY", "large", "copy", "REPLACE")] * 43, 1)
        self.restart()
        self.assertEqual(self.ask("DBSIZE"), 81002)

    def test_transaction_of_100000_sets(self):
        self.start()
        self.assert_commits([("SET", f"k{number}", number) for number in range(100000)], b"OK")

    def test_large_value(self):
        self.start()
        value = bytes(range(256)) * (16 * MIB // 256 - 1)
        self.ask("SET", "large", value)
        self.restart()
        self.assertTrue(self.ask("GET", "large") == value)

    def test_large_collections(self):
        self.start()
        for first in range(0, ELEMENTS_MAX, 4096):
            words = [word for number in range(first, first + 4096) for word in (number, f"{number:020}")]
            self.ask_all([("HSET", "hash", *words), ("ZADD", "set", *words)])
        self.restart()
        self.assertEqual([len(self.ask("HKEYS", "hash")), len(self.ask("ZRANGE", "set", 0, -1))], [ELEMENTS_MAX] * 2)

    def test_long_command(self):
        self.start()
        self.ask("MSET", *range(65534))
        self.assertEqual(self.ask("MGET", *range(65535)).count(None), 32768)
        self.assertEqual(self.ask("DEL", *range(65535)), 32767)

    def test_script_beside_many_small_hashes(self):
        self.start(f"quota_bytes = {16 * MIB}")
        fields = [word for number in range(40) for word in (f"f{number}", number)]
        self.ask_all([("HSET", f"user:{number}", *fields) for number in range(3000)])
        self.ask("HSET", "documents", *(word for number in range(200) for word in (number, "x" * 2000)))
        script = "for i = 0, 599 do redis.call('HSET', KEYS[1], i % 200, ARGV[1]) end return 'done'"
        self.assertEqual(self.ask("EVAL", script, 1, "documents", "y" * 2000), b"done")
        self.restart()
        self.assertEqual(self.ask("HGET", "documents", 199), b"y" * 2000)

    def test_long_scripts(self):
        self.start()
        for script, reply in [
            ("local n = 0 for i = 1, 4800000 do n = n + 1 end return n", 4800000),
            ("for i = 1, 45000 do redis.call('SET', 'k' .. i, 1) end return redis.call('DBSIZE')", 45000),
            ("local n = 0 for i = 1, 80000 do n = n + redis.call('GET', 'k1') end return n", 80000),
            ("return 1 --".ljust(65536, "-"), 1),
        ]:
            self.assertEqual(self.ask("EVAL", script, 0), reply)

    def test_many_clients(self):
        self.start()
        clients = [self.connect() for _ in range(900)]
        for each in clients:
            each.send_command("INCR", "counter")
        self.assertCountEqual([each.read_response() for each in clients], range(1, len(clients) + 1))
        for each in clients:
            each.send_command("SUBSCRIBE", "news")
            each.read_response()
        self.assertEqual(self.ask("PUBLISH", "news", "text"), len(clients))
        self.assertEqual({each.read_response()[-1] for each in clients}, {b"text"})

    def test_fence_as_text(self):
        self.start()
        self.ask("SET", "lock", "me")
        text = self.ask("EVAL", "return '' .. redis.call('FENCE', KEYS[1])", 1, "lock")
        self.assertEqual(text, b"%d" % self.ask("FENCE", "lock"))


if __name__ == "__main__":
    unittest.main()
