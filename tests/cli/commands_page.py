#!/usr/bin/env python3
"""Generates docs/reference/commands.md from the options of the programs.

commands_page.py [--update] PICCOLO    `piccolo-run` must be in the same directory

Fails if the page is stale, or if the section of a command lacks an option of its --help.
"""

import argparse
import difflib
import json
import re
import subprocess
import sys
import textwrap
from dataclasses import dataclass, field, replace
from pathlib import Path

sys.dont_write_bytecode = True

import old_names  # noqa: E402

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/commands.md"
UPDATE = "tests/cli/commands_page.py --update build/release/bin/piccolo"
HEAD = f"""# Commands

<!-- Generated: {UPDATE} -->

Use this page to look up a command with all its options. `--help` after any command prints the same facts.

The simulator's commands, such as `sim` and `replay`, exist in three places:

| you type | to test |
| --- | --- |
| `piccolo run COMMAND` | the existing programs of your [`piccolo.toml`](piccolo-toml.md). Without a command, it runs `sim` |
| `WORLD COMMAND` | a [C++ world](../guide/worlds.md). `WORLD` stands for your executable that calls `sim::run` |
| `piccolo COMMAND` | the C++ worlds that are built into Piccolo. This ignores your `piccolo.toml` |

An option works in all three, unless its row or the heading of its table says otherwise. A `TIME` is a number with a unit, such
as `250ms`, `30s` or `2m`. See also the [exit codes](exit-codes.md).
"""
OUTPUT_PATHS = """
## Paths of outputs

So that a typo cannot destroy a file, a command exits with 2 before it starts if an output option names one of its inputs, a
program, or another of its outputs. The inputs include the files that the commands in `piccolo.toml` name, but not other files
that those programs open. The one exception is `shrink repro.toml -o repro.toml`, which continues to shrink the file in place.
"""
OWN, RUN = "piccolo", "piccolo-run"
# `piccolo` passes these on to piccolo-run.
FORWARDED = ("run", "crash-test", "stress")
TOP_LEVEL = "Without a command"
# Groups of --help. The options that describe a run get a table of their own, because "Options" would have forty rows.
ARGUMENTS, OPTIONS, PROGRAMS, PARAMETERS = "Arguments", "Options", "Programs", "World parameters"
SIMULATION = "The simulated run"
# Of expand_stress() in programs/src/stress_command.cpp.
STRESS_DEFAULTS = {"--seeds": "1..1000", "--time-budget": "1m, unless you choose the seeds", "--check": "none"}

NOTES = {
    "init": "See [the tutorial](../start/existing-server.md).",
    "pull": "See [Images](images.md).",
    "sim": "See [Campaigns](../guide/campaigns.md).",
    "crash-test": "See [Every crash point of a program](../guide/crash-test.md).",
    "stress": "It is a short form of [`piccolo run sim`](#sim), and also takes that command's options for the simulated run and "
              "for bundles. Put all options before the `--`. The commands `replay`, `shrink`, `when`, `debug` and `diff` can go "
              "there too. See [Find the race in a flaky test](../guide/stress.md).",
    "merge": "See [Continuous integration](../guide/ci.md).",
    "replay": "See [Replaying a run](../guide/replay.md), and [Exports](exports.md) for the files that it can write.",
    "shrink": "See [Shrinking](../guide/shrinking.md).",
    "when": "See [the guide to `when`](../guide/when.md).",
    "debug": "See [Debugging](../guide/debugging.md).",
    "scenario keys": "See [Scenario files](scenario-file.md).",
    "demo": "See the [overview of the store](../store/overview.md).",
    "node": "See [the configuration file](configuration.md).",
    "certs": "See [Security](../store/security.md).",
    "status": "See [Monitoring](../store/monitoring.md).",
    "backup": "See [Failures and recovery](../store/recovery.md).",
    "restore": "See [Failures and recovery](../store/recovery.md).",
}


@dataclass
class Option:
    names: list[str]
    value: str
    description: str
    group: str
    defaults: dict[str, str] = field(default_factory=dict)  # by each program that has the option

    def usage(self):
        return f"{', '.join(self.names)} {self.value}".strip() if self.group != ARGUMENTS else self.names[0].strip("[].")

    def in_synopsis(self):
        if self.usage() == "COMMAND":  # the parser takes it for optional, and the command then refuses to go without
            return "-- COMMAND..."
        return self.names[0].replace("[", "[-- ") if self.description.startswith("After `--`") else self.names[0]

    def default(self):
        own, run = self.defaults.get(OWN), self.defaults.get(RUN)
        if self.names == ["--world"]:
            return "the first"
        return f"`piccolo run`: {run}. C++ worlds: {own}" if own and run and own != run else own or run or ""


