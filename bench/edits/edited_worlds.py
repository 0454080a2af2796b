"""The repro files of the zoo, after the edits of edited_zoo.cpp and one of their links."""

import re
from collections.abc import Callable, Iterator
from pathlib import Path

from edit_trials import Row, first_failures, piccolo, shrink

EDITS = ("late-nodes", "late-clients", "slow-start", "pid-file", "log-line")


def zoo_rows(zoo: Path, work: Path, is_wanted: Callable[[str], bool]) -> Iterator[Row]:
    repro = work / "repro.toml"
    for world in re.findall(r"(?m)^(\S+)\.fixed$", piccolo(zoo, work, "list").stdout):
        if not is_wanted(world):
            continue
        campaign = piccolo(zoo, work, "sim", "--world", world, "--seeds", "1..300", "--max-failures", "1", "--shard", "none",
                           "--json")
        row = Row(world)
        for seed in first_failures(campaign).values():
            shrink(zoo, repro, seed, "--world", world)
            text = repro.read_text()
            for edit in EDITS:
                row.try_edit(edit, zoo, repro, env={"ZOO_EDIT": edit})
            repro.write_text(text.replace('latency = "1ms"', 'latency = "700us"'))
            if repro.read_text() != text:
                row.try_edit("latency", zoo, repro)
            repro.write_text(text.replace(f'world = "{world}"', f'world = "{world}.fixed"'))
            row.try_fix(zoo, repro)
        yield row
