# SPDX-License-Identifier: MIT
"""Combines Celery's retries, rate limits and chains with order, versions and replays."""
import json
import sys
import uuid
from pathlib import Path

import harness
from harness.consumers import Case

HERE = Path(__file__).parent
ENTITY = {"entity": "json:/0/0"}
REMINDER = """
import sys, uuid, inboxd, psycopg2
with psycopg2.connect(sys.argv[1]) as db:
    headers = {"task": "plain", "id": str(uuid.uuid4()), "retries": 0}
    inboxd.Timeouts(db).set("remind 17", "q", [["a", 17], {}, {}], delay=0, headers=headers)
"""


class Real(Case):
    commit = "real"

    def start(self, **options):
        super().start(
            key=["first:header:inboxd-id|header:id", "header:retries"], not_before="header:eta", handler="exec",
            commit=self.commit, outbox=True, workers=1, handler_timeout="2m", unprotected="allow", **options, options={
                "command": [sys.executable, "-B", "-m", "inboxd.celery", "-A", "accounts_celery", "worker"],
                "directory": str(HERE), "long_running": True,
                "environment": {"PYTHONPATH": str(HERE.parents[3] / "src/adapters/python"), "AMQP_URL": self.site.uri}})

    def task(self, name, *arguments, chain=None):
        self.site.publish("q", json.dumps([arguments, {}, {"chain": chain}]), content_type="application/json",
                          content_encoding="utf-8", headers={"task": name, "id": str(uuid.uuid4()), "retries": 0})

    def test_neither_a_retry_nor_a_rate_limit_makes_a_task_stale(self):
        for version, name in enumerate(["limited", "limited", "limited", "plain", "flaky"]):
            self.task(name, "a", version)
        self.start(order={**ENTITY, "version": "json:/0/1"})
        self.until("EXISTS (SELECT FROM t WHERE id = 'a:4')")
        self.assertEqual(self.done(), [f"a:{version}" for version in range(5)])

    def test_a_timeout_starts_a_task_as_the_manual_shows(self):
        self.start()
        for count in 1, 2:
            harness.run([sys.executable, "-B", "-c", REMINDER, self.site.conninfo()],
                        env={"PYTHONPATH": str(HERE.parents[3] / "src/adapters/python")})
            self.until(f"count(*) = {count} FROM messaging.inbox")
        self.assertEqual(self.done(), ["a:17"] * 2)

    def test_a_replay_runs_limited_tasks_retries_and_chains(self):
        self.start(history={"keep": "1d", "search": ENTITY})
        for version in range(3):
            self.task("limited", "a", version)
        self.task("flaky", "b", 0, chain=[
            {"task": name, "args": ["b", version], "immutable": True, "options": {"task_id": str(uuid.uuid4())}}
            for name, version in (("plain", 2), ("flaky", 1))])
        self.until("count(*) = 6 FROM t")
        self.drained()
        self.site.sql("DELETE FROM t")
        for selection in ["entity=a"], ["entity=b", "--follow-ups"]:
            self.site.ctl("replay", *selection, "--effects", "exec", "--caused", "skip", "--yes",
                          "--conninfo", self.site.conninfo())
        self.until("EXISTS (SELECT FROM t WHERE id = 'b:2')")
        self.assertEqual(self.done(), [f"{entity}:{version}" for entity in "ab" for version in range(3)])


class AtEnd(Real):
    commit = "at_end"
