"""Checks the links of all Markdown files, and the pages that other files name: links.py [ROOT]

Needs Debian's python3-markdown-it. External links are only checked for their form. Findings: exit code 1.
"""

import posixpath
import re
import sys
from collections import Counter
from pathlib import Path
from urllib.parse import unquote, urlsplit

from markdown_it import MarkdownIt

CHECKOUT = Path(__file__).resolve().parent.parent.parent
sys.path.insert(1, str(CHECKOUT / "tests/lint"))

from lint import project_files  # noqa: E402

MENTION = re.compile(r"(?:(?<![\w./-])|(?<=/doc/piccolo/))(docs/[\w./-]+\.md)(?:#([\w-]+))?")
# Samples of earlier releases never change, and the samples of checks name pages that do not exist.
OTHER_MANUALS = re.compile(r"tests/stored/\d[^/]*/|tests/lint/innocent/|tests/docs/\w+_test\.py")
# What is left in the text of a link that Markdown does not accept, such as one with a blank in its target.
MALFORMED = re.compile(r"\]\(|\]\[")


class Page:
    def __init__(self, text):
        self.anchors, self.links, self.malformed = set(), [], []
        repeats = Counter()
        tokens = MarkdownIt("commonmark").enable("table").parse(text)
        line = 1
        for before, token in zip([None, *tokens], tokens):
            line = token.map[0] + 1 if token.map else line
            if token.type == "html_block":
                self.read_html(line, token.content)
            elif token.type == "inline":
                self.read_inline(line, token.children)
                if before.type == "heading_open":
                    anchor = anchor_of("".join(each.content for each in token.children if each.type in ("text", "code_inline")))
                    self.anchors.add(f"{anchor}-{repeats[anchor]}" if repeats[anchor] else anchor)
                    repeats[anchor] += 1

    def read_inline(self, line, tokens):
        for token in tokens:
            if token.type in ("softbreak", "hardbreak"):
                line += 1
            elif token.type in ("link_open", "image"):
                self.links.append((line, token.attrs["src" if token.type == "image" else "href"]))
            elif token.type == "html_inline":
                self.read_html(line, token.content)
            elif token.type == "text" and MALFORMED.search(token.content):
                self.malformed.append(line)

    def read_html(self, line, html):
        self.anchors.update(re.findall(r'\s(?:id|name)="([^"]+)"', html))
        self.links += [(line, target) for target in re.findall(r'\s(?:href|src)="([^"]*)"', html)]


def anchor_of(heading):
    """As on GitHub."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


class Manual:
    def __init__(self, root):
        self.files = project_files(root)
        self.paths = {*self.files, *(str(parent) for file in self.files for parent in Path(file).parents)}
        self.texts = {}
        for file in self.files:
            try:
                self.texts[file] = (root / file).read_text(encoding="utf-8")
            except UnicodeDecodeError:
                continue  # an image or a capture
        self.pages = {file: Page(text) for file, text in self.texts.items() if file.endswith(".md")}

    def missing(self, path, anchor):
        if path not in self.paths:
            return f"there is no {path}"
        if anchor and path not in self.pages:
            return f"{path} is not a page, so it has no #{anchor}"
        if anchor and anchor not in self.pages[path].anchors:
            return f"{path} has no heading #{anchor}; it has {' '.join(sorted(self.pages[path].anchors))}"
        return None

    def broken_links(self):
        for name, page in self.pages.items():
            yield from ((name, line, "a malformed link, or an undefined reference") for line in page.malformed)
            for line, target in page.links:
                url = urlsplit(target)
                if url.scheme or url.netloc:
                    if url.scheme != "https" or not re.fullmatch(r"[a-z0-9-]+(\.[a-z0-9-]+)+", url.netloc):
                        yield name, line, f"{target} does not begin with https:// and a domain"
                elif not target:
                    yield name, line, "a link without a target"
                elif problem := self.missing(resolve(name, target), unquote(url.fragment)):
                    yield name, line, problem

    def broken_mentions(self):
        for name, text in self.texts.items():
            for found in () if OTHER_MANUALS.match(name) else MENTION.finditer(text):
                if problem := self.missing(*found.groups()):
                    yield name, text.count("\n", 0, found.start()) + 1, problem

    def orphans(self):
        reached, pending = set(), ["README.md"]
        while pending:
            name = pending.pop()
            if name not in reached and name in self.pages:
                pending += [resolve(name, target) for _, target in self.pages[name].links if not urlsplit(target).scheme]
            reached.add(name)
        for name in self.files:
            if name.startswith("docs/") and name not in reached:
                yield name, 1, "no chain of links leads here from README.md"


def resolve(page, target):
    path = unquote(urlsplit(target).path)
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), path)) if path else page


def findings(root):
    manual = Manual(root)
    found = sorted({*manual.broken_links(), *manual.broken_mentions(), *manual.orphans()})
    return found, sum(len(page.links) for page in manual.pages.values())


def main():
    found, links = findings(Path(sys.argv[1]) if sys.argv[1:] else CHECKOUT)
    for name, line, problem in found:
        print(f"{name}:{line}: error: {problem}")
    print(f"links: {links} checked, {len(found)} findings")
    return 1 if found or not links else 0


if __name__ == "__main__":
    sys.exit(main())
