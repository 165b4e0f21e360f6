# SPDX-License-Identifier: MIT
"""Lists the small applications that backlogs are made of, in phrases as those of statements.py.

Their objects are in the schema "$user", so a change of the role changes what a name means.  A column `at` or `until`
holds the time of a transaction, and `tx` its id: see databases.ranked.
"""
from typing import NamedTuple


class Application(NamedTuple):
    """Says what the messages of a backlog do."""

    schema: str
    usual: str  # most messages run this phrase, with the same text
    rare: tuple[str, ...] = ()  # some run one of these before it, after it, or in its place
    changes: tuple[str, ...] = ()  # a message runs one of these, or another session does between two messages


def entry(columns: str) -> str:
    """Returns the definition of the table that all applications have."""
    return f"CREATE TABLE entry (tag text, n int CHECK (n >= 0), {columns});\n"


def trigger(event: str, body: str) -> str:
    """Returns the definition of a trigger for each row of that table."""
    return (f"CREATE OR REPLACE FUNCTION fire() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {body};RETURN NEW;END $$; "
            f"CREATE OR REPLACE TRIGGER fire BEFORE {event} ON entry FOR EACH ROW EXECUTE FUNCTION fire()")


INSERT = "INSERT INTO entry (tag, n) VALUES (?tag, ?id)"
INSERT_VALUE = "INSERT INTO entry (tag, v) VALUES (?tag, ?moment)"
UPDATE = "UPDATE entry SET tag = ?tag WHERE n = ?id"
ROWS = "INSERT INTO entry (n) VALUES (1), (2), (3);\n"
LOG = "CREATE TABLE log (tag text, at timestamptz, until timestamptz DEFAULT now(), tx xid8);\n"
TIMES = ("now()", "CURRENT_TIMESTAMP", "LOCALTIMESTAMP", "transaction_timestamp()", "CURRENT_DATE + LOCALTIME",
         "CURRENT_DATE + CURRENT_TIME", "'now'::text::timestamptz", "timezone('UTC', now())")
IDS = ("txid_current()", "pg_current_xact_id()::text::bigint")
STAMPS = [("at", "timestamptz", time) for time in TIMES] + [("tx", "bigint", number) for number in IDS]

JOINED = Application(entry("v timestamp"), f"<{INSERT}|{INSERT} ON CONFLICT DO NOTHING|{INSERT_VALUE}>")

# The results of these applications show whether messages have shared a transaction.
OF_TRANSACTIONS = {
    "defaults": [Application(entry(f"{name} {kind} DEFAULT {value}"), INSERT) for name, kind, value in STAMPS],
    "hidden defaults": [
        Application(schema, INSERT) for name, kind, value in STAMPS for schema in (
            f"CREATE DOMAIN stamp {kind} DEFAULT {value};\n" + entry(f"{name} stamp"),
            f"CREATE DOMAIN base {kind} DEFAULT {value}; CREATE DOMAIN stamp base;\n" + entry(f"{name} stamp"),
            f"CREATE FUNCTION stamp() RETURNS {kind} STABLE RETURN {value};\n" +
            entry(f"{name} {kind} DEFAULT stamp()"),
            entry(f"{name} {kind}") + trigger("INSERT", f"NEW.{name} = {value}"))],
    "unique keys": [
        Application(entry(f"{name} {kind} DEFAULT {value}, PRIMARY KEY (n, {name})"),
                    f"{INSERT} ON CONFLICT <DO NOTHING|(n, {name}) DO NOTHING|(n, {name}) DO UPDATE SET tag = 'again'>")
        for name, kind, value in STAMPS],
    "statements": [Application(entry(f"{name} {kind}"), f"INSERT INTO entry (tag, {name}) VALUES (?tag, {value})")
                   for name, kind, value in STAMPS],
    "the literal now": [
        Application(entry("at timestamptz"),
                    "INSERT INTO entry (tag, at) VALUES (?tag, <'now'|' NOW '|timestamp 'now'|$$now$$|E'n\\157w'>)"),
        Application(entry("at timestamptz") + ROWS, "UPDATE entry SET at = lower('[now,)'::tstzrange) WHERE n = ?id")],
    "the value now": [
        Application(f"CREATE DOMAIN stamp timestamptz;\n{entry(f'at {kind}')}",
                    f"INSERT INTO entry (tag, at) VALUES (?tag, ?{usual})",
                    ("INSERT INTO entry (tag, at) VALUES (?tag, ?now)",) if usual == "moment" else ())
        for kind in ("timestamptz", "timestamp", "stamp") for usual in ("now", "moment", "seldom_now")],
    "versions": [
        Application(entry("at timestamptz") + ROWS + LOG + trigger(
            "UPDATE", f"IF {is_older} THEN INSERT INTO log VALUES (OLD.tag, OLD.at);END IF;NEW.at = now()"), UPDATE)
        for is_older in ("OLD.at IS DISTINCT FROM now()", "OLD.xmin != pg_current_xact_id()::xid")],
    "checks": [
        Application(entry("at timestamptz, until timestamptz CHECK (until < now())") + ROWS,
                    "UPDATE entry SET until = at, at = now() WHERE n = ?id"),
        Application(entry("v text CHECK (pg_notify('differential', 'checked')::text = '')"), INSERT)],
    "the newest row": [
        Application(entry("balance int, at timestamptz DEFAULT now()"), usual) for usual in (
            "INSERT INTO entry (tag, balance) "
            "VALUES (?tag, 10 + coalesce((SELECT balance FROM entry ORDER BY at DESC LIMIT 1), 0))",
            "SELECT balance FROM entry ORDER BY at DESC LIMIT 1; "
            "INSERT INTO entry (tag, balance) VALUES (?tag, 10 + coalesce(?last_read::int, 0))")],
    "notifications": [
        Application(entry("v text"), "<SELECT pg_notify('differential', ?id)|NOTIFY differential>"),
        Application(entry("v text DEFAULT pg_notify('differential', 'new')::text"), INSERT),
        Application(entry("v text") + trigger("INSERT", "NOTIFY differential"), INSERT)],
    "the end of a join": [
        Application(entry("v text") + LOG, INSERT, (
            "INSERT INTO log (tag) VALUES (?tag)",
            "INSERT INTO log (tag, tx) SELECT count(*), pg_current_xact_id() FROM entry",
            "INSERT INTO log (tag) SELECT count(*) FROM entry WHERE xmin = pg_current_xact_id()::xid",
            "SELECT count(*) FROM entry; INSERT INTO entry (tag) VALUES (?last_read)",
            "INSERT INTO entry (tag, n) VALUES (?tag, ?signed)", "DELETE FROM entry WHERE n = ?id"))],
    "new defaults": [
        Application(f"CREATE DOMAIN stamp {kind};\n" + entry(f"{name} stamp"), INSERT, changes=(change,))
        for name, kind, value in STAMPS for change in (
            f"ALTER TABLE entry ALTER {name} SET DEFAULT {value}", f"ALTER DOMAIN stamp SET DEFAULT {value}",
            trigger("INSERT", f"NEW.{name} = {value}"))],
}

