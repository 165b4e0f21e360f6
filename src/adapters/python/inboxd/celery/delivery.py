# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Presents a message of inboxd as a delivery of kombu."""
from __future__ import annotations

from typing import Any

import kombu.message
from celery.worker import strategy

from ..message import Message
from . import deaths
from .sending import OF_INBOXD, REQUEUED


class Delivery(kombu.message.Message):  # type: ignore[misc]
    """Records whether Celery has acknowledged, requeued or rejected the message."""

    def __init__(self, message: Message, accept: set[str]) -> None:
        headers, properties = dict(message.headers), message.properties
        if headers.get("compression") == "application/x-gzip" and not message.body.startswith(b"\x78"):
            del headers["compression"]  # inboxd has already decompressed the body.
        for name in OF_INBOXD:
            headers.pop(name, None)
        deaths.restore(headers)
        info = headers.pop(REQUEUED, None) or {
            "exchange": message.exchange, "routing_key": message.routing_key,
            "redelivered": message.redelivered or message.attempt > 1}
        super().__init__(
            message.body, content_type=properties.get("content_type"), headers=headers, delivery_info=info,
            properties={**properties, "application_headers": headers},
            content_encoding=properties.get("content_encoding"), accept=accept)
        self.is_withheld = message.is_withheld
        self.is_acknowledged = self.is_requeued = self.is_dead = False

    def ack(self, multiple: bool = False) -> None:
        self.is_acknowledged = True

    def reject(self, requeue: bool = False) -> None:
        self.is_requeued, self.is_dead = requeue, not requeue

    def fields(self) -> dict[str, Any]:
        """Returns the task's name, id and options, which protocol 1 has in the body."""
        fields = self.headers if "task" in self.headers else self.payload
        return fields if isinstance(fields, dict) else {}

    def started_request(self, kind: Any, **options: Any) -> Any:
        """Returns the Request of a task that another process has started."""
        if "args" in self.payload:
            options.update(zip(("body", "headers", "decoded", "utc"), strategy.hybrid_to_proto2(self, self.payload)))
        request = kind(self, on_ack=self.ack_log_error, on_reject=self.reject_log_error, **options)
        request.acknowledged = not request.task.acks_late
        return request
