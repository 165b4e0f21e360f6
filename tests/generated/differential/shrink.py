# SPDX-License-Identifier: MIT
"""Makes a case that fails as small as it can, by leaving out one part after the other."""
import time
from dataclasses import replace

from case import Group, statements_of


def without(parts, index):
    return parts[:index] + parts[index + 1:]


def with_part(parts, index, part):
    return parts[:index] + (part,) + parts[index + 1:]


def smaller_groups(group):
    for index in reversed(range(len(group.body))):
        yield replace(group, body=without(group.body, index))
    for index, part in enumerate(group.body):
        if isinstance(part, Group):
            for smaller in smaller_groups(part):
                yield replace(group, body=with_part(group.body, index, smaller))


def fewer_statements(case):
    """The statements of the handler sql are left out for all messages together."""
    def changed(change):
        return replace(case, messages=tuple(replace(message, work=change(message.work)) for message in case.messages))

    work = case.messages[0].work
    if len(statements_of(work)) > 1:
        for index in range(len(work.head)):
            yield changed(lambda work: replace(work, head=without(work.head, index)))
        for index in range(len(work.tail)):
            yield changed(lambda work: replace(work, tail=without(work.tail, index)))
        if "run" in work.tags:
            yield changed(lambda work: replace(work, body=(), tags=frozenset()))


def smaller_cases(case):
    """Yields the cases that have one part less, beginning with those that lose the most."""
    messages = case.messages
    if any(message.duplicates for message in messages):
        yield replace(case, messages=tuple(replace(message, duplicates=()) for message in messages))
    for size in (32, 8, 1):
        for index in reversed(range(0, len(messages) if len(messages) > size else 0, size)):
            yield replace(case, messages=messages[:index] + messages[index + size:])
    for index, (name, _) in enumerate(case.setup.defaults):
        # The messages for several workers rely on their isolation level.
        if not (case.setup.is_parallel and name == "default_transaction_isolation"):
            yield replace(case, setup=replace(case.setup, defaults=without(case.setup.defaults, index)))
    if case.setup.is_sql:
        yield from fewer_statements(case)
    for slot, startup in enumerate(case.startups):
        if startup:
            yield replace(case, startups=with_part(case.startups, slot, {}))
    for index, message in enumerate(messages):
        if message.outcome != "ok":
            yield replace(case, messages=with_part(messages, index, replace(message, outcome="ok")))
        for work in smaller_groups(message.work):
            yield replace(case, messages=with_part(messages, index, replace(message, work=work)))


def shrink(case, difference, try_case, limit_s):
    """Returns a smaller case and its difference, which is of the same kind.  try_case returns a difference or None."""
    deadline = time.monotonic() + limit_s
    position, has_shrunk = 0, False
    while time.monotonic() < deadline:
        candidates = list(smaller_cases(case))
        if position >= len(candidates):
            if not has_shrunk:
                break
            position, has_shrunk = 0, False
            continue
        found = try_case(candidates[position])
        if found and found.kind == difference.kind:
            case, difference, has_shrunk = candidates[position], found, True
        else:
            position += 1
    return case, difference
