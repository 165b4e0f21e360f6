# SPDX-License-Identifier: MIT
"""The handler sql stores what a plugin stores."""
import json
import random
import shutil

import values
from author import Author, built
from harness import run

# Each type also gets some of these, which were not made for it.
STRANGERS = ['"cus_1"', '"15550100"', '"true"', '"{\\"a\\": 1}"', '"\\\\x00ff10"', '"a\\u0000"', '"12.30"', "12.30",
             "3.0", "1e2", "true", '["a", "b c"]', "[[1], [2]]", "[1, [2]]", "[]", '{"id": 1}', '{"a": null}', "NaN"]
MSGPACK = b"\x95\xa4true\xc3\x07\xc4\x04\\x41\x92\xa1a\x01"
PROTOBUF = b"\x0a\x04true\x10\x07\x1a\x04\\x41"
HEADERS = {"s": "true", "n": 7, "b": True, "t": {"l": [1, "x"]}}
# A source, a body, the parameter's type, and what is stored.  False: the message fails.
SOURCES = [
    ("json:/v", '{"v": ["a", "b c"]}', "text[]", '{a,"b c"}'), ("json:/v", '{"v": "{a,b}"}', "text[]", "{a,b}"),
    ("json:/v", '{"v": "cus_1"}', "jsonb", '"cus_1"'), ("json:/v", '{"v": "15550100"}', "jsonb", '"15550100"'),
    ("json:/v", '{"v": "true"}', "document", '"true"'), ("json:/v", '{"v": "null"}', "json", '"null"'),
    ("json:/v", '{"v": "\\\\x00ff10"}', "bytea", "\\x00ff10"),
    ("json:/v~", '{"v": "{\\"a\\": 1}"}', "jsonb", '{"a": 1}'), ("header:s", "", "text::jsonb", "true"),
    ("json:/w", '{"v": 1}', "jsonb", None), ("required:json:/w", '{"v": 1}', "jsonb", False),
    ("first:json:/w|header:s", "{}", "jsonb", '"true"'), ("first:header:w|json:/0", "[1]", "jsonb", "1"),
    ("body", '{"a": 1}', "jsonb", '{"a": 1}'), ("body", "a\\b", "text", "a\\b"),
    ("body", "\\x41", "bytea", "\\x5c783431"), ("body", "\\x41", "blob", "\\x5c783431"),
    ("header:s", "", "jsonb", '"true"'), ("header:n", "", "jsonb", "7"), ("header:b", "", "jsonb", "true"),
    ("property:type", "", "jsonb", '"1"'), ("property:priority", "", "jsonb", "2"),
    ("headers", "", "jsonb", json.dumps(HEADERS, sort_keys=True)),
    ("msgpack:/0", MSGPACK, "jsonb", '"true"'), ("msgpack:/1", MSGPACK, "jsonb", "true"),
    ("msgpack:/2", MSGPACK, "jsonb", "7"), ("msgpack:/3", MSGPACK, "bytea", "\\x5c783431"),
    ("msgpack:/4", MSGPACK, "text[]", "{a,1}"),
    ("protobuf:1:string", PROTOBUF, "jsonb", '"true"'), ("protobuf:2:int32", PROTOBUF, "jsonb", "7"),
    ("protobuf:3:bytes", PROTOBUF, "bytea", "\\x5c783431"),
]


def sql(statement, parameters, **options):
    return {"handler": "sql", "options": {"statement": statement, "parameters": parameters, **options}}


