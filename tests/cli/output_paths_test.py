"""No output option replaces an input of its command, and an export keeps a lost write."""

import json
import os
from pathlib import Path

from support import main, piccolo
from workspace import CALM, FEW, IDLE, RunTest

EXPORTS = ("--report", "--pcapng", "--perfetto", "--trace", "--jsonl", "--mermaid", "--knossos", "--elle")
WRITERS = [*(["sim", *FEW, option] for option in ("--junit", "--jsonl", "--report", "--out")),
           *(["replay", "1", option] for option in EXPORTS),
           ["sim", "--seed", "1", "--junit"], ["shrink", "1", "-o"], ["shrink", "1", "--emit-test", "-o"]]


def contents() -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in Path().rglob("*") if path.is_file()}


class Outputs(RunTest):
    def setUp(self) -> None:
        super().setUp()
        self.write("piccolo.toml", '[node.db]\nrun = "sh server.sh"\n[client.c]\nrun = "echo @fail x: y"\n')
        self.write("server.sh", "exec sleep 1000\n")

    def keeps(self, words: list[str], text: str = "is an input") -> None:
        before = contents()
        self.refuse(["run", *words], text)
        self.assertEqual(contents(), before, words)

    def test_every_option_keeps_the_file_and_its_scripts(self) -> None:
        for words in WRITERS:
            for name in ("piccolo.toml", "server.sh"):
                self.keeps([*words, name])

    def test_under_any_name(self) -> None:
        os.symlink("piccolo.toml", "soft")
        os.link("piccolo.toml", "hard")
        os.mkdir("below")
        for name in ("soft", "hard", "below/../piccolo.toml", os.path.abspath("piccolo.toml")):
            self.keeps(["--jsonl", name])

    def test_files_that_options_name(self) -> None:
        self.write("scenarios/mine.toml", 'duration = "1s"\n')
        self.write("faults", "1s pause db for 1s\n")
        self.write("my data", "1\n")
        self.keeps(["--scenario", "mine", "--junit", "scenarios/mine.toml"])
        self.keeps(["--fault-list", "faults", "--junit", "faults"])
        self.keeps([*IDLE, "--client", "cat 'my data'", "--junit", "my data"])
        self.keeps(["merge", "faults", "--junit", "./faults"])
        self.keeps(["crash-test", "--junit", "my data", "--check", "true", "--", "gzip", "my data"])
        self.keeps(["crash-test", "--junit", "my data", "--check", "cmp f 'my data'", "--", "true"])

    def test_a_program_that_nothing_names(self) -> None:
        self.write("helper", "#!/bin/sh\n")
        self.keeps(["--junit", "helper"], "is a program")

    def test_only_shrinking_updates_a_repro(self) -> None:
        for source in ("1", "repro.toml"):
            self.expect(0, ["run", "shrink", source, *CALM, "-o", "repro.toml"])
        self.keeps(["replay", "repro.toml", "--report", "repro.toml"])
        self.keeps(["shrink", "repro.toml", "--emit-test", "-o", "repro.toml"])

    def test_two_outputs_need_two_paths(self) -> None:
        os.symlink("new", "dangling")
        for name in ("new", "./new", "dangling"):
            self.keeps(["--junit", "new", "--jsonl", name], "already writes")
        self.keeps(["--junit", "new", "--out", "new/"], "already writes")

    def test_earlier_outputs_and_devices_can_be_written(self) -> None:
        for one, other in (("a", "b"), ("b", "a"), ("/dev/null", "/dev/null")):
            self.expect(1, ["run", *FEW, *CALM, "--junit", one, "--jsonl", other])


class Knossos(RunTest):
    def export(self, *lines: str) -> tuple[list[tuple[str, object]], str]:
        self.write("calls", "".join(f"{line}\n" for line in ("@call w write k 4", "@return w", *lines)))
        done = piccolo("run", "replay", "1", *IDLE, *CALM, "--client", "cat calls", "--knossos", "-")
        self.assertEqual(done.code, 1, done.err)
        return [(each["f"], each["value"]) for each in json.loads(done.out)][2:4], done.err

    def test_a_read_of_no_value_needs_an_empty_register(self) -> None:
        self.assertEqual(self.export("@call r read k", "@return r")[0], [("cas", [None, None])] * 2)

    def test_a_failed_cas_gets_a_warning(self) -> None:
        self.assertIn("warning: Knossos", self.export("@call c cas k 4 5", "@return c false")[1])


if __name__ == "__main__":
    main()
