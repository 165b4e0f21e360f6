# SPDX-License-Identifier: MIT
"""Tests NestJS under `commit: real`."""
import unittest

from real_commits import RealCommits

from .application import LAUNCHER, consumer


class Nest(RealCommits, unittest.TestCase):
    def consumer(self):
        return consumer(LAUNCHER, "dist/cases/steps_nest.js")

    def encode(self, step, key):
        return {"pattern": "step", "data": step}, {}

    def check_a_handler_may_ask_and_may_emit_to_another_broker(self):
        for step, word, is_from_outbox in ("ask", b"<reply>", True), ("foreign", b"<foreign>", False):
            self.send(step)
            (_, properties, body), = self.daemon.wait_for(lambda: self.stage.take(self.next))
            self.assertIn(word, body)
            self.assertTrue(properties.message_id)
            self.assertEqual("inboxd-key" in (properties.headers or {}), is_from_outbox)

    def check_all(self):
        super().check_all()
        self.check_a_handler_may_ask_and_may_emit_to_another_broker()

    def test_another_pattern_in_a_later_attempt_has_another_id(self):
        self.start("commit: real\nworkers: 1\nretry: {delays: [100ms]}\n")
        self.send("pay")
        self.settle()
        declined, paid = self.take_sent()
        self.assertNotEqual(declined, paid)

    def test_a_replay_without_follow_ups_parks_a_dead_letter(self):
        self.stage.environment["DEAD_LETTERS"] = "yes"
        self.start("commit: real\nworkers: 1\nhistory: {keep: 1d}\n")
        self.stage.publish(self.stage.queue, {"pattern": "nack", "data": {}}, message_id="a")
        self.settle()
        self.replay()
        self.assertEqual((self.stage.queued(self.next), len(self.stage.parked())), (1, 1))
