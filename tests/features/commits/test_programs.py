# SPDX-License-Identifier: MIT
"""Runs programs with `commit: real` under the daemon and under `inboxctl once`."""
import json
import os
import re
import signal
import sys
import time
import unittest
from pathlib import Path

from harness.processes import wait_for
from harness.servers import administer, query
from harness.sites import Site

PROGRAM = [sys.executable, str(Path(__file__).with_name("program.py"))]
# This procedure goes on committing after its program is gone.
LOOP = """CREATE PROCEDURE loop() LANGUAGE plpgsql AS $$BEGIN FOR i IN 1 .. 3000 LOOP
  INSERT INTO t VALUES ('loop', ''); COMMIT; PERFORM pg_sleep(0.02); END LOOP; END$$"""


class Case(unittest.TestCase):
    is_long_running = True

    def setUp(self):
        self.site = self.enterContext(Site("commits"))
        self.site.sql("CREATE TABLE t (key text, value text, id serial); GRANT ALL ON t, t_id_seq TO PUBLIC")
        self.site.declare("q", "out")
        self.configure()
        self.role = self.site.role("_run")
        self.site.ctl("migrate", "--grant-run", self.role)

    def configure(self, role=None, **consumer):
        options = {"command": PROGRAM + ["lines"] * self.is_long_running, "long_running": self.is_long_running,
                   "result": True}
        self.site.configure({"consumers": {"c": {
            "queue": "q", "handler": "exec", "workers": 1, "options": options,
            "breaker": {"failures": 1000},
            "retry": {"immediate": 2, "delays": []}, **consumer}}}, role=role)

    def start(self, **consumer):
        if {"dedup", "on_missing_key"} & consumer.keys():  # Then the kind of commit has no default.
            consumer.setdefault("commit", "real")
        self.configure(**consumer)
        self.daemon = self.site.start()

    def settle(self):
        self.site.settle(self.daemon, "q")
        self.daemon.wait_for(lambda: not self.site.count("messaging.parked WHERE state = 'waiting'"), "the retries")

    def handle(self, **bodies):
        for key, body in bodies.items():
            self.site.publish("q", body, message_id=key, type=key.rstrip("0123456789"))
        self.settle()

    def values(self, key):
        return [value for value, in self.site.sql("SELECT value FROM t WHERE key = %s ORDER BY id", key)]

    def fate(self, key):
        parked = self.site.sql("SELECT state, effect, committed_at IS NOT NULL FROM messaging.parked_view "
                               "WHERE key = %s AND state <> 'discarded' ORDER BY id", key)
        self.assertTrue(all((effect == "committed") == has_time for _, effect, has_time in parked[:1]), parked)
        states = [state + "+" * (effect == "committed") for state, effect, _ in parked]
        states += ["done"] * self.site.count(f"messaging.inbox_view WHERE key = '{key}'")
        return " ".join(states), self.values(key)

    def command(self, *words, key):
        self.site.ctl("parked", *words,
                      str(self.site.value("SELECT min(id) FROM messaging.parked_view WHERE key = %s", key)))
        self.settle()

    def wait_in_program(self, before="commit()", after="commit()", key="k"):
        self.site.sql("SELECT pg_advisory_lock(1)")
        self.site.publish("q", f"{before}; sql('SELECT pg_advisory_xact_lock(1)')\n{after}", message_id=key)
        self.daemon.wait_for(lambda: self.site.count("pg_stat_activity WHERE datname = current_database() AND "
                                                     "wait_event = 'advisory'"), "the program")

    def end_session_of_worker(self):
        self.assertTrue(self.site.value("SELECT pg_terminate_backend(backend, 30000) FROM messaging.in_progress"))

    def assert_no_trace(self):
        self.assertEqual((self.site.count("messaging.in_progress"), self.site.count("messaging.commit_mark")), (0, 0))


