# SPDX-License-Identifier: MIT
"""Tests what the round trip of test_values.py leaves out: changing types, refusals, sizes and the log."""
import json

import values
from author import Author, documents, plugin

# A parameter's type, the member of a message, and the parameter as text.  A list has a part of the reason instead.
PARAMETERS = [
    ("bigint", "1.0E7", "10000000"), ("bigint[]", "[3.00, 1e2, null]", "{3,100,NULL}"), ("numeric", "3.00", "3.00"),
    ("text", "1.0E7", "1.0E7"), ("text", '{"a": [1]}', '{"a": [1]}'),
    ("text[]", '[{"a":1}, true]', '{"{\\"a\\":1}",true}'),
    ("text[]", '"{a,b}"', "{a,b}"), ("int4range", "[1, 3]", "[1,4)"), ("jsonb", "null", None),
    ("json", '"a\\u0000"', '"a\\u0000"'), ("bytea", '"a\\u0000\\\\\\\\"', "\\x61005c5c"),
    ("bytea", '"\\\\x 41"', "\\x41"),
    ("pair", '{"b": "x"}', "(,x)"), ("pair[]", '[{"a": 1.0, "b": ""}]', '{"(1,\\"\\")"}'),
    ("text", '"a\\u0000"', ["NUL"]), ("text[]", '["a\\u0000"]', ["NUL"]), ("text", "NaN", ["NaN"]),
    ("jsonb[]", '["\\ud800"]', ["Unicode"]), ("pair", '{"c": 1}', ["no field"]),
    ("name[]", json.dumps(["a" * 64]), ["would cut"]), ("name", '"a"', "a"),
    ("money", '"12,30"', ["thousands"]), ("timestamptz", '"now o\'clock"', ["timestamp with time zone"]),
    ("int[]", "[1, [2]]", ["inner arrays"]),
    ("int[]", "[[1], [2, 3]]", ["inner arrays"]), ("int[]", "[[[[[[[1]]]]]]]", ["6 dimensions"]),
]
# What a plugin in C gives to inboxd_set_result, and the result or a part of the reason.
WRITTEN = [
    ('({ inboxd_json *l = inboxd_array(in), *o = inboxd_object(in, "lines", l); inboxd_append(l, 1); o; })',
     '{"lines":[1]}'),
    ('({ char s[] = "a"; inboxd_json *o = inboxd_object(in, s, s); *s = \'b\'; o; })', '{"a":"a"}'),
    ('({ inboxd_json *o = inboxd_object(in); for (int i = 0; i < 200; i++) '
     'inboxd_put(o, inboxd_format(in, "%d", i % 100), i); inboxd_int(inboxd_parse(in, inboxd_json_text(o)), "7"); })',
     "107"),
    ('({ inboxd_json *a = inboxd_array(in); inboxd_append(a, inboxd_array(in, a)); a; })', ["contains itself"]),
    ('inboxd_array(in, 0.0 / 0.0)', ["no NaN"]), ('inboxd_array(in, "\\xff")', ["not UTF-8"]),
    ('inboxd_query_row(in, "SELECT 1 AS a, 2 AS a")', ["same name"]), ('inboxd_decimal(in, 1, 19)', ["scale"]),
    ('inboxd_int(inboxd_query_row(in, "SELECT 1 AS a WHERE false"), "a")',
     ["inboxd_int: the query has returned no row: SELECT 1 AS a WHERE false"]),
    ('inboxd_double(inboxd_parse(in, "1e999"), NULL)', ["a double can hold"]),
    ('inboxd_scaled(inboxd_query_row(in, "SELECT \'\\"1.5\\"\'::jsonb AS a"), "a", 1)', "15"),
    ('inboxd_int(inboxd_member(inboxd_query_row(in, "SELECT \'{\\"k\\": {}}\'::jsonb AS a"), "a"), "k")',
     ["/0/a/k of the result is an object"]),
    ('inboxd_query_row(in, "SELECT $1::bytea AS y", inboxd_bytea(in, "\\\\x41", 4))', '{"y":"\\\\x5c783431"}'),
    ('inboxd_exec(in, "SELECT nowhere FROM seen WHERE n::text = $1", inboxd_member(inboxd_body(in), "s"))',
     ["nowhere"]),
]
# The plugin stores the string "1".  Each type has another text for it, and none of them fails with that of another.
TYPES = {"text": "1", "jsonb": '"1"', "json": '"1"', "bytea": "\\x31"}
INSERT = 'inboxd_queue(in, "INSERT INTO kept VALUES ($1)", inboxd_member(inboxd_body(in), "v"));'


