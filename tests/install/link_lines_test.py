"""link_lines_test.py CMAKE BUILD COMPILER: an installed Piccolo links without CMake, also after it has been moved."""

import os
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

CMAKE, BUILD, COMPILER = sys.argv[1:4]
OWN_FLAGS = [word for name in ("CXXFLAGS", "LDFLAGS") for word in shlex.split(os.environ.get(name, ""))]


def output_of(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


class LinkLines(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        os.chdir(cls.enterClassContext(tempfile.TemporaryDirectory()))
        output_of(CMAKE, "--install", BUILD, "--component", "development", "--prefix", Path("first").resolve())
        cls.lib = next(Path("first").rename("moved").resolve().rglob("pkgconfig")).parent
        os.environ["PKG_CONFIG_PATH"] = str(cls.lib / "pkgconfig")
        Path("main.cpp").write_text("#include <piccolo/core/assert.hpp>\nint main() {}\n")
        output_of(COMPILER, "-std=c++23", "-c", "main.cpp", *shlex.split(output_of("pkg-config", "--cflags", "piccolo-core")))

    def assert_links(self, name, flags):
        """Asks for every function of the library, so that each of its dependencies is needed."""
        archive = max(self.lib.rglob(f"libpiccolo_{name}.a"), key=os.path.getsize)
        symbols = [line.split()[2] for line in output_of("nm", "--defined-only", archive).splitlines() if " T " in line]
        self.assertTrue(symbols, name)
        Path("wanted").write_text("".join(f"-u {each}\n" for each in symbols))
        command = [COMPILER, *OWN_FLAGS, "main.o", "-Wl,@wanted", *flags]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, f"{name}: {flags}\n{done.stderr[:2000]}")

    def test_pkg_config_has_all_that_each_library_needs(self):
        names = [each.stem.removeprefix("libpiccolo_") for each in self.lib.glob("libpiccolo_*.a")]
        self.assertIn("rpc", names)
        for name in names:
            with self.subTest(name):
                self.assert_links(name, shlex.split(output_of("pkg-config", "--libs", f"piccolo-{name}")))
        self.assertIn("-include piccolo/asio/bridge.hpp", output_of("pkg-config", "--cflags", "piccolo-asio"))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
