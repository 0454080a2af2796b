"""bundle.tar.zst: one file that holds a failure."""

import io
import json
import os
import random
import re
import resource
import shutil
import subprocess
import tarfile
import tomllib
from pathlib import Path

from inputs_test import FAILS, PROGRAMS, Project
from support import main, piccolo
from workspace import needs_plain_build

CLIENT = '. ./settings; cat "données"/* ../lib.sh >/dev/null; [ $limit = 2 ] || echo "@fail bug: limit $limit"\n'


def members_of(bundle):
    plain = subprocess.run(["zstd", "-dc", bundle], capture_output=True, check=True).stdout
    with tarfile.open(fileobj=io.BytesIO(plain)) as archive:
        return [(each, archive.extractfile(each).read()) for each in archive]


def pack(members, file):
    with tarfile.open(file, "w", format=tarfile.GNU_FORMAT) as archive:
        for member, content in members:
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return file


class BundleTest(Project):
    def setUp(self):
        super().setUp()
        self.write("client.sh", CLIENT)
        self.write("settings", "limit=1\n", 0o644)
        self.write("données/a b", "")
        Path(os.fsdecode(b"donn\xc3\xa9es/\xff\n%41")).touch()
        self.write("unread.txt", "")
        self.write("../lib.sh", "# public\n", 0o644)

    def make(self, *words, texts=()):
        """Moves the bundle out of the project, and returns its path."""
        self.expect(1, ["--seeds", "1..1", "--shard", "none", "--out", "found", *words], *texts)
        (directory,) = Path("found").iterdir()
        self.listing = (directory / "bundle.txt").read_text()
        bundle = shutil.move(directory / "bundle.tar.zst", self.top / "bundle.tar.zst")
        shutil.rmtree("found")
        return str(bundle)

    def leave(self):
        os.chdir(self.top)
        os.rename("project", "checkout")


class Using(BundleTest):
    def test_it_replays_without_the_project(self):
        bundle = self.make(texts=["  bundle:   found/seed-1-bug/bundle.tar.zst"])
        self.assertIn("/project/settings\n", self.listing)
        self.assertNotIn("unread.txt", self.listing)
        self.assertEqual(len(self.listing.splitlines()), len(members_of(bundle)) - 2)
        self.leave()
        os.remove("lib.sh")
        self.expect(1, ["replay", "bundle.tar.zst"], "\nsame run", "still fails `bug`", env={"PATH": "/nowhere"})
        self.expect(0, ["when", bundle, "--points", "2", "--continuations", "2"], "failed `bug`")
        self.expect(0, ["shrink", bundle, "--out", "again"], "no simpler run fails")
        self.expect(1, ["replay", "again/seed-1-bug/bundle.tar.zst"], "\nsame run")
        self.expect(0, ["debug", bundle, "--", "-batch"], "`bug`", env=os.environ | {"TMPDIR": str(self.top)})
        self.refuse(["shrink", bundle, "-o", bundle], "is an input")

    def test_it_ignores_the_files_of_this_machine(self):
        bundle = self.make()
        self.write("settings", "limit=2\n")
        self.expect(1, ["replay", bundle], "\nsame run")

    def test_new_code_is_laid_over_it(self):
        bundle = self.make()
        self.leave()
        self.expect(1, ["replay", bundle, "--with", "checkout"], "\nsame run")
        self.write("fix/settings", "limit=$(expr 1 + 1)\n")
        self.expect(0, ["replay", bundle, "--with", "fix", "--as-test"], "`settings` has changed", "no longer fails `bug`",
                    "lacks `/usr/bin/expr`")
        self.write("checkout/piccolo.toml", Path("checkout/piccolo.toml").read_text().replace("sh client.sh", "true"))
        self.expect(0, ["replay", bundle, "--with", "checkout"], "the clients have changed", "no longer fails `bug`")

    def test_a_file_that_the_checkout_lacks_is_named_and_can_be_removed(self):
        self.write("client.sh", "cat conf/* | grep -q unsafe && echo @fail bug: unsafe; true\n")
        self.write("conf/fast", "unsafe")
        self.write("conf/base", "")
        bundle, deleted = self.make(), Path.cwd() / "conf/fast"
        self.leave()
        self.assertNotIn("lacks", self.expect(1, ["replay", bundle, "--with", "checkout"]))
        os.remove("checkout/conf/fast")
        for overlay in ("checkout", f"checkout/conf:{deleted.parent}"):
            self.expect(1, ["replay", bundle, "--with", overlay], f"the new code lacks `{deleted}`", f"`--with :{deleted}`")
        output = self.expect(0, ["replay", bundle, "--with", "checkout", "--with", f":{deleted}"], "no longer fails")
        self.assertNotIn("lacks", output)
        self.write("fix/conf/base", "")
        self.assertNotIn("lacks", self.expect(1, ["replay", bundle, "--with", "fix"]))
        self.refuse(["replay", bundle, "--with", ":/no/file"], "has no `/no/file` to remove")

    def test_a_repro_file_of_it_tests_the_new_code(self):
        bundle = self.make()
        self.leave()
        self.expect(0, ["shrink", bundle, "--with", "checkout", "-o", "new.toml"], "needs the project's files")
        self.expect(1, ["replay", "new.toml"], "still fails `bug`")
        self.write("checkout/settings", "limit=2\n")
        self.expect(0, ["replay", "new.toml"], "no longer fails `bug`")

    def test_format_1_still_opens(self):
        """The sample never changes. It has only the files of its project, so the rest comes from this machine."""
        system = [word for path in ("/usr", "/etc") for word in ("--with", f"{path}:{path}")]
        self.expect(1, ["replay", Path(__file__).with_name("format_1.tar.zst"), *system], "limit 1", "still fails `bug`")

    def test_mistakes_with_new_code(self):
        bundle = self.make()
        os.mkdir("../empty")
        self.refuse(["replay", bundle, "--with", "gone"], "--with: `gone`", "No such file")
        self.refuse(["replay", bundle, "--with", "../empty"], "would change nothing")
        self.refuse(["replay", bundle, "--with", "settings"], "not a directory", "settings:/")
        self.refuse(["replay", "1", "--with", "."], "needs a bundle")


