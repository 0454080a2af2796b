"""Each start of an interpreter has the clocks and random numbers of its own run, whatever the deprecated key `starts` says."""

import re
from pathlib import Path

from support import main
from workspace import RunTest

IMPORTS = "for each in range(60): __import__(f'modules.m{each}')"


class Starts(RunTest):
    def project(self, before, after, top=""):
        for each in range(60):
            self.write(f"modules/m{each}.py", "")
        self.write("app.py", f"import os, time\n{before}\n{IMPORTS}\n{after}\n")
        self.write("piccolo.toml", f'duration = "5s"\n{top}\n[node.db]\nrun = "sleep 1000"\nready = "true"\n'
                                   '[client.c]\nrun = "sleep 3; python3 -uBS app.py; sleep 1000"\n')

    def printed_in_each_seed(self, before, value, top):
        self.project(before, f"print(f'@fail value: is-{{{value}}}')", top)
        self.expect(1, ["--seeds", "1..6", "--faults", "delay", "--keep-going", "--jobs", "1", "--shard", "none",
                        "--jsonl", "log"])
        found = set(re.findall(r"\bis-(\w+)", Path("log").read_text()))
        Path("log").unlink()
        return found

    def test_each_seed_has_its_own_random_numbers(self):
        for top in ("", 'starts = "saved"'):
            self.assertEqual(len(self.printed_in_each_seed("number = int.from_bytes(os.urandom(8))", "number", top)), 6)

    def test_a_clock_reading_before_the_imports_is_true(self):
        for top in ("", 'starts = "cold"'):
            self.assertEqual(self.printed_in_each_seed("began = time.monotonic()", "time.monotonic() - began < 2", top), {"True"})


if __name__ == "__main__":
    main()
