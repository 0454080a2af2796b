"""Docs and messages use standard terms. Only words that are wrong in any context are listed, so there are no false alarms."""

import re
from typing import Iterable

from components import PRODUCT
from cxx_source import Source

# rule: (what it finds, the standard term)
_TERMS = {
    "term-folder": (r"(?:sub-?)?folders?", "directory"),
    "term-patience": (r"patience|time-outs?", "timeout"),
    "term-behind": (r"behind (?:the|its) end", "past the end"),
    "term-mistake": (r"(?:plant(?:s|ed)?|seeded) mistakes?", "bug"),
    "term-drawn": (r"drawn (?:fault|host|kernel|layout|parameter|value)s?", "random"),
    "term-usual": (r"usual (?:kernel|setting|value)s?", "default"),
    "term-begin": (r"(?:begin|end)s? (?:a|the) (?:new )?store", "create, shut down"),
    "term-aborted": (r"end(?:s|ed) itself with SIGABRT", "aborted (SIGABRT)"),
    "term-busy": (r"used a processor for", "busy-looped for"),
    "term-is-no": (r"(?<!there )is no (?:ELF )?(?:file|executable|number|rule)(?=[.,;:]|\s*$)", "is not a"),
    "term-language": (r"language of (?:the )?members", "peer protocol"),
    "term-rights": (r"(?<!all )rights", "permissions"),
    "term-core": (r"core of (?:a|the) cluster", "healthy subset"),
    "term-words": (r"no further words", "no arguments"),
}
RULES = {rule: f"not the standard term: write `{term}`, or put a name in backticks" for rule, (_, term) in _TERMS.items()}

_PATTERNS = {rule: re.compile(rf"(?<![\w./])(?:{found})(?![\w/])", re.IGNORECASE) for rule, (found, _) in _TERMS.items()}
_SAMPLES = ("config.toml", "sim/scenarios/")
# These name random streams, so a change would change all runs.
_STREAM_NAMES = {'"connect time-out"', '"reply time-out"', '"idle time-out"'}
# Code blocks, code spans, and the targets of links.
_CODE = re.compile(r"^ *```.*?^ *```|`[^`\n]*(?:\n[^`\n]+)?`|\]\([^)\s]*\)", re.MULTILINE | re.DOTALL)


def _findings(lines: Iterable[tuple[int, str]]) -> list[tuple[int, str]]:
    return [(number, rule) for number, line in lines for rule, pattern in _PATTERNS.items() if pattern.search(line)]


def check_text(path: str, text: str) -> list[tuple[int, str]]:
    """The prose of Markdown pages, and sample configuration files."""
    if not path.endswith(".md") and not path.startswith(_SAMPLES):
        return []
    prose = _CODE.sub(lambda code: "_" + "\n" * code[0].count("\n"), text)
    return _findings(enumerate(prose.split("\n"), 1))


def check_cxx(source: Source) -> list[tuple[int, str]]:
    """String literals with several words. One word alone is a name: of a key, an old option or a random stream."""
    if not source.path.startswith(PRODUCT):
        return []
    texts = [(line, text) for line, text in source.literals if " " in text and text not in _STREAM_NAMES]
    return _findings((line, re.sub(r"`[\w.=-]*`", "_", text).replace("\\n", " ").strip('"')) for line, text in texts)
