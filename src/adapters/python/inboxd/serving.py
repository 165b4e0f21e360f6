# SPDX-License-Identifier: MIT
"""Runs a callback for one message after the other, and sends each outcome to inboxd."""
from __future__ import annotations

import inspect
import json
import sys
import traceback
from concurrent.futures import Future
from types import AsyncGeneratorType, GeneratorType
from typing import Any, Callable

from . import channel
from .message import Message, Reject, Retry, Wait


def serve(callback: Callable[[Message], object], *, connection: Any = None) -> None:
    """Calls the callback for each message until inboxd stops.  Any exception but Reject and Wait leads to a retry.

    With a `connection` of psycopg or another driver of the DB-API, the program ends at once unless it connects through
    inboxd.  The connection is committed after the callback, or rolled back after an exception.  With the option
    `result`, what the callback returns is stored.  Under `commit: real`, only Retry repeats a message that has
    committed something.
    """
    consumer = channel.consumer()
    if inspect.iscoroutinefunction(callback):
        sys.exit("the callback of inboxd.serve must not be async: give it one that calls run_until_complete")
    if connection is not None and not _leads_through(connection):
        sys.exit("the connection does not go through inboxd: connect with an empty string, or to DATABASE_URL")
    channel.send({"inboxd": "ready"})
    while (line := channel.receive()) is not None:
        handle(Message(line), callback, connection, consumer["result"])


def handle(message: Message, callback: Callable[[Message], object], connection: Any = None,
           has_result: bool = False) -> None:
    """Runs the callback and the after-commit hooks of one message, and answers inboxd."""
    answer = _attempt(callback, message, connection, has_result)
    if answer["outcome"] == "done" and message.hooks:
        channel.send({**answer, "after_commit": True})
        if channel.receive() is None:
            return
        message.warning = None
        answer = _attempt(_run_hooks, message, connection, False)
    message.is_over = True
    channel.send(answer)


def _leads_through(connection: Any) -> bool:
    cursor = connection.cursor()
    cursor.execute(channel.probe_query())
    row = cursor.fetchone()
    connection.commit()
    return list(row.values() if isinstance(row, dict) else row) == [1]


def _finished(value: object) -> object:
    if isinstance(value, Future):
        return _finished(value.result())
    if isinstance(value, (list, tuple)):
        return [_finished(each) for each in value]
    if inspect.isawaitable(value) or isinstance(value, (GeneratorType, AsyncGeneratorType, map, filter)):
        raise Reject(f"the callback has returned a {type(value).__name__}, whose work has not run: finish it in the "
                     "callback, as by run_until_complete")
    return value


def _attempt(work: Callable[[Message], object], message: Message, connection: Any, has_result: bool) -> dict[str, Any]:
    message.outgoing = []
    try:
        value = _finished(work(message))
        answer: dict[str, Any] = {"outcome": "done", "publish": message.outgoing}
        if has_result and value is not None:
            answer["result"] = json.loads(json.dumps(value, allow_nan=False))
        if message.warning is not None:
            answer["warning"] = message.warning
        if connection is not None:
            connection.commit()
        return answer
    except Exception as error:
        answer = _failure(error, message)
    if connection is not None:
        connection.rollback()
    return answer


def _failure(error: Exception, message: Message) -> dict[str, Any]:
    if isinstance(error, Wait):
        return {"outcome": "wait", "name": str(error)}
    is_said = isinstance(error, (Reject, Retry))
    if not is_said or error.__cause__ is not None:
        traceback.print_exception(type(error), error, error.__traceback__)
    reason = str(error) if is_said else f"{type(error).__name__}: {error}"
    answer: dict[str, Any] = {
        "outcome": "reject" if isinstance(error, Reject) else "retry",
        "reason": reason.encode(errors="replace").decode().strip()[:2000]}
    if message.has_real_commits and not is_said:
        answer["unexpected"] = True
    if is_said and not message.counts_for_breaker:
        answer["breaker"] = False
    if isinstance(error, Retry) and error.delay is not None:
        answer["delay_ms"] = max(1, round(error.delay * 1000))
    return answer


def _run_hooks(message: Message) -> None:
    """Runs all after-commit hooks, even if some of them fail."""
    while message.hooks:
        try:
            _finished(message.hooks.pop(0)())
        except Exception as error:
            traceback.print_exc()
            message.warning = f"an after-commit hook has raised {type(error).__name__}: see the log"
