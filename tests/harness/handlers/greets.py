# SPDX-License-Identifier: MIT
"""Speaks the second protocol.  Each body is a list of answers: to the message, and to the notice of its commit.
An answer's member "do" is Python, which runs first."""
import json
import os
import sys
import time

import psycopg2

start = sys.argv[1]
time.sleep(2 if start == "late" else 0)
print(json.dumps({"inboxd": "hello", "protocol": 3 if start == "newer" else 2}), flush=True)
db = psycopg2.connect(os.environ["DATABASE_URL"])
db.autocommit = True
cursor = db.cursor()
cursor.execute(os.environ["INBOXD_PROBE"])
assert cursor.fetchone()[0] == 1
time.sleep({"dies": 1.5, "hangs": 1000}.get(start, 0))
if start in ("writes", "catches"):
    try:
        cursor.execute("BEGIN; CREATE TABLE early ()")
    except psycopg2.errors.ReadOnlySqlTransaction:
        time.sleep(0.3)
        cursor.execute("ROLLBACK")
if start in ("dies", "writes"):
    sys.exit("a module is missing")
print("has started", os.environ["INBOXD_CONSUMER"], file=sys.stderr, flush=True)
print(json.dumps({"inboxd": "ready"}), flush=True)

answers, key, goes_on = [], None, True
for line in sys.stdin:
    order = json.loads(line)
    if "message" in order:
        answers, key = json.loads(order["message"]["body"]), order["key"]
    else:
        assert order == {"inboxd": "committed"}
        key += "-after"
    answer = answers.pop(0)
    cursor.execute("INSERT INTO effect (key) VALUES (%s)", (key,))
    exec(answer.pop("do", ""))
    print("ok", json.dumps(answer), sep="\n", flush=True)
    if not goes_on:
        time.sleep(0.05)
        break
