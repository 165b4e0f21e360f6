# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Starts an application as Celery's worker does, and refuses features that inboxd does not support."""
from __future__ import annotations

import argparse
import os
import sys
import traceback
from typing import Any

from celery import _state, signals
from celery.app.utils import find_app
from celery.concurrency import solo
from celery.utils.nodenames import default_nodename

from .. import channel, serve
from . import orms
from .tasks import Tasks

NOT_KEPT = {
    "rate_limit": "set the consumer's option rate",
    "Request": "inboxd calls no hooks of a custom Request",
    "bootsteps": "inboxd runs no custom steps of a worker",
    "events": "inboxd sends no events of tasks, but has metrics",
}


class Worker:
    """Receivers of signals get this object in place of Celery's worker."""

    def __init__(self, app: Any) -> None:
        self.app, self.hostname = app, default_nodename(None)
        self.pool_cls, self.concurrency = solo.TaskPool, 1


def read_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python3 -m inboxd.celery", description="Runs Celery's tasks under inboxd.")
    parser.add_argument("-A", "--app", required=True, help="the application, as for celery")
    parser.add_argument("-l", "--loglevel", default="WARNING", type=str.upper,
                        choices=["DEBUG", "INFO", "WARNING", "ERROR", "CRITICAL"])
    parser.add_argument("--workdir", help="the directory to change to first")
    parser.add_argument("--without", action="append", default=[], choices=NOT_KEPT,
                        help="start although the application uses this; may be given again")
    parser.add_argument("--commit-failures", action="store_true",
                        help="keep what a failed task has committed, and do not park it")
    return parser.parse_args()


def check_consumer(consumer: dict[str, Any]) -> None:
    wanted = {
        "outbox: true": consumer["outbox"],
        "key: ['first:header:inboxd-id|header:id', header:retries]": "header:retries" in str(consumer["key"]),
        "not_before: header:eta": "header:eta" in str(consumer["not_before"]),
        "reply: false": not consumer["reply"],
    }
    missing = [option for option, is_there in wanted.items() if not is_there]
    if missing:
        sys.exit("for Celery the consumer needs " + "; ".join(missing))


def check_application(app: Any, without: list[str]) -> None:
    tasks = app.tasks.items()
    used_by = {
        "rate_limit": [name for name, task in tasks if task.rate_limit and not app.conf.worker_disable_rate_limits],
        "Request": [name for name, task in tasks if task.Request != "celery.worker.request:Request"],
        "bootsteps": [step.__name__ for steps in app.steps.values() for step in steps],
        "events": ["worker_send_task_events"] if app.conf.worker_send_task_events else [],
    }
    for feature, users in used_by.items():
        if users and feature not in without:
            sys.exit(f"{feature} ({users[0]}) is not kept: {NOT_KEPT[feature]}; "
                     f"add --without {feature} to the command to start all the same")
    broker = app.connection_for_write()
    if broker.transport.driver_type != "amqp":
        sys.exit(f"broker_url is of {broker.transport_cls}: it must be that of inboxd's RabbitMQ")


def start(app: Any, worker: Worker, loglevel: str) -> None:
    """Initializes the application, and sends the signals in the order of a Celery worker with one process."""
    app.set_current()
    app.set_default()
    app.loader.init_worker()
    signals.celeryd_init.send(sender=worker.hostname, instance=worker, conf=app.conf, options={})
    signals.worker_init.send(sender=worker)
    app.finalize()
    app.log.setup(loglevel, redirect_stdouts=False, hostname=worker.hostname)
    signals.celeryd_after_setup.send(sender=worker.hostname, instance=worker, conf=app.conf)
    _state._set_task_join_will_block(True)
    app.loader.init_worker_process()
    signals.worker_process_init.send(sender=None)


def main() -> None:
    options = read_options()
    consumer = channel.consumer()
    check_consumer(consumer)
    os.chdir(options.workdir or ".")
    sys.path.insert(0, os.getcwd())
    app = find_app(options.app)
    worker = Worker(app)
    start(app, worker, options.loglevel)
    check_application(app, options.without)
    tasks = Tasks(app, worker, consumer, orms.adapt(), options.commit_failures)
    if not consumer["checking"] and not consumer["trial"]:  # Receivers of worker_ready may send tasks.
        signals.worker_ready.send(sender=worker)
    serve(tasks.run)
    signals.worker_process_shutdown.send(sender=None, pid=os.getpid(), exitcode=0)
    signals.worker_shutdown.send(sender=worker)


try:
    main()
except SyntaxError as error:  # inboxd reports the last line, and Python's last line does not name the file.
    traceback.print_exc()
    sys.exit(f"{error.filename}, line {error.lineno}: {type(error).__name__}: {error.msg}")
