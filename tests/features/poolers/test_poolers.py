# SPDX-License-Identifier: MIT
"""Tests a plugin with default settings behind each kind of pooler, beside an application that shares the pool."""
import contextlib
import itertools
import json
import os
import re
import signal
import unittest
from pathlib import Path

import pika
import psycopg2

import harness
from harness import Site, administer, poolers, query, run
from harness.postgres import Postgres, use_server
from naming_proxy import NamingProxy

SCHEMA = """CREATE TABLE t (n integer, at date);
CREATE TABLE parent (id integer PRIMARY KEY);
CREATE TABLE child (parent integer REFERENCES parent INITIALLY DEFERRED)"""
INSERT = "INSERT INTO t (n) VALUES ($1)"
LEFTOVERS = [
    "SET work_mem = '7MB'", "SET TimeZone = 'Asia/Tokyo'", "SET application_name = other", "SET shop.tenant = 1",
    "SET default_transaction_read_only = on", "SET ROLE {role}", "SELECT pg_advisory_lock_shared(7)",
    "SELECT pg_advisory_lock_shared(7, 8)", "CREATE TEMP TABLE scratch AS SELECT 1", "CREATE TEMP TABLE empty (n int)",
    "LISTEN news",
    "DECLARE rest CURSOR WITH HOLD FOR SELECT", "PREPARE own AS SELECT", "RESET ALL", "DEALLOCATE ALL"]


def compile_plugin(directory):
    run(["cc", "-shared", "-fPIC", "-I", harness.ROOT / "src/include", "-o", directory / "statements.so",
         Path(__file__).with_name("statements.c")])


class Case(unittest.TestCase):
    version, mode, found = None, "transaction", "direct"
    pool_size, database = 2, {}

    def setUp(self):
        self.site, self.keys = self.enterContext(Site("poolers")), itertools.count()
        self.site.sql(SCHEMA)
        self.site.declare("q")
        self.pooler = self.start_pooler()
        self.conninfo = self.site.conninfo(**{name: getattr(self.pooler, name) for name in ("host", "port")
                                              if hasattr(self.pooler, name)})
        self.configure()
        self.site.ctl("migrate")

    def start_pooler(self):
        return self.version and poolers.start_pgbouncer(
            self.site, poolers.pgbouncer(self.version), pool_mode=self.mode, server_round_robin=1,
            default_pool_size=self.pool_size, server_login_retry=0.2)

    def configure(self, database={}, **consumer):
        self.site.configure({
            "database": {"conninfo": self.conninfo, **self.database, **database},
            "handlers": {"directory": [harness.shared("statements", compile_plugin), self.site.build.handlers]},
            "consumers": {"c": {"queue": "q", "handler": "statements", **consumer}}})

    @contextlib.contextmanager
    def application(self):
        is_shared = self.version and self.mode == "transaction"
        with (poolers.writing_application(self.conninfo),
              poolers.application(self.conninfo) if is_shared else contextlib.nullcontext()):
            yield

    def send(self, *bodies, copies=1):
        """Publishes lists of steps, or whole bodies, all at once."""
        with self.site.broker() as connection:
            channel = connection.channel()
            channel.tx_select()
            for body, key in zip(bodies, self.keys):
                text = json.dumps(body if isinstance(body, dict) else {"steps": body, "end": ""})
                for _ in range(copies):
                    channel.basic_publish("", "q", text, pika.BasicProperties(message_id=str(key)))
            channel.tx_commit()

    def check(self, status=0):
        return run([self.site.build.inboxd, "-c", self.site.config, "--check", "--connect"], status)

    def numbers(self):
        return [n for n, in self.site.sql("SELECT n FROM t ORDER BY n")]


