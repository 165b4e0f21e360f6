#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""program.py [lines] [own-key]: the program of `make bench`, an insert, an update and a commit for each message.

It takes one message from standard input; with `lines` many, as inboxd gives them to a program that runs for long.  With
`own-key` it inserts the key itself, as it must where nobody does it for it.
"""
import json
import sys

import psycopg2

CLAIM = "INSERT INTO bench_inbox (consumer, key) VALUES (1, %s) ON CONFLICT DO NOTHING"
ROW = "INSERT INTO bench_row (id, account, amount, sent_us) VALUES (%(id)s, %(account)s, %(amount)s, %(sent_us)s)"
SUM = "UPDATE bench_sum SET amount = amount + %(amount)s"


def book(db, order):
    with db.cursor() as cursor:
        if "own-key" in sys.argv:
            cursor.execute(CLAIM, (order["id"],))
        if "own-key" not in sys.argv or cursor.rowcount == 1:
            cursor.execute(ROW, order)
            cursor.execute(SUM, order)
    db.commit()


def main():
    if "lines" not in sys.argv:
        order = json.load(sys.stdin)
        book(psycopg2.connect(""), order)
        return
    db = psycopg2.connect("")
    for line in sys.stdin:
        book(db, json.loads(json.loads(line)["message"]["body"]))
        print("ok", flush=True)


main()
