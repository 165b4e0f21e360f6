# SPDX-License-Identifier: MIT
"""Provides what the tests of the adapter for Node share."""
import unittest
import uuid

from stage import Stage


class Case(unittest.TestCase):
    def setUp(self):
        self.stage = Stage()
        self.addCleanup(self.stage.close)
        self.stage.environment["DIRECT_URL"] = self.stage.environment["DATABASE_URL"]
        self.next = f"{self.stage.queue}.next"
        self.stage.declare(self.next)

    def send(self, body, **properties):
        properties.setdefault("message_id", uuid.uuid4().hex)
        self.stage.publish(self.stage.queue, body, **properties)

    def receive(self):
        """Returns the properties and the body of the next message that a handler has published."""
        with self.stage.broker() as connection:
            channel = connection.channel()
            method, properties, body = next(channel.consume(self.next, inactivity_timeout=60))
            self.assertIsNotNone(method, self.stage.log())
            channel.basic_ack(method.delivery_tag)
            return properties, body

    def column(self, query):
        return sorted(row[0] for row in self.stage.sql(query))

    def assert_refused(self, text):
        done = self.stage.check()
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertRegex(done.stdout, text)
