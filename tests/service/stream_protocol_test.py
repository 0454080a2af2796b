"""stream_protocol_test.py SERVICE_SUBJECT: a client of streams after docs/reference/rpc-protocol.md, without our codec."""

import socket
import struct
import subprocess
import sys
import unittest

SUBJECT = sys.argv.pop(1)
REQUEST, REPLY, ERROR, CANCEL, HEARTBEAT, GOODBYE, OPEN, DATA, END, CREDIT = range(1, 11)
FIRST_CREDIT = 16_384
UNKNOWN_REQUEST, DRAINED = b"\0\0\1", b"\0\0\15"


def with_length(content):
    return struct.pack(">I", len(content)) + content


def cbor(text):
    return (bytes([0x40 + len(text)]) if len(text) < 24 else struct.pack(">BH", 0x59, len(text))) + text


def message(text):
    return with_length(cbor(text))


class StreamProtocolTest(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(subprocess.Popen([SUBJECT, "streams"], stdout=subprocess.PIPE))
        self.addCleanup(self.server.kill)
        self.socket = self.enterContext(socket.create_connection(("127.0.0.1", int(self.server.stdout.readline())), 120))
        self.input = self.enterContext(self.socket.makefile("rb"))
        self.socket.sendall(with_length(b"piccolo-rpc" + struct.pack(">BIIIB", 1, 3_600_000, 1 << 20, 0, 1)))
        self.assertEqual(self.frame()[24] & 1, 1)

    def frame(self):
        return self.input.read(int.from_bytes(self.input.read(4), "big"))

    def send(self, kind, number, rest=b""):
        self.socket.sendall(with_length(struct.pack(">BQ", kind, number) + rest))

    def open(self, number, prefix=b"", name=b"Chat"):
        self.send(OPEN, number, struct.pack(">IB", 0, len(name)) + name + b"\x81" + cbor(prefix))

    def receive(self):
        while (frame := self.frame())[0] in (HEARTBEAT, CREDIT):
            pass
        return *struct.unpack_from(">BQ", frame), frame[9:]

    def expect_data(self, number, expected):
        data = b""
        while len(data) < len(expected):
            kind, stream, rest = self.receive()
            self.assertEqual((kind, stream), (DATA, number))
            data += rest
        self.assertEqual(data, expected)

    def test_frames_can_split_messages_anywhere(self):
        self.open(1, b"re: ")
        for byte in message(b"a") + message(b""):
            self.send(DATA, 1, bytes([byte]))
        self.send(END, 1)
        self.expect_data(1, message(b"re: a") + message(b"re: "))
        self.assertEqual(self.receive(), (END, 1, b""))

    def test_a_stream_without_credit_waits_alone(self):
        prefix = bytes(range(200)) * 100
        self.open(1, prefix)
        self.send(DATA, 1, message(b""))
        self.expect_data(1, message(prefix)[:FIRST_CREDIT])
        self.open(2)
        self.send(DATA, 2, message(b"other"))
        self.expect_data(2, message(b"other"))
        self.send(CREDIT, 1, struct.pack(">I", len(message(prefix)) - FIRST_CREDIT))
        self.expect_data(1, message(prefix)[FIRST_CREDIT:])

    def test_frames_for_closed_streams_are_ignored(self):
        self.open(1, name=b"None")
        self.assertEqual(self.receive(), (ERROR, 1, UNKNOWN_REQUEST))
        self.open(2)
        self.send(CANCEL, 2)
        self.open(3)
        for number in (1, 2, 3):
            self.send(DATA, number, message(b"x"))
        self.expect_data(3, message(b"x"))

    def test_small_messages_share_frames(self):
        self.open(1)
        self.send(DATA, 1, message(b"x") * 1000)
        self.send(END, 1)
        frames = [rest for _, _, rest in iter(self.receive, (END, 1, b""))]
        self.assertEqual(b"".join(frames), message(b"x") * 1000)
        self.assertLess(len(frames), 100)

    def test_a_drain_ends_a_stream_as_incomplete(self):
        self.open(1)
        self.send(DATA, 1, message(b"x"))
        self.expect_data(1, message(b"x"))
        self.server.terminate()
        self.assertEqual([self.receive(), self.receive()], [(GOODBYE, 1, b""), (ERROR, 1, DRAINED)])


if __name__ == "__main__":
    unittest.main()
