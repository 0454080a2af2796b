"""A condition around tests has a branch that lists them as skipped. Otherwise skips.py could not see that they are missing."""

import re
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
ADDS_TESTS = re.compile(r"(\w+_test(_by_file)?|catch_discover_tests|add_subdirectory|piccolo_left_out)\("
                        r"|list\(APPEND (folders|classes)")


def silent_conditions(text):
    found = []
    blocks = [("", [[]])]  # each open `if`, with the lines of each of its branches
    for line in map(str.strip, text.splitlines()):
        if line.startswith("if("):
            blocks.append((line, [[]]))
        elif line.startswith("else("):
            blocks[-1][1].append([])
        elif line.startswith("endif("):
            condition, branches = blocks.pop()
            with_tests = sum(any(map(ADDS_TESTS.match, lines)) for lines in branches)
            only_lists = {line.split("(")[0] for line in filter(ADDS_TESTS.match, branches[0])} == {"piccolo_left_out"}
            if with_tests == (0 if "return()" in branches[0] else 1) and not only_lists:
                found.append(condition)
            blocks[-1][1][-1].extend(filter(ADDS_TESTS.match, branches[0]))
        else:
            blocks[-1][1][-1].append(line)
    return found


class LeftOut(unittest.TestCase):
    def test_no_condition_of_the_project_is_silent(self):
        files = [TESTS / "CMakeLists.txt", *TESTS.glob("*/CMakeLists.txt"), *TESTS.glob("*/*/CMakeLists.txt")]
        found = [f"{file}: {each}" for file in files for each in silent_conditions(file.read_text())]
        self.assertEqual(found, [], "add `else()` with piccolo_left_out")

    def test_it_finds_each_form(self):
        for body in ("add_test(x)", "return()", "add_subdirectory(x)", "else()\npiccolo_test(x)"):
            self.assertEqual(silent_conditions(f"if(A)\n{body}\nendif()"), ["if(A)"])
        for body in ("set(x)", "add_test(x)\nelse()\npiccolo_left_out(x y)", "piccolo_left_out(x y)\nreturn()",
                     "piccolo_left_out(x y)"):
            self.assertEqual(silent_conditions(f"if(A)\n{body}\nendif()"), [])


if __name__ == "__main__":
    unittest.main()
