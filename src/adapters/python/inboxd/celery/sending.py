# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Turns what a task sends to its broker into messages of the outbox."""
from __future__ import annotations

import functools
import time
import uuid
from typing import Any, Iterator

from celery import Task
from kombu import Connection, Producer, Queue

from ..message import Message, envelope
from . import deaths, queues, real, running

PROPERTIES = ("correlation_id", "reply_to", "expiration", "message_id", "type", "user_id", "app_id", "timestamp",
              "delivery_mode")
# A replacement task inherits the id of the replaced task, so OWN_ID becomes its key.  REPLACED lists such ids.
OWN_ID, REPLACED = "inboxd-id", "inboxd-replaced"
# A message that the adapter has put back into its queue has its original delivery_info in the header REQUEUED.
REQUEUED = "inboxd-requeued"
OF_INBOXD = ("inboxd-consumer", "inboxd-key", "inboxd-sent-as", "inboxd-resend", "inboxd-entity")
# Celery copies the headers of a message to its retry, but the headers in NOT_COPIED belong to one message only.
NOT_COPIED = frozenset([*OF_INBOXD, OWN_ID, REPLACED, REQUEUED])
SEND_HELD = "inboxd.send_held"
HELD_S = 60


def _address(connection: Any) -> tuple[object, ...]:
    return connection.hostname, connection.port or 5672, connection.virtual_host


def frozen_ids(part: object) -> Iterator[str]:
    """Yields the task ids in the signatures of a body, such as those of the rest of a chain."""
    if isinstance(part, dict):
        if "task" in part and isinstance(options := part.get("options"), dict) and "task_id" in options:
            yield str(options["task_id"])
        part = list(part.values())
    for each in part if isinstance(part, (list, tuple)) else ():
        yield from frozen_ids(each)


def _add_own_id(message: Message, headers: dict[str, Any], body: str | bytes) -> None:
    """Gives a new key to a task that reuses the id of a predecessor, unless it is a counted retry."""
    task_id, received = headers.get("id"), message.headers
    if task_id and task_id == received.get("id") and headers.get("retries") != int(received.get("retries") or 0) + 1:
        running.replaced.append(task_id)
    if running.replaced:
        headers[REPLACED] = sorted(set(running.replaced))
    if task_id in running.replaced:
        headers[OWN_ID] = real.new_id(task_id, headers.get("task"), repr(body))


def _send_copy(message: Message, delivery: Any, routing_key: str, headers: dict[str, Any], **changes: Any) -> None:
    """Sends the running message under a new key, with the answer."""
    headers = {**headers, OWN_ID: real.new_id(REQUEUED)}
    if delivery.body != message.body:
        headers.pop("compression", None)
    properties: dict[str, Any] = {**message.properties, "user_id": None, **changes}
    message.outgoing.append(envelope(routing_key, delivery.body, headers=headers, **properties))


