# SPDX-License-Identifier: MIT
"""Lets a scenario wait for results, rows and the calls of hooks."""
import os
import time

import psycopg2

from .app import SCRATCH

DEADLINE_S = int(os.environ.get("INBOXD_TEST_DEADLINE", "90"))
database = psycopg2.connect(os.environ["PROJECT_DATABASE"])
database.autocommit = True


def wait_for(condition):
    deadline = time.monotonic() + DEADLINE_S
    while not (value := condition()):
        assert time.monotonic() < deadline, "the wait is over"
        time.sleep(0.03)
    return value


def lines(name):
    with open(f"{SCRATCH}/{name}", "a+") as file:
        file.seek(0)
        return file.read().splitlines()


def rows(statement="SELECT * FROM mails"):
    with database.cursor() as cursor:
        cursor.execute(statement)
        return sorted(text for text, in cursor)


def is_parked(task):
    return rows("SELECT to_regclass('messaging.parked_view')") != [None] and any(
        task.name in each for each in rows("SELECT detail FROM messaging.parked_view WHERE state = 'failed'"))


def await_call(part):
    wait_for(lambda: any(part in each for each in lines("calls")))


def await_row(part):
    wait_for(lambda: any(part in each for each in rows()))


def outcome(result, expected=None):
    """Returns the final state, and the value or the name of the exception."""
    wait_for(result.ready)
    value = type(result.result).__name__ if isinstance(result.result, Exception) else result.result
    assert expected in (None, value), f"{result.state}: {result.result!r}"
    return result.state, value
