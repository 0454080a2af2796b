"""rpc_identities_test.py RPC_NODE: rpc_node.cpp exchanges identities with a client and a server of 0.6.0."""

import signal
import socket
import sys
import unittest

from rpc_wire import CREDIT, DATA, END, OPEN, REPLY, REQUEST, TIMEOUT, WireTest, frame, get_page, request

NODE = sys.argv[1]


def features(identity):
    """The end of a hello: the bit for streams, and the bit for an identity, which then follows with its length."""
    return f"03 {len(identity):02x} {identity.encode().hex()}" if identity else "01"


class IdentitiesTest(WireTest):
    def introduce(self, connection, open_requests, identity):
        """Returns the identity of the other side."""
        hello = self.greet(connection, open_requests, features(identity))
        self.assertTrue(hello[24] & 2, hello)
        return hello[26:26 + hello[25]].decode()

    def test_an_old_client(self):
        port = int(self.start([NODE, "identities", "serve"]).stdout.readline())
        for identity in ("n1", ""):
            self.assertEqual(self.introduce(socket.create_connection(("127.0.0.1", port)), 0, identity), "n2")
            self.send(request(REQUEST, 1, "Who", "80"))
            reply = f"n2<{identity}".encode()
            self.expect(1, "", REPLY, f"{0x40 + len(reply):02x} {reply.hex()}")
        self.send(request(OPEN, 2, "Pour", "81 00"), frame(CREDIT, 2, "00000000"))  # a credit of no bytes is allowed
        self.expect(2, "", END)

    def test_readiness(self):
        """The metrics on 127.0.0.2 are ready after SIGHUP. Those on 127.0.0.3 have no function for readiness."""
        server = self.start([NODE, "identities", "serve"])
        port = int(server.stdout.readline())
        for host, path, code in [("127.0.0.2", "/readyz", 503), ("127.0.0.2", "/livez", 200), ("127.0.0.3", "/readyz", 200)]:
            self.assertEqual(get_page(host, port, path)[0], code, (host, path))
        for _ in range(100):  # idle connections must not keep a probe out
            self.enterContext(socket.create_connection(("127.0.0.2", port)))
        server.send_signal(signal.SIGHUP)
        self.assertEqual(server.stdout.readline(), b"ready\n")
        self.assertEqual(get_page("127.0.0.2", port, "/readyz")[0], 200)

    def test_an_old_server(self):
        with socket.create_server(("127.0.0.1", 0)) as listener:
            listener.settimeout(TIMEOUT)
            port = listener.getsockname()[1]
            client = self.start([NODE, "identities", "call", str(port)])
            self.assertEqual(self.introduce(listener.accept()[0], 128, "127.0.0.1:1"), "n1")
            with self.assertRaises(EOFError, msg="a peer set must send nothing to another member"):
                self.receive()
            self.connection.shutdown(socket.SHUT_WR)
            self.introduce(listener.accept()[0], 128, f"127.0.0.1:{port}")
        self.send(frame(REPLY, int(self.receive()[2:18], 16), f"42 {b'ok'.hex()}"))
        number = int(self.receive()[2:18], 16)
        self.send(frame(CREDIT, number, "00000000"), frame(DATA, number, f"00000002 41 {b'p'.hex()}"))
        self.assertEqual(client.wait(TIMEOUT), 0)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
