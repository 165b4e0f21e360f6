# SPDX-License-Identifier: MIT
"""Lists the statements that programs are made of, by feature; the objects are those of schema.sql.

A phrase is one statement, or several with "; " between them.  In its text

    <x|y>     is one of the alternatives; the same list gives the same choice throughout a phrase
    ?kind     is a value of VALUES, written out or bound; ?tag is new each time
    {name}    is a setting; {value} is a value for it in SET, and ?name and ?value are the same as values
    {own}     ends the name of a cursor or statement: the number of the connection, or nothing
    {key}     is an advisory lock that no other connection asks for

Its tags say what it does, and where it may stand:

    write, lock, advisory, session_lock, table_lock, lastval, cursor, prepare, computed, stays, chain
              see refusals.py
    waits     it could wait for another transaction, so it is not used where two overlap
    block     only between BEGIN and COMMIT
    alone     only outside a transaction, and not together with other statements
    client    only for programs, not for the handler sql
    unnamed   never a prepared statement: PostgreSQL would not notice a new table that shadows the old one
"""
from typing import NamedTuple

from program import LAST_READ


class Phrase(NamedTuple):
    text: str
    tags: str = ""


VALUES = {
    "n": ("1", "1", "2", "3"),
    "signed": ("1", "2", "3", "-1"),
    "amount": ("-2", "-1", "1", "2"),
    "id": ("1", "2", "3"),
    "tenant": ("t1", "t2", "t3"),
    "day": ("03.04.2026", "03.04.2026", "01/02/2003", "05.06.2007", "2026-04-03", "13.04.2026"),
    "moment": ("2026-04-03 12:00", "2026-12-24 23:30"),
    "is_local": ("true", "false"),
    "now": ("now", "now", "NOW", " now "),
    "seldom_now": ("now", *["2001-02-03 04:05"] * 30),
    "path": ("differential_ann", *['"$user"'] * 9),
    "last_read": (LAST_READ,),
}

SETTINGS = {
    "app.tenant": VALUES["tenant"],
    "search_path": ("a,public", "b,public", "public"),
    "datestyle": ("ISO,DMY", "ISO,YMD", "SQL,DMY", "German"),
    "timezone": ("Asia/Tokyo", "America/Lima", "UTC"),
    "role": ("differential_ann", "differential_bob", "none"),
}

READS = (
    Phrase("SELECT count(*), sum(n) FROM item"),
    Phrase("SELECT tag, day, at, tenant FROM item ORDER BY 1, 2, 3, 4"),
    Phrase("SELECT id, units FROM stock ORDER BY id"),
    Phrase("SELECT tenant(), current_user, current_schema, ?day::date, ?moment::timestamptz"),
)

# Every program has the common phrases, so that the state of its sessions shows in the tables.
COMMON = READS + (
    Phrase("INSERT INTO item (tag, n) VALUES (?tag, ?n)", "write"),
    Phrase("INSERT INTO item (tag, n) VALUES (?tag, ?n)", "write"),
    Phrase("INSERT INTO item (tag, day, at) VALUES (?tag, ?day, ?moment)", "write"),
    Phrase("UPDATE stock SET units = units + ?n WHERE id = ?id", "write waits"),
)

# The handler sql joins such a statement for several messages, if it has no other statement.
JOINABLE = (
    Phrase("INSERT INTO plain (tag, n, day, at) VALUES (?tag, ?signed, ?day, ?moment)<| ON CONFLICT DO NOTHING>"),
    Phrase("INSERT INTO plain (tag, n) VALUES (?tag, ?signed)"),
    Phrase("INSERT INTO child (tag, parent) VALUES (?tag, ?id)"),
    Phrase("INSERT INTO place (tag, n) VALUES (?tag, ?id)"),
)

TEMP = "<kept|emptied|dropped>"
ON_COMMIT = {"kept": "PRESERVE ROWS", "emptied": "DELETE ROWS", "dropped": "DROP"}

