"""The forms in which an image comes."""

import bz2
import gzip
import json
import lzma
import os
import subprocess
import tarfile
from pathlib import Path

from build_image import Image, member_of, output_of
from image_case import ImageTest
from support import main
from written_images import Layout, digest_of, on, path_of, tar_of, write_image

ONE, TWO = tar_of({"name": b"one"}), tar_of({"name": b"two"})


def zstd(content):
    return subprocess.run(["zstd", "-c"], input=content, capture_output=True, check=True).stdout


class FormatsTest(ImageTest):
    def test_what_skopeo_writes(self):
        image = Image()
        image.add_programs("true")
        image.add_file("/secret", "text", 0o600, (70, 71))
        image.write("layout", cmd=["true"], user="70", volumes=["/data"])
        expected, config = self.tree("./layout"), self.config
        self.assertEqual(expected["/secret"], [0o100600, (70, 71), 1_700_000_000, b"text"])
        self.assertEqual(expected["/usr/bin/true"][3], Path("/usr/bin/true").read_bytes())
        self.assertEqual((config["Cmd"], config["User"], config["Volumes"]), (["true"], "70", {"/data": {}}))
        for words in (["oci-archive:a"], ["docker-archive:b:app:1"], ["--format=v2s2", "dir:c"],
                      ["--dest-compress-format=zstd", "oci:d"]):
            output_of("skopeo", "copy", "oci:layout", *words)
            self.assertTrue(self.tree("./" + words[-1].split(":")[1]) == expected, words)
            self.assertEqual(self.config["Cmd"], ["true"])

    def test_compression_is_found_by_content(self):
        for number, compress in enumerate((bytes, gzip.compress, zstd, lzma.compress, bz2.compress)):
            layout = write_image(f"layout{number}", ONE, compress=compress)
            Path(f"archive{number}").write_bytes(compress(tar_of({"./" + name: each for name, each in layout.files.items()})))
            for image in (f"./layout{number}", f"./archive{number}"):
                self.assertEqual(self.contents(image), {"/name": b"one"}, image)

    def test_the_legacy_archive_of_docker_links_a_repeated_layer(self):
        config = json.dumps({"architecture": "amd64", "rootfs": {"diff_ids": [digest_of(each) for each in (ONE, TWO, ONE)]}})
        name = digest_of(config.encode())[7:] + ".json"
        manifest = [{"Config": name, "RepoTags": ["app:1"], "Layers": ["a/layer.tar", "b/layer.tar", "c/layer.tar"]}]
        files = {"a/layer.tar": ONE, "b/layer.tar": TWO, name: config.encode(), "manifest.json": json.dumps(manifest).encode()}
        repeated = (member_of("c/layer.tar", tarfile.SYMTYPE, target="../a/layer.tar"), None)
        Path("saved.tar").write_bytes(tar_of([repeated] + [(member_of(path), each) for path, each in files.items()]))
        self.assertEqual(self.contents("./saved.tar"), {"/name": b"one"})
        self.assertEqual(self.config, {})

    def test_the_index_of_docker_25_can_be_empty(self):
        layout = Layout()
        layout.image(ONE, compress=bytes, config={"Cmd": None, "Entrypoint": ["a"], "Healthcheck": {"Test": ["NONE"]}})
        layout.finish(saved=[layout.saved()]).write("saved.tar")
        self.assertEqual(self.contents("./saved.tar"), {"/name": b"one"})
        self.assertEqual(self.config, {"Entrypoint": ["a"], "Healthcheck": {"Test": ["NONE"]}})

    def test_containerd_nests_indexes_and_omits_platforms(self):
        layout = Layout()
        own, absent = on("linux/amd64", layout.image(ONE)), {"digest": digest_of(b"absent"), "size": 6}
        arm = on("linux/arm64", layout.image(TWO, architecture="arm64"))
        entries = [on("unknown/unknown", absent), on("linux/s390x", absent), on("windows/amd64", absent), arm, layout.index(own)]
        layout.finish(layout.index(*entries), saved=[layout.saved("app:1")])  # as saved on a Mac
        self.assertEqual(self.contents("./" + layout.write("saved.tar")), {"/name": b"one"})
        layout.finish(layout.index(arm, own))
        del layout.files[path_of(own)]
        self.refuse_image("./" + layout.write("saved.tar"), "without its files for linux/amd64", "--platform linux/amd64")

    def test_a_tag_selects_one_of_several_images(self):
        for name, content in (("one", "1"), ("two", "2")):
            image = Image(bare=True)
            image.add_file("/name", content)
            image.write("layout", name)
        self.assertEqual(self.contents("./layout:two"), {"/name": b"2"})
        self.refuse_image("./layout", "holds several images: `one`, `two`", "`PATH:one`")
        self.refuse_image("./layout:three", "has no tag `three`; use one of `one`, `two`")
        layout, saved = Layout(), []
        for tar, name in ((ONE, "app:1"), (TWO, "host:5000/team/db:latest")):
            layout.image(tar)
            saved.append(layout.saved(name))
        layout.finish(saved=saved).write("a:b.tar")
        for tag, content in (("1", b"one"), ("docker.io/library/app:1", b"one"), ("host:5000/team/db", b"two")):
            self.assertEqual(self.contents(f"./a:b.tar:{tag}"), {"/name": content})

    def test_a_root_directory_belongs_to_root_and_is_not_left(self):
        self.write("root/manifest.json", "its own", 0o640)
        self.write("outside/file", "")
        os.symlink("../outside", "root/link")
        tree = self.tree("./root")
        self.assertEqual((sorted(tree), self.config), (["/", "/link", "/manifest.json"], {}))
        self.assertEqual(tree["/manifest.json"][:2], [0o100640, (0, 0)])
        self.assertEqual(tree["/link"][3], "../outside")


if __name__ == "__main__":
    main()
