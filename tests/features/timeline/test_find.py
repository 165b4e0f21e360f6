# SPDX-License-Identifier: MIT
"""Tests inboxctl find."""
import json
import re

from harness import query
from shop import HISTORY, MAIL, PUBLISHING, Shop, and_call, statement


class Find(Shop):
    def test_a_timeline_has_handled_waiting_failed_and_unsent_messages_of_all_consumers(self):
        self.start(**PUBLISHING, not_before="json:/at")
        self.start_mail()
        self.handle("ab")
        self.until("count(*) = 6 AND NOT EXISTS (TABLE messaging.outbox) FROM messaging.history")
        self.handle("ab", [-1])
        self.send("ab", [2], at="2031-01-01T00:00:00Z")
        self.stored()
        for body in ('{"tenant": "a"}', '{"tenant": "ab"}', '{"other": "a"}', "a{"):
            self.site.sql("SELECT messaging.publish('', 'q', %s, broker => 'elsewhere')", body)
        self.assertEqual(self.find("tenant=a", columns=["consumer", "state", "cause_key"]),
                         [("c", "done", None), ("c", "sent", "a:0"), ("mail", "done", "a:0"), ("c", "failed", None),
                          ("c", "delayed", None), (None, "outbox", None)])
        columns = ["kind", "id", "consumer", "state"]
        whole = self.find("tenant=a", columns=columns)
        self.assertEqual(self.find("--key", "a:0", columns=columns), whole[:3])
        for option, column in (("--consumer", 2), ("--outcome", 3)):
            for value in {row[column] for row in whole} - {None}:
                self.assertEqual(self.find("tenant=a", option, value, columns=columns),
                                 [row for row in whole if row[column] == value], value)
        for selection, found in [(["tenant=b", "--outcome", "failed"], [("b:-1", "failed")]),
                                 (["--outcome", "delayed", "--limit", "1"], [("b:2", "delayed")]),
                                 (["--text", '"b:0"', "--since", "1h", "--consumer", "c"], [("b:0", "done")]),
                                 (["tenant=a", "--until", "1h"], [])]:
            self.assertEqual(self.find(*selection), found, selection)

    def test_a_timeout_is_in_the_outbox_until_it_is_cancelled_or_sent(self):
        self.start(outbox=True, options=and_call("set_timeout($2, '1 h', '', 'mail', $4::text)"))
        self.handle("a", [1])
        self.handle("a", [2])
        self.assertEqual([state for _, state in self.find("tenant=a")], ["done", "cancelled", "done", "outbox"])
        self.assertEqual(self.find("--outcome", "outbox", columns=["cause_key"]), [("a:2",)])
        self.assertEqual(self.find("--outcome", "sent"), [])
        self.site.sql("UPDATE messaging.outbox_delayed SET due_at = now()")
        self.daemon.wait_for(lambda: self.find("tenant=a")[-1] == (None, "sent"))

    def test_any_value_is_found_as_it_is_typed(self):
        values = [17, "Müller, 東京", "a\\b", "a\nb", "a\\012b", "'; DROP TABLE t; --", '{"x"}', "a=b", "%", " ",
                  "é" * 200, "é" * 201, "\x7f\t"]
        self.start(options=statement("SELECT 1"))
        for number, value in enumerate([*values, "\0", None, [17]]):
            self.site.publish("q", {"tenant": value}, message_id=f"{number}, ü",
                              headers={"inboxd-key": b"\xff", "inboxd-consumer": "c"})
        self.drained()
        for number, value in enumerate(values):
            self.assertEqual(self.find(f"tenant={value}"), [(f"{number}\\, ü", "done")], value)
        self.assertEqual(len(self.find()), len(values) + 3)
        self.assertEqual(len(self.find("--key", "0\\, ü")), 1)

    def test_messages_that_were_parked_before_are_found_by_a_new_name(self):
        self.start(history=None)
        self.handle("a", [-1, 1])
        self.assertEqual(self.find("--key", "a:1") + self.find("--key", "a:-1"), [("a:1", "done"), ("a:-1", "failed")])
        self.restart(history=HISTORY | {"keep": "off"})
        self.daemon.wait_for(lambda: self.find("tenant=a") == [("a:-1", "failed")])

    def test_all_databases_are_searched_and_erased(self):
        other = self.site.conninfo(dbname=self.site.create_database("_other"))
        self.site.ctl("migrate", "--conninfo", other)
        self.site.configure({
            "database": None, "databases": {"q": {"conninfo": self.site.conninfo()}, "mail": {"conninfo": other}},
            "consumers": {q: MAIL | {"queue": q, "database": q, "history": HISTORY} for q in ("q", "mail")}})
        self.daemon, self.login = self.site.start().wait_until_ready(), ()
        for number, queue in enumerate(["q", "mail", "q"]):
            self.site.publish(queue, {"tenant": "a"}, message_id=str(number))
            self.site.settle(self.daemon, queue)
        self.assertEqual(self.find("tenant=a", columns=["consumer"]), [("q",), ("mail",), ("q",)])
        self.assertEqual(self.find("tenant=a", "--consumer", "mail"), [("1", "done")])
        for command in (["history", "1"], ["find", "--id", "1"], ["replay", "tenant=a"], ["replay", "--stop", "1"]):
            self.assertIn("add --database", self.ctl(*command, status=64).stderr)
        self.assertEqual(self.json("erase", "tenant=a", "--yes")["history"], 3)

    def test_consumers_with_one_identity_are_selected_apart(self):
        self.site.configure({"consumers": {q: MAIL | {"queue": q, "identity": "both"} for q in ("q", "mail")}})
        self.daemon = self.site.start().wait_until_ready()
        for queue in ("q", "mail"):
            self.site.publish(queue, {}, message_id=queue)
            self.site.publish(queue, {})
            self.site.settle(self.daemon, queue)
        for self.login in (self.login, ()):
            for name, count in (("mail", 1), ("both", 2)):
                self.assertEqual(len(self.find("--consumer", name)), 2 * count)
                plan = self.json("replay", "--consumer", name, "--dry-run")
                self.assertEqual(sum(row["messages"] for row in plan), count)

    def test_a_search_reads_no_more_rows_in_a_large_history(self):
        self.start()
        self.handle("a")
        partition = self.site.value("SELECT tableoid::regclass::text FROM messaging.history")
        self.site.sql(f"INSERT INTO {partition} (id, at, finished_at, expires_at, consumer, attempts, outcome, terms) "
                      "SELECT n, clock_timestamp(), now(), now(), 1, 1, 'done', ARRAY['tenant=' || n, ':key=' || n] "
                      "FROM generate_series(10, 30000) n")
        read = ("SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_xact_user_tables "
                "WHERE relname LIKE 'history%%' AND %s")
        for statistics in ("SELECT", "ANALYZE"):
            self.site.sql(statistics)
            for selection in ({"values": {"tenant": "a"}}, {"key": "a:0", "since": "2020-01-01"}, {}, {"id": 1},
                              {"outcome": "failed"}, {"outcome": "outbox"}):
                session = self.site.connect()
                query(session, "BEGIN; SELECT FROM messaging.timeline(%s, 10)", json.dumps(selection))
                self.assertLess(query(session, read, True)[0][0], 100, selection)

    def test_doctor_names_the_sources_that_match_nothing(self):
        for n, (source, notes) in enumerate([("json:/m", ["history.omit", "history.search.n"]), ("json:/n", [])]):
            self.start(history={"keep": "1d", "search": {"tenant": "json:/tenant", "n": source}, "omit": source})
            self.handle("a", [n])
            report = self.site.ctl("doctor", status=None).stdout
            self.assertEqual(re.findall(r"(\S+) has matched nothing", report), notes, report)
            self.daemon.stop()

    def test_a_search_ends_at_its_time_limit(self):
        query(self.site.connect(), "BEGIN; LOCK messaging.history")
        self.assertIn("raise --timeout",
                      self.ctl("find", "--text", "x", "--since", "1d", "--timeout", "100ms", status=75).stderr)

    def test_wrong_selections_say_what_to_do(self):
        self.start()
        for command in ("find", "erase", "replay"):
            for selection, error in [(["17"], "NAME=VALUE"), (["order=17"], "only with: tenant"),
                                     (["tenant="], "empty"), (["--route", "x"], 'the route "x"'),
                                     (["tenant=a", "tenant=b"], "twice"), (["--key", ""], "empty"),
                                     (["--text", "x"], "add --since"), (["--consumer", "d"], "only with: c"),
                                     (["--since", "yesterday"], "no time"), (["--outcome", "don"], "did you mean")]:
                self.assertIn(error, self.ctl(command, *selection, status=64).stderr)
