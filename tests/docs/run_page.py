"""Follows a page from top to bottom in an empty directory, with the Piccolo that is installed in PREFIX: run_page.py PREFIX PAGE

Needs Debian's python3-markdown-it. The words after the language of a code block say what it is, and any other block is an error:

  file=NAME     the content of this file, which the paragraph before the block must name
  append=NAME   more of that file
  diff file=NAME  a change of it, without headers; the old lines must occur exactly once
  excerpt=NAME  lines of that file; a line `…` or `// …` omits some, and the comments of TOML do not count
  source=PATH   the same for a file of the repository
  sh            commands, each of which must exit with 0
  console       `$ COMMAND` and all of its output, if any is shown: standard output, then standard error without progress lines.
                `…` stands for any text, and alone on a line for any lines.
                exit=N is the exit code of the last command, and exit=N,N,... that of each
                sample=N in its place marks real output that varies: each shown line that is not indented must occur
                somewhere, with any numbers

Write `…` for all that depends on real time, the number of cores, paths, or the versions of Debian's programs. Each command has
its own shell, and /usr/local stands for PREFIX. A later command must compile each C++ file. The commands of elsewhere.toml are
not run here. The line `<!-- files of: PAGE -->` writes the files of another page, without its commands.
"""

import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from markdown_it import MarkdownIt

CHECKOUT = Path(__file__).resolve().parent.parent.parent
ELSEWHERE = tomllib.loads(Path(__file__).with_name("elsewhere.toml").read_text(encoding="utf-8"))
GAP = "…"
# Whether these lines appear depends on real time.
PROGRESS = re.compile(r"^(?:[\d,]+/[\d,]+ seeds, |shrinking .*, \d+ runs, ).*\n", re.MULTILINE)


class Failure(Exception):
    pass


def lines_of(text):
    return [" ".join(line.split()) for line in text.splitlines() if line.strip()]


def mismatch(shown, actual):
    """The first of the shown lines that does not match, or None."""
    ends = {0}  # how many actual lines the shown ones so far can stand for
    for line in shown:
        if line == GAP:
            ends = set(range(min(ends), len(actual) + 1))
            continue
        pattern = re.compile(".*".join(map(re.escape, line.split(GAP))))
        ends = {end + 1 for end in ends if end < len(actual) and pattern.fullmatch(actual[end])}
        if not ends:
            return line
    return None if len(actual) in ends else "(nothing more)"


def missing_from_sample(shown, actual):
    """The first of the shown lines that is not indented and has no counterpart, or None."""
    def shape(line):
        return re.sub(r"\d[\d.,]*", "#", line)
    shapes = set(map(shape, actual.splitlines()))
    return next((line for line in shown.splitlines() if line != GAP and line[:1].strip() and shape(line) not in shapes), None)


def commands_of(language, text):
    """Each command of a block, with the output that is shown for it."""
    commands = []
    for line in re.findall(r"(?:.*\\\n)*.*\n", text):
        if language == "sh" and line.strip() and not line.startswith("#"):
            commands.append([line.strip(), ""])
        elif language == "console" and line.startswith("$ "):
            commands.append([line[2:].strip(), ""])
        elif language == "console" and not commands:
            raise Failure("a console block begins with `$ COMMAND`")
        elif language == "console":
            commands[-1][1] += line
    if not commands:
        raise Failure("the block has no command")
    return commands


def without_comment(command):
    return re.sub(r"\s+# .*", "", command)


def blocks_of(page):
    """The line, the words of the fence, the content, and the paragraph before it."""
    paragraph = ""
    for token in MarkdownIt("commonmark").enable("table").parse(page.read_text(encoding="utf-8")):
        if token.type == "inline":
            paragraph = token.content
        elif token.type in ("fence", "code_block") or (token.type == "html_block" and "<pre" in token.content):
            yield token.map[0] + 1, token.info.split(), token.content, paragraph
        elif token.type == "html_block" and (other := re.match(r"<!-- files of: (\S+) -->", token.content)):
            yield token.map[0] + 1, ["", f"files-of={other[1]}"], "", paragraph


