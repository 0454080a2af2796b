import re
import tempfile
from pathlib import Path

from support import CliTest, main, piccolo

WORLD = {"--world": "piccolo", "--clients": "random", "--administrators": "random", "--audits": "1", "--tls": "0",
         "--nodes": "random", "--duration": "random",
         "--faults": "all", "--swarm": "off", "--order": "mixed", "--lateness": "on", "--heal": "random", "--buggify": "on", "--iterations-max": "20000000", "--log-level": "debug", "--report": "none"}  # fmt: skip
SIZES = ("--clients", "--administrators", "--audits", "--tls", "--nodes", "--duration")  # drawn by the seed, or of another world
STORY = ("--log-level", "--report")  # options for the log of a single run
LISTED = {"--fault": "none", "--fault-list": "none", "--scenario": "none", "--config": "none",
          "--targets": None, "--hosts-max": None, "--faults-max": "none",
          "--recovery-timeout": None, "--stop-timeout": None, "--file-system": None}
CAMPAIGN = {"--seed": "none", "--seeds": "1..100", "--seed-from": "none", "--jobs": "0", "--shard": None,
            "--time-budget": "none", "--max-failures": "10", "--check-determinism": "the first seed, then 1%", "--seed-timeout": "60s",
            "--jsonl": "none", "--junit": "none", "--out": "none", "--shrink-budget": "60s"}  # fmt: skip
EXPORTS = {"--pcapng": "none", "--perfetto": "none", "--trace": "none", "--mermaid": "none",
           "--knossos": "none", "--elle": "none", "--key": "all"}
OPTIONS = {
    "sim": WORLD | LISTED | CAMPAIGN,
    "replay": WORLD | LISTED | EXPORTS | {"--detail": "streams", "--around": "none", "--until": "none", "--host": "none",
                                "--break": "none", "--nearby": "none", "--nearby-runs": None, "--follow": "none",
                                "--seed-timeout": "none", "--control": "none"},
    "debug": {option: value for option, value in WORLD.items() if option != "--report"} | LISTED
    | {"--detail": "streams", "--around": "none", "--until": "none", "--host": "none", "--break": "none", "--at": "none",
       "--nearby": "none", "--control": "none"},
    "shrink": {option: value for option, value in WORLD.items() if option not in STORY} | LISTED
    | {"--output": "standard output", "--out": "none", "--cpu-budget": "60s", "--jobs": "0", "--nearby": "none"},
    "diff": {option: value for option, value in (WORLD | LISTED).items() if option not in STORY},
    "when": {option: default for option, default in (WORLD | LISTED).items() if option not in STORY}
    | {"--points": "12", "--continuations": "50", "--jobs": "0", "--cpu-budget": "60s", "--nearby": "none"},
    "node": {"--config": "config.toml", "--threads": "1", "--bind-host": "127.0.0.1", "--bind-port": "19919",
             "--peer": "none", "--directory": "none", "--client-port": "6379", "--log-level": None},
    "demo": {"--directory": None},
    "status": {"--config": "config.toml", "--password-file": "none", "--cacert": "none", "--cert": "none", "--key": "none"},
    "certs": {"--client": "none", "--output": "certs", "--days": "730"},
}  # fmt: skip
FLAGS = {"sim": ["--json", "--verbose", "--strict", "--keep-going", "--no-fork", "--help"],
         "replay": ["--json", "--verbose", "--step", "--no-fork", "--as-test", "--help"],
         "shrink": ["--emit-test", "--no-fork", "--help"], "when": ["--json", "--no-fork", "--help"], "diff": ["--help"], "node": ["--help"],
         "debug": ["--help"], "demo": ["--help"], "certs": ["--renew", "--help"],
         "status": ["--json", "--tls", "--help"]}  # fmt: skip
MAIN_WORLD_OPTIONS = ("--world", "--nodes", "--scenario", "--duration", "--faults")
MAIN_OPTIONS = {"sim": "--config --seed --seeds --jobs --time-budget --out",
                "replay": "--config --log-level --detail --around --host --report --as-test",
                "shrink": "--config --output --out --emit-test --cpu-budget --recovery-timeout",
                "when": "--points --continuations --cpu-budget --recovery-timeout", "debug": "--at --break", "diff": ""}  # fmt: skip


def options_in(text):
    return set(re.findall(r"(?m)^  (?:-\w,)?(--[\w-]+)", text))