class Outcomes(Case):
    ENDS = ["retry", "reject", "error", "killed", "worker_killed"]

    def test_a_failure_without_a_commit_is_an_ordinary_attempt(self):
        self.start(role=self.role)
        self.handle(**{end: f"write()\nif attempt == 1: end('{end}')\ndb.commit()" for end in self.ENDS})
        self.handle(always="sql('SELECT 1'); db.commit(); end('worker_killed')")
        self.assertEqual([self.fate(key) for key in [*self.ENDS, "always"]],
                         [("done", ["2"]), ("failed", []), *[("done", ["2"])] * 3, ("failed", [])])
        self.assert_no_trace()

    def test_after_a_commit_only_the_program_or_an_operator_repeats_it(self):
        self.start()
        bodies = {end: f"commit()\nif len(sql('SELECT 1 FROM t WHERE "
                       f"key = %s', key)) == 1: end('{end}')" for end in self.ENDS}
        for _ in "first", "copies":
            self.handle(**bodies)
            self.assertEqual([self.fate(key) for key in self.ENDS],
                             [("done", ["1", "2"]), *[("failed+", ["1"])] * 2, *[("unresolved+", ["1"])] * 2])
        self.assertEqual(self.daemon.log().count("event=interrupted"), 2)
        self.assertEqual(self.site.count("messaging.parked_view WHERE detail ~ '^work was committed, first at 2'"), 4)
        self.handle(error="commit('corrected')")
        killed = self.site.value("SELECT id FROM messaging.parked_view WHERE key = 'killed'")
        self.assertIn("use resolve again", self.site.ctl("parked", "retry", str(killed), status=1).stderr)
        self.assertEqual([self.fate("error"), self.fate("killed")],
                         [("failed+ mismatch", ["1"]), ("unresolved+", ["1"])])
        self.command("retry", key="reject")
        self.command("retry", key="error")
        self.command("resolve", "done", key="killed")
        self.command("resolve", "again", key="worker_killed")
        self.assertEqual([self.fate(key) for key in self.ENDS[1:]],
                         [("done", ["1", "1"]), ("mismatch done", ["1", "1"]), ("done", ["1"]), ("done", ["1", "1"])])
        self.assert_no_trace()

    def test_interrupted_retry_repeats_kills_and_timeouts_but_no_failure(self):
        self.start(interrupted="retry", handler_timeout="4s")
        ends = ["killed", "worker_killed", "hangs", "error"]
        for end in ends:  # The death of a worker that holds several messages does not count as an attempt.
            self.handle(**{end: f"commit()\nif attempt == 1: end('{end}')"})
        self.assertEqual([self.fate(key) for key in ends], [*[("done", ["1", "2"])] * 3, ("failed+", ["1"])])
        self.assertEqual(self.daemon.log().count("event=interrupted"), 3)

    def test_the_programs_that_one_transaction_cannot_serve(self):
        site = self.site
        site.sql("""CREATE TABLE counter AS SELECT 0 AS n; CREATE TABLE seen AS SELECT now() AS at;
            CREATE TABLE orders (); CREATE TABLE lines (n int); CREATE TABLE invoices (id int UNIQUE, n int);
            CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN
              INSERT INTO lines VALUES (100); INSERT INTO lines VALUES (19); RETURN NULL; END';
            CREATE FUNCTION g() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN
              INSERT INTO invoices SELECT 1, sum(n) FROM lines ON CONFLICT DO NOTHING; RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER f AFTER INSERT ON orders INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION f();
            CREATE CONSTRAINT TRIGGER g AFTER INSERT ON lines INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION g()""")
        self.start(workers=4)
        count = 100 if self.is_long_running else 12
        lock = (f"import fcntl\nwith open('{site.directory}/lock', 'w') as f: fcntl.flock(f, fcntl.LOCK_EX); "
                "sql('UPDATE counter SET n = %s', sql('TABLE counter')[0][0] + 1); db.commit()")
        self.handle(**{f"lock{i}": lock for i in range(count)},
                    invoice="sql('INSERT INTO orders DEFAULT VALUES'); db.commit()",
                    sweep="start = time.time(); sql('UPDATE seen SET at = now()'); "
                          "sql('DELETE FROM seen WHERE at < to_timestamp(%s)', start); db.commit()",
                    log="write('work'); other = psycopg2.connect(''); write('log', other); other.commit(); "
                        "other.close(); db.rollback()")
        self.handle(maintenance="db.autocommit = True; sql('VACUUM t'); sql('CREATE INDEX CONCURRENTLY ON t (key)'); "
                                "sql('LISTEN c'); sql('NOTIFY c'); write(len(db.notifies))")
        self.assertEqual((site.value("TABLE counter"), site.value("SELECT n FROM invoices"), site.count("seen"),
                          self.fate("log"), self.fate("maintenance")),
                         (count, 119, 1, ("done", ["log"]), ("done", ["1"])))
        self.assert_no_trace()


class OutcomesWithAStartForEach(Outcomes):
    is_long_running = False


