# SPDX-License-Identifier: MIT
"""Tests what the callback open leaves in the session, and rows that are younger than a message's transaction."""
import json

from author import Author, plugin
from harness import run

LEFTOVERS = {
    "SET TIME ZONE 'Asia/Tokyo'": "the setting TimeZone",
    "SET search_path = other": "the setting search_path",
    "SET statement_timeout = '77s'": "the setting statement_timeout",
    "SELECT set_config('app.tenant', '7', false)": "the setting app.tenant",
    "SELECT set_config($1, '7', false)": "the setting app.given",
    "SELECT enter()": "the setting app.entered",
    "SET ROLE pg_database_owner": "the setting role",
    "SET default_transaction_read_only = off|CREATE TEMP TABLE t ()|RESET ALL": "a temporary table",
    "PREPARE p AS SELECT": "a statement of PREPARE",
    "DECLARE c CURSOR WITH HOLD FOR SELECT": "a cursor",
    "LISTEN news": "a LISTEN",
    "SELECT pg_advisory_lock(1)": "an advisory lock",
    "SELECT seen.n FROM public.seen": None,
    "SET TIME ZONE 'Asia/Tokyo'|SELECT pg_advisory_lock(1), pg_advisory_unlock(1)|RESET timezone": None,
}
OPENS = """
#include <inboxd/handler.h>
#include <stdlib.h>
static int32_t open_session(const struct inboxd_host *host, struct inboxd_call *call)
{
    const struct inboxd_value name = inboxd_text("app.given");
    int32_t rc = INBOXD_DONE;
    for (char *rest = strdup(getenv("STATEMENTS")), *sql; rc == INBOXD_DONE && (sql = strsep(&rest, "|"));)
        rc = host->exec(call, sql, strstr(sql, "$1") != NULL, &name, NULL);
    return rc;
}
static int32_t handle(const struct inboxd_host *host, struct inboxd_call *call)
{
    return host->queue(call, "INSERT INTO booked VALUES ('a', 1)", 0, NULL);
}
INBOXD_HANDLER(.open = open_session, .handle = handle)
"""


class Open(Author):
    def check(self, statements, status):
        return run([self.site.build.inboxd, "--check", "--connect", "-c", self.site.config], status,
                   env=self.site.environment | {"STATEMENTS": statements}).stderr

    def test_what_would_be_undone_is_refused(self):
        self.site.sql("CREATE FUNCTION enter() RETURNS void LANGUAGE plpgsql AS 'BEGIN SET app.entered = 1; END'")
        self.compile(OPENS)
        for statements, what in LEFTOVERS.items():
            with self.subTest(statements):
                self.assertRegex(self.check(statements, 78 if what else 0),
                                 f"open has left {what} in the session.*ALTER ROLE" if what else "^$")


# Each ends the period of the old row at now(), in its own way.
VERSIONINGS = {
    "periods": "IF OLD.since > now() THEN RAISE 'invalid row version' USING ERRCODE = '2201H'; END IF",
    "raised": "IF OLD.since > now() THEN RAISE data_exception USING DETAIL = concat(OLD.since, ' ', now()); END IF",
    "range": "PERFORM tstzrange(OLD.since, now())",
    "check": "INSERT INTO former VALUES (OLD.since, now())",
}


class Races(Author):
    def setUp(self):
        super().setUp()
        cases = " ".join(f"WHEN '{name}' THEN {code};" for name, code in VERSIONINGS.items())
        self.site.sql(f"""
            CREATE TABLE price (way text, n int, since timestamptz DEFAULT now());
            CREATE TABLE former (since timestamptz, until timestamptz CHECK (since <= until));
            INSERT INTO price SELECT unnest('{{{",".join(VERSIONINGS)}}}'::text[]), 0;
            CREATE FUNCTION renew() RETURNS trigger LANGUAGE plpgsql AS
              $$ BEGIN CASE OLD.way {cases} END CASE; NEW.since := now(); RETURN NEW; END $$;
            CREATE TRIGGER version BEFORE UPDATE ON price FOR EACH ROW EXECUTE FUNCTION renew()""")
        self.compile(plugin('inboxd_queue(in, "SELECT pg_advisory_xact_lock(1)");'
                            'inboxd_queue(in, "UPDATE price SET n = n + 1 WHERE way = $1", '
                            'inboxd_scalar(inboxd_body(in), "way"));'))
        self.configure(workers=1)
        self.start()

    def test_a_row_that_changes_after_the_transaction_has_begun_fails_no_message(self):
        for way in VERSIONINGS:
            self.site.sql("SELECT pg_advisory_lock(1)")
            self.site.publish("c", json.dumps({"way": way}), message_id=way)
            self.daemon.wait_for(lambda: self.site.sql(
                "SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))"), "a wait")
            self.site.sql("UPDATE price SET n = n + 1 WHERE way = %s", way)
            self.site.sql("SELECT pg_advisory_unlock(1)")
            self.site.settle(self.daemon, "c")
        self.assertEqual(dict(self.site.sql("SELECT way, n FROM price")), dict.fromkeys(VERSIONINGS, 2))

    def test_a_period_that_stays_wrong_fails_for_good(self):
        self.site.sql("ALTER TABLE price DISABLE TRIGGER version; UPDATE price SET since = now() + '1 day';"
                      "ALTER TABLE price ENABLE TRIGGER version")
        for way in "range", "check":
            self.assertEqual(self.parked(self.send(json.dumps({"way": way})))["attempts"], 1)
