"""Each kind of write of the newest data version, for write_store.py. The sample records what the release has made of them.

The log has requests, also those that failed. So the limits of hashes and sorted sets, and the count of work at which a
transaction is undone or a write is put off, decide what an old entry does."""

import hashlib

from store import ErrorReply, Word, ask, ask_in_turn, encode

YEAR = 365 * 86400  # seconds
COLLECTION_BYTES_MAX = 1 << 20
Request = list[Word]


class Writer:
    """Sends requests to member 1. In a request that is one text, `:NAME` is the key NAME with this writer's prefix."""

    def __init__(self, prefix: str) -> None:
        self.prefix = prefix
        self.scripts: dict[str, str] = {}  # the digest of each cached script, and what it returns

    def words(self, text: str, *more: Word) -> Request:
        return [*(self.prefix + word if word.startswith(":") else word for word in text.split()), *more]

    def do(self, text: str, *more: Word) -> None:
        reply = ask(1, *self.words(text, *more))
        assert not isinstance(reply, ErrorReply), (text, reply)

    def do_all(self, *texts: str) -> None:
        for text in texts:
            self.do(text)

    def fail(self, text: str, *more: Word) -> None:
        assert isinstance(ask(1, *self.words(text, *more)), ErrorReply), text

    def write_strings_and_deadlines(self) -> None:
        self.do("SET :resp", encode("_EFFECTS", "", encode("FLUSHALL")))
        for size in (4096, 4097):
            self.do(f"SET :size{size}", "s" * size, "EX", 40 * YEAR)
        for option, command, number in [("EX", "EXPIRE", 50 * YEAR), ("PX", "PEXPIRE", 60_000 * YEAR),
                                        ("EXAT", "EXPIREAT", 4102444800), ("PXAT", "PEXPIREAT", 4102444800123)]:
            self.do_all(f"SET :{option} v {option} {number}",
                        f"HSET :hash{option} f v", f"{command} :hash{option} {number} NX", f"HSET :hash{option} f w",
                        f"ZADD :zset{option} 1 m", f"{command} :zset{option} {number} NX", f"ZINCRBY :zset{option} 2 m")
        self.do_all(f"SETEX :kept {30 * YEAR} a", "SET :kept b KEEPTTL", "SET :lock first PX 1",
                    "ZADD :expired 1 a", "PEXPIRE :expired 1", "HSET :reborn old 1", "PEXPIRE :reborn 1")
        while ask(1, *self.words("EXISTS :lock :expired :reborn")) != 0:
            pass
        self.do_all(f"SET :lock me NX EX {YEAR}", "SET :lock you NX", f"SET :lock me IFEQ me EX {70 * YEAR}",
                    "DELEX :lock IFEQ you", "HSET :reborn new 1", "APPEND :bits ab", "SETBIT :bits 6 1",
                    "INCRBYFLOAT :float 0.1", "INCRBYFLOAT :float 0.2")

    def write_hashes(self) -> None:
        self.do("HSET :odd-hash", "", "", "\0\r\n", bytes(range(256)), "n" * 127, "v" * 128, "n" * 128, "v" * 16384)
        self.do("HSET :long-hash " + " ".join(f"f{number} {number}" for number in range(300)))
        self.do_all("HMSET :hash b 1 a 2 b 3 gone 4", "HSETNX :hash a no", "HSETNX :hash c yes", "HINCRBY :hash b -10",
                    "HINCRBYFLOAT :hash f 0.1", "HINCRBYFLOAT :hash f 0.2", "HDEL :hash gone x",
                    "HSET :emptied-hash a 1", "HDEL :emptied-hash a", "COPY :hash :moved", "RENAME :moved :renamed",
                    "HSET :now-a-string a 1", "SET :now-a-string s")
        self.fail("HINCRBY :hash c 1")
        self.fail("ZADD :hash 1 a")

    def write_sorted_sets(self) -> None:
        self.do("ZADD :odd-zset 5e-324 tiny 1.7976931348623157e308 huge 7 same-b 7 same-a",
                0, "", "-inf", b"\0", "inf", b"\xff", str(1 / 3), "third", 2**53 - 1, "fence", "-1.5", "n" * 128)
        self.do("ZADD :long-zset " + " ".join(f"{number % 7} m{number}" for number in range(300)))
        self.do_all("ZINCRBY :long-zset 3 m5", "ZREMRANGEBYRANK :long-zset 20 40", "ZREMRANGEBYLEX :long-zset [m2 [m3")
        self.fail("ZINCRBY :odd-zset -inf", b"\xff")
        self.do_all("ZADD :zset " + " ".join(f"{score} {name}" for score, name in enumerate("abcdefghijkl")),
                    "ZADD :zset NX 50 c 20 m", "ZADD :zset XX 2.5 c 1 no", "ZADD :zset GT CH 0 d 30 e", "ZADD :zset LT 99 f",
                    "ZADD :zset INCR 0.1 g", "ZINCRBY :zset 0.2 g", "ZREM :zset h no", "ZPOPMIN :zset", "ZPOPMAX :zset 1",
                    "ZREMRANGEBYSCORE :zset (8 9", "ZREMRANGEBYRANK :zset 0 0",
                    "ZADD :lex 0 a 0 b 0 c 0 d", "ZREMRANGEBYLEX :lex (a [c",
                    "ZINTERSTORE :inter 2 :zset :lex WEIGHTS 2 3 AGGREGATE MAX", "ZUNIONSTORE :union 3 :inter :lex :absent",
                    "ZADD :emptied-zset 1 a", "ZPOPMIN :emptied-zset 5", "COPY :zsetPX :copy", "PUBLISH channel text")

    def write_transactions(self) -> None:
        # Only the record of a deleted key tells that the second one must fail.
        for meanwhile in ([], ["ZADD :absent 1 a", "ZREM :absent a"]):
            texts = ["WATCH :hash :absent", *meanwhile, "MULTI", "HINCRBY :tx n 1", "INCR :tx", f"EXPIRE :tx {45 * YEAR}", "EXEC"]
            assert bool(ask_in_turn(1, *map(self.words, texts))[-1]) != bool(meanwhile)
        script: Request = ["EVAL", "return redis.call('HINCRBY', KEYS[1], 'n', 100)", *self.words("1 :tx")]
        assert ask_in_turn(1, ["MULTI"], self.words("HINCRBY :tx n 10"), script, ["EXEC"])[-1] == [11, 111]

    def write_effects_of_scripts(self) -> None:
        loaded = f"if KEYS[1] then redis.call('APPEND', KEYS[1], 'x') end return '{self.prefix}'"
        evaluated = f"return '{self.prefix}' -- cached by EVAL"
        self.scripts = {hashlib.sha1(script.encode()).hexdigest(): self.prefix for script in (loaded, evaluated)}
        self.do("SCRIPT LOAD", loaded)
        self.do("EVAL", evaluated, 0)
        self.do(f"EVALSHA {next(iter(self.scripts))} 1 :sha")
        for _ in range(2):
            self.do("EVAL", "redis.call('HINCRBY', KEYS[1], 'me', 1) redis.call('PEXPIRE', KEYS[1], 6e11) "
                    "redis.call('PUBLISH', 'channel', 'text') "
                    "redis.call('ZADD', KEYS[2], 'INCR', 1.5, 'me') redis.call('EXPIREAT', KEYS[2], 4102444800)",
                    *self.words("2 :reentrant :permits"))
        for name, value in [("fence", "string.format('%.0f', redis.call('FENCE', KEYS[2]))"),
                            ("struct", "struct.pack('>d', math.log(2))"), ("time", "table.concat(redis.call('TIME'), '.')"),
                            ("random", "math.random(1e9) .. redis.call('RANDOMKEY')")]:
            self.do("EVAL", f"return redis.call('SET', KEYS[1], {value})", *self.words(f"2 :seen-{name} :lock"))
        for name, end in [("error", "error('stop')"), ("unknown", "redis.call('LPUSH', KEYS[2], 1)"),
                          ("size", f"redis.call('HSET', KEYS[2], 'f', ('x'):rep({COLLECTION_BYTES_MAX}))")]:
            self.fail("EVAL", f"redis.call('INCR', KEYS[1]) {end}", *self.words(f"2 :script-{name} :never"))

    def write_all_kinds(self) -> None:
        self.write_strings_and_deadlines()
        self.write_hashes()
        self.write_sorted_sets()
        self.write_transactions()
        self.write_effects_of_scripts()

    def write_at_limits(self) -> None:
        self.do("HSET :limit-bytes f", "x" * (COLLECTION_BYTES_MAX - 9))
        self.fail("HSET :limit-bytes one more")
        self.do("HSET :limit-bytes f short")
        for half in (range(64), range(64, 128)):
            self.do("HSET :limit-elements", *[word for high in half for low in range(256) for word in (bytes([high, low]), b"")])
        self.fail("HSET :limit-elements one more")
        one_round = [self.words("HINCRBY :limit-work done 1"), self.words("COPY :limit-elements :limit-copy REPLACE")]
        rounds = 34  # the last copies get no index; the limit of work would cause a snapshot
        assert len(ask_in_turn(1, ["MULTI"], *one_round * rounds, ["EXEC"])[-1]) == 2 * rounds
        undone = ask_in_turn(1, ["MULTI"], *one_round, self.words("HSET :limit-copy one more"), ["EXEC"])[-1]
        assert isinstance(undone, ErrorReply), "a transaction must be undone"
        assert ask_in_turn(1, *one_round * 20)[-2] == rounds + 20, "writes that are put off must be executed once"
