"""Output to terminals, closed pipes and closed descriptors."""

import os
import pty
import re
import select
import signal
import subprocess
import tempfile

import support
from support import PATIENCE, CliTest, main, piccolo

SMALL = ["--nodes", "3", "--duration", "5s"]
# Long enough to print progress several times.
LONG = ["--jobs", "1", "--seeds", "1..150", "--nodes", "3", "--duration", "20s"]


def read_all(descriptor):
    data = b""
    while select.select([descriptor], [], [], PATIENCE)[0]:
        try:
            chunk = os.read(descriptor, 65536)
        except OSError:  # Linux reports this error when the other side of a terminal is closed
            break
        if not chunk:
            break
        data += chunk
    return data


def on_terminal(*words, stdout_too=False):
    """Returns (exit code, standard output, output on the terminal). Standard error is the terminal."""
    ours, theirs = pty.openpty()
    with tempfile.TemporaryFile() as file:
        with subprocess.Popen(
            [support.PICCOLO, *words], stdin=subprocess.DEVNULL, stdout=theirs if stdout_too else file, stderr=theirs
        ) as child:
            os.close(theirs)
            shown = read_all(ours)
            code = child.wait(PATIENCE)
        os.close(ours)
        file.seek(0)
        return code, file.read().decode(), shown.decode()


def what_stays(shown):
    """The lines that a terminal shows after this output. Knows the two control codes that progress uses."""
    lines = [""]
    column = 0
    for part in re.findall(r"\x1b\[K|\r|\n|[^\r\n\x1b]+|\x1b.", shown):
        if part == "\r":
            column = 0
        elif part == "\n":
            lines.append("")
        elif part == "\x1b[K":
            lines[-1] = lines[-1][:column]
        else:
            lines[-1] = lines[-1][:column] + part + lines[-1][column + len(part) :]
            column += len(part)
    return lines


class Terminal(CliTest):
    def test_progress_rewrites_its_line_and_removes_it_at_the_end(self):
        code, out, shown = on_terminal("sim", *LONG)
        self.assertEqual(code, 0)
        self.assertGreaterEqual(shown.count("\r"), 2)
        self.assertNotIn("\n", shown)
        self.assertIn("/150 seeds", shown)
        self.assertEqual(what_stays(shown), [""])
        self.assertRegex(out, r"(?m)^all 150 seeds passed")
        self.assertNotRegex(out, r"[\r\x1b]")

    def test_the_result_is_not_mixed_with_progress(self):
        code, _, shown = on_terminal("sim", *LONG, stdout_too=True)
        self.assertEqual(code, 0)
        lines = what_stays(shown)
        self.assertRegex("\n".join(lines), r"(?m)^all 150 seeds passed")
        self.assertFalse([line for line in lines if "left" in line or "[#" in line])

    def test_a_single_run_has_no_progress(self):
        code, out, shown = on_terminal("sim", "--seed", "1", *SMALL)
        self.assertEqual((code, shown), (0, ""))
        self.hash_of(out)

    def test_an_error_on_a_terminal_is_one_line(self):
        code, out, shown = on_terminal("sim", "--nodes", "0")
        self.assertEqual((code, out), (2, ""))
        self.assertRegex(shown, r"\Apiccolo sim: --nodes.*\r\n\Z")


class NoTerminal(CliTest):
    def test_output_to_files_has_no_control_characters(self):
        done = piccolo("sim", *LONG)
        self.assertEqual(done.code, 0)
        self.assertNotRegex(done.out + done.err, r"[\r\x1b]")
        self.assertRegex(done.err, r"/150 seeds")
        self.assertTrue(done.err.endswith("\n"))


class Pipes(CliTest):
    def first_line(self, *words):
        """Returns (line, exit code, standard error) of `piccolo WORDS | head -1`."""
        with subprocess.Popen(
            [support.PICCOLO, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE
        ) as child:
            line = child.stdout.readline()
            child.stdout.close()
            complaint = child.stderr.read()
            code = child.wait(PATIENCE)
        return line.decode(), code, complaint.decode()

    def test_the_reader_may_close_the_pipe_after_the_first_line(self):
        line, code, complaint = self.first_line("sim", "--seed", "1")
        self.assertIn("link latency", line)
        self.assertEqual(complaint, "")
        self.assertIn(code, (0, -signal.SIGPIPE))

    def test_the_reader_may_close_the_pipe_before_the_result(self):
        with subprocess.Popen(
            [support.PICCOLO, "sim", "--seeds", "1..20", *SMALL],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
        ) as child:  # fmt: skip
            child.stdout.close()
            self.assertIn(child.wait(PATIENCE), (5, -signal.SIGPIPE))

    def test_a_shell_pipeline_reports_no_error(self):
        done = subprocess.run(
            ["sh", "-c", '"$0" sim --seed 1 | head -n 1', support.PICCOLO],
            capture_output=True, timeout=PATIENCE, check=False,
        )  # fmt: skip
        self.assertEqual((done.returncode, done.stderr, done.stdout.count(b"\n")), (0, b"", 1))

    def closed(self, redirection, *words):
        done = subprocess.run(
            ["sh", "-c", f'exec "$0" "$@" {redirection}', support.PICCOLO, *words],
            stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE, check=False,
        )  # fmt: skip
        return done.returncode, done.stdout.decode(), done.stderr.decode()

    def test_closed_descriptors_cause_no_errors_except_for_lost_results(self):
        code, out, _ = self.closed("2>&-", "sim", "--seeds", "1..20", *SMALL)
        self.assertEqual(code, 0)
        self.assertRegex(out, r"(?m)^all 20 seeds passed")
        code, out, _ = self.closed("<&-", "sim", "--seeds", "1..20", *SMALL)
        self.assertEqual(code, 0)
        code, out, _ = self.closed("2>&-", "sim", "--nodes", "0")
        self.assertEqual((code, out), (2, ""))
        for words in (["sim", "--seed", "1"], ["sim", "--seeds", "1..20"]):
            self.check_lost(">&-", *words, *SMALL)

    def test_a_write_error_on_standard_output_is_an_error(self):
        for words in (["--help"], ["--version"], ["sim", "--help"], ["sim", "--seed", "1"],
                      ["sim", "--seed", "1", "--json"], ["sim", "--seeds", "1..20"], ["replay", "1"]):  # fmt: skip
            self.check_lost(">/dev/full", *words)

    def check_lost(self, redirection, *words):
        code, _, complaint = self.closed(redirection, *words)
        told = [line for line in complaint.splitlines() if "seeds," not in line]
        self.assertEqual((code, len(told)), (5, 1), (words, complaint))
        self.assertIn("standard output", told[0])


if __name__ == "__main__":
    main()
