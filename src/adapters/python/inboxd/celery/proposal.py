# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Loads an application without starting its worker, and proposes its consumers to `inboxctl init`."""
from __future__ import annotations

import json
import math
import os
import re
import sys
from importlib import import_module
from typing import Any, Iterator

from celery import signals

from . import arguments, command, database, description, orms, queues

KEY = ["first:header:inboxd-id|header:id", "header:retries"]
LONGEST_DEFAULT_S = 900  # A longer handler_timeout needs a higher consumer_timeout.
# These variables belong to the user's session, or inboxd sets them.
NOT_PASSED = re.compile(r"PATH|HOME|USER|LOGNAME|PWD|SHELL|TERM\w*|COLORTERM|LANG\w*|LC_\w+|TMPDIR|COLUMNS|LINES|"
                        r"HOSTNAME|XDG_\w+|PG(HOST\w*|PORT|USER|DATABASE|SERVICE)|DATABASE_URL|_")


def record_variables(used: dict[str, str]) -> None:
    """Adds each variable that the application reads by name.  A copy of the whole environment does not count."""
    given = {name: value for name, value in os.environ.items() if not NOT_PASSED.fullmatch(name)}
    used.update({name: value for name, value in given.items() if name.startswith(("CELERY_", "DJANGO_"))})
    kind: Any = type(os.environ)
    get, iterate = kind.__getitem__, kind.__iter__
    listed: list[str] = []

    def note_listing(environment: Any) -> Iterator[str]:
        names = list(iterate(environment))
        listed[:] = reversed(names)
        return iter(names)

    def note_reading(environment: Any, name: str) -> Any:
        if listed and listed[-1] == name:
            listed.pop()
        elif name in given:
            used[name] = given[name]
        return get(environment, name)

    kind.__getitem__, kind.__iter__ = note_reading, note_listing


def find_database(notes: list[str]) -> dict[str, Any]:
    """Returns the libpq parameters of the application's database."""
    if orms.has_django():
        connection = import_module("django.db").connection
        if connection.vendor != "postgresql":
            sys.exit(f"Django's DATABASES['default'] uses {connection.vendor}, but inboxd needs PostgreSQL")
        given = connection.get_connection_params()
        return {"dbname" if name == "database" else name: value for name, value in given.items()
                if isinstance(value, (str, int)) and name not in ("client_encoding", "prepare_threshold")}
    if "sqlalchemy" in sys.modules and not orms.instances("sqlalchemy.engine", "Engine"):
        signals.worker_process_init.send(sender=None)  # Many applications create their engine there.
    for engine in orms.instances("sqlalchemy.engine", "Engine"):
        if engine.dialect.name == "postgresql":
            if not engine.driver.startswith("psycopg") or "+psycopg:" in os.environ.get("DATABASE_URL", ""):
                notes.append("Give create_engine the variable DATABASE_URL, which inboxd sets, but replace its "
                             f"postgresql:// with postgresql+{engine.driver}://.")
            return {**engine.url.translate_connect_args(username="user", database="dbname"), **engine.url.query}
    notes.append("No database of Django or SQLAlchemy was found. Tasks must use DATABASE_URL, which inboxd sets.")
    return database.parameters_of(os.environ.get("DATABASE_URL", ""))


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
    if others := sorted(given.keys() - {*files, "cert_reqs", "server_hostname"}):
        notes.append(f"Warning: inboxd's own connection does not use {', '.join(others)} of broker_use_ssl.")
    return tls or None


def remove_unfit(variables: dict[str, str]) -> list[str]:
    """Removes the variables that are not UTF-8, and returns their names."""
    names = [name for name, value in variables.items() if re.search("[\udc80-\udcff]", name + value)]
    for name in names:
        del variables[name]
    return names


