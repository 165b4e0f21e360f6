# SPDX-License-Identifier: MIT
"""Compares a program's session with a direct one, under `exec` and under `inboxctl once`."""
import itertools
import os
import sys
import unittest

from harness import Site, query, run
from harness.servers import administer

SCHEMA = """CREATE TABLE t (value text UNIQUE); CREATE SCHEMA tenant; CREATE TABLE tenant.t (value text)"""
PRELUDE = """
import asyncio, io, os, psycopg2
def sql(statement, db=None):
    cursor = (db or psycopg2.connect("")).cursor()
    cursor.connection.autocommit = True
    cursor.execute(statement)
    return cursor.description and cursor.fetchall()
def extended(*statements, **options):
    async def execute():
        db = await __import__("asyncpg").connect(statement_cache_size=0, **options)
        for each in statements:
            await db.fetch(each)
    asyncio.run(execute())
"""


class Case(unittest.TestCase):
    def setUp(self):
        self.site, self.keys = self.enterContext(Site("sessions")), itertools.count()
        self.site.sql(SCHEMA)
        self.site.declare("q")
        self.configure()
        self.site.ctl("migrate")

    def configure(self, database={}, environment={}, **consumer):
        options = {"command": [sys.executable, "-c", PRELUDE + "exec(input())"], "environment": environment}
        self.site.configure({"database": database, "consumers": {"c": {
            "queue": "q", "handler": "exec", "commit": "real", "options": options, **consumer}}})

    def command(self, code, commit, key=None):
        return [self.site.build.inboxctl, "-c", self.site.config, "once", "--consumer", "jobs", "--commit", commit,
                "--key", key or next(self.keys), "--", sys.executable, "-c", PRELUDE + code]

    def once(self, code, commit="real", status=0, key=None, **variables):
        return run(self.command(code, commit, key), status, env=os.environ | variables)

    def alone(self, code, **variables):
        return run([sys.executable, "-c", PRELUDE + code], env=os.environ | self.site.libpq_variables() | variables)


