"""A test suite for sweep_test.py: `swept_suite.py TRAIT... -- KIND...` runs one case of each kind against a Redis called db.

It prints `lost CASE NUMBER` when the request with that number fails, so a test can tell what a sweep has really hit.
"""

import os
import sys
import time
# The suite starts hundreds of times, and importing `socket` and `threading` would be a large part of each start.
from _socket import socket
from _thread import start_new_thread

TRAITS = sys.argv[1:sys.argv.index("--")]
KINDS = sys.argv[sys.argv.index("--") + 1:]


class Client:
    def __init__(self):
        self.link = None
        self.closed_until = 0
        self.stale = 0
        self.case, self.number = "", 0

    def send(self, words):
        if "binary" in TRAITS:
            words = ["SET", "\1" + "\2".join(words), "1"]
        if "signed" in TRAITS:
            words = [*words[:-1], str(time.time_ns())]  # no request comes twice
        commands, lines = ([["MULTI"], words[1:], ["EXEC"]], 4) if words[0] == "transaction" else ([words], 1)
        for command in commands:
            array = f"*{len(command)}" + "".join(f"\r\n${len(word)}\r\n{word}" for word in command)
            self.link.sendall((array if "arrays" in TRAITS else " ".join(command)).encode() + b"\r\n")
        reply = b""
        while reply.count(b"\n") < lines:
            reply += (more := self.link.recv(99))
            if not more:
                raise ConnectionError("closed")
        return reply.strip().decode()

    def try_once(self, words):
        self.stale = max(self.stale - 1, 0)
        if time.time() < self.closed_until or self.stale:
            raise ConnectionError("not connected")
        try:
            if not self.link:
                self.link = socket()
                self.link.connect(("db", 6379))
                if "handshake" in TRAITS:
                    self.send(["SELECT", "1"])
            reply = self.send(words)
            if "one-shot" in TRAITS:
                self.link.close()
                self.link = None
            return reply
        except OSError:
            self.link = None
            self.stale = 5 if "pool" in TRAITS else 0
            self.closed_until = time.time() + (10**9 if "stays-closed" in TRAITS else 5 if "breaker" in TRAITS else 0)
            if self.case:
                print("lost", self.case, self.number, flush=True)
            raise

    def ask(self, *words):
        self.number += 1
        try:
            return self.try_once(words)
        except OSError:
            if "retries" not in TRAITS or self.case.startswith("impatient"):
                raise
        return self.try_once(words)


def plain(client, key):
    for _ in range(3):
        client.ask("SET", key, "1")


def varied(client, key):
    client.ask("LPUSH", key, "1")
    client.ask("LLEN", key)


def counting(client, key):
    """It relies on a key that no earlier pass has used."""
    assert client.ask("INCR", key) == ":1", "the key is old"


def rounds(client, key):
    for _ in range(3 + int(key[-1]) % 2):
        client.ask("SET", key, "1")
        client.ask("STRLEN", key)


def pipelined(client, key):
    """It writes the three commands of a transaction before it reads, and a retry repeats all of them."""
    for number in "123":
        client.ask("transaction", "SET", "shared", number)
    client.ask("STRLEN", key)


def alike(client, key):
    """It has its own connection, and only its last request tells it from other cases."""
    client.link = None
    for command in ("STRLEN", "LLEN", "HLEN", "SCARD", "ZCARD", "EXISTS"):
        client.ask(command, "shared")
    client.ask("TTL", key)


def impatient(client, key):
    """The same, but it never retries."""
    alike(client, key)


def drifting(client, key):
    """From the third pass on, it has an extra request that resembles a later one."""
    with open("passes", "ab") as passes:
        passes.write(b".")
    for command in ("STRLEN", "LLEN", "HLEN", "SCARD"):
        client.ask(command, key)
        if command == "STRLEN" and os.path.getsize("passes") > 2:
            own, client.case = (client.case, client.number), ""
            client.ask("SET", f"cache1:{os.urandom(6).hex()}1", "1")
            client.case, client.number = own
    client.ask("SET", f"order1:{os.urandom(6).hex()}1", "1")
    client.ask("EXISTS", key)


def offline(_client, _key):
    time.sleep(0.05)


def twice(client, key):
    """It repeats a request that is not idempotent."""
    client.ask("SET", key, "0")
    try:
        total = client.ask("INCR", key)
    except OSError:
        total = client.ask("INCR", key)
    assert total == ":1", "counted twice"


def unsent(client, key):
    """It takes a write for done although that may not have arrived."""
    try:
        client.ask("SET", key, "1")
    except OSError:
        pass
    assert client.ask("EXISTS", key) == ":1", "a write is missing"


def exhausted(client, key):
    for _ in range(4):
        try:
            client.ask("SET", key, "1")
            break
        except OSError:
            pass
    assert client.ask("EXISTS", key) == ":1", "a write is missing"


def careless(client, key):
    try:
        plain(client, key)
    except OSError:
        raise AssertionError("something went wrong") from None


def poll():
    client = Client()
    while True:
        try:
            client.ask("PING")
        except OSError:
            pass
        time.sleep(0.002)


def run_case(client, kind, name):
    """Returns its failure as XML, and whether that was in its fixture."""
    client.case, client.number = name, 0
    try:
        if "fixture" in TRAITS:
            client.ask("FLUSHALL")
            client.ask("DBSIZE")
        if "slow" in TRAITS:
            time.sleep(0.05)
        globals()[kind](client, os.urandom(6).hex() if "fixed-keys" not in TRAITS else name)
    except OSError as error:
        return f'<failure message="outage: {error}"/>', "fixture" in TRAITS and client.number <= 2
    except AssertionError as error:
        return f'<failure message="{error}"/>', False
    return "", False


def main():
    client, xml = Client(), ""
    cases = [(kind, f"{kind}{number}") for number, kind in enumerate(KINDS, 1)]
    if "shuffled" in TRAITS:
        cases.sort(key=lambda _: os.urandom(4))
    if "shuffled-by-time" in TRAITS:
        cases.sort(key=lambda each: hash((time.time(), each)))
    for variable in ("SEED", "SPEC_OPTS"):
        if variable in TRAITS:
            cases.sort(key=lambda each, seed=os.environ.get(variable, time.time()): hash((seed, each)))
    if "polls" in TRAITS:
        start_new_thread(poll, ())
    for kind, name in cases:
        began = time.time()
        failure, is_of_fixture = run_case(client, kind, name)
        xml += f'<testcase name="{name}" time="{time.time() - began:.3f}">{failure}</testcase>'
        if is_of_fixture and "gives-up" in TRAITS:
            break
    with open("junit.xml", "w", encoding="utf-8") as file:
        file.write(f"<testsuite>{xml}</testsuite>")
    sys.exit("outage, or a wrong answer" if "<failure" in xml else 0)


main()
