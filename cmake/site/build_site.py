"""Builds the manual and the API reference as a site that needs no server: build_site.py SITE

Exits with 1 if a link or anchor of the result is broken, or if docs/README.md lacks a page.
"""

import argparse
import logging
import os
import re
import shutil
import subprocess
import sys
import tempfile
from html import unescape
from pathlib import Path
from urllib.parse import unquote, urlsplit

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


def build_api(root: Path, site: Path, staging: Path) -> None:
    components = (root / "cmake/components.txt").read_text(encoding="utf-8")
    front = "/** \\mainpage API reference\nThe public headers of each library. The search box finds classes and functions.\n"
    for name, directory in re.findall(r"(?m)^(\w+) +(\S+) +public\b", components):
        include = root / directory / "include"
        shutil.copytree(include, staging, ignore=shutil.ignore_patterns("detail"), dirs_exist_ok=True)
        headers = sorted(each.relative_to(include) for each in include.rglob("*.hpp"))
        front += f"\\section component_{name} {name}\n"
        front += ",\n".join(f'\\ref {each} "{each.name}"' for each in headers if "detail" not in each.parts) + "\n"
    # Declares the namespaces whose templates the headers specialise, or Doxygen warns.
    write(staging / "front.dox", f"{front}*/\nnamespace std {{}}\nnamespace fmt {{}}\n".encode())
    # Names each namespace in full, because `*::detail` would also hide the public fields of that name.
    hidden = {f"{namespace.partition('::detail')[0]}::detail" for header in staging.rglob("*.hpp")
              for namespace in re.findall(r"(?m)^namespace (piccolo\S*)", header.read_text(encoding="utf-8"))}
    subprocess.run(["doxygen", HERE / "Doxyfile"], cwd=staging, check=True,
                   env={**os.environ, "SITE": str(site), "SITE_TOOLS": str(HERE), "DETAIL_NAMESPACES": " ".join(hidden)})
    unlink_hidden_members(site / "api")


def unlink_hidden_members(api: Path) -> None:
    """Removes Doxygen's links to anchors that it does not write, such as those of private classes and friends."""
    pages = {each.name: each.read_text(encoding="utf-8") for each in api.glob("*.html")}
    for name, html in pages.items():
        for link in re.finditer(r'<a [^>]*href="([\w.]*)#([\w-]+)"[^>]*>(.*?)</a>', html):
            target = pages.get(link[1] or name)
            if target and f'"{link[2]}"' not in target:
                html = html.replace(link[0], link[3])
        write(api / name, html.encode())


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
        build_api(root, site, Path(staging, "api"))
    errors += broken_links(site)
    if errors:
        sys.exit("\n".join(f"error: {each}" for each in errors))


if __name__ == "__main__":
    main()
