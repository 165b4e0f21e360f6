# SPDX-License-Identifier: MIT
"""Tests the library and Celery under `commit: real`."""
import os
import unittest

from python import test_celery
from python.application import FOR_CELERY, program
from real_commits import RealCommits


class Plain(RealCommits, unittest.TestCase):
    hook_rows = ["hook", "end", "saw 1"]
    sent_words = ["kept", "outside"]

    def consumer(self):
        return "outbox: true\n" + program("steps_plain.py")

    def test_neither_threads_nor_signals_split_a_line(self):
        self.start("commit: real\nworkers: 1\nretry: {immediate: 0, delays: []}\n")
        self.send("threads")
        self.send("alarms")
        self.settle()
        self.assertEqual(self.stage.parked(), [])
        self.assertEqual([word for word, _ in self.take_sent()], [f"{n:02}" for n in range(20)] + ["end"])
        self.assertNotIn("body_base64", self.stage.log())


class SqlAlchemy(RealCommits, unittest.TestCase):
    hook_rows = ["hook", "saw 1", "end"]

    def consumer(self):
        return FOR_CELERY + program("-m", "inboxd.celery", "-A", "steps_celery")

    def encode(self, step, key):
        link = {"task": "next", "args": ["<link>"], "kwargs": {}, "immutable": True, "options": {"queue": self.next}}
        return ([[step], {}, {"callbacks": [link] if step == "abandon" else None}],
                {"task": "step", "id": key, "retries": 0})

    def id_of(self, properties):
        return (properties.headers or {}).get("id")

    def check_an_attempt_that_skips_a_task_gives_its_id_to_no_other(self):
        self.stage.sql("INSERT INTO mails VALUES ('a'), ('b'), ('b')")
        self.send("resume")
        self.take_rows(1)
        first = self.take_sent()
        self.assertEqual(len({each for _, each in first}), 4)
        self.stage.sql("DELETE FROM mails WHERE order_id = 'a'")
        self.stage.ctl("parked", "retry", self.stage.value("SELECT id::text FROM messaging.parked_view"))
        self.take_rows(1)
        self.assertEqual(self.take_sent(), first[1:])

    def check_a_late_rollback_loses_neither_result_nor_link(self):
        self.send("abandon", reply_to=self.next)
        self.daemon.wait_for(lambda: self.stage.queued(self.next) == 2)
        self.assertEqual((self.take_rows(), [word for word, _ in self.take_sent()]), ([], ["link", "result"]))

    def check_all(self):
        super().check_all()
        self.check_a_late_rollback_loses_neither_result_nor_link()
        self.check_an_attempt_that_skips_a_task_gives_its_id_to_no_other()


class Django(SqlAlchemy):
    def setUp(self):
        super().setUp()
        self.stage.environment["DJANGO_SETTINGS_MODULE"] = "shop.settings"


# The full form also repeats the tests that Celery's own worker passes.
if os.environ.get("INBOXD_TEST_QUICK") != "1":
    class Features(test_celery.Same):
        def start(self, options=""):
            super().start(options=options + "commit: real\n")
