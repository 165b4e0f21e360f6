# SPDX-License-Identifier: MIT
"""Interprets the steps of framework.py under Celery.  It knows nothing of inboxd."""
import contextlib
import json
import os
import time

import psycopg2
import sqlalchemy
from celery import Celery, signals

app = Celery(broker=os.environ["AMQP_URL"])
other, engine = (sqlalchemy.create_engine(os.environ[name], isolation_level="AUTOCOMMIT", pool_pre_ping=True)
                 for name in ("OTHER_URL", "DATABASE_URL"))


def note(name, value=None):
    with open(f"{os.environ['SCRATCH']}/notes", "a") as file:
        file.write(json.dumps([name, value]) + "\n")


@signals.worker_ready.connect
def on_ready(**_):
    note("started")


def ask(db, statement):
    result = db.execute(sqlalchemy.text(statement))
    return result.scalar() if result.returns_rows and result.keys() else None


@app.task(name="run")
def run(steps):
    with engine.connect() as db:
        for step, *text in steps:
            if step == "sql":
                with contextlib.suppress(psycopg2.Error):
                    db.connection.cursor().execute(*text)
            elif step == "show":
                note("saw", ask(db, *text))
            elif step == "other":
                with other.connect() as second:
                    note("saw", ask(second, *text))
            elif step == "variable":
                note("saw", dict(os.environ).get(*text, "sandbox"))
            elif step == "send":
                app.send_task("word", [f"<{text[0]}>"], queue="out")
            elif step == "add":
                total = ask(db, "TABLE total")
                time.sleep(0.01)
                ask(db, f"UPDATE total SET n = {total + 1}")
            else:
                note(*text)
        db.invalidate()