class Everywhere:
    def test_the_default_settings_work_and_say_what_was_found(self):
        self.configure(workers=4)
        checked = self.check()
        self.assertIn(self.found, checked.stdout)
        self.assertEqual(checked.stderr, "")
        self.send(*([[INSERT, n]] for n in range(600)), copies=2)
        with self.application():
            daemon = self.site.start()
            self.site.settle(daemon, "q")
        self.assertEqual(self.numbers(), list(range(600)))
        self.assertIn(self.found, json.loads(daemon.ctl("status", "--json").stdout)["consumers"][0]["connection"])
        self.assertEqual(self.found in daemon.ctl("status").stdout, self.pooler is not None)
        self.assertNotRegex(daemon.log(), "level=(warning|error)")
        self.assertNotRegex(self.pooler.log() if self.pooler else "", "WARNING|ERROR")

    def test_a_backlog_shares_its_flushes_and_keeps_statements_where_it_can(self):
        self.site.sql("CREATE TABLE seen (level text, is_kept boolean, name text);"
                      "CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO seen SELECT "
                      "current_setting('synchronous_commit'), EXISTS (SELECT FROM pg_prepared_statements WHERE "
                      "statement LIKE 'INSERT INTO t %' AND generic_plans + custom_plans > 5), "
                      "current_setting('application_name'); RETURN NULL; END $$;"
                      "CREATE CONSTRAINT TRIGGER note AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW "
                      "EXECUTE FUNCTION note()")
        self.configure(batch={"share_flush": True})
        self.send(*([[INSERT, n]] for n in range(300)))
        self.site.settle(self.site.start(), "q")
        self.assertGreater(self.site.count("seen WHERE level = 'off'"), 200)
        self.assertEqual(self.site.count("seen WHERE is_kept") > 200, "without prepared" not in self.found)
        self.assertEqual(self.site.sql("SELECT DISTINCT name FROM seen"), [("inboxd c",)])

    def test_a_changed_table_gives_no_wrong_value(self):
        """The second daemon meets the statements that the first one has left in the pool."""
        def work():
            self.site.sql("TRUNCATE t")
            self.send(*[[["INSERT INTO t (at) VALUES ($1) RETURNING *", "2027-01-02 03:04"]]] * 100)
            self.site.settle(daemon, "q")
            return self.site.sql("SELECT at::text, count(*) FROM t GROUP BY 1")

        self.configure(workers=3)
        daemon = self.site.start()
        for restarts, kind in itertools.product((False, True), ("date", "timestamp", "date", "timestamp")):
            if restarts:
                daemon.stop()
            self.site.sql(f"ALTER TABLE t ALTER at TYPE {kind}")
            daemon = self.site.start() if restarts else daemon
            self.assertEqual(work(), [("2027-01-02" + " 03:04:00" * (kind != "date"), 100)])
        self.assertNotRegex(self.site.log(), "level=(warning|error)")

    def test_nothing_that_a_handler_leaves_reaches_another_message_or_client(self):
        role = self.site.role("_user")
        administer(f"GRANT {role} TO {self.site.name}")
        leftovers = (harness.ROOT / "tests/harness/leftovers.sql").read_text()
        look = "INSERT INTO found " + re.sub("(?m)^--.*\n", "", leftovers)
        self.site.sql("CREATE TABLE found (what text)")
        self.configure(workers=3, retry={"immediate": 0, "delays": []})
        endings = [([], ""), ([], "reject"), ([["SELECT 1 / 0"]], ""), ([["INSERT INTO child VALUES (1)"]], "")]
        with self.application():
            daemon = self.site.start()
            self.send([[look]])
            self.site.settle(daemon, "q")
            for leftover, (steps, end) in itertools.product(LEFTOVERS, endings):
                self.send(*[{"steps": [[leftover.format(role=role)], *steps], "end": end}, [[look]]] * 3)
                self.site.settle(daemon, "q")
        found = "\n".join(what for what, in self.site.sql("SELECT DISTINCT what FROM found"))
        self.assertNotRegex(found, "work_mem|Tokyo|= other|tenant|the role|scratch|news|rest\\b|own\\b")
        self.assertEqual(self.site.count("messaging.parked"), 9 * len(LEFTOVERS))
        here = "database = (SELECT oid FROM pg_database WHERE datname = current_database())"
        self.assertEqual(self.site.count(f"pg_locks WHERE locktype = 'advisory' AND objid IN (7, 8) AND {here}"), 0)

    def test_a_deferred_trigger_that_fails_leaves_no_lock_in_the_pool(self):
        self.site.sql("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN "
                      "PERFORM pg_advisory_lock(4711); RAISE check_violation; END $$;"
                      "CREATE CONSTRAINT TRIGGER refuse AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW "
                      "EXECUTE FUNCTION refuse()")
        self.configure(retry={"immediate": 0, "delays": []})
        self.send([[INSERT, 1]])
        self.site.settle(self.site.start(), "q")
        self.assertEqual(self.site.count("messaging.parked WHERE detail LIKE '%%check_violation%%'"), 1)
        here = "database = (SELECT oid FROM pg_database WHERE datname = current_database())"
        self.assertEqual(self.site.count(f"pg_locks WHERE locktype = 'advisory' AND objid = 4711 AND {here}"), 0)

    def test_nothing_that_another_client_leaves_reaches_a_handler(self):
        def leave():
            """Each session of the pool gets the settings."""
            clients = [psycopg2.connect(self.conninfo) for _ in range(1 if self.mode == "session" else 2)]
            for client in clients:
                client.cursor().execute("SET search_path = tenant; SET lock_timeout = 4711")
            for client in clients:
                client.commit()
                client.close()

        self.site.sql("CREATE SCHEMA tenant; CREATE TABLE tenant.t (n integer)")
        daemon = self.site.start().wait_until_ready()
        for _ in range(3):
            leave()
            self.send([["INSERT INTO t (n) SELECT setting::integer FROM pg_settings WHERE name = 'lock_timeout'"]])
            self.site.settle(daemon, "q")
        self.assertEqual(self.numbers(), [0, 0, 0])

    def test_an_ambiguous_date_fails_until_the_role_states_an_order(self):
        self.configure(handler="sql", options={"statement": "INSERT INTO t (at) VALUES ($1)",
                                               "parameters": ["json:/at"]})
        self.send({"at": "04.03.2026"})
        self.site.settle(self.site.start(), "q")
        self.assertEqual((self.site.count("t"), self.site.count("messaging.parked")), (0, 1))

    def test_open_cannot_write_and_hears_of_what_it_leaves(self):
        with self.application():
            self.configure(options={"open": "INSERT INTO t VALUES (1)"})
            self.assertIn("25006", self.check(status=None).stderr)
            for leftover in "SET work_mem = '7MB'", "SELECT pg_advisory_lock(7)":
                self.configure(options={"open": leftover})
                self.assertIn("open has left", self.check(status=None).stderr)
            self.configure(options={"open": "SELECT FROM t"})
            for _ in range(20 if isinstance(self, Pgpool) else 1):  # One of them gets a session that was used.
                self.assertEqual(self.check().stderr, "")
        self.assertEqual(self.numbers(), [])

    def test_the_holder_of_a_lock_is_named_and_the_wait_costs_no_attempt(self):
        self.configure(handler_timeout="1s", retry={"immediate": 0, "delays": []})
        daemon, holder = self.site.start().wait_until_ready(), self.site.connect(application_name="a migration")
        query(holder, "BEGIN; LOCK t")
        self.send([[INSERT, 1]])
        daemon.wait_for(lambda: "a migration" in daemon.ctl("status", status=None).stdout)
        query(holder, "SELECT pg_sleep(2); COMMIT")
        self.site.settle(daemon, "q")
        self.assertEqual(self.numbers(), [1])
        self.assertNotRegex(daemon.log(), "level=(warning|error)")

    def test_a_program_in_the_transaction_runs_where_it_has_a_session_of_its_own(self):
        command = ["psql", "-Xc", "RESET ALL", "-c", "INSERT INTO t SELECT 1"]
        self.configure(handler="exec", commit="at_end", options={"command": command})
        with self.application():
            if "pooler" in self.found:
                self.assertIn("needs sessions of its own", self.check(status=None).stderr)
                return
            self.send([], [], copies=2)
            self.site.settle(self.site.start(), "q")
        self.assertEqual(self.numbers(), [1, 1])

    def test_a_program_with_real_commits_runs(self):
        self.configure(handler="exec", options={"command": ["psql", "-Xc", "INSERT INTO t SELECT 1", "-c",
                                                            "BEGIN", "-c", "INSERT INTO t SELECT 1", "-c", "COMMIT"]},
                       handler_timeout="10s")
        self.send([], [], copies=2)
        with self.application():
            self.site.settle(self.site.start(), "q")
        self.assertEqual(self.numbers(), [1] * 4)

    def test_a_handler_reads_what_it_has_written(self):
        self.send(*([["SELECT count(*) FROM t"], [INSERT, n], ["SELECT 1 / count(*) FROM t WHERE n = $1", n]]
                    for n in range(50)))
        self.site.settle(self.site.start(), "q")
        self.assertEqual(self.numbers(), list(range(50)))


