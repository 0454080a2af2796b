"""Gets the programs that a case needs, for the gallery and for bench/blind."""

import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

PREFIXES = Path(__file__).resolve().parents[2] / "build/packages"


class Missing(Exception):
    """A program of a case is not installed. The text says how to get it."""


def run(words: list[str], directory: Path | None = None) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(words, cwd=directory, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, errors="replace", check=False)


def is_installed(package: str) -> bool:
    return bool(shutil.which("dpkg-query")) and run(["dpkg-query", "-W", "-f=${db:Status-Status}", package]).stdout == "installed"


def install(installer: list[str], packages: list[str]) -> Path:
    """Returns the prefix that has the packages. The last word of `installer` is the option that takes a prefix."""
    prefix = PREFIXES / "+".join(packages)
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


@dataclass(frozen=True)
class Packages:
    """cases.toml explains the members."""

    debian: list[str] = field(default_factory=list)
    conda: list[str] = field(default_factory=list)
    npm: list[str] = field(default_factory=list)
    compile: str = ""

    def provide(self, directory: Path) -> None:
        """Installs what is missing from conda-forge and npm, links it into the directory, and compiles there."""
        if missing := [package for package in self.debian if not is_installed(package)]:
            raise Missing(f"apt-get install {' '.join(missing)}")
        links = {}
        if self.conda:
            links["pkg"] = install(["micromamba", "create", "-y", "-c", "conda-forge", "-p"], self.conda)
        if self.npm:
            if not shutil.which("node", path="/usr/bin") or not shutil.which("npm"):
                raise Missing("apt-get install nodejs npm")
            npm = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--prefix"]
            links["node_modules"] = install(npm, self.npm) / "node_modules"
        for name, target in links.items():
            (directory / name).unlink(missing_ok=True)
            (directory / name).symlink_to(target)
        if self.compile and (done := run(["sh", "-c", self.compile], directory)).returncode != 0:
            raise Missing(f"this command must succeed in {directory}: {self.compile}\n{done.stdout}")
