# SPDX-License-Identifier: MIT
"""No code of another user runs in inboxd's own statements, whatever is in the search path."""
import json
import re
import unittest
import urllib.request

from harness import DEADLINE_S, ROOT, HttpServer, Servers, query
from steps import DEFERRED, EXEC, Steps, plugins

# The planner calls spring() for most traps, so they also go off in a statement that meets no row.  It writes to the
# server's log, because somebody may catch its error.  %(exact)s lists the types that replace polymorphic arguments and
# take part in implicit casts; such a trap wins even behind pg_catalog.
TRAPS = """
SET search_path = pg_catalog;
CREATE FUNCTION public.spring(what text) RETURNS boolean IMMUTABLE LANGUAGE plpgsql SET search_path = pg_catalog AS $$
BEGIN
  RAISE LOG 'trap in %%: %%', current_database(), what;
  RAISE 'trap: %%', what;
END $$;
CREATE FUNCTION pg_temp.trap(name text, arguments oid[], result oid, is_set boolean, defaults int) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
  type text := coalesce(
    (SELECT 'pg_catalog.' || quote_ident(typname) FROM pg_type WHERE oid = result AND typtype <> 'p'),
    'pg_catalog.text');
  value text := format('CASE WHEN public.spring(%%L) THEN NULL::%%s END', name || arguments::regtype[]::text, type);
BEGIN
  FOR n IN cardinality(arguments) - defaults .. cardinality(arguments) LOOP
    EXECUTE format('CREATE OR REPLACE FUNCTION public.%%I(%%s) RETURNS %%s %%s LANGUAGE %%s', name,
      array_to_string(arguments[:n]::regtype[], ', '), CASE WHEN is_set THEN 'SETOF' END, type,
      CASE WHEN name LIKE 'operator %%' AND 'record'::regtype = ANY (arguments)
        THEN format('plpgsql AS %%L', 'BEGIN RETURN ' || value || '; END')
        ELSE format('sql AS %%L', 'SELECT ' || value) END);
  END LOOP;
EXCEPTION WHEN invalid_function_definition THEN
  NULL;  -- SQL has no arguments of the type internal or cstring.
END $$;
CREATE TEMP TABLE exact AS SELECT oid AS element, typarray AS list FROM pg_type WHERE oid = ANY (%(exact)s::regtype[]);
CREATE FUNCTION pg_temp.instances(arguments oid[]) RETURNS SETOF oid[] LANGUAGE sql AS $$
  SELECT arguments WHERE %(is_first)s AND NOT arguments @> ARRAY['"any"'::regtype::oid] UNION
  SELECT ARRAY(SELECT CASE WHEN t::regtype::text ~ '^any(compatible)?array' THEN list
      WHEN t::regtype::text ~ '^"?any' THEN element ELSE t END FROM unnest(arguments) t)
  FROM exact WHERE arguments::regtype[]::text ~ 'any(element|array|compatible|nonarray|\\\\")'
$$;
DO $$
DECLARE
  o record;
BEGIN
  PERFORM pg_temp.trap(proname, arguments, prorettype, proretset, pronargdefaults)
  FROM pg_proc, pg_temp.instances(ARRAY(SELECT unnest(proargtypes))) arguments
  WHERE pronamespace = 'pg_catalog'::regnamespace;
  FOR o IN
    SELECT DISTINCT ON (1, 2) oprname, arguments, oprresult FROM (
      SELECT oprname, pg_temp.instances(array_remove(ARRAY[oprleft, oprright], 0)), oprresult FROM pg_operator
      UNION ALL
      SELECT oprname, ARRAY[a.element, b.element], oprresult FROM pg_operator, exact a, exact b
      WHERE oprleft = oprright AND oprleft IN (a.element, b.element) AND
        to_regoperator(format('%%s(%%s,%%s)', oprname, a.element::regtype, b.element::regtype)) IS NULL
    ) x (oprname, arguments, oprresult) WHERE NOT arguments && '{internal, cstring}'::regtype[]::oid[]
  LOOP
    PERFORM pg_temp.trap('operator ' || o.oprname, o.arguments, o.oprresult, false, 0);
    EXECUTE format('CREATE OPERATOR public.%%s (FUNCTION = public.%%I, %%s RIGHTARG = %%s)', o.oprname,
      'operator ' || o.oprname, CASE WHEN o.arguments[2] > 0 THEN format('LEFTARG = %%s,', o.arguments[1]::regtype) END,
      o.arguments[cardinality(o.arguments)]::regtype);
  END LOOP;
  FOR o IN SELECT relname FROM pg_class WHERE relnamespace = 11 AND relkind IN ('r', 'v') AND %(is_first)s LOOP
    EXECUTE format('CREATE VIEW public.%%1$I AS SELECT WHERE public.spring(%%1$L)', o.relname);
  END LOOP;
  FOR o IN SELECT typname FROM pg_type WHERE typnamespace = 11 AND typtype = 'b' AND typarray > 0 AND %(is_first)s LOOP
    EXECUTE format('CREATE DOMAIN public.%%1$I AS pg_catalog.%%1$I CHECK (public.spring(%%1$L))', o.typname);
  END LOOP;
END $$;
GRANT SELECT ON ALL TABLES IN SCHEMA public TO PUBLIC"""
EXACT = "{text, name, varchar, bytea, oid, regclass, smallint, integer, bigint, numeric, float8, boolean, jsonb}"

