"""`piccolo example` copies from the installation that the executable is in, and never overwrites anything."""

import os
import shutil
import tempfile
from contextlib import chdir
from pathlib import Path
from unittest import mock

import support
from support import CliTest, main


class CopyExample(CliTest):
    def setUp(self):
        top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.examples = top / "a prefix/share/doc/piccolo/examples"
        for directory in (self.examples / "ledger/app", self.examples / "hello", top / "a prefix/bin", top / "work"):
            directory.mkdir(parents=True)
        (self.examples / "config.toml").touch()
        (self.examples / "ledger/app/run").write_text("original")
        (self.examples / "ledger/app/run").chmod(0o755)
        (top / "link").symlink_to(shutil.copy(support.PICCOLO, top / "a prefix/bin"))
        self.enterContext(mock.patch.object(support, "PICCOLO", str(top / "link")))
        self.enterContext(chdir(top / "work"))

    def test_without_a_name_it_lists_the_directories(self):
        self.assertEqual(self.succeed("example"), "hello\nledger\n")

    def test_the_list_describes_the_examples(self):
        (self.examples / "index.txt").write_text("# comment\nledger  Pays twice\nother   Is not installed\n")
        self.assertEqual(self.succeed("example"), "hello\nledger  Pays twice\n")

    def test_each_example_of_the_project_has_a_description(self):
        examples = Path(__file__).resolve().parents[2] / "examples"
        lines = [line.split(maxsplit=1) for line in (examples / "index.txt").read_text().splitlines() if line[0] != "#"]
        self.assertEqual([name for name, _ in lines], sorted(each.name for each in examples.iterdir() if each.is_dir()))

    def test_a_copy_keeps_subdirectories_and_modes(self):
        self.assertEqual(self.succeed("example", "ledger"), "wrote ledger/\n")
        self.assertEqual(Path("ledger/app/run").read_text(), "original")
        self.assertTrue(os.access("ledger/app/run", os.X_OK))

    def test_nothing_is_overwritten(self):
        self.succeed("example", "ledger")
        Path("hello").touch()
        for name, file in (("ledger", Path("ledger/app/run")), ("hello", Path("hello"))):
            file.write_text("edited")
            self.refuse(["example", name], f"`{name}` exists")
            self.assertEqual(file.read_text(), "edited")

    def test_an_unknown_name_lists_the_known_ones(self):
        for name in ("leger", "..", "ledger/app", "config.toml"):
            self.refuse(["example", name], f"unknown example `{name}`", "hello, ledger")
        self.assertEqual(os.listdir(), [])

    def test_a_failed_copy_leaves_nothing(self):
        (self.examples / "ledger/broken").symlink_to("missing")
        self.refuse(["example", "ledger"], "cannot copy", "No such file")
        self.assertEqual(os.listdir(), [])

    def test_an_installation_without_examples_names_the_directory(self):
        shutil.rmtree(self.examples)
        self.refuse(["example", "ledger"], "no examples are installed in", "a prefix/share/doc/piccolo/examples")


if __name__ == "__main__":
    main()
