# SPDX-License-Identifier: MIT
"""Handlers that were built with the header of a release, or written for it, work as they did."""
import base64
import collections
import contextlib
import datetime
import decimal
import hashlib
import json
import re
import shutil
import struct
import unittest

from header import LANGUAGES, PRESENT, RELEASED
from harness import HttpServer, Site, present, run
from release import HERE, RECORDINGS, built, may_build

SOURCES = HERE / "handlers"
FIRST, SECOND = RELEASED[:2]

TABLES = """CREATE TABLE effect (consumer text, id text, data bytea,
                                 mark text DEFAULT nullif(current_setting('test.mark', true), ''))"""
BODY = '{"n": 1.50, "nothing": null}'
# RabbitMQ 4 sorts headers by name, so the first one is also the first in that order.
PROPERTIES = {"priority": 4, "headers": {"amount": -5, "price": decimal.Decimal("1.25"),
                                         "at": datetime.datetime(2023, 11, 14, 22, 13, 20)}}
OPTIONS = {"statement": "SELECT $1::bytea", "source": "json:/n", "list": ["a", "b"], "map": {"a/b": "1", "c": "2"}}
FREE_OPTIONS = {**OPTIONS, "source": "cloudevents", "deep": [{"list": ["x", "007"]}, []], "nothing": None,
                "word": "null"}

# The handlers in handlers/ must note these facts.
COMMON_FACTS = {
    "option list/1": "b", "option map/a~1b": "1", "option list": "NULL", "option missing": "NULL",
    "option_count list": "2", "option_count report": "1", "option_count missing": "0",
    "option_name map 0": "a/b", "option_name map 9": "NULL", "prepare n": "1", "prepare type": "17",
    "get json": "1.50", "get null": "NULL", "get header": "-5", "body": BODY, "header_kind": "5", "header_int": "1",
    "header_int value": "-5", "header_int timestamp": "1700000000", "header_float": "125", "header_name": "amount",
    "property_int": "4", "redelivered": "0", "batch_size": "1", "batch_item": "1", "is_failed": "0",
    "rows_count": "2", "rows_columns": "3", "rows_affected": "2", "bytea binary": r"\x615c00ff",
    "bytea plain": r"\x6162", "bytea absent": "NULL", "savepoint": "0", "exec error": "2",
    "is_failed after error": "1", "close state": "42"}
FIRST_FACTS = {
    **COMMON_FACTS, "check conn": "0", "check exec": "2", "check body": "NULL", "option deep": "007",
    "option null": "NULL", "option quoted null": "null", "option root": "NULL", "option_count null": "0",
    "option_count empty": "0", "option_count root": "8", "option_name root": "report", "bytea text": r"\x5c00ff",
    "long type": "2"}
SECOND_FACTS = {
    **COMMON_FACTS, "option_number": "2000", "consumer_option": "1048576", "watch": "0", "idle": "0",
    "header_text": "-5", "key": "read", "message_json": "1", "conn": "1", "transaction": "1", "time_left": "1",
    "trace": "0", "bytea as text": "ab", "after_commit": BODY}


def calls_of(source):
    """Returns the functions of the host that a source of handlers/ calls."""
    text = source.read_text()
    if '"common.h"' in text:
        text += (SOURCES / "common.h").read_text()
    return set(re.findall(r"host->(\w+)\(", text))


def headers_for(source, first):
    """Returns the headers from `first` on that have all functions of a source.  The present header must have them."""
    return [h for h in RELEASED[RELEASED.index(first):] if calls_of(source) <= set(h.functions)] + [PRESENT]


def idempotency_key(consumer, key, step):
    """Computes an idempotency key.  The formula must never change, because other systems have stored such keys."""
    data = b"".join(struct.pack(">I", len(value)) + value for value in (consumer.encode(), key, step))
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip("=")