class Direct(Everywhere, Case):
    pass


class OldSession(Everywhere, Case):
    version, mode, pool_size, found = "1.18", "session", 20, "a pooler, without prepared statements"


class StatedSession(OldSession):
    version, database, found = "1.24", {"pool_mode": "session"}, "sessions of their own"


class OldTransaction(Everywhere, Case):
    version, found = "1.18", "a pooler, without prepared statements"


class NewTransaction(Everywhere, Case):
    version, found = "1.24", "a pooler, with prepared statements"


class ThreeOnOnePort(OldTransaction):
    def start_pooler(self):
        port = self.site.reserve_port()
        return [poolers.start_pgbouncer(self.site, poolers.pgbouncer(self.version), port=port, so_reuseport=1,
                                        pool_mode=self.mode, default_pool_size=2) for _ in range(3)][0]


class Haproxy(Everywhere, Case):
    found = "sessions of their own"

    def start_pooler(self):
        return poolers.start_haproxy(self.site)


class Pgpool(Haproxy):
    def start_pooler(self):
        return poolers.start_pgpool(self.site)


class PgpoolWithStandby(Pgpool):
    """The standby gets nearly all reads that Pgpool-II may send there.  It passes on another process id."""
    found = "a pooler, without prepared statements"

    def setUp(self):
        self.server = Postgres(self).create().start()
        use_server(self, self.server)
        super().setUp()

    def start_pooler(self):
        standby = self.server.add_standby()
        self.server.await_replay()
        return poolers.start_pgpool(self.site, standby)


