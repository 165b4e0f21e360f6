# SPDX-License-Identifier: MIT
"""`make check-contest`: each shop under its own worker and under inboxd.  Prints a table for docs/speed.md.

An order writes a row and sends a second message, whose handler writes a row, too.  INBOXD_TEST_MESSAGES is the number
of orders in one run of the rates, and INBOXD_TEST_ROUNDS that of the rounds of runs.  Rates are printed, not judged.
"""
import contextlib
import os
import random
import re
import signal
import statistics
import time
import unittest

import node.application
import php.application
import python.application
from stage import Stage

KILLS, KILLED_ORDERS = 6, 1500
ORDERS = int(os.environ.get("INBOXD_TEST_MESSAGES", "500"))
ROUNDS = int(os.environ.get("INBOXD_TEST_ROUNDS", "1"))


class OwnWorker:
    name = "its own worker"
    arguments = ()

    def __init__(self, stage, application, processes):
        self.stage, self.application = stage, application
        self.processes = [application.worker(*self.arguments) for _ in range(processes)]

    def kill(self, n):
        self.processes.pop(0).kill()
        self.processes.append(self.application.worker(*self.arguments))

    def is_idle(self):
        return True


class Solo(OwnWorker):
    name = "the same, `--pool=solo`"
    arguments = ("--pool=solo",)


class Inboxd:
    name = "`commit: at_end`"
    options = ""

    def __init__(self, stage, application, processes):
        self.stage = stage
        # No message is to blame for being killed.
        stage.deploy(application.consumer() + self.options +
                     f"workers: {processes}\nretry: {{immediate: 100}}\ncrash_limit: 100\n")
        self.daemon = stage.start()

    def kill(self, n):
        """Kills a program, a worker, or the whole daemon, in turn."""
        victims = [self.daemon.programs(), self.daemon.pids("worker"), []][n % 3]
        with contextlib.suppress(IndexError, ProcessLookupError):
            return os.kill(victims[0], signal.SIGKILL)
        self.daemon.kill()
        self.daemon = self.stage.start()

    def is_idle(self):
        return self.stage.sql("SELECT count(*) FROM messaging.parked WHERE state = 'waiting'") == [(0,)] and \
            self.stage.count("messaging.outbox") == 0


class Real(Inboxd):
    name = "`commit: real`"
    options = "commit: real\nbreaker: {failures: 1000}\n"


class InBatches(Inboxd):
    name = "`at_end`, `batch.max: 20`"
    options = "batch: {max: 20}\n"


def effects(stage):
    return stage.count("orders") + stage.count("mails")


def unresolved(stage):
    """Returns the order of each unresolved message."""
    if not stage.value("SELECT to_regclass('messaging.parked')"):
        return []
    bodies = stage.sql("SELECT body FROM messaging.parked WHERE state = 'unresolved'")
    return [re.search(rb"\bo-\d+", bytes(body))[0].decode() for body, in bodies]


def ready(stage):
    with stage.broker() as broker:
        return broker.channel().queue_declare(stage.queue, passive=True).method.message_count


def with_copies(ids, rng):
    """Repeats a tenth of the ids a little later."""
    copies = [(place + rng.uniform(1, 50), ids[place]) for place in rng.sample(range(len(ids)), len(ids) // 10)]
    return [each for _, each in sorted([*enumerate(ids), *copies])]


def wait_until_quiet(stage, contestant, expected):
    """Waits longer while effects are missing, so that a slow start is not taken for a loss."""
    before, since = None, time.monotonic()
    while time.monotonic() - since < (1.5 if before is not None and before >= expected else 20):
        now = effects(stage) + 2 * len(unresolved(stage))
        if now != before or ready(stage) != 0 or not contestant.is_idle():
            before, since = now, time.monotonic()
        assert time.monotonic() - stage.begun < 600, stage.log()[-3000:]
        time.sleep(0.2)


def run_with_kills(kind, contestant_kind):
    """Each kill follows a twelfth of the work."""
    with Stage() as stage:
        stage.begun = time.monotonic()
        application, ids = kind(stage), [f"o-{i}" for i in range(KILLED_ORDERS)]
        application.publish(with_copies(ids, random.Random(1)))
        contestant = contestant_kind(stage, application, 2)
        for n in range(KILLS):
            least = min(effects(stage) + len(ids) // KILLS, 2 * len(ids) - 100)
            stage.wait_for(lambda: effects(stage) >= least)
            contestant.kill(n)
        wait_until_quiet(stage, contestant, 2 * len(ids))
        in_doubt, counts = unresolved(stage), []
        for query in "SELECT id FROM orders", "SELECT order_id FROM mails":
            rows = [each for each, in stage.sql(query)]
            counts += [len(set(ids) - set(rows) - set(in_doubt)), len(rows) - len(set(rows))]
        return len(ids), counts, len(in_doubt), stage.log()


def rate(kind, contestant_kind):
    """Measures the messages a second of one process over a backlog, from the first tenth to the last twentieth."""
    with Stage() as stage:
        application = kind(stage)
        application.publish(f"o-{i}" for i in range(ORDERS))
        contestant_kind(stage, application, 1)
        marks = []
        for part in 0.1, 0.95:
            stage.wait_for(lambda: effects(stage) >= part * 2 * ORDERS, seconds=600)
            marks.append((effects(stage), time.monotonic()))
        return (marks[1][0] - marks[0][0]) / (marks[1][1] - marks[0][1])


class Contest(unittest.TestCase):
    rows = []

    @classmethod
    def tearDownClass(cls):
        print("\n| application | under | orders | rows lost | doubled | follow-ups lost | doubled | unresolved "
              "| messages/s |", "|---|---|---|---|---|---|---|---|---|", *cls.rows, sep="\n")

    def contest(self, kind, *other_workers):
        contestants = OwnWorker, *other_workers, Real, Inboxd, InBatches
        rounds = [{each: rate(kind, each) for each in contestants} for _ in range(ROUNDS)]
        for contestant_kind in contestants:
            its_rate = f"{statistics.median(rates[contestant_kind] for rates in rounds):.0f}"
            if contestant_kind is not OwnWorker:
                its_rate += f" ({statistics.median(rates[contestant_kind] / rates[OwnWorker] for rates in rounds):.2f})"
            orders, counts, in_doubt, log = run_with_kills(kind, contestant_kind)
            cells = kind.name, contestant_kind.name, orders, *counts, in_doubt, its_rate
            self.rows.append(f"| {' | '.join(map(str, cells))} |")
            self.assertLessEqual(in_doubt, 4 * KILLS if contestant_kind is Real else 0)
            if issubclass(contestant_kind, Inboxd):
                self.assertEqual(counts, [0, 0, 0, 0], log[-3000:])
            else:
                self.assertNotEqual(counts, [0, 0, 0, 0], "the copies must show")

    def test_django(self):
        self.contest(python.application.Application, Solo)

    def test_sqlalchemy(self):
        self.contest(python.application.Alchemy, Solo)

    def test_nestjs(self):
        self.contest(node.application.Application)

    def test_symfony(self):
        self.contest(php.application.Application)
