"""write_samples.py VERSION NAME=PATH...: writes VERSION/samples with the programs of that release.

It runs VERSION/write_samples.txt, and then checks that VERSION/commands.txt passes with these programs. It adds only
the files that are missing, because a sample never changes."""

import shutil
import sys
import tempfile

from release import HERE, Workspace


def main(version: str, programs: list[str]) -> None:
    with tempfile.TemporaryDirectory() as directory:
        workspace = Workspace(version, programs, directory)
        (workspace.path / "samples").mkdir(exist_ok=True)
        if problems := workspace.run_list("write_samples.txt") + workspace.run_list("commands.txt"):
            sys.exit("\n".join(problems))
        (HERE / version / "samples").mkdir(exist_ok=True)
        for sample in (workspace.path / "samples").iterdir():
            if not (target := HERE / version / "samples" / sample.name).exists():
                shutil.copy(sample, target)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