class Sessions(Case):
    def test_a_finished_program_without_a_key_is_not_repeated_for_a_locked_entity(self):
        """The program holds the lock for a moment, as a worker does that looks at another message of the entity."""
        self.start(on_missing_key="process", order={"entity": "routing_key"}, not_before="header:at")
        body = """
commit(); other = state['other'] = psycopg2.connect(''); other.autocommit = True
if sql("SELECT count(*) FROM t")[0][0] % 2:
    sql("SELECT pg_advisory_lock(messaging.key_lock(-1, messaging.key_of('q')))", on=other)
    sql("SET idle_session_timeout = 700", on=other)
db.commit()"""
        for headers in {}, {"at": self.site.value("SELECT to_json(now() + interval '3 s')")}:
            self.site.publish("q", body, headers=headers)
            self.settle()
            self.assertEqual(len(self.site.sql("DELETE FROM t RETURNING 1")), 1)

    def test_a_message_does_not_wait_for_ever_for_an_order_key_of_its_own_program(self):
        self.start(outbox=True, handler_timeout="20s")
        self.handle(a="""
sql("SELECT messaging.publish('', 'out', 'first', order_key => 'k')"); sql("SELECT", on=(kept := psycopg2.connect('')))
say(inboxd="publish", publish=[{"routing_key": "out", "body": "second", "order_key": "k"}]); commit()""")
        self.assertEqual(self.fate("a"), ("failed+", ["1"]))
        self.assertIn("commit before", self.site.value("SELECT detail FROM messaging.parked_view"))

    def test_no_second_attempt_begins_while_a_procedure_of_the_first_commits(self):
        self.site.sql(LOOP)
        self.start(interrupted="retry", role=self.role)
        self.site.publish("q", "db.autocommit = True\nif attempt == 1: sql('CALL loop()')\nwrite(); time.sleep(0.3)",
                          message_id="k")
        self.daemon.wait_for(lambda: self.values("loop"), "the procedure")
        os.kill(self.daemon.pids("worker")[0], signal.SIGKILL)
        self.settle()
        self.assertEqual(self.site.value("SELECT key FROM t ORDER BY id DESC LIMIT 1"), "k")

    def test_a_crash_in_the_last_attempt_is_an_interruption(self):
        self.start(retry={"immediate": 0, "delays": []}, route="property:type",
                   routes={way: {"interrupted": way} for way in ("ask", "retry")})
        for key in "ask", "retry":
            self.handle(**{key: "commit(); end('worker_killed')"})
        self.daemon.wait_for(lambda: self.daemon.log().count("event=interrupted") == 2, "the interruptions")
        self.assertEqual([self.fate("ask"), self.fate("retry")], [("unresolved+", ["1"]), ("failed+", ["1"])])

    def test_the_worker_holds_no_transaction_and_may_lose_its_session(self):
        self.start()
        self.wait_in_program()
        self.assertEqual(self.site.value(
            "SELECT state FROM messaging.in_progress JOIN pg_stat_activity ON pid = backend"), "idle")
        self.end_session_of_worker()
        self.site.sql("SELECT pg_advisory_unlock(1)")
        self.settle()
        self.assertEqual((self.fate("k"), self.site.value("SELECT messaging.result('c', 'k')")),
                         (("done", ["1", "1"]), "the result"))

    def test_a_program_that_was_shut_out_cannot_commit_or_be_done(self):
        self.start()
        self.wait_in_program("write()", "try: db.commit()\nexcept psycopg2.Error: pass")
        self.end_session_of_worker()
        self.assertEqual(self.site.value(
            "SELECT verdict FROM messaging.in_progress, messaging.review_attempt(consumer, key, '', false)"), "free")
        self.site.sql("SELECT pg_advisory_unlock(1)")
        self.settle()
        self.assertEqual(self.fate("k"), ("done", ["2"]))

    def test_commits_are_not_repeated_after_a_change_to_at_end(self):
        administer(f"ALTER ROLE {self.site.name} SET default_transaction_isolation = serializable")
        self.start()
        self.wait_in_program()
        self.daemon.kill()
        self.start(commit="at_end")
        self.settle()
        self.assertEqual(self.fate("k"), ("unresolved+", ["1"]))
        self.command("resolve", "done", key="k")
        self.assertEqual(self.fate("k"), ("done", ["1"]))
        self.assert_no_trace()

    def test_a_snapshot_from_an_earlier_message_and_another_database_leave_marks(self):
        other = self.site.create_database("_other")
        query(self.site.connect(dbname=other), "CREATE TABLE t (key text, value text)")
        self.start()
        self.handle(reads="sql('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ'); sql('SELECT 1')")
        self.handle(old="commit(); end('error')",
                    elsewhere=f"c = psycopg2.connect(dbname='{other}'); write(on=c); c.commit(); end('error')")
        self.assertEqual([self.fate("old"), self.fate("elsewhere")], [("failed+", ["1"]), ("failed+", [])])

    def test_one_connection_serves_routes_of_both_kinds(self):
        self.start(route="property:type", routes={"real": {"commit": "real"}, "atomic": {"commit": "at_end"}})
        look = "commit((os.getpid(), sql('SHOW app.x'), sql('EXECUTE s'))); "
        self.handle(real1="sql('SET app.x = 1; PREPARE s AS SELECT 1'); " + look + "sql('SELECT 1')")
        self.handle(atomic1=look + "sql('SET app.x = 2; DEALLOCATE s; PREPARE s AS SELECT 2'); "
                    "commit(); sql('SELECT 1')")
        self.handle(real2="write('undone'); db.rollback(); " + look + "end('reject')")
        pid, = self.daemon.programs()
        self.handle(atomic2="commit(); end('reject')")
        first, second = (str((pid, [(str(n),)], [(n,)])) for n in (1, 2))
        self.assertEqual([self.fate(key) for key in ("real1", "atomic1", "real2", "atomic2")],
                         [("done", [first]), ("done", [first, "1"]), ("failed+", [second]), ("failed", [])])

    def test_messages_follow_their_transaction_and_keep_their_ids(self):
        self.start(outbox=True, role=self.role)
        self.handle(k="""
send('outside')
sql('SELECT 1'); send('after a read'); db.rollback()
write(); send('undone'); db.rollback()
write(); send('committed'); db.commit()
other = psycopg2.connect('')
for i, on in enumerate([db, other, db, db]):
    sql("SELECT messaging.publish('', 'out', %s)", f'sql {i}', on=on)
    if i > 0: on.commit()
if attempt == 1: end('retry')""")
        self.daemon.wait_for(lambda: not self.site.count("messaging.outbox"), "the publisher")
        sent = [(body.decode(), properties.message_id) for _, properties, body in self.site.take("out")]
        self.assertEqual(sorted(body for body, _ in set(sent)),
                         ["after a read", "committed", "outside", *(f"sql {i}" for i in range(4))])
        self.assertEqual((len(sent), len({id for _, id in sent})), (14, 7))
        self.assert_no_trace()

    def test_a_connection_leaves_marks_whatever_it_has_done_to_its_session(self):
        guest = self.site.role("_guest")
        administer(f"GRANT {guest} TO {self.site.name}")
        self.start()
        changes = ["SELECT 1", "SELECT 1", "DEALLOCATE ALL", f"SET ROLE {guest}", "DEALLOCATE ALL",
                   "SET search_path = ''",
                   "SET TRANSACTION READ ONLY"]
        for i, change in enumerate(changes):
            self.handle(**{f"k{i}": f"sql('RESET search_path'); write(); sql({change!r}); db.commit(); end('error')"})
            self.assertEqual(self.fate(f"k{i}"), ("failed+", ["1"]), change)

    def test_a_message_that_cannot_be_published_fails_its_attempt(self):
        self.start(outbox=True)
        self.handle(cut="""print('{"inboxd": "publish", "pub', flush=True); commit()""",
                    wrong="say(inboxd='publish', publish=[{'body': '', 'properties': {'colour': 1}}]); commit()")
        self.assertEqual([self.fate("cut"), self.fate("wrong")], [("failed+", ["1"])] * 2)

    def test_writes_without_a_commit_are_never_committed_by_inboxd(self):
        self.site.sql("CREATE FUNCTION w() RETURNS void LANGUAGE sql AS $$INSERT INTO t VALUES ('hidden', '')$$")
        self.start(route="property:type", routes={"real": {"commit": "real"}, "atomic": {"commit": "at_end"}})
        self.handle(real1="sql('SELECT w()'); end('reject')")
        self.handle(real2="commit(); sql('SELECT w()')")
        self.handle(atomic="db.rollback(); commit('')")
        self.assertEqual([self.values(key) for key in ("hidden", "real2", "atomic")], [[], ["1"], [""]])
        self.assertEqual(self.fate("real2"), ("failed+", ["1"]))

    def test_a_lost_session_is_an_interruption_and_an_idle_worker_is_not_lost(self):
        administer(f"ALTER ROLE {self.role} SET idle_session_timeout = '3s'")
        self.start(role=self.role)
        self.handle(k="sql('SELECT pg_sleep(3.2)'); commit(sql('SELECT state FROM messaging.in_progress JOIN "
                      "pg_stat_activity ON pid = backend'))\ntry: sql('SELECT pg_terminate_backend(pg_backend_pid())')"
                      "\nfinally: end('error')")
        self.assertEqual(self.fate("k"), ("unresolved+", ["[('idle',)]"]))

    def test_a_login_has_the_notices_and_errors_of_the_server(self):
        administer(f"ALTER ROLE {self.site.name} SET default_tablespace = missing")
        self.start()
        self.handle(k="import subprocess\nfor more in [], ['-d', 'absent']: "
                      "commit(subprocess.run(['psql', '-Xc', '', *more], capture_output=True).stderr)")
        self.assertRegex(str(self.values("k")), 'Tablespace "missing".*FATAL:  database "absent" does not exist')

    def test_a_program_that_has_lost_a_session_may_ask_for_its_retry(self):
        self.start()
        self.handle(k="commit()\ntry: sql('SELECT pg_terminate_backend(pg_backend_pid()) WHERE %s = 1', attempt, "
                      "on=psycopg2.connect(''))\nexcept psycopg2.Error: end('retry')")
        self.assertEqual(self.fate("k"), ("done", ["1", "2"]))

    def test_a_session_that_has_ended_in_the_last_message_costs_no_attempt(self):
        self.start()
        self.handle(a="commit(); sql('SELECT pg_terminate_backend(%s, 30000)', db.get_backend_pid(), "
                      "on=psycopg2.connect(''))", b="commit()")
        self.assertEqual((self.fate("a"), self.fate("b")), (("done", ["1"]), ("done", ["1"])))

    def test_a_session_that_has_ended_between_messages_costs_no_attempt(self):
        self.start()
        self.handle(a="commit(db.get_backend_pid())")
        self.assertTrue(self.site.value("SELECT pg_terminate_backend(%s, 30000)", int(self.values("a")[0])))
        self.handle(b="commit()")
        self.assertEqual(self.fate("b"), ("done", ["1"]))

    def test_try_commits_nothing(self):
        self.site.ctl("try", "c", "-", input=json.dumps({"properties": {"message_id": "k"}, "body": "commit()"}))
        self.assertEqual((self.values("k"), self.site.value("SELECT is_called FROM t_id_seq")), ([], True))


