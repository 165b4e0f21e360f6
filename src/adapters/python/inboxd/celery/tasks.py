# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Runs a message with Celery's own tracer, and derives the outcome from the task's state."""
from __future__ import annotations

import contextlib
import faulthandler
import os
import signal
import sys
import threading
from typing import Any, Callable, Iterator

import kombu.message
from celery import exceptions, signals, states
from celery.app import trace
from celery.worker.request import Request
from celery.worker.state import revoked
from kombu.serialization import prepare_accept_content

from .. import channel
from ..message import Message, Reject, Retry
from . import hooks, real, running
from .orms import Orm
from .results import Results, is_within
from .sending import REPLACED, Sending


@contextlib.contextmanager
def time_limits(hard: float | None, soft: float | None) -> Iterator[None]:
    """At the hard limit the program ends, with its stack on standard error."""
    def interrupt(*_: object) -> None:
        raise exceptions.SoftTimeLimitExceeded()

    def end() -> None:
        faulthandler.dump_traceback(2)
        os.write(2, f"the task has exceeded its time_limit of {hard} s\n".encode())
        os._exit(1)

    with contextlib.ExitStack() as undo:
        if hard:
            timer = threading.Timer(hard, end)
            timer.start()
            undo.callback(timer.cancel)
        if soft:
            undo.callback(signal.signal, signal.SIGALRM, signal.signal(signal.SIGALRM, interrupt))
            signal.setitimer(signal.ITIMER_REAL, soft)
            undo.callback(signal.setitimer, signal.ITIMER_REAL, 0)
        yield


class Tasks:
    def __init__(self, app: Any, worker: Any, consumer: dict[str, Any], orms: list[Orm],
                 commits_failures: bool) -> None:
        self.app, self.worker, self.orms, self.commits_failures = app, worker, orms, commits_failures
        self.accept = prepare_accept_content(app.conf.accept_content)
        self.sending = Sending(app, consumer)
        self.results = Results(app, consumer["queue"], consumer["trial"])
        if consumer.get("commit", "at_end") != "at_end":
            real.install()
        hooks.install()
        self.tracers: dict[str, Callable[..., Any]] = {}
        # The adapter records what the application writes and sends after the running task has failed.
        self.watching = contextlib.ExitStack()
        self.sent_before_failure = 0
        self.has_recorded_failure = False
        tasks = self

        class Info(trace.TraceInfo):  # type: ignore[misc]
            def handle_failure(self, *arguments: Any, **options: Any) -> Any:
                if not running.has_real_commits():
                    tasks.note_failure()
                return super().handle_failure(*arguments, **options)

        self.info = Info

    def run(self, message: Message) -> None:
        running.latest, running.is_committed = message, False
        running.replaced = list(message.headers.get(REPLACED) or [])
        self.has_recorded_failure = False
        self.results.begin()
        real.begin_task()
        try:
            request = self.read(message)
            if request.expires is not None and request.revoked():
                revoked.discard(request.id)
            else:
                signals.task_received.send(sender=self.worker, request=request)
                traced = self.execute(request)
                real.end_task()
                self.conclude(message, request.task, traced)
        except Exception as error:
            running.is_committed = True
            message.is_over = True  # After the failure, new messages go straight to the broker.
            if isinstance(error, Reject) and not message.is_batched and not channel.is_stopped():
                for store in self.results.after_rollback:
                    store()
            raise
        running.is_committed = True
        has_hooks = bool(message.hooks)
        message.hooks += self.results.after_commit
        if has_hooks:
            self.sending.hold_behind_hooks(message)

    def read(self, message: Message) -> Any:
        headers, properties = dict(message.headers), message.properties
        if "task" not in headers:
            raise Reject("the message has no header task: inboxd reads only Celery's task_protocol 2")
        if headers["task"] not in self.app.tasks:
            raise Reject(f"the application has no task {headers['task']}")
        if headers.get("compression") == "application/x-gzip" and not message.body.startswith(b"\x78"):
            del headers["compression"]  # inboxd has already decompressed the body.
        delivery = {"exchange": message.exchange, "routing_key": message.routing_key,
                    "redelivered": message.redelivered}
        try:
            sent = kombu.message.Message(
                message.body, content_type=properties.get("content_type"), headers=headers, properties=properties,
                content_encoding=properties.get("content_encoding"), delivery_info=delivery, accept=self.accept)
            if sent.errors:
                sent._reraise_error()
            request = Request(sent, hostname=self.worker.hostname, app=self.app, utc=self.app.uses_utc_timezone())
            request.request_dict.update(sent.payload[2] or {}, is_eager=False)
        except Exception as error:
            raise Reject(f"Celery cannot read the message: {type(error).__name__}: {error}") from error
        if request.request_dict.get("chord") and not message.has_real_commits and not is_within(request.task.backend):
            raise Reject(f"a chord is not kept with {type(request.task.backend).__name__}, which counts its parts "
                         "outside the transaction: make result_backend django-db, or db+ and DATABASE_URL, "
                         "or set commit: real")
        return request

    def execute(self, request: Any) -> Any:
        task = running.task = request.task
        if task.name not in self.tracers:
            self.tracers[task.name] = trace.build_tracer(
                task.name, task, self.app.loader, self.worker.hostname, Info=self.info, app=self.app)
        hard, soft = request.time_limits
        with self.watching, time_limits(hard or task.time_limit or self.app.conf.task_time_limit,
                                        soft or task.soft_time_limit or self.app.conf.task_soft_time_limit):
            return self.tracers[task.name](request.id, request.args, request.kwargs, request.request_dict)

    def note_failure(self) -> None:
        self.sent_before_failure = len(running.latest.outgoing) if running.latest is not None else 0
        for orm in self.orms:
            self.watching.enter_context(orm.telling(self.note_statement))

    def note_statement(self, statement: str) -> None:
        if not running.is_storing and statement.lstrip()[:6].upper() in ("INSERT", "UPDATE", "DELETE"):
            self.has_recorded_failure = True

    def conclude(self, message: Message, task: Any, traced: Any) -> None:
        """Raises Retry or Reject to roll back.  A Celery retry and a failure that the application handled commit."""
        if traced.info is None:
            return
        state, error = traced.info.state, traced.info.retval
        if state == states.REJECTED:
            reason = f"{task.name} has rejected the message: {error.reason}"
            raise Retry(reason) if error.requeue else Reject(reason)
        if state != states.FAILURE:
            return
        if signals.setup_logging.receivers or not self.app.conf.worker_hijack_root_logger:
            print(traced.retval.traceback, file=sys.stderr)  # The application may not log to standard error.
        if isinstance(error, tuple(task.throws)):
            return
        has_sent = any("answer" not in each["properties"] for each in message.outgoing[self.sent_before_failure:])
        if not (self.commits_failures or self.has_recorded_failure or has_sent):
            raise Reject(f"{task.name} has raised {type(error).__name__}: {error}")
        why = "of --commit-failures" if self.commits_failures else "the application has written or sent in answer"
        message.warning = f"{task.name} has raised {type(error).__name__}, and is not parked because {why}"
