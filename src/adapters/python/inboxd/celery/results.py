# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Stores task results so that no result is visible before the task's rows, and a failure survives the rollback."""
from __future__ import annotations

import base64
import functools
import sys
from typing import Any, Callable

from celery import states
from celery.app.task import Context
from celery.backends.base import Backend, BaseKeyValueStoreBackend, DisabledBackend
from celery.backends.rpc import RPCBackend
from kombu.utils.encoding import ensure_bytes

from .. import channel
from . import database, real, running
from .sending import Sending

STORE_FAILURE, COUNT_PART = "inboxd.store_failure", "inboxd.count_part"
PART = ("id", "task", "group", "group_index", "chord")


def is_in_database(backend: Any) -> bool:
    """Returns whether the result backend writes to a table through inboxd."""
    modules = {kind.__module__ for kind in type(backend).__mro__}
    if "celery.backends.database" in modules:
        return database.is_proxied(str(backend.url))
    return "django_celery_results.backends.database" in modules


def _storing(store: Callable[[], Any]) -> Any:
    before, running.is_storing = running.is_storing, True
    try:
        return store()
    finally:
        running.is_storing = before


def _as_repeatable(store: Callable[[], Any]) -> Any:
    """A task that has committed only its state has not begun its work, so it may run again after a kill."""
    channel.send({"inboxd": "repeatable", "on": True})
    try:
        return _storing(store)
    finally:
        channel.send({"inboxd": "repeatable", "on": False})


class Results:
    def __init__(self, app: Any, sending: Sending, consumer: dict[str, Any]) -> None:
        self.app, self.sending, self.is_trial = app, sending, consumer["trial"]
        self.is_always_real = consumer["commit"] == "real"
        # The calls in after_commit and after_rollback store the task's results after its transaction has ended.
        self.after_commit: list[Callable[[], object]] = []
        self.after_rollback: list[Callable[[], object]] = []
        # A state is written as late as possible, because the rollback of a write restarts the program.
        self.unwritten: dict[tuple[str, str], Callable[[], object]] = {}
        self.has_table = False
        if not self.is_always_real:  # The program may not write before its first message.
            app.conf.database_create_tables_at_setup = False
        for backend in {id(task.backend): task.backend for task in app.tasks.values()}.values():
            if is_in_database(backend):
                self.has_table = True
                backend.store_result = functools.partial(self.store_in_table, backend, backend.store_result)
            elif isinstance(backend, RPCBackend):
                backend.store_result = functools.partial(self.store_as_reply, backend.store_result)
            elif not isinstance(backend, DisabledBackend):
                backend.store_result = functools.partial(self.store_outside, backend, backend.store_result)
                if type(backend).on_chord_part_return is not Backend.on_chord_part_return:
                    backend.on_chord_part_return = functools.partial(
                        self.send_part, backend, backend.on_chord_part_return)

    def begin(self) -> None:
        self.after_commit, self.after_rollback, self.unwritten = [], [], {}

    def store_as_reply(self, store: Callable[..., Any], task_id: str, result: Any, state: str, *arguments: Any,
                       **options: Any) -> Any:
        call = functools.partial(store, task_id, result, state, *arguments, **options)
        if state == states.FAILURE and not self.is_trial and running.uncommitted():
            self.after_rollback.append(call)
        return _storing(call)

    def store_in_table(self, backend: Any, store: Callable[..., Any], task_id: str, result: Any, state: str,
                       traceback: str | None = None, request: Any = None, **options: Any) -> Any:
        call = functools.partial(store, task_id, result, state, traceback, request, **options)
        if state == states.REVOKED and running.latest is None and not self.is_always_real:
            # Remote control has no transaction to write in.
            self.send_failure(task_id, backend.prepare_exception(result, "json"), traceback, request, state)
            return result
        if (state == states.STARTED and running.has_real_commits() and
                not real.has_other_threads() and sys._getframe(1).f_code.co_name == "trace_task"):
            return _as_repeatable(call)
        if state == states.SUCCESS or running.uncommitted() is None:
            self.write()
            return _storing(call)
        if state == states.FAILURE and isinstance(result, BaseException) and not self.is_trial:
            self.after_rollback.append(functools.partial(
                self.send_failure, task_id, backend.prepare_exception(result, "json"), traceback, request))
        self.unwritten.pop((task_id, state), None)
        self.unwritten[task_id, state] = call
        return result

    def write(self) -> None:
        calls, self.unwritten = self.unwritten, {}
        for call in calls.values():
            _storing(call)

    def write_before(self, statement: str) -> None:
        if self.unwritten and ("_taskresult" in statement or "_taskmeta" in statement):
            self.write()

    def send_failure(self, task_id: str, error: Any, traceback: str | None, request: Any, *state: str) -> None:
        """Sends a task that stores the failure, because the failed task's transaction is rolled back."""
        known = {name: getattr(request, name, None) for name in ("task", "argsrepr", "kwargsrepr", "hostname")}
        self.sending.send_to_self(STORE_FAILURE, task_id, error, traceback, known, *state)

    def store_failure(self, task_id: str, error: Any, traceback: str, request: dict[str, Any],
                      state: str = states.FAILURE) -> None:
        backend = self.backend_of(request)
        if backend.get_state(task_id) != states.SUCCESS:  # A retry may have succeeded meanwhile.
            backend.store_result(task_id, backend.exception_to_python(error), state, traceback=traceback,
                                 request=Context(request))

    def backend_of(self, request: dict[str, Any]) -> Any:
        return self.app.tasks.get(request["task"], self.app).backend

    def store_outside(self, backend: Any, store: Callable[..., Any], task_id: str, result: Any, state: str,
                      *arguments: Any, **options: Any) -> Any:
        """Stores a final state after the transaction has ended, and any other state at once."""
        call = functools.partial(store, task_id, result, state, *arguments, **options)
        if self.is_trial:
            return result
        if running.uncommitted() is None or state not in states.READY_STATES:
            return call()
        if isinstance(backend, BaseKeyValueStoreBackend):
            backend.encode(backend.encode_result(result, state))  # An unencodable result must fail its task.
        self.after_commit.append(call)
        if state == states.FAILURE:
            self.after_rollback.append(call)
        return result

    def send_part(self, backend: Any, count: Callable[..., Any], request: Any, state: str, result: Any,
                  **options: Any) -> None:
        """Leaves the counting of a chord's part to a further task, so that only a committed part counts."""
        if running.uncommitted() is None:
            count(request, state, result, **options)
            return
        encoded = base64.b64encode(ensure_bytes(backend.encode(backend.encode_result(result, state)))).decode()
        self.sending.send_to_self(COUNT_PART, {name: getattr(request, name, None) for name in PART}, state, encoded)

    def count_part(self, request: dict[str, Any], state: str, encoded: str) -> None:
        """Bypasses the outbox, because the backend forgets the chord as soon as it has sent the chord's body."""
        if self.is_trial:
            return
        backend = self.backend_of(request)
        result = backend.decode(base64.b64decode(encoded))
        if state in states.EXCEPTION_STATES:
            result = backend.exception_to_python(result)
        running.is_direct = True
        try:
            backend.on_chord_part_return(Context(request), state, result)
        finally:
            running.is_direct = False
