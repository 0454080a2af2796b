"""On a machine with no package, each command of `dev` installs all that CMake requires before it configures a tree with tests."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
PACKAGES = {"Boost": "libboost1.81-dev", "CLI11": "libcli11-dev", "Catch2": "catch2", "GTest": "libgmock-dev",
            "OpenSSL": "libssl-dev", "Python3": "python3", "Threads": "libc6-dev", "doctest": "doctest-dev", "fmt": "libfmt-dev",
            "hiredis": "libhiredis-dev", "nlohmann_json": "nlohmann-json3-dev", "rapidcheck": "librapidcheck-dev",
            "piccolo": "libc6-dev"}
# The first configuration of a whole tree ends the command. Nothing is installed or built.
STUBS = {"dpkg-query": "return 1", "apt-get": "return 1", "env": 'echo "$*"', "sudo": 'echo "$*"', "micromamba": "true",
         "cmake": '[[ $1 != --version ]] || echo 4.4; '
                  '[[ $1 == --preset && $* != *TESTS=OFF* && $* != *COMPONENT=* ]] || return 0; '
                  'echo "configured $2" >&9; exit 99'}


def required_by_tests():
    """The Debian packages of all that the tests look for with REQUIRED."""
    text = "".join(path.read_text(encoding="utf-8") for path in (CHECKOUT / "tests").rglob("CMakeLists.txt"))
    return {PACKAGES[name] for name in re.findall(r"find_(?:package\(|library\(\w+ )(\w+)[^)\n]* REQUIRED", text)}


class Packages(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for pattern in ("dev", "bench/*.sh", "cmake/*/*.sh", "tests/*.txt", "tests/*_commands.sh"):
            for path in CHECKOUT.glob(pattern):
                copy = self.root / path.relative_to(CHECKOUT)
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(path, copy)

    def commands(self):
        parts = re.findall(r'(?m)^    \[(\w+)\]="(.*)"', (self.root / "bench/commands.sh").read_text())
        long_tests = re.findall(r"(?m)^\w\S*", (self.root / "tests/long_tests.txt").read_text())
        return [*(f"bench {group} {part}" for group, names in parts for part in names.split()),
                *(f"test-long {name} --" for name in long_tests),
                "budget", "build", "build asan", "build benchmarks", "sanitize address", "sanitize thread",
                "test --rest", "test --all"]

    def test_no_command_leaves_cmake_without_a_package(self):
        environment = os.environ | {f"BASH_FUNC_{name}%%": f"() {{ {body}; }}" for name, body in STUBS.items()}
        required, checked = required_by_tests(), []
        self.assertIn("libhiredis-dev", required)
        for command in self.commands():
            output = subprocess.run(["bash", "-c", f"exec bash dev {command} 9>&1"], cwd=self.root, env=environment, text=True,
                                    capture_output=True, check=False).stdout
            before, *configured = re.split(r"configured (release|dev|asan|ubsan|tsan|fuzz)\n", output)
            if configured:
                checked.append(command)
                installed = set(re.findall(r"[\w.+-]+", "".join(re.findall(r"apt-get -qq satisfy.*\n", before))))
                self.assertEqual(required - installed, set(), f"./dev {command}")
        self.assertLessEqual({"bench micro replication", "bench store rates", "test-long soak --", "budget"}, set(checked))


if __name__ == "__main__":
    unittest.main()
