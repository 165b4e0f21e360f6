# SPDX-License-Identifier: MIT
"""Plays a case in two databases of a site: under inboxd, and under a plain consumer."""
import contextlib
import json
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pika
import psycopg2

import harness
from cases import LIMITS, LOCKED_ROWS, TABLES
from harness import administer, poolers, query
from listener import Listener

PATIENCE_S = 60  # A round is given up so long after its neighbour has ended, and later on a loaded machine.


def tested_build():
    checkout = os.environ.get("INBOXD_TEST_CHECKOUT")
    return harness.Build(Path(checkout), Path(checkout, "build/release")) if checkout else harness.present()


def compile_plugin(directory):
    harness.run(["cc", "-shared", "-fPIC", "-I", tested_build().source / "src/include", "-o", directory / "steps.so",
                 Path(__file__).with_name("steps.c")])


def has_setting(name):
    return bool(administer("SELECT FROM pg_settings WHERE name = %s", name))


class Side:
    """Has a database with the case's schema.  A subclass consumes what is given to its method send()."""

    def __init__(self, site, database, case):
        self.site, self.database, self.case = site, database, case
        self.conninfo = site.conninfo(dbname=database)  # Only the consumer connects in this way.
        self.session = self.connect()
        self.sql(case.schema())
        self.listener = Listener(self) if case.has_listener else None
        self.sent_at, self.overload, self.logins, self.seconds = {}, 0, 0, 0

    def connect(self):
        """Opens a session without the role's limits.  In a deadlock, the consumer notices first."""
        return self.site.connect("postgres", dbname=self.database, host=os.environ["INBOXD_TEST_PGSOCKETS"],
                                 options=f"-c deadlock_timeout=5s -c role={self.site.name}")

    def sql(self, statement):
        return query(self.session, statement)

    def set_limits(self):
        for name in self.case.limits:
            if has_setting(name):
                administer(f"ALTER ROLE {self.site.name} IN DATABASE {self.database} SET {name} = '{LIMITS[name]}'")

    def start_pooler(self):
        """Puts the PgBouncer under test in front of the database, with fewer sessions than there are workers.  But one
        worker needs a second session to look at a lock, and with `order` it takes that to let other entities pass."""
        if program := poolers.under_test():
            size = {"one": 2, "four": 3, "order": 3}[self.case.mode]
            pooler = poolers.start_pgbouncer(self.site, program, pool_mode="transaction", default_pool_size=size,
                                             server_round_robin=1)
            self.conninfo = self.site.conninfo(dbname=self.database, port=pooler.port)
            self.site.enter_context(poolers.application(self.conninfo, pause_s=0.2))

    def count_logins(self):
        return self.sql("SELECT sessions FROM pg_stat_database WHERE datname = current_database()")[0][0]

    def play(self, backlogs):
        """Plays one round after the other, until one does not end.  Counts the logins after the first round."""
        if not self.play_round(*backlogs[0]):
            return
        before, begun = self.count_logins(), time.monotonic()
        all(self.play_round(*backlog) for backlog in backlogs[1:])
        self.logins, self.seconds = self.count_logins() - before, time.monotonic() - begun

    def play_round(self, each, bodies):
        time.sleep(each.quiet_s)
        sessions = [self.connect() for _ in each.holds]
        for session, hold in zip(sessions, each.holds):
            query(session, hold.begin)
        self.send(bodies)
        begun = time.time()
        self.sent_at |= {body["n"]: begun for body in bodies if body["kind"] != "bad"}
        for session, hold in zip(sessions, each.holds):
            time.sleep(max(begun + hold.seconds - time.time(), 0))
            with contextlib.closing(session), contextlib.suppress(psycopg2.errors.DeadlockDetected):
                query(session, hold.end)
        runnable = []
        while True:  # The load average needs minutes to rise, so the processes that want to run now count, too.
            runnable.append(int(Path("/proc/loadavg").read_text().split()[3].partition("/")[0]))
            load = max(os.getloadavg()[0], sum(runnable) / max(len(runnable), 10))
            self.overload = max(self.overload, (load / os.cpu_count() - 1) / 2)
            if self.sql("SELECT count(DISTINCT n) FROM done")[0][0] >= len(self.sent_at):
                return True
            if time.time() > begun + each.seconds + PATIENCE_S * (1 + self.overload):
                return False
            time.sleep(0.3)

    def done(self):
        """Returns (n, attempt, seconds since it was sent) for each message, in the order in which they were done."""
        return [(n, attempt, at - self.sent_at.get(n, at)) for n, attempt, at in self.sql(
            "SELECT n, attempt, date_part('epoch', pg_xact_commit_timestamp(xmin)) FROM done ORDER BY 3, place")]

    def tables(self):
        return {table: self.sql(f"TABLE {table}") for table in TABLES} | {"done": self.sql("SELECT n, value FROM done")}


