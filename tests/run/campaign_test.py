"""The simulator's own limits, shards, and the files that CI systems read."""

import os
import resource
import xml.etree.ElementTree as ET
from collections.abc import Callable
from pathlib import Path

from support import main
from workspace import CALM, FEW, IDLE, RunTest, needs_plain_build

LONG = ["--node", "a=sh -c 'while sleep 0.01; do :; done'", "--faults", "none", "--duration", "10h"]
ONE = ["--seeds", "1..1", "--shard", "none"]


def limit(kind: int, value: int) -> Callable[[], None]:
    return lambda: resource.setrlimit(kind, (value, value))


class Limits(RunTest):
    def test_a_run_that_advances_is_unfinished(self) -> None:
        self.expect(6, [*LONG, *ONE, "--seed-timeout", "1s"], "raise --seed-timeout", "NOT TESTED: 1 of 1 seeds did not finish")

    def test_each_command_names_the_limit_on_iterations(self) -> None:
        words = [*LONG, "--iterations-max", "20"]
        for code, command in ((6, [*FEW, "--jsonl", "log"]), (6, ["replay", "1"]), (2, ["shrink", "1"]), (2, ["when", "1"])):
            self.assertNotIn("passed", self.expect(code, [*command, *words], "raise --iterations-max"))
        merged = self.result(6, ["merge", "log"])
        self.assertEqual((merged["seeds"], merged["failed"], merged["unfinished"]["seeds"]), (0, 0, 3))

    def test_a_replay_names_the_limit_on_cpu_time(self) -> None:
        self.expect(6, ["replay", "1", *LONG], "`ulimit -t`", preexec_fn=limit(resource.RLIMIT_CPU, 1))

    @needs_plain_build
    def test_fewer_workers_run_if_descriptors_are_scarce(self) -> None:
        words = [*IDLE, *CALM, "--seeds", "1..30", "--shard", "none", "--jobs", "30", "--check", "none"]
        self.expect(0, words, "all 30 seeds passed", preexec_fn=limit(resource.RLIMIT_NOFILE, 32))


class Shards(RunTest):
    FILES = {"piccolo.toml": '[node.a]\nrun = "sh node"\n', "node": "cat greeting; sleep 100\n", "greeting": "hello\n"}

    def shard(self, number: int, files: dict[str, str]) -> None:
        for name, text in files.items():
            self.write(name, text)
        self.expect(0, [*CALM, "--seeds", "1..2", "--check", "none", "--shard", f"{number}/2", "--jsonl", f"{number}.log"])

    def test_merge_refuses_other_inputs_and_builds(self) -> None:
        merge = ["merge", "1.log", "2.log"]
        self.shard(1, self.FILES)
        changes = (("piccolo.toml", "count = 2", "scenario"), ("node", "# new", "file node"), ("greeting", "x\n", "first seed"))
        for name, more, text in changes:
            self.shard(2, self.FILES | {name: self.FILES[name] + more})
            self.expect(2, merge, f"{text} differs")
        self.shard(2, self.FILES)
        self.expect(0, merge, "all 2 seeds passed")
        self.write("2.log", Path("2.log").read_text(encoding="utf-8").replace('"build":"', '"build":"0'))
        self.expect(2, merge, "the build differs")

    def test_jobs_of_gitlab(self) -> None:
        words = [*IDLE, "--faults", "clock-step", "--duration", "3s", "--seeds", "1..4"]
        job = {"PATH": os.environ["PATH"], "CI_NODE_INDEX": "1", "CI_NODE_TOTAL": "2", "CI_JOB_NAME": "test 1/2"}
        self.expect(0, [*words, "--jsonl", "log"], "all 2 seeds", env=job)
        self.expect(6, words, "all 2 seeds", env=job)
        self.expect(6, [*words, "--jsonl", "log"], "all 4 seeds", env=job | {"CI_JOB_NAME": "test: [arm]"})


class Artifacts(RunTest):
    def test_junit_names_have_the_path_in_the_repository(self) -> None:
        self.write(".git", "")
        self.write("tests/db/piccolo.toml", '[node.a]\nrun = "sleep 100"\n')
        for words in ([*CALM, *ONE, "--jsonl", "log"], ["merge", "log"]):
            self.expect(0, [*words, "--junit", "../../junit"], cwd="tests/db")
            self.assertEqual(ET.parse("junit").getroot()[0].get("classname"), "programs (tests/db/piccolo.toml)")

    def test_an_old_pass_does_not_survive_an_error(self) -> None:
        for words in (["--sedes", "3"], ["-f", "missing.toml"], ["merge", "missing"]):
            self.expect(0, [*IDLE, *CALM, *ONE, "--check", "none", "--junit", "junit"])
            self.expect(2, [*words, "--junit", "junit"])
            self.assertEqual(ET.parse("junit").getroot().get("failures"), "1")
        self.write("junit", "mine")
        self.expect(2, ["--sedes", "3", "--junit", "junit"])
        self.assertEqual(Path("junit").read_text(encoding="utf-8"), "mine")

    def test_any_output_and_file_name_can_be_uploaded(self) -> None:
        self.write("client", r"""mkdir 'a?'; echo 1 > 'a?/1:2'; echo 2 > 'a?/1%3A2'
            printf '@fail odd: \357\277\277 \357\277\276 \355\240\200 \364\220\200\200 \300\200\n'""")
        self.expect(1, [*IDLE, "--client", "sh client", *CALM, *ONE, "--junit", "junit", "--out", "out"])
        self.assertEqual(ET.parse("junit").getroot().get("failures"), "1")
        files = {path.name: path.read_bytes() for path in Path("out").glob("*/files/*/a%3F/*")}
        self.assertEqual(files, {"1%3A2": b"2\n", "1%3A2.2": b"1\n"})


if __name__ == "__main__":
    main()
