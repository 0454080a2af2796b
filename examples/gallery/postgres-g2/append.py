"""Sessions run random serializable transactions that read and append to lists.

The check looks for the shortest cycle: two commits that each missed the other's append. With CONTENDED=1, three sessions
instead of five use fewer keys, and sometimes rest inside a transaction.
"""
import itertools
import os
import random
import socket
import struct
import threading
import time
from collections.abc import Callable
from typing import BinaryIO, NamedTuple


class Aborted(Exception):
    pass


class Transaction(NamedTuple):
    reads: list[tuple[int, list[str]]]
    appends: list[tuple[int, str]]

    def missed(self, other: "Transaction") -> bool:
        return any(read == key and value not in seen for read, seen in self.reads for key, value in other.appends)


IS_CONTENDED = os.environ.get("CONTENDED") == "1"
numbers = itertools.count(1)
committed: list[Transaction] = []
lock = threading.Lock()


def answer(stream: BinaryIO) -> str:
    """The only column of the last row."""
    row, has_failed = "", False
    while True:
        kind, size = struct.unpack("!cI", stream.read(5))
        body = stream.read(size - 4)
        if kind == b"D":
            row = body[6:].decode()
        has_failed |= kind == b"E"
        if kind == b"Z":
            if has_failed:
                raise Aborted
            return row


def transact(ask: Callable[[str], str]) -> Transaction:
    transaction = Transaction([], [])
    ask("BEGIN ISOLATION LEVEL SERIALIZABLE")
    for _ in range(random.randint(1, 4)):
        number = next(numbers)
        key = number // 8 * 2 + random.randrange(2) if IS_CONTENDED else number // 8 + random.randrange(4)
        if random.random() < 0.5:
            transaction.reads.append((key, ask(f"SELECT v FROM t WHERE k = {key}").split()))
        else:
            ask(f"INSERT INTO t VALUES ({key}, '{number}') ON CONFLICT (k) DO UPDATE SET v = t.v || ' {number}'")
            transaction.appends.append((key, str(number)))
    ask("COMMIT")
    return transaction


def check(transaction: Transaction) -> None:
    with lock:
        for other in committed[-40:]:
            if transaction.missed(other) and other.missed(transaction):
                print(f"@fail serializable: {transaction} and {other}")
        committed.append(transaction)
        print(f"@rises commits {len(committed)}")


def session() -> None:
    with socket.create_connection(("db", 5432), 3) as link, link.makefile("rb") as stream:
        def ask(sql: str) -> str:
            if IS_CONTENDED and random.random() < 0.25:
                time.sleep(random.random() * 0.2)
            link.sendall(b"Q" + struct.pack("!I", len(sql) + 5) + sql.encode() + b"\0")
            return answer(stream)

        link.sendall(struct.pack("!II", 23, 3 << 16) + b"user\0postgres\0\0")
        answer(stream)
        while True:
            time.sleep(random.random() * 0.05)
            try:
                check(transact(ask))
            except Aborted:
                ask("ROLLBACK")


def work() -> None:
    while True:
        try:
            session()
        except (OSError, struct.error, Aborted):
            time.sleep(0.5)


for _ in range(3 if IS_CONTENDED else 5):
    threading.Thread(target=work).start()
