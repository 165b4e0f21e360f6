# SPDX-License-Identifier: MIT
"""No error of a plugin in C is lost behind a savepoint, in a batch, or around an outside call."""
import os

from author import Author, documents, plugin
from harness import run

# Each runs between a statement that fails with a duplicate row, and its inboxd_catch.  None means that all is well.
BEHIND_A_FAILURE = [
    ('inboxd_int(inboxd_body(in), "cents")', 'no member "cents"'),
    ('inboxd_int(inboxd_optional(inboxd_body(in), "cents"), NULL)', "not a number"),
    ('inboxd_int(inboxd_item(inboxd_member(inboxd_body(in), "list"), 0), NULL)', "/list/0 of the body is null"),
    ('inboxd_length(inboxd_member(inboxd_body(in), "n"))', "not an array"),
    ('inboxd_item(inboxd_member(inboxd_body(in), "empty"), 0)', "no element 0"),
    ('inboxd_int(inboxd_options(in), "limit")', 'no member "limit"'),
    ('inboxd_int(before, "b")', 'no member "b"'),
    ('inboxd_has(inboxd_parse(in, "{"), "a")', "not JSON"),
    ('inboxd_reject(in, "my reason")', "my reason"),
    ('inboxd_retry(in, "my delay")', "my delay"),
    ('inboxd_count(in, "undeclared", 1)', "undeclared"),
    ('inboxd_get(in, "haeder:h")', "haeder"),
    ('inboxd_int(row, "n")', None),
    ('inboxd_int(inboxd_item(inboxd_query(in, "SELECT 1 AS n"), 0), "n")', None),
]
BATCH = """
static int batch(inboxd_context *in)
{
for (size_t i = 0; i < inboxd_batch_size(in); i++) {
    inboxd_context *it = inboxd_batch_item(in, i);
    inboxd_queue(in, "INSERT INTO booked VALUES ('', $1)", inboxd_int(inboxd_body(it), "n"));
    if (inboxd_failed(it) || inboxd_int(inboxd_body(it), "n") < 0)
        inboxd_reject(it, "wrong");
}
return INBOXD_DONE;
}"""
PERFORM = """
static int perform(inboxd_context *in)
{
const char *path = inboxd_string(inboxd_body(in), "log");
if (inboxd_failed(in))
    return inboxd_reject(in, "no call was made");
FILE *calls = fopen(path, "a");
fputs("call", calls);
fclose(calls);
return inboxd_set_result(in, "42");
}"""


