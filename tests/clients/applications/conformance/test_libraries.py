# SPDX-License-Identifier: MIT
"""Runs the table of cases against the library of each language."""
import json
import os
import re
import unittest
from pathlib import Path

from node.application import project
from python.application import PYTHON
from stage import PREFIX, Stage

from .cases import AT_END, CASES, REAL, Case, Like, publish, timeout

HERE = Path(__file__).resolve().parent
HOURS = "round(extract(epoch FROM {} - now()) / 3600)::integer"
UNFINISHED = """SELECT (SELECT count(*) FROM messaging.outbox) + count(*) +
                  (SELECT count(*) FROM messaging.timeout_view WHERE due_at < now())
                FROM messaging.parked_view WHERE state = 'waiting' AND next_at < now() + '30 minutes'"""
full_size_only = unittest.skipIf(os.environ.get("INBOXD_TEST_QUICK") == "1", "only at the full size")


class Conformance:
    """A subclass is also a TestCase, and has `command` and variables().  The cases of a test share a daemon."""

    def setUp(self):
        stage = self.stage = self.enterContext(Stage())
        stage.environment.update(self.variables(), DIRECT_URL=stage.environment["DATABASE_URL"])
        stage.sql("CREATE TABLE notes (key text, value json, n serial)")
        self.next = f"{stage.queue}.next"
        stage.bind(self.next, "events")

    def deploy(self, database=None, **options):
        self.stage.configure({"database": database or {}, "consumers": {"app": {
            "queue": self.stage.queue, "handler": "exec", "workers": 1, "outbox": True, "unprotected": "allow",
            "commit": AT_END,
            "retry": {"immediate": 0, "delays": ["1h"]}, "breaker": {"failures": 1000},
            "options": {"command": self.command, "long_running": True, "result": True}, **options}}})
        self.stage.ctl("migrate")

    def send(self, key, case, commit):
        self.stage.publish(self.stage.queue, case.body, message_id=key, **case.properties,
                           headers=case.headers | {"steps": json.dumps(case.steps), "commit": commit})

    def observe(self, key, sent):
        def column(query):
            return [value for value, in self.stage.sql(query, key)]
        parked = self.stage.sql(f"SELECT state, detail, {HOURS.format('next_at')} FROM messaging.parked_view "
                                "WHERE key = %s", key)
        return {"notes": column("SELECT value FROM notes WHERE key = %s ORDER BY n"),
                "sent": [each for each in sent if each["headers"]["inboxd-key"] == key],
                "delayed": column(f"SELECT {HOURS.format('due_at')} FROM messaging.outbox_delayed "
                                  "WHERE properties #>> '{headers,inboxd-key}' = %s"),
                "result": self.stage.value("SELECT messaging.result('app', %s)", key),
                "parked": parked[0] if parked else None}

    def check(self, cases, *commits):
        """Runs each case with each kind of commit.  The first message is also sent as a copy."""
        stage = self.stage
        runs = [(f"{name}/{commit}".replace(" ", "_"), case, commit)
                for name, case in cases.items() for commit in commits]
        for run in *runs, runs[0]:
            self.send(*run)
        daemon = stage.start()
        stage.settle(daemon, stage.queue)
        # Hooks may run after the acknowledgement, but not after the next message.
        self.send("last", Case(), commits[0])
        stage.settle(daemon, stage.queue)
        daemon.wait_for(lambda: stage.value(UNFINISHED) == 0, "the retries and the outbox")
        sent = [vars(properties) | {"body": body}
                for _, properties, body in sorted(stage.take(self.next), key=lambda each: each[2])]
        wrong = []
        for key, case, commit in runs:
            seen = self.observe(key, sent)
            wrong += [f"{key}: {name} is {seen[name]!r:.600}, not {value!r:.600}"
                      for name, value in case.expected[commit].items() if value != seen[name]]
            if case.logged and not re.search(case.logged, daemon.log()):
                wrong.append(f"{key}: the log lacks {case.logged}")
        if wrong:
            self.fail("\n".join(["", *wrong]))

    def test_at_end(self):
        self.deploy()
        self.check(CASES, AT_END)

    def test_real(self):
        self.deploy(commit=REAL)
        self.check(CASES, REAL)

    @full_size_only
    def test_real_behind_a_pooler_in_transaction_mode(self):
        self.stage.environment["POOLED"] = "yes"
        self.deploy(commit=REAL, database={"conninfo": self.stage.start_pooler(), "prepared_statements": False})
        self.check(CASES, REAL)

    @full_size_only
    def test_one_program_serves_routes_of_both_kinds(self):
        self.deploy(route="header:commit", routes={commit: {"commit": commit} for commit in (AT_END, REAL)})
        self.check(CASES, AT_END, REAL)

    def test_a_failure_in_a_batch_is_not_final(self):
        self.deploy(batch={"max": 20, "time": "10s"})
        cases = {n: Case(["note", n], notes=[n]) for n in range(15)}
        cases[10] = Case(["batched", ["print", "fails in a batch"], ["reject", "never"]], ["tell", "attempt"],
                         notes=[1], logged="fails in a batch")
        self.check(cases, AT_END)

    def test_a_timeout_goes_to_the_schema_of_the_consumer(self) -> None:
        self.deploy(database={"schema": "order"})
        self.send("a", Case(timeout(1)), AT_END)
        self.stage.settle(self.stage.start(), self.stage.queue)
        self.assertEqual(self.stage.sql('SELECT name FROM "order".timeout_view'), [("a",)])

    def test_an_old_daemon_is_refused_with_what_to_do(self):
        consumer = {"name": "app", "queue": "q", "outbox": True, "reply": False, "result": False, "resend": True}
        done = self.stage.run(*self.command, check=False, INBOXD_PROTOCOL="2", INBOXD_CONSUMER=json.dumps(consumer))
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stdout, r"upgrade the daemon first\n\Z")

    def test_a_wrong_setup_is_named(self):
        stage = self.stage
        self.deploy(outbox=False)
        for done, text in ((stage.check(OWN_URL=stage.environment["DIRECT_URL"]), "through inboxd"),
                           (stage.run(*self.command, check=False), r"\A.*long_running: true.*\n\Z")):
            self.assertNotEqual(done.returncode, 0)
            self.assertRegex(done.stdout, text)
        self.check({f"{step[0]} without outbox": Case(step, parked=("failed", Like("outbox: true"), None))
                    for step in (publish("a"), timeout(1))}, AT_END)


class Python(Conformance, unittest.TestCase):
    command = PYTHON, HERE / "program.py"

    def variables(self):
        return {"PYTHONPATH": f"{PREFIX}/share/inboxd/python"}


class Php(Conformance, unittest.TestCase):
    command = "php", HERE / "program.php"

    def variables(self):
        return {"ADAPTER": f"{PREFIX}/share/php/Inboxd/autoload.php"}


class Node(Conformance, unittest.TestCase):
    command = "node", HERE / "program.js"

    def variables(self):
        return {"NODE_PATH": f"{PREFIX}/share/nodejs:{project()}/../node_modules"}
