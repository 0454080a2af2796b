"""A node without free connections, descriptors or memory still serves as many clients as possible."""

import contextlib
import os
import re
import resource
import socket
import unittest
from pathlib import Path

from support import PATIENCE, QUICK, Node, config, free_ports

# No connection is closed for being idle.
TIMING = QUICK + 'idle_timeout = "1h"\n'
SANITIZED = os.environ.get("PICCOLO_SANITIZE", "")


def connect(port, source="127.0.0.1"):
    return socket.create_connection(("127.0.0.1", port), timeout=PATIENCE, source_address=(source, 0))


def is_served(client):
    """Whether a byte is echoed. Otherwise the connection was closed."""
    try:
        client.sendall(b".")
        return client.recv(1) == b"."
    except (ConnectionResetError, BrokenPipeError):
        return False


class Connections(unittest.TestCase):
    def test_one_address_cannot_use_up_all_connections(self):
        port = free_ports(1)
        text = config([], port, timing=TIMING) + "[limits]\nconnections_max = 8\n"
        with Node(text) as node, contextlib.ExitStack() as stack:
            node.wait_for("Server bound on")
            greedy = [stack.enter_context(connect(port, "127.0.0.2")) for _ in range(8)]
            for client in greedy:
                self.assertTrue(is_served(client))
            honest = []
            for count in range(1, 4):
                honest.append(stack.enter_context(connect(port)))
                for client in honest:
                    self.assertTrue(is_served(client), node.log())
                # The longest idle connections were closed, and the others are still served.
                self.assertEqual([is_served(client) for client in greedy], [False] * count + [True] * (8 - count))
            for _ in range(20):
                self.assertTrue(is_served(stack.enter_context(connect(port, "127.0.0.2"))))
            for client in honest:
                self.assertTrue(is_served(client), node.log())
            self.assertEqual(node.end(), 0)
            self.assertEqual(node.count("connections are open: closing the one from [127.0.0.2]"), 23, node.log())
            self.assertEqual(node.count("[warning]"), 1, node.log())


class Descriptors(unittest.TestCase):
    def start(self, soft, hard, hosts=()):
        """Starts a node with these limits."""
        self.port = free_ports(1)
        node = Node(
            config(hosts, self.port, timing=TIMING), preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))
        )
        self.addCleanup(node.__exit__)
        node.wait_for("Server bound on")
        return node

    def test_the_soft_limit_of_descriptors_is_raised(self):
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        node = self.start(64, hard)
        with contextlib.ExitStack() as stack:
            clients = [stack.enter_context(connect(self.port)) for _ in range(100)]
            for client in clients:
                self.assertTrue(is_served(client), node.log())
        self.assertEqual(node.end(), 0)

    @unittest.skipIf("undefined" in SANITIZED, "the sanitizer needs descriptors itself")
    def test_descriptors_are_reserved_for_peers(self):
        with contextlib.ExitStack() as stack:
            peer = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
            peer.settimeout(PATIENCE)
            node = self.start(64, 64, [f"127.0.0.1:{peer.getsockname()[1]}"])
            node.from_start().wait_for("connections_max reduced from 1024 to 36: this process may open only 64 files")
            for _ in range(100):
                self.assertTrue(is_served(stack.enter_context(connect(self.port))), node.log())
            for _ in range(3):
                with peer.accept()[0] as caller:
                    self.assertEqual(len(caller.recv(4)), 4)
            self.assertEqual(node.end(), 0)
            self.assertEqual(node.count("too_many_files_open"), 0, node.log())


class Memory(unittest.TestCase):
    @unittest.skipIf(SANITIZED, "the sanitizer needs memory itself")
    def test_out_of_memory_ends_one_connection(self):
        for buffer_bytes in (64, 4096, 1 << 20):
            with self.subTest(buffer_bytes), contextlib.ExitStack() as stack:
                port = free_ports(1)
                text = config([f"127.0.0.1:{port + 1}"], port, timing=TIMING) + f"[limits]\nbuffer_bytes = {buffer_bytes}\n"
                node = stack.enter_context(Node(text, "--log-level", "info"))
                node.wait_for("Server bound on")
                first = stack.enter_context(connect(port))
                self.assertTrue(is_served(first))
                status = Path(f"/proc/{node.process.pid}/status").read_text()
                bytes_now = int(re.search(r"VmSize:\s+(\d+) kB", status)[1]) * 1024
                most = bytes_now + (1 << 20) + 3 * buffer_bytes
                resource.prlimit(node.process.pid, resource.RLIMIT_AS, (most, resource.RLIM_INFINITY))
                served = []
                refused = 0
                while refused < 5:
                    client = stack.enter_context(connect(port))
                    if is_served(client):
                        served.append(client)
                    else:
                        refused += 1
                    self.assertLess(len(served), 1000, "the memory never ended")
                self.assertTrue(is_served(first), node.log())
                for client in served[len(served) // 2 :]:
                    client.shutdown(socket.SHUT_WR)
                    self.assertEqual(client.recv(1), b"", "the node did not close its end")
                self.assertTrue(is_served(stack.enter_context(connect(port))), node.log())
                self.assertEqual(node.end(), 0, node.log())


if __name__ == "__main__":
    unittest.main()
