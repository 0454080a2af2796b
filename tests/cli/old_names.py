"""All options, values and keys that have been renamed. old_names_test.py tests each; the command reference lists them."""

from typing import NamedTuple


class Rename(NamedTuple):
    where: str
    old: str
    new: str


OPTIONS = (
    Rename("sim", "--seed-patience", "--seed-timeout"),
    Rename("world options", "--events-max", "--iterations-max"),
    Rename("node, demo, backup, restore", "--folder", "--directory"),
    Rename("sim", "--check", "--check-determinism"),
    Rename("replay", "--jsonl", "--trace"),
    Rename("shrink, when", "--time-budget", "--cpu-budget"),
)
# Other commands have these old names as options with another meaning.
STILL_IN_USE = ("--check", "--jsonl", "--time-budget")
# `where` is a key of scenario files. `heal` is an option too.
VALUES = (
    Rename("heal", "drawn", "random"),
    Rename("heal", "core", "subset"),
    Rename("layout", "drawn", "random"),
    Rename("kernels", "drawn", "random"),
    Rename("kernels", "usual", "default"),
)
# `where` is the section.
SCENARIO_KEYS = (
    Rename("", "about", "description"),
    Rename("", "events_max", "iterations_max"),
    Rename("link", "spread", "jitter"),
    Rename("link", "shape", "distribution"),
)
CONFIG_KEYS = (
    Rename("store", "folder", "directory"),
    Rename("tls", "authority", "ca"),
)
