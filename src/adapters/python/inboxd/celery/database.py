# SPDX-License-Identifier: MIT
"""Redirects the application's connections to inboxd's PostgreSQL proxy, for the argument --database."""
from __future__ import annotations

import contextlib
import os
from importlib import import_module
from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit

WITHOUT_TLS = {"sslrootcert": "", "channel_binding": "disable"}
_redirected: set[str] = set()
_seen: set[str] = set()


def address(parameters: dict[str, Any]) -> str:
    """Returns USER@HOST:PORT/NAME for the parameters of a libpq connection."""
    user, host, port, name = (parameters.get(each) or "" for each in ("user", "host", "port", "dbname"))
    return f"{user}@{host}:{port or 5432}/{name}"


def parameters_of(url: str) -> dict[str, Any]:
    parts = urlsplit(url)
    given = {"user": parts.username, "password": parts.password, "host": parts.hostname, "port": parts.port,
             "dbname": parts.path[1:]}
    return {**{name: unquote(str(value)) for name, value in given.items() if value}, **dict(parse_qsl(parts.query))}


def is_proxied(url: str) -> bool:
    return (urlsplit(os.environ["DATABASE_URL"]).netloc == urlsplit(url).netloc != "" or
            address(parameters_of(url)) in _redirected)


def mismatch() -> str | None:
    """Explains an argument --database that has matched no connection."""
    if not _seen or _seen & _redirected:
        return None
    return f"--database is {', '.join(_redirected)}, but the application connects to {', '.join(sorted(_seen))}"


def redirect(original: str) -> None:
    """Patches psycopg2 and psycopg, if they are installed."""
    _redirected.add(original)
    proxy = {**parameters_of(os.environ["DATABASE_URL"]), "sslmode": "disable"}

    def changes(parameters: dict[str, Any]) -> dict[str, Any]:
        _seen.add(address(parameters))
        if address(parameters) != original:
            return {}
        return {**proxy, **{name: value for name, value in WITHOUT_TLS.items() if name in parameters}}

    with contextlib.suppress(ImportError):
        old: Any = import_module("psycopg2")
        connect, dsns = old._connect, old.extensions
        old._connect = lambda dsn, **options: connect(dsns.make_dsn(dsn, **changes(dsns.parse_dsn(dsn))), **options)
    with contextlib.suppress(ImportError):
        new = import_module("psycopg")

        def redirecting(read: Any) -> Any:
            def read_changed(conninfo: str, **given: Any) -> Any:
                return read(conninfo, **{**given, **changes(new.conninfo.conninfo_to_dict(conninfo, **given))})
            return staticmethod(read_changed)

        for kind in new.Connection, new.AsyncConnection:
            kind._get_connection_params = redirecting(kind._get_connection_params)
