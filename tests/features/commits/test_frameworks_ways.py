# SPDX-License-Identifier: MIT
"""Tests the ways of frameworks: early acknowledgements, and sends that outlast a rollback."""
import itertools
import os
import random
import time

import yaml

import harness
import test_programs

ACKNOWLEDGE = "say(inboxd='acknowledge', wait=True); assert 'acknowledged' in sys.stdin.readline()\n"
POST = """
def post(word, **more):
    say(inboxd='publish', publish=[{'routing_key': 'out', 'body': word, 'after_rollback': {}, **more}])
"""


class Acknowledged(test_programs.Case):
    def setUp(self):
        super().setUp()
        self.mails = self.site.directory / "mails"
        self.mails.touch()
        self.mail = f"{ACKNOWLEDGE}print('.', end='', file=open({str(self.mails)!r}, 'a'), flush=True)\n"

    def start(self, **consumer):
        super().start(role=self.role, on_missing_key="process", unprotected="allow", **consumer)

    def n_mails(self):
        return self.mails.stat().st_size

    def states(self):
        return [state for state, in self.site.sql("SELECT state FROM messaging.parked ORDER BY id")]

    def test_only_a_retry_that_the_program_asks_for_runs_it_again(self):
        self.start()
        endings = {"killed": "unresolved", "worker_killed": "unresolved", "error": "failed", "reject": "failed"}
        for (ending, state), has_id in itertools.product([*endings.items(), ("retry", None)], (True, False)):
            with self.subTest(ending, has_id=has_id):
                self.mails.write_text("")
                self.site.publish("q", f"{self.mail}if attempt == 1: end({ending!r})",
                                  message_id=ending if has_id else None)
                self.settle()
                self.assertEqual((self.n_mails(), self.states()), (1, [state]) if state else (2, []))
                self.assertEqual(self.site.count("messaging.parked_view WHERE committed_at IS NOT NULL"), 0)
                self.site.sql("DELETE FROM messaging.parked")
        runs = "messaging.keyless_run JOIN pg_stat_activity ON pid = backend"
        self.daemon.wait_for(lambda: not self.site.count(runs), "the end of the living worker's runs")

    def test_the_option_interrupted_runs_it_again(self):
        self.start(interrupted="retry")
        for key in "k", None:
            self.site.publish("q", f"{self.mail}if attempt == 1: end('killed')", message_id=key)
        self.settle()
        self.assertEqual((self.n_mails(), self.states()), (4, []))

    def test_an_operator_resolves_a_message_without_a_key(self):
        self.start()
        self.site.publish("q", f"{self.mail}if os.path.getsize({str(self.mails)!r}) < 3: end('worker_killed')")
        self.settle()
        number = str(self.site.value("SELECT id FROM messaging.parked"))
        self.assertIn("discard it", self.site.ctl("parked", "resolve", "done", number, status=None).stderr)
        for mails, states in (2, ["unresolved"]), (3, []):
            self.site.ctl("parked", "resolve", "again", number)
            self.settle()
            self.assertEqual((self.n_mails(), self.states()), (mails, states))

    def send_equal(self, count):
        for _ in range(count):
            self.site.publish("q", f"{self.mail}time.sleep(0.02)")

    def await_progress(self):
        before = self.n_mails()
        self.daemon.wait_for(lambda: self.n_mails() > before + 3, "further mails", every_s=0.01)

    def test_stops_reloads_and_a_second_daemon_leave_nothing_of_equal_messages(self):
        self.send_equal(400)
        self.start(workers=2, prefetch=20)
        self.await_progress()
        self.configure(role=self.role, on_missing_key="process", commit="real", unprotected="allow", workers=3,
                       prefetch=20)
        self.assertTrue(self.daemon.reload())
        self.await_progress()
        first = self.daemon
        second = self.site.configure(yaml.safe_load(self.site.config.read_text()), name="second")
        self.daemon = self.site.start(config=second)
        self.daemon.wait_for(lambda: "event=consuming" in self.daemon.log(), "the second daemon")
        first.stop()
        self.daemon.stop()
        self.start(workers=2, prefetch=20)
        self.settle()
        self.assertEqual((self.n_mails(), self.states()), (400, []))

    def test_faults_repeat_and_lose_no_message_without_a_key(self):
        def kill_daemon():
            self.daemon.kill()
            self.start(workers=2, prefetch=10)

        def end_sessions():
            harness.administer("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = %s", self.role)

        def end_connection():
            harness.console(f'''[rabbit_networking:close_connection(P, "test") || P <- rabbit_networking:connections(),
                [{{_, <<"{self.site.name}">>}}, {{_, C}}] <- [catch rabbit_reader:info(P, [vhost, client_properties])],
                {{<<"product">>, _, <<"inboxd">>}} <- C]'''.replace("\n", ""))

        draw, sent = random.Random(os.environ.get("INBOXD_TEST_TURN", "0")), itertools.count()
        self.start(workers=2, prefetch=10)
        for fault in draw.sample([kill_daemon, end_sessions, end_connection] * 2, 6):
            for number in itertools.islice(sent, 40):
                self.site.publish("q", f"{self.mail}key = state['key'] = 'k'; commit({number}); time.sleep(0.02)")
            self.await_progress()
            time.sleep(draw.random() / 20)
            fault()
            self.settle()
        done = [int(value) for value in self.values("k")]
        parked = [int(number) for number, in self.site.sql(
            r"SELECT substring(encode(body, 'escape') FROM 'commit\((\d+)') FROM messaging.parked")]
        self.assertEqual((len(set(done)), {*done, *parked}), (len(done), set(range(240))))
        self.assertLessEqual(self.n_mails(), 240)


