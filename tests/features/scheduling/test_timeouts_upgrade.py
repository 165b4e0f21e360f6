# SPDX-License-Identifier: MIT
"""Migrates the schema under a daemon of 0.2.0, which knows no timeouts."""
from psycopg2 import errors

from harness import query
from released.release import built
from timeouts_case import OUTBOX, TimeoutsCase, cancel, set_timeout


class Upgrade(TimeoutsCase):
    def upgrade_under_a_daemon(self, *revoked: str) -> str:
        """Returns the daemon's role, from which these rights were taken before the upgrade."""
        site, old, role = self.site, built("6c4886f"), self.site.role("_run")
        site.configure(OUTBOX)
        site.ctl("migrate", "--grant-run", role, build=old)
        for rights in revoked:
            site.sql(f"REVOKE {rights} FROM {role}")
        site.start(old, site.configure(OUTBOX, old, "old", role))
        site.sql("""SELECT messaging.publish('', 'late', 'before', '{"delay": "1 ms"}')""")
        self.assertEqual(self.published(), ["before"])
        site.ctl("migrate")
        return role

    def assert_publisher_respects_cancels(self, role: str) -> None:
        session = self.site.connect(role)
        for end, expected in ("COMMIT", []), ("ROLLBACK", ["a"]):
            pause, holder = self.begin(), self.begin()
            query(pause, "LOCK messaging.outbox_lease")
            for name in "ab":
                set_timeout(session, name, name, "0")
            self.assertTrue(cancel(holder, "a"))
            query(pause, "COMMIT")
            self.assertEqual(self.published(left=1), ["b"])
            query(holder, end)
            self.assertEqual(self.published(), expected)

    def test_an_old_publisher_respects_cancels(self) -> None:
        self.assert_publisher_respects_cancels(self.upgrade_under_a_daemon())

    def test_a_trimmed_daemon_that_has_all_rights_of_a_reader_and_a_client_gets_the_new_functions(self) -> None:
        role = self.upgrade_under_a_daemon("DELETE ON messaging.inbox", "UPDATE ON messaging.outbox_delayed")
        session = self.site.connect(role)
        query(session, "SELECT messaging.read_outbox_messages('{}', 1, 'on')")
        self.assertRaises(errors.InsufficientPrivilege, query, session, "DELETE FROM messaging.inbox")
        self.assert_publisher_respects_cancels(role)

    def test_a_trimmed_daemon_that_is_no_client_can_set_timeouts(self) -> None:
        self.assert_publisher_respects_cancels(
            self.upgrade_under_a_daemon("DELETE ON messaging.inbox", "EXECUTE ON FUNCTION messaging.claim"))

    def test_a_trimmed_operator_that_has_all_rights_of_a_reader_can_wake_a_group(self) -> None:
        site, role = self.site, self.site.role("_operator")
        site.configure(OUTBOX)
        site.ctl("migrate", "--grant-operator", role, build=built("6c4886f"))
        site.sql(f"REVOKE SELECT ON messaging.result FROM {role}")
        site.ctl("migrate")
        self.assertEqual(site.sql("SELECT has_table_privilege(%s, 'messaging.group_turn', 'INSERT'), "
                                  "has_table_privilege(%s, 'messaging.result', 'SELECT')", role, role), [(True, False)])
