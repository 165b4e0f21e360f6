# SPDX-License-Identifier: MIT
"""Tests inboxd.Timeouts with the connections that applications have."""
import unittest

from stage import Stage

from .application import ADAPTER, PYTHON

BEGIN = """
import asyncio, datetime, os, inboxd, psycopg, sqlalchemy, sqlalchemy.orm
url = os.environ["DATABASE_URL"]
engine = sqlalchemy.create_engine(url)
"""


class Connections(unittest.TestCase):
    def setUp(self):
        self.stage = self.enterContext(Stage())
        self.stage.configure({"database": {"outbox": True}})
        self.stage.ctl("migrate")

    def output(self, code):
        return self.stage.run(PYTHON, "-W", "ignore", "-c", BEGIN + code, check=False, PYTHONPATH=ADAPTER).stdout

    def test_calls_are_a_part_of_the_transaction(self):
        self.assertEqual(self.output("""
for name, db in ("psycopg", psycopg.connect(url)), ("session", sqlalchemy.orm.Session(engine)):
    print(inboxd.Timeouts(db).set(name, "late", {}, delay=datetime.timedelta(days=3)))
    db.commit()
    print(inboxd.Timeouts(db).cancel(name))
    db.rollback()
with engine.begin() as db:
    print(inboxd.Timeouts(db).set("connection", "late", {}, delay=3 * 86400))
""").split(), ["False", "True", "False", "True", "False"])
        self.assertEqual(self.stage.count("messaging.timeout_view WHERE due_at - now() BETWEEN '71 h' AND '72 h'"), 3)

    def test_what_cannot_work_is_refused(self):
        self.assertIn("needs a synchronous connection",
                      self.output("inboxd.Timeouts(asyncio.run(psycopg.AsyncConnection.connect(url))).cancel('a')"))
        self.assertIn("seconds or a timedelta, not str",
                      self.output("inboxd.Timeouts(psycopg.connect(url)).set('a', 'late', {}, delay='3 days')"))
