# SPDX-License-Identifier: MIT
"""Gives the tests a consumer with a history, a second one for its follow-ups, and an operator."""
import json
import os
import random
import signal

from harness import postgres_program, run
from harness.consumers import Case

HISTORY = {"keep": "1d", "search": {"tenant": "json:/tenant"}}


def statement(text, *parameters):
    return {"statement": text, "parameters": list(parameters)}


def and_call(call):
    """Returns the options of a handler that inserts its row, and calls a function with the body as $4."""
    return statement(f"INSERT INTO t (id, tenant, n) SELECT $1, $2, $3 FROM messaging.{call}",
                     "json:/id", "json:/tenant", "json:/n", "json:")


PUBLISHING = {"outbox": True, "options": and_call("publish('', 'mail', $4::text)")}
MAIL = {"queue": "mail", "handler": "sql", "options": statement("SELECT 1"), "history": {"keep": "1h"}}


class Shop(Case):
    options = {"history": HISTORY}

    def setUp(self):
        super().setUp()
        self.site.declare("mail")
        self.operator = self.site.role("_operator")
        self.site.ctl("migrate", "--grant-operator", self.operator)
        self.login = ("--conninfo", self.site.conninfo(self.operator))

    def start_mail(self, **options):
        config = self.site.configure({"consumers": {"mail": MAIL | options}}, name="mail", role=self.role)
        return self.site.start(config=config).wait_until_ready()

    def restart(self, **options):
        self.daemon.stop()
        self.start(**options)

    def ctl(self, *arguments, **options):
        return self.site.ctl(*arguments, *self.login, **options)

    def json(self, *arguments, **options):
        return json.loads(self.ctl(*arguments, "--json", **options).stdout)

    def find(self, *arguments, columns=("key", "state")):
        done = self.ctl("find", *arguments, "--json", status=None)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return [tuple(row[column] for column in columns) for row in json.loads(done.stdout)]

    def handle(self, *arguments, **more):
        self.send(*arguments, **more)
        self.drained()

    def feed(self):
        """Parks the next messages of a replay as a daemon would, and returns the number of parked messages."""
        self.site.sql("SELECT messaging.feed_replay(id) FROM messaging.replay")
        return self.site.count("messaging.parked")

    def is_stored(self, value):
        dump = run([postgres_program("pg_dump"), "-n", "messaging", self.site.conninfo()]).stdout
        return value in dump or value.encode().hex() in dump

    def kill_something(self, chance: random.Random, **options):
        """Kills a worker, its session, or the daemon.  The leases of a killed daemon are then ended."""
        kind = chance.randrange(3)
        if kind == 0:
            for pid in self.daemon.pids("worker")[:1]:
                os.kill(pid, signal.SIGKILL)
        elif kind == 1:
            with self.site.connect(self.role).cursor() as cursor:
                cursor.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = current_user "
                               "AND pid <> pg_backend_pid()")
            cursor.connection.close()
        else:
            self.daemon.kill()
            self.site.wait_for(lambda: not self.site.count(f"pg_stat_activity WHERE usename = '{self.role}'"))
            self.site.sql("UPDATE messaging.due_batch SET until = now() + '1 s'")
            self.site.sql("UPDATE messaging.parked SET next_at = now() + '1 s' WHERE token = run_token")
            self.daemon = self.site.start(config=self.configure(**options))
