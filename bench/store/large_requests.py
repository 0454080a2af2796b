"""The CPU time of requests that run into a limit of the store. A member answers nobody else meanwhile."""

import socket
import statistics
from collections.abc import Iterator

from neighbours import command
from pauses import busiest_thread

ELEMENTS = [b"%020d" % number for number in range(32_768)]


def transaction(*words: bytes) -> bytes:
    """Each command gets another number in place of `#`, so that it changes its key."""
    writes = (command(*[b"%d" % number if word == b"#" else word for word in words]) for number in range(2000))
    return command(b"MULTI") + b"".join(writes) + command(b"EXEC")


# Each request, and the text in its reply that shows that it has reached the limit.
REQUESTS = {
    "an endless script": (command(b"EVAL", b"while true do end", b"0"), b"exceeded the limit"),
    "a transaction on a full hash": (transaction(b"HSET", b"hash", ELEMENTS[-1], b"#"), b"not executed"),
    "a transaction on a full sorted set": (transaction(b"ZADD", b"set", b"#", ELEMENTS[-1]), b"not executed"),
}


def replies_to(client: socket.socket, requests: bytes) -> bytes:
    client.sendall(requests + command(b"PING"))
    replies = b""
    while not replies.endswith(b"+PONG\r\n"):
        if not (more := client.recv(1 << 20)):
            raise SystemExit(f"store: the member has closed the connection, after {replies[-200:]!r}")
        replies += more
    return replies


def measure(pid: int, port: int, turns: int) -> Iterator[tuple[str, float]]:
    """Gives the name of each request, and the median of its CPU time in ms."""
    busy = busiest_thread(pid)

    def cpu_ms() -> float:
        return int(busy.read_text(encoding="ascii").split()[0]) / 1e6

    with socket.create_connection(("127.0.0.1", port)) as client:
        for part in (ELEMENTS[::2], ELEMENTS[1::2]):  # one command would have too many arguments
            fill = command(b"HSET", b"hash", *[word for each in part for word in (each, b"0")])
            fill += command(b"ZADD", b"set", *[word for each in part for word in (b"0", each)])
            if (replies := replies_to(client, fill)).count(b":%d\r\n" % len(part)) != 2:
                raise SystemExit(f"store: the keys were not filled: {replies!r}")
        for name, (request, limit) in REQUESTS.items():
            times = []
            for _ in range(turns):
                before = cpu_ms()
                if limit not in replies_to(client, request):
                    raise SystemExit(f"store: {name} did not reach its limit")
                times.append(cpu_ms() - before)
            yield name, statistics.median(times)
