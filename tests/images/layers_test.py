"""How layers combine."""

import os
import random
import stat
import subprocess
import tarfile
from pathlib import Path

from build_image import add_layer, member_of, new_image, output_of
from image_case import ImageTest
from support import main
from written_images import tar_of, write_image

STACKS = int(os.environ.get("PICCOLO_SEEDS", 40))
IS_ROOT = os.geteuid() == 0


def directory(path, **more):
    return member_of(path, tarfile.DIRTYPE, **{"mode": 0o755} | more), None


def link(path, target, kind=tarfile.SYMTYPE):
    return member_of(path, kind, 0o777, target=target), None


def file(path, content=b"", **more):
    return member_of(path, **more), content


def random_layer(rng, files):
    """It names all parents of its members, as real tools do. `files` has the regular files that hard links can name."""
    members, taken = [], {}
    for _ in range(rng.randint(1, 12)):
        names = rng.choices("abc", k=rng.randint(1, 3))
        path, parents = "/".join(names), ["/".join(names[:end]) for end in range(1, len(names))]
        kind = rng.choice(["file"] * 4 + ["directory", "symbolic", "hard", "whiteout", "whiteout", "opaque", "fifo"])
        if any(taken.get(each, "directory") != "directory" for each in parents) or (path in taken and kind != "whiteout"):
            continue
        settings = {"mode": rng.choice([0o700, 0o755, 0o1777, 0o2755]), "owner": (rng.choice([0, 70, 99]), rng.choice([0, 5]))}
        members += [directory(each, **settings) for each in parents if each not in taken]
        taken |= dict.fromkeys(parents, "directory")
        files -= {each for each in files if each in parents or (each + "/").startswith(path + "/")}
        if kind == "whiteout":
            members.append(file("/".join([*names[:-1], ".wh." + names[-1]])))
            continue
        taken[path] = "directory" if kind == "opaque" else kind
        if kind in ("directory", "opaque"):
            members.append(directory(path, **settings))
        elif kind == "symbolic":
            members.append(link(path, rng.choice(["a", "/b", "../c", "../../../a/b", "."])))
        elif kind == "fifo":
            members.append((member_of(path, tarfile.FIFOTYPE, **settings), None))
        elif kind == "hard" and files:
            members.append(link(path, rng.choice(sorted(files)), tarfile.LNKTYPE))
        else:
            members.append(file(path, rng.randbytes(rng.choice([0, 5, 512, 700])), modified=rng.randrange(2**31), **settings))
            files.add(path)
    # A marker can stand anywhere after its directory.
    for path in [each for each, kind in taken.items() if kind == "directory" and rng.random() < 0.2]:
        first = max(at for at, (each, _) in enumerate(members) if each.name == path or each.islnk()) + 1
        members.insert(rng.randint(first, len(members)), file(path + "/.wh..wh..opq"))
        files -= {each for each in files if each.startswith(path + "/")}
    return members


def unpacked(root):
    found = {}
    for path in root.rglob("*"):
        status = path.lstat()
        is_file = stat.S_ISREG(status.st_mode)
        content = path.read_bytes() if is_file else os.readlink(path) if path.is_symlink() else ""
        owner = (status.st_uid, status.st_gid)
        found[f"/{path.relative_to(root)}"] = [status.st_mode, owner, int(status.st_mtime) if is_file else 0, content]
    return found


