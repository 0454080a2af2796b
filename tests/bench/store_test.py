"""bench/store/measure: a short run with the store itself."""

import os
import sys
import tempfile
import unittest
from pathlib import Path

from scripts import ROOT

sys.path.insert(0, str(ROOT / "bench/store"))

import neighbours  # noqa: E402
import pauses  # noqa: E402
import servers  # noqa: E402

PICCOLO = Path(os.environ["PICCOLO"])
GENERATOR = PICCOLO.with_name("store_load")


class Store(unittest.TestCase):
    def test_three_nodes(self):
        with tempfile.TemporaryDirectory() as folder:
            with servers.Piccolo(PICCOLO, Path(folder), 3) as store:
                self.assertGreater(pauses.fill(store, 5000), 100)
                self.assertGreater(store.run(GENERATOR, "set", 1000).rate, 0)
                self.assertGreater(store.run(GENERATOR, "lock", 200).rate, 0)
                self.assertGreater(neighbours.p99_beside(store.port, store.port, "unread replies", 0.1), 0)
                self.assertGreater(pauses.longest_pause(store, 0.2), 0)
                self.assertGreater(store.cpu_seconds(), 0)
            self.assertTrue(all(process.returncode == 0 for process in store.processes))

    def test_a_wrong_reply_ends_the_load(self):
        with tempfile.TemporaryDirectory() as folder, servers.Piccolo(PICCOLO, Path(folder), 1) as store:
            with self.assertRaisesRegex(SystemExit, "store_load: \\$-1"):
                store.run(GENERATOR, "get", 100)
            store.run(GENERATOR, "fill", 0)
            self.assertGreater(store.run(GENERATOR, "get", 100).rate, 0)


if __name__ == "__main__":
    unittest.main()