class Secrets(BundleTest):
    def has_secret(self, bundle):
        return any(b"hunter2" in content for _, content in members_of(bundle))

    def test_private_files_outside_the_project_stay_out(self):
        self.write("../lib.sh", "hunter2", 0o600)
        self.assertFalse(self.has_secret(self.make(texts=["leaves out the private file", "--bundle-include"])))
        self.assertIn("lib.sh (private)", self.listing)
        self.assertTrue(self.has_secret(self.make("--bundle-include", "lib.sh")))

    def test_so_do_those_in_a_private_directory_or_the_settings_of_home(self):
        for directory, mode in (("closed", 0o700), ("home/.config", 0o755)):
            with self.subTest(directory):
                self.write(f"../{directory}/token", "hunter2", 0o644)
                os.chmod(f"../{directory}", mode)
                self.write("client.sh", f"cat ../{directory}/token >/dev/null; {CLIENT}")
                self.addCleanup(os.environ.__setitem__, "HOME", os.environ.get("HOME", "/"))
                os.environ["HOME"] = str(self.top / "home")
                self.assertFalse(self.has_secret(self.make()))

    def test_an_excluded_file_gives_no_pass(self):
        self.write("client.sh", "grep -q hunter settings && echo @fail bug: found\n")
        self.write("settings", "hunter2")
        bundle = self.make("--bundle-exclude", "sett*", "--bundle-exclude", "*.pem", texts=["`*.pem` matches no file"])
        self.assertFalse(self.has_secret(bundle))
        self.expect(6, ["replay", bundle], "the bundle lacks", "/project/settings", "NOT TESTED")
        self.expect(1, ["replay", bundle, "--with", f"settings:{Path.cwd()}/settings"], "\nsame run")

    def test_excluding_a_link_excludes_its_target(self):
        self.write("real/token", "hunter2")
        os.symlink("real/token", "link.env")
        os.symlink("real", "keys")
        for path, pattern in (("link.env", "*.env"), ("keys/token", "keys")):
            self.write("client.sh", f"cat {path} >/dev/null; {CLIENT}")
            self.assertFalse(self.has_secret(self.make("--bundle-exclude", pattern)))

    def test_it_can_be_switched_off(self):
        self.assertNotIn("bundle", self.expect(1, ["--seeds", "1..1", "--shard", "none", "--out", "found", "--no-bundle"]))
        self.assertEqual(list(Path("found").rglob("bundle*")), [])


