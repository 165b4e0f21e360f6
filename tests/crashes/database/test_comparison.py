# SPDX-License-Identifier: MIT
"""Compares a history in which commits are lost and recovered with an undisturbed run.  losses.py has the histories.

SEED and COUNT choose the generated histories.  LOSSES_HISTORY gives the steps of one more.
"""
import os
import unittest
from collections import Counter

from administrator import Result
from firm import LETTERS
from harness import seeds
from losses import FIXED, Generator, Step, parse, text_of
from trader import Trader

SHOWN = 12  # A failure shows so many findings.


def subjects(steps: list[Step]) -> set[int]:
    return {number for each in steps for number in (
        range(LETTERS, LETTERS + each.arguments[0]) if each.verb == "letters" else each.arguments[:1])}


def touched_by_loss(trader: Trader) -> set[int]:
    """Returns the subjects of the steps in the gap."""
    in_gap = [each for period, each in trader.done if period == "gap"]
    earlier = {"hour": ("pay", "letters", "import"), "shred": ("letters",)}
    verbs = [verb for each in in_gap for verb in earlier.get(each.verb, ())]
    verbs += ["call"] * any(each.verb == "replay" for each in trader.steps)
    verbs += ["refund"] * trader.has_vanished  # Its timer may have come due in the gap.
    return subjects(in_gap + trader.steps_in("before", *verbs))


def effect_of(fact: tuple) -> tuple:
    """Returns what may happen only once, also to a listed subject.  A price may have a draft, and a call a replay."""
    return fact[:2] if fact[0].startswith(("price", "call")) else fact[:1]


def find_differences(wanted: Result, found: Result, joined_early: set[int]):
    """Yields the description of each subject that differs, and whether inboxd has listed it for a person.

    A new message may overtake the lost one with which it is joined.  Then the other one of the two ships the order,
    under its own id.
    """
    for number in sorted({*wanted.facts, *found.facts}):
        want, have = (Counter(fact[:1] if fact[0] == "shipment" and number in joined_early else fact
                              for fact in result.facts.get(number, [])) for result in (wanted, found))
        extra, missing = list((have - want).elements()), list((want - have).elements())
        if extra or missing:
            is_listed = number in found.listed or (
                number in found.overtaken and all(fact[0] == "receipt" for fact in extra + missing))
            yield f"{number}: {extra} in place of {missing}", is_listed


def find_wrong(wanted: Result, found: Result, trader: Trader):
    yield from found.complaints
    discarded = subjects(trader.steps_in("gap", "discard"))
    for text, is_listed in find_differences(wanted, found, subjects(trader.steps_in("lost", "receipt", "pack"))):
        if found.successes:
            yield f'{text}, although recover has said "{found.successes[0]}"'
        elif not is_listed:
            yield f"{text}, which is not listed"
    for number, facts in found.facts.items():
        yield from (f"{number}: {fact} has happened twice"
                    for fact, count in Counter(map(effect_of, facts)).items() if count > 1)
        if ("stored address",) in facts and ("stored address",) not in wanted.facts.get(number, []):
            yield f"{number}: the erased address is back"
        if number not in wanted.facts and (number in discarded or number >= LETTERS):
            yield f"{number} has run, although it was discarded"
    # recover lists each failed message, but that is no excuse for a failure that the application does not learn of.
    for number, facts in wanted.facts.items():
        if ("failed import",) in facts and ("failed import",) not in found.facts.get(number, []):
            yield f"{number}: the work of on_failure is missing"
    for number in sorted((found.listed | found.asked) - touched_by_loss(trader)):
        yield f"{number} needs a person, although the loss has not touched it"
    for consumer, key in sorted(found.stopped - wanted.stopped - wanted.mismatches):
        if not key.isdigit() or int(key) not in found.listed:
            yield f"{key} of {consumer} has stopped in silence"


class Comparison(unittest.TestCase):
    def compare(self, steps: list[Step]) -> None:
        history = f"LOSSES_HISTORY='{text_of(steps)}'"
        try:
            with Trader(self, steps, is_disturbed=False) as undisturbed:
                wanted = undisturbed.run()
            disturbed = Trader(self, steps, is_disturbed=True)
            wrong = wanted.complaints + list(find_wrong(wanted, disturbed.run(), disturbed))
        except AssertionError as error:
            error.add_note(history)
            raise
        if wrong:
            self.fail("\n".join([f"{len(wrong)} findings in {history}", *wrong[:SHOWN]]))


def add(name: str, steps: list[Step]) -> None:
    setattr(Comparison, f"test_{name}", lambda self: self.compare(steps))


for name, text in (FIXED | {"given": os.environ.get("LOSSES_HISTORY", "")}).items():
    if text:
        add(name, parse(text))
for seed in seeds(4):
    add(f"seed_{seed}", Generator(seed).steps())
