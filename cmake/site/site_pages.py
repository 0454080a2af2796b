"""Renders Markdown as GitHub does, and the source files and directories to which it links."""

import posixpath
import re
from collections import Counter
from html import escape
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

import pygments
from markdown_it import MarkdownIt
from markdown_it.token import Token
from pygments.formatters.html import HtmlFormatter
from pygments.lexers import get_lexer_by_name
from pygments.util import ClassNotFound

CONTENTS = "docs/README.md"
IMAGES = (".png", ".jpg", ".svg")
SOURCE_PAGE = """<!DOCTYPE html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>{name}</title><link rel="icon" href="data:,">
<link rel="stylesheet" href="{top}/highlight.css"><link rel="stylesheet" href="{top}/site.css">
<header><a href="{top}/index.html">Piccolo</a></header>
<main class="source"><h1>{name}</h1>{body}</main></html>
"""


def highlight(code: str, language: str, _words: str) -> str:
    try:
        return str(pygments.highlight(code, get_lexer_by_name(language), HtmlFormatter(nowrap=True)))
    except ClassNotFound:
        return escape(code)


MARKDOWN = MarkdownIt("commonmark", {"highlight": highlight}).enable(["table", "strikethrough"])


def text_of(inline: Token) -> str:
    return "".join(each.content for each in inline.children or [] if each.type in ("text", "code_inline"))


def resolve(page: str, link: str) -> str | None:
    """The path to which a link leads, or None for an external link."""
    url = urlsplit(link)
    if url.scheme or url.netloc:
        return None
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), unquote(url.path))) if url.path else page


class Pages:
    def __init__(self, root: Path, files: list[str]) -> None:
        self.root = root
        self.files = set(files)
        self.directories: dict[str, set[str]] = {}
        for file in files:
            for path in (Path(file), *Path(file).parents[:-1]):
                self.directories.setdefault(str(path.parent), set()).add(str(path))
        self.linked = {"README.md", "CONTRIBUTING.md", CONTENTS}
        self.errors: list[str] = []

    def parse(self, name: str) -> list[Token]:
        return MARKDOWN.parse((self.root / name).read_text(encoding="utf-8"))

    def navigation(self) -> list[str | dict[str, list[str]]]:
        """A section for each `##` heading of the contents, with the pages whose first link is below that heading."""
        top = ["README.md", CONTENTS]
        sections: dict[str, list[str]] = {}
        section, placed = top, set(top)
        tokens = self.parse(CONTENTS)
        for before, token in zip(tokens, tokens[1:]):
            if before.type == "heading_open" and before.tag == "h2":
                section = sections.setdefault(escape(text_of(token)), [])
            for child in token.children or []:
                name = resolve(CONTENTS, str(child.attrs["href"])) if child.type == "link_open" else None
                if name and name.endswith(".md") and name in self.files and name not in placed:
                    section.append(name)
                    placed.add(name)
        self.errors += [f"{CONTENTS}: no link to {name}; add one, which places the page in the navigation"
                        for name in sorted(self.files - placed) if re.fullmatch(r"docs/.*\.md", name)]
        return [*top, *({title: names} for title, names in sections.items() if names)]

    def location(self, name: str) -> str:
        """Where a file or directory of the repository is in the site."""
        if name in self.directories:
            return posixpath.normpath(f"source/{name}/index.html")
        if name.endswith(".md"):
            return re.sub(r"(^|/)README$", r"\1index", name.removesuffix(".md")) + ".html"
        return name if name.endswith(IMAGES) else f"source/{name}.html"

    def link(self, origin: str, target: str) -> str:
        """Adds the target to the site, and returns its relative URL."""
        self.linked.add(target)
        return quote(posixpath.relpath(self.location(target), Path(self.location(origin)).parent))

    def markdown(self, name: str, shown_in: str) -> str:
        tokens = self.parse(name)
        repeats: Counter[str] = Counter()
        for before, token in zip(tokens, tokens[1:]):
            if before.type == "heading_open":
                anchor = re.sub(r"[^\w -]", "", text_of(token).lower()).replace(" ", "-")
                before.attrs["id"] = f"{anchor}-{repeats[anchor]}" if repeats[anchor] else anchor
                repeats[anchor] += 1
            for child in token.children or []:
                for key in child.attrs.keys() & {"href", "src"}:
                    path, mark, fragment = str(child.attrs[key]).partition("#")
                    target = resolve(name, path)
                    if target and (target in self.files or target in self.directories):
                        child.attrs[key] = self.link(shown_in, target) + mark + fragment
        return str(MARKDOWN.renderer.render(tokens, MARKDOWN.options, {}))

    def listing(self, name: str) -> str:
        items = "".join(f'<li><a href="{self.link(name, each)}">{escape(Path(each).name)}{"" if each in self.files else "/"}</a>'
                        for each in sorted(self.directories[name]))
        readme = f"{name}/README.md"
        return f"<ul>{items}</ul>" + (self.markdown(readme, name) if readme in self.files else "")

    def source(self, name: str) -> str:
        try:
            return f"<pre>{escape((self.root / name).read_text(encoding='utf-8'), quote=False)}</pre>"
        except UnicodeDecodeError:
            return "<p>This is a binary file.</p>"

    def render(self) -> dict[str, bytes]:
        """The content of everything that links reach, by its path in the repository."""
        done: dict[str, bytes] = {}
        while pending := self.linked - done.keys():
            for name in pending:
                if name.endswith(".md"):
                    done[name] = self.markdown(name, name).encode()
                elif name.endswith(IMAGES):
                    done[name] = (self.root / name).read_bytes()
                else:
                    body = self.listing(name) if name in self.directories else self.source(name)
                    top = posixpath.relpath(".", Path(self.location(name)).parent)
                    done[name] = SOURCE_PAGE.format(name=escape(name), top=top, body=body).encode()
        return done
