# SPDX-License-Identifier: MIT
"""Tests the example wholesale.c."""
import unittest

from harness import Daemon, Site
from harness.wholesale import CONDITIONS, EXAMPLE, SCHEMA, Sales, kill_workers


class Wholesale(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Site("wholesale"))
        self.site.sql(SCHEMA)
        self.site.declare("sales")
        self.site.configure({"consumers": {"sales": {"queue": "sales", "handler": "wholesale", "workers": 4}}})
        self.site.ctl("migrate")

    def test_the_example_passes_its_own_test(self):
        self.site.ctl("try", "sales", EXAMPLE.with_suffix(".json"))

    def test_the_tables_stay_consistent_under_kills(self):
        sales = Sales(self.site, "sales")
        sales.run_with_faults([kill_workers, Daemon.kill], 200)
        self.assertEqual(sales.violations(), [])

        # The negative control breaks each condition, and the comparison with the messages.
        self.site.sql("UPDATE warehouse SET ytd = 0; INSERT INTO payment TABLE payment LIMIT 1; "
                      "DELETE FROM customer_order WHERE id = 1; UPDATE stock SET quantity = 50 WHERE ytd > 0")
        self.assertEqual(len(sales.violations()), len(CONDITIONS) + 1)
