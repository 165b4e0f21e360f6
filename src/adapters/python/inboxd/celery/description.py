# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Describes an application for inboxd's check."""
from __future__ import annotations

import sys
from importlib import import_module
from typing import Any
from urllib.parse import quote

import celery
from amqp.exceptions import AccessRefused, NotAllowed
from celery.backends.base import BaseKeyValueStoreBackend
from kombu import Connection

from . import ending, orms, queues, results, sending

OLDEST, NEWEST = (5, 2), (5, 6)
OWN_TASKS = ending.ANNOUNCE, results.COUNT_PART, results.STORE_FAILURE, sending.SEND_HELD


def version_warnings() -> list[str]:
    if OLDEST <= tuple(celery.VERSION[:2]) <= NEWEST:
        return []
    return ["the adapter is tested with Celery {}.{} to {}.{}, not with {}".format(
        *OLDEST, *NEWEST, celery.__version__)]


def check_broker(app: Any) -> None:
    broker = app.connection_for_write()
    if broker.transport.driver_type != "amqp":
        sys.exit(f"broker_url uses {broker.transport_cls}: it must point to inboxd's RabbitMQ")


def check_login(app: Any) -> list[str]:
    """Ends the program if the broker refuses the application.  Returns a warning if no broker answers."""
    with app.connection_for_read() as broker:
        try:
            broker.ensure_connection(max_retries=len(broker.alt), interval_start=0, interval_step=0,
                                     reraise_as_library_errors=False)
        except (AccessRefused, NotAllowed) as error:
            sys.exit(f"the broker refuses the application's broker_url: {error}")
        except broker.connection_errors as error:
            return [f"the application cannot connect to its broker_url: {error}"]
    return []


def check_backend(app: Any) -> list[str]:
    try:
        if isinstance(app.backend, BaseKeyValueStoreBackend):
            app.backend.get(app.backend.get_key_for_task("inboxd-check"))
    except Exception as error:
        return [f"the application cannot read its result_backend: {type(error).__name__}: {error}"]
    return []


def _uri(broker: Any, has_tls: bool) -> str:
    user, password = (quote(each or "guest", safe="") for each in (broker.userid, broker.password))
    host = broker.hostname or "localhost"
    host = f"[{host}]" if ":" in host and "[" not in host else host
    scheme, port = ("amqps", 5671) if has_tls or broker.transport_cls == "amqps" else ("amqp", 5672)
    return f"{scheme}://{user}:{password}@{host}:{broker.port or port}/{quote(broker.virtual_host or '/', safe='')}"


def _tables() -> list[str]:
    if orms.has_django():
        db = import_module("django.db")
        return [db.connection.ops.quote_name(model._meta.db_table)
                for model in import_module("django.apps").apps.get_models(include_auto_created=True)
                if db.router.allow_migrate_model("default", model)]
    # The dialects describe the catalogs of their servers with tables.
    catalogs = {id(each) for name, module in list(sys.modules.items()) if name.startswith("sqlalchemy.dialects.")
                for each in vars(module).values()}
    return [".".join('"' + part.replace('"', '""') + '"' for part in (table.schema, table.name) if part)
            for table in orms.instances("sqlalchemy", "Table")
            if id(table) not in catalogs and str(table.schema).lower() not in ("pg_catalog", "information_schema")]


def describe(app: Any) -> dict[str, Any]:
    broker = app.connection_for_write()
    uris = [_uri(each, bool(broker.ssl)) for each in [*map(Connection, broker.alt)] or [broker]]
    return {"inboxd": "application", "framework": f"Celery {celery.__version__}",
            "broker": uris if len(uris) > 1 else uris[0], "tables": sorted(set(_tables())),
            "queues": list({**queues.consumed(app), **queues.routed(app)}), "exchanges": queues.exchanges(app)}


def for_check(app: Any, queue: str, search_path: str | None) -> dict[str, Any]:
    declares = [each.name for each in queues.declared(app, queue) if not each.no_declare]
    return {**describe(app), "declares": declares, "search_path": search_path,
            "routes": {"header:task": [*app.tasks, *OWN_TASKS]}}