class Guest(Case):
    """The application and inboxd take turns in the only session of the pool."""
    version, pool_size = "1.24", 1
    OWN = ["SET work_mem = '5MB'", "SET search_path = pg_catalog", "SELECT pg_advisory_lock(5), pg_advisory_lock(5)",
           "SELECT pg_advisory_lock_shared(-5, 6)", "CREATE TEMP TABLE basket (n serial)", "LISTEN offers",
           "DECLARE list CURSOR WITH HOLD FOR SELECT", "PREPARE price AS SELECT", "SET ROLE {role}"]

    def test_the_session_keeps_what_others_have_left_and_nothing_else(self):
        role, look = self.site.role("_user"), (harness.ROOT / "tests/harness/leftovers.sql").read_text()
        administer(f"GRANT {role} TO {self.site.name}")
        self.configure(retry={"immediate": 0, "delays": []})
        daemon = self.site.start().wait_until_ready()
        application = harness.connect(self.conninfo, application_name="application")
        self.addCleanup(application.close)
        for statement in self.OWN:
            query(application, statement.format(role=role))
        before = sorted(query(application, look))
        endings = [([[INSERT, 1]], ""), ([], "reject"), ([["INSERT INTO child VALUES (1)"]], "")]
        for leftover in [*LEFTOVERS[:-1], "SELECT"]:  # A handler's own DEALLOCATE ALL cannot be undone.
            self.send(*({"steps": [*steps, [leftover.format(role=role)]], "end": end} for steps, end in endings * 2),
                      copies=2)
            self.site.settle(daemon, "q")
            self.assertEqual(sorted(query(application, look)), before, leftover)
        self.assertEqual(self.numbers(), [1] * 2 * len(LEFTOVERS))

    def test_a_temporary_table_of_another_client_gets_no_row(self):
        self.configure(retry={"immediate": 0, "delays": []})
        daemon = self.site.start().wait_until_ready()
        application = self.enterContext(contextlib.closing(harness.connect(self.conninfo)))
        query(application, "CREATE TEMP TABLE t (LIKE public.t)")
        self.send([[INSERT, 1]])
        daemon.wait_for(lambda: "has left the temporary table t" in daemon.ctl("status", status=None).stdout)
        self.assertEqual(query(application, "TABLE pg_temp.t"), [])
        query(application, "DROP TABLE pg_temp.t")
        self.site.settle(daemon, "q")
        self.assertEqual(self.numbers(), [1])

    def test_the_own_settings_of_the_application_stay_wherever_they_are_read(self):
        self.site.sql("CREATE FUNCTION a() RETURNS text RETURN current_setting('shop.a', true); "
                      "CREATE VIEW b AS SELECT current_setting('shop.b', true); "
                      "CREATE TABLE c (x text DEFAULT current_setting('shop.c', true))")
        application = self.enterContext(contextlib.closing(harness.connect(self.conninfo)))
        program = {"handler": "exec", "options": {"command": ["psql", "-Xc", "INSERT INTO t (n) VALUES (1)"]}}
        for consumer in {}, program:
            query(application, "RESET ALL")
            self.configure(**consumer)
            daemon = self.site.start().wait_until_ready()
            query(application, "SET shop.a = 1; SET shop.b = 2; SET shop.c = 3")
            self.send([[INSERT, 1]])
            self.site.settle(daemon, "q")
            daemon.stop()
            self.assertEqual(query(application, "SELECT a(), *, current_setting('shop.c') FROM b"), [("1", "2", "3")])


