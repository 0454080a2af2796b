"""Each test has an empty directory and an empty cache of its own."""

import json
import os
import stat
import subprocess
import tempfile
from pathlib import Path
from urllib.parse import unquote_to_bytes

from workspace import RunTest


class ImageTest(RunTest):
    def setUp(self):
        super().setUp()
        cache = tempfile.TemporaryDirectory()
        self.addCleanup(cache.cleanup)
        self.cache = Path(cache.name, "images")
        os.environ["PICCOLO_IMAGE_CACHE"] = str(self.cache)

    def use(self, image, more=""):
        self.write("piccolo.toml", f'[node.a]\nimage = {json.dumps(image)}\n{more}')

    def tree(self, image):
        """From each path to its mode, owner, time, and content or target. It keeps the configuration in `self.config`."""
        name = os.path.abspath(image) if image.startswith("./") else image
        done = subprocess.run([os.environ["LIST_IMAGE"], name], capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        found = {}
        for line in done.stdout.splitlines():
            kind, path, *fields = (os.fsdecode(unquote_to_bytes(each)) for each in line.split(b"\t"))
            if kind == "entry":
                found[path] = [int(fields[0], 8), tuple(map(int, fields[4:])) or (0, 0), int(fields[2]), fields[3]]
            else:
                found[path][3] = Path(fields[3]).read_bytes()
        self.config = json.loads(found.pop("config")[3])
        return found

    def contents(self, image):
        return {path: entry[3] for path, entry in self.tree(image).items() if stat.S_ISREG(entry[0])}

    def refuse_image(self, image, *expected):
        """The message must have the place of the key, and come before any run."""
        self.use(image)
        self.refuse(["--seeds", "1..3"], f"piccolo.toml:2:9: the image `{image}` ", *expected)
