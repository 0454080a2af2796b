"""One bash for all commands of a page, as a reader has. So `cd`, variables and background jobs last."""

import contextlib
import os
import shlex
import signal
import subprocess
import tempfile
from pathlib import Path


class Command:
    """What a command has printed so far. A background job keeps adding to it."""

    def __init__(self, stem):
        self.out, self.err = stem.with_suffix(".out"), stem.with_suffix(".err")
        self.code = None

    def output(self):
        return "\n".join(file.read_text(encoding="utf-8", errors="replace") for file in (self.out, self.err))


class Shell(contextlib.AbstractContextManager):
    def __init__(self, directory, environment):
        self.outputs = tempfile.TemporaryDirectory()
        self.count = 0
        self.bash = subprocess.Popen(["bash", "-o", "pipefail"], cwd=directory, env=environment, stdin=subprocess.PIPE,
                                     stdout=subprocess.PIPE, encoding="utf-8", start_new_session=True)  # fmt: skip

    def run(self, text, typed=""):
        """`typed` is its standard input. The code of the result is None if the command has ended the shell."""
        self.count += 1
        command = Command(Path(self.outputs.name, str(self.count)))
        source = command.out.with_suffix(".in")
        source.write_text(typed, encoding="utf-8")
        words = [shlex.quote(str(each)) for each in (text, source, command.out, command.err)]
        code = self.ask("eval {} <{} >{} 2>{}; echo $?".format(*words))
        command.code = int(code) if code else None
        return command

    def directory(self):
        return Path(self.ask("pwd"))

    def last_job_runs(self):
        return self.ask("kill -0 $! 2>/dev/null; echo $?") == "0"

    def ask(self, line):
        self.bash.stdin.write(line + "\n")
        self.bash.stdin.flush()
        return self.bash.stdout.readline().rstrip("\n")

    def __exit__(self, *_):
        with contextlib.suppress(BrokenPipeError):
            self.ask("kill $(jobs -p) 2>/dev/null; wait; echo")
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.bash.pid, signal.SIGKILL)
        with contextlib.suppress(BrokenPipeError):
            self.bash.stdin.close()
        self.bash.stdout.close()
        self.bash.wait()
        self.outputs.cleanup()
