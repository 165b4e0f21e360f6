# SPDX-License-Identifier: MIT
"""Compares a history in which commits are lost and recovered with an undisturbed run.  trader.py explains the steps.

LOSSES_SEED and LOSSES_COUNT choose the generated histories.  LOSSES_HISTORY gives the steps of one more.
"""
import os
import random
import sys
import unittest
from collections import Counter

from harness import ROOT
from trader import Trader

sys.path.append(str(ROOT / "tests/generated/histories"))
from steps import Step, parse, step, text_of  # noqa: E402

FIXED = {
    "a_timeout_has_fired": "start; cut; order 1; order 2; fire; failover; recover",
    "other_content_was_refused": "start; cut; order 1; order 1 amount=9999; failover; recover",
    "a_duplicate_differs": "start; cut; order 1; order 1 stamp=1; failover; recover",
    "a_newer_entry_is_in_the_queue": "start; entry 1; cut; entry 2; failover; entry 3; recover",
    "a_newer_version_is_in_the_queue": "start version=yes; entry 1; cut; entry 2; entry 3; failover; entry 4; recover",
    "the_host_dies_with_the_primary": "start; spare; entry 1; cut; entry 2; order 3; failover vanish; recover",
    "a_daemon_was_retired": "start; spare; cut; pay 1; pay 2; failover; recover",
    "a_postponement_is_lost": "start; pay 1; cut; pay 1 hours=2; failover; hour; recover",
    "a_draft_was_superseded": "start; price 1; cut; price 2; price 3; failover; recover; price 4",
    "a_customer_was_erased": "start; order 1; cut; order 2; erase 1; erase 2; failover; recover",
    "a_correction_had_failed": "start; close; order 1; cut; order 1 stamp=1; order 2; order 2; failover; recover",
    "only_a_vanished_daemon_knows_outcomes":
        "start; close; order 1; cut; order 1 stamp=1; price 2; pay 3; failover vanish; recover",
    "a_copy_had_restarted_a_correction":
        "start; close; order 1; order 1 amount=9999; cut; open; order 1; failover; recover",
    "a_receipt_overtakes_its_order": "start; cut; order 1; order 2; failover; receipt 1; recover",
    "a_receipt_comes_before_the_gap_is_found": "start; cut; order 1; replace; failover; receipt 1; recover",
    "an_order_had_failed": "start; cut; close; order 1; order 2; open; retry 2; failover; recover"}


class Generator(random.Random):
    """Each subject has a number of its own, and few enough of them exist that the steps meet each other."""

    def __init__(self, seed: int):
        super().__init__(seed)
        self.number, self.amounts = 0, [10, 9999]
        self.orders: list[int] = []
        self.waiting: list[int] = []  # The timeouts of these orders have not fired.
        self.payments: list[int] = []

    def new(self, *lists: list[int]) -> int:
        self.number += 1
        for each in lists:
            each.append(self.number)
        return self.number

    def next_step(self, weights: dict[str, int]) -> Step:
        needs = {"copy": self.orders, "erase": self.orders, "retry": self.orders, "receipt": self.waiting,
                 "correct": self.payments, "discard": self.payments}
        weights = {verb: weight for verb, weight in weights.items() if needs.get(verb, True)}
        verb, = self.choices(list(weights), list(weights.values()))
        match verb:
            case "order":
                return step(verb, self.new(self.orders, self.waiting))
            case "copy":
                return step("order", self.choice(self.orders), amount=self.choice(self.amounts),
                            stamp=self.randrange(2))
            case "entry":
                return step(verb, self.new(), account=self.choice("xxy"))
            case "price":
                return step(verb, self.new())
            case "pay" | "correct":
                return step("pay", self.new(self.payments) if verb == "pay" else self.choice(self.payments),
                            hours=self.choice([1, 1, 2]), amount=self.randrange(100))
            case "fire":
                self.waiting.clear()
        return step(verb, self.choice(needs[verb])) if verb in needs else step(verb)

    def steps(self) -> list[Step]:
        messages = {"order": 8, "copy": 6, "entry": 7, "pay": 4, "correct": 5, "receipt": 2}
        firm = {"close": 1, "open": 3, "fire": 3}
        commands = {"erase": 2, "retry": 1, "discard": 1, "hour": 1}
        fate = self.choice(["", "", "", "", "vanish", "replace"])
        # Nobody knows of the commands and simulated hours that only a vanished daemon has seen.
        in_gap = messages | firm | {"price": 3} | ({} if fate else commands | {"kill": 1})
        steps = [step("start", version=self.choice(["no", "yes"]), group=self.choice(["no", "yes"]))]
        steps += [self.next_step(messages | firm | commands | {"price": 3, "spare": 3, "replace": 2})
                  for _ in range(self.randint(0, 8))]
        first = len(steps)
        steps += [step("cut"), *(self.next_step(in_gap) for _ in range(self.randint(1, 12)))]
        steps += [step("replace")] * (fate == "replace") + [step("failover", *["vanish"] * (fate == "vanish"))]
        self.amounts = [5555]  # A copy with the same amount would rightly take the place of a lost order.
        steps += [self.next_step(messages | {"entry": 15, "kill": 1}) for _ in range(self.randint(0, 4))]
        steps += [step("hour")] * self.randrange(2)
        if step("hour") in steps[first:]:  # A simulated hour has not passed for a payment that comes back.
            del messages["correct"]
        return steps + [step("recover"), self.next_step(messages)]


