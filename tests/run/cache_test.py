"""The cache directory saves work for later commands, and no run can tell."""

import os
import re
import resource
import subprocess
import tempfile
from pathlib import Path

import support
from support import main, piccolo
from workspace import CALM, RunTest, needs_plain_build

# Seeds 1 and 2 preempt at atomic instructions and at memory accesses.
THREADS = "seq 3000 | xz -T2 -0 --block-size=4096 | cksum"
GIB = 1 << 30


class CacheTest(RunTest):
    def setUp(self):
        super().setUp()
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.cache = self.top / "piccolo/computed"
        self.env = os.environ | {"XDG_CACHE_HOME": str(self.top)}
        self.write("input", "first\n")
        self.describe("cat input > f; od -An -N8 -tx8 /dev/urandom >> f")

    def describe(self, init, run="echo has $(cat f)", keys=""):
        self.write("piccolo.toml", f"[node.a]\ninit = '''{init}'''\nrun = '''{run}; exec sleep 1000'''\n{keys}")

    def replay(self, seed="1", code=0, env=None, **more):
        """The whole output, with the trace hash."""
        return self.expect(code, ["replay", seed, *CALM], "trace hash: ", env=self.env | (env or {}), **more)

    def without_caches(self, seed="1"):
        return self.replay(seed, env={"PICCOLO_CACHES": "off"})

    def entries(self):
        """An entry that is written again gets another inode."""
        return {each.name: each.stat().st_ino for each in self.cache.iterdir()}


