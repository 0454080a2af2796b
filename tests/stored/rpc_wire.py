"""Stands in for an RPC client or server of an earlier release. docs/reference/rpc-protocol.md describes the frames."""

import subprocess
import time
import unittest
from collections import defaultdict
from contextlib import closing
from http.client import HTTPConnection

TIMEOUT = 60  # seconds
HELLO = b"piccolo-rpc\1"
REQUEST, REPLY, ERROR, CANCEL, HEARTBEAT, GOODBYE, OPEN, DATA, END, CREDIT = range(1, 11)


def frame(kind, number, rest=""):
    return f"{kind:02x}{number:016x}{rest}".replace(" ", "")


def request(kind, number, name, message):
    return frame(kind, number, f"00000000 {len(name):02x} {name.encode().hex()} {message}")


def get_page(host, port, path):
    """Returns the status and the text of a page, as soon as the server listens."""
    deadline = time.monotonic() + TIMEOUT
    while True:
        with closing(HTTPConnection(host, port, timeout=TIMEOUT)) as connection:
            try:
                connection.request("GET", path)
            except ConnectionRefusedError:
                if time.monotonic() > deadline:
                    raise
                continue
            response = connection.getresponse()
            return response.status, response.read().decode()


class WireTest(unittest.TestCase):
    """Frames are in hexadecimal. How frames split a stream is not promised."""

    def start(self, command):
        program = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE))
        self.addCleanup(program.kill)
        return program

    def greet(self, connection, open_requests, features="01"):
        self.connection = self.enterContext(connection)
        connection.settimeout(TIMEOUT)
        self.file = self.enterContext(connection.makefile("rwb"))
        self.data = defaultdict(bytes)
        self.send(f"{HELLO.hex()} 0000ea60 00100000 {open_requests:08x} {features}")
        hello = self.read()
        self.assertTrue(hello.startswith(HELLO) and hello[24] & 1, hello)
        return hello

    def send(self, *frames):
        for content in map(bytes.fromhex, frames):
            self.file.write(len(content).to_bytes(4, "big") + content)
        self.file.flush()

    def read(self):
        content = self.file.read(int.from_bytes(self.file.read(4), "big"))
        if not content:
            raise EOFError("the connection has ended")
        return content

    def receive(self, is_enough=lambda: False):
        """Collects the data of streams, and returns the next frame that is neither data, a credit nor a heartbeat."""
        while not is_enough():
            content = self.read()
            if content[0] == DATA:
                self.data[int.from_bytes(content[1:9], "big")] += content[9:]
            elif content[0] not in (HEARTBEAT, CREDIT):
                return content.hex()
        return None

    def expect(self, number, data, kind, rest=""):
        self.assertEqual(self.receive(), frame(kind, number, rest))
        self.assertEqual(self.data.pop(number, b""), bytes.fromhex(data))
