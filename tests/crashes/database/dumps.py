# SPDX-License-Identifier: MIT
"""Takes dumps of a shop's database, and restores them."""
from pathlib import Path

from harness import postgres_program, run
from harness.postgres import Postgres
from shop import Shop


class Dump:
    """A plain dump is restored by psql, and any other by pg_restore."""

    def __init__(self, shop: Shop, is_plain: bool):
        self.shop, self.is_plain, self.path = shop, is_plain, Path(shop.directory, "dump")
        run([postgres_program("pg_dump"), "-Fp" if is_plain else "-Fc", "-f", self.path,
             shop.server.conninfo(shop.database)])

    def restore(self, server: Postgres) -> None:
        """The server must have the shop's role, but not its database."""
        server.sql(f"CREATE DATABASE {self.shop.database} OWNER {self.shop.name}")
        program, *options = ["psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-f"] if self.is_plain else ["pg_restore"]
        run([postgres_program(program), "-d", server.conninfo(self.shop.database), *options, self.path])

    def restore_in_new_cluster(self, server: Postgres) -> Postgres:
        server.create().start().sql(f"CREATE ROLE {self.shop.name} LOGIN")
        self.restore(server)
        return server
