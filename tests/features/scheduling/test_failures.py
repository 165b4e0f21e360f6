# SPDX-License-Identifier: MIT
"""Tests that a final failure runs on_failure in its commit, and answers its caller."""
from harness import run
from shop_case import ON_FAILURE, ORDER, PROGRAM, Shop


class Failures(Shop):
    options = {**Shop.options, "on_failure": ON_FAILURE}

    def assert_failed(self, *expected):
        """Each row was written once, by the transaction that has made its message failed."""
        self.drained()
        self.assertEqual(self.site.sql("SELECT id, reason FROM failures ORDER BY id"), list(expected))
        self.assertEqual(self.site.sql("SELECT id FROM failures WHERE NOT is_with_failure"), [])

    def test_each_cause_runs_it(self):
        self.start(retry={"immediate": 1, "delays": []}, wait={"interval": "100ms", "limit": "100ms"},
                   max_message_bytes="1KiB", key=["message_id", "json:/n"])
        for kind in "note", "payment", "reject", "retry":
            self.tell(kind, kind)
        self.tell("note", "other content")
        self.site.publish("q", "{", message_id="unreadable")
        self.site.publish("q", "x" * 5000, message_id="large")
        self.assert_failed(("large", "too_large"), ("payment", "wait_limit"), ("reject", "sql_error"),
                           ("retry", "sql_error"), ("unreadable", "unusable_key"))
        self.assertIn("not now", self.site.value("SELECT detail FROM failures WHERE id = 'retry'"))

    def test_a_copy_does_not_repeat_it_but_an_operator_does(self):
        self.start()
        for _ in range(2):
            self.tell("a", "reject")
            self.assert_failed(("a", "sql_error"))
        self.site.ctl("parked", "retry", "--all", "--yes")
        self.until("count(*) = 2 FROM failures")

    def test_crashes_run_it(self):
        for key, limit in ("delivery", 1), ("retry", 3):
            self.start(handler="exec", options=PROGRAM, commit="at_end", crash_limit=limit,
                       retry={"immediate": 5, "delays": []})
            self.tell(key, "crash")
            self.drained()
            self.daemon.stop()
        self.start()
        self.assert_failed(("delivery", "crashed"), ("retry", "crashed"))

    def test_a_message_without_attempts_left_runs_it(self):
        self.start(retry={"immediate": 0, "delays": ["1h"]})
        self.tell("a", "retry")
        self.stored()
        self.daemon.stop()
        self.start()
        self.come_due()
        self.assert_failed(("a", "sql_error"))

    def test_a_route_has_its_own_and_may_publish(self):
        own = {"statement": "SELECT messaging.publish('', 'replies', $1::text)", "parameters": ["json:/n"]}
        self.start(outbox=True, route="json:/kind", routes={
            "reject": {"on_failure": own}, "retry": {}, "payment": {"on_failure": {"statement": "SELECT 1"}}})
        for kind in "reject", "retry", "unknown":
            self.tell(kind, kind, 17)
        self.assert_failed(("retry", "sql_error"), ("unknown", "no_route"))
        self.daemon.wait_for(lambda: [m[2] for m in self.site.take("replies")] == [b"17"])

    def test_its_error_loses_nothing_and_shows(self):
        self.site.sql("""CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''no''; END';
            CREATE CONSTRAINT TRIGGER refuse AFTER INSERT ON failures INITIALLY DEFERRED
            FOR EACH ROW EXECUTE FUNCTION refuse()""")
        self.start()
        self.tell("a", "reject")
        self.assert_failed()
        self.assertEqual(self.parked(), [("a", "failed", "sql_error")])
        self.assertIn("runs again each minute", self.daemon.ctl("status", status=None).stdout)
        self.site.sql("DROP TRIGGER refuse ON failures; UPDATE messaging.parked SET on_failure_at = now()")
        self.until("on_failure_at = 'infinity' FROM messaging.parked")
        self.assertEqual(self.site.sql("SELECT id, reason FROM failures"), [("a", "sql_error")])

    def test_it_does_not_run_late_after_a_success(self):
        self.site.sql("REVOKE INSERT ON failures FROM PUBLIC")
        self.start()
        for kind in "reject", "note":
            self.tell("a", kind)
            self.drained()
        self.site.sql("GRANT INSERT ON failures TO PUBLIC; UPDATE messaging.parked SET on_failure_at = now()")
        self.until("bool_and(coalesce(on_failure_at, 'infinity') > now()) FROM messaging.parked")
        self.assertEqual((self.done(), self.site.count("failures")), (["a"], 0))

    def test_a_lock_delays_the_message_only_for_its_time(self):
        self.start(handler_timeout="500ms")
        with self.site.connect() as other:
            other.cursor().execute("BEGIN; LOCK failures IN SHARE MODE")
            self.tell("a", "reject")
            self.tell("b", "note")
            self.await_done("b")
        self.assertEqual(self.site.sql("SELECT state, on_failure_at - now() BETWEEN '0' AND '1 min' "
                                       "FROM messaging.parked"), [("failed", True)])

    def test_a_statement_that_ends_its_session_stops_no_other_message(self):
        self.start(on_failure={"statement": "SELECT pg_terminate_backend(pg_backend_pid())"})
        self.tell("a", "reject")
        self.tell("b", "note")
        self.await_done("b")
        self.until("EXISTS (SELECT FROM messaging.parked WHERE state = 'failed' AND on_failure_at < 'infinity')")

    def test_a_wrong_statement_is_refused(self):
        config = self.configure(on_failure={**ON_FAILURE, "parameters": ["reason"]})
        self.site.start(config=config)
        self.site.wait_for(lambda: "it takes 3 parameters, and on_failure.parameters names 1" in self.site.log())

    def test_try_runs_it(self):
        message = {"properties": {"message_id": "p"}, "body": {"kind": "reject", "n": 1}}
        self.tried({"message": message, "expect": "reject", "queries": {"SELECT id FROM failures": "p"}},
                   reply=True, reply_errors=True)


