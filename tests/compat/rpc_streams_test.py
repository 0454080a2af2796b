"""rpc_streams_test.py CLUSTER: 1082bb4c/cluster.cpp exchanges the bytes of streams with a client and a server of that release."""

import signal
import socket
import subprocess
import sys
import time
import unittest
from collections import defaultdict
from http.client import HTTPConnection
from pathlib import Path

CLUSTER = sys.argv[1]
TIMEOUT = 60  # seconds
HELLO = b"piccolo-rpc\1"
REQUEST, REPLY, ERROR, CANCEL, HEARTBEAT, GOODBYE, OPEN, DATA, END, CREDIT = range(1, 11)
METRICS = ['reloads_total{why="a \\"signal\\""} 1', "# TYPE reloads_total counter", "# TYPE is_up gauge", "is_up 1",
           "job_seconds_count 3", 'job_seconds_bucket{le="+Inf"} 3', "rpc_server_connections 1", "rpc_server_open_streams 1",
           "rpc_server_open_requests 0", 'rpc_server_calls_total{request="Who"} 1',
           'rpc_server_sent_messages_total{request="Count"} 3']


def frame(kind, number, rest=""):
    return f"{kind:02x}{number:016x}{rest}".replace(" ", "")


def request(kind, number, name, message):
    return frame(kind, number, f"00000000 {len(name):02x} {name.encode().hex()} {message}")


class StreamsTest(unittest.TestCase):
    """Frames are in hexadecimal. docs/reference/rpc-protocol.md describes them. How frames split a stream is not promised."""

    def start(self, *words):
        program = subprocess.Popen([CLUSTER, *words], stdout=subprocess.PIPE, cwd=Path(__file__).with_name("1082bb4c"))
        self.enterContext(program)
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

    def send(self, *frames):
        for content in map(bytes.fromhex, frames):
            self.file.write(len(content).to_bytes(4, "big") + content)
        self.file.flush()

    def read(self):
        content = self.file.read(int.from_bytes(self.file.read(4), "big"))
        self.assertTrue(content, "the connection has ended")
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

    def page(self, port, path):
        deadline = time.monotonic() + TIMEOUT
        while True:
            connection = HTTPConnection("127.0.0.2", port, timeout=TIMEOUT)
            self.addCleanup(connection.close)
            try:
                connection.request("GET", path)
            except ConnectionRefusedError:
                self.assertLess(time.monotonic(), deadline)
                continue
            response = connection.getresponse()
            self.assertEqual(response.status, 200)
            return response.read().decode()

    def test_an_old_client(self):
        server = self.start("serve")
        port = int(server.stdout.readline())
        self.greet(socket.create_connection(("127.0.0.1", port)), 0)
        self.send(request(OPEN, 1, "Count", "81 02"))
        self.expect(1, "00000001 01 00000001 02", END)
        parts = ["0000", "0001 07 00000002 18", "64"]  # the numbers 7 and 100
        self.send(request(OPEN, 2, "Sum", "81 05"), *(frame(DATA, 2, each) for each in parts), frame(END, 2))
        self.expect(2, "00000002 1870", END)
        self.send(request(OPEN, 3, "Sum", "80"), frame(DATA, 3, "00000001 20"))
        self.expect(3, "", ERROR, "01 000d")
        self.send(frame(DATA, 3, "00000001 01"), request(OPEN, 4, "None", "80"))  # data for a closed stream is ignored
        self.expect(4, "", ERROR, "00 0001")

        self.send(request(OPEN, 5, "Fill", "81 19 4e20"))
        self.assertIsNone(self.receive(lambda: len(self.data[5]) >= 16384))
        self.send(request(REQUEST, 6, "Who", "80"))
        self.expect(6, "", REPLY, "40")
        self.assertEqual(len(self.data[5]), 16384, "the first credit")
        self.send(frame(CREDIT, 5, "00001000"))
        self.expect(5, "00004e23 59 4e20" + "78" * 20000, END)

        self.send(request(OPEN, 7, "Count", "81 20"))
        self.assertIsNone(self.receive(lambda: len(self.data[7]) >= 5))
        server.send_signal(signal.SIGHUP)
        self.assertEqual(server.stdout.readline(), b"reloaded\n")
        self.assertEqual(set(METRICS) - set(self.page(port, "/metrics").split("\n")), set())
        self.page(port, "/livez")
        server.terminate()
        self.assertEqual({self.receive(), self.receive()}, {frame(GOODBYE, 7), frame(ERROR, 7, "00 000d")})
        self.connection.shutdown(socket.SHUT_RDWR)
        self.assertEqual(server.wait(TIMEOUT), 0)

    def accept(self, mode, features):
        with socket.create_server(("127.0.0.1", 0)) as listener:
            listener.settimeout(TIMEOUT)
            client = self.start(mode, str(listener.getsockname()[1]))
            self.greet(listener.accept()[0], 128, features)
        return client

    def test_an_old_server(self):
        client = self.accept("call", "01")
        opened = self.receive()
        self.assertRegex(opened, f"^07.{{24}}03{b'Sum'.hex()}8105$")
        number = int(opened[2:18], 16)
        self.expect(number, "00000001 07", END)
        parts = ["00000001 0c 00", "000003 19", "03e8"]  # the numbers 12 and 1000
        self.send(*(frame(DATA, number, each) for each in parts), frame(GOODBYE, number), frame(ERROR, number, "00 000d"))
        self.assertEqual(client.wait(TIMEOUT), 0)

    def test_a_server_without_streams(self):
        self.assertEqual(self.accept("call-old", "").wait(TIMEOUT), 0)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