@dataclass
class Command:
    name: str  # "member add"
    description: str = ""
    examples: list[str] = field(default_factory=list)
    programs: list[str] = field(default_factory=list)
    options: dict[str, Option] = field(default_factory=dict)  # by the last name

    def synopses(self):
        words = [self.name, "[OPTIONS]"] + [each.in_synopsis() for each in self.options.values() if each.group == ARGUMENTS]
        if self.programs == [OWN] or self.name in FORWARDED:
            programs = ["piccolo"]
        else:
            programs = ["piccolo run"] + ["WORLD"] * (OWN in self.programs)
        return [" ".join([program, *words]) for program in programs]

    def restriction(self, options):
        """Where these options exist, if the command exists in more places."""
        programs = {program for option in options for program in option.defaults}
        if programs == set(self.programs):
            return ""
        if all(option.names == ["--world"] for option in options):
            return "only in a C++ program that has several worlds"
        return "only in `piccolo run`" if programs == {RUN} else "only in C++ worlds"

    def table(self, group):
        options = [option for option in self.options.values() if option.group == group]
        if group == OPTIONS and sum(option.group != ARGUMENTS for option in self.options.values()) == 1:
            return "\nIts only option is `--help`.\n"
        restriction = self.restriction(options)
        title = f"**{group}**" + (f" ({restriction})" if restriction else "")
        if group == PARAMETERS:
            title = f"**{group}** (only in the built-in worlds; your C++ world has its own, which `list` shows)"
        text = f"\n{title}\n\n| {'argument' if group == ARGUMENTS else 'option'} | meaning | default |\n| --- | --- | --- |\n"
        for option in sorted(options, key=lambda each: "--help" in each.names):
            own = "" if restriction else self.restriction([option])
            meaning = markdown(option.description) + (f" ({own})" if own else "")
            cells = [f"`{option.usage()}`", meaning, markdown(option.default())]
            text += "| " + " | ".join(cell.replace("|", "\\|") for cell in cells).rstrip() + " |\n"
        return text

    def tables(self):
        groups = {option.group: None for option in self.options.values()}
        first = [group for group in (ARGUMENTS, OPTIONS, PROGRAMS, SIMULATION) if group in groups]
        return "".join(map(self.table, first + sorted(set(groups) - set(first))))

    def section(self):
        synopses = "\n".join(self.synopses())
        examples = "\n".join(self.examples).replace(f"{RUN} ", "piccolo run ").replace("piccolo run stress", "piccolo stress")
        return (f"\n### {self.name}\n\n" + wrap(f"{self.description}. {NOTES.get(self.name, '')}")
                + f"\n```text\n{synopses}\n```\n\nFor example:\n"
                + f"\n```sh not-run=needs your files; tests/cli/examples_test.py runs it\n{examples}\n```\n"
                + self.tables())


def wrap(text):
    return textwrap.fill(text, 130, break_long_words=False, break_on_hyphens=False) + "\n"


def markdown(text):
    """Puts flags and variables into backticks, and links to the page about faults."""
    text = re.sub(r"Kinds: \S+", "See [Faults](faults.md) for the kinds", text)
    text = text.replace("syntax: docs/reference/faults.md", "[syntax](faults.md)")
    return re.sub(r"(`[^`]*`)|(?<![\w-])(--\w[\w-]*|\$\w+)", lambda found: found[1] or f"`{found[2]}`", text)


def output_of(*words):
    return subprocess.run(words, capture_output=True, text=True, check=True).stdout


def rows_of_help(program, command):
    """The heading, the first word and the text of each row of --help."""
    text = output_of(program, *command.split(), "--help").partition("\nUsage: ")[2]
    return [(heading, row.split()[0], " ".join(row.split()))
            for heading, rows in re.findall(r"(?m)^(\S.*):\n((?:  .*\n)+)", text) if not heading.startswith("Example")
            for row in re.findall(r"(?m)^  \S.*\n(?:   .*\n)*", rows)]


