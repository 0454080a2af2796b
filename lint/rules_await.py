"""Finds the uses of co_await that g++ 16 miscompiles, and coroutines that capture.

g++ 16 moves each co_await, and each temporary object of the same statement, to the start of that statement. That is wrong in
an operand that `&&`, `||` or `?:` may skip, and wherever C++ evaluates from left to right. tests/lint/miscompiled_test.py
shows each case, and the similar ones that g++ compiles correctly.

A *span* is a `range` of token indices. Its *top level* is what is outside of all brackets, template arguments and lambdas.
"""

from cxx_source import CLOSER, is_word, lambda_at

RULES = {
    "await-short-circuit": "in a statement with co_await, g++ 16 can evaluate an operand that &&, || or ?: must skip:"
    " use a separate `if`, or store the value in a variable first",
    "await-order": "g++ 16 runs this co_await before the operands on its left: store its result in a variable first",
    "await-range": "g++ 16 does not destroy the temporaries of this range if the task ends during the co_await:"
    " store its result in a variable first",
    "await-capture": "a coroutine that captures: make it a function or a captureless lambda with parameters",
}
_CONTROL = ("if", "while", "for", "switch")
_NOT_CALLED = (*_CONTROL, "co_await", "co_return", "co_yield", "else", "do", "and", "or", "not", "sizeof", "move")
_AND, _OR = ("&&", "and"), ("||", "or")


def check(source):
    findings = _capturing_coroutines(source)
    for index, token in enumerate(source.tokens):
        if token.text == "co_await" and source.at(index - 1) != "operator":
            findings += [(source.tokens[at].line, rule) for at, rule in _check_statement(source, index)]
    return sorted(set(findings))


def _check_statement(source, awaited):
    """(token index, rule) of each finding in the statement, or the part of a loop's header, that has this co_await."""
    span, keyword = _statement(source, awaited)
    if keyword == "for" and source.at(span.start - 1) == ":":
        return [(awaited, "await-range")]
    findings = [(awaited, "await-order")] if _has_operand_on_its_left(source, awaited, span) else []
    equals = next((at for at in _top_level(source, span) if source.at(at) == "="), None)
    if equals is None:
        # The value of a plain statement is not used.
        is_plain = not keyword and source.at(span.start) not in ("co_return", "co_yield", "throw")
        handled = (*_AND, *_OR, "?") if is_plain else (*_AND, *_OR) if keyword == "if" else ()
    elif equals < awaited:
        # Any other type may need a conversion, and g++ overlooks an operator inside one.
        handled = {"auto": (*_AND, *_OR, "?"), "bool": (*_AND, *_OR)}.get(source.at(equals - 2), ())
        span = range(equals + 1, span.stop)
    else:
        handled = ()
    return findings + [(at, "await-short-circuit") for at in _wrongly_evaluated(source, span, handled)]


def _statement(source, index):
    """The span of the statement around index. In the header of an `if` or a loop, that of one part, and also the keyword."""
    while (around := source.parent[index]) >= 0:
        inside = range(around + 1, source.match.get(around, len(source.tokens)))
        if source.at(around) == "(" and source.at(around - 1) in _CONTROL:
            return _part(source, inside, index), source.at(around - 1)
        if source.at(around) == "{" and any(source.at(at) == ";" for at in _top_level(source, inside)):
            return _part(source, inside, index), ""
        index = around
    return _part(source, range(len(source.tokens)), index), ""


def _part(source, span, index):
    """The statement in span that contains index, without a label or a header such as `if (...)` before it."""
    start, open_questions = span.start, 0
    for at in _top_level(source, span):
        text, before = source.at(at), source.at(at - 1)
        if text == ";" and at > index:
            return range(start, at)
        if text == "?" or (text == ":" and open_questions):
            open_questions += 1 if text == "?" else -1
        elif at < index and text in (";", ":", "else", "do", "try"):
            start = at + 1
        elif at < index and (text == "(" and before in _CONTROL or text == "{" and (at == start or before == ")")):
            start = source.after_group(at)
    return range(start, span.stop)


def _top_level(source, span):
    """The indices of the top level's tokens. An opening bracket stands for its whole group, and `[` for a lambda."""
    here = span.start
    while here < span.stop:
        yield here
        if found := lambda_at(source, here):
            here = source.after_group(found[1])
        elif source.at(here) in CLOSER:
            here = source.after_group(here)
        elif is_word(source.at(here)) and source.at(here + 1) == "<":
            end = source.after_angles(here + 1)
            here = end if source.at(end) in ("(", "{", "::") else here + 1
        else:
            here += 1


def _all_levels(source, span):
    """span, and the spans inside all of its brackets, except for lambdas."""
    yield span
    for at in _top_level(source, span):
        if source.at(at) in CLOSER and not lambda_at(source, at):
            yield from _all_levels(source, range(at + 1, source.after_group(at) - 1))