class Sends(test_programs.Case):
    def sent(self):
        self.daemon.wait_for(lambda: not self.site.count("messaging.outbox"), "the outbox")
        return [(body.decode(), properties.message_id) for _, properties, body in self.site.take("out")]

    def test_a_message_goes_out_once_however_its_transaction_ends(self):
        self.site.sql("CREATE TABLE u (n integer UNIQUE DEFERRABLE INITIALLY DEFERRED); GRANT ALL ON u TO PUBLIC")
        self.start(role=self.role, outbox=True)
        raw = "db.autocommit = True; sql('BEGIN'); write(); post(key)\n"
        fails = "try: {}\nexcept psycopg2.Error: sql('ROLLBACK')"
        endings = {
            "commit": "sql('COMMIT')", "rollback": "sql('ROLLBACK')", "chain": "sql('ROLLBACK AND CHAIN'); sql('END')",
            "deferred": fails.format("sql('INSERT INTO u VALUES (1), (1)'); sql('COMMIT')"),
            "aborted": fails.replace("ROLLBACK", "COMMIT").format("sql('SELECT 1 / 0')"),
            "savepoint": "sql('SAVEPOINT s'); post(key + '2'); sql('ROLLBACK TO s'); sql('COMMIT')",
            "string": "sql('SELECT 1; COMMIT')", "readonly": "sql('SET TRANSACTION READ ONLY'); sql('COMMIT')",
            "open": "", "killed": "end('killed') if attempt == 1 else sql('COMMIT')"}
        self.handle(**{key: POST + raw + ending for key, ending in endings.items()})
        sent = self.sent()
        self.assertCountEqual([word for word, _ in sent if word != "open"],
                              [*endings.keys() - {"open"}, "savepoint2", "killed"])
        self.assertEqual((len({each for _, each in sent}), "open" in dict(sent)), (len(sent), True))
        self.assertEqual(self.fate("killed"), ("done", ["2"]))

    def test_a_message_outlasts_a_session_that_ends_in_its_commit_and_none_passes_it(self):
        self.site.sql("CREATE FUNCTION die() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
                      "PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(60); END $$; CREATE CONSTRAINT TRIGGER "
                      "die AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION die()")
        self.start(role=self.role, outbox=True)
        self.handle(k=POST + "other = psycopg2.connect(''); write(on=other); post('a'); sql('SELECT 1'); post('b')\n"
                    "try: other.commit()\nexcept psycopg2.Error: db.rollback()")
        self.assertEqual([word for word, _ in self.sent()], ["a", "b"])

    def test_it_is_part_of_the_commit_and_leaves_lastval_alone(self):
        self.site.sql("CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO public.t "
                      "VALUES ('outbox', pg_current_xact_id(), 0); RETURN NULL; END $$; "
                      "CREATE TRIGGER note AFTER INSERT ON messaging.outbox FOR EACH ROW EXECUTE FUNCTION note(); "
                      "ALTER SEQUENCE t_id_seq RESTART 500")
        self.start(role=self.role, outbox=True, history={"keep": "1d"})
        self.handle(k=POST + "write(sql('SELECT pg_current_xact_id()::text')[0][0]); post('a'); send('b')\n"
                    "before = sql('SELECT lastval()'); db.commit(); commit(before + sql('SELECT lastval()'))")
        xid, lastvals = self.values("k")
        self.assertEqual((self.values("outbox"), lastvals), ([xid] * 2, "[(500,), (500,)]"))

    def test_a_derived_id_is_neither_used_up_by_a_rollback_nor_given_to_other_content(self):
        self.start(role=self.role, outbox=True)
        post = ("write(); post({}, properties={{'message_id': key}}, "
                "after_rollback={{'message_id': key + str(attempt)}})\n")
        again = "if attempt == 1: {}; end('retry')\ndb.commit()"
        self.handle(undone=POST + post.format("'x'") + again.format("db.rollback()"),
                    same=POST + post.format("'x'") + again.format("db.commit()"),
                    other=POST + post.format("str(attempt)") + again.format("db.commit()"))
        self.assertCountEqual([each for _, each in self.sent()],
                              ["undone1", "undone", "same", "same", "other", "other2"])


