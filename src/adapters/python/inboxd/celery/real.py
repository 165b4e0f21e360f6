# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Adapts what a task sends under `commit: real`: it derives task ids, and protects Celery's own messages."""
from __future__ import annotations

import collections
import contextlib
import contextvars
import functools
import itertools
import uuid
from typing import Any, Callable, Iterator

from celery import Celery, Task
from kombu.utils import json

from . import running

_is_own = contextvars.ContextVar("is_own", default=False)
_own_messages: list[Callable[[], None]] = []
_ordinals: dict[uuid.UUID, Iterator[int]] = collections.defaultdict(itertools.count)


def new_id(*content: object) -> str:
    """Returns an id that each attempt gives to this content, or a random id without a key or a JSON form.

    The position alone would not do: an attempt that skips committed work would give a used id to another task.
    """
    message = running.message()
    if message is not None and (message.has_real_commits or running.is_direct) and message.idempotency_key:
        with contextlib.suppress(TypeError, ValueError):
            kind = uuid.uuid5(uuid.NAMESPACE_OID, json.dumps([message.idempotency_key, content]))
            return str(uuid.uuid5(kind, str(next(_ordinals[kind]))))
    return str(uuid.uuid4())


def send(publish: Callable[[], None]) -> None:
    """Publishes at once, except that a retry, a replacement or a callback waits for the end of the task.

    Those would be lost with the task's open transaction, which `raise self.retry()` rolls back.
    """
    if _is_own.get() and running.has_real_commits():
        _own_messages.append(publish)
    else:
        publish()


def begin_task() -> None:
    _own_messages.clear()
    _ordinals.clear()


def end_task() -> None:
    for publish in _own_messages:
        publish()


def _as_own(call: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(call)
    def call_as_own(*arguments: Any, **options: Any) -> Any:
        token = _is_own.set(True)
        try:
            return call(*arguments, **options)
        finally:
            _is_own.reset(token)

    return call_as_own


def install() -> None:
    send_task = Celery.send_task

    @functools.wraps(send_task)
    def send_with_id(app: Any, name: str, args: Any = None, kwargs: Any = None, *more: Any, **options: Any) -> Any:
        if not more and not options.get("task_id") and running.has_real_commits():
            options["task_id"] = new_id(name, args, kwargs, str(options.get("queue")), options.get("routing_key"))
        # Celery passes parent_id when it sends a link, an errback or the next task of a chain.
        call = _as_own(send_task) if options.get("parent_id") else send_task
        return call(app, name, args, kwargs, *more, **options)

    Celery.send_task, Task.retry, Task.replace = send_with_id, _as_own(Task.retry), _as_own(Task.replace)
