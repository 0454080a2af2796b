"""Doxygen's input filter, which prints a header with its `//` comments as documentation: comment_filter.py HEADER

The comments are plain text with `code`, lists and indented examples, so all of Doxygen's own markup is escaped.
"""

import os
import re
import sys
from itertools import groupby

DIRECTIVE = re.compile(r"(?m)^ *// (?:NOLINT|clang-format |---- ).*\n| +// (?:NOLINT|namespace\b).*")
# The first comment, if a blank line follows it and only the preprocessor's lines precede it.
OVERVIEW = re.compile(r"((?:#.*\n|\n)*)((?://.*\n)+)(?=\n)")
COMMENT = re.compile(r"""(?mx) ^(?P<leading>(?:[ ]*//.*\n)+)
    | ^(?P<code>(?:"(?:\\.|[^"\\\n])*"|[^"\n])*?\S)[ ]{2,}(?P<trailing>//.*\n(?:[ ]{12,}//.*\n)*)""")


def prose(text: str) -> str:
    text = re.sub(r'[\\@&$#<>%"]|---?|(?<!\w)::', r"\\\g<0>", text)
    text = re.sub(r"(?<=/)(?=\*)|(?<=\*)(?=/)", "&zwj;", text)  # `data/*` must not open a comment
    return re.sub(r"`([^`]+)`", r"<tt>\1</tt>", text)


def documentation(comment: str, marker: str = "/**") -> str:
    lines = [line.strip()[3:] for line in comment.splitlines()]
    result = []
    for paragraph in "\n".join(lines).strip("\n").split("\n\n"):
        is_list = re.search(r"(?m)^(?:[*-]|\d\.) ", paragraph)
        for is_example, group in groupby(paragraph.split("\n"), lambda line: line.startswith("  ") and not is_list):
            text = "\n".join(group)
            result.append(f"\\verbatim\n{text}\n\\endverbatim" if is_example else prose(re.sub(r"(?m)^\* ", "- ", text)))
    text = "\n\n".join(result).replace("\\endverbatim\n\n\\verbatim", "")
    return f"{marker} {text} */\n"


def convert(found: re.Match[str]) -> str:
    if found["leading"]:
        is_attached = not found.string.startswith("\n", found.end())
        return documentation(found["leading"]) if is_attached else found[0]
    code = found["code"]
    if code.lstrip().startswith(("#", "template")) or re.fullmatch(r" *(class|struct) \w+;", code):
        return found[0]
    if code.endswith("{"):
        return f"{documentation(found['trailing'])}{code}\n"
    return f"{code} {documentation(found['trailing'], '/**<')}"


def filtered(header: str, stem: str) -> str:
    header = DIRECTIVE.sub("", header)
    overview = ""
    if found := OVERVIEW.match(header):
        overview = found[2]
        header = found[1] + header[found.end():]
        # Repeats the overview of record_log.hpp for `RecordLog`, after that class's own comment.
        name = stem.title().replace("_", "")
        definition = rf"(?m)^((?://.*\n)*)(?=(?:template .*\n)?(?:class|struct) (?:\[\[.*\]\] )?{name}\b[^;\n]*\{{)"
        header = re.sub(definition, lambda own: own[1] + ("//\n" if own[1] else "") + overview, header, count=1)
    return documentation(overview, "/** \\file\n") + COMMENT.sub(convert, header)


if __name__ == "__main__":
    with open(sys.argv[1], encoding="utf-8") as file:
        sys.stdout.write(filtered(file.read(), os.path.basename(file.name).removesuffix(".hpp")))
