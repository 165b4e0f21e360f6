# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Loads an application without starting its worker, and proposes its consumers to `inboxctl init`."""
from __future__ import annotations

import json
import math
import os
import re
import sys
import threading
from importlib import import_module
from typing import Any

from celery import signals

from . import arguments, command, database, description, orms, queues

KEY = ["first:header:inboxd-id|header:id", "header:retries"]
MARGIN_S = 10  # The adapter needs this time to end a task, and to report that.


def choose_engine(url: dict[str, Any], notes: list[str]) -> dict[str, Any] | None:
    """Returns the parameters of SQLAlchemy's engine that has the login of DATABASE_URL, or of the only login."""
    if "sqlalchemy" in sys.modules and not orms.instances("sqlalchemy.engine", "Engine"):
        signals.worker_process_init.send(sender=None)  # Many applications create their engine there.
    logins = {}
    for engine in orms.instances("sqlalchemy.engine", "Engine"):
        if engine.dialect.name == "postgresql":
            given = {**engine.url.translate_connect_args(username="user", database="dbname"), **engine.url.query}
            logins[database.address(given)] = given, engine.driver
    if not logins:
        return None
    if len(logins) > 1 and database.address(url) not in logins:
        sys.exit(f"the application has engines for {' and '.join(sorted(logins))}: set DATABASE_URL to the one whose "
                 "database is to have inboxd's tables")
    given, driver = logins.get(database.address(url)) or logins.popitem()[1]
    if not driver.startswith("psycopg"):
        notes.append(f"With {driver}, create_engine must get the variable DATABASE_URL, which inboxd sets.")
    return given


def find_database(notes: list[str]) -> dict[str, Any]:
    """Returns the libpq parameters of the application's database."""
    url = database.parameters_of(os.environ.get("DATABASE_URL", ""))
    if orms.has_django():
        connection = import_module("django.db").connection
        if connection.vendor != "postgresql":
            sys.exit(f"Django's DATABASES['default'] uses {connection.vendor}, but inboxd needs PostgreSQL")
        found = {"dbname" if name == "database" else name: value
                 for name, value in connection.get_connection_params().items()
                 if isinstance(value, (str, int)) and name not in ("client_encoding", "prepare_threshold")}
    elif (found := choose_engine(url, notes) or {}) == {}:
        notes.append("No database of Django or SQLAlchemy was found. Tasks must use DATABASE_URL, which inboxd sets.")
        return url
    if url and database.address(url) != database.address(found):
        sys.exit(f"DATABASE_URL names {database.address(url)}, but inboxd will set it to the application's "
                 f"{database.address(found)}: give the other database another variable")
    return found


def conninfo(parameters: dict[str, Any]) -> str:
    escaped = {name: re.sub(r"['\\]", r"\\\g<0>", str(value))
               for name, value in parameters.items() if value or value == 0}
    return " ".join(f"{name}='{value}'" if re.search(r"[\s\\]", value) else f"{name}={value}"
                    for name, value in escaped.items())


def broker_tls(app: Any, notes: list[str]) -> dict[str, str] | None:
    if not (given := app.connection_for_write().ssl):
        return None
    given = given if isinstance(given, dict) else {}
    files = {"ca_certs": "ca", "certfile": "cert", "keyfile": "key"}
    tls = {ours: os.path.abspath(given[theirs]) for theirs, ours in files.items() if given.get(theirs)}
    if not given.get("cert_reqs") or not given.get("server_hostname"):
        notes.append("inboxd verifies the broker's certificate and name, which Celery may not do: see tls.verify.")
    if others := sorted(given.keys() - {*files, "cert_reqs", "server_hostname", "ssl_version"}):
        sys.exit(f"inboxd's own connection cannot use {', '.join(others)} of broker_use_ssl: remove that")
    return tls or None


