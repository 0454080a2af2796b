"""Commands say what the user probably meant, and what they have written."""

import tempfile
from contextlib import chdir
from pathlib import Path

from support import CliTest, main, piccolo

SHRINK = ["shrink", "7", "--recovery-timeout", "1ms"]


class Guidance(CliTest):
    def setUp(self):
        self.enterContext(chdir(self.enterContext(tempfile.TemporaryDirectory())))

    def test_a_command_of_run(self):
        self.refuse(["init"], "did you mean `piccolo run init`?")

    def test_a_file_without_its_option(self):
        self.refuse(["sim", "config.toml"], "did you mean `piccolo sim --config config.toml`?")
        self.refuse(["node", "my.toml"], "did you mean `piccolo node --config my.toml`?")
        self.refuse(["sim", "wan.toml"], "`piccolo sim --scenario wan.toml`")
        self.refuse(["sim", "a b/piccolo.toml"], "did you mean `piccolo run -f 'a b/piccolo.toml'`?")
        self.refuse(["sim", "repro.toml"], "did you mean `piccolo replay repro.toml`?")
        self.refuse(["sim", "seven"], "see `piccolo sim --help`")

    def test_shrink_says_what_it_wrote(self):
        self.assertRegex(piccolo(*SHRINK, "-o", "r.toml").err, r"wrote r.toml; to replay it: \S+ replay r.toml\n")
        self.assertTrue(Path("r.toml").is_file())
        self.assertNotIn("wrote", piccolo(*SHRINK).err)

    def test_a_directory_with_the_name_of_a_file(self):
        self.assertIn("creates a directory with that name; to write a single file, use `-o r.toml`",
                      piccolo(*SHRINK, "--out", "r.toml").err)
        self.assertNotIn("warning", piccolo(*SHRINK, "--out", "out").err)

    def test_only_the_long_help_lists_the_kinds_of_faults(self):
        self.assertRegex(self.succeed("sim", "--help"), r"(?s)deploys,\s+network.*failed-syncs")
        self.assertNotIn("swizzle", self.succeed("sim", "--help"))
        self.assertIn("partition,kill,", "".join(self.succeed("sim", "--help-all").split()))

    def test_a_kill_has_one_name_in_text_and_keeps_its_name_in_json(self):
        for name in ("kill", "crash"):
            words = ["sim", "--seeds", "1..3", "--faults", name]
            self.assertNotIn("crash", piccolo(*words, "--verbose").out)
            self.assertIn("--faults kill", piccolo(*words).out)
            self.assertIn("--faults crash", piccolo(*words, "--json").out)


if __name__ == "__main__":
    main()