class Inboxd(Side):
    """Runs the plugin with the default settings."""

    def start(self):
        consumer = {"queue": "q", "handler": "steps", **self.case.options}
        if any(step[0] == "call" for each in self.case.rounds for message in each.extra for step in message.steps):
            down = {"handler": "http", "options": {"url": f"http://127.0.0.1:{self.site.reserve_port()}/"}}
            routes = {"call": down, "#": {"handler": consumer.pop("handler")}}
            consumer |= {"route": "json:/steps/0/0", "routes": routes}
        if self.case.publishes:
            consumer["outbox"] = True
        self.site.declare("q", **{"x-queue-type": self.case.queue_type})
        self.site.declare("out")
        options = {"consumers": {"c": consumer},
                   "handlers": {"directory": [harness.shared("steps", compile_plugin), self.site.build.handlers]}}
        self.site.ctl("migrate", config=self.site.configure(options))
        self.set_limits()
        self.start_pooler()
        configs = [self.site.configure({"database": {"conninfo": self.conninfo}, **options}, name=name)
                   for name in ("inboxd", "second")[:self.case.daemons]]
        daemons = [self.site.start(config=config) for config in configs]
        self.daemon, *_ = [daemon.wait_until_ready() for daemon in daemons]

    def send(self, bodies):
        with self.site.broker() as connection:
            channel = connection.channel()
            channel.tx_select()
            for body in bodies:
                channel.basic_publish("", "q", json.dumps(body), pika.BasicProperties(message_id=str(body["n"])))
            channel.tx_commit()

    def parked(self):
        return {int(key) for key, in self.sql("SELECT key FROM messaging.parked_view")}

    def given_up(self):
        return {int(key) for key, in self.sql("SELECT key FROM messaging.parked_view WHERE state = 'failed' AND "
                                              "attempts > 1")}


class NotYet(Exception):
    """The order of a line has not arrived."""


class Plain(Side):
    """Runs the messages in the order of the queue, each in its own transaction.

    A message is repeated in place after a time limit, a deadlock, a missing table or a lost session.  It is set aside
    if it fails for its data, and a line without its order is retried a second later.  With `order`, the messages of an
    entity run one after the other, and there are enough workers that locked rows delay no other entity.
    """
    REPEATED = "40P01", "42P01", "55P03", "57014"

    def start(self):
        self.set_limits()
        self.start_pooler()
        self.queue, self.running, self.changed, self.is_over = [], set(), threading.Condition(), False
        count = self.case.workers + (LOCKED_ROWS if self.case.mode == "order" else 0)
        self.threads = self.site.enter_context(ThreadPoolExecutor(count + 1))  # One is for play().
        self.site.callback(self.stop)
        self.workers = [self.threads.submit(self.work) for _ in range(count)]

    def stop(self):
        with self.changed:
            self.is_over = True
            self.changed.notify_all()

    def send(self, bodies):
        with self.changed:
            self.queue += bodies
            self.changed.notify_all()

    def take(self, last):
        """Ends the worker's last message, and waits for its next one.  Returns None at the end."""
        with self.changed:
            self.running.discard(last and last["entity"])
            while not self.is_over:
                for index, body in enumerate(self.queue):
                    if self.case.mode != "order" or body["entity"] not in self.running:
                        self.running.add(body["entity"])
                        return self.queue.pop(index)
                self.changed.wait()

    def work(self):
        session, body, factors = psycopg2.connect(self.conninfo), None, {}
        while body := self.take(body):
            while not self.is_over:
                session = psycopg2.connect(self.conninfo) if session.closed else session
                try:
                    with session:
                        self.handle(session, body, factors)
                except NotYet:
                    threading.Timer(1, self.send, [[body]]).start()
                except psycopg2.Error as error:
                    if session.closed or (error.pgcode in self.REPEATED and
                                          error.diag.source_function != "exec_stmt_raise"):
                        time.sleep(0.05)
                        continue
                break
        session.close()

    @staticmethod
    def handle(session, body, factors):
        """Does what steps.c does."""
        def run(sql, value=None):
            rows = query(session, sql.replace("$1", str(value)))
            return rows[0][0] if rows else 0

        last_read = 0
        for how, sql, *value in body["steps"]:
            if how == "call":
                return
            elif how in ("run", "queue"):
                run(sql, *value)
            elif how == "read":
                last_read = run(sql, *value)
            elif how == "read once":
                last_read = factors[value[0]] = factors.get(value[0]) or run(sql, *value)
            elif how == "need" and not run(sql, *value):
                raise NotYet
            elif how == "catch":
                try:
                    run(f"SAVEPOINT own; {sql}")
                except psycopg2.errors.lookup(*value):
                    run("ROLLBACK TO own")
        run(f"INSERT INTO done (n, value, attempt) VALUES ({body['n']}, {last_read}, 1)")
