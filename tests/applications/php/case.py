# SPDX-License-Identifier: MIT
"""What the tests for PHP share."""
import atexit
import os
import tempfile
import unittest

from php.application import Application
from stage import Stage

# Symfony compiles its container once for all tests.
CACHE = tempfile.TemporaryDirectory(prefix="inboxd-symfony.")
atexit.register(CACHE.cleanup)


class Case(unittest.TestCase):
    def setUp(self):
        self.stage = Stage()
        self.addCleanup(self.stage.close)
        self.stage.environment["APP_CACHE_DIR"] = CACHE.name
        self.application = Application(self.stage)

    def orders(self):
        return sorted(row[0] for row in self.stage.sql("SELECT id FROM orders"))

    def take(self, queue, count):
        """Waits for so many messages, each as (method, properties, body), and finds no more."""
        taken = []
        with self.stage.broker() as connection:
            channel = connection.channel()

            def has_all():
                while (message := channel.basic_get(queue, auto_ack=True))[0] is not None:
                    taken.append(message)
                return len(taken) >= count
            self.stage.wait_for(has_all)
        self.assertEqual(len(taken), count)
        return taken

    def scratch(self, name):
        return os.path.join(self.stage.directory, name)

    def assert_refused(self, text, **variables):
        done = self.stage.check(**variables)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn(text, done.stdout)
        self.assertRegex(done.stdout, r"\b78\b")
