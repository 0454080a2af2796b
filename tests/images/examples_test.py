"""The steps of docs/guide/compose.md, on examples/shop and examples/suites. `./dev test-long services` runs this."""

import shutil
import subprocess
from pathlib import Path

from image_case import ImageTest
from support import main

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"
SLOW = {"timeout": 1800}


class Examples(ImageTest):
    def enter(self, name):
        shutil.copytree(EXAMPLES / name, ".", dirs_exist_ok=True, ignore=shutil.ignore_patterns("images", "found", ".env"))

    def test_the_shop_pays_twice_until_it_is_fixed(self):
        self.enter("shop")
        subprocess.run([EXAMPLES / "shop/make-images"], check=True)
        self.expect(0, ["pull"], "without isolation")
        found = self.expect(1, ["--seeds", "1..20", "--max-failures", "1", "--out", "found"], "failed `payments`", **SLOW)
        self.assertGreaterEqual(found.split("shrunk to")[1].count("worker -> db: INSERT INTO payments"), 2, found)
        [bundle] = Path("found").glob("*/bundle.tar.zst")
        subprocess.run(["patch", "-p1", "-i", "fix.patch"], check=True)
        self.expect(0, ["--seeds", "1..20"], "all 20 seeds passed", "check `@once payments`", **SLOW)
        shutil.rmtree("images")
        shutil.rmtree(self.cache)
        self.expect(1, ["replay", str(bundle)], "failed `payments`", "same run", **SLOW)

    def test_each_suite_passes_and_can_fail(self):
        self.enter("suites")
        subprocess.run(["go", "test", "-c", "-o", "notes.test", "notes_test.go"], check=True)
        self.expect(0, ["--seeds", "1..2"], *(f"check `{name} succeeds`" for name in ("python", "go", "node")), **SLOW)
        server = Path("notes.py").read_text(encoding="utf-8")
        for name in ("python", "go", "node"):
            self.write("notes.py", server.replace("row[0] if row", f"row[0] if row and self.path != '/{name}'"))
            self.expect(1, ["replay", "1", "--faults", "none"], f"failed `{name} succeeds`", **SLOW)


if __name__ == "__main__":
    main()
