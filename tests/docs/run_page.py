"""Follows a page from top to bottom in an empty directory, with the Piccolo that is installed in PREFIX.

  run_page.py [--show] [--update] PREFIX PAGE

--show prints the output of each command, and goes on after a mismatch. --update writes the outputs into the page, and keeps
its omissions; read the changes, and the text around them.
Needs Debian's python3-markdown-it. The words after the language of a code block say what it is:

  file=NAME     the content of this file, which the paragraph before the block must name. It is executable if it begins with #!
  append=NAME   more of that file
  diff file=NAME  a change of it, without headers; the old lines must occur exactly once
  excerpt=NAME  lines of that file; a line `…` or `// …` omits some, and the comments of TOML do not count
  source=PATH   the same for a file of the repository
  sh            commands, each of which must exit with 0
  console       `$ COMMAND` and all of its output, if any is shown: standard output, then standard error without progress lines.
                A line `…` omits lines. Real times in a summary need not match. What follows a prompt `(gdb) ` is typed.
                exit=N is the exit code of the last command, and exit=N,N,... that of each
                sample=N in its place marks output that varies, such as with the versions of Debian's programs: each shown line
                must occur somewhere, with any numbers. Elsewhere than on Debian 12, indented lines need not
  not-run=REASON  commands that no test can run here, such as those of systemd

Other blocks are illustrations, which are not checked. A block of C++ is never an illustration: it must come from a file that is
compiled. The README and docs/start may have neither illustrations nor `not-run`; their commands that cannot run here are listed
in elsewhere.toml.

All commands of a page run in one bash. If one ends with `&`, the test waits until it has printed the shown lines, and stops it
at the end of the page. /usr/local stands for PREFIX, and /home/me for the empty directory. A later command must compile each C++
file. The line `<!-- files of: PAGE -->` writes the files of another page, without its commands, and `<!-- run: COMMAND -->` runs
a command that the page only describes.
"""

import argparse
import os
import re
import shlex
import shutil
import sys
import tempfile
import time
import tomllib
from pathlib import Path

from markdown_it import MarkdownIt
from outputs import GAP, HAS_PROGRAMS_OF_MANUAL, difference, lines_of, mismatch, updated
from page_shell import Shell

CHECKOUT = Path(__file__).resolve().parent.parent.parent
ELSEWHERE = tomllib.loads(Path(__file__).with_name("elsewhere.toml").read_text(encoding="utf-8"))
# Whether these lines appear depends on real time.
PROGRESS = re.compile(r"^(?:[\d,]+/[\d,]+ seeds, |shrinking .*, \d+ runs, ).*\n", re.MULTILINE)
HOME = "/home/me"
PROMPT = "(gdb) "


class Failure(Exception):
    pass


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
        elif token.type == "html_block" and (hidden := re.match(r"<!-- run: (.+) -->", token.content)):
            yield token.map[0] + 1, ["sh"], hidden[1] + "\n", paragraph


