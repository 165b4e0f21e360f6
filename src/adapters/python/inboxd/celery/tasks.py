# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Passes a message to Celery's own consumer, and derives the outcome from what happens to its task."""
from __future__ import annotations

import contextlib
import os
import signal
import sys
import time
from types import SimpleNamespace
from typing import Any, Callable

from celery import exceptions, signals
from celery.app import trace
from celery.utils.time import maybe_iso8601, maybe_make_aware, rate
from celery.worker import state

from .. import channel
from ..message import Message, Reject, Retry
from . import ending, hooks, real, running
from .delivery import Delivery
from .orms import Orm
from .program import Program
from .results import COUNT_PART, STORE_FAILURE
from .sending import REPLACED, REQUEUED, SEND_HELD, frozen_ids


class Tasks:
    def __init__(self, program: Program, orms: list[Orm], events: Any) -> None:
        self.program, self.orms = program, orms
        self.app, self.worker, self.results = program.app, program.worker, program.results
        commit = "at_end" if program.consumer["trial"] else program.consumer["commit"]
        if commit != "at_end":
            real.install()
        if commit != "real":
            hooks.install()
        self.count = 0
        self.delivery: Delivery
        self.error: BaseException | None = None
        self.traceback = ""
        # The adapter records what the application writes and sends after the running task has failed.
        self.watching = contextlib.ExitStack()
        self.sent_before_failure = 0
        self.has_recorded_failure = False
        self.watch_failures()
        self.receive = self.adapt_consumer(self.worker.consumer, events)

    def adapt_consumer(self, consumer: Any, events: Any) -> Any:
        """Makes this process's copy of Celery's consumer run each task at once, and returns its message handler."""
        self.inherited = dict(vars(consumer))  # A finalizer must not close the parent's connections.
        consumer.hostname, consumer.event_dispatcher = self.worker.hostname, events
        consumer.disable_rate_limits, consumer.restart_count = True, 0
        consumer.timer = SimpleNamespace(call_at=lambda eta, call, arguments, **_: call(*arguments))
        consumer.qos = SimpleNamespace(increment_eventually=lambda: None, decrement_eventually=lambda: None)
        consumer.pool.apply_async = self.execute
        self.update_strategies()
        return consumer.create_task_handler(promise=lambda call_soon, arguments, **_: arguments[0])

    def update_strategies(self) -> None:
        """Keeps the tracers, which libraries may have wrapped.  Celery builds them only once in a pool's process."""
        tracers = [(task, task.__trace__) for task in self.app.tasks.values() if task.__trace__]
        self.worker.consumer.update_strategies()
        for task, tracer in tracers:
            task.__trace__ = tracer

    def watch_failures(self) -> None:
        handle_failure = trace.TraceInfo.handle_failure

        def note_and_handle(info: Any, task: Any, request: Any, *arguments: Any, **options: Any) -> Any:
            if not request.is_eager:
                self.error = info.retval
                if (message := running.uncommitted()) is not None:
                    self.sent_before_failure = len(message.outgoing)
                    self.watch(self.note_statement)
            return handle_failure(info, task, request, *arguments, **options)

        trace.TraceInfo.handle_failure = note_and_handle

    def watch(self, tell: Callable[[str], None]) -> None:
        for orm in self.orms:
            self.watching.enter_context(orm.telling(tell))

    def note_statement(self, statement: str) -> None:
        if not running.is_storing and statement.lstrip()[:6].upper() in ("INSERT", "UPDATE", "DELETE"):
            self.has_recorded_failure = True

    def run(self, message: Message, end: ending.End | None = None) -> None:
        """Runs the message.  With `end` it only concludes the message, whose task process has died."""
        running.latest, running.task, running.is_committed = message, None, False
        running.replaced = list(message.headers.get(REPLACED) or [])
        self.error, self.has_recorded_failure = None, False
        message.counts_for_breaker = False
        self.results.begin()
        real.begin_task(has_returned=end is not None)
        try:
            with self.watching:
                if self.results.has_table and not message.has_real_commits:
                    self.watch(self.results.write_before)
                if end is None:
                    self.dispatch(message, Delivery(message, self.program.accept))
                else:
                    ending.conclude(self.program, message, end)
            self.results.write()
        except Exception as error:
            self.program.board.end()
            running.is_committed = True
            if message.has_real_commits and message.outgoing and not channel.is_stopped():
                real.publish_alone(message, message.outgoing)  # The answer of a failure cannot carry errbacks.
            message.is_over = True  # After the failure, new messages go straight to the broker.
            if isinstance(error, Reject) and not message.is_batched and not channel.is_stopped():
                for store in self.results.after_rollback:
                    store()
            raise
        self.program.board.end()
        running.is_committed = True
        has_hooks = bool(message.hooks)
        message.hooks += self.results.after_commit
        if has_hooks:
            self.program.sending.hold_behind_hooks(message)

    def dispatch(self, message: Message, delivery: Delivery) -> None:
        try:
            if delivery.errors:
                delivery._reraise_error()
            payload, fields = delivery.payload, delivery.fields()
        except Exception as error:
            with contextlib.suppress(Exception):
                self.receive(delivery)
            raise Reject(f"Celery cannot read the message: {type(error).__name__}: {error}") from error
        name = str(fields.get("task"))
        if name in self.app.tasks:
            self.run_task(message, delivery, self.app.tasks[name])
        elif name == SEND_HELD:
            message.outgoing += payload[0][0]
        elif name == STORE_FAILURE:
            self.results.store_failure(*payload[0])
        elif name in (COUNT_PART, ending.ANNOUNCE):
            self.results.after_commit.append(lambda: None)  # With a hook, inboxd expects no statement.
            if name == COUNT_PART:
                self.results.count_part(*payload[0])
            else:
                ending.announce(self.program, Message(payload[0][0]), ending.End(*payload[0][1]), may_requeue=False)
        else:
            self.receive(delivery)
            raise Reject(f"the application has no task {name}" if "task" in fields else "the message is not a task")

    def run_task(self, message: Message, delivery: Delivery, task: Any) -> None:
        running.task, task_id, count = task, str(delivery.fields().get("id")), self.count
        if self.program.store.has("revoked", task_id):
            state.revoked.add(task_id)
        elif self.postpone(message, delivery, task):
            return
        if message.is_replay:  # The first run has used these ids.
            running.replaced += [task_id, *frozen_ids(delivery.payload)]
        self.delivery = delivery
        try:
            self.receive(delivery)
        except (KeyError, TypeError, ValueError) as error:
            if self.count != count:
                raise
            raise Reject(f"Celery cannot read the message: {type(error).__name__}: {error}") from error
        if task_id in state.revoked:
            state.revoked.discard(task_id)
        elif self.count == count and not delivery.is_acknowledged:
            raise Reject(f"Celery has not started {task.name}: the message is invalid, or a custom Strategy holds it")
        if self.error is not None:
            self.conclude(message, delivery, task, self.error)

    def postpone(self, message: Message, delivery: Delivery, task: Any) -> bool:
        """Requeues a task that must wait for its rate limit, or for an eta that inboxd does not see."""
        program = self.program
        if program.is_rehearsal:
            return False
        if "eta" not in delivery.headers and (eta := delivery.fields().get("eta")):
            delay = maybe_make_aware(maybe_iso8601(eta), self.app.timezone).timestamp() - time.time()
            if delay > 0 and program.sending.postpone(message, delivery, delay):
                return True
        if task.rate_limit and not self.worker.disable_rate_limits and (limit := rate(task.rate_limit)):
            delay = program.store.take_turn(task.name, 1 / limit, REQUEUED in message.headers or message.attempt > 1)
            return delay > 0 and program.sending.postpone(message, delivery, delay)
        return False

    def execute(self, target: Callable[..., Any], args: Any, *, accept_callback: Any, callback: Any,
                timeout_callback: Any, timeout: float | None, soft_timeout: float | None, **_: Any) -> None:
        """Stands in for apply_async of a pool."""
        def interrupt(*_: object) -> None:
            timeout_callback(soft=True, timeout=soft)
            raise exceptions.SoftTimeLimitExceeded()

        if args[3] is self.delivery.body:  # Celery would decode the body a second time.
            args = *args[:3], self.delivery.payload, None, None
        self.count += 1
        self.program.board.start_task(args[0], timeout or self.worker.time_limit)
        accept_callback(os.getpid(), time.monotonic())
        if self.delivery.is_acknowledged and running.has_real_commits():
            channel.acknowledge()
        if soft := soft_timeout or self.worker.soft_time_limit:
            before = signal.signal(signal.SIGALRM, interrupt)
            signal.setitimer(signal.ITIMER_REAL, soft)
        try:
            outcome = has_failed, info, _ = target(*args)
        finally:
            if soft:
                signal.setitimer(signal.ITIMER_REAL, 0)
                signal.signal(signal.SIGALRM, before)
        if has_failed:
            info.exception, self.traceback = ending.exception_of(info), info.traceback
            is_sent = isinstance(info.exception, exceptions.Retry) and not self.delivery.is_withheld
            if self.error is None and not is_sent and not isinstance(info.exception, exceptions.Ignore):
                self.error = info.exception
        callback(outcome)

    def conclude(self, message: Message, delivery: Delivery, task: Any, error: BaseException) -> None:
        """Raises Retry or Reject to roll back.  A failure that the application has handled commits."""
        if message.is_withheld and not isinstance(error, tuple(task.throws)):
            raise Reject(f"{task.name} has raised {type(error).__name__} in a replay without follow-ups: {error}")
        if message.has_real_commits and delivery.is_dead and self.program.sending.dead_letter(message, delivery):
            return
        if isinstance(error, exceptions.Reject):
            if message.has_real_commits and delivery.is_requeued:
                delivery.delivery_info["redelivered"] = True
                self.program.sending.requeue(message, delivery)
                return
            reason = f"{task.name} has rejected the message: {error.reason}"
            runs_again = delivery.is_requeued if message.has_real_commits else error.requeue
            raise Retry(reason) if runs_again else Reject(reason)
        if signals.setup_logging.receivers or self.worker.logfile or not self.app.conf.worker_hijack_root_logger:
            print(self.traceback, file=sys.__stderr__)  # The application may not log to standard error.
        if isinstance(error, tuple(task.throws)):
            return
        commits_failures = self.program.options.commit_failures
        has_sent = not message.has_real_commits and any(
            "answer" not in each["properties"] for each in message.outgoing[self.sent_before_failure:])
        if not (commits_failures or self.has_recorded_failure or has_sent):
            raise Reject(f"{task.name} has raised {type(error).__name__}: {error}")
        why = "of --commit-failures" if commits_failures else "the application has reacted with a write or a message"
        message.warning = f"{task.name} has raised {type(error).__name__}, and is not parked because {why}"
