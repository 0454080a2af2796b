"""Finds data members that `fields()` leaves out. They are neither sent nor stored, which is usually a mistake."""

from cxx_source import CLOSER, Source, is_word

RULES = {"fields-missing": "fields() leaves out this member, so it is neither sent nor stored: add it at the end of std::tie"}

_NO_DATA = {"static", "using", "typedef", "friend", "template", "static_assert", "operator"}
_ACCESS = {"public", "protected", "private"}
_TYPE_KEYS = {"struct", "class", "union", "enum"}


def _declarations(source: Source, body: int) -> list[list[int]]:
    """The tokens of each declaration in the body of a class, without those inside brackets or template arguments."""
    found: list[list[int]] = [[]]
    here = body + 1
    while here < source.match[body]:
        text = source.at(here)
        words = [source.at(each) for each in found[-1]]
        is_function = "(" in words and ("operator" in words or "=" not in words[:words.index("(")])
        if text == ";" or (text == "{" and is_function) or (text == ":" and words and words[-1] in _ACCESS):
            found[-1] = found[-1] if text == ";" and not is_function else []
            found.append([])
        elif text != "<" and (text, source.at(here + 1)) != ("[", "["):
            found[-1].append(here)
        if text == "<":
            here = max(source.after_angles(here), here + 1)
        else:
            here = source.after_group(here) if text in CLOSER else here + 1
    return found


def _members(source: Source, declaration: list[int]) -> list[int]:
    """The tokens that name the data members of one declaration."""
    words = [source.at(each) for each in declaration]
    if len(words) < 2 or _NO_DATA & set(words):
        return []
    if words[0] in _TYPE_KEYS:  # only what follows the body of a nested type is a member
        declaration = declaration[words.index("{") + 1:] if "{" in words else []
    names: list[int] = []
    last, is_complete = None, False
    for each in declaration:
        text = source.at(each)
        if text == "," and last is not None:
            names.append(last)
            last, is_complete = None, False
        elif text in ("=", "{", "[", ":"):
            is_complete = True
        elif is_word(text) and not is_complete:
            last = each
    return names if last is None else [*names, last]


def check(source: Source) -> list[tuple[int, str]]:
    findings = []
    for index, token in enumerate(source.tokens):
        if token.text != "fields" or (source.at(index + 1), source.at(index + 2)) != ("(", ")"):
            continue
        begin = index + 4 if source.at(index + 3) == "noexcept" else index + 3
        body = source.parent[index]
        if source.at(begin) != "{" or source.at(body) != "{" or body not in source.match:
            continue
        tied = {source.at(each) for each in range(begin, source.after_group(begin))}
        if "tie" in tied:
            members = [each for declaration in _declarations(source, body) for each in _members(source, declaration)]
            findings += [(source.tokens[each].line, "fields-missing") for each in members if source.at(each) not in tied]
    return findings
