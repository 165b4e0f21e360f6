# SPDX-License-Identifier: MIT
"""An endpoint that does not deduplicate: each POST that works leaves a row in the table effect.

    endpoint.py FD CONNINFO [PEM]

The body lists what to do for the first, the second, ... request of a key; the last word holds for all later ones:
status:N (no work), drop (no work, no answer), lose (work, no answer), cut (work, half an answer), hold (work and
answer when the table go has a row).  Other words do the work.  GET says whether it is done, or answers /N with status N.
"""
import http.server
import json
import socket
import ssl
import sys
import time

import psycopg2

db = psycopg2.connect(sys.argv[2])
db.autocommit = True


def sql(text, *args):
    with db.cursor() as cursor:
        cursor.execute(text, args)
        return cursor.rowcount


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

    def answer(self, status, body=b"", missing=0):
        self.send_response(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", len(body) + missing)
        if status in (429, 503):
            self.send_header("Retry-After", 7200)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        is_done = sql("SELECT FROM effect WHERE key = %s", self.note())
        self.answer(int(self.path[1:]) if self.path[1:].isdigit() else 200 if is_done else 404, b"found")

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        key = self.note()
        n = sql("SELECT FROM request WHERE key = %s AND method <> 'GET'", key)
        word = (body.decode("latin1").split() or [""])[:n][-1]
        self.close_connection = word in ("drop", "lose", "cut")
        while word == "hold" and not sql("SELECT FROM go"):
            time.sleep(0.02)
        if word.startswith("status:"):
            self.answer(int(word[7:]))
        elif word != "drop":
            sql("INSERT INTO effect (key, body) VALUES (%s, %s)", key, body)
            if word != "lose":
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