class Handlers(unittest.TestCase):
    """Provides a site, and a directory for handlers.  Each consumer has a queue of its own name."""
    maxDiff = None

    def setUp(self):
        self.site = Site("handlers")
        self.addCleanup(self.site.close)
        self.site.sql(TABLES)
        self.handlers = self.site.directory / "handlers"
        self.handlers.mkdir(mode=0o755)
        self.build = present()
        self.consumers = {}

    def add(self, name, header, source, *arguments, language="c", **consumer):
        """Builds a handler, and gives it a consumer."""
        header.compile_handler(self.handlers / f"{name}.so", *arguments, source, language=language)
        self.consumers[name] = {"handler": name, **consumer}

    def report(self, name):
        return str(self.site.directory / f"{name}.facts")

    def facts(self, name):
        with contextlib.suppress(FileNotFoundError), open(self.report(name)) as file:
            return dict(line.rstrip("\n").split("=", 1) for line in file)
        return {}

    def configure(self):
        consumers = {name: {"queue": name, "workers": 1, **consumer} for name, consumer in self.consumers.items()}
        self.config = self.site.configure({"handlers": {"directory": str(self.handlers)}, "consumers": consumers,
                                           "database": {"schema": "stored"}}, self.build)

    def install(self):
        self.configure()
        self.site.declare(*self.consumers)
        self.site.ctl("migrate", build=self.build)

    def inboxd(self, *arguments, status=0):
        done = run([self.build.inboxd, "-c", self.config, *arguments], status)
        return done.stdout + done.stderr

    def settle(self, daemon):
        """Waits until each message is done or has failed."""
        daemon.wait_for(lambda: not any(map(self.site.queued, self.consumers))
                        and not self.site.value("SELECT count(*) FROM stored.parked WHERE state = 'waiting'"),
                        "the end of all messages")

    def effects(self, name):
        return collections.Counter(id for id, in self.site.sql("SELECT id FROM effect WHERE consumer = %s", name))

    def stored(self, columns, table, name):
        """Returns columns of a consumer's rows.  The first release has the consumer's name in `identity`."""
        return sorted(self.site.sql(
            f"SELECT {columns} FROM stored.{table} t JOIN stored.consumer c ON c.id = t.consumer "
            "WHERE coalesce(to_jsonb(c) ->> 'name', to_jsonb(c) ->> 'identity') = %s", name))


class Declarations(Handlers):
    """Each name of a released header has the same meaning today.  All of this is generated from the header."""

    def test_structs_have_their_fields_with_the_same_types_and_offsets(self):
        for header in RELEASED:
            lines = ["#include <inboxd/handler.h>"]
            for name, body in header.structs.items():
                lines.append(f"extern struct {name} new_{name}; extern struct old_{name} {{{body}}} old_{name};")
                for field in header.fields(name):
                    lines.append(f"_Static_assert(__builtin_types_compatible_p(__typeof__(old_{name}.{field}), "
                                 f'__typeof__(new_{name}.{field})), "{name}.{field} has another type");')
                    # inboxd has separate code for the first layout of inboxd_host and inboxd_handler.
                    if header != FIRST or name not in ("inboxd_host", "inboxd_handler"):
                        lines.append(f"_Static_assert(offsetof(struct old_{name}, {field}) == "
                                     f'offsetof(struct {name}, {field}), "{name}.{field} has moved");')
            with self.subTest(header.name):
                self.assertLessEqual({"inboxd_value", "inboxd_host", "inboxd_handler"}, set(header.structs))
                PRESENT.compile(self.site.directory / "structs.o", "-c", "-", input="\n".join(lines))

    def test_macros_and_constants_are_there_with_the_same_values(self):
        for header in RELEASED:
            lines = ["#include <inboxd/handler.h>", "#include <stdio.h>", "int main(void) {"]
            lines += [f"#ifndef {name}\n#error {name} is gone\n#endif" for name in header.macros]
            lines += [f"(void){name};" for name in header.inline_functions]
            lines += [f'printf("{name} %lld\\n", (long long){name});' for name in header.constants]
            program = self.site.directory / "constants"
            with self.subTest(header.name):
                values = []
                for used in header, PRESENT:
                    used.compile(program, "-", input="\n".join(lines) + "}")
                    values.append({name: int(value) for name, value in map(str.split,
                                                                           run([program]).stdout.splitlines())})
                old, new = values
                self.assertLessEqual(old.pop("INBOXD_ABI_MINOR"), new.pop("INBOXD_ABI_MINOR"))
                self.assertEqual(old["INBOXD_REJECT"], 2)
                self.assertEqual(old, new)

    def test_each_field_of_the_host_leads_to_the_function_of_its_name(self):
        symbols = collections.defaultdict(set)
        for line in run(["nm", "--defined-only", self.build.inboxd]).stdout.splitlines():
            address, _, name = line.split()
            symbols[int(address, 16)].add(re.sub(r"^(lend|first|either)_", "", name))
        for header in *RELEASED, PRESENT:
            source = """
                #define _GNU_SOURCE
                #include <dlfcn.h>
                #include <inboxd/handler.h>
                #include <stdio.h>
                #define SHOW(field) if (INBOXD_HAS(host, field) && dladdr((void *)host->field, &info) != 0) \\
                        fprintf(stderr, "field " #field " %%td\\n", (char *)host->field - (char *)info.dli_fbase);
                static int32_t show(const struct inboxd_host *host, struct inboxd_call *call)
                {
                        Dl_info info;
                        (void)call;
                        %s
                        return INBOXD_DONE;
                }
                INBOXD_HANDLER(.check = show, .handle = show)
                """ % "".join(f"SHOW({name})" for name in header.functions)
            with self.subTest(header.name):
                header.compile_handler(self.handlers / "show.so", "-", input=source)
                self.consumers = {"show": {"handler": "show"}}
                self.configure()
                found = dict(re.findall(r"^field (\w+) (\d+)$", self.inboxd("--check"), re.M))
                self.assertEqual(list(found), header.functions)
                self.assertEqual({name: symbols[int(at)] for name, at in found.items()
                                  if name not in symbols[int(at)]}, {})

    def test_the_handlers_of_these_tests_call_each_function(self):
        for header in *RELEASED, PRESENT:
            usable = [calls for calls in map(calls_of, SOURCES.glob("*.c")) if calls <= set(header.functions)]
            self.assertEqual(set(header.functions).difference(*usable), set(), header.name)

    def test_the_first_handler_uses_each_macro_of_its_header(self):
        text = (SOURCES / "first.c").read_text()
        self.assertEqual([name for name in FIRST.macros if name not in text], ["INBOXD_ABI_MINOR", "INBOXD_HANDLER_H"])


