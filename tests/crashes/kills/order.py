#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""The program whose effects are counted: two inserts and a commit.

inboxd runs it as it is; tasks.py makes the same function a Celery task.
"""
import json
import sys
import time

import psycopg2


def book(db, order):
    """The pauses are there so that kills meet each moment of it."""
    with db.cursor() as cursor:
        cursor.execute("INSERT INTO orders VALUES (%s, %s)", (order["id"], order["total"]))
        time.sleep(0.002)
        cursor.execute("INSERT INTO totals VALUES (%s, %s)", (order["id"], order["total"]))
    db.commit()
    time.sleep(0.002)


def main():
    db = psycopg2.connect("")
    for line in sys.stdin:
        book(db, json.loads(json.loads(line)["message"]["body"]))
        print("ok", flush=True)


if __name__ == "__main__":
    main()
