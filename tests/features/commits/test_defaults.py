# SPDX-License-Identifier: MIT
"""Tests that a program with default settings gives the result that it gives by itself, or fails aloud."""
import subprocess

from harness import run
from test_programs import PROGRAM, Case

FAIL = "try: sql('INSERT INTO u VALUES (1)')\nexcept psycopg2.Error: pass\n"
AUTOCOMMIT = "db.autocommit = True\n"
# Each program reports success.  The values are those that it has committed, or None if its work is missing.
ENDINGS = {
    "commits": ("commit('a')", ["a"]),
    "nothing": ("pass", []),
    "only_reads": ("sql('SELECT 1')", []),
    "rolls_back": ("write('a'); db.rollback()", []),
    "catches": (FAIL + "db.rollback()", []),
    "goes_on": (AUTOCOMMIT + FAIL + "write('a'); db.autocommit = False", ["a"]),
    "forgets": ("write('a')", None),
    "forgets_the_second": ("commit('a'); write('b')", None),
    "closes": ("other = psycopg2.connect(''); write('a', on=other); other.close(); sql('SELECT pg_sleep(0.1)')", None),
    "commits_in_vain": ("write('a')\n" + FAIL + "db.commit()", None),
    "reads_afterwards": ("write('a')\n" + FAIL + "db.commit(); sql('SELECT 1')", None),
    "closes_after_an_error": ("other = psycopg2.connect(''); write('a', on=other)\n"
                              "try: sql('SELECT 1/0', on=other)\nexcept psycopg2.Error: other.close()", None),
}
# Only real commits tell these apart, because at_end fails every COMMIT that is answered by ROLLBACK.
REPEATS = {"repeats": ("write('a')\n" + FAIL + "db.commit(); commit('b')", ["b"])}
SCRIPTS = {"INSERT INTO u VALUES (1);": False, "BEGIN; INSERT INTO u VALUES (1); COMMIT;": False,
           "BEGIN; INSERT INTO u VALUES (2);": False, "BEGIN; SELECT 1/0; ROLLBACK;": True,
           "SELECT 1/0; SELECT 1;": True}


class Defaults(Case):
    is_long_running = False

    def setUp(self):
        super().setUp()
        self.site.sql("CREATE TABLE u (n int PRIMARY KEY); INSERT INTO u VALUES (1); GRANT ALL ON u TO PUBLIC")

    def is_done(self, key):
        return self.site.count(f"messaging.inbox_view WHERE key = '{key}'") == 1


class Endings(Defaults):
    def check(self, endings, **consumer):
        self.start(role=self.role, **consumer)
        self.handle(**{key: body for key, (body, _) in endings.items()})
        self.assertEqual({key: self.values(key) if self.is_done(key) else None for key in endings},
                         {key: values for key, (_, values) in endings.items()})
        self.assertEqual(self.site.count("messaging.parked_view WHERE state = 'failed'"),
                         sum(values is None for _, values in endings.values()))

    def test_a_message_is_done_only_if_its_work_is_committed(self):
        self.check(ENDINGS | REPEATS)
        self.assertEqual([self.fate("forgets"), self.fate("forgets_the_second")], [("failed", []), ("failed+", ["a"])])

    def test_the_same_holds_at_the_end(self):
        self.check(ENDINGS, commit="at_end")


class EndingsOfALongRunningProgram(Endings):
    is_long_running = True

    def test_a_function_of_a_library_may_catch_its_last_error(self):
        self.check({"caught": (AUTOCOMMIT + FAIL, [])})


class Scripts(Defaults):
    def test_psql_does_not_pass_over_its_last_error(self):
        for commit in {}, {"commit": "at_end"}:
            self.start(options={"command": ["psql", "-X"]}, **commit)
            bodies = {f"{len(commit)}-{i}": script for i, script in enumerate(SCRIPTS)}
            self.handle(**bodies)
            self.assertEqual({script: self.is_done(key) for key, script in bodies.items()}, SCRIPTS)
            self.daemon.stop()

    def test_a_rule_for_its_sqlstate_makes_that_error_a_duplicate(self):
        self.start(options={"command": ["psql", "-X"]}, retry={"sqlstates": {"23505": "done"}})
        self.handle(known="INSERT INTO u VALUES (1);")
        self.assertEqual(self.fate("known"), ("done", []))

    def test_a_job_is_done_only_if_its_work_is_committed(self):
        for key, (body, values) in (ENDINGS | REPEATS).items():
            done = self.site.ctl("once", "--consumer", "jobs", "--key", key, "--", *PROGRAM, input=body, status=None)
            self.assertEqual((key, done.returncode == 0, self.is_done(key)), (key, *[values is not None] * 2))
        for i, (script, is_done) in enumerate(SCRIPTS.items()):
            done = self.site.ctl("once", "--consumer", "jobs", "--key", str(i), "--", "psql", "-X", input=script,
                                 status=None)
            self.assertEqual((script, done.returncode == 0), (script, is_done))


