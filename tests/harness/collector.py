# SPDX-License-Identifier: MIT
"""A collector of traces: each span of OTLP/HTTP in JSON becomes a row of the table span.

    collector.py FD CONNINFO

A row in the table go says how to answer instead: with a status, with "partial", or not before the row is gone ("hold").
"stall" waits likewise, and then answers 503, because the tracer may have given up and sent the request again.
"limit N" refuses a request of more than N bytes.  A refusal quotes the request's token.
"""
import json
import re
import sys
import threading
import time

import psycopg2
from psycopg2.extras import execute_values

from http_server import Answer, HttpServer

db = psycopg2.connect(sys.argv[2])
db.autocommit = True
cursor = db.cursor()
one_at_a_time, stalled_until = threading.Lock(), 0


def attributes(thing):
    return {a["key"]: next(iter(a["value"].values())) for a in thing["attributes"]}


def row(span, resource, authorization):
    assert re.fullmatch("[0-9a-f]{32} [0-9a-f]{16}", f"{span['traceId']} {span['spanId']}")
    assert time.time() - 600 < int(span["startTimeUnixNano"]) / 1e9 <= int(span["endTimeUnixNano"]) / 1e9 <= time.time()
    found = attributes(span)
    assert ("error.type" in found) == (span.get("status") == {"code": 2})
    return found.get("messaging.message.id"), json.dumps(span), json.dumps({**resource, **found}), authorization


def how():
    cursor.execute("SELECT min(how) FROM go")
    return cursor.fetchone()[0]


def respond(request):
    global stalled_until
    arrived = time.monotonic()
    assert request.path == "/v1/traces" and request.headers["Content-Type"] == "application/json"
    (spans,) = json.loads(request.body)["resourceSpans"]
    token = request.headers["Authorization"]
    with one_at_a_time:
        while (word := how()) in ("hold", "stall"):
            time.sleep(0.02)
            stalled_until = time.monotonic() if word == "stall" else 0
        word = "503" if arrived < stalled_until else word
        if word and word.startswith("limit "):
            word = "413" if len(request.body) > int(word[6:]) else None
        if word is None:
            execute_values(cursor, "INSERT INTO span VALUES %s", [
                row(span, attributes(spans["resource"]), token) for span in spans["scopeSpans"][0]["spans"]])
    reason = f"no tenant for {token}"
    partial = {"partialSuccess": {"rejectedSpans": "1", "errorMessage": reason}}
    return Answer(int(word) if word and word.isdigit() else 200,
                  json.dumps(partial if word == "partial" else {"message": reason} if word else {}).encode())


cursor.execute("CREATE TABLE span (id text, s jsonb, a jsonb, secret text); CREATE TABLE go (how text)")
HttpServer(respond, listener=int(sys.argv[1])).serve_forever()
