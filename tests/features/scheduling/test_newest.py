# SPDX-License-Identifier: MIT
"""Tests what a message inherits from those that it replaces, and what is no replacement."""
import contextlib
import http.client
import itertools
import json
import os
import random
import re
import signal

import pika

from harness.consumers import SQL, Case

ORDER = {"entity": "json:/tenant"}
LATER = "2090-01-01T00:00:00Z"


class Newest(Case):
    def repeat(self, n):
        self.site.publish("q", {"id": "again", "tenant": "a", "n": 0, "sleep": 0}, message_id="again",
                          correlation_id=str(n))

    def test_a_repeated_request_runs_at_the_turn_of_its_first_copy(self):
        self.start(group={"by": "json:/tenant", "rate": "1/h"}, batch={"max": 1})
        self.send("a", range(5))
        for n in range(1, 6):
            self.repeat(n)
            self.send("a", [4 + n])
        self.stored()
        self.daemon.stop()
        self.start(group={"by": "json:/tenant"}, batch={"max": 1})
        self.drained()
        self.assertEqual(self.done(), [*(f"a:{n}" for n in range(5)), "again", *(f"a:{n}" for n in range(5, 10))])
        self.assertEqual(self.site.count("messaging.parked"), 0)

    def test_a_repeated_request_keeps_the_deadline_of_its_debounce(self):
        self.start(order=ORDER, debounce={"quiet": "1s", "max_wait": "2s"})
        numbers = itertools.count()
        self.daemon.wait_for(lambda: self.repeat(next(numbers)) or self.done())
        self.drained()
        self.assertEqual(self.done(), ["again"])

    def test_discarding_the_newest_lets_the_one_before_it_run(self):
        self.start(order=ORDER, debounce={"quiet": "1h"})
        self.send("a", [1, 2, -3])
        self.come_due()
        self.until("EXISTS (SELECT FROM messaging.parked WHERE state = 'failed')")
        self.assertEqual(self.site.count("messaging.inbox"), 0)
        self.assertIn("has replaced runs now", self.site.ctl("parked", "discard", "3").stderr)
        self.drained()
        self.assertEqual((self.done(), self.site.count("messaging.inbox")), (["a:2"], 2))

    def test_an_older_message_does_not_run_while_the_newest_is_locked_however_slow_the_server_is(self):
        self.start(order=ORDER, debounce={"quiet": "1h"})
        self.send("a", [1, 2])
        self.stored()
        self.site.sql("CREATE SEQUENCE looks; CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql "
                      "SECURITY DEFINER AS $$ "
                      "BEGIN PERFORM pg_sleep(0.1), nextval('public.looks'); RETURN NULL; END $$; "
                      "CREATE TRIGGER slow AFTER UPDATE ON messaging.parked FOR EACH ROW EXECUTE FUNCTION slow()")
        with contextlib.closing(self.site.connect()) as other:
            other.cursor().execute("BEGIN; SELECT FROM messaging.parked WHERE id = 2 FOR UPDATE")
            self.site.sql("UPDATE messaging.parked SET next_at = now() WHERE id = 1")
            self.until("(SELECT last_value > 4 FROM looks) OR EXISTS (TABLE t)")
        self.come_due()
        self.drained()
        self.assertEqual(self.done(), ["a:2"])

    def test_the_database_compares_versions_as_the_daemon_does(self):
        chance = random.Random(1)
        edges = [base * 1000 ** unit + step for base in (10 ** 9, 1_800_000_000, 4_200_000_000)
                 for unit in range(4) for step in (-1000, -1, 0, 1000)]
        pairs = [(4199999000, 4200001000), *(chance.sample([5, *edges], 2) for _ in range(300))]
        self.start(order=ORDER | {"version": "json:/v"}, batch={"max": 1},
                   options=SQL | {"parameters": ["json:/id", "json:/tenant", "json:/n", "json:/n"]})
        channel = self.site.channel
        for (tenant, pair), n in itertools.product(enumerate(pairs), (0, 1)):
            channel.basic_publish("", "q", json.dumps({"id": f"{tenant}:{n}", "tenant": tenant, "n": 0, "v": pair[n]}),
                                  pika.BasicProperties(message_id=f"{tenant}:{n}"))
        self.drained()
        done = self.done()
        self.assertEqual([pair for tenant, pair in enumerate(pairs) if (f"{tenant}:1" in done) !=
                          self.site.value("SELECT messaging.compare_versions(%s, %s) <= 0", *pair)], [])

    def test_without_deduplication_each_delivery_of_a_group_runs(self):
        self.start(group={"by": "json:/tenant", "rate": "1/h"}, dedup="none", order=ORDER)
        self.send("a", [9])
        for n in 1, 0, 1:
            self.send("a", [n], id="switch")
        self.stored()
        self.daemon.stop()
        self.start(group={"by": "json:/tenant"}, dedup="none", order=ORDER)
        self.drained()
        self.assertEqual(self.site.sql("SELECT n FROM t ORDER BY serial"), [(9,), (1,), (0,), (1,)])

    def test_without_deduplication_each_delivery_behind_a_failed_one_runs(self):
        self.start(dedup="none", order=ORDER)
        self.send("a", [-1])
        for n in 1, 0, 1:
            self.send("a", [n], id="switch")
        self.stored()
        self.site.ctl("parked", "discard", "1")
        self.drained()
        self.assertEqual(self.site.sql("SELECT n FROM t ORDER BY serial"), [(1,), (0,), (1,)])

    def test_a_cancelled_reminder_can_be_booked_for_its_first_time_again(self):
        self.start(not_before="json:/at", fingerprint=["json:/tenant"])
        for at in "2080-01-01T00:00:00Z", LATER:
            self.send("a", at=at)
        self.stored()
        self.site.ctl("parked", "discard", "--key", "a:0", "--yes")
        self.send("a", at="2080-01-01T00:00:00Z")
        self.stored()
        self.assertEqual(self.site.sql("SELECT extract(year FROM next_at) FROM messaging.parked "
                                       "WHERE state = 'waiting'"), [(2080,)])

    def test_a_message_without_a_route_is_not_overtaken_by_one_with_its_key(self):
        self.start(order=ORDER, key="json:/tenant", route="json:/kind", routes={"paid": {"key": "json:/tenant"}})
        self.send("a", [1], kind="placed")
        self.send("a", [2], kind="paid")
        self.stored()
        self.assertEqual(self.site.sql("SELECT phase FROM messaging.parked_view ORDER BY id"),
                         [("failed",), ("behind",)])

    def test_a_key_stays_while_a_copy_without_a_route_is_parked(self):
        routes = {"route": "json:/kind", "routes": {"paid": {"key": "json:/id"}, "other": {}}}
        self.start(**routes)
        self.send("a", kind="paid")
        self.drained()
        self.daemon.stop()
        self.start(**routes | {"routes": {"other": {}}})
        self.send("a", kind="paid")
        self.stored()
        self.site.sql("UPDATE messaging.inbox SET at = at - interval '10 years'")
        self.site.sql("SELECT messaging.forget_keys('{1}')")
        self.daemon.stop()
        self.start(**routes)
        self.site.ctl("parked", "retry", "--all", "--yes")
        self.until("NOT EXISTS (TABLE messaging.parked)")
        self.assert_once(1)

    def test_a_moved_backlog_whose_key_needs_the_routing_key_is_parked(self):
        self.site.bind("q", "shop")
        self.start(key=["routing_key", "json:/tenant"])
        self.site.publish("placed", {"id": "1", "tenant": "a", "n": 1, "sleep": 0}, exchange="shop")
        self.drained()
        self.send("a", [1, 2])
        self.stored()
        self.assertEqual((self.done(), self.site.sql("SELECT reason FROM messaging.parked")),
                         (["1"], [("unusable_key",)] * 2))


