# SPDX-License-Identifier: MIT
"""Tests Symfony Messenger under `commit: real`."""
import unittest

from harness import shared
from php.application import Application
from real_commits import RealCommits


class Symfony(RealCommits, unittest.TestCase):
    def setUp(self):
        super().setUp()
        # The adapter takes another spelling of the host for another broker.
        self.stage.environment.update(APP_ENV="real", APP_CACHE_DIR=str(shared("symfony", lambda _: None)),
                                      FOREIGN_URL=self.stage.uri.replace("127.0.0.1", "localhost"), RETRY_DELAY="0")

    def consumer(self):
        return Application(self.stage).consumer()

    def encode(self, step, key):
        return ({}, {"type": "ArrayObject"}) if step == "batch" else ({"name": step}, {"type": "Shop\\Trial\\Step"})

    def test_other_transports_batch_handlers_and_a_dispatch_at_the_start(self):
        self.stage.environment["ANNOUNCE"] = "yes"
        self.start("commit: real\nworkers: 1\n")
        self.assertEqual(self.stage.check().returncode, 0)
        for step in "memory", "foreign", "batch":
            self.send(step)
        self.settle()
        self.assertEqual((self.stage.parked(), self.stage.count("messaging.inbox")), ([], 3))
        self.daemon.wait_for(lambda: self.stage.queued(self.next) >= 2)
        self.assertEqual([(word, bool(each)) for word, each in self.take_sent()],
                         [("foreign", True), ("started", True)])

    def test_an_interruption_after_a_failure_leaves_one_retry(self):
        self.stage.environment["RETRY_DELAY"] = "3600000"
        self.start("commit: real\ninterrupted: retry\nworkers: 1\nretry: {delays: [100ms]}\n")
        self.send("die")
        self.daemon.wait_for(lambda: self.stage.count("messaging.inbox") == 1)
        self.assertEqual(self.stage.count("messaging.outbox_delayed"), 1)

    def test_a_forgotten_message_gets_its_retry_again(self):
        self.start("commit: real\nworkers: 1\n")
        body, headers = self.encode("again", "a")
        for _ in range(2):
            self.stage.publish(self.stage.queue, body, message_id="a", headers=headers)
            self.assertEqual(self.take_rows(2), ["again", "again"])
            self.stage.ctl("message", "forget", "app", "a", "--yes")

    def test_another_class_in_a_later_attempt_has_another_id(self):
        self.start("commit: real\nworkers: 1\n")
        self.send("pay")
        self.settle()
        self.stage.ctl("parked", "retry", self.stage.value("SELECT id::text FROM messaging.parked_view"))
        self.settle()
        declined, paid = self.take_sent()
        self.assertNotEqual(declined, paid)
