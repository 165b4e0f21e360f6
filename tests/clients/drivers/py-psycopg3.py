#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""psycopg 3: parameters go apart from the text; what is executed often becomes a prepared statement."""
import json
import sys

import psycopg

message = json.load(sys.stdin)
key = message["id"]

ORDER = "INSERT INTO orders VALUES (%s, %s)"
LINE = "INSERT INTO lines VALUES (%s, %s)"


def note(db, what):
    db.execute("INSERT INTO notes VALUES (%s, %s)", (key, what))


def order(db, total, item):
    with db.transaction():
        db.execute(ORDER, (key, total))
        db.execute(LINE, (key, item))


def ok():
    with psycopg.connect() as db:
        order(db, 1, "a")


def crash():
    ok()
    sys.exit(1)


def redo():
    with psycopg.connect() as db:
        try:
            db.execute(ORDER, (key, 1))
            db.execute(ORDER, (key, 1))
        except psycopg.IntegrityError:
            db.rollback()
            order(db, 2, "b")


def caught():
    with psycopg.connect(autocommit=True) as db:
        db.execute(ORDER, (key, 1))
        try:
            db.execute(ORDER, (key, 1))
        except psycopg.Error as e:
            note(db, e.sqlstate)
        db.execute(LINE, (key, "a"))


def copy():
    with psycopg.connect() as db, db.cursor().copy("COPY lines FROM STDIN") as rows:
        for item in "xyz":
            rows.write_row((key, item))


def prepared():
    with psycopg.connect() as db:
        for i in range(8):
            db.execute(LINE, (key, str(i)), prepare=i > 5)
        db.execute("DELETE FROM lines WHERE id = %s AND item < '6'", (key,))


def own():
    with psycopg.connect() as db:
        order(db, 1, "a")
        db.commit()
        count = db.execute("SELECT count(*) FROM orders WHERE id = %s", (key,)).fetchone()[0]
        note(db, str(count))


def second():
    with psycopg.connect() as db:
        db.execute(ORDER, (key, 1))
        with psycopg.connect() as other:
            other.execute(LINE, (key, "a"))


def pool():
    """By hand: psycopg_pool is a package of its own."""
    connections = [psycopg.connect() for _ in "123"]
    for i, db in enumerate(connections):
        with db:
            db.execute(LINE, (key, str(i)))


def lock():
    with psycopg.connect(autocommit=True) as db:
        db.execute("SELECT pg_advisory_lock(42)")
        db.execute(LINE, (key, "a"))
        db.execute("SELECT pg_advisory_unlock(42)")


def settings():
    with psycopg.connect(options="-c TimeZone=Asia/Tokyo", client_encoding="LATIN1") as db:
        db.execute(
            "INSERT INTO notes VALUES (%s, current_setting('TimeZone')), (%s, %s)", (key, key, "é"))


def vacuum():
    with psycopg.connect(autocommit=True) as db:
        try:
            db.execute("VACUUM orders")
            note(db, "done")
        except psycopg.Error as e:
            note(db, e.sqlstate)


def deferred():
    with psycopg.connect(autocommit=True) as db:
        try:
            with db.transaction():
                db.execute("INSERT INTO kids VALUES (%s, 'nobody')", (key,))
        except psycopg.Error as e:
            note(db, e.sqlstate)


def serializable():
    with psycopg.connect(autocommit=True) as db:
        db.isolation_level = psycopg.IsolationLevel.SERIALIZABLE
        try:
            order(db, 1, "a")
        except psycopg.Error as e:
            db.isolation_level = None
            note(db, e.sqlstate)


def readonly():
    with psycopg.connect(autocommit=True) as db:
        db.read_only = True
        try:
            order(db, 1, "a")
        except psycopg.Error as e:
            db.read_only = None
            note(db, e.sqlstate)
            order(db, 2, "b")


globals()[message["do"]]()
