# SPDX-License-Identifier: MIT
"""Controls the private PostgreSQL and RabbitMQ of tests/servers.sh.  The environment has their addresses."""
import contextlib
import os
import re
import socket
from pathlib import Path

import psycopg2
import psycopg2.extensions

from .builds import ROOT
from .processes import DEADLINE_S, run

psycopg2.extensions.register_type(psycopg2.extensions.new_type(
    psycopg2.BINARY.values, "BYTES", lambda text, _: None if text is None else bytes.fromhex(text[2:])))


class Servers:
    """Controls the servers of a directory, by default those that are in use."""

    def __init__(self, directory=None):
        self.directory = Path(directory or os.environ["INBOXD_TEST_SERVERS"])

    def control(self, command, *arguments):
        """Runs a command of tests/servers.sh, such as end or begin."""
        # At its end, tests/run.py kills each process that has INBOXD_TEST_SHARED.  The servers do not get the variable,
        # because they must first remove their data.
        run(["env", "-u", "INBOXD_TEST_SHARED", ROOT / "tests/servers.sh", command, self.directory, *arguments],
            timeout=None, stdout=None, stderr=None)

    def variables(self):
        return dict(re.findall(r"^export (\w+)='(.*)'$", (self.directory / "env").read_text(), re.M))

    def use(self):
        """Sites that are made from now on have these servers."""
        os.environ.update(self.variables())

    @contextlib.contextmanager
    def running(self, *options):
        """Starts the servers, and lets new sites use them.  They also stop if this process is killed."""
        try:
            self.control("start", "--owner", str(os.getpid()), *options)
            self.use()
            yield self
        finally:
            self.control("stop")

    def rabbitmqctl(self, *arguments):
        return run([self.directory / "rabbitmqctl", *arguments]).stdout

    def port(self, server):
        return (self.directory / f"{server}.port").read_text().strip()

    def pid(self, server):
        return int((self.directory / f"{server}.pid").read_text().split()[0])


def console(expression, node="rabbitmq", check=True):
    """Evaluates an Erlang expression in the broker, and returns its value as text."""
    with socket.socket(socket.AF_UNIX) as connection:
        # With a time limit, connect() would fail at once while the listener's backlog is full.
        connection.connect(os.environ["INBOXD_TEST_CONSOLE"] + node.removeprefix("rabbitmq"))
        connection.settimeout(DEADLINE_S)
        connection.sendall(expression.encode() + b".\n")
        with connection.makefile() as lines:
            answer = lines.readline().strip()
    if check and answer.startswith("error "):
        raise AssertionError(f"{expression}: {answer}")
    return answer


def postgres_program(name):
    """Returns the path of psql or pg_dump in the same version as the server."""
    versions = sorted(Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: float(path.parent.name))
    return Path(os.environ.get("INBOXD_TEST_PGBIN") or versions[-1]) / name


def connect(conninfo=None, **changes):
    """Opens a session in autocommit mode, by default as the superuser."""
    connection = psycopg2.connect(conninfo or os.environ["INBOXD_TEST_ADMIN_CONNINFO"], client_encoding="UTF8",
                                  **changes)
    connection.autocommit = True
    return connection


def query(connection, statement, *parameters):
    """Returns the rows of a statement, as tuples; %s stands for a parameter."""
    with connection.cursor() as cursor:
        cursor.execute(statement, parameters or None)
        return cursor.fetchall() if cursor.description is not None else []


def administer(statement, *parameters, **changes):
    """Runs a statement in a new session of the superuser, and returns its rows.  `changes` go to connect()."""
    with contextlib.closing(connect(**changes)) as connection:
        return query(connection, statement, *parameters)