def touched_by(steps: list[Step]) -> set[int]:
    """Returns the subjects of the steps in the gap."""
    verbs = [each.verb for each in steps]
    first, last = verbs.index("cut"), verbs.index("failover")
    touched = {each.arguments[0] for each in steps[first:last] if each.arguments}
    if "hour" in verbs[first:last]:
        touched |= {each.arguments[0] for each in steps[:last] if each.verb == "pay"}
    return touched


def effect_of(fact: tuple) -> tuple:
    """Returns what may happen only once, also to a subject that inboxd has named.  A price may have a draft."""
    return fact[:2] if fact[0].startswith("price") else fact[:1]


class Comparison(unittest.TestCase):
    maxDiff = None

    def compare(self, steps: list[Step]) -> None:
        undisturbed = Trader(self, is_disturbed=False)
        wanted = undisturbed.run(steps)
        undisturbed.daemon.kill()
        found = Trader(self, is_disturbed=True).run(steps)
        wrong = found.complaints + [
            f"{number}: {found.facts.get(number)} in place of {wanted.facts.get(number)}"
            for number in sorted({*wanted.facts, *found.facts} - found.named)
            if wanted.facts.get(number) != found.facts.get(number)]
        wrong += [f"{number}: {fact} has happened twice" for number, facts in found.facts.items()
                  for fact, count in Counter(map(effect_of, facts)).items() if count > 1]
        wrong += [f"{number}: the erased address is back" for number, facts in found.facts.items()
                  if ("stored address",) in facts and ("stored address",) not in wanted.facts.get(number, [])]
        wrong += [f"{number} needs a person, although the loss has not touched it"
                  for number in found.named - touched_by(steps)]
        wrong += [f"{key} of {consumer} has stopped in silence"
                  for consumer, key in found.stopped - wanted.stopped - wanted.mismatches
                  if not key.isdigit() or int(key) not in found.named]
        self.assertEqual([], wrong, f"LOSSES_HISTORY='{text_of(steps)}'")


def add(name: str, steps: list[Step]) -> None:
    setattr(Comparison, f"test_{name}", lambda self: self.compare(steps))


for name, text in (FIXED | {"given": os.environ.get("LOSSES_HISTORY", "")}).items():
    if text:
        add(name, parse(text))
first_seed = int(os.environ.get("LOSSES_SEED", 0))
for seed in range(first_seed, first_seed + int(os.environ.get("LOSSES_COUNT", 6))):
    add(f"seed_{seed}", Generator(seed).steps())
