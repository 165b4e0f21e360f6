# SPDX-License-Identifier: MIT
"""Tests the turns and the limits of groups."""
import os
import random
import signal
import time

import pika
from harness.consumers import SQL, Case
from harness import console
from harness.servers import administer

WAITS_FOR_GO = "INSERT INTO t (id, tenant, n) SELECT $1, $2, $3 FROM pg_sleep($4), await_go()"


def group(**limits):
    return {"by": "json:/tenant", **limits}


class Groups(Case):
    options = {"group": group()}

    def test_a_small_tenant_passes_the_backlog_of_a_large_one(self):
        self.send(["large"], range(3000), sleep=0.2)
        self.send(["small"])
        self.start(parked={"max": 10})
        self.until("EXISTS (SELECT FROM t WHERE tenant = 'small')")
        self.assertLess(self.done().index("small:0"), 60)
        self.assertEqual((self.status()["parked"], self.status()["state"]), (0, "consuming"))

    def test_many_groups_share_batches_and_copies_stay_duplicates(self):
        self.start(workers=2, group=group(concurrency=1), batch={"max": 100, "time": "5s"})
        self.send(range(500), [0, 1, 0, 2, 1])
        self.drained()
        self.assert_once(1500)
        self.assertLess(self.site.value("SELECT count(DISTINCT tx) FROM t"), 500)
        self.assertEqual(self.status()["duplicates"], 1000)

    def test_the_rate_holds_over_two_daemons(self):
        for name in "one", "two":
            self.start(name, workers=2, group=group(rate="10/s"))
        begun = self.site.value("SELECT now()")
        self.send("ab", range(25))
        self.drained()
        self.assert_once(50)
        self.assertEqual(self.site.sql(
            "SELECT id FROM (SELECT id, at - %s < (rank() OVER (PARTITION BY tenant ORDER BY at) - 1.2) * "
            "interval '0.1 s' AS is_early FROM t) x WHERE is_early", begun), [])

    def test_transactions_of_a_group_do_not_overlap(self):
        for name in "one", "two":
            self.start(name, workers=2, group=group(concurrency=1))
        self.send("ab", range(100), sleep=0.005)
        self.drained()
        self.assert_once(200)
        self.assertEqual(self.site.count("t a JOIN t b USING (tenant) "
                                         "WHERE a.tx <> b.tx AND b.at BETWEEN a.began AND a.at"), 0)

    def test_two_daemons_under_kills_never_exceed_the_concurrency(self):
        endpoint, chance = self.endpoint(), random.Random(1)
        options = {**endpoint.options, "concurrency": 8, "group": group(concurrency=3), "handler_timeout": "2s"}
        daemons = {name: self.start(name, **options) for name in ("one", "two")}
        self.send("abcdefghijklmnopqrst", range(20), sleep=0.2)
        for seen in 20, 80, 140:
            self.site.wait_for(lambda: len(endpoint.calls) > seen)
            name = chance.choice(list(daemons))
            if seen == 80:
                os.kill(daemons[name].pids("worker")[0], signal.SIGKILL)
            else:
                daemons[name].kill()
                daemons[name] = self.start(name, **options)
        self.send(["alone"], range(20), sleep=0.2)
        self.drained()
        self.assertEqual(self.site.count("messaging.inbox") + self.site.count("messaging.parked"), 420)
        self.assertEqual(max(call.beside for call in endpoint.calls), 2)

    def kill_the_worker_and(self, change):
        """The lease of the first message would last for ten minutes."""
        options = {"group": group(concurrency=1), "handler_timeout": "10m", "batch": {"max": 1},
                   "retry": {"delays": ["1s"]}, "options": SQL | {"statement": WAITS_FOR_GO}}
        self.site.sql("CREATE TABLE go (); GRANT ALL ON go TO PUBLIC; CREATE FUNCTION await_go() RETURNS void "
                      "LANGUAGE plpgsql AS 'BEGIN WHILE NOT EXISTS (SELECT FROM go) LOOP PERFORM pg_sleep(0.02); "
                      "END LOOP; END'")
        self.start(**options)
        self.send("a", range(3))
        (backend,), = self.daemon.wait_for(lambda: self.site.sql(
            "SELECT pid FROM pg_locks WHERE relation = 'go'::regclass"))
        self.configure(**options, prefetch=7)

        def kill():
            os.kill(self.daemon.pids("worker")[0], signal.SIGKILL)
            administer("SELECT pg_terminate_backend(%s)", backend)  # It has the COMMIT already.
        change(kill)
        self.site.sql("INSERT INTO go DEFAULT VALUES")
        self.drained()
        self.assert_once(3)
        self.assertEqual(self.site.log().count("event=crash_counted"), 1)

    def test_a_worker_that_is_killed_before_a_reload_holds_up_no_group(self):
        self.kill_the_worker_and(lambda kill: (kill(), self.daemon.reload()))

    def test_a_worker_that_is_killed_during_a_stop_holds_up_no_group(self):
        def stop(kill):
            self.daemon.terminate()
            self.daemon.wait_for(lambda: "event=draining" in self.daemon.log())
            kill()
            self.site.wait_for(lambda: self.daemon.poll() is not None)
            self.daemon = self.site.start()
        self.kill_the_worker_and(stop)

    def refuse_one(self, concurrency):
        endpoint = self.endpoint()
        endpoint.refused = {"a"}
        self.start(concurrency=concurrency, breaker={"pause": "4s"}, **endpoint.options)
        self.send("abc", range(60))
        self.daemon.wait_for(lambda: len(endpoint.done()) == 120)
        self.assertLess(len(endpoint.calls), 150)
        self.until("EXISTS (SELECT FROM messaging.group_view WHERE group_name = 'a' AND held_until > now())")
        self.assertNotIn("event=held_back", self.daemon.log())
        endpoint.refused = set()
        self.drained()
        self.assertEqual((len(endpoint.done("a")), self.site.count("messaging.parked")), (60, 0))

    def test_a_refusal_holds_back_only_its_group(self):
        self.refuse_one(1)

    def test_a_refused_call_holds_back_only_its_group(self):
        self.refuse_one(8)

    def test_refusals_of_several_groups_hold_back_the_consumer(self):
        endpoint = self.endpoint()
        endpoint.refused = set(range(100))
        self.start(**endpoint.options)
        self.send(range(100))
        self.daemon.wait_for(lambda: self.status()["state"] == "held back")
        self.assertLess(len(endpoint.calls), 15)
        endpoint.refused = set()
        self.drained()
        self.assertEqual(len(endpoint.done()), 100)

    def test_followers_of_an_entity_stay_in_order_and_are_no_failures(self):
        self.start(workers=3, order={"entity": "json:/tenant"}, parked={"max": 20})
        self.send("a", sleep=2)
        self.send("ab", range(1, 100))
        self.drained()
        self.assert_once(199)
        self.assert_in_order()
        self.assertNotIn("parked_full", self.daemon.log())

    def test_the_waiting_has_its_own_bound_and_shows_in_the_status(self):
        options = {"group": group(rate="1/h", max_waiting=100), "batch": {"max": 10}}
        self.send(["<big>"], range(500))
        self.start(**options).wait_for(lambda: "group.max_waiting" in (self.status()["reason"] or ""))
        self.assertLess(self.site.count("messaging.parked"), 200)
        self.daemon.stop()
        self.start(**options).wait_for(lambda: "groups that wait longest: <big> (" in self.site.ctl("status").stdout)
        self.assertNotIn("big", self.site.ctl("metrics").stdout)

    def test_waiting_messages_follow_a_changed_configuration(self):
        self.start(group=group(rate="1/h"))
        for i, changed in enumerate([group(rate="100/s"), group(), {"by": "json:/id", "rate": "1/h"}, None]):
            self.send([f"t{i}"], range(5))
            self.stored()
            self.until(f"count(*) = {5 * i + 1} FROM t")
            self.daemon.stop()
            self.start(group=changed)
            self.drained()
            self.daemon.stop()
            self.start(group=group(rate="1/h"))
        self.assert_once(20)

    def test_messages_without_a_group_share_one(self):
        self.start(group={"by": "header:tenant", "rate": "1/h"})
        self.send("abc")
        self.until("EXISTS (SELECT FROM t, messaging.group_view WHERE group_name = '' AND waiting = 2)")

    def test_an_operator_retries_and_edits_messages_of_a_group(self):
        operator = self.site.role("_operator")
        self.site.ctl("migrate", "--conninfo", self.site.conninfo(), "--grant-operator", operator)
        self.start()
        self.send("ab", [-1])
        self.drained()
        self.site.sql("ALTER TABLE t DROP CONSTRAINT t_n_check")
        self.site.connect(operator).cursor().execute("""SELECT messaging.parked_retry(1),
            messaging.parked_edit(2, '{"id": "edited", "tenant": "c", "n": 1, "sleep": 0}')""")
        self.drained()
        self.assertCountEqual(self.done(), ["a:-1", "edited"])

    def test_versions_that_come_in_order_all_run_and_a_failed_one_blocks_none(self):
        self.send("abc", range(-1, 100), sleep=0.003)
        self.start(workers=3, order={"entity": "json:/tenant", "version": "json:/n"})
        self.drained()
        self.assert_once(300)

    def test_a_neighbours_failure_in_a_batch_costs_no_rate(self):
        self.start(group=group(rate="1/h"), not_before="json:/at", batch={"max": 100, "time": "5s"})
        for tenants, n in (range(40), 0), (["bad"], -1), (range(40, 80), 0):
            self.send(tenants, [n], at=4000000000)
        self.come_due()
        self.drained()
        self.assert_once(80)

    def test_invalid_messages_do_not_hold_back_their_tenant(self):
        self.start(breaker={"pause": "10m"})
        self.send(["mixed"], range(-30, 5))
        self.until("count(*) = 5 FROM t")

    def test_a_failing_tenant_is_held_back_alone(self):
        self.start(workers=2, breaker={"pause": "10m"}, retry={"delays": [], "sqlstates": {"23514": "retry"}})
        self.send(["bad"], range(-300, 0))
        self.until("EXISTS (SELECT FROM messaging.group_view WHERE held_until > now() + '5 minutes')")
        self.send(["good"], range(50))
        self.until("count(*) = 50 AND (SELECT due = 0 FROM messaging.work_view) FROM t")
        self.assertLess(self.site.count("messaging.parked WHERE state = 'failed'"), 30)
        self.assertRegex(self.site.ctl("parked", "show", "300").stdout, r"group:? +bad\nheld_until:? +2")

    def test_failures_of_many_groups_open_the_breaker_and_a_good_group_closes_it(self):
        self.start(breaker={"pause": "1s", "failures": 3})
        self.send("abc", [-1])
        self.daemon.wait_for(lambda: "breaker_open" in self.daemon.log())
        self.send("abc", range(-300, -1))
        self.send(["good"])
        self.daemon.wait_for(lambda: "breaker_closed" in self.daemon.log())
        self.assertLess(self.site.count("messaging.parked WHERE state = 'failed'"), 200)

    def test_a_message_without_a_required_group_fails(self):
        self.start(group={"by": "required:json:/shop"})
        self.send("a")
        self.send("b", shop=1)
        self.drained()
        self.assertEqual(self.done(), ["b:0"])
        self.assertIn("group.by", self.site.value("SELECT detail FROM messaging.parked WHERE state = 'failed'"))

    def test_at_max_waiting_a_new_connection_asks_for_no_deliveries(self):
        self.send("a", range(500))
        self.start(group=group(rate="1/h", max_waiting=1), batch={"max": 10})
        self.until("EXISTS (SELECT FROM t) AND count(*) > 1 FROM messaging.parked")
        vhost = pika.URLParameters(self.site.uri).virtual_host
        console('[rabbit_networking:close_connection(P, "test") || P <- rabbit_networking:connections(), '
                f'rabbit_reader:info(P, [vhost]) =:= [{{vhost, <<"{vhost}">>}}]]')
        time.sleep(3)  # The daemon connects again.
        with self.site.broker() as connection:
            self.assertEqual(connection.channel().queue_declare("q", passive=True).method.consumer_count, 0)
        self.site.sql("DELETE FROM messaging.parked")
        self.until("EXISTS (SELECT FROM messaging.parked)")

    def test_an_operators_retry_ends_a_long_hold(self):
        endpoint, operator = self.endpoint(), self.site.role("_operator")
        self.site.ctl("migrate", "--conninfo", self.site.conninfo(), "--grant-operator", operator)
        endpoint.refused = {"a"}
        self.start(**endpoint.options)
        self.send("a", range(3), retry_after="86400")
        self.until("EXISTS (SELECT FROM messaging.parked WHERE reason = 'held_back')")
        endpoint.refused = set()
        self.site.connect(operator).cursor().execute("SELECT messaging.parked_retry(1)")
        self.drained()
        self.assertEqual(len(endpoint.done()), 3)
        self.assertRegex(self.daemon.log(), "event=group_held .*group=a")

    def test_retrying_the_backlog_of_one_group_does_not_pause_the_others(self):
        self.start(group=group(rate="1/1h"), parked={"max": 10}, not_before="json:/at")
        self.send("a", range(30))
        self.send("a", range(30, 60), at="2090-01-01T00:00:00Z")
        self.until("EXISTS (SELECT FROM t)")
        self.stored()
        self.site.ctl("parked", "retry", "20")
        self.assertIn("waits for its turn", self.site.ctl("parked", "retry", "21").stderr)
        self.assertIn("--state scheduled", self.site.ctl("parked", "retry", "--state", "delayed", "--yes").stderr)
        self.assertEqual(self.site.count("messaging.parked_view WHERE waits_for = 'time'"), 30)
        self.site.ctl("parked", "retry", "--state", "scheduled", "--yes")
        self.assertEqual(self.site.sql("SELECT id FROM messaging.parked_view WHERE state <> 'delayed'"), [(20,)])
        self.assertEqual(self.site.value("SELECT count(*) FROM messaging.parked WHERE next_at > now()"), 0)
        self.send("b")
        self.until("EXISTS (SELECT FROM t WHERE tenant = 'b')")

    def test_a_retry_ends_the_hold_also_if_its_message_keeps_its_turn(self):
        endpoint = self.endpoint()
        endpoint.refused = {"a"}
        self.start(group=group(concurrency=1), **endpoint.options)
        self.send("a", range(3), retry_after="86400")
        self.until("EXISTS (SELECT FROM messaging.parked WHERE reason = 'held_back')")
        self.stored()
        self.site.sql("UPDATE messaging.parked SET lane = 'urgent' WHERE id = 2")
        self.until("NOT EXISTS (SELECT FROM messaging.group_turn WHERE at < now() + interval '1 hour')")
        endpoint.refused = set()
        self.assertIn("waits for its turn", self.site.ctl("parked", "retry", "3").stderr)
        self.daemon.wait_for(lambda: len(endpoint.done()) >= 2)

    def test_messages_behind_a_failed_one_can_be_listed(self):
        self.start(order={"entity": "json:/tenant"})
        self.send("a", [-1, 1])
        self.until("EXISTS (SELECT FROM messaging.parked_view WHERE state = 'failed')")
        self.until("EXISTS (SELECT FROM messaging.parked_view WHERE phase = 'behind')")
        listed = self.site.ctl("parked", "list", "--state", "behind").stdout
        self.assertEqual(("a:1" in listed, "a:-1" in listed), (True, False))

    def test_a_group_behind_a_failed_message_has_a_waiting_time(self):
        self.start(order={"entity": "json:/tenant"})
        self.send("a", [-1, 0])
        self.until("count(*) = 2 FROM messaging.parked WHERE next_at IS NULL")
        self.assertEqual(self.site.count("messaging.group_view WHERE since < now()"), 1)

    def test_a_message_that_was_behind_another_keeps_its_place_in_the_group(self):
        self.start(order={"entity": "json:/of"}, group=group(rate="5/s"))
        self.send("a", [-1, 0], of=1)
        self.until("count(*) = 2 FROM messaging.parked WHERE next_at IS NULL")
        self.send("a", range(1, 2000), of=2)
        self.stored()
        self.site.ctl("parked", "discard", "1")
        self.until("EXISTS (SELECT FROM t WHERE n = 0)")