class Sending:
    def __init__(self, app: Any, consumer: dict[str, Any]) -> None:
        self.app, self.queue = app, consumer["queue"]
        self.has_own_ids = f"header:{OWN_ID}" in str(consumer["key"])
        self.is_ordered: bool = consumer["ordered"]
        broker = app.connection_for_write()
        self.brokers = {_address(broker), *(_address(Connection(url)) for url in broker.alt)}
        # Events and remote control bypass the outbox, because their senders may wait for a reply.
        self.at_once = {app.conf.event_exchange, f"{app.conf.control_exchange}.pidbox"}
        self.declared = {(Queue, self.queue)}
        self.dead_letters = queues.declared(app, self.queue)[0].queue_arguments or {}
        publish, replace = Producer._publish, Task.replace

        def publish_or_keep(producer: Any, *arguments: Any, **options: Any) -> Any:
            return None if self.keep(producer, *arguments[:11]) else publish(producer, *arguments, **options)

        def note_and_replace(task: Any, signature: Any) -> Any:
            if not self.has_own_ids and "header:id" in str(consumer["key"]):
                raise RuntimeError("a replacement task would be dropped as a duplicate: give the consumer the key "
                                   f"['first:header:{OWN_ID}|header:id', header:retries]")
            running.replaced.append(task.request.id)
            return replace(task, signature)

        Producer._publish, Task.replace = publish_or_keep, note_and_replace

    def send_to_self(self, name: str, *arguments: object, task_id: str | None = None) -> None:
        """Sends one of the adapter's own tasks, which the application's signals and routers do not see."""
        headers = {"task": name, "id": task_id or str(uuid.uuid4()), "retries": 0}
        with self.app.producer_or_acquire() as producer:
            producer.publish((arguments, {}, {}), exchange="", routing_key=self.queue, headers=headers, delivery_mode=2,
                             serializer=self.app.conf.task_serializer, retry=True,
                             retry_policy=self.app.conf.task_publish_retry_policy)

    def requeue(self, message: Message, delivery: Any, delay: float | None = None) -> None:
        """Puts the running message back into its queue, which does not count as an attempt."""
        _send_copy(message, delivery, self.queue, {**delivery.headers, REQUEUED: delivery.delivery_info}, delay=delay)

    def dead_letter(self, message: Message, delivery: Any) -> bool:
        """Sends the running message where the broker would.  Returns False if no such exchange is known."""
        exchange = self.dead_letters.get("x-dead-letter-exchange")
        if exchange is None or not self.has_own_ids:
            return False
        headers, info = dict(delivery.headers), delivery.delivery_info
        deaths.add_rejection(headers, self.queue, info["exchange"], info["routing_key"])
        _send_copy(message, delivery, self.dead_letters.get("x-dead-letter-routing-key", info["routing_key"]), headers,
                   exchange=exchange, expiration=None)
        return True

    def postpone(self, message: Message, delivery: Any, delay: float) -> bool:
        """Requeues with a delay.  If the copy would lose its place or its replay, this waits and returns False."""
        if self.is_ordered or message.is_replay:
            time.sleep(delay)
            return False
        self.requeue(message, delivery, delay)
        return True

    def keep(self, producer: Any, body: str | bytes, priority: int | None, content_type: str, content_encoding: str,
             headers: dict[str, Any], properties: dict[str, Any], routing_key: str, mandatory: bool, immediate: bool,
             exchange: str, declare: list[Any]) -> bool:
        message = running.message()
        if message is None or exchange in self.at_once:
            return False
        if running.is_direct:
            _add_own_id(message, headers, body)
            return False
        if message.has_real_commits and running.is_storing and "task" not in headers:
            return False  # A result for rpc:// must not wait for the task's transaction.
        if _address(producer.connection) not in self.brokers:
            message.warning = "a task has sent a message to a broker other than broker_url, which a crash may repeat"
            return False
        for entity in declare:
            if (type(entity), entity.name) not in self.declared or not entity.can_cache_declaration:
                producer.maybe_declare(entity)
                self.declared.add((type(entity), entity.name))
        given = {name: properties[name] for name in PROPERTIES if name in properties}
        if isinstance(given.get("reply_to"), Queue):
            given["reply_to"] = given["reply_to"].name
        if running.is_storing and not exchange and not message.has_real_commits:
            given["answer"] = True  # The caller and its reply queue may be gone.
        elif not mandatory:
            given["mandatory"] = False
        headers = {name: value for name, value in headers.items() if name not in NOT_COPIED}
        _add_own_id(message, headers, body)
        spare: dict[str, Any] = {}  # inboxd takes these ids where the derived ones would drop a message.
        if message.has_real_commits and "message_id" not in given:
            given["message_id"] = real.new_id(exchange, routing_key, given.get("type"), headers.get("id"))
            spare["message_id"] = str(uuid.uuid4())
        if headers.get("id") in real.derived_task_ids:
            spare["headers"] = {OWN_ID: str(uuid.uuid4())}
        given.update(exchange=exchange or "", priority=priority, content_type=content_type,
                     content_encoding=content_encoding, headers=headers)
        outgoing = envelope(routing_key, body, **given)
        if not message.has_real_commits:
            message.send(outgoing)
        elif real.is_aftermath():
            message.outgoing.append(outgoing)
        else:
            message.send({**outgoing, "after_rollback": spare})
        return True

    def hold_behind_hooks(self, message: Message) -> None:
        """Holds the tasks that were sent after a deferred hook until that hook has run.

        One task carries them, sent twice under one id: after the hooks, and delayed with the commit in case of a crash.
        """
        later = message.outgoing[running.sent_before_hooks:]
        held = [each for each in later if "answer" not in each["properties"]]
        if held:
            message.outgoing[running.sent_before_hooks:] = [each for each in later if "answer" in each["properties"]]
            send = functools.partial(self.send_to_self, SEND_HELD, held, task_id=str(uuid.uuid4()))
            send()
            message.outgoing[-1]["properties"]["delay"] = f"{HELD_S} seconds"
            message.after_commit(send)
