"""bench/compare: what it counts, what it saves, and when it fails. Scripts take the place of piccolo-run."""

import json
import sys
import tempfile
import unittest
from pathlib import Path

from scripts import ROOT, python

sys.path.insert(0, str(ROOT / "bench/compare"))
from workloads import WORKLOADS  # noqa: E402

INIT = '[node.db]\nrun = "redis-server --protected-mode no --appendonly yes"\n'
PROGRAM = """#!{python} -S
import json, os, signal, sys, time
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
words, failures = sys.argv[1:], {failures!r}
cached = os.environ["XDG_CACHE_HOME"] + "/cached" if words[0] != "init" else os.devnull
with open(sys.argv[0] + ".calls", "a") as calls:
    print(words[0], "warm" if os.path.isfile(cached) else "empty", file=calls)
open(cached, "w").close()

def after(flag):
    return words[words.index(flag) + 1]

def write(name, text):
    with open(name, "w") as file:
        file.write(text)

if words[0] == "init":
    write("piccolo.toml", {init!r})
elif words[0] == "shrink":
    write(after("-o"), f'[faults]\\nlist = ["a", "b"]\\n[repro]\\nseed = {{words[1]}}\\ninvariant = "writes"\\n')
elif "--as-test" in words:
    sys.exit({as_test} if "appendfsync always" in open(after("-f")).read() else 1)
elif words[0] == "replay":
    print("failed `{replayed}`")
    sys.exit({replay})
else:
    first, last = map(int, after("--seeds").split(".."))
    while "--keep-going" in words and signal.SIGINT not in signal.sigpending():
        pass
    records = [dict(record="failure", seed=seed, invariant=name, detail="") for seed, name in failures.items()
               if first <= seed <= last]
    records.append(dict(record="summary", seeds=9, depth=dict(progress_during={operations}), faults=dict(crash=dict(injected=5))))
    write(after("--jsonl"), "".join(json.dumps(each) + "\\n" for each in records))
    if os.fork() == 0:  # an orphan
        while time.process_time() < {orphan_seconds}:
            pass
    os._exit({campaign})
"""
DEFAULTS = {"failures": {2: "db keeps running", 4: "writes"}, "as_test": 0, "replay": 1, "replayed": "writes", "operations": 7,
            "orphan_seconds": 0, "campaign": 1}


def write_script(path, text):
    path.parent.mkdir(exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


class Compare(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        write_script(self.top / "tools/dpkg-query", "#!/bin/sh\nprintf installed\n")
        self.write("old")
        self.write("new")

    def write(self, side, **changes):
        write_script(self.top / side / "piccolo-run", PROGRAM.format(python=sys.executable, init=INIT, **DEFAULTS | changes))

    def calls(self, side):
        return [line for line in (self.top / side / "piccolo-run.calls").read_text().splitlines() if not line.startswith("init")]

    def expect(self, code, rows, *words, workload="redis"):
        done = python("bench/compare/measure", self.top / "old", workload, "--candidate", self.top / "new", "--only", rows,
                      "--directory", self.top / "work", "--json", self.top / "saved.json", *words,
                      env={"PATH": f"{self.top}/tools:/usr/bin:/bin"})
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertNotIn("Traceback", done.stderr)
        return done.stdout + done.stderr

    def test_only_a_shrink_starts_with_a_warm_cache(self):
        self.expect(0, "first,shrink,as-test")
        self.assertEqual(self.calls("new"), ["--seeds empty", "--seeds empty", "shrink warm", "replay empty", "replay empty"])

    def test_the_cpu_time_of_orphans_counts(self):
        self.write("old", orphan_seconds=0.5)
        self.expect(0, "first")
        self.assertGreaterEqual(json.loads((self.top / "saved.json").read_text())["results"]["redis first"]["cpu"], 0.5)

    def test_each_side_shrinks_a_seed_that_fails_the_invariant_there(self):
        self.write("new", failures={1: "writes", 4: "db keeps running", 6: "writes"})
        output = self.expect(0, "shrink")
        self.assertIn("baseline: seed 4 `writes`, faults left: 2", output)
        self.assertIn("candidate: seed 6 `writes`, faults left: 2", output)
        self.write("new", failures={})
        self.assertIn("the candidate has no failure to shrink", self.expect(2, "shrink"))

    def test_a_campaign_gains_nothing_by_doing_less(self):
        self.write("new", operations=0)
        self.assertRegex(self.expect(0, "campaign", "--seconds", "1"), r"(?m)^redis +campaign +0\.00$")

    def test_a_repro_file_must_fail_again(self):
        for changes in ({"replay": 0}, {"replayed": "another"}):
            self.write("new", **changes)
            self.assertIn("candidate: FAILED: the repro file does not fail again", self.expect(1, "shrink"))

    def test_a_fixed_service_must_pass(self):
        for code in (1, 6):
            self.write("new", as_test=code)
            self.assertIn(f"candidate: FAILED: the fixed service gets exit code {code}", self.expect(1, "as-test"))

    def test_an_error_is_not_measured(self):
        self.write("new", campaign=2)
        self.assertIn("ended with exit code 2", self.expect(2, "first"))

    def test_saved_results_spare_the_baseline(self):
        self.expect(0, "first,as-test", "--baseline-only")
        self.assertFalse((self.top / "new/piccolo-run.calls").exists())
        before = self.calls("old")
        self.expect(0, "first,shrink,as-test")
        self.assertEqual(self.calls("old"), before)

    def test_saved_results_of_another_origin_are_refused(self):
        self.expect(0, "first")
        self.assertIn(f"--directory {self.top}/work", self.expect(2, "first", "--directory", self.top / "other"))
        self.write("old", operations=1)
        self.assertIn("another baseline", self.expect(2, "first"))
        (self.top / "saved.json").write_text("[]")
        self.assertIn("not a file of this benchmark", self.expect(2, "first"))

    def test_a_directory_is_a_workload(self):
        write_script(self.top / "mine/piccolo.toml", INIT)
        self.assertIn("baseline: seed 2 ", self.expect(0, "shrink", workload=self.top / "mine"))

    def test_it_replaces_no_file_of_the_user(self):
        (self.top / "work").mkdir()
        write_script(self.top / "work/redis/mine", "")
        self.assertIn("has other files", self.expect(2, "first"))
        self.assertTrue((self.top / "work/redis/mine").exists())

    def test_invalid_words(self):
        self.assertIn("not one of redis, etcd", self.expect(2, "first", workload="reddis"))
        self.assertIn("`frist` is not one of first", self.expect(2, "frist"))
        self.assertIn("has the row shop", self.expect(2, "shop"))
        self.assertIn("not a positive integer", self.expect(2, "campaign", "--seconds", "0"))
        self.assertIn("with the program piccolo-run", self.expect(2, "first", "--candidate", self.top))

    def test_the_fixes_apply_to_the_cases(self):
        for name in ("pay", "jobs"):
            self.assertIn(WORKLOADS[name].fix.old, (ROOT / "bench/blind/cases" / name / "piccolo.toml").read_text())


if __name__ == "__main__":
    unittest.main()
