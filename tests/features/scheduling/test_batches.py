# SPDX-License-Identifier: MIT
"""Tests that what a batch saves on statements changes no result."""
import contextlib
import json
import sys

import psycopg2.errors

from harness import administer, connect, query
from harness.consumers import Case

INSERT = "INSERT INTO t (id, tenant, n) VALUES ($1, $2, $3)"
PARAMETERS = ["json:/id", "json:/tenant", "json:/n"]
PUBLISHING = {"statement": INSERT, "parameters": PARAMETERS, "publish": [
    {"routing_key": "out", "type": 'a "quoted" \\ type'}, {"routing_key": "out", "body": "json:/id"}]}
TRIGGER = """
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN PERFORM messaging.publish('', 'out', 'inserted ' || NEW.id); RETURN NEW; END $$;
CREATE TRIGGER tell AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION tell()"""
MANY_COMMITS = """
import json, sys, psycopg2
db = psycopg2.connect("")
for line in sys.stdin:
    for _ in range(json.loads(json.loads(line)["message"]["body"])["commits"]):
        db.cursor().execute("INSERT INTO t DEFAULT VALUES")
        db.commit()
    print("ok", flush=True)
"""


class Batches(Case):
    options = {"workers": 1, "batch": {"max": 100, "time": "5s"}}

    def published(self, numbers, **options):
        """Handles a backlog in an empty database, and returns what it has published."""
        self.site.sql("TRUNCATE t, messaging.inbox, messaging.parked CASCADE")
        self.site.declare("out")
        self.send(["ü"], numbers)
        # The publisher waits, because it may find a row that commits late only after newer ones.
        self.site.sql("TRUNCATE messaging.outbox_lease; INSERT INTO messaging.outbox_lease (broker, token, until) "
                      "VALUES ('default', 0, now() + '1 min')")
        self.start(**{"options": PUBLISHING} | options)
        self.drained()
        self.site.sql("DELETE FROM messaging.outbox_lease WHERE token = 0")
        self.until("NOT EXISTS (TABLE messaging.outbox)")
        self.daemon.stop()
        return [(properties.message_id, properties.type, body) for _, properties, body in self.site.take("out")]

    def assert_as_without_joining(self, numbers, count):
        expected = self.published(numbers, options=PUBLISHING | {"on_no_rows": "reject"}, batch={"max": 1})
        self.assertEqual(len(expected), count)
        self.assertEqual(self.published(numbers), expected)

    def test_published_messages_have_the_same_ids_and_order(self):
        self.assert_as_without_joining(range(300), 600)
        self.assertLess(self.site.value("SELECT count(DISTINCT (tx, cmin::text)) FROM t"), 150)

    def test_a_message_with_a_bad_row_publishes_nothing(self):
        self.assert_as_without_joining([-n if n % 70 == 69 else n for n in range(300)], 592)

    def test_a_trigger_publishes_before_its_handler(self):
        self.site.sql(TRIGGER)
        self.assert_as_without_joining(range(100), 300)

    def test_several_workers_publish_for_exactly_the_rows_that_they_commit(self):
        sent = self.published([-n if n % 70 == 69 else n for n in range(1000)], workers=2)
        self.assertCountEqual([json.loads(body)["id"] for _, kind, body in sent if kind], self.done())
        self.assert_once(986)

    def test_a_role_without_rights_on_the_schema_does_not_prevent_batches(self):
        tenant = self.site.role("_tenant")
        administer(f"GRANT {tenant} TO {self.role}")
        self.send("a", range(500))
        self.start(options={"parameters": ["json:/id"], "statements": [
            "INSERT INTO t (id, tenant) VALUES ($1, current_user)", f"SELECT set_config('role', '{tenant}', true)"]})
        self.drained()
        self.assert_once(500)
        self.assertEqual(self.site.sql("SELECT DISTINCT tenant FROM t"), [(self.role,)])
        self.assertLess(self.site.value("SELECT count(DISTINCT tx) FROM t"), 250)

    def test_the_next_client_of_a_pooler_gets_no_number_from_lastval(self):
        pooled = self.site.start_pooler(size=1)
        self.send("a", range(100))
        self.site.configure({"database": {"conninfo": pooled, "prepared_statements": False}, "consumers": {"c": {
            "queue": "q", "handler": "sql", "options": {"statement": INSERT, "parameters": PARAMETERS}}}})
        self.daemon = self.site.start()
        self.drained()
        with contextlib.closing(connect(pooled)) as other:
            self.assertRaises(psycopg2.errors.ObjectNotInPrerequisiteState, query, other, "SELECT lastval()")

    def test_no_batch_of_a_program_passes_64_subtransactions(self):
        for commits in 5, 24, 40:
            self.site.sql("TRUNCATE t")
            self.send([commits], range(40), commits=commits)
            self.start(handler="exec", commit="at_end",
                       options={"long_running": True, "command": [sys.executable, "-c", MANY_COMMITS]})
            self.drained()
            self.daemon.stop()
            self.assertIn(self.site.value("SELECT count(DISTINCT xmin::text) FROM t GROUP BY tx ORDER BY 1 DESC "
                                          "LIMIT 1"), range(10, 65))
