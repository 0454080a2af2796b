"""bench/planted: the bugs still have their places in the sources, and the measurement counts only what it should."""

import sys
import tempfile
import unittest
from pathlib import Path

from scripts import ROOT, python

sys.path.insert(0, str(ROOT / "bench/planted"))
from planting import Bug, CannotPlant, planted, planted_sources, read_bugs  # noqa: E402

BUGS = read_bugs(ROOT / "bench/planted/store.toml")

# Takes the place of piccolo_planted. A campaign without a failure runs until it is interrupted.
PROGRAM = """#!{python} -S
import json, os, signal, sys
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT])
failing = {failing!r}
bug = os.environ["PLANTED_BUG"]
first, last = map(int, sys.argv[sys.argv.index("--seeds") + 1].split(".."))
seeds = [seed for seed in failing.get(bug, [1]) if first <= seed <= last]
while not seeds and last > first and signal.SIGINT not in signal.sigpending():
    pass
record = dict(record="failure", seed=seeds[0], invariant="lost write") if seeds else dict(record="summary", seeds=1)
with open(sys.argv[sys.argv.index("--jsonl") + 1], "w") as log:
    print(json.dumps(record), file=log)
"""


class Places(unittest.TestCase):
    def test_all_bugs_of_the_store_apply(self):
        text = "".join(planted_sources(ROOT / each / "src", BUGS)
                       for each in ("service/raft", "service/consensus", "nodes/store/server"))
        self.assertEqual((len(BUGS), text.count("planted_bug == ")), (80, 80))

    def test_all_bugs_of_the_replication_library_apply(self):
        bugs = read_bugs(ROOT / "bench/planted/replication.toml")
        self.assertEqual(planted_sources(ROOT / "service/replication/src", bugs).count("planted_bug == "), 30)

    def test_all_bugs_of_the_consensus_core_apply(self):
        bugs = read_bugs(ROOT / "tests/raft/planted.toml")
        self.assertEqual(planted_sources(ROOT / "service/raft/src", bugs).count("planted_bug == "), len(bugs))

    def test_the_correct_code_stays_as_the_default(self):
        bugs = [Bug("one", "a.cpp", "a < b", "true"), Bug("two", "a.cpp", "sync();", "", after="void g(")]
        self.assertEqual(planted("f(a\n<b); sync();\nvoid g() { sync(); }", "a.cpp", bugs),
                         "f((planted_bug == 0 ? (true) : (a\n<b))); sync();\n"
                         "void g() { { if (planted_bug == 1) {  } else { sync(); } } }")

    def test_a_place_that_is_gone_or_ambiguous_is_an_error(self):
        text = "void f() {\n  g(a < b);\n}\nvoid h() {\n  g(c);\n}\n"
        for bugs in ([Bug("x", "a.cpp", "a > b", "")], [Bug("x", "a.cpp", "g(", "")], [Bug("x", "a.cpp", "g(c);", "", "void f(")],
                     [Bug("y", "a.cpp", "a < b", ""), Bug("x", "a.cpp", "g(a < b);", "")]):
            self.assertRaisesRegex(CannotPlant, "^x: ", planted, text, "a.cpp", bugs)
        self.assertRaisesRegex(CannotPlant, "^x: ", planted_sources, ROOT / "service/raft/src",
                               [Bug("x", "gone.cpp", "a", "b")])


class Measurement(unittest.TestCase):
    def measure(self, failing, *words, program=PROGRAM):
        """`failing`: the seeds that fail with a bug, or with none (""). With any other bug, seed 1 fails."""
        with tempfile.TemporaryDirectory() as directory:
            path = Path(directory) / "piccolo_planted"
            path.write_text(program.format(python=sys.executable, failing=failing))
            path.chmod(0o755)
            return python("bench/planted/measure", path, *words)

    def test_a_missed_bug_fails(self):
        done = self.measure({"vote-not-saved": []}, "vote-not-saved", "--seconds", "0.3")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stdout, r"vote-not-saved +missed .*\n\nfound 0 of 1 ")

    def test_a_failure_without_the_bug_does_not_count(self):
        done = self.measure({"": [3], "vote-not-saved": [3, 8]}, "vote-not-saved")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stdout, r"vote-not-saved +found +[0-9.]+ +8  lost write\n\nfound 1 of 1 ")

    def test_a_false_alarm_of_the_control_fails(self):
        done = self.measure({"": [5]})
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stdout, r"control, without a bug +FAILED +[0-9.]+ +5  lost write\n\nfound 80 of 80 ")

    def test_a_campaign_that_does_not_run_is_no_miss(self):
        done = self.measure({}, "vote-not-saved", program="#!/bin/sh\necho no such world >&2; exit 2")
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, "ended early without a failure:\nno such world")

    def test_an_unknown_name_lists_the_bugs(self):
        done = self.measure({}, "vote-not-safed")
        self.assertEqual(done.returncode, 2)
        self.assertIn(" vote-not-saved ", done.stderr)


if __name__ == "__main__":
    unittest.main()
