# SPDX-License-Identifier: MIT
"""Tests inboxctl replay."""
import random
import signal

from harness.consumers import PROGRAM
from shop import HISTORY, PUBLISHING, Shop, and_call, statement

ALL = ("replay", "--consumer", "c", "--since", "1h", "--yes")
BUG = statement("INSERT INTO t (id, tenant, n) VALUES ($1, $2, $3::integer / 100)",
                "json:/id", "json:/tenant", "json:/n")
FIX = statement("INSERT INTO t (id, tenant, n) VALUES ($1, $2, $3)", "json:/id", "json:/tenant", "json:/n")


class Replay(Shop):
    def spawn(self, *arguments):
        return self.site.spawn(self.site.build.inboxctl, *arguments, *self.login)

    def handle_and_undo(self, *arguments):
        self.handle(*arguments)
        self.first_order = self.done()
        self.site.sql("DELETE FROM t")

    def test_ten_thousand_messages_run_once_and_in_order_under_kills(self):
        self.start(options=BUG)
        self.handle_and_undo("abcd", range(2500))
        self.assertEqual(self.find("tenant=a", "--limit", "1"), [("a:2499", "done")])
        fix = self.configure("new", options=FIX)
        self.assertIn("24 -> 2499", self.ctl("rehearse", "--key", "a:2499", "--new-config", fix, status=1).stdout)
        options = {"options": FIX, "workers": 2, "retry": {"immediate": 0, "delays": ["100ms"] * 9}}
        self.restart(**options)
        chance = random.Random(2)
        for count in range(500, 9000, 1200):
            command = self.spawn(*ALL, "--rate", "1500/s")
            self.until(f"count(*) >= {count} FROM t")
            command.kill()
            self.kill_something(chance, **options)
        for _ in range(2):
            self.assertEqual([(r["id"], r["state"], r["done"]) for r in self.json(*ALL)], [(1, "finished", 10000)])
        self.handle("abcd", range(10))
        self.assertEqual(self.site.value("SELECT sum(n) FROM t"), 4 * sum(range(2500)))
        self.assertTrue(self.done() == self.first_order)
        self.assertEqual(self.site.sql("SELECT count(*), count(DISTINCT replay_of) FROM messaging.history"),
                         [(20000, 10000)])

    def test_it_shows_its_plan_first_and_runs_again_only_on_request(self):
        self.start(handler="exec",
                   options={"command": ["sh", "-c", "psql -Xqc \"INSERT INTO t VALUES ('$INBOXD_KEY')\""]})
        self.handle(["SECRET"], id="a")
        self.handle("b")
        command = ("replay", "tenant=SECRET", "--effects", "exec")
        self.assertEqual([plan["messages"] for plan in self.json(*command, "--dry-run")], [1])
        self.assertIn("add --yes", self.ctl(*command, status=1).stderr)
        self.assertEqual(self.json("replay", "--list"), [])
        for more in ([], [], ["--again", "1"], ["--again", "1"]):
            self.ctl(*command, "--yes", "--reason", "rounding", *more)
        self.assertEqual(self.done(), ["a", "b:0", "a", "a"])
        self.assertIn("Replay 2 may have run", self.ctl(*command, "--since", "1h", "--dry-run").stderr)
        self.assertEqual(self.find("--key", "a", columns=["replay"]), [(None,), (1,), (2,)])
        self.assertEqual([action["detail"] for action in self.json("actions")],
                         [f"replay {n}: 1 messages; with the effects of exec; rounding" for n in (2, 1)])

    def test_the_same_age_later_selects_other_messages(self):
        self.start()
        self.handle("a", [0])
        self.ctl(*ALL)
        # Two hours pass.
        self.site.sql("UPDATE messaging.history SET at = at - interval '2 hours'")
        self.handle("b", [0])
        for _ in range(2):
            self.ctl(*ALL)
            self.assertEqual(self.done(), ["a:0", "a:0", "b:0", "b:0"])

    def test_a_repeated_command_fails_for_further_messages_and_runs_them_only_on_request(self):
        self.start()
        self.handle("a", [0])
        self.ctl(*ALL)
        self.handle("b", [0])
        self.assertIn("1 selected messages are in no replay", self.ctl(*ALL, status=1).stderr)
        self.assertEqual(self.done(), ["a:0", "a:0", "b:0"])
        for more in ["--rest"], ["--rest"], []:
            self.ctl(*ALL, *more)
        self.assertEqual(self.done(), ["a:0", "a:0", "b:0", "b:0"])

    def test_neither_it_nor_erase_succeeds_during_a_gap(self):
        self.start()
        self.handle("ab", [0])
        self.site.sql("INSERT INTO messaging.gap (id, incarnation, since, until, first_place, is_settled) "
                      "VALUES (1, 0, now(), now(), 0, true)")
        commands = [ALL, ("erase", "tenant=a", "--yes")]
        for command in commands:
            with self.subTest(command[0]):
                done = self.ctl(*command, status=1)
                self.assertIn("inboxctl recover", done.stdout + done.stderr)
        self.site.sql("UPDATE messaging.gap SET resolved_at = now()")
        for command in commands:
            self.ctl(*command)
        self.assertEqual(self.done(), ["a:0", "b:0"] * 2)

    def test_behind_a_pooler_nothing_is_published_after_a_commit_within_a_statement(self):
        self.site.sql("CREATE PROCEDURE send() LANGUAGE plpgsql AS "
                      "$$BEGIN COMMIT; PERFORM messaging.publish('', 'mail', 'x'); END$$")
        bodies = {"procedure": "CALL send()", "string": "SELECT 1; COMMIT; SELECT messaging.publish('', 'mail', 'x')",
                  "plain": "BEGIN; SELECT messaging.publish('', 'mail', 'x'); COMMIT"}
        self.daemon = self.site.start(config=self.site.configure({
            "database": {"conninfo": self.site.start_pooler()},
            "consumers": {"c": {"queue": "q", "handler": "exec", "outbox": True, "history": {"keep": "1h"},
                                "retry": {"immediate": 0, "delays": []},
                                "options": {"command": ["sh", "-c", 'psql -Xqc "$(cat)"']}}}}))
        for key, body in bodies.items():
            self.site.publish("q", body, message_id=key)
        self.drained()
        self.ctl(*ALL, "--effects", "exec", status=None)
        self.until("NOT EXISTS (TABLE messaging.outbox)")
        self.assertEqual(len(self.site.take("mail")), 3)
        self.assertEqual(sorted(key for key, state in self.find("--outcome", "failed") if state == "failed"),
                         ["procedure", "string"])
        self.assertIn("withhold follow-ups", self.ctl("parked").stdout)
        self.ctl("parked", "discard", "--all", "--yes")
        self.ctl(*ALL, "--effects", "exec", "--again", "1", "--follow-ups")
        self.until("NOT EXISTS (TABLE messaging.outbox)")
        self.assertEqual(len(self.site.take("mail")), 3)

    def test_follow_ups_are_sent_only_on_request_and_replies_never(self):
        self.site.declare("replies")
        self.start(**PUBLISHING, reply=True)
        self.site.publish("q", {"tenant": "a"}, message_id="a", reply_to="replies")
        self.drained()
        self.ctl(*ALL)
        self.ctl(*ALL, "--again", "1", "--follow-ups")
        self.until("NOT EXISTS (TABLE messaging.outbox)")
        sent = [properties.message_id for _, properties, _ in self.site.take("mail")]
        self.assertEqual([len(sent), len(set(sent)), len(self.site.take("replies"))], [2, 2, 1])
        self.assertEqual([state for _, state in self.find("tenant=a")],
                         ["done", "sent", "sent", "done", "withheld", "done", "sent"])

    def test_a_reply_that_the_handler_publishes_is_no_follow_up(self):
        self.start(outbox=True, options=statement("""SELECT messaging.publish('', 'mail', 'x', '{"answer": true}')"""))
        self.handle("a", [0])
        self.ctl(*ALL, "--follow-ups")
        self.until("NOT EXISTS (TABLE messaging.outbox)")
        self.assertEqual(len(self.site.take("mail")), 1)

    def test_without_follow_ups_no_kind_of_handler_publishes_or_changes_timeouts(self):
        self.start(outbox=True, options=and_call("set_timeout('x', '1 h', '', 'mail', $4::text)"))
        self.handle("a", range(3))
        before = self.site.sql("TABLE messaging.timeout_view")
        calls = "SELECT messaging.publish('', 'mail', 'x'), messaging.cancel_timeout('x')"
        program = {"handler": "exec", "options": {"command": ["psql", "-Xqc", "RESET ALL", "-c", calls]}}
        kinds = [{"options": statement(calls)}, {"options": statement(calls), "outbox": False}, program,
                 program | {"commit": "real"}]
        self.ctl(*ALL)
        for last, kind in enumerate(kinds, 1):
            self.restart(**{"outbox": True} | kind)
            self.ctl(*ALL, "--again", str(last), "--effects", "exec")
            self.assertEqual(len(self.find("--outcome", "withheld")), 3 * last + 3, kind)
            self.assertEqual(self.site.sql("TABLE messaging.timeout_view"), before, kind)
        self.assertEqual(self.site.count("messaging.outbox") + self.site.queued("mail"), 0)

    def test_outside_effects_must_be_named_also_if_the_handler_changes(self):
        endpoint = self.endpoint()
        self.start()
        self.handle("a", range(2))
        self.daemon.stop()
        command = self.spawn(*ALL)
        command.wait_for(lambda: self.feed() == 2)
        self.start(**endpoint.options, concurrency=4)
        self.assertEqual((command.wait(60), endpoint.calls), (1, []))
        self.assertIn("--resume 1 --effects http", self.ctl("parked").stdout)
        self.ctl("replay", "--resume", "1", "--effects", "http", status=1)
        self.ctl("parked", "retry", "--all", "--yes")
        self.drained()
        self.assertIn("--effects http", self.ctl(*ALL, "--again", "1", "--effects", "exec", status=1).stderr)
        self.ctl(*ALL, "--again", "1", "--effects", "http")
        self.assertEqual((len(endpoint.calls), len({call.key for call in endpoint.calls})), (4, 4))

    def test_it_has_a_rate_and_can_be_stopped_and_resumed(self):
        self.start()
        self.handle_and_undo("a", range(400))
        for stop in (lambda: self.ctl("replay", "--stop", "1"), lambda: command.send_signal(signal.SIGINT)):
            before = self.site.count("t")
            command = self.spawn(*ALL, "--rate", "10/s")
            self.until(f"count(*) > {before} FROM t")
            self.assertIn("is not finished", self.ctl("replay", "tenant=a", "--yes", status=None).stderr)
            stop()
            self.assertEqual(command.wait(60), 1)
            self.drained()
            replay, = self.json("replay", "--list")
            self.assertEqual((replay["state"], replay["done"]), ("stopped", self.site.count("t")))
            self.assertLessEqual(replay["done"], 1 + 10 * self.site.value(
                "SELECT extract(epoch FROM now() - started_at) FROM messaging.replay"))
        self.ctl("replay", "--resume", "1", "--rate", "10000/s")
        self.assertEqual(self.done(), self.first_order)

    def test_a_failure_holds_back_its_entity_only(self):
        self.start(order={"entity": "json:/tenant"}, workers=2)
        self.handle_and_undo("ab", range(20))
        self.site.sql("ALTER TABLE t ADD CONSTRAINT bug CHECK (id <> 'a:5')")
        self.assertEqual([(r["done"], r["parked"]) for r in self.json(*ALL, status=1)], [(25, 15)])
        self.send("a", [20])
        self.stored()
        self.site.sql("ALTER TABLE t DROP CONSTRAINT bug")
        for again in [*ALL, "--again", "1"], ["replay", "tenant=a", "--yes"]:
            self.assertIn("replay 1 still has 15 of these messages parked", self.ctl(*again, status=None).stderr)
        self.ctl("parked", "retry", "--all", "--yes")
        self.drained()
        self.assert_once(41)
        self.assert_in_order()

    def test_under_an_old_snapshot_it_passes_few_deleted_rows(self):
        self.start(order={"entity": "json:/tenant"})
        self.handle_and_undo("a", [0])
        self.handle("b", range(1000))
        self.site.sql("DELETE FROM t; ALTER TABLE t ADD CHECK (tenant <> 'a')")
        holder = self.site.hold_snapshot()
        self.ctl(*ALL, "--rate", "80/s", status=1)
        self.assertEqual(self.site.sql("SELECT done, parked FROM messaging.replay_view"), [(1000, 1)])
        # Three seconds of messages are parked ahead.  How many versions each leaves depends on the machine's speed.
        last = "(SELECT id FROM messaging.history WHERE replay IS NULL ORDER BY id DESC OFFSET 3 * 80 LIMIT 1)"
        of_last = self.visited(f"SELECT FROM messaging.parked WHERE replay = 1 AND replay_of >= {last}")
        self.assertGreater(of_last, 3 * 80)
        for query in "TABLE messaging.replay_view", "SELECT messaging.replay_limit(id, 100) FROM messaging.consumer":
            self.assertLess(self.visited(query), of_last + 20, query)
        holder.close()

    def visited(self, query):
        """Returns how many entries of the index of replayed messages a query visits."""
        visited = "messaging.visited('parked_replay')"
        self.site.sql(f"BEGIN; SET LOCAL enable_seqscan = off; CREATE TEMP TABLE counted AS SELECT {visited}; {query}")
        count = self.site.value(f"SELECT {visited} - visited FROM counted")
        self.site.sql("ROLLBACK")
        return count

    def test_a_failing_replay_stops_and_leaves_deliveries_alone(self):
        self.start(dead_letter={"exchange": "missing"}, breaker={"failures": 3, "pause": "5m"})
        self.handle_and_undo("a", range(3000))
        self.site.sql("ALTER TABLE t ADD CHECK (tenant <> 'a')")
        self.assertRegex(self.ctl(*ALL, "--rate", "100/s", status=1).stderr,
                         r"stops, because 1\d\d messages have failed")
        self.handle("b")
        self.assertEqual((self.done(), self.site.count("messaging.outbox")), (["b:0"], 0))

    def test_messages_behind_a_failed_one_do_not_pause_the_consumer(self):
        self.start(order={"entity": "json:/tenant"}, parked={"max": 20})
        self.handle_and_undo("a", [*range(40), -1])
        self.assertEqual([replay["parked"] for replay in self.json(*ALL, status=1)], [40])
        self.send("b")
        self.until("count(*) = 1 FROM t")
        self.send("a", range(40, 70))
        self.daemon.wait_for(lambda: "parked.max" in self.daemon.ctl("status", status=None).stdout)
        self.ctl("parked", "discard", "--key", "a:-1", "--yes")
        self.drained()
        self.assert_once(71)
        self.assert_in_order()

    def test_a_message_that_is_retried_by_publishing_does_its_work_once(self):
        self.site.sql("""CREATE SEQUENCE run; GRANT ALL ON run TO PUBLIC;
            CREATE FUNCTION work(body text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
              IF mod(nextval('run'), 2) = 0 THEN INSERT INTO t (id) VALUES ('a');
              ELSE PERFORM messaging.publish('', 'q', body, '{"message_id": "a:0"}'); END IF; END $$""")
        self.start(outbox=True, options=statement("SELECT work($1)", "json:"))
        self.send("a")
        self.until("count(*) = 1 FROM t")
        self.assertIn("--caused skip", self.ctl(*ALL, status=1).stderr)
        self.assertEqual(self.json(*ALL, "--caused", "run", "--dry-run")[0]["messages"], 2)
        self.assertEqual(self.json(*ALL, "--caused", "skip", "--follow-ups")[0]["messages"], 1)
        self.until("count(*) = 2 FROM t")

    def test_an_old_version_does_not_overwrite_a_newer_one(self):
        self.start(order={"entity": "json:/tenant", "version": "json:/n"})
        self.handle_and_undo("ab", range(3))
        self.assertIn("only the newest version", self.ctl(*ALL).stderr)
        self.assertEqual(self.done(), ["a:2", "b:2"])

    def test_messages_run_once_under_any_later_configuration(self):
        self.start()
        self.handle_and_undo("ab", range(30))
        order = {"order": {"entity": "json:/tenant"}}
        for last, kind in enumerate([order, {"group": {"by": "json:/tenant"}}, order | {"debounce": {"quiet": "1h"}},
                                     {"dedup": "none"}, {"history": None},
                                     {"handler": "exec", "options": PROGRAM, "commit": "real"}]):
            with self.subTest(kind):
                self.restart(**kind)
                self.ctl(*ALL, "--effects", "exec", *(["--again", str(last)] if last else []),
                         status=int("history" in kind))  # Without a history, later messages may be missing.
                self.assert_once(60)
                self.assert_in_order()
                self.site.sql("DELETE FROM t")

    def test_incomplete_messages_need_consent_and_erased_ones_do_not_run(self):
        self.start(history=HISTORY | {"omit": "json:/n"})
        self.handle_and_undo("ab")
        self.ctl("erase", "tenant=a", "--yes")
        self.assertIn("add --incomplete", self.ctl(*ALL, status=1).stderr)
        self.ctl(*ALL, "--incomplete")
        self.assertEqual(self.site.sql("SELECT id, n FROM t"), [("b:0", None)])
