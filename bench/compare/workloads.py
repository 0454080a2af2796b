"""The projects on which two builds are compared. All are cases of other benchmarks, or examples."""

import shutil
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

sys.path.append(str(Path(__file__).resolve().parents[2]))
from bench.blind.blind_cases import ROOT, read_cases  # noqa: E402
from examples.gallery.packages import Packages  # noqa: E402

ROWS = ("first", "campaign", "shrink", "as-test", "shop")


class Fix(NamedTuple):
    """An edit of piccolo.toml that removes the bug."""

    old: str
    new: str


@dataclass(frozen=True)
class Workload:
    name: str
    write: Callable[[Path, Path], None]  # creates the project's directory; the second path has the baseline's programs
    rows: tuple[str, ...]
    invariant: str | None = None  # of the failure to shrink; without it, any failure
    fix: Fix | None = None
    has_images: bool = False

    def set_up(self, directory: Path, baseline: Path) -> None:
        shutil.rmtree(directory, ignore_errors=True)
        self.write(directory, baseline)

    def set_up_fixed(self, directory: Path, project: Path) -> None:
        assert self.fix
        shutil.rmtree(directory, ignore_errors=True)
        shutil.copytree(project, directory, symlinks=True)
        file = directory / "piccolo.toml"
        file.write_text(file.read_text().replace(*self.fix))


def copy(source: Path, packages: Packages, directory: Path) -> None:
    shutil.copytree(source, directory, ignore=shutil.ignore_patterns("__pycache__"))
    packages.provide(directory)
    if packages.npm:  # Node.js resolves the link, so the runs would depend on the path of the checkout
        link = directory / "node_modules"
        modules = link.resolve()
        link.unlink()
        shutil.copytree(modules, link, symlinks=True)


def write_redis(directory: Path, baseline: Path) -> None:
    directory.mkdir(parents=True)
    Packages(debian=["redis-server"]).provide(directory)
    subprocess.run([baseline / "piccolo-run", "init"], cwd=directory, stdout=subprocess.DEVNULL, check=True)


def remove_log_checks(directory: Path) -> None:
    """Earlier releases lack this key. It must be the last table of the file."""
    file = directory / "piccolo.toml"
    file.write_text(file.read_text().partition("[node.n.log_checks]")[0])


def write_etcd(directory: Path, _: Path) -> None:
    copy(ROOT / "examples/programs/etcd", Packages(debian=["etcd-server", "etcd-client"]), directory)
    remove_log_checks(directory)


def write_blind_case(directory: Path, _: Path) -> None:
    subject = next(case.subject for case in read_cases() if case.subject.source.name == directory.name)
    copy(subject.source, subject, directory)


def write_store(directory: Path, baseline: Path) -> None:
    """Both sides simulate the same server: that of the baseline, without a planted bug."""
    write_blind_case(directory, baseline)
    remove_log_checks(directory)
    shutil.copy(baseline / "piccolo", directory / "piccolo_planted")


def write_shop(directory: Path, _: Path) -> None:
    source = ROOT / "examples/shop"
    shutil.copytree(source, directory, ignore=shutil.ignore_patterns("images", "found", ".env"))
    subprocess.run([source / "make-images"], cwd=directory, check=True)


WITHOUT_FIX = ("first", "campaign", "shrink")
WITH_FIX = (*WITHOUT_FIX, "as-test")
WORKLOADS = {each.name: each for each in (
    Workload("redis", write_redis, WITH_FIX, "writes", Fix("--appendonly yes", "--appendonly yes --appendfsync always")),
    Workload("etcd", write_etcd, WITHOUT_FIX),
    Workload("pay", write_blind_case, WITH_FIX, "once", Fix('BUG = "twice"', 'BUG = "none"')),
    Workload("jobs", write_blind_case, WITH_FIX, "shipped", Fix('BUG = "dual"', 'BUG = "none"')),
    Workload("store", write_store, WITHOUT_FIX),
    Workload("shop", write_shop, ("shop",), has_images=True),
)}


def other_project(source: Path) -> Workload:
    """Its copy has a prefix, so that it shares no directory or saved result with a built-in workload."""
    def write(directory: Path, _: Path) -> None:
        shutil.copytree(source, directory, symlinks=True)

    return Workload(f"other-{source.name}", write, WITHOUT_FIX)