class Reader:
    def __init__(self, prefix, home, is_strict=True, shows=False, updates=False):
        self.prefix, self.home, self.is_strict, self.shows = prefix, home, is_strict, shows
        self.uncompiled = set()
        self.mismatches = 0
        self.updates = updates
        self.new_blocks = []  # the line of its fence, and its old and new text
        self.shell = None

    def read(self, page):
        """Returns the number of checked blocks."""
        toolchain = ":".join(str(Path(shutil.which(name)).parent) for name in ("g++", "cmake"))
        inherited = ("CXX", "CXXFLAGS", "CMAKE_GENERATOR", "TMPDIR")
        environment = {name: os.environ[name] for name in inherited if name in os.environ} | {
            "PATH": f"{self.prefix}/bin:{toolchain}:/usr/bin:/bin:/usr/sbin:"
                    f"{Path(shutil.which('micromamba') or '/bin/micromamba').parent}",
            "CMAKE_PREFIX_PATH": f"{self.prefix}:{os.environ.get('CMAKE_PREFIX_PATH', '')}",
            "HOME": str(self.home),
            "LANG": "C.UTF-8",
            "COLUMNS": "200",
        }
        with Shell(self.home, environment) as self.shell:
            count = self.follow(page)
        if self.new_blocks:
            page.write_text(with_blocks(page.read_text(encoding="utf-8"), self.new_blocks), encoding="utf-8")
        return count

    def follow(self, page, only_files=False):
        count = 0
        for line, words, text, paragraph in blocks_of(page):
            language, *attributes = words or [""]
            kind, _, value = " ".join(attributes).partition("=")
            try:
                if kind == "files-of":
                    self.follow(page.parent / value, only_files=True)
                    self.uncompiled.clear()
                elif kind in ("file", "append"):
                    self.write(language, kind, value, text, paragraph)
                elif only_files or self.is_left_out(language, kind, value):
                    continue
                elif (new := self.check(language, kind, value, text)) and self.updates and language == "console":
                    self.new_blocks.append((line, text, new))
                count += 1
            except (Failure, OSError) as failure:
                raise Failure(f"{page}:{line}: error: {failure}") from None
        if self.uncompiled and not only_files:
            raise Failure(f"{page}: error: no command compiles the last version of {', '.join(sorted(self.uncompiled))}")
        return count

    def is_left_out(self, language, kind, value):
        if self.is_strict:
            return False
        if kind == "not-run" and value:
            print(f"not run: {value}", flush=True)
            return True
        return not kind and language not in ("sh", "console", "bash", "shell", "cpp", "")

    def write(self, language, kind, name, text, paragraph):
        file = self.shell.directory() / name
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
        if text.startswith("#!"):
            file.chmod(0o755)
        if file.suffix in (".cpp", ".hpp"):
            self.uncompiled.add(name)
            for stale in self.objects(name):
                stale.unlink()

    def objects(self, name):
        return list(self.home.rglob(f"{Path(name).name}.o" if name.endswith(".cpp") else "*.cpp.o"))

    def check(self, language, kind, value, text):
        """For a block of commands, returns what it should show."""
        if kind in ("excerpt", "source"):
            whole = ((self.shell.directory() if kind == "excerpt" else CHECKOUT) / value).read_text(encoding="utf-8")
            if language == "toml":
                whole, text = (re.sub(r"(?m)(^|\s)#.*", "", each) for each in (whole, text))
            shown = [GAP if line == f"// {GAP}" else line for line in lines_of(text)]
            if line := mismatch([GAP, *shown, GAP], lines_of(whole)):
                raise Failure(f"{value} does not have this line at that place: {line}")
            return None
        if (language, kind) in (("sh", ""), ("console", ""), ("console", "exit"), ("console", "sample")):
            commands = commands_of(language, text)
            codes = value.split(",") if value else ["0"]
            codes = ["0"] * (len(commands) - 1) + codes if len(codes) == 1 else codes
            if len(codes) != len(commands):
                raise Failure(f"{len(codes)} exit codes for {len(commands)} commands")
            return "".join(f"$ {command}\n" + self.run(command, shown, code, kind == "sample")
                           for (command, shown), code in zip(commands, codes))
        raise Failure("the test cannot check this kind of block: see tests/docs/run_page.py")

    def run(self, command, shown, code, is_sample):
        if without_comment(command) in ELSEWHERE:
            if shown.strip() or code != "0":
                raise Failure(f"`{command}` is not run here, so its result cannot be checked")
            print(f"not run here: {command}", flush=True)
            return shown
        if re.match(r"(sudo|\./dev)\b", command):
            raise Failure(f"`{command}` cannot run here: see tests/docs/elsewhere.toml")
        print(f"$ {command}", flush=True)
        typed = [line.removeprefix(PROMPT) for line in shown.splitlines(keepends=True) if line.startswith(PROMPT)]
        done = self.shell.run(command.replace("/usr/local", shlex.quote(str(self.prefix))), "".join(typed))
        if done.code is None:
            raise Failure(f"`{command}` has ended the shell")
        if without_comment(command).endswith(" &"):
            self.wait_for(done, shown, is_sample)
        output = with_echo(self.output_of(done), typed)
        if self.updates and shown.strip() and str(done.code) == code:
            shown = updated(shown, output, is_sample)
        line = shown.strip() and difference(shown, output, is_sample)
        problem = f"the page shows this for `{command}`: {line}\nThe output is" if line else ""
        if str(done.code) != code:
            problem = f"`{command}` exited with {done.code} instead of {code}"
        if self.shows:
            print(f"MISMATCH: {problem}:\n{output}" if problem else output, flush=True)
            self.mismatches += bool(problem)
        elif problem:
            raise Failure(f"{problem}:\n{output}")
        self.uncompiled = {name for name in self.uncompiled if not self.objects(name)}
        return shown

    def output_of(self, done):
        return PROGRESS.sub("", done.output()).replace(str(self.prefix), "/usr/local").replace(str(self.home), HOME)

    def wait_for(self, job, shown, is_sample):
        """Until a background job has printed the shown lines, or will not."""
        deadline = time.monotonic() + (10 if self.shows or self.updates else 300)
        while shown.strip() and difference(shown, self.output_of(job), is_sample):
            if not self.shell.last_job_runs() or time.monotonic() > deadline:
                return
            time.sleep(0.02)


def with_echo(output, typed):
    """As on a terminal, which shows each typed line after its prompt."""
    first, *rest = output.split(PROMPT, len(typed))
    return first + "".join(PROMPT + line + part for line, part in zip(typed, rest))


def with_blocks(page, blocks):
    lines = page.splitlines(keepends=True)
    for fence, old, new in reversed(blocks):
        indent = lines[fence - 1].partition("`")[0]
        lines[fence:fence + old.count("\n")] = [(indent + each).rstrip() + "\n" for each in new.splitlines()]
    return "".join(lines)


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
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--show", action="store_true")
    parser.add_argument("--update", action="store_true")
    parser.add_argument("prefix", type=Path)
    parser.add_argument("page", type=Path)
    options = parser.parse_args()
    is_strict = options.page.name == "README.md" or options.page.resolve().parent.name == "start"
    if not HAS_PROGRAMS_OF_MANUAL:
        print("not compared, because this is not Debian 12: the indented lines of samples")
    with tempfile.TemporaryDirectory() as directory:
        reader = Reader(options.prefix.resolve(), Path(directory).resolve(), is_strict, options.show, options.update)
        try:
            count = reader.read(options.page)
        except Failure as failure:
            sys.exit(str(failure))
    print(f"{options.page.name}: {count} blocks checked, {reader.mismatches} mismatches")
    # A test that checks nothing is an error. An update may have nothing to do, as on a generated page.
    sys.exit(0 if (count or options.update) and not reader.mismatches else 1)


if __name__ == "__main__":
    main()
