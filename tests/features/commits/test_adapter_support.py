# SPDX-License-Identifier: MIT
"""Tests what the daemon does for the adapters of frameworks, with both kinds of commit."""
import json
import sys

import test_programs
from harness import query

# The handler sends its message again twice, with all properties and headers, and with a copy for the queue `out`.
RESEND = """commit(line['idempotency_key'])
m = line['message']
same = {'body': m['body'], 'properties': {**m['properties'], 'headers': m.get('headers', {})}}
if len(sql('SELECT 1 FROM t WHERE key = %s', key)) < 3:
    answer['publish'] = [{'routing_key': queue, **same} for queue in ('q', 'q', 'out')]
db.commit()"""
WITH_FULL_LOG = """import fcntl, os, sys
reader, writer = os.pipe2(0)
os.write(writer, bytes(fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ)))
os.dup2(writer, 2)
os.execv(sys.argv[1], sys.argv[1:])"""
UUID = "01234567-89ab-cdef-0123-456789abcdef"


class Real(test_programs.Case):
    commit = "real"

    def configure(self, **consumer):
        super().configure(**{"commit": self.commit, "outbox": True, "unprotected": "allow", **consumer})

    def keys(self, consumer):
        rows = self.site.sql("SELECT key FROM messaging.inbox_view WHERE consumer = %s", consumer)
        return sorted(key for key, in rows)

    def test_a_resend_runs_once_whatever_the_key_is_made_of(self):
        rules = {"id": "message_id", "list": ["header:a", "message_id"], "body": "body", "header": "header:a"}
        self.start(workers=2, route="property:type", order={"entity": "header:a", "version": "header:v"},
                   routes={"#": {"commit": self.commit}, **{name: {"key": rule} for name, rule in rules.items()}})
        ids = ["17", UUID, "a,b", "x" * 240, "x" * 255]
        cases = [(kind, each) for kind in ["other", *rules] for each in ids]
        for n, (kind, each) in enumerate(cases):
            self.site.publish("q", f"{RESEND} # {n}", message_id=each, type=kind, headers={"a": f"{n}{each}", "v": 1})
        self.daemon.wait_for(lambda: self.site.count("t") >= 3 * len(cases) and not self.site.count("messaging.outbox"))
        for _, properties, body in self.site.take("out"):
            self.site.channel.basic_publish("", "q", body, properties)
        self.settle()
        self.assertEqual(self.site.sql("SELECT count(*), count(DISTINCT value) FROM t GROUP BY key"),
                         [(3, 3)] * len(cases))
        self.assertEqual(self.site.count("messaging.parked"), 0)
        for key in "17, resend 1", f"{UUID}, resend 2", "id, 17, resend 2":
            self.site.ctl("message", "show", "c", key)

    def test_a_resend_keeps_its_key_for_another_consumer(self):
        self.start()
        other = self.site.configure({"consumers": {"other": {
            "queue": "out", "handler": "sql", "options": {"statement": "SELECT 1"}}}}, name="other")
        self.handle(a=RESEND)
        self.daemon.wait_for(lambda: self.site.queued("out") == 2 and len(self.keys("c")) == 3)
        self.site.settle(self.site.start(config=other), "out")
        self.assertEqual((self.keys("c"), self.keys("other")), (["a", "a, resend 1", "a, resend 2"], ["a"]))

    def test_own_failures_leave_the_breaker_closed(self):
        self.start(breaker={"failures": 2, "pause": "1h"}, not_before="header:at")
        fails = "answer.update(outcome='reject', breaker=False)"
        self.handle(**{f"a{n}": "commit();" * (n > 2) + fails for n in range(6)})
        soon = self.site.value("SELECT to_json(now() + '0.5 s')")
        for n in range(3):
            self.site.publish("q", fails, message_id=f"late{n}", headers={"at": soon})
        self.settle()
        self.assertNotIn("breaker_open", self.daemon.log())
        self.handle(b1="end('reject')", b2="end('reject')")
        self.daemon.wait_for(lambda: "breaker_open" in self.daemon.log())

    def test_busy_holds_the_consumer_back_and_is_no_attempt(self):
        self.start(retry={"immediate": 0, "delays": []})
        self.site.sql("CREATE SEQUENCE s")
        busy = "answer.update(outcome='busy', delay_ms=10, reason='limit')"
        self.handle(a=f"if state.setdefault('first', line) is line: {busy}\nelse: commit()")
        self.handle(b=f"if sql('SELECT nextval(%s)', 's') == [(1,)]: {busy}\ncommit()")
        self.assertEqual([self.fate("a"), self.fate("b")],
                         [("done", ["1"]), ("done", ["1"] * (1 + (self.commit == "real")))])
        self.assertIn("event=held_back", self.daemon.log())

    def test_the_program_knows_its_worker_its_time_and_its_last_attempt(self):
        self.site.environment["AT_START"] = "print('I am', json.loads(os.environ['INBOXD_CONSUMER'])['worker'])"
        self.start(workers=2, handler_timeout="100s")
        self.handle(a="if not line.get('last_attempt'): end('retry')\n"
                      "commit(json.dumps([line, json.loads(os.environ['INBOXD_CONSUMER'])]))")
        line, consumer = json.loads(*self.values("a"))
        self.assertEqual((line["attempt"], consumer["workers"], consumer["timeout_ms"]), (3, 2, 100000))
        self.assertTrue(50000 < line["timeout_ms"] <= 100000, line)
        self.daemon.wait_for(lambda: "I am 0" in self.daemon.log() and "I am 1" in self.daemon.log())

    def test_warnings_of_the_start_and_many_lines_are_logged(self):
        self.site.environment.update(WARNING="not tested", AT_START="try: sql('INSERT INTO t DEFAULT VALUES')\n"
                                                                    "except psycopg2.Error: pass\ndb.commit()")
        self.start()
        self.daemon.wait_for(lambda: "not tested" in self.daemon.log())
        self.handle(a="print('chatter\\n' * 3000)")
        self.assertRegex(self.daemon.log(), "level=warning.*not tested")
        self.assertEqual((self.site.count("t"), "write of the program was refused" in self.daemon.log()),
                         (1, False) if self.commit == "real" else (0, True))
        self.assertEqual(self.daemon.log().count("chatter"), 3000)

    def test_a_late_handshake_does_not_hide_the_kind_of_commit(self):
        self.site.environment["BEFORE_HELLO"] = "import select; select.select([0], [], [])"
        self.start()
        self.handle(a="commit(line.get('commit', 'at_end'))")
        self.assertEqual(self.values("a"), [self.commit])

    def test_doctor_says_when_commits_are_not_recorded(self):
        self.configure(dedup="none")
        self.assertEqual("not recorded" in self.site.ctl("doctor", status=None).stdout, self.commit == "real")