class Settings(Case):
    SETTINGS = {"search_path": "tenant", "statement_timeout": "77s", "shop.tenant": "a b", "work_mem": "7MB",
                "default_transaction_isolation": "repeatable read", "IntervalStyle": "iso_8601"}
    KEPT = {"TimeZone": "Asia/Tokyo", "DateStyle": "ISO, DMY", "application_name": "shop", "bytea_output": "hex"}

    def show(self, settings):
        options = " ".join(f"-c {name}=" + value.replace(" ", "\\ ") for name, value in settings.items())
        names = ", ".join(f"current_setting('{name}')" for name in settings if name != "application_name")
        return f"""
db = psycopg2.connect(options={options!r})
print(sql("SHOW application_name", db) if {"application_name" in settings} else "")
for each in ["SELECT", "RESET ALL", "SET TimeZone = 'EST5EDT'", "RESET search_path", "SET TimeZone TO DEFAULT",
             "SELECT set_config('work_mem', NULL, false)", "RESET ALL; CLOSE ALL; SELECT pg_advisory_unlock_all()",
             "BEGIN|SET LOCAL lock_timeout TO DEFAULT|SET TRANSACTION ISOLATION LEVEL REPEATABLE READ|ROLLBACK"]:
    for part in each.split("|"):
        sql(part, db)
    print(sql("SELECT {names}", db))"""

    def test_startup_settings_apply_directly_and_in_session_mode(self):
        code = self.show(self.SETTINGS | self.KEPT)
        expected = self.alone(code).stdout
        for is_pooled in False, True:
            if is_pooled:
                self.configure({"conninfo": self.site.start_pooler(mode="session"), "pool_mode": "session"})
            for commit in "real", "at_end":
                with self.subTest(commit=commit, is_pooled=is_pooled):
                    self.assertEqual(self.once(code, commit).stdout, expected)
                    self.once("extended('INSERT INTO t VALUES (1)', server_settings={'search_path': 'tenant'})", commit)
        self.assertEqual((self.site.count("tenant.t"), self.site.count("public.t")), (4, 0))
        code = "sql('RESET ALL; INSERT INTO t VALUES (1)', psycopg2.connect(options='-csearch_path=tenant'))"
        self.assertIn("send RESET alone", self.once(code, status=1).stderr)

    def test_a_reset_in_a_pipeline_loses_no_startup_setting_in_session_mode(self):
        administer(f"ALTER ROLE {self.site.name} SET default_transaction_read_only = on")
        self.configure({"conninfo": self.site.start_pooler(mode="session"), "pool_mode": "session"})
        code = """
db = __import__("psycopg").connect(options="-csearch_path=tenant", autocommit=True).pgconn
db.enter_pipeline_mode()
for each in {!r}.split("|") + ["INSERT INTO t VALUES (1)", ""]:
    db.send_query_params(each.encode(), None) if each else db.pipeline_sync()
for _ in range(20):
    db.get_result()"""
        self.once(code.format("SELECT pg_sleep(0.1)|RESET search_path|"))
        self.once(code.format("SELECT pg_sleep(0.1)||DISCARD ALL|"))
        self.assertEqual((self.site.count("tenant.t"), self.site.count("public.t")), (2, 0))
        self.assertIn("send RESET alone", self.once(code.format("RESET search_path"), status=75).stderr)
        self.assertEqual(self.site.count("public.t"), 0)

    def test_in_transaction_mode_each_is_kept_or_refused_by_name(self):
        self.configure({"conninfo": self.site.start_pooler(), "prepared_statements": False})
        self.assertEqual(self.once(self.show(self.KEPT)).stdout, self.alone(self.show(self.KEPT)).stdout)
        for name, value in self.SETTINGS.items():
            self.assertIn(f"startup setting {name}", self.once(self.show({name: value}), status=1).stderr)
        self.assertIn("-e", self.once("psycopg2.connect(options='-e')", status=1).stderr)

    def test_in_transaction_mode_the_options_of_conninfo_need_alter_role(self):
        def configure():
            self.configure({"conninfo": self.site.start_pooler() + " options=-csearch_path=tenant,public",
                            "prepared_statements": False})
        configure()
        self.assertIn("startup setting search_path", self.once("sql('SELECT')", status=1).stderr)
        checked = run([self.site.build.inboxd, "-c", self.site.config, "--check", "--connect"])
        self.assertIn("a pooler drops the options", checked.stderr)
        administer(f"ALTER ROLE {self.site.name} SET search_path = tenant, public")
        configure()
        self.assertIn("tenant", self.once("print(sql('SELECT current_schema'))").stdout)

    def test_a_switch_of_the_server_applies_or_is_refused(self):
        code = "print(sql('SHOW work_mem', psycopg2.connect(options='-S 777 --search-path=a')))"
        self.assertIn("777kB", self.once(code).stdout)
        self.assertRegex(self.once(code, "at_end", 1).stderr, "-S 777.*commit real")

    def test_the_port_takes_tls_without_a_request(self):
        code = """import socket, ssl, urllib.parse
context, port = ssl._create_unverified_context(), urllib.parse.urlsplit(os.environ["DATABASE_URL"]).port
context.set_alpn_protocols(["postgresql"])
tls = context.wrap_socket(socket.create_connection(("127.0.0.1", port)))
tls.send(bytes([0, 0, 0, 9, 0, 3, 0, 0, 0]))
print(tls.selected_alpn_protocol(), tls.recv(1))"""
        self.assertEqual(self.once(code).stdout, "postgresql b'R'\n")

    def test_each_form_of_conninfo_gives_the_same_session(self):
        site, given = self.site, self.site.libpq_variables()
        services, passwords = site.directory / "services", site.directory / "passwords"
        services.write_text("[shop]\n" + site.conninfo().replace(" ", "\n"))
        passwords.write_text(f"*:*:*:*:{given['PGPASSWORD']}\n")
        passwords.chmod(0o600)
        code = "print(sql('SELECT user, current_database(), current_schema'))"
        url = "postgres://{PGUSER}:{PGPASSWORD}@{PGHOST}:{PGPORT}/".format(**given)
        options = {"PGOPTIONS": "-c search_path=tenant"}
        for conninfo, variables in [
                (url + "?options=-csearch_path%3Dtenant", {}),
                ("", given | options), ("service=shop", {"PGSERVICEFILE": str(services), **options}),
                (site.conninfo(password="", passfile=passwords), options),
                (site.conninfo(host="", hostaddr="127.0.0.1"), options),
                (site.conninfo(host=os.environ["INBOXD_TEST_PGSOCKETS"]), options),
                (site.conninfo(host="127.0.0.1,127.0.0.1", port=f"{site.reserve_port()},{given['PGPORT']}"), options)]:
            self.configure({"conninfo": conninfo})
            for commit in "real", "at_end":
                with self.subTest(conninfo=conninfo, commit=commit):
                    done = self.once(code, commit, **variables)
                    self.assertEqual((done.stdout, done.stderr), (f"{[(site.name, site.name, 'tenant')]}\n", ""))


