# SPDX-License-Identifier: MIT
"""Gives the tests of waits, deadlines and failures a shop, whose messages say what their handler does."""
import json
import sys

from harness.consumers import Case

SCHEMA = """
CREATE TABLE orders (id integer PRIMARY KEY);
CREATE TABLE work (id text, serial serial, at timestamptz DEFAULT clock_timestamp());
CREATE FUNCTION is_failing() RETURNS boolean LANGUAGE sql
  RETURN EXISTS (SELECT FROM messaging.parked WHERE state = 'failed' AND xmin = pg_current_xact_id()::xid);
CREATE TABLE failures (id text, reason text, detail text, is_with_failure boolean DEFAULT is_failing());
CREATE SEQUENCE runs;
CREATE FUNCTION handle(id text, kind text, n integer) RETURNS SETOF integer LANGUAGE plpgsql AS $$
BEGIN
  PERFORM nextval('runs');
  CASE kind
    WHEN 'order' THEN INSERT INTO orders VALUES (n);
    WHEN 'payment' THEN IF NOT EXISTS (SELECT FROM orders o WHERE o.id = n) THEN RETURN; END IF;
    WHEN 'reject' THEN RAISE check_violation;
    WHEN 'retry' THEN RAISE 'not now';
    WHEN 'slow' THEN PERFORM pg_sleep(n);
    ELSE NULL;
  END CASE;
  INSERT INTO work (id) VALUES (id);
  RETURN NEXT n;
END $$;
GRANT ALL ON orders, work, work_serial_seq, failures, runs TO PUBLIC"""
SQL = {"statement": "SELECT handle($1, $2, $3)", "parameters": ["message_id", "json:/kind", "json:/n"],
       "on_no_rows": "wait"}
PROGRAM = {"long_running": True, "command": [sys.executable, "-c", """
import json, os, sys, psycopg2
db = psycopg2.connect("")
for line in sys.stdin:
    line = json.loads(line)
    m, cursor = json.loads(line["message"]["body"]), db.cursor()
    if m["kind"] == "crash":
        os.kill(os.getppid(), 9)
        break
    if m.get("commits"):
        cursor.execute("INSERT INTO work (id) VALUES ('first step')")
        db.commit()
    cursor.execute("SELECT handle(%s, %s, %s)", (line["key"], m["kind"], m["n"]))
    is_done = cursor.rowcount == 1
    db.commit() if is_done else db.rollback()
    print(json.dumps({"outcome": "done"} if is_done else {"outcome": "wait", "name": f"order {m['n']}"}), flush=True)
"""]}
ON_FAILURE = {"statement": "INSERT INTO failures (id, reason, detail) VALUES ($1, $2, $3)",
              "parameters": ["message_id", "reason", "detail"]}
ORDER = {"entity": "json:/n"}


class Shop(Case):
    options = {"options": SQL}

    def setUp(self):
        super().setUp()
        self.site.sql(SCHEMA)
        self.site.declare("replies")
        self.replies = []

    def tell(self, key, kind, n=1, fields=None, **properties):
        self.site.publish("q", {"kind": kind, "n": n, **(fields or {})}, message_id=key, **properties)

    def ask(self, key, kind, n=1, fields=None, **properties):
        """Returns the error of the reply to a request, or None for a success."""
        self.tell(key, kind, n, fields, reply_to="replies", correlation_id="c", **properties)
        self.daemon.wait_for(lambda: self.replies.extend(self.site.take("replies")) or self.replies, "a reply")
        _, reply, body = self.replies.pop()
        error = (reply.headers or {}).get("inboxd-error")
        self.assertEqual((reply.correlation_id, body if error else b"", self.replies), ("c", b"", []))
        return error

    def done(self):
        return [row[0] for row in self.site.sql("SELECT id FROM work ORDER BY serial")]

    def await_done(self, *keys):
        self.until(f"count(*) >= {len(keys)} FROM work")
        self.assertEqual(self.done(), list(keys))

    def asleep(self, count):
        """Waits until so many messages sleep, and none of them has to run once more."""
        self.stored()
        self.until(f"count(*) = {count} AND NOT EXISTS (SELECT FROM messaging.wakeup WHERE after <= 0) "
                   "FROM messaging.parked_view WHERE waits_for = 'wake'")

    def parked(self):
        return self.site.sql("SELECT key, state, reason FROM messaging.parked_view ORDER BY id")

    def tried(self, *tests, **options):
        path = self.configure(**options).with_name("test.json")
        path.write_text(json.dumps(tests))
        return self.site.ctl("try", "c", path).stdout
