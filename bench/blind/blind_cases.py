"""Reads cases.toml, and sets up a directory in which a case runs without its aiming."""

import re
import shutil
import sys
import tomllib
from dataclasses import dataclass, field, fields, replace
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.bugs.driver import toml_value  # noqa: E402
from examples.gallery.packages import Missing, Packages  # noqa: E402

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
GALLERY = ROOT / "examples/gallery"
# Keys that tell Piccolo where to look: at the top level, and in a node.
AIMING = ("faults", "duration", "link")
NODE_AIMING = ("leader",)
PROGRAM_SECTIONS = ("node", "client")


@dataclass(frozen=True, kw_only=True)
class Subject(Packages):
    """What a campaign tests: a case with its bug, or its twin. cases.toml explains the members."""

    source: Path
    file: str = "piccolo.toml"
    faults: str = ""
    env: dict[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Case:
    name: str
    group: str
    is_held_out: bool
    subject: Subject
    twin: Subject | None
    invariant: str | None
    evidence: list[str]
    excluded: list[str]

    def is_shown_by(self, log: str) -> bool:
        return all(re.search(each, log) for each in self.evidence) and not any(re.search(each, log) for each in self.excluded)


def make_case(name: str, group: str, position: int, keys: dict[str, Any]) -> Case:
    twin, invariant = keys.pop("twin", None), keys.pop("invariant", None)
    evidence, excluded = keys.pop("evidence", []), keys.pop("excluded", [])
    subject = Subject(**keys)
    is_held_out = position % 3 == 2
    return Case(name, group, is_held_out, subject, replace(subject, **twin) if twin else None, invariant, evidence, excluded)


def read_cases() -> list[Case]:
    groups = tomllib.loads((HERE / "cases.toml").read_text())
    gallery = tomllib.loads((GALLERY / "cases.toml").read_text())
    cases = []
    for position, (name, keys) in enumerate(groups["public"].items()):
        defaults: dict[str, Any] = {"source": HERE / "cases" / name}
        if not defaults["source"].is_dir():
            shared = ["invariant", "evidence", *(each.name for each in fields(Packages))]
            defaults = {"source": GALLERY / name} | {key: value for key, value in gallery[name].items() if key in shared}
        cases.append(make_case(name, "public", position, defaults | keys))
    for position, name in enumerate(groups["planted"].pop("bugs")):
        keys = {"source": HERE / "cases/store", "env": {"PLANTED_BUG": name}, "twin": {"env": {"PLANTED_BUG": ""}}}
        cases.append(make_case(name, "planted", position, groups["planted"] | keys))
    return cases


def blind_file(subject: Subject) -> str:
    """The text of its piccolo.toml, without the aiming."""
    keys = tomllib.loads((subject.source / subject.file).read_text())
    if subject.env:
        keys["env"] = keys.get("env", {}) | subject.env
    lines = [f"{key} = {toml_value(value)}" for key, value in keys.items() if key not in AIMING + PROGRAM_SECTIONS]
    for section in PROGRAM_SECTIONS:
        for name, program in keys.get(section, {}).items():
            lines += ["", f"[{section}.{name}]"]
            lines += [f"{key} = {toml_value(value)}" for key, value in program.items() if key not in NODE_AIMING]
    if subject.faults:
        lines += ["", "[faults]", f"kinds = {toml_value(subject.faults)}"]
    return "\n".join(lines) + "\n"


def set_up(subject: Subject, name: str, build: Path, piccolo_planted: Path) -> Path:
    """Returns the directory with its piccolo.toml, which stays for replays."""
    # With its neighbours, because cases of the gallery share clients.
    copy = build / name
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(subject.source.parent, copy, ignore=shutil.ignore_patterns("pkg", "node_modules"))
    directory = copy / subject.source.name
    (directory / "piccolo.toml").write_text(blind_file(subject))
    subject.provide(directory)
    if "PLANTED_BUG" in subject.env:
        if not piccolo_planted.is_file():
            raise Missing("cmake --build build/release --target piccolo_planted")
        (directory / "piccolo_planted").symlink_to(piccolo_planted)
    return directory