class SqlValues(Author):
    def setUp(self):
        super().setUp()
        self.site.sql(values.DEFINITIONS)

    def configure_routes(self, routes, by):
        shutil.copy(built("trip", "c"), self.handlers / "p.so")
        consumer = {"queue": "s", "route": by, "routes": routes, "workers": 1, "retry": {"immediate": 0, "delays": []}}
        self.configure({"s": consumer}, workers=1, outbox=True)

    def test_each_value_is_stored_as_by_a_plugin(self):
        rng = random.Random(values.SEED)
        values.use_unusual_settings(self.site)
        routes, cases, bodies = {}, [], []
        for number, (of, _) in enumerate(values.types(rng)):
            self.site.sql(f"CREATE TABLE c_{number} (id int, v {of.into or of.name}); "
                          f"CREATE TABLE s_{number} (LIKE c_{number})")
            routes[f"r{number}"] = sql(f"INSERT INTO s_{number} VALUES ($1, $2)", ["json:/id", "json:/v"])
            own = [given or "null" for given, in self.site.sql(
                f"SELECT to_jsonb(v::{of.name})::text FROM unnest(%s::text[]) v", [*of.values, None])]
            for given in own + rng.sample(STRANGERS, 4):
                if rng.random() < values.SHARE:
                    head = json.dumps({"way": "queued", "id": len(cases), "route": f"r{number}",
                                       "insert": f"INSERT INTO c_{number} VALUES ($1, $2)"})
                    bodies.append(f'{head[:-1]}, "v": {given}}}'.encode())
                    cases.append(f"{given:.100} as {of.into or of.name}")
        self.configure_routes(routes, "json:/route")
        for id, body in enumerate(bodies):
            for queue in "cs":
                self.site.publish(queue, body, message_id=str(id))
        self.start()
        self.site.settle(self.daemon, "c", "s")
        by_plugin, by_sql = (dict(row for n in range(len(routes))
                                  for row in self.site.sql(f"SELECT id, v::text FROM {queue}_{n}")) for queue in "cs")
        wrong = [f"{case}: {by_sql.get(id, 'refused')!r:.100} instead of {by_plugin.get(id, 'refused')!r:.100}"
                 for id, case in enumerate(cases) if by_sql.get(id, False) != by_plugin.get(id, False)]
        self.assertEqual(len(wrong), 0, f"of {len(cases)} values with SEED={values.SEED}:\n" + "\n".join(wrong))
        self.assertGreater(len(by_sql), len(cases) / 2)
        self.assertEqual(self.site.count("messaging.parked"), 2 * (len(cases) - len(by_sql)))

    def test_each_source_has_its_kind(self):
        self.site.sql("CREATE TABLE kept (id text, v text)")
        cases = {f"{n} {is_typed}": (source, body, name, is_typed, stored)
                 for n, (source, body, name, stored) in enumerate(SOURCES) for is_typed in (True, False)}
        self.configure_routes({id: sql(f"INSERT INTO kept VALUES ($1, $2::{name}::text)", ["message_id", source],
                                       **({"typed": True} if is_typed else {}))
                               for id, (source, _, name, is_typed, _) in cases.items()}, "message_id")
        for id, (_, body, *_) in cases.items():
            self.site.publish("s", body, message_id=id, headers=HEADERS, type="1", priority=2)
        self.start()
        self.site.settle(self.daemon, "s")
        stored = dict(self.site.sql("SELECT * FROM kept"))
        self.assertEqual([(case, stored.get(id, False)) for id, case in cases.items()
                          if stored.get(id, False) != case[-1]], [])

    def test_plain_inserts_are_joined_beside_a_refused_value(self):
        self.site.sql("CREATE TABLE kept (id int, name text, doc jsonb, paid money)")
        self.configure(workers=1, batch={"time": "5s"},
                       **sql("INSERT INTO kept VALUES ($1, $2, $3, $4)", [f"json:/{n}" for n in range(4)]))
        for n in range(100):
            self.site.publish("c", [float(n), "\0" if n == 50 else "a", str(n), 12.5], message_id=str(n))
        self.start()
        self.site.settle(self.daemon, "c")
        self.assertEqual(self.site.sql("SELECT id, name, doc, paid::numeric FROM kept ORDER BY id"),
                         [(n, "a", str(n), 12.5) for n in range(100) if n != 50])
        self.assertIn("parameter $2: a value has a NUL", self.parked("50")["detail"])
        self.assertRegex(self.site.ctl("metrics").stdout, r"(?m)^inboxd_joined_rows_total\{.*\} [1-9]")

    def test_a_value_that_a_later_statement_refuses_leaves_nothing_in_a_batch(self):
        self.site.sql("CREATE TABLE kept (tags text[])")
        statements = [{"statement": "INSERT INTO booked VALUES ($1)", "parameters": "message_id"},
                      {"statement": "INSERT INTO kept VALUES ($1)", "parameters": "json:"}]
        self.configure(workers=1, batch={"max": 100, "time": "5s"}, handler="sql",
                       options={"statements": statements})
        for n in range(30):
            self.site.publish("c", ["a", ["b"] if n % 10 == 5 else "b"], message_id=str(n))
        self.start()
        self.site.settle(self.daemon, "c")
        self.assertCountEqual(self.site.sql("SELECT id::int FROM booked"), [(n,) for n in range(30) if n % 10 != 5])
        self.assertEqual((self.site.count("kept"), self.site.count("messaging.parked")), (27, 3))

    def test_results_comparisons_and_dates_get_converted_values(self):
        self.site.sql("CREATE TABLE kept (id text PRIMARY KEY, days date[])")
        self.configure(dedup="own_key", **sql(
            "INSERT INTO kept VALUES ($1, $2) ON CONFLICT DO NOTHING", ["json:/id", "json:/days"],
            compare="SELECT days = $2 FROM kept WHERE id = $1"))
        self.start()
        keys = [self.send({"id": id, "days": [day]}) for id, day in
                [("a", "2027-01-02"), ("a", "2027-01-02"), ("a", "2027-01-03"), ("b", "04.03.2026")]]
        self.assertEqual(self.site.sql("SELECT id, days::text FROM kept"), [("a", "{2027-01-02}")])
        self.assertEqual(self.parked(keys[2])["reason"], "mismatch")
        self.assertIn("day and month can be swapped", self.parked(keys[3])["detail"])
        self.assertEqual(self.site.count("messaging.parked"), 2)
        self.configure(**sql("SELECT $1::jsonb = '\"1\"'", "json:/v", result=True))
        self.assertEqual(self.attempt({"v": "1"})["stored"], "t")

    def test_typed_false_is_refused_with_the_next_step(self):
        self.configure(**sql("SELECT $1::jsonb", "json:/v", typed=False))
        done = run([self.site.build.inboxd, "-c", self.site.config, "--check"], 78)
        self.assertRegex(done.stdout + done.stderr, r"remove this option.*\$1::text::jsonb")

    def test_binary_headers_are_written_as_a_bytea_is(self):
        self.site.sql("CREATE TABLE kept (v jsonb)")
        self.configure(**sql("INSERT INTO kept VALUES ($1)", "headers"))
        self.site.publish("c", "", message_id="a", headers={"a": b"\xff\x01", "b": [b"\0\1"], "c": b"text", "d": "\0"})
        self.start()
        self.site.settle(self.daemon, "c")
        self.assertEqual(self.site.sql("TABLE kept"),
                         [({"a": "\\xff01", "b": ["\\x0001"], "c": "text", "d": "\\x00"},)])

    def test_large_json_needs_no_tree_unless_its_type_has_parts(self):
        self.site.sql("CREATE TABLE kept (doc json, list int[])")
        self.configure(worker={"memory_max": "64MiB"},
                       **sql("INSERT INTO kept VALUES ($1, $2)", ["json:/a", "json:/b"]))
        self.start()
        self.send({"a": [0] * 300000, "b": [1]})
        self.assertEqual(self.site.sql("SELECT json_array_length(doc), list FROM kept"), [(300000, [1])])
        self.assertIn("raise worker.memory_max", self.parked(self.send({"b": [0] * 300000}))["detail"])
