""".ci/verified.py, in small repositories."""

import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / ".ci/verified.py"
CHECKS = ("a", "b", "c")


class Verified(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.git("init", "-q", "-b", "main")
        self.write({"old.py": "", "edited.py": "", "moved.py": "x = 1\n", "deleted.py": ""})
        self.commit()
        first = self.git("rev-parse", "HEAD").strip()
        self.write({".ci/verified": "".join(f"{check} {first}\n" for check in CHECKS)})
        self.commit()

    def git(self, *words, text=None):
        command = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false", *words]
        return subprocess.run(command, cwd=self.root, input=text, stdout=subprocess.PIPE, text=True, check=True).stdout

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(exist_ok=True)
            (self.root / name).write_text(text)

    def commit(self):
        self.git("add", "-A")
        self.git("commit", "-q", "--allow-empty", "-m", "change")

    def verified(self, *words, exit_code=0):
        done = subprocess.run([sys.executable, SCRIPT, *words], cwd=self.root, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, exit_code, done.stdout + done.stderr)
        return (done.stdout + done.stderr).strip()

    def record(self, check):
        return self.verified("record", self.verified("head"), check)

    def test_the_checks_take_turns_without_new_records(self):
        order = []
        for _ in CHECKS:
            order.append(self.verified("oldest", *CHECKS))
            self.commit()
        self.assertCountEqual(order, CHECKS)

    def test_a_check_that_has_passed_waits_for_all_others(self):
        order = []
        for _ in range(6):
            order.append(self.verified("oldest", *CHECKS))
            self.record(order[-1])
            self.commit()
        self.assertCountEqual(order[:3], CHECKS)
        self.assertEqual(order[3:], order[:3])

    def test_a_checkout_with_changes_is_not_recorded(self):
        recorded = self.verified("commit", "a")
        for name in ("edited.py", "new.py"):
            before = self.verified("head")
            self.write({name: "x = 2\n"})
            self.assertIn("is not updated", self.record("a"))
            self.commit()
            self.assertIn("is not updated", self.verified("record", before, "a"))
        self.assertEqual(self.verified("commit", "a"), recorded)

    def test_changed_files_are_committed_or_not(self):
        self.git("mv", "moved.py", "né w.py")
        self.git("rm", "-q", "deleted.py")
        self.commit()
        self.write({"edited.py": "x = 2\n", "untracked.py": ""})
        self.assertEqual(self.verified("changed", "a").splitlines(), [".ci/verified", "edited.py", "né w.py", "untracked.py"])

    def test_an_unknown_commit_has_verified_nothing(self):
        with (self.root / ".ci/verified").open("a") as records:
            records.write("d 0123456789ab\n")
        self.verified("changed", "d", exit_code=1)
        self.assertEqual(self.verified("commit", "d"), "")
        self.assertEqual(self.verified("oldest", "a", "d"), "d")
        self.assertIn("lacks the commits that passed d", self.verified("fresh", "a", "d"))

    def test_a_check_that_waits_too_long_fails(self):
        self.verified("fresh", *CHECKS)
        commit = "commit refs/heads/main\ncommitter test <test@example.com> 0 +0000\ndata 0\n"
        self.git("fast-import", "--quiet", text=f"{commit}from refs/heads/main^0\n\n" + f"{commit}\n" * 1000)
        self.record("b")
        self.assertIn("./dev test-long a c`", self.verified("fresh", *CHECKS, exit_code=1))

    def test_a_check_without_a_line_is_an_error(self):
        self.assertIn("has no line for `z`", self.verified("oldest", "a", "z", exit_code=2))

    def test_each_slice_of_the_project_has_a_line_and_a_function(self):
        checkout = SCRIPT.parents[1]
        source = (checkout / "tests/long_commands.sh").read_text()
        slices, others = (re.search(rf"(?m)^{name}=\(([^)]*)\)$", source)[1].split() for name in ("slices", "beyond_ci"))
        self.assertCountEqual(re.findall(r"(?m)^(\w\S*) ", (checkout / ".ci/verified").read_text()), ["lint", *slices])
        self.assertCountEqual(re.findall(r"(?m)^long_(\w+)\(\)", source), [name.replace("-", "_") for name in slices + others])


if __name__ == "__main__":
    unittest.main()