class FirstHeader(Handlers):
    source = SOURCES / "first.c"

    def add_first(self, name, header, *arguments, language="c", **options):
        self.add(name, header, self.source, *arguments, language=language, batch={"time": "5s"},
                 options={"report": self.report(name), **FREE_OPTIONS, **options})

    def run_each_function(self, headers):
        variants = {f"{kind}_{header.name}": (header, kind) for header in headers for kind in (*LANGUAGES, "conn")}
        for name, (header, kind) in variants.items():
            if kind == "conn":
                self.add_first(name, header, "-DFLAGS=INBOXD_USES_CONN")
            else:
                self.add_first(name, header, language=kind)
        self.install()
        slow = [f"slow {i}" for i in range(8)]
        for name in variants:
            for id in slow:
                self.site.publish(name, "slow", message_id=id)
        daemon = self.site.start(self.build)
        self.settle(daemon)
        for name in variants:
            for id in "read", "retry", "reject", "large", "long type":
                self.site.publish(name, BODY, message_id=id, **PROPERTIES)
        self.settle(daemon)
        self.assertEqual(daemon.stop(), 0)
        self.assertIn("the message was read", daemon.log())

        for name, (header, kind) in variants.items():
            with self.subTest(name):
                key, = [key for key, in self.stored("key", "result", name) if key.endswith(b"read")]
                self.assertEqual(self.facts(name), {**FIRST_FACTS, "conn": str(int(kind == "conn")),
                                                    "idempotency_key": idempotency_key(name, key, b"step")})
                self.assertEqual(self.site.value("SELECT data FROM effect WHERE consumer = %s AND id = 'copied'", name),
                                 b"\\\0\xff")
                done, failed, results = [*slow, "read", "copied", "retry"], ["never"], [("text/plain", 4)]
                # The manual names the differences for a source that is built again.
                if header == FIRST:
                    done += ["large", "long type"]
                    results.insert(0, ("", 2 << 20))
                else:
                    failed += ["the result is larger than max_result_bytes = 1048576",
                               "the result's content type is longer than 127 bytes"]
                self.assertEqual(self.effects(name), collections.Counter(done))
                self.assertEqual([detail for detail, in self.stored("detail", "parked", name)], failed)
                self.assertEqual(self.stored("content_type, length(data)", "result", name), results)
                marked = self.site.value("SELECT count(mark) FROM effect WHERE consumer = %s", name)
                self.assertEqual(marked > 1, header == FIRST and kind != "conn", marked)

    def test_each_function_works(self):
        self.run_each_function(headers_for(self.source, FIRST))

    def test_the_release_itself_gives_the_expected_results(self):
        self.build = built(FIRST.name)
        self.run_each_function([FIRST])

    def test_wrong_options_are_reported_with_their_places(self):
        for header in headers_for(self.source, FIRST):
            with self.subTest(header.name):
                self.add_first("first", header, lits=1, map={"x/y~": 1}, source="jsn:/n", statement="COMMIT")
                self.configure()
                errors = self.inboxd("--check", status=78)
                lines = self.config.read_text().splitlines()
                for word, error in [("lits", 'this handler has no option "lits"; did you mean list?'),
                                    ("x/y~", 'this handler has no option "x/y~"; it has a/b, c'),
                                    ("source", '"jsn:/n" is no source'),
                                    ("statement", "the transaction belongs to inboxd")]:
                    number = next(i for i, line in enumerate(lines, 1) if line.strip().startswith(word + ":"))
                    self.assertRegex(errors, rf"inboxd.yaml:{number}:\d+: consumers.first.options.\S+ "
                                     + re.escape(error))

    def test_each_command_takes_it(self):
        self.add_first("first", FIRST)
        self.install()
        self.inboxd("--check")
        self.inboxd("--check", "--connect")
        self.assertEqual(self.facts("first")["close state"], "42")
        self.assertIn("007", self.inboxd("--print-config"))
        self.assertNotIn("allOf", json.loads(self.inboxd("--print-schema"))["definitions"]["consumer"])
        self.assertRegex(self.site.ctl("doctor", status=None).stdout, "(?m)^0 errors")
        self.site.ctl("try", "first", "-", "--body", "--id", "read", "--routing-key", "tried", "--query",
                      "SELECT count(*) FROM effect WHERE consumer = 'tried'", "--value", "2", input=BODY)
        self.consumers["first"]["options"]["statement"] = "SELECT FROM missing"
        self.configure()
        self.assertRegex(self.inboxd("--check", "--connect", status=78), 'options.statement: .*"missing"')

    def test_a_reload_changes_between_the_layouts(self):
        self.add("changing", SECOND, SOURCES / "plain.c")
        self.install()
        daemon = self.site.start()
        self.site.publish("changing", BODY, message_id="before")
        self.settle(daemon)
        self.add_first("changing", FIRST)
        self.configure()
        self.assertTrue(daemon.reload())
        daemon.wait_for(lambda: "prepare n" in self.facts("changing"), "the new handler")
        self.site.publish("changing", BODY, message_id="read")
        self.settle(daemon)
        self.assertEqual(self.effects("changing"), {"before": 1, "read": 1, "copied": 1})