FEATURES = {
    "errors": (
        Phrase("SELECT 1 / 0"),
        Phrase("INSERT INTO item (tag, n) VALUES (?tag, ?signed)", "write"),
        Phrase("INSERT INTO item (tag, n) VALUES (?tag, 1), (?tag, -1)", "write"),
        Phrase("INSERT INTO parent VALUES (?id)", "write waits"),
        Phrase("SELECT put_or_catch(?tag, ?signed)", "write"),
        Phrase("SELECT missing FROM item", "client"),
        Phrase("SELEC 1", "client alone"),
        Phrase("<COMMIT|ROLLBACK|SAVEPOINT outside>", "client alone"),
    ),
    "settings": (
        Phrase("SET <|SESSION >{name} <=|TO> {value}"),
        Phrase("SET LOCAL {name} = {value}"),
        Phrase("SELECT set_config('{name}', ?value, <true|false>)"),
        Phrase("SELECT set_config(?name, ?value, ?is_local)"),
        Phrase("<RESET {name}|SET {name} TO DEFAULT|SET LOCAL {name} TO DEFAULT>"),
        Phrase("SELECT nullif(current_setting('{name}', true), '')"),
        Phrase("RESET ALL"),
        Phrase("DISCARD ALL", "client alone"),
    ),
    "setting functions": (
        Phrase("SELECT <enter|enter|enter_nested>(?tenant)"),
        Phrase("SELECT <stay|stay_nested>(?tenant)", "stays"),
        Phrase("SELECT <enter_schema|stay_in_schema|enter_role>()", "stays"),
        Phrase("INSERT INTO entrance VALUES (?tenant)", "write"),
        Phrase("DO $$ BEGIN PERFORM set_config('{name}', ?value, <true|false>);END $$", "stays"),
        Phrase("DO $$ BEGIN SET <|LOCAL >{name} = {value};END $$", "stays"),
        Phrase("SELECT put_in_tokyo(?tag)", "write"),
    ),
    "computed settings": (
        Phrase("SELECT set_config('app.' || lower('TENANT'), ?tenant, ?is_local)", "computed"),
        Phrase("SELECT set_config('app.tenant', ?tenant, ?n::int = 1)", "computed"),
        Phrase("SELECT set_computed('app.tenant', ?tenant, ?is_local)", "computed"),
    ),
    "roles": (
        Phrase("SET <|LOCAL >ROLE <differential_ann|differential_bob>"),
        Phrase("<RESET ROLE|SET ROLE NONE>"),
        Phrase("SET <|LOCAL >app.tenant = ?tenant"),
        Phrase("INSERT INTO private (tag) VALUES (?tag)", "write"),
        Phrase("SELECT tag FROM private ORDER BY tag"),
        Phrase("INSERT INTO ledger VALUES (?tag)", "write"),
        Phrase("SELECT put_as_owner(?tag)", "write"),
    ),
    "temporary tables": (
        *(Phrase(f"CREATE TEMP TABLE <IF NOT EXISTS |IF NOT EXISTS |>{name} (tag text, n int) ON COMMIT {action}; "
                 f"INSERT INTO {name} VALUES (?tag, ?n); {use}", f"write {tags}")
          for name, action in ON_COMMIT.items()
          for use, tags in ((f"INSERT INTO item (tag, n) SELECT tag, n FROM {name}", ""),
                            (f"UPDATE stock SET units = units + (SELECT coalesce(sum(n), 0) FROM {name})", "waits"))),
        Phrase(f"INSERT INTO {TEMP} VALUES (?tag, ?n)", "write"),
        Phrase(f"SELECT count(*), sum(n) FROM {TEMP}"),
        Phrase(f"DROP TABLE IF EXISTS {TEMP}", "write"),
        Phrase("INSERT INTO item (tag, n) VALUES (?tag, <stage|scratch>(?n))", "write"),
        Phrase("DISCARD TEMP", "write"),
    ),
    "shadows": (
        Phrase("CREATE TEMP TABLE IF NOT EXISTS shelf (tag text, n int)<| ON COMMIT DELETE ROWS| ON COMMIT DROP>",
               "write"),
        Phrase("INSERT INTO shelf VALUES (?tag, ?n)", "write unnamed"),
        Phrase("SELECT count(*), sum(n) FROM shelf", "unnamed"),
        Phrase("DROP TABLE IF EXISTS pg_temp.shelf", "write"),
    ),
    "deferred": (
        Phrase("INSERT INTO child VALUES (?tag, ?id)", "write waits"),
        Phrase("INSERT INTO child VALUES (?tag, <2|3>); INSERT INTO parent VALUES (<2|3>) ON CONFLICT DO NOTHING",
               "write waits"),
        Phrase("UPDATE account SET balance = balance + ?amount WHERE id = <1|2>", "write waits"),
        Phrase("INSERT INTO <audited_late|audited_soon> VALUES (?tag)", "write"),
        Phrase("INSERT INTO audited_late VALUES (?tag); SET LOCAL app.tenant = ?tenant", "write"),
        Phrase("INSERT INTO place VALUES (?tag, ?id)", "write waits"),
        Phrase("DELETE FROM place WHERE n = ?id", "write waits"),
        Phrase("SET CONSTRAINTS <ALL|ALL|soon|late|one_place|covered> <DEFERRED|IMMEDIATE>"),
        Phrase("SELECT tag, items, tenant FROM audit ORDER BY 1, 2, 3"),
    ),
    "chained triggers": (
        Phrase("INSERT INTO orders VALUES (?tag, '<trigger|itself|early child|caught>')", "write waits chain"),
        Phrase("INSERT INTO orders VALUES (?tag, '<child|nothing>')", "write waits"),
        Phrase("INSERT INTO priced VALUES (?tag, <1|2>, <NULL|0>)", "write waits chain"),
        Phrase("INSERT INTO priced VALUES (?tag, 3); SET LOCAL app.tenant = ?tenant", "write waits chain"),
        Phrase("INSERT INTO line VALUES (?tag, ?n)", "write waits"),
        Phrase("SELECT tag, total FROM invoice ORDER BY tag"),
    ),
    "row locks": (
        Phrase("SELECT units FROM stock WHERE id = ?id FOR <UPDATE|SHARE>", "lock waits"),
        Phrase("SELECT units FROM stock WHERE id = <1|2> FOR UPDATE NOWAIT", "lock"),
        Phrase("SELECT id FROM stock ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED", "lock"),
        Phrase("UPDATE stock SET units = units + 1 WHERE id = "
               "(SELECT id FROM stock ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)", "write lock"),
        Phrase("LOCK TABLE stock IN SHARE ROW EXCLUSIVE MODE", "lock table_lock waits block"),
    ),
    "advisory locks": (
        Phrase("SELECT pg_advisory_xact_lock({key})", "lock advisory"),
        Phrase("SELECT pg_try_advisory_xact_lock<|_shared>(<1|2>)", "lock advisory"),
        Phrase("SELECT pg_advisory_lock({key})", "lock advisory session_lock"),
        Phrase("SELECT pg_try_advisory_lock(<1|2>)", "lock advisory session_lock"),
        Phrase("SELECT pg_advisory_unlock(<1|2|{key}>)", "lock advisory session_lock client"),
        Phrase("SELECT pg_advisory_unlock_all()", "lock advisory session_lock"),
    ),
    "sequences": (
        Phrase("INSERT INTO numbered (tag) VALUES (?tag)", "write"),
        Phrase("INSERT INTO numbered VALUES (nextval('<low|high>'), ?tag)", "write"),
        Phrase("SELECT nextval('<low|high>') IS NULL", "write"),
        Phrase("SELECT (SELECT tag FROM numbered WHERE id = v) FROM <lastval()|currval('low')|currval('high')> v",
               "lastval"),
        Phrase("INSERT INTO numbered (tag) VALUES (?tag); "
               "INSERT INTO item (tag) SELECT (SELECT tag FROM numbered WHERE id = v) FROM lastval() v",
               "write lastval"),
    ),
    "cursors": (
        Phrase("DECLARE c{own} CURSOR <|WITH HOLD >FOR SELECT id, units FROM public.stock ORDER BY id; FETCH c{own}",
               "cursor block"),
        Phrase("DECLARE c{own} CURSOR WITH HOLD FOR SELECT generate_series(?n::int, 9)", "cursor block"),
        Phrase("SELECT open_items('c{own}'); FETCH 2 FROM c{own}", "cursor"),
        Phrase("FETCH <1|2|ALL> FROM c{own}", "cursor"),
        Phrase("CLOSE c{own}", "cursor"),
        Phrase("CLOSE ALL", "client"),
    ),
    "prepare": (
        Phrase("PREPARE p{own} (int) AS INSERT INTO item (tag, n) VALUES (?tag, $1); EXECUTE p{own} (?n)",
               "prepare write"),
        Phrase("PREPARE p{own} (int) AS SELECT $1 + count(*) FROM item", "prepare"),
        Phrase("EXECUTE p{own} (?signed)", "prepare write"),
        Phrase("DEALLOCATE p{own}", "prepare client"),
        Phrase("DEALLOCATE ALL", "client"),
    ),
    "copy": (
        Phrase("COPY item (tag, n, day) FROM STDIN", "write client"),
        Phrase("COPY <audited_late|ledger> (tag) FROM STDIN", "write client"),
        Phrase("COPY (SELECT tag, day FROM item ORDER BY 1, 2) TO STDOUT", "client"),
    ),
    "hidden writes": (
        Phrase("WITH s AS (SELECT id, units, id + 1 AS next, id + 2 AS later FROM stock WHERE id = 1 AND units IS "
               "NOT NULL), i AS (INSERT INTO item (tag, n) SELECT ?tag, id FROM s RETURNING n) SELECT n FROM i",
               "write"),
        Phrase("WITH u AS (UPDATE stock SET units = units + 1 WHERE id = ?id RETURNING units) SELECT units FROM u",
               "write waits"),
        Phrase("SELECT put(?tag)", "write"),
        Phrase("SELECT count(*) FROM stock WHERE id = 1 AND put(?tag) IS NOT NULL", "write"),
        Phrase("DO $$ BEGIN PERFORM put(?tag);END $$", "write"),
    ),
}
