# SPDX-License-Identifier: MIT
"""This consumer uses no framework.  The body says what it does."""
import os

import inboxd
import psycopg2

db = psycopg2.connect(os.environ.get("CONNECT", ""))


def write(table, value):
    db.cursor().execute(f"INSERT INTO {table} VALUES (%s)", (value,))


def look():
    with psycopg2.connect(os.environ["DIRECT"]) as other, other.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM orders")
        write("mails", f"saw {cursor.fetchone()[0]}")
    other.close()


def handle(message):
    if message.properties.get("type") == "mail":
        return write("mails", f"{message.body!r} {message.headers['n']}")
    act = message.json()
    write("orders", f"{message.key} {message.attempt}")
    message.publish("nobody", "", mandatory=False, order_key="k")
    message.publish(message.routing_key, b"\xff\0", type="mail", headers={"n": message.attempt}, delay=act.get("delay"),
                    order_key="k")
    if "hook" in act:
        message.after_commit(lambda: 1 / 0)
        message.after_commit(look)
    if "reject" in act:
        print("rejects", "in a batch" if message.is_batched else "alone")
        raise inboxd.Reject(act["reject"])
    if "retry" in act and message.attempt == 1:
        raise inboxd.Retry("later", delay=act["retry"])
    return {"quotient": 6 // act.get("divisor", 1)}


inboxd.serve(handle, connection=db)