class Once(Case):
    def once(self, key, body, *options, status=0):
        return self.site.ctl("once", "--conninfo", self.site.conninfo(self.client), "--consumer", "jobs", "--key", key,
                             *options, "--", *PROGRAM, input=body, status=status).stderr

    def test_outcomes_for_a_role_with_the_rights_of_a_client(self):
        self.client = self.site.role("_client")
        self.site.ctl("migrate", "--grant-client", self.client)
        for key, first, status, barred, options, values in [
                ("good", "commit()", 0, None, [], ["1"]),
                ("nothing", "write(); end('worker_killed')", -9, None, [], ["2"]),
                ("asks", "commit(); end('retry')", 75, None, [], ["1", "2"]),
                ("fails", "commit(); end('error')", 1, "has failed", ["--resolve", "again"], ["1", "2"]),
                ("killed", "commit(); end('killed')", 137, "was interrupted", ["--resolve", "done"], ["1"]),
                ("lost", "commit(); end('worker_killed')", -9, "was interrupted", ["--interrupted", "retry"],
                 ["1", "2"])]:
            with self.subTest(key):
                self.once(key, first, status=status)
                for way in ("at_end", "real") if barred else ():
                    self.assertIn(barred + " after it had committed work",
                                  self.once(key, "commit(3)", "--commit", way, status=1))
                self.once(key, "commit(2)", *options)
                self.assertEqual(self.fate(key), ("done", values))
        self.assert_no_trace()
        self.assertIn("nothing to resolve", self.once("new", "commit()", "--resolve", "done", status=1))
        self.assertEqual(self.fate("new"), ("", []))
        self.assertIn("left a transaction open",
                      self.once("open", "sql(\"SELECT messaging.publish('', 'out', 'x')\")", status=75))

    def test_a_job_may_fill_the_pool_and_keeps_the_ids_of_its_messages(self):
        site = self.site
        site.sql("CREATE PROCEDURE send() LANGUAGE plpgsql AS "
                 "$$BEGIN PERFORM messaging.publish('', 'out', 'c'); COMMIT; END$$")
        site.configure({"database": {"conninfo": site.start_pooler(size=2), "prepared_statements": False},
                        "consumers": {"c": {"queue": "q", "handler": "sql", "options": {"statement": "SELECT"}}}})
        job = """
sql("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; SELECT messaging.publish('', 'out', 'a')")
other = psycopg2.connect(''); write(on=other); time.sleep(%d); other.commit(); db.commit()
db.autocommit = True; sql("BEGIN; SELECT messaging.publish('', 'out', 'b'); COMMIT")
sql("CALL send()"); sql("DO $$BEGIN CALL send(); END$$"); sql("VACUUM t"); end('retry')"""
        for seconds in 4, 0:
            site.ctl("once", "--consumer", "jobs", "--key", "k", "--commit", "real", "--", *PROGRAM,
                     input=job % seconds,
                     status=75)
        self.assertEqual(site.sql("SELECT count(*), count(DISTINCT properties) FROM messaging.outbox"), [(8, 4)])

    def test_a_job_writes_behind_a_pooler_in_session_mode(self):
        site = self.site
        administer(f"ALTER ROLE {site.name} SET default_transaction_read_only = on")
        site.configure({"database": {"conninfo": site.start_pooler(mode="session"), "pool_mode": "session"}},
                       text="consumers: {c: {queue: q, handler: sql, options: {statement: SELECT 1}}}")
        site.ctl("once", "--consumer", "jobs", "--key", "k", "--commit", "real", "--", *PROGRAM,
                 input="commit(); db.autocommit = True; sql('DISCARD ALL'); write()")
        self.assertEqual(self.fate("k"), ("done", ["1", "1"]))


