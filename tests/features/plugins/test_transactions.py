# SPDX-License-Identifier: MIT
"""Tests what the check, doctor, the log and status say about shared transactions."""
from author import Author, plugin
from harness import run
from harness.servers import query

SCHEMA = """
CREATE TABLE entry (n text, at timestamptz DEFAULT now(), twice text GENERATED ALWAYS AS (n || n) STORED);
CREATE TABLE reading (n text, at timestamptz DEFAULT now(), PRIMARY KEY (n, at));
CREATE TABLE clocked (n text, at timestamptz DEFAULT clock_timestamp());
CREATE TABLE checked (at timestamptz CONSTRAINT past CHECK (at < CURRENT_TIMESTAMP));
CREATE DOMAIN stamp AS xid8 DEFAULT pg_current_xact_id();
CREATE SCHEMA other;
CREATE TABLE other."Größe" (n text, tx stamp);
CREATE TABLE other.booked (id text, at timestamptz DEFAULT now());
CREATE TABLE parted (n text, at timestamptz DEFAULT now()) PARTITION BY LIST (n);
CREATE TABLE part PARTITION OF parted DEFAULT;
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.at := NOW(); RETURN NEW; END';
CREATE TRIGGER touch BEFORE UPDATE ON part FOR EACH ROW EXECUTE FUNCTION touch();
CREATE TRIGGER touch BEFORE UPDATE ON reading FOR EACH ROW EXECUTE FUNCTION touch();
CREATE FUNCTION moment() RETURNS timestamptz RETURN transaction_timestamp();
CREATE PROCEDURE book() LANGUAGE plpgsql AS 'BEGIN IF true THEN INSERT INTO entry(n) VALUES (1); END IF; END';
CREATE FUNCTION circle() RETURNS int LANGUAGE plpgsql AS 'BEGIN /* now() */ RETURN circle(); END';
CREATE TABLE price (n text, at timestamptz)"""
# This trigger in C stands for that of the extension periods, which PostgreSQL does not bring along.
VERSIONING = """
CREATE FUNCTION write_history() RETURNS trigger LANGUAGE c AS '$libdir/moddatetime', 'moddatetime';
CREATE TRIGGER history BEFORE UPDATE ON price FOR EACH ROW EXECUTE FUNCTION write_history(at)"""
PLAIN, TIMED = "INSERT INTO booked (id) VALUES ($1)", "INSERT INTO entry (n) VALUES ($1)"
ENTRY = "the default of public.entry.at uses now()"
BATCH = {"batch": {"max": 50}}
USES = {
    TIMED: ENTRY,
    "INSERT INTO entry VALUES (concat($1::text, 'a,b'))": ENTRY,
    "INSERT INTO entry (at, n) VALUES (DEFAULT, $1)": ENTRY,
    "INSERT INTO entry DEFAULT VALUES": ENTRY,
    "WITH d AS (DELETE FROM booked RETURNING id) INSERT INTO entry SELECT id FROM d, seen": ENTRY,
    "UPDATE entry SET at = DEFAULT": ENTRY,
    "CALL book()": ENTRY,
    "DO $$ BEGIN CALL book(); END $$": ENTRY,
    "INSERT INTO reading (n) VALUES ($1) ON CONFLICT DO NOTHING": "the default of public.reading.at uses now()",
    "INSERT INTO reading VALUES ($1, 'epoch') ON CONFLICT (n, at) DO UPDATE SET n = ''":
        "the trigger touch of public.reading uses now()",
    "UPDATE price SET n = $1": "the trigger history of public.price uses now()",
    "INSERT INTO parted VALUES ($1)": "the default of public.parted.at uses now()",
    "UPDATE parted SET n = $1": "the trigger touch of public.parted uses now()",
    "INSERT INTO checked VALUES ($1)": "the constraint past of public.checked uses current_timestamp",
    'INSERT INTO other."Größe" VALUES ($1)': 'the default of other."Größe".tx uses pg_current_xact_id()',
    "SELECT moment()": "the function public.moment uses transaction_timestamp()",
    "UPDATE entry SET at = pg_catalog.NOW ()": "a statement uses now()",
    "UPDATE entry SET at = 'now'": "a statement uses 'now'",
}
HARMLESS = [PLAIN, "SELECT * FROM entry FOR UPDATE", "UPDATE entry SET n = 'now()' -- now()", "DELETE FROM checked",
            "INSERT INTO parted VALUES (lower($1), 'epoch')", 'INSERT INTO entry AS e ("at") VALUES ($1)',
            "INSERT INTO entry SELECT * FROM reading", "INSERT INTO booked SELECT n FROM entry", "SELECT circle()",
            "INSERT INTO clocked VALUES ($1)", "SELECT messaging.publish('', 'q', $1::bytea)"]


