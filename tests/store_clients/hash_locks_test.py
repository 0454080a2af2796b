"""Locks in hashes, with the commands and the layout of keys that Redisson uses.

That library is not in Debian, and these scripts are not its own.
"""

import redis
from store_support import StoreTest
from support import PATIENCE, main

LEASE = 3_600_000

# KEYS: lock, channel. ARGV: lease, owner. Taking returns nil, or how long the lock is still held.
TAKE = """
local is_free = redis.call('exists', KEYS[1]) == 0
if not is_free and redis.call('hexists', KEYS[1], ARGV[2]) == 0 then return redis.call('pttl', KEYS[1]) end
redis.call('hincrby', KEYS[1], ARGV[2], 1)
redis.call('pexpire', KEYS[1], ARGV[1])
"""
GIVE_BACK = """
if redis.call('hexists', KEYS[1], ARGV[2]) == 0 then return nil end
local left = redis.call('hincrby', KEYS[1], ARGV[2], -1)
if left == 0 then redis.call('hdel', KEYS[1], ARGV[2]) end
if redis.call('hlen', KEYS[1]) <= redis.call('hexists', KEYS[1], 'mode') then
  redis.call('del', KEYS[1])
  redis.call('publish', KEYS[2], 0)
end
return left
"""
# The same with a mode in ARGV[3]. Each reader also has a key with its own deadline.
TAKE_AS = """
local mode = redis.call('hget', KEYS[1], 'mode')
if mode and (mode == 'write' or ARGV[3] == 'write') then return redis.call('pttl', KEYS[1]) end
redis.call('hset', KEYS[1], 'mode', ARGV[3])
local count = redis.call('hincrby', KEYS[1], ARGV[2], 1)
redis.call('set', KEYS[1] .. ':' .. ARGV[2] .. ':' .. count, 1, 'px', ARGV[1])
local longest = 0
for _, owner in ipairs(redis.call('hkeys', KEYS[1])) do
  longest = math.max(longest, redis.call('pttl', KEYS[1] .. ':' .. owner .. ':1'))
end
redis.call('pexpire', KEYS[1], longest)
"""


class HashLocks(StoreTest):
    def setUp(self):
        super().setUp()
        (self.folder / "config.toml").write_text(f'[store]\nrequest_timeout = "{PATIENCE}s"\n', encoding="utf-8")
        self.store = self.enterContext(redis.Redis("127.0.0.1", self.start_node()[2]))
        self.waiter = self.enterContext(self.store.pubsub())
        self.waiter.subscribe("released")
        self.assertEqual(self.waiter.get_message(timeout=PATIENCE)["type"], "subscribe")

    def script(self, text, *arguments):
        """Redisson asks its replicas to confirm each script."""
        batch = self.store.pipeline(transaction=False)
        result, replicas = batch.eval(text, 2, "lock", "released", LEASE, *arguments).wait(0, 1000).execute()
        self.assertEqual(replicas, 0)
        return result

    def expect_release(self):
        self.assertEqual(self.waiter.get_message(timeout=PATIENCE)["data"], b"0")

    def test_a_reentrant_lock(self):
        self.assertEqual([self.script(TAKE, "a"), self.script(TAKE, "a")], [None, None])
        self.assertIn(self.script(TAKE, "b"), range(1, LEASE + 1))
        self.assertEqual([self.script(GIVE_BACK, owner) for owner in "baa"], [None, 1, 0])
        self.expect_release()
        self.assertIsNone(self.script(TAKE, "b"))

    def test_a_read_write_lock(self):
        self.assertEqual([self.script(TAKE_AS, owner, "read") for owner in "ab"], [None, None])
        self.assertEqual(self.script(GIVE_BACK, "a"), 0)
        self.assertIn(self.script(TAKE_AS, "c", "write"), range(1, LEASE + 1))
        self.assertEqual(self.script(GIVE_BACK, "b"), 0)
        self.expect_release()
        self.assertIsNone(self.script(TAKE_AS, "c", "write"))
        self.assertIn(self.script(TAKE_AS, "a", "read"), range(1, LEASE + 1))
        self.assertEqual(self.store.hgetall("lock"), {b"mode": b"write", b"c": b"1"})


if __name__ == "__main__":
    main()
