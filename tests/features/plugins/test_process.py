# SPDX-License-Identifier: MIT
"""`inboxctl try --process` runs several consumers with a clock, and without a broker."""
import json
import os
import random
import re
import sys

from author import Author, documents, plugin
from harness import ROOT, run

TABLE = "CREATE TABLE log (what text, at timestamptz DEFAULT now(), n serial); CREATE TABLE known (id text)"
LOG = "SELECT string_agg(what || to_char(at, ' MM-DD HH24:MI'), ', ' ORDER BY n) FROM log"
START = {"at": "2030-01-01"}


def logging(statement="INSERT INTO log VALUES ($1)", own=None, **options):
    return {"handler": "sql", "options": {"statement": statement, "parameters": ["json:/id"]} | (own or {})} | options


def message(key, **body):
    return {"properties": {"message_id": key}, "body": {"id": key} | body}


class Process(Author):
    def consumers(self, top=None, **consumers):
        self.site.configure({"handlers": {"directory": [self.handlers, self.site.build.handlers]},
                             "consumers": {name: {"queue": name} | c for name, c in consumers.items()}} | (top or {}))

    def steps(self, *steps, status=0, options=()):
        """Returns the report of each step that has run."""
        (self.site.directory / "schema.sql").write_text(TABLE)
        self.done = self.site.ctl("try", "--process", "--json", "--setup", self.site.directory / "schema.sql",
                                  *options, self.message(steps), status=status)
        return documents(self.done.stdout)

    def failure(self, *steps):
        return self.steps(*steps, status=1)[-1]["failed"]

    def test_the_example_of_the_manual(self):
        schema, config, steps = re.findall(r"(?s)```(?:sql|yaml|json)\n(.*?)```",
                                           (ROOT / "docs/processes.md").read_text())[:3]
        for name, text in ("schema.sql", schema), ("inboxd.yaml", config), ("dunning.json", steps):
            (self.site.directory / name).write_text(text)
        with (self.site.directory / "inboxd.yaml").open("a") as file:
            file.write(f"handlers: {{directory: {self.site.build.handlers}}}\n")
        command = [self.site.build.inboxctl, "-c", "inboxd.yaml", "try", "--setup", "schema.sql", "--process",
                   "dunning.json"]
        self.assertIn("steps passed", run(command, cwd=self.site.directory).stdout)
        (self.site.directory / "schema.sql").write_text(schema.replace("3 days", "4 days"))
        self.assertIn("step 3 of", run(command, 1, cwd=self.site.directory).stdout)

    def test_random_delays_run_at_their_times_whatever_the_steps_are(self):
        """A delay is a timeout, a not_before, or the delay of a retry."""
        chance = random.Random(int(os.environ.get("SEED", 0)))
        hours = chance.sample(range(1, 500), 12)
        self.consumers(
            timer=logging("SELECT messaging.set_timeout($1::text, $1::text::interval, '', 'note', "
                          "json_build_object('id', $1::text)::text)", outbox=True),
            note=logging(), later=logging(not_before="json:/at"),
            retried=logging("INSERT INTO log SELECT $1 WHERE now() > '2030-01-01 00:30'", {"on_no_rows": "retry"},
                            retry={"immediate": 0, "delays": [f"{hours[0]}h"]}, retention={"keep": "30d"}))
        steps = [START, {"to": "retried", "message": message(f"{hours[0]}h"), "expect": "retry"}]
        for h in hours[1:]:
            sent = message(f"{h}h", at=f"2030-01-{1 + h // 24:02}T{h % 24:02}:00:00Z")
            steps.append({"to": chance.choice(["timer", "later"]), "message": sent})
        cuts = [0, *sorted(chance.sample(hours, 3) + [chance.randrange(500)]), 500]
        for begin, end in zip(cuts, cuts[1:]):
            done = [f"{h}h 01-{1 + h // 24:02} {h % 24:02}:00" for h in sorted(hours) if h <= end]
            hour = LOG.replace("HH24:MI", 'HH24:"00"')
            steps.append({"after": f"{end - begin}h", "queries": {hour: ", ".join(done) or None}})
        self.steps(*steps)

    def test_waits_deadlines_debounce_and_the_rate_of_a_group(self):
        known = "INSERT INTO log SELECT id FROM known WHERE id = $1"
        self.consumers(
            early=logging(known, {"on_no_rows": "wait"}, wait={"name": "{json:/id}", "limit": "2h"},
                          on_failure={"statement": "INSERT INTO log VALUES ('gave up')"}),
            maker=logging("INSERT INTO known SELECT $1 FROM messaging.wake($1)"),
            late=logging(known, {"on_no_rows": "retry"}, not_after="json:/until",
                         retry={"immediate": 0, "delays": ["1h"]}),
            quiet=logging(order={"entity": "json:/of"}, debounce={"quiet": "10m"}),
            slow=logging(group={"by": "json:/of", "rate": "1/1h"}))
        self.steps(
            START, {"to": "early", "message": message("a"), "expect": "wait"},
            {"to": "early", "message": message("b"), "expect": "wait"},
            {"after": "30m", "to": "maker", "message": message("a"), "expect": ["maker done", "early done"]},
            {"after": "1d", "expect": ["early reject"], "reason": "wait_limit",
             "queries": {LOG: "a 01-01 00:30, gave up 01-01 02:00"}},
            {"at": "2030-02-01", "setup": "TRUNCATE log", "to": "late", "expect": "retry",
             "message": message("c", until="2030-02-01T00:20:00Z")},
            {"after": "1h", "expect": ["late expired"]},
            *({"to": "quiet", "message": message(key, of=1)} for key in "de"),
            {"after": "1h", "expect": ["quiet done"]},
            *({"to": "slow", "message": message(key, of=1)} for key in "fgh"),
            {"after": "1d", "queries": {LOG: "e 02-01 01:10, f 02-01 02:00, g 02-01 03:00, h 02-01 04:00"}})

    def test_messages_follow_bindings_and_schedules(self):
        def bound(key, kind="quorum"):
            return {"topology": {"type": kind, "bindings": [{"exchange": "shop", "routing_key": key}]}}
        self.consumers({"schedules": {"daily": {"cron": "0 6 * * *", "exchange": "shop", "routing_key": "day.begun",
                                                "body": '{"id": "{date}"}'}}},
                       days=logging(**bound("day.*")), all=logging("SELECT $1", stream=True, **bound("#", "stream")),
                       mailer=logging(own={"publish": {"exchange": "mail", "routing_key": "out"}}, outbox=True))
        self.steps(START, {"after": "2d", "expect": ["all done", "days done"] * 2,
                           "queries": {LOG: "2030-01-01 01-01 06:00, 2030-01-02 01-02 06:00"}},
                   {"message": message("a") | {"exchange": "shop", "routing_key": "other"}, "expect": ["all done"]},
                   {"message": message("b") | {"routing_key": "mailer"},
                    "sent": [{"exchange": "mail", "body": {"id": "b"}}]},
                   {"to": "mailer", "message": message("b"), "expect": "duplicate", "sent": []})
        self.assertIn("no consumer gets", self.failure({"message": message("a") | {"exchange": "nowhere"}}))

    def test_a_stand_in_for_a_handler_without_a_call_is_refused_before_anything_runs(self):
        ran = self.site.directory / "ran"
        self.consumers(mail={"handler": "exec", "options": {"command": ["touch", str(ran)]}})
        for member in {"performed": {"mail": None}}, {"fails": {"mail": "reject"}}:
            self.steps({"message": message("a")}, member, status=os.EX_DATAERR)
            self.assertIn('step 2: "mail" makes no outside call', self.done.stderr)
        self.assertFalse(ran.exists())

    def test_a_binding_without_a_key_gets_nothing_from_a_topic(self):
        self.consumers(c=logging(topology={"bindings": [{"exchange": "amq.topic"}]}))
        self.assertIn("no consumer gets",
                      self.failure({"message": message("a") | {"exchange": "amq.topic", "routing_key": "a.b"}}))

    def test_stand_ins_take_the_way_of_real_calls(self):
        called = self.site.directory / "called"
        self.compile(plugin('inboxd_queue(in, "INSERT INTO log VALUES ($1)", inboxd_result(in));',
                            f'static int call(inboxd_context *in) {{ fclose(fopen("{called}", "w")); '
                            'return inboxd_set_result(in, "real"); }',
                            ".perform = call, .reconcile = call, .after_commit = call, .collect = call"))
        self.consumers(c={"handler": "p", "concurrency": 4, "retry": {"immediate": 0, "delays": ["1h", "1h"]}})
        self.steps(START | {"fails": {"c": "reject: declined"}, "message": message("a"), "expect": "reject",
                            "reason": "declined"},
                   {"fails": {"c": "retry"}, "message": message("b"), "expect": "retry"},
                   {"performed": {"c": "first"}, "after": "1h", "expect": ["c done"]},
                   {"fails": {"c": "unknown"}, "message": message("c"), "expect": "retry"},
                   {"performed": {"c": {"n": 2}}, "after": "1h", "expect": ["c done"],
                    "queries": {LOG: 'first 01-01 01:00, {"n": 2} 01-01 02:00'}})
        self.assertIn("makes an outside call", self.failure({"message": message("a"), "expect": "reject"}))
        self.assertFalse(called.exists())
        self.steps({"message": message("a"), "queries": {"SELECT what FROM log": "real"}}, options=["--outside"])
        self.assertTrue(called.exists())

    def test_a_program_has_real_commits_and_the_time(self):
        program = "import psycopg2; db = psycopg2.connect(''); db.cursor().execute(\"INSERT INTO log VALUES ('p')\")"
        self.consumers(c={"handler": "exec", "commit": "real", "worker": {"recycle_after": 1},
                          "options": {"command": [sys.executable, "-c", program + "; db.commit()"]}})
        self.steps({"at": "2001-02-03T04:05:06Z", "message": message("a")},
                   {"after": "1d", "message": message("b"), "queries": {LOG: "p 02-03 04:05, p 02-04 04:05"}})

    def test_whatever_is_not_as_expected_fails_its_step(self):
        self.compile(plugin('if (inboxd_has(inboxd_body(in), "hangs")) for (;;) pause();\n'
                            'return *(volatile int *)0;'))
        self.consumers(c=logging(own={"publish": {"routing_key": "bad"}}, outbox=True),
                       out=logging(own={"publish": {"routing_key": "away"}}, outbox=True),
                       bad=logging("SELECT $1::integer"), crash={"handler": "p", "handler_timeout": "500ms"})
        for step, said in [
                ({"to": "c", "message": message("a")}, "outcome of bad: found reject, expected done"),
                ({"to": "c", "message": message("1"), "expect": ["c done"]}, r'found \["c done", "bad done"\]'),
                ({"to": "bad", "message": {"body": {}}}, "found reject"),
                ({"to": "c", "message": message("1"), "sent": [{}]}, "sent message 1: found nothing"),
                ({"to": "out", "message": message("1"), "sent": [{"routing_key": "away", "headers": {"h": 1}}]},
                 "^sent message 1, headers, h: found nothing, expected 1$"),
                ({"setup": "SELECT 1 / 0"}, "division by zero"), ({"at": "2020-01-01"}, "has passed"),
                ({"to": "crash", "message": message("a")}, "signal 11"),
                ({"to": "crash", "message": message("a", hangs=1)}, "longer than handler_timeout")]:
            reports = self.steps(START, step, {}, status=1)
            self.assertEqual(len(reports), 2)
            self.assertRegex(reports[1]["failed"], said)
            self.assertEqual("p.c:" in reports[1].get("backtrace", ""), step.get("to") == "crash")

    def test_a_wrong_file_is_refused_before_anything_runs(self):
        self.consumers(c=logging())
        for step, said in [({"afer": "1d"}, "did you mean after"), ({"after": "3"}, "no duration"),
                           ({"after": 3}, "no duration"), ({"after": "90000d"}, "100 years"),
                           ({"at": "2030-02-30"}, "no time in UTC"), ({"at": "2030-02-03T10:00:00+01"}, "no time"),
                           ({"to": "d", "message": {}}, 'no consumer "d"'), ({"expect": "done"}, 'need a "message"'),
                           ({"performed": {"d": 1}}, '"d" is neither'), ({"fails": {"c": "no"}}, "write retry"),
                           ({"message": {"bdy": 1}}, "bdy"), (1, "no object")]:
            self.assertEqual(self.steps({}, step, status=os.EX_DATAERR), [])
            self.assertRegex(self.done.stderr, f"step 2: .*{said}")

    def test_a_single_test_can_name_a_delay(self):
        self.consumers(c=logging(own={"publish": {"routing_key": "later", "delay": "3d"}}, outbox=True))
        self.site.sql(TABLE)
        for delay, status in ("72h", 0), ("2d", 1):
            test = json.dumps({"message": message("a"), "sent": [{"delay": delay}]})
            self.site.ctl("try", "c", self.message(test), status=status)
