# SPDX-License-Identifier: MIT
"""Has a row for each public SQL function, command and page of the web UI, beside tables of the row's size.

The yardstick of a command or a page is psql, with the statement that a user would write for inboxd's tables.
"""
import functools
import itertools
import json
import urllib.request

from rows import row
from stage import BOOK, LASTING, Stage, in_ms

SIZE, TOKEN = 100_000, "a-token-for-the-benchmark"
FAILED = 100  # One of so many parked messages has failed, and the others are reminders.
OPTIONS = {"not_before": "json:/at", "outbox": True, "options": BOOK | {"statement": "SELECT book($1, 1 / $2)"},
           "history": {"keep": "1d", "search": {"order": "json:/order"}}}
serial = itertools.count(1)


def multiply(stage, table, where, count, **changes):
    """Adds copies of the one row that the daemon has written.  `changes` has expressions of the number i."""
    columns = [name for name, in stage.sql(
        "SELECT attname FROM pg_attribute WHERE attrelid = %s::regclass AND attnum > 0 AND NOT attisdropped AND "
        "attgenerated = '' AND attidentity = ''", f"messaging.{table}")]
    stage.sql(f"INSERT INTO messaging.{table} ({', '.join(columns)}) "
              f"SELECT {', '.join(changes.get(name, 't.' + name) for name in columns)} "
              f"FROM (SELECT * FROM messaging.{table} WHERE {where} LIMIT 1) t, generate_series(1, {count}) i")


@functools.cache
def filled(count):
    """Returns a stage with so many keys, records and parked messages.  Its consumer is paused."""
    stage = LASTING.enter_context(Stage())
    stage.port = stage.reserve_port()
    (stage.directory / "tokens").write_text(f"benchmark:{TOKEN}\n")
    (stage.directory / "tokens").chmod(0o600)
    stage.run({"web": {"listen": f"127.0.0.1:{stage.port}", "database": "default", "write": True,
                       "token_file": stage.directory / "tokens"}}, **OPTIONS)
    stage.send([{"n": 1, "order": 0}, {"n": 0, "order": 0}, {"n": 1, "order": 0, "at": in_ms(86400)}])
    stage.drain()
    stage.ctl("pause", "c")
    own = {"id": "nextval('messaging.history_id')", "uid": "t.uid / 2 + i", "at": "t.at - i * interval '1 ms'",
           "token": "nextval('messaging.parked_token')", "place": "nextval('messaging.parked_token')"}
    for table, where, share, name in (("inbox", "true", 1, "done"), ("history", "true", 1, "done"),
                                      ("parked", "state = 'failed'", FAILED, "failed"),
                                      ("parked", "state = 'waiting'", 1, "later")):
        multiply(stage, table, where, count // share, key=f"messaging.key_of('{name}' || i)",
                 terms=f"ARRAY[':key={name}' || i, 'order={name}' || i]", **own)
    stage.sql(f"""
        SELECT count(messaging.set_timeout('t' || i, '1 day', '', 'out', 'late'))
        FROM generate_series(1, {count // 10}) i;
        CREATE TABLE own (key text PRIMARY KEY, body text);
        INSERT INTO own SELECT i FROM generate_series(1, {count}) i""")
    stage.sql("VACUUM ANALYZE")
    return stage


def fresh(text):
    """Replaces {n} by a number that no other run has used."""
    return text.replace("{n}", str(next(serial)))


# ---- SQL functions

def function(call, by_hand):
    @row(call.partition("(")[0] + "()", "the same on a table of your own", "processor", SIZE)
    def measure(count):
        stage = filled(count)
        return tuple(stage.meter.cost_of(lambda text=text: stage.sql(
            f"DO $$ BEGIN FOR i IN 1 .. 2000 LOOP {text}; END LOOP; RAISE 'undo'; "
            "EXCEPTION WHEN raise_exception THEN END $$"), 3).each(2000)
            for text in (f"PERFORM messaging.{call}", by_hand))


INSERT, LOOK = "INSERT INTO own VALUES ('new' || i, 'a') ON CONFLICT DO NOTHING", "PERFORM FROM own WHERE key = i::text"
function("claim('job', 'new' || i)", INSERT)
function("set_result('job', 'new' || i, 'a') WHERE messaging.claim('job', 'new' || i)", INSERT + "; " + INSERT)
function("result('c', 'done' || i)", LOOK)
function("publish('', 'out', 'a')", INSERT)
function("set_timeout('new' || i, '1 day', '', 'out', 'a')", INSERT)
function("cancel_timeout('t' || i)", "DELETE FROM own WHERE key = i::text")
function("wake('order ' || i)", LOOK)


# ---- commands and pages

def beside_psql(name, work, by_hand, limit=10):
    @row(name, "psql", "processor", SIZE, limit)
    def measure(count):
        stage = filled(count)
        return (stage.meter.cost_of(lambda: work(stage), 3),
                stage.meter.cost_of(lambda: stage.psql("SET search_path = messaging;\n" + fresh(by_hand)), 3))


def command(line, by_hand):
    beside_psql("inboxctl " + line.replace("{n}", "N").removesuffix(" --yes"),
                lambda stage: succeed(stage.ctl(*fresh(line).split(), status=None)), by_hand)


def succeed(done):
    assert done.returncode in (0, 1), done.stderr


