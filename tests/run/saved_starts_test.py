"""Interpreters continue from saved starts, and a run stays a function of its seed and its inputs."""

import json
import os
import re
import subprocess
import zipfile
from pathlib import Path

from support import main, piccolo
from workspace import RunTest

SAVED = "continues from a saved start"
KILLS = ["--fault", "500ms kill a, restart in 100ms", "--fault", "1s power off a, back in 100ms"]
IMPORTS = "for each in range(60): __import__(f'modules.m{each}')\n"


class StartTest(RunTest):
    def project(self, before="", after="", run="python3 -uBS app.py", top='starts = "saved"\n', more=""):
        """The code `before` is part of the saved start, and that `after` is not."""
        for each in range(60):
            self.write(f"modules/m{each}.py", f"value = {each}\n")
        self.write("app.py", f"import os, sys, time\n{before}\n{IMPORTS}print('loaded')\n{after}\ntime.sleep(1000)\n")
        self.write("piccolo.toml", f"duration = \"2s\"\n{top}[node.a]\nrun = '''{run} '''\n{more}")

    def replay(self, seed, *more, starts):
        output = self.expect(0, ["replay", str(seed), *more])
        self.assertEqual(output.count(SAVED), starts, output)
        return output

    def printed(self, output, word):
        return re.findall(rf"^ +[\d.]+ +a\d? +{word} (.*)$", output, re.M)

    def totals(self, seeds, *more, **options):
        done = piccolo("--seeds", seeds, "--jobs", "1", "--shard", "none", "--check", "none", "--json", *more, **options)
        self.assertEqual(done.code, 0, done.out + done.err)
        return json.loads(done.out)


class SameRuns(StartTest):
    def assert_same_with_empty_cache(self, *more):
        """A fingerprint is a sum over the trace hashes."""
        together = self.totals("1..6", *more)
        self.assertGreaterEqual(together["counters"]["saved starts"], 6)
        alone = sum(int(self.totals(f"{seed}..{seed}", *more)["fingerprint"], 16) for seed in range(1, 7))
        self.assertEqual(alone % 2**64, int(together["fingerprint"], 16))
        uncached = self.totals("1..6", *more, env={**os.environ, "PICCOLO_CACHES": "off"})
        self.assertEqual(uncached["fingerprint"], together["fingerprint"])

    def test_a_run_does_not_depend_on_earlier_ones(self):
        self.project("import random; r, w = os.pipe(); began = time.time(), time.monotonic(), os.getpid()",
                     "print(began, random.random(), os.urandom(4), os.fstat(r).st_ino, os.fstat(os.pipe()[0]).st_ino)")
        self.assert_same_with_empty_cache()

    def test_a_rehearsal_does_not_count_as_the_effect_of_a_fault(self):
        self.project("os.pipe(); time.time()", run="sleep 1; exec python3 -uBS app.py")
        step = ["--fault", "100ms step the wall clock of a by 5s"]
        cached = self.totals("2..4", *step)
        self.assertEqual(cached["counters"]["saved starts"], 3)
        self.assertEqual(cached["faults"], self.totals("2..4", *step, env={**os.environ, "PICCOLO_CACHES": "off"})["faults"])

    def test_a_start_is_not_used_after_a_result_has_changed(self):
        self.project("has_flag = os.path.exists('/tmp/flag')",
                     "assert has_flag == os.path.exists('/tmp/flag'); print(has_flag)",
                     run="[ $((PICCOLO_SEED % 2)) = 0 ] || : > /tmp/flag; exec python3 -uBS app.py")
        self.assert_same_with_empty_cache("--faults", "none")

    def test_nor_if_a_change_would_move_its_cut(self):
        self.write("late.py", "")
        self.project("", run="[ $((PICCOLO_SEED % 2)) = 0 ] || : > /tmp/flag; exec python3 -uBS app.py")
        self.write("app.py", f"import os, time\n{IMPORTS}key = os.urandom(4)\n"
                             "if os.path.exists('/tmp/flag'): open('late.py').close()\nprint(key); time.sleep(1000)\n")
        self.assert_same_with_empty_cache("--faults", "none")

    def test_a_rehearsal_leaves_no_trace_in_the_kernel(self):
        for code in ("seen = open('/proc/sys/kernel/random/uuid').read()",
                     "seen = os.stat('/tmp/d').st_atime_ns; os.listdir('/tmp/d')"):
            with self.subTest(code):
                self.project(code, "print(seen)", run="mkdir /tmp/d; sleep 0.5; exec python3 -uBS app.py")
                self.expect(0, ["--seeds", "63..66", "--jobs", "1", "--shard", "none", "--check", "all", "--faults", "none"])


