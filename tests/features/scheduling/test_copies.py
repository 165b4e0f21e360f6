# SPDX-License-Identifier: MIT
"""Tests that default settings tell copies from other messages, however they have travelled or waited."""
import itertools
import time
import unittest

import pika

from harness import Site, run

BOOK = {"statement": "INSERT INTO t SELECT $1, $2, $3 WHERE 1 / (SELECT n FROM works) = 1",
        "parameters": ["json:/id", "property:type", "routing_key"]}


class Case(unittest.TestCase):
    def setUp(self):
        site = self.site = self.enterContext(Site("copies"))
        site.sql("CREATE TABLE t (id text, type text, routing_key text); CREATE TABLE works AS SELECT 1 AS n")
        site.bind("q", "shop")
        site.declare("dead", "out")

    def configure(self, name="c", **consumer):
        self.site.configure({"consumers": {name: {
            "queue": "q", "key": "json:/id", "handler": "sql", "options": BOOK, **consumer}}})

    def start(self, **consumer):
        self.configure(**consumer)
        self.site.ctl("migrate")
        self.daemon = self.site.start().wait_until_ready()

    def send(self, id, routing_key="paid", exchange="shop", **properties):
        self.site.publish(routing_key, {"id": id}, exchange=exchange, **properties)

    def settle(self):
        self.site.settle(self.daemon, "q")
        self.daemon.wait_for(lambda: not self.site.count("messaging.parked WHERE state = 'waiting'"), "the retries")

    def parked(self):
        return self.site.sql("SELECT key, state FROM messaging.parked_view ORDER BY 1, 2")

    def take(self, queue):
        return self.daemon.wait_for(lambda: self.site.take(queue), f"a message in {queue}")

    def move(self, messages):
        """Does what a shovel does."""
        for _, properties, body in messages:
            self.site.channel.basic_publish("", "q", body, properties)
        self.settle()