class AtEnd(Real):
    commit = "at_end"


class Unrecorded(test_programs.Case):
    """Covers real commits that leave no mark: those of a message without a key, and those without the inbox."""
    WAYS = [{"on_missing_key": "process"}, {"on_missing_key": "process", "order": {"entity": "routing_key"}},
            {"dedup": "none"}, {"dedup": "shadow"}, {"dedup": "own_key"}]

    def run_each_way(self, bodies, expected):
        for way, options in enumerate(self.WAYS):
            self.site.sql("TRUNCATE t")
            for n, body in enumerate(bodies):
                self.site.publish("q", body, message_id=f"{way}-{n}" if "dedup" in options else None)
            self.start(**options)
            self.settle()
            self.assertEqual(sorted(int(value) for value, in self.site.sql("SELECT value FROM t")), expected, options)
            self.daemon.kill()

    def test_a_retry_runs(self):
        self.run_each_way(["commit()\nif attempt < 3: end('retry')"], [1, 2, 3])

    def test_a_crash_repeats_only_the_running_message(self):
        crashes = "\nif len(sql('SELECT 1 FROM t WHERE value = %s', '90')) == 1: end('worker_killed')"
        self.run_each_way([f"commit({n})" + crashes * (n == 90) for n in range(100)], sorted([*range(100), 90]))


class LeftOpen(test_programs.Case):
    def test_the_messages_of_an_answer_or_with_alone_join_no_transaction(self):
        self.start(outbox=True)
        self.handle(a="write(); answer['publish'] = [{'routing_key': 'out'}]",
                    b="write(); say(inboxd='publish', publish=[{'routing_key': 'out'}], alone=True); db.rollback()")
        self.daemon.wait_for(lambda: not self.site.count("messaging.outbox"))
        self.assertEqual((self.values("a"), self.site.queued("out")), ([], 2))


class Repetition(test_programs.Case):
    def test_a_higher_isolation_level_costs_no_attempt_while_inboxd_switches_connections(self):
        query(self.site.connect("postgres"), """CREATE FUNCTION slow() RETURNS event_trigger LANGUAGE plpgsql
            AS 'BEGIN PERFORM pg_sleep(0.5); END';
            CREATE EVENT TRIGGER slow ON ddl_command_end WHEN TAG IN ('ALTER TABLE') EXECUTE FUNCTION slow()""")
        # The Parse of the extended protocol makes inboxd rename the other connection's table.
        script = """import ctypes, psycopg2
a, b = psycopg2.connect(''), psycopg2.connect('')
a.autocommit = b.autocommit = True
b.cursor().execute('CREATE TEMP TABLE x ()')
a.cursor().execute('BEGIN ISOLATION LEVEL SERIALIZABLE')
ctypes.CDLL('libpq.so.5').PQexecParams(ctypes.c_void_p(a.pgconn_ptr), b'INSERT INTO t SELECT', 0, *[None] * 4, 0)
a.cursor().execute('COMMIT')"""
        self.start(commit="at_end", retry={"immediate": 0, "delays": []},
                   options={"command": [sys.executable, "-c", script]})
        self.handle(a="")
        self.assertEqual((self.site.sql("SELECT detail FROM messaging.parked"), self.site.count("t")), ([], 1))


class Start(test_programs.Case):
    def test_status_is_not_healthy_before_a_consumer_has_a_process(self):
        """The daemon stops at its first line of log, because the pipe is full."""
        site = self.site
        daemon = site.spawn(sys.executable, "-c", WITH_FULL_LOG, site.build.inboxd, "-c", site.config)
        first = daemon.wait_for(lambda: (run := site.ctl("status", status=None)).returncode != 69 and run)
        # The daemon does not wait for its log for ever, so a slow inboxctl sees a later state.
        self.assertEqual(first.returncode, 0 if "consuming" in first.stdout else 1, first.stdout)
