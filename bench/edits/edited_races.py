"""The repro files of bench/races, after edits of their code."""

import re
import shlex
from collections.abc import Callable, Iterator
from pathlib import Path

from edit_trials import Row, first_failures, piccolo, shrink
from bench.races.race_programs import BUGS, HERE, Bug, compile_program

# By suffix: what goes before `main`, a statement that logs, and one that does some work.
SNIPPETS = {
    ".c": ("#include <stdio.h>\n#include <stdlib.h>\n", 'puts("starting");',
           'FILE* pid = fopen("pid", "w"); if (pid) fclose(pid);'),
    ".cpp": ("#include <cstdio>\n", 'std::puts("starting");', 'if (auto* pid = std::fopen("pid", "w")) std::fclose(pid);'),
    ".go": ("", 'println("starting")', 'os.WriteFile("pid", []byte("1"), 0o644)'),
    ".rs": ("", 'println!("starting");', 'std::fs::write("pid", "1").unwrap();'),
    ".java": ("", 'System.out.println("starting");', 'System.getenv().forEach((name, value) -> name.length());'),
    ".py": ("", '    print("starting")', '    open("pid", "w").close()'),
}
MAIN = re.compile(r"(?m)^(.*\bmain\(.*[{:])$")


def edited_sources(bug: Bug) -> dict[str, str]:
    text = (HERE / bug.source).read_text()
    suffix = Path(bug.source).suffix
    includes, logs, works = SNIPPETS[suffix]
    comment = "# " if suffix == ".py" else "// "

    def with_statement(statement: str) -> str:
        return includes + MAIN.sub(lambda main: f"{main[1]}\n{statement}", text, count=1)

    return {"comments": f"{comment}a comment\n" * 7 + text, "log line": with_statement(logs), "pid file": with_statement(works)}


def race_rows(program: Path, work: Path, is_wanted: Callable[[str], bool]) -> Iterator[Row]:
    for bug in BUGS:
        if bug.is_held_out or not is_wanted(bug.name):
            continue
        project = work / bug.name
        project.mkdir()
        source, repro = project / bug.source, project / "repro.toml"
        source.write_text((HERE / bug.source).read_text())
        command = shlex.join(compile_program(bug, project, project))
        campaign = piccolo(program, project, "sim", "--stress", command, "--seeds", "1..300", "--max-failures", "1",
                           "--check", "none", "--shard", "none", "--time-budget", "10s", "--json")
        row = Row(bug.name)
        for seed in list(first_failures(campaign).values())[:1]:
            shrink(program, repro, seed, "--stress", command, "--time-budget", "10s")
            row.try_fix(program, repro, "--stress", f"{command} fixed")
            for name, text in edited_sources(bug).items():
                source.write_text(text)
                compile_program(bug, project, project)
                row.try_edit(name, program, repro)
        yield row
