"""rpc_test.py RPC_NODE: rpc_node.cpp exchanges the bytes of RPC version 1 with a client and a server of 0.4.0."""

import socket
import subprocess
import sys
import unittest

NODE = sys.argv[1]
TIMEOUT = 60  # seconds
HELLO = b"piccolo-rpc\1".hex()
REQUEST, REPLY, ERROR, CANCEL, HEARTBEAT, GOODBYE = (f"{kind:02x}" for kind in range(1, 7))
CALLS = [
    ("a call", "Put", "82 416b 07", REPLY, "08"),
    ("a text string, and a further field", "Put", "83 616b 07 f5", REPLY, "08"),
    ("a missing field", "Put", "81 416b", REPLY, "1829"),
    ("a void reply", "Wait", "81 01", REPLY, ""),
    ("a user's codec", "Who", "6869", REPLY, "42 6869"),
    ("unknown_request", "None", "80", ERROR, "00 0001"),
    ("bad_request", "Put", "f5", ERROR, "00 0002"),
    ("an errno", "Put", "81 46" + b"denied".hex(), ERROR, "01 000d"),
    ("an Errc", "Put", "81 47" + b"damaged".hex(), ERROR, "02 000d"),
]


def frame(kind, number, rest=""):
    return f"{kind}{number:016x}{rest}".replace(" ", "")


def request(number, name, message):
    return frame(REQUEST, number, f"00000000 {len(name):02x} {name.encode().hex()} {message}")


class RpcTest(unittest.TestCase):
    """Frames are in hexadecimal. docs/reference/rpc-protocol.md describes them."""

    def start(self, *words):
        program = self.enterContext(subprocess.Popen([NODE, "calls", *words], stdout=subprocess.PIPE))
        self.addCleanup(program.kill)
        return program

    def greet(self, connection, open_requests):
        self.enterContext(connection).settimeout(TIMEOUT)
        self.file = self.enterContext(connection.makefile("rwb"))
        self.send(f"{HELLO} 00002710 00100000 {open_requests:08x}")
        self.assertRegex(self.receive(), f"^{HELLO}(..){{12,243}}$")

    def send(self, text):
        content = bytes.fromhex(text)
        self.file.write(len(content).to_bytes(4, "big") + content)
        self.file.flush()

    def receive(self):
        while (text := self.file.read(int.from_bytes(self.file.read(4), "big")).hex()) == HEARTBEAT:
            pass
        return text

    def test_an_old_client(self):
        server = self.start("serve")
        self.greet(socket.create_connection(("127.0.0.1", int(server.stdout.readline()))), 0)
        for number, (what, name, message, kind, answer) in enumerate(CALLS, 1):
            self.send(request(number, name, message))
            self.assertEqual(self.receive(), frame(kind, number, answer), what)
        for text in (HEARTBEAT, frame(CANCEL, len(CALLS)), request(20, "Put", "80")):
            self.send(text)
        self.assertEqual(self.receive(), frame(REPLY, 20, "1829"))
        server.terminate()
        self.assertEqual(self.receive(), frame(GOODBYE, 20))

    def test_an_old_server(self):
        with socket.create_server(("127.0.0.1", 0)) as listener:
            listener.settimeout(TIMEOUT)
            client = self.start("call", str(listener.getsockname()[1]))
            self.greet(listener.accept()[0], 128)
        for kind, answer in [(REPLY, "08"), (ERROR, "00 0003")]:
            received = self.receive()
            self.assertRegex(received, f"^{REQUEST}.{{24}}03{b'Put'.hex()}82416b07$")
            self.send(frame(kind, int(received[2:18], 16), answer))
        self.assertEqual(client.wait(TIMEOUT), 0)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
