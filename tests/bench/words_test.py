"""Invalid words for `./dev bench`, `budget`, `test` and `test-long` give exit code 2 and an error before anything is installed or built."""

import os
import unittest

from scripts import run

# If `dev` accepts a word by mistake, these functions end it before it installs or builds anything.
GUARDED = os.environ | {f"BASH_FUNC_{name}%%": "() { exit 99; }" for name in ("cmake", "env", "sudo")}


class Words(unittest.TestCase):
    def refuse(self, words, *expected):
        done = run("/usr/bin/bash", "dev", *words, env=GUARDED)
        self.assertEqual((done.returncode, done.stdout), (2, ""), words)
        self.assertRegex(done.stderr, r"\Adev: [^\n]+\n\Z", words)
        for word in expected:
            self.assertIn(word, done.stderr, words)

    def test_an_unknown_benchmark(self):
        self.refuse(["bench", "ecko"], "'ecko'", "micro, speed, bugs, store or linux")
        self.refuse(["bench", "micro", "ecko"], "'ecko'", " echo ", " scale_hosts ", " threads ", "memory")
        self.refuse(["bench", "echo", "timer_"], "'timer_'")
        self.refuse(["bench", "ecko/64"], "'ecko/64'")

    def test_an_unknown_or_missing_part(self):
        for command, part in (("speed", "compare"), ("bugs", "blind"), ("store", "rates"), ("linux", "crashes")):
            self.refuse(["bench", command, "service"], f"'bench {command}' has no part 'service'", part)
        self.refuse(["bench", "bugs", "blind planted"], "has no part")
        self.refuse(["bench", "bugs"], "takes a part", "blind")

    def test_a_removed_benchmark_names_its_replacement(self):
        self.refuse(["bench", "flame"], "perf record")
        self.refuse(["bench", "headers", "--json", "out.json"], "-ftime-report")

    def test_an_unknown_component(self):
        for name in ("kore", "", "*", "core config"):
            self.refuse(["test", name], f"unknown component '{name}'", " core ", " programs ")
        self.refuse(["test", "core", "oss"], "unknown component 'oss'")
        self.refuse(["test", "--all", "core"], "unknown component '--all'")

    def test_an_unknown_long_check(self):
        for words in (["thread"], [""], ["threads fuzz"], ["threads", "--next"]):
            done = run("/usr/bin/bash", "dev", "test-long", *words, env=GUARDED)
            self.assertEqual((done.returncode, done.stdout), (2, ""), words)
            self.assertRegex(done.stderr, f"unknown long test `{words[-1]}`.* threads |unrecognized arguments: --next")

    def test_json_without_a_file(self):
        for words in (["--json"], ["--json", ""], ["echo", "--json"], ["--json", "--benchmark_repetitions=2"]):
            self.refuse(["bench", *words], "--json takes a file")

    def test_unexpected_words(self):
        self.refuse(["budget", "--upd"], "--update")
        self.refuse(["budget", "--update", "now"], "--update")
        self.refuse(["bench", "compare"], "another release")


if __name__ == "__main__":
    unittest.main()
