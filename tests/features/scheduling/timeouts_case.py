# SPDX-License-Identifier: MIT
"""Provides what the tests of timeouts share."""
import unittest
from typing import Any

from psycopg2.extensions import connection as Connection

from harness import Site, query

OUTBOX = {"database": {"outbox": True}}


def set_timeout(session: Connection, name: str, body: str, delay: str = "1 hour") -> bool:
    return query(session, "SELECT messaging.set_timeout(%s, %s, '', 'late', %s)", name, delay, body)[0][0]


def cancel(session: Connection, name: str) -> bool:
    return query(session, "SELECT messaging.cancel_timeout(%s)", name)[0][0]


class TimeoutsCase(unittest.TestCase):
    """Timeouts go to the queue `late`."""

    def setUp(self) -> None:
        self.site = self.enterContext(Site("timeouts"))
        self.db = self.site.connection
        self.site.declare("late", "in")

    def install(self, **consumers: dict[str, Any]) -> None:
        self.site.configure(OUTBOX | {"consumers": consumers or None})
        self.site.ctl("migrate")

    def begin(self, level: str = "READ COMMITTED") -> Connection:
        """Returns a new session whose transaction has its snapshot."""
        session = self.site.connect()
        query(session, f"BEGIN ISOLATION LEVEL {level}; SELECT")
        return session

    def waiting(self) -> list[str]:
        return sorted(bytes(body).decode() for body, in self.site.sql("SELECT body FROM messaging.outbox_delayed"))

    def drain(self, left: int = 0) -> None:
        """Waits until only so many messages are unpublished."""
        rows = "(SELECT FROM messaging.outbox_delayed UNION ALL SELECT FROM messaging.outbox) x"
        self.site.wait_for(lambda: self.site.count(rows) == left, "the publisher")

    def published(self, left: int = 0) -> list[str]:
        self.drain(left)
        return [body.decode() for _, _, body in self.site.take("late")]
