# SPDX-License-Identifier: MIT
"""Runs the steps of cases.py with the library for Python."""
import contextlib
import json
import os

import inboxd
import psycopg2

NEXT = os.environ["QUEUE"] + ".next"
db = psycopg2.connect(os.environ.get("OWN_URL", os.environ["DATABASE_URL"]))
db.autocommit = True
messages = []


def run(message, steps):
    def note(value):
        db.cursor().execute("INSERT INTO notes VALUES (%s, %s)", (message.key, json.dumps(value)))

    def look():
        with contextlib.closing(psycopg2.connect(os.environ["DIRECT_URL"])) as other, other.cursor() as cursor:
            cursor.execute("SELECT count(*) FROM notes WHERE key = %s", (message.key,))
            note(cursor.fetchone()[0])

    def stale():
        try:
            messages[-2].publish(NEXT, "stale")
        except RuntimeError:
            note("refused")

    def write(text):
        print(text)
        os.write(1, b"half a line")

    def throw(error):
        raise error

    actions = {
        "sql": db.cursor().execute, "note": note, "look": look, "stale": stale, "print": write, "exit": os._exit,
        "tell": lambda name: note(getattr(message, name)),
        "json": lambda: note(message.json()),
        "publish": lambda body, options: message.publish(body=body, **{"routing_key": NEXT} | options),
        "set": lambda body, options: note(inboxd.Timeouts(db).set(message.key, NEXT, body, **options)),
        "cancel": lambda: note(inboxd.Timeouts(db).cancel(message.key)),
        "echo": lambda: message.publish(NEXT, message.body, headers=message.headers),
        "hook": lambda *inner: message.after_commit(lambda: run(message, inner)),
        "first": lambda *inner: message.attempt == 1 and run(message, inner),
        "batched": lambda *inner: message.is_batched and run(message, inner),
        "retry": lambda reason, seconds: throw(inboxd.Retry(reason, delay=seconds)),
        "wait": lambda name: throw(inboxd.Wait(name)),
        "reject": lambda reason, times=1: throw(inboxd.Reject(reason * times)),
        "throw": lambda reason: throw(ValueError(reason)),
    }
    for name, *arguments in steps:
        if name == "return":
            return arguments[0]
        if name == "unfinished":
            return (each for each in steps)
        actions[name](*arguments)


def handle(message):
    messages.append(message)
    return run(message, json.loads(message.headers["steps"]))


inboxd.serve(handle, connection=db)
