# SPDX-License-Identifier: MIT
"""Tests what `inboxctl status` says about groups."""
from harness.consumers import Case


class Status(Case):
    def test_the_group_of_messages_without_a_value_names_the_option(self):
        group = {"by": "json:/customer", "rate": "1/h"}
        self.start(group=group)
        self.send("abc")
        self.stored()
        self.daemon.stop()  # The janitor counts at the start.
        groups = self.start(group=group).wait_for(lambda: self.status()["waiting_groups"])
        self.assertIn("no value for group.by (", groups)