class Conversions(Author):
    def assert_results(self, cases, bodies):
        tests = [{"properties": {"message_id": str(n)}, "body": body} for n, body in enumerate(bodies)]
        reports = documents(self.site.ctl("try", "--json", "c", self.message(tests), status=1).stdout)
        for (*given, expected), report in zip(cases, reports, strict=True):
            with self.subTest(given):
                if isinstance(expected, list):
                    self.assertIn(expected[0], report.get("reason", ""))
                else:
                    self.assertEqual((report["outcome"], report.get("stored") or None), ("done", expected))

    def test_a_member_fits_its_parameter_or_is_refused(self):
        self.site.sql("CREATE TYPE pair AS (a int, b text)")
        self.compile(plugin("""
            inboxd_node body = inboxd_body(in);
            inboxd_node row = inboxd_query_row(in, inboxd_string(body, "sql"),
                inboxd_parse(in, inboxd_string(body, "v")));
            inboxd_set_result(in, inboxd_optional(row, "t"));"""))
        self.assert_results(PARAMETERS, [{"sql": f"SELECT $1::{name}::text AS t", "v": v} for name, v, _ in PARAMETERS])

    def test_a_value_is_written_or_refused(self):
        cases = "".join(f"case {i}: return inboxd_set_result(in, {code});\n" for i, (code, _) in enumerate(WRITTEN))
        self.compile(plugin(f'switch (inboxd_int(inboxd_body(in), "n")) {{ {cases} }}'))
        self.assert_results(WRITTEN, [{"n": n, "s": "x"} for n in range(len(WRITTEN))])

    def test_an_amount_is_money_in_each_locale(self):
        """French has no dot at all, and Icelandic crowns have no decimal places."""
        self.compile(plugin("""
            inboxd_node body = inboxd_body(in);
            inboxd_exec(in, "SELECT set_config('lc_monetary', $1, true)", inboxd_string(body, "locale"));
            inboxd_set_result(in, inboxd_string(inboxd_query_row(in,
                "SELECT concat_ws(' ', $1::money::numeric, $2::money::numeric, $3::money::numeric) AS t",
                inboxd_decimal(in, 1230, 2), 12.3, inboxd_member(body, "v")), "t"));"""))
        amounts = {"de_DE.UTF-8": "12.30", "fr_FR.UTF-8": "12.30", "is_IS.UTF-8": "12"}
        for name in amounts:
            values.make_locale(name)
        cases = [(name, " ".join([amount] * 3)) for name, amount in (amounts | {"C": "12.30"}).items()]
        cases.append(("nowhere", ["lc_monetary"]))
        self.assert_results(cases, [{"locale": name, "v": "12.30"} for name, _ in cases])

    def test_a_time_is_read_by_the_settings_that_its_message_has_made(self):
        """The plugin passes a text by the lower-level header."""
        self.site.sql(f"ALTER DATABASE {self.site.name} SET timezone = 'UTC'; CREATE TABLE kept (v timestamp)")
        self.compile(plugin("""
            inboxd_node body = inboxd_body(in);
            const struct inboxd_value v = inboxd_text(inboxd_string(body, "v"));
            if (inboxd_has(body, "set"))
                inboxd_queue(in, inboxd_string(body, "set"));
            return in->host->queue(in->call, "INSERT INTO kept VALUES ($1)", 1, &v);"""))
        self.configure(workers=1, batch={"max": 100, "time": "5s"})
        zoned, dotted = {"v": "2030-01-05T14:00:00+02:00"}, {"v": "04.03.2026"}
        cases = [(zoned, "2030-01-05 12:00:00"), (zoned | {"set": "SET timezone = 'Asia/Tokyo'"}, None), (dotted, None),
                 (dotted | {"set": "SET datestyle = 'DMY'"}, "2026-03-04 00:00:00"), (dotted, None),
                 (dotted | {"set": "SET LOCAL datestyle = 'MDY'"}, "2026-04-03 00:00:00"),
                 (dotted | {"set": "SELECT 1"}, None), ({"v": "1", "set": "SET timezone = 'Asia/Tokyo'"}, None)] * 3
        for n, (body, _) in enumerate(cases):
            self.site.publish("c", body, message_id=str(n))
        self.start()
        self.site.settle(self.daemon, "c")
        self.assertCountEqual(self.site.sql("SELECT v::text FROM kept"), [(v,) for _, v in cases if v])
        self.assertCountEqual(self.site.sql("SELECT key::int FROM messaging.parked_view"),
                              [(n,) for n, (_, v) in enumerate(cases) if not v])

    def test_json_has_its_content_type_unless_the_properties_name_one(self):
        self.compile(plugin("""
            inboxd_node body = inboxd_body(in);
            inboxd_json *properties = inboxd_object(in);
            INBOXD_EACH_MEMBER (member, inboxd_member(body, "properties"))
                inboxd_put(properties, inboxd_name(member), member);
            inboxd_publish_with(in, "", "out", inboxd_member(body, "v"), properties);""",
                            more=".flags = INBOXD_PUBLISHES"))
        self.site.declare("out")
        self.configure(outbox=True)
        self.start()
        cases = [([0], {"type": "paid"}, "application/json"), ([1], {}, "application/json"),
                 ([2], {"content_type": "a/b"}, "a/b"), (3, {"type": "t"}, None)]
        for v, properties, _ in cases:
            self.send({"v": v, "properties": properties})
        self.daemon.wait_for(lambda: self.site.count("messaging.outbox") == 0, "an empty outbox")
        arrived = [(json.loads(body), got.type, got.content_type) for _, got, body in self.site.take("out")]
        self.assertCountEqual(arrived, [(v, properties.get("type"), expected) for v, properties, expected in cases])

    def test_the_log_has_no_name_that_comes_from_a_message(self):
        self.compile(plugin("""
            inboxd_node body = inboxd_body(in), row = inboxd_query_row(in, "SELECT $1::jsonb AS doc", body);
            inboxd_node in_one[] = {body, row, inboxd_member(row, "doc"), inboxd_headers(in), inboxd_options(in)};
            inboxd_int(in_one[inboxd_int(body, "n")], inboxd_string(body, "payer"));"""))
        self.start()
        for n in range(5):
            for more in {}, {"ada@example.org": "no number"}:
                key = self.send({"n": n, "payer": "ada@example.org"} | more)
                self.assertIn("ada@example.org", self.parked(key)["detail"])
        self.assertEqual(len(self.events("parked")), 10)
        self.assertNotIn("ada@", self.daemon.log())

    def test_each_member_of_a_large_object_is_found_quickly(self):
        """A search from the start for each name would take minutes."""
        self.compile(plugin("""
            inboxd_node body = inboxd_body(in);
            inboxd_json *copy = inboxd_object(in);
            INBOXD_EACH_MEMBER (member, body)
                inboxd_put(copy, inboxd_name(member), inboxd_int(body, inboxd_name(member)));
            inboxd_set_result(in, strlen(inboxd_json_text(copy)));"""))
        self.configure(handler_timeout="20s")
        body = {f"member {n:06}": n for n in range(300000)}
        self.assertEqual(int(self.attempt(body)["stored"]), len(json.dumps(body, separators=(",", ":"))))

    def test_a_composite_type_may_get_another_field(self):
        self.site.sql("CREATE TYPE pair AS (a int)")
        self.compile(plugin("""
            inboxd_node row = inboxd_query_row(in, "SELECT $1::pair AS p", inboxd_body(in));
            inboxd_queue(in, "INSERT INTO booked VALUES ($1, $2)", inboxd_key(in),
                inboxd_length(inboxd_member(row, "p")));
            """))
        self.configure(workers=1)
        self.start()
        self.assertEqual([self.booked() for _ in range(5)], [1] * 5)
        self.site.sql("ALTER TYPE pair ADD ATTRIBUTE b text")
        self.assertEqual(self.booked(), 2)


