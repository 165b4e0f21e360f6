# SPDX-License-Identifier: MIT
"""Gives a row a database and a virtual host, a consumer, and backlogs for it."""
import contextlib
import functools
import json
import time
from collections.abc import Iterable

import pika

from harness import Build, Daemon, Site, present
from meters import Cost, Meter

TABLES = """
CREATE TABLE effect (id text, n integer, at timestamptz DEFAULT clock_timestamp());
CREATE TABLE account (n integer PRIMARY KEY, total bigint NOT NULL DEFAULT 0);
INSERT INTO account SELECT generate_series(0, 9999);
CREATE TABLE gate (is_open boolean);
INSERT INTO gate VALUES (true);
CREATE FUNCTION book(id text, n integer) RETURNS SETOF integer LANGUAGE sql AS $$
  UPDATE account a SET total = total + 1 WHERE a.n = $2 % 10000 AND (SELECT is_open FROM gate);
  INSERT INTO effect SELECT $1, $2 FROM gate WHERE is_open RETURNING n $$"""
BOOK = {"statement": "SELECT book($1, $2)", "parameters": ["message_id", "json:/n"]}
PATIENCE_S = 1200
LASTING = contextlib.ExitStack()  # has the stages that several rows share


class Stage(Site):
    chosen: Build | None = None  # None: the present build

    def __init__(self) -> None:
        super().__init__("width", Stage.chosen or present())
        self.sql(TABLES)
        self.declare("q", "out")
        self.consume()
        self.ctl("migrate")
        self.meter = Meter(self)
        self.sent = 0

    def consume(self, top: dict | None = None, **options: object) -> None:
        """Configures the consumer c.  `top` has further options of the file."""
        consumer = {"queue": "q", "handler": "sql", "options": BOOK, "parked": {"max": 10 ** 7}} | options
        consumer = {name: value for name, value in consumer.items() if value is not None}
        self.configure({"log": {"level": "error"}, "consumers": {"c": consumer}} | (top or {}))

    def run(self, top: dict | None = None, **options: object) -> Daemon:
        self.consume(top, **options)
        self.daemon = self.start().wait_until_ready()
        return self.daemon

    def send(self, bodies: Iterable[dict], key: str = "m{}", **properties: object) -> None:
        with self.broker() as connection:
            channel = connection.channel()
            channel.tx_select()
            for body in bodies:
                self.sent += 1
                channel.basic_publish("", "q", json.dumps(body),
                                      pika.BasicProperties(message_id=key.format(self.sent), **properties))
            channel.tx_commit()

    def until(self, condition: str) -> None:
        self.daemon.wait_for(lambda: self.meter.ask("SELECT " + condition), condition, seconds=PATIENCE_S)

    def drain(self) -> None:
        """Waits until nothing is left in the queue, among the due messages or in the outbox."""
        self.daemon.wait_for(lambda: self.queued("q") == 0, "an empty queue", seconds=PATIENCE_S)
        self.until("NOT EXISTS (SELECT FROM messaging.parked WHERE next_at < now() + '3 s' OR token = run_token) AND "
                   "NOT EXISTS (SELECT FROM messaging.outbox)")

    def backlog(self, bodies: list[dict], **properties: object) -> Cost:
        """Returns the cost for each message.  The consumer is paused until the queue has them all."""
        self.ctl("pause", "c")
        self.daemon.wait_for(lambda: "paused by operator" in self.ctl("status", status=None).stdout, "the pause")
        self.send(bodies, **properties)
        self.ctl("resume", "c")
        with self.meter.running() as cost:
            self.drain()
        return cost.each(len(bodies))


def numbered(count: int, **more: object) -> list[dict]:
    return [{"n": n, **more} for n in range(count)]


@functools.cache
def plain(count: int) -> Cost:
    """Returns the cost of a message without any feature."""
    with Stage() as stage:
        stage.run()
        return stage.backlog(numbered(count))


def in_ms(seconds: float) -> int:
    return int(1000 * (time.time() + seconds))