def page(call, by_hand, title="", **body):
    def ask(stage):
        request = urllib.request.Request(f"http://127.0.0.1:{stage.port}/api/{call}", json.dumps(body).encode(),
                                         {"Content-Type": "application/json", "Authorization": f"Bearer {TOKEN}"})
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).close()
    beside_psql(f"web UI: {call}{title}", ask, by_hand)


NOTHING = "SELECT"
FAILURES = "SELECT * FROM parked WHERE consumer = 1 AND state = 'failed' ORDER BY id LIMIT 100"
GROUPS = "SELECT reason, detail, count(*) FROM parked WHERE consumer = 1 AND state = 'failed' GROUP BY 1, 2"
BY_KEY = "SELECT * FROM parked WHERE consumer = 1 AND key = key_of('later{n}')"
RECORD = "SELECT * FROM history WHERE terms @> '{order=done{n}}'"
NEWEST = "SELECT * FROM history ORDER BY at DESC LIMIT 100"
for plain_line in "status", "metrics", "builds", "consumers", "database", "actions", "pause c", "publish out -m a":
    command(plain_line, NOTHING)
command("migrate", NOTHING)
command("doctor", "SELECT count(*) FROM parked; SELECT count(*) FROM inbox")
command("parked list", FAILURES)
command("parked list --group", GROUPS)
command("parked list --state delayed", "SELECT * FROM parked ORDER BY id LIMIT 100")
command("parked list --key later{n}", BY_KEY)
command("parked show 1", BY_KEY)
command("parked discard --key later{n} --yes", BY_KEY + " FOR UPDATE")
command("message show c done{n}", "SELECT * FROM inbox WHERE consumer = 1 AND key = key_of('done{n}')")
command("message forget c done{n} --yes", "DELETE FROM inbox WHERE consumer = 1 AND key = key_of('done{n}')")
command("message mark c new{n} --yes", "INSERT INTO inbox VALUES (now(), 1, key_of('new{n}'), '')")
command("once --consumer job --key job{n} -- true", "INSERT INTO inbox VALUES (now(), 1, key_of('new{n}'), '')")
command("find order=done{n}", RECORD)
command("find --since 1h", NEWEST)
command("find --text nowhere --since 1h", "SELECT FROM history WHERE position('nowhere' IN body) > 0; "
                                          "SELECT FROM parked WHERE position('nowhere' IN body) > 0")
command("history 1", RECORD)
command("erase order=done{n} --yes", "UPDATE history SET body = '' WHERE terms @> '{order=done{n}}'")
command("replay order=done{n} --dry-run", RECORD)
command("try c --parked 2", BY_KEY)
for plain_call in "status", "running", "consumers", "searchable", "replays", "actions":
    page(plain_call, NOTHING)
page("groups", GROUPS)
page("groups", BY_KEY, ", by key", key="later7")
page("group", FAILURES)
page("message", BY_KEY, id=1)
page("handled", RECORD, id=1)
page("chain", RECORD, id=1, kind="history")
page("search", RECORD, selection={"values": {"order": "done77777"}}, most=50)
page("charts", NEWEST, range_s=3600)


def change_all(verb, assignments):
    @row(f"inboxctl parked {verb}, of all failed", "an UPDATE", "processor", SIZE, 5)
    def measure(count):
        stage = filled(count)
        failed = "WHERE key BETWEEN messaging.key_of('failed') AND messaging.key_of('failee') AND consumer = 1"

        def once(work):
            cost = stage.meter.cost_of(work)
            stage.sql(f"UPDATE messaging.parked SET state = 'failed', next_at = NULL, lane = 'retry' {failed}")
            return cost
        return (once(lambda: stage.ctl("parked", verb, "--state", "failed", "--until", "0s", "--yes")),
                once(lambda: stage.psql(f"UPDATE messaging.parked SET {assignments} {failed}")))


change_all("retry", "state = 'waiting', next_at = now(), attempts = 0")
change_all("discard", "state = 'discarded'")


# ---- commands whose job is not in the tables

@row("inboxctl rehearse, for each message", "inboxctl try", "processor", 10, 80)
def rehearse(count):
    with Stage() as stage:
        stage.run(history={"keep": "1d"})
        stage.send({"n": n} for n in range(count))
        stage.drain()
        tests = stage.directory / "tests.json"
        tests.write_text(json.dumps([{"properties": {"message_id": f"t{n}"}, "body": {"n": n}} for n in range(count)]))
        return (stage.meter.cost_of(lambda: stage.ctl("rehearse", "--consumer", "c", "--new-config", stage.config,
                                                      status=None, timeout=600)).each(count),
                stage.meter.cost_of(lambda: stage.ctl("try", "c", tests)).each(count))


@row("inboxctl reload of one consumer among many", "among three", "logins", 6, 2)
def reload(count):
    def among(number):
        with Stage() as stage:
            def consumers(delay):
                return {"consumers": {f"c{n}": {"queue": f"q{n}", "topology": {}, "handler": "sql", "options": BOOK,
                                                "retry": {"delays": [delay if n == 0 else "1s"]}}
                                      for n in range(number)}}
            stage.run(consumers("1s"))
            stage.consume(consumers("2s"))
            return stage.meter.cost_of(lambda: stage.ctl("reload", timeout=600))
    return among(count), among(3)
