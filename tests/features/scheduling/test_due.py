# SPDX-License-Identifier: MIT
"""Tests that due messages run like deliveries."""
from harness.consumers import PROGRAM, Case

LATER = "2090-01-01T00:00:00Z"


class Due(Case):
    options = {"not_before": "json:/at"}

    def run_backlog(self, tenants, numbers, **options):
        self.start(**options)
        self.send(tenants, numbers, at=LATER)
        self.come_due()
        self.drained()

    def test_a_backlog_runs_in_batches_on_all_workers(self):
        self.run_backlog("ab", range(1500), workers=2, batch={"max": 100, "time": "5s"})
        self.assert_once(3000)
        self.assertLess(self.site.value("SELECT count(DISTINCT tx) FROM t"), 300)
        self.assertEqual(self.site.value("SELECT count(DISTINCT backend) FROM t"), 2)
        self.until("NOT EXISTS (SELECT FROM messaging.due_batch)")

    def test_a_failure_in_a_batch_costs_one_attempt_of_one_message(self):
        self.run_backlog("a", [-n if n % 100 == 50 else n for n in range(500)])
        self.assert_once(495)
        self.assertEqual(self.site.sql("SELECT state, attempts FROM messaging.parked"), [("failed", 1)] * 5)

    def test_entities_keep_their_order_in_batches(self):
        self.run_backlog("abc", range(300), order={"entity": "json:/tenant"}, batch={"max": 100, "time": "5s"})
        self.assert_once(900)
        self.assert_in_order()
        self.assertLess(self.site.value("SELECT count(DISTINCT tx) FROM t"), 100)

    def test_a_failure_holds_back_the_rest_of_its_entity_on_all_workers(self):
        self.run_backlog("", (), workers=3, order={"entity": "json:/tenant"})
        self.send("ab", range(100), at=LATER)
        self.send("a", [-1], at=LATER)
        self.send("ab", range(100, 150), at=LATER)
        self.come_due()
        self.until("NOT EXISTS (SELECT FROM messaging.parked WHERE next_at IS NOT NULL)")
        self.assert_once(250)
        self.assert_in_order()

    def test_messages_behind_a_failed_one_run_in_batches_up_to_the_next_failure(self):
        self.run_backlog("", (), workers=3, order={"entity": "json:/tenant"}, batch={"max": 100, "time": "5s"})
        self.send("a", [-1, *range(300), -2, *range(300, 320)])
        self.stored()
        for count in 300, 320:
            self.site.ctl("parked", "discard", "--state", "failed", "--yes")
            self.until("NOT EXISTS (SELECT FROM messaging.parked WHERE next_at IS NOT NULL)")
            self.assert_once(count)
        self.assert_in_order()
        self.assertLess(self.site.value("SELECT count(DISTINCT tx) FROM t"), 100)

    def test_older_versions_in_a_batch_are_stale(self):
        self.run_backlog("a", [n ^ 1 for n in range(200)], order={"entity": "json:/tenant", "version": "json:/n"})
        self.assertEqual(self.done(), [f"a:{n}" for n in range(1, 200, 2)])

    def crash_in_a_series(self, commit):
        self.run_backlog("a", [*range(60), -1, *range(60, 100)], handler="exec", options=PROGRAM, commit=commit,
                         batch={"max": 100, "time": "5s"}, handler_timeout="10m")
        self.assert_once(100)
        self.assertEqual(self.site.sql("SELECT key, reason FROM messaging.parked_view"), [("a:-1", "crashed")])

    def test_a_crash_is_charged_to_one_message(self):
        self.crash_in_a_series("at_end")

    def test_a_crash_with_real_commits_is_charged_to_one_message(self):
        self.crash_in_a_series("real")

    def test_calls_are_in_flight_together(self):
        endpoint = self.endpoint()
        endpoint.is_open.clear()
        self.start(concurrency=60, **endpoint.options)
        self.send("a", range(300), at=LATER)
        self.come_due()
        self.daemon.wait_for(lambda: len(endpoint.calls) == 60)
        endpoint.is_open.set()
        self.drained()
        self.assertEqual((len(endpoint.calls), max(call.beside for call in endpoint.calls)), (300, 59))
        self.assertLess(self.site.value("SELECT count(DISTINCT at) FROM messaging.inbox"), 300)

    def test_a_delivery_passes_those_that_follow_due_messages(self):
        self.start(order={"entity": "json:/tenant"}, batch={"max": 1}, prefetch=5)
        self.send(range(300), at=LATER, sleep=0.1)
        self.come_due()
        self.send(range(280, 300), [1])
        self.send(["other"])
        self.until("EXISTS (SELECT FROM t WHERE tenant = 'other')")
        self.assertLess(self.done().index("other:0"), 100)

    def test_a_message_that_is_discarded_after_it_was_taken_does_not_run(self):
        self.run_backlog("a", range(50), batch={"max": 100, "time": "5s"})
        self.site.sql("""
            CREATE FUNCTION discard() RETURNS trigger LANGUAGE plpgsql AS
              'BEGIN PERFORM messaging.parked_discard(NEW.parked[2]); RETURN NULL; END';
            CREATE TRIGGER discard AFTER INSERT ON messaging.due_batch FOR EACH ROW EXECUTE FUNCTION discard()""")
        self.site.sql("ALTER FUNCTION messaging.take_batch RENAME TO take_unchanged")
        self.site.sql(f"""
            CREATE FUNCTION messaging.take_batch(tid[], bigint, bigint) RETURNS SETOF messaging.parked
              LANGUAGE plpgsql AS 'BEGIN RETURN QUERY SELECT * FROM messaging.parked WHERE ctid = ANY ($1);
                PERFORM messaging.take_unchanged($1, $2, $3); END';
            GRANT ALL ON FUNCTION messaging.take_batch TO {self.role}""")
        self.send("b", range(50), at=LATER)
        self.come_due()
        self.drained()
        discarded = {key for key, in self.site.sql("SELECT key FROM messaging.parked_view")}
        self.assertTrue(discarded)
        self.assertFalse(discarded & set(self.done()))
        self.assert_once(100 - len(discarded))
        self.assertEqual(self.site.count("messaging.inbox"), 100 - len(discarded))

    def test_the_work_left_shows_with_and_without_a_daemon(self):
        self.start()
        self.send("a", range(7), at=LATER)
        self.stored()
        self.daemon.stop()
        self.assertEqual(self.site.value("SELECT due FROM messaging.work_view"), 0)
        self.site.sql("UPDATE messaging.parked SET next_at = now()")
        self.assertEqual(self.site.value("SELECT due FROM messaging.work_view"), 7)
        self.site.sql("SELECT messaging.pause_consumer('c')")
        self.send("b", range(4))
        self.start().wait_for(lambda: 'inboxd_work_left{consumer="c"} 11\n' in self.site.ctl("metrics").stdout)
