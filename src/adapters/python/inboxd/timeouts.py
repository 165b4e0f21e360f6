# SPDX-License-Identifier: MIT
"""Sets and cancels timeouts through the application's connection: see docs/scheduling.md."""
from __future__ import annotations

import contextlib
import inspect
import json
import os
from datetime import timedelta
from typing import Any

from .message import Reject, envelope


class Timeouts:
    """Each call is a statement in the current transaction of `connection`, which is not asynchronous.

    It is a connection of psycopg, Django or SQLAlchemy, or a Session of SQLAlchemy.
    `schema` is written as in SQL.  It defaults to the consumer's schema, and outside inboxd to `messaging`.
    """

    def __init__(self, connection: Any, *, schema: str | None = None) -> None:
        if inspect.iscoroutinefunction(getattr(connection, "execute", None)):
            raise TypeError("Timeouts needs a synchronous connection; in async code, await the SQL functions "
                            "set_timeout and cancel_timeout")
        consumer = json.loads(os.environ.get("INBOXD_CONSUMER", "{}"))
        self._connection = connection
        self._schema: str = schema or consumer.get("schema") or "messaging"
        self._has_outbox: bool = consumer.get("outbox", True)

    def set(self, name: str, routing_key: str, body: object, *, delay: float | timedelta, exchange: str = "",
            broker: str | None = None, order_key: str | None = None, **properties: Any) -> bool:
        """Publishes a message after `delay` seconds.  Returns whether it has replaced a waiting timeout.

        The body and the properties are those of Message.publish, except `message_id`.
        """
        if not self._has_outbox:
            raise Reject("set outbox: true for the consumer, so that its handler can set a timeout")
        seconds = delay.total_seconds() if isinstance(delay, timedelta) else delay
        if not isinstance(seconds, (int, float)):
            raise TypeError(f"delay must be a number of seconds or a timedelta, not {type(delay).__name__}")
        outgoing = envelope(routing_key, body, **properties)
        return self._call("set_timeout(%s, %s, %s, %s, pg_catalog.decode(%s, 'base64'), %s, %s, %s)",
                          name, f"{seconds:.3f} seconds", exchange, routing_key, outgoing["body_base64"],
                          json.dumps(outgoing["properties"]), broker, order_key)

    def cancel(self, name: str) -> bool:
        """Returns whether the timeout was waiting.  If so, and if the transaction commits, it is never published."""
        return self._call("cancel_timeout(%s)", name)

    def _call(self, function: str, *values: str | None) -> bool:
        # The answer is a row or none, because the form of a row depends on the connection's settings.
        sql = f"SELECT 1 AS was_waiting WHERE {self._schema}.{function}"
        connection = self._connection.connection() if hasattr(self._connection, "get_bind") else self._connection
        if hasattr(connection, "exec_driver_sql"):
            result = connection.exec_driver_sql(sql, values)
            # Outside a transaction, SQLAlchemy 1.4 would roll a SELECT back.
            if not connection.in_transaction():
                connection.connection.commit()
            return result.first() is not None
        with contextlib.closing(connection.cursor()) as cursor:
            cursor.execute(sql, values)
            return cursor.fetchone() is not None
