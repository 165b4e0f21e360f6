# SPDX-License-Identifier: MIT
"""Lets clients race with two daemons that are killed.  SEED chooses other steps."""
import collections
import contextlib
import os
import random
import signal
import threading
from concurrent.futures import ThreadPoolExecutor

from psycopg2 import errors

from harness import Daemon, query
from timeouts_case import OUTBOX, Connection, TimeoutsCase, cancel, set_timeout

SEED = os.environ.get("SEED", "1")
FAULTS = 6 if os.environ.get("INBOXD_TEST_QUICK") == "1" else 15


def call_at_random(session: Connection, dice: random.Random, stop: threading.Event) -> None:
    """Notes each call in its own transaction, which holds the name.  So the notes of a name are in order."""
    while not stop.is_set():
        name, body = str(dice.randrange(16)), dice.randbytes(8).hex() if dice.random() < 0.7 else None
        delay, pause_s = f"{dice.randrange(60)} ms", dice.random() / 25
        end = "COMMIT" if dice.random() < 0.8 else "ROLLBACK"
        query(session, "BEGIN ISOLATION LEVEL " + dice.choice(["READ COMMITTED", "REPEATABLE READ"]))
        with contextlib.suppress(errors.SerializationFailure):
            answer = set_timeout(session, name, body, delay) if body else cancel(session, name)
            query(session, "INSERT INTO calls VALUES (%s, %s, %s); SELECT pg_sleep(%s)", name, body, answer, pause_s)
        query(session, end)


class Random(TimeoutsCase):
    def disturb(self, fault: str, daemon: Daemon) -> None:
        if fault == "kill":
            for pid in daemon.wait_for(lambda: daemon.pids("publisher")):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        elif fault == "disconnect":
            daemon.wait_for(lambda: self.site.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE "
                                                  "datname = current_database() AND application_name ~ 'publisher'"))
        self.site.sql("UPDATE messaging.outbox_lease SET until = now()")

    def test_a_timeout_is_published_unless_a_call_has_said_true(self) -> None:
        site, dice, stop = self.site, random.Random(SEED), threading.Event()
        self.install()
        site.sql("CREATE TABLE calls (name text, body text, answer boolean, n serial)")
        daemons = [site.start(), site.start(config=site.configure(OUTBOX, name="second"))]
        with ThreadPoolExecutor(4) as pool, contextlib.ExitStack() as stack:
            stack.callback(stop.set)
            clients = [pool.submit(call_at_random, site.connect(), random.Random(f"{SEED} {n}"), stop)
                       for n in range(4)]
            for fault in dice.sample(["kill", "disconnect", "takeover"] * (FAULTS // 3), FAULTS):
                goal = site.queued("late") + 20
                site.wait_for(lambda: site.queued("late") >= goal, "more timeouts")
                self.disturb(fault, dice.choice(daemons))
        for client in clients:
            client.result()

        published = set(self.published())
        last: dict[str, str | None] = {}
        expected: set[str] = set()
        answers: collections.Counter[bool] = collections.Counter()
        for name, body, answer in site.sql("SELECT name, body, answer FROM calls ORDER BY n"):
            previous, last[name] = last.get(name), body
            answers[answer] += previous is not None
            if answer:
                self.assertIsNotNone(previous, f"seed {SEED}: a call has said true without a timeout")
                expected.remove(previous)
            if body:
                expected.add(body)
        self.assertEqual(published, expected, f"seed {SEED}")
        self.assertGreater(min(answers[True], answers[False]), 20, "too few calls were in time, or too few late")
