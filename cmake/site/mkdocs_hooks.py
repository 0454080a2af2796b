"""Makes MkDocs take the HTML of site_pages.py as it is, because its own Markdown is not GitHub's."""

import re
from pathlib import Path

from mkdocs.structure.pages import Page
from mkdocs.structure.toc import AnchorLink, TableOfContents


def on_page_markdown(_markdown: str, /, **_: object) -> str:
    return ""


def on_page_content(_html: str, /, page: Page, **_: object) -> str:
    html = Path(str(page.file.abs_src_path)).read_text(encoding="utf-8")
    headings = [AnchorLink(re.sub("<.*?>", "", title), anchor, int(level))
                for level, anchor, title in re.findall(r'<h(\d) id="(.*?)">(.*?)</h\1>', html)]
    page.toc = TableOfContents(headings)
    if headings:
        page.title = headings[0].title
    return html
