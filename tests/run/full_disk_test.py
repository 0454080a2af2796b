"""Output that the disk does not take gives exit code 5, unless the command has found a failure."""

import resource
import signal
from pathlib import Path

from support import main, piccolo
from workspace import CALM, IDLE, RunTest

ONE = ["--seeds", "1..1", "--shard", "none", "--jobs", "1"]
FAILING = [*IDLE, *CALM, "--client", "echo @fail bug: found"]
PASSING = [*IDLE, *CALM, "--client", "echo @reached end"]


def limit_files():
    """The repro file fits, but not the report or the bundle."""
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (50_000, 50_000))


class FullDisk(RunTest):
    def test_reports_of_a_campaign(self):
        for option in ("--junit", "--jsonl", "--report"):
            for code, programs, result in ((1, FAILING, "`bug`"), (5, PASSING, "passed")):
                with self.subTest(option=option, code=code):
                    output = self.expect(code, [*ONE, *programs, option, "/dev/full"], result)
                    self.assertEqual(output.count(f"{option}: cannot write `/dev/full`: No space left on device; free"), 1)

    def test_the_directory_of_a_failure(self):
        lost = ["report.html`: File too large", "bundle.tar.zst`: File too large"]
        self.expect(1, [*ONE, *FAILING, "--out", "found"], *lost, preexec_fn=limit_files)
        self.assertTrue(Path("found/seed-1-bug/repro.toml").exists())
        self.expect(5, ["shrink", "1", "--jobs", "1", *FAILING, "--out", "again", "--no-bundle"], lost[0], preexec_fn=limit_files)

    def test_standard_output(self):
        with open("/dev/full", "wb") as full:
            self.assertEqual([piccolo(*ONE, *each, stdout=full).code for each in (FAILING, PASSING)], [1, 5])

    def test_a_wrong_path_is_still_an_error_of_usage(self):
        for option in ("--junit", "--jsonl"):
            self.refuse([*ONE, *FAILING, option, "no/file"], "No such file or directory; use a file in an existing directory")


if __name__ == "__main__":
    main()
