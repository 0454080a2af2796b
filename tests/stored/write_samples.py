"""write_samples.py COMMIT NAME=PATH...: writes COMMIT/samples and COMMIT/keys.txt with the programs of that commit.

It also shows that these programs accept COMMIT/commands.txt. Run it once for a release: its samples never change."""

import re
import shutil
import sys
import tempfile

from release import HERE, Workspace

# These depend on what happens in a run, which a later release can change.
_NOT_PROMISED = re.compile(r"\.(counters|sometimes|probes)\.|warnings|never_bit|without_effect|not_tested")


def main(commit: str, programs: list[str]) -> None:
    with tempfile.TemporaryDirectory() as directory:
        workspace = Workspace(commit, programs, directory)
        (workspace.path / "samples").mkdir(exist_ok=True)
        problems = workspace.run_list("write_samples.txt") + workspace.run_list("commands.txt")
        if problems:
            sys.exit("\n".join(problems))
        shutil.copytree(workspace.path / "samples", HERE / commit / "samples", dirs_exist_ok=True)
        keys = {key for key in workspace.json_keys() if not _NOT_PROMISED.search(key)}
    typed = {key.rpartition(" ")[0] for key in keys}  # these need no line without the type
    (HERE / commit / "keys.txt").write_text("".join(f"{key}\n" for key in sorted(keys - typed)))


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
