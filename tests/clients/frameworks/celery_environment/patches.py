# SPDX-License-Identifier: MIT
"""Starts Sentry, and patches Celery in the other ways that tracing libraries have."""
import os
import sys

import sentry_sdk
from celery import current_app, signals

# A module that is loaded before a patch keeps the functions that it has imported by name.
LOADED = sorted(name for name in sys.modules if name.startswith(
    ("celery.worker", "celery.apps", "celery.app.trace", "celery.concurrency", "celery.backends")))
active, transactions = [], []


def wrapped(name, function):
    def call(*arguments, **options):
        active.append(name)
        try:
            return function(*arguments, **options)
        finally:
            active.pop()
    return call


def note_transaction(event, _hint):
    transactions.append(event.get("transaction"))
    return event


def install():
    from celery.app import trace
    build_tracer = trace.build_tracer
    trace.build_tracer = lambda *arguments, **options: wrapped("build_tracer", build_tracer(*arguments, **options))
    sentry_sdk.init(os.environ["COLLECTOR"], before_send=note_transaction)


@signals.worker_process_init.connect
def wrap_tracer(**_):
    task = current_app.tasks["run"]
    task.__trace__ = wrapped("__trace__", task.__trace__)


if os.environ["PATCH_IN"] == "worker_init":
    signals.worker_init.connect(lambda **_: install(), weak=False)
else:
    install()
