"""Compares the output that a page shows with that of its command, and brings it up to date."""

import platform
import re

GAP = "…"
REAL_TIME = re.compile(r"\([\d.]+ s, [\d.,]+ seeds/s\)")
NUMBER = re.compile(r"\b(?:0x)?[0-9a-f]*\d[0-9a-f]*\b|\d+")
# Other versions of the programs under test fail in other ways, so their explanations differ.
HAS_PROGRAMS_OF_MANUAL = platform.freedesktop_os_release().get("VERSION_CODENAME") == "bookworm"
SIMILARITY_MIN = 0.3
NEIGHBOUR_BONUS = 0.2
ADDED_LINES_MAX = 3


def lines_of(text):
    return [" ".join(REAL_TIME.sub("(real time)", line).split()) for line in text.splitlines() if line.strip()]


def mismatch(shown, actual):
    """The first of the shown lines that does not match, or None."""
    ends = {0}  # how many actual lines the shown ones so far can stand for
    for line in shown:
        if line == GAP:
            ends = set(range(min(ends), len(actual) + 1))
            continue
        ends = {end + 1 for end in ends if end < len(actual) and actual[end] == line}
        if not ends:
            return line
    return None if len(actual) in ends else "(nothing more)"


def shape(line):
    line = re.sub(r"#(?:[., ]?#)*(?:[num]?s\b)?", "#", NUMBER.sub("#", " ".join(line.split())))
    return re.sub(r"(# \w+)s\b", r"\1", line)  # 1 fault, 2 faults


def is_gap(line):
    return line.strip(" |") == GAP


def missing_from_sample(shown, actual):
    """The first of the shown lines that has no counterpart, or None."""
    shapes = {"", *map(shape, actual.splitlines())}
    missing = [line for line in shown.splitlines() if not is_gap(line) and shape(line) not in shapes]
    return next((line for line in missing if HAS_PROGRAMS_OF_MANUAL or not line.startswith(" ")), None)


def difference(shown, output, is_sample):
    return missing_from_sample(shown, output) if is_sample else mismatch(lines_of(shown), lines_of(output))


def words_of(line):
    return {*line.split(), *shape(line).split(), ("shape", shape(line))}


def aligned(shown, actual):
    """Pairs of the indexes of similar lines, in their order."""
    words = [words_of(line) for line in actual]
    best = {-1: (0.0, [])}  # the score and the pairs, by their last actual line
    for old, line in enumerate(shown):
        if is_gap(line) or not line.strip():
            continue
        own, before, leader = words_of(line), dict(best), best[-1]
        for new, other in enumerate(words):
            score, pairs = before.get(new - 1, (-1.0, []))
            leader = max(leader, (score, pairs), key=lambda each: each[0])
            score, pairs = max(leader, (score + NEIGHBOUR_BONUS, pairs), key=lambda each: each[0])
            similarity = 2 * len(own & other) / (len(own) + len(other))
            if similarity >= SIMILARITY_MIN and score + similarity > best.get(new, best[-1])[0]:
                best[new] = (score + similarity, [*pairs, (old, new)])
    return max(best.values(), key=lambda each: each[0])[1]


def updated(shown, output, is_sample):
    """The lines of the output that correspond to the shown ones, with a gap for the others."""
    if not difference(shown, output, False):
        return shown
    old, new = shown.splitlines(), [line.rstrip() for line in output.strip("\n").splitlines()]
    pairs = aligned(old, new)
    if not pairs or not (is_sample or any(map(is_gap, old))):
        return "".join(line + "\n" for line in new)
    result = []
    for (old_from, new_from), (old_to, new_to) in zip([(-1, -1), *pairs], [*pairs, (len(old), len(new))]):
        dropped, skipped = old[old_from + 1:old_to], new[new_from + 1:new_to]
        if is_sample and not dropped and new_to == len(new):
            break  # the end is often a message of the shell, or of standard error
        is_omitted = any(map(is_gap, dropped)) or len(skipped) > len(dropped) + ADDED_LINES_MAX
        result += [GAP] if skipped and is_omitted else skipped
        result += new[new_to:new_to + 1]
    return "".join(line + "\n" for line in result)
