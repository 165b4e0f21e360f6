# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Stores task results so that no result is visible before the task's rows, and a failure survives the rollback."""
from __future__ import annotations

import functools
import os
from typing import Any, Callable
from urllib.parse import urlsplit

from celery import states
from celery.app.task import Context
from celery.backends.base import BaseKeyValueStoreBackend, DisabledBackend
from celery.backends.rpc import RPCBackend

from . import running
from .sending import send_to_self

STORE_FAILURE = "inboxd.store_failure"


def is_within(backend: Any) -> bool:
    """Returns whether the result backend writes in the message's transaction."""
    modules = {kind.__module__ for kind in type(backend).__mro__}
    if "celery.backends.database" in modules:
        return urlsplit(os.environ["DATABASE_URL"]).netloc == urlsplit(str(backend.url)).netloc != ""
    return isinstance(backend, RPCBackend) or "django_celery_results.backends.database" in modules


class Results:
    def __init__(self, app: Any, queue: str, is_trial: bool) -> None:
        self.app, self.queue, self.is_trial = app, queue, is_trial
        # The calls in after_commit and after_rollback store the task's results after its transaction has ended.
        self.after_commit: list[Callable[[], object]] = []
        self.after_rollback: list[Callable[[], object]] = []

        def store_failure(task_id: str, error: Any, traceback: str, request: dict[str, Any]) -> None:
            if app.backend.get_state(task_id) != states.SUCCESS:  # A retry may have succeeded meanwhile.
                app.backend.store_result(task_id, app.backend.exception_to_python(error), states.FAILURE,
                                         traceback=traceback, request=Context(request))

        app.task(name=STORE_FAILURE, ignore_result=True, shared=False)(store_failure)
        for backend in {id(task.backend): task.backend for task in app.tasks.values()}.values():
            if is_within(backend):
                backend.store_result = functools.partial(self.store_within, backend, backend.store_result)
            elif not isinstance(backend, DisabledBackend):
                backend.store_result = functools.partial(self.store_outside, backend, backend.store_result)

    def begin(self) -> None:
        self.after_commit, self.after_rollback = [], []

    def store_within(self, backend: Any, store: Callable[..., Any], task_id: str, result: Any, state: str,
                     traceback: str | None = None, request: Any = None, **options: Any) -> Any:
        call = functools.partial(store, task_id, result, state, traceback, request, **options)
        if state == states.FAILURE and not self.is_trial and not running.has_real_commits():
            self.after_rollback.append(call if isinstance(backend, RPCBackend) else functools.partial(
                self.send_failure, task_id, backend.prepare_exception(result, "json"), traceback, request))
        running.is_storing = True
        try:
            return call()
        finally:
            running.is_storing = False

    def send_failure(self, task_id: str, error: Any, traceback: str | None, request: Any) -> None:
        """Sends a task that stores the failure, because the failed task's transaction is rolled back."""
        known = {name: getattr(request, name, None) for name in ("task", "argsrepr", "kwargsrepr", "hostname")}
        send_to_self(self.app, self.queue, STORE_FAILURE, task_id, error, traceback, known)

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
