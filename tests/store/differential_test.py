"""Seeded random requests get the same replies from the store and from Debian's Redis, for every command of the store.

No reply depends on real time: a deadline has long passed, or is weeks away from the present and from every other one.
More seeds: SEEDS=100 SERVER=build/release/bin/store_bare_server python3 tests/store/differential_test.py

Redis' own tests are not part of this. The count in docs/internals/store.md is for the files type/string, type/incr,
type/hash, type/zset, keyspace, expire, multi, scan, scripting, pubsub and protocol of Redis 7.0.15, against one member, with
--singledb --ignore-encoding --ignore-digest --durable. The harness reconnects after a failed test, and itself answers OK to
DEBUG and to settings of encodings. It skips functions, slow tests, those of the protocol that need DEBUG, and those that need
replicas, several databases or their own server.
"""

import os
import platform
import random
import tempfile
import unittest
from pathlib import Path

from redis_test import COMMANDS, REDIS, Client, Server, request, start_store

SEEDS = int(os.environ.get("SEEDS", "2"))
KEYS = ["a", "b", "c", "ab", "a*", "k]\0\r\n"]
INTEGERS = ["0", "1", "2", "7", "-1", "-3", "-100", "40"]
NOT_INTEGERS = ["", "x", "1.5", "01", " 1", "9223372036854775808"]
EXTREMES = ["9223372036854775807", "-9223372036854775808"]
# Redis calculates with `long double`, and the store everywhere as Redis does on x86.
FLOATS = ["0.5", "-2.25", "1e3", ".5", "5.", "+3", "0x10", "0x.8p1", "inf", "-Infinity", "nan", "1e", "1 ", "."]
FLOATS += ["1e5000", "1e-5000"]
IS_X86 = platform.machine() == "x86_64"
if IS_X86:
    FLOATS += ["0.1", "1000.1", "-1e-17", "5e-18", "123456789.123456789e7", "1e30", "1.1e4932", "1e-4940"]
NAMES = ["", "a", "b", "ab", "k", "7", "\0\r\n"]
# Exact in binary, because the digits of other scores depend on the version of Redis.
SCORES = ["0", "1", "2", "-3", "2.5", "+1e2", "-.25", "inf", "-inf"]
PATTERN_PARTS = ["a", "b", "k", "*", "*", "?", "[ab]", "[^a]", "[c-a]", "[a-]", "[\\]]", "[", "]", "\\", "\\*", "[]", "[^"]
WEEK = 7 * 24 * 3600

# What each command takes. A word in angle brackets is drawn by the method of `Arguments` with that name.
FORMS = {
    "append": "<key> <value>",
    "copy": "<key> <key> <copy_options>",
    "dbsize": "",
    "decr": "<key>",
    "decrby": "<key> <number>",
    "del": "<keys>",
    "delex": "<key> <comparison>",
    "exists": "<keys>",
    "expire": "<key> <seconds> <conditions>",
    "expireat": "<key> <at_seconds> <conditions>",
    "expiretime": "<key>",
    "flushall": "",
    "flushdb": "",
    "function": "FLUSH",
    "get": "<key>",
    "getbit": "<key> <offset>",
    "getdel": "<key>",
    "getex": "<key> <getex_options>",
    "getrange": "<key> <offset> <offset>",
    "getset": "<key> <value>",
    "hdel": "<hash> <names>",
    "hexists": "<hash> <name>",
    "hget": "<hash> <name>",
    "hgetall": "<hash>",
    "hincrby": "<hash> <name> <number>",
    "hincrbyfloat": "<hash> <name> <score>",
    "hkeys": "<hash>",
    "hlen": "<hash>",
    "hmget": "<hash> <names>",
    "hmset": "<hash> <fields>",
    "hscan": "<hash> 0",
    "hset": "<hash> <fields>",
    "hsetnx": "<hash> <name> <number>",
    "hstrlen": "<hash> <name>",
    "hvals": "<hash>",
    "incr": "<key>",
    "incrby": "<key> <number>",
    "incrbyfloat": "<key> <fraction>",
    "keys": "<pattern>",
    "memory": "USAGE <key>",
    "mget": "<keys>",
    "mset": "<pairs>",
    "msetnx": "<pairs>",
    "persist": "<key>",
    "pexpire": "<key> <ms> <conditions>",
    "pexpireat": "<key> <at_ms> <conditions>",
    "pexpiretime": "<key>",
    "psetex": "<key> <ms> <value>",
    "pttl": "<key>",
    "randomkey": "",
    "rename": "<key> <key>",
    "renamenx": "<key> <key>",
    "scan": "0 <scan_options>",
    "set": "<key> <value> <set_options>",
    "setbit": "<key> <offset> <bit>",
    "setex": "<key> <seconds> <value>",
    "setnx": "<key> <value>",
    "setrange": "<key> <offset> <value>",
    "strlen": "<key>",
    "substr": "<key> <offset> <offset>",
    "time": "",
    "touch": "<keys>",
    "ttl": "<key>",
    "type": "<key>",
    "unlink": "<keys>",
    "zadd": "<zset> <add_options> <members>",
    "zcard": "<zset>",
    "zcount": "<zset> <bound> <bound>",
    "zincrby": "<zset> <score> <name>",
    "zinterstore": "<zset> <inputs>",
    "zlexcount": "equal <name_bound> <name_bound>",
    "zmscore": "<zset> <names>",
    "zpopmax": "<zset> <maybe_offset>",
    "zpopmin": "<zset> <maybe_offset>",
    "zrange": "<zset> <range>",
    "zrangebylex": "equal <name_bound> <name_bound> <range_options>",
    "zrangebyscore": "<zset> <bound> <bound> <range_options>",
    "zrank": "<zset> <name>",
    "zrem": "<zset> <names>",
    "zremrangebylex": "equal <name_bound> <name_bound>",
    "zremrangebyrank": "<zset> <offset> <offset>",
    "zremrangebyscore": "<zset> <bound> <bound>",
    "zrevrange": "<zset> <offset> <offset> <range_options>",
    "zrevrangebylex": "equal <name_bound> <name_bound> <range_options>",
    "zrevrangebyscore": "<zset> <bound> <bound> <range_options>",
    "zrevrank": "<zset> <name>",
    "zscan": "<zset> 0 MATCH <pattern>",
    "zscore": "<zset> <name>",
    "zunionstore": "<zset> <inputs>",
}
WEIGHTS = {"set": 12, "zadd": 8, "hset": 3, "flushall": 0.2, "flushdb": 0.2}

