"""Builds the API reference from the comments of the supported headers, with Doxygen."""

import os
import re
import shutil
import subprocess
from itertools import groupby
from pathlib import Path
from xml.etree import ElementTree

from header_list import Header, installed_headers, listed_headers

HERE = Path(__file__).resolve().parent
INTRODUCTION = """\\mainpage API reference
Include one of the main headers, unless a name below says that it needs another one.
All names are in the namespace <tt>piccolo</tt>. The search box also finds those that this page leaves out.
"""


def row(link: str, label: str, target: str) -> str:
    return f'<tr><td>\\ref {link} "{label}"</td><td>\\copybrief {target}\n</td></tr>\n'


def included_by(paths: list[str], staging: Path) -> set[str]:
    """Returns these headers and all that they include, directly or not."""
    found = set()
    pending = list(paths)
    while pending:
        path = pending.pop()
        if path not in found and (staging / path).exists():
            found.add(path)
            pending += re.findall(r'(?m)^#include "(.*)"', (staging / path).read_text(encoding="utf-8"))
    return found


def front_page(headers: list[Header], in_main_headers: set[str]) -> str:
    """A table for each task. A header without listed names has a row of its own, if users must include it themselves."""
    text = INTRODUCTION
    for number, (title, group) in enumerate(groupby(headers, lambda each: each.group)):
        text += f'\\section task{number} {title}\n<table class="doxtable" width="100%">\n'
        for header in group:
            if header.path.count("/") == 1 or header.path not in in_main_headers:
                text += row(header.path, f"&lt;{header.path}&gt;", header.path)
            text += "".join(row(f"piccolo::{name}", name, f"piccolo::{name}") for name in header.names)
        text += "</table>\n"
    # Declares the namespaces whose templates the headers specialise, or Doxygen warns.
    return f"/** {text}*/\nnamespace std {{}}\nnamespace fmt {{}}\n"


def missing_summaries(xml: Path) -> list[str]:
    errors = []
    for file in sorted([*xml.glob("class*.xml"), *xml.glob("struct*.xml")]):
        for compound in ElementTree.parse(file).iter("compounddef"):
            summary = "".join(text for each in compound.findall("briefdescription") for text in each.itertext())
            if compound.get("prot") == "public" and not summary.strip():
                errors.append(f"{compound.findtext('compoundname')} needs a comment whose first sentence says what it is for")
    return errors


def unlink_hidden_members(api: Path) -> None:
    """Removes Doxygen's links to anchors that it does not write, such as those of private classes and friends."""
    pages = {each.name: each.read_text(encoding="utf-8") for each in api.glob("*.html")}
    for name, html in pages.items():
        for link in re.finditer(r'<a [^>]*href="([\w.]*)#([\w-]+)"[^>]*>(.*?)</a>', html):
            target = pages.get(link[1] or name)
            if target and f'"{link[2]}"' not in target:
                html = html.replace(link[0], link[3])
        (api / name).write_text(html, encoding="utf-8")


def build_api(root: Path, site: Path, staging: Path) -> list[str]:
    """Returns the errors."""
    sources = installed_headers(root)
    headers = [each for each in listed_headers(root) if each.tier == "supported"]
    for path, source in sources.items():
        (staging / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, staging / path)
    in_main_headers = included_by([each.path for each in headers if each.path.count("/") == 1], staging)
    (staging / "front.dox").write_text(front_page(headers, in_main_headers), encoding="utf-8")
    # Names each namespace in full, because `*::detail` would also hide the public fields of that name.
    hidden = {f"{namespace.partition('::detail')[0]}::detail" for header in staging.rglob("*.hpp")
              for namespace in re.findall(r"(?m)^namespace (piccolo\S*)", header.read_text(encoding="utf-8"))}
    settings = {"SITE": str(site), "SITE_TOOLS": str(HERE), "DETAIL_NAMESPACES": " ".join(hidden), "STAGING": str(staging),
                "HEADERS": " ".join(each.path for each in headers)}
    subprocess.run(["doxygen", HERE / "Doxyfile"], cwd=staging, check=True, env={**os.environ, **settings})
    unlink_hidden_members(site / "api")
    return missing_summaries(staging / "xml")
