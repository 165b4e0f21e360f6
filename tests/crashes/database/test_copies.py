# SPDX-License-Identifier: MIT
"""A copy of the database has no effect outside, and none on production's virtual host.  staging.py makes the copies.

SEED and COUNT choose the generated cases.  COPIES_HISTORY gives one more: steps of firm.py, and as the
last step "copy FIELD=VALUE...", with the fields of staging.Copy.  Without other steps, production only publishes.
"""
import os
import unittest

from harness import seeds
from losses import COMMANDS, FIRM, MESSAGES, Business, Step, parse, step, text_of
from staging import Copy, Production, Staging

FIXED = {
    "a_backup_on_another_host_with_the_same_port": "pay 1; order 2; copy",
    "a_promoted_standby_with_the_same_name": "pay 1; order 2; copy by=standby place=name",
    "production_only_publishes": "copy by=dump place=port broker=production adopt=first",
    "production_gets_a_new_queue": "entry 1; copy by=dump place=port broker=production adopt=first queue=new",
    "the_state_directory_is_copied_too": "pay 1; order 2; copy by=plain broker=production state=copied",
    "an_adopted_copy_has_its_own_virtual_host": "pay 1; order 2; copy by=dump adopt=late"}
CHOICES = {"by": ["backup", "backup", "standby", "standby", "dump", "plain"], "place": ["port", "host", "name"],
           "broker": ["own", "production"], "state": ["new", "copied"], "adopt": ["no", "no", "first", "late"],
           "queue": ["none", "none", "new"]}


def generate(seed: int) -> list[Step]:
    business = Business(seed)
    while Copy(**(fields := {name: business.choice(values) for name, values in CHOICES.items()})).is_exempt:
        pass
    if business.randrange(5) == 0:
        return [step("copy", **fields)]
    weights = MESSAGES | FIRM | COMMANDS | {"pack": 0, "price": 0}  # The new queue is that of the packs.
    return [business.next_step({"pay": 1}), *business.some_steps(weights, 1, 6), step("copy", **fields)]


class Copies(unittest.TestCase):
    def check(self, steps: list[Step]) -> None:
        history, copy = f"COPIES_HISTORY='{text_of(steps)}'", Copy(**steps[-1].fields)
        try:
            wrong = list(Staging(self, Production(self, copy, steps[:-1]), copy).find_effects())
        except AssertionError as error:
            error.add_note(history)
            raise
        if wrong:
            self.fail("\n".join([f"{len(wrong)} findings in {history}", *wrong]))


def add(name: str, steps: list[Step]) -> None:
    setattr(Copies, f"test_{name}", lambda self: self.check(steps))


for name, text in (FIXED | {"given": os.environ.get("COPIES_HISTORY", "")}).items():
    if text:
        add(name, parse(text))
for seed in seeds(4):
    add(f"seed_{seed}", generate(seed))
