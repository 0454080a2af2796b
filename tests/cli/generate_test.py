"""The man pages and shell completions, in the programs that read them."""

import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import support
from support import CliTest, main

# Each prints what the shell offers for the command line in $LINE, one candidate per line.
BASH = """
source /usr/share/bash-completion/bash_completion
read -ra COMP_WORDS <<<"$LINE"
[[ $LINE != *" " ]] || COMP_WORDS+=("")
COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
_completion_loader "${COMP_WORDS[0]}"
"$(complete -p "${COMP_WORDS[0]}" | awk '{print $(NF - 1)}')"
printf '%s\\n' "${COMPREPLY[@]}"
"""
# zsh only completes in a terminal, so this replaces the functions that would show the candidates.
ZSH = """
fpath=($XDG_DATA_HOME/zsh $fpath)
_describe() { (( ${#${(P)2}} )) && print -rl -- ${(M)${${(P)2}%%:*}:#$PREFIX*} }
_files() { }
_normal() { autoload _$words[1]; _$words[1] }
words=("${(@s: :)LINE}") CURRENT=$#words PREFIX=$words[-1]
_normal
"""
SHELLS = {"bash": ["bash", "-c", BASH], "zsh": ["zsh", "-f", "-c", ZSH], "fish": ["fish", "-c", 'complete -C "$LINE"']}
FILES = {"bash": "bash-completion/completions/{}", "zsh": "zsh/_{}", "fish": "fish/completions/{}.fish"}


def output_of(*words, **more):
    return subprocess.run(words, capture_output=True, text=True, check=True, timeout=support.PATIENCE, **more)


def programs():
    """`piccolo`, and `piccolo-run` on the processors that have it."""
    beside = Path(support.PICCOLO).with_name("piccolo-run")
    return [Path(support.PICCOLO)] + [beside] * (os.uname().machine == "x86_64")


def commands_of(program, *words):
    """For this command and each below it: its words, and the commands and options that its help lists."""
    text = output_of(program, *words, "--help-all").stdout
    text = text[text.index("Usage: "):]
    below = re.findall(r"(?m)^  ([a-z][-a-z]*) ", text.partition("\nOptions:")[0])
    options = {name for names in re.findall(r"(?m)^  (-[-\w,]+)", text) for name in names.split(",")}
    yield words, below, options
    for name in below:
        if program.name != "piccolo" or name not in ("run", "crash-test", "stress"):
            yield from commands_of(program, *words, name)


class Generated(CliTest):
    @classmethod
    def setUpClass(cls):
        cls.home = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.home)
        (cls.home / "empty").mkdir()
        cls.commands = {program: list(commands_of(program)) for program in programs()}
        for shell, name in FILES.items():
            for program in programs():
                file = cls.home / name.format(program.name)
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(output_of(program, "--generate", shell).stdout, encoding="utf-8")

    def offered(self, shell, line):
        home = str(self.home)
        variables = {"LINE": line, "HOME": home, "XDG_DATA_HOME": home, "XDG_CONFIG_HOME": home,
                     "PATH": f"{programs()[0].parent}:/usr/bin:/bin"}  # fmt: skip
        (self.home / "fish/generated_completions").mkdir(exist_ok=True)  # or fish would read all man pages
        done = output_of(*SHELLS[shell], env=variables, cwd=self.home / "empty")
        self.assertEqual(done.stderr, "", (shell, line))
        return {each.partition("\t")[0] for each in done.stdout.splitlines() if each}

    def test_the_man_page_has_every_command_and_option(self):
        for program, commands in self.commands.items():
            page = output_of("groff", "-man", "-ww", "-Tutf8", "-P-cbou", input=output_of(program, "--generate=man").stdout)
            self.assertEqual(page.stderr, "")
            self.assertGreater(len(commands), 10)
            for words, _, options in commands[1:]:
                section = re.search(rf"(?ms)^   {program.name} {' '.join(words)} [\[A-Z].*?(?=^ {{0,3}}\S)", page.stdout)[0]
                listed = set(", ".join(re.findall(r"(?m)^ {7}(-[-\w]+(?:, -[-\w]+)*)", section)).split(", "))
                self.assertLessEqual(options, listed, words)
                self.assertRegex(section, r"(?m)^ {9}piccolo", "an example")

    def test_each_shell_completes_every_command_and_option(self):
        for shell in SHELLS:
            for program, commands in self.commands.items():
                for words, below, options in commands:
                    line = " ".join((program.name, *words))
                    if program.name == "piccolo-run" and not words:
                        options = options | next(each[2] for each in commands if each[0] == ("sim",))
                    self.assertEqual(self.offered(shell, line + " -"), options, (shell, line))
                    self.assertEqual(self.offered(shell, line + " "), set(below), (shell, line))

    def test_completion_follows_what_was_typed(self):
        for shell in SHELLS:
            self.assertEqual(self.offered(shell, "piccolo member l"), {"lead", "list"}, shell)
            self.assertEqual(self.offered(shell, "piccolo sim --world store --seed-f"), {"--seed-from"}, shell)
            self.assertEqual(self.offered(shell, "piccolo --generate "), set(), shell)
            if len(programs()) > 1:
                self.assertEqual(self.offered(shell, "piccolo run --client x shrink --emit"), {"--emit-test"}, shell)
                self.assertEqual(self.offered(shell, "piccolo crash-test --max"), {"--max-states"}, shell)

    def test_an_unknown_format_is_refused(self):
        self.refuse(["--generate", "bsh"], "unknown format `bsh`", "`bash`")
        self.refuse(["--generate"], "--generate")


if __name__ == "__main__":
    main()
