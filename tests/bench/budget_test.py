"""Tests bench/budget/check with a fake valgrind and a fake piccolo-run."""

import os
import tempfile
import tomllib
import unittest
from pathlib import Path

from scripts import ROOT, python, run

WORKS = ["echo_1", "echo_1000", "event", "program", "seed", "seed_with_faults", "timer", "yield"]

# Reports 1,000,000 instructions for the start, and the number from the file `costs` for each item. Ends with the status in that
# file.
VALGRIND = """\
#!/bin/sh
while [ "${1#--}" != "$1" ]; do shift; done
while read -r name figure; do
    [ "$name" != "$2" ] || each=$figure
    [ "$name" != status ] || status=$figure
done <"$COSTS"
echo "==1== Collected : $((1000000 + each * $3))" >&2
echo "$3"
exit "$status"
"""

# Has two marks, as echo.c does, with `count` instructions and those of `more` between them.
PICCOLO_RUN = """\
.globl _start
_start: mov $1, %edx; mov $0x6d61726b, %eax; int3
    xor %eax, %eax
    .fill {count} - 1, 1, 0x90
    {more}
    mov $0x6d61726b, %eax; int3
    mov $60, %eax; syscall
"""


@unittest.skipUnless(os.uname().machine == "x86_64", "piccolo run needs x86-64")
class Budget(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        valgrind = self.folder / "valgrind"
        valgrind.write_text(VALGRIND, encoding="utf-8")
        valgrind.chmod(0o755)
        self.budget = self.folder / "budget.toml"
        self.allow(dict.fromkeys(WORKS, 1000))

    def allow(self, figures):
        lines = [f"{name} = {figure}" for name, figure in figures.items()]
        self.budget.write_text("[instructions]\n" + "\n".join(lines) + "\n", encoding="utf-8")

    def check(self, *words, status=0, path=None, more="", **costs):
        source = self.folder / "marks.s"
        source.write_text(PICCOLO_RUN.format(count=costs.get("program", 1000), more=more), encoding="utf-8")
        run("gcc", "-nostdlib", "-static", source, "-o", self.folder / "piccolo-run").check_returncode()
        lines = [f"{name} {costs.get(name, 1000)}" for name in WORKS]
        file = self.folder / "costs"
        file.write_text("\n".join([*lines, f"status {status}"]) + "\n", encoding="utf-8")
        surroundings = os.environ | {"PATH": path or f"{self.folder}:{os.environ['PATH']}", "COSTS": str(file)}
        return python("bench/budget/check", self.folder / "budget_work", "--budget", self.budget, *words, env=surroundings)

    def test_unchanged_counts_pass(self):
        done = self.check()
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        self.assertIn("budget: kept", done.stdout)
        for name in WORKS:
            self.assertRegex(done.stdout, rf"(?m)^{name} +1000 +1000 +\+0\.0%$")

    def test_eleven_percent_more_fails_and_nine_percent_passes(self):
        done = self.check(seed=1110, timer=1090)
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertRegex(done.stdout, r"(?m)^seed +1000 +1110 +\+11\.0% FAILED$")
        self.assertRegex(done.stdout, r"(?m)^timer +1000 +1090 +\+9\.0%$")
        self.assertIn("FAILED: seed takes over 10%", done.stdout)
        self.assertIn("./dev budget --update", done.stdout)
        self.assertEqual(self.check(seed=1090).returncode, 0)

    def test_a_real_system_call_of_the_simulated_kernel_fails(self):
        done = self.check(more="mov $39, %eax; syscall")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stdout, r"(?m)^program +1000 +3001 .* FAILED$")

    def test_a_repeated_instruction_counts_once(self):
        done = self.check(more="lea -100(%rsp), %rdi; mov $64, %ecx; rep stosb")
        self.assertRegex(done.stdout, r"(?m)^program +1000 +1003 ")

    def test_a_program_that_misses_its_mark_is_an_error(self):
        self.assert_untold(self.check(more="ud2"), "ended between the marks")

    def test_lower_counts_are_reported_and_pass(self):
        done = self.check(timer=880)
        self.assertEqual(done.returncode, 0)
        self.assertIn("timer became over 10% cheaper: ./dev budget --update", done.stdout)
        self.assertNotIn("cheaper", self.check(timer=920).stdout)

    def test_the_current_counts_pass_after_an_update(self):
        costs = {name: 500 + 7 * len(name) for name in WORKS}
        self.assertEqual(self.check("--update", **costs).returncode, 0)
        with self.budget.open("rb") as file:
            written = tomllib.load(file)["instructions"]
        self.assertEqual(written, costs)
        self.assertEqual(list(written), sorted(written))
        self.assertIn("budget: kept", self.check(**costs).stdout)

    def test_an_update_works_without_a_budget(self):
        self.budget.unlink()
        self.assertEqual(self.check("--update").returncode, 0)
        self.assertTrue(self.budget.exists())

    def test_errors_have_their_own_exit_code(self):
        self.allow({"echo_1": 1000})
        self.assert_untold(self.check(), "differ in echo_1000, event")
        self.budget.write_text("nonsense", encoding="utf-8")
        self.assert_untold(self.check(), "is no budget")
        self.allow(dict.fromkeys(WORKS, 1000))
        self.assert_untold(self.check(status=1), "failed under valgrind")

    def test_without_valgrind_the_error_names_the_package(self):
        self.assert_untold(self.check(path="/nonexistent"), "install the package valgrind")

    def assert_untold(self, done, expected):
        self.assertEqual((done.returncode, done.stdout), (2, ""))
        self.assertIn(expected, done.stderr)
        self.assertTrue(done.stderr.startswith("budget: "))

    def test_the_committed_budget_has_all_works(self):
        with (ROOT / "bench/budget/budget.toml").open("rb") as file:
            committed = tomllib.load(file)["instructions"]
        self.assertEqual(list(committed), WORKS)


if __name__ == "__main__":
    unittest.main()