class Reference:
    def __init__(self, piccolo):
        self.commands = {}
        self.help = {}  # (program, "member add"): the rows
        for program in (OWN, RUN):
            for entry in json.loads(output_of(piccolo.with_name(program), "--generate", "json")):
                name = entry["command"].partition(" ")[2]
                if program == RUN or name not in FORWARDED:
                    self.help[program, name] = rows_of_help(piccolo.with_name(program), name)
                    self.add(program, name, entry)
        self.separate_simulation_options()
        self.add_stress_options()

    def add(self, program, name, entry):
        command = self.commands.setdefault(name, Command(name))
        command.description, command.examples = entry["description"], entry["examples"]
        command.programs.append(program)
        rows = {word.split(",")[-1]: (heading, text) for heading, word, text in self.help[program, name]}
        for each in entry["arguments"] + entry["options"]:
            key = each["names"][-1].strip("[].")
            group, text = rows[key]
            option = command.options.setdefault(key, Option(each["names"], each["value"], each["description"], group))
            if (option.description, option.group) != (each["description"], group):
                sys.exit(f"`{name} {key}` has another description or group in {OWN} than in {RUN}")
            option.defaults[program] = "(required)" if text.endswith("(required)") else each["default"]

    def separate_simulation_options(self):
        """`diff` has no options except those that describe a run."""
        shared = {key for key, option in self.commands["diff"].options.items() if option.group == OPTIONS and key != "--help"}
        for command in self.commands.values():
            if shared <= set(command.options):
                for key in shared:
                    command.options[key].group = SIMULATION

    def add_stress_options(self):
        """It passes them on to `sim`, so its --help does not list them."""
        for key, option in self.commands["sim"].options.items():
            if option.group == OPTIONS:
                default = STRESS_DEFAULTS.get(key, option.defaults[RUN])
                self.commands["stress"].options[key] = replace(option, defaults={RUN: default})

    def leaves(self, name):
        return [command for other, command in self.commands.items() if other.startswith(name + " ")] or [self.commands[name]]

    def chapters(self):
        """The commands under the headings of the programs' own --help."""
        chapters = {}
        for program in (RUN, OWN):
            for heading, name, _ in self.help[program, ""]:
                if name in self.commands and (program == RUN or self.commands[name].programs == [OWN]):
                    chapters.setdefault(heading, []).extend(self.leaves(name))
        return chapters

    def index(self):
        places = {(OWN, RUN): "all three", (RUN,): "`piccolo run`", (OWN,): "`piccolo`"}
        text = "\n## Index\n\n| command | in | purpose |\n| --- | --- | --- |\n"
        for heading, commands in self.chapters().items():
            text += f"| **{heading}** | | |\n"
            for each in commands:
                place = "`piccolo`, `piccolo run`" if each.name in FORWARDED else places[tuple(each.programs)]
                text += f"| [`{each.name}`](#{each.name.replace(' ', '-')}) | {place} | {each.description} |\n"
        return text

    def page(self):
        text = HEAD + self.index()
        for heading, commands in self.chapters().items():
            text += f"\n## {heading}\n" + "".join(command.section() for command in commands)
        text += f"\n## {TOP_LEVEL}\n\nA C++ world has these options too, except `--version`.\n" + self.commands[""].tables()
        return text + OUTPUT_PATHS + renames()

    def missing_from(self, page):
        """Each option of a --help that the command's section does not list. This does not rely on the JSON."""
        sections = dict(re.findall(r"(?ms)^###? ([^\n]+)\n(.*?)(?=^##|\Z)", page))
        missing = []
        for (program, name), rows in self.help.items():
            if name and self.leaves(name) != [self.commands[name]]:
                continue  # only has subcommands
            section = sections.get(name or TOP_LEVEL, "")
            listed = " ".join(re.findall(r"(?m)^(?:\||Its only option is) `([^`]+)`", section)).replace(",", " ").split()
            flags = [word.split(",")[-1] for _, word, _ in rows if word.startswith("-")]
            missing += [f"{program} {name} {flag}" for flag in flags if flag not in listed]
        return missing


def renames():
    rows = [(old, new) for _, old, new in old_names.OPTIONS]
    keys = old_names.SCENARIO_KEYS + old_names.CONFIG_KEYS
    rows += [(f"{section}.{old}".lstrip("."), f"{section}.{new}".lstrip(".")) for section, old, new in keys]
    rows += dict.fromkeys((f'"{old}"', f'"{new}"') for _, old, new in old_names.VALUES)
    text = "\n## Old names\n\nThese options, keys and values also have an old name. It still works, and some of the old\n"
    text += "values also appear in the files that Piccolo writes.\n"
    return text + "\n| old | new |\n| --- | --- |\n" + "".join(f"| `{old}` | `{new}` |\n" for old, new in rows)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--update", action="store_true", help="write the page")
    parser.add_argument("piccolo", type=Path)
    arguments = parser.parse_args()
    reference = Reference(arguments.piccolo.absolute())
    page = reference.page()
    if arguments.update:
        PAGE.write_text(page, encoding="utf-8")
    stored = PAGE.read_text(encoding="utf-8")
    problems = [f"an option is missing from its section: {each}" for each in reference.missing_from(stored)]
    if stored != page:
        sys.stdout.writelines(difflib.unified_diff(stored.splitlines(True), page.splitlines(True), "page", "programs", n=0))
        problems.append(f"it is stale; regenerate it with: {UPDATE}")
    if problems:
        sys.exit("\n".join(f"docs/reference/commands.md: {each}" for each in problems))


if __name__ == "__main__":
    main()
