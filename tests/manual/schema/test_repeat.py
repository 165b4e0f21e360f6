# SPDX-License-Identifier: MIT
"""Tests that inboxctl migrate runs DDL only if the schema differs from its own."""
import unittest

from harness import Site, query

COUNTER = """
CREATE SEQUENCE commands;
CREATE FUNCTION count_command() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER AS
  $$ BEGIN PERFORM nextval('public.commands'); END $$;
CREATE EVENT TRIGGER counter ON ddl_command_start EXECUTE FUNCTION count_command()"""
CHANGES = [
    "DROP FUNCTION messaging.parked_retry",
    "ALTER FUNCTION messaging.parked_edit SECURITY INVOKER",
    "ALTER FUNCTION messaging.key_lock SET work_mem = '1MB'",
    "GRANT EXECUTE ON FUNCTION messaging.erase TO PUBLIC",
    "DROP VIEW messaging.lost_view",
    "CREATE OR REPLACE VIEW messaging.search_view AS SELECT ''::text AS consumer, ''::text AS name, ''::text AS source",
]


class Repeat(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Site("repeat"))
        self.site.configure({"database": {"outbox": True}})
        self.admin, self.grant = self.site.connect("postgres"), ("--grant-operator", self.site.role("_operator"))
        self.site.ctl("migrate", *self.grant)
        query(self.admin, COUNTER)

    def commands(self, *options):
        (before,), = query(self.admin, "SELECT nextval('commands')")
        self.said = self.site.ctl("migrate", *options).stderr
        return query(self.admin, "SELECT nextval('commands')")[0][0] - before - 1

    def test_a_current_schema_gets_no_command_and_no_new_row(self):
        rows = self.site.sql("SELECT xmin::text FROM messaging.migration ORDER BY version")
        self.site.sql("SELECT messaging.create_partitions()")
        self.assertEqual([self.commands(), self.commands(*self.grant)], [0, 0])
        self.assertEqual(self.site.sql("SELECT xmin::text FROM messaging.migration ORDER BY version"), rows)

    def test_a_changed_function_or_view_is_repaired_with_its_privileges(self):
        for change in CHANGES:
            self.site.sql(change)
            self.assertGreater(self.commands(), 0, change)
            self.assertIn("the event triggers counter run", self.said)
        self.assertEqual(self.commands(), 0)
        self.assertTrue(self.site.value(
            "SELECT has_function_privilege(%s, 'messaging.parked_retry(bigint)', 'EXECUTE')", self.grant[1]))

    def test_a_revoked_privilege_is_granted_again_on_request(self):
        self.site.sql(f"REVOKE UPDATE (lane) ON messaging.parked FROM {self.grant[1]}")
        self.assertEqual(self.commands(), 0)
        self.assertIn(self.commands(*self.grant), range(1, 30))
        self.assertEqual(self.commands(*self.grant), 0)

    def test_an_older_release_with_the_same_options_accepts_a_newer_schema(self):
        self.site.sql("INSERT INTO messaging.migration SELECT max(version) + 1, 'x', '', '9' FROM messaging.migration; "
                      "UPDATE messaging.migration SET sha256 = '', program = '9' WHERE version = 0")
        self.assertEqual(self.commands(*self.grant), 0)