class Reuse(CacheTest):
    def test_a_second_command_writes_nothing_and_uses_each_entry(self):
        self.describe("cat input > f", keys=f"[client.c]\nrun = '{THREADS}; sleep 1'")
        words = ["--faults", "preempt", "--duration", "2s"]

        def hashes(**variables):
            return [self.hash_of(self.expect(0, ["replay", seed, *words], env=self.env | variables)) for seed in "12"]

        expected = hashes(PICCOLO_CACHES="off")
        self.assertFalse(self.cache.exists())
        self.assertEqual(hashes(), expected)
        first = self.entries()
        self.assertGreater(len(first), 5)
        for each in self.cache.iterdir():
            os.utime(each, (1, 1))
        self.assertEqual((hashes(), self.entries()), (expected, first))
        self.assertNotIn(1, [each.stat().st_mtime for each in self.cache.iterdir()])

    @needs_plain_build
    def test_init_does_not_run_again(self):
        """With so few descriptors, the simulator cannot run these commands."""
        self.describe("cat input > f; tail -qf many/* & sleep 1; kill $!")
        for number in range(300):
            self.write(f"many/{number}", "")

        def few_descriptors():
            resource.setrlimit(resource.RLIMIT_NOFILE, (100, 100))

        done = piccolo("replay", "1", *CALM, env=self.env, preexec_fn=few_descriptors)
        self.assertIn("run out of descriptors", done.out + done.err)
        expected = self.without_caches()
        self.assertEqual(self.replay(), expected)  # so that failure was not kept
        self.assertEqual(self.replay(preexec_fn=few_descriptors), expected)

    def test_each_kind_of_changed_input_is_noticed(self):
        self.describe("(cat input extra; ls d; stat -c %a.%h mode .; readlink link; echo $X) > f 2>&1")
        self.write("d/a", "")
        self.write("mode", "")
        os.symlink("a", "link")
        old = os.stat("input")

        def same_size_and_time():
            self.write("input", "other\n")
            os.utime("input", ns=(old.st_atime_ns, old.st_mtime_ns))

        def add_variable():
            self.write("piccolo.toml", Path("piccolo.toml").read_text() + "env = { X = 'x' }")

        seen = {self.replay()}
        for change in (same_size_and_time, lambda: self.write("extra", "x"), lambda: self.write("d/b", ""),
                       lambda: os.chmod("mode", 0o600), lambda: os.mkdir("e"), add_variable,
                       lambda: (os.remove("link"), os.symlink("b", "link")), lambda: os.remove("extra")):
            change()
            now = self.replay()
            self.assertEqual(now, self.without_caches())
            self.assertNotIn(now, seen)
            seen.add(now)

    def test_another_build_has_other_entries(self):
        self.replay()
        first = self.entries()
        program = Path(support.PICCOLO).read_bytes()
        build_id = re.search(rb"\x04\0\0\0[\x08\x10\x14]\0\0\0\x03\0\0\0GNU\0", program).end()
        other = self.top / "piccolo-run"
        other.write_bytes(program[:build_id] + bytes([program[build_id] ^ 1]) + program[build_id + 1:])
        other.chmod(0o755)
        subprocess.run([other, "replay", "1", *CALM], env=self.env, check=True, capture_output=True)
        self.assertEqual(len(self.entries()), 2 * len(first))

    def test_files_keep_their_holes_space_and_numbers(self):
        listing = "stat -c '%n %i %h %s %b %a %y' * | tr '\\n' ' '; cat * | cksum"
        self.write("emptied", "text")
        self.describe(f"""touch gone; rm gone; seq 5000 > cut; truncate -s 5000 cut; fallocate -l 1M reserved; : > emptied
            fallocate -n -o 1M -l 8K cut; head -c 9000 /dev/zero > zeros; seq 9000 > holed; fallocate -p -o 4K -l 8K holed
            : >> input; ln cut linked; touch last; {listing}""", f"{listing}; touch new; echo next $(stat -c %i last new)")
        for log in (self.replay(), self.replay()):
            by_init, by_node = (re.findall(rf"(?m)^ *\S+ +{name} +(cut .*)", log) for name in ("a-init", "a"))
            self.assertEqual((len(by_init), by_init), (1, by_node))
            last, new = re.search(r"next (\d+) (\d+)", log).groups()
            self.assertEqual(int(new), int(last) + 1)

    def test_a_simple_command_gets_each_seed_of_a_campaign(self):
        self.write("piccolo.toml", """[node.a]\ninit = 'touch f$PICCOLO_SEED'\nrun = 'sleep 1000'
            [client.c]\non = 'a'\nrun = 'test -e f$PICCOLO_SEED || echo @fail stale; sleep 1000'""")
        self.expect(0, ["--seeds", "1..3", "--jobs", "1", "--shard", "none", "--check", "none", *CALM], env=self.env)

    def test_repro_files_and_bundles_have_what_init_reads_and_no_more(self):
        self.write("script", "cat secret > f")
        self.write("secret", "old")
        self.describe("sh script", keys="[client.c]\nrun = 'sleep 1; echo @fail always'")
        self.replay(code=1)
        self.write("script", "cat input > f")
        hashes = set()
        for out in ("stale", "warm"):
            self.expect(1, ["--seed", "1", "--out", str(self.top / out), *CALM], env=self.env)
            for name in ("repro.toml", "bundle.txt"):
                text = (self.top / out / "seed-1-always" / name).read_text()
                self.assertRegex(text, r'(?m)(^input =|/input$)')
                self.assertNotIn("secret", text)
        os.chdir(self.top)
        for cache in (self.top, self.top / "empty"):
            env = self.env | {"XDG_CACHE_HOME": str(cache)}
            log = self.expect(1, ["replay", "warm/seed-1-always/bundle.tar.zst"], "has first", env=env)
            self.assertNotIn("warning", log)
            hashes.add(re.search(r"trace hash: (\w+)", log)[1])
        self.assertEqual(len(hashes), 1)

    def test_programs_do_not_see_the_cache(self):
        self.describe("ls -AR > f", "ls -AR; stat -c %h .; mkdir .cache && echo created")
        home = {"HOME": os.getcwd(), "XDG_CACHE_HOME": ""}
        expected = self.without_caches()
        self.assertIn("created", expected)
        self.assertEqual([self.replay(env=home), self.replay(env=home)], [expected] * 2)
        self.assertTrue(list(Path(".cache/piccolo/computed").iterdir()))


