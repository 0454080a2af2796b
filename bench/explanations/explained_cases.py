"""The cases of the benchmark, and the judgement of an explanation by its label."""

import re
import sys
import tomllib
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2]))
from examples.gallery.packages import Missing, Packages  # noqa: E402

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
GROUPS = ("gallery", "services", "zoo")
__all__ = ["GROUPS", "ROOT", "Case", "Explanation", "Missing", "flaws_of", "read_cases"]


@dataclass(frozen=True, kw_only=True)
class Case(Packages):
    """cases.toml explains the members."""

    group: str
    name: str
    needs: list[set[str]]
    may: set[str]
    facts: list[str] = field(default_factory=list)
    directory: str = ""
    invariant: str = ""
    options: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Explanation:
    """Of a shrunk run."""

    detail: str  # the message of the failure, and its evidence
    path: str
    faults: list[str]  # the lines of the repro file
    needless: list[str]  # those without which the run still fails
    kinds: set[str]  # of the faults that were injected

    @property
    def has_path(self) -> bool:
        return "path of `" in self.path

    @property
    def text(self) -> str:
        """A path must explain its failure by itself."""
        if self.has_path:
            return self.detail.partition("\n")[0] + "\n" + self.path
        return "\n".join([self.detail, self.path, *self.faults])

    @property
    def blamed(self) -> list[str]:
        return re.findall(r"(?m)^ *[\d.]+  fault: (.*)", self.path) if self.has_path else self.faults


def read_cases() -> list[Case]:
    sections: dict[str, Any] = tomllib.loads((HERE / "cases.toml").read_text())
    gallery: dict[str, Any] = tomllib.loads((ROOT / "examples/gallery/cases.toml").read_text())

    def kinds(names: list[str]) -> set[str]:
        return {kind for name in names for kind in sections["kinds"].get(name, [name])}

    cases = []
    for group in GROUPS:
        for name, keys in sections[group].items():
            keys = keys | {"needs": [kinds(names) for names in keys["needs"]], "may": kinds(keys.get("may", []))}
            if group == "gallery":
                inherited = ("debian", "conda", "npm", "compile", "invariant")
                keys |= {key: value for key, value in gallery[name].items() if key in inherited}
                keys["directory"] = f"examples/gallery/{name}"
            cases.append(Case(group=group, name=name, **keys))
    return cases


def verbs_of(lines: list[str]) -> Counter[str]:
    """A path has the hosts in place of roles, and no planned times, so only the first words of faults can be compared."""
    return Counter(re.sub(r"^[\d.]+[a-z]+ ", "", line).split()[0] for line in lines)


def flaws_of(case: Case, explanation: Explanation) -> list[str]:
    """Empty if it names the cause, and blames nothing else."""
    flaws = [f"has no fault of the kinds {', '.join(sorted(kinds))}" for kinds in case.needs if not kinds & explanation.kinds]
    needed = [line for line in explanation.faults if line not in explanation.needless]
    blamed = verbs_of(explanation.blamed)
    flaws += [f"omits a fault that it needs: {verb}" for verb in verbs_of(needed) - blamed]
    flaws += [f"does not match /{fact}/" for fact in case.facts if not re.search(fact, explanation.text)]
    if others := explanation.kinds - case.may.union(*case.needs):
        flaws.append(f"blames other kinds: {', '.join(sorted(others))}")
    extra = blamed - verbs_of(needed)
    flaws += [f"blames a fault that it does not need: {line}" for line in explanation.needless if verbs_of([line]) & extra]
    return flaws
