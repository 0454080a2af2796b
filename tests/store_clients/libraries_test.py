"""redis-py and redis-cli with their default settings, and the code of docs/store/recipes.md. No key expires during a test."""

import re
import subprocess
import types
from pathlib import Path

import redis
from store_support import StoreTest
from support import PATIENCE, main
from three_members import ThreeMembers

HOUR = 3600
PAGE = Path(__file__).resolve().parents[2] / "docs/store/recipes.md"
recipes = types.ModuleType("recipes")
BLOCKS = re.findall(r"```python (?:file|append)=recipes\.py\n(.*?)```", PAGE.read_text(encoding="utf-8"), re.DOTALL)
exec("\n".join(BLOCKS), vars(recipes))


class Unlucky(redis.Redis):
    """Each command is executed, but loses its first answer. `resend_all` delivers late copies of all of them."""

    def __init__(self, **settings):
        super().__init__(**settings)
        self.sent = []

    def execute_command(self, *words, **options):
        reply = super().execute_command(*words, **options)
        self.sent.append(words)
        if len(self.sent) % 4 == 1:
            raise redis.ResponseError("UNKNOWN the leader was lost")
        if len(self.sent) % 4 == 3:
            raise redis.ConnectionError("closed")
        return reply

    def resend_all(self):
        for words in self.sent:
            super().execute_command(*words)


