# SPDX-License-Identifier: MIT
"""Runs a case under inboxd, in the mode of its setup."""
import collections
import contextlib
import io
import itertools
import json
import marshal
import py_compile
import subprocess
import sys
import time
from pathlib import Path
from typing import NamedTuple

import pika

from case import CAUGHT, RUN, script_of, statements_of
from databases import Database
from harness import DEADLINE_S, Site, run, shared
from program import LAST_READ, MARK

# The time limit of a batch is long, so that batches form on a busy machine, too.
OPTIONS = {
    "each": {"commit": "at_end"},
    "long": {"commit": "at_end"},
    "real-each": {},
    "real-long": {},
    "batch": {"commit": "at_end", "batch": {"max": 20, "time": "5s"}},
    "sql": {"batch": {"time": "5s"}},
    "sql-batch": {"batch": {"max": 100, "time": "5s"}},
    "backlog-plugin": {"batch": {"time": "5s"}},
    "backlog-sql": {"batch": {"time": "5s"}},
    "backlog-retry": {"batch": {"time": "5s", "share_flush": True}},
    "backlog-batch": {"batch": {"max": 20, "time": "5s"}},
    "each-workers": {"commit": "at_end", "workers": 4, "batch": {"max": 1}},
    "sql-workers": {"workers": 4, "batch": {"max": 2}},
}
OUTCOMES = """PREPARE outcomes (text[]) AS
    SELECT key, at::text, NULL, NULL, NULL FROM messaging.inbox_view WHERE key = ANY ($1) UNION ALL
    SELECT key, NULL, reason, sqlstate, detail FROM messaging.parked_view WHERE key = ANY ($1) AND state <> 'waiting'"""


class Failure(NamedTuple):
    """Says why inboxd has not done a message, as in the table parked."""
    reason: str
    sqlstate: str
    detail: str


class Run(NamedTuple):
    """A run is a line of the journal of program.py."""
    process: str
    index: int
    outcome: str
    answers: list


class Result(NamedTuple):
    failures: list  # each message has a Failure, or None if it is done
    runs: list
    rows: dict
    batches: list  # each has the indexes of several messages that were committed together


class Stuck(Exception):
    """inboxd has neither done nor failed a message."""


def compile_program(directory):
    """Puts the compiled program into `directory`: so it starts in half the time."""
    for name in ("program", "wire"):
        py_compile.compile(Path(__file__).with_name(f"{name}.py"), directory / f"{name}.pyc", doraise=True)


def body_of(case, index):
    work = case.messages[index].work
    if case.setup.is_plugin:
        return json.dumps([{"sql": step.sql, "values": [None if value == LAST_READ else value for value in step.values],
                            "is_queued": step.how == "queued", "is_caught": step.sql == CAUGHT} for step in work.head])
    return json.dumps([values for _, values in statements_of(work)]) if case.setup.is_sql else f"{MARK}{index}{MARK}"


