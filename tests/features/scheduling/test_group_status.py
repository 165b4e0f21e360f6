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

    def test_a_backlog_shows_before_the_janitor_has_counted_it(self):
        self.start(group={"by": "json:/tenant", "rate": "1/h"})
        self.assertNotIn("groups", self.site.ctl("status").stdout)
        self.send("a", range(40))
        self.stored()
        self.assertRegex(self.site.ctl("status").stdout, r"messages that wait for their groups: about \d\d\n")

    def test_a_finished_backlog_is_not_shown(self):
        self.start(group={"by": "json:/tenant"})
        self.send("ab", range(20))
        self.drained()
        self.daemon.wait_for(lambda: "groups" not in self.site.ctl("status").stdout)
