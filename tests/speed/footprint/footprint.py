# SPDX-License-Identifier: MIT
"""`make check-footprint`: counts what a message costs PostgreSQL, and compares that with docs/speed.md.

A backlog is counted whole.  Single messages are counted in several slices, and the cheapest slice is the result, so
that what a daemon does by the clock does not count.  That is measured on an idle daemon.  The relay's look at the
catalog comes too often to miss a slice, so it is counted apart.
"""
import argparse
import collections
import json
import os
import re
import sys
import time
import uuid

import pika

from harness import ROOT, HttpServer, Servers, Site, query

SLICES, SLICE = 5, 20
BEHIND = 20000  # So many messages pass under one snapshot.
IDLE_CONSUMERS, IDLE_S = 50, 30
Cost = collections.namedtuple("Cost", "statements xids wal buffers")
# A figure may be so much above the recorded one, as a factor and a sum.  The sizes of batches depend on the load.
TOLERANCE = {"backlog": Cost((1.15, 0.5), (1.15, 0.15), (1.2, 0), (1.4, 10)),
             "single": Cost((1, 0.9), (1, 0.3), (1.2, 0), (1.3, 10))}
CATALOG_LOOK = re.compile(r"SELECT pg_catalog\.concat_ws\(.*hashtid")
WORKERS = 2

PROGRAM = """
import json, sys, psycopg2
db = psycopg2.connect("")
for line in sys.stdin:
    db.cursor().execute("INSERT INTO effect VALUES (%s)", (json.loads(line)["key"],))
    db.commit()
    print("ok", flush=True)
"""
INSERT = {"statement": "INSERT INTO effect VALUES ($1)", "parameters": ["json:/order"]}
SQL = {"handler": "sql", "options": INSERT}
EXEC = {"handler": "exec", "options": {"command": ["/usr/bin/python3", "-c", PROGRAM], "long_running": True}}
MODES = {
    "`sql`": SQL,
    "`sql` that publishes": {"handler": "sql", "options": INSERT | {"publish": [{"routing_key": "sink"}]}},
    "`sql` with versions": SQL | {"order": {"entity": "json:/customer", "version": "json:/version"}},
    "`sql` with a history": SQL | {"history": {"keep": "30d", "search": {"order": "json:/order"}}},
    "`sql`, delayed": SQL | {"not_before": "json:/at"},
    "`sql` in 50 groups": SQL | {"group": {"by": "json:/customer"}},
    "the plugin `ledger`": {"handler": "ledger"},
    "a program, `at_end`": EXEC | {"commit": "at_end"},
    "the same in batches": EXEC | {"commit": "at_end", "batch": {"max": 100}},
    "a program, `real`": EXEC | {"commit": "real"},
    "`http`": {"handler": "http", "options": {"url": "${ENDPOINT}"}},
}
WAITING = "`sql` that publishes", "`sql`, delayed", "`sql` in 50 groups"


