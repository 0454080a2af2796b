"""The links of the installed manual lead to installed files: installed_test.py PREFIX"""

import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from urllib.parse import unquote, urlsplit

from links import CHECKOUT, Page

PREFIX = Path(sys.argv[1]).resolve()
MANUAL = PREFIX / "share/doc/piccolo"


def targets_of(page: Path) -> list[Path]:
    urls = [urlsplit(target) for _, target in Page(page.read_text(encoding="utf-8")).links]
    return [(page.parent / unquote(url.path)).resolve() for url in urls if url.path and not url.scheme]


def dead_links(manual: Path) -> list[str]:
    return [f"{page}: {target}" for page in manual.rglob("*.md") for target in targets_of(page) if not target.exists()]


def without_links(page: Path) -> str:
    return re.sub(r"\[([^][]*)\]\([\w./#-]+\)", r"\1", page.read_text(encoding="utf-8"))


class InstalledManual(unittest.TestCase):
    def setUp(self) -> None:
        self.pages = [page.relative_to(MANUAL) for page in MANUAL.rglob("*.md")]
        self.assertIn(Path("docs/reference/api.md"), self.pages)

    def test_no_link_is_dead(self) -> None:
        self.assertEqual(dead_links(MANUAL), [])

    def test_links_to_installed_headers_and_pages_remain(self) -> None:
        for page in self.pages:
            with self.subTest(page):
                names = [str(target.relative_to(CHECKOUT)) for target in targets_of(CHECKOUT / page)]
                installed = [PREFIX / name[name.index("include/"):] if "/include/" in name else MANUAL / name for name in names]
                self.assertEqual(targets_of(MANUAL / page), [each for each in installed if each.exists()])

    def test_only_links_change(self) -> None:
        for page in self.pages:
            with self.subTest(page):
                self.assertEqual(without_links(MANUAL / page), without_links(CHECKOUT / page))

    def test_without_headers_their_links_become_text(self) -> None:
        """As in the tarball, which has only the programs."""
        manual = Path(self.enterContext(tempfile.TemporaryDirectory())) / "share/doc/piccolo"
        shutil.copytree(MANUAL, manual)
        self.assertTrue(dead_links(manual))
        subprocess.run(["cmake", f"-Dmanual={manual}", "-P", CHECKOUT / "cmake/installed_links.cmake"], check=True)
        self.assertEqual(dead_links(manual), [])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
