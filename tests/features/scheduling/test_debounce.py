# SPDX-License-Identifier: MIT
"""Tests that only the newest message of an entity runs."""
import itertools

from harness.consumers import Case
from harness import run


class Debounce(Case):
    options = {"order": {"entity": "json:/tenant"}, "debounce": {"quiet": "1h"}}

    def end_quiet_time(self):
        self.come_due()
        self.drained()

    def test_only_the_newest_runs_and_copies_of_the_others_are_duplicates(self):
        self.start(workers=2)
        self.send("ab", range(50))
        self.stored()
        self.assertEqual((self.done(), self.site.count("messaging.parked")), ([], 100))
        self.end_quiet_time()
        self.send("ab", range(50))
        self.drained()
        self.assertCountEqual(self.done(), ["a:49", "b:49"])
        self.assertEqual((self.status()["superseded"], self.status()["duplicates"]), (98, 100))

    def test_the_winners_of_many_entities_run_in_batches(self):
        """The messages of an entity come due side by side, so a take has fewer winners than rows."""
        tenants = [f"t{n}" for n in range(300)]
        self.start(workers=2, batch={"max": 100, "time": "5s"}, history={"keep": "1d"})
        self.send(tenants, range(3))
        self.come_due(order="entity, id")
        self.drained()
        self.assertCountEqual(self.done(), [f"{tenant}:2" for tenant in tenants])
        self.assertLess(self.site.value("SELECT count(DISTINCT tx) FROM t"), 100)
        self.assertEqual((self.status()["superseded"], self.site.count("messaging.inbox"),
                          self.site.count("messaging.history WHERE outcome = 'superseded'")), (600, 900, 600))

    def test_a_message_waits_for_the_quiet_time(self):
        self.start(debounce={"quiet": "1s"})
        sent = self.site.value("SELECT now()")
        self.send("a")
        self.drained()
        self.assertGreater(self.site.value("SELECT at - %s FROM t", sent).total_seconds(), 1)

    def test_an_entity_that_is_never_quiet_runs_after_the_longest_wait(self):
        self.start(debounce={"quiet": "2s", "max_wait": "2s"})
        numbers = itertools.count()
        self.daemon.wait_for(lambda: self.send("a", [next(numbers)]) or len(self.done()) >= 2)
        self.drained()
        self.assertEqual(self.done()[-1], f"a:{next(numbers) - 1}")

    def test_the_highest_version_is_the_newest(self):
        self.start(order={"entity": "json:/tenant", "version": "json:/n"})
        self.send("a", [2, 9, 3])
        self.end_quiet_time()
        self.assertEqual(self.done(), ["a:9"])

    def test_the_option_same_version_decides_between_equal_versions(self):
        for tenant, same_version, winner, skipped in ("a", "skip", 3, 1), ("b", "run", 4, 0):
            self.start(order={"entity": "json:/tenant", "version": "json:/v", "same_version": same_version})
            for n, version in (1, 1), (2, 1), (3, 2), (4, 2), (5, 1):
                self.send(tenant, [n], v=version)
            self.end_quiet_time()
            self.assertEqual(self.site.sql("SELECT n FROM t WHERE tenant = %s", tenant), [(winner,)])
            self.daemon.stop()
            self.assertGreaterEqual(self.daemon.log().count("event=same_version"), skipped)

    def test_a_failed_message_is_superseded(self):
        self.start(workers=2, debounce={"quiet": "10ms"})
        self.send("a", [-1])
        self.drained()
        self.send("a", [-2], sleep=1.5)
        self.until("EXISTS (SELECT FROM messaging.parked_view WHERE key = 'a:-2' AND attempts = 1)")
        self.send("a", [3])
        self.drained()
        self.assertEqual((self.done(), self.site.count("messaging.parked")), (["a:3"], 0))

    def test_a_message_rests_behind_its_correction_that_has_failed(self):
        self.start(debounce={"quiet": "10ms"}, retry={"delays": ["1h"], "sqlstates": {"23514": "retry"}})
        self.send("a", [-1])
        self.until("EXISTS (SELECT FROM messaging.parked WHERE last_outcome = 'failed')")
        self.send("a", ["no number"], id="a:-1")
        self.stored()
        self.come_due()
        self.until("bool_or(state = 'failed') AND bool_and(next_at IS NULL) FROM messaging.parked")
        self.send("a", [1], id="a:-1")
        self.until("EXISTS (SELECT FROM t) AND NOT EXISTS (SELECT FROM messaging.parked WHERE state = 'waiting')")
        self.assertEqual(self.site.sql("SELECT id, n FROM t"), [("a:-1", 1)])

    def test_only_consecutive_messages_of_a_route_are_folded(self):
        self.start(route="json:/kind", routes={"moved": {}, "renamed": {}, "paid": {"debounce": {"quiet": "off"}}})
        for n, kind in enumerate(["moved", "moved", "paid", "moved", "renamed", "renamed", "paid", "paid"]):
            self.send("a", [n], kind=kind)
        self.end_quiet_time()
        self.assertEqual(self.done(), ["a:1", "a:2", "a:3", "a:5", "a:6", "a:7"])

    def test_a_changed_entity_supersedes_nothing_that_waits(self):
        self.start()
        self.send("abc")
        self.stored()
        self.daemon.stop()
        self.start(order={"entity": "json:/n"}, debounce=None)
        self.end_quiet_time()
        self.assert_once(3)

    def test_a_failed_message_is_superseded_after_an_unrelated_change_of_the_rules(self):
        self.start(debounce={"quiet": "10ms"})
        self.send("a", [-1])
        self.drained()
        self.daemon.stop()
        self.start(debounce={"quiet": "10ms"}, max_message_bytes="2MiB")
        self.until("EXISTS (SELECT FROM messaging.parked WHERE rules = (SELECT max(id) FROM messaging.rules))")
        self.send("a", [1])
        self.until("EXISTS (SELECT FROM t)")

    def test_a_message_sleeps_behind_another_route(self):
        self.start(route="json:/kind", routes={"slow": {}, "fast": {"debounce": {"quiet": "10ms"}}})
        self.send("a", [0], kind="slow")
        self.send("a", [1], kind="fast")
        self.until("EXISTS (SELECT FROM messaging.parked_view WHERE phase = 'behind')")
        self.assertEqual(self.site.count("messaging.parked WHERE lane = 'retry'"), 0)
        self.end_quiet_time()
        self.assertEqual(self.done(), ["a:0", "a:1"])

    def test_delayed_messages_are_superseded_when_the_other_route_has_gone(self):
        """Until then, the newest message sleeps.  The failed one stands in each place among the delayed ones."""
        self.start(route="json:/kind", not_before="json:/at", debounce={"quiet": "10ms"},
                   routes={"moved": {}, "paid": {"debounce": {"quiet": "off"}}})
        far = {"kind": "moved", "at": "2099-01-01T00:00:00Z"}
        for before, tenant in enumerate("abcd"):
            self.send(tenant, range(before), **far)
            self.send(tenant, [-1], kind="paid")
            self.send(tenant, range(before, 3), **far)
            self.send(tenant, [3], kind="moved")
        self.until("count(*) = 4 FROM messaging.parked_view WHERE key LIKE '_:3' AND next_at IS NULL")
        self.site.sql("SELECT messaging.parked_discard(id) FROM messaging.parked_view WHERE key LIKE '_:-1'")
        self.drained()
        self.assertCountEqual(self.done(), ["a:3", "b:3", "c:3", "d:3"])

    def test_a_message_sleeps_behind_a_delayed_one_whose_key_is_done(self):
        self.start(not_before="json:/at", debounce={"quiet": "10ms"})
        self.send("a", [0], at="2099-01-01T00:00:00Z")
        self.stored()
        self.site.sql("INSERT INTO messaging.inbox SELECT now(), consumer, key, fingerprint FROM messaging.parked")
        self.send("a", [1])
        self.until("EXISTS (SELECT FROM messaging.parked_view WHERE key = 'a:1' AND next_at IS NULL)")
        self.end_quiet_time()
        self.assertEqual(self.done(), ["a:1"])

    def test_a_superseded_message_that_is_restored_waits_for_its_time(self):
        self.start(not_before="json:/at", debounce={"quiet": "10ms"})
        self.send("a", [0], at="2099-01-01T00:00:00Z")
        self.send("a", [-1])
        self.until("EXISTS (SELECT FROM messaging.parked_view WHERE state = 'failed')")
        self.site.ctl("message", "mark", "c", "a:-1", "--yes")
        first = "SELECT state, reason FROM messaging.parked_view WHERE key = 'a:0'"
        self.assertEqual(self.site.sql(first), [("discarded", "superseded")])
        self.site.sql("SELECT messaging.parked_restore(id) FROM messaging.parked_view WHERE key = 'a:0'")
        self.assertEqual(self.site.sql(first), [("delayed", "not_before")])

    def test_a_timeout_of_the_application_supersedes_nothing(self):
        self.start(outbox=True)
        self.send("a")
        self.site.sql("SELECT messaging.set_timeout('x', '0', '', 'q', %s)",
                      '{"id": "timeout", "tenant": "a", "n": 0, "sleep": 0}')
        self.until("count(*) = 2 FROM messaging.parked")
        self.end_quiet_time()
        self.assertEqual(self.done(), ["a:0", "timeout"])

    def test_no_kill_loses_the_last_message(self):
        self.send(range(10), range(150))
        for keys in 100, 500, 900:
            self.daemon = self.site.start(config=self.configure(
                workers=2, group={"by": "json:/tenant"}, debounce={"quiet": "20ms"}, batch={"max": 20}))
            self.until(f"count(*) > {keys} FROM messaging.inbox")
            self.daemon.kill()
        self.start(group={"by": "json:/tenant"})
        self.end_quiet_time()
        self.assertLessEqual({f"{tenant}:149" for tenant in range(10)}, set(self.done()))
        self.assert_once(len(self.done()))
        self.assert_in_order()
        self.assertEqual(self.site.count("messaging.inbox"), 1500)

    def test_options_that_cannot_work_are_refused(self):
        for options, error in (({"order": None}, "needs order.entity"), ({"dedup": "none"}, "needs dedup: inbox"),
                               ({"key": "json:/tenant"}, "key and order.entity are the same"),
                               ({"debounce": "5s"}, "such as quiet"), ({"group": "json:/tenant"}, "such as by"),
                               ({"reply": True}, "cannot be used with reply"),
                               ({"debounce": {"max_wait": "1s"}}, "needs debounce.quiet"),
                               ({"debounce": {"quiet": "2s", "max_wait": "1s"}}, "is less than debounce.quiet"),
                               ({"group": {"rate": "1/s"}}, "needs the option by"),
                               ({"group": {"by": "tenant"}}, "group.by"),
                               ({"group": {"by": "routing_key", "rate": 5}}, "group.rate must be a number")):
            with self.subTest(error):
                checked = run([self.site.build.inboxd, "--check", "-c", self.configure(**options)], 78)
                self.assertIn(error, checked.stderr)

    def test_a_copy_that_could_supersede_newer_messages_draws_a_warning(self):
        keyless, off = {"on_missing_key": "process"}, {"debounce": {"quiet": "off"}}
        for warns, options, routes in (
                (1, keyless, None), (0, {}, None), (0, {"on_missing_key": "body"}, None), (0, keyless | off, None),
                (0, keyless | {"order": {"entity": "json:/tenant", "version": "json:/n"}}, None),
                (1, keyless, {"a": {}, "b": {}}), (1, {}, {"a": {}, "b": keyless}), (0, {}, {"a": keyless | off}),
                (1, keyless | off, {"a": {"debounce": {"quiet": "1s"}}}), (0, keyless, {"a": off, "b": "ignore"})):
            with self.subTest(options=options, routes=routes):
                config = self.configure(**options, **({"route": "routing_key", "routes": routes} if routes else {}))
                said = run([self.site.build.inboxd, "--check", "-c", config]).stderr
                self.assertEqual(said.count("would supersede newer messages"), warns, said)


