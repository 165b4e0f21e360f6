# SPDX-License-Identifier: MIT
"""The databases of the test: a template with schema.sql and the inbox, and copies of it."""
import collections
import contextlib
import os
import subprocess
from pathlib import Path

import psycopg2
import psycopg2.extensions

from case import as_options

USER = "inboxd"
ROLES = ("differential_ann", "differential_bob")
# The test's own sessions do not follow the defaults of the database.
OWN_SETTINGS = {"default_transaction_isolation": "read committed", "datestyle": "ISO, MDY", "timezone": "UTC",
                "search_path": "public", "session_replication_role": "replica", "lock_timeout": "60s"}


@contextlib.contextmanager
def superuser(**parameters):
    """A cursor of a session in which each statement commits."""
    with contextlib.closing(psycopg2.connect(os.environ["INBOXD_TEST_ADMIN_CONNINFO"], **parameters)) as connection:
        connection.autocommit = True
        yield connection.cursor()


def conninfo_of(name, **parameters):
    return psycopg2.extensions.make_dsn(host=os.environ["INBOXD_TEST_PGSOCKETS"], port=os.environ["INBOXD_TEST_PGPORT"],
                                        dbname=name, user=USER, **parameters)


@contextlib.contextmanager
def template(name, build):
    """Creates the database `name`.  Afterwards it removes all whose names begin with that."""
    with superuser() as cursor:
        for role in ROLES:
            with contextlib.suppress(psycopg2.errors.DuplicateObject):
                cursor.execute(f"CREATE ROLE {role} ROLE {USER}")
        cursor.execute(f"CREATE DATABASE {name} OWNER {USER}")
        try:
            with superuser(dbname=name, user=USER) as owner:
                owner.execute(Path(__file__).with_name("schema.sql").read_text())
            subprocess.run([build / "inboxctl", "migrate", "--conninfo", conninfo_of(name)], check=True,
                           capture_output=True)
            yield
        finally:
            cursor.execute("SELECT datname FROM pg_database WHERE starts_with(datname, %s)", (name,))
            for found, in cursor.fetchall():
                cursor.execute(f"DROP DATABASE {found} WITH (FORCE)")


class Database:
    """A copy of the template, with a session of the superuser."""

    def __init__(self, name, template_name):
        self.name = name
        self.login = {}
        with superuser() as cursor:
            cursor.execute(f"CREATE DATABASE {name} OWNER {USER} TEMPLATE {template_name}")
        connection = psycopg2.connect(os.environ["INBOXD_TEST_ADMIN_CONNINFO"], dbname=name,
                                      options=as_options(OWN_SETTINGS.items()))
        connection.autocommit = True
        self.cursor = connection.cursor()
        self.sql("PREPARE all_rows AS SELECT * FROM all_rows")

    def sql(self, statement, *values):
        self.cursor.execute(statement, values or None)
        return self.cursor.fetchall() if self.cursor.description else []

    def set_defaults(self, setup):
        """Makes the defaults of a setup those of new sessions that use `login` or `conninfo`."""
        self.sql(f"ALTER DATABASE {self.name} RESET ALL")
        # Where a sequence has a cache, lastval() of the handler sql may be that of an earlier message.
        self.sql(f"ALTER SEQUENCE public.high CACHE {1 if setup.is_sql else 5}")
        self.login = {"user": USER, "database": self.name}
        if setup.by_conninfo and setup.defaults:
            self.login["options"] = as_options(setup.defaults)
            return
        for name, value in setup.defaults:
            self.sql(f"ALTER DATABASE {self.name} SET {name} = " + (value if name == "search_path" else f"'{value}'"))

    @property
    def conninfo(self):
        return conninfo_of(self.name, options=self.login.get("options"))

    @property
    def socket_path(self):
        return f"{os.environ['INBOXD_TEST_PGSOCKETS']}/.s.PGSQL.{os.environ['INBOXD_TEST_PGPORT']}"

    def start_over(self):
        self.sql("CALL start_over()")

    def rows(self):
        """How often each (table, row) is there."""
        return collections.Counter(self.sql("EXECUTE all_rows"))
