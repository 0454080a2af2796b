"""write_store.py VERSION PICCOLO: writes VERSION/samples/store.tar.xz with the `piccolo` of that release.

The archive has the data directories n1, n2 and n3, `backup`, and their content in expected.json. Each directory has a snapshot
and later entries: of several terms, with all kinds of writes and with changes of the members. n3 got its snapshot from a
leader. n2 ends with SIGKILL. Both the snapshots and the entries have deadlines, fencing numbers, scripts, hashes and sorted sets.
The entries also have requests that fail at a limit."""

import hashlib
import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

from store import ErrorReply, Store, Word, address, ask, ask_in_turn, describe_keys, encode, temporary_store
from write_requests import Writer

Replies = list[tuple[list[str], Any]]  # requests, and the replies that they must get later


def pattern(size: int, text: bytes) -> bytes:
    return (text * (size // len(text) + 1))[:size]


class Data:
    """Writes to the store, and knows which strings it must contain."""

    def __init__(self) -> None:
        self.values: dict[bytes, bytes] = {}

    def do(self, *words: Word, **changes: bytes) -> None:
        reply = ask(1, *words)
        assert not isinstance(reply, ErrorReply), reply
        self.values.update({key.encode(): value for key, value in changes.items()})

    def put(self, key: bytes, value: bytes) -> None:
        self.do("SET", key, value)
        self.values[key] = value

    def put_all_kinds(self, prefix: bytes) -> None:
        for key, value in [(b"small", b"green"), (b"empty", b""), (b"\0\xff\r\n", bytes(range(256))),
                           (b"resp", encode("DEL", "a")), (pattern(200, b"long key "), "gr\u00fcn".encode())]:
            self.put(prefix + key, value)
        for size in (63, 64, 127, 128, 16383, 16384, 65537):  # around the sizes at which a length takes another byte
            self.put(prefix + b"size%d" % size, pattern(size, b"%d." % size))


def write_until_compacted(store: Store, data: Data) -> None:
    data.put(b"", b"the empty key")
    data.put_all_kinds(b"early:")
    many = {b"key:%02d" % number: b"%d" % (number * number) for number in range(20)}
    data.do("MSET", *[word for pair in many.items() for word in pair])
    data.values.update(many)

    def is_compacted() -> bool:
        data.put(b"large", pattern(300_000, b"large "))
        return not any((store.root / f"n{member}/log/0000000001").exists() for member in store.nodes)
    store.wait_until("the first segment of the log was removed", is_compacted)


def write_all_commands(store: Store, data: Data) -> None:
    data.put_all_kinds(b"late:")
    data.put(b"early:small", b"overwritten")
    data.do("set", "nx", "first", "nx", nx=b"first")
    data.do("SET", "nx", "second", "NX", "GET")
    data.do("SET", "absent", "x", "XX")
    data.do("MSET", "xx", "a", "text", "b", "xx", "c", xx=b"c", text=b"b")
    data.do("SET", "xx", "d", "XX", "GET", xx=b"d")
    store.administer(1, "member", "lead", address(1))
    for command in ("INCR n", "INCRBY n 100", "DECR n", "DECRBY n 142"):
        data.do(*command.split(), n=b"-42")
    data.do("INCRBY", "most", 2**63 - 1, most=b"%d" % (2**63 - 1))
    for key in ("most", "text"):  # these fail, but are in the log
        assert isinstance(ask(1, "INCR", key), ErrorReply)
    data.do("DEL", "key:07", "key:08", "absent")
    del data.values[b"key:07"], data.values[b"key:08"]


def write_version_2(data: Data, prefix: str) -> Replies:
    lease, lock, gone, text = (prefix + name for name in ("lease", "lock", "gone", "text"))
    data.do("SET", lease, "held", "EX", 10**9, **{lease: b"held"})
    data.do("SET", lock, "mine", "NX", "PXAT", 4_000_000_000_000)
    data.do("SET", lock, "still mine", "IFEQ", "mine", "KEEPTTL", **{lock: b"still mine"})
    data.do("SET", gone, "soon", "PX", 1)
    script = f"return redis.call('STRLEN', KEYS[1]) -- {prefix}"
    data.do("EVAL", "redis.call('APPEND', KEYS[1], 'ab') redis.call('SETRANGE', KEYS[1], 1, 'c')", 1, text, **{text: b"ac"})
    data.do("SCRIPT", "LOAD", script)
    executed = ask_in_turn(1, ["MULTI"], ["APPEND", text, "d"], ["EXEC"])
    assert executed[-1] == [3], executed
    data.values[text.encode()] = b"acd"
    return [(["EVALSHA", hashlib.sha1(script.encode()).hexdigest(), "1", text], 3)]


def write_scripts_that_meet_a_limit(prefix: str) -> None:
    """They leave nothing."""
    loop = "local t = {{}} for i = 1, 1e9 do {} redis.call('SET', KEYS[1], i) end"
    for number, script in enumerate([
        loop.format(""),
        loop.format("t[i] = string.rep('x', 1e5) .. i"),
        loop.format("string.gsub(string.rep('ab', 99), '(a)(b)', '%2%1') cjson.decode(cjson.encode({i, 'x'}))"),
        loop.format("t[i] = -i table.sort(t) table.concat(t, ',')"),
        "local t = {} for i = 1, 50 do t[{}] = i end for _, i in pairs(t) do redis.call('APPEND', KEYS[1], i) end "
        "while true do end",
    ]):
        key = f"{prefix}halfway{number}"
        assert "limit" in ask(1, "EVAL", script, 1, key)
        assert ask(1, "GET", key) is None


def start_from_a_backup(store: Store) -> None:
    """A restored store has large fencing numbers."""
    store.start(0, [0])
    store.wait_until_settled()
    ask_in_turn(0, ["HSET", "flushed", "a", 1], ["FLUSHALL"], ["ZADD", "restored", 1, "a"], ["EXPIRE", "restored", 10**9])
    store.administer(0, "backup", "-o", "backup")
    store.stop(0)
    shutil.rmtree(store.root / "n0")
    store.run("restore", "backup", "-c", store.configure(0, [0]))
    (store.root / "backup").unlink()  # a backup of the restored store may not replace it
    store.start(0, [0, 1, 2])
    store.wait_until_settled()
    for member in (1, 2):
        store.start(member, [0, 1, 2])
        store.administer(0, "member", "add", address(member))


def write_new_kinds(data: Data, prefix: str) -> Replies:
    writer = Writer(prefix + ":3")
    writer.write_all_kinds()
    return write_version_2(data, prefix + ":") + [(["EVALSHA", sha, "0"], reply) for sha, reply in writer.scripts.items()]


def checked_keys(data: Data) -> dict[str, dict[str, Any]]:
    for key, value in data.values.items():
        assert ask(1, "GET", key) == value, key
    return describe_keys(1)


def fill(store: Store) -> dict[str, Any]:
    """Returns the content of expected.json."""
    data = Data()
    start_from_a_backup(store)
    early = write_new_kinds(data, "early")
    write_until_compacted(store, data)
    store.administer(1, "backup", "-o", "backup")
    in_backup = checked_keys(data)
    store.start(3, [0, 1, 2, 3])
    store.administer(1, "member", "add", address(3))
    store.administer(1, "member", "lead", address(2))
    store.administer(1, "member", "remove", address(0))
    store.stop(0, kill=False)
    late = write_new_kinds(data, "late")  # member 1 forwards these
    write_scripts_that_meet_a_limit("late:")
    write_all_commands(store, data)
    Writer("late:3").write_at_limits()
    _, highest_fence, _ = ask_in_turn(1, ["SET", "deleted", 1], ["FENCE", "deleted"], ["DEL", "deleted"])
    return {"members": [1, 2, 3], "store keys": checked_keys(data), "backup keys": in_backup, "highest fence": highest_fence,
            "store replies": early + late, "backup replies": early}


def main(version: str, piccolo: str) -> None:
    with temporary_store(piccolo) as store:
        store.settings = 'log_bytes = 16777216\nrequest_timeout = "30s"\nleader_timeout = "1s"'
        (store.root / "expected.json").write_text(json.dumps(fill(store)))
        store.wait_until_settled()
        for member in (2, 3, 1):
            store.stop(member, kill=member == 2)
        assert "Sending a snapshot" in store.logs()
        for member in (1, 2, 3):  # the late requests must be replayed
            snapshots = b"".join(file.read_bytes() for file in (store.root / f"n{member}/snapshots").iterdir())
            assert b"early:" in snapshots and b"late:" not in snapshots
        archive = Path(__file__).resolve().parent / version / "samples/store.tar.xz"
        archive.parent.mkdir(exist_ok=True)
        subprocess.run(["tar", "cJf", archive, "--owner=0", "--group=0", "--numeric-owner",
                        "n1", "n2", "n3", "backup", "expected.json"], cwd=store.root, check=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
