#!/usr/bin/env python3
"""A header that each_source.py precompiles for other sources does not hide a missing include."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

USE = "std::string text;\n"


class EachSource(unittest.TestCase):
    def check(self, last_source):
        root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        (root / "build").mkdir()
        (root / "core").mkdir()
        entries = []
        for number, text in enumerate(["#include <string>\n" + USE] * 3 + [last_source]):
            file = root / f"core/{number}.cpp"
            file.write_text(text)
            command = f"{shutil.which('clang++-22')} -O{number % 2} -o core/{number}.o -c {file}"
            entries.append({"directory": f"{root}/build", "file": str(file), "command": command})
        (root / "build/compile_commands.json").write_text(json.dumps(entries))
        command = [sys.executable, Path(__file__).resolve().with_name("each_source.py"), "build", "core"]
        environment = os.environ | {"XDG_CACHE_HOME": f"{root}/build"}
        return subprocess.run(command, cwd=root, env=environment, capture_output=True, text=True, check=False)

    def test_complete_sources_pass(self):
        done = self.check("int number;\n")
        self.assertEqual((done.returncode, done.stdout), (0, "each_source.py: no findings (4 sources)\n"), done.stderr)

    def test_a_missing_include_fails(self):
        done = self.check(USE)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("core/3.cpp:1:1: error:", done.stdout)


if __name__ == "__main__":
    unittest.main()