class OneMember(StoreTest):
    def setUp(self):
        super().setUp()
        (self.folder / "config.toml").write_text(f'[store]\nrequest_timeout = "{PATIENCE}s"\n', encoding="utf-8")
        self.port = self.start_node()[2]
        self.store = self.enterContext(redis.Redis("127.0.0.1", self.port))
        self.unlucky = self.enterContext(Unlucky(host="127.0.0.1", port=self.port))
        recipes.retry(self.store.set, "ready", "yes", HOUR)
        self.store.delete("ready")

    def test_lock_of_redis_py(self):
        with self.store.lock("lock", timeout=HOUR) as lock:
            self.assertFalse(self.store.lock("lock").acquire(blocking=False))
            self.assertTrue(lock.extend(10 * HOUR))
            self.assertGreater(self.store.ttl("lock"), 10 * HOUR)
            self.store.script_flush()
            self.assertTrue(lock.reacquire())
            self.assertLessEqual(self.store.ttl("lock"), HOUR)
        self.assertFalse(lock.locked())
        lock.acquire()
        self.store.set("lock", "another holder")
        self.assertRaises(redis.exceptions.LockNotOwnedError, lock.release)

    def test_pipeline_of_redis_py(self):
        double = self.store.register_script("return redis.call('INCRBY', KEYS[1], redis.call('GET', KEYS[1]))")
        pipeline = self.store.pipeline().incrby("n", 3).expire("n", HOUR)
        double(["n"], client=pipeline)
        self.assertEqual(pipeline.get("n").execute(), [3, True, 6, b"6"])
        pipeline.watch("n")
        self.store.incr("n")
        pipeline.multi()
        self.assertRaises(redis.WatchError, pipeline.set("n", 0).execute)
        self.assertEqual(self.store.get("n"), b"7")

    def test_scan_and_stat_of_redis_cli(self):
        keys = [f"key:{number}" for number in range(100)]
        self.store.mset(dict.fromkeys([*keys, "other"], 1))
        cli = ["redis-cli", "-p", str(self.port)]
        found = subprocess.check_output([*cli, "--scan", "--pattern", "key:*"], text=True, timeout=PATIENCE)
        self.assertCountEqual(found.split(), keys)
        with subprocess.Popen(["stdbuf", "-oL", *cli, "--stat"], stdout=subprocess.PIPE, text=True) as stat:
            lines = [stat.stdout.readline() for _ in range(3)]
            stat.kill()
        # keys, memory, clients, blocked, requests, connections
        self.assertRegex(lines[2], r"^101 +[\d.]+[BKMG] +[1-9]\d* +0 +[1-9]\d* \(\+0\) +[1-9]\d* *$")

    def test_recipe_of_a_lock(self):
        token, fence = recipes.acquire(self.unlucky, "lock", HOUR * 1000)
        self.assertIsNone(recipes.acquire(self.store, "lock", HOUR * 1000))
        recipes.release(self.unlucky, "lock", token)
        next_token, next_fence = recipes.acquire(self.store, "lock", HOUR * 1000)
        self.assertGreater(next_fence, fence)
        self.unlucky.resend_all()
        self.assertEqual(self.store.get("lock").decode(), next_token)

    def test_recipe_of_a_lease(self):
        first = recipes.lead(self.unlucky, "leader", HOUR * 1000)
        fence, end = next(first)
        self.assertEqual(list(recipes.lead(self.store, "leader", HOUR * 1000)), [])
        self.store.persist("leader")
        renewed_fence, renewed_end = next(first)
        self.assertEqual((renewed_fence, renewed_end > end, self.store.ttl("leader") > 0), (fence, True, True))
        self.store.delete("leader")  # as if it had expired
        second = recipes.lead(self.store, "leader", HOUR * 1000)
        self.assertGreater(next(second)[0], fence)
        self.assertEqual(list(first), [])
        self.unlucky.resend_all()
        self.assertIsNotNone(next(second, None))
        second.close()
        self.assertFalse(self.store.exists("leader"))

    def test_recipe_of_configuration(self):
        values = recipes.follow_setting(self.store, "color")
        self.addCleanup(values.close)
        self.assertIsNone(next(values))
        self.assertEqual(recipes.read_setting(self.unlucky, "color"), (None, 0))
        self.assertTrue(recipes.replace_setting(self.unlucky, "color", 0, "red"))
        self.assertEqual(next(values), b"red")
        _, version = recipes.read_setting(self.store, "color")
        self.assertTrue(recipes.replace_setting(self.store, "color", version, "green"))
        self.assertFalse(recipes.replace_setting(self.unlucky, "color", version, "blue"))
        self.unlucky.resend_all()
        self.assertEqual(next(values), b"green")

    def test_recipes_of_a_counter_and_a_rate_limit(self):
        self.assertEqual([recipes.add(self.unlucky, "total", 2**60 + 1) for _ in range(2)], [2**60 + 1, 2**61 + 2])
        self.assertEqual([recipes.admit(self.unlucky, "rate", 2, HOUR * 1000) for _ in range(3)], [True, True, False])
        self.unlucky.resend_all()
        self.assertEqual(self.store.mget("total", "rate"), [b"%d" % (2**61 + 2), b"2"])
        self.assertGreater(self.store.ttl("rate"), 0)


class Failover(StoreTest):
    def test_a_lock_is_held_through_the_loss_of_the_leader(self):
        """A busy machine can cause more elections, so each command is repeated until it has an answer."""
        members = ThreeMembers(self)
        retry = recipes.retry
        store = self.enterContext(redis.Redis("127.0.0.1", members.leader()))
        lock = store.lock("lock", timeout=HOUR)
        retry(lambda: lock.acquire(blocking=False, token="holder"))
        lock.local.token = b"holder"  # also if the answer was lost
        retry(lock.reacquire)
        fence = retry(store.execute_command, "FENCE", "lock")

        members.kill_leader()
        for port in members.processes:
            other = self.enterContext(redis.Redis("127.0.0.1", port))
            self.assertFalse(retry(lambda: other.lock("lock").acquire(blocking=False)))
            self.assertEqual(retry(other.get, "lock"), b"holder")
            self.assertEqual(retry(other.script_exists, lock.lua_reacquire.sha), [True])

        lock.redis = other
        self.assertTrue(retry(lock.reacquire))
        retry(lambda: lock.lua_release(["lock"], ["holder"], client=other))
        self.assertGreater(recipes.acquire(other, "lock", HOUR * 1000)[1], fence)


if __name__ == "__main__":
    main()
