# SPDX-License-Identifier: MIT
"""Tests what the history keeps, and for how long."""
import gzip
import json
import random
import socket

import psycopg2
from harness import query
from harness.consumers import PROGRAM
from shop import HISTORY, Shop, statement

PARTITIONS = "SELECT count(DISTINCT tableoid) FROM messaging.history WHERE tableoid <> 'messaging.history'::regclass"


class History(Shop):
    def test_a_handled_message_is_kept_whole_and_its_copy_is_not(self):
        self.start()
        body = '{"id": "a", "tenant": "\\u001b[2J", "n": 1, "sleep": 0}'
        for _ in range(2):
            self.site.publish("q", body, message_id="m", type="paid", headers={"h": 7})
        self.drained()
        (number,), = self.find(columns=["id"])
        shown = self.json("history", str(number))
        self.assertEqual([shown[name] for name in ("key", "outcome", "attempts", "host", "content")],
                         ["m", "done", 1, socket.gethostname(), "complete"])
        self.assertEqual(shown["message"]["properties"], {"message_id": "m", "type": "paid"})
        self.assertEqual(self.ctl("history", str(number), "--body").stdout, body)
        self.assertNotIn("\x1b", self.ctl("find").stdout + self.ctl("history", str(number)).stdout)

    def test_it_is_off_by_default(self):
        self.start(history=None)
        self.handle("a")
        self.assertEqual(self.site.count("messaging.history"), 0)
        self.assertEqual(self.site.value("SELECT count(*) FROM pg_inherits"), 0)

    def test_each_kind_of_handler_records_its_commits_only(self):
        kinds = [{}, {"dedup": "none"}, {"group": {"by": "json:/tenant"}}, self.endpoint().options,
                 self.endpoint().options | {"concurrency": 4},
                 {"handler": "exec", "options": PROGRAM, "commit": "at_end"},
                 {"handler": "exec", "options": PROGRAM, "commit": "real"}]
        for number, kind in enumerate(kinds):
            with self.subTest(kind):
                self.send([f"t{number}"], [-1, *range(5)] if "handler" not in kind else range(5))
                self.start(**kind)
                self.drained()
                self.assertCountEqual(self.find(f"tenant=t{number}", "--outcome", "done"),
                                      [(f"t{number}:{n}", "done") for n in range(5)])
                self.daemon.stop()

    def test_under_kills_it_has_exactly_the_committed_messages_in_their_transactions(self):
        options = {"workers": 2, "breaker": {"failures": 1000}, "rate": "1500/s", "batch": {"max": 100}}
        chance = random.Random(1)
        self.send("abcd", [n if n % 100 else -n for n in range(1, 1001)])
        self.start(**options)
        for count in range(300, 3600, 500):
            self.until(f"count(*) >= {count} FROM t")
            self.kill_something(chance, **options)
        self.drained()
        self.assertCountEqual(self.site.sql("SELECT id, xmin::text FROM t"),
                              self.site.sql("SELECT messaging.key_text(key), xmin::text FROM messaging.history"))
        self.assertLess(self.site.value("SELECT count(DISTINCT tx) FROM t"), self.site.count("t") / 2)

    def test_attempts_stale_and_superseded_messages_are_told(self):
        self.site.sql("CREATE SEQUENCE s; GRANT ALL ON s TO PUBLIC")
        order = {"entity": "json:/tenant", "version": "json:/n"}
        self.start(order=order, retry={"immediate": 3, "sqlstates": {"22": "retry"}},
                   options=statement("SELECT 1 / (nextval('s') / 3)"))
        self.handle("a", [2])
        self.handle("a", [1])
        self.restart(order=order, debounce={"quiet": "1h"})
        self.send("a", [3, 4])
        self.come_due()
        self.drained()
        self.assertCountEqual(self.find("tenant=a", columns=["key", "state", "attempts"]),
                              [("a:2", "done", 3), ("a:1", "stale", 1), ("a:3", "superseded", 0),
                               ("a:4", "done", 1)])

    def test_routes_have_their_own_retention_and_keep_their_order(self):
        self.send("abcd", range(20))
        self.start(route="json:/tenant", routes={"a": {}, "b": {"history": {"keep": "30d"}},
                                                 "c": {"history": {"keep": "off"}}, "d": "ignore"})
        self.drained()
        self.assertEqual(self.find(columns=["key", "route"]), [(f"{t}:{n}", t) for n in range(20) for t in "ab"])
        self.assertEqual(self.site.sql("SELECT DISTINCT route, expires_at - at BETWEEN '1 d' AND '27:01', "
                                       "expires_at - at BETWEEN '30 d' AND '34 d' FROM messaging.history ORDER BY 1"),
                         [("a", True, False), ("b", False, True)])
        self.assertEqual(self.site.value(PARTITIONS), 2)

    def test_retention_drops_partitions_and_no_worker_waits_for_a_reader(self):
        self.start()
        self.handle("a")
        partition = self.site.value("SELECT tableoid::regclass::text FROM messaging.history")
        self.site.sql(f"ALTER TABLE {partition} RENAME TO history_until_20200101_000000")
        reader = self.site.connect()
        query(reader, "BEGIN; SELECT FROM messaging.history")
        self.assertEqual(self.site.sql("SELECT * FROM messaging.forget_history()"), [(None, False)])
        self.handle("b")
        self.site.sql("UPDATE ONLY messaging.history SET expires_at = now()")
        in_parent = self.site.count("ONLY messaging.history")
        query(reader, "ROLLBACK")
        self.restart()
        self.handle("c")
        self.until(f"count(*) = {2 - in_parent} FROM messaging.history")
        self.assertIsNone(self.site.value("SELECT to_regclass('messaging.history_until_20200101_000000')"))
        self.assertEqual(self.find()[-1], ("c:0", "done"))

    def test_named_parts_are_left_out_however_they_are_written(self):
        omit = ["json:/card", "json:/items/*/iban", "json:/inner~/x", "json:/a~1b", "header:token", "property:type"]
        self.start(options=statement("SELECT 1"), history=HISTORY | {"omit": omit})
        cases = [('{"card": "SECRET", "n": 1.50}', {}, '{"card": null, "n": 1.50}'),
                 ('{"card": "SECRET", "c\\u0061rd": ["SECRET"]}', {}, '{"card": null, "c\\u0061rd": null}'),
                 ('{"items": [{"iban": "SECRET"}, 1, {"iban": 2}]}', {},
                  '{"items": [{"iban": null}, 1, {"iban": null}]}'),
                 ('{"inner": "{\\"x\\": \\"SECRET\\"}", "a/b": "SECRET"}', {}, '{"inner": null, "a/b": null}'),
                 (gzip.compress(b'{"card": "SECRET"}'), {"content_encoding": "gzip"}, '{"card": null}'),
                 ('{"card": "SECRET"}'.encode("utf-16"), {"content_encoding": "utf-16"}, '{"card": null}'),
                 ('{"card": "SECRET"}'.encode("utf-16"), {}, ""),
                 ('[{"card": "SECRET"}]', {}, "null"), ('"{\\"card\\": \\"SECRET\\"}"', {}, "null"),
                 ("{}", {"headers": {"Token": "SECRET"}}, "{}"),
                 ('{"card": "SECRET", ', {}, ""), ("card=SECRET", {}, ""),
                 ("{}", {"headers": {"token": "SECRET", "other": "VISIBLE"}}, "{}"), ("", {"type": "SECRET"}, "")]
        for number, (body, properties, _) in enumerate([*cases, ("[1]", {}, "")]):
            self.site.publish("q", body, message_id=str(number), **properties)
        self.drained()
        self.assertEqual(self.site.sql("SELECT encode(body, 'hex'), has_omitted FROM messaging.history ORDER BY id"),
                         [(kept.encode().hex(), True) for *_, kept in cases] + [(b"[1]".hex(), False)])
        self.assertEqual([self.is_stored("SECRET"), self.is_stored("VISIBLE")], [False, True])

    def test_readers_see_no_content(self):
        self.start()
        self.handle(["SECRET"], id="a")
        reader = self.site.role("_reader")
        self.site.ctl("migrate", "--conninfo", self.site.conninfo(), "--grant-read", reader)
        session = self.site.connect(reader)
        (row,), = query(session, "SELECT to_json(h) FROM messaging.history_view h")
        self.assertEqual(row["key"], "a")
        self.assertNotIn("SECRET", json.dumps(row) + self.daemon.log())
        for secret in ("history", "timeline_view", "timeline('{}')", "erase('{}', false)", "forget_history()"):
            self.assertRaises(psycopg2.errors.InsufficientPrivilege, query, session, f"SELECT FROM messaging.{secret}")

    def test_wrong_options_get_one_error(self):
        for history, error in [(True, "such as keep"), ({}, "needs the option keep"),
                               ({"search": {"a": "json:/a"}}, "needs the option keep"), ({"keep": "1s"}, "from 1m"),
                               (HISTORY | {"search": ["json:/a"]}, "as in {order: json:/id}"),
                               (HISTORY | {"search": {"a=b": "json:/a"}}, "not a valid name"),
                               (HISTORY | {"search": {"a": "id"}}, "history.search.a"),
                               (HISTORY | {"omit": ["routing_key"]}, "cannot be left out")]:
            with self.subTest(history):
                config = self.configure(history=history)
                said = self.site.ctl("find", status=78).stderr
                self.assertIn(error, said)
                self.assertEqual(said.count(f"{config}:"), 1, said)
