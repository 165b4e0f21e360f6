# SPDX-License-Identifier: MIT
"""Tests inboxctl erase."""
import json

from harness import query
from shop import HISTORY, PUBLISHING, Shop, and_call, statement

GOOD = json.dumps({"id": "a", "tenant": "SECRET", "n": 0, "sleep": 0})
EVERYWHERE = {
    "outbox": True, "not_before": "json:/at", "dead_letter": {"exchange": "missing"},
    "options": {"result": True} | statement(
        "INSERT INTO t (id, tenant, n) SELECT $1, $2, $3 FROM messaging.publish('', 'mail', $2) a, "
        "messaging.publish('missing', $2, $2) b, messaging.set_timeout($2, '1 h', '', 'mail', $2) RETURNING tenant",
        "json:/id", "json:/tenant", "json:/n")}


class Erase(Shop):
    def send_all(self, tenant, prefix):
        self.send([tenant], [1], id=prefix + "done")
        self.send([tenant], [2], id=prefix + "done")
        self.send([tenant], [-1, -2], id=prefix + "failed")
        self.send([tenant], [3], id=prefix + "delayed", at="2031-01-01T00:00:00Z")
        self.send([tenant], [-1], id=prefix + "discarded")
        self.stored()

    def test_a_dump_has_the_value_no_more_and_copies_are_duplicates(self):
        self.start(**EVERYWHERE, breaker={"failures": 100})
        self.start_mail()
        self.send_all("SECRET", "a")
        self.send_all("OTHER", "b")
        self.ctl("parked", "discard", "--key", "adiscarded", "--yes")
        self.ctl("replay", "tenant=SECRET", "--yes", "--follow-ups")
        self.until("count(*) = 3 AND NOT EXISTS (SELECT FROM messaging.outbox WHERE routing_key = 'mail') "
                   "FROM messaging.history_view WHERE consumer = 'mail'")
        others, rows = self.find("tenant=OTHER"), self.done()
        # While the publisher holds its lease to try a refused message again, rows count as perhaps sent.
        self.site.wait_for(lambda: "4 will never run, and 3 will never be sent" in
                           self.ctl("erase", "tenant=SECRET", status=1).stdout)
        planned = self.json("erase", "tenant=SECRET", "--dry-run")
        self.assertTrue(self.is_stored("SECRET"))
        erased = self.json("erase", "tenant=SECRET", "--yes", "--reason", "request 7")
        # The publisher may be sending rows of the outbox at either moment.
        self.assertEqual(erased, planned | {"dry_run": False, "unconfirmed": erased["unconfirmed"]})
        self.assertEqual([erased[name] for name in ("history", "parked", "results", "outbox")], [4, 5, 2, 3])
        self.assertIn("backups", str(erased["out_of_reach"]))
        self.assertIn("request 7", self.ctl("actions").stdout)
        self.assertFalse(self.is_stored("SECRET"))
        self.send_all("SECRET", "a")
        self.assertCountEqual(self.find("tenant=SECRET"), [("adone", "mismatch"), ("afailed", "mismatch")])
        self.assertEqual((self.find("tenant=OTHER"), self.done()), (others, rows))

    def test_the_rows_that_it_reads_grow_no_faster_than_its_selection(self):
        def rows_read():
            self.site.wait_for(lambda: self.site.count("pg_stat_activity WHERE datname = current_database()") == 1)
            return self.site.value("SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_user_tables "
                                   "WHERE relname ~ '^(history_until|parked$)'")
        self.start(not_before="json:/at")
        for tenant, count in ("few", 300), ("many", 3000):
            self.send([tenant], range(count))
            self.send([tenant], range(count, count + count // 3), at="2099-01-01T00:00:00Z")
        self.stored()
        self.daemon.stop()
        costs = []
        for tenant, count in ("few", 300), ("many", 3000):
            before = rows_read()
            erased = self.json("erase", f"tenant={tenant}", "--yes")
            self.assertEqual((erased["history"], erased["parked"]), (count, count // 3))
            costs.append(rows_read() - before)
        self.assertLess(costs[1], 12 * costs[0])

    def test_a_dry_run_counts_a_row_once_although_it_belongs_to_several_steps(self):
        self.start(**EVERYWHERE)
        self.handle(["a"], range(250))
        self.ctl("replay", "tenant=a", "--yes")
        self.daemon.stop()
        planned = self.json("erase", "tenant=a", "--dry-run", "--timeout", "1m")
        self.assertEqual(planned["history"], 500)
        self.assertEqual(self.json("erase", "tenant=a", "--yes", "--timeout", "1m"), planned | {"dry_run": False})

    def park_damaged(self, key):
        self.site.publish("q", GOOD[:-1], message_id=key)
        self.stored()

    def test_a_damaged_message_is_erased_with_its_edited_copy(self):
        self.start(key="json:/id")
        self.park_damaged("a")
        file = self.site.directory / "edited"
        for body in GOOD[1:], GOOD:
            file.write_text(body)
            self.ctl("parked", "edit", str(self.site.value("SELECT max(id) FROM messaging.parked")), file, "--body")
            self.drained()
        self.assertEqual(self.find("tenant=SECRET", columns=["state"]), [("discarded",), ("discarded",), ("done",)])
        self.assertEqual(self.ctl("erase", "tenant=SECRET", "--yes").stderr, "")
        self.assertFalse(self.is_stored("SECRET"))

    def test_a_damaged_message_is_erased_with_its_correction_and_any_other_is_named(self):
        self.start()
        for key in "ab":
            self.park_damaged(key)
        self.site.publish("q", GOOD, message_id="a")
        self.drained()
        self.assertIn("may match: parked 2\n", self.ctl("erase", "tenant=SECRET", "--yes", status=1).stdout)
        self.ctl("erase", "--key", "b", "--yes")
        self.assertFalse(self.is_stored("SECRET"))

    def test_a_database_with_only_an_outbox_is_searched_by_the_sources_of_the_others(self):
        self.start(history=HISTORY | {"search": {"tenant": "json:/a~1b"}})
        other = self.site.conninfo(dbname=self.site.create_database("_other"))
        config = self.site.configure({"database": None, "databases": {
            "default": {"conninfo": self.site.conninfo()}, "other": {"conninfo": other, "outbox": True}},
            "consumers": {"c": {"queue": "q", "database": "default", **EVERYWHERE, "handler": "sql"}}}, name="two")
        self.site.ctl("migrate", "--database", "other", config=config)
        session = self.site.connect(dbname=self.site.name + "_other")
        for tenant in "SECRET", "OTHER":
            query(session, "SELECT messaging.set_timeout(%s, '1 h', '', 'mail', %s::text)",
                  tenant.lower(), json.dumps({"a/b": tenant}))
        left = self.site.ctl("erase", "tenant=SECRET", "--yes", config=config, status=1)
        self.assertIn("1 in the outbox that", left.stdout)
        self.site.ctl("erase", "tenant=SECRET", "--yes", "--outbox", config=config)
        self.assertEqual(query(session, "SELECT name FROM messaging.outbox_delayed"), [("other",)])

    def test_a_key_is_erased_without_a_history(self):
        self.start(**EVERYWHERE, history=None)
        self.handle(["SECRET"], id="a")
        self.handle(["SECRET"], [-1], id="b")
        for key in "ab":
            self.assertTrue(self.is_stored("SECRET"))
            self.ctl("erase", "--key", key, "--yes")
        self.assertFalse(self.is_stored("SECRET"))

    def test_a_key_is_erased_with_its_handled_follow_ups(self):
        self.start(**PUBLISHING)
        self.start_mail()
        self.handle(["SECRET"], id="a")
        self.until("count(*) = 2 FROM messaging.history_view")
        self.assertIn("must match exactly", self.ctl("erase", "--key", "A", "--yes").stderr)
        self.ctl("erase", "--key", "a", "--yes")
        self.assertFalse(self.is_stored("SECRET"))

    def test_an_unrelated_message_in_the_outbox_is_deleted_only_on_request(self):
        self.start()
        self.site.sql("SELECT messaging.publish('', 'x', %s, p::jsonb) FROM unnest(%s) p",
                      '{"tenant": "SECRET"}', ["{}", '{"delay": "1 h"}'])
        self.assertIn("2 in the outbox that no selected", self.ctl("erase", "tenant=SECRET", "--yes", status=1).stdout)
        self.assertEqual(self.json("erase", "tenant=SECRET", "--yes", "--outbox")["outbox"], 2)
        self.assertFalse(self.is_stored("SECRET"))

    def test_other_content_with_the_same_key_keeps_its_follow_ups(self):
        for dedup, erased, kept in (("inbox", "b", "a"), ("none", "d", "c"), ("none", "e", "f")):
            self.start(dedup=dedup, outbox=True, options=and_call("set_timeout($2, '1 h', '', 'mail', $4::text)"))
            for tenant in sorted(erased + kept):
                self.handle(tenant, id=kept)
            self.ctl("erase", f"tenant={erased}", "--yes")
            self.assertEqual(self.site.sql("DELETE FROM messaging.outbox_delayed RETURNING name"), [(kept,)])
            self.daemon.stop()

    def test_a_key_reaches_what_an_erasure_of_its_record_has_left(self):
        self.start(**EVERYWHERE)
        self.handle(["SECRET"], id="a")
        self.ctl("erase", "tenant=SECRET", "--only-history", "--yes")
        self.start_mail()
        self.until("count(*) = 2 FROM messaging.history_view")
        self.ctl("erase", "--key", "a", "--yes")
        self.assertFalse(self.is_stored("SECRET"))

    def test_a_running_follow_up_is_reported_and_found_again(self):
        endpoint = self.endpoint()
        endpoint.is_open.clear()
        self.start(**PUBLISHING)
        self.start_mail(**endpoint.options, group={"by": "json:/n"}, concurrency=2)
        self.send(["SECRET"], id="a")
        self.daemon.wait_for(lambda: endpoint.calls)
        self.assertIn("it is running", self.ctl("erase", "tenant=SECRET", "--yes", status=1).stdout)
        endpoint.is_open.set()
        self.drained()
        self.ctl("erase", "tenant=SECRET", "--yes")
        self.assertFalse(self.is_stored("SECRET"))

    def test_many_messages_are_erased_with_their_waiting_replays(self):
        self.start()
        self.handle("ab", range(-1, 700), note="SECRET")
        self.daemon.stop()
        command = self.site.spawn(self.site.build.inboxctl, "replay", "tenant=a", "--yes", "--rate", "100/s",
                                  *self.login)
        command.wait_for(lambda: self.feed() > 2)
        self.assertEqual(self.json("erase", "--outcome", "done", "--yes")["history"], 1400)
        self.start()
        self.assertEqual(command.wait(60), 0)
        self.assertEqual([(r["done"], r["skipped"]) for r in self.json("replay", "--list")], [(0, 700)])
        self.assertEqual(self.json("erase", "--consumer", "c", "--only-history", "--yes")["parked"], 0)
        self.assertEqual(self.json("erase", "--consumer", "c", "--yes")["parked"], 2)
        self.assertFalse(self.is_stored("SECRET"))
        self.ctl("erase", "--yes", status=64)
