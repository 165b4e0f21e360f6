# SPDX-License-Identifier: MIT
"""Tests that search, erase and replay follow the stored links between messages, and that records say what was seen."""
import json
import re
import signal

from harness.consumers import SQL
from shop import HISTORY, MAIL, PUBLISHING, Shop, and_call, statement

ALL = ("replay", "--consumer", "c", "--since", "1h", "--yes")
LATER = "2090-01-01T00:00:00Z"
REMINDING = {"outbox": True, "options": statement(
    "SELECT messaging.set_timeout($1, '90 days', '', 'mail', json_build_object('to', $2::text)::text)",
    "json:/id", "json:/tenant")}


class Erasing(Shop):
    def test_the_correction_of_somebody_else_stays(self):
        self.start(not_before="json:/at")
        self.handle(["ann"], [-1], id="1")
        self.send(["bob"], id="1", at=LATER)
        self.stored()
        self.assertEqual(self.json("erase", "tenant=ann", "--yes")["parked"], len(self.find("tenant=bob")))
        self.come_due()
        self.drained()
        self.assertEqual(self.site.sql("SELECT tenant FROM t"), [("bob",)])

    def test_the_content_that_an_erased_message_has_corrected_does_not_run(self):
        self.start(not_before="json:/at")
        for tenant in "ann", "bob":
            self.send([tenant], id="1", at=LATER)
        self.stored()
        self.ctl("erase", "tenant=bob", "--yes")
        self.assertEqual(self.find("tenant=ann"), [("1", "failed")])

    def test_the_report_names_the_content_that_fails(self):
        self.start(not_before="json:/at")
        for n, tenant in enumerate(["ann", "bob", "bob"]):
            self.send([tenant], [n], id="k", at=LATER)
        self.stored()
        line = "parked message 1 of c with the key k"
        self.assertIn(line, self.ctl("erase", "tenant=bob", "--dry-run").stdout)
        self.assertEqual(self.json("erase", "tenant=bob", "--yes")["failed"], [line])

    def test_the_history_of_a_removed_consumer_is_erased_by_its_values(self):
        self.start()
        self.handle(["SECRET"], id="1")
        self.daemon.stop()
        self.site.configure({"consumers": {"mail": MAIL}})
        self.site.ctl("consumers", "remove", "c", "--yes")
        self.ctl("erase", "tenant=SECRET", "--yes")
        self.assertFalse(self.is_stored("SECRET"))

    def edit(self):
        self.start()
        self.handle("a", [-1])
        self.daemon.stop()
        self.ctl("parked", "edit", "1", "-", "--body", input='{"id": "edited", "tenant": "b", "n": 1, "sleep": 0}')

    def test_an_edited_copy_outlasts_its_original(self):
        self.edit()
        self.ctl("erase", "--key", "a:-1", "--outcome", "discarded", "--yes")
        self.start()
        self.drained()
        self.assertEqual(self.done(), ["edited"])

    def test_an_edited_copy_is_found_by_its_own_values_and_leaves_its_key(self):
        self.edit()
        self.assertIn(("a:-1", "waiting"), self.find("tenant=b"))
        self.ctl("erase", "--key", "a:-1", "--yes")
        self.assertEqual(self.site.sql("SELECT key FROM messaging.inbox_view"), [("a:-1",)])

    def test_an_edited_copy_is_discarded_by_its_key(self):
        self.edit()
        self.ctl("parked", "discard", "--key", "a:-1", "--yes")
        self.assertEqual(self.site.sql("SELECT DISTINCT state FROM messaging.parked"), [("discarded",)])

    def test_other_content_under_an_erased_key_is_a_mismatch(self):
        self.start()
        self.handle(["ann"], [-1], id="failed")
        self.handle(["bob"], id="done")
        self.handle(["ann"], id="done")
        self.ctl("erase", "tenant=ann", "--yes")
        self.assertIn("erased", self.ctl("message", "show", "c", "failed").stdout)
        for key in "failed", "done":
            self.handle(["cy"], id=key)
        self.assertEqual(self.find("tenant=cy"), [("failed", "mismatch"), ("done", "mismatch")])

    def test_a_timeout_is_erased_after_the_record_of_its_cause_has_expired(self):
        self.start(**REMINDING)
        for selection in ("tenant=SECRET",), ("--key", "SECRET:1"):
            self.handle(["SECRET"], [len(selection) - 1])
            self.site.sql("DELETE FROM messaging.history")
            self.assertIn("outbox", [state for _, state in self.find(*selection)])
            self.assertEqual(self.json("erase", *selection, "--yes")["outbox"], 1)
            self.assertEqual(self.site.count("messaging.outbox_delayed"), 0)

    def test_a_timeout_of_a_follow_up_is_erased_without_any_record(self):
        self.start(**PUBLISHING)
        self.start_mail(history={"keep": "off"}, **REMINDING)
        self.handle(["ann", "bob"])
        self.until("count(*) = 2 FROM messaging.timeout_view")
        self.site.sql("DELETE FROM messaging.history")
        self.assertEqual(self.site.count(  # A receiver could guess the value from its plain hash.
            "messaging.outbox_delayed WHERE properties::text ~ messaging.hash_term('tenant=ann')"), 0)
        self.ctl("erase", "tenant=ann", "--yes")
        self.assertEqual(self.site.sql("SELECT name FROM messaging.timeout_view"), [("bob:0",)])

    def test_a_timeout_of_a_follow_up_about_somebody_else_stays(self):
        self.start(outbox=True, options=and_call("publish('', 'mail', replace($4::text, 'ann', 'bob'))"))
        self.start_mail(history=HISTORY, **REMINDING)
        self.handle(["ann"])
        self.until("EXISTS (TABLE messaging.timeout_view)")
        self.ctl("erase", "tenant=ann", "--yes")
        self.assertEqual(self.site.count("messaging.timeout_view"), 1)

    def test_a_timeout_that_renews_itself_is_erased_at_its_consumer(self):
        self.start(outbox=True, options=statement(
            "SELECT messaging.set_timeout('x', $1::integer / 3 * interval '1 day', '', 'q', "
            "json_build_object('n', $1::integer + 1)::text)", "json:/n"))
        self.start_mail(history=HISTORY)
        self.handle(["ann"])
        self.until("EXISTS (SELECT FROM messaging.timeout_view WHERE due_at > now() + '1 h')")
        self.site.sql("DELETE FROM messaging.history")
        self.assertEqual([self.json("erase", "tenant=ann", "--consumer", name, "--yes")["outbox"]
                          for name in ("mail", "c")], [0, 1])

    def test_a_follow_up_is_erased_at_a_consumer_without_a_history(self):
        self.start(**PUBLISHING)
        self.start_mail(history={"keep": "off"}, options=statement("SELECT 1 / 0"), retry={"delays": []})
        self.handle(["SECRET"], id="a")
        self.until("EXISTS (SELECT FROM messaging.parked WHERE state = 'failed')")
        self.ctl("erase", "tenant=SECRET", "--yes")
        self.assertFalse(self.is_stored("SECRET"))

    def test_a_database_with_only_an_outbox_is_searched(self):
        other = self.site.create_database("_other")
        config = self.site.configure({
            "database": None, "databases": {"default": {"conninfo": self.site.conninfo()},
                                            "other": {"conninfo": self.site.conninfo(dbname=other), "outbox": True}},
            "consumers": {"c": {"queue": "q", "handler": "sql", "options": SQL, "history": HISTORY,
                                "database": "default"}}})
        self.site.ctl("migrate", "--database", "other", config=config)
        with self.site.connect(dbname=other).cursor() as cursor:
            cursor.execute("SELECT messaging.set_timeout('x', '1 day', '', 'mail', 'SECRET')")
            self.site.ctl("find", "--text", "SECRET", "--since", "1h", config=config)
            self.site.ctl("erase", "--text", "SECRET", "--since", "1h", "--outbox", "--yes", config=config)
            cursor.execute("TABLE messaging.outbox_delayed")
            self.assertEqual(cursor.fetchall(), [])

    def test_a_message_that_a_publisher_may_hold_is_not_promised_to_stay_unsent(self):
        self.start(outbox=True, options=and_call("publish('missing', '', $4::text)"))
        self.handle(["SECRET"])
        self.daemon.stop()
        self.site.sql("INSERT INTO messaging.outbox_lease VALUES ('default', 1, now()) ON CONFLICT DO NOTHING")
        self.assertIn("1 may have been sent", self.ctl("erase", "tenant=SECRET", "--yes").stdout)

    def test_a_text_is_found_however_json_escapes_it(self):
        self.start()
        texts = ["Müller", 'a"b\\c/d', "😀", "\x9b\u202e"]
        for n, text in enumerate(texts):
            self.send([text], [n], id=f"escaped{n}")
            self.send("a", [n], id=f"nested{n}", note=json.dumps(text))
            self.site.publish("q", json.dumps({"note": text}, ensure_ascii=False).encode(), message_id=f"plain{n}")
        self.drained()
        for n, text in enumerate(texts):
            self.assertCountEqual([key for key, _ in self.find("--text", text, "--since", "1h")],
                                  [f"escaped{n}", f"nested{n}", f"plain{n}"])
        self.assertNotRegex(self.ctl("find", "--since", "1h", "--json").stdout, "[\x9b\u202e]")


