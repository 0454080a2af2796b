""".ci/verified.py, in small repositories."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / ".ci/verified.py"


class Verified(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.git("init", "-q", "-b", "main")
        self.write({"old.py": "", "edited.py": "", "moved.py": "x = 1\n", "deleted.py": ""})
        self.commit()
        first = self.git("rev-parse", "HEAD").strip()
        self.write({".ci/verified": first})
        self.commit()

    def git(self, *words):
        command = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false", *words]
        return subprocess.run(command, cwd=self.root, stdout=subprocess.PIPE, text=True, check=True).stdout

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

    def record(self):
        return self.verified("record", self.verified("head"))

    def test_a_clean_checkout_is_recorded(self):
        self.record()
        self.assertEqual(self.verified("commit"), self.git("rev-parse", "HEAD")[:12])

    def test_a_checkout_with_changes_is_not_recorded(self):
        recorded = self.verified("commit")
        for name in ("edited.py", "new.py"):
            before = self.verified("head")
            self.write({name: "x = 2\n"})
            self.assertIn("is not updated", self.record())
            self.commit()
            self.assertIn("is not updated", self.verified("record", before))
        self.assertEqual(self.verified("commit"), recorded)

    def test_changed_files_are_committed_or_not(self):
        self.git("mv", "moved.py", "né w.py")
        self.git("rm", "-q", "deleted.py")
        self.commit()
        self.assertEqual(self.verified("changed").splitlines(), [".ci/verified"])
        self.write({"edited.py": "x = 2\n", "né w.py": "x = 3\n", "untracked.py": ""})
        self.assertEqual(self.verified("changed").splitlines(), [".ci/verified", "edited.py", "né w.py", "untracked.py"])

    def test_an_unknown_commit_has_verified_nothing(self):
        self.write({".ci/verified": "0123456789ab\n"})
        self.verified("changed", exit_code=1)
        self.assertEqual(self.verified("commit"), "")


if __name__ == "__main__":
    unittest.main()