class SharedLimit(test_programs.Case):
    def test_consumers_take_turns_and_one_without_the_option_does_not_wait(self):
        queues = {"q": 2, "a": 2, "b": 2, "free": None}
        self.site.declare(*queues)
        options = {"command": [*test_programs.PROGRAM, "lines"], "long_running": True}
        self.site.configure({"consumers": {queue: {
            "queue": queue, "handler": "exec", "workers": 2, "options": options,
            **({"shared_limit": limit} if limit else {})} for queue, limit in queues.items()}})
        self.daemon = self.site.start().wait_until_ready()
        for number, queue in itertools.product(range(20), queues):
            self.site.publish(queue, "at = time.time(); time.sleep(0.05); commit(f'{at} {time.time()}')",
                              message_id=f"{queue} {number}")
        self.site.settle(self.daemon, *queues)
        spans = [tuple(map(float, value.split()))
                 for value, in self.site.sql("SELECT value FROM t WHERE key !~ 'free'")]
        self.assertEqual((len(spans), max(sum(a <= at < b for a, b in spans) for at, _ in spans)), (60, 2))


class FailedRetries(test_programs.Case):
    def test_a_task_that_is_sent_again_after_its_retry_has_failed_is_parked_and_so_is_another_task(self):
        self.start(role=self.role, key=["header:id", "header:retries"])

        def send(key, retries, task="charge"):
            self.site.publish("q", f"commit(); {retries} == 2 and end('reject')",
                              headers={"id": key, "retries": retries, "task": task})
            self.settle()
        for each in [("fails", 0), ("fails", 1), ("fails", 2), ("fails", 0),
                     ("a", 0), ("a", 1), ("a", 0), ("a", 0, "ship")]:
            send(*each)
        self.assertEqual(self.site.sql("SELECT key, state FROM messaging.parked_view ORDER BY id"),
                         [("fails, 2", "failed"), ("fails, 0", "mismatch"), ("a, 0", "mismatch")])