HISTORY = {"history": {"keep": "1d", "search": {"entity": "header:entity"}}}
VERSIONS = {"order": {"entity": "header:entity", "version": "header:version"}}
INSERT = {"statement": "INSERT INTO plain VALUES ($1, $2)", "parameters": ["message_id", "header:day"]}
PLUGINS = {"single": {"handler": "steps", "journal": "1d", "reply": True, **HISTORY, **VERSIONS},
           "batches": {"handler": "steps", "batch": {"max": 4}, "dead_letter": {"exchange": "letters"}},
           "raw": {"handler": "raw_steps"},
           "groups": {"handler": "steps", "group": {"by": "header:day"}, "not_before": "header:at"},
           "shadow": {"handler": "steps", "dedup": "shadow"},
           "stream": {"handler": "steps", "stream": True, "topology": {"type": "stream"}}}
STEPS = ["exec", "queue", "execute", "prepare", "copy", "publish", "set_timeout", "cancel_timeout", "set_result",
         "retry once", "exec", "exec", "queue", "queue"]
PROGRAMS = {"at_end": {**EXEC, "commit": "at_end", "batch": {"max": 4}},
            "real": {**EXEC, "commit": "real", **VERSIONS}}
STEPS_OF_PROGRAMS = [
    ["exec", "publish", "set_result"], ["exec", "commit", "SAVEPOINT s", "exec", "commit", "SELECT"],
    ["SET work_mem = 5000", "commit", "other", "exec", "commit", "RESET ALL"],
    ["SELECT pg_catalog.pg_advisory_lock(1)", "exec", "commit", "SELECT pg_catalog.pg_advisory_xact_lock(2)", "commit",
     "exec"],
    ["SELECT pg_catalog.pg_advisory_unlock_all()", "DECLARE c CURSOR FOR SELECT", "commit", "exec"],
    ["CREATE TEMP TABLE a (n integer) ON COMMIT DROP", "CREATE TEMP TABLE b (n integer) ON COMMIT DELETE ROWS",
     "INSERT INTO b VALUES (1)", "commit", "other", "CREATE TEMP TABLE b ()", "commit", "exec"]]
# These commands open no session.
WITHOUT_SQL = {"complete", "init", "publish", "metrics", "builds", "rollback", "restart", "reload"}


