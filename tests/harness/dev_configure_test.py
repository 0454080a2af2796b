"""`dev` keeps the variables of a preset when the path of the compiler changes."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parent.parent.parent


class Configure(unittest.TestCase):
    def test_the_tests_stay_enabled(self):
        project = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copy(CHECKOUT / "CMakePresets.json", project)
        (project / "CMakeLists.txt").write_text("cmake_minimum_required(VERSION 4.4)\nproject(empty CXX)\n")
        function = re.search(r"(?ms)^configure\(\) \{.*?^\}", (CHECKOUT / "dev").read_text(encoding="utf-8"))[0]
        function += "\nneed_toolchain() { :; }"
        for compiler in (project / "first", project / "second"):
            compiler.write_text('#!/bin/sh\nexec g++ "$@"\n')
            compiler.chmod(0o755)
            subprocess.run(["bash", "-ec", f'{function}\nconfigure release "-DCMAKE_CXX_COMPILER=$0"', compiler],
                           cwd=project, check=True)
            cache = (project / "build/release/CMakeCache.txt").read_text()
            self.assertEqual(re.findall(r"PICCOLO_BUILD_TESTS:\w+=(\w+)", cache), ["ON"])


if __name__ == "__main__":
    unittest.main()
