"""Calls that nodes and the simulator must not make, because their results differ between runs of the same seed."""

import re

from cxx_source import is_word

RULES = {
    "det-clock": "a real clock: use the environment's Clock",
    "det-random": "random numbers from outside: use the environment's Random, in integers",
    "det-process": "state of the process: pass the value as configuration",
    "det-sleep": "a real sleep: await the environment's Clock",
    "det-thread": "threads or synchronisation: a simulation has one thread, only campaigns have several",
    "det-thread-local": "thread_local state outlives a run: use an object that belongs to the run",
    "det-static": "a variable that outlives a run: use an object that belongs to the run",
    "det-float": "floating point in a decision: use integers and ratios",
    "det-libm": "libm differs between machines: use integer arithmetic",
    "det-address": "an address as a value: number the objects instead",
    "det-unordered": "the order of an unordered container: iterate over a sorted one, or keep a vector, too",
}
# These differ between machines and compilers, but not between two runs of one program.
BETWEEN_MACHINES = {"det-float", "det-libm"}

_PATTERNS = [
    ("det-clock", r"\b(?:system|steady|high_resolution|utc|tai|file)_clock\b"),
    ("det-random", r"\brandom_device\b|\bmt19937(?:_64)?\b|\bminstd_rand0?\b|\bdefault_random_engine\b|\branlux\w+"),
    ("det-random", r"\bstd\s*::\s*(?:\w+_distribution|shuffle|sample|random_shuffle)\b"),
    ("det-process", r"\bstd\s*::\s*locale\b|\.\s*imbue\s*\("),
    ("det-sleep", r"\bstd\s*::\s*this_thread\b"),
    (
        "det-thread",
        r"\bstd\s*::\s*(?:j?thread|async|(?:recursive_|shared_|timed_)*mutex|condition_variable\w*|atomic\w*|future"
        r"|shared_future|promise|packaged_task|latch|barrier|\w+_semaphore|call_once|once_flag|lock_guard|unique_lock"
        r"|scoped_lock|shared_lock)\b",
    ),
    ("det-thread-local", r"\bthread_local\b"),
    (
        "det-libm",
        r"\bstd\s*::\s*(?:sqrt|cbrt|pow|exp2?|log|log2|log10|log1p|sin|cos|tan|a?sinh?|a?cosh?|a?tanh?|atan2|hypot|fmod"
        r"|floor|ceil|l{0,2}round|trunc|l?rint|nearbyint|ldexp|frexp)\s*[(<]|#\s*include\s*<(?:cmath|math\.h)>",
    ),
    ("det-float", r"\b(?:float|double)\b"),
    ("det-address", r"\bstd\s*::\s*hash\s*<[^<>;]*\*\s*>|\bfmt\s*::\s*ptr\b|<<\s*(?:this\b|static_cast\s*<[^<>]*\bvoid\b)"),
    ("det-address", r"\bstd\s*::\s*(?:multi)?(?:map|set)\s*<\s*(?:const\s+)?[\w:]+(?:\s+const)?\s*\*"),
]
_CALLS = {
    "rand": "det-random", "srand": "det-random", "rand_r": "det-random", "drand48": "det-random",
    "lrand48": "det-random", "getrandom": "det-random", "getentropy": "det-random", "arc4random": "det-random",
    "time": "det-clock", "gettimeofday": "det-clock", "clock_gettime": "det-clock", "localtime": "det-clock",
    "getenv": "det-process", "secure_getenv": "det-process", "setlocale": "det-process", "getpid": "det-process",
    "sleep": "det-sleep", "usleep": "det-sleep", "nanosleep": "det-sleep", "pthread_create": "det-thread",
    "sqrt": "det-libm", "pow": "det-libm", "fmod": "det-libm", "log2": "det-libm", "log10": "det-libm",
}  # fmt: skip
# Words before declarations that are no variables, or constants.
_NO_STATE = {
    "const", "constexpr", "consteval", "using", "typedef", "namespace", "class", "struct", "union", "enum", "template",
    "concept", "friend", "extern", "thread_local", "operator", "requires",
}  # fmt: skip
_BEFORE_A_CALL = {"return", "co_return", "case", "else", "do", "throw"}


