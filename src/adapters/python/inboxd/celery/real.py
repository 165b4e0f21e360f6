# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Adapts what a task sends under `commit: real`: it derives task ids, and protects Celery's own messages."""
from __future__ import annotations

import collections
import contextlib
import contextvars
import functools
import itertools
import threading
import uuid
from typing import Any, Callable, Iterator

from celery import Celery, Task
from celery.app.trace import TraceInfo
from celery.backends.base import Backend
from kombu.utils import json

from .. import channel
from ..message import Message
from . import running

# These options tell apart tasks with the same arguments.  The headers of tracers differ in each attempt.
TELLING = ("queue", "exchange", "routing_key", "countdown", "eta")
TRACING = ("sentry-", "baggage", "traceparent", "tracestate", "x-datadog-", "newrelic", "elastic", "headers")

_has_returned = False
_is_own = contextvars.ContextVar("is_own", default=False)
_ordinals: dict[uuid.UUID, Iterator[int]] = collections.defaultdict(itertools.count)
derived_task_ids: set[str] = set()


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


def is_aftermath() -> bool:
    """Returns whether a message is a retry or a replacement, or follows the return or failure of the task.

    Such a message is sent with the answer, because it must not run before the task has ended.
    """
    return _is_own.get() or (_has_returned and threading.current_thread() is threading.main_thread())


def has_other_threads() -> bool:
    """Returns whether the open transaction may belong to another thread."""
    return any(not each.daemon and each is not threading.current_thread() for each in threading.enumerate())


def publish_alone(message: Message, outgoing: list[dict[str, Any]]) -> bool:
    """Publishes outside any transaction.  Returns False if another thread has answered the message meanwhile."""
    with channel.writing:
        if message.is_over:
            return False
        channel.send({"inboxd": "publish", "publish": outgoing, "alone": True})
        return True


def begin_task(has_returned: bool) -> None:
    global _has_returned
    _has_returned = has_returned
    _ordinals.clear()
    derived_task_ids.clear()


def _noting_return(call: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(call)
    def note_and_call(*arguments: Any, **options: Any) -> Any:
        global _has_returned
        if running.task is not None and running.task.request_stack.top is not None:
            request = running.task.request
            _has_returned |= not request.is_eager and any(each is request for each in arguments)
        return call(*arguments, **options)

    return note_and_call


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
            headers = {key: value for key, value in (options.get("headers") or {}).items()
                       if not key.startswith(TRACING)}
            options["task_id"] = new_id(name, args, kwargs, headers, *(str(options.get(each)) for each in TELLING))
            derived_task_ids.add(options["task_id"])
        # Celery passes parent_id when it sends a link, an errback or the next task of a chain.
        call = _as_own(send_task) if options.get("parent_id") else send_task
        return call(app, name, args, kwargs, *more, **options)

    Celery.send_task, Task.retry, Task.replace = send_with_id, _as_own(Task.retry), _as_own(Task.replace)
    Backend.mark_as_done = _noting_return(Backend.mark_as_done)
    TraceInfo.handle_error_state = _noting_return(TraceInfo.handle_error_state)
