# SPDX-License-Identifier: MIT
"""Lists the units of a suite in Python, creates its tables, or runs one unit and prints the outcome of each test.

usage: python_unit.py psycopg2|django SOURCE list|prepare|UNIT
"""
import contextlib
import os
import sys
import types
import unittest
from collections.abc import Iterator
from pathlib import Path

DJANGO_MODULES = ["transactions.tests", "transaction_hooks.tests", "select_for_update.tests", "get_or_create.tests",
                  "delete_regress.tests", "force_insert_update.tests", "bulk_create.tests", "constraints.tests",
                  "backends.tests", "backends.postgresql.test_server_side_cursors"]
# These tests connect to a server that is not ours.
LEFT_OUT = ("test_connection.PasswordLeakTestCase.",)


def tests_of(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for each in suite:
        yield from tests_of(each) if isinstance(each, unittest.TestSuite) else [each]


def load(names: list[str]) -> list[unittest.TestCase]:
    loader = unittest.TestLoader()
    tests = list(tests_of(loader.loadTestsFromNames(names)))
    if loader.errors:
        sys.exit("\n".join(map(str, loader.errors)))
    return tests


def run(name: str) -> None:
    tests = load([name])
    with contextlib.redirect_stdout(sys.stderr):
        result = unittest.TextTestRunner().run(unittest.TestSuite(tests))
    outcomes = {test.id(): "passed" for test in tests}
    for outcome, found in [("skipped", result.skipped), ("failed as expected", result.expectedFailures),
                           ("failed", result.failures), ("error", result.errors)]:
        outcomes.update({test.id(): outcome for test, _ in found})
    print(*(f"{test}: {outcome}" for test, outcome in outcomes.items()), sep="\n")
    sys.exit(not result.wasSuccessful())


def run_psycopg2(source: Path, what: str) -> None:
    os.environ["PSYCOPG2_TESTDB"] = os.environ.get("PGDATABASE", "")
    # The real package would import all test modules for each unit.
    sys.modules["tests"] = types.ModuleType("tests")
    sys.modules["tests"].__path__ = [str(source / "tests")]
    if what == "list":
        tests = load(sorted(f"tests.{file.stem}" for file in source.glob("tests/test_*.py")))
        names = dict.fromkeys(test.id().removeprefix("tests.") for test in tests)
        print(*(name for name in names if not name.startswith(LEFT_OUT)))
    elif what == "prepare":
        import psycopg2
        with psycopg2.connect("") as connection:
            connection.cursor().execute("CREATE EXTENSION hstore")
    else:
        run(f"tests.{what}")


def run_django(source: Path, what: str) -> None:
    """Django's own runner would create a new database, but inboxd intervenes most in the database of its inbox."""
    sys.path[:0] = [str(source), str(source / "tests")]
    import django.core.management
    import django.test

    modules = DJANGO_MODULES if what in ("list", "prepare") else [what]
    databases = {"default": os.environ.get("PGDATABASE"), "other": "other"}
    django.conf.settings.configure(
        DATABASES={alias: {"ENGINE": "django.db.backends.postgresql", "NAME": name}
                   for alias, name in databases.items()},
        INSTALLED_APPS=["django.contrib.contenttypes", *dict.fromkeys(name.split(".")[0] for name in modules)],
        MIGRATION_MODULES={"contenttypes": None}, DEFAULT_AUTO_FIELD="django.db.models.AutoField", USE_TZ=False)
    django.setup()
    if what == "list":
        # A TestCase runs all its tests in one transaction, so its class is one unit.
        print(*dict.fromkeys(test.id().rpartition(".")[0] if isinstance(test, django.test.TestCase) else test.id()
                             for test in load(modules) if isinstance(test, django.test.TransactionTestCase)))
    elif what == "prepare":
        for alias in databases:
            django.core.management.call_command("migrate", run_syncdb=True, database=alias)
    else:
        run(what)


if __name__ == "__main__":
    {"psycopg2": run_psycopg2, "django": run_django}[sys.argv[1]](Path(sys.argv[2]), sys.argv[3])