class Labels(Case):
    # The routing key, the type and the user of a message; a moved one has lost its routing key.
    FORMS = list(itertools.product(["paid", "cancelled", "shovelled", "delayed"], [None, "paid", "cancelled"],
                                   [None, "inboxd"]))

    def send_as(self, id, way, type, user_id):
        if way == "shovelled":
            self.send(id, "q", "", type=type, user_id=user_id)
        else:
            death = {"x-death": [{"queue": "wait", "exchange": "retry", "routing-keys": ["5s"]}]}
            self.send(id, way, type=type, user_id=user_id, headers=death if way == "delayed" else None)

    def check_pairs(self, is_together=False, **consumer):
        pairs = {f"{i:03}": pair for i, pair in enumerate(list(itertools.product(self.FORMS, repeat=2))[::5])}
        different = {id for id, (a, b) in pairs.items()
                     if {a[0], b[0]} == {"paid", "cancelled"} or {a[1], b[1]} == {"paid", "cancelled"}}
        for id, pair in pairs.items():
            for form in pair[:1 + is_together]:
                self.send_as(id, *form)
        self.start(**consumer)
        self.settle()
        for id, (_, form) in pairs.items() if not is_together else ():
            self.send_as(id, *form)
        self.settle()
        self.assertEqual(sorted(id for id, in self.site.sql("SELECT id FROM t")), sorted(pairs))
        self.assertEqual(self.parked(), [(id, "mismatch") for id in sorted(different)])

    def test_a_message_with_other_labels_is_parked_and_a_moved_copy_is_not(self):
        self.check_pairs()

    def test_so_it_is_if_both_are_in_the_window(self):
        self.check_pairs(is_together=True, batch={"max": 20})

    def test_so_it_is_if_both_wait_for_their_time(self):
        self.start(not_before="header:at")
        headers = {"at": int(time.time()) + 3}
        for id, routing_key in ("a", "paid"), ("b", "paid"), ("a", "cancelled"), ("b", "paid"):
            self.send(id, routing_key, headers=headers)
        self.settle()
        self.assertEqual((self.site.count("t"), self.parked()), (2, [("a", "mismatch")]))

    def test_a_mismatch_stays_one_when_its_dead_letter_returns(self):
        self.start(dead_letter={"exchange": "", "routing_key": "dead"})
        self.send("a", user_id="inboxd")
        self.send("a", "cancelled", user_id="inboxd")
        letters = self.take("dead")
        self.site.sql("DELETE FROM messaging.parked")
        self.move(letters)
        self.assertEqual((self.site.count("t"), self.parked()), (1, [("a", "mismatch")]))

    def fail_both(self, **properties):
        self.site.sql("UPDATE works SET n = 0")
        self.start(retry={"immediate": 0, "delays": []})
        for routing_key in "paid", "cancelled":
            self.send("a", routing_key, **properties)
            self.settle()
        self.site.sql("UPDATE works SET n = 1")

    def assert_cancelled_has_run_and_paid_stays(self):
        self.settle()
        self.assertEqual(self.site.sql("SELECT routing_key FROM t"), [("cancelled",)])
        self.site.ctl("parked", "retry", "1")
        self.settle()
        self.assertIn(("a", "mismatch"), self.parked())

    def test_a_delay_queue_that_keeps_the_routing_key_keeps_its_label(self):
        self.start()
        for key in "paid", "cancelled", "paid":
            self.send("a", key, headers={"x-death": [{"queue": "wait", "exchange": "later", "routing-keys": [key]}]})
        self.settle()
        self.assertEqual((self.site.count("t"), self.parked()), (1, [("a", "mismatch")]))

    def test_an_edit_deletes_no_message_with_other_labels(self):
        self.fail_both()
        self.site.sql("SELECT messaging.parked_edit(id, body) FROM messaging.parked WHERE id = 2")
        self.assert_cancelled_has_run_and_paid_stays()

    def test_a_parked_message_whose_labels_are_unknown_is_not_taken_for_a_copy(self):
        self.fail_both()
        self.site.sql("UPDATE messaging.parked SET labels = NULL")
        self.site.ctl("parked", "retry", "2")
        self.assert_cancelled_has_run_and_paid_stays()

    def test_a_superseded_key_has_its_labels(self):
        self.start(order={"entity": "header:e"}, debounce={"quiet": "1s"})
        for routing_key in "paid", "cancelled":
            for id in "ab":
                self.send(id, routing_key, headers={"e": "1"})
            self.settle()
        self.assertEqual(self.parked(), [("a", "mismatch"), ("b", "mismatch")])

    def test_the_commits_of_a_program_do_not_count_for_a_message_with_other_labels(self):
        for id, end in ("fails", "exit 1"), ("is killed", "kill -9 $$"):
            self.start(handler="exec", options={"command": ["sh", "-c", f"psql -Xc 'INSERT INTO t VALUES (1)'; {end}"]})
            for routing_key in "paid", "cancelled":
                self.send(id, routing_key)
                self.settle()
            self.daemon.stop()
        self.assertEqual((self.site.count("t"), self.parked()), (2, [
            ("fails", "failed"), ("fails", "mismatch"), ("is killed", "mismatch"), ("is killed", "unresolved")]))

    def test_the_fingerprint_body_has_no_labels_and_needs_no_accept(self):
        self.start()
        self.send("a")
        self.settle()
        self.daemon.stop()
        self.start(fingerprint="body")
        self.send("a", "cancelled")
        self.settle()
        self.assertEqual((self.site.count("t"), self.parked()), (1, []))

    def test_a_caller_does_not_get_the_reply_of_another(self):
        def start(*headers):
            statement = "SELECT " + " || ".join(f"coalesce(${i + 1}::text, '')" for i in range(len(headers)))
            self.start(reply=True, options={"statement": statement, "result": True,
                                            "parameters": [f"header:{name}" for name in headers]})

        def call(user, n):
            self.send("1", reply_to="out", headers={"user": user, "traceparent": str(n), "X-Request-Id": str(n),
                                                    "correlationId": str(n), "sent_at": n, "tenant": "a",
                                                    "when": f"2030-01-05T14:00:0{n}Z"})
            self.settle()
        start("user", "traceparent", "X-Request-Id", "correlationId", "sent_at", "when")
        for n, user in enumerate(["ann", "bob", None]):
            call(user, n)
        self.daemon.stop()
        start("tenant", "user")
        call("ann", 3)
        self.daemon.wait_for(lambda: self.site.queued("out") >= 2 and not self.site.count("messaging.outbox"))
        first, second = (body for _, _, body in self.site.take("out"))
        self.assertEqual((first, self.parked()), (second, [("1", "mismatch")] * 2))


class Retention(Case):
    def age(self):
        self.site.sql("UPDATE messaging.inbox SET at = at - interval '8 days'")

    def test_no_key_expires_while_its_copy_waits_through_a_pause(self):
        other = {"queue": "out", "handler": "sql", "key": "json:/id", "options": BOOK}
        self.site.configure({"consumers": {"c": other | {"queue": "q"}, "other": other}})
        self.site.ctl("migrate")
        self.daemon = self.site.start()
        self.send("a")
        self.send("b", "out", "")
        self.site.settle(self.daemon, "q", "out")
        self.site.ctl("pause", "c")
        self.daemon.stop()
        self.send("a")
        self.age()
        self.daemon = self.site.start()
        self.daemon.wait_for(lambda: self.site.count("messaging.inbox") < 2, "a sweep")
        self.daemon.wait_for(lambda: "expiry of keys has been held" in self.site.ctl("status", status=None).stdout)
        self.site.ctl("resume", "c")
        self.settle()
        self.assertEqual(self.site.count("t WHERE id = 'a'"), 1)
        self.daemon.wait_for(lambda: self.site.count("messaging.inbox") == 0, "the expiry")
        self.assertNotIn("expiry of keys", self.site.ctl("status").stdout)

    def test_a_dead_letter_from_before_the_retention_does_not_run_again(self):
        self.site.sql("UPDATE works SET n = 0")
        self.start(dead_letter={"exchange": "", "routing_key": "dead"})
        letters = {}
        for id in "done", "young", "parked", "unstamped":
            self.send(id)
            letters[id], = self.take("dead")
            if id != "young":
                letters[id][1].headers["inboxd-failed-at"] -= 8 * 86400
        del letters["unstamped"][1].headers["inboxd-failed-at"]
        self.site.sql("UPDATE works SET n = 1; DELETE FROM messaging.parked WHERE key <> messaging.key_of('parked')")
        self.move(letters.values())
        refused = [("done", "failed"), ("unstamped", "failed")]
        self.assertEqual((self.site.sql("SELECT id FROM t ORDER BY 1"), self.parked()),
                         ([("parked",), ("young",)], refused))
        self.daemon.wait_for(lambda: self.site.queued("dead") == 2)
        self.move(self.site.take("dead"))
        self.assertEqual((self.site.count("t"), self.parked()), (2, refused))
        for id, in self.site.sql("SELECT id FROM messaging.parked"):
            self.site.ctl("parked", "retry", str(id))
        self.settle()
        self.assertEqual((self.site.count("t"), self.parked()), (4, []))


