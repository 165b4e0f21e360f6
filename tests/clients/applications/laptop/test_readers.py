# SPDX-License-Identifier: MIT
"""Plants a marker in each kind of failure, and searches all that a role with --grant-read can see."""
import contextlib
import http.client
import json
import unittest

from harness import HttpServer, Site, query

MARKER = "s3cret"
TOKEN = "a-token-of-the-web-ui"
PROGRAM = """
import json, os, sys, time, psycopg2
print('{"inboxd": "hello", "protocol": 2}', '{"inboxd": "ready"}', sep="\\n", flush=True)
for line in sys.stdin:
    way = json.loads(line)["key"]
    text = line[line.index("s3" "cret"):][:6]
    print(text, file=sys.stderr, flush=True)
    if way in ("query", "commit"):
        db = psycopg2.connect("")
        db.cursor().execute("SELECT %s::integer" if way == "query" else "INSERT INTO effects VALUES (%s)", [text])
        db.commit()
    if way in ("raise", "commit"):
        raise ValueError(text)
    if way == "hang":
        time.sleep(600)
    print(json.dumps({"outcome": way, "reason": text, "delay_ms": 3600000}), flush=True)
"""
# This query also finds a grant of single columns.
READABLE = """
SELECT format('SELECT %%I::text FROM %%s', attname, attrelid::regclass)
FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
WHERE relnamespace = 'messaging'::regnamespace AND relkind IN ('r', 'v', 'm', 'p') AND attnum > 0 AND
  has_column_privilege(%s, attrelid, attnum, 'SELECT')
"""


def refuse_by_quoting(request):
    if request.path == "/v1/traces":
        return b"HTTP/1.0 200 OK\r\n\r\n"
    return b"HTTP/1.0 422 " + request.body + b"\r\n\r\n" + request.body


