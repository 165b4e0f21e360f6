# SPDX-License-Identifier: MIT
"""A program whose messages are Python statements.  With the argument `lines` it runs for long, and greets."""
import json
import os
import sys
import time

import psycopg2


def say(**line):
    print(json.dumps(line), flush=True)


def sql(statement, *parameters, on=None):
    cursor = (on or db).cursor()
    cursor.execute(statement, parameters or None)
    return cursor.fetchall() if cursor.description else None


def write(value=None, on=None):
    sql("INSERT INTO t VALUES (%s, %s)", state["key"], str(state["attempt"] if value is None else value), on=on)


def commit(value=None):
    write(value)
    db.commit()


def send(body):
    say(inboxd="publish", publish=[{"routing_key": "out", "body": body}])


def end(outcome):
    """Ends the message: retry, reject, error, killed, worker_killed or hangs."""
    if outcome.endswith("killed"):
        os.kill(os.getppid() if outcome == "worker_killed" else os.getpid(), 9)
    if outcome not in CODES:
        time.sleep(600)
    sys.exit(CODES[outcome])


def run(body, **facts):
    state.update(facts)
    exec(body, {**globals(), **facts})


CODES = {"retry": 75, "reject": 65, "error": 1}
state = {}
if "lines" in sys.argv:
    exec(os.environ.get("BEFORE_HELLO", ""))
    say(inboxd="hello", protocol=2)
db = psycopg2.connect("")
if "lines" not in sys.argv:
    run(sys.stdin.read(), key=os.environ.get("INBOXD_KEY"), attempt=int(os.environ.get("INBOXD_ATTEMPT", "1")))
    sys.exit()
assert sql(os.environ["INBOXD_PROBE"]) == [(1,)]
db.commit()
exec(os.environ.get("AT_START", ""))
say(inboxd="ready", warning=os.environ.get("WARNING"))
for text in sys.stdin:
    line = json.loads(text)
    answer = {"outcome": "done", "result": "the result"}
    try:
        run(line["message"]["body"], key=line.get("key"), attempt=line["attempt"], line=line, answer=answer)
        say(**answer)
    except SystemExit as stop:
        say(outcome="reject" if stop.code == 65 else "retry", unexpected=stop.code == 1)
