# SPDX-License-Identifier: MIT
"""Makes a history shorter and simpler, as long as it violates the same rule."""
import time
from collections.abc import Callable, Iterator
from dataclasses import replace

from configuration import is_valid
from steps import Settings, Step, text_of


def is_runnable(steps: list[Step]) -> bool:
    settings = Settings()
    for each in steps:
        if each.verb in ("start", "change") and not is_valid(settings := replace(settings, **each.fields)):
            return False
    text = text_of(steps)
    if ("resends=" in text and settings.outbox == "no") or (
            ("-busy" in text or "-spare" in text) and settings.handshake == "no"):
        return False
    if ("needs=" in text or "-wait" in text) and settings.waits == "no":
        return False
    return settings.has_program or not any("-" in str(each) for each in steps if each.verb == "answer")


def without_field(steps: list[Step], name: str) -> list[Step]:
    return [Step(each.verb, tuple(word for word in each.words if not word.startswith(f"{name}="))) for each in steps]


def is_about_others(each: Step, numbers: set[int]) -> bool:
    named = {argument for argument in each.arguments if isinstance(argument, int)}
    return each.verb not in ("answer", "burst", "provide", "withdraw", "wake") and bool(named) and not named & numbers


def shrink(steps: list[Step], numbers: set[int], fails: Callable[[list[Step]], bool], seconds: float) -> None:
    """Calls fails() with ever smaller histories.  `numbers` are the contents that the violation is about."""
    def candidates() -> Iterator[list[Step]]:
        yield [each for each in steps if not is_about_others(each, numbers)]
        for size in (4, 1) if len(steps) > 9 else (1,):
            for end in range(len(steps), 1, -size):
                yield steps[:max(end - size, 1)] + steps[end:]
        for name in sorted({name for each in steps for name in each.fields} - {"message"}):
            yield without_field(steps, name)
        for index, each in enumerate(steps):
            if each.verb == "answer":
                yield [*steps[:index], Step("answer", each.words[-1:]), *steps[index + 1:]]

    deadline = time.monotonic() + seconds
    tried, longer = [steps], None
    while steps != longer:
        longer = steps
        for candidate in candidates():
            if time.monotonic() < deadline and candidate not in tried and is_runnable(candidate):
                tried.append(candidate)
                if fails(candidate):
                    steps = candidate
