# SPDX-License-Identifier: MIT
"""Provides the base of the tests in test_stored*.py, and makes their classes for each release."""
import itertools
import unittest

import release
import stored
import witness


def needs(fact):
    """Limits a test to the releases that have stored this fact."""
    def mark(test):
        test.fact = fact
        return test
    return mark


def in_each_turn(test):
    """Keeps a quick run from leaving out a test of an older release."""
    test.is_in_each_turn = True
    return test


def for_each_recording(test):
    """Marks a test that needs no particular rows.  Without this or `needs`, a test needs the rows of class Rows."""
    test.fact = "at"
    return test


def only_for_older_releases(test):
    test.is_for_older_releases = True
    return test


def names(messages):
    return [message.name for message in messages]


def queues(messages):
    return {message.queue for message in messages}


class Base:
    """cases() gives this class the directory with the stored data of a release."""
    folder = None
    maxDiff = 4000

    def restored(self, age="0"):
        site = self.enterContext(stored.Site(self.folder))
        site.restore(age)
        return site

    def migrated(self, age="0"):
        site = self.restored(age)
        site.migrate()
        return site

    def assert_effects(self, site, messages):
        """Asserts that each message had one effect, and that the handler got what the release would have given it."""
        self.assertCountEqual(site.effects(), names(messages))
        effects = {name: rest for name, *rest in site.sql("SELECT name, body, seen, idempotency_key FROM effect")}
        for message in messages:
            body, seen, idempotency_key = effects[message.name]
            self.assertEqual(body, witness.wire(message.body), message.name)
            if message.is_typed:
                compare = self.assertEqual if message.parked else self.assertCountEqual  # a broker may sort headers
                compare(seen.decode("latin-1").split("typed-"), site.facts["seen"].split("typed-"), message.name)
            if message.idempotency_key:
                self.assertEqual(idempotency_key, message.idempotency_key, message.name)

    @staticmethod
    def states(site, *queues):
        """Returns the state of each parked message of these queues, by its key."""
        return dict(site.sql("SELECT key, state FROM @.parked_view WHERE queue IN %s", queues))

    @staticmethod
    def await_done(site, daemon, messages):
        """Waits until these parked messages have left."""
        ids = {message.parked for message in messages}
        daemon.wait_for(lambda: not ids & site.parked().keys(), "the end of parked messages")

    @staticmethod
    def await_attempts(site, daemon, *queues):
        daemon.wait_for(lambda: not site.sql("SELECT FROM @.parked_view WHERE queue IN %s AND state IN %s", queues,
                                             ("waiting", "delayed")), "the end of all attempts")


def cases(*groups):
    """Returns the tests of these subclasses of Base, in one class for each of them and each release.

    A quick run has all tests of the last release, and the others in turn.
    """
    suite, numbers = unittest.TestSuite(), itertools.count()
    for folder in map(release.unpacked, release.releases()):
        facts = {*stored.facts_of(folder), *(f"lineage/{state.name}" for state in folder.glob("lineage/*/"))}
        for group in groups:
            tests = {name: test for name, test in vars(group).items()
                     if name.startswith("test_") and getattr(test, "fact", "seen") in facts}
            chosen = [name for name, test in tests.items()
                      if (not hasattr(test, "is_for_older_releases") if folder.name == release.last().name else
                          hasattr(test, "is_in_each_turn") or release.has_turn(next(numbers)))]
            case = type(f"{group.__name__}_{folder.name}", (group, unittest.TestCase),
                        {"folder": folder, "__module__": group.__module__})
            suite.addTests(map(case, chosen))
    return suite
