# SPDX-License-Identifier: MIT
"""Scripts with --conninfo keep their keys: 0.3.0 has stored them in the default schema, 0.4.0 in the configured one."""
import os
import unittest

import release
import witness

THIRD, FOURTH = "a9ff16e", "4996dae"


class Conninfo(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(witness.Site("conninfo"))
        self.site.configure({"database": {"schema": "ibx"},
                             "consumers": {"orders": {"queue": "orders", "handler": "witness"}}})

    def ctl(self, command, *arguments, role=None, **options):
        return self.site.ctl(command, "--conninfo", self.site.conninfo(role), *arguments, **options)

    def migrate(self, *arguments, **options):
        return self.ctl("migrate", "--grant-client", self.site.role_of["client"], *arguments, **options)

    def once(self, key, *flags, consumer="jobs", **options):
        """The key is also the fault of the program."""
        return self.ctl("once", "--consumer", consumer, "--key", key, "--fingerprint", "content", *flags, "--",
                        *witness.COMMITTER, key, role=self.site.role_of["client"], **options)

    def script(self, key, *flags, **options):
        self.migrate(*flags, **options)
        return self.once(key, *flags, **options)

    def assert_refused(self, done):
        self.assertEqual(done.returncode, os.EX_CONFIG, done.stderr)
        self.assertRegex(done.stderr, r"\A.*add --schema ibx or --schema messaging\n\Z")

    def upgrade_from(self, commit, schema):
        old = release.built(commit)
        self.script("old", build=old)
        self.once("old")
        self.script("old")
        self.script("new")
        self.once("new", build=old)
        self.assertEqual((self.site.effects(), self.site.schemas()), (["old", "new"], [schema]))

    def test_a_script_of_the_third_release_keeps_its_keys(self):
        self.upgrade_from(THIRD, "messaging")

    def test_a_script_of_the_fourth_release_keeps_its_keys(self):
        self.upgrade_from(FOURTH, "ibx")

    def test_all_commands_use_the_only_inbox(self):
        self.script("old", "--schema", "messaging")
        self.assertIn("using the schema messaging", self.script("old").stderr)
        for command in "consumers", "parked", "actions", "database", "replay --list", "message show jobs old":
            self.ctl(*command.split())
        self.assertEqual((self.site.effects(), self.site.schemas()), (["old"], ["messaging"]))

    def test_a_consumer_stays_in_the_inbox_that_knows_it(self):
        self.script("old", "--schema", "messaging")
        self.script("other", "--schema", "messaging")
        self.migrate("--schema", "ibx")
        self.assert_refused(self.ctl("parked", status=None))
        self.assertEqual(self.once("new", consumer="later").stderr, "")
        self.script("old")
        self.once("old", "--commit", "real")
        self.ctl("message", "forget", "jobs", "other", "--yes", "--schema", "messaging")
        self.once("other")
        self.assertEqual(self.site.effects(), ["old", "other", "new", "other"])
        self.assertEqual(self.site.sql("SELECT key FROM ibx.inbox_view"), [("new",)])

    def test_no_operator_is_led_into_another_installation(self):
        for schema in "messaging", "ibx":
            self.script("old", "--schema", schema)
        self.ctl("consumers", "remove", "jobs", "--yes")
        for command in ("consumers remove jobs --yes", "consumers rename jobs renamed", "parked list --consumer jobs",
                        "actions --consumer jobs", "message forget jobs old --yes"):
            self.assert_refused(self.ctl(*command.split(), status=None))
        self.assertEqual(self.site.sql("SELECT key FROM messaging.inbox_view"), [("old",)])

    def test_a_missing_grant_repeats_no_job(self):
        self.script("old", "--schema", "messaging")
        self.migrate("--schema", "ibx")
        self.once("new", consumer="later")
        self.site.sql(f"REVOKE USAGE ON SCHEMA ibx FROM {self.site.role_of['client']}")
        self.once("new", consumer="later", status=os.EX_NOPERM)
        self.once("old")
        self.assertEqual(self.site.effects(), ["old", "new"])

    def test_a_configuration_that_cannot_be_loaded_repeats_no_job(self):
        self.script("old")
        self.migrate("--schema", "messaging")
        broken = self.site.directory / "broken.yaml"
        for text in None, "databse: {schema: ibx}", "{database: {schema: ibx}, broker: {uri: '${NOT_SET}'}}":
            if text:
                broken.write_text(text)
            self.assertIn("may name the schema ibx", self.once("old", config=broken, status=os.EX_CONFIG).stderr)
            self.assertEqual(self.migrate(config=broken).stderr.count("using the default schema"), 1)
            self.assertEqual(self.once("new", consumer="other", config=broken).stderr.count("schema"), 0)
        self.once("new", consumer="other")
        self.assertEqual(self.site.effects(), ["old", "new"])

    def test_migrate_gives_no_new_role_the_default_inbox(self):
        self.ctl("migrate", "--schema", "messaging")
        self.site.sql("SELECT messaging.claim('jobs', 'key')")
        self.assert_refused(self.migrate(status=None))

    def test_with_a_consumer_in_both_inboxes_no_key_runs_again(self):
        self.script("old", "--schema", "messaging")
        self.once("fail", "--schema", "messaging", "--commit", "real", status=1)
        self.script("later", "--schema", "ibx")
        for commit in "at_end", "real":
            for key in "old", "fail":
                self.assert_refused(self.once(key, "--commit", commit, status=None))
            for key in "later", "new":
                self.once(key, "--commit", commit)
        self.assertEqual(self.site.effects(), ["old", "fail", "later", "new"])
        self.assertEqual(self.site.sql("SELECT key FROM messaging.inbox_view"), [("old",)])
        self.once("old", "--database", "default")
        self.once("old")
        self.assertEqual(self.site.effects()[4:], ["old"])

    def test_an_inbox_that_the_role_may_not_use_is_ignored(self):
        self.ctl("migrate", "--schema", "messaging")
        self.site.sql("SELECT messaging.claim('jobs', 'key')")
        self.migrate("--schema", "ibx")
        self.once("key")
        self.assertEqual(self.site.effects(), ["key"])

    def test_migrate_asks_if_daemons_have_used_the_only_inbox(self):
        site = self.site
        other = site.configure({"consumers": {"orders": {"queue": "orders", "handler": "witness"}}}, name="other")
        site.ctl("migrate", config=other)
        site.declare("orders")
        site.start(config=other).wait_until_ready()
        self.assert_refused(self.migrate(status=None))
        self.assertEqual(site.schemas(), ["messaging"])

    def test_printing_all_migrations_needs_no_database(self):
        closed = f"host=127.0.0.1 port={self.site.reserve_port()}"
        self.assertIn('"ibx".inbox', self.site.ctl("migrate", "--print", "--all", "--conninfo", closed).stdout)
