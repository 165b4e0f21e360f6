# SPDX-License-Identifier: MIT
"""Adapts Django and SQLAlchemy, if loaded: checks their connections, defers their hooks, and watches their writes."""
from __future__ import annotations

import contextlib
import functools
import gc
import sys
from importlib import import_module
from typing import Any, Callable, ContextManager, Iterator, NoReturn, Protocol

from .. import channel
from . import database, hooks, running

_frozen: list[Any] = []


class Orm(Protocol):
    def check(self) -> str | None:
        """Ends the program unless the ORM connects through inboxd.  Returns the connection's search_path."""

    def telling(self, tell: Callable[[str], None]) -> ContextManager[None]:
        """Returns a context in which `tell` is called with each SQL statement."""


def _refuse(what: str, setting: str, error: Exception | None = None) -> NoReturn:
    cause = f" ({' '.join(str(error).split())[:200]})" if error is not None else ""
    sys.exit(f"{what} does not connect through inboxd: {database.mismatch() or setting}{cause}")


class Django:
    def __init__(self) -> None:
        self.connections = import_module("django.db").connections
        wrapper = import_module("django.db.backends.base.base").BaseDatabaseWrapper
        on_commit = wrapper.on_commit

        def on_real_commit(connection: Any, func: Any, *arguments: Any, **options: Any) -> None:
            is_early = callable(func) and not running.has_real_commits()
            hook = functools.wraps(func, updated=())(lambda: hooks.run(func)) if is_early else func
            on_commit(connection, hook, *arguments, **options)

        wrapper.on_commit = on_real_commit

    def check(self) -> str | None:
        default = self.connections["default"]
        what = "Django's DATABASES['default']"
        setting = ("take the settings from DATABASE_URL, which no .env file may override, "
                   "or leave HOST, PORT and PASSWORD empty")
        if default.vendor != "postgresql":
            _refuse(what, "its ENGINE must be a PostgreSQL backend; " + setting)
        try:
            with default.cursor() as cursor:
                cursor.execute(channel.probe_query())
                if cursor.fetchone()[0] != 1:
                    _refuse(what, setting)
                cursor.execute("SHOW search_path")
                return str(cursor.fetchone()[0])
        except Exception as error:
            _refuse(what, setting, error)

    @contextlib.contextmanager
    def telling(self, tell: Callable[[str], None]) -> Iterator[None]:
        def wrapper(execute: Any, statement: Any, *arguments: Any) -> Any:
            tell(str(statement))
            return execute(statement, *arguments)

        with self.connections["default"].execute_wrapper(wrapper):
            yield


class SqlAlchemy:
    def __init__(self) -> None:
        self.engine = import_module("sqlalchemy.engine").Engine
        self.event = import_module("sqlalchemy.event")
        listeners = import_module("sqlalchemy.event.attr")
        for kind in listeners._EmptyListener, listeners._CompoundListener:
            kind.__call__ = self.with_hooks(kind.__call__)

    @staticmethod
    def with_hooks(call: Callable[..., None]) -> Callable[..., None]:
        def call_all(listeners: Any, /, *arguments: Any, **options: Any) -> None:
            if listeners.name != "after_commit" or running.has_real_commits():
                call(listeners, *arguments, **options)
                return
            for listener in list(listeners):
                # A listener that empties a list must run before the next transaction adds to the list or rolls back.
                if {"info", "pop", "popleft", "clear"} & set(getattr(getattr(listener, "__code__", 0), "co_names", ())):
                    listener(*arguments, **options)
                else:
                    hooks.run(functools.partial(listener, *arguments, **options))

        return call_all

    def check(self) -> str | None:
        """One engine must connect through inboxd.  The other engines may be for other databases."""
        engines = instances("sqlalchemy.engine", "Engine")
        failure = None
        for engine in engines:
            try:
                if engine.dialect.name == "postgresql":
                    with engine.connect() as connection:
                        if connection.exec_driver_sql(channel.probe_query()).scalar() == 1:
                            return str(connection.exec_driver_sql("SHOW search_path").scalar())
            except Exception as error:
                failure = error
        if engines:
            _refuse(f"SQLAlchemy's engine for {engines[0].url!r}", "give create_engine the value of DATABASE_URL",
                    failure)
        return None

    @contextlib.contextmanager
    def telling(self, tell: Callable[[str], None]) -> Iterator[None]:
        def listener(connection: Any, cursor: Any, statement: str, *more: Any) -> None:
            tell(statement)

        self.event.listen(self.engine, "before_cursor_execute", listener)
        try:
            yield
        finally:
            self.event.remove(self.engine, "before_cursor_execute", listener)


def has_django() -> bool:
    settings = getattr(sys.modules.get("django.conf"), "settings", None)
    return (settings is not None and settings.configured and
            settings.DATABASES.get("default", {}).get("ENGINE", "dummy").rpartition(".")[2] != "dummy")


def instances(module: str, name: str) -> list[Any]:
    """Returns all objects of a class, if its module is loaded."""
    kind = getattr(sys.modules.get(module), name, None)
    return [each for each in (*_frozen, *gc.get_objects()) if issubclass(type(each), kind)] if kind else []


def freeze() -> None:
    """Hides all objects from the garbage collector, which would copy their memory in each forked process."""
    _frozen[:] = instances("sqlalchemy.engine", "Engine")
    _first_engines.cache_clear()
    gc.freeze()


def adapt() -> list[Orm]:
    """Adapts the loaded ORMs.  The first one is the application's main ORM."""
    orms: list[Orm] = [Django()] if has_django() else []
    if "sqlalchemy" in sys.modules:
        orms.append(SqlAlchemy())
    return orms


@functools.cache
def _first_engines() -> list[Any]:
    return [each for each in instances("sqlalchemy.engine", "Engine")
            if each.dialect.name == "postgresql" and not each.dialect.is_async]


def close_connections() -> None:
    """Closes the connections of the ORMs, which a forked process must not share."""
    if has_django():
        connections = import_module("django.db").connections
        connections.close_all()
        for each in connections.all():
            if each.settings_dict["OPTIONS"].get("pool") and hasattr(each, "close_pool"):
                each.close_pool()
    for engine in _first_engines():
        engine.dispose()