class OldGuest(Guest):
    version = "1.18"


class FullPool(Case):
    """The worker has the only session of the pool, so it cannot look at its wait."""
    version, pool_size = "1.24", 1

    def wait_behind_lock(self, **consumer):
        self.configure(retry={"immediate": 0, "delays": []}, **consumer)
        daemon, holder = self.site.start().wait_until_ready(), self.site.connect()
        query(holder, "BEGIN; LOCK t")
        self.send([[INSERT, 1]])
        daemon.wait_for(lambda: daemon.log().count("event=session_not_seen") >= 2 or "event=parked" in daemon.log())
        query(holder, "COMMIT")
        self.site.settle(daemon, "q")
        self.assertEqual(self.numbers(), [1])

    def test_a_lock_that_outlasts_handler_timeout_uses_no_attempt(self):
        self.wait_behind_lock(handler_timeout="1s")

    def test_nor_does_one_that_outlasts_the_statement_timeout_of_the_role(self):
        administer(f"ALTER ROLE {self.site.name} SET statement_timeout = '500ms'")
        self.pooler = self.start_pooler()
        self.conninfo = self.site.conninfo(port=self.pooler.port)
        self.wait_behind_lock()

    def test_nor_does_one_that_ends_late_while_the_observer_waits_for_the_pool(self):
        self.configure(retry={"immediate": 0, "delays": []}, handler_timeout="1s")
        daemon, holder = self.site.start().wait_until_ready(), self.site.connect()
        query(holder, "BEGIN; LOCK t")
        self.send([[INSERT, 1], ["SELECT pg_sleep(0.2)"]])
        daemon.wait_for(lambda: self.site.count("pg_locks WHERE relation = 't'::regclass AND "
                                                "waitstart < clock_timestamp() - interval '1.5 s'"))
        query(holder, "COMMIT")
        self.site.settle(daemon, "q")
        self.assertEqual(self.numbers(), [1])
        self.assertIn("event=session_not_seen", daemon.log())  # It did not go on without time, and risk a kill.


