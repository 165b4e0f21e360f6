# SPDX-License-Identifier: MIT
"""Says for each suite where it comes from, which units it has, and what these need."""
import abc
import os
import re
import shutil
import sys
from pathlib import Path
from typing import Optional

import harness
from sides import Result, Side, Unit

HERE = Path(__file__).parent
PACKAGES = harness.ROOT / "build/suites"


def fetch(kind: str, package: str) -> Path:
    harness.run([HERE / "fetch.sh", PACKAGES, kind, package], timeout=None)
    return PACKAGES / package


class Suite(abc.ABC):
    name: str
    package: str  # This source package of Debian has the tests.
    least: int  # In a complete run, so many units must pass directly.

    def __init__(self, source: Optional[Path], server_version: int) -> None:
        self.server_version = server_version
        self.source = source or fetch("source", self.package.format(version=server_version))

    @abc.abstractmethod
    def units(self) -> list[Unit]:
        """Returns all units in the order in which they run."""

    @abc.abstractmethod
    def prepare(self, side: Side) -> dict[str, str]:
        """Creates the files and tables that the units need, and returns their environment variables."""

    def needed_for(self, chosen: list[Unit]) -> list[Unit]:
        return chosen

    def has_passed(self, unit: Unit, result: Result) -> bool:
        return result.code == 0


class Postgres(Suite):
    """A unit is one regression script, and its result is all that psql prints."""
    name, package, least = "postgres", "postgresql-{version}", 190

    @property
    def tests(self) -> Path:
        return self.source / "src/test/regress"

    def units(self) -> list[Unit]:
        groups = re.findall(r"^test:(.*)", (self.tests / "parallel_schedule").read_text(), re.M)
        psql = ["sh", "-c", 'exec "$0" -Xaq -v HIDE_TABLEAM=on -v HIDE_TOAST_COMPRESSION=on 2>&1',
                str(harness.postgres_program("psql"))]
        return [Unit(name, ["env", f"PGAPPNAME=pg_regress/{name}", *psql], self.tests / f"sql/{name}.sql")
                for name in " ".join(groups).split()]

    def needed_for(self, chosen: list[Unit]) -> list[Unit]:
        """A script may use the tables of any earlier one."""
        units = self.units()
        return units[:units.index(chosen[-1]) + 1]

    def prepare(self, side: Side) -> dict[str, str]:
        version, directory = self.server_version, side.directory
        headers = fetch("binary", f"postgresql-server-dev-{version}") / f"usr/include/postgresql/{version}/server"
        # Only the generated headers come from the binary package, whose minor version may differ.
        harness.run(["cc", "-shared", "-fPIC", "-D_GNU_SOURCE", "-I", self.source / "src/include", "-I", headers,
                     "-o", directory / "regress.so", self.tests / "regress.c"])
        for name in "autoinc.so", "refint.so":
            shutil.copy(f"/usr/lib/postgresql/{version}/lib/{name}", directory)
        shutil.copytree(self.tests / "data", directory / "data")
        (directory / "results").mkdir()
        for path in [*directory.glob("*"), *directory.glob("data/*")]:
            shutil.chown(path, side.server_user)
        return {"PGTZ": "America/Los_Angeles", "PGDATESTYLE": "Postgres, MDY", "PG_DLSUFFIX": ".so",
                "PGOPTIONS": "-c intervalstyle=postgres_verbose",
                **dict.fromkeys(["PG_ABS_SRCDIR", "PG_ABS_BUILDDIR", "PG_LIBDIR"], str(directory))}

    def has_passed(self, unit: Unit, result: Result) -> bool:
        files = [self.tests / f"expected/{unit.name}.out", *self.tests.glob(f"expected/{unit.name}_[0-9].out")]
        return any(file.read_text("utf-8", "backslashreplace") == result.output for file in files)


class PythonSuite(Suite):
    """The result of a unit is the outcome of each of its tests."""

    def command(self, *arguments: str) -> list[str]:
        return [sys.executable, "-X", f"pycache_prefix={PACKAGES}/pycache", str(HERE / "python_unit.py"), self.name,
                str(self.source), *arguments]

    def units(self) -> list[Unit]:
        # The list is made without a server.
        names = harness.run(self.command("list"), env={"PGHOST": os.devnull}).stdout.split()
        return [Unit(name, self.command(name)) for name in names]

    def prepare(self, side: Side) -> dict[str, str]:
        harness.run(self.command("prepare"), env=side.environment)
        return {}

    def has_passed(self, unit: Unit, result: Result) -> bool:
        return result.code == 0 and ": passed\n" in result.output


class Psycopg2(PythonSuite):
    name, package, least = "psycopg2", "psycopg2", 650


class Django(PythonSuite):
    name, package, least = "django", "python-django", 150


class Node(Suite):
    """A unit is one file of the integration tests, and its result is its exit code."""
    name, package, least = "node", "node-postgres", 55

    @property
    def tests(self) -> Path:
        found = sorted(self.source.glob("**/test/integration/client"))
        assert found, f"{self.source} has no integration tests"
        return found[0].parent

    def units(self) -> list[Unit]:
        node = ["sh", "-c", 'exec node --require "$0" "$1" >&2', str(HERE / "own_servers.cjs")]
        files = sorted(str(file.relative_to(self.tests)) for file in self.tests.rglob("*-tests.js"))
        return [Unit(file.removesuffix("-tests.js"), [*node, f"node_modules/pg/test/integration/{file}"])
                for file in files]

    def prepare(self, side: Side) -> dict[str, str]:
        modules = side.directory / "node_modules"
        # The package is not installed, because it depends on Debian's own build of Node.js.
        shutil.copytree(fetch("binary", "node-pg") / "usr/share/nodejs", modules, symlinks=True)
        for name in "test", "script":
            shutil.copytree(self.tests.parents[1] / name, modules / "pg" / name, dirs_exist_ok=True)
        # The runner sets an empty callback in a way that version 3 of the module async refuses.
        runner = modules / "pg/test/suite.js"
        runner.write_text(re.sub(r".*\.drain = .*", "", runner.read_text("utf-8")), "utf-8")
        variables = {"PGTESTNOSSL": "1", "NODE_PATH": "/usr/share/nodejs:/usr/lib/nodejs"}
        harness.run(["node", modules / "pg/script/create-test-tables.js"], env=side.environment | variables)
        return variables


SUITES: dict[str, type[Suite]] = {suite.name: suite for suite in (Psycopg2, Node, Django, Postgres)}
