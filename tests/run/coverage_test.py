"""Builds with `--coverage` get their counters from runs."""

import os
import random
import re
import shutil
import subprocess
from pathlib import Path

from support import main, piccolo
from workspace import CALM, GCC, GCOV, RunTest, needs_plain_build

SOURCE = Path(__file__).resolve().with_name("covered.c")
READERS = {GCC: [GCOV], "clang-22": ["llvm-cov-22", "gcov"]}
WARNING = "warning: code coverage is incomplete: "


def run(*words, **more):
    done = subprocess.run(words, check=False, capture_output=True, text=True, **more)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def node(script):
    return ["--node", f"a={script}; exec sleep 1000"]


def damaged(data, draws, first=0, end=None):
    """Overwrites a few bytes of a range, with values that often make a length or a pointer extreme."""
    copy = bytearray(data)
    for _ in range(draws.randint(1, 4)):
        copy[draws.randrange(first, end or len(data))] = draws.choice([0, 0x7F, 0x80, 0xFF, draws.randrange(256)])
    return bytes(copy)


class Coverage(RunTest):
    compiler = GCC

    def build(self, compiler=GCC, *flags):
        self.compiler = compiler
        run(compiler, "--coverage", *flags, "-c", SOURCE, "-o", "p.o")
        run(compiler, "--coverage", *flags, "-pthread", "p.o", "-o", "p")

    def count(self, mark="STEP", of="p.o"):
        found = re.search(rf"^ *(\S+?)\*?:.* {mark}\b", run(*READERS[self.compiler], "-t", of), re.MULTILINE)
        return 0 if found[1] == "#####" else int(found[1])

    def replay(self, script, **more):
        return self.expect(0, ["replay", "1", *CALM, *node(script)], **more)

    def test_each_execution_counts_once_however_a_process_ends(self):
        steps = {"./p exit": 3, "./p exit; ./p exit; ./p exit": 9, "./p kill": 3, "./p _exit": 3, "./p wait & :": 3,
                 "./p fork": 8, "./p daemon": 8, "./p exec": 6, "./p exit; ./p failed-exec": 11, "./p spin": 5}
        for build in ([GCC, "-O0"], [GCC, "-O2", "-s", "-no-pie", "-fprofile-update=atomic"], ["clang-22", "-O0"],
                      ["clang-22", "-O2", "-s"]):
            self.build(*build)
            for script, expected in steps.items():
                with self.subTest(build=build, script=script):
                    Path("p.gcda").unlink(missing_ok=True)
                    self.assertNotIn(WARNING, self.replay(script))
                    self.assertEqual(self.count(), expected)

    def test_a_library_counts_whether_or_not_it_is_unloaded(self):
        self.build()
        run(GCC, "--coverage", "-DLIBRARY", "-fPIC", "-c", SOURCE, "-o", "library.o")
        run(GCC, "--coverage", "-shared", "library.o", "-o", "library.so")
        self.replay("./p dlopen")
        self.assertEqual(self.count("WORK", "library.o"), 2)

    def test_counts_add_up_with_those_of_real_processes_and_change_no_run(self):
        script = "./p exit; ./p kill; ls; cksum p.gcda"
        for compiler in READERS:
            with self.subTest(compiler=compiler):
                self.build(compiler)
                Path("p.gcda").unlink(missing_ok=True)
                first = self.replay(script)
                run("./p", "exit")
                self.assertEqual(self.replay(script), first)
                self.assertEqual(self.count(), 15)
                without = self.replay(script, env=os.environ | {"GCOV_PREFIX": "/dev/null"})
                self.assertEqual(re.sub(f"{WARNING}.*\n", "", without), first)

    def test_the_file_of_an_earlier_compilation_is_replaced(self):
        self.build(GCC, "-O0")
        self.replay("./p fork")
        old = Path("p.gcda").read_bytes()
        self.build(GCC, "-O2")
        Path("p.gcda").write_bytes(old)
        self.replay("./p kill")
        self.assertEqual(self.count(), 3)

    def test_an_older_program_leaves_the_counts_of_the_new_one(self):
        self.build(GCC, "-O0")
        shutil.copy("p", "old")
        self.build(GCC, "-O2")
        self.assertIn("belongs to a newer build", self.replay("./p kill; ./old kill"))
        self.assertEqual(self.count(), 3)

    def test_files_stay_below_the_prefix_and_links_are_not_followed(self):
        self.build(GCC, "-fprofile-dir=/../outside")
        self.replay("./p kill", env=os.environ | {"GCOV_PREFIX": str(Path("prefix").resolve())})
        self.assertEqual([each.parts[0] for each in Path().rglob("*.gcda")], ["prefix"])
        self.build()
        Path("p.gcda").symlink_to("victim")
        self.assertIn(WARNING, self.replay("./p kill"))
        self.assertFalse(Path("victim").exists())

    def test_what_is_lost_gets_one_warning(self):
        campaign = ["--seeds", "1..4", "--jobs", "2", "--shard", "none", *CALM, *node("./p kill")]
        self.build()
        Path("p.gcda").mkdir()
        self.assertEqual(self.expect(0, campaign, "p.gcda` (Is a directory); set GCOV_PREFIX").count(WARNING), 1)
        Path("p.gcda").rmdir()
        self.write("p.gcda", "notes")
        self.expect(0, campaign, "p.gcda` is not a gcov file")
        self.assertEqual(Path("p.gcda").read_text(), "notes")
        self.assertIn("was written during the simulation", self.replay("cp p q; ./q exit"))
        self.build(GCC, "-fprofile-generate")
        self.assertIn("has counters of an unknown kind", self.replay("./p kill"))
        run("clang-22", "-fprofile-instr-generate", SOURCE, "-o", "p")
        self.assertIn("was built with -fprofile-instr-generate", self.replay("./p kill"))

    def test_a_damaged_file_of_counts_never_fails_a_run(self):
        for compiler in READERS:
            self.build(compiler)
            run("./p", "exit")
            whole = Path("p.gcda").read_bytes()
            for seed in range(15):
                with self.subTest(compiler=compiler, seed=seed):
                    draws = random.Random(seed)
                    before = damaged(whole, draws) if seed % 3 else whole[:draws.randrange(1, len(whole))]
                    Path("p.gcda").write_bytes(before)
                    has_warned = WARNING in self.replay("./p kill")
                    self.assertEqual(Path("p.gcda").read_bytes() == before, has_warned)
            Path("p.gcda").unlink()

    def test_damaged_counter_tables_never_end_the_simulator(self):
        self.build()
        whole = Path("p").read_bytes()
        found = re.search(r"\] \.data +\S+ +\S+ (\S+) (\S+)", run("readelf", "-SW", "p"))
        offset, size = (int(each, 16) for each in found.groups())
        for seed in range(20):
            with self.subTest(seed=seed):
                Path("p").write_bytes(damaged(whole, random.Random(seed), offset, offset + size))
                # The damage can also hit the program's own data.
                self.assertRegex(piccolo("replay", "1", *CALM, *node("./p kill")).out, "seed 1 passed|`p` crashed with")

    @needs_plain_build
    def test_all_workers_of_a_world_count_its_functions_and_coroutines(self):
        self.compiler = GCC if os.environ["WORLD_COMPILER"] == "GNU" else "clang-22"
        built = Path(os.environ["WORLD_OBJECT"])
        shutil.copy(built.with_suffix(".gcno"), ".")
        run(Path(os.environ["PROGRAMS"], "coverage_world"), "sim", "--seeds", "1..6", "--jobs", "2", "--shard", "none",
            "--check", "none", *CALM, env=os.environ | {"GCOV_PREFIX": os.getcwd(), "GCOV_PREFIX_STRIP": "99"})
        self.assertEqual([self.count(mark, built.name) for mark in ("FUNCTION", "COROUTINE", "MAIN")], [6, 6, 1])


if __name__ == "__main__":
    main()
