"""write_sample.py BIN: writes tally.tar.xz for tests/stored/VERSION/samples into the current directory.

Its directory `a` has version 1, a snapshot and later entries. Its `backup` has version 2, and a numbering that has jumped."""

import subprocess
import unittest
from pathlib import Path

from real_group import Group


class Sample(Group):
    def test_write(self):
        self.start("a")
        self.ask("call", "Add", "early", "7")
        self.ask("backup", "first")  # so it takes a snapshot
        self.ask("call", "Add", "late", "-2")
        self.stop("a")
        self.expect(0, "restore", "a", "--directory", "b", "--address", self.address["b"])
        self.members = ["b"]
        self.start("b", "2")
        self.until_ready(version=2)
        self.ask("call", "Clear", "nothing")
        self.ask("backup", "backup")
        subprocess.run(["tar", "cJf", Path("tally.tar.xz").resolve(), "--owner=0", "--group=0", "--sort=name", "a", "backup"],
                       cwd=self.directory, check=True)


unittest.main()