def sql(statement, **options):
    return {"handler": "sql", "options": {"statement": statement, **options}}


def declaring(*statements, flags=0):
    texts = "".join(f'"{statement}", ' for statement in statements)
    return plugin("", f"static const char *const texts[] = {{{texts}NULL}};",
                  f".statements = texts, .flags = {flags}")


class Case(Author):
    def setUp(self):
        super().setUp()
        self.site.sql(SCHEMA)

    def check(self, *arguments):
        return run([self.site.build.inboxd, "--check", "--connect", "-c", self.site.config, *arguments])

    def route(self, routes, **options):
        self.configure(route="property:type", handler="sql",
                       routes={f"r{i}": route for i, route in enumerate(routes)}, **options)

    def findings(self, level):
        found = self.json("doctor", status=None)
        self.assertEqual([f for f in found if f["level"] == "error" and "fsync" not in f["text"]], [])
        return [f["text"] for f in found if f["check"] in ("batches", "transactions") and f["level"] == level]

    def status(self):
        return self.json("status")["consumers"][0]


class Explanations(Case):
    def test_each_route_gets_its_reason(self):
        self.compile(plugin(""))
        self.compile(declaring(TIMED, "SELECT 1"), name="never")
        self.compile(declaring(TIMED, PLAIN, "SELECT 1"), name="perhaps")
        self.compile(declaring(TIMED, PLAIN, flags="INBOXD_JOIN_INSERTS"), name="joining")
        self.compile(declaring(TIMED, flags="INBOXD_JOIN_INSERTS"), name="in_vain")
        self.compile(plugin("", more=".flags = INBOXD_JOIN_INSERTS"), name="undeclared")
        self.compile(plugin("", more=".handle_batch = handle"), name="batched")
        program = {"handler": "exec", "options": {"command": ["/bin/true"]}}
        cases = [
            (sql(PLAIN), "shared transactions for joined INSERTs"),
            (sql(TIMED), "each message by default, because the table may use now"),
            (sql("UPDATE entry SET n = $1"), "no plain INSERT"),
            (sql("INSERT INTO parted VALUES ($1)"), "allow no joined INSERT"),
            (sql(PLAIN, on_no_rows="retry"), "needs the statement's result"),
            (sql(PLAIN + " RETURNING id", result=True), "needs the statement's result"),
            ({"handler": "sql", "options": {"statements": [PLAIN, TIMED]}}, "several statements"),
            (sql(TIMED) | {"batch": {"max": 1}}, "batch.max is 1"),
            (sql(PLAIN) | BATCH, "up to 50 .* because of batch.max"),
            ({"handler": "batched"}, "up to 100 .* because of handle_batch"),
            ({"handler": "p"}, "each message by default; each commit"),
            ({"handler": "undeclared"}, "only if an INSERT can be joined; .* list it in .statements"),
            ({"handler": "perhaps"}, "each message by default; each commit"),
            ({"handler": "never"}, "because no declared statement is a joined INSERT"),
            ({"handler": "joining"}, "shared transactions for joined INSERTs"),
            ({"handler": "in_vain"}, "each message by default, because the table may use now"),
            (program | {"commit": "at_end"}, "a program gets batches only by batch.max"),
            (program | {"commit": "real"}, "the program's own transactions"),
            ({"handler": "http", "options": {"url": f"http://127.0.0.1:{self.site.reserve_port()}/"}},
             "outside calls; each commit waits for the disk")]
        self.route(route for route, _ in cases)
        said, quiet = self.check(), self.check("--quiet")
        for i, (_, reason) in enumerate(cases):
            self.assertRegex(said.stdout, f'consumer "c": route "r{i}": .*{reason}')
        self.assertEqual(said.stderr + quiet.stdout + quiet.stderr, "")

    def test_equal_routes_have_one_line(self):
        self.site.sql(f"ALTER DATABASE {self.site.name} SET default_transaction_isolation = serializable")
        self.route([sql(PLAIN), sql(TIMED)], **BATCH)
        self.assertEqual(self.findings("note"), ["a transaction for each message, because the isolation level is above "
                                                 "READ COMMITTED; each commit waits for the disk"])
        self.assertEqual(self.findings("warning"), [])

    def test_the_option_shares_the_flush_also_behind_a_pooler(self):
        self.site.configure({"database": {"conninfo": self.site.start_pooler(), "prepared_statements": False},
                             "consumers": {"c": {"queue": "c", **sql(PLAIN), "batch": {"share_flush": True}}}})
        self.assertRegex(self.check().stdout, "joined INSERTs.*commits share a flush")