class Damage(BundleTest):
    def test_changed_bytes_are_refused_or_harmless(self):
        whole = Path(self.make()).read_bytes()
        draws = random.Random(1)
        for size in (0, 3, 200, len(whole) // 2):
            Path("cut.zst").write_bytes(whole[:size])
            self.refuse(["replay", "cut.zst"], "cut.zst: it is ")
        refused = 0
        for _ in range(20):
            changed = bytearray(whole)
            changed[int(len(whole) ** draws.random())] ^= 1 << draws.randrange(8)
            Path("changed.zst").write_bytes(changed)
            done = piccolo("replay", "changed.zst")
            refused += done.code == 2
            self.assertTrue(done.code == 2 or "\nsame run" in done.out, done.out + done.err)
        self.assertGreater(refused, 10)
        self.refuse(["replay", "gone.tar.zst"], "No such file")

    def test_members_must_be_those_of_the_index(self):
        members = members_of(self.make())
        self.expect(1, ["replay", pack(members, "plain.tar")], "\nsame run")
        link = tarfile.TarInfo("files/link")
        link.type, link.linkname = tarfile.SYMTYPE, str(self.top)
        last, content = members[-1]
        for changed, text in ((members[:-1], "it lacks"), (members[1:], "not a bundle"),
                              ([*members, members[-1]], "not as its index"),
                              ([*members[:-1], (last, content[::-1])], "wrong digest"),
                              ([*members, (link, b"")], "not a regular file"),
                              ([members[0], (members[1][0], members[1][1] + b"\n"), *members[2:]], "wrong checksum"),
                              ([(members[0][0], b"piccolo bundle 3\n"), *members[1:]], "newer Piccolo"),
                              *(([*members, (tarfile.TarInfo(name), b"x")], "not as its index")
                                for name in ("../escaped", f"{self.top}/escaped", f"files/..{self.top}/escaped"))):
            with self.subTest(text):
                self.refuse(["replay", pack(changed, "changed.tar")], text)
        self.assertEqual(list(self.top.rglob("escaped")), [])

    @needs_plain_build
    def test_a_huge_member_is_refused_before_it_is_read(self):
        header = tarfile.TarInfo("index")
        header.size = 1 << 40
        Path("huge.tar").write_bytes(header.tobuf(tarfile.GNU_FORMAT) + bytes(4096))
        done = piccolo("replay", "huge.tar", preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_DATA, (1 << 28, 1 << 28)))
        self.assertEqual(done.code, 2)
        self.assertIn("too large", done.err)


