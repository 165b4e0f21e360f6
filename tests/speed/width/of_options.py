# SPDX-License-Identifier: MIT
"""Has a row for each handler, and for each option that parks or publishes.  The size is the number of messages."""
import json
import sys
import time

from harness import HttpServer, run
from rows import row
from stage import BOOK, Stage, in_ms, numbered, plain

SIZE = 300
PLAIN = "a plain message"
ENTITY = {"entity": "json:/n"}
FAILS = {"options": BOOK | {"statement": "SELECT book($1, $2 / 0)"}, "breaker": {"failures": 10 ** 6}}
KEPT = {"keep": "1d", "search": {"n": "json:/n"}}


def option(name, bodies=numbered, properties=None, limit=10, **options):
    @row(name, PLAIN, "processor", SIZE, limit)
    def measure(count):
        with Stage() as stage:
            stage.run(**options)
            return stage.backlog(bodies(count), **properties or {}), plain(count)


option("order", order=ENTITY)
option("order, one entity", lambda count: [{"n": 1}] * count, order=ENTITY)
option("order.version", lambda count: numbered(count, v=1), order=ENTITY | {"version": "json:/v"})
option("not_before", lambda count: numbered(count, at=in_ms(2.5)), not_before="json:/at")
option("not_after, all expired", lambda count: numbered(count, at=in_ms(-60)), not_after="json:/at")
option("group, 50 tenants", lambda count: [{"n": n, "t": n % 50} for n in range(count)], group={"by": "json:/t"})
option("debounce, two changes each", lambda count: [{"n": n // 2} for n in range(count)], limit=3,
       order=ENTITY, debounce={"quiet": "1s"})
option("history", history=KEPT)
option("journal", journal="1d")
option("duplicates", properties={"key": "same"}, fingerprint="none")
option("mismatches", properties={"key": "same"}, breaker={"failures": 10 ** 6})
option("a final failure", **FAILS)
option("dead_letter", dead_letter={"exchange": "", "routing_key": "out"}, **FAILS)
option("on_failure", on_failure={"statement": "INSERT INTO effect VALUES ($1)", "parameters": ["reason"]}, **FAILS)
option("publish", outbox=True, options={"statements": [BOOK, "SELECT messaging.publish('', 'out', 'sent')"]})
option("reply", properties={"reply_to": "out"}, reply=True, options=BOOK | {"result": True})
option("reply_errors", properties={"reply_to": "out"}, reply=True, reply_errors=True, **FAILS)
option("set_timeout", outbox=True, options=BOOK | {
    "statement": "SELECT book($1, $2), messaging.set_timeout($1, '1 day', '', 'out', 'late')"})


@row("retry, once each", PLAIN, "processor", SIZE)
def retries(count):
    with Stage() as stage:
        stage.sql("UPDATE gate SET is_open = false")
        stage.run(options=BOOK | {"on_no_rows": "retry"}, retry={"immediate": 0, "delays": ["1h"]},
                  breaker={"failures": 10 ** 6, "pause": "1h"})
        first = stage.backlog(numbered(count))
        stage.sql("UPDATE gate SET is_open = true; UPDATE messaging.parked SET next_at = now()")
        with stage.meter.running() as cost:
            stage.until("NOT EXISTS (SELECT FROM messaging.parked)")
        cost.processor += count * first.processor
        return cost.each(count), plain(count)


@row("order, behind a failed message", PLAIN, "processor", SIZE, 4)
def behind(count):
    with Stage() as stage:
        stage.sql("UPDATE gate SET is_open = false")
        stage.run(options=BOOK | {"on_no_rows": "reject"}, order=ENTITY, breaker={"failures": 10 ** 6})
        stage.backlog([{"n": 1}] * count)
        stage.sql("UPDATE gate SET is_open = true")
        stage.ctl("parked", "retry", "--state", "failed", "--yes")
        with stage.meter.running() as cost:
            stage.until("NOT EXISTS (SELECT FROM messaging.parked)")
        return cost.each(count), plain(count)


def waiting(name, wake, **options):
    @row(name, PLAIN, "processor", SIZE)
    def measure(count):
        """The cost is that of both runs of a message, and of its wake."""
        with Stage() as stage:
            stage.sql("UPDATE gate SET is_open = false")
            stage.run(options=BOOK | {"on_no_rows": "wait"}, **options)
            with stage.meter.running() as cost:
                stage.send(numbered(count, e=1))
                stage.until(f"count(*) = {count} FROM messaging.parked")
                stage.sql("UPDATE gate SET is_open = true")
                wake(stage, count)
                stage.until("NOT EXISTS (SELECT FROM messaging.parked)")
            return cost.each(count), plain(count)


waiting("wait for the entity", lambda stage, _: stage.send([{"n": 0, "e": 1}]), order={"entity": "json:/e"})
waiting("wait for a name", lambda stage, count: stage.sql(
    f"SELECT count(messaging.wake(n::text)) FROM generate_series(0, {count}) n"), wait={"name": "{json:/n}"})


@row("due messages of 0.3 s, 32 workers", "deliveries", "elapsed", 64, 1.5)
def slow_and_due(count):
    def span(**options):
        with Stage() as stage:
            stage.run(workers=32, options=BOOK | {"statement": "SELECT book($1, $2) FROM pg_sleep(0.3)"}, **options)
            cost = stage.backlog(numbered(count, at=in_ms(3 + count / 200)))
            stage.until(f"count(*) = {count} FROM effect")
            cost.elapsed = 300 + stage.value("SELECT 1000 * extract(epoch FROM max(at) - min(at))::float8 FROM effect")
            return cost
    return span(not_before="json:/at"), span()


@row("enum labels in other schemas", PLAIN, "processor", 100, 1.5)
def enums(count):
    with Stage() as stage:
        for n in range(count):
            stage.sql(f"CREATE SCHEMA s{n}; CREATE TYPE s{n}.state AS ENUM ('paid')")
        stage.run(options=BOOK | {"statement": "SELECT book($1, $2) WHERE $1 <> 'paid'"})
        return stage.backlog(numbered(10 * SIZE)), plain(10 * SIZE)


# ---- programs and endpoints

WORK = """
import json, sys, psycopg2
db = psycopg2.connect("")
for line in sys.stdin:
    line = json.loads(line)
    n = json.loads(line["message"]["body"])["n"] if "message" in line else line["n"]
    db.cursor().execute("SELECT book('', %s)", (n,))
    db.commit()
    print('{"outcome": "done"}', flush=True)
"""


def program(name, size, is_long_running, **options):
    @row(name, "the program alone", "processor", size)
    def measure(count):
        command = [sys.executable, "-c", WORK]
        with Stage() as stage:
            lines = [json.dumps(body) + "\n" for body in numbered(count)]
            alone = stage.meter.cost_of(lambda: [
                run(command, input=text, env=stage.environment | stage.libpq_variables())
                for text in (["".join(lines)] if is_long_running else lines)])
            stage.run(handler="exec", options={"command": command, "long_running": is_long_running}, **options)
            return stage.backlog(numbered(count)), alone.each(count)


program("exec, long_running", SIZE, True)
program("exec, long_running, at_end", SIZE, True, commit="at_end")
program("exec, started each time", 5, False)


def endpoint(name, **options):
    @row(name, PLAIN, "processor", SIZE)
    def measure(count):
        with Stage() as stage, HttpServer(lambda _: 200, keeps_alive=True) as server:
            stage.run(handler="http", options={"url": server.url + "/"}, **options)
            return stage.backlog(numbered(count)), plain(count)


endpoint("http")
endpoint("http, concurrency", concurrency=50)


# ---- the outbox

@row("outbox, one order_key", "no order_key", "processor", SIZE)
def ordered_outbox(count):
    def backlog(order_key):
        with Stage() as stage:
            stage.run(outbox=True)
            stage.sql(f"SELECT count(messaging.publish('', 'out', 'a', order_key => %s)) "
                      f"FROM generate_series(1, {count})", order_key)
            with stage.meter.running() as cost:
                stage.drain()
            return cost.each(count)
    return backlog("k"), backlog(None)


@row("publish() five times a second, latency", "from a handler", "elapsed", 4, 3)
def latency(count):
    with Stage() as stage:
        stage.run(outbox=True, options={"statement": "SELECT messaging.publish('', 'out', 'sent')"})
        arrivals = stage.channel.consume("out", auto_ack=True)

        def median(send):
            costs = []
            for _ in range(count + 1):
                time.sleep(0.2)
                costs.append(stage.meter.cost_of(lambda: (send(), next(arrivals))))
            return sorted(costs, key=lambda cost: cost.elapsed)[count // 2]
        from_handler = median(lambda: stage.publish("q", "{}", message_id=str(time.time())))
        return median(lambda: stage.sql("SELECT messaging.publish('', 'out', 'sent')")), from_handler
