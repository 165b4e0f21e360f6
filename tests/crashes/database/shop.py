# SPDX-License-Identifier: MIT
"""Provides a shop whose consumers do each kind of work, its load, and the oracle that judges every operation."""
import collections
import contextlib
import json
import os
import signal
import sys
import threading
import time
from pathlib import Path

import pika
import psycopg2

from harness import HttpServer, Site, connect, query, wait_for
from harness.postgres import Postgres

SCHEMA = """
CREATE TABLE effects (work text, number integer, place bigserial PRIMARY KEY, filler text);
ALTER TABLE effects ALTER filler SET STORAGE PLAIN, ALTER filler SET DEFAULT repeat('x', 1000);
CREATE TABLE own (number integer PRIMARY KEY);
CREATE TABLE sales (number integer PRIMARY KEY);
CREATE TABLE effect (key text, body bytea, size bigint, pid integer, id bigserial PRIMARY KEY)"""
ACCOUNTS = 5
WAITING = 20  # So many payments and timeouts wait before the operation.
RATE = 25
PROGRAM = [sys.executable, Path(__file__).with_name("program.py")]


def booking(work, *more, **options):
    statements = [f"INSERT INTO effects (work, number) VALUES ('{work}', $1)", *more]
    return {"handler": "sql", "options": {"statements": statements, "parameters": ["json:/id"]}, **options}


def kinds_of_work(url):
    """Each kind is a consumer with a queue of its name.  All but "payments" get every message of the load."""
    def program(work, *more):
        return {"handler": "exec", "options": {"long_running": True, "command": [*PROGRAM, work, *more]}}
    return {
        "c": {"handler": "effect", "options": {"table": "effect"}},
        "history": booking("history", history={"keep": "7d"}),
        "order": booking("order", order={"entity": "json:/account"}, workers=2),
        "group": booking("group", group={"by": "json:/account", "concurrency": 1}),
        "own_key": booking("own_key", "INSERT INTO own VALUES ($1)", dedup="own_key",
                           retry={"sqlstates": {"23505": "done"}}),
        "stream": booking("stream", topology={"type": "stream", "bindings": [{"exchange": "load"}]}),
        "outbox": booking("outbox", "SELECT messaging.publish('', 'relayed', $1::text)", outbox=True),
        "at_end": {**program("at_end"), "commit": "at_end"},
        "real": {**program("real", url + "/real"), "commit": "real"},
        "http": {"handler": "http", "options": {"url": url + "/http"}},
        "calls": {"handler": "http", "options": {"url": url + "/calls"}, "concurrency": 4},
        "payments": {"handler": "http", "options": {"url": url + "/payments"}, "not_before": "json:/at",
                     "topology": {}},
    }


KINDS = list(kinds_of_work(""))
CALLS = {"http", "calls", "payments"}  # Their only effect is outside the database.


class Load(threading.Thread):
    """Publishes numbered messages.  Beside that, an application records sales and publishes them through the outbox."""

    def __init__(self, shop):
        super().__init__(daemon=True)
        self.shop, self.count, self.is_ending = shop, 0, threading.Event()
        self.session, self.harm, self.turn = None, [], threading.Lock()

    def sell(self):
        try:
            self.session = self.session or connect(self.shop.conninfo(), options="-c lock_timeout=50ms "
                                                   "-c synchronous_commit=local")
            query(self.session, "INSERT INTO sales VALUES (%s); SELECT messaging.publish('', 'sales', %s::text)",
                  self.count, self.count)
        except psycopg2.Error as error:
            if error.pgcode == "53200":  # The lock table is full.
                self.harm.append(str(error))
            if self.session is not None:
                self.session.close()
            self.session = None

    def run(self):
        with self.shop.broker() as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            while not self.is_ending.wait(1 / RATE):
                with self.turn:
                    send(channel, self.count)
                    self.count += 1
                if self.shop.is_open:
                    self.sell()
        if self.session is not None:
            self.session.close()

    def finish(self):
        self.is_ending.set()
        self.join()