class Modes(Case):
    def behind(self, **settings):
        pooler = poolers.start_pgbouncer(self.site, poolers.pgbouncer("1.24"), **settings)
        self.conninfo = self.site.conninfo(port=pooler.port)

    def test_a_setting_of_connect_query_is_refused_and_stays(self):
        self.site.sql("CREATE POLICY own ON t USING (n::text = current_setting('shop.tenant', true)); "
                      "CREATE FUNCTION region() RETURNS text LANGUAGE sql AS "
                      "$$ SELECT current_setting('shop.region') $$")
        for name, mode in itertools.product(("search_path", "shop.tenant", "shop.region"), ("transaction", "session")):
            with self.subTest(name, mode=mode):
                self.behind(of_database=f"connect_query='SET {name} = shop'", pool_mode=mode, server_reset_query="")
                self.configure({"pool_mode": mode})
                refusal = f"has set {name} in a session" + "|does not reset" * (mode == "session")
                self.assertRegex(self.check(status=None).stderr, refusal)
                daemon = self.site.start()
                daemon.wait_for(lambda d=daemon, said=refusal: re.search(said, d.ctl("status", status=None).stdout))
                daemon.stop()
                with contextlib.closing(harness.connect(self.conninfo)) as application:
                    self.assertEqual(query(application, f"SHOW {name}"), [("shop",)])

    def test_but_not_a_harmless_one_or_one_that_the_role_has_too(self):
        self.site.sql("CREATE FUNCTION f() RETURNS text RETURN current_setting('plpgsql.variable_conflict')")
        administer(f"ALTER ROLE {self.site.name} SET search_path = shop, public")
        self.behind(of_database="connect_query='SET search_path = shop, public; SET work_mem = 5000; DO $$BEGIN END$$'",
                    pool_mode="transaction")
        self.configure()
        self.send([[INSERT, 1]])
        self.site.settle(self.site.start(), "q")
        self.assertEqual(self.numbers(), [1])

    def test_a_pooler_that_evidently_shares_sessions_is_not_believed_to_give_one(self):
        self.behind(pool_mode="transaction")
        self.configure({"pool_mode": "session"})
        self.assertIn("the pooler shares its sessions", self.check(status=None).stderr)

    def test_a_check_finds_that_without_prepared_statements_too_and_does_no_harm(self):
        self.behind(pool_mode="transaction", max_prepared_statements=0, default_pool_size=1)
        self.configure({"pool_mode": "session"})
        self.assertIn("the pooler shares its sessions", self.check(status=None).stderr)
        with contextlib.closing(harness.connect(self.conninfo)) as application:
            self.assertEqual(query(application, "SELECT name FROM pg_settings WHERE source = 'session' AND "
                                                "name ~ 'timeout|read_only'"), [])

    def test_a_pooler_that_keeps_unnamed_statements_is_refused(self):
        proxy = self.enterContext(NamingProxy(self.site.libpq_variables()))
        self.conninfo = self.site.conninfo(port=proxy.server_address[1], sslmode="disable", gssencmode="disable")
        for prepared_statements in True, False:
            self.configure({"prepared_statements": prepared_statements})
            self.assertIn("pool_reserve_prepared_statement", self.check(status=None).stderr)

    def test_a_message_that_exceeds_query_timeout_is_blamed_and_a_lock_is_not(self):
        self.behind(pool_mode="transaction", query_timeout=0.7)
        self.configure(retry={"immediate": 0, "delays": []})
        daemon, holder = self.site.start().wait_until_ready(), self.site.connect()
        query(holder, "BEGIN; LOCK t")
        self.send([[INSERT, 0]], [["SELECT pg_sleep(60)"]], *([[INSERT, n]] for n in range(1, 20)))
        query(holder, "SELECT pg_sleep(5); COMMIT")
        daemon.wait_for(lambda: self.numbers() == list(range(20)), "the good messages", seconds=40)
        self.assertEqual(daemon.wait_for(lambda: self.site.sql("SELECT key FROM messaging.parked_view")), [("1",)])

    def test_a_refusal_of_the_options_in_conninfo_names_the_remedy(self):
        pooler = poolers.start_pgbouncer(self.site, poolers.pgbouncer("1.24"))
        self.conninfo = self.site.conninfo(port=pooler.port, options="-cwork_mem=7MB")
        self.configure()
        self.assertIn("use ALTER ROLE", self.check(status=None).stderr)


