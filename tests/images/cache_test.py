"""An import happens once, and nothing that interrupts it spoils the cache."""

import os
import random
import resource
import signal
import subprocess
from pathlib import Path

import support
from image_case import ImageTest
from support import main, piccolo
from written_images import tar_of, write_image

FILES = {f"file{number}": random.Random(number).randbytes(300_000) for number in range(10)}


class CacheTest(ImageTest):
    def setUp(self):
        super().setUp()
        write_image("image.tar", tar_of({"first": b"1"}), tar_of(FILES), compress=bytes)
        self.use("./image.tar")

    def expect_whole(self):
        self.assertTrue(self.contents("./image.tar") == {"/first": b"1"} | {"/" + name: each for name, each in FILES.items()})

    def stamps(self):
        return {path: (path.stat().st_ino, path.stat().st_mtime_ns) for path in self.cache.rglob("*") if path.is_file()}

    def test_a_second_use_writes_nothing(self):
        write_image("layout", tar_of({"a": b"1"}))
        for image in ("./image.tar", "./layout"):
            self.tree(image)
            before = self.stamps()
            self.tree(image)
            self.assertEqual(self.stamps(), before)

    def test_a_replaced_archive_is_noticed_despite_its_size_and_time(self):
        for content in (b"1", b"2"):
            write_image("same.tar", tar_of({"a": content}), compress=bytes)
            os.utime("same.tar", (0, 0))
            self.assertEqual(self.contents("./same.tar"), {"/a": content})

    def test_a_killed_import(self):
        def die_after_a_megabyte():
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
            resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 20, 1 << 20))

        words = [os.environ["LIST_IMAGE"], os.path.abspath("image.tar")]
        self.assertEqual(subprocess.run(words, preexec_fn=die_after_a_megabyte, check=False).returncode, -signal.SIGXFSZ)
        self.assertEqual(len(list(self.cache.rglob("*.part*"))), 1)
        self.expect_whole()
        self.assertEqual(list(self.cache.rglob("*.part*")), [])

    def test_a_full_disk(self):
        def fail_after_a_megabyte():
            signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
            resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 20, 1 << 20))

        self.expect(2, ["pull"], "cannot be imported", "free some space", preexec_fn=fail_after_a_megabyte)
        self.expect_whole()

    def test_concurrent_imports(self):
        imports = [subprocess.Popen([support.PICCOLO, "pull"], stdout=subprocess.DEVNULL) for _ in range(4)]
        self.assertEqual([each.wait() for each in imports], [0] * 4)
        self.expect_whole()

    def test_files_that_a_power_loss_has_cut_short(self):
        for kind in ("keys", "images", "packs", "files"):
            self.expect_whole()
            files = [each for each in self.cache.glob(f"*/{kind}/**/*") if each.is_file()]
            self.assertTrue(files)
            for each in files + ([] if kind != "packs" else list(self.cache.glob("*/files/*/*"))):
                each.chmod(0o600)
                os.truncate(each, each.stat().st_size // 2)
        self.expect_whole()

    def test_its_place(self):
        others = {name: value for name, value in os.environ.items() if name not in ("PICCOLO_IMAGE_CACHE", "XDG_CACHE_HOME")}
        for name, place in (("XDG_CACHE_HOME", "piccolo/images"), ("HOME", ".cache/piccolo/images")):
            self.assertEqual(piccolo("pull", env=others | {name: os.path.abspath(name)}).code, 0)
            self.assertEqual(len(list(Path(name, place).glob("*/packs/*"))), 2)
        os.environ["PICCOLO_IMAGE_CACHE"] = "image.tar/cache"
        self.refuse_image("./image.tar", "cannot write to", "set PICCOLO_IMAGE_CACHE")


if __name__ == "__main__":
    main()