class Lane(Site):
    """Runs one case at a time.  It has a database for inboxd, one for the direct run, and a directory."""

    def __init__(self):
        super().__init__("differential")
        program = shared("program", compile_program) / "program.pyc"
        self.command = [sys.executable, "-BES", str(program), str(self.directory)]
        self.database = Database(self, self.name)
        self.database.sql(OUTCOMES)
        self.direct = Database(self, self.create_database("_direct"))
        self.channel = self.enter_context(self.broker()).channel()
        self.channel.tx_select()  # the messages of a case arrive together, as a backlog
        self.numbers = itertools.count()
        self.obstacle = self.directory / "obstacle"  # the plugin rejects all messages while this file exists
        self.daemon = self.consumer = None

    @contextlib.contextmanager
    def started(self, case):
        """Prepares the lane for all cases that have the setup and the statements of this case."""
        self.consumer = f"{self.name}_{next(self.numbers)}"
        for database in (self.database, self.direct):
            database.set_defaults(case.setup)
        self.database.sql("DELETE FROM messaging.parked; DELETE FROM messaging.inbox")
        self.database.start_over(case.schema)
        if case.setup.kind == "once":
            yield
            return
        self.declare(self.consumer)
        self.configure(self.configuration(case))
        self.daemon = self.start()
        try:
            yield
        finally:
            self.daemon.stop()
            self.channel.queue_delete(self.consumer)

    def configuration(self, case):
        if case.setup.is_plugin:
            handler, options = "runs_statements", {"obstacle": self.obstacle}
        elif case.setup.is_sql:
            # The first value of RUN is JSON in a string.
            handler, options = "sql", {"statements": [
                {"statement": sql, "parameters": [f"json:/{number}/{place}" + "~" * (sql == RUN and place == 0)
                                                  for place in range(len(values))]}
                if values else sql for number, (sql, values) in enumerate(statements_of(case.messages[0].work))]}
        elif case.setup.is_long_running:
            handler, options = "exec", {"command": [*self.command, "long"], "long_running": True}
        else:
            handler, options = "exec", {"command": [*self.command, "once"]}
        consumer = {"queue": self.consumer, "handler": handler, "options": options,
                    "retry": {"immediate": 0, "delays": []}, "breaker": {"failures": 1000000},
                    **OPTIONS[case.setup.mode]}
        return {"database": {"conninfo": self.database.conninfo}, "stop_timeout": "1s",
                "handlers": {"directory": [self.build.handlers, self.build.directory / "tests/handlers"]},
                "consumers": {self.consumer: consumer}}

    def run(self, case):
        """Runs a case under inboxd, and returns its Result."""
        name = f"case{next(self.numbers)}"
        keys = [f"{name}-{index}" for index in range(len(case.messages))]
        if not case.setup.is_backlog:
            self.database.start_over(case.schema)
        (self.directory / "script").write_bytes(marshal.dumps(script_of(case, name)))
        (self.directory / "journal").write_bytes(b"")
        if case.setup.kind == "once":
            failures, batches = [self.run_once(case.setup, key, index) for index, key in enumerate(keys)], []
        else:
            (self.send_as_retries if case.setup.mode == "backlog-retry" else self.send)(case, keys)
            failures, batches = self.outcomes_of(keys)
        return Result(failures, self.read_journal(), self.database.rows(), batches)

    def run_once(self, setup, key, index):
        command = [self.build.inboxctl, "once", "--conninfo", self.database.conninfo, "--consumer", self.name,
                   "--key", key, *([] if setup.is_real else ["--commit", "at_end"]), "--", *self.command, "once"]
        try:
            done = run(command, None, input=f"{MARK}{index}{MARK}")
        except subprocess.TimeoutExpired as error:
            raise Stuck(f"inboxctl once has not ended in {DEADLINE_S} s") from error
        if done.returncode == 0:
            return None
        return Failure("crashed" if done.returncode < 0 else "failed", "", " ".join(done.stderr.split()))

    def send(self, case, keys):
        for index, message in enumerate(case.messages):
            if message.change:
                self.channel.tx_commit()
                self.outcomes_of(keys[:index])
                self.database.change(message.change)
            for sent in (index - back for back in (*message.duplicates, 0) if back <= index):
                self.channel.basic_publish("", self.consumer, body_of(case, sent),
                                           pika.BasicProperties(message_id=keys[sent]))
        self.channel.tx_commit()

    def send_as_retries(self, case, keys):
        self.obstacle.touch()
        try:
            self.send(case, keys)
            self.settle(self.daemon, self.consumer)  # A late copy would revive its message, ahead of the others.
            self.outcomes_of(keys)
        finally:
            self.obstacle.unlink()
        self.ctl("parked", "retry", "--consumer", self.consumer, "--yes")

    def outcomes_of(self, keys):
        """Waits until each message is done or has failed for good."""
        begun = time.monotonic()
        while True:
            waited_s = time.monotonic() - begun
            time.sleep(min(0.01 + waited_s / 8, 0.1))
            rows = self.database.sql("EXECUTE outcomes (%s)", keys)
            if len(rows) >= len(keys):
                break
            if waited_s > DEADLINE_S or self.daemon.poll() is not None:
                raise Stuck(f"{len(rows)} of {len(keys)} messages have an outcome; {self.daemon.explain()}")
        failures = {key: Failure(*failure) for key, _, *failure in rows if failure[0]}
        by_time = collections.defaultdict(list)
        for key, at, *_ in rows:
            by_time[at].append(keys.index(key))
        return ([failures.get(key) for key in keys],
                [sorted(indexes) for at, indexes in by_time.items() if at and len(indexes) > 1])

    def read_journal(self):
        data = (self.directory / "journal").read_bytes()
        journal, runs = io.BytesIO(data), []
        while journal.tell() < len(data):
            runs.append(Run(*marshal.load(journal)))
        return runs
