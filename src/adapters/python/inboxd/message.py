# SPDX-License-Identifier: MIT
"""Defines a message, and the exceptions Retry, Wait and Reject."""
from __future__ import annotations

import base64
import json
import os
from typing import Any, Callable

from . import channel
from .headers import read_table, write


class Retry(Exception):
    """Rolls back.  The message runs again, after `delay` seconds or else after the consumer's retry.delays."""

    def __init__(self, reason: str = "", delay: float | None = None) -> None:
        super().__init__(reason)
        self.delay = delay


class Wait(Exception):
    """Rolls back.  The message runs again when its entity has a success, or when wake() is called with `name`."""

    def __init__(self, name: str = "") -> None:
        super().__init__(name)


class Reject(Exception):
    """Rolls back.  The message is parked as failed."""


def envelope(routing_key: str, body: object, *, exchange: str = "", delay: float | None = None,
             order_key: str | None = None, **properties: Any) -> dict[str, Any]:
    """Returns an outgoing message in the form of the protocol."""
    if not isinstance(body, (str, bytes, bytearray, memoryview)):
        body = json.dumps(body, allow_nan=False)
        properties.setdefault("content_type", "application/json")
    if delay is not None:
        properties["delay"] = f"{delay:.3f} seconds"
    return {"exchange": exchange, "routing_key": routing_key, "order_key": order_key,
            "body_base64": base64.b64encode(body.encode() if isinstance(body, str) else body).decode(),
            "properties": {name: write(value) for name, value in properties.items() if value is not None}}


class Message:
    """`properties` has AMQP's properties by their names.  `attempt` is 1 the first time."""

    def __init__(self, line: dict[str, Any]) -> None:
        sent = line["message"]
        self.key: str | None = line.get("key")
        self.idempotency_key: str | None = line.get("idempotency_key")
        self.attempt: int = line["attempt"]
        # If true, other messages share the transaction, and this message runs again alone after a failure.
        self.is_batched: bool = line.get("batched", False)
        self.has_real_commits: bool = line.get("commit") == "real"
        self.is_last_attempt: bool = line.get("last_attempt", False)
        self.is_replay: bool = line.get("replay", False)
        self.is_withheld: bool = line.get("withheld", False)  # The replay drops what the handler publishes.
        self.traceparent: str | None = line.get("traceparent")
        self.exchange: str = sent["exchange"]
        self.routing_key: str = sent["routing_key"]
        self.redelivered: bool = sent["redelivered"]
        self.properties: dict[str, Any] = sent["properties"]
        self.headers: dict[str, Any] = read_table(sent.get("headers", {}))
        self.body: bytes = sent["body"].encode() if "body" in sent else base64.b64decode(sent.get("body_base64", ""))
        # The message collects the handler's requests until the answer is sent to inboxd.
        self.outgoing: list[dict[str, Any]] = []
        self.hooks: list[Callable[[], object]] = []
        self.warning: str | None = None
        self.counts_for_breaker = True  # If false, the circuit breaker ignores Retry and Reject.
        self.is_over = False
        self._pid = os.getpid()

    def is_running(self) -> bool:
        return not self.is_over and self._pid == os.getpid()

    def text(self) -> str:
        try:
            return self.body.decode()
        except UnicodeDecodeError as error:
            raise Reject("the body is not UTF-8") from error

    def json(self, **options: Any) -> Any:
        """The options are those of json.loads, such as parse_float=Decimal."""
        try:
            return json.loads(self.text(), **options)
        except ValueError as error:
            raise Reject(f"the body is not JSON: {error}") from error

    def publish(self, routing_key: str, body: object, *, exchange: str = "", delay: float | None = None,
                order_key: str | None = None, **properties: Any) -> None:
        """Publishes after the commit.  A body that is neither str nor bytes is sent as JSON.

        With the default exchange the routing key is the name of a queue.  `delay` is in seconds.  The properties
        are AMQP's, with `headers` among them.  With `mandatory=False` the message needs no subscriber.
        Under `commit: real` the message joins the open transaction if that has written, and otherwise is sent at once.
        """
        self.send(envelope(routing_key, body, exchange=exchange, delay=delay, order_key=order_key, **properties))

    def send(self, outgoing: dict[str, Any]) -> None:
        """Publishes a message that has the form of the protocol."""
        self._must_run("publish")
        if not self.has_real_commits:
            self.outgoing.append(outgoing)
            return
        with channel.writing:
            self._must_run("publish")  # Another thread may have answered the message meanwhile.
            channel.send({"inboxd": "publish", "publish": [outgoing]})

    def after_commit(self, hook: Callable[[], object]) -> None:
        """Runs the hook after the real commit, at most once, in a transaction of its own."""
        self._must_run("after_commit")
        self.hooks.append(hook)

    def _must_run(self, call: str) -> None:
        if not self.is_running():
            raise RuntimeError(f"{call} was called after the end of its message, or in another process")