class Meter(Site):
    """A site that counts the statements of all its other sessions."""

    def __init__(self, consumers):
        super().__init__("footprint")
        self.sent = 0
        self.looks = self.look_buffers = self.look_rate = 0
        self.sql("CREATE TABLE effect (id text);" + (ROOT / "src/handlers/examples/ledger.sql").read_text())
        self.connection = self.connect("postgres", host=self.environment["INBOXD_TEST_PGSOCKETS"])
        self.sql("CREATE EXTENSION pg_stat_statements; SET pg_stat_statements.track = none")
        self.sql(f"ALTER ROLE {self.name} SET log_statement = 'all'")
        self.environment["ENDPOINT"] = self.enter_context(HttpServer(lambda _: 200, keeps_alive=True)).url
        self.declare("sink", *consumers)
        self.configure({"consumers": {name: {"queue": name} | options for name, options in consumers.items()}})
        self.ctl("migrate")
        self.daemon = self.start().wait_until_ready()
        self.sender = self.enter_context(self.broker()).channel()

    def send(self, count, due_in_s):
        """Sends bodies of 200 bytes with random keys.  They come due together, or they would be no backlog."""
        due_ms = int((time.time() + due_in_s) * 1000)
        for self.sent in range(self.sent + 1, self.sent + count + 1):
            key = str(uuid.uuid4())
            body = {"order": key, "customer": str(self.sent % 50), "version": self.sent, "at": due_ms,
                    "lines": [{"article": "pen", "quantity": 3, "price": "1.20"}]}
            self.sender.basic_publish("", "orders", json.dumps(body).ljust(200), pika.BasicProperties(message_id=key))

    def await_done(self, every_s):
        self.daemon.wait_for(lambda: self.value(
            "SELECT CASE WHEN count(*) = %s THEN NOT EXISTS (TABLE messaging.outbox) END FROM messaging.inbox",
            self.sent), "the messages", every_s=every_s)

    def cost(self, count, work):
        """Returns what happens during work(), divided by count.  Statements are counted in the server's log, because
        pg_stat_statements misses a prepared BEGIN or COMMIT."""
        position = "SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint, pg_current_wal_insert_lsn() - '0/0'"
        begun = time.monotonic()
        with open(Servers().directory / "postgres.log", errors="replace") as log:
            self.sql("SELECT pg_stat_statements_reset()")
            log.seek(0, os.SEEK_END)
            before, = self.sql(position)
            work()
            after, = self.sql(position)
            statements = collections.Counter(re.findall(r"LOG:  (?:statement|execute \S+): (.{0,100})", log.read()))
        rows = self.sql("SELECT left(query, 100), calls, shared_blks_hit + shared_blks_read FROM pg_stat_statements")
        self.note_looks([row for row in rows if CATALOG_LOOK.match(row[0])], time.monotonic() - begun)
        statements = collections.Counter({text: n for text, n in statements.items() if not CATALOG_LOOK.match(text)})
        buffers = [(text, n) for text, _, n in rows if not CATALOG_LOOK.match(text)]
        self.details = [f"{n / count:8.2f} calls    {text}" for text, n in statements.most_common() if n > count / 20]
        self.details += [f"{n / count:8.1f} buffers  {text}" for text, n in buffers if n > count]
        return Cost(statements.total() / count, (after[0] - before[0]) / count, float(after[1] - before[1]) / count,
                    sum(n for _, n in buffers) / count)

    def note_looks(self, rows, seconds):
        calls = sum(n for _, n, _ in rows)
        self.looks += calls
        self.look_buffers += sum(n for _, _, n in rows)
        self.look_rate = max(self.look_rate, (calls / WORKERS - 1) / seconds)

    def backlog(self, count):
        def work():
            self.daemon = self.start()
            self.await_done(0.1)
        self.daemon.stop()
        self.send(count, due_in_s=3 + count / 4000)
        self.wait_for(lambda: self.queued("orders") == count)
        return self.cost(count, work)

    def single(self):
        def work():
            for _ in range(SLICE):
                self.send(1, due_in_s=0.02)
                self.await_done(0.005)
                time.sleep(0.005)  # This paces the load: the daemon finishes one message before the next.
        return Cost(*map(min, zip(*(self.cost(SLICE, work) for _ in range(SLICES)))))