class Records(Shop):
    def test_a_message_is_sent_only_when_the_broker_has_confirmed_it(self):
        self.start(outbox=True, options=and_call("publish('missing', '', $4::text)"))
        self.handle("a")
        self.site.sql("DELETE FROM messaging.outbox")
        self.assertEqual([state for _, state in self.find("tenant=a")], ["done", "cancelled"])

    def test_the_error_in_a_dead_letter_is_omitted(self):
        self.start(history=HISTORY | {"omit": ["json:/card"]})
        self.site.publish("q", {"id": "1", "n": 1, "sleep": 0}, message_id="1",
                          headers={"inboxd-detail": "Failing row contains (SECRET)"})
        self.drained()
        self.assertEqual(self.done(), ["1"])
        self.assertFalse(self.is_stored("SECRET"))

    def test_the_daemon_that_supersedes_decides_what_is_omitted(self):
        options = {"order": {"entity": "json:/tenant"}, "debounce": {"quiet": "1h"}}
        daemon = self.start(**options, history=HISTORY | {"omit": ["json:/card"]})
        self.start("old", **options).stop()
        self.daemon = daemon
        self.send("a", range(3), card="SECRET")
        self.come_due()
        self.drained()
        self.assertEqual(len(self.find("tenant=a")), 3)
        self.assertFalse(self.is_stored("SECRET"))

    def test_work_that_was_rolled_back_as_a_duplicate_has_no_record(self):
        self.site.sql("CREATE UNIQUE INDEX ON t (tenant)")
        self.start(retry={"sqlstates": {"23505": "done"}})
        self.handle("a", range(2))
        self.assertEqual(self.find("tenant=a"), [("a:0", "done")])
        self.assertEqual([(r["done"], r["duplicates"]) for r in self.json(*ALL, status=1)], [(0, 1)])

    def test_a_timeout_that_is_stale_is_a_warning(self):
        self.start(outbox=True, order={"entity": "json:/tenant", "version": "json:/n"},
                   options=and_call("set_timeout($1, '1 h', '', 'q', $4::text)"))
        self.handle("a", [1, 2])
        self.site.sql("UPDATE messaging.outbox_delayed SET due_at = now() WHERE name = 'a:1'")
        self.daemon.wait_for(lambda: "event=stale_timeout" in self.daemon.log())

    def test_a_message_whose_call_may_have_happened_cannot_be_edited(self):
        endpoint = self.endpoint()
        self.start(**endpoint.options)
        self.site.ctl("pause", "c")
        self.site.sql("INSERT INTO messaging.parked (consumer, state, reason, key, fingerprint, queue, exchange, "
                      "routing_key, redelivered, properties, body, body_size) "
                      "VALUES (1, 'failed', 'retry', 'k', '', 'q', '', '', false, '\\x0000', '', 0);"
                      "INSERT INTO messaging.in_progress (consumer, key, fingerprint, token, until, effect, "
                      "was_unknown) VALUES (1, 'k', '', 1, now(), 'denied', true)")
        self.assertIn("may have happened", self.ctl("parked", "edit", "1", "-", "--body", input="x", status=1).stderr)


