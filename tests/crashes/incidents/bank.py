# SPDX-License-Identifier: MIT
"""A bank gets good messages all the time, while incidents happen.  Its plugin has default settings and a quorum queue.

INBOXD_TEST_QUICK=1 divides the configurable timers and the times of the incidents by three.
INBOXD_TEST_CHECKOUT names another checkout, with its build, to be tested instead.
"""
import collections
import contextlib
import itertools
import json
import os
import re
import time
from pathlib import Path

import harness
from forwarder import Forwarder
from harness import Site, administer, console
from harness.postgres import Postgres, can_mount, use_server

FACTOR = 3 if os.environ.get("INBOXD_TEST_QUICK") == "1" else 1
TIMEOUT_S = PAUSE_S = 30 / FACTOR
RECONNECT_S = 7
SLACK_S = 15  # for the fixed timers, such as those of reconnecting
NOTICE_S = TIMEOUT_S / 3 + 5  # After so long without work, status must know.
ACCOUNTS, GOOD_EVERY_S, MANY = 10, 0.5, 60
TIMERS = {} if FACTOR == 1 else {
    "handler_timeout": f"{30000 // FACTOR}ms", "breaker": {"pause": f"{30000 // FACTOR}ms"},
    "retry": {"delays": [f"{ms // FACTOR}ms" for ms in (10000, 60000, 600000)]}}
SCHEMA = f"""
CREATE TABLE world AS SELECT '' AS act, 0 AS sleep_ms;
CREATE TABLE account (id integer PRIMARY KEY, balance bigint DEFAULT 0, is_audited boolean);
CREATE TABLE entry (id text, account integer REFERENCES account, amount integer CHECK (amount > 0),
  at timestamptz DEFAULT clock_timestamp(), turn bigint GENERATED ALWAYS AS IDENTITY);
INSERT INTO account SELECT generate_series(0, {ACCOUNTS - 1})"""

Sent = collections.namedtuple("Sent", "at account")
Sample = collections.namedtuple("Sample", "at code text parked")
# Until `until`, messages of these accounts may wait for any time.
Excuse = collections.namedtuple("Excuse", "until accounts")


def tested_build():
    checkout = os.environ.get("INBOXD_TEST_CHECKOUT")
    return harness.Build(Path(checkout), Path(checkout, "build/release")) if checkout else harness.present()


def compile_plugin(directory):
    harness.run(["cc", "-shared", "-fPIC", "-I", tested_build().source / "src/include", "-o", directory / "bank.so",
                 Path(__file__).with_name("bank.c")])


def own_server(test):
    """Lets the test's sites use a PostgreSQL whose tablespace `small` has a disk of its own."""
    if not can_mount():
        test.skipTest("it needs the right to mount a file system")
    server = Postgres(test).create().start(has_own_disk=True)
    server.sql(f"CREATE TABLESPACE small LOCATION '{server.disk}'")
    server.sql("GRANT CREATE ON TABLESPACE small TO PUBLIC")
    use_server(test, server)
    return server


