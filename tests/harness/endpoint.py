# SPDX-License-Identifier: MIT
"""An endpoint that does not deduplicate: each POST that works leaves a row in the table effect.

    endpoint.py FD CONNINFO [PEM]

The body lists what to do for the first, the second, ... request of a key; the last word holds for all later ones:
status:N (no work), drop (no work, no answer), lose (work, no answer), cut (work, half an answer), hold (work and
answer when the table go has a row), late:N (work, then status N), limit (429 beyond five requests in a second),
closed:N (status N until the table go has a row), stall (drop, when go has a row),
blocked:N (status N, when a session waits for a lock; then the table answered gets a row).
Other words do the work.  A further :TEXT behind N is Retry-After.
With "trace" anywhere in the body, status:N has a long answer.
GET says whether it is done, or answers /N with status N.  POST /echo/WAY answers with a value as it has arrived.
POST /raw sends its body back as the whole answer, with the status line and the headers.
"""
import json
import sys
import threading
import time
import urllib.parse
import zlib

import psycopg2

from http_server import Answer, HttpServer

db = psycopg2.connect(sys.argv[2])
db.autocommit = True


def sql(text, *args):
    with db.cursor() as cursor:
        cursor.execute(text, args)
        return cursor.rowcount


class Limit:
    """Five requests in a second, which begins with the first of them."""
    lock = threading.Lock()
    until = taken = 0

    @classmethod
    def takes(cls):
        with cls.lock:
            if time.monotonic() >= cls.until:
                cls.until, cls.taken = time.monotonic() + 1, 0
            cls.taken += 1
            return cls.taken <= 5


def wait_for_go(lock=threading.Lock()):
    """Hundreds may wait, and one of them asks."""
    with lock:
        while not sql("SELECT FROM go"):
            time.sleep(0.02)


def answer(status, body=b"", after=None):
    return Answer(status, body, {"Content-Type": "text/plain", "Retry-After": after or None})


def echo(request, way):
    headers, body = request.headers, request.body
    if way == "labels":  # The body as its labels say that it is to be read, and these labels.
        encoding = headers.get("Content-Encoding", "(absent)")
        if encoding != "(absent)":
            body = zlib.decompress(body, {"gzip": 31, "deflate": 15}[encoding])
        return f"{body.decode(headers.get_content_charset('utf-8-sig'))} {encoding} {headers['Content-Type']}".encode()
    if way in ("path", "query"):
        return urllib.parse.unquote_to_bytes(request.path.split("=", 1)[1])
    return headers.get(way, "(absent)").strip(" \t").encode("latin1")


def follow(request, key):
    """Does what the body lists for this request of the key."""
    body = request.body
    n = sql("SELECT FROM request WHERE key = %s AND method <> 'GET'", key)
    word = (body.decode("latin1").split() or [""])[:n][-1]
    if word in ("hold", "stall"):
        wait_for_go()
    if word in ("drop", "stall"):
        return None
    word, status, after = (word.split(":", 2) + ["", ""])[:3]
    after = after.replace("_", " ")
    if word == "blocked":
        while not sql("SELECT FROM pg_locks WHERE NOT granted"):
            time.sleep(0.02)
        request.connection.sendall(
            f"HTTP/1.1 {status} No\r\nRetry-After: {after}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n".encode())
        sql("INSERT INTO answered DEFAULT VALUES")
        return None
    if word == "limit" and not Limit.takes():
        return answer(429, after="1")
    if word == "status" or word == "closed" and not sql("SELECT FROM go"):
        return answer(int(status), b"Traceback:\r\n" + body * 1000 if b"trace" in body else b"", after)
    sql("INSERT INTO effect (key, body) VALUES (%s, %s)", key, body)
    if word == "late":
        return answer(int(status), after=after)
    if word == "cut":
        return b"HTTP/1.1 201 Created\r\nContent-Type: text/plain\r\nContent-Length: 5\r\n\r\nmade"
    return None if word == "lose" else answer(201, b"made")


def respond(request):
    key, path = request.headers["Inboxd-Key"], request.path
    sql("INSERT INTO request VALUES (%s, %s, %s, %s, %s)", key, request.method, path,
        json.dumps(dict(request.headers)), request.client_port)
    if request.method == "GET":
        is_done = sql("SELECT FROM effect WHERE key = %s", key)
        return answer(int(path[1:]) if path[1:].isdigit() else 200 if is_done else 404, b"found")
    if path.startswith("/echo/"):
        return answer(200, echo(request, path.split("/")[2]))
    return request.body if path == "/raw" else follow(request, key)


server = HttpServer(respond, ("GET", "POST", "PUT"), keeps_alive=True, listener=int(sys.argv[1]),
                    pem=sys.argv[3] if len(sys.argv) > 3 else None)
server.handle_error = lambda *args: None  # tests also stop the database
sql("CREATE TABLE request (key text, method text, path text, headers jsonb, port integer, "
    "at timestamptz DEFAULT clock_timestamp()); CREATE TABLE answered (); CREATE TABLE go ()")
server.serve_forever()
