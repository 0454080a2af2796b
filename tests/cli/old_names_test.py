"""An old name does what the new one does, without a warning. Only the new one is shown."""

import json
import tempfile
from pathlib import Path

from old_names import CONFIG_KEYS, OPTIONS, SCENARIO_KEYS, STILL_IN_USE, VALUES
from support import CliTest, main, piccolo

SMALL = ["--nodes", "3", "--duration", "1s"]
# For each option: commands, and a value that they refuse with a message that has the new name.
BAD_VALUES = {
    "--seed-timeout": [(["sim"], "soon")],
    "--iterations-max": [([command, "1"], "0") for command in ("replay", "shrink", "when")],
    "--directory": [(["node"], ""), (["demo"], ""), (["restore", "backup"], ""), (["backup", "-o", "b", "127.0.0.1:1"], "data")],
    "--check-determinism": [(["sim"], "often")],
    "--trace": [(["replay", "1"], "/")],
    "--cpu-budget": [([command, "1"], "soon") for command in ("shrink", "when")],
}
SCENARIO_VALUES = {"description": '"mine"', "iterations_max": "9999999", "jitter": '"7ms"', "distribution": '"exponential"'}


class OldNames(CliTest):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = Path(directory.name)

    def file(self, text):
        path = self.directory / "file.toml"
        path.write_text(text, encoding="utf-8")
        return str(path)

    def as_read(self, text):
        """The scenario with this text, as Piccolo writes it."""
        output = self.succeed("replay", "1", *SMALL, "--faults", "none", "--scenario", self.file(text), "--jsonl", "-")
        return json.loads(output.partition("\n")[0])["scenario"]

    def shard(self, index, heal):
        path = self.directory / f"{index}.jsonl"
        words = ["--seeds", "1..2", "--jobs", "1", "--shard", f"{index}/2", "--heal", heal, "--jsonl", str(path)]
        done = piccolo("sim", *SMALL, *words)
        self.assertEqual(done.code, 0, done)
        return path

    def test_options(self):
        for _, old, new in OPTIONS:
            for command, value in BAD_VALUES[new]:
                with self.subTest(command=command, option=old):
                    self.refuse([*command, old, value], new)
                    self.assertEqual(piccolo(*command, old, value), piccolo(*command, new, value))
                    self.refuse([*command, old], f"{old}: 1 required")
                    for both in ([old, "1", new, "1"], [new, "1", f"{old}=1"]):
                        self.refuse([*command, *both], f"{old} is the old name of {new}")
                    self.assertIn(f"  {new} ", self.succeed(command[0], "--help-all"))
                    self.assertNotRegex(self.succeed(command[0], "--help-all"), rf"{old}(?![\w-])")
                    self.assertNotIn(f"did you mean `{old}`", piccolo(*command, old[:-1], value).err)

    def test_an_old_option_takes_effect_and_is_printed_with_its_new_name(self):
        done = piccolo("sim", *SMALL, "--seeds", "1..1", "--jobs", "1", "--events-max", "10", "--heal", "core")
        self.assertIn("did not end after 10 iterations", done.out)
        self.assertRegex(done.out, r"next: .* --heal subset --iterations-max 10\n")
        self.assertNotIn("warning", done.err)

    def test_man_page_and_completions_only_have_the_new_names(self):
        for kind in ("man", "bash", "zsh", "fish"):
            text = self.succeed("--generate", kind).replace("\\-", "-")
            for _, old, new in OPTIONS:
                self.assertIn(new, text)
                self.assertEqual(old in text, old in STILL_IN_USE, old)

    def test_values_are_read_with_both_names_and_written_with_the_old_one(self):
        for key, old, new in VALUES:
            with self.subTest(key=key, value=old):
                written = self.as_read(f'{key} = "{new}"')
                self.assertEqual(written, self.as_read(f'{key} = "{old}"'))
                self.assertEqual(f'{key} = "{old}"' in written, (key, new) != ("kernels", "random"))  # that default is omitted
                complaint = piccolo("scenario", "check", self.file(f'{key} = "something"')).err
                self.assertIn(f"`{new}`", complaint)
                self.assertNotIn(f"`{old}`", complaint)

    def test_values_of_the_heal_option(self):
        for key, old, new in VALUES:
            for value in (old, new) if key == "heal" else ():
                output = self.succeed("replay", "1", *SMALL, "--heal", value, "--jsonl", "-")
                self.assertIn(f'heal = "{old}"', json.loads(output.partition("\n")[0])["scenario"])

    def test_scenario_keys(self):
        for section, old, new in SCENARIO_KEYS:
            value = SCENARIO_VALUES[new]
            for head in ["[link]\n", '[[links]]\nbetween = ["n1", "n2"]\n'] if section else [""]:
                with self.subTest(head=head, key=old):
                    written = self.as_read(f"{head}{new} = {value}")
                    self.assertIn(f" = {value}\n", written)
                    self.assertEqual(written, self.as_read(f"{head}{old} = {value}"))
                    both = self.file(f"{head}{new} = {value}\n{old} = {value}")
                    line = head.count("\n") + 2
                    self.refuse(["sim", "--scenario", both], f"file.toml:{line}:1: `{old}` is the old name of `{new}`")
            self.refuse(["sim", "--scenario", self.file(f"[disk]\n{old} = {value}")], f"`{old}` does not belong to `[disk]`")

    def test_configuration_keys(self):
        for section, old, new in CONFIG_KEYS:
            with self.subTest(key=old):
                for key in (old, new):
                    self.refuse(["node", "-c", self.file(f"[{section}]\n{key} = 1")], f"`{new}` must be a string")
                both = self.file(f'[{section}]\n{old} = "a"\n{new} = "a"')
                self.refuse(["node", "-c", both], f"file.toml:2:1: `{old}` is the old name of `{new}`")
                self.refuse(["node", "-c", self.file(f'{old} = "a"')], f"below the line `[{section}]`")

    def test_logs_keep_the_old_value_so_that_shards_of_any_release_merge(self):
        logs = [self.shard(1, "core"), self.shard(2, "subset")]
        for log in logs:
            head = json.loads(log.read_text(encoding="utf-8").partition("\n")[0])
            self.assertTrue(head["flags"].endswith(" --heal core"), head)
        self.assertIn(" --heal subset\n", piccolo("merge", *map(str, logs)).out)

    def test_merge_does_not_rename_inside_a_quoted_command(self):
        logs = [self.shard(1, "all"), self.shard(2, "all")]
        command = "--client 'a --heal core b'"
        for log in logs:
            log.write_text(log.read_text(encoding="utf-8").replace("--heal all", command), encoding="utf-8")
        self.assertIn(command, piccolo("merge", *map(str, logs)).out)


if __name__ == "__main__":
    main()
