"""Runs a command, and checks both its exit code and its output. For piccolo_command_test in CMakeLists.txt.

The output is that of stdout and stderr together. In the regular expression, `.` also matches a line end.
"""

import argparse
import re
import subprocess
import sys

SKIPPED = 4  # skip_code in CMakeLists.txt


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--exit-code", type=int, action="append", required=True, help="repeat it to accept several")
    parser.add_argument("--output", required=True, help="a regular expression that must occur")
    parser.add_argument("command", nargs="+")
    expected = parser.parse_args()

    # Line by line, so that ctest has the output of a command that it ends after a timeout.
    lines = []
    with subprocess.Popen(expected.command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as command:
        for line in command.stdout:
            sys.stdout.buffer.write(line)
            sys.stdout.buffer.flush()
            lines.append(line)
    output = b"".join(lines).decode(errors="replace")

    if command.returncode == SKIPPED and re.search(r"^skipped: ", output, re.MULTILINE):
        return SKIPPED
    problems = []
    if command.returncode not in expected.exit_code:
        problems.append(f"exit code {command.returncode}, expected {' or '.join(map(str, expected.exit_code))}")
    if not re.search(expected.output, output, re.DOTALL):
        problems.append(f"the output does not match {expected.output!r}")
    for problem in problems:
        print(f"FAILED: {problem}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