class LostWorkers(Case):
    GROUP = {"by": "property:type", "concurrency": 1}

    def kill_daemon_in(self, keys, **consumer):
        """Kills the daemon when each message has committed.  Returns their body."""
        body = "commit()\nif len(sql('SELECT 1 FROM t WHERE key = %s', key)) == 1: end('hangs')"
        self.start(**consumer)
        for key in keys:
            self.site.publish("q", body, message_id=key, type=key)
            self.daemon.wait_for(lambda: self.values(key), "the commit")
        self.daemon.kill()
        return body

    def lose(self, *keys):
        """Leaves attempts whose messages are gone, and whose leases are over."""
        consumer = {"role": self.role, "workers": len(keys), "route": "property:type",
                    "routes": {"retry": {"interrupted": "retry"}, "#": {}}}
        body = self.kill_daemon_in(keys, **consumer)
        taken = []
        wait_for(lambda: taken.extend(self.site.take("q")) or len(taken) == len(keys), "the messages")
        self.site.sql("UPDATE messaging.in_progress SET until = now()")
        self.start(**consumer)
        self.daemon.wait_for(lambda: self.daemon.log().count("event=interrupted") == len(keys), "the interruptions")
        return body

    def test_an_interruption_is_logged_without_its_message_whose_route_decides_later(self):
        body = self.lose("ask", "retry")
        self.assertRegex(self.site.ctl("metrics").stdout, r"interrupted_total\S* 2\n")
        self.assertIn("unresolved", self.site.ctl("message", "show", "c", "retry").stdout)
        self.handle(ask=body, retry=body)
        self.assertEqual([self.fate("ask"), self.fate("retry")], [("unresolved+", ["1"]), ("done", ["1", "1"])])
        self.assertEqual(self.daemon.log().count("event=interrupted"), 2)

    def test_a_killed_worker_does_not_stall_its_group(self):
        self.start(group=self.GROUP, handler_timeout="10m", interrupted="retry")
        self.handle(k1="commit()\nif attempt == 1: end('worker_killed')", k2="commit()")
        self.assertEqual([self.fate(key)[0] for key in ("k1", "k2")], ["done"] * 2)

    def test_a_killed_daemon_does_not_stall_a_parked_message(self):
        consumer = {"group": self.GROUP, "handler_timeout": "10m", "role": self.role}
        self.kill_daemon_in(["k"], **consumer)
        self.start(**consumer)
        self.handle(k2="commit()")
        self.assertEqual([self.fate("k"), self.fate("k2")], [("unresolved+", ["1"]), ("done", ["1"])])

    def test_a_killed_daemon_does_not_stall_a_batch_of_parked_messages(self):
        consumer = {"not_before": "header:at", "handler_timeout": "10m"}
        self.start(**consumer)
        body = "if sql('TABLE messaging.due_batch') and not sql('TABLE t'): commit(); end('hangs')"
        for i in range(40):
            self.site.publish("q", body, message_id=f"k{i}", headers={"at": int(time.time()) + 3600})
        self.daemon.wait_for(lambda: self.site.count("messaging.parked") == 40, "the delays")
        self.site.sql("UPDATE messaging.parked SET next_at = now(), is_released = true")
        self.daemon.wait_for(lambda: self.site.count("t"), "a commit in a batch")
        self.daemon.kill()
        self.start(**consumer)
        self.settle()
        self.assertEqual((self.site.count("messaging.inbox"), self.fate(self.site.value("SELECT key FROM t"))),
                         (39, ("unresolved+", ["1"])))

    def test_a_program_goes_on_if_only_the_session_of_its_worker_is_lost(self):
        self.start(group=self.GROUP, workers=2)
        self.wait_in_program()
        self.end_session_of_worker()
        self.assertEqual(self.site.sql("SELECT messaging.review_parked(id, '{}') FROM messaging.consumer"), [])
        self.site.sql("SELECT pg_advisory_unlock(1)")
        self.settle()
        self.assertEqual(self.fate("k"), ("done", ["1", "1"]))

    def test_doctor_lists_a_key_without_its_message_until_it_is_marked(self):
        body = self.lose("k")
        self.site.sql("INSERT INTO messaging.in_progress SELECT id, messaging.key_of(k), '', 1, now() + t::interval, "
                      "'none' FROM messaging.consumer, (VALUES ('called', '-1h'), ('calling', '1h')) v (k, t)")
        self.assertEqual(re.findall(r'key "(\w+)"', self.site.ctl("doctor", status=1).stdout), ["called", "k"])
        for key, status in ("k", 0), ("called", 0), ("calling", 1):
            self.site.ctl("message", "mark", "c", key, "--yes", status=status)
        self.assertNotIn("[unresolved]", self.site.ctl("doctor", status=None).stdout)
        self.handle(k=body)
        self.assertEqual(self.fate("k"), ("done", ["1"]))


