"""Builds the manual and the API reference as a site that needs no server: build_site.py SITE

Exits with 1 if a link or anchor of the result is broken, if docs/README.md lacks a page, or if a class has no summary.
"""

import argparse
import logging
import re
import shutil
import sys
import tempfile
from html import unescape
from pathlib import Path
from urllib.parse import unquote, urlsplit

from api_reference import build_api
from mkdocs.commands.build import build
from mkdocs.config import load_config
from pygments.formatters.html import HtmlFormatter
from site_pages import Pages, resolve

HERE = Path(__file__).resolve().parent
CHECKOUT = HERE.parent.parent
sys.path.insert(1, str(CHECKOUT / "tests/lint"))

from lint import project_files  # noqa: E402


def write(path: Path, content: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)


def build_manual(root: Path, site: Path, staging: Path) -> list[str]:
    pages = Pages(root, project_files(root))
    navigation = pages.navigation()
    for name, content in pages.render().items():
        write(staging / "pages" / name if name.endswith(".md") else staging / "files" / pages.location(name), content)
    build(load_config(str(HERE / "mkdocs.yml"), nav=navigation, docs_dir=str(staging / "pages"), site_dir=str(site)))
    write(staging / "files/highlight.css", HtmlFormatter().get_style_defs("pre code").encode())
    # Copies these afterwards, because MkDocs omits names that begin with a dot.
    shutil.copytree(staging / "files", site, dirs_exist_ok=True)
    # Turns the index into a script, because a page that is opened as a file cannot fetch JSON.
    write(site / "search/index.js", b"const searchIndex = " + (site / "search/search_index.json").read_bytes())
    return pages.errors


def broken_links(site: Path) -> list[str]:
    """Also reports what a page would load from another host."""
    anchors: dict[str, set[str]] = {str(each.relative_to(site)): {""} for each in site.rglob("*") if each.is_file()}
    links = set()
    for name in (each for each in anchors if each.endswith(".html")):
        for tag, attributes in re.findall(r"<(\w+)(\s[^<>]*)>", (site / name).read_text(encoding="utf-8")):
            for key, value in re.findall(r'\s(id|name|href|src)="([^"]*)"', attributes):
                if key in ("id", "name"):
                    anchors[name].add(unescape(value))
                else:
                    links.add((name, tag, unescape(value)))
    errors = []
    for name, tag, link in sorted(links):
        target = resolve(name, link)
        if target is None:
            if tag != "a" and urlsplit(link).netloc:
                errors.append(f"{name}: loads from another host: {link}")
        elif target not in anchors:
            errors.append(f"{name}: broken link: {link}")
        elif unquote(urlsplit(link).fragment) not in anchors[target]:
            errors.append(f"{name}: broken anchor: {link}")
    return errors


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--root", type=Path, default=CHECKOUT, help="the repository")
    parser.add_argument("site", type=Path, help="a directory that does not exist yet")
    options = parser.parse_args()
    root, site = options.root.resolve(), options.site.resolve()
    if site.exists():
        parser.error(f"{site} already exists")
    logging.basicConfig()
    with tempfile.TemporaryDirectory() as staging:
        errors = build_manual(root, site, Path(staging, "manual"))
        errors += build_api(root, site, Path(staging, "api"))
    errors += broken_links(site)
    if errors:
        sys.exit("\n".join(f"error: {each}" for each in errors))


if __name__ == "__main__":
    main()
