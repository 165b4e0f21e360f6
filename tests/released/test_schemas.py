# SPDX-License-Identifier: MIT
"""No program takes another inbox than the one that has its keys: it refuses, and names the option."""
import os
import unittest

import witness
from witness import Message

CONSUMERS = {"consumers": {"orders": {"queue": "orders", "handler": "witness"}}}


class Schemas(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(witness.Site("schemas"))
        self.site.sql("CREATE TABLE public.runs (n serial)")

    def configure(self, schema=None):
        self.site.configure({**CONSUMERS, "database": {"schema": schema} if schema else {}})

    def migrate(self, *options, status=0):
        return self.site.ctl("migrate", *options, status=status)

    def once(self, *options, status=0):
        return self.site.ctl("once", "--consumer", "job", "--key", "k", "--sql", "-", *options, status=status,
                             input="INSERT INTO public.runs DEFAULT VALUES")

    def test_an_inbox_in_the_schema_inboxd_gets_no_empty_one_beside_it(self):
        site = self.site
        self.configure("inboxd")
        self.migrate()
        self.configure()
        for options in (), ("--conninfo", site.conninfo()), ("--print",):
            self.assertIn("`schema: inboxd`", self.migrate(*options, status=os.EX_CONFIG).stderr)
        self.assertIn("`schema: inboxd`", site.psql(self.migrate("--print", "--all").stdout, status=3).stderr)
        self.assertEqual(site.schemas(), ["inboxd"])

    def test_with_an_inbox_in_both_default_schemas_nothing_runs_until_one_is_named(self):
        site = self.site
        self.configure()
        for schema in "messaging", "inboxd":
            self.migrate("--schema", schema)
        self.once("--schema", "inboxd")
        self.assertIn("--schema inboxd", self.once(status=os.EX_CONFIG).stderr)
        self.assertEqual(site.count("public.runs"), 1)
        site.declare("orders")
        site.send(Message("orders", "a"))
        daemon = site.start()
        daemon.wait_for(lambda: "`schema: inboxd`" in daemon.log(), "the refusal")
        daemon.stop()
        self.assertEqual(site.effects(), [])
        self.configure("inboxd")
        site.settle(site.start(), "orders")
        self.assertEqual(site.sql("SELECT key FROM inboxd.inbox_view WHERE consumer = 'orders'"), [("a",)])

    def test_a_script_with_conninfo_must_name_the_schema_beside_another_inbox(self):
        site, login = self.site, ("--conninfo", self.site.conninfo())
        self.configure()
        self.migrate(*login)
        self.once(*login)
        self.configure("shop")
        for command in self.migrate, self.once:
            self.assertIn("--schema messaging or --schema shop", command(*login, status=os.EX_CONFIG).stderr)
        self.assertEqual(site.schemas(), ["messaging"])
        self.migrate(*login, "--schema", "shop")
        self.migrate(*login)  # It creates no inbox.
        self.once(*login, status=os.EX_CONFIG)
        site.config.write_text("this file cannot be loaded")
        self.assertIn("--schema shop or --schema messaging", self.once(*login, status=os.EX_CONFIG).stderr)
        self.once(*login, "--schema", "messaging")
        self.assertEqual(site.count("public.runs"), 1)
