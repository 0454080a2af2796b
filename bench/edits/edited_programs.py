"""The repro files of the gallery and of the README, after edits of their configuration, clients and scripts."""

import re
import shutil
import tomllib
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from edit_trials import Row, first_failures, piccolo, shrink
from bench.bugs.driver import toml_value

Table = dict[str, Any]
KEYS_OF_PROGRAMS = ("setup", "final", "env", "isolation", "node", "client")
FIXED_BY = {"etcd-lock": "control.toml", "in-place-edit": "control.toml"}


def before(kind: str, commands: str) -> Callable[[Table, Path], None]:
    """Runs shell commands before those of all nodes, or of all clients."""
    def edit(programs: Table, _: Path) -> None:
        for section in programs.get(kind, {}).values():
            is_simple = not re.search(r"[;\n&|]|^\w+=", section["run"].strip())
            section["run"] = f"{commands}\n{'exec ' if is_simple else ''}{section['run']}"
    return edit


def add_variable(programs: Table, _: Path) -> None:
    programs.setdefault("env", {})["DEPLOYMENT"] = "staging"


def add_log_lines(programs: Table, gallery: Path) -> None:
    """To each script, and to the clients that have none."""
    for script in [*gallery.glob("*/*.sh"), *gallery.glob("*/*.py")]:
        text = script.read_text()
        if script.suffix == ".sh":
            script.write_text(re.sub(r"\A(#!.*\n)?", r'\1echo "$(date) starting" >&2\n', text, count=1))
        else:
            script.write_text(re.sub(r"(?m)^import ", 'import logging\nlogging.warning("starting")\nimport ', text, count=1))
    before("client", "echo starting")(programs, gallery)


EDITS = {
    "pid file": before("node", "echo $$ >node.pid"),
    "log file": before("node", "date >>starts.log; uname -a >>starts.log"),
    "slow start": before("node", "sleep 0.05"),
    "late client": before("client", "sleep 0.017"),
    "variable": add_variable,
    "log lines": add_log_lines,
}


def write_programs(programs: Table, file: Path) -> None:
    lines = [f"{key} = {toml_value(programs[key])}" for key in KEYS_OF_PROGRAMS[:-2] if key in programs]
    for kind in KEYS_OF_PROGRAMS[-2:]:
        for name, section in programs.get(kind, {}).items():
            lines += [f"[{kind}.{name}]", *(f"{key} = {toml_value(value)}" for key, value in section.items())]
    file.write_text("\n".join(lines) + "\n")


def try_edits(row: Row, program: Path, gallery: Path, case: str, work: Path) -> None:
    for name, edit in EDITS.items():
        copy = Path(shutil.copytree(gallery, work / "edited", symlinks=True))
        programs = tomllib.loads((copy / case / "piccolo.toml").read_text())
        edit(programs, copy)
        write_programs(programs, copy / case / "edited.toml")
        row.try_edit(name, program, copy / case / "repro.toml", "-f", "edited.toml")
        shutil.rmtree(copy)


def readme_rows(program: Path, work: Path) -> Iterator[Row]:
    project = work / "readme/redis"
    project.mkdir(parents=True)
    piccolo(program, project, "init")
    text = (project / "piccolo.toml").read_text()
    # A sync for each write saves the data, but a torn append still keeps Redis from starting.
    repair = "echo y | redis-check-aof --fix appendonlydir/*.manifest; exec "
    fixed = text.replace('run = "redis-server', f'run = "{repair}redis-server')
    (project / "fixed.toml").write_text(fixed.replace("--appendonly yes", "--appendonly yes --appendfsync always"))
    campaign = piccolo(program, project, "--seeds", "1..10", "--shard", "none", "--check", "none", "--json")
    for invariant, seed in sorted(first_failures(campaign).items()):
        row = Row(f"README: {invariant}")
        shrink(program, project / "repro.toml", seed)
        try_edits(row, program, project.parent, project.name, work)
        row.try_fix(program, project / "repro.toml", "-f", "fixed.toml")
        yield row


def gallery_rows(program: Path, gallery: Path, work: Path, is_wanted: Callable[[str], bool]) -> Iterator[Row]:
    if is_wanted("readme"):
        yield from readme_rows(program, work)
    for repro in sorted(gallery.glob("*/repro.toml")):
        row = Row(repro.parent.name)
        if not is_wanted(row.name):
            continue
        try_edits(row, program, gallery, row.name, work)
        if row.name in FIXED_BY:
            row.try_fix(program, repro, "-f", FIXED_BY[row.name])
        yield row
