"""`piccolo-run crash-test`: what it finds, what it passes, and what it says."""

import json
import os
import re
import shlex
import subprocess
from pathlib import Path

from support import main, piccolo
from workspace import BUSY_LIMIT, RunTest

LINES = ["--setup", "seq 2000 > f", "--check", 'test "$( (cat f || zcat f.gz) | wc -l)" = 2000']
PROMISE = ["--setup", "echo old > f", "--check", 'grep -q new f || { grep -q old f && ! grep -q done "$PICCOLO_OUTPUT"; }']
ROWS = """
import sqlite3, sys
db = sqlite3.connect("db", isolation_level=None)
if sys.argv[1] == "check":
    assert db.execute("pragma integrity_check").fetchall() == [("ok",)]
    assert db.execute("pragma user_version").fetchone()[0] > len(open(sys.argv[2]).readlines())
else:
    db.execute("pragma synchronous=" + sys.argv[1])
    db.execute("pragma user_version=" + sys.argv[2])
    print("committed")
"""
PYTHON = ["/usr/bin/python3", "-IS"]


def shell(script):
    return ["--", "sh", "-c", script]


class CrashTest(RunTest):
    def crash(self, code, words, *texts):
        return self.expect(code, ["crash-test", *words], *texts)

    def result_of(self, code, words):
        done = piccolo("crash-test", "--json", *words)
        self.assertEqual(done.code, code, done.err)
        return json.loads(done.out)

    def test_gzip_loses_the_file_unless_it_syncs(self):
        report = self.crash(1, [*LINES, "--", "gzip", "f"], "fails after a power loss", "f  removed", "| gzip: f.gz:",
                            "exhaustive")
        self.assertRegex(report, r"step (\d) \(unlink `f`\) can be on disk\s+before step 2 \(write `f.gz`.*\n"
                                 r"  Missing sync: fsync of `f.gz` after step 2 and before step \1\.")
        self.crash(0, [*LINES, "--", "gzip", "--synchronous", "f"], "passed: ", "exhaustive")

    def test_errors_show_what_a_program_ignores(self):
        lines = ["--errors", "--setup", "seq 3000 > f", "--check", 'test "$(wc -l < f)" = 3000']
        self.crash(0, [*lines, *shell("sort f > new && sync new && mv new f")], "also passes after each of 9 injected errors")
        self.crash(0, [*lines[1:], *shell("sort f > new; sync new; mv new f")])
        self.crash(1, [*lines, *shell("sort f > new; sync new; mv new f")], "a write that failed with EIO after step 1")
        self.crash(1, [*lines, *shell("sort f > new && { sync new; mv new f; }")], "a sync that failed", "then the power failed")
        script = 'open F, ">new" or die; defined syswrite F, "1234567\\n" x 3000 or die; F->sync or die; rename "new", "f"'
        failure = self.result_of(1, [*lines, "--", "perl", "-MIO::Handle", "-e", script])["failures"][0]
        self.assertEqual(failure["error"], "a short write to a full disk in step 2")
        self.crash(1, shlex.split(failure["repeat"])[2:], "12288 bytes")
        for error in ("2", "2:write.1", "0:sync", "2:fill", "9:write"):
            self.crash(2, [*lines, "--state", "1", "--error", error, *shell("sort f > new")], "report")

    def test_sed_renames_too_early(self):
        report = self.crash(1, [*LINES, "--", "sed", "-i", "s/[0-9]/x/", "f"], "exhaustive")
        self.assertRegex(report, r"(?s)\(rename `(sed\w+)` to `f`\) can be on disk.*Missing sync: fsync of `\1`")

    def test_no_sync_helps_sort(self):
        report = self.crash(1, [*LINES, "--", "sort", "-o", "f", "f"], "fails after a kill after step 1 (truncate `f` to 0",
                            "until step 4 (write `f`", "No sync can fix this", "exhaustive")
        self.assertNotIn("Missing sync", report)

    def test_the_advice_leads_to_a_program_that_passes(self):
        self.crash(1, [*PROMISE, *shell("echo new > t; mv t f; echo done")], "fsync of `t` after step 2 and before step 3")
        self.crash(1, [*PROMISE, *shell("echo new > t; sync t; mv t f; echo done")], "step 5 (print `done`) can happen",
                   "fsync of the directory `.` after step 4 and before step 5", "    | done")
        self.crash(0, [*PROMISE, *shell("echo new > t; sync t; mv t f; sync .; echo done")], "exhaustive")

    def test_a_promise_before_the_work_fails_a_kill(self):
        self.crash(1, [*PROMISE, *shell("echo new > t; sync t; echo done; mv t f")], "Too early: step 4 (print `done`)")

    def test_a_promise_counts_before_its_newline(self):
        self.crash(1, [*PROMISE, *shell("printf done; echo new > t; sync t; mv t f; sync .; echo")], "Too early", "print `done`")
        self.crash(0, [*PROMISE, *shell("printf 'saving: '; echo new > t; sync t; mv t f; sync .; printf done")])

    def test_a_check_that_cannot_fail_is_reported(self):
        for check in ("cat f | wc -c", "! no-such-checker f", ". ./made"):
            words = ["--setup", "echo old > f; echo true > made", "--check", check, *shell("echo new > f")]
            self.crash(0, words, "\nwarning: the check still passes when the data is destroyed")
        result = self.result_of(6, ["--strict", "--junit", "junit", *words])
        self.assertEqual((result["check_can_fail"], len(result["warnings"])), (False, 1))
        self.assertIn('<failure type="not tested"', Path("junit").read_text())

    def test_a_check_that_accepts_the_loss_of_all_files_can_be_sound(self):
        for check in ("test ! -s a || grep -qx 1 a", "test ! -e b || test -e a", "test ! -e a || stat -c %a a | grep 600",
                      "test ! -e b || test -e a || exec awk 'BEGIN { while (1) n++ }'"):
            words = ["--strict", "--timeout", "1s", "--check", check, *shell("umask 77; echo 1 > t; sync; mv t a; sync; : > b")]
            self.assertIs(self.result_of(0, words)["check_can_fail"], True, check)

    def test_a_check_that_ignores_the_output_gets_a_note(self):
        command = shell("echo new > t; sync t; mv t f; sync .; echo done")
        self.crash(0, ["--strict", *PROMISE[:3], "test -s f", *command], "note: durability was not tested")
        for expanded in ("", '""'):
            check = PROMISE[3].replace('"$PICCOLO_OUTPUT"', expanded)
            self.crash(6, ["--strict", *PROMISE[:3], check, *command], "warning: ", "inside single quotes")
        self.assertNotIn("note:", self.crash(0, ["--strict", *PROMISE, *command]))

    def test_an_assertion_can_fail_the_check(self):
        self.write("false", json.dumps({"antithesis_assert": {
            "assert_type": "always", "hit": True, "must_hit": True, "condition": False, "message": "not empty"}}) + "\n")
        report = "cat false >> $ANTITHESIS_SDK_LOCAL_OUTPUT"
        self.crash(1, [*PROMISE[:3], "test -s f || " + report, *shell("echo new > f")], "the assertion `not empty`")
        self.crash(2, [*PROMISE, *shell(report)], "the command failed (the assertion `not empty`)")

    def test_the_file_system_decides_what_a_sync_or_a_wait_covers(self):
        for script in ("echo new > t; sync t; mv t f; sync f; echo done",
                       "echo new > t; sync t; mv t f; echo waits; sleep 40; echo done"):
            self.crash(0, [*PROMISE, *shell(script)], "(ext4-xfs)")
            self.crash(1, [*PROMISE, "--file-system", "posix", *shell(script)], "only POSIX allows this")

    def test_sqlite_needs_extra_to_keep_a_commit(self):
        self.write("rows.py", ROWS)
        run = shlex.join([*PYTHON, "rows.py"])
        words = ["--setup", f"{run} OFF 1", "--check", f"{run} check $PICCOLO_OUTPUT", "--", *PYTHON, "-u", "rows.py"]
        self.crash(0, [*words, "EXTRA", "2"], "exhaustive")
        self.crash(1, [*words, "FULL", "2"], "(unlink `db-journal`) is on disk", "fsync of the directory `.`")

    def test_stores_to_a_mapping_are_steps(self):
        program = 'import mmap, os; m = mmap.mmap(os.open("f", os.O_RDWR), 0); m[:3] = b"new"; {}print("done")'
        self.crash(1, [*PROMISE, "--", *PYTHON, "-uc", program.format("")], "msync or fsync of `f`")
        self.crash(0, [*PROMISE, "--", *PYTHON, "-uc", program.format("m.flush(); ")], "exhaustive")

    def test_a_mode_can_be_lost(self):
        words = ["--setup", ": > f", "--check", 'test -x f || ! test -s "$PICCOLO_OUTPUT"']
        self.crash(1, [*words, *shell("chmod +x f; echo done")], "(set attributes of `f`) is on disk")
        self.crash(0, [*words, *shell("chmod +x f; sync f; echo done")])

    def test_a_write_in_place_can_be_torn(self):
        self.crash(1, ["--setup", "seq 2000 > f; seq 2 2001 > g; cp f e", "--check", "cmp f e || cmp f g", "--",
                       "dd", "if=g", "of=f", "bs=64k", "conv=notrunc,fsync", "status=none"], "only a part of step 1 (write `f`")

    def test_a_page_is_torn_on_request_and_only_between_sectors(self):
        def overwrite(size):
            return ["--setup", f"yes a | head -c {size} > f; yes b | head -c {size} > g; cp f e", "--check", "cmp f e || cmp f g",
                    "--", "dd", "if=g", "of=f", "bs=4k", "conv=notrunc,fsync", "status=none"]
        self.crash(0, overwrite(1500), "passed: 2 distinct states")
        self.crash(0, ["--torn-writes", *overwrite(512)], "passed: 2 distinct states")
        report = self.crash(1, ["--torn-writes", *overwrite(1500)], "only a part of step 1", "page 0 of `f` is torn at byte 512",
                            "failed: 2 of 4 distinct states, exhaustive")
        self.expect(1, shlex.split(re.search(r"repeat: (.*)", report)[1])[1:], "is torn at byte 512")

    def test_a_line_of_the_check_can_fail_it(self):
        self.crash(1, ["--setup", "echo old > f", "--check", "test -s f || echo @fail empty", *shell("echo new > f")],
                   "it printed `@fail`", "| @fail empty")

    def test_json(self):
        result = self.result_of(1, [*PROMISE, *shell("echo new > t; mv t f")])
        (failure,) = result["failures"]
        self.assertEqual((result["steps"], result["exhaustive"], failure["crash"], failure["lost_steps"], failure["exit_code"]),
                         (3, True, "power-loss", [2], 1))
        self.assertEqual(failure["order"], {"lost": {"step": 2, "text": "write `t`, 4 bytes at 0"},
                                            "kept": {"step": 3, "text": "rename `t` to `f`"}, "missing_sync": "fsync of `t`"})
        result = self.result_of(0, [*PROMISE, *shell("echo new > t; sync t; mv t f")])
        self.assertEqual((result["failed"], result["failures"]), (0, []))
        self.assertGreater(result["states"], 2)

    def test_the_printed_command_repeats_the_state_and_writes_its_files(self):
        report = self.crash(1, [*PROMISE, *shell("echo new > t; mv t f\n: '[a,b]'")])
        shown, command = re.match(r"(?s)(.*?)  repeat: ([^\n]*)", report).groups()
        again = subprocess.run(["bash", "-c", command.replace(" --state", " --out state --state")], capture_output=True,
                               text=True, check=False)
        self.assertEqual((again.returncode, again.stdout), (1, shown + "  the files are in `state`\n"))
        self.assertIn(Path("state/f").read_bytes(), (b"", b"\0" * 4))
        self.crash(0, [*PROMISE, "--state", "3", *shell("echo new > t; mv t f")], "the check passes after a kill")

    def test_beyond_the_bound_it_samples_and_says_so(self):
        few = [*LINES, "--max-states", "5"]
        report = self.crash(0, [*few, "--samples", "8", "--", "gzip", "--synchronous", "f"], "8 distinct states, sampled")
        self.assertNotIn("exhaustive", report)
        self.crash(1, [*few, "--", "gzip", "f"], "Missing sync: fsync of `f.gz` after step 2", "sampled")

    def test_a_sample_names_the_same_steps_when_unrelated_ones_follow(self):
        words = ["--setup", "echo > a; echo > b; echo old > f", "--check", "grep -e old -e new f", "--max-states", "1"]
        for seed in "123":
            self.crash(1, [*words, "--seed", seed, *shell("echo new > t; mv t f; seq 3000 > a; seq 3000 > b")],
                       "Missing sync: fsync of `t` after step 2 and before step 3.", "sampled")

    def test_writes_that_change_nothing_do_not_multiply_the_states(self):
        self.crash(0, ["--setup", "seq 40000 > f; cp f g", "--check", "cmp f g", "--", "dd", "if=g", "of=f", "bs=64k",
                       "conv=notrunc", "status=none"], "1 distinct state, exhaustive")

    def test_real_files_are_the_start_and_never_change(self):
        self.write("f", "old\n")
        self.write("edit", "#!/bin/sh\necho new > t; mv t f\n")
        self.crash(1, ["--check", "grep -e old -e new f && rm f", "--", "./edit"], "fsync of `t`")
        self.assertEqual((sorted(os.listdir()), Path("f").read_text()), (["edit", "f"], "old\n"))

    def test_the_setup_can_make_the_program(self):
        self.crash(0, ["--setup", "cp /bin/mkdir made", "--check", "true", "--", "./made", "d"], "1 file operation;")

    def test_output_and_names_stay_text(self):
        report = self.crash(1, ["--check", r'printf "\033[31m\n"; for f in *; do test ! -f "$f" -o -s "$f"; done',
                                *shell('echo "$0" | tee "$0"'), "\x1b[2J"])
        self.assertNotIn("\x1b", report)

    def test_a_check_that_hangs_or_crashes_on_a_state_fails(self):
        for action, text in (("sleep infinity", "did not end within"), ("kill -SEGV $$", "SIGSEGV"),
                             ("while :; do :; done", "the check hangs after a kill")):
            limit = ["--timeout", BUSY_LIMIT] if "while" in action else []
            self.crash(1, ["--check", f"if test -f f -a ! -s f; then {action}; fi", *limit, *shell("echo > f")],
                       text, "--state 1 ")

    def test_mistakes_never_pass(self):
        touch = ["--", "touch", "f"]
        for words, *texts in (
                (["--setup", "echo no; exit 3", "--check", "true", *touch], "the setup exited with 3 after `no`"),
                (["--setup", "no-such", "--check", "true", *touch], "--setup: there is no program `no-such`"),
                (["--check", "true", "--", "rm", "f"], "the command exited with 1 after `rm:"),
                (["--check", "true", "--", "no-such"], "there is no program `no-such`"),
                (["--check", "true", "--", "sleep", "infinity"], "the command", "did not end"),
                (["--check", "true", *shell("sync; echo > /dev/shm/f; echo done")], "changes no file"),
                (["--check", "no-such", *touch], "without any crash", "not found"),
                (["--check", "sleep infinity", *touch], "without any crash", "did not end"),
                (["--check", "test -f f", *touch], "before the command has started", "$PICCOLO_OUTPUT"),
                (touch, "missing `--check"), (["--check", "true", "touch", "f"], "after `--`"),
                (["--check", "cmp", "a", "b", *touch], "unexpected `a`", "quotes"),
                (["--check", "test", "-f", "f", *touch], "quotes"),
                (["--check", "true", "--file-system", "posx", *touch], "`posix`"),
                (["--check", "true", "--max-states", "0", *touch], "--max-states"),
                (["--check", "true", "--timeout", "3", *touch], "--timeout"),
                (["--check", "true", "--out", "/usr", *touch], "--out", "empty"),
                *((["--check", "true", "--state", each, *touch], "--state")
                  for each in ("x", "0", "1:", "1:0", "1:1.1,0.1", "9", "1:0.7"))):
            self.refuse(["crash-test", *words], *texts)

    def test_piccolo_starts_it(self):
        words = ["crash-test", "--check", "true", "--", "touch", "run"]
        done = subprocess.run([os.environ["PICCOLO"], *words], capture_output=True, text=True, check=False)
        self.assertEqual((done.returncode, done.stdout), (0, piccolo(*words).out))


if __name__ == "__main__":
    main()