def _tokens(source, span):
    return sorted(at for level in _all_levels(source, span) for at in _top_level(source, level))


def _awaits(source, span):
    return any(source.at(at) == "co_await" for at in _tokens(source, span))


def _is_call(source, index):
    """Whether the bracket at index has the arguments of a function or a constructor."""
    before = source.at(index - 1)
    is_named = is_word(before) and before not in _NOT_CALLED
    return source.at(index) == "{" or (source.at(index) == "(" and (is_named or before in (">", ")", "]")))


def _wrongly_evaluated(source, span, handled):
    """The first co_await or call of each operand that g++ can evaluate although it must be skipped.

    If the expression's outermost operator is one of `handled`, g++ correctly splits it into one statement for each operand.
    """
    top = list(_top_level(source, span))
    if len(top) == 1 and source.at(top[0]) == "(":
        return _wrongly_evaluated(source, range(span.start + 1, span.stop - 1), handled)
    operands = _outermost_operands(source, span, top)
    if operands and source.at(operands[0].stop) in handled and any(_awaits(source, each) for each in operands[1:]):
        return [at for each in operands if _awaits(source, each) for at in _wrongly_evaluated(source, each, ())]
    findings = []
    for operand in _skippable_operands(source, span):
        findings += [at for at in _tokens(source, operand) if source.at(at) == "co_await" or _is_call(source, at)][:1]
    return findings


def _outermost_operands(source, span, top):
    """The spans of the operands if the outermost operator is `?:`, `||` or `&&`, and otherwise none."""
    for operators in (("?", ":"), _OR, _AND):
        if found := [at for at in top if source.at(at) in operators]:
            cuts = found if "?" in operators else found[-1:]
            return [range(start + 1, stop) for start, stop in zip([span.start - 1, *cuts], [*cuts, span.stop])]
    return []


def _skippable_operands(source, span):
    """The span after each `&&`, `||` and `?`, up to the next operator of lower precedence."""
    for level in _all_levels(source, span):
        top = list(_top_level(source, level))
        if _is_awaited(source, level.start - 1) and all(source.at(at) != "?" for at in top):
            continue  # a bool cannot be awaited, so these operators are overloaded, as in Asio's `co_await (a() || b())`
        for at in top:
            text = source.at(at)
            if text in (*_AND, *_OR, "?") and source.at(at + 1) != ">" and source.at(at - 1) != "auto":
                ends = (",",) if text == "?" else (",", "?", ":", *_OR)
                yield range(at + 1, next((end for end in top if end > at and source.at(end) in ends), level.stop))


def _is_awaited(source, opening):
    """Whether these parentheses are the operand of co_await, or group a part of it."""
    while source.at(opening) == "(" and source.at(opening - 1) in ("(", *_AND, *_OR):
        opening = source.parent[opening]
    return source.at(opening) == "(" and source.at(opening - 1) == "co_await"


def _has_operand_on_its_left(source, awaited, statement):
    """Whether C++ evaluates something before this co_await because of a shift operator, a comma operator or braces."""
    for level in _all_levels(source, statement):
        if awaited not in level:
            continue
        left = [at for at in _top_level(source, level) if at <= awaited]
        comma = max((at for at in left if source.at(at) == ","), default=level.start)
        # `>>` is two tokens.
        if any(source.at(at) == "<<" or source.at(at) == source.at(at + 1) == ">" and source.at(at + 2) == "co_await"
               for at in left if at >= comma):
            return True
        opening = level.start - 1
        if level == statement:
            is_ordered = source.at(opening) == "(" and source.at(opening - 1) in ("while", "switch")
        else:
            is_ordered = source.at(opening) == "{" or not _is_call(source, opening)
        if is_ordered and any(_is_variable(source, at) for at in _tokens(source, range(level.start, comma))):
            return True
    return False


def _is_variable(source, index):
    """Whether the token is a name, but not a literal or a designator such as `.port =`."""
    text = source.at(index)
    return is_word(text) and text not in ("true", "false", "nullptr") and source.at(index - 1) != "."


def _capturing_coroutines(source):
    bodies = []  # (start, end, line of the capture or None)
    for index, token in enumerate(source.tokens):
        found = lambda_at(source, index) if token.text == "[" else None
        if found:
            captures, body = found
            bodies.append((body, source.match.get(body, len(source.tokens)), token.line if captures else None))
    findings = []
    for index, token in enumerate(source.tokens):
        if token.text in ("co_await", "co_return", "co_yield") and source.at(index - 1) != "operator":
            around = [body for body in bodies if body[0] < index < body[1]]
            innermost = max(around, key=lambda body: body[0], default=None)
            if innermost and innermost[2]:
                findings.append((innermost[2], "await-capture"))
    return findings
