# SPDX-License-Identifier: MIT
"""An application of 100 MB whose task executes Python statements, and saves the value of `seen`."""
import atexit
import json
import os
import subprocess
import time
from importlib import import_module
from pathlib import Path

import psycopg2
import sentry_sdk
import sqlalchemy
import sqlalchemy.dialects.mssql
from celery import Celery, signals

SCRATCH, URL = Path(os.environ["SCRATCH"]), os.environ[os.environ["URL_IN"]]
BALLAST = [str(n) * 20 for n in range(int(os.environ["BALLAST"]))]  # No garbage collector copies these.
FACTS = """SELECT user = current_database(), current_schema, current_setting('TimeZone'), current_setting('DateStyle'),
  current_setting('client_encoding'), current_setting('geqo'), current_setting('application_name') = 'shop'"""

engine = sqlalchemy.create_engine(URL)
orders = sqlalchemy.Table("own", sqlalchemy.MetaData(), sqlalchemy.Column("id", sqlalchemy.Text))
app = Celery(broker=os.environ["AMQP_URL"])
app.conf.task_default_queue = os.environ["QUEUE"]
if not os.environ["PATCH_IN"]:
    sentry_sdk.init(os.environ["COLLECTOR"], shutdown_timeout=10)
elif os.environ["PATCH_IN"] == "tasks":
    app.conf.imports = ["patches"]
else:
    import_module("patches")


def note(event):
    with open(SCRATCH / "events", "a") as file:
        print(event, file=file)


atexit.register(note, "atexit")
signals.worker_process_init.connect(lambda **_: note("process_init"), weak=False)
signals.worker_process_shutdown.connect(lambda **_: note("process_shutdown"), weak=False)


def sql(statement, **parameters):
    connection = psycopg2.connect(URL, **parameters)
    with connection, connection.cursor() as cursor:
        cursor.execute(statement)
        return cursor.description and cursor.fetchall()


def shell(command):
    return subprocess.run(command, shell=True, text=True, check=True, stdout=subprocess.PIPE).stdout.strip()


def with_variable(name, value):
    os.environ[name] = value
    try:
        return sql(FACTS)
    finally:
        del os.environ[name]


def leave_child(detaches):
    """Starts a process that commits for a minute."""
    if os.fork() != 0:
        return
    try:
        if detaches and (os.setsid() or os.fork()):
            return
        note(f"child {os.getpid()}")
        for _ in range(600):
            sql("INSERT INTO public.mails VALUES ('child')")
            time.sleep(0.1)
    finally:
        os._exit(0)


@app.task(name="run")
def run(name, code):
    scope = {**globals(), "seen": None}
    try:
        exec(code, scope)
    except psycopg2.Error as error:
        scope["seen"] = f"refused: {error}"
    (SCRATCH / f"{name}.new").write_text(json.dumps(scope["seen"]))
    (SCRATCH / f"{name}.new").rename(SCRATCH / name)
