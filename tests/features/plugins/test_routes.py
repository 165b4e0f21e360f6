# SPDX-License-Identifier: MIT
"""A plugin has a function for each route.  In Rust and Go, it reads and sends its own types."""
import base64
import gzip
import json
import os
import random
import shutil

from author import Author, booking, built, documents
from harness import run

VALUES = {"one": 1, "two": 2, "call": 3}


class Routed:
    def setUp(self):
        super().setUp()
        shutil.copy(built("routed", self.language), self.handlers / "p.so")

    def route(self, *names, **options):
        self.configure(route="property:type", routes={name: {} for name in names} | {"ping": "ignore"}, **options)

    def test_each_message_of_a_mixed_backlog_runs_the_function_of_its_route(self):
        chance = random.Random(1)
        for options in {}, {"batch": {"max": 20}}, {"concurrency": 8}, {"order": {"entity": "json:/entity"}}:
            self.site.sql("TRUNCATE booked")
            self.route(*VALUES, workers=1, **options)
            sent = {f"{options}{n}": chance.choice(list(VALUES)) for n in range(60)}
            for key, name in sent.items():
                self.site.publish("c", {"entity": chance.randrange(3)}, message_id=key, type=name)
            self.start()
            self.site.settle(self.daemon, "c")
            self.daemon.stop()
            self.assertEqual(dict(self.site.sql("SELECT * FROM booked")), {k: VALUES[v] for k, v in sent.items()})
            said = [line for line in self.daemon.log().splitlines() if "text=said" in line]
            self.assertEqual(len([line for line in said if " key=" in line]), list(sent.values()).count("two"))
            self.assertEqual(len([line for line in said if " key=" not in line]), 1, "one instance is opened")

    def test_a_name_may_have_its_consumer_or_be_one(self):
        self.route("one", more={"d": {"queue": "d", "handler": "p", "route": "json:/t", "routes": {"one": {}}},
                                "call": {"queue": "call", "handler": "p"}})
        self.start()
        self.send({"t": "one"}, queue="d")
        self.send(queue="call")
        self.assertEqual(self.site.sql("SELECT * FROM booked ORDER BY 1"), [("m1", 2), ("m2", 3)])

    def test_a_route_without_a_function_is_refused(self):
        for names, hint in (("one", "cal"), 'for "cal".*did you mean "call"'), (("#",), 'for "#".*add that name'):
            self.route(*names)
            said = run([self.site.build.inboxd, "-c", self.site.config, "--check"], os.EX_CONFIG).stderr
            self.assertRegex(said, "(?s)has no function " + hint)


class Typed(Routed):
    def run_all(self, route, messages):
        self.route(route, outbox=True, retry={"immediate": 0, "delays": ["1m"]})
        tests = [m | {"properties": {"message_id": str(n), "type": route} | m.get("properties", {})}
                 for n, m in enumerate(messages)]
        done = self.site.ctl("try", "--json", "c", self.message(tests), status=None)
        return documents(done.stdout)

    def test_a_body_goes_into_a_struct_and_on_as_json(self):
        order = {"id": 2**64 - 1, "lines": [{"cents": 1}], "unknown": 1}
        text = json.dumps(order, indent=1)
        packed = {"body_base64": base64.b64encode(gzip.compress(text.encode())).decode(),
                  "properties": {"content_encoding": "gzip"}}
        for report in self.run_all("typed", [{"body": order}, packed, {"body": "\ufeff" + text}]):
            sent, = report["sent"]
            self.assertEqual(sent["body"], {"id": 2**64 - 1, "note": None, "lines": [{"cents": 1}, {"cents": 5}]})
            self.assertEqual(sent["properties"]["content_type"], "application/json")

    def test_a_body_that_does_not_fit_is_rejected_with_the_place(self):
        cases = [({"id": 1, "lines": [{"cents": 1}, {"cents": wrong}]}, "/lines/1/cents of the body does not fit")
                 for wrong in ("7", None, 1.5, 2**31, True, [], [[1]], {}, {"a": {}})]
        cases += [({"lines": [{"cents": 1}, {}], "id": 1}, "/lines/1 of the body does not fit: .*cents"),
                  ({"id": 1, "lines": [None]}, "/lines/0 of the body does not fit"),
                  ({"id": 1, "lines": {"cents": 1}}, "/lines of the body does not fit"),
                  ({"id": -1, "lines": []}, "/id of the body does not fit"),
                  ({"lines": []}, ": the body does not fit: .*id"), (7, ": the body does not fit")]
        texts = [(json.dumps(body, **form), reason) for body, reason in cases
                 for form in ({}, {"indent": 2}, {"separators": (",", ":")})] + [("{", "the body is not JSON")]
        reports = self.run_all("typed", [{"body": text} for text, _ in texts])
        for (text, reason), report in zip(texts, reports, strict=True):
            self.assertRegex(f"{report['outcome']} {report.get('reason')}", "^reject .*" + reason, text)

    def test_a_type_that_is_written_as_a_string_reaches_a_column_without_quotes(self):
        self.route("plain")
        self.site.ctl("try", "c", self.message({"message": {"properties": {"message_id": "m", "type": "plain"}},
                                                "queries": {"SELECT * FROM booked": "express|7"}}))

    def test_usual_errors_have_their_outcomes(self):
        reports = self.run_all("usual", [{"body": {"do": what}} for what in ("other", "wrapped", "refused")])
        self.assertEqual([report["outcome"] for report in reports], ["retry", "reject", "reject"])
        self.assertEqual(reports[1]["reason"], "outer: inner")

    def test_the_log_has_nothing_of_a_body(self):
        self.route("typed", "usual", outbox=True)
        self.start()
        self.site.publish("c", {"id": "private"}, message_id="1", type="typed")
        self.site.publish("c", {"do": "refused"}, message_id="2", type="usual")
        self.assertIn("/id of the body", self.parked("1")["detail"])
        self.assertIn("private", self.parked("2")["last_attempts"][0]["error"])
        self.assertNotIn("private", self.daemon.log())


