"""Each installed header has a tier in cmake/headers.txt, and examples and tutorials use only the supported ones."""

import re
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(1, str(ROOT / "cmake/site"))

from header_list import installed_headers, listed_headers  # noqa: E402

LISTED = listed_headers(ROOT)
SUPPORTED = {each.path for each in LISTED if each.tier == "supported"}
# Few programs need these, and they would slow down the compilation of all others.
OUTSIDE_MAIN_HEADERS = {"piccolo/sim/run_world.hpp", "piccolo/sim/scenario_file.hpp"}


def includes(text):
    return re.findall(r'(?m)^#include [<"](piccolo/[^>"]+)', text)


class HeadersTest(unittest.TestCase):
    def test_each_installed_header_is_listed_once(self):
        self.assertCountEqual([each.path for each in LISTED], installed_headers(ROOT))
        self.assertEqual({each.tier for each in LISTED}, {"supported", "compatibility"})

    def test_examples_and_pages_need_few_includes(self):
        files = [(each, each.read_text()) for each in (ROOT / "examples").rglob("*.[ch]pp")]
        blocks = [(page, block) for page in (ROOT / "docs").rglob("*.md")
                  for block in re.findall(r"(?ms)^```cpp.*?^```", page.read_text())]
        self.assertGreater(len(files), 50)
        self.assertGreater(len(blocks), 20)
        for path, text in files + blocks:
            self.assertLessEqual(len(includes(text)), 4, path)
            for header in set(includes(text)) - OUTSIDE_MAIN_HEADERS:
                self.assertIn(header, SUPPORTED, path)
                self.assertNotRegex(header, r"^piccolo/(core|rpc|tls|asio|sim)/\w+\.hpp", f"{path}: use a main header")


if __name__ == "__main__":
    unittest.main()
