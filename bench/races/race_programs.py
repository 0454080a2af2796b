"""The programs of the race benchmarks, and how each is compiled."""

import shutil
from pathlib import Path
from typing import NamedTuple

from bench.bugs.driver import CannotMeasure, error_of, run

HERE = Path(__file__).resolve().parent


class Toolchain(NamedTuple):
    label: str
    package: str
    program: str
    flags: tuple[str, ...] = ()


class Bug(NamedTuple):
    source: str
    toolchain: Toolchain
    kind: str
    is_held_out: bool = False

    @property
    def name(self) -> str:
        return Path(self.source).stem


C_FLAGS = ("-O2", "-g", "-pthread")
C = Toolchain("C, glibc", "gcc", "gcc", C_FLAGS)
C_STATIC = Toolchain("C, static glibc", "gcc", "gcc", (*C_FLAGS, "-static"))
MUSL = Toolchain("C, musl", "musl-tools", "musl-gcc", C_FLAGS)
MUSL_STATIC = Toolchain("C, static musl", "musl-tools", "musl-gcc", (*C_FLAGS, "-static"))
CXX = Toolchain("C++, glibc", "g++", "g++", (*C_FLAGS, "-std=c++20"))
CXX_STATIC = Toolchain("C++, static glibc", "g++", "g++", (*CXX.flags, "-static"))
GO = Toolchain("Go", "golang-go", "go", ("build",))
RUST = Toolchain("Rust", "rustc", "rustc", ("--edition=2021", "-O", "-g"))
JAVA = Toolchain("Java", "default-jdk-headless", "javac", ("-g",))
PYTHON = Toolchain("Python", "python3", "/usr/bin/python3")

BUGS = (
    Bug("lost_update.c", C, "lost update"),
    Bug("shared_mapping.c", C, "processes on a shared mapping"),
    Bug("lost_wakeup.c", C_STATIC, "lost wake-up"),
    Bug("ring_buffer.c", MUSL, "early publication"),
    Bug("signal_flag.c", MUSL, "signal versus flag"),
    Bug("aba_stack.c", MUSL_STATIC, "ABA"),
    Bug("lock_order.cpp", CXX, "lock-order deadlock"),
    Bug("use_after_free.cpp", CXX, "use after free at shutdown"),
    Bug("double_checked.cpp", CXX_STATIC, "double-checked locking"),
    Bug("reference_count.cpp", CXX_STATIC, "reference count"),
    Bug("map_write.go", GO, "concurrent map access"),
    Bug("wait_group.go", GO, "WaitGroup released early"),
    Bug("channel_close.go", GO, "send on a closed channel"),
    Bug("check_then_act.rs", RUST, "check-then-act on an atomic"),
    Bug("split_section.rs", RUST, "atomicity violation"),
    Bug("seqlock.rs", RUST, "torn read of a seqlock"),
    Bug("list_growth.java", JAVA, "container growth"),
    Bug("early_start.java", JAVA, "use before initialisation"),
    Bug("lock_file.py", PYTHON, "processes on a file (TOCTOU)"),
    Bug("dict_iteration.py", PYTHON, "iteration during modification"),
    Bug("lock_and_channel.go", GO, "deadlock of a channel and a lock"),
    Bug("missed_broadcast.go", GO, "missed broadcast"),
    Bug("cancelled_handoff.go", GO, "handoff versus cancellation"),
    Bug("late_add.go", GO, "late WaitGroup.Add"),
    Bug("batch_rotation.go", GO, "late send on a closed channel"),
    Bug("pool_exhaustion.c", C, "all of 8 workers hold and wait"),
    Bug("soft_limit.c", C, "4 of 32 workers pass a check"),
    Bug("last_one_out.c", C, "2 of 16 workers are last"),
    # Chosen at random from 15 new bugs, before any ran under Piccolo. Do not tune the scheduler with them.
    Bug("read_lock_twice.go", GO, "recursive read lock", is_held_out=True),
    Bug("dropped_stop.go", GO, "goroutine leak", is_held_out=True),
    Bug("stale_timer.go", GO, "stale timer", is_held_out=True),
    Bug("double_close.go", GO, "check-then-act on a channel", is_held_out=True),
    Bug("lock_cycle.go", GO, "deadlock of three locks", is_held_out=True),
    Bug("late_worker.c", C, "1 of 64 workers starts late", is_held_out=True),
    Bug("scratch_ring.c", C, "1 of 100 workers is lapped", is_held_out=True),
)


def find_program(name: str, package: str) -> str:
    path = shutil.which(name)
    if path is None:
        raise CannotMeasure(f"{name} not found: install the Debian package {package}")
    return path


def compile_program(bug: Bug, build: Path, sources: Path = HERE) -> list[str]:
    """Returns the command that runs it."""
    toolchain, source, output = bug.toolchain, sources / bug.source, build / bug.name
    program = find_program(toolchain.program, toolchain.package)
    if toolchain is PYTHON:
        return [program, str(source)]
    if toolchain is JAVA:
        option, product = "-d", output / "Main.class"
        command = [find_program("java", toolchain.package), "-cp", str(output), "Main"]
    else:
        option, product, command = "-o", output, [str(output)]
    # The flags are in this file.
    if not product.exists() or product.stat().st_mtime < max(source.stat().st_mtime, Path(__file__).stat().st_mtime):
        product.parent.mkdir(parents=True, exist_ok=True)
        done = run([program, *toolchain.flags, option, str(output), str(source)])
        if done.returncode != 0:
            raise error_of(done)
    return command
