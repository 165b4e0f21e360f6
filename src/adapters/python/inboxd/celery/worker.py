# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Starts Celery's own worker with a pool of one task process, which gets its messages from inboxd.

Celery's worker modules import functions by name, which Sentry and other libraries replace while the application loads.
So those modules, and ours that need them, are imported only afterwards, as in Celery's own worker.
"""
from __future__ import annotations

import argparse
import functools
import os
import sys
from typing import Any

from celery import signals
from kombu.utils.imports import symbol_by_name

from .. import channel
from . import command, database

KEY = "key: ['first:header:inboxd-id|header:id', header:retries]"


def check_consumer(consumer: dict[str, Any]) -> None:
    wanted = {
        "outbox: true": consumer["outbox"],
        KEY: "message_id" != consumer["key"],
        "not_before: header:eta": "header:eta" in str(consumer["not_before"]),
        "reply: false": not consumer["reply"],
    }
    missing = [option for option, is_there in wanted.items() if not is_there]
    if missing:
        sys.exit("for Celery the consumer needs " + "; ".join(missing))


def turn_off(worker: Any, features: list[str]) -> None:
    if "rate_limit" in features:
        worker.disable_rate_limits = True
    if "events" in features:
        worker.task_events = False
    if "bootsteps" in features:
        worker.app.steps.clear()
    if "Request" in features:
        for task in worker.app.tasks.values():
            task.Request = "celery.worker.request:Request"


def share(worker: Any, template: Any) -> list[str]:
    """Loads what each node would load for itself, and returns in the nodes."""
    from celery.worker.consumer import Consumer

    for step in *worker.Blueprint.default_steps, *Consumer.Blueprint.default_steps:
        symbol_by_name(step)
    worker.app.backend
    worker.app.control.mailbox
    worker.app.events.Dispatcher
    return list(template.serve(worker))


def adapt(worker: Any, options: argparse.Namespace, template: Any) -> None:
    """Replaces the pool and the consumer, before the worker creates them."""
    from . import description
    from .node import Node
    from .pool import Pool
    from .program import Program

    description.check_broker(worker.app)
    turn_off(worker, options.without)
    warnings = share(worker, template) if template is not None else []
    program = Pool.program = Program(worker, channel.consumer(), options)
    program.warnings += warnings + description.version_warnings()
    if not program.sending.has_own_ids and "header:id" in str(program.consumer["key"]):
        program.warnings.append(f"a retry that resets its count is dropped as a duplicate, unless you set {KEY}")
    if program.consumer["checking"]:
        program.warnings += description.check_login(worker.app) + description.check_backend(worker.app)
    Pool.task_join_will_block = worker.pool_cls.task_join_will_block
    worker.pool_cls, worker.concurrency = Pool, 1
    if program.is_rehearsal or not program.is_leader:
        worker.statedb, worker.options["beat"] = None, False
    if not program.is_rehearsal:
        worker.consumer_cls = Node(program).create_consumer


def start(options: argparse.Namespace, template: Any, kind: Any, arguments: dict[str, Any]) -> int:
    class Worker(kind):  # type: ignore[misc]
        def on_init_blueprint(self) -> None:
            super().on_init_blueprint()
            adapt(self, options, template)

    worker = Worker(**{**arguments, "autoscale": None, "use_eventloop": True})
    from .child import Child
    from .pool import Pool

    if not Pool.program.is_rehearsal:
        worker.start()
        return int(worker.exitcode or 0)
    # A check or a trial must not act on the broker, so it starts no bootstep and sends no worker_ready.
    worker.on_start()
    child = Child(Pool.program)
    child.say_ready()
    child.serve()
    signals.worker_process_shutdown.send(sender=None, pid=os.getpid(), exitcode=0)
    signals.worker_shutdown.send(sender=worker)
    return 0


def main(options: argparse.Namespace, template: Any) -> None:
    check_consumer(channel.consumer())
    database.redirect(options.database)
    command.run(options, functools.partial(start, options, template))
