# SPDX-License-Identifier: MIT
"""Runs a unit of a suite on one side of the comparison: directly, or under `inboxctl once`."""
import contextlib
import dataclasses
import os
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Optional

import harness

# Autovacuum would change plans at random times, and a subscription would connect to the machine's default server.
SETTINGS = ["fsync=off", "autovacuum=off", "max_prepared_transactions=10", "max_logical_replication_workers=0"]
DATABASE, OTHER_DATABASE = "regression", "other"
TIMED_OUT = -1


@dataclasses.dataclass
class Unit:
    name: str
    command: list[str]
    input: Path = Path(os.devnull)


@dataclasses.dataclass
class Result:
    code: int
    output: str


class Side(contextlib.ExitStack):
    """Each side has its own server, because suites create roles and look at the sessions of the whole server."""

    def __init__(self, commit: Optional[str]) -> None:
        super().__init__()
        self.commit = commit
        self.logs = Path(os.environ["INBOXD_TEST_DIR"], commit or "direct")

    def start(self) -> None:
        options = [word for setting in SETTINGS for word in ("--set", setting)]
        self.enter_context(harness.Servers(f"{self.logs}-servers").running(*options))
        self.admin = os.environ["INBOXD_TEST_ADMIN_CONNINFO"]
        host, port = self.setting("unix_socket_directories"), self.setting("port")
        self.conninfo = f"host={host} port={port} user=postgres dbname={DATABASE}"
        self.environment = {name: value for name, value in os.environ.items()
                            if name in ("PATH", "INBOXD_TEST_SHARED") or name.endswith("SAN_OPTIONS")}
        self.environment.update(PGHOST=host, PGPORT=port, PGUSER="postgres", PGDATABASE=DATABASE, LC_ALL="C.UTF-8")
        # The server reads and writes files here, and may have no access to the checkout.
        self.directory = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="inboxd-suites.")))
        self.server_user = Path(self.setting("data_directory")).owner()
        shutil.chown(self.directory, self.server_user)
        # Some scripts print the catalog, so both sides get the schema of inboxd, while their OIDs are still equal.
        harness.run([harness.present().inboxctl, "migrate", "--conninfo", f"{self.conninfo} dbname=template1"])

    def setting(self, name: str) -> str:
        return harness.administer(f"SHOW {name}", conninfo=self.admin)[0][0]

    def renew_databases(self) -> None:
        for name, database in harness.administer("SELECT gid, database FROM pg_prepared_xacts", conninfo=self.admin):
            harness.administer("ROLLBACK PREPARED %s", name, conninfo=self.admin, dbname=database)
        for database, template in (DATABASE, "template1"), (OTHER_DATABASE, "template0"):
            harness.administer(f"DROP DATABASE IF EXISTS {database} WITH (FORCE)", conninfo=self.admin)
            harness.administer(f"CREATE DATABASE {database} TEMPLATE {template}", conninfo=self.admin)

    def run(self, suite: str, unit: Unit, variables: dict[str, str]) -> Result:
        """Keeps the unit's standard output in NAME.out, and its standard error and that of inboxctl in NAME.log."""
        stem = self.logs / suite / unit.name
        stem.parent.mkdir(parents=True, exist_ok=True)
        # The variables are set inside the job, because `once` removes those of libpq.
        command = ["env", *(f"{name}={value}" for name, value in variables.items()), *unit.command]
        if self.commit in ("real", "at_end"):
            command = [harness.present().inboxctl, "once", "--conninfo", self.conninfo, "--commit", self.commit,
                       "--consumer", suite, "--key", unit.name, "--", *command]
        with open(unit.input, "rb") as source, open(f"{stem}.out", "wb") as output:
            process = harness.Process(command, f"{stem}.log", stdin=source, stdout=output, env=self.environment,
                                      cwd=self.directory)
        try:
            code = process.wait(harness.DEADLINE_S)
        except subprocess.TimeoutExpired:
            code = TIMED_OUT
        finally:
            process.kill()
        text = Path(f"{stem}.out").read_text("utf-8", "backslashreplace")
        return Result(code, text.replace(str(self.directory), "DIRECTORY"))