def check(source, headers):
    """headers: the project's own headers that this file includes. They may declare unordered members that it iterates over."""
    findings = [
        (source.code.count("\n", 0, found.start()) + 1, rule)
        for rule, pattern in _PATTERNS
        for found in re.finditer(pattern, source.code)
    ]
    findings += [(line, "det-address") for line, text in source.literals if re.search(r"%p|\{[^{}]*:[^{}]*p\}", text)]
    return findings + _calls(source) + _statics(source) + _unordered(source, headers)


def _calls(source):
    """Calls of C functions by name, excluding members, functions in other namespaces, lambdas, and declarations."""
    findings = []
    lambdas = set(re.findall(r"\bauto\s+(\w+)\s*=\s*\[", source.code))
    for index, token in enumerate(source.tokens):
        rule = _CALLS.get(token.text)
        if not rule or source.at(index + 1) != "(":
            continue
        before, qualifier = source.at(index - 1), source.at(index - 2)
        if before == "::":
            is_call = qualifier == "std" or not re.match(r"[\w>]", qualifier)
        else:
            is_call = token.text not in lambdas and before not in (".", "->", ">", "&", "*", "co_await", "~") and (
                before in _BEFORE_A_CALL or not re.match(r"[A-Za-z_]", before)
            )
        if is_call:
            findings.append((token.line, rule))
    return findings


def _statics(source):
    """Variables that can change and are static or outside of all functions and classes."""
    findings, here = [], 0
    while here < len(source.tokens):
        if source.at(here) == "static" or _begins_a_global(source, here):
            end, words = here, []
            while end < len(source.tokens) and source.at(end) not in ("(", "{", "=", ";", "[", ")", "}"):
                words.append(source.at(end))
                end = max(source.after_angles(end), end + 1) if source.at(end) == "<" else end + 1
            is_variable = source.at(end) in ("{", "=", ";", "[") and is_word(words[-1]) and len(words) > 1
            if is_variable and not _NO_STATE & set(words):
                findings.append((source.tokens[here].line, "det-static"))
            here = end
        here += 1
    return findings


def _begins_a_global(source, index):
    """Whether a declaration at namespace scope begins at index."""
    if source.at(index - 1) not in ("", ";", "}", "{") or not is_word(source.at(index)):
        return False
    around = source.parent[index]
    while around >= 0:
        start = around - 1
        while start >= 0 and source.at(start) not in (";", "{", "}"):
            start -= 1
        if source.at(around) != "{" or "namespace" not in (source.at(start + 1), source.at(start + 2)):
            return False
        around = source.parent[around]
    return True


def unordered_names(source):
    """Variables and members that this file declares as std::unordered_*, also through its own aliases."""
    aliases, names = set(), set()
    for index, token in enumerate(source.tokens):
        if not (re.match(r"unordered_(?:multi)?(?:map|set)$", token.text) or token.text in aliases):
            continue
        here = index + 1
        if source.at(here) == "<":
            here = source.after_angles(here)
        start = index - 2 if source.at(index - 1) == "::" else index
        if source.at(start - 1) == "=" and source.at(start - 3) == "using":
            aliases.add(source.at(start - 2))
            continue
        while source.at(here) in ("const", "&", "*"):
            here += 1
        if re.match(r"[A-Za-z_]", source.at(here)) and source.at(here + 1) != "(":
            names.add(source.at(here))
    return names


def _unordered(source, headers):
    names = unordered_names(source).union(*(unordered_names(header) for header in headers))
    findings = []
    for index, token in enumerate(source.tokens):
        if token.text == "for" and source.at(index + 1) == "(":
            close = source.match.get(index + 1, 0)
            has_range = any(
                source.at(here) == ":" and source.parent[here] == index + 1 for here in range(index + 2, close)
            )
            if has_range and source.at(close - 1) in names:
                findings.append((token.line, "det-unordered"))
        elif token.text in names and source.at(index + 1) in (".", "->") and source.at(index + 2) in ("begin", "cbegin"):
            findings.append((token.line, "det-unordered"))
    return findings
