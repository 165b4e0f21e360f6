# SPDX-License-Identifier: MIT
"""Sets and cancels timeouts through the application's connection: see docs/timeouts.md."""
from __future__ import annotations

import contextlib
import json
import os
from typing import Any

from .message import Reject, envelope


class Timeouts:
    """Each call is a statement in the current transaction of `connection`, which is one of psycopg or Django.

    `schema` is written as in SQL.  It defaults to the consumer's schema, and outside inboxd to `messaging`.
    """

    def __init__(self, connection: Any, *, schema: str | None = None) -> None:
        consumer = json.loads(os.environ.get("INBOXD_CONSUMER", "{}"))
        self._connection = connection
        self._schema: str = schema or consumer.get("schema") or "messaging"
        self._has_outbox: bool = consumer.get("outbox", True)

    def set(self, name: str, routing_key: str, body: object, *, delay: float, exchange: str = "",
            broker: str | None = None, order_key: str | None = None, **properties: Any) -> bool:
        """Publishes a message after `delay` seconds.  Returns whether it has replaced a waiting timeout.

        The body and the properties are those of Message.publish, except `message_id`.
        """
        if not self._has_outbox:
            raise Reject("set outbox: true for the consumer, so that its handler can set a timeout")
        outgoing = envelope(routing_key, body, **properties)
        return self._call("set_timeout(%s, %s, %s, %s, pg_catalog.decode(%s, 'base64'), %s, %s, %s)",
                          name, f"{delay:.3f} seconds", exchange, routing_key, outgoing["body_base64"],
                          json.dumps(outgoing["properties"]), broker, order_key)

    def cancel(self, name: str) -> bool:
        """Returns whether the timeout was waiting.  If so, and if the transaction commits, it is never published."""
        return self._call("cancel_timeout(%s)", name)

    def _call(self, function: str, *values: str | None) -> bool:
        # The answer is a row or none, because the form of a row depends on the connection's settings.
        with contextlib.closing(self._connection.cursor()) as cursor:
            cursor.execute(f"SELECT 1 AS was_waiting WHERE {self._schema}.{function}", values)
            return cursor.fetchone() is not None
