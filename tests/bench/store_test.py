"""bench/store/measure: a short run with the store itself, and with what the other programs print."""

import os
import socket
import sys
import tempfile
import unittest
from pathlib import Path

from scripts import ROOT

sys.path.insert(0, str(ROOT / "bench/store"))

import closed_loop  # noqa: E402
import neighbours  # noqa: E402
import pauses  # noqa: E402
import servers  # noqa: E402
import workloads  # noqa: E402


class Store(unittest.TestCase):
    def test_three_nodes(self):
        with tempfile.TemporaryDirectory() as folder:
            with servers.Piccolo(Path(os.environ["PICCOLO"]), Path(folder), 3) as store:
                self.assertGreater(pauses.fill(store, 5000), 100)
                self.assertGreater(store.run("set", 1000).rate, 0)
                self.assertGreater(store.run("lock", 200).rate, 0)
                self.assertGreater(neighbours.p99_beside(store.port, store.port, "unread replies", 0.1), 0)
                self.assertGreater(pauses.longest_pause(store, 0.2), 0)
                self.assertGreater(store.cpu_seconds(), 0)
            self.assertTrue(all(process.returncode == 0 for process in store.processes))

    def test_replies_of_etcd(self):
        self.assertEqual(workloads.field(1, b"key") + workloads.field(2, 300), b"\x0a\x03key\x10\xac\x02")
        with socket.create_server(("127.0.0.1", 0)) as server:
            client = closed_loop.Grpc(server.getsockname()[1])
            with client.socket, server.accept()[0] as etcd:
                end = closed_loop.frame(closed_loop.HEADERS, closed_loop.END_STREAM, 1, b"")
                etcd.sendall(closed_loop.frame(closed_loop.DATA, 0, 1, b"\0\0\0\0\2ok") + end[:4])
                self.assertIsNone(client.receive())
                etcd.sendall(end[4:])
                self.assertEqual(client.receive(), b"ok")
                etcd.sendall(end)  # an error
                with self.assertRaises(SystemExit):
                    client.receive()


if __name__ == "__main__":
    unittest.main()