class C(Routed, Author):
    language = "c"

    def test_the_plugins_own_handle_takes_the_other_routes(self):
        self.compile(booking(7, "1", "static int none(inboxd_context *in) { return inboxd_reject(in, \"own\"); }"
                                     'static const struct inboxd_route routes[] = {{"one", none}, {0}};',
                             ".routes = routes"))
        self.route("one", "#")
        self.start()
        self.site.publish("c", {}, message_id="first", type="one")
        self.assertEqual((self.booked(), self.parked("first")["detail"]), (7, "own"))


class Cxx(Routed, Author):
    language = "c++"


class Rust(Typed, Author):
    language = "rust"


class Go(Typed, Author):
    language = "go"

    def test_no_way_to_name_a_field_lets_a_missing_value_become_zero(self):
        whole = {"cents": 1, "t": 2, "T": 3, "q": "4"}
        good = [whole, whole | {"note": None}, {"CENTS": 1, "t": 2, "T": 3, "Q": "4"}]
        bad = [whole | {"q": "null"}, *(whole | {name: None} for name in whole),
               *({other: whole[other] for other in whole if other != name} for name in whole)]
        reports = self.run_all("fields", [{"body": body} for body in good + bad])
        self.assertEqual([report["outcome"] for report in reports], ["done"] * len(good) + ["reject"] * len(bad))

    def test_a_type_that_reads_itself_is_rejected_with_its_place(self):
        good = {"id": 1234567, "times": ["2030-01-31T08:00:00Z"], "sums": {"a": 1}}
        cases = [({}, "^done"), ({"times": good["times"] + ["soon"]}, "^reject .*/times/1 of the body"),
                 ({"sums": {"a": 1, "b": "seven"}}, "^reject .*/sums/b of the body .*int cannot hold this string"),
                 ({"names": {"7": "a"}}, "^done"), ({"names": {"x": "a"}}, "^reject .*/names/x of the body"),
                 ({"patch": None, "count": "007", "loose": [2**53 + 1]}, rf"^done .*1 7 \[{2**53 + 1}\]"),
                 ({"count": 7}, "^reject .*/count of"), ({"held": {}}, "^reject .*/held of"),
                 ({"line": 1}, "^reject .*/line of"), ({"line": {"cents": 1}, "held": {"cents": 1}}, "^done"),
                 ({"id": "1"}, "^reject .*/id of the body"), ({"sums": [1]}, "^reject .*/sums of the body")]
        reports = self.run_all("readers", [{"body": good | change} for change, _ in cases])
        for (change, reason), report in zip(cases, reports, strict=True):
            self.assertRegex(f"{report['outcome']} {report.get('reason')} {report.get('stored')}", reason, change)

    def test_columns_and_options_go_into_the_usual_types(self):
        hour, noon = 3600 * 10**9, "2030-01-31T12:00:00.5Z"
        good = [("Time", "date '2030-01-31'", "2030-01-31T00:00:00Z"), ("Time", f"timestamp '{noon}'", noon),
                ("Time", f"timestamptz '{noon}'", noon), ("Time", "NULL::date", None),
                ("Days", "ARRAY[date '2030-01-31']", ["2030-01-31T00:00:00Z"]),
                ("Span", "interval '15 min'", hour // 4), ("Span", "interval '-0.5 s'", -10**9 // 2),
                ("Span", "interval '2 days'", 48 * hour), ("Span", "interval '-1 day 3 h'", -21 * hour),
                ("Span", "interval '1 day -100 h'", -76 * hour), ("Bytes", r"bytea '\x00ff'", "AP8="),
                ("Bytes", "'abcd'::text", "YWJjZA=="), ("Bytes", "'{}'::jsonb", "e30="),
                ("Plain", """'"abc"'::jsonb""", "abc"),
                ("Text", "'x'::text", {"String": "x", "Valid": True}),
                ("Text", "NULL::text", {"String": "", "Valid": False}),
                ("Text", "ARRAY[1, 2]", {"String": "{1,2}", "Valid": True}),
                ("Whole", 2**53 + 1, {"Int64": 2**53 + 1, "Valid": True}),
                ("Real", "1.5", {"Float64": 1.5, "Valid": True}),
                ("Moment", f"timestamp '{noon}'", {"Time": noon, "Valid": True}),
                ("Document", f"""'{{"at": "{noon}"}}'::jsonb""", {"At": noon})]
        bad = [("Time", "date 'infinity'"), ("Time", "time '12:00'"), ("Span", "interval '1 month'"),
               ("Span", "interval '200000 days'"), ("Span", "interval '3000000 h'"), ("Span", "''::text"),
               ("Whole", "1.5"), ("Moment", "'soon'::text"), ("Days", """'["2030-01-31"]'::jsonb"""),
               ("Document", """'{"at": "2030-01-31"}'::jsonb""")]
        reports = self.run_all("columns", [{"body": {"sql": f"SELECT {c[1]} AS {c[0]}"}} for c in good + bad])
        for (name, column, *wanted), report in zip(good + bad, reports, strict=True):
            if wanted:
                (row, n_nulls), delay = (report["sent"][0][member] for member in ("body", "delay"))
                self.assertEqual((row[name], n_nulls, delay), (*wanted, 2, "90m"), column)
            else:
                self.assertRegex(f"{report['outcome']} {report.get('reason')}", f"^reject .*/{name.lower()}", column)