def time_limits(worker: Any) -> dict[str, Any]:
    """A soft limit does not count, because a task may go on after it."""
    limits = {name: task.time_limit or worker.time_limit for name, task in sorted(worker.app.tasks.items())
              if not name.startswith("celery.")}
    unlimited = [name for name, limit in limits.items() if not limit]
    return {"time_limit_s": 60 * math.ceil((max(each or 0 for each in limits.values()) + MARGIN_S) / 60),
            "unlimited": f"tasks such as {unlimited[0]}" if unlimited else None}


def shape(worker: Any, n_queues: int) -> dict[str, Any]:
    """Returns the members that src/ctl/init/choices.c reads."""
    from .template import is_used

    pool = worker.pool_cls.__module__.rpartition(".")[2]
    workers = 1 if pool == "solo" else worker.max_concurrency or worker.concurrency
    steps = any(worker.app.steps.values())
    if pool != "prefork" and (steps or is_used(signals.worker_ready) or threading.active_count() > 1):
        sys.exit(f"in the pool {pool}, tasks share a process with worker_ready, bootsteps and threads, but inboxd "
                 "forks them: start that work in worker_process_init, and use the pool prefork")
    together: str | None
    if pool != "prefork" and workers > 1:
        together = f"runs {workers} tasks at once in one process"
    elif workers == 1 and n_queues > 1:
        together = f"serves {n_queues} queues in one process"
    else:
        together = "runs the application's bootsteps once" if steps and workers * n_queues > 1 else None
    return {"workers": workers, "one_process": together,
            "not_serial": "each queue's process would run the bootsteps" if steps and n_queues > 1 else None}


def propose(worker: Any, program: dict[str, Any]) -> dict[str, Any]:
    app = worker.app
    if all(name.startswith("celery.") for name in app.tasks):
        sys.exit("the application has no tasks: name it with -A, as in: celery -A shop worker")
    if broadcasts := queues.broadcasts(app):
        sys.exit(f"each worker needs its own copy of the Broadcast queue {broadcasts[0]}, but daemons share their "
                 "queues: name the others with -Q, and leave that one to a worker of Celery")
    description.check_broker(app)
    notes = [f"Note: {each}." for each in description.version_warnings()]
    wanted = queues.consumed(app)
    if others := sorted(queues.routed(app).keys() - wanted.keys()):
        notes.append(f"This command does not consume {', '.join(others)}. Run init for your other workers, too.")
    line = {**description.describe(app), **shape(worker, len(wanted)), **time_limits(worker)}
    line.update(declares=list(wanted), consumers=[], notes=notes, tls=broker_tls(app, notes))
    if parameters := find_database(notes):
        program["command"] += ["--database", database.address(parameters)]
        line["database"] = conninfo(parameters)
    for name, queue in wanted.items():
        consumer: dict[str, Any] = {"queue": name, "key": KEY, "on_missing_key": "process", "not_before": "header:eta",
                                    "unprotected": "allow", "options": program}
        if queue.max_priority or "x-max-priority" in (queue.queue_arguments or {}) or worker.prefetch_multiplier == 1:
            consumer["prefetch_each"] = worker.prefetch_multiplier or 4
        line["consumers"].append(consumer)
    return line


def main() -> None:
    output = open(os.dup(1), "w")
    os.dup2(2, 1)
    tracer, words = json.loads(sys.argv[1]), sys.argv[2:]
    program = {"command": [*tracer, sys.executable, "-m", "inboxd.celery", *words], "directory": os.getcwd()}
    # A manager of environments, or the command line, may have set variables.  init refuses those that are not UTF-8.
    variables = {name: value for name, value in os.environ.items() if not re.search("[\udc80-\udcff]", name + value)}

    def ask(kind: Any, given: dict[str, Any]) -> int:
        line = propose(kind(**{**given, "statedb": "", "logfile": None, "beat": False}), program)
        if "DATABASE_URL" in os.environ:  # The application may have read it from a file.
            variables["DATABASE_URL"] = os.environ["DATABASE_URL"]
        print(json.dumps({**line, "variables": variables}), file=output, flush=True)
        return 0

    options = arguments.read(words)
    options.is_init = True
    command.run(options, ask)


main()
