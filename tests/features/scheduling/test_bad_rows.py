# SPDX-License-Identifier: MIT
"""Tests that a bad row in a backlog of joined INSERTs harms only its own message."""
from harness.consumers import Case

PLAIN = {"statement": "INSERT INTO t (id, tenant, n) VALUES ($1, $2, $3)",
         "parameters": ["json:/id", "json:/tenant", "json:/n"]}
COUNT = 3000


class BadRows(Case):
    options = {"options": PLAIN, "batch": {"max": 100, "time": "5s"}}

    def run_backlog(self, every, **options):
        """Some of the bad rows violate a constraint, and the others have a value of the wrong type."""
        bad = range(every // 2, COUNT, every)
        self.send("a", [(-n if n % 3 else f"x{n}") if n in bad else n for n in range(COUNT)])
        self.start(**options)
        self.drained()
        self.assert_once(COUNT - len(bad))
        self.assertEqual(self.site.sql("SELECT state, attempts FROM messaging.parked"), [("failed", 1)] * len(bad))
        self.assertEqual(self.site.count("messaging.inbox"), COUNT - len(bad))

    def test_many_bad_rows_do_not_open_the_circuit_breaker(self):
        self.run_backlog(4, workers=3)
        self.assertNotIn("breaker_open", self.daemon.log())

    def test_one_worker_keeps_the_order_of_the_queue(self):
        self.run_backlog(40, workers=1)
        self.assert_in_order()
