# SPDX-License-Identifier: MIT
"""Provides what the tests for PHP share."""
import os
import unittest

from harness import shared
from php.application import Application
from stage import Stage


class Case(unittest.TestCase):
    def setUp(self):
        self.stage = Stage()
        self.addCleanup(self.stage.close)
        # Symfony compiles its container once for all tests, under a lock of its own.
        self.stage.environment["APP_CACHE_DIR"] = str(shared("symfony", lambda _: None))
        self.application = Application(self.stage)

    def orders(self):
        return sorted(row[0] for row in self.stage.sql("SELECT id FROM orders"))

    def take(self, queue, count):
        """Returns `count` messages as (method, properties, body), and fails if the queue has more."""
        taken = []
        self.stage.wait_for(lambda: taken.extend(self.stage.take(queue)) or len(taken) >= count)
        self.assertEqual(len(taken), count)
        return taken

    def scratch(self, name):
        return os.path.join(self.stage.directory, name)

    def assert_refused(self, text, **variables):
        done = self.stage.check(**variables)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn(text, done.stdout)
        self.assertRegex(done.stdout, r"\b78\b")
