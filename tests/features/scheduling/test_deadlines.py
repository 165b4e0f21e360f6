# SPDX-License-Identifier: MIT
"""Tests that a message does not run after its deadline, unless it may have had an effect."""
import time

from harness import administer
from shop_case import ORDER, PROGRAM, Shop

PAST, FUTURE = {"until": "2020-01-01T00:00:00Z"}, {"until": "2090-01-01T00:00:00Z"}


class Deadlines(Shop):
    options = {**Shop.options, "not_after": "json:/until", "history": {"keep": "1d"}}

    def history(self):
        return self.site.sql("SELECT key, outcome FROM messaging.history_view ORDER BY key")

    def expire_some(self, **options):
        self.start(**options)
        self.daemon.ctl("pause", "c")
        for key, fields in ("a", FUTURE), ("b", PAST), ("c", None), ("b", PAST), ("d", PAST):
            self.tell(key, "note", fields={"id": key, "tenant": "t", "sleep": 0, **(fields or {})})
        self.daemon.ctl("resume", "c")
        self.drained()
        self.assertEqual(self.history(), [("a", "done"), ("b", "expired"), ("c", "done"), ("d", "expired")])
        self.assertEqual((self.site.count("messaging.inbox"), self.site.count("messaging.in_progress")), (4, 0))

    def test_a_late_message_commits_only_its_key(self):
        self.expire_some(order=ORDER, batch={"max": 100})
        self.assertEqual(self.done(), ["a", "c"])

    def test_it_expires_after_its_own_lock_timeout(self):
        administer(f"ALTER ROLE {self.role} SET lock_timeout = '200ms'")
        self.start(history=None)
        with self.site.connect() as other:
            other.cursor().execute("BEGIN; LOCK work")
            self.tell("a", "note", fields={"until": time.time() + 1})
            self.drained()
        self.assertIn(" expired ", self.site.ctl("message", "show", "c", "a").stdout)

    def test_it_starts_no_program(self):
        self.expire_some(handler="exec", options=PROGRAM, commit="real", batch={"max": 10})
        self.assertEqual(self.done(), ["a", "c"])

    def test_it_makes_no_call(self):
        endpoint = self.endpoint()
        self.expire_some(**endpoint.options)
        self.assertEqual([call.id for call in endpoint.calls], ["a", "c"])

    def test_it_makes_no_concurrent_call_in_a_group(self):
        endpoint = self.endpoint()
        self.expire_some(concurrency=4, group={"by": "json:/n"}, **endpoint.options)
        self.assertEqual(sorted(call.id for call in endpoint.calls), ["a", "c"])

    def test_a_retry_and_a_wait_end_at_the_deadline(self):
        self.start(not_after="property:expiration", retry={"immediate": 0, "delays": ["1h"]})
        self.tell("retry", "retry", expiration="2000")
        self.tell("wait", "payment", expiration="2000", timestamp=int(time.time()))
        self.drained()
        self.assertEqual(self.history(), [("retry", "expired"), ("wait", "expired")])

    def test_the_time_in_the_prefetch_counts(self):
        self.start(not_after="property:expiration", batch={"time": "1m"})
        self.tell("slow", "slow", 2)
        self.tell("hurried", "note", expiration="500")
        self.drained()
        self.assertEqual(self.history(), [("hurried", "expired"), ("slow", "done")])

    def test_an_operators_retry_runs_with_all_its_attempts(self):
        self.start(retry={"immediate": 1, "delays": []})
        self.tell("a", "retry", fields={"until": time.time() + 2})
        self.until("EXISTS (SELECT FROM messaging.parked WHERE state = 'failed' AND not_after < now())")
        self.site.ctl("parked", "retry", "--all", "--yes")
        self.drained()
        self.assertEqual((self.site.value("SELECT last_value FROM runs"), self.history()), (4, []))

    def test_a_call_without_an_outcome_does_not_expire(self):
        endpoint = self.endpoint()
        endpoint.is_open.clear()
        self.start(handler_timeout="2s", **endpoint.options)
        self.tell("a", "note", fields={"id": "a", "tenant": "t", "sleep": 0, "until": time.time() + 2})
        self.daemon.wait_for(lambda: endpoint.calls)
        self.daemon.kill()
        self.site.wait_for(lambda: self.site.value("SELECT until < now() FROM messaging.in_progress"))
        self.start(handler_timeout="2s", **endpoint.options)
        self.until("EXISTS (SELECT FROM messaging.parked WHERE state = 'unresolved')")
        self.assertEqual(self.history(), [])

    def test_a_value_that_is_no_time_is_parked(self):
        self.start()
        self.tell("a", "note", fields={"until": 30})
        self.stored()
        self.assertEqual(self.parked(), [("a", "failed", "unusable_key")])

    def test_only_on_request_the_caller_hears_of_it(self):
        self.start(reply=True)
        for _ in range(2):
            self.tell("a", "note", fields=PAST, reply_to="replies", correlation_id="a")
        self.assertIsNone(self.ask("b", "note"))
        self.daemon.stop()
        self.start(reply=True, reply_errors=True)
        self.assertEqual([self.ask(key, "note", fields=PAST) for key in "acc"], ["expired"] * 3)

    def test_try_shows_the_expiry(self):
        message = {"properties": {"message_id": "p"}, "body": {"kind": "note", "n": 1, **PAST}}
        self.tried({"message": message, "expect": "expired"})