class Trouble(CacheTest):
    def test_damaged_entries_are_replaced(self):
        expected = self.replay()
        whole = {each: each.read_bytes() for each in self.cache.iterdir()}
        other = dict(zip(whole, [*list(whole.values())[1:], *whole.values()]))

        def flipped(data):
            return data[:-9] + bytes([data[-9] ^ 4]) + data[-8:]

        for damage in (lambda path: path.write_bytes(b""), lambda path: path.write_bytes(whole[path][:-1]),
                       lambda path: path.write_bytes(flipped(whole[path])), lambda path: path.write_bytes(other[path]),
                       lambda path: path.write_bytes(bytes(len(whole[path]))), os.mkfifo, os.mkdir,
                       lambda path: path.symlink_to(Path("input").absolute())):
            for each in whole:
                each.unlink()
                damage(each)
            self.assertEqual(self.replay(), expected)
            self.assertEqual({each: each.stat().st_size for each in self.cache.iterdir()},
                             {each: len(data) for each, data in whole.items()})
        self.assertEqual(Path("input").read_text(), "first\n")

    def test_a_cache_that_cannot_be_written(self):
        self.describe("seq 200000 > f", "cksum f")
        expected = self.without_caches()
        for variables in ({"XDG_CACHE_HOME": "/dev/null"}, {"XDG_CACHE_HOME": "/proc"}, {"XDG_CACHE_HOME": "", "HOME": ""},
                          {"XDG_CACHE_HOME": "", "HOME": str(self.top / "missing")}):
            self.assertEqual(self.replay(env=variables), expected)
        self.assertEqual(list(self.top.iterdir()), [])
        self.assertEqual(self.replay(preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 20, 1 << 20))), expected)
        self.assertLess(max(each.stat().st_size for each in self.cache.iterdir()), 1 << 20)
        self.cache.chmod(0o500)  # only root can still write
        self.assertEqual(self.replay(), expected)

    def test_commands_share_it(self):
        expected = self.without_caches()
        commands = [subprocess.Popen([support.PICCOLO, "replay", "1", *CALM], env=self.env, stdout=subprocess.PIPE, text=True)
                    for _ in range(6)]
        self.assertEqual([each.communicate()[0] for each in commands], [expected] * 6)
        self.assertEqual(list(self.cache.glob("*.part*")), [])

    def test_a_full_cache_drops_its_oldest_entries_and_keeps_images(self):
        expected = self.without_caches()
        image, foreign = self.top / "piccolo/images/1/packs" / ("0" * 64), self.cache / "notes"
        old = [self.cache / f"{number:016x}" for number in range(4)] + [self.cache / f"{4:016x}.part1"]
        for age, each in enumerate([*old, foreign, image]):
            self.write(each, "")
            os.truncate(each, GIB // 4)
            os.utime(each, (1000 - age, 1000 - age))
        self.assertEqual(self.replay(), expected)
        self.assertEqual([each.exists() for each in [*old, foreign, image]], [True, True, True, False, False, True, True])


class Command(CacheTest):
    def test_it_shows_and_clears_private_entries(self):
        image = self.top / "piccolo/images/1/packs/layer"
        self.replay(preexec_fn=lambda: os.umask(0))
        self.assertEqual({each.stat().st_mode & 0o077 for each in self.top.rglob("*")}, {0})
        self.write(image, "x")
        env = {name: value for name, value in self.env.items() if name != "PICCOLO_IMAGE_CACHE"}
        of_images = f"images:   1 MiB in {self.top}/piccolo/images\n"
        self.expect(0, ["cache"], f"computed: 1 MiB of at most 1024 MiB in {self.cache}\n", of_images, env=env)
        self.expect(0, ["cache", "--clear"], "computed: 0 MiB", of_images, env=env)
        self.assertEqual(self.entries(), {})
        self.expect(0, ["cache"], "computed: none, because HOME is not set", env={})


if __name__ == "__main__":
    main()