class Bank(Site):
    def __init__(self, test, has_own_disk=False, broker=None, **settings):
        self.server = own_server(test) if has_own_disk else None
        super().__init__("bank", tested_build())
        test.enterContext(self)
        self.test, self.settings = test, settings
        self.good, self.samples, self.excuses, self.causes = {}, [], [], []
        self.bound_s, self.every_s, self.numbers = SLACK_S, GOOD_EVERY_S, itertools.count()
        self.overload_s, self.starts = 0, []
        self.keeps_order = "workers" not in settings and "order" not in settings
        self.to_database, self.to_broker = (
            self.enter_context(contextlib.closing(Forwarder(os.environ[f"INBOXD_TEST_{port}"])))
            for port in ("PGPORT", "AMQP_PORT"))
        self.sql(SCHEMA)
        if has_own_disk:
            administer(f"ALTER ROLE {self.name} SET default_tablespace = small")
        console(f'rabbit_vhost:update_metadata(<<"{self.name}">>, #{{default_queue_type => <<"quorum">>}}, <<"test">>)')
        self.declare("q")
        self.servers = {"broker": {"uri": re.sub(r":\d+/", f":{self.to_broker.port}/", self.uri), **(broker or {})},
                        "database": {"conninfo": self.conninfo(port=self.to_database.port)},
                        "handlers": {"directory": [harness.shared("bank", compile_plugin), self.build.handlers]}}
        self.consumer = {"queue": "q", "handler": "bank", **TIMERS, **settings}
        self.configure({**self.servers, "consumers": {"bank": self.consumer}})
        self.ctl("migrate")

    def open(self):
        self.daemon = self.start().wait_until_ready()
        return self

    def set_policy(self, definition):
        console(f'ok = rabbit_policy:parse_set(<<"{self.name}">>, <<"test">>, <<"^q$">>, '
                f'<<{json.dumps(json.dumps(definition))}>>, 0, <<"all">>, <<"test">>)')

    def send(self, has_key=True, **members):
        """Sends a message, which is a good one unless it has other members or no key."""
        number = next(self.numbers)
        body = {"id": f"m{number}", "account": number % ACCOUNTS, "amount": 1, **members}
        self.publish("q", body, message_id=body["id"] if has_key else None)
        if has_key and not members:
            self.good[body["id"]] = Sent(time.time(), body["account"])

    def expect(self, cause=None, delay_s=0, keeps_order=True):
        """Says what status may name while messages wait, and how much longer good messages may wait."""
        self.causes += [cause] if cause else []
        self.bound_s += delay_s
        self.keeps_order &= keeps_order

    def repaired(self, accounts=range(ACCOUNTS)):
        self.excuses.append(Excuse(time.time(), accounts))

    def status(self):
        done = self.ctl("status", status=None)
        return Sample(time.time(), done.returncode, done.stdout + done.stderr, self.parked())

    def parked(self):
        return dict(self.sql("SELECT messaging.key_text(key), state FROM messaging.parked WHERE state <> 'mismatch'"))

    # ---- a run

    def send_good(self):
        while True:
            self.send()
            yield self.every_s

    def watch(self):
        while True:
            self.samples.append(self.status())
            self.overload_s = max(self.overload_s, SLACK_S * (os.getloadavg()[0] / os.cpu_count() - 1) / 2)
            yield 2

    def await_work(self):
        until = time.time() + self.bound_s
        while time.time() < until + self.overload_s and self.good.keys() - self.done().keys():
            yield 1

    @staticmethod
    def interleave(tasks, background):
        """Runs generators, which yield seconds to wait, until those in `tasks` have ended."""
        due = dict.fromkeys([*background, *tasks], 0)
        while due.keys() & tasks:
            task = min(due, key=due.get)
            time.sleep(max(due[task] - time.time(), 0))
            try:
                due[task] = next(task) + time.time()
            except StopIteration:
                del due[task]

    def live_through(self, *incidents):
        self.open()
        self.interleave([iter([3])], [self.send_good()])
        self.interleave([itertools.chain(incident(self), [5]) for incident in incidents],
                        [self.send_good(), self.watch()])
        self.interleave([self.await_work()], [self.watch()])
        problems = list(self.judge())
        self.test.assertFalse(problems, "\n".join(["", *problems, self.status().text]))

    # ---- the oracle

    def done(self):
        return dict(self.sql("SELECT id, extract(epoch FROM at)::float8 FROM entry ORDER BY turn"))

    def delay_s(self, sent, done_at):
        return done_at - max([sent.at, *(excuse.until for excuse in self.excuses if sent.account in excuse.accounts)])

    def standing(self, at, moves):
        """Returns the good messages that have waited while nothing moved.  A repair or a new daemon needs time."""
        since = at - NOTICE_S - self.overload_s / 10
        if (any(since < other < at + 1 for other in [*moves.values(), *self.starts]) or
                any(since - RECONNECT_S < excuse.until < at for excuse in self.excuses)):
            return set()
        return {key for key, sent in self.good.items() if sent.at < since and moves.get(key, at) >= at}

    def judge(self):
        queued = self.queued("q")
        parked = self.parked()
        done = self.done()
        longest = max(self.delay_s(sent, done.get(key, time.time())) for key, sent in self.good.items())
        print(f"{self.test.id()}: {len(done)} of {len(self.good)} good messages are done; the longest delay is "
              f"{longest:.0f} s of {self.bound_s:.0f} s + {self.overload_s:.0f} s for the load", flush=True)
        if self.value("SELECT (SELECT sum(balance) FROM account) <> count(DISTINCT id) FROM entry"):
            yield "work was doubled"
        if (lost := len(self.good.keys() - done.keys() - parked.keys()) - queued) > 0:
            yield f"{lost} good messages are lost"
        if failed := [key for key in self.good if parked.get(key, "waiting") != "waiting"]:
            yield f"{len(failed)} good messages need a person"
        if longest > self.bound_s + self.overload_s or self.good.keys() - done.keys():
            yield f"a good message has waited for {longest:.0f} s"
        for account in range(ACCOUNTS) if "order" in self.settings else [None] if self.keeps_order else []:
            order = [int(key[1:]) for key in done if account in (None, self.good[key].account)]
            if order != sorted(order):
                yield f"the order is {order}"
        # Parking bad messages is work, too.  A few parked messages are no queue that stands still.
        moves = done | dict(self.sql("SELECT id, extract(epoch FROM parked_at)::float8 FROM messaging.parked "
                                     "WHERE reason <> 'timed_out'"))
        standing = [sample for sample in self.samples if self.standing(sample.at, moves)]
        unparked = [sample for sample in standing
                    if (keys := self.standing(sample.at, moves)) - sample.parked.keys() or len(keys) > MANY]
        for sample in [sample for sample in unparked if sample.code == 0][:1]:
            yield f"the queue stands still, but status exits with 0:\n{sample.text}"
        for sample in [each for each in standing if not any(re.search(cause, each.text) for cause in self.causes)][:1]:
            yield f"status names none of {self.causes}:\n{sample.text}"