IN_SESSIONS_TEST = "discard exec multi psubscribe publish pubsub punsubscribe subscribe unsubscribe unwatch watch".split()

# Commands that cannot be compared with Redis 7.0, and the tests that they have instead.
NOT_COMPARED = {
    "backup": "tests/store_world",
    "cluster": "tests/store_clients",
    "eval": "scripts_test.py",
    "eval_ro": "scripts_test.py",
    "evalsha": "scripts_test.py",
    "evalsha_ro": "scripts_test.py",
    "fence": "keyspace_versions_test.cpp",
    "info": "redis_test.py",
    "member": "tests/store_world",
    "quit": "redis_test.py",
    "readonly": "tests/store_clients",
    "readwrite": "tests/store_clients",
    "role": "tests/store_clients",
    "script": "scripts_test.py",
    "sentinel": "tests/store_clients",
    "wait": "tests/store_clients",
    "waitaof": "tests/store_clients",
}


class Arguments:
    """Each method returns a list of words."""

    def __init__(self, seed):
        self.draw = random.Random(seed)
        self.weeks = iter(self.draw.sample(range(1, 50_000), 20_000))

    def request(self):
        name = self.draw.choices(list(FORMS), [WEIGHTS.get(name, 1) for name in FORMS])[0]
        words = self.expand(FORMS[name])
        if name not in ("delex", "function", "memory") and self.draw.random() < 0.05:
            words = words[:-1] if self.draw.random() < 0.5 else [*words, "x"]
        return [self.draw.choice([name, name.upper()]), *words]

    def expand(self, form):
        return [each for word in form.split() for each in (getattr(self, word[1:-1])() if word[0] == "<" else [word])]

    def one(self, usual, rare=()):
        return [str(self.draw.choice(rare if rare and self.draw.random() < 0.15 else usual))]

    def some(self, *forms):
        return self.expand(" ".join(self.draw.choices(forms, k=self.draw.choice([0, 0, 1, 1, 1, 2, 2, 3]))))

    def key(self):
        return self.one(KEYS)

    def keys(self):
        return self.key() + self.some("<key>")

    def value(self):
        return self.one(INTEGERS + ["", "text", "\0\x7f", "long" * 50, "page" * 1020], NOT_INTEGERS + EXTREMES)

    def pairs(self):
        return self.expand("<key> <value>") + self.some("<key> <value>")

    def number(self):
        return self.one(INTEGERS, NOT_INTEGERS + EXTREMES)

    def offset(self):
        return self.one(INTEGERS, NOT_INTEGERS)

    def bit(self):
        return self.one("01", ["2", "-1", "x"])

    def fraction(self):
        return self.one(FLOATS + INTEGERS)

    def seconds(self):
        return self.one([next(self.weeks) * WEEK], ["0", "-5", "x", *EXTREMES])

    def ms(self):
        return self.one([next(self.weeks) * WEEK * 1000], ["0", "-5", "x", *EXTREMES])

    def at_seconds(self):
        """Later than all relative times, or long ago."""
        return self.one([10**11 + self.draw.randrange(4) * WEEK], ["0", "-5", "1", "x", *EXTREMES])

    def at_ms(self):
        return self.one([10**14 + self.draw.randrange(4) * WEEK * 1000 + self.draw.choice([0, 499, 500])], ["0", "-5", "1", "x"])

    def conditions(self):
        return self.some("NX", "XX", "GT", "LT", "gt", "lt")

    def getex_options(self):
        return self.some("EX <seconds>", "PX <ms>", "EXAT <at_seconds>", "PXAT <at_ms>", "PERSIST", "KEEPTTL")

    def set_options(self):
        return self.some("EX <seconds>", "px <ms>", "EXAT <at_seconds>", "PXAT <at_ms>", "KEEPTTL", "NX", "XX", "GET")

    def comparison(self):
        return self.expand(self.draw.choice(["", "IFEQ <value>", "IFNE <value>"]))

    def copy_options(self):
        return self.some("REPLACE", "replace", "DB 0", "DB 1")

    def pattern(self):
        return ["".join(self.draw.choices(PATTERN_PARTS, k=self.draw.randint(1, 4)))]

    def scan_options(self):
        return self.some("MATCH <pattern>", "COUNT <offset>", "TYPE string", "TYPE hash", "TYPE zset", "TYPE list")

    def hash(self):
        return self.one(["hash"], KEYS)

    def zset(self):
        return self.one(["zset", "zset2"], KEYS)

    def name(self):
        return self.one(NAMES)

    def names(self):
        return self.name() + self.some("<name>")

    def fields(self):
        return self.expand("<name> <number>") + self.some("<name> <score>")

    def score(self):
        return self.one(SCORES, ["x", "nan", "1e999", " 1", "1 ", "0x10"])

    def members(self):
        return self.expand("<score> <name>") + self.some("<score> <name>")

    def add_options(self):
        return self.some("NX", "XX", "GT", "lt", "CH", "INCR")

    def maybe_offset(self):
        return self.one(INTEGERS) if self.draw.random() < 0.5 else []

    def bound(self):
        return self.one([*SCORES, *("(" + score for score in SCORES)], ["x", "nan", "[1"])

    def name_bound(self):
        return self.one(["-", "+", *(kind + name for kind in "[(" for name in NAMES)], ["a", "-a"])

    def range_options(self):
        return self.some("WITHSCORES", "WITHSCORES", "LIMIT <offset> <offset>")

    def range(self):
        form = self.draw.choice(["<offset> <offset>", "<bound> <bound> BYSCORE"])
        return self.expand(form) + self.some("REV", "<range_options>")

    def inputs(self):
        options = self.some("WEIGHTS <weight> <weight>", "AGGREGATE MIN", "AGGREGATE max", "AGGREGATE SUM", "AGGREGATE x")
        return self.expand("2 <zset> <zset>") + options

    def weight(self):
        return self.one(["1", "2"], ["x"])


