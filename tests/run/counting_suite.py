"""A test suite for paced_test.py: `counting_suite.py KIND...` runs one case of each kind against a Redis called db."""

import os
import sys
import time
# The suite starts hundreds of times, and importing `socket` would be a large part of each start.
from _socket import socket


class Client:
    def __init__(self):
        self.link = None

    def ask(self, *words):
        try:
            if not self.link:
                self.link = socket()
                self.link.settimeout(2)
                self.link.connect(("db", 6379))
            self.link.sendall(" ".join(words).encode() + b"\r\n")
            reply = self.link.recv(99)
            if not reply:
                raise ConnectionError("closed")
            assert reply.endswith(b"\r\n"), "half a reply"
            if reply.startswith(b"-"):
                raise ConnectionError("not ready")
            return reply.strip().decode()
        except OSError:
            self.link = None
            raise


def plain(client, key):
    for _ in range(10):
        client.ask("SET", key, "1")


def slow(client, key):
    for _ in range(10):
        client.ask("SET", key, "1")
        time.sleep(0.5)


def offline(_client, _key):
    time.sleep(0.05)


def retrying(client, key):
    for count in range(1, 11):
        try:
            total = client.ask("INCR", key)
        except OSError:
            total = client.ask("INCR", key)
        assert total == f":{count}", "counted twice"


def exhausted(client, key):
    """It takes its write for done when all tries have failed."""
    for count in range(10):
        for _ in range(3):
            try:
                client.ask("SET", key, str(10 * count))
                break
            except OSError:
                pass
        assert client.ask("INCR", key) == f":{10 * count + 1}", "a write is missing"


def careless(client, key):
    for _ in range(10):
        try:
            client.ask("SET", key, "1")
        except OSError:
            raise AssertionError("something went wrong") from None


def fatal(client, key):
    """After its outage, the runner skips all other cases."""
    slow(client, key)


def hanging(client, key):
    try:
        plain(client, key)
    except OSError:
        time.sleep(10**6)


def main():
    client, xml = Client(), ""
    for number, kind in enumerate(sys.argv[1:], 1):
        began, failure = time.time(), ""
        try:
            globals()[kind](client, os.urandom(6).hex())
        except OSError as error:
            failure = f'<failure message="outage: {type(error).__name__}"/>'
        except AssertionError as error:
            failure = f'<failure message="{error}"/>'
        xml += f'<testcase name="{kind}{number}" time="{time.time() - began:.3f}">{failure}</testcase>'
        if failure and kind == "fatal":
            break
    with open("junit.xml", "w", encoding="utf-8") as file:
        file.write(f"<testsuite>{xml}</testsuite>")
    sys.exit("a case has failed" if "<failure" in xml else 0)


main()