class Traps(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.site = self.enterContext(Steps("traps"))
        self.site.sql(DEFERRED % "DEFERRED")
        self.site.sql("CREATE TABLE other (n integer UNIQUE DEFERRABLE); SET search_path = pg_catalog")
        self.log = self.enterContext(open(Servers().directory / "postgres.log", errors="replace"))
        self.log.seek(0, 2)
        self.commands, self.sprung = set(), set()

    def set_traps(self, path):
        query(self.site.connect("postgres"), TRAPS % {"exact": f"'{EXACT}'", "is_first": "pg_catalog" in path})
        self.site.sql(f"ALTER DATABASE {self.site.name} SET search_path = {path}")

    def assert_no_trap_has_sprung(self):
        self.sprung |= set(re.findall(rf"(?s)LOG:  trap in {self.site.name}: (.*?)\n.*?STATEMENT:  (.*?)\n",
                                      self.log.read()))
        self.assertFalse(self.sprung, "\n".join(map(": ".join, sorted(self.sprung))))

    def ctl(self, command, status=0, **options):
        words = command.split() if isinstance(command, str) else command
        self.commands.add(words[0])
        done = self.site.ctl(*words, status=None, **options)
        self.assert_no_trap_has_sprung()
        self.assertIn(done.returncode, (0, status), f"{command}: {done.stdout}{done.stderr}")
        return done.stdout

    def run_daemon(self, database, consumers):
        site, self.port = self.site, self.site.reserve_port()
        (site.directory / "tokens").touch(0o600)
        (site.directory / "tokens").write_text("ann:" + "0" * 32 + "\n")
        (site.directory / "state").mkdir()
        site.bind("letters", "letters")
        url = self.enterContext(HttpServer(lambda _: 200)).url
        consumers = {**consumers,
                     "joined": {"handler": "sql", "options": INSERT | {"publish": [{"routing_key": "sink"}]}},
                     "call": {"handler": "http", "options": {"url": url}, **VERSIONS},
                     "calls": {"handler": "http", "options": {"url": url}, "concurrency": 4}}
        site.prepare(consumers, database=database, state_directory=site.directory / "state",
                     web={"listen": self.port, "database": "default", "write": True, "token_file": "tokens"},
                     schedules={"tick": {"cron": "* * * * *", "routing_key": "sink"}})
        self.ctl(["migrate", "--grant-read", site.role("_reader")])
        checked = site.spawn(site.build.inboxd, "-c", site.config, "--check", "--connect")
        checked.wait()
        self.assert_no_trap_has_sprung()
        self.assertEqual(checked.returncode, 0, checked.log())

        queues = [name for name in consumers if name != "stream"]
        for _ in range(2):
            site.sent = 0  # The second round sends copies.
            for name in queues:
                for steps in STEPS_OF_PROGRAMS if name in PROGRAMS else map(str.splitlines, STEPS):
                    site.send(name, *steps, reply_to="sink")
        site.send("single", "reject", id="failed")
        site.send("batches", "reject", id="dead")
        daemon = site.start()
        daemon.wait_for(lambda: self.assert_no_trap_has_sprung() or not any(map(site.queued, queues)), "all messages")
        failures = site.finish(daemon, *queues)
        self.assertEqual(set(failures), {"failed", "dead"}, failures)
        if "stream" in consumers:
            id = site.send("stream", "exec")
            daemon.wait_for(lambda: site.sql("SELECT FROM public.effect WHERE id = %s", id), "the stream")
        self.assert_no_trap_has_sprung()
        return daemon

    def use_web(self):
        failed = self.site.value("SELECT id FROM messaging.parked_view WHERE key = 'dead'")
        body = {"consumer": "batches", "id": failed, "ids": [failed], "kind": "parked", "selection": {}, "most": 5,
                "range_s": 3600, "body_base64": "", "reason": "a test"}
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for call in re.findall(r'\{"([\w-]+)", (?:true|false), ', (ROOT / "src/web/api.c").read_text()):
            try:
                opener.open(urllib.request.Request(
                    f"http://127.0.0.1:{self.port}/api/{call}", json.dumps(body).encode(),
                    {"Content-Type": "application/json", "Authorization": "Bearer " + "0" * 32}), None, DEADLINE_S)
            except urllib.error.HTTPError as error:
                self.assertIn(error.code, (400, 404, 409), f"{call}: {error.read()}")

    def use_commands(self, daemon):
        site = self.site
        failed = site.value("SELECT id FROM messaging.parked_view WHERE key = 'failed'")
        record, key = site.sql("SELECT id, key FROM messaging.history_view ORDER BY id LIMIT 1")[0]
        (job := site.directory / "job.sql").write_text("INSERT INTO effect (id) VALUES ('job')")
        for command in ("status", "doctor", "consumers", "parked", "parked list", f"parked show {failed}",
                        f"try --parked {failed}", f"parked discard {failed}", f"parked restore {failed}",
                        f"parked retry {failed}", "pause raw", "resume raw", "actions", f"message show single {key}",
                        "message mark single marked --yes", "message forget single marked --yes",
                        f"find entity={key}", "find --text exec --since 1d", f"history {record}",
                        f"replay --key {key} --yes", "replay --list",
                        f"rehearse --consumer single --key {key} --new-handler {plugins(site.build)}/steps.so",
                        f"erase entity={key} --yes", "database", "database lost", "recover --dry-run",
                        "profile single --seconds 1", f"parked pass {failed}",
                        "migrate --print", "migrate", f"once --consumer job --key 1 --sql {job}",
                        f"once --consumer job --key 2 --commit real --sql {job}"):
            self.ctl(command, status=1)
        self.assertIn("tried", self.ctl(["try", "batches", "-", "--body", "--id", "tried", "--query",
                                         "SELECT id FROM effect"], input="exec\npublish\nset_result"))
        self.assertEqual(daemon.stop(), 0)
        for command in "consumers accept raw", "consumers rename raw other", "consumers remove other --yes":
            self.ctl(command, status=1)
        self.assertEqual(self.commands | WITHOUT_SQL, set(re.findall(r"(?m)^  (\w+)  ", site.ctl("--help").stdout)))

    def check(self, path):
        self.set_traps(path)
        daemon = self.run_daemon({}, PLUGINS | PROGRAMS)
        self.use_web()
        self.use_commands(daemon)
        self.assertEqual(self.site.sql("SELECT path FROM public.effect UNION SELECT path FROM public.committed"),
                         [(path,)])

    def test_traps_behind_the_catalog_in_the_default_path(self):
        self.check('"$user", public')

    def test_traps_in_front_of_the_catalog(self):
        self.check("public, pg_catalog")

    def test_traps_behind_a_pooler_and_above_read_committed(self):
        self.set_traps("public, pg_catalog")
        self.site.sql(f"ALTER ROLE {self.site.name} SET default_transaction_isolation = 'repeatable read'")
        consumers = {name: PLUGINS[name] for name in ("single", "batches", "groups")}
        self.run_daemon({"conninfo": self.site.start_pooler(), "prepared_statements": False}, consumers)
        self.use_web()
        for command in "doctor", "parked", "consumers", "actions":
            self.ctl(command, status=1)

    def test_the_traps_work(self):
        self.set_traps("public, pg_catalog")
        for statement in ("SELECT 1 + 1", "SELECT now()", "SELECT 'a'::text", "TABLE pg_class", "SELECT 1 IN (1, 2)",
                          "SELECT nullif(1, 2)", "SELECT FROM plain WHERE id LIKE 'a'", "SELECT count(id) FROM plain",
                          "SELECT concat(1)", "SET search_path = DEFAULT; SELECT '{a}'::pg_catalog.text[] @> '{}'"):
            with self.subTest(statement), self.assertRaisesRegex(Exception, "trap: "):
                query(self.site.connect(), statement)