class SentAgain(Case):
    """The handler of a message with `next` sends one for that entity, with the same version and an hour's delay."""
    BODY = "json_build_object('id', $2::text || ':sent', 'tenant', $2, 'n', 1, 'next', '', 'kind', %r)::text"
    PUBLISH = "publish('', 'q', %s, '{\"delay\": \"1h\"}')"
    KEYLESS = {"key": "header:none", "on_missing_key": "process"}

    def start_sending(self, call=PUBLISH, kind="first", **options):
        self.start(outbox=True, route="json:/kind", routes={"first": {}, "other": {}}, **options, options={
            "parameters": ["json:/id", "json:/next"], "statement": "WITH w AS (INSERT INTO t (id) VALUES ($1)) "
            f"SELECT messaging.{call % (self.BODY % kind)} WHERE $2 <> ''"})

    def release(self):
        self.stored()
        self.site.sql("UPDATE messaging.outbox_delayed SET due_at = now()")
        self.until("NOT EXISTS (SELECT FROM messaging.outbox_delayed UNION ALL SELECT FROM messaging.outbox)")
        self.come_due()
        self.drained()

    def debounced(self, **options):
        self.start_sending(**Debounce.options, **options)
        self.send("a", [1], next="a", kind="first")
        self.send("b", [1], next="c", kind="first")
        self.come_due()
        self.drained()
        self.send("ac", [2], next="", kind="first")
        self.release()
        return sorted(self.done()[2:])

    def test_a_retry_is_older_than_the_messages_that_wait(self):
        self.assertEqual(self.debounced(), ["a:2", "c:sent"])

    def test_a_retry_without_a_key_is_older_too(self):
        self.assertEqual(self.debounced(**self.KEYLESS), ["a:2", "c:sent"])

    def test_a_timeout_is_no_retry(self):
        self.assertEqual(self.debounced(call="set_timeout($1, '1h', '', 'q', %s)"), ["a:2", "a:sent", "c:2", "c:sent"])

    def test_the_same_version_is_not_stale(self):
        for entity, options in zip("abcd", [{}, self.KEYLESS, {"dedup": "none"}, {"kind": "other"}]):
            self.site.drop_inbox()
            self.site.ctl("migrate", "--grant-run", self.role, "--conninfo", self.site.conninfo())
            self.start_sending(order={"entity": "json:/tenant", "version": "json:/n"}, **options)
            self.send(entity, [1], next=entity, kind="first")
            self.release()
            self.daemon.stop()
        self.assertEqual(self.done(), [f"{entity}:{n}" for entity in "abcd" for n in (1, "sent")])
