# SPDX-License-Identifier: MIT
"""Tests that a message waits for what it needs, and runs as soon as that is there."""
import contextlib

from shop_case import ORDER, PROGRAM, SQL, Shop

NAMED = {"name": "order {json:/n}"}


class Waits(Shop):
    # No timer runs a message within the patience of a test.
    options = {**Shop.options, "wait": NAMED, "retry": {"immediate": 0, "delays": [], "jitter": "0%"}}

    def asleep(self, count):
        super().asleep(count)
        self.site.sql("UPDATE messaging.parked SET next_at = now() + interval '1 h' WHERE is_asleep")

    def session(self, begin):
        connection = self.enterContext(contextlib.closing(self.site.connect()))
        connection.autocommit = True
        cursor = connection.cursor()
        cursor.execute(begin)
        return cursor

    def pay_early(self, **options):
        self.start(order=ORDER, **options)
        for key in "p1", "p2", "p3":
            self.tell(key, "payment")
        self.tell("other", "note")
        self.asleep(3)
        self.assertEqual(self.site.sql("SELECT DISTINCT state, attempts FROM messaging.parked_view"), [("delayed", 0)])
        self.assertIn("see --state asleep", self.site.ctl("parked", "list").stderr)
        self.assertEqual([self.site.ctl("parked", "list", "--state", state).stdout.count(" wait ")
                          for state in ("asleep", "queued")], [3, 0])
        self.daemon.ctl("pause", "c")
        self.tell("order", "order")
        self.tell("p4", "payment")
        self.daemon.ctl("resume", "c")
        self.await_done("other", "order", "p1", "p2", "p3", "p4")
        self.assertEqual(self.site.count("messaging.parked_wait"), 0)

    def test_payments_run_in_their_order_after_their_order(self):
        self.pay_early(wait=None, workers=3)

    def test_a_message_that_waits_in_vain_delays_no_other(self):
        """Each of the others rouses it.  Workers that then meet at the entity must not back off for long."""
        self.start(order=ORDER, workers=3)
        self.tell("p", "payment")
        self.asleep(1)
        self.site.sql("""CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
              'BEGIN INSERT INTO public.failures (id) VALUES (NEW.id); RETURN NULL; END';
            CREATE TRIGGER note AFTER UPDATE OF next_at ON messaging.parked FOR EACH ROW
            WHEN (NOT NEW.is_asleep AND NEW.next_at - clock_timestamp() BETWEEN '300 ms' AND '5 s')
            EXECUTE FUNCTION note()""")
        keys = [f"n{i}" for i in range(30)]
        for key in keys:
            self.tell(key, "note")
        self.await_done(*keys)
        self.assertLess(self.site.count("failures"), 5)

    def test_many_that_wait_for_the_same_do_not_rouse_each_other(self):
        self.start(order=ORDER)
        keys = [f"p{i}" for i in range(60)]
        for key in keys:
            self.tell(key, "payment")
        self.asleep(60)
        self.assertLess(self.site.value("SELECT last_value FROM runs"), 4 * 60)
        self.site.sql("INSERT INTO orders VALUES (1); SELECT messaging.wake('order 1')")
        self.await_done(*keys)

    def test_behind_many_others_the_timer_of_a_message_is_the_longest(self):
        self.start(order=ORDER)
        for i in range(110):
            self.tell(f"p{i}", "payment")
        self.daemon.wait_for(lambda: self.site.sql(
            "SELECT next_at > now() + '9 min', count(*) FROM messaging.parked WHERE is_asleep GROUP BY 1 ORDER BY 1") ==
            [(False, 100), (True, 10)], "ten long timers")

    def test_a_message_that_waits_rewrites_no_other(self):
        self.site.sql("CREATE SEQUENCE changes; GRANT ALL ON changes TO PUBLIC; "
                      "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'; "
                      "CREATE TRIGGER note AFTER UPDATE ON messaging.parked FOR EACH ROW "
                      "WHEN (nextval('changes') < 0) EXECUTE FUNCTION note()")
        self.start(order=ORDER)
        for i in range(100):
            self.tell(f"p{i}", "payment")
        self.asleep(100)
        self.assertLess(self.site.value("SELECT last_value FROM changes"), 20 * 100)

    def test_they_pass_a_later_message_in_the_batch_of_their_order(self):
        self.pay_early(batch={"max": 100})

    def test_they_take_turns_in_groups(self):
        self.pay_early(group={"by": "json:/n"})

    def test_a_program_waits(self):
        self.pay_early(handler="exec", options=PROGRAM, commit="at_end", wait=None)

    def test_a_program_with_real_commits_waits(self):
        self.pay_early(handler="exec", options=PROGRAM, commit="real", wait=None)

    def test_a_program_with_an_outside_effect_waits(self):
        script = {"command": ["sh", "-c", "exit 76"], "exit_codes": {76: "wait"}}
        service = {"command": ["sh", "-c", """while read -r _; do echo '{"outcome": "wait"}'; done"""],
                   "long_running": True}
        for count, options in enumerate((script, service), 1):
            self.start(handler="exec", options=options | {"outside": True})
            self.tell(f"p{count}", "payment")
            self.asleep(count)
            self.daemon.stop()

    def test_no_delivery_passes_a_locked_message_that_it_would_rouse(self):
        self.start(order=ORDER)
        self.tell("p1", "payment")
        self.asleep(1)
        other = self.session("BEGIN; SELECT FROM messaging.parked FOR UPDATE")
        for key, kind, n in ("order", "order", 1), ("p2", "payment", 1), ("other", "note", 2):
            self.tell(key, kind, n)
        self.await_done("other")
        other.execute("COMMIT")
        self.await_done("other", "order", "p1", "p2")

    def test_a_wait_after_a_real_commit_fails(self):
        self.start(handler="exec", options=PROGRAM, commit="real", retry={"immediate": 2})
        self.tell("p", "payment", fields={"commits": True})
        self.stored()
        self.assertEqual((self.parked(), self.done()), ([("p", "failed", "rejected")], ["first step"]))

    def test_an_exit_code_and_an_sqlstate_mean_wait(self):
        self.site.sql("CREATE TABLE pay (n integer REFERENCES orders DEFERRABLE INITIALLY DEFERRED); "
                      "GRANT ALL ON pay TO PUBLIC")
        script = "psql -Atc 'SELECT count(*) FROM orders' | grep -q 1 || exit 76"
        self.start(route="json:/kind", handler=None, options=None, retry={"sqlstates": {"23503": "wait"}}, routes={
            "sql": {"handler": "sql", "options": {"statement": "INSERT INTO pay VALUES ($1)", "parameters": "json:/n"}},
            "exec": {"handler": "exec", "options": {"command": ["sh", "-c", script], "exit_codes": {76: "wait"}}}})
        self.tell("a", "sql")
        self.tell("b", "exec")
        self.asleep(2)
        self.site.sql("INSERT INTO orders VALUES (1); SELECT messaging.wake('order 1')")
        self.until("count(*) = 2 FROM messaging.inbox")

    def test_only_the_commit_of_its_name_wakes_a_message(self):
        self.start()
        self.tell("p", "payment", 17)
        self.asleep(1)
        self.site.sql("INSERT INTO orders VALUES (17); SELECT messaging.wake('order 170')")
        self.session("BEGIN; SELECT messaging.wake('order 17'); ROLLBACK")
        self.assertEqual(self.site.count("messaging.wakeup"), 0)
        self.site.sql("SELECT messaging.wake('order 17')")
        self.await_done("p")

    def race(self, before, after):
        self.start()
        unrelated = self.session("BEGIN; SELECT messaging.wake('something else')")
        application = self.session(before)
        self.tell("p", "payment")
        self.asleep(1)
        application.execute(after)
        self.await_done("p")
        unrelated.execute("COMMIT")
        self.until("NOT EXISTS (SELECT FROM messaging.wakeup)")

    def test_a_wake_before_the_parking_is_not_lost(self):
        self.race("BEGIN; SELECT messaging.wake('order 1'); INSERT INTO orders VALUES (1)", "COMMIT")

    def test_a_wake_with_an_older_snapshot_is_not_lost(self):
        self.race("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO orders VALUES (1)",
                  "SELECT messaging.wake('order 1'); COMMIT")

    def test_a_wake_while_the_handler_runs_is_not_lost(self):
        self.start(options={**SQL, "statement": "SELECT FROM (SELECT h.n, pg_advisory_xact_lock_shared(7) FROM ("
                            "SELECT count(*) AS n FROM handle($1, $2, $3)) h OFFSET 0) x WHERE n + random() >= 1"})
        gate = self.session("SELECT")
        for n, is_first_run in (1, True), (2, False):
            if not is_first_run:
                self.tell(f"p{n}", "payment", n)
                self.asleep(1)
            gate.execute("SELECT pg_advisory_lock(7)")
            if is_first_run:
                self.tell(f"p{n}", "payment", n)
            else:
                self.site.sql("UPDATE messaging.parked SET next_at = now()")
            self.until("EXISTS (SELECT FROM pg_locks WHERE objid = 7 AND NOT granted)")
            self.site.sql(f"INSERT INTO orders VALUES ({n}); SELECT messaging.wake('order {n}')")
            gate.execute("SELECT pg_advisory_unlock(7)")
            self.until(f"count(*) = {n} FROM work")

    def test_wake_waits_for_nobody_and_takes_one_lock(self):
        self.start()
        self.tell("p", "payment")
        self.asleep(1)
        self.daemon.stop()
        self.session("BEGIN; LOCK messaging.parked; DELETE FROM messaging.parked_wait; "
                     "SELECT messaging.wake('order 1')")
        cursor = self.session("BEGIN; SET LOCAL lock_timeout = 1")
        cursor.execute("SELECT count(messaging.wake('order ' || n)) FROM generate_series(1, 30000) n")
        cursor.execute("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()")
        self.assertEqual(cursor.fetchall(), [(1,)])
        self.session("BEGIN READ ONLY; SELECT messaging.wake('order 1'); COMMIT")

    def test_waiting_messages_stop_no_queue(self):
        self.start(parked={"max": 5}, breaker={"failures": 2})
        for n in range(30):
            self.tell(f"p{n}", "payment", n)
        self.tell("last", "note")
        self.await_done("last")
        self.asleep(30)
        self.assertEqual(self.status()["state"], "consuming")

    def test_the_timer_runs_it_and_the_limit_fails_it(self):
        self.start(wait={"interval": "200ms", "limit": "2s"})
        self.tell("soon", "payment", 1)
        self.tell("never", "payment", 2)
        self.stored()
        self.site.sql("INSERT INTO orders VALUES (1)")
        self.drained()
        self.assertEqual((self.done(), self.parked()), (["soon"], [("never", "failed", "wait_limit")]))
        self.site.ctl("parked", "retry", "--all", "--yes")
        self.until("EXISTS (SELECT FROM messaging.parked WHERE reason = 'wait')")

    def test_a_message_behind_one_that_begins_to_wait_goes_on(self):
        self.start(order=ORDER, retry={"immediate": 0, "delays": ["1h"]})
        self.site.sql("ALTER SEQUENCE runs MAXVALUE 2 RESTART 2; SELECT nextval('runs')")
        self.tell("p", "payment")
        self.tell("order", "order")
        self.stored()
        self.assertEqual(self.parked(), [("p", "waiting", "sql_error"), ("order", "waiting", "behind")])
        self.site.sql("ALTER SEQUENCE runs NO MAXVALUE")
        self.site.ctl("parked", "retry", "--key", "p", "--yes")
        self.await_done("order", "p")

    def test_a_message_without_its_name_fails(self):
        self.start(wait={"name": "order {json:/order}"})
        self.tell("p", "payment")
        self.stored()
        self.assertEqual(self.site.sql("SELECT state, detail FROM messaging.parked"),
                         [("failed", "wait.name: json:/order is missing")])

    def test_try_shows_the_wait(self):
        message = {"properties": {"message_id": "p"}, "body": {"kind": "payment", "n": 17}}
        self.assertIn('it waits for "order 17"', self.tried({"message": message, "expect": "wait"}))

    def test_debounce_refuses_it(self):
        daemon = self.site.start(config=self.configure(order=ORDER, debounce={"quiet": "1s"}))
        self.site.wait_for(lambda: "a debounced message cannot wait" in self.site.log())
        daemon.stop()