class Replaying(Shop):
    def test_the_order_outlasts_a_change_of_the_rules(self):
        self.start()
        self.handle("a", range(1200))
        self.restart(history=HISTORY | {"search": {"tenant": "json:/tenant", "n": "json:/n"}}, workers=2)
        self.handle("a", range(1200, 1250))
        order = [key for key, in self.site.sql("SELECT key FROM messaging.history_view ORDER BY id")]
        self.site.sql("DELETE FROM t")
        self.ctl(*ALL)
        self.assertTrue(self.done() == order)

    def test_a_run_that_was_withdrawn_stays_so(self):
        self.start()
        self.handle("a", [1000], id="1")
        self.ctl("message", "forget", "c", "1", "--yes")
        self.handle("a", [10], id="1")
        self.site.sql("DELETE FROM t")
        self.ctl(*ALL)
        self.assertEqual(self.site.sql("SELECT n FROM t"), [(10,)])

    def begin_without_a_daemon(self):
        self.daemon.stop()
        self.site.sql("DELETE FROM t")
        command = self.site.spawn(self.site.build.inboxctl, *ALL, *self.login)
        self.site.wait_for(lambda: self.site.count("messaging.replay"))
        command.kill()

    def test_a_forgotten_run_is_left_out_at_each_stage(self):
        self.start()
        self.handle("a", range(4))
        self.ctl("message", "forget", "c", "a:0", "--yes")
        self.begin_without_a_daemon()
        self.ctl("message", "forget", "c", "a:1", "--yes")
        self.feed()
        self.ctl("message", "forget", "c", "a:2", "--yes")
        self.start()
        self.drained()
        self.assertEqual(self.done(), ["a:3"])
        self.assertEqual(self.site.sql("SELECT messages, skipped FROM messaging.replay_view"), [(3, 2)])

    def test_new_messages_of_a_group_take_turns_with_it(self):
        self.start()
        self.handle("a", range(200))
        self.site.sql("DELETE FROM t")
        self.restart(group={"by": "json:/tenant", "rate": "20/s"})
        self.site.spawn(self.site.build.inboxctl, *ALL, *self.login)
        self.until("EXISTS (TABLE t)")
        self.send("a", [1000])
        self.until("EXISTS (SELECT FROM t WHERE n = 1000)")
        self.assertLess(self.done().index("a:1000"), 150)

    def test_it_is_a_backlog_while_no_daemon_runs_it(self):
        self.start()
        self.handle("a", range(3))
        self.begin_without_a_daemon()
        self.assertEqual(self.site.value("SELECT due FROM messaging.work_view"), 3)
        self.site.configure({"consumers": {"mail": MAIL}})
        self.site.start().wait_for(lambda: re.search(r"inboxd_abandoned_messages\S* 3",
                                                     self.site.ctl("metrics", status=None).stdout))
        self.assertIn('"c" has 3 ', self.site.ctl("doctor", status=1).stdout)
        self.assertIn("replay --stop 1", self.site.ctl("consumers", "remove", "c", "--yes", status=1).stderr)
        self.ctl("replay", "--stop", "1")
        self.assertEqual(self.site.value("SELECT sum(due) FROM messaging.work_view"), 0)

    def test_it_goes_on_without_its_command(self):
        self.start()
        self.handle("a", range(100))
        command = self.site.spawn(self.site.build.inboxctl, *ALL, "--rate", "20/s", *self.login)
        self.until("count(*) > 100 FROM t")
        command.send_signal(signal.SIGHUP)
        self.until("state = 'finished' AND done = 100 FROM messaging.replay_view")

    def test_stale_messages_keep_the_order_of_their_entity_in_a_group(self):
        self.start(order={"entity": "json:/tenant", "version": "json:/n"}, group={"by": "json:/tenant"}, workers=3,
                   batch={"max": 5})
        self.handle("ab", range(40), sleep=0.005)
        for again in (), ("--again", "1"):
            self.site.sql("DELETE FROM t")
            self.ctl(*ALL, "--stale", *again)
            self.assert_once(80)
            self.assert_in_order()
            self.site.sql("UPDATE messaging.history SET entity = NULL WHERE id < 50")  # as release 0.3.0 writes them

    def test_stale_messages_wait_for_a_failed_one_of_their_entity(self):
        self.start(order={"entity": "json:/tenant", "version": "json:/n"})
        self.handle("a", range(4))
        self.site.sql("DELETE FROM t; ALTER TABLE t ADD CONSTRAINT bug CHECK (n <> 1)")
        self.ctl(*ALL, "--stale", status=1)
        self.site.sql("ALTER TABLE t DROP CONSTRAINT bug")
        self.ctl("parked", "retry", "--all", "--yes")
        self.drained()
        self.assertEqual(self.done(), ["a:0", "a:1", "a:2", "a:3"])

    def test_stale_messages_are_counted_and_run_on_request(self):
        self.start(order={"entity": "json:/tenant", "version": "json:/n"}, route="json:/kind",
                   routes={"paid": {}, "shipped": {}})
        self.handle("ab", [1], kind="paid")
        self.handle("ab", [2], kind="shipped")
        self.assertEqual([(r["done"], r["stale"]) for r in self.json(*ALL, "--route", "paid", status=1)], [(0, 2)])
        self.ctl(*ALL, "--route", "paid", "--again", "1", "--stale")
        self.handle("a", [1], kind="paid", id="late")
        self.assertEqual(self.done()[4:], ["a:1", "b:1"])