class WhatProgramsSee(StartTest):
    def test_no_two_processes_share_random_numbers_or_ids(self):
        self.project("key = os.urandom(8).hex(); pid = os.getpid(); now = time.time_ns()",
                     "assert pid == os.getpid(); print('key', key); print('hash', hash('a')); print('now', now)",
                     more="count = 2\n")
        output = self.replay(2, *(each.replace(" a,", " a1,") for each in KILLS), starts=4)
        for word in ("key", "hash"):
            self.assertEqual(len(set(self.printed(output, word))), 4, output)
        times = [int(each) for each in re.findall(r" a1 +now (\d+)", output)]
        self.assertEqual(times, sorted(set(times)))

    def test_only_seeds_of_one_epoch_share_them(self):
        self.project("early = os.urandom(8).hex()", "print('early', early); print('late', os.urandom(8).hex())")
        outputs = [self.replay(seed, "--faults", "none", starts=1) for seed in (2, 64, 65)]
        first, same, other = (self.printed(each, "early") for each in outputs)
        self.assertEqual(first, same)
        self.assertNotEqual(first, other)
        self.assertEqual(len({self.printed(each, "late")[0] for each in outputs}), 3)

    def test_a_deadline_for_the_first_request_counts_from_the_true_time(self):
        self.project(run="python3 -uBS app.py $(date +%s%N)")
        self.write("app.py", f"import sys, time\n{IMPORTS}now = time.time_ns()\nimport encodings.idna\n"
                             "for _ in range(40): open('piccolo.toml').close()\n"
                             "print('true', int(sys.argv[1]) <= now <= time.time_ns() < now + 10**8); time.sleep(1000)\n")
        self.assertEqual(self.printed(self.replay(2, *KILLS, starts=3), "true"), ["True"] * 3)

    def test_clocks_do_not_go_back(self):
        self.project("for _ in range(2000): early = time.time(), time.monotonic()",
                     "print('later', early[0] <= time.time() and early[1] <= time.monotonic())")
        self.assertEqual(self.printed(self.replay(2, *KILLS, starts=3), "later"), ["True"] * 3)

    def test_threads_descriptors_and_handlers_are_restored(self):
        self.project("import _thread, select, signal\n"
                     "r, w = os.pipe(); os.write(w, b'ab'); os.read(r, 1); poll = select.epoll(); poll.register(r)\n"
                     "half = os.open('modules/m7.py', os.O_RDONLY); os.read(half, 8); os.chdir('modules'); os.umask(0o27)\n"
                     "signal.signal(signal.SIGUSR1, lambda *_: print('got signal'))\n"
                     "lock, began = _thread.allocate_lock(), _thread.allocate_lock(); lock.acquire(); began.acquire()\n"
                     "def wait(): began.release(); lock.acquire(); print('got lock', _thread.get_native_id() - os.getpid())\n"
                     "_thread.start_new_thread(wait, ()); began.acquire()",
                     "print('got', len(poll.poll(0)), os.read(r, 9), os.read(half, 9), os.path.exists('m7.py'), os.umask(0))\n"
                     "os.kill(os.getpid(), signal.SIGUSR1); lock.release()")
        self.assertEqual(self.printed(self.replay(2, *KILLS, starts=3), "got"),
                         ["1 b'b' b'7\\n' True 23", "signal", "lock 1"] * 3)

    def test_a_signal_only_comes_in_the_run(self):
        self.project()
        self.write("app.py", f"import os, signal, time\nsignal.signal(signal.SIGPIPE, lambda *_: print('got signal'))\n{IMPORTS}"
                             "r, w = os.pipe(); os.close(r)\ntry: os.write(w, b'x')\n"
                             "except OSError: time.sleep(0)\ntime.sleep(1000)\n")
        self.assertEqual(self.printed(self.replay(2, "--faults", "none", starts=1), "got"), ["signal"])

    def test_a_file_that_the_run_has_written_ends_the_start(self):
        self.project("last = open('state').read() if os.path.exists('state') else 'none'",
                     "print('last', last); open('state', 'w').write('some')")
        self.assertEqual(self.printed(self.replay(2, *KILLS[:2], starts=1), "last"), ["none", "some"])


