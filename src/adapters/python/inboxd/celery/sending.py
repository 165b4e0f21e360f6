# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Turns what a task sends to its broker into messages of the outbox, and keeps its result until the commit."""
from __future__ import annotations

import functools
from typing import Any, Callable

from celery import states
from celery.backends.base import BaseKeyValueStoreBackend, DisabledBackend
from celery.backends.rpc import RPCBackend
from kombu import Producer, Queue

from . import running

PROPERTIES = ("correlation_id", "reply_to", "expiration", "message_id", "type", "user_id", "app_id", "timestamp",
              "delivery_mode")


def _address(connection: Any) -> tuple[object, ...]:
    return connection.hostname, connection.port or 5672, connection.virtual_host


class Sending:
    def __init__(self, app: Any, queue: str) -> None:
        self.broker = _address(app.connection_for_write())
        # Events and remote control are no work, and their senders may wait for an answer.
        self.at_once = {app.conf.event_exchange, f"{app.conf.control_exchange}.pidbox"}
        self.declared = {(Queue, queue)}
        self.is_answering = False
        self.results: list[Callable[[], object]] = []
        publish = Producer._publish

        def publish_or_keep(producer: Any, *arguments: Any, **options: Any) -> Any:
            return None if self.keep(producer, *arguments[:11]) else publish(producer, *arguments, **options)

        Producer._publish = publish_or_keep
        for backend in {id(task.backend): task.backend for task in app.tasks.values()}.values():
            if isinstance(backend, RPCBackend):
                backend.store_result = functools.partial(self.answer, backend.store_result)
            elif not is_in_transaction(backend):
                backend.store_result = functools.partial(self.store_later, backend, backend.store_result)

    def keep(self, producer: Any, body: str | bytes, priority: int | None, content_type: str, content_encoding: str,
             headers: dict[str, Any], properties: dict[str, Any], routing_key: str, mandatory: bool, immediate: bool,
             exchange: str, declare: list[Any]) -> bool:
        message = running.message()
        if message is None or exchange in self.at_once or _address(producer.connection) != self.broker:
            return False
        for entity in declare:
            if (type(entity), entity.name) not in self.declared:
                producer.maybe_declare(entity)
                self.declared.add((type(entity), entity.name))
        given = {name: properties[name] for name in PROPERTIES if name in properties}
        if isinstance(given.get("reply_to"), Queue):
            given["reply_to"] = given["reply_to"].name
        if self.is_answering and not exchange:
            given["answer"] = True
        # A retry copies the headers of its message, but the outbox names the cause itself.
        headers = {name: value for name, value in headers.items() if name not in ("inboxd-consumer", "inboxd-key")}
        message.publish(routing_key, body, exchange=exchange or "", priority=priority, content_type=content_type,
                        content_encoding=content_encoding, headers=headers, **given)
        return True

    def answer(self, store: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
        """The caller may be gone, and its queue with it."""
        self.is_answering = True
        try:
            return store(*arguments, **options)
        finally:
            self.is_answering = False

    def store_later(self, backend: Any, store: Callable[..., Any], task_id: str, result: Any, state: str,
                    *arguments: Any, **options: Any) -> Any:
        """Whoever sees a result must also see the rows.  Progress is stored at once."""
        if running.uncommitted() is None or state not in states.READY_STATES | {states.RETRY}:
            return store(task_id, result, state, *arguments, **options)
        if isinstance(backend, BaseKeyValueStoreBackend):
            backend.encode(backend.encode_result(result, state))  # one that cannot be stored fails its task
        self.results.append(functools.partial(store, task_id, result, state, *arguments, **options))
        return result


def is_in_transaction(backend: Any) -> bool:
    return isinstance(backend, (DisabledBackend, RPCBackend)) or any(
        kind.__module__ == "django_celery_results.backends.database" for kind in type(backend).__mro__)


def counts_chords_outside(backend: Any) -> bool:
    return isinstance(backend, BaseKeyValueStoreBackend) and (
        backend.implements_incr or type(backend).on_chord_part_return is not
        BaseKeyValueStoreBackend.on_chord_part_return)