class SecondHeader(Handlers):
    source = SOURCES / "second.c"

    def run_each_function(self, headers):
        inside, outside = [], []
        for header in headers:
            for language in LANGUAGES:
                name = f"{language}_{header.name}"
                self.add(name, header, self.source, language=language, outbox=True, batch={"max": 1},
                         options={"report": self.report(name), **OPTIONS})
                inside.append(name)
            outside.append(f"outside_{header.name}")
            self.consumers[outside[-1]] = {"handler": name, "handler_timeout": "3s", "retry": {"delays": ["1s"] * 3},
                                           "options": {"report": self.report(outside[-1]), "outside": True, **OPTIONS}}
        self.install()
        self.site.declare("published")
        daemon = self.site.start(self.build)
        for name in outside:
            self.site.publish(name, BODY, message_id="unknown")
        for name in inside:
            for id in "read", "retry", "reject", "large", "duplicate", "mismatch", "failed", "lost":
                self.site.publish(name, BODY, message_id=id, **PROPERTIES)
        self.settle(daemon)
        daemon.wait_for(lambda: self.site.queued("published") >= len(inside), "the published messages")
        self.assertEqual(daemon.stop(), 0)

        self.assertEqual({body.decode() for _, _, body in self.site.take("published")}, set(inside))
        for name in inside:
            with self.subTest(name):
                (key, result), = self.stored("key, data", "result", name)
                self.assertEqual(result, b"good")
                self.assertEqual(self.facts(name), {**SECOND_FACTS,
                                                    "idempotency_key": idempotency_key(name, key, b"step")})
                self.assertEqual(self.effects(name), {"read": 1, "copied": 1, "retry": 1, "lost": 1})
                self.assertEqual(self.stored("state, detail", "parked", name), [
                    ("failed", "divided by zero"), ("failed", "never"),
                    ("failed", "the result is larger than max_result_bytes = 1048576"),
                    ("mismatch", "the key is known with other content")])
        for name in outside:
            with self.subTest(name):
                self.assertEqual([self.facts(name).get(fact) for fact in ("reconcile", "result")], ["1", "performed"])
                self.assertEqual(self.effects(name), {"unknown": 1})

    def test_each_function_works(self):
        self.run_each_function(headers_for(self.source, SECOND))

    def test_the_release_itself_gives_the_expected_results(self):
        self.build = built(SECOND.name)
        self.run_each_function([SECOND])

    def test_a_message_is_repeated_at_another_level(self):
        for header in headers_for(SOURCES / "levels.c", SECOND):
            self.add(f"levels_{header.name}", header, SOURCES / "levels.c")
        self.install()
        for name in self.consumers:
            self.site.publish(name, BODY, message_id="first")
        self.settle(self.site.start())
        self.assertEqual([id for id, in self.site.sql("SELECT id FROM effect")], ["2 1 0"] * len(self.consumers))

    def test_a_message_that_is_held_back_loses_no_attempt(self):
        for header in headers_for(SOURCES / "busy.c", SECOND):
            self.add(f"busy_{header.name}", header, SOURCES / "busy.c")
        self.install()
        for name in self.consumers:
            self.site.publish(name, BODY, message_id="a,b")
        self.settle(self.site.start())
        self.assertEqual([id for id, in self.site.sql("SELECT id FROM effect")], ["a,b 1"] * len(self.consumers))

    def test_a_missing_partition_is_retried(self):
        for header in headers_for(SOURCES / "partition.c", SECOND):
            self.add(f"partition_{header.name}", header, SOURCES / "partition.c")
        self.assert_one_effect_each()

    def test_only_real_commits_get_further_sessions(self):
        for header in headers_for(SOURCES / "own_session.c", SECOND):
            self.add(f"session_{header.name}", header, SOURCES / "own_session.c")
        self.assert_one_effect_each()

    def test_blaming_the_handler_fails_no_message(self):
        for header in headers_for(SOURCES / "blames.c", SECOND):
            self.add(f"blames_{header.name}", header, SOURCES / "blames.c")
        self.assert_one_effect_each()

    def test_a_handler_that_asks_for_joins_may_query(self):
        for header in headers_for(SOURCES / "joins.c", SECOND):
            if "INBOXD_JOIN_INSERTS" in header.macros:
                self.add(f"joins_{header.name}", header, SOURCES / "joins.c")
        self.assert_one_effect_each()

    def test_a_source_keeps_its_kind(self):
        for header in headers_for(SOURCES / "nodes.c", SECOND):
            self.add(f"nodes_{header.name}", header, SOURCES / "nodes.c")
        self.assert_one_effect_each()

    def test_values_are_converted(self):
        for header in headers_for(SOURCES / "values.c", SECOND):
            self.add(f"values_{header.name}", header, SOURCES / "values.c", outbox=True)
        self.assert_one_effect_each()

    def test_a_timeout_is_set_replaced_and_cancelled(self) -> None:
        for header in headers_for(SOURCES / "timeouts.c", SECOND):
            self.add(f"timeouts_{header.name}", header, SOURCES / "timeouts.c", outbox=True)
        self.assert_one_effect_each()
        self.assertCountEqual(
            self.site.sql("SELECT name, round(extract(epoch FROM due_at - now()) / 600), exchange, routing_key, body, "
                          "properties ->> 'type', order_key FROM stored.outbox_delayed"),
            [(name, 6, "x", "q", b"a\0\xff", "t", "k") for name in self.consumers])

    def test_trees_are_read_and_refused(self):
        for header in headers_for(SOURCES / "trees.c", SECOND):
            self.add(f"trees_{header.name}", header, SOURCES / "trees.c")
        self.install()
        for name in self.consumers:
            for body in BODY, "1", "[]":
                self.site.publish(name, body, message_id=body)
        self.settle(self.site.start())
        self.assertEqual(self.site.sql("SELECT id FROM effect"), [("n=1.50 22012 b=true 2000",)] * len(self.consumers))
        for name in self.consumers:
            self.assertEqual(self.stored("state, detail", "parked", name),
                             [("failed", "a number"), ("failed", "handle: the body is an array, not an object")])

    def assert_one_effect_each(self):
        self.install()
        for name in self.consumers:
            self.site.publish(name, BODY, message_id="a")
        self.settle(self.site.start())
        self.assertEqual(self.site.count("effect"), len(self.consumers))

    def test_bytea_fits_a_text_also_without_a_table(self):
        for header in headers_for(SOURCES / "plain.c", SECOND):
            self.add(f"plain_{header.name}", header, SOURCES / "plain.c")
        self.install()
        bodies = {f"id {i}": body for i, body in enumerate([b"", b"text", b"\\x00", b"\0\xff", b"x" * 100000])}
        for name in self.consumers:
            for id, body in bodies.items():
                self.site.publish(name, body, message_id=id)
        self.settle(self.site.start())
        for name in self.consumers:
            self.assertEqual(dict(self.site.sql("SELECT id, data FROM effect WHERE consumer = %s", name)), bodies)

    def test_unknown_options_are_refused(self):
        for header, source in (SECOND, SOURCES / "plain.c"), (SECOND, self.source), (PRESENT, self.source):
            self.add("second", header, source, options={"limit": 1})
            self.configure()
            self.assertIn('unknown option "limit"', self.inboxd("--check", status=78))

    def test_a_struct_may_end_early_but_not_with_the_size_of_the_first_layout(self):
        for end in "handle_batch", "idle", "close", "options":
            self.add(end, SECOND, SOURCES / "short.c", f"-DEND={end}")
        self.install()
        for end in self.consumers:
            for id in "exec", "queue":
                done = self.site.ctl("try", end, "-", "--body", "--id", id, "--query", "SELECT id FROM effect",
                                     "--value", id, input="", status=int(end == "close"))
                self.assertEqual("give the struct all fields" in done.stdout, end == "close", done.stdout)


