#!/usr/bin/env python3
"""Tests linters.py on small source trees without .git, with the project's own configuration."""

import json
import os
import re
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

    def set_compiled(self, *units):
        """Each unit is a list of sources, which get a unity file as from CMake."""
        entries = []
        for number, sources in enumerate(units):
            unity = f"build/Unity/unity_{number}_cxx.cxx"
            lines = [f'// NOLINTNEXTLINE(bugprone-suspicious-include)\n#include "{self.root}/{name}"\n' for name in sources]
            self.write({unity: "".join(lines)})
            command = f"{shutil.which('clang++-22')} -DVALUE=1 -o {number}.o -c '{self.root}/{unity}'"
            entries.append({"directory": f"{self.root}/build", "file": f"{self.root}/{unity}", "command": command})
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

    def test_a_unit_hides_no_findings_and_adds_none(self):
        chained = "bool chained(int a) { return 1 == a == 3; }\n"
        self.write({
            "service/rpc/src/a.cpp": '#include "new.hpp"\n' + chained,
            "service/rpc/src/b.cpp": "namespace n { int unused; }\nusing n::unused;\n",
            "service/rpc/src/c.cpp": "#include <stddef.h>\n#include <cstdint>\n#include <cstdint>\n",
            "service/rpc/src/new.hpp": BAD_CXX,
            "service/rpc/src/unused.hpp": BAD_CXX,
            "tests/main.cpp": BAD_CXX.replace("null", "exempt"),
            "tests/new_test.cpp": BAD_CXX + chained,
        })
        self.set_compiled([f"service/rpc/src/{name}.cpp" for name in "abc"], ["tests/main.cpp", "tests/new_test.cpp"])
        self.assertCountEqual(re.findall(r"(\w+\.[ch]pp):\d+:\d+: error: .*\[([\w-]+)", self.lint(1)), [
            ("a.cpp", "bugprone-chained-comparison"),
            ("b.cpp", "misc-unused-using-decls"),
            ("c.cpp", "modernize-deprecated-headers"),
            ("c.cpp", "readability-duplicate-include"),
            ("new.hpp", "modernize-use-nullptr"),
            ("unused.hpp", "modernize-use-nullptr"),
            ("new_test.cpp", "modernize-use-nullptr"),
        ])

    def test_a_unit_is_narrowed_to_the_sources_that_need_a_check(self):
        self.write({"core/a.cpp": BAD_CXX + "using Number = int;\n", "core/b.cpp": "int b = 0;\n", "core/c.cpp": "int* c = 0;\n",
                    "core/d.cpp": "Number d = 0;\n"})
        self.set_compiled([f"core/{name}.cpp" for name in "abcd"])
        self.lint(0, "core/b.cpp")
        self.assertEqual(re.findall(r"(\w+)\.cpp:\d+:\d+: error", self.lint(1, "core/b.cpp", "core/c.cpp")), ["c"])
        # This source does not compile without an earlier one, so its whole unit is checked.
        self.assertEqual(re.findall(r"(\w+)\.cpp:\d+:\d+: error", self.lint(1, "core/d.cpp")), ["a", "c"])

    def test_a_header_is_checked_in_one_unit_with_its_own_settings(self):
        self.write({name: '#include "../core/new.hpp"\n' for name in ("core/a.cpp", "core/b.cpp", "tests/new_test.cpp")})
        self.write({"core/new.hpp": "inline bool chained(int a) { return 1 == a == 3; }\n"})
        self.set_compiled(["core/a.cpp"], ["core/b.cpp"], ["tests/new_test.cpp"])
        self.assertRegex(self.lint(1, "core/new.hpp", "tests/new_test.cpp"), "(?s)in 2 runs.*new.hpp:1:.*chained-comparison")

    def test_a_file_that_the_build_lacks_gets_the_flags_of_its_neighbours(self):
        self.write({"tests/built.cpp": "", "tests/sub/good.cpp": "int value = VALUE;\n", "tests/bad.hpp": '#include "gone"\n'})
        self.set_compiled(["tests/built.cpp"])
        self.lint(0, "tests/sub/good.cpp")
        self.assertIn("'gone' file not found", self.lint(1, "tests/bad.hpp"))

    def test_only_a_file_that_asks_for_the_newer_boost_needs_it(self):
        self.write({"tests/new.cpp": '#if !__has_include(<boost/redis/newer.hpp>)\n'
                                     '#error "This needs a newer Boost"\n#endif\n',
                    "tests/other.cpp": ""})
        self.lint(0, "tests/other.cpp")
        self.assertFalse((self.root / "build/packages").exists())
        self.write({"build/packages/boost-1.91/include/boost/redis/newer.hpp": ""})
        self.lint(0, "tests/new.cpp")

    def commit(self, files):
        self.write(files | {".gitignore": "build\n"})
        settings = "-c user.name=test -c user.email=test@example.com -c commit.gpgsign=false"
        script = f"git init -q && git add -A && git {settings} commit -qm x"
        return subprocess.check_output(["sh", "-c", f"{script} && git rev-parse HEAD"], cwd=self.root, text=True).strip()

    def test_clang_tidy_leaves_out_what_a_release_had_but_flake8_does_not(self):
        release = self.commit({"tests/old.cpp": BAD_CXX, "tests/old_test.py": "import os\n"})
        self.commit({"tests/committed.cpp": BAD_CXX.replace("null", "first")})
        self.write({"tests/untracked.cpp": BAD_CXX.replace("null", "second")})
        self.set_compiled(["tests/old.cpp"], ["tests/committed.cpp"])
        output = self.lint(1, "--since", release)
        for name in ("old_test.py", "committed.cpp", "untracked.cpp"):
            self.assertIn(f"{name}:1:", output)
        self.assertNotIn("old.cpp", output)
        self.assertIn("old.cpp:1:", self.lint(1, "--since", "0" * 40))
        self.write({"tests/.clang-tidy": (ROOT / "tests/.clang-tidy").read_text() + "# A comment changes no finding.\n"})
        self.assertNotIn("old.cpp", self.lint(1, "--since", release))
        self.write({"tests/.clang-tidy": (ROOT / "tests/.clang-tidy").read_text() + "\n"})
        self.assertIn("old.cpp:1:", self.lint(1, "--since", release))

    def test_mypy_checks_changed_files_and_those_that_import_them(self):
        release = self.commit({
            "bench/old.py": UNTYPED,
            "bench/user.py": "from common import VALUE\n\nnumber: int = VALUE\n",
            "bench/common.py": "VALUE = 1\n",
        })
        self.write({"bench/common.py": 'VALUE = "text"\n', "bench/new.py": UNTYPED})
        output = self.lint(1, "--since", release)
        self.assertRegex(output, r"user.py:3:.*\[assignment]")
        self.assertIn("new.py:1:", output)
        self.assertNotIn("old.py", output)
        self.write({".mypy.ini": (ROOT / ".mypy.ini").read_text() + "\n"})
        self.assertIn("old.py:1:", self.lint(1, "--since", release))

    def test_a_pass_counts_until_the_file_or_one_of_its_headers_changes(self):
        self.write({"tests/user.cpp": '#include "type.hpp"\nType value() { return 0; }\n',
                    "tests/type.hpp": "using Type = int;\n"})
        self.set_compiled(["tests/user.cpp"])
        self.assertIn("0 have passed before", self.lint(0, "tests/user.cpp"))
        self.root = self.root.rename(self.root.with_name("another clone"))
        self.set_compiled(["tests/user.cpp"])
        self.assertIn("1 have passed before", self.lint(0, "tests/user.cpp"))
        self.write({"tests/type.hpp": "using Type = int*;\n"})
        for _ in range(2):
            self.assertRegex(self.lint(1, "tests/user.cpp"), "user.cpp:2:.*modernize-use-nullptr")

    def test_an_invalid_configuration_fails(self):
        self.write({"tests/.clang-tidy": "Chekcs: '*'\n", "tests/new.cpp": ""})
        self.assertIn("unknown key 'Chekcs'", self.lint(1))
        self.write({".clang-tidy": "Chekcs: '*'\n", "tests/.clang-tidy": "InheritParentConfig: true\nChecks: 'misc-*'\n"})
        self.assertIn("unknown key 'Chekcs'", self.lint(1))


if __name__ == "__main__":
    unittest.main()
