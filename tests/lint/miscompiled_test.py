"""The rules for co_await find what g++ miscompiles, and accept similar statements that it compiles correctly.

miscompiled_test.py COMPILER COMPILER_ID

Each statement runs in a coroutine, once as it is, and once with each co_await replaced by a plain call. It is miscompiled
if the two logs differ. When a new g++ compiles a statement correctly, this test fails: narrow or delete the rule as soon as
Piccolo requires that version. clang++ is the control, and must compile all of them correctly.
"""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
LINT = HERE.parent.parent / "lint"
sys.path.insert(1, str(LINT))

import rules_await  # noqa: E402
from cxx_source import Source  # noqa: E402

MISCOMPILED = {
    "await-short-circuit": [
        "while (say(0) && co_await task(1)) say(2);",
        "for (; say(0) and co_await task(1);) say(2);",
        "do say(2); while (say(0) && co_await task(1));",
        "switch (say(0) && co_await task(1)) { default: say(4); }",
        "if (say(0) && co_await task(1) && say(2)) say(3);",
        "if (say(1) ? say(2) : co_await task(3)) say(4);",
        "const int both = say(0) && co_await task(1); say(both);",
        "const Object chosen = say(1) ? 2 : co_await task(3);",
        "say(say(0) && co_await task(1));",
        "co_return say(1) || co_await task(2);",
        "co_return say(1) ? co_await task(2) : co_await task(3);",
        # The operand that must be skipped has no co_await, but a temporary.
        "if (co_await task(0) && read(1)) say(2);",
        "co_await task(say(0) && read(1));",
        "co_await task(say(1) ? 2 : Object{3}.value);",
        "co_await (say(1) ? task(2) : task(read(3)));",
    ],
    "await-order": [
        "while (say(1), co_await task(0)) say(2);",
        "say((say(1), co_await task(2)));",
        "read(Pair{say(1), co_await task(2)}.second);",
        "const Object objects[]{say(1), co_await task(2)};",
        "Object(1) << 2 << co_await task(3);",
        "const int shifted = say(12345) << co_await task(1); say(shifted);",
        "const int shifted = say(12345) >> co_await task(1); say(shifted);",
    ],
    "await-range": ["for (const int each : co_await failing_range()) say(each);"],
}
CORRECT = [
    "if (co_await task(1)) say(2);",
    "if (const auto got = co_await object(1); got.value > 0) say(2);",
    "if (say(0) && co_await task(1)) say(2);",
    "if (say(1) && say(0) && !co_await task(1)) say(2);",
    "if (co_await task(1) || co_await task(2)) say(3);",
    "while (co_await task(0)) say(1);",
    "while (const auto got = co_await task(0)) say(got);",
    "while (co_await task(0) && flag) say(1);",
    "for (int at = co_await task(0); at < 2; ++at, co_await task(at)) say(at);",
    "do say(1); while (co_await task(0));",
    "switch (co_await task(1)) { case 1: co_await task(2); break; default: say(3); }",
    "if (say(0) && read(1)) say(2); else co_await task(3);",
    "if (say(1) || read(2)) { say(3); } co_await task(4);",
    "const bool both = say(0) && co_await task(1); say(both);",
    "const auto chosen = say(1) ? co_await object(2) : co_await object(3); read(chosen);",
    "say(1) ? co_await task(2) : co_await task(3);",
    "auto&& got = co_await object(1); read(got);",
    "int sum = 1 + co_await task(2), more = co_await task(3); sum += co_await task(more); say(sum);",
    "say((co_await object(1)).value);",
    "say(co_await task(co_await task(1)) << 2);",
    "const Object made(co_await task(1));",
    "read(Pair{.first = 1, .second = co_await task(2)}.second);",
    "co_return co_await task(1) == 1;",
    "co_await send({say(1), Object(2)});",
    "co_await send(Pair(1, 2));",
    "co_await call([kept = Object(1)] { return say(0) && read(kept); });",
    "co_await (task(1) || (task(2) || task(3)));",
    "co_await task(flag ? 1 : 2);",
    "co_await task(flag && !flag);",
    "const auto items = co_await range(); for (const int each : items) co_await task(each);",
]
STATEMENTS = [*(each for statements in MISCOMPILED.values() for each in statements), *CORRECT]


def logs(statements, optimisation):
    """What each statement has logged."""
    text = "".join(f"Coroutine case_{at}() {{ {each} co_return 0; }}\n" for at, each in enumerate(statements))
    text += "int main() {" + "".join(f"run(case_{at});" for at in range(len(statements))) + "}\n"
    with tempfile.TemporaryDirectory() as directory:
        program = Path(directory) / "cases"
        flags = ["-std=c++23", "-w", optimisation, "-include", HERE / "miscompiled.hpp"]
        subprocess.run([sys.argv[1], *flags, "-xc++", "-", "-o", program], input=text, text=True, check=True)
        return subprocess.run([program], capture_output=True, text=True, check=True).stdout.splitlines()


class Rules(unittest.TestCase):
    def test_the_linter_finds_the_miscompiled_statements_only(self):
        for statement in STATEMENTS:
            with self.subTest(statement):
                found = {rule for _, rule in rules_await.check(Source("case.cpp", f"Task<int> f() {{ {statement} }}"))}
                self.assertEqual(found, {rule for rule, statements in MISCOMPILED.items() if statement in statements})

    def test_the_compiler_miscompiles_those_statements_only(self):
        expected = logs([each.replace("co_await", "+") for each in STATEMENTS], "-O0")
        for optimisation in ("-O0", "-O2"):
            for statement, right, got in zip(STATEMENTS, expected, logs(STATEMENTS, optimisation), strict=True):
                with self.subTest(statement, optimisation=optimisation):
                    if statement in CORRECT or sys.argv[2] != "GNU":
                        self.assertEqual(got, right)
                    else:
                        self.assertNotEqual(got, right, "this compiler is right, so the rule can be narrowed")

    def test_allowing_a_rule_that_no_longer_exists_is_an_error_with_the_fix(self):
        command = [sys.executable, "-B", LINT / "piccolo_lint.py", "--allow=await-condition", HERE / "miscompiled.hpp"]
        linted = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(linted.returncode, 2)
        self.assertIn("`await-condition` is not a rule: remove it from ALLOW", linted.stderr)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