class Connection(Client):
    def __init__(self, address, protocol):
        super().__init__(address)
        self.replies = self.socket.makefile("rb")
        self.call("HELLO", str(protocol))
        self.call("FLUSHALL")

    def __exit__(self, *_):
        self.replies.close()
        super().__exit__()

    def call(self, *words):
        self.socket.sendall(request(*words))
        return self.read()

    def read(self):
        """The first byte of a reply, and its content."""
        line = self.replies.readline()
        assert line, "the server has closed the connection"
        kind, text = line[:1].decode(), line[1:-2]
        if text == b"-1" and kind in "$*":
            return kind, None
        if kind in "$=":
            return kind, self.replies.read(int(text) + 2)[:-2]
        if kind in "*%>":
            return kind, [self.read() for _ in range(int(text) * (2 if kind == "%" else 1))]
        return kind, int(text) if kind == ":" else text

    def scan(self, *words):
        """All keys, or the error."""
        keys = []
        while (reply := self.call(*words))[0] == "*":
            (_, cursor), (_, found) = reply[1]
            keys += found
            if cursor == b"0":
                return "*", sorted(keys)
            words = (words[0], cursor, *words[2:])
        return reply


class TwoServers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory(prefix="piccolo-store-"))
        cls.redis_address = str(Path(directory, "socket"))
        redis = Server(
            "redis-server", "--port", "0", "--unixsocket", cls.redis_address, "--databases", "1", "--save", "",
            "--dir", directory, ready=rb"eady to accept connections", program=REDIS,
        )  # fmt: skip
        cls.addClassCleanup(redis.stop)
        store = start_store()
        cls.addClassCleanup(store.stop)
        cls.store_address = store.address

    def connect(self, protocol):
        return [self.enterContext(Connection(address, protocol)) for address in (self.store_address, self.redis_address)]


