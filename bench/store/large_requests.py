"""The longest CPU time for which large requests keep a member from answering a PING, and the elections that they cause."""

import re
import socket
import statistics
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from neighbours import command
from pauses import longest_ping
from servers import Piccolo, Servers

FULL = 32_768


def name_of(number: int) -> bytes:
    return b"%020d" % number


def numbered(count: int, *words: bytes) -> bytes:
    """Each command gets its number in place of `#`, and the name of another element in place of `@`."""
    def word_at(number: int, word: bytes) -> bytes:
        return {b"#": b"%d" % number, b"@": name_of(number * 48_271 % FULL)}.get(word, word)

    return b"".join(command(*[word_at(number, word) for word in words]) for number in range(count))


def transaction(count: int, *words: bytes) -> bytes:
    return command(b"MULTI") + numbered(count, *words) + command(b"EXEC")


def requests() -> Iterator[tuple[str, bytes, bytes]]:
    """Each request, and a text that its replies must have."""
    limit, union = b"limit of work", [b"ZUNIONSTORE", b"union", b"16", *[b"set"] * 16]
    yield "an endless script", command(b"EVAL", b"while true do end", b"0"), b"exceeded the limit"
    yield "a script with 40,000 writes", command(b"EVAL", b"for i = 1, 4e4 do redis.call('set', i, i) end", b"0"), b"$-1"
    yield "a transaction of 100,000 SET", transaction(100_000, b"SET", b"#", b"#"), b"*100000"
    yield "the longest transaction", transaction(262_144, b"SET", b"#", b"#", b"EX", b"999"), b"*262144"
    yield "the transaction with the most arguments", transaction(35, b"MSET", *[b"a"] * 65_000), b"*35"
    yield "the longest reading transaction", transaction(262_144, b"GET", b"#"), b"*262144"
    yield "a transaction on a full hash", transaction(50_000, b"HSET", b"hash", b"@", b"#"), b"*50000"
    yield "a transaction on a full sorted set", transaction(50_000, b"ZINCRBY", b"set", b"#", b"@"), b"*50000"
    yield "a transaction that copies a full hash", transaction(2000, b"COPY", b"hash", b"copy", b"REPLACE"), limit
    yield "a transaction of unions", transaction(100, *union), limit
    yield "a pipeline of unions", numbered(20, *union), b":32768\r\n" * 20


def replies_to(port: int, request: bytes) -> bytes:
    with socket.create_connection(("127.0.0.1", port)) as client:
        client.sendall(request + command(b"PING"))
        replies = bytearray()
        while not replies.endswith(b"+PONG\r\n"):
            if not (more := client.recv(1 << 20)):
                raise SystemExit(f"store: the member has closed the connection, after {replies[-200:]!r}")
            replies += more
    return bytes(replies)


def fill(port: int, size: int) -> None:
    """Replaces the keys `hash` and `set`."""
    replies_to(port, command(b"DEL", b"hash", b"set"))
    for part in (range(0, size, 2), range(1, size, 2)):  # one command would have too many arguments
        request = command(b"HSET", b"hash", *[word for each in part for word in (name_of(each), b"0")])
        request += command(b"ZADD", b"set", *[word for each in part for word in (b"%d" % each, name_of(each))])
        if (replies := replies_to(port, request)).count(b":%d\r\n" % len(part)) != 2:
            raise SystemExit(f"store: the keys were not filled: {replies!r}")


def execute(port: int, name: str, request: bytes, expected: bytes) -> None:
    if expected not in (replies := replies_to(port, request)):
        raise SystemExit(f"store: {name} got {replies[-200:]!r}")


def count_elections(store: Piccolo) -> int:
    """Sends each request to the leader, and to a follower."""
    def term() -> int:
        return max(int(re.findall(rb"\nterm:(\d+)", replies_to(port, command(b"INFO")))[0]) for port in store.client_ports)

    fill(store.port, FULL)
    before, follower = term(), min(set(store.client_ports) - {store.port})
    for each in requests():
        for port in (store.port, follower):
            execute(port, *each)
    return term() - before


def measure(server: Servers, turns: int) -> Iterator[tuple[str, float]]:
    """Gives the name of each request, and the median of its longest block in ms."""
    fill(server.port, FULL)
    with ThreadPoolExecutor(1) as sender:
        for name, request, expected in requests():
            times = []
            for _ in range(turns):
                replies, longest = sender.submit(execute, server.port, name, request, expected), 0.0
                while not replies.done():
                    longest = max(longest, longest_ping(server, 0.2))
                replies.result()
                times.append(longest)
            yield name, statistics.median(times)