class Report:
    """Prints rows for the manual's tables, and notes the figures that are above those in the manual."""

    def __init__(self, is_verbose):
        self.is_verbose, self.failures = is_verbose, []
        self.page = (ROOT / "docs/speed.md").read_text()

    def explain(self, meter):
        if self.is_verbose:
            print(*meter.details, "", sep="\n")

    def limit(self, what, value, most):
        if value > most:
            self.failures.append(f"{what}: {value:.2f}, which is above {most:.2f}")

    def mode(self, name):
        with Meter({"orders": MODES[name] | {"workers": WORKERS}}) as meter:
            backlog = meter.backlog(1500 if MODES[name]["handler"] in ("exec", "http") else 6000)
            self.explain(meter)
            meter.sql("VACUUM")
            single = meter.single()
            self.explain(meter)
        print(f"| {name} |",
              *(f"{a:.{2 if a < 1 else 1 if a < 10 else 0}f} / {b:.0f} |" for a, b in zip(backlog, single)))
        row = re.search(rf"^\| {re.escape(name)} \|(.*/.*)", self.page, re.M)
        recorded = [float(figure) for figure in re.findall(r"[\d.]+", row[1])] if row else [0] * 8
        if MODES[name].get("commit") == "real":  # On a loaded machine, its backlog comes nearly one by one.
            recorded[0::2] = map(max, recorded[0::2], recorded[1::2])
        for kind, cost, figures in ("backlog", backlog, recorded[0::2]), ("single", single, recorded[1::2]):
            for field, value, figure, (factor, more) in zip(Cost._fields, cost, figures, TOLERANCE[kind]):
                self.limit(f"{name}, {kind}: {field}", value, figure * factor + more)
        if meter.looks:
            self.catalog(name, meter)

    def catalog(self, name, meter):
        each = meter.look_buffers / meter.looks
        print(f"  the catalog: up to {meter.look_rate:.0f} times a second, with {each:.0f} buffers")
        rate, buffers = map(int, re.search(r"(\d+)\stimes\sa\ssecond,\swith\s(\d+)\sbuffers", self.page).groups())
        self.limit(f"{name}, the catalog: times a second", meter.look_rate, 1.1 * rate)
        self.limit(f"{name}, the catalog: buffers", each, 1.3 * buffers)

    def snapshot(self, name):
        with Meter({"orders": MODES[name] | {"workers": WORKERS}}) as meter:
            dump = meter.connect()
            query(dump, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT")
            meter.backlog(BEHIND)
            held = meter.single().buffers
            self.explain(meter)
            query(dump, "COMMIT")
            meter.sql("VACUUM")
            free = meter.single().buffers
        print(f"| {name} | {held:.0f} | {free:.0f} |")
        self.limit(f"{name}, under a snapshot: buffers", held, 2 * free)

    def idle(self, _):
        consumer = MODES["`sql` that publishes"] | {"history": {"keep": "30d"}, "workers": 1}
        with Meter({f"queue{i}": consumer for i in range(IDLE_CONSUMERS)}) as meter:
            time.sleep(12)  # A consumer is idle after ten seconds without work.
            cost = meter.cost(IDLE_S, lambda: time.sleep(IDLE_S))
            self.explain(meter)
        print(f"{IDLE_CONSUMERS} idle consumers, each second: {cost.statements:.1f} statements, {cost.xids:.2f} "
              f"transaction ids, {cost.buffers:.0f} buffers")
        self.limit("idle: statements", cost.statements, 22)  # The janitor may come a third time.
        self.limit("idle: transaction ids", cost.xids, 0.3)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", default="", help='a regular expression for "mode NAME", "snapshot NAME" and "idle"')
    parser.add_argument("--verbose", action="store_true", help="lists the calls and buffers of each statement")
    options = parser.parse_args()
    report = Report(options.verbose)
    sys.stdout.reconfigure(line_buffering=True)
    measures = [*((report.mode, name) for name in MODES), *((report.snapshot, name) for name in WAITING),
                (report.idle, "")]
    share = int(os.environ.get("INBOXD_TEST_SHARE") or 1)
    for measure, name in measures[int(os.environ.get("INBOXD_TEST_TURN") or 0) % share::share]:
        if re.search(options.only, f"{measure.__name__} {name}"):
            measure(name)
    print(*report.failures, f"check-footprint: {len(report.failures)} figures are too high", sep="\n")
    sys.exit(1 if report.failures else 0)


main()