class Errors(Author):
    def test_outlive_a_catch(self):
        cases = "".join(f"case {i}: {code}; break;\n" for i, (code, _) in enumerate(BEHIND_A_FAILURE))
        self.compile(plugin(f"""
            const int64_t n = inboxd_int(inboxd_body(in), "n");
            inboxd_node before = inboxd_query_row(in, "SELECT 1 AS a");
            inboxd_savepoint(in);
            inboxd_node row = inboxd_query_row(in, "INSERT INTO seen VALUES (1) RETURNING n");
            switch (n) {{ {cases} }}
            inboxd_catch(in, "23505");"""))
        tests = [{"properties": {"message_id": str(n)}, "body": {"n": n, "list": [None], "empty": []}}
                 for n in range(len(BEHIND_A_FAILURE))]
        reports = documents(self.site.ctl("try", "--json", "c", self.message(tests), status=1).stdout)
        for (code, reason), report in zip(BEHIND_A_FAILURE, reports, strict=True):
            with self.subTest(code):
                self.assertEqual(report["outcome"], "reject" if reason else "done", report.get("reason"))
                self.assertIn(reason or "", report.get("reason", ""))

    def test_of_a_missing_header(self):
        self.compile(plugin('inboxd_member(inboxd_headers(in), "h");'))
        self.assertIn('the map of headers has no member "h"', self.attempt({}, "--expect", "reject")["reason"])

    def test_of_the_count_of_a_queued_statement(self):
        self.compile(plugin('inboxd_exec(in, "SELECT 1"); inboxd_queue(in, "SELECT 2"); inboxd_affected(in);'))
        self.assertIn("use inboxd_exec", self.attempt({}, "--expect", "reject")["reason"])

    def test_of_a_message_whose_rows_a_batch_has_written(self):
        self.compile(plugin("""
            const int64_t n = inboxd_int(inboxd_body(in), "n");
            inboxd_queue(in, "INSERT INTO booked VALUES ('', $1)", n);
            if (n < 0) return inboxd_reject(in, "wrong");""", BATCH, ".handle_batch = batch"))
        for n in range(200):
            self.site.publish("c", {50: {"n": -1}, 150: {}}.get(n, {"n": 1}), message_id=str(n))
        self.start()
        self.site.settle(self.daemon, "c")
        self.assertEqual(self.site.sql("SELECT value, count(*) FROM booked GROUP BY 1"), [(1, 198)])
        self.assertEqual(self.site.count("messaging.parked"), 2)

    def test_behind_an_outside_call_are_tried_without_that_call(self):
        log = self.site.directory / "calls"
        booking = 'inboxd_queue(in, "INSERT INTO booked VALUES ($1)", inboxd_result(in));'
        self.compile(plugin('if (inboxd_has(inboxd_body(in), "crash")) abort();\nreturn inboxd_reject(in, "no");',
                            PERFORM, '.version = "1", .perform = perform'))
        self.configure(handler_timeout="2s")
        self.start()
        self.assertEqual(self.parked(self.send({}))["state"], "failed")
        rejected = self.parked(self.send({"log": str(log)}))["id"]
        crashed = self.parked(self.send({"log": str(log), "crash": 1}))["id"]
        self.assertIn("abort", self.site.ctl("try", "--parked", crashed, status=1).stdout)
        self.assertIn("--state unresolved", self.site.ctl("parked", "retry", "--build", "1", "--dry-run").stderr)
        fix = self.compile(plugin(booking, PERFORM, ".perform = perform"), name="fix")
        self.site.ctl("try", "--parked", rejected, "--handler", fix, "--query", "SELECT id FROM booked", "--value", 42)
        without = self.compile(plugin(booking), name="without")
        self.assertIn("could repeat", self.site.ctl("try", "--parked", rejected, "--handler", without, status=1).stderr)
        self.assertEqual(log.read_text(), "callcall")

    def test_of_a_secret_name_its_file(self):
        self.compile(plugin("", 'static const struct inboxd_option o[] = {{"token", INBOXD_SECRET, .help = ""}, {0}};',
                            ".options = o"))
        self.configure(options={"token": "token"})
        self.assertRegex(self.site.ctl("try", "c", self.message({}), status=os.EX_CONFIG).stderr,
                         f"(?s)neither a file nor.*put the file into {self.site.config.parent},")
        # The first step of `systemctl reload`, from which systemd may hide the credentials; the second one sees them.
        check = [self.site.build.inboxd, "-c", self.site.config, "--check"]
        for variables in {"CREDENTIALS_DIRECTORY": str(self.site.directory / "hidden")}, {"MAINPID": "1"}:
            hidden = self.site.environment | variables
            run(check, env=hidden)
            self.assertIn("neither a file nor", run([*check, "--connect"], os.EX_CONFIG, env=hidden).stderr)
        self.assertIn("neither a file nor", run(check, os.EX_CONFIG, env=self.site.environment).stderr)