def send(channel, number, exchange="load", routing_key="", **more):
    body = json.dumps({"id": number, "account": number % ACCOUNTS, **more})
    channel.basic_publish(exchange, routing_key, body, pika.BasicProperties(message_id=str(number), delivery_mode=2))


class Shop(Site):
    """A shop has a server of its own.  `server` and `database` say where it works now."""
    call_s = 0  # The endpoint takes so long to answer.

    def __init__(self, test, kinds=KINDS, has_own_disk=False, settings=None, **defaults):
        self.server = Postgres(test, **settings or {}).create().start(has_own_disk)
        self.others, self.pooled, self.is_open = [], {}, True
        os.environ["INBOXD_TEST_ADMIN_CONNINFO"] = self.server.conninfo()
        if has_own_disk:
            self.server.sql("CREATE TABLESPACE small LOCATION %s", str(self.server.disk))
        self.tablespace = "small" if has_own_disk else "pg_default"
        super().__init__(test.id().rpartition(".")[2].removeprefix("test_")[:30])
        test.addCleanup(self.close)
        self.calls = collections.defaultdict(list)
        url = self.enter_context(HttpServer(self.respond)).url
        self.consumers = {kind: {"queue": kind, "topology": {"bindings": [{"exchange": "load"}]}, **options}
                          for kind, options in kinds_of_work(url).items() if kind in kinds}
        self.defaults, self.cancelled, self.sent = defaults, set(), collections.defaultdict(list)
        self.sql(SCHEMA)
        self.channel.exchange_declare("load", "fanout")
        self.declare("relayed", "sales", "reminders", "ticks")
        self.write_configuration()
        self.ctl("migrate")
        self.load = Load(self)
        self.callback(self.load.is_ending.set)

    # ---- the site, on servers that come and go

    def role(self, suffix):
        self.server.sql(f"CREATE ROLE {self.name}{suffix} LOGIN")
        return self.name + suffix

    def create_database(self, suffix=""):
        self.database = self.name + suffix
        self.server.sql(f"CREATE DATABASE {self.database} OWNER {self.name} TABLESPACE {self.tablespace}")
        return self.database

    def conninfo(self, role=None, **changes):
        ports = [server.port for server in (self.server, *self.others)]
        return psycopg2.extensions.make_dsn(**{
            "host": ",".join(["127.0.0.1"] * len(ports)), "port": ",".join(map(str, ports)), "dbname": self.database,
            "user": role or self.name, "target_session_attrs": "primary", **changes})

    def sql(self, statement, *parameters):
        with contextlib.closing(connect(self.conninfo())) as connection:
            return query(connection, statement, *parameters)

    def write_configuration(self, name="inboxd", conninfo=None, **more):
        """Each name stands for a host, with a runtime directory of its own."""
        directories = [self.build.handlers, self.build.directory / "tests/handlers"]
        consumers = {kind: options | (self.defaults if kind not in ("own_key", "stream") else {})
                     for kind, options in self.consumers.items()}
        return self.configure({"database": {"conninfo": conninfo or self.conninfo(), "outbox": True, **self.pooled},
                               "handlers": {"directory": directories}, "consumers": consumers,
                               "schedules": {"s": {"cron": "* * * * * *", "routing_key": "ticks", "missed": "all"}},
                               **more}, name=name)

    def respond(self, request):
        """The endpoint ignores the idempotency key, so a repeated call is a repeated effect."""
        self.calls[request.path[1:]].append(json.loads(request.body)["id"])
        time.sleep(self.call_s)
        return 200

    # ---- the steps of an operation

    def open(self):
        """Starts the daemon and the load, and leaves payments and timeouts waiting."""
        self.write_configuration()
        self.daemon = self.start().wait_until_ready()
        self.load.start()
        self.sql("SELECT messaging.set_timeout('remind ' || n, '1 hour', '', 'reminders', n::text) "
                 "FROM generate_series(0, %s - 1) n", WAITING)
        if "payments" in self.consumers:
            for number in range(WAITING):
                send(self.channel, number, "", "payments", at=int(time.time()) + 3600)
            self.settle(self.daemon, "payments")
        self.work()
        return self

    def work(self, messages=15, but=()):
        """Waits until each consumer has finished a message that is yet to be published."""
        number = self.load.count + messages
        for kind in set(self.consumers) - {"payments", *but}:
            self.daemon.wait_for(lambda: max(self.effects(kind), default=0) >= number, f"new work of {kind}")

    def pay_and_cancel(self):
        """Lets the waiting payments run, and cancels the timeouts."""
        self.cancelled = {number for number, in self.sql(
            "SELECT n FROM generate_series(0, %s - 1) n WHERE messaging.cancel_timeout('remind ' || n)", WAITING)}
        if "payments" in self.consumers:
            self.sql("SELECT messaging.parked_retry(id) FROM messaging.parked_view WHERE consumer = 'payments'")
            self.daemon.wait_for(lambda: self.count("messaging.parked_view WHERE consumer = 'payments'") == 0)
        self.work()

    def let_an_hour_pass(self, **place):
        """Makes due what waits for its time."""
        with contextlib.closing(connect(self.conninfo(**place))) as connection:
            query(connection, "UPDATE messaging.outbox_delayed SET due_at = now() WHERE due_at < 'infinity'; "
                  "UPDATE messaging.parked SET next_at = now(), is_released = true WHERE not_before > now() AND "
                  "next_at IS NOT NULL")

    def switch_to(self, server):
        self.server, self.others = server, []

    def fail_over(self):
        self.server.stop(signal.SIGQUIT)
        self.others[0].promote()
        self.switch_to(self.others[0])

    def status(self, daemon=None):
        done = (daemon or self.daemon).ctl("status", "--json", status=None)
        return json.loads(done.stdout) | {"code": done.returncode} if done.returncode < 2 else {
            "consumers": [], "databases": []}

    def says(self, word, daemon=None):
        """Returns whether each consumer is paused, for a reason with this word."""
        consumers = self.status(daemon)["consumers"]
        return consumers and all(word in (each["reason"] or "") for each in consumers)

    def has_gap(self):
        return any(database.get("gap") for database in self.status()["databases"])

    # ---- the oracle

    def effects(self, kind):
        if kind in CALLS:
            return list(self.calls[kind])
        return [number for number, in self.sql(
            "SELECT key::integer FROM effect" if kind == "c" else
            f"SELECT number FROM effects WHERE work = '{kind}' ORDER BY place")]

    def unresolved(self, kind):
        return {int(key) for key, in self.sql(
            "SELECT key FROM messaging.parked_view WHERE consumer = %s AND state = 'unresolved'", kind)}

    def open_work(self):
        """Looks for messages in the order in which they travel, so that none is missed between two places."""
        yield from (f"the queue {kind}" for kind in self.consumers if kind != "stream" and self.queued(kind) > 0)
        if "stream" in self.consumers and self.load.count - 1 not in self.effects("stream"):
            yield "the stream"
        yield from self.sql("SELECT v.consumer, v.key, v.state, v.reason, v.detail, p.next_at::text "
                            "FROM messaging.parked p JOIN messaging.parked_view v USING (id) "
                            "WHERE p.next_at IS NOT NULL ORDER BY id LIMIT 5")
        yield from (rows for rows in ("outbox_delayed WHERE due_at < 'infinity'", "outbox WHERE next_at < 'infinity'")
                    if self.count(f"messaging.{rows}") > 0)

    def come_to_rest(self):
        wait_for(lambda: not any(self.open_work()), "the end of all work",
                 lambda: f"left: {list(self.open_work())}\n{self.daemon.explain()}")
        for queue in ("relayed", "sales", "reminders"):
            self.sent[queue] += [(int(body), properties.message_id) for _, properties, body in self.take(queue)]

    def missing(self, kind):
        return set(range(WAITING if kind == "payments" else self.load.count)) - set(self.effects(kind))

    def find_lost(self, may_lose):
        """Each acknowledged message has its effect, or is unresolved, or a gap says that it may be lost."""
        has_gap = self.has_gap()
        if has_gap != may_lose:
            yield "the status names a gap" if has_gap else "the status names no gap"
        if has_gap and (self.status()["code"] != 1 or "event=commits_lost" not in self.log()):
            yield "the gap is not in the exit code and in the log"
        for kind in self.consumers:
            named = {int(key) for key, in self.sql(
                "SELECT key FROM messaging.lost_view WHERE consumer = %s", kind)} if has_gap else set()
            if silent := self.missing(kind) - self.unresolved(kind) - named:
                yield f"{kind}: {len(silent)} messages are lost in silence"

    def find_doubled(self):
        for kind in self.consumers:
            for where, numbers in (("", self.effects(kind)), (" outside", self.calls[kind] if kind == "real" else [])):
                if doubled := len(numbers) - len(set(numbers)):
                    yield f"{kind}: {doubled} effects{where} are repeated"

    def find_wrong_messages(self):
        """The outbox may repeat a message, but only under the same id."""
        held = {number for number, in self.sql("SELECT substr(name, 8)::integer FROM messaging.timeout_view")}
        sources = {"sales": [number for number, in self.sql("SELECT number FROM sales")],
                   "relayed": self.effects("outbox"), "reminders": set(range(WAITING)) - self.cancelled - held}
        for queue, numbers in sources.items():
            ids = set(self.sent[queue])
            if unsent := set(numbers) - {number for number, _ in ids}:
                yield f"{queue}: {len(unsent)} committed messages were never published"
            if len(ids) != len({number for number, _ in ids}):
                yield f"{queue}: messages were published under several ids"
        if sent := self.cancelled & {number for number, _ in self.sent["reminders"]}:
            yield f"timeouts: {len(sent)} cancelled ones were sent"
        ticks = {properties.message_id: properties.timestamp for _, properties, _ in self.take("ticks")}
        times = sorted(ticks.values())
        if not times or times != list(range(times[0], times[-1] + 1)):
            yield f"schedules: ticks are missing, or have several ids: {times}"

    def find_harm(self):
        for line in self.log().splitlines():
            if " event=parked " in line and "reason=behind" not in line and "reason=interrupted" not in line:
                yield "an outage has cost an attempt: " + line.partition("consumer=")[2].split()[0]
        if self.load.harm:
            yield f"the application has failed: {self.load.harm[0]}"

    def find_disorder(self, numbers):
        for account in range(ACCOUNTS):
            own = [number for number in numbers if number % ACCOUNTS == account]
            if own != sorted(own):
                yield "order: messages of an account have overtaken each other"

    def judge(self, may_lose=False, repair=None):
        """Ends the load, and returns all that is wrong.  `repair` brings lost messages back."""
        if repair is not None:
            self.work(but=["order"])  # That consumer waits for its lost messages.
            repair()
        self.work()
        self.load.finish()
        self.let_an_hour_pass()
        self.come_to_rest()
        findings = [*self.find_lost(may_lose), *self.find_disorder(self.effects("order"))]
        if repair is not None:
            findings += [f"{kind}: {len(left)} messages are not recovered" for kind in self.consumers
                         if kind != "own_key" and (left := self.missing(kind) - self.unresolved(kind))]
        # Now the publisher sends everything again, which fills a gap, and must change nothing else.
        for number in range(self.load.count):
            send(self.channel, number)
        send(self.channel, self.load.count)
        self.load.count += 1
        self.come_to_rest()
        if repair is not None:  # No recovery is complete without a journal of own_key, so the old outbox still waits.
            self.ctl("database", "resolve", "--timeouts", "cancel", "--yes")
            self.come_to_rest()
        findings += [f"{kind}: {len(left)} copies had no effect" for kind in self.consumers
                     if (left := self.missing(kind) - self.unresolved(kind))]
        return sorted({*findings, *self.find_doubled(), *self.find_wrong_messages(), *self.find_harm()})
