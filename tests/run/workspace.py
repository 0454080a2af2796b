"""Each test runs `piccolo-run` in an empty directory of its own."""

import atexit
import json
import os
import shutil
import tempfile
import unittest
from pathlib import Path

from support import CliTest, piccolo

# The tests use the developer's GCC, but otherwise only the programs of Debian.
GCC, GXX, GCOV = (shutil.which(name) or name for name in ("gcc", "g++", "gcov"))
os.environ["PATH"] = "/usr/bin:/bin"
# Not the cache of the developer either, also without ctest.
_CACHE = tempfile.TemporaryDirectory()
atexit.register(_CACHE.cleanup)
os.environ["XDG_CACHE_HOME"] = _CACHE.name

IDLE = ["--node", "a=sleep 1000"]
CALM = ["--faults", "none", "--duration", "3s"]
FEW = ["--seeds", "1..3", "--shard", "none"]
# The CPU time after which a busy loop is given up. The program must reach its loop first, which takes longer with a sanitizer.
BUSY_LIMIT = "3s" if os.environ.get("PICCOLO_SANITIZE") else "1s"

# ASan needs terabytes of addresses, and UBSan opens pipes to check pointers.
needs_plain_build = unittest.skipIf(os.environ.get("PICCOLO_SANITIZE"), "a sanitizer needs more memory, descriptors or time")


class RunTest(CliTest):
    maxDiff = None

    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(directory.name)

    def write(self, name, text, mode=0o755):
        path = Path(name)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text.encode())
        path.chmod(mode)

    def expect(self, code, words, *texts, **more):
        """Checks the exit code, and that the output has each text. Returns the output."""
        done = piccolo(*words, **more)
        output = done.out + done.err
        self.assertEqual(done.code, code, output)
        for text in texts:
            self.assertIn(text, output)
        return output

    def result(self, code, words):
        done = piccolo(*words, "--json")
        self.assertEqual(done.code, code, done.out + done.err)
        return json.loads(done.out)
