# SPDX-License-Identifier: MIT
"""Creates the databases of the test: each has schema.sql and the inbox."""
import collections
import contextlib
import os
from pathlib import Path

import psycopg2

from case import as_options
from harness import administer, query, run

ROLES = ("differential_ann", "differential_bob")
# The test's own sessions do not follow the defaults of the database.
OWN_SETTINGS = {"default_transaction_isolation": "read committed", "datestyle": "ISO, MDY", "timezone": "UTC",
                "search_path": "public", "session_replication_role": "replica", "lock_timeout": "60s"}


def create_roles():
    for role in ROLES:
        with contextlib.suppress(psycopg2.errors.DuplicateObject):
            administer(f"CREATE ROLE {role}")


class Database:
    """Holds a database of a site, with a session of the superuser."""

    def __init__(self, site, name):
        self.site, self.name = site, name
        self.login = {}
        administer(f"GRANT {', '.join(ROLES)} TO {site.name}")
        with contextlib.closing(site.connect(dbname=name)) as owner:
            query(owner, Path(__file__).with_name("schema.sql").read_text())
        run([site.build.inboxctl, "migrate", "--conninfo", self.conninfo])
        self.connection = site.connect("postgres", dbname=name, options=as_options(OWN_SETTINGS.items()))
        self.sql("PREPARE all_rows AS SELECT * FROM all_rows")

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

    def start_over(self):
        self.sql("CALL start_over()")

    def rows(self):
        """Counts how often each (table, row) occurs."""
        return collections.Counter(self.sql("EXECUTE all_rows"))
