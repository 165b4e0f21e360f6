# SPDX-License-Identifier: MIT
"""This consumer uses no framework, and leaves commit and rollback to the library."""
import inboxd
import psycopg2

db = psycopg2.connect("")


def handle(message):
    db.cursor().execute("INSERT INTO orders VALUES (%s)", (f"{message.key} {message.attempt}",))
    message.json()


inboxd.serve(handle, connection=db)