class PrivateFiles(BundleTest):
    def test_modes_and_git_decide(self):
        kept = {"committed": 0o600, "new": 0o644, "dist/main.js": 0o644, "deps/a.js": 0o644, "deps/b.js": 0o644,
                "deps/c.js": 0o644, "deps/package.json": 0o644}
        private = {"closed": 0o600, "ignored": 0o644, "local/account": 0o644, "local/keys.py": 0o644, "deps/token": 0o640}
        for name, mode in (kept | private).items():
            self.write(name, "x", mode)
        self.write("tls", "-----BEGIN %s-----" % "PRIVATE KEY")
        self.write(".gitignore", "ignored\nlocal/\ndeps/*\ndist\n")
        self.write("client.sh", f"cat tls {' '.join(kept | private)}; echo; echo @fail bug\n")
        self.write("piccolo.toml", '[node.a]\nrun = "sleep 99"\n[client.c]\nrun = "sh client.sh dist/main.js"\n')
        subprocess.run("git init -q && git add committed && git -c user.name=a -c user.email=a@b commit -qm a",
                       shell=True, check=True)
        self.make("--faults", "none", texts=["leaves out the private file"])
        left_out = {os.path.relpath(line.split()[2]) for line in self.listing.splitlines() if line.endswith("(private)")}
        self.assertEqual(left_out, {"tls", *private})

    def private_of(self, command, git):
        """Commits all that is not ignored, runs the commands `git`, and returns the files that a bundle leaves out."""
        self.write("piccolo.toml", f'[node.a]\nrun = "sleep 99"\n[client.c]\nrun = "{command}; echo; echo @fail bug"\n')
        subprocess.run("git init -q && git config filter.crypt.clean 'tr A-Z B-ZA' && git add -A && "
                       f"git -c user.name=a -c user.email=a@b commit -qm a && {git}", shell=True, check=True)
        self.make("--faults", "none")
        return {os.path.relpath(line.split()[2]) for line in self.listing.splitlines() if line.endswith("(private)")}

    def test_a_clean_status_does_not_prove_that_git_has_the_content(self):
        for name in ("skipped", "assumed", "encrypted", "plain"):
            self.write(name, "PASSWORD", 0o600)
        self.write(".gitattributes", "encrypted filter=crypt\n")
        git = ("git update-index --skip-worktree skipped && git update-index --assume-unchanged assumed && "
               "echo new | tee skipped >assumed")
        self.assertEqual(self.private_of("cat skipped assumed encrypted plain", git), {"skipped", "assumed", "encrypted"})

    def test_a_program_that_was_built_beside_its_source_shares_no_other_file(self):
        for name in ("api/main.go", "api/credentials.json", "dist/.gitkeep", "dist/page.html"):
            self.write(name, "x", 0o644)
        self.write(".gitignore", "server\ncredentials.json\ndist/*\n!.gitkeep\n")
        private = self.private_of("api/server; dist/server; cat api/*.json dist/*.html",
                                  "cp /bin/true api/server && cp api/server dist")
        self.assertEqual(private, {"api/credentials.json"})

    def test_a_command_names_a_script_only_by_its_whole_name(self):
        for name in ("config.js", "jest.config.js", "built.js"):
            self.write(name, "x", 0o644)
        self.write(".gitignore", "/config.js\nbuilt.js\n")
        self.assertEqual(self.private_of("cat c*.js jest.config.js ./built.js", "true"), {"config.js"})


