# SPDX-License-Identifier: MIT
"""Creates the databases of the test: each has schema.sql and the inbox."""
import collections
import contextlib
import json
import os
from pathlib import Path

import psycopg2

from case import as_options
from harness import administer, query, run

ROLES = ("differential_ann", "differential_bob")
# The test's own sessions do not follow the defaults of the database.
OWN_SETTINGS = {"default_transaction_isolation": "read committed", "datestyle": "ISO, MDY", "timezone": "UTC",
                "search_path": "public", "session_replication_role": "replica", "lock_timeout": "60s"}
STAMPS = {"at": "time", "until": "time", "tx": "id"}  # these columns hold the time or the id of a transaction


def create_roles():
    for role in ROLES:
        with contextlib.suppress(psycopg2.errors.DuplicateObject):
            administer(f"CREATE ROLE {role}")


def ranked(rows):
    """Replaces each time and id in a list of (table, row) by its rank: two runs agree only in equality and order."""
    stamps = [(STAMPS[name], int(value) if name == "tx" else value, row, name)
              for _, row in rows for name, value in row.items() if name in STAMPS and value is not None]
    ranks = collections.defaultdict(dict)
    for kind, value, row, name in sorted(stamps, key=lambda stamp: stamp[:2]):
        row[name] = f"{kind} {ranks[kind].setdefault(value, len(ranks[kind]) + 1)}"
    return [(table, json.dumps(row)) for table, row in rows]


class Database:
    """Holds a database of a site, with a session of the superuser."""

    def __init__(self, site, name):
        self.site, self.name = site, name
        self.login = {}
        self.schemas = ()  # these hold the objects of a backlog
        administer(f"GRANT {', '.join(ROLES)} TO {site.name}")
        with contextlib.closing(site.connect(dbname=name)) as owner:
            query(owner, Path(__file__).with_name("schema.sql").read_text())
        run([site.build.inboxctl, "migrate", "--conninfo", self.conninfo])
        self.connection = site.connect("postgres", dbname=name, options=as_options(OWN_SETTINGS.items()))
        self.sql("PREPARE all_rows AS SELECT * FROM all_rows; LISTEN differential")

    def sql(self, statement, *values):
        return query(self.connection, statement, *values)

    def set_defaults(self, setup):
        """Makes the defaults of a setup those of new sessions that use `login` or `conninfo`."""
        self.sql(f"ALTER DATABASE {self.name} RESET ALL")
        # Where a sequence has a cache, lastval() of the handler sql may be that of an earlier message.
        self.sql(f"ALTER SEQUENCE public.high CACHE {1 if setup.is_sql else 5}")
        self.login = {"user": self.site.name, "database": self.name}
        if setup.by_conninfo and setup.defaults:
            self.login["options"] = as_options(setup.defaults)
            return
        for name, value in setup.defaults:
            self.sql(f"ALTER DATABASE {self.name} SET {name} = " + (value if name == "search_path" else f"'{value}'"))

    @property
    def conninfo(self):
        return self.site.conninfo(dbname=self.name, host=os.environ["INBOXD_TEST_PGSOCKETS"],
                                  options=self.login.get("options"))

    @property
    def socket_path(self):
        return f"{os.environ['INBOXD_TEST_PGSOCKETS']}/.s.PGSQL.{os.environ['INBOXD_TEST_PGPORT']}"

    def start_over(self, schema):
        """Resets the tables, and replaces the objects of the last backlog by those of `schema`."""
        self.sql("CALL start_over()")
        for name in self.schemas:
            self.sql(f"DROP SCHEMA {name} CASCADE")
        self.schemas = (self.site.name, ROLES[0]) if schema else ()
        for name in self.schemas:
            self.sql(f"CREATE SCHEMA AUTHORIZATION {name}")
        self.change(schema)
        self.connection.notifies.clear()

    def change(self, statements):
        """Runs statements as the owner."""
        if statements:
            self.sql(f'SET LOCAL ROLE {self.site.name}; SET LOCAL search_path = "$user", public; {statements}')

    def backlog_rows(self):
        """Lists the rows of the backlog's tables, and its notifications."""
        tables = self.sql("SELECT schemaname, tablename FROM pg_tables WHERE schemaname IN %s", self.schemas)
        rows = [(f"{schema}.{name}".removeprefix(f"{self.site.name}."), row)
                for schema, name in tables for row, in self.sql(f"SELECT to_json(t) FROM {schema}.{name} t")]
        self.sql("NOTIFY differential, 'end'")  # All earlier notifications arrive before this one.
        return ranked(rows) + [("NOTIFY", each.payload) for each in self.connection.notifies if each.payload != "end"]

    def rows(self):
        """Counts how often each (table, row) occurs."""
        return collections.Counter(self.sql("EXECUTE all_rows") + (self.backlog_rows() if self.schemas else []))