class FirstError(Author):
    """The plugin goes on with the 0 that a failure has left, and crashes or hangs because of it."""

    def setUp(self):
        super().setUp()
        self.compile(plugin("""
            inboxd_node body = inboxd_body(in);
            inboxd_savepoint(in);
            inboxd_node row = inboxd_query_row(in, inboxd_string(body, "sql"));
            if (inboxd_has(body, "catch")) inboxd_catch(in, "22012");
            volatile int64_t n = inboxd_has(body, "catch") ? 0 : inboxd_int(row, "n");
            if (n == 0 && inboxd_has(body, "misuse")) return inboxd_count(in, "undeclared", 1), INBOXD_DONE;
            while (n == 0 && inboxd_has(body, "hang")) {}
            if (n == 0) abort();
            inboxd_queue(in, "INSERT INTO booked VALUES ($1, $2)", inboxd_key(in), n);"""))

    def start(self, **options):
        self.configure(**{"handler_timeout": "2s", "crash_limit": 1} | options)
        super().start()

    def failure(self, key):
        return self.daemon.wait_for(lambda: self.site.sql(
            "SELECT reason, attempts, detail FROM messaging.parked_view WHERE key = %s AND state = 'failed'", key))[0]

    def test_decides_the_outcome(self):
        self.start(retry={"immediate": 0, "delays": ["100ms", "100ms"]})
        for body, reason, attempts, detail in [
                ({"sql": "SELECT 1 / 0 AS n"}, "sql_error", 1, "division by zero.*then.*SIGABRT"),
                ({"sql": "SELECT 1 / 0 AS n", "hang": 1}, "sql_error", 1, "division by zero.*then.*time limit"),
                ({"sql": "SELECT 1 AS m"}, "rejected", 1, 'no member "n"'),
                ({"sql": "DO 'BEGIN RAISE ''later''; END'"}, "sql_error", 3, "later"),
                ({"sql": "DO 'BEGIN RAISE ''later''; END'", "misuse": 1}, "sql_error", 3, "later"),
                ({"sql": "SELECT 1 / 0 AS n", "catch": 1}, "crashed", 1, "^worker killed")]:
            with self.subTest(body):
                found = self.failure(self.send(body))
                self.assertEqual(found[:2], (reason, attempts), found)
                self.assertRegex(found[2], detail)
        self.assertIn("abort", self.parked("m1")["last_attempts"][0]["backtrace"])

    def test_decides_for_a_retry(self):
        self.start(retry={"immediate": 0, "delays": ["100ms"] * 5})
        self.site.sql("""CREATE SEQUENCE runs; CREATE FUNCTION step() RETURNS int LANGUAGE plpgsql AS $$ BEGIN
                           IF nextval('runs') < 3 THEN RAISE 'later'; END IF; RETURN 1 / 0; END $$""")
        self.assertEqual(self.failure(self.send({"sql": "SELECT step() AS n"}))[:2], ("sql_error", 3))

    def wait_behind_a_lock(self, crashes, clause="", **options):
        """The plugin crashes each time that its wait ends in an error."""
        self.start(**options)
        with self.site.connect().cursor() as holder:
            holder.execute("BEGIN; SELECT FROM seen FOR UPDATE")
            self.site.publish("c", {"sql": f"SELECT n FROM seen FOR UPDATE {clause}"}, message_id="good")
            self.daemon.wait_for(lambda: self.daemon.log().count("signal=ABRT") >= crashes, f"{crashes} crashes")
            holder.execute("COMMIT")
        self.daemon.wait_for(lambda: self.site.sql("TABLE booked") == [("good", 1)], "the work")
        self.assertEqual(self.site.count("messaging.parked"), 0)

    def test_a_lock_costs_no_attempt(self):
        self.wait_behind_a_lock(2, "NOWAIT", workers=1)

    def test_a_lock_costs_a_parked_message_no_attempt(self):
        self.wait_behind_a_lock(3, workers=2, order={"entity": "json:/sql"})

    def test_a_lost_session_costs_no_attempt(self):
        self.start()
        self.site.sql("CREATE SEQUENCE runs")
        key = self.send({"sql": "SELECT CASE nextval('runs') WHEN 1 THEN pg_terminate_backend(pg_backend_pid())::int "
                                "ELSE 5 END AS n"})
        self.assertEqual(self.site.sql("TABLE booked"), [(key, 5)])

    def test_decides_in_try(self):
        report = self.attempt({"sql": "SELECT 1 / 0 AS n"}, "--expect", "reject")
        self.assertRegex(report["reason"], "division by zero.*then.*signal 6")