class ErrorReplies(Shop):
    options = {**Shop.options, "reply": True, "reply_errors": True, "order": ORDER,
               "dead_letter": {"exchange": "", "routing_key": "dead"}}

    def setUp(self):
        super().setUp()
        self.site.declare("dead")

    def test_a_caller_gets_the_same_error_for_each_copy(self):
        self.start(on_failure=ON_FAILURE)
        for key, kind, n, error in (("a", "reject", 1, "rejected"), ("b", "retry", 1, "failed"),
                                    ("c", "note", None, "rejected"), (None, "note", 1, "rejected"),
                                    ("d", "note", 1, None), ("d", "other content", 1, "mismatch")):
            self.assertEqual([self.ask(key, kind, n) for _ in range(2)], [error] * 2, (key, kind))
        self.assertEqual({state for _, state, _ in self.parked()}, {"discarded"})
        self.assertEqual((self.site.value("SELECT last_value FROM runs"), self.site.take("dead")), (3, []))
        self.assertEqual(self.site.count("failures"), 5)

    def test_commands_know_that_an_answered_request_has_not_run(self):
        self.start()
        self.assertEqual(self.ask("a", "reject"), "rejected")
        self.assertIn(" rejected ", self.site.ctl("message", "show", "c", "a").stdout.splitlines()[1])
        self.assertNotIn("done", self.site.ctl("find", "--key", "a").stdout)
        self.assertIn("message forget", self.site.ctl("parked", "restore", "1", status=1).stderr)
        self.site.ctl("message", "forget", "c", "a", "--yes")
        self.site.ctl("parked", "restore", "1")
        self.site.ctl("parked", "retry", "1")
        self.daemon.wait_for(lambda: self.site.take("replies"))
        self.assertEqual(self.site.value("SELECT last_value FROM runs"), 2)
        self.site.ctl("erase", "--key", "a", "--consumer", "c", "--yes")
        self.assertEqual(self.ask("a", "reject"), "rejected")

    def test_it_needs_the_inbox(self):
        refusal = run([self.site.build.inboxd, "-c", self.configure(dedup="none"), "--check"], status=78)
        self.assertIn("needs `dedup: inbox`", refusal.stderr)

    def test_a_message_without_a_caller_stays(self):
        self.start()
        self.tell("a", "reject")
        self.stored()
        self.assertEqual(self.parked(), [("a", "failed", "sql_error")])

    def test_a_request_with_a_real_commit_stays(self):
        self.start(handler="exec", options=PROGRAM, commit="real")
        self.tell("a", "payment", fields={"commits": True}, reply_to="replies")
        self.assertIsNone(self.ask("b", "note", 2))
        self.assertEqual(self.parked(), [("a", "failed", "rejected")])