class Variables(Case):
    def test_those_that_are_not_for_the_login_reach_the_program(self):
        variables = {"PGTZ": "Asia/Tokyo", "PGAPPNAME": "shop", "PGCLIENTENCODING": "LATIN1", "PGP_KEY": "k"}
        code = ("print(os.environ['PGP_KEY'], "
                "[sql('SHOW ' + each) for each in ('TimeZone', 'application_name', 'client_encoding')])")
        expected = self.alone(code, **variables).stdout
        self.assertEqual(self.once(code, **variables).stdout, expected)
        self.site.publish("q", code, message_id="1")
        daemon = self.site.start(**variables)
        daemon.wait_for(lambda: expected.strip() in daemon.log())

    def test_those_of_a_second_database_are_kept_in_the_options_and_named_elsewhere(self):
        site, other = self.site, self.site.create_database("_warehouse")
        self.assertIn("does not inherit PGDATABASE", self.once("sql('SELECT')", PGDATABASE=other).stderr)
        daemon = site.start(PGDATABASE=other)
        daemon.wait_for(lambda: "does not inherit PGDATABASE" in daemon.log())
        self.configure(environment=site.libpq_variables() | {"PGDATABASE": other}, unprotected="allow")
        daemon.stop()
        site.publish("q", "sql('CREATE TABLE there ()'); "
                     "sql('INSERT INTO t VALUES (1)', psycopg2.connect(os.environ['DATABASE_URL']))", message_id="1")
        site.settle(site.start(), "q")
        self.assertEqual((site.count("t"), query(site.connect(dbname=other), "TABLE there")), (1, []))