def common_options(worker: Any, notes: list[str]) -> dict[str, Any]:
    tasks = [task for name, task in worker.app.tasks.items() if not name.startswith("celery.")]
    limits = [task.time_limit or worker.time_limit or task.soft_time_limit or worker.soft_time_limit for task in tasks]
    minutes = min(math.ceil(max([LONGEST_DEFAULT_S, *(each + 10 for each in limits if each)]) / 60), 24 * 60)
    if not all(limits):
        notes.append(f"Some tasks have no time limit. handler_timeout ends them after {minutes} minutes.")
    wanted = worker.max_concurrency or worker.concurrency
    workers = min(wanted, 64)
    pool = worker.pool_cls.__module__.rpartition(".")[2]
    if pool != "prefork":
        workers = 1 if pool == "solo" else min(workers, 8)
        notes.append(f"Tasks run in forked processes, not in the pool {pool}. Start threads in worker_process_init.")
    if workers < wanted and pool != "solo":
        notes.append(f"Warning: {workers} tasks of a queue run at once, instead of {wanted}. Each worker is a process "
                     "with its own database sessions. Raise `workers` up to 64, or run more daemons.")
    options = {"key": KEY, "on_missing_key": "process", "not_before": "header:eta", "unprotected": "allow",
               "workers": workers, "handler_timeout": f"{minutes}m"}
    if worker.app.conf.task_protocol == 1:
        notes.append("Messages of task_protocol 1 have no key, so duplicates are not recognized. Use protocol 2.")
    if late := sorted(task.name for task in tasks if task.acks_late):
        notes.append(f"Tasks such as {late[0]} have acks_late. If inboxd is killed after one has committed, that task "
                     "is parked as unresolved, even with reject_on_worker_lost. To run it again as Celery does, give "
                     "its consumer or route the option `interrupted` with the value retry.")
    return options


def propose(worker: Any, program: dict[str, Any]) -> dict[str, Any]:
    app = worker.app
    if all(name.startswith("celery.") for name in app.tasks):
        sys.exit("the application has no tasks: name it with -A, as in: celery -A shop worker")
    description.check_broker(app)
    notes = [f"Warning: {each}." for each in description.version_warnings()]
    notes.append("`environment` has the variables that the application reads by name at its start. Add any others.")
    notes.append("A task id runs once. If the application reuses ids with other arguments, add `body` to `key`.")
    wanted, routed = queues.consumed(app), queues.routed(app)
    others = sorted(routed.keys() - wanted.keys())
    if others and not worker.has_selected_queues:
        wanted.update(routed)
        notes.append(f"Tasks are also routed to {', '.join(others)}. "
                     "Remove a consumer if another worker has its queue.")
    elif others:
        notes.append(f"This command does not consume {', '.join(others)}. Run init for your other workers, too.")
    line = description.describe(app)
    line.update(declares=list(wanted), consumers=[], notes=notes, tls=broker_tls(app, notes))
    if parameters := find_database(notes):
        program["command"] += ["--database", database.address(parameters)]
        line["database"] = conninfo(parameters)
    common = common_options(worker, notes)
    if len(wanted) > 1:
        notes.append(f"Each queue has its own `workers`, so up to {len(wanted) * common['workers']} tasks run at once. "
                     "Each consumer loads the application: lower `workers` for quiet queues.")
    for name, queue in wanted.items():
        consumer: dict[str, Any] = {"queue": name, **common}
        arguments = queue.queue_arguments or {}
        if queue.max_priority or "x-max-priority" in arguments or worker.prefetch_multiplier == 1:
            consumer["prefetch"] = common["workers"] * (worker.prefetch_multiplier or 4)
        line["consumers"].append({**consumer, "options": program})
    return line


def main() -> None:
    output = open(os.dup(1), "w")
    os.dup2(2, 1)
    (tracer, variables), words = json.loads(sys.argv[1]), sys.argv[2:]
    program = {"command": [*tracer, sys.executable, "-m", "inboxd.celery", *words], "directory": os.getcwd(),
               "environment": variables}
    inherited = dict(os.environ)
    remove_unfit(inherited)
    record_variables(variables)

    def ask(kind: Any, given: dict[str, Any]) -> int:
        worker = kind(**{**given, "statedb": "", "logfile": None, "beat": False})
        worker.has_selected_queues = bool(given.get("queues") or given.get("exclude_queues"))
        line: dict[str, Any] = {**propose(worker, program), "variables": inherited}
        line["notes"] += [f"Warning: the variable {name} is not UTF-8, so set it in the daemon's environment."
                          for name in remove_unfit(variables)]
        print(json.dumps(line), file=output, flush=True)
        return 0

    command.run(arguments.read(words), ask)


main()