class Reader:
    def __init__(self, prefix, directory):
        self.prefix, self.directory = prefix, directory
        self.uncompiled = set()
        self.environment = {name: os.environ[name] for name in ("CXX", "CMAKE_GENERATOR", "TMPDIR") if name in os.environ} | {
            "PATH": f"{prefix}/bin:{Path(shutil.which('cmake')).parent}:/usr/bin:/bin",
            "CMAKE_PREFIX_PATH": str(prefix),
            "HOME": str(directory),
            "LANG": "C.UTF-8",
        }

    def follow(self, page, only_files=False):
        """Returns the number of blocks."""
        blocks = list(blocks_of(page))
        for line, words, text, paragraph in blocks:
            language, *attributes = words or [""]
            kind, _, value = " ".join(attributes).partition("=")
            try:
                if kind == "files-of":
                    self.follow(page.parent / value, only_files=True)
                    self.uncompiled.clear()
                elif kind in ("file", "append"):
                    self.write(language, kind, value, text, paragraph)
                elif not only_files:
                    self.check(language, kind, value, text)
            except (Failure, OSError) as failure:
                raise Failure(f"{page}:{line}: error: {failure}") from None
        if self.uncompiled and not only_files:
            raise Failure(f"{page}: error: no command compiles the last version of {', '.join(sorted(self.uncompiled))}")
        return len(blocks)

    def write(self, language, kind, name, text, paragraph):
        file = self.directory / name
        if language == "diff":
            text = changed(file.read_text(encoding="utf-8"), text)
        elif kind == "append":
            text = file.read_text(encoding="utf-8") + "\n" + text
        elif f"`{name}`" not in paragraph:
            raise Failure(f"the paragraph before this block does not name `{name}`")
        elif name in self.uncompiled:
            raise Failure(f"no command compiles the previous version of {name}")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text, encoding="utf-8")
        if file.suffix in (".cpp", ".hpp"):
            self.uncompiled.add(name)
            for stale in self.objects(name):
                stale.unlink()

    def objects(self, name):
        return list(self.directory.rglob(f"{Path(name).name}.o" if name.endswith(".cpp") else "*.cpp.o"))

    def check(self, language, kind, value, text):
        if kind in ("excerpt", "source"):
            whole = ((self.directory if kind == "excerpt" else CHECKOUT) / value).read_text(encoding="utf-8")
            if language == "toml":
                whole, text = (re.sub(r"(?m)(^|\s)#.*", "", each) for each in (whole, text))
            shown = [GAP if line == f"// {GAP}" else line for line in lines_of(text)]
            if line := mismatch([GAP, *shown, GAP], lines_of(whole)):
                raise Failure(f"{value} does not have this line at that place: {line}")
        elif (language, kind) in (("sh", ""), ("console", ""), ("console", "exit"), ("console", "sample")):
            commands = commands_of(language, text)
            codes = value.split(",") if value else ["0"]
            codes = ["0"] * (len(commands) - 1) + codes if len(codes) == 1 else codes
            if len(codes) != len(commands):
                raise Failure(f"{len(codes)} exit codes for {len(commands)} commands")
            for (command, shown), code in zip(commands, codes):
                self.run(command, shown, code, kind == "sample")
        else:
            raise Failure("the test cannot check this kind of block: see tests/docs/run_page.py")

    def run(self, command, shown, code, is_sample):
        if without_comment(command) in ELSEWHERE:
            if shown.strip() or code != "0":
                raise Failure(f"`{command}` is not run here, so its result cannot be checked")
            print(f"not run here: {command}", flush=True)
            return
        if re.match(r"(sudo|cd|export|\./dev)\b", command):
            raise Failure(f"`{command}` cannot run here: see tests/docs/elsewhere.toml")
        print(f"$ {command}", flush=True)
        done = subprocess.run(["bash", "-o", "pipefail", "-ec", command.replace("/usr/local", shlex.quote(str(self.prefix)))],
                              cwd=self.directory, env=self.environment, stdin=subprocess.DEVNULL, capture_output=True,
                              encoding="utf-8", errors="replace", check=False)  # fmt: skip
        output = PROGRESS.sub("", f"{done.stdout}\n{done.stderr}")
        if str(done.returncode) != code:
            raise Failure(f"`{command}` exited with {done.returncode} instead of {code}:\n{output}")
        line = missing_from_sample(shown, output) if is_sample else mismatch(lines_of(shown), lines_of(output))
        if shown.strip() and line:
            raise Failure(f"the page shows this for `{command}`: {line}\nThe output is:\n{output}")
        self.uncompiled = {name for name in self.uncompiled if not self.objects(name)}


def changed(text, diff):
    lines = [line or " " for line in diff.splitlines()]
    if any(line[0] not in "-+ " for line in lines):
        raise Failure("each line of a diff begins with -, + or a space")
    old, new = ("\n" + "".join(line[1:] + "\n" for line in lines if line[0] != omitted) for omitted in "+-")
    text = "\n" + text
    if text.count(old) != 1:
        raise Failure(f"the old lines occur {text.count(old)} times in the file")
    return text.replace(old, new)[1:]


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    prefix, page = Path(sys.argv[1]).resolve(), Path(sys.argv[2])
    with tempfile.TemporaryDirectory() as directory:
        try:
            count = Reader(prefix, Path(directory)).follow(page)
        except Failure as failure:
            sys.exit(str(failure))
    print(f"{page.name}: {count} blocks checked")
    sys.exit(0 if count else 1)


if __name__ == "__main__":
    main()