class DifferentialTest(TwoServers):
    def compare(self, store, redis, words):
        name = words[0].lower()
        if name == "scan":
            return self.assertEqual(store.scan(*words), redis.scan(*words), words)
        if name == "incrbyfloat" and not IS_X86 and len(words) > 1 and len(redis.call("MGET", words[1])[1][0][1] or b"") > 15:
            words = ["strlen", words[1]]
        if name.endswith(("lex", "lexcount")):  # these need equal scores
            for server in (store, redis):
                server.call("ZADD", "equal", *(word for each in NAMES for word in ("0", each)))
        got = store.call(*words)
        expected = delete_if(redis, *words[1:]) if name == "delex" else redis.call(*words)
        if name in ("zrank", "zrevrank") and len(words) == 4:  # since 7.2, Redis takes this word for a misspelt WITHSCORE
            return self.assertEqual((got[0], expected[0]), ("-", "-"), words)
        if got[0] == expected[0] != "-":
            if name in ("ttl", "pttl", "expiretime", "pexpiretime") and min(got[1], expected[1]) > 0:
                unit = 1000 if name[0] == "p" else 1
                is_exact = "time" in name and expected[1] >= 10**11 * unit
                return self.assertAlmostEqual(got[1], expected[1], delta=0 if is_exact else WEEK * unit // 2, msg=words)
            if name in ("keys", "hkeys", "hvals"):
                return self.assertCountEqual(got[1], expected[1], words)
            if name in ("hgetall", "hscan"):
                fields = [reply[1] if name == "hgetall" else reply[1][1][1] for reply in (got, expected)]
                return self.assertCountEqual(*(zip(each[::2], each[1::2]) for each in fields), words)
            if name == "randomkey" and expected[1] not in (None, b""):
                return self.assertIn(got, redis.call("KEYS", "*")[1])
            if name == "time":
                return self.assertAlmostEqual(int(got[1][0][1]), int(expected[1][0][1]), delta=WEEK)
            if name == "memory" and got[0] == ":":
                return self.assertGreater(got[1], length[1] if (length := redis.call("STRLEN", words[2]))[0] == ":" else 0)
        self.assertEqual(got, expected, words)
        # Redis counts a key that was set with a past deadline until something touches it.
        return redis.call("EXISTS", *KEYS, "x") if name == "set" else None

    def test_random_requests(self):
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                store, redis = self.connect(2 + seed % 2)
                arguments = Arguments(seed)
                sent = set()
                for _ in range(7000):
                    words = arguments.request()
                    self.compare(store, redis, words)
                    sent.add(words[0].lower())
                    if len(words) > 1 and words[1] in KEYS and arguments.draw.random() < 0.5:
                        self.compare(store, redis, ["GET", words[1]])
                        self.compare(store, redis, ["PEXPIRETIME", words[1]])
                self.assertEqual(sent, set(FORMS))

    def test_set_with_a_comparison(self):
        """Redis 7.0 does not have IFEQ and IFNE, so it gets GET and then SET."""
        store, redis = self.connect(2)
        draw = random.Random(1)
        for _ in range(300):
            key, value, compared = draw.choice(KEYS), draw.choice(["", "1"]), draw.choice(["", "1"])
            condition, options = draw.choice(["IFEQ", "IFNE"]), draw.choice([[], ["GET"]])
            expected = redis.call("GET", key)
            if (expected[1] == compared.encode()) == (condition == "IFEQ"):
                expected = redis.call("SET", key, value, *options)
            elif not options:
                expected = ("$", None)
            self.assertEqual(store.call("SET", key, value, condition, compared, *options), expected)
            self.compare(store, redis, [draw.choice(["GET", "GETDEL"]), key])

    def test_every_command_is_compared(self):
        store, _ = self.connect(2)
        commands = {row[1][0][1].decode() for row in store.call("COMMAND")[1]}
        listed = {line.split()[0].lower() for line in COMMANDS.split("\n")}
        self.assertEqual(commands - set(FORMS) - listed - set(IN_SESSIONS_TEST), set(NOT_COMPARED))


def delete_if(redis, key, condition=None, compared=""):
    """DELEX for Redis 7.0, which does not have it."""
    value = redis.call("GET", key)
    if condition is not None and value[0] == "-":
        return value
    is_equal = value == ("$", compared.encode())
    return redis.call("DEL", key) if condition is None or is_equal == (condition == "IFEQ") else (":", 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
