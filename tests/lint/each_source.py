#!/usr/bin/env python3
"""each_source.py BUILD DIRECTORY...: checks that each source of these directories compiles by itself. Run it in the checkout.

In a unity build, another source of its piece might include what it lacks. BUILD is a configured tree without unity build.
To save time, large headers are precompiled, but a source only gets those that it includes anyway.
It leaves out the sources that have passed with the same content (passes.py).
"""

import os
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True

from database import COMPILER, Command, files_read_by_each, read_database  # noqa: E402
from passes import Passes  # noqa: E402

LARGE_HEADERS = ("string", "functional", "chrono", "fmt/format.h", "nlohmann/json.hpp",
                 "boost_asio.hpp", "piccolo/core/env.hpp", "piccolo/net_sim/world.hpp",
                 "piccolo/sim/world_description.hpp", "replica/replica.hpp")
MIN_USERS = 3  # of a precompiled header; for fewer, it costs more than it saves
Headers = frozenset[str]


def large_headers(files: set[Path]) -> Headers:
    names = [str(file) for file in files if file.parent.name != "experimental"]
    return frozenset(header for header in LARGE_HEADERS if any(name.endswith("/" + header) for name in names))


def compile_like(command: Command, *words: str) -> str:
    """Runs the compiler with the flags of a command, and returns its findings."""
    # A precompiled header only fits sources of its own optimisation level and code model.
    arguments = [command.arguments[0], *command.flags(), "-O0", "-fPIC", *words]
    done = subprocess.run(arguments, cwd=command.directory, capture_output=True, text=True, errors="replace", check=False)
    return f"{done.stderr}{words[-1]}: exit code {done.returncode}\n" if done.returncode else ""


def check(commands: list[Command], directory: Path) -> str:
    read = files_read_by_each(commands)
    passes = Passes(Path.cwd(), [COMPILER], [__file__])
    markers = {each.file: passes.marker(each.file, each.arguments, read[each.file]) for each in commands if each.file in read}
    commands = [each for each in commands if not (each.file in markers and markers[each.file].exists())]
    included = {command.file: large_headers(read.get(command.file, set())) for command in commands}
    common = [headers for headers, users in Counter(included.values()).items() if headers and users >= MIN_USERS]
    precompiled = {headers: directory / f"{number}.pch" for number, headers in enumerate(common)}

    def precompile(headers: Headers) -> str:
        source = precompiled[headers].with_suffix(".hpp")
        source.write_text("".join(f'#include "{name}"\n' for name in LARGE_HEADERS if name in headers), encoding="utf-8")
        user = next(command for command in commands if included[command.file] == headers)
        return compile_like(user, "-fpch-instantiate-templates", "-o", str(precompiled[headers]), "-xc++-header", str(source))

    def check_source(command: Command) -> str:
        usable = [file for headers, file in precompiled.items() if headers <= included[command.file]]
        words = ["-include-pch", str(max(usable, key=lambda file: file.stat().st_size))] if usable else []
        findings = compile_like(command, *words, "-fsyntax-only", str(command.file))
        if not findings and command.file in markers:
            passes.record(markers[command.file])
        return findings

    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return "".join(pool.map(precompile, common)) or "".join(pool.map(check_source, commands))


def main() -> int:
    build, directories = Path(sys.argv[1]).resolve(), sys.argv[2:]
    by_file = {
        command.file: command for command in read_database(build) for directory in directories
        if command.file.is_relative_to(Path.cwd() / directory) and command.output().is_relative_to(build / directory)
    }
    if not by_file:
        sys.exit(f"each_source.py: {build} compiles no source of these directories")
    commands = list(by_file.values())
    with tempfile.TemporaryDirectory() as scratch:
        findings = check(commands, Path(scratch))
    print(f"{findings}each_source.py: {'FAILED' if findings else 'no findings'} ({len(commands)} sources)")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
