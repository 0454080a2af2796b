"""Programs run from images, and their failures replay."""

import os
import re
import shutil
import tarfile
from pathlib import Path

from build_image import Image, output_of
from image_case import ImageTest
from support import main
from workspace import GCC

ONE = ["--seeds", "1..1", "--shard", "none", "--faults", "none", "--duration", "1s"]
PROGRAM = r"""
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

int main(int argc, char** argv) {
  if (argc == 1) return pause();
  struct stat status = {0};
  char text[100] = "";
  FILE* file = fopen(argv[1], "r");
  if (file == NULL || fgets(text, sizeof text, file) == NULL || stat(argv[1], &status) != 0) return puts("@fail unread: no") < 0;
  if (text[0] != 'g') printf("@fail found: %s of %d:%d at %ld\n", text, status.st_uid, status.st_gid, (long)status.st_mtime);
  return 0;
}
"""
TOML = """[node.a]
image = "{0}"
[client.c]
image = "{0}"
command = ["/link"]
"""


class RunningTest(ImageTest):
    def build(self, path, *compiler, content="bad", owner=(70, 71)):
        self.write("/".join([os.path.dirname(self.cache), "program.c"]), PROGRAM)
        program = self.cache.with_name("program")
        output_of(*compiler or ("musl-gcc", "-static"), "-o", program, program.with_suffix(".c"))
        image = Image(bare=True)
        image.add_file("/program", program, 0o755)
        image.add_libraries_of(program)
        image.add_file("/etc/shadow", content, 0o600, owner)
        image.add_link("/link", "../../etc/shadow")
        shutil.rmtree(path, ignore_errors=True)
        image.write(path, entrypoint=["/program"])

    def fail_in_project(self, image="./image"):
        """Leaves repro.toml and bundle.tar.zst in the project, which is the working directory."""
        os.mkdir("project")
        os.chdir("project")
        self.build("image")
        self.write("piccolo.toml", TOML.format(image))
        self.assertNotIn("private", self.expect(1, [*ONE, "--out", "found"], "bad of 70:71"))
        for each in ("repro.toml", "bundle.tar.zst"):
            self.assertTrue(found := list(Path("found").glob("*/" + each)))
            setattr(self, each.split(".")[0], str(found[0]))

    def test_glibc_musl_and_a_lone_static_program(self):
        for compiler in ([GCC], ["musl-gcc"], [GCC, "-static"]):
            self.build("image", *compiler)
            self.write("piccolo.toml", TOML.format("./image"))
            self.expect(1, ONE, "bad of 70:71 at 1700000000")

    def test_a_run_does_not_depend_on_the_cache_or_the_form_of_its_image(self):
        self.build("image", GCC, content="good")
        output_of("skopeo", "copy", "oci:image", "docker-archive:saved.tar")
        hashes = set()
        for image in ("./image", "./image", "./saved.tar"):
            self.write("piccolo.toml", TOML.format(image))
            hashes.add(self.hash_of(self.expect(0, ["replay", "1", "--duration", "2s"])))
        self.assertEqual(len(hashes), 1)

    def test_a_root_directory_has_no_way_out(self):
        self.build("image")
        self.write("outside", "bad")
        self.write("root/program", "")
        shutil.copy(self.cache.with_name("program"), "root/program")
        self.write("piccolo.toml", TOML.format("./root").replace("\n[client", '\nrun = "/program"\n[client')
                   + 'entrypoint = ["/program"]\n')
        for target in ("../outside", os.path.abspath("outside")):
            os.symlink(target, "root/link")
            self.expect(1, ONE, "failed `unread`")
            os.remove("root/link")
        self.write("root/link", "inside")
        self.expect(1, ONE, "inside of 0:0")

    def test_a_bundle_needs_neither_the_image_nor_the_cache(self):
        self.fail_in_project()
        bundle = os.path.abspath(shutil.move(self.bundle, ".."))
        os.chdir("..")
        shutil.rmtree("project")
        shutil.rmtree(self.cache)
        self.expect(1, ["replay", bundle], "bad of 70:71", "same run")
        self.assertFalse(self.cache.exists())
        output_of("zstd", "-d", bundle, "-o", "bundle.tar")
        with tarfile.open("bundle.tar") as archive:
            self.assertEqual(archive.extractfile("index").readline(), b"piccolo bundle 2\n")

    def test_format_2_still_opens(self):
        """The sample never changes. Its image has one program without a C library, and a file of the user 70."""
        self.expect(1, ["replay", Path(__file__).with_name("format_2.tar.zst")], "still fails `owner`", "belongs to 70:71")

    def test_shards_merge_only_if_their_images_are_the_same(self):
        self.write("one/piccolo.toml", TOML.format("./image"))
        self.build("one/image", content="good")
        shutil.copytree("one", "two")
        shutil.copytree("one", "other")
        self.build("other/image", GCC, "-static", content="good")
        for directory, shard in (("one", "1/2"), ("two", "2/2"), ("other", "2/2")):
            self.expect(0, ["--seeds", "1..4", "--duration", "1s", "--faults", "none", "--shard", shard, "--jsonl",
                            f"../{directory}.jsonl"], cwd=directory)
        self.expect(0, ["merge", "one.jsonl", "two.jsonl"])
        self.expect(2, ["merge", "one.jsonl", "other.jsonl"], "image(./image)/program")

    def test_a_rebuilt_image_replaces_that_of_a_bundle(self):
        self.fail_in_project()
        self.build("../fix/image", content="good")
        self.expect(0, ["replay", self.bundle, "--with", "../fix"], "the image `./image` has changed (`/etc/shadow`)")
        self.write("../fix/image/index.json", "{")
        self.expect(2, ["replay", self.bundle, "--with", "../fix"], "is damaged")

    def test_a_repro_file_names_a_changed_image_after_its_project_has_moved(self):
        self.fail_in_project()
        self.assertNotIn(os.getcwd(), Path(self.repro).read_text())
        os.rename(os.getcwd(), "../moved")
        self.assertNotIn("changed", self.expect(1, ["replay", self.repro], "same run"))
        self.build("image", owner=5)
        self.expect(1, ["replay", self.repro], "warning: the image `./image` has changed (`/etc/shadow`) since")
        self.build("image", "musl-gcc", content="good")
        output = self.expect(0, ["replay", self.repro], "different run that passes")
        self.assertRegex(output, re.compile(r"written:\n  the image `./image` has changed \(`/etc/shadow` and \d+ more\)\n\S"))


if __name__ == "__main__":
    main()
