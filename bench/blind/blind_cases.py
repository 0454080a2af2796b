"""Reads cases.toml, and sets up a directory in which a case runs without its aiming."""

import json
import re
import shutil
import subprocess
import tomllib
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
GALLERY = ROOT / "examples/gallery"
# Keys that tell Piccolo where to look: at the top level, and in a node.
AIMING = ("faults", "duration", "link")
NODE_AIMING = ("leader",)
PROGRAM_SECTIONS = ("node", "client")


class Missing(Exception):
    """A program of a case is not installed. The text says how to get it."""


class CannotMeasure(Exception):
    pass


@dataclass(frozen=True)
class Subject:
    """What a campaign tests: a case with its bug, or its twin. cases.toml explains the members."""

    source: Path
    file: str = "piccolo.toml"
    debian: list[str] = field(default_factory=list)
    conda: list[str] = field(default_factory=list)
    npm: list[str] = field(default_factory=list)
    compile: str = ""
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
            aimed = gallery[name]
            defaults = {"source": GALLERY / name, "debian": [aimed["package"]], "invariant": aimed["invariant"],
                        "evidence": aimed["evidence"]}
        cases.append(make_case(name, "public", position, defaults | keys))
    for position, name in enumerate(groups["planted"].pop("bugs")):
        keys = {"source": HERE / "cases/store", "env": {"PLANTED_BUG": name}, "twin": {"env": {"PLANTED_BUG": ""}}}
        cases.append(make_case(name, "planted", position, groups["planted"] | keys))
    return cases


def toml_value(value: object) -> str:
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{json.dumps(key)} = {toml_value(item)}" for key, item in value.items()) + " }"
    return json.dumps(value, ensure_ascii=False)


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
    return "\n".join(lines) + "\n"


def run(words: list[str], directory: Path | None = None) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(words, cwd=directory, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, errors="replace", check=False)


def is_installed(package: str) -> bool:
    return bool(shutil.which("dpkg-query")) and run(["dpkg-query", "-W", "-f=${db:Status-Status}", package]).stdout == "installed"


def install(installer: list[str], packages: list[str], build: Path) -> Path:
    """Returns the prefix that has the packages. The last word of `installer` is the option that takes a prefix."""
    prefix = build / "packages" / "+".join(packages)
    mark = prefix / "installed"
    if not mark.exists():
        if not shutil.which(installer[0]):
            raise Missing(f"install {installer[0]}, which gets {' '.join(packages)}")
        shutil.rmtree(prefix, ignore_errors=True)
        words = [*installer, str(prefix), *packages]
        if run(words).returncode != 0:
            raise Missing(f"this command must succeed: {' '.join(words)}")
        mark.touch()
    return prefix


def set_up(subject: Subject, name: str, build: Path, piccolo_planted: Path) -> Path:
    """Returns the directory with its piccolo.toml, which stays for replays."""
    if missing := [package for package in subject.debian if not is_installed(package)]:
        raise Missing(f"apt-get install {' '.join(missing)}")
    links = {}
    if subject.conda:
        links["pkg"] = install(["micromamba", "create", "-y", "-c", "conda-forge", "-p"], subject.conda, build)
    if subject.npm:
        if not shutil.which("node"):
            raise Missing("apt-get install nodejs npm")
        npm = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--prefix"]
        links["node_modules"] = install(npm, subject.npm, build) / "node_modules"
    if "PLANTED_BUG" in subject.env:
        if not piccolo_planted.is_file():
            raise Missing("cmake --build build/release --target piccolo_planted")
        links["piccolo_planted"] = piccolo_planted
    # With its neighbours, because cases of the gallery share clients.
    copy = build / "cases" / name
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(subject.source.parent, copy)
    directory = copy / subject.source.name
    (directory / "piccolo.toml").write_text(blind_file(subject))
    for link, target in links.items():
        (directory / link).symlink_to(target)
    if subject.compile and (done := run(["sh", "-c", subject.compile], directory)).returncode != 0:
        raise CannotMeasure(f"`{subject.compile}` failed:\n{done.stdout}")
    return directory
