#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""psycopg2: a transaction begins with the first statement; `with db` ends it."""
import io
import json
import sys

import psycopg2
import psycopg2.pool

message = json.load(sys.stdin)
key = message["id"]

ORDER = "INSERT INTO orders VALUES (%s, %s)"
LINE = "INSERT INTO lines VALUES (%s, %s)"
NOTE = "INSERT INTO notes VALUES (%s, %s)"


def connect(autocommit=False, **settings):
    db = psycopg2.connect("", **settings)
    db.autocommit = autocommit
    return db


def note(db, what):
    with db, db.cursor() as c:
        c.execute(NOTE, (key, what))


def order(db, total, item):
    with db, db.cursor() as c:
        c.execute(ORDER, (key, total))
        c.execute(LINE, (key, item))


def ok():
    order(connect(), 1, "a")


def crash():
    order(connect(), 1, "a")
    sys.exit(1)


def redo():
    db = connect()
    try:
        with db, db.cursor() as c:
            c.execute(ORDER, (key, 1))
            c.execute(ORDER, (key, 1))
    except psycopg2.IntegrityError:
        order(db, 2, "b")


def caught():
    c = connect(autocommit=True).cursor()
    c.execute(ORDER, (key, 1))
    try:
        c.execute(ORDER, (key, 1))
    except psycopg2.Error as e:
        c.execute(NOTE, (key, e.pgcode))
    c.execute(LINE, (key, "a"))


def copy():
    with connect() as db:
        db.cursor().copy_expert("COPY lines FROM STDIN", io.StringIO(f"{key}\tx\n" * 3))


def prepared():
    with connect() as db:
        c = db.cursor()
        c.execute("PREPARE line AS INSERT INTO lines VALUES ($1, $2)")
        c.execute("EXECUTE line (%s, 'a')", (key,))
        c.execute("EXECUTE line (%s, 'b')", (key,))


def own():
    db = connect()
    order(db, 1, "a")
    c = db.cursor()
    c.execute("SELECT count(*) FROM orders WHERE id = %s", (key,))
    note(db, str(c.fetchone()[0]))


def second():
    db = connect()
    db.cursor().execute(ORDER, (key, 1))
    with connect() as other:
        other.cursor().execute(LINE, (key, "a"))
    db.commit()


def pool():
    connections = psycopg2.pool.ThreadedConnectionPool(3, 5, "")
    for item in "123":
        db = connections.getconn()
        with db, db.cursor() as c:
            c.execute(LINE, (key, item))
        connections.putconn(db)


def lock():
    c = connect(autocommit=True).cursor()
    c.execute("SELECT pg_advisory_lock(42)")
    c.execute(LINE, (key, "a"))
    c.execute("SELECT pg_advisory_unlock(42)")


def settings():
    with connect(options="-c TimeZone=Asia/Tokyo", client_encoding="LATIN1") as db:
        db.cursor().execute(
            "INSERT INTO notes VALUES (%s, current_setting('TimeZone')), (%s, 'é')", (key, key))


def vacuum():
    db = connect(autocommit=True)
    try:
        db.cursor().execute("VACUUM orders")
        note(db, "done")
    except psycopg2.Error as e:
        note(db, e.pgcode)


def deferred():
    db = connect()
    try:
        with db, db.cursor() as c:
            c.execute("INSERT INTO kids VALUES (%s, 'nobody')", (key,))
    except psycopg2.Error as e:
        note(db, e.pgcode)


def serializable():
    db = connect()
    try:
        db.isolation_level = psycopg2.extensions.ISOLATION_LEVEL_SERIALIZABLE
        order(db, 1, "a")
    except psycopg2.Error as e:
        db.rollback()
        db.isolation_level = None
        note(db, e.pgcode)


def readonly():
    db = connect()
    db.readonly = True
    try:
        order(db, 1, "a")
    except psycopg2.Error as e:
        db.readonly = None
        note(db, e.pgcode)
        order(db, 2, "b")


globals()[message["do"]]()
