# SPDX-License-Identifier: MIT
"""Redirects the application's connections to inboxd's PostgreSQL proxy."""
from __future__ import annotations

import contextlib
import os
from importlib import import_module
from typing import Any, Mapping
from urllib.parse import parse_qsl, unquote, urlsplit

from .forwarding import DIRECTORY, PASSWORD

# These parameters are meant for the login to the server.  Each has its variable, and its value for the proxy.
FOR_SERVER = {
    "sslrootcert": ("PGSSLROOTCERT", ""), "channel_binding": ("PGCHANNELBINDING", "disable"),
    "hostaddr": ("PGHOSTADDR", ""), "require_auth": ("PGREQUIREAUTH", "!gss"), "requirepeer": ("PGREQUIREPEER", ""),
    "sslnegotiation": ("PGSSLNEGOTIATION", "postgres"), "sslcertmode": ("PGSSLCERTMODE", "allow"),
    "gssencmode": ("PGGSSENCMODE", "disable"), "min_protocol_version": ("PGMINPROTOCOLVERSION", "3.0"),
}
_proxy: dict[str, Any] = {}
_aliases: set[tuple[str, str]] = set()  # Each is a host and a port that mean the proxy.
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


def _place(parameters: dict[str, Any]) -> tuple[str, str]:
    host = str(parameters.get("host") or os.environ.get("PGHOST", ""))
    return host, "" if host.startswith("/") else str(parameters.get("port"))


def add_alias(variables: Mapping[str, str]) -> None:
    url, host = variables.get("DATABASE_URL", ""), variables.get("PGHOST", "")
    if PASSWORD.search(url) or DIRECTORY.search(url):
        _aliases.add(_place(parameters_of(url)))
        if DIRECTORY.fullmatch(host):
            _aliases.add((host, ""))


def set_proxy(variables: Mapping[str, str]) -> None:
    _proxy.update(parameters_of(variables.get("DATABASE_URL", "")), sslmode="disable")
    _proxy["directory"] = variables.get("PGHOST", "")
    add_alias(variables)


def is_proxied(url: str) -> bool:
    given = parameters_of(url)
    return ("host" in given and _place(given) in _aliases) or address(given) in _redirected


def mismatch() -> str | None:
    """Explains an argument --database that has matched no connection."""
    if not _seen or not _redirected or _seen & _redirected:
        return None
    return f"--database is {', '.join(_redirected)}, but the application connects to {', '.join(sorted(_seen))}"


def changes(parameters: dict[str, Any]) -> dict[str, Any]:
    _seen.add(address(parameters))
    if address(parameters) in _redirected:
        names = ["host", "port", "password", "sslmode", "user", "dbname"]
    elif _place(parameters) not in _aliases or "service" in parameters or "hostaddr" in parameters:
        return {}
    elif _place(parameters)[0].startswith("/") and DIRECTORY.fullmatch(_proxy["directory"]):
        return {**_without_demands(parameters), "host": _proxy["directory"]}
    else:
        names = ["host", "port", "password", "sslmode"]
    return {**_without_demands(parameters), **{name: _proxy[name] for name in names if name in _proxy}}


def _without_demands(parameters: dict[str, Any]) -> dict[str, str]:
    of_service = ("hostaddr", "sslrootcert", "channel_binding") if "service" in parameters else ()
    return {name: value for name, (variable, value) in FOR_SERVER.items()
            if name in parameters or name in of_service or variable in os.environ}


def redirect(original: str | None) -> None:
    """Patches psycopg2 and psycopg, if they are installed.  `original` is the argument --database."""
    _redirected.update([original] if original else [])
    if not _proxy:
        set_proxy(os.environ)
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