class Folded(Case):
    """In each test, a:1 is folded into a:-2, which fails."""
    options = {"order": ORDER, "debounce": {"quiet": "1h"}, "route": "json:/kind", "fingerprint": ["json:/id"],
               "routes": {"address": {}, "ship": {"debounce": {"quiet": "off"}}}}

    def fold(self, numbers=(1, -2), **options):
        self.start(**options)
        self.send("a", numbers, kind="address")
        self.come_due()
        self.until("EXISTS (SELECT FROM messaging.parked WHERE state = 'failed')")

    def correct(self, key, tenant="a", n=5, kind="address"):
        self.site.publish("q", {"id": key, "tenant": tenant, "n": n, "sleep": 0, "kind": kind}, message_id=key)

    def edit(self, key, tenant="a", n=5, kind="address"):
        self.site.ctl("parked", "edit", "2", "-", "--body",
                      input=json.dumps({"id": key, "tenant": tenant, "n": n, "sleep": 0, "kind": kind}))

    def finish(self):
        self.daemon.wait_for(lambda: self.come_due() or
                             not self.site.count("messaging.parked WHERE next_at IS NOT NULL"))
        return self.site.sql("SELECT tenant, n FROM t ORDER BY serial")

    def test_a_correction_or_an_edit_stands_for_the_older_ones_only_with_the_same_facts(self):
        cases = [({}, [("a", 5)]), ({"tenant": "b"}, [("a", 1), ("b", 5)]), ({"kind": "ship"}, [("a", 1), ("a", 5)])]
        for how, (change, expected) in itertools.product((self.correct, self.edit), cases):
            with self.subTest(how=how.__name__, change=change):
                self.site.sql("TRUNCATE t, messaging.inbox, messaging.parked RESTART IDENTITY CASCADE")
                self.fold()
                how("a:-2", **change)
                self.assertEqual(sorted(self.finish(), key=lambda row: row[0]), expected)
                self.daemon.stop()

    def test_an_older_message_that_is_sent_again_stays_older(self):
        self.fold()
        self.site.sql("ALTER TABLE t DROP CONSTRAINT t_n_check")
        self.correct("a:1")
        self.finish()
        self.site.ctl("parked", "retry", "--all", "--yes")
        self.assertEqual(self.finish(), [("a", -2)])

    def test_an_older_message_that_is_corrected_to_another_entity_runs(self):
        self.fold()
        self.correct("a:1", tenant="b")
        self.correct("a:3", n=3)
        self.assertCountEqual(self.finish(), [("b", 5), ("a", 3)])

    def fold_around(self, kind, discards=False, **options):
        """Folds a:1 into a:-3, which fails.  a:2 lies between them."""
        self.start(**options)
        for n, each in (1, "address"), (2, kind), (-3, "address"):
            self.send("a", [n], kind=each)
        self.stored()
        if discards:
            self.site.ctl("parked", "discard", "2")
        self.assertEqual(self.finish(), [])

    def test_a_restored_message_splits_the_fold(self):
        self.fold_around("ship", discards=True)
        self.daemon.stop()
        self.site.ctl("parked", "restore", "2")
        self.site.ctl("parked", "retry", "2")
        self.site.ctl("parked", "retry", "3")
        self.start()
        self.assertEqual(self.finish(), [("a", 1), ("a", 2)])

    def test_a_discarded_message_that_is_sent_again_splits_the_fold(self):
        self.fold_around("ship", discards=True)
        self.send("a", [2], kind="ship")
        self.assertEqual(self.finish(), [("a", 1), ("a", 2)])

    def test_a_correction_to_another_route_splits_the_fold(self):
        self.fold_around("address")
        self.correct("a:2", kind="ship")
        self.assertEqual(self.finish(), [("a", 1), ("a", 5)])

    def test_a_new_route_splits_the_fold(self):
        self.fold_around("ship", routes={"#": {}})
        self.daemon.stop()
        self.start(routes={"#": {}, "ship": {}})
        self.until("EXISTS (TABLE t)")
        self.assertEqual(self.finish(), [("a", 1), ("a", 2)])

    def test_a_new_rule_for_entities_undoes_the_fold(self):
        self.fold()
        self.daemon.stop()
        self.start(order={"entity": "json:/id"})
        self.until("EXISTS (TABLE t)")

    def test_each_message_runs_when_debounce_is_removed(self):
        self.fold([1, 2, -3])
        self.send("b", [1, 2], kind="address")
        self.stored()
        self.daemon.stop()
        self.start(debounce=None)
        self.assertCountEqual(self.finish(), [("a", 1), ("a", 2), ("b", 1), ("b", 2)])

    def test_marking_the_newest_as_done_runs_no_older_one(self):
        self.fold()
        self.site.ctl("message", "mark", "c", "a:-2", "--yes")
        self.assertEqual(self.finish(), [])

    def test_marking_a_message_before_the_fold_discards_the_older_ones_of_its_series(self):
        self.start()
        for n, kind in enumerate(["address", "ship", "address", "address", "address", "ship", "address"]):
            self.send("a", [n], kind=kind)
        self.stored()
        self.site.ctl("message", "mark", "c", "a:4", "--yes")
        self.assertEqual([n for _, n in self.finish()], [0, 1, 5, 6])

    def test_retrying_replaced_messages_does_not_fill_the_table(self):
        self.fold([*range(30), -1], parked={"max": 10})
        self.site.ctl("parked", "retry", "--state", "queued", "--yes")
        self.assertEqual(self.site.value("SELECT queued FROM messaging.parked_count_view"), 30)

    def test_erasing_runs_none_of_them(self):
        self.fold([*range(450), -1])
        self.site.ctl("erase", "--consumer", "c", "--yes")
        self.assertEqual(self.finish(), [])

    def test_a_failed_message_is_superseded_however_many_it_stands_for(self):
        self.fold()
        self.site.sql("UPDATE messaging.parked SET replaces = 10000 WHERE state = 'failed'")
        self.correct("a:3")
        self.assertEqual(self.finish(), [("a", 5)])


