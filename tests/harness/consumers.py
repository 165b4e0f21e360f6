# SPDX-License-Identifier: MIT
"""Gives the tests of scheduling and of the history a consumer, its messages and an endpoint."""
import collections
import json
import sys
import threading
import time
import unittest

import pika
import psycopg2.errors

from .http_server import Answer, HttpServer
from .sites import Site

SCHEMA = """
CREATE TABLE t (id text, tenant text, n integer CHECK (n >= 0), serial serial, tx xid8 DEFAULT pg_current_xact_id(),
  backend integer DEFAULT pg_backend_pid(), began timestamptz DEFAULT now(), at timestamptz DEFAULT clock_timestamp());
GRANT ALL ON t, t_serial_seq TO PUBLIC"""
SQL = {"statement": "INSERT INTO t (id, tenant, n) SELECT $1, $2, $3 FROM pg_sleep($4)",
       "parameters": ["json:/id", "json:/tenant", "json:/n", "json:/sleep"]}
PROGRAM = {"long_running": True, "command": [sys.executable, "-c", """
import json, os, sys, psycopg2
db = psycopg2.connect("")
for line in sys.stdin:
    m = json.loads(json.loads(line)["message"]["body"])
    if m["n"] < 0:
        os.kill(os.getppid(), 9)
        break
    db.cursor().execute("INSERT INTO t (id, tenant, n) VALUES (%(id)s, %(tenant)s, %(n)s)", m)
    db.commit()
    print('{"outcome": "done"}', flush=True)
"""]}
Call = collections.namedtuple("Call", "id tenant at status beside key")


class Endpoint(HttpServer):
    """Records each call with the number of its tenant's other calls.  It answers only while `is_open` is set."""

    def __init__(self):
        super().__init__(self.call, keeps_alive=True)
        self.calls, self.refused, self.running = [], set(), collections.Counter()
        self.lock, self.is_open = threading.Lock(), threading.Event()
        self.is_open.set()
        self.options = {"handler": "http", "options": {"url": self.url + "/"}}

    def call(self, request):
        m = json.loads(request.body)
        status = 429 if m["tenant"] in self.refused else 200
        with self.lock:
            self.calls.append(Call(m["id"], m["tenant"], time.monotonic(), status, self.running[m["tenant"]],
                                   request.headers["Idempotency-Key"]))
            self.running[m["tenant"]] += 1
        self.is_open.wait()
        time.sleep(m["sleep"])
        with self.lock:
            self.running[m["tenant"]] -= 1
        return Answer(status, headers={"Retry-After": m.get("retry_after")})

    def done(self, tenant=None):
        return [call for call in self.calls if call.status == 200 and tenant in (None, call.tenant)]


class Case(unittest.TestCase):
    options = {}

    def setUp(self):
        self.site = self.enterContext(Site("consumer"))
        self.site.sql(SCHEMA)
        self.site.declare("q")
        self.role = None
        self.configure()
        self.role = self.site.role("_run")
        self.site.ctl("migrate", "--grant-run", self.role)

    def configure(self, name="inboxd", **options):
        consumer = {"queue": "q", "handler": "sql", "options": SQL, "retry": {"immediate": 0, "delays": []},
                    **self.options, **options}
        consumer = {option: value for option, value in consumer.items() if value is not None}
        return self.site.configure({"consumers": {"c": consumer}}, name=name, role=self.role)

    def start(self, name="inboxd", **options):
        self.daemon = self.site.start(config=self.configure(name, **options)).wait_until_ready()
        return self.daemon

    def endpoint(self):
        endpoint = self.enterContext(Endpoint())
        self.addCleanup(endpoint.is_open.set)
        return endpoint

    def send(self, tenants, numbers=(0,), **more):
        """Publishes a message for each number and tenant, and waits until the queue has them."""
        with self.site.broker() as connection:
            channel = connection.channel()
            channel.tx_select()
            for n in numbers:
                for tenant in tenants:
                    body = {"id": f"{tenant}:{n}", "tenant": tenant, "n": n, "sleep": 0, **more}
                    channel.basic_publish("", "q", json.dumps(body), pika.BasicProperties(message_id=body["id"]))
            channel.tx_commit()

    def stored(self):
        self.site.settle(self.daemon, "q")

    def drained(self):
        self.stored()
        self.until("NOT EXISTS (SELECT FROM messaging.parked WHERE state = 'waiting')")

    def until(self, condition):
        self.daemon.wait_for(lambda: self.site.value("SELECT " + condition), condition)

    def come_due(self, order="id"):
        """Moves the time of all stored messages into the past, by default in the order of their arrival."""
        self.stored()
        try:
            self.site.sql(f"""
                UPDATE messaging.parked p SET next_at = now() - interval '10 s' + n * interval '1 us',
                  is_released = true
                FROM (SELECT id, row_number() OVER (ORDER BY {order}) AS n FROM messaging.parked) x
                WHERE p.id = x.id AND next_at IS NOT NULL""")
        except psycopg2.errors.DeadlockDetected:  # A worker locks the rows in another order.
            self.come_due(order)

    def done(self):
        return [row[0] for row in self.site.sql("SELECT id FROM t ORDER BY serial")]

    def assert_once(self, count):
        self.assertEqual(self.site.sql("SELECT count(*), count(DISTINCT id) FROM t"), [(count, count)])

    def assert_in_order(self):
        self.assertEqual(self.site.sql("SELECT id FROM (SELECT id, n < lag(n) OVER (PARTITION BY tenant "
                                       "ORDER BY serial) AS is_late FROM t) x WHERE is_late"), [])

    def status(self):
        return json.loads(self.daemon.ctl("status", "--json", status=None).stdout)["consumers"][0]