class Help(CliTest):
    def test_each_option_is_listed_with_its_default(self):
        for command, options in OPTIONS.items():
            text = self.succeed(command, "--help-all")
            for option, default in options.items():
                entry = " ".join(re.search(rf"(?m)^  (-\w,)?{option}(,--\S+)? [^\s=]+( .*)?(\n   .*)*", text)[0].split())
                if default == "none":
                    self.assertNotIn("(default: ", entry, command)
                else:
                    self.assertIn("(default: " if default is None else f"(default: {default})", entry, command)
            for flag in FLAGS[command]:
                self.assertRegex(text, rf"(?m)^ .*{flag}\s", command)

    def test_a_parameter_of_several_worlds_is_listed_with_each_range(self):
        text = " ".join(self.succeed("sim", "--help-all").split())
        self.assertIn("Nodes in the cluster, 2..64 (in other worlds: 1..9);", text)
        self.assertIn("Clients, 1..16;", text)
        self.refuse(["sim", "--world", "store", "--nodes", "10"], "1..9")

    def test_these_tests_know_every_option(self):
        for command, options in OPTIONS.items():
            self.assertEqual(options_in(self.succeed(command, "--help-all")), {*options, *FLAGS[command], "--help-all"}, command)

    def test_the_short_help_lists_the_main_options_and_counts_the_rest(self):
        for command, options in MAIN_OPTIONS.items():
            text = self.succeed(command, "--help")
            self.assertEqual(options_in(text), {*options.split(), *MAIN_WORLD_OPTIONS, "--help"}, command)
            rest = options_in(self.succeed(command, "--help-all")) - options_in(text) - {"--help-all"}
            self.assertTrue(text.endswith(f"\n\n`--help-all` lists {len(rest)} more options.\n"), text)

    def test_a_command_with_few_options_lists_all_of_them(self):
        for command in OPTIONS.keys() - MAIN_OPTIONS.keys():
            text = self.succeed(command, "--help")
            self.assertEqual(options_in(text), {*OPTIONS[command], *FLAGS[command]}, command)
            self.assertNotIn("--help-all", text)

    def test_asking_for_help_leaves_the_junit_file_alone(self):
        with tempfile.NamedTemporaryFile("w+") as file:
            for flag in ("--help", "--help-all"):
                self.succeed("sim", "--junit", file.name, flag)
                self.assertEqual(Path(file.name).read_text(encoding="utf-8"), "", flag)

    def test_the_listed_defaults_are_in_use(self):
        usual = self.succeed("replay", "3", "--log-level", "off")
        spelled = [word for option, value in WORLD.items() if value != "none" and option not in SIZES
                   for word in (option, value)]  # fmt: skip
        self.assertEqual(self.succeed("replay", "3", *spelled[:-2], "--log-level", "off"), usual)
        self.assertEqual(self.succeed("replay", "3", *spelled), self.succeed("replay", "3"))

    def test_short_and_long_form_print_the_same(self):
        for command in ([], ["sim"], ["replay"], ["shrink"], ["when"], ["node"], ["demo"], ["status"]):
            self.assertEqual(self.succeed(*command, "-h"), self.succeed(*command, "--help"))

    def test_the_help_lists_all_commands(self):
        text = self.succeed("--help")
        for command in OPTIONS:
            self.assertRegex(text, rf"(?m)^  {command} +\w")

    def test_commands_are_grouped_by_task(self):
        text = self.succeed("--help")
        self.assertRegex(text, r"(?s)\APiccolo is a .* framework.*\nTest your programs:\n  run .*\nOperate a store:\n  status ")
        self.assertEqual(re.findall(r"(?m)^  ([a-z]+) ", text)[:4], ["node", "sim", "replay", "shrink"])
        self.assertNotIn("subcommands:", text.lower(), "a command has no group")

    def test_the_version_is_one_line(self):
        self.assertRegex(self.succeed("--version"), r"\Apiccolo \d+\.\d+\.\d+\n\Z")

    def test_help_overrides_errors_in_other_options(self):
        for flag in ("--help", "--help-all"):
            self.assertEqual(self.succeed("sim", "--nodes", "0", flag), self.succeed("sim", flag))

    def test_without_a_command_the_error_lists_the_commands(self):
        done = piccolo()
        self.assertEqual((done.code, done.out), (2, ""))
        self.assertRegex(done.err, r"\Apiccolo: .*`node`.*`sim`.*`replay`.*\n\Z")


if __name__ == "__main__":
    main()