class Examples(Handlers):
    """Tests the handlers that came with a release."""

    def use(self, name, kind):
        """Configures the handler NAME.so, which is of this kind."""
        options = {"ledger": {"options": {"limit": 100}}, "bulk": {},
                   "sql": {"options": {"statement": "INSERT INTO effect (consumer, id, data) VALUES ($1, $2, $3)",
                                       "parameters": ["routing_key", "message_id", "body"]}}}
        self.consumers[name] = {"handler": name, **options[kind]}

    def run_examples(self, kinds):
        """`kinds` maps each handler to its kind.  Message 7 is wrong for ledger and bulk."""
        for name, kind in kinds.items():
            self.use(name, kind)
        for script in sorted(path for kind in ("ledger", "bulk") for path in RECORDINGS.glob(f"*/examples/{kind}.sql")):
            self.site.sql(script.read_text())
        self.install()
        bodies = {"ledger": lambda name, i: json.dumps({"order": f"{name} {i}", "customer": name, "lines": [
                      {"article": "pen", "quantity": 1000 if i == 7 else 2, "price": "1.20"}]}),
                  "bulk": lambda name, i: "{" if i == 7 else json.dumps({"sensor": name, "at": "2024-05-01",
                                                                         "value": i}),
                  "sql": lambda name, i: [b"text", b"\\x00", b"\0\xff"][i % 3]}
        for name, kind in kinds.items():
            for i in [*range(20), 3]:
                self.site.publish(name, bodies[kind](name, i), message_id=str(i))
        self.settle(self.site.start())
        good = [i for i in range(20) if i != 7]
        for name, kind in kinds.items():
            with self.subTest(name):
                self.assertEqual(len(self.stored("state", "parked", name)), int(kind != "sql"))
                if kind == "ledger":
                    rows = self.site.sql("SELECT order_id, quantity FROM ledger_order JOIN ledger_line "
                                         "USING (order_id) WHERE customer = %s", name)
                    self.assertCountEqual(rows, [(f"{name} {i}", 2) for i in good])
                    self.assertEqual(self.stored("data", "result", name), [(b"2.40",)] * len(good))
                elif kind == "bulk":
                    rows = self.site.sql("SELECT value FROM measurement WHERE sensor = %s", name)
                    self.assertCountEqual(rows, [(i,) for i in good])
                else:
                    rows = self.site.sql("SELECT id, data FROM effect WHERE consumer = %s", name)
                    self.assertCountEqual(rows, [(str(i), bodies[kind](name, i)) for i in range(20)])

    def try_wholesale(self, handlers):
        """This example brings its own tests."""
        for name in handlers:
            example = RECORDINGS / name.split("_")[1] / "examples"
            with Site("wholesale") as site:
                site.sql((example / "wholesale.sql").read_text())
                site.configure({"handlers": {"directory": self.handlers},
                                "consumers": {"sales": {"queue": "sales", "handler": name}}})
                site.ctl("migrate")
                site.ctl("try", "sales", example / "wholesale.json")

    def test_sources_work_with_their_header_and_with_the_present_one(self):
        kinds = {}
        for header in RELEASED:
            for source in (RECORDINGS / header.name / "examples").glob("*.c"):
                for used in header, PRESENT:
                    name = f"{source.stem}_{header.name}_{used.name}"
                    used.compile_handler(self.handlers / f"{name}.so", "-D_GNU_SOURCE", source)
                    kinds[name] = source.stem
        self.assertLessEqual({"ledger", "bulk", "sql", "wholesale"}, set(kinds.values()))
        self.try_wholesale(name for name, kind in kinds.items() if kind == "wholesale")
        self.run_examples({name: kind for name, kind in kinds.items() if kind != "wholesale"})

    def test_sources_that_compiled_as_cxx_still_do(self):
        compiled = []
        for header in RELEASED:
            for source in (RECORDINGS / header.name / "examples").glob("*.c"):
                arguments = self.site.directory / "example.o", "-fsyntax-only", source
                if header.compile(*arguments, language="cxx", status=None).returncode == 0:
                    PRESENT.compile(*arguments, language="cxx")
                    compiled.append(source)
        self.assertIn(RECORDINGS / FIRST.name / "examples" / "ledger.c", compiled)

    def copy_built(self, *kinds):
        """Copies the handlers of these kinds from the builds of the releases.  Returns the kind of each."""
        copied = {}
        for header in RELEASED:
            for path in built(header.name).handlers.glob("*.so") if may_build(header.name) else ():
                if path.stem in kinds:
                    shutil.copy(path, self.handlers / f"{path.stem}_{header.name}.so")
                    copied[f"{path.stem}_{header.name}"] = path.stem
        self.assertEqual(set(copied.values()), set(kinds))
        return copied

    def test_binaries_work(self):
        self.run_examples(self.copy_built("ledger", "bulk", "sql"))

    def test_binaries_of_exec_and_http_work(self):
        server = self.site.enter_context(HttpServer(lambda request: b"HTTP/1.0 200 OK\r\n\r\n" + request.body))
        options = {"exec": {"command": ["cat"], "result": True},
                   "http": {"url": f"{server.url}/", "result": True}}
        for name, kind in self.copy_built(*options).items():
            self.consumers[name] = {"handler": name, "options": options[kind]}
        self.install()
        for name in self.consumers:
            self.site.publish(name, name, message_id="1")
        self.settle(self.site.start())
        for name in self.consumers:
            self.assertEqual(self.stored("data", "result", name), [(name.encode(),)])


class Testkit(Handlers):
    """Tests inboxd/testkit.h of the first release."""
    program = """
        #include <inboxd/testkit.h>
        #include "%s"
        int main(void)
        {
                struct inboxd_test *t = inboxd_test_new(&inboxd_handler);
                inboxd_test_option(t, "limt", "100");
                return inboxd_test_check(t);
        }
        """ % (RECORDINGS / FIRST.name / "examples" / "ledger.c")

    def test_the_present_one_names_the_steps(self):
        done = PRESENT.compile(self.site.directory / "test", "-", input=self.program, status=1)
        self.assertRegex(done.stderr, "error: .*inboxctl try.*keep a copy")

    def test_a_copy_works_with_its_own_header_and_with_the_present_one(self):
        for header in FIRST, PRESENT:
            program = self.site.directory / "test"
            header.compile(program, "-include", FIRST.directory / "inboxd" / "testkit.h", "-",
                           input=self.program.replace("#include <inboxd/testkit.h>", ""))
            self.assertEqual(run([program], status=None).returncode, 2)
