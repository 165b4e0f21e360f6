#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""SQLAlchemy over psycopg2: asks the server about itself at first, and keeps connections in a pool."""
import json
import sys

from sqlalchemy import create_engine, exc, text

message = json.load(sys.stdin)
key = message["id"]
settings_of_session = {"options": "-c TimeZone=Asia/Tokyo", "client_encoding": "LATIN1"}
engine = create_engine(
    "postgresql://", connect_args=settings_of_session if message["do"] == "settings" else {})

ORDER = "INSERT INTO orders VALUES (:id, :total)"
LINE = "INSERT INTO lines VALUES (:id, :item)"
NOTE = "INSERT INTO notes VALUES (:id, :what)"


def run(db, sql, **parameters):
    return db.execute(text(sql), {"id": key, **parameters})


def note(what):
    with engine.begin() as db:
        run(db, NOTE, what=what)


def order(total, item, **options):
    with engine.connect().execution_options(**options) as db, db.begin():
        run(db, ORDER, total=total)
        run(db, LINE, item=item)


def autocommit():
    return engine.connect().execution_options(isolation_level="AUTOCOMMIT")


def ok():
    order(1, "a")


def crash():
    order(1, "a")
    sys.exit(1)


def redo():
    try:
        with engine.begin() as db:
            run(db, ORDER, total=1)
            run(db, ORDER, total=1)
    except exc.IntegrityError:
        order(2, "b")


def caught():
    with autocommit() as db:
        run(db, ORDER, total=1)
        try:
            run(db, ORDER, total=1)
        except exc.DBAPIError as e:
            run(db, NOTE, what=e.orig.pgcode)
        run(db, LINE, item="a")


def copy():
    """It has no COPY; this is its executemany."""
    with engine.begin() as db:
        db.execute(text(LINE), [{"id": key, "item": item} for item in "xyz"])


def prepared():
    with engine.begin() as db:
        for item in "ab":
            run(db, LINE, item=item)


def own():
    order(1, "a")
    with engine.connect() as db:
        count = run(db, "SELECT count(*) FROM orders WHERE id = :id").scalar()
    note(str(count))


def second():
    with engine.begin() as db:
        run(db, ORDER, total=1)
        with engine.begin() as other:
            run(other, LINE, item="a")


def pool():
    connections = [engine.connect() for _ in "123"]
    for i, db in enumerate(connections):
        with db.begin():
            run(db, LINE, item=str(i))


def lock():
    with autocommit() as db:
        run(db, "SELECT pg_advisory_lock(42)")
        run(db, LINE, item="a")
        run(db, "SELECT pg_advisory_unlock(42)")


def settings():
    with engine.begin() as db:
        run(db, "INSERT INTO notes VALUES (:id, current_setting('TimeZone')), (:id, :what)", what="é")


def vacuum():
    try:
        with autocommit() as db:
            run(db, "VACUUM orders")
        note("done")
    except exc.DBAPIError as e:
        note(e.orig.pgcode)


def deferred():
    try:
        with engine.begin() as db:
            run(db, "INSERT INTO kids VALUES (:id, 'nobody')")
    except exc.DBAPIError as e:
        note(e.orig.pgcode)


def serializable():
    try:
        order(1, "a", isolation_level="SERIALIZABLE")
    except exc.DBAPIError as e:
        note(e.orig.pgcode)


def readonly():
    try:
        order(1, "a", postgresql_readonly=True)
    except exc.DBAPIError as e:
        note(e.orig.pgcode)
        order(2, "b")


globals()[message["do"]]()