class Names(Case):
    def test_a_new_name_for_a_queue_is_refused_until_it_is_renamed_or_accepted(self):
        self.start()
        self.send("a")
        self.settle()
        for name, command, count in ("second", ("rename", "c", "second"), 1), ("third", ("accept", "third"), 2):
            self.daemon.stop()
            self.configure(name)
            self.send("a")
            said = run([self.site.build.inboxd, "--check", "--connect", "-c", self.site.config], 78).stderr
            self.assertIn("inboxctl consumers rename", said)
            self.daemon = self.site.start()
            self.daemon.wait_for(lambda: "has the keys of its queue" in self.daemon.log(), "the refusal")
            self.site.ctl("status", status=1)
            self.daemon.stop()
            self.assertEqual(self.site.queued("q"), 1)
            self.site.ctl("consumers", *command)
            self.daemon = self.site.start()
            self.settle()
            self.assertEqual(self.site.count("t"), count)

    def test_two_services_with_one_name_give_their_follow_ups_different_ids(self):
        self.site.declare("other")
        ids = []
        for queue, seed in ("q", "id_seed"), ("other", "id_seed"), ("q", "id_seed"), ("q", "NULL"), ("other", "NULL"):
            self.site.drop_inbox()
            self.start(queue=queue, options={"statement": "SELECT 1", "publish": [{"routing_key": "out"}]})
            self.site.sql(f"UPDATE messaging.consumer SET id_seed = {seed}")
            self.send("a", queue, "")
            ids += [properties.message_id for _, properties, _ in self.take("out")]
            self.daemon.wait_for(lambda: not self.site.count("messaging.outbox"))
            self.daemon.stop()
        self.assertEqual([ids.index(id) for id in ids], [0, 1, 0, 3, 3])


class Versions(Case):
    def test_of_equal_versions_the_one_that_has_arrived_last_wins_whichever_fails(self):
        self.site.sql("CREATE TABLE state (entity text PRIMARY KEY, n int); CREATE TABLE fails (id text)")
        self.start(key="message_id", order={"entity": "json:/entity", "version": "json:/at"},
                   retry={"immediate": 0, "delays": ["1h"], "sqlstates": {"22012": "retry"}},
                   breaker={"failures": 1000}, batch={"max": 10},
                   options={"statement": "INSERT INTO state SELECT $1, $2 / (1 - count(*)) FROM fails WHERE id = $3 "
                                         "ON CONFLICT (entity) DO UPDATE SET n = excluded.n",
                            "parameters": ["json:/entity", "json:/n", "message_id"]})
        # Of three messages, any may fail at first, and their retries come in any order.
        cases = [order for size in range(4) for order in itertools.permutations(range(3), size)]
        for entity, order in enumerate(cases):
            self.site.sql("INSERT INTO fails SELECT %s || ' ' || n FROM unnest(%s::int[]) n", str(entity), list(order))
            for n in 0, 1, 2, 0:
                self.site.channel.basic_publish("", "q", f'{{"entity": "{entity}", "n": {n}, "at": 1893461201}}',
                                                pika.BasicProperties(message_id=f"{entity} {n}"))
        self.site.settle(self.daemon, "q")
        self.site.sql("DELETE FROM fails")
        self.site.sql("UPDATE messaging.parked SET next_at = now() - interval '1 min' + t.n * interval '1 ms' "
                      "FROM unnest(%s::text[]) WITH ORDINALITY t (id, n) WHERE key = messaging.key_of(t.id)",
                      [f"{entity} {n}" for entity, order in enumerate(cases) for n in order])
        self.settle()
        self.assertEqual(self.site.sql("SELECT n, count(*) FROM state GROUP BY n"), [(2, len(cases))])

    def test_a_copy_with_other_properties_has_not_arrived_later(self):
        self.start(order={"entity": "header:e", "version": "header:v"}, retry={"immediate": 0, "delays": []})
        for id, works, timestamp in ("a", 0, 1), ("b", 1, 2), ("a", 1, 3):
            self.site.sql("UPDATE works SET n = %s", works)
            self.send(id, headers={"e": "1", "v": "1"}, timestamp=timestamp)
            self.settle()
        self.assertEqual((self.site.sql("SELECT id FROM t"), self.parked()), ([("b",)], []))
