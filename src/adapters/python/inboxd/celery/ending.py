# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Concludes a task whose process has died, by the hooks of Celery's Request."""
from __future__ import annotations

import functools
import traceback
from typing import Any, NamedTuple

from billiard.einfo import ExceptionInfo
from celery.exceptions import TimeLimitExceeded, WorkerLostError
from kombu.utils.imports import symbol_by_name

from ..message import Message, Reject, Retry
from . import running
from .delivery import Delivery
from .program import Program

ANNOUNCE = "inboxd.announce_end"
REASONS = {
    "time_limit": "has exceeded its time_limit of {} s",
    "handler_timeout": "was ended shortly before handler_timeout, after {} s",
    "revoked": "was revoked, and terminated by signal {}",
    "lost": "has lost its process: {}",
}


class End(NamedTuple):
    cause: str  # The cause is a key of REASONS, and the detail completes that reason.
    detail: Any


def exception_of(info: Any) -> Any:
    """Removes the wrapper that billiard 4 loses on the way to the parent process."""
    return info.exception.exc if type(info.exception).__name__ == "ExceptionWithTraceback" else info.exception


def conclude(program: Program, message: Message, end: End) -> None:
    """Raises Retry or Reject.  Under real commits, the parent process has already announced a revocation."""
    name = Delivery(message, program.accept).fields().get("task")
    reason = f"{name} {REASONS[end.cause].format(end.detail)}"
    is_repeatable = not message.has_real_commits or running.line.get("interrupted") == "retry"
    is_accident = end.cause in ("lost", "handler_timeout")
    if name not in program.app.tasks or (is_accident and is_repeatable and not message.is_last_attempt):
        raise Retry(reason)
    if not message.has_real_commits:
        # The hooks need a transaction of their own, because that of the task is rolled back.
        program.results.after_rollback.append(
            functools.partial(program.sending.send_to_self, ANNOUNCE, running.line, list(end)))
    elif end.cause != "revoked" and announce(program, message, end, may_requeue=not message.is_last_attempt):
        raise Retry(reason)
    raise Reject(reason)


def announce(program: Program, message: Message, end: End, may_requeue: bool) -> bool:
    """Lets Celery store the final state and call the errbacks.  Returns True if Celery requeues the task instead."""
    delivery = Delivery(message, program.accept)
    task = running.task = program.app.tasks[delivery.fields()["task"]]
    request = delivery.started_request(symbol_by_name(task.Request), app=program.app, hostname=program.worker.hostname,
                                       eventer=program.worker.consumer.event_dispatcher)
    if end.cause == "revoked":
        request._announce_revoked("terminated", True, end.detail, False)
        return False
    try:
        if end.cause == "lost":
            raise WorkerLostError(f"Worker exited prematurely: {end.detail}.")
        raise TimeLimitExceeded(end.detail)
    except (WorkerLostError, TimeLimitExceeded):
        info = ExceptionInfo()
    acks_late, task.acks_late = task.acks_late, task.acks_late and may_requeue
    try:
        request.on_failure(info)
        if end.cause != "lost":
            request.on_timeout(soft=False, timeout=end.detail)
    except Exception:  # An errback that fails must not make the task run again.
        traceback.print_exc()
    finally:
        task.acks_late = acks_late
    return delivery.is_requeued