class Work(Case):
    def test_each_commit_to_a_foreign_table_leaves_a_mark(self):
        query(self.site.connect("postgres", host=os.environ["INBOXD_TEST_PGSOCKETS"]), """
            CREATE EXTENSION postgres_fdw;
            CREATE SERVER s FOREIGN DATA WRAPPER postgres_fdw
              OPTIONS (host '{PGHOST}', port '{PGPORT}', dbname '{PGDATABASE}');
            CREATE USER MAPPING FOR PUBLIC SERVER s OPTIONS (user '{PGUSER}', password '{PGPASSWORD}');
            CREATE FOREIGN TABLE f (value text) SERVER s OPTIONS (schema_name 'tenant', table_name 't');
            GRANT ALL ON f TO PUBLIC;
            CREATE FUNCTION w() RETURNS void LANGUAGE sql AS 'INSERT INTO f VALUES (1)'
            """.format(**self.site.libpq_variables()))
        copy = "db = psycopg2.connect(''); db.cursor().copy_from(io.StringIO('1'), 'f'); db.commit()"
        for code in "extended('INSERT INTO f VALUES (1)')", "sql('SELECT w()')", copy, "sql('TRUNCATE f')":
            with self.subTest(code):
                self.assertIn("after it had committed", self.once(code + "; os.abort()", status=134).stderr)
        self.assertIn("committed nothing", self.once("sql('TABLE f'); os.abort()", status=134).stderr)
        lines = "db = psycopg2.connect('')\nfor each in 'TABLE f', 'SELECT w()':\n  input(); sql(each, db)\n"
        self.configure(options={"long_running": True, "command": [
            sys.executable, "-uc", PRELUDE + lines + "  print('ok' if each == 'TABLE f' else os.abort())"]})
        for key in "12":
            self.site.publish("q", "", message_id=key)
        self.site.settle(self.site.start(), "q")
        self.assertEqual(self.site.sql("SELECT key, state FROM messaging.parked_view"), [("2", "unresolved")])

    def test_the_children_of_a_failed_job_end_with_it(self):
        code = """
if os.fork() == 0:
    while True:
        sql("INSERT INTO t SELECT random() FROM pg_sleep(20)")
while not sql("SELECT 1 FROM pg_stat_activity WHERE usename = user AND wait_event = 'PgSleep'"):
    pass
exit(3)"""
        self.once(code, status=3)
        self.configure(retry={"immediate": 0, "delays": []})
        self.site.publish("q", f"exec({code!r})", message_id="1")
        self.site.settle(self.site.start(), "q")
        self.assertEqual(self.site.count("t"), 0)
        self.assertNotEqual(self.site.value("SELECT reason FROM messaging.parked"), "timed_out")

    def test_a_large_copy_may_wait_longer_than_tcp_user_timeout(self):
        site = self.site
        site.sql("CREATE TABLE wide (id text UNIQUE, filler text)")
        holder = site.connect()
        query(holder, "BEGIN; INSERT INTO wide VALUES ('real0'), ('at_end0')")
        jobs = [site.spawn(*self.command(f"""db = psycopg2.connect('')
db.cursor().copy_from(io.StringIO(''.join(f'{commit}{{n}}\\t{{n:01000}}\\n' for n in range(40000))), 'wide')
db.commit()""", commit)) for commit in ("real", "at_end")]
        site.wait_for(lambda: site.count("pg_locks WHERE waitstart < now() - interval '27 s'") == 2 or
                      any(job.poll() is not None for job in jobs))
        query(holder, "ROLLBACK")
        self.assertEqual(([job.wait() for job in jobs], site.count("wide")), ([0, 0], 80000), site.log())

    def test_rare_statements_under_at_end_do_the_same_or_name_real_commits(self):
        def outcomes(statements):
            return f"""db = psycopg2.connect('')
for each in {statements.split("; ")}:
    try:
        print(sql(each, db))
    except psycopg2.Error as error:
        print(error.pgcode)"""

        tables = ("DROP TABLE IF EXISTS child; TRUNCATE t; "
                  "CREATE TABLE child (value text CONSTRAINT k REFERENCES t (value) INITIALLY DEFERRED)")
        write = "INSERT INTO t VALUES (1); COMMIT; TABLE t"
        for statements in [
                "INSERT INTO t VALUES (0); ALTER TABLE child ALTER CONSTRAINT k DEFERRABLE INITIALLY IMMEDIATE; BEGIN; "
                f"INSERT INTO child VALUES (1); {write}; INSERT INTO child VALUES (2); TABLE child",
                "BEGIN; SAVEPOINT s; SET CONSTRAINTS ALL IMMEDIATE; RELEASE s; ROLLBACK; BEGIN; "
                f"INSERT INTO child VALUES (1); {write}",
                *(f"BEGIN; {before}SAVEPOINT s; SET TRANSACTION READ ONLY; {between}{end} s; {write}"
                  for before in ("", "TABLE t; ") for between in ("", "TABLE t; ")
                  for end in ("ROLLBACK TO", "RELEASE"))]:
            with self.subTest(statements):
                self.site.sql(tables)
                code = outcomes(statements.replace("COMMIT", "ROLLBACK") if "child" in statements else statements)
                expected = self.alone(code).stdout
                self.site.sql(tables)
                self.assertEqual(self.once(code, "at_end").stdout, expected)
        freeze = ("c = psycopg2.connect('').cursor(); c.execute('TRUNCATE tenant.t'); "
                  "c.copy_expert('COPY tenant.t FROM STDIN (FREEZE)', io.StringIO('1'))")
        self.assertRegex(self.once(freeze, "at_end", None).stderr, "FREEZE.*commit real")