class Standby(Case):
    version, pool_size = "1.24", 5

    def setUp(self):
        self.server = Postgres(self).create().start()
        use_server(self, self.server)
        super().setUp()

    def test_a_slow_statement_is_ended_while_the_application_waits_for_a_standby(self):
        self.site.sql("SET synchronous_commit = local")
        self.configure({"synchronous_commit": "local"}, handler_timeout="2s", retry={"immediate": 0, "delays": []},
                       handler="sql", options={"statement": "INSERT INTO t (n) SELECT 1 FROM pg_sleep(20)"})
        daemon = self.site.start().wait_until_ready()
        self.server.set("synchronous_standby_names", "missing")
        self.site.spawn(harness.postgres_program("psql"), self.conninfo, "-Xc", "INSERT INTO parent VALUES (1)")
        self.send([])
        daemon.wait_for(lambda: "reason=timed_out" in daemon.log(), seconds=15)
        self.server.set("synchronous_standby_names", "")


class OldCrash(Case):
    version = "1.18"

    def setUp(self):
        self.server = Postgres(self, wal_writer_delay="10s").create().start()
        use_server(self, self.server)
        super().setUp()
        self.configure(batch={"share_flush": True})

    def test_a_series_is_not_acknowledged_after_a_crash_that_the_pooler_has_hidden(self):
        """The series may end by its time just before the last message.  Then the crash undoes nothing."""
        self.assertTrue(any(self.crash_undoes_commits(first) for first in range(0, 1000, 200)))

    def test_a_message_that_is_repeated_after_such_a_crash_overtakes_none(self):
        self.site.sql("ALTER TABLE t ADD place serial; "
                      "CREATE FUNCTION conflict() RETURNS void LANGUAGE plpgsql AS $$ BEGIN "
                      "IF NOT pg_try_advisory_xact_lock_shared(1) THEN PERFORM pg_advisory_xact_lock_shared(1); "
                      "RAISE 'a deadlock' USING ERRCODE = '40P01'; END IF; END $$")
        self.assertTrue(any(self.crash_undoes_commits(first, [["SELECT conflict()"], [INSERT, first + 199]])
                            for first in range(0, 1000, 200)))
        self.assertEqual([n for n, in self.site.sql("SELECT n FROM t ORDER BY place")], self.numbers())

    def crash_undoes_commits(self, first, last=None):
        """The last message fails, so the pooler gets the session back between the commits and their flush."""
        def sessions(condition):
            return [pid for pid, in self.server.sql(f"SELECT pid FROM pg_stat_activity WHERE {condition}")]

        holder = self.site.connect()
        query(holder, "SELECT pg_advisory_lock(1)")
        count, last = (199, last) if last else (200, {"steps": [["SELECT pg_advisory_lock(1)"]], "end": "reject"})
        self.send(*([[INSERT, n]] for n in range(first, first + count)), last)
        pauses, starts = self.pooler.log().upper().count("PAUSE"), self.server.process.log().count("ready to accept")
        [writer] = sessions("backend_type = 'walwriter'")
        os.kill(writer, signal.SIGSTOP)
        daemon = self.site.start()
        daemon.wait_for(lambda: sessions("wait_event = 'advisory'"))
        self.pooler.send_signal(signal.SIGUSR1)  # It lets the transactions end, and holds the next ones.
        self.pooler.wait_for(lambda: self.pooler.log().upper().count("PAUSE") > pauses)
        holder.close()
        daemon.wait_for(lambda: not sessions("application_name LIKE 'inboxd%'"))
        os.kill(writer, signal.SIGKILL)
        daemon.wait_for(lambda: self.server.process.log().count("ready to accept") > starts)
        self.site.connection = self.site.connect()
        has_undone = len(self.numbers()) < first + count
        self.pooler.send_signal(signal.SIGUSR2)
        self.site.settle(daemon, "q")
        self.assertEqual(self.numbers(), list(range(first + 200)))
        daemon.stop()
        return has_undone


class NewCrash(OldCrash):
    version = "1.24"
