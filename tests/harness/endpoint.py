# SPDX-License-Identifier: MIT
"""An endpoint that does not deduplicate: each POST that works leaves a row in the table effect.

    endpoint.py FD CONNINFO [PEM]

The body lists what to do for the first, the second, ... request of a key; the last word holds for all later ones:
status:N (no work), drop (no work, no answer), lose (work, no answer), cut (work, half an answer), hold (work and
answer when the table go has a row), late:N (work, then status N), limit (429 beyond five requests in a second),
closed:N (status N until the table go has a row), stall (drop, when go has a row),
blocked:N (status N, when a session waits for a lock).
Other words do the work.  A further :TEXT behind N is Retry-After.
With "trace" anywhere in the body, status:N has a long answer.
GET says whether it is done, or answers /N with status N.  POST /echo/WAY answers with a value as it has arrived.
"""
import http.server
import json
import socket
import ssl
import sys
import threading
import time
import urllib.parse
import zlib

import psycopg2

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


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def log_message(self, *args):
        pass

    def note(self):
        key = self.headers["Inboxd-Key"]
        sql("INSERT INTO request VALUES (%s, %s, %s, %s, %s)", key, self.command, self.path,
            json.dumps(dict(self.headers)), self.client_address[1])
        return key

    def answer(self, status, body=b"", missing=0, after=None):
        self.send_response(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", len(body) + missing)
        if after:
            self.send_header("Retry-After", after)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        is_done = sql("SELECT FROM effect WHERE key = %s", self.note())
        self.answer(int(self.path[1:]) if self.path[1:].isdigit() else 200 if is_done else 404, b"found")

    def echo_labels(self, body):
        """The body as its labels say that it is to be read, and these labels."""
        encoding = self.headers.get("Content-Encoding", "(absent)")
        if encoding != "(absent)":
            body = zlib.decompress(body, {"gzip": 31, "deflate": 15}[encoding])
        text = body.decode(self.headers.get_content_charset("utf-8-sig"))
        self.answer(200, f"{text} {encoding} {self.headers['Content-Type']}".encode())

    def echo(self, way):
        if way in ("path", "query"):
            self.answer(200, urllib.parse.unquote_to_bytes(self.path.split("=", 1)[1]))
        elif way in self.headers:
            self.answer(200, self.headers[way].strip(" \t").encode("latin1"))
        else:
            self.answer(200, b"(absent)")

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        key = self.note()
        if self.path == "/echo/labels":
            self.echo_labels(body)
            return
        if self.path.startswith("/echo/"):
            self.echo(self.path.split("/")[2])
            return
        n = sql("SELECT FROM request WHERE key = %s AND method <> 'GET'", key)
        word = (body.decode("latin1").split() or [""])[:n][-1]
        if word in ("hold", "stall"):
            wait_for_go()
        word = "drop" if word == "stall" else word
        self.close_connection = word in ("drop", "lose", "cut")
        word, status, after = (word.split(":", 2) + ["", ""])[:3]
        after = after.replace("_", " ")
        while word == "blocked" and not sql("SELECT FROM pg_locks WHERE NOT granted"):
            time.sleep(0.02)
        if word == "limit" and not Limit.takes():
            self.answer(429, after="1")
        elif word in ("status", "blocked") or word == "closed" and not sql("SELECT FROM go"):
            self.answer(int(status), b"Traceback:\r\n" + body * 1000 if b"trace" in body else b"", after=after)
        elif word != "drop":
            sql("INSERT INTO effect (key, body) VALUES (%s, %s)", key, body)
            if word == "late":
                self.answer(int(status), after=after)
            elif word != "lose":
                self.answer(201, b"made", word == "cut")

    do_PUT = do_POST


server = http.server.ThreadingHTTPServer(("", 0), Handler, False)
server.socket = socket.socket(fileno=int(sys.argv[1]))
server.handle_error = lambda *args: None  # clients are killed
if len(sys.argv) > 3:
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=sys.argv[3])
    context.load_cert_chain(sys.argv[3])
    context.verify_mode = ssl.CERT_REQUIRED
    server.socket = context.wrap_socket(server.socket, server_side=True)
sql("CREATE TABLE request (key text, method text, path text, headers jsonb, port integer, "
    "at timestamptz DEFAULT clock_timestamp()); CREATE TABLE go ()")
server.serve_forever()