class Operators(Case):
    def test_commands_are_refused_while_a_parked_message_without_a_key_runs(self):
        self.start(on_missing_key="process", workers=2)
        self.wait_in_program("attempt > 1 or end('retry')", "attempt > 2 or end('worker_killed'); commit()", key=None)
        for command in "retry", "discard":
            result = self.site.ctl("parked", command, "1", status=1)
            self.assertIn("is running", result.stdout + result.stderr)
        self.assertIn("is running", self.site.value("SELECT messaging.erase_parked(1, false)"))
        self.site.sql("SELECT pg_advisory_unlock(1)")
        self.settle()
        self.assertEqual(self.site.sql("SELECT value FROM t"), [("3",)])
        self.daemon.wait_for(lambda: not self.site.count("messaging.in_progress"), "the end of the attempt")

    def test_a_failed_message_is_resolved_with_its_version(self):
        self.start(order={"entity": "property:type", "version": "header:v"})
        for version, body in (5, "commit(); end('error')"), (3, "commit()"):
            self.site.publish("q", body, message_id=f"v{version}", type="e", headers={"v": version})
            self.daemon.wait_for(lambda: self.fate(f"v{version}")[0], "the parking")
        self.assertIn("resolve done 1", self.site.ctl("message", "mark", "c", "v5", "--yes", status=1).stderr)
        self.command("resolve", "done", key="v5")
        self.assertEqual((self.fate("v5"), self.values("v3")), (("done", ["1"]), []))

    def test_a_failed_message_can_be_resolved_only_after_a_commit(self):
        self.start()
        self.handle(nothing="end('reject')", k="commit()\nif len(sql('TABLE t')) == 1: end('error')")
        self.command("resolve", "again", key="k")
        self.assertEqual(self.fate("k"), ("done", ["1", "1"]))
        self.assertIn("it is failed, not unresolved",
                      self.site.value("SELECT messaging.parked_resolve(id, true) FROM messaging.parked"))