class TheSeed(StartTest):
    def test_later_code_and_children_get_their_own(self):
        self.write("late.py", "import os; print('seed', os.environ['PICCOLO_SEED'], repr(copy['PICCOLO_SEED']))\n"
                              "os.system('echo seed $PICCOLO_SEED')\n")
        self.project("copy = dict(os.environ)", "exec(open('late.py').read())")
        for seed in (2, 37, 2**63):
            self.assertEqual(self.printed(self.replay(seed, "--faults", "none", starts=1), "seed"),
                             [f"{seed} '{seed}'", str(seed)])

    def test_a_start_that_may_use_it_is_cold(self):
        with zipfile.ZipFile("code.zip", "w", zipfile.ZIP_DEFLATED) as archive:
            archive.writestr("zipped.py", "import os; seed = int(os.environ['PICCOLO_SEED']) % 1000" + " " * 500)
        self.write("native.c", '#include <stdlib.h>\n'
                               'int seed(void) { return strtoull(getenv("PICCOLO_SEED"), 0, 10) % 1000; }\n')
        subprocess.run(["gcc", "-shared", "-fPIC", "native.c", "-o", "native.so"], check=True)
        for code in ("seed = int(os.environ['PICCOLO_SEED']) % 1000",
                     "seed, = (int(value) for name, value in os.environ.items() if name.endswith('_SEED'))",
                     "sys.path.append('code.zip'); from zipped import seed",
                     "import ctypes; seed = ctypes.CDLL('./native.so').seed()",
                     "text = ' '.join(os.environ.values()).encode('utf-16'); seed = 2",
                     "text = ' '.join(os.environ.values()); seed = 2"):
            with self.subTest(code):
                self.project(code, "print('seed', seed)")
                self.assertEqual(self.printed(self.replay(2, "--faults", "none", starts=0), "seed"), ["2"])


class Choices(StartTest):
    def test_one_seed_in_eight_is_cold_and_all_without_random_faults(self):
        self.project(top="")
        cold = [seed for seed in range(1, 17) if SAVED not in self.expect(0, ["replay", str(seed), "--faults", "delay"])]
        self.assertEqual(cold, [1, 10])
        self.replay(2, "--faults", "none", starts=0)
        self.replay(2, *KILLS, starts=0)
        self.project(top='starts = "cold"\n')
        self.replay(2, "--faults", "delay", starts=0)

    def shrink(self, check):
        self.project("early = time.time()",
                     f"assert not (os.path.exists('seen') and {check}), 'bug'\nopen('seen', 'w').close()", top="",
                     more='never_prints = "bug"\n')
        found = self.expect(1, ["--seeds", "2..9", "--shard", "none"], "it has used saved starts; `shrink` tries without them")
        seed = re.search(r"seed (\d+) failed", found)[1]
        output = self.expect(0, ["shrink", seed, "--out", "out"])
        repro, = Path("out").glob("*/repro.toml")
        self.expect(1, ["replay", str(repro)], "failed `never_prints`")
        return output, repro.read_text()

    def test_shrink_prefers_cold_starts(self):
        output, repro = self.shrink("True")
        self.assertNotIn("saved starts", output)
        self.assertNotIn("starts =", repro)

    def test_and_says_if_a_failure_needs_saved_ones(self):
        output, repro = self.shrink("early < time.time() - 0.05")
        self.assertIn("it has only failed with saved starts", output)
        self.assertIn('starts = "saved"', repro)


if __name__ == "__main__":
    main()