class Readers(unittest.TestCase):
    def setUp(self):
        site = self.site = self.enterContext(Site("readers"))
        self.reader, self.operator = site.role("_reader"), site.role("_operator")
        self.port = site.reserve_port()
        self.server = self.enterContext(HttpServer(refuse_by_quoting, keeps_requests=True))
        site.sql("CREATE TABLE effects (t text)")
        (site.directory / "tokens").touch(0o600)
        (site.directory / "tokens").write_text(f"ann:{TOKEN}\n")

    def start(self, **consumers):
        site = self.site
        site.declare(*consumers)
        site.configure({
            "database": None,
            "databases": {"default": {"conninfo": site.conninfo()}, "page": {"conninfo": site.conninfo(self.reader)}},
            "web": {"listen": self.port, "database": "page", "token_file": "tokens"},
            "traces": {"endpoint": self.server.url},
            "defaults": {"workers": 1, "retry": {"immediate": 0, "delays": ["1h"]}},
            "consumers": {name: {"queue": name, **options} for name, options in consumers.items()}})
        site.ctl("migrate", "--grant-read", self.reader, "--grant-operator", self.operator)
        self.daemon = site.start().wait_until_ready()
        self.daemon.wait_for(lambda: "web_listening" in self.daemon.log())

    def web(self, path, body=None):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.request("GET" if body is None else "POST", path, body,
                               {"Content-Type": "application/json", "Authorization": f"Bearer {TOKEN}"})
            return connection.getresponse().read().decode()

    def traces(self):
        return "".join(request.body.decode() for request in self.server.requests if request.path == "/v1/traces")

    def assert_hidden(self):
        site, session = self.site, self.site.connect(self.reader)
        seen = {statement: str(query(session, statement)) for statement, in site.sql(READABLE, self.reader)}
        session.close()
        self.assertIn("SELECT detail::text FROM messaging.parked_view", seen)
        seen |= {path: self.web(path) for path in ("/metrics", "/readyz", "/livez")}
        newest = json.dumps({"id": site.value("SELECT max(id) FROM messaging.parked")})
        seen |= {call: self.web(f"/api/{call}", newest) for call in ("status", "groups", "message", "actions")}
        self.assertIn("its role is no operator", seen["groups"])
        seen["inboxctl status"] = site.ctl("status", "--json", status=None).stdout
        seen["traces"] = self.traces()
        self.assertEqual({where: text for where, text in seen.items()
                          if MARKER in text or MARKER.encode().hex() in text}, {})

    def park(self, queue, key, is_quoted=True):
        """Lets a message fail.  The status has only the last error, so each message has a search of its own."""
        self.site.publish(queue, {"text": MARKER}, message_id=key, headers={"note": MARKER})
        operator = self.site.connect(self.operator)
        rows = self.daemon.wait_for(lambda: query(
            operator,
            "SELECT v::text FROM messaging.parked_view v WHERE consumer = %s AND (key LIKE %s OR key IS NULL)",
            queue, f"%{key}%"), f"the parked message {key}")
        operator.close()
        self.daemon.wait_for(lambda: f'"{key}"' in self.traces(), "its span")
        with self.subTest(queue=queue, key=key):
            self.assertTrue(MARKER in str(rows) or not is_quoted, rows)
            self.assert_hidden()

    def fail_in_a_program(self, commit):
        self.start(program={"handler": "exec", "commit": commit, "handler_timeout": "5s",
                            "options": {"command": ["/usr/bin/python3", "-c", PROGRAM], "long_running": True}})
        for way in ("reject", "retry", "raise", "query", "commit", "hang"):
            self.park("program", way)
        self.park("program", "busy", is_quoted=False)

    def test_a_program_that_commits_at_the_end(self):
        self.fail_in_a_program("at_end")

    def test_a_program_with_real_commits(self):
        self.fail_in_a_program("real")

    def test_statements_scripts_endpoints_and_sources(self):
        cast = {"handler": "sql", "options": {"statement": "SELECT $1::text::integer", "parameters": ["json:/text"]}}
        self.start(statement=cast, time=cast | {"not_before": "json:/text"},
                   script={"handler": "exec", "options": {"command": ["sh", "-c", "cat >&2; exit 65"]}},
                   endpoint={"handler": "http", "options": {"url": self.server.url + "/{json:/text}"}},
                   route={"route": "json:/text", "routes": {"known": cast}})
        for queue in ("statement", "script", "route"):
            self.park(queue, f"{queue}1")
        for queue in ("endpoint", "time"):
            self.park(queue, f"{queue}1", is_quoted=False)
        self.site.publish("route", {"text": "known"}, message_id="routed")
        self.site.settle(self.daemon, "route")
        self.assertLessEqual(
            {("SQLSTATE 22P02", "known"), ("the program exited with code 65", None),
             ("the endpoint answered with status 422", None)},
            set(query(self.site.connect(self.reader), "SELECT detail, route FROM messaging.parked_view")))

    def test_stored_rows_are_hidden_whatever_their_reason(self):
        site = self.site
        self.start(route={"route": "json:/text",
                          "routes": {"known": {"handler": "sql", "options": {"statement": "SELECT"}}}})
        self.park("route", "stored")
        for error in ("406 PRECONDITION_FAILED - ", "541 INTERNAL_ERROR - ", "properties: ", ""):
            site.sql("INSERT INTO messaging.outbox (broker, exchange, routing_key, properties, body, error) "
                     "VALUES ('other', '', 'mail', '{}', %s, %s)", MARKER.encode(), error + MARKER)
        for reason in ("crashed", "too_large", "behind", "not_before", "mismatch", "of_another_release"):
            site.sql("UPDATE messaging.parked SET reason = %s, detail = %s", reason, MARKER)
            self.assert_hidden()
        self.assertEqual(site.sql("SELECT proname FROM pg_proc WHERE pronamespace = 'messaging'::regnamespace AND "
                                  "prosecdef AND has_function_privilege(%s, oid, 'EXECUTE')", self.reader), [])
