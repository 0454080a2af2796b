"""`dev` names a tool that is too old, and install_toolchain replaces no other installation."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[2] / "cmake/dev"


def bash(script, *arguments, **functions):
    environment = os.environ | {f"BASH_FUNC_{name}%%": f"() {{ {body}; }}" for name, body in functions.items()}
    return subprocess.run(["bash", "-euo", "pipefail", "-c", script, *arguments], env=environment, text=True, capture_output=True,
                          check=False)


class Toolchain(unittest.TestCase):
    def check(self, **functions):
        script = 'source "$0"; need_version tool 4.4 --version'
        return bash(script, SCRIPTS / "toolchain.sh", die='echo "$*"; exit 2', **functions)

    def test_versions_are_compared_as_numbers(self):
        for version, code in (("3.25.1", 2), ("4.3.9", 2), ("4.4", 0), ("4.4.0", 0), ("4.10.1", 0), ("10.0", 0), ("", 2)):
            with self.subTest(version):
                done = self.check(tool=f"echo tool version {version}")
                self.assertEqual(done.returncode, code, done.stdout + done.stderr)
                self.assertEqual("needs tool 4.4 or later" in done.stdout, code == 2)

    def test_a_missing_tool_is_named(self):
        self.assertIn("needs tool 4.4 or later, but it is not in PATH", self.check().stdout)

    def test_another_installation_is_kept(self):
        others = {"node": lambda path: path.write_text("mine"), "cmake": lambda path: path.symlink_to("/opt/mine")}
        for name, create in others.items():
            with self.subTest(name), tempfile.TemporaryDirectory() as root:
                Path(root, "etc").mkdir()
                Path(root, "usr/local/bin").mkdir(parents=True)
                create(Path(root, "usr/local/bin", name))
                done = bash('"$0" "$1"', SCRIPTS / "install_toolchain", root, micromamba="exit 99")
                self.assertEqual(done.returncode, 2)
                self.assertIn(f"{name} belongs to another installation", done.stderr)
                self.assertEqual(os.listdir(Path(root, "usr/local/bin")), [name])


if __name__ == "__main__":
    unittest.main()
