# SPDX-License-Identifier: MIT
"""Tests the rules of docs/scheduling.md."""
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import psycopg2
from psycopg2 import errors

from harness import query
from timeouts_case import Connection, TimeoutsCase, cancel, set_timeout

CHOOSE = "SELECT cardinality(ids), has_more FROM messaging.choose_outbox('default', 1, 1000, '{}', 2, false)"


class Clients(TimeoutsCase):
    def setUp(self) -> None:
        super().setUp()
        self.install()

    def behind(self, holder: Connection, end: str, call: Callable[[Connection], bool]) -> bool:
        """Returns the answer of a call that must wait until `holder` has ended its transaction with `end`."""
        session = self.site.connect()
        pid = session.get_backend_pid()
        with ThreadPoolExecutor() as pool:
            answer = pool.submit(call, session)
            try:
                self.site.wait_for(lambda: answer.done() or self.site.value("SELECT pg_blocking_pids(%s)", pid))
                self.assertFalse(answer.done())
            finally:
                query(holder, end)
            return answer.result()

    def test_only_the_last_timeout_of_a_name_is_published(self) -> None:
        answers = [set_timeout(self.db, "a", "old"), set_timeout(self.db, "a", "earlier", "0"),
                   set_timeout(self.db, "b", "old", "0"), set_timeout(self.db, "b", "later"),
                   set_timeout(self.db, "c", "old", "-1 day"), cancel(self.db, "c"), cancel(self.db, "c")]
        self.assertEqual(answers, [False, True, False, True, False, True, False])
        self.site.start()
        self.assertEqual((self.published(left=1), self.waiting()), (["earlier"], ["later"]))
        self.assertFalse(cancel(self.db, "a"))

    def test_a_cancel_behind_a_publisher_is_late_only_if_that_commits(self) -> None:
        for end, is_in_time in ("ROLLBACK", True), ("COMMIT", False):
            set_timeout(self.db, "a", end, "0")
            publisher = self.begin()
            query(publisher, CHOOSE)
            self.assertEqual(self.behind(publisher, end, lambda session: cancel(session, "a")), is_in_time)
        self.site.start()
        self.assertEqual(self.published(), ["COMMIT"])

    def test_open_cancels_neither_stall_the_publisher_nor_keep_it_busy(self) -> None:
        holder = self.begin()
        for name in "abc":
            set_timeout(self.db, name, name, "0")
            self.assertTrue(cancel(holder, name))
        self.site.sql("SET lock_timeout = '1s'")
        self.assertEqual(self.site.sql(CHOOSE), [(0, False)])
        set_timeout(self.db, "d", "d", "0")
        self.assertEqual(self.site.sql(CHOOSE), [(1, True)])
        self.site.start()
        self.assertEqual(self.published(left=3), ["d"])
        query(holder, "ROLLBACK")
        self.assertEqual(self.published(), ["a", "b", "c"])

    def test_calls_with_one_name_take_turns(self) -> None:
        for was_waiting in False, True:
            first = self.begin()
            self.assertEqual(set_timeout(first, "a", "first"), was_waiting)
            self.assertTrue(self.behind(first, "COMMIT", lambda session: set_timeout(session, "a", "second")))
            self.assertEqual(self.waiting(), ["second"])
        first = self.begin()
        set_timeout(first, "a", "moved")
        self.assertTrue(self.behind(first, "COMMIT", lambda session: cancel(session, "a")))
        self.assertEqual(self.waiting(), [])

    def test_an_old_snapshot_fails_and_gives_no_wrong_answer(self) -> None:
        changes = [lambda: set_timeout(self.db, "a", "new"), lambda: set_timeout(self.db, "a", "moved", "0"),
                   lambda: self.site.sql(CHOOSE)]
        for level in "REPEATABLE READ", "SERIALIZABLE":
            for change in changes:
                canceller, replacer = self.begin(level), self.begin(level)
                change()
                self.assertRaises(errors.SerializationFailure, cancel, canceller, "a")
                self.assertRaises(errors.SerializationFailure, set_timeout, replacer, "a", "never")

    def test_wrong_arguments_are_refused(self) -> None:
        good = ["a", "1 hour", "", "late", "body", "{}"]
        properties = ["[]", '{"message_id": "m"}', '{"delay": "1 s"}', '{"answer": true}', '{"priority": "high"}']
        for at, value in [(0, ""), (0, "ä" * 128), (3, "k" * 256), *((at, None) for at in range(6)),
                          *((5, each) for each in properties)]:
            with self.subTest(at=at, value=value), self.assertRaises(psycopg2.DataError):
                self.site.sql("SELECT messaging.set_timeout(%s, %s, %s, %s, %s, %s)", *good[:at], value, *good[at + 1:])

    def test_each_role_has_only_its_rights(self) -> None:
        roles = {part: self.site.role("_" + part) for part in ("client", "read", "operator")}
        client, reader, operator = map(self.site.connect, roles.values())
        self.site.sql(f"GRANT USAGE ON SCHEMA messaging TO {roles['client']}")
        self.assertRaises(errors.InsufficientPrivilege, cancel, client, "a")
        self.assertRaises(errors.InsufficientPrivilege, set_timeout, client, "a", "never")
        self.site.ctl("migrate", *(word for part, role in roles.items() for word in (f"--grant-{part}", role)))
        for name in "abc":
            set_timeout(client, name, "secret")
        query(client, """SELECT messaging.publish('', 'late', 'unnamed', '{"delay": "1 hour"}')""")
        self.assertTrue(cancel(client, "b") and cancel(operator, "c"))
        self.assertRaises(errors.InsufficientPrivilege, cancel, reader, "a")
        (name, _, *others), = query(reader, "SELECT * FROM messaging.timeout_view")
        self.assertEqual([name, *others], ["a", "default", "", "late", None, False])


class Handlers(TimeoutsCase):
    def test_a_message_that_fails_in_a_batch_takes_back_only_its_own_cancel(self) -> None:
        self.site.sql("CREATE TABLE paid (id text CHECK (id <> '12'), in_time boolean)")
        batch = {"max": 100, "time": "10s"}
        self.install(pay={"queue": "in", "handler": "sql", "workers": 1, "batch": batch, "options": {
            "statement": "INSERT INTO paid VALUES ($1, messaging.cancel_timeout($1))"}})
        for name in map(str, range(30)):
            set_timeout(self.db, name, name)
            self.site.publish("in", name, message_id=name)
        self.site.settle(self.site.start(), "in")
        self.assertEqual((self.waiting(), self.site.count("paid WHERE in_time")), (["12"], 29))
        self.assertLess(self.site.value("SELECT count(DISTINCT xmin::text) FROM paid"), 29)

    def test_the_receiver_takes_a_timeout_that_follows_a_sent_one_of_the_same_cause(self) -> None:
        self.site.sql("CREATE TABLE reminded (body text)")
        self.install(
            order={"queue": "in", "handler": "sql", "dedup": "none", "options": {
                "statement": "SELECT messaging.set_timeout($1, '0', '', 'late', now()::text)"}},
            remind={"queue": "late", "handler": "sql", "options": {"statement": "INSERT INTO reminded VALUES ($1)"}})
        daemon = self.site.start()
        for count in 1, 2:
            self.site.publish("in", "a", message_id="a")
            self.site.settle(daemon, "in")
            self.drain()
            self.site.settle(daemon, "late")
            self.assertEqual(self.site.count("reminded"), count)
