"""The p99 of a modest client while another one misbehaves within the limits."""

import contextlib
import multiprocessing
import os
import socket
import statistics
import time
from collections.abc import Callable

LARGE = b"x" * (1 << 20)


def command(*words: bytes) -> bytes:
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


def exchange(client: socket.socket, requests: bytes) -> None:
    """Sends the requests, and discards the replies."""
    client.sendall(requests + command(b"PING"))
    tail = b""
    while tail != b"+PONG\r\n":
        if not (more := client.recv(1 << 20)):
            raise ConnectionResetError
        tail = (tail + more[-7:])[-7:]


def repeat(requests: bytes) -> Callable[[socket.socket], None]:
    def act(client: socket.socket) -> None:
        while True:
            exchange(client, requests)

    return act


def never_read(client: socket.socket) -> None:
    while True:
        client.sendall(command(b"GET", b"large") * 1000)


MISBEHAVIOURS: dict[str, Callable[[socket.socket], None]] = {
    "pipelines of 100,000 writes": repeat(command(b"SET", b"other", b"x") * 100_000),
    "pipelines of 4 KiB values": repeat(command(b"SET", b"other", b"x" * 4096) * 1000),
    "values of 12 KiB": repeat(command(b"SET", b"other", b"x" * (12 << 10))),
    "values of 60 KiB": repeat(command(b"SET", b"other", b"x" * (60 << 10))),
    "values of 1 MiB": repeat(command(b"SET", b"other", LARGE)),
    "values of 16 MiB": repeat(command(b"SET", b"other", LARGE * 16) + command(b"DEL", b"other")),
    "SETRANGE at 8 MiB": repeat(command(b"SETRANGE", b"other", b"8388608", b"x") + command(b"DEL", b"other")),
    "endless scripts": repeat(command(b"EVAL", b"while true do end", b"0")),
    "slow endless scripts": repeat(command(b"EVAL", b"local s = 'x' while true do s = ('%d'):format(#s) end", b"0")),
    "scripts of 1 ms": repeat(command(b"EVAL", b"for i = 1, 100000 do end", b"0")),
    "transactions of 10,000 writes": repeat(command(b"MULTI") + command(b"SET", b"other", b"x") * 10_000 + command(b"EXEC")),
    "KEYS": repeat(command(b"KEYS", b"*7")),
    "BACKUP": repeat(command(b"BACKUP")),
    "replies of 100 MiB": repeat(command(b"MGET", *[b"large"] * 100)),
    "unread replies": never_read,
    "endless new connections": lambda client: None,
}


def misbehave(port: int, name: str) -> None:
    # Both clients run on one core. Only delays inside the store are to be measured.
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    while True:
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)) as client:
            MISBEHAVIOURS[name](client)


def p99_ms(port: int, seconds: float) -> float:
    """Of a client that writes a key, reads it, and waits for a millisecond."""
    times = []
    with socket.create_connection(("127.0.0.1", port)) as client:
        end = time.perf_counter() + seconds
        while (begin := time.perf_counter()) < end:
            exchange(client, command(b"SET", b"modest", b"x") + command(b"GET", b"modest"))
            times.append(time.perf_counter() - begin)
            time.sleep(0.001)
    return 1000 * sorted(times)[len(times) * 99 // 100]


def await_idle(port: int) -> None:
    """The store finishes the requests of a client that has gone."""
    with socket.create_connection(("127.0.0.1", port)) as client:
        while True:
            client.sendall(command(b"INFO", b"clients"))
            if b"connected_clients:1\r\n" in client.recv(1 << 16):
                return
            time.sleep(0.05)


def p99_beside(port: int, other_port: int, name: str, seconds: float) -> float:
    other = multiprocessing.Process(target=misbehave, args=(other_port, name))
    other.start()
    try:
        return p99_ms(port, seconds)
    finally:
        other.kill()
        other.join()
        await_idle(other_port)


def measure(leader: int, follower: int, turns: int, seconds: float) -> tuple[float, dict[str, list[float]]]:
    """Medians of the p99: alone, and for each misbehaviour of a client of the leader and of a follower."""
    with socket.create_connection(("127.0.0.1", leader)) as client:
        exchange(client, command(b"SET", b"large", LARGE))
        exchange(client, b"".join(command(b"SET", b"key:%d" % number, b"x") for number in range(100_000)))
    alone = []
    beside: dict[str, list[list[float]]] = {name: [] for name in MISBEHAVIOURS}
    for _ in range(turns):
        for name, found in beside.items():
            alone.append(p99_ms(leader, seconds))
            found.append([p99_beside(leader, port, name, seconds) for port in (leader, follower)])
    medians = {name: [statistics.median(column) for column in zip(*found)] for name, found in beside.items()}
    return statistics.median(alone), medians
