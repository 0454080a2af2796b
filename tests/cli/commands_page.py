#!/usr/bin/env python3
"""Generates docs/reference/commands.md from the options of the programs, and fails if the page is stale.

commands_page.py [--update] PICCOLO    `piccolo-run` must be in the same directory
"""

import argparse
import difflib
import json
import re
import subprocess
import sys
import textwrap
from dataclasses import dataclass, field
from pathlib import Path

sys.dont_write_bytecode = True

import old_names  # noqa: E402

PAGE = Path(__file__).resolve().parents[2] / "docs/reference/commands.md"
UPDATE = "tests/cli/commands_page.py --update build/release/bin/piccolo"
HEAD = f"""# Commands

<!-- Generated: {UPDATE} -->

`piccolo`, `piccolo run` and every program that calls `sim::run` have the simulator commands. A world's parameters are options
too; `list` shows them. Defaults are in brackets. See also the [exit codes](exit-codes.md).

`piccolo run COMMAND` tests your `piccolo.toml`. `piccolo COMMAND` simulates the built-in worlds, and ignores that file.

A command exits with 2 before it starts if an output option names one of its inputs, a program, or the path of another output.
Inputs include the files that the commands in `piccolo.toml` name, but not other files that those programs open. The exception
is `shrink repro.toml -o repro.toml`, which continues to shrink in place.
"""
OWN, RUN = "piccolo", "piccolo-run"


@dataclass
class Option:
    usage: str
    description: str
    commands: list[str] = field(default_factory=list)
    defaults: dict[str, str] = field(default_factory=dict)  # by program

    def line(self):
        own, run = self.defaults.get(OWN), self.defaults.get(RUN)
        default = f"{own}; `run`: {run}" if own and run and own != run else own or run
        return wrap(f"* `{self.usage}`: {self.description}" + (f" [{default}]" if default else ""), "  ")


def wrap(text, indent=""):
    return textwrap.fill(text, 130, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False) + "\n"


def output_of(*words):
    return subprocess.run(words, capture_output=True, text=True, check=True).stdout


class Reference:
    def __init__(self, piccolo):
        self.commands = {}  # "member add": its entry in the JSON
        self.programs = {}  # "member add": the programs that implement it
        self.options = {}
        parameters = set(re.findall(r"(?m)^ +(--[\w-]+)", output_of(piccolo, "list")))
        for program in (OWN, RUN):
            for command in json.loads(output_of(piccolo.with_name(program), "--generate", "json")):
                name = command["command"].partition(" ")[2]
                if program == OWN and name in ("run", "crash-test"):
                    continue  # they start piccolo-run
                self.commands[name] = command
                self.programs.setdefault(name, set()).add(program)
                for option in command["arguments"] + command["options"]:
                    is_parameter = option["names"][0] in parameters and option["value"]
                    if "--help" not in option["names"] and not is_parameter:
                        self.add(program, name, option)

    def add(self, program, command, option):
        usage = ", ".join(option["names"])
        usage = f"{usage} {option['value']}".strip() if usage.startswith("-") else usage.strip("[].")
        entry = self.options.setdefault((usage, option["description"]), Option(usage, option["description"]))
        entry.defaults[program] = option["default"]
        if command not in entry.commands:
            entry.commands.append(command)

    def lines_of(self, name):
        return "".join(option.line() for option in self.options.values() if option.commands == [name])

    def section(self, title, programs, prefix=lambda name: ""):
        text = f"\n## {title}\n"
        for name, command in self.commands.items():
            has_subcommands = any(other.startswith(name + " ") for other in self.commands)
            if name and self.programs[name] == programs and not has_subcommands:
                usage = " ".join([prefix(name) + name, *(each["names"][0] for each in command["arguments"])])
                lines = self.lines_of(name)
                examples = "\n".join(command["examples"]).replace(f"{RUN} ", "piccolo run ")
                text += "\n" + wrap(f"**`{usage}`**: {command['description']}.") + f"\n```sh\n{examples}\n```\n"
                text += "\n" + lines if lines else ""
        return text

    def shared(self):
        groups = {}
        for option in self.options.values():
            if len(option.commands) > 1:
                groups.setdefault((tuple(option.commands), RUN if list(option.defaults) == [RUN] else OWN), []).append(option)
        text = "\n## Shared options\n"
        for (commands, program), options in sorted(groups.items(), key=lambda group: -len(group[1])):
            names = ", ".join(f"`{name}`" for name in commands)
            text += "\n" + wrap(f"For {names}{' of `piccolo run`' * (program == RUN)}:") + "\n"
            text += "".join(option.line() for option in options)
        return text + "\nWithout a command:\n\n" + self.lines_of("")

    def page(self):
        return (HEAD + self.section("Simulator", {OWN, RUN})
                + self.section("Existing programs", {RUN}, lambda name: "piccolo " if name == "crash-test" else "piccolo run ")
                + self.section("Store (`piccolo` only)", {OWN}) + self.shared() + renames())


def renames():
    rows = [(old, new) for _, old, new in old_names.OPTIONS]
    keys = old_names.SCENARIO_KEYS + old_names.CONFIG_KEYS
    rows += [(f"{section}.{old}".lstrip("."), f"{section}.{new}".lstrip(".")) for section, old, new in keys]
    rows += dict.fromkeys((f'"{old}"', f'"{new}"') for _, old, new in old_names.VALUES)
    text = "\n## Old names\n\nThese options, keys and values still work, and the files that Piccolo writes keep them.\n\n"
    return text + "| old | new |\n| --- | --- |\n" + "".join(f"| `{old}` | `{new}` |\n" for old, new in rows)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--update", action="store_true", help="write the page")
    parser.add_argument("piccolo", type=Path)
    arguments = parser.parse_args()
    page = Reference(arguments.piccolo.absolute()).page()
    if arguments.update:
        PAGE.write_text(page, encoding="utf-8")
    stored = PAGE.read_text(encoding="utf-8")
    if stored != page:
        sys.stdout.writelines(difflib.unified_diff(stored.splitlines(True), page.splitlines(True), "page", "programs", n=0))
        sys.exit(f"docs/reference/commands.md is stale; regenerate it with: {UPDATE}")


if __name__ == "__main__":
    main()
