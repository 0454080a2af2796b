"""Each bad image gets one message, with its place and the fix."""

import gzip
import json
import os
import random
import resource
import tarfile
from pathlib import Path

from build_image import member_of
from image_case import ImageTest
from support import main, piccolo
from written_images import Layout, digest_of, on, path_of, tar_of, write_image

TAR = tar_of({"file": random.Random(1).randbytes(20_000)})
AGAIN = "; save or download it again"


def header_of(path, size=0, **more):
    member = member_of(path, **more)
    member.size = size
    return member.tobuf(tarfile.GNU_FORMAT)


def cap_memory():
    resource.setrlimit(resource.RLIMIT_AS, (400 << 20, 400 << 20))
    resource.setrlimit(resource.RLIMIT_CPU, (20, 20))


class BadImagesTest(ImageTest):
    def test_missing(self):
        self.refuse_image("./nothing.tar", "does not exist")
        self.refuse_image("127.0.0.1:1/app:1", "has not been pulled; run `piccolo run pull`")
        self.refuse_image("App", "is not a valid reference")
        os.mkdir("empty")
        self.refuse_image("./empty", "is an empty directory")
        self.refuse_image("empty", "or write `./empty` for the path")
        os.mkfifo("fifo")
        self.refuse_image("./fifo", "is not a regular file")
        self.refuse(["scenario", "check", "piccolo.toml"], "is not a regular file")

    def test_not_an_image(self):
        self.write("text.tar", "<html>404</html>\n" * 100)
        self.refuse_image("./text.tar", "is not a valid tar archive")
        Path("export.tar").write_bytes(TAR)
        self.refuse_image("./export.tar", "has neither manifest.json nor index.json", "`docker export`")

    def test_only_for_arm(self):
        layout = write_image("plain", TAR, architecture="arm64")
        layout.finish(layout.index(on("linux/arm64", layout.image(TAR, architecture="arm64")))).write("index")
        for image in ("./plain", "./index"):
            self.refuse_image(image, "is only for `linux/arm64`", "`--platform linux/amd64`")

    def test_a_wrong_digest_is_found_although_the_good_image_is_in_the_cache(self):
        layout = write_image("image", TAR)
        self.tree("./image")
        for descriptor, at in ((layout.layers[0], 5), (layout.layers[0], 5000), (layout.layers[0], 0), (layout.config, 9)):
            file = Path("image", path_of(descriptor))
            good = file.read_bytes()
            file.write_bytes(good[:at] + bytes([good[at] ^ 1]) + good[at + 1:])
            self.refuse_image("./image", "has a wrong digest", path_of(descriptor), AGAIN)
            file.write_bytes(good)
        write_image("image", tar_of({"file": b"forged"}), diff_ids=[digest_of(TAR)])
        self.refuse_image("./image", "the content of layer 1", "has a wrong digest")
        layout.write("image")
        self.assertEqual(len(self.contents("./image")["/file"]), 20_000)

    def test_truncated(self):
        layout = write_image("image", TAR)
        os.truncate(Path("image", path_of(layout.layers[0])), 1000)
        self.refuse_image("./image", "is truncated: it has 1000 bytes instead of", AGAIN)
        os.remove(Path("image", path_of(layout.layers[0])))
        self.refuse_image("./image", "it lacks `blobs/sha256/")
        for tar, compress in ((TAR, lambda each: gzip.compress(each)[:9000]), (TAR[:9000], bytes), (TAR[:20_400], bytes)):
            write_image("image", tar, compress=compress)
            self.refuse_image("./image", "layer 1", "it is truncated")
        for compress in (bytes, gzip.compress):
            Path("saved.tar").write_bytes(compress(tar_of(layout.files))[:9000])
            self.refuse_image("./saved.tar", "it is truncated")

    def test_metadata_cannot_name_a_real_file(self):
        Path("outside").write_bytes(TAR)
        layout = Layout()
        layout.image(TAR, compress=bytes)
        for name in ("../outside", os.path.abspath("outside"), "link"):
            layout.finish(saved=[layout.saved() | {"Layers": [name]}]).write("image")
            if name == "link":
                os.symlink("../outside", "image/link")
            self.refuse_image("./image", "leads out of its directory")
            link = (member_of("link", tarfile.SYMTYPE, target=os.path.abspath("outside")), None)
            Path("saved.tar").write_bytes(tar_of([link] + [(member_of(path), each) for path, each in layout.files.items()]))
            self.refuse_image("./saved.tar", "it lacks")
        Layout().finish({"digest": "sha256:../../../outside"}).write("other")
        self.refuse_image("./other", "is not a digest")

    def test_bad_json(self):
        for text, message in (("{", "not valid JSON"), ("[" * 100_000, "not valid JSON"), ('{"manifests": 1}', "not a list"),
                              ("{}", "lists no image"), (json.dumps({"a": "b" * (5 << 20)}), "more than 4 MiB of JSON")):
            write_image("image", TAR)
            self.write("image/index.json", text)
            self.refuse_image("./image", message)
        write_image("image", TAR, config={"Env": [1]})
        self.refuse_image("./image", "`Env` is not a list of strings")
        write_image("image", TAR, TAR, diff_ids=[digest_of(TAR)])
        self.refuse_image("./image", "its manifest has 2 layers, but its configuration has 1")

    def test_limits_under_a_memory_cap(self):
        deep = "d/" * 2000
        long_links = b"".join(header_of(f"l{each}", kind=tarfile.SYMTYPE, target="x" * 4000) for each in range(9000))
        cases = [
            ("a file of more than 4 GiB, `big`", [header_of("big", 1 << 40)]),
            ("more than 500000 files", [b"".join(header_of(f"{each}/{deep}f") for each in range(260))]),
            ("more than 32 MiB of names", [long_links]),
            ("a path of more than 4095 bytes", [header_of("x" * 5000)]),
            ("a path of more than 4095 bytes", [header_of("l", kind=tarfile.SYMTYPE, target=deep) + header_of(f"l/{deep}f")]),
            ("more than 256 layers", [b""] * 257),
            ("a loop of symbolic links", [header_of("l", kind=tarfile.SYMTYPE, target="l") + header_of("l/f")]),
        ]
        self.use("./image")
        for message, tars in cases:
            write_image("image", *tars, compress=lambda each: gzip.compress(each, 1))
            done = piccolo("pull", preexec_fn=cap_memory)
            self.assertEqual(done.code, 2, done)
            self.assertIn(message, done.err)
        self.assertEqual(list(self.cache.glob("*/packs/*")), [])


if __name__ == "__main__":
    main()
