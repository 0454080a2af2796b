#!/usr/bin/env python3
"""Generates docs/reference/commands.md from the options of the programs.

commands_page.py [--update] PICCOLO    `piccolo-run` must be in the same directory

Fails if the page is stale, or if the section of a command lacks an option of its --help-all.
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
from typing import NamedTuple

sys.dont_write_bytecode = True

import old_names  # noqa: E402

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/commands.md"
UPDATE = "tests/cli/commands_page.py --update build/release/bin/piccolo"
HEAD = f"""# Commands

<!-- Generated: {UPDATE} -->

Use this page to look up a command with all its options. After any command, `--help` (or `-h`) prints the options that most
people need, and `--help-all` prints all.

The simulator's commands, such as `sim` and `replay`, exist in three places:

| you type | to test |
| --- | --- |
| `piccolo run COMMAND` | the unchanged programs of your [`piccolo.toml`](piccolo-toml.md). Without a command, it runs `sim` |
| `WORLD COMMAND` | a [C++ world](../guide/worlds.md). `WORLD` stands for your executable that calls `sim::run` |
| `piccolo COMMAND` | the C++ worlds that are built into Piccolo. This ignores your `piccolo.toml` |

An option works in all three, unless its row or the heading of its table says otherwise. A `TIME` is a number with a unit, such
as `250ms`, `30s` or `2m`. See also the [exit codes](verdicts.md#exit-codes).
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
SIMULATION, CONNECTION, COMMON = "The simulated run", "Connecting to a store", "Common options"
HELP_FLAGS = ("--help", "--help-all")
# Of expand_stress() in programs/src/stress_command.cpp.
STRESS_DEFAULTS = {"--seeds": "1..1000", "--time-budget": "1m, unless you choose the seeds", "--check-determinism": "none"}

NOTES = {
    "init": "See [the tutorial](../start/existing-server.md).",
    "pull": "See [Images](compose.md#images).",
    "cache": "See [The cache](cache.md).",
    "sim": "See [Campaigns](../guide/campaigns.md).",
    "crash-test": "See [Every crash point of a program](../guide/crash-test.md).",
    "stress": "It is a short form of [`piccolo run sim`](#sim), and takes that command's options, with the defaults below. "
              "Put all options before the `--`. The commands `replay`, `shrink`, `when`, `debug` and `diff` can go "
              "there too. See [Find the race in a flaky test](../guide/stress.md).",
    "merge": "See [Continuous integration](../guide/ci.md#shards).",
    "replay": "See [Replaying a run](../guide/replay.md), and [Exports](exports.md) for the files that it can write.",
    "shrink": "See [Shrinking](../guide/shrinking.md).",
    "when": "See [the guide to `when`](../guide/shrinking.md#finding-the-moment-that-decided-a-failure).",
    "debug": "See [Debugging](../guide/debugging.md).",
    "scenario keys": "See [Scenario files](piccolo-toml.md#scenarios).",
    "demo": "See the [overview of the store](../store/overview.md).",
    "node": "See [the configuration file](configuration.md).",
    "certs": "See [the store's security](../store/security.md), and [TLS](../guide/tls.md) for your own services.",
    "status": "See [Monitoring](../store/monitoring.md).",
    "backup": "See [Recovery and upgrades](../store/recovery.md).",
    "restore": "See [Recovery and upgrades](../store/recovery.md).",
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


class Row(NamedTuple):
    group: str
    note: str  # for the heading of the group
    key: str
    usage: str
    meaning: str
    default: str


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

    def rows(self):
        """The row of each option, by its last name."""
        rows = {}
        for key, option in self.options.items():
            group = [each for each in self.options.values() if each.group == option.group]
            note = self.restriction(group)
            own = "" if note else self.restriction([option])
            if option.group == PARAMETERS:
                note = "only in the built-in worlds; your C++ world has its own, which `list` shows"
            meaning = markdown(option.description) + (f" ({own})" if own else "")
            rows[key] = Row(option.group, note, key, option.usage(), meaning, markdown(option.default()))
        return rows

    def section(self, shared):
        synopses = "\n".join(self.synopses())
        examples = "\n".join(self.examples).replace(f"{RUN} ", "piccolo run ").replace("piccolo run stress", "piccolo stress")
        return (f"\n### {self.name}\n\n" + wrap(f"{self.description}. {NOTES.get(self.name, '')}")
                + f"\n```text\n{synopses}\n```\n\nFor example:\n"
                + f"\n```sh not-run=needs your files; tests/cli/examples_test.py runs it\n{examples}\n```\n"
                + tables(row for row in self.rows().values() if row not in shared) + self.links(shared))

    def links(self, shared):
        """Names the shared options of this command: a whole table, or some of its rows."""
        items = []
        own = [row for row in self.rows().values() if row in shared]
        for heading in dict.fromkeys(shared.values()):
            rows = [row for row in own if shared[row] == heading]
            link = f"[{heading}](#{anchor(heading)})"
            if rows and len(rows) == list(shared.values()).count(heading):
                items.append(f"* {link}: all\n")
            elif rows:
                items.append(wrap(f"* {link}: " + ", ".join(f"`{row.key}`" for row in rows), indent="  "))
        return "\n**Shared options**\n\n" + "".join(items) if items else ""


def wrap(text, indent=""):
    return textwrap.fill(text, 130, break_long_words=False, break_on_hyphens=False, subsequent_indent=indent) + "\n"


def anchor(heading):
    return heading.lower().replace(" ", "-")


def table(head, lines):
    return "".join("| " + " | ".join(cell.replace("|", "\\|") for cell in cells).rstrip() + " |\n"
                   for cells in [head, ["---"] * len(head), *lines])


def cells_of(row):
    return [f"`{row.usage}`", row.meaning, row.default]


def tables(rows):
    groups = {}
    for row in sorted(rows, key=lambda each: each.group != ARGUMENTS):
        groups.setdefault((row.group, row.note), []).append(cells_of(row))
    return "".join(f"\n**{group}**" + (f" ({note})" if note else "") + "\n\n"
                   + table(["argument" if group == ARGUMENTS else "option", "meaning", "default"], lines)
                   for (group, note), lines in groups.items())


def markdown(text):
    """Puts flags and variables into backticks, and links to the page about faults."""
    text = re.sub(r"Kinds: \S+", "See [Faults](faults.md) for the kinds", text)
    text = text.replace("syntax: docs/reference/faults.md", "[syntax](faults.md)")
    return re.sub(r"(`[^`]*`)|(?<![\w-])(--\w[\w-]*|\$\w+)", lambda found: found[1] or f"`{found[2]}`", text)


def output_of(*words):
    return subprocess.run(words, capture_output=True, text=True, check=True).stdout


def rows_of_help(program, command):
    """The heading, the first word and the text of each row of --help-all."""
    text = output_of(program, *command.split(), "--help-all").partition("\nUsage: ")[2]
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
        self.separate(SIMULATION, self.commands["diff"].options)  # it has no options of its own
        self.separate(CONNECTION, {key: each for key, each in self.commands["status"].options.items() if key != "--json"})
        self.add_stress_options()
        self.shared = self.shared_rows()

    def add(self, program, name, entry):
        command = self.commands.setdefault(name, Command(name))
        command.description, command.examples = entry["description"], entry["examples"]
        command.programs.append(program)
        rows = {word.split(",")[-1]: (heading, text) for heading, word, text in self.help[program, name]}
        for each in entry["arguments"] + entry["options"]:
            key = each["names"][-1].strip("[].")
            if key in HELP_FLAGS:
                continue
            group, text = rows[key]
            option = command.options.setdefault(key, Option(each["names"], each["value"], each["description"], group))
            if (option.description, option.group) != (each["description"], group):
                sys.exit(f"`{name} {key}` has another description or group in {OWN} than in {RUN}")
            option.defaults[program] = "(required)" if text.endswith("(required)") else each["default"]

    def separate(self, group, options):
        """Moves these options from "Options" to the group, in each command that has all of them."""
        shared = {key for key, option in options.items() if option.group == OPTIONS}
        for command in self.commands.values():
            if shared <= set(command.options):
                for key in shared:
                    command.options[key].group = group

    def add_stress_options(self):
        """It passes all options on to `sim`. These have other defaults."""
        for key, default in STRESS_DEFAULTS.items():
            self.commands["stress"].options[key] = replace(self.commands["sim"].options[key], defaults={RUN: default})

    def users_of(self, row):
        return [command.name for command in self.commands.values() if command.rows().get(row.key) == row]

    def shared_rows(self):
        """Each row that several commands have, with the heading under which it is listed once."""
        rows = {row: None for command in self.commands.values() for row in command.rows().values() if row.group != ARGUMENTS}
        headings = {row: COMMON if row.group == OPTIONS else row.group for row in rows if len(self.users_of(row)) > 1}
        return dict(sorted(headings.items(), key=lambda each: each[1] != COMMON))

    def shared_chapter(self):
        text = "\n## Shared options\n\nThe section of each command says which of these it has.\n"
        for heading in dict.fromkeys(self.shared.values()):
            rows = [row for row, each in self.shared.items() if each == heading]
            note = rows[0].note if all(row.note == rows[0].note for row in rows) else ""
            text += f"\n### {heading}\n\n" + (f"These exist {note}.\n\n" if note else "")
            head = ["option", "meaning", "default"]
            lines = [cells_of(row if row.note in (note, "") else row._replace(meaning=f"{row.meaning} ({row.note})"))
                     for row in rows]
            if heading == COMMON:
                head.append("commands")
                lines = [[*cells, ", ".join(f"`{name}`" for name in self.users_of(row))] for cells, row in zip(lines, rows)]
            text += table(head, lines)
        return text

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
            text += f"\n## {heading}\n" + "".join(command.section(self.shared) for command in commands)
        text += f"\n## {TOP_LEVEL}\n\nA C++ world has these options too, except `--version`.\n"
        text += tables(self.commands[""].rows().values())
        return text + self.shared_chapter() + OUTPUT_PATHS + renames()

    def missing_from(self, page):
        """Each option of a --help that the command's section does not list. This does not rely on the JSON."""
        sections = dict(re.findall(r"(?ms)^###? ([^\n]+)\n(.*?)(?=^##|\Z)", page))
        missing = []
        for (program, name), rows in self.help.items():
            if name and self.leaves(name) != [self.commands[name]]:
                continue  # only has subcommands
            section = sections.get(name or TOP_LEVEL, "")
            section += "".join(sections[heading] for heading in re.findall(r"(?m)^\* \[(.+)\]\(.*\): all$", section))
            if not name and program == RUN:  # its help has those of the default command too
                rows = [row for row in rows if row[0] == OPTIONS]
            named = re.findall(r"(?m)^\| `([^`]+)`", section) + re.findall(r"(?m)^\* \[.*\n(?:  .*\n)*", section)
            listed = {*re.findall(r"--[\w-]+", " ".join(named)), *HELP_FLAGS}
            flags = [word.split(",")[-1] for _, word, _ in rows if word.startswith("-")]
            missing += [f"{program} {name} {flag}" for flag in flags if flag not in listed]
        return missing


def renames():
    rows = []
    for where, old, new in old_names.OPTIONS:
        commands = [f"{each} " for each in where.split(", ")] if old in old_names.STILL_IN_USE else [""]
        rows += [(command + old, command + new) for command in commands]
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
