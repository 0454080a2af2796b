#!/usr/bin/env python3
"""Tests linters.py on small source trees without .git, with the project's own configuration."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EXEMPT_LIST = "tests/lint/exempt.txt"
CONFIGURATION = (".clang-tidy", "tests/.clang-tidy", ".flake8", ".mypy.ini", ".eslintrc.json", EXEMPT_LIST)
BAD_CXX = "inline int* null_pointer() { return 0; }\n"
BAD_SHELL = "#!/usr/bin/env bash\necho $1\n"
UNTYPED = "def same(value):\n    return value\n"


class Linters(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.root = Path(directory.name).resolve() / "a tree"
        self.write({name: (ROOT / name).read_text() for name in CONFIGURATION})
        self.set_compiled()

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def set_compiled(self, *names):
        entries = [
            {"directory": f"{self.root}/build", "file": f"{self.root}/{name}",
             "command": f"{shutil.which('clang++-19')} -DVALUE=1 -o {name}.o -c '{self.root}/{name}'"}
            for name in names
        ]
        self.write({"build/compile_commands.json": json.dumps(entries)})

    def lint(self, exit_code, *arguments, env=None):
        command = [sys.executable, ROOT / "tests/lint/linters.py", "--root", self.root, "build", *arguments]
        env = (env or os.environ) | {"XDG_CACHE_HOME": str(self.root.parent / "cache")}
        done = subprocess.run(command, cwd=self.root, env=env, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, exit_code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_each_linter_fails_on_a_new_file(self):
        for name, text, finding in (
            ("tests/new_test.cpp", BAD_CXX, "modernize-use-nullptr"),
            ("tests/new_test.py", "import os\n", "F401"),
            ("bench/new", "#!/usr/bin/env python3\n" + UNTYPED, "no-untyped-def"),
            ("tests/new", BAD_SHELL, "SC2086"),
            ("tests/new.mjs", "await missing?.();\n", "no-undef"),
        ):
            with self.subTest(name):
                self.write({name: text})
                self.assertRegex(self.lint(1), rf"{name}:\d+:.*{finding}")
                (self.root / name).unlink()

    def test_exempt_files_are_ignored_even_if_new_files_use_them(self):
        self.write({
            "dev": BAD_SHELL,
            "sim/report/campaign.js": "missing();\n",
            "tests/catch.hpp": BAD_CXX,
            "tests/unit/new_test.cpp": '#include "../catch.hpp"\n',
            "lint/cxx_source.py": "import os\n" + UNTYPED,
            "bench/new.py": "import cxx_source\n\ncxx_source.same(1)\n",
            "tests/untyped_test.py": UNTYPED,
        })
        self.assertIn("1 C++, 2 Python, 0 shell, 0 JavaScript", self.lint(0))

    def test_the_exempt_list_cannot_grow(self):
        self.write({"new.sh": BAD_SHELL, EXEMPT_LIST: (ROOT / EXEMPT_LIST).read_text() + "new.sh\n"})
        self.assertIn("exempt.txt has changed", self.lint(2))

    def test_a_missing_linter_is_an_error(self):
        self.assertRegex(self.lint(2, env=os.environ | {"PATH": str(self.root)}), "not installed: .*shellcheck")

    def test_only_the_named_files_are_checked(self):
        self.write({"bad.sh": BAD_SHELL, "good.sh": "#!/bin/sh\ntrue\n"})
        self.lint(0, "good.sh")
        self.lint(1, "bad.sh")

    def test_a_group_hides_no_findings_and_adds_none(self):
        self.write({
            "tests/a.cpp": "static int same_name;\nbool chained(int a) { return 1 == a == 3; }\n",
            "tests/b.cpp": "static int same_name;\n",
            "tests/c.cpp": "namespace n { int unused; }\nusing n::unused;\n",
            "tests/d.cpp": "#define HIDE\n",
            "tests/e.cpp": f"#ifndef HIDE\n{BAD_CXX}#endif\n",
            "tests/f.hpp": BAD_CXX,
        })
        output = self.lint(1)
        self.assertRegex(output, "c.cpp:2:.*misc-unused-using-decls")
        self.assertRegex(output, "e.cpp:2:.*modernize-use-nullptr")
        self.assertRegex(output, "f.hpp:1:.*modernize-use-nullptr")
        self.assertEqual(output.count("error: "), 3, output)

    def test_a_file_that_the_build_lacks_gets_the_flags_of_its_neighbours(self):
        self.write({"tests/built.cpp": "", "tests/sub/good.cpp": "int value = VALUE;\n", "tests/bad.hpp": '#include "gone"\n'})
        self.set_compiled("tests/built.cpp")
        self.lint(0, "tests/sub/good.cpp")
        self.assertIn("'gone' file not found", self.lint(1, "tests/bad.hpp"))

    def test_only_what_the_caller_checks_is_skipped(self):
        self.write({"core/built.cpp": '#include "used.hpp"\n', "core/used.hpp": BAD_CXX, "core/unused.hpp": BAD_CXX})
        self.set_compiled("core/built.cpp")
        output = self.lint(1, "--tidied", "core sim")
        self.assertIn("/unused.hpp:1:", output)
        self.assertNotIn("/used.hpp", output)

    def commit(self, files):
        self.write(files | {".gitignore": "build\n"})
        settings = "-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false"
        script = f"git init -q && git add -A && git {settings} commit -qm x"
        return subprocess.check_output(["sh", "-c", f"{script} && git rev-parse HEAD"], cwd=self.root, text=True).strip()

    def test_only_clang_tidy_leaves_out_what_a_release_had(self):
        release = self.commit({"tests/old.cpp": BAD_CXX, "tests/old_test.py": "import os\n"})
        self.commit({"tests/committed.cpp": BAD_CXX.replace("null", "first")})
        self.write({"tests/untracked.cpp": BAD_CXX.replace("null", "second")})
        output = self.lint(1, "--since", release)
        for name in ("old_test.py", "committed.cpp", "untracked.cpp"):
            self.assertIn(f"{name}:1:", output)
        self.assertNotIn("old.cpp", output)
        self.assertIn("old.cpp:1:", self.lint(1, "--since", "0" * 40))
        self.write({"tests/.clang-tidy": (ROOT / "tests/.clang-tidy").read_text() + "\n"})
        self.assertIn("old.cpp:1:", self.lint(1, "--since", release))

    def test_a_pass_counts_until_the_file_or_one_of_its_headers_changes(self):
        self.write({"tests/user.cpp": '#include "type.hpp"\nType value() { return 0; }\n',
                    "tests/type.hpp": "using Type = int;\n"})
        self.assertIn("1 files checked, 0 passed before", self.lint(0, "tests/user.cpp"))
        self.assertIn("0 files checked, 1 passed before", self.lint(0, "tests/user.cpp"))
        self.write({"tests/type.hpp": "using Type = int*;\n"})
        for _ in range(2):
            self.assertRegex(self.lint(1, "tests/user.cpp"), "user.cpp:2:.*modernize-use-nullptr")

    def test_files_beyond_the_time_are_listed_and_get_no_pass(self):
        self.write({"tests/late.cpp": BAD_CXX})
        self.assertIn("skipped by clang-tidy: tests/late.cpp", self.lint(0, "--cpu-minutes", "0"))
        self.lint(1)

    def test_the_newest_changes_come_first(self):
        release = self.commit({"tests/a.cpp": "", "tests/b.cpp": "", "tests/c.cpp": ""})
        for name in "bac":  # the macro gives each a run of its own
            self.commit({f"tests/{name}.cpp": "#define ALONE\n" + BAD_CXX})
        self.assertRegex(self.lint(1, "--since", release), "(?s)/c.cpp:2:.*/a.cpp:2:.*/b.cpp:2:")

    def test_an_invalid_configuration_fails(self):
        self.write({"tests/.clang-tidy": "Chekcs: '*'\n", "tests/new.cpp": ""})
        self.assertIn("Error parsing", self.lint(1))


if __name__ == "__main__":
    unittest.main()
