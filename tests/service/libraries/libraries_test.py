"""Boost's client libraries in a node, against their real servers: libraries_test.py BIN

It needs root, for a network namespace that has only the loopback."""

import ctypes
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

BIN = Path(sys.argv.pop(1)).resolve()
CLONE_NEWNET = 0x40000000


class Libraries(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def succeed(self, *words):
        done = subprocess.run(words, cwd=self.root, capture_output=True, text=True, timeout=1200, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def both_worlds(self, library, server, seeds):
        program = BIN / f"client_of_{library}"
        (self.root / "server.sh").write_text(f"exec {server}\n")
        told = self.succeed(program, "sim", "--seeds", f"1..{seeds}", "--duration", "10s", "--check", "all", "--shard", "none")
        self.assertIn(f"all {seeds} seeds passed", told)
        self.assertNotIn(" a real ", told)
        first, second = (self.succeed(program, "replay", "7", "--duration", "10s", "--detail", "data") for _ in range(2))
        self.assertEqual(first, second)
        with subprocess.Popen(["sh", "server.sh"], cwd=self.root, stdout=subprocess.DEVNULL, stderr=subprocess.STDOUT) as real:
            try:
                self.succeed(program, "real")
            finally:
                real.kill()

    def test_redis(self):
        self.both_worlds("redis", "/usr/bin/redis-server --port 7000 --save '' --protected-mode no", 200)

    def test_mqtt5(self):
        (self.root / "broker.conf").write_text("listener 7000\nallow_anonymous true\n")
        self.both_worlds("mqtt5", "/usr/sbin/mosquitto -c broker.conf", 200)

    def test_mysql(self):
        # Each start has new files, because the server's own recovery is not under test.
        options = "--user=root --skip-grant-tables --skip-innodb --default-storage-engine=MEMORY --socket=socket --port=7000"
        self.both_worlds("mysql", f'/usr/sbin/mariadbd --no-defaults --datadir="$(mktemp -d -p "$PWD")" {options}', 50)


if __name__ == "__main__":
    if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
        sys.exit("cannot create a network namespace; run this as root")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    unittest.main()