class Backlog(Case):
    options = {"group": {"by": "json:/tenant", "rate": "1/h"}, "not_before": "json:/at"}

    def count(self, *selection):
        return len(json.loads(self.site.ctl("parked", "list", "--json", *selection).stdout))

    def test_waiting_for_a_turn_is_told_from_waiting_for_a_time(self):
        self.start()
        self.send("a", range(4))
        self.send("b", range(2), at=LATER)
        self.until("EXISTS (TABLE t)")
        self.stored()
        self.assertEqual([self.count("--state", state) for state in ("queued", "scheduled", "delayed")], [3, 2, 5])
        self.assertEqual(self.count("--reason", "group"), 3)
        self.daemon.stop()  # The janitor counts at the start.
        self.start().wait_for(lambda: 'inboxd_queued{consumer="c"} 3' in self.site.ctl("metrics").stdout)
        self.assertEqual(self.status()["parked_queued"], 3)
        self.site.ctl("parked", "discard", "--reason", "group", "--yes")
        self.assertEqual(self.site.sql("SELECT waits_for FROM messaging.parked_view WHERE state <> 'discarded'"),
                         [("time",)] * 2)

    def test_ending_a_debounce_runs_no_reminder(self):
        self.start(group=None, order=ORDER, debounce={"quiet": "1h"})
        self.send("ac")
        self.send("b", at=LATER)
        self.stored()
        self.site.ctl("parked", "retry", "--key", "c:0", "--yes")
        self.until("EXISTS (TABLE t)")
        self.site.ctl("parked", "retry", "--state", "delayed", "--yes")
        self.until("count(*) = 2 FROM t")
        self.assertEqual((self.done(), self.site.sql("SELECT key, waits_for FROM messaging.parked_view")),
                         (["c:0", "a:0"], [("b:0", "time")]))

    def test_discarding_all_takes_the_followers_of_a_failed_message(self):
        self.start(group={"by": "json:/tenant"}, order=ORDER)
        self.send("a", [-1, 1, 2, 3])
        self.until("count(*) = 3 FROM messaging.parked_view WHERE phase = 'behind'")
        self.site.ctl("parked", "discard", "--all", "--yes")
        self.assertEqual((self.done(), self.count("--state", "discarded")), ([], 4))

    def test_the_backlog_of_a_removed_consumer_is_seen(self):
        self.start()
        self.send("a", range(4))
        self.until("EXISTS (TABLE t)")
        self.stored()
        self.site.declare("other")
        self.site.configure({"consumers": {"d": {"queue": "other", "handler": "sql", "options": SQL}}}, role=self.role)
        self.daemon.reload()
        self.daemon.wait_for(lambda: "event=backlog_abandoned" in self.daemon.log())
        self.assertRegex(self.site.ctl("metrics").stdout, r"inboxd_abandoned_messages\S* 3")
        self.assertIn('"c" has 3 parked messages that wait', self.site.ctl("doctor", status=1).stdout)

    def test_the_backlog_of_another_daemon_is_watched_and_does_not_stop_the_retention(self):
        owner = self.start()
        self.send("a", range(4))
        self.until("EXISTS (TABLE t)")
        self.stored()
        self.site.declare("other")
        config = self.site.configure({"consumers": {"d": {"queue": "other", "handler": "sql", "options": SQL}}},
                                     name="other", role=self.role)
        self.site.start(config=config).wait_until_ready().stop()

        def warns():
            """The janitor sweeps at the start.  Afterwards, its question seems an hour old."""
            self.site.sql("INSERT INTO messaging.inbox (consumer, key, fingerprint, at) "
                          "SELECT id, 'old', '', '2001-01-01' FROM messaging.consumer WHERE name = 'd'")
            other = self.site.start(config=config)
            other.wait_for(lambda: re.search("event=(keys_forgotten|retention_failed)", other.log()), "a sweep")
            other.stop()
            self.assertNotIn("retention_failed", other.log())
            self.site.sql("UPDATE messaging.rules SET asked_at = asked_at - interval '1 hour'")
            return "event=backlog_abandoned" in other.log()

        os.kill(owner.pids("consumer c")[0], signal.SIGSTOP)  # It answers no question, as during a long job.
        self.assertEqual([warns(), warns()], [False, False])
        owner.kill()
        self.site.wait_for(lambda: not self.site.count(
            "pg_stat_activity WHERE datname = current_database() AND application_name = 'inboxd c'"))
        self.assertEqual([warns(), warns()], [False, True])

    def test_the_status_page_shows_no_group_to_strangers(self):
        port = self.site.reserve_port()
        consumer = {"queue": "q", "handler": "sql", "options": SQL, **self.options}
        config = self.site.configure({"web": {"listen": f"127.0.0.1:{port}"}, "consumers": {"c": consumer}})
        self.send(["ann@example.org"], range(3))
        for is_first in True, False:  # The janitor counts at the start.
            self.daemon = self.site.start(config=config).wait_until_ready()
            self.stored()
            if is_first:
                self.daemon.stop()
        self.daemon.wait_for(lambda: self.status()["waiting_groups"])
        page = http.client.HTTPConnection("127.0.0.1", port)
        page.request("POST", "/api/status", "{}", {"Content-Type": "application/json"})
        self.assertIsNone(json.load(page.getresponse())["status"]["consumers"][0]["waiting_groups"])
        page.close()
