"""Runs real members of a store on loopback, and talks to them."""

import fcntl
import hashlib
import os
import socket
import subprocess
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path
from typing import Any, BinaryIO, Callable, Iterator, Sequence

DEFAULT_BASE_PORT = 21950
TIMEOUT = 60  # seconds
Word = bytes | str | int


class ErrorReply(str):
    """An error reply of the store."""


def encode(*words: Word) -> bytes:
    raw = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b"*%d\r\n" % len(raw) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in raw)


def digest(value: bytes) -> str:
    return f"{len(value)} {hashlib.sha256(value).hexdigest()[:16]}"


def _reply(file: BinaryIO) -> Any:
    line = file.readline()
    if not line:
        raise ConnectionError("closed without a reply")
    kind, rest = line[:1], line[1:-2]
    if kind == b"$":
        return None if rest == b"-1" else file.read(int(rest) + 2)[:-2]
    if kind == b"*":
        return [_reply(file) for _ in range(int(rest))]
    if kind == b":":
        return int(rest)
    return ErrorReply(rest.decode()) if kind == b"-" else rest.decode()


def address(member: int) -> str:
    return f"127.0.0.1:{Store.base_port + member}"


def client_port(member: int) -> int:
    return Store.base_port + 10 + member


def ask_in_turn(member: int, *requests: Sequence[Word]) -> list[Any]:
    with socket.create_connection(("127.0.0.1", client_port(member)), TIMEOUT) as connection, connection.makefile("rb") as file:
        connection.sendall(b"".join(encode(*words) for words in requests))
        return [_reply(file) for _ in requests]


def ask(member: int, *words: Word) -> Any:
    return ask_in_turn(member, words)[0]


def describe_keys(member: int) -> dict[str, dict[str, Any]]:
    """What the member has under each key. The order of a hash's fields and the spelling of a score do not matter."""
    keys = sorted(ask(member, "KEYS", "*"))
    facts = {name: ask_in_turn(member, *([command, key] for key in keys))
             for name, command in [("type", "TYPE"), ("fence", "FENCE"), ("deadline", "PEXPIRETIME"), ("ttl", "PTTL")]}
    reads: dict[str, list[Word]] = {"string": ["GET"], "hash": ["HGETALL"], "zset": ["ZRANGE", 0, -1, "WITHSCORES"]}
    values = ask_in_turn(member, *([reads[kind][0], key, *reads[kind][1:]] for key, kind in zip(keys, facts["type"])))
    facts["value"] = [digest(repr(_comparable(kind, value)).encode()) for kind, value in zip(facts["type"], values)]
    return {key.hex(): {name: column[at] for name, column in facts.items()} for at, key in enumerate(keys)}


def _comparable(kind: str, value: Any) -> Any:
    if kind == "hash":
        return sorted(zip(value[::2], value[1::2]))
    return list(zip(value[::2], map(float, value[1::2]))) if kind == "zset" else value


def info(member: int) -> dict[str, str]:
    """Empty if the member does not answer."""
    try:
        reply = ask(member, "INFO")
    except OSError:
        return {}
    return dict(line.split(":", 1) for line in reply.decode().split("\r\n") if ":" in line) if isinstance(reply, bytes) else {}


class Store:
    """Member N has the data directory nN in `root`."""

    base_port = DEFAULT_BASE_PORT  # of the one store that runs; the addresses of the members are part of the samples

    def __init__(self, program: str, root: Path) -> None:
        self.settings = 'log_bytes = 262144\nrequest_timeout = "30s"'  # of [store]
        self.program, self.root = str(Path(program).resolve()), root
        self.nodes: dict[int, subprocess.Popen[bytes]] = {}

    def configure(self, member: int, members: list[int]) -> str:
        hosts = ", ".join(f'"{address(each)}"' for each in members)
        (self.root / f"n{member}.toml").write_text(
            f'[discovery]\nhosts = [{hosts}]\nbind_host = "127.0.0.1"\nbind_port = {Store.base_port + member}\n'
            f'[store]\nfolder = "n{member}"\nclient_port = {client_port(member)}\n{self.settings}\n')
        return f"n{member}.toml"

    def start(self, member: int, members: list[int]) -> None:
        with open(self.root / f"n{member}.out", "ab") as log:
            command = [self.program, "node", "-c", self.configure(member, members)]
            self.nodes[member] = subprocess.Popen(command, cwd=self.root, stdout=log, stderr=log)

    def stop(self, member: int, kill: bool = True) -> None:
        node = self.nodes.pop(member)
        if kill:
            node.kill()
        else:
            node.terminate()
        node.wait(TIMEOUT)

    def logs(self) -> str:
        return "".join(log.read_text(errors="replace") for log in sorted(self.root.glob("*.out")))

    def wait_until(self, what: str, holds: Callable[[], bool]) -> None:
        deadline = time.monotonic() + TIMEOUT
        while not holds():
            if time.monotonic() > deadline or any(node.poll() is not None for node in self.nodes.values()):
                raise AssertionError(f"a member ended, or the time ran out, before {what}:\n{self.logs()[-2000:]}")
            time.sleep(0.02)

    def wait_until_settled(self) -> None:
        """One member leads, and all have applied its last entry."""
        def is_settled() -> bool:
            infos = [info(member) for member in self.nodes]
            last = [each["last_index"] for each in infos if each.get("role") == "leader"]
            return len(last) == 1 and all(each.get("applied_index") == last[0] for each in infos)
        self.wait_until("all members applied the log", is_settled)

    def run(self, *words: str) -> str:
        done = subprocess.run([self.program, *words], cwd=self.root, capture_output=True, text=True, timeout=TIMEOUT, check=False)
        if done.returncode != 0:
            raise AssertionError(f"{words}: exit code {done.returncode}: {done.stderr}")
        return done.stdout

    def administer(self, member: int, *words: str) -> str:
        return self.run(*words, f"127.0.0.1:{client_port(member)}")


@contextmanager
def temporary_store(program: str, kind: type[Store] = Store) -> Iterator[Store]:
    """The ports are fixed, so this waits for the tests of other build directories."""
    lock_path = Path(tempfile.gettempdir()) / f"piccolo-stored-{os.getuid()}.lock"
    with tempfile.TemporaryDirectory() as root, open(lock_path, "ab") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        store = kind(program, Path(root))
        try:
            yield store
        finally:
            for member in list(store.nodes):
                store.stop(member)