class DigestsOfWithheldFiles(BundleTest):
    """A short password can be recovered from its digest, so no output may change when the password does."""

    WITHHELD = ("closed", "ignored", "excluded", "copy", ".env", "../outside")
    EXCLUDE = ("--bundle-exclude", "excluded")

    def setUp(self):
        super().setUp()
        self.write(".gitignore", "ignored\n")
        subprocess.run(["git", "init", "-q"], check=True)
        self.command = f"cat settings {' '.join(self.WITHHELD)} >/dev/null; sh client.sh"
        self.write("piccolo.toml", PROGRAMS.format(self.command), 0o644)
        self.set_password("made-up-1")

    def set_password(self, password):
        for name in self.WITHHELD:
            text = {".env": f"KEY={password}-key", "copy": f"{password}-key"}.get(name, password)
            self.write(name, text, 0o600 if name.endswith(("closed", "outside")) else 0o644)

    def assert_same_for_other_password(self, output):
        first = output()
        self.set_password("made-up-2")
        self.assertEqual(output(), first)
        return first

    def repro_in(self, bundle):
        (text,) = [content.decode() for member, content in members_of(bundle) if member.name == "repro.toml"]
        return tomllib.loads(text)["repro"]

    def assert_only_status(self, repro):
        names = [str(self.top / "outside") if name == "../outside" else name for name in self.WITHHELD]
        self.assertEqual([name for name in names if not repro["digests"][name].startswith("status:")], [])
        self.assertRegex(repro["digests"]["settings"], "^xxh3:")

    def changes(self):
        """Makes the run look different, so that the replay compares all digests."""
        self.write("repro.toml", re.sub(r'trace_hash = ".*"', 'trace_hash = "1"', Path("repro.toml").read_text()))
        return self.result(1, ["replay", "repro.toml"])["repro"]["changes"]

    def test_a_repro_file(self):
        self.assert_only_status(self.assert_same_for_other_password(lambda: self.shrink(*self.EXCLUDE)["repro"]))
        self.assertEqual(self.changes(), [])
        self.write("closed", "a longer password", 0o600)
        self.assertEqual(self.changes(), ["`closed` has changed"])

    def test_a_bundle(self):
        self.assert_only_status(self.assert_same_for_other_password(lambda: self.repro_in(self.make(*self.EXCLUDE))))

    def test_including_a_file_in_a_bundle_gives_it_no_digest_in_repro_files(self):
        bundle = self.make(*self.EXCLUDE, "--bundle-include", "*")
        self.assertNotIn("closed (private)", self.listing)
        self.assert_only_status(self.repro_in(bundle))
        self.leave()
        self.expect(0, ["shrink", bundle, "--jobs", "1", "-o", "new.toml"])
        digests = tomllib.loads(Path("new.toml").read_text())["repro"]["digests"]
        self.assertEqual([name for name in ("closed", "ignored", "copy") if not digests[name].startswith("status:")], [])

    def test_files_that_are_supplied_to_a_bundle_stay_out_of_the_next_one(self):
        bundle = self.make(*self.EXCLUDE)
        self.leave()
        supplied = ["--with", "checkout", "--with", f"outside:{self.top}/outside"]
        self.assertNotIn("has changed", self.expect(1, ["replay", bundle, *supplied], "\nsame run"))
        self.expect(0, ["shrink", bundle, *supplied, "--jobs", "1", "--out", "next"])
        (newer,) = Path("next").glob("*/bundle.tar.zst")
        self.assertEqual([member.name for member, content in members_of(newer) if b"made-up" in content], [])
        self.assert_only_status(self.repro_in(newer))

    def test_the_log_of_a_shard(self):
        def inputs():
            words = ["--node", "n=sleep 1000", "--client", self.command, "--faults", "none", "--duration", "1s"]
            self.expect(1, [*words, "--seeds", "1..2", "--shard", "1/2", "--jsonl", "../log", *self.EXCLUDE],
                        env=os.environ | {"TOKEN": Path("closed").read_text() + "-token"})
            return json.loads(Path("../log").read_text().splitlines()[-1])["inputs"]

        self.command += " $TOKEN"
        found = self.assert_same_for_other_password(inputs)
        self.assertEqual(found["size of the file closed"], "9")
        self.assertRegex(found["file settings"], "^xxh3:")

    def test_a_directory_with_one_digest(self):
        self.write("client.sh", "cat data/*/* >/dev/null; " + FAILS)
        for number in range(2000):
            self.write(f"data/{number % 2}/{'n' * 220}{number}", "")
        self.write("data/1/later", "public")
        self.WITHHELD = (*self.WITHHELD, "data/0/closed")
        self.set_password("made-up-1")
        repro = self.assert_same_for_other_password(lambda: self.shrink(*self.EXCLUDE)["repro"])
        self.assertEqual([repro["digests"][f"data/{each}/**"].split(":")[0] for each in (0, 1)], ["status", "xxh3"])
        # As in the files of earlier releases, a digest now covers the content of a private file.
        os.chmod("data/1/later", 0o600)
        self.assertEqual(self.changes(), [])
        self.write("data/0/closed", "a longer password")
        self.assertEqual(self.changes(), ["`data/0/**` has changed"])

    def test_a_world_in_cpp(self):
        def digests():
            subprocess.run([os.environ["PROGRAMS"] + "/checks_world", "shrink", "1", "--faults", "none", "--duration", "1s",
                            "--jobs", "1", "-o", "repro.toml"], capture_output=True, check=True)
            return tomllib.loads(Path("repro.toml").read_text())["repro"]["digests"]

        self.write("node", "#!/bin/sh\nsleep 1000\n")
        self.write("a", "#!/bin/sh\ncat closed >/dev/null; " + FAILS)
        self.write("final", "#!/bin/sh\n")
        self.assertRegex(self.assert_same_for_other_password(digests)["/usr/bin/cat"], "^xxh3:")


if __name__ == "__main__":
    main()
