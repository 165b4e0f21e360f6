# SPDX-License-Identifier: MIT
"""Has tasks that Celery sends again.  Each takes an entity and a version, and writes them as a row."""
import contextlib
import os

import psycopg2
from celery import Celery

app = Celery("accounts", broker=os.environ["AMQP_URL"])
app.conf.task_default_queue = "q"


def write(entity, version):
    with contextlib.closing(psycopg2.connect(os.environ["DATABASE_URL"])) as db, db:
        db.cursor().execute("INSERT INTO t (id) VALUES (%s)", [f"{entity}:{version}"])


app.task(name="plain")(write)
app.task(name="limited", rate_limit="3/s")(write)


@app.task(name="flaky", bind=True)
def flaky(task, entity, version):
    if task.request.retries < 2:
        raise task.retry(countdown=0)
    write(entity, version)