class Outside(Defaults):
    def test_a_lock_outside_the_database_protects_a_balance(self):
        lock = self.site.config.with_name("lock")
        deposit = (f"import fcntl\nwith open('{lock}', 'w') as lock:\n  fcntl.flock(lock, fcntl.LOCK_EX)\n"
                   "  sql('UPDATE u SET n = %s', sql('SELECT n FROM u')[0][0] + 1); db.commit()\ntime.sleep(0.05)")
        self.start()
        for i in range(15):
            self.site.publish("q", deposit, message_id=str(i))
        self.daemon.wait_for(lambda: self.site.value("TABLE u") > 1, "the first deposit")
        run(PROGRAM, input=f"for _ in range(15): exec({deposit!r})", env=self.site.libpq_variables(),
            stderr=subprocess.STDOUT)
        self.settle()
        self.assertEqual(self.site.value("TABLE u"), 31)

    def test_a_mail_that_follows_its_commit_is_sent_once(self):
        mails = self.site.config.with_name("mails")
        self.start()
        self.handle(k="if not sql('TABLE t'):\n  commit('mailed')\n"
                      f"  print('mail', file=open('{mails}', 'a'), flush=True)\nif attempt < 3: end('retry')")
        self.assertEqual((self.fate("k"), mails.read_text()), (("done", ["mailed"]), "mail\n"))

    def test_a_direct_connection_fails_its_message_and_pauses_the_consumer(self):
        direct = f"own = psycopg2.connect('{self.site.conninfo()}'); write(on=own); own.commit(); time.sleep(0.3)\n"
        self.start(role=self.role)
        for key, body in ("fails", direct + "end('retry')"), ("succeeds", direct):
            self.site.publish("q", body, message_id=key)
            self.site.publish("q", "commit()", message_id="after " + key)
            self.daemon.wait_for(lambda: self.fate(key)[0], "the failure")
            self.daemon.wait_for(lambda: "connection of its own" in self.site.ctl("status", status=None).stdout and
                                 "paused" in self.site.ctl("status", status=None).stdout, "the pause")
            self.assertEqual([self.fate(key), self.fate("after " + key)], [("failed+", ["1"]), ("", [])])
            self.site.publish("q", body, message_id=key)
            self.site.ctl("resume", "c")
            self.settle()
            self.assertEqual([self.fate(key), self.fate("after " + key)], [("failed+", ["1"]), ("done", ["1"])])
        self.assertRegex(self.site.ctl("parked", "show", "1").stdout, "next .*parked resolve")


class OutsideOfALongRunningProgram(Outside):
    is_long_running = True


class Configurations(Defaults):
    def test_the_kind_of_commit_must_be_stated_where_no_mark_is_possible(self):
        for consumer in {"dedup": "none"}, {"dedup": "own_key"}, {"dedup": "shadow"}, {"on_missing_key": "process"}, {
                "route": "routing_key", "routes": {"a": {}, "b": {"on_missing_key": "process"}}}:
            for commit, status in ({}, 78), ({"commit": "real"}, 0), ({"commit": "at_end"}, 0):
                self.configure(**consumer, **commit)
                said = run([self.site.build.inboxd, "--check", "-c", self.site.config], status).stderr
                self.assertEqual("commit is missing" in said, status != 0)

    def test_a_program_with_an_outside_effect_keeps_its_lease_beside_one_with_real_commits(self):
        self.start(route="property:type", routes={"mail": {"options": {"outside": True}}, "#": {}})
        self.handle(mail="commit(); end('killed')", task="commit(); end('killed')")
        self.assertEqual([self.fate("mail"), self.fate("task")], [("unresolved", []), ("unresolved+", ["1"])])


class FollowUps(Defaults):
    is_long_running = True

    def test_a_retry_that_skips_a_step_does_not_send_under_the_id_of_that_step(self):
        self.start(role=self.role, outbox=True)
        for way, send in enumerate(["send", "lambda body: (sql(\"SELECT messaging.publish('', 'out', %s)\", body), "
                                            "db.commit())"]):
            first = f"post = {send}\nif attempt == 1: post('reserved'); commit(); end('retry')\n"
            self.handle(**{f"skips{way}": first + "post('shipped')",
                           f"repeats{way}": first + "post('reserved'); post('shipped')"})
            self.assertEqual([self.fate(f"skips{way}")[0], self.fate(f"repeats{way}")[0]], ["failed+", "done"])
        self.daemon.wait_for(lambda: not self.site.count("messaging.outbox"), "the outbox")
        sent = {(properties.message_id, body) for _, properties, body in self.site.take("out")}
        self.assertEqual((len(sent), len(dict(sent)), self.site.count("messaging.sent_id")), (6, 6, 2))
        for key in "skips0", "skips1":
            self.assertRegex(self.daemon.log(), f"level=warning event=parked .*key={key} .*detail=.* a message_id")
