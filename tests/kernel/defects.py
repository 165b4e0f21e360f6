# SPDX-License-Identifier: MIT
"""Lists the small defects that can be planted in a file: a condition is negated or dropped, or a statement is dropped.

An ignored error is a dropped condition, since the call in a condition of C stays.  clang says where those conditions
are.  Statements, and all of SQL, are found by their layout, so a few defects do not compile.
"""
import collections
import re
from typing import NamedTuple

from kernel import sql_code


class Defect(NamedTuple):
    kind: str
    start: int
    end: int
    replacement: str
    needs: bool | None = None  # Only a test in which the condition has this value can notice the defect.


# ---- C

STATEMENT = re.compile(r"(?:(?<=[;{}):])|(?<=\belse))\s*\n\t+"
                       r"((?:\(void\)!?)?\*?[a-zA-Z_][\w.>\[\]-]*(?:\(| [-+|&]?=\s|\+\+|--)[^;]*|continue|return);")
# Sanitizers look for leaks, and the other statements do nothing in a correct release.
UNSEEN = re.compile(r"(assert|FAULT|AUTO|free|PQclear|\w+_(done|free))\(")


def of_conditions(source, conditions):
    for start, end in conditions:
        text = source.text[start:end]
        yield Defect("negate", start, end, f"(!({text}))")
        yield Defect("always", start, end, f"(({text}) || 1)", needs=False)
        yield Defect("never", start, end, f"(({text}) && 0)", needs=True)


def of_statements(source):
    for found in STATEMENT.finditer(source.code):
        before = source.code[:found.start(1)]
        is_whole = before.count("(") == before.count(")") and found[1].count("{") == found[1].count("}")
        if source.function_at(found.start(1)) and is_whole and not UNSEEN.match(found[1]):
            yield Defect("drop", *found.span(1), "(void)0")
    for found in re.finditer(r"\.\w+ = 1\b", source.code if source.path.endswith(".h") else ""):
        yield Defect("drop", *found.span(), found[0][:-1] + "0")


def of_strings(source):
    """Yields the defects of the SQL in adjacent literals.  A macro between two of them counts as a name."""
    for found in re.finditer(r'" *"(?:(?:[\s\\]|[A-Z_]{4,}(?:\([^()]*\))?)*" *")*', source.code):
        inside = []
        outer = re.sub(r"[A-Z_]{4,}(?:\([^()]*\))?", lambda macro: "m" * len(macro[0]), found[0])
        text = list(re.sub(r"[^m]", " ", outer))
        for literal in re.finditer(r'"( *)"', outer):
            inside += range(literal.start(1), literal.end(1))
        for at in inside:
            text[at] = source.text[found.start() + at]
        for kind, start, end, form in of_sql(sql_code("".join(text))):
            if start in inside and end - 1 in inside:
                start, end = found.start() + start, found.start() + end
                yield Defect(kind, start, end, form.format(source.text[start:end]))


# ---- SQL

OPENS_CONDITION = {"WHERE", "IF", "ELSIF", "WHEN", "HAVING", "WHILE", "ON", "AND", "OR"}
ENDS_EXPRESSION = OPENS_CONDITION | set(
    "THEN ELSE LOOP ORDER GROUP LIMIT OFFSET FOR RETURNING UNION INTO AS FROM SELECT JOIN LEFT RETURN SET "
    "@FENCE@ @LOOKUP@ , ; := $$".split())
ROW_LOCK = re.compile(r"FOR (?:NO KEY |KEY )?(?:UPDATE|SHARE)(?: OF \w+)?(?: SKIP LOCKED)?")
SQL_TOKEN = re.compile(r"IS (?:NOT )?DISTINCT FROM|END (?:IF|LOOP)|ON CONFLICT|:=|\$\$|[\w@.$]+|\S")
SQL_STATEMENT = re.compile(r"(?:;|\b(?:THEN|ELSE|LOOP|BEGIN))\s*\n\s*"
                           r"((?:PERFORM|UPDATE|DELETE|INSERT|SELECT|WITH|EXIT|CONTINUE|RETURN|[\w.]+ :=)[^;]*)(?=;)")


def sql_conditions(tokens, is_simple_case=False):
    """Yields start, end and neighbouring keywords of each condition, up to the end of the present bracket or CASE.
    Returns the position of that end."""
    opener, start, end, is_between = "", None, 0, False
    while True:
        token = tokens.popleft() if tokens else None
        word = token[0] if token else ")"
        if word == "AND" and is_between:
            is_between = False
        elif word in ENDS_EXPRESSION or word in (")", "]", "END", "END IF", "END LOOP", "ON CONFLICT"):
            if start is not None and (opener in OPENS_CONDITION or word in ("AND", "OR")) and not is_simple_case:
                yield start, end, {opener, word}
            if word in (")", "]", "END"):
                return token.end() if token else end
            opener, start = word, None
        else:
            start, end = token.start() if start is None else start, token.end()
            is_between = is_between or word == "BETWEEN"
            if word == "=" and opener == "SET":
                opener, start = word, None
            elif word in ("(", "[", "CASE"):
                end = yield from sql_conditions(tokens, word == "CASE" and tokens[0][0] != "WHEN")


def of_sql(code, start=0, end=None):
    """Yields kind, start, end and a format for the replacement.  A dropped condition stays in the text, so that its
    parameters keep their types."""
    end = len(code) if end is None else end
    tokens = collections.deque(SQL_TOKEN.finditer(code, start, end))
    while tokens:
        for first, last, around in sql_conditions(tokens):
            if code[first:last] == "true" or code[:first].endswith("DISTINCT ON "):
                continue
            yield "negate", first, last, "(NOT ({}))"
            if "AND" in around or "OR" not in around:
                yield "always", first, last, "(({}) OR true)"
            if "AND" not in around and around & {"OR", "IF", "ELSIF", "WHEN"}:
                yield "never", first, last, "(({}) AND false)"
    for found in SQL_STATEMENT.finditer(code, start, end):
        yield "drop", *found.span(1), "NULL"
    for found in ROW_LOCK.finditer(code, start, end):
        yield "drop", *found.span(), ""


def of_functions(source):
    for start, end in source.functions.values():
        body = re.compile(r"\$\$|\bRETURN\b").search(source.code, start).start()
        for kind, first, last, form in of_sql(source.code, body, end):
            yield Defect(kind, first, last, form.format(source.text[first:last]))


def defects_of(source, conditions):
    """Returns the defects in the kernel's part of a file, by names that stay the same if lines move."""
    found = of_functions(source) if source.is_sql else [
        *of_conditions(source, conditions), *of_statements(source), *of_strings(source)]
    named, seen = {}, collections.Counter()
    for defect in sorted((each for each in found if source.is_kernel(each.start)), key=lambda each: each[1:4]):
        text = " ".join(source.text[defect.start:defect.end].replace("@schema@.", "").split())[:70].strip()
        name = f"{source.path} {source.function_at(defect.start) or '-'}: {defect.kind} {text}"
        seen[name] += 1
        named[name + (f" #{seen[name]}" if seen[name] > 1 else "")] = defect
    return named