class LayersTest(ImageTest):
    def stacked(self, *layers):
        write_image("image", *map(tar_of, layers))
        return self.contents("./image")

    def test_random_stacks_are_those_of_umoci(self):
        for seed in range(STACKS):
            rng, files = random.Random(seed), set()
            image = new_image(f"layout{seed}")
            layers = [random_layer(rng, files) for _ in range(rng.randint(2, 4))]
            for layer in layers:
                add_layer(image, layer)
            output_of("umoci", "unpack", *([] if IS_ROOT else ["--rootless"]), "--image", image, f"real{seed}")
            own, real = self.tree(f"./layout{seed}"), unpacked(Path(f"real{seed}/rootfs"))
            del own["/"]
            for entry in [] if IS_ROOT else [*own.values(), *real.values()]:
                entry[1] = None
            self.assertEqual(own, real, (seed, [[(each.name, each.type, each.linkname) for each, _ in it] for it in layers]))

    def test_whiteouts_only_affect_lower_layers_wherever_they_stand(self):
        lower = {"d/old": b"", "d/sub/old": b"", "gone": b"", "again": b"old"}
        upper = {"d/sub/new": b"", "d/.wh..wh..opq": b"", "again": b"new", ".wh.again": b"", ".wh.gone": b"", "no/.wh.x": b""}
        for layer in (upper, dict(reversed(upper.items()))):
            self.assertEqual(self.stacked(lower, layer), {"/d/sub/new": b"", "/again": b"new"})

    def test_an_opaque_directory_that_replaces_a_link_spares_its_target(self):
        lower = [file("real/kept"), link("d", "real")]
        self.assertEqual(self.stacked(lower, [directory("d"), file("d/.wh..wh..opq")]), {"/real/kept": b""})

    def test_a_member_without_its_parent_follows_a_link(self):
        lower = [directory("usr/lib"), link("lib", "usr/lib"), file("usr/lib/old")]
        self.assertEqual(self.stacked(lower, {"lib/new": b"1", "lib/.wh.old": b""}), {"/usr/lib/new": b"1"})

    def test_a_hard_link_keeps_its_content_when_its_target_is_replaced(self):
        lower = [file("a", b"old", owner=(70, 71), mode=0o4750), link("b", "./a", tarfile.LNKTYPE)]
        self.assertEqual(self.stacked(lower, {"a": b"new"}), {"/a": b"new", "/b": b"old"})
        self.assertEqual(self.tree("./image")["/b"][:2], [0o104750, (70, 71)])

    def test_no_path_or_link_reaches_a_real_file(self):
        self.write("real/victim", "real")
        real, up = os.path.abspath("real"), "../" * 20
        layer = [file(f"{real}/absolute", b"1"), file(f"{up}{real}/victim", b"2"), link("out", real), file("out/through", b"3"),
                 link("up", up), file(f"up{real}/above", b"4"), link("hard", f"{real}/victim", tarfile.LNKTYPE)]
        expected = {f"{real}/absolute": b"1", f"{real}/victim": b"2", f"{real}/through": b"3", f"{real}/above": b"4"}
        self.assertEqual(self.stacked(layer), expected | {"/hard": b"2"})
        self.assertEqual(self.stacked(layer, {"out/.wh..wh..opq": b""}), {"/hard": b"2"})
        self.assertEqual({each.name: each.read_text() for each in Path("real").iterdir()}, {"victim": "real"})
        write_image("image", tar_of([link("hard", f"{real}/victim", tarfile.LNKTYPE)]))
        self.refuse_image("./image", "`hard` is a hard link to", "not a file of the image")

    def test_names_are_bytes(self):
        names = ["Főtanúsítvány.crt", "e\u0301", os.fsdecode(b"\xff\n%41"), "long/" * 60 + "x", "a b", "empty"]
        for form in (tarfile.PAX_FORMAT, tarfile.GNU_FORMAT):
            write_image("image", tar_of([file(each, os.fsencode(each)) for each in names] + [link("l", names[0])], form))
            self.assertEqual(self.contents("./image"), {"/" + each: os.fsencode(each) for each in names})
            self.assertEqual(self.tree("./image")["/l"][3], names[0])

    def test_sparse_files_and_empty_layers(self):
        with open("sparse", "wb") as sparse:
            sparse.seek(1 << 20)
            sparse.write(b"middle")
            sparse.truncate(3 << 20)
        for form in ("gnu", "pax"):
            tar = subprocess.run(["tar", "-cS", "--format", form, "sparse"], capture_output=True, check=True).stdout
            self.assertLess(len(tar), 1 << 20)
            write_image("image", b"", tar, bytes(1024))
            self.assertTrue(self.contents("./image") == {"/sparse": Path("sparse").read_bytes()})

    def test_a_layer_of_umoci_insert_lacks_its_padding(self):
        self.write("inserted", "text")
        output_of("umoci", "insert", "--rootless", "--image", new_image("layout"), "inserted", "/etc/inserted")
        self.assertEqual(self.contents("./layout"), {"/etc/inserted": b"text"})


if __name__ == "__main__":
    main()