TYPE = "<date|timestamp|timestamptz|text>"
TWINS = entry("v date") + """CREATE TABLE differential_ann.entry (tag text, n int, v timestamp);
GRANT ALL ON differential_ann.entry TO PUBLIC;
CREATE FUNCTION perform(statement text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN EXECUTE statement;END $$;
"""
MOVES = ("SET <|LOCAL >search_path = differential_ann", "SET <|LOCAL >ROLE differential_ann")
SHADOW = "CREATE TEMP TABLE entry (tag text, v timestamp)<| ON COMMIT DROP>"
COPY = "INSERT INTO public.plain (tag, at) SELECT tag, v FROM entry ORDER BY length(tag) DESC, tag DESC LIMIT 1"
SHOW = "FUNCTION show(v {0}) RETURNS text RETURN v::text"

# In these applications one text has several meanings, which a prepared statement may miss.
OF_MEANINGS = {
    "paths and roles": [
        Application(TWINS, INSERT_VALUE, (*MOVES, *(f"SELECT perform('{move}')" for move in MOVES))),
        Application(TWINS, INSERT_VALUE, tuple(
            f"{move}; {INSERT_VALUE}; RESET ROLE; RESET search_path" for move in MOVES)),
        Application(TWINS, f"SELECT set_config('search_path', ?path, <true|false>); {INSERT_VALUE}"),
        Application(TWINS, f"SELECT perform('SET LOCAL search_path = ' || ?path); {INSERT_VALUE}; "
                           "SELECT public.run_one('RESET search_path')")],
    "temporary tables": [
        Application(TWINS, f"{INSERT_VALUE}; {COPY}", (rare,)) for rare in (
            SHADOW, f"SELECT perform('{SHADOW}')", f"{SHADOW}; {INSERT_VALUE}; {COPY}; DROP TABLE pg_temp.entry")],
    "zones and styles": [
        Application(entry("v timestamptz"), f"INSERT INTO entry (tag, v) VALUES (?tag, {value})", (
            "SET <|LOCAL >timezone = 'Asia/Tokyo'", "SELECT set_computed('timezone', 'America/Lima', ?is_local)",
            "SET <|LOCAL >datestyle = 'ISO, <DMY|YMD>'"))
        for value in ("?moment", "'2026-04-03 12:00'", "'03.04.26'")],
    "new types": [
        Application(entry("v date") + ROWS + LOG, usual, changes=(
            f"ALTER TABLE entry ALTER v TYPE {TYPE} USING v::{TYPE}",
            f"INSERT INTO log (tag, until) SELECT v, NULL FROM entry; ALTER TABLE entry DROP v, ADD v {TYPE}"))
        for usual in (INSERT_VALUE, "INSERT INTO entry (tag, v) VALUES (lower(?tag), ?moment)",
                      f"{INSERT_VALUE} RETURNING v; INSERT INTO entry (tag) VALUES (?last_read)")],
    "new functions": [
        Application(entry("v text") + f"CREATE {SHOW.format('date')}",
                    "INSERT INTO entry (tag, v) VALUES (?tag, show(?moment))", changes=(change,))
        for change in (f"DROP FUNCTION show; CREATE {SHOW.format(TYPE)}", f"CREATE OR REPLACE {SHOW.format('text')}",
                       f"CREATE OR REPLACE {SHOW.format('date')} || '<a|b|c>'")],
}