class Warnings(Case):
    def test_the_check_names_each_use_and_nothing_else(self):
        query(self.site.connect("postgres"), VERSIONING)
        self.route(map(sql, [*USES, *HARMLESS]), **BATCH)
        self.maxDiff = None
        self.assertEqual(self.findings("skipped"), [])
        self.assertCountEqual([text.split(", which")[0] for text in self.findings("warning") if "unique" not in text],
                              [f'route "r{i}": {use}' for i, use in enumerate(USES.values())])

    def test_declared_statements_warn_once_and_the_check_passes(self):
        self.compile(declaring(PLAIN, TIMED, TIMED + " RETURNING n"))
        self.configure(**BATCH)
        self.assertEqual(self.check().stderr.count(ENTRY), 1)

    def test_doctor_names_keys_over_time_if_any_program_has_batches(self):
        program = {"handler": "exec", "options": {"command": ["/bin/true"]}, "commit": "at_end"}
        self.route([program, program])
        self.assertEqual(self.findings("warning"), [])
        self.route([program, program | BATCH, program])
        self.assertRegex("".join(self.findings("warning")), "unique index .*reading_pkey")

    def test_a_worker_warns_once_of_generated_statements_and_only_with_batches(self):
        self.compile(plugin("""char text[99];
            for (int i = 0; i < 300; i++) {
                sprintf(text, "INSERT INTO entry VALUES ('private%d' || %d)", i, i);
                inboxd_queue(in, text);
            }
            inboxd_queue(in, "SELECT moment() AS private");"""))
        self.configure({"usual": {"queue": "usual", "handler": "p"}}, workers=1, **BATCH)
        self.start()
        for queue in ["usual", "c"] * 3:
            self.send(queue=queue)
        first, second = self.events("batch_shares_time")
        self.assertIn(ENTRY, first)
        self.assertRegex(second, "public.moment.*set batch.max to 1")
        self.assertFalse(self.status()["last_error"])
        self.assertNotIn("private", self.daemon.log())

    def test_a_worker_examines_a_limited_number_of_texts(self):
        self.site.sql("CREATE OR REPLACE FUNCTION messaging.find_transaction_use("
                      "p_statement text, p_path name[]) RETURNS text RETURN p_statement")
        self.compile(plugin('static int n; char text[99]; '
                            'do sprintf(text, "SELECT 1 AS a%d", n), inboxd_queue(in, text); while (++n % 200);'))
        self.configure(workers=1, **BATCH)
        self.start()
        for _ in range(4):
            self.send()
        self.assertEqual(len(self.events("batch_shares_time")), 256)

    def test_a_failed_search_stops_neither_the_check_nor_messages(self):
        self.site.sql(f"REVOKE ALL ON FUNCTION messaging.find_transaction_use FROM PUBLIC, {self.site.name}")
        self.configure(**sql(TIMED), workers=1, **BATCH)
        self.assertIn("cannot be examined", self.check().stderr)
        self.start()
        self.send(count=3)
        self.assertEqual(self.site.count("entry"), 3)
        self.assertEqual((len(self.events("statement_not_examined")), self.events("worker_down")), (1, []))


class Backlog(Case):
    def test_status_names_the_option_only_where_it_is_not_set_and_would_help(self):
        slow = sql("SELECT pg_sleep(0.3)") | {"workers": 1, "prefetch": 2}
        others = {"asked": BATCH, "declined": {"batch": {"max": 1}}, "limited": {"rate": "1/s"}}
        self.configure({name: {"queue": name} | slow | options for name, options in others.items()}, **slow)
        self.start()
        rounds = []

        def advised():
            for queue in [*others, "c"] * 5:
                self.sent += 1
                self.site.publish(queue, "{}", message_id=f"m{self.sent}")
            return [c["consumer"] for c in self.json("status")["consumers"] if "batch.max" in (c["next"] or "")]
        while len(rounds) < 20:
            rounds.append(self.daemon.wait_for(advised, "the advice"))
        self.assertEqual(rounds, [["c"]] * 20)
        self.site.ctl("pause", "c")
        self.daemon.wait_for(lambda: "paused by operator" in self.site.ctl("status").stdout, "the pause")
        self.assertEqual(advised(), [])
