# SPDX-License-Identifier: MIT
"""sql/schema.sql shows the tables that the migrations create."""
import re
import unittest

import harness
import tables


class Tables(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.site = self.enterContext(tables.migrated_site())

    def test_the_file_is_fresh(self):
        self.assertEqual(tables.FILE.read_text(), tables.describe(self.site), "run make schema")

    def test_each_table_has_a_treatment_in_a_gap_and_in_a_copy(self):
        self.assertCountEqual(self.site.sql("SELECT tablename FROM pg_tables WHERE schemaname = 'messaging'"),
                              self.site.sql("SELECT name FROM messaging.stored_states()"),
                              "see sql/functions/lineage/holds.sql")

    def test_the_file_leaves_out_nothing_that_pg_dump_shows(self):
        site = self.site

        def dump():
            text = harness.run([harness.postgres_program("pg_dump"), "--schema-only", "--no-comments",
                                "--table", "messaging.*", site.conninfo()]).stdout
            return re.sub(r"(?m)^(\\(un)?restrict .*|--.*|ALTER SEQUENCE .* OWNED BY .*|)\n", "", text).split(";\n")
        for view, in site.sql("SELECT viewname FROM pg_views WHERE schemaname = 'messaging'"):
            site.sql(f"DROP VIEW IF EXISTS {view} CASCADE")
        migrated = dump()
        site.sql("DROP SEQUENCE parked_token, last_value CASCADE")
        for table, in site.sql("SELECT tablename FROM pg_tables WHERE schemaname = 'messaging'"):
            site.sql(f"DROP TABLE {table} CASCADE")
        # A foreign key needs its table, and the file has them by name.
        _, *blocks = tables.FILE.read_text().split("\n\n")
        for block in sorted(blocks, key=lambda block: ("REFERENCES" in block) + ("REFERENCES parked" in block)):
            site.sql(block)
        self.assertCountEqual(dump(), migrated)