class ChangingTypes(Author):
    """The type of a column changes in each backlog.  A constraint sees each value under the type of its time."""

    def change_types(self, code, flags=0, **options):
        self.site.sql("CREATE TABLE kept (v text)")
        self.compile(plugin(code, more=f".flags = {flags}"))
        self.configure(workers=2, **options)
        self.start()
        for name, text in [*TYPES.items()] * 2:
            for _ in range(150):
                self.sent += 1
                self.site.publish("c", {"v": "1"}, message_id=f"m{self.sent}")
            self.site.sql(f"ALTER TABLE kept DROP CONSTRAINT IF EXISTS c, ALTER v TYPE {name} USING NULL, "
                          "ADD CONSTRAINT c CHECK (v::text = %s)", text)
            self.send({"v": "1"}, 2)
        self.assertEqual((self.site.count("kept"), self.events("parked")), (self.sent, []))

    def test_of_joined_rows(self):
        self.change_types(INSERT, "INBOXD_JOIN_INSERTS")
        self.assertRegex(self.site.ctl("metrics").stdout, r"(?m)^inboxd_joined_rows_total\{.*\} [1-9]")

    def test_of_a_row_that_waits_for_the_next_statement(self):
        self.change_types(INSERT + 'inboxd_exec(in, "SELECT 1");')

    def test_of_a_statement_that_stays_prepared(self):
        self.change_types('inboxd_exec(in, "SELECT 1");' + INSERT)
        self.assertTrue(self.events("statements_outdated"))

    def test_of_a_statement_that_is_parsed_each_time(self):
        self.change_types("inboxd_exec(in, \"SET LOCAL timezone = 'UTC'\");" + INSERT)

    def test_in_batches(self):
        self.change_types(INSERT + 'inboxd_queue(in, "UPDATE seen SET n = n WHERE false");', batch={"max": 100})

    def test_a_value_that_only_the_new_type_can_hold(self):
        self.site.sql("CREATE TABLE kept (v text)")
        self.compile(plugin(INSERT))
        self.configure(workers=1)
        self.start()
        self.send({"v": "1"}, 30)
        self.site.sql("ALTER TABLE kept ALTER v TYPE bytea USING NULL")
        self.send({"v": "\0"})
        self.assertEqual(self.site.sql("SELECT v::text FROM kept WHERE v IS NOT NULL"), [("\\x00",)])

    def widen_during_a_backlog(self, code, flags=0):
        self.site.sql("CREATE TABLE kept (v int)")
        self.compile(plugin(code, more=f".flags = {flags}"))
        self.configure(workers=1)
        self.start()
        for _ in range(10):  # The statement is prepared between these rounds.
            self.send({"v": 1}, 3)
        with self.site.connect() as migration:
            migration.cursor().execute("BEGIN; ALTER TABLE kept ALTER v TYPE bigint")
            for n in range(20):
                self.site.publish("c", {"v": 2**40}, message_id=f"large {n}")
            self.daemon.wait_for(lambda: self.events("parked") or self.site.value(
                "SELECT count(*) FROM pg_locks WHERE relation = 'kept'::regclass AND NOT granted "
                "AND waitstart < clock_timestamp() - interval '0.2 s'"), "a wait for the lock")
            migration.cursor().execute("COMMIT")
        self.site.settle(self.daemon, "c")
        self.assertEqual((self.site.count("kept"), self.events("parked")), (50, []))
        self.assertEqual(self.parked(self.send({"v": 2**70}))["sqlstate"], "22003")

    def test_a_large_value_waits_for_the_alter_table_that_makes_room(self):
        self.widen_during_a_backlog('inboxd_exec(in, "SELECT 1");' + INSERT)

    def test_a_large_value_of_a_joined_row_waits_for_it_too(self):
        self.widen_during_a_backlog(INSERT, "INBOXD_JOIN_INSERTS")

    def test_an_integer_is_checked_as_soon_as_its_column_holds_times(self):
        """After one message the statement is not prepared, and after two its guard follows the change."""
        for flags, count in ("0", 1), ("0", 2), ("0", 30), ("INBOXD_JOIN_INSERTS", 30):
            self.site.sql("DROP TABLE IF EXISTS kept; CREATE TABLE kept (v bigint)")
            self.compile(plugin(INSERT, more=f".flags = {flags}"))
            self.configure(workers=1)
            self.start()
            self.send({"v": 1893461201}, count)
            self.site.sql("ALTER TABLE kept ALTER v TYPE timestamptz USING to_timestamp(v)")
            self.send({"v": 1893461201}, 2)
            self.assertEqual(self.site.sql("SELECT extract(epoch FROM v), count(*) FROM kept GROUP BY 1"),
                             [(1893461201, count + 2)])
            self.daemon.stop()

    def test_within_one_message(self):
        self.site.sql("CREATE TABLE kept (v text); CREATE SCHEMA other; CREATE TABLE other.kept (v jsonb)")
        self.compile(plugin(INSERT + INSERT + 'inboxd_queue(in, "SET LOCAL search_path = other");' + INSERT))
        self.start()
        self.send({"v": "1"}, 10)
        self.assertEqual(self.site.sql("SELECT v, count(*) FROM kept GROUP BY 1 UNION ALL "
                                       "SELECT v::text, count(*) FROM other.kept GROUP BY 1"), [("1", 20), ('"1"', 10)])
