# SPDX-License-Identifier: MIT
"""Each incident alone, some also with other settings, and a sample of pairs that INBOXD_TEST_TURN chooses."""
import itertools
import os
import random
import unittest

from bank import Bank
from incidents import CROSSED, INCIDENTS, full_disk, partner_is_down_for_one_tenant

SETTINGS = {"": {}, "_with_two_workers": {"workers": 2}, "_with_auto_workers": {"workers": "auto"},
            "_with_an_order": {"order": {"entity": "json:/account"}}}
FEW = {"_with_one_entity": {"order": {"entity": "json:/amount"}}, "_with_one_group": {"group": {"by": "json:/amount"}}}
WITH_ALL_SETTINGS = "a_locked_row", "hanging_messages", "restarts_at_the_limit_5"
PAIRS = int(os.environ.get("INCIDENTS_PAIRS", "8"))


class Alone(unittest.TestCase):
    pass


class Pairs(unittest.TestCase):
    pass


def add(case, name, incidents, settings):
    def test(self):
        Bank(self, has_own_disk=full_disk in incidents, **(SETTINGS | FEW)[settings]).live_through(*incidents)
    setattr(case, f"test_{name}{settings}", test)


def add_all():
    for name, incident in INCIDENTS.items():
        for settings in SETTINGS if name in WITH_ALL_SETTINGS else [""]:
            add(Alone, name, [incident], settings)
    for settings in FEW:
        add(Alone, "a_partner_that_is_down", [partner_is_down_for_one_tenant], settings)
    pairs = list(itertools.product(itertools.combinations(CROSSED, 2), SETTINGS))
    for names, settings in random.Random(os.environ.get("INBOXD_TEST_TURN", "0")).sample(pairs, PAIRS):
        add(Pairs, "_and_".join(names), [CROSSED[name] for name in names], settings)


add_all()
