# SPDX-License-Identifier: MIT
"""Handlers that were built with the header of the last release, or written for it, work as they did."""
import base64
import collections
import contextlib
import datetime
import decimal
import hashlib
import json
import re
import struct
import unittest

import breaks
from header import LANGUAGES, PRESENT, RELEASED, REMOVED
from harness import Site, present, run
from release import HERE, built

SOURCES = HERE / "handlers"

TABLES = """CREATE TABLE effect (consumer text, id text, data bytea,
                                 mark text DEFAULT nullif(current_setting('test.mark', true), ''))"""
BODY = '{"n": 1.50, "nothing": null}'
# RabbitMQ 4 sorts headers by name, so the first one is also the first in that order.
PROPERTIES = {"priority": 4, "headers": {"amount": -5, "price": decimal.Decimal("1.25"),
                                         "at": datetime.datetime(2023, 11, 14, 22, 13, 20)}}
OPTIONS = {"statement": "SELECT $1::bytea", "source": "json:/n", "list": ["a", "b"], "map": {"a/b": "1", "c": "2"}}

# handlers/second.c must note these facts.
FACTS = {
    "option list/1": "b", "option map/a~1b": "1", "option list": "NULL", "option missing": "NULL",
    "option_count list": "2", "option_count report": "1", "option_count missing": "0",
    "option_name map 0": "a/b", "option_name map 9": "NULL", "prepare n": "1", "prepare type": "17",
    "get json": "1.50", "get null": "NULL", "get header": "-5", "body": BODY, "header_kind": "5", "header_int": "1",
    "header_int value": "-5", "header_int timestamp": "1700000000", "header_float": "125", "header_name": "amount",
    "property_int": "4", "redelivered": "0", "batch_size": "1", "batch_item": "1", "is_failed": "0",
    "rows_count": "2", "rows_columns": "3", "rows_affected": "2", "bytea binary": r"\x615c00ff",
    "bytea plain": r"\x6162", "bytea absent": "NULL", "savepoint": "0", "exec error": "2",
    "is_failed after error": "1", "close state": "42",
    "option_number": "2000", "consumer_option": "1048576", "watch": "0", "idle": "0",
    "header_text": "-5", "key": "read", "message_json": "1", "conn": "1", "transaction": "1", "time_left": "1",
    "trace": "0", "bytea as text": "ab", "after_commit": BODY}


def calls_of(source):
    """Returns the functions of the host that a source of handlers/ calls."""
    text = source.read_text()
    if '"common.h"' in text:
        text += (SOURCES / "common.h").read_text()
    return set(re.findall(r"host->(\w+)\(", text))


def headers_for(source):
    """Returns the present header, and the released one if it has all functions of a source."""
    return [RELEASED, PRESENT] if calls_of(source) <= set(RELEASED.functions) else [PRESENT]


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
        """Returns columns of a consumer's rows."""
        return sorted(self.site.sql(
            f"SELECT {columns} FROM stored.{table} t JOIN stored.consumer c ON c.id = t.consumer WHERE c.name = %s",
            name))


class Declarations(Handlers):
    """Each name of the released header has the same meaning today.  All of this is generated from the header."""

    def test_structs_have_their_fields_with_the_same_types_and_offsets(self):
        lines = ["#include <inboxd/handler.h>", *(f"typedef void inboxd_{field}_fn(void);" for field in REMOVED)]
        for name, body in RELEASED.structs.items():
            lines.append(f"extern struct {name} new_{name}; extern struct old_{name} {{{body}}} old_{name};")
            for field in set(RELEASED.fields(name)) - REMOVED:
                lines.append(f"_Static_assert(__builtin_types_compatible_p(__typeof__(old_{name}.{field}), "
                             f'__typeof__(new_{name}.{field})), "{name}.{field} has another type");')
                lines.append(f"_Static_assert(offsetof(struct old_{name}, {field}) == "
                             f'offsetof(struct {name}, {field}), "{name}.{field} has moved");')
        self.assertLessEqual({"inboxd_value", "inboxd_host", "inboxd_handler"}, set(RELEASED.structs))
        PRESENT.compile(self.site.directory / "structs.o", "-c", "-", input="\n".join(lines))

    def test_macros_and_constants_are_there_with_the_same_values(self):
        lines = ["#include <inboxd/handler.h>", "#include <stdio.h>", "int main(void) {"]
        lines += [f"#ifndef {name}\n#error {name} is gone\n#endif" for name in RELEASED.macros]
        lines += [f"(void){name};" for name in RELEASED.inline_functions]
        lines += [f'printf("{name} %lld\\n", (long long){name});' for name in RELEASED.constants]
        program, values = self.site.directory / "constants", []
        for header in RELEASED, PRESENT:
            header.compile(program, "-", input="\n".join(lines) + "}")
            values.append({name: int(value) for name, value in map(str.split, run([program]).stdout.splitlines())})
        old, new = values
        self.assertLessEqual(old.pop("INBOXD_ABI_MINOR"), new.pop("INBOXD_ABI_MINOR"))
        self.assertEqual(old["INBOXD_REJECT"], 2)
        self.assertEqual(old, new)

    def test_each_field_of_the_host_leads_to_the_function_of_its_name(self):
        symbols = collections.defaultdict(set)
        for line in run(["nm", "--defined-only", self.build.inboxd]).stdout.splitlines():
            address, _, name = line.split()
            symbols[int(address, 16)].add(re.sub(r"^lend_", "", name))
        for header in RELEASED, PRESENT:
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
        for header in RELEASED, PRESENT:
            usable = [calls for calls in map(calls_of, SOURCES.glob("*.c")) if calls <= set(header.functions)]
            self.assertEqual(set(header.functions).difference(*usable), set(), header.name)


class Functions(Handlers):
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
                self.assertEqual(self.facts(name), {**FACTS,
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
        self.run_each_function(headers_for(self.source))

    def test_the_release_itself_gives_the_expected_results(self):
        self.build = built(RELEASED.name)
        self.run_each_function([RELEASED])

    def test_a_message_is_repeated_at_another_level(self):
        for header in headers_for(SOURCES / "levels.c"):
            self.add(f"levels_{header.name}", header, SOURCES / "levels.c")
        self.install()
        for name in self.consumers:
            self.site.publish(name, BODY, message_id="first")
        self.settle(self.site.start())
        self.assertEqual([id for id, in self.site.sql("SELECT id FROM effect")], ["2 1 0"] * len(self.consumers))

    def test_a_message_that_is_held_back_loses_no_attempt(self):
        for header in headers_for(SOURCES / "busy.c"):
            self.add(f"busy_{header.name}", header, SOURCES / "busy.c")
        self.install()
        for name in self.consumers:
            self.site.publish(name, BODY, message_id="a,b")
        self.settle(self.site.start())
        self.assertEqual([id for id, in self.site.sql("SELECT id FROM effect")], ["a,b 1"] * len(self.consumers))

    def test_a_missing_partition_is_retried(self):
        for header in headers_for(SOURCES / "partition.c"):
            self.add(f"partition_{header.name}", header, SOURCES / "partition.c")
        self.assert_one_effect_each()

    def test_only_real_commits_get_further_sessions(self):
        for header in headers_for(SOURCES / "own_session.c"):
            self.add(f"session_{header.name}", header, SOURCES / "own_session.c")
        self.assert_one_effect_each()

    def test_a_bypass_can_be_allowed(self):
        for header in headers_for(SOURCES / "bypasses.c"):
            self.add(f"bypasses_{header.name}", header, SOURCES / "bypasses.c", unprotected="allow")
        self.assert_one_effect_each()

    def test_a_route_can_name_a_value_that_does_not_fit(self):
        for header in headers_for(SOURCES / "misfits.c"):
            self.add("misfits", header, SOURCES / "misfits.c")
            self.install()
            message = self.site.directory / "message.json"
            message.write_text('{"properties": {"message_id": "m"}, "body": "[1,2]"}')
            self.assertIn("decode: /1 of the body does not fit: too large",
                          self.site.ctl("try", "--expect", "reject", "misfits", message).stdout)

    def test_blaming_the_handler_fails_no_message(self):
        for header in headers_for(SOURCES / "blames.c"):
            self.add(f"blames_{header.name}", header, SOURCES / "blames.c")
        self.assert_one_effect_each()

    def test_a_handler_that_asks_for_joins_may_query(self):
        for header in headers_for(SOURCES / "joins.c"):
            if "INBOXD_JOIN_INSERTS" in header.macros:
                self.add(f"joins_{header.name}", header, SOURCES / "joins.c")
        self.assert_one_effect_each()

    def test_a_handler_for_an_older_abi_is_refused(self):
        self.add("old", RELEASED, SOURCES / "short.c", "-DMINOR=13")
        self.configure()
        self.assertRegex(self.inboxd("--check", status=78), r"built for ABI 1\.13 .* build it again")

    def test_a_handler_without_a_table_has_no_options(self):
        self.add("plain", RELEASED, SOURCES / "plain.c", options={"limit": 1})
        self.configure()
        self.assertIn('"limit"', self.inboxd("--check", status=78))

    def test_a_call_of_a_removed_function_is_refused(self):
        for name in sorted(REMOVED & set(RELEASED.fields("inboxd_host"))):
            arguments = '"", 0, NULL' if name == "only_options" else '""'
            RELEASED.compile_handler(self.handlers / "old.so", "-", input=f"""
                #include <inboxd/handler.h>
                static int32_t check(const struct inboxd_host *host, struct inboxd_call *call)
                {{
                        return host->{name}(call, {arguments}) ? INBOXD_RETRY : INBOXD_DONE;
                }}
                INBOXD_HANDLER(.check = check, .handle = check)
                """)
            self.consumers = {"old": {"handler": "old"}}
            self.configure()
            self.assertIn("a function that was removed", self.inboxd("--check", status=78))

    def test_a_source_keeps_its_kind(self):
        for header in headers_for(SOURCES / "nodes.c"):
            self.add(f"nodes_{header.name}", header, SOURCES / "nodes.c")
        self.assert_one_effect_each()

    def test_values_are_converted(self):
        for header in headers_for(SOURCES / "values.c"):
            self.add(f"values_{header.name}", header, SOURCES / "values.c", outbox=True)
        self.assert_one_effect_each()

    def test_a_timeout_is_set_replaced_and_cancelled(self) -> None:
        for header in headers_for(SOURCES / "timeouts.c"):
            self.add(f"timeouts_{header.name}", header, SOURCES / "timeouts.c", outbox=True)
        self.assert_one_effect_each()
        self.assertCountEqual(
            self.site.sql("SELECT name, round(extract(epoch FROM due_at - now()) / 600), exchange, routing_key, body, "
                          "properties ->> 'type', order_key FROM stored.outbox_delayed"),
            [(name, 6, "x", "q", b"a\0\xff", "t", "k") for name in self.consumers])

    def test_trees_are_read_and_refused(self):
        for header in headers_for(SOURCES / "trees.c"):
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
        for header in headers_for(SOURCES / "plain.c"):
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
        for header in RELEASED, PRESENT:
            self.add("second", header, self.source, options={"limit": 1})
            self.configure()
            self.assertIn('unknown option "limit"', self.inboxd("--check", status=78))

    def test_a_struct_may_end_early(self):
        for end in "handle_batch", "idle", "options":
            self.add(end, RELEASED, SOURCES / "short.c", f"-DEND={end}")
        self.install()
        for end in self.consumers:
            for id in "exec", "queue":
                self.site.ctl("try", end, "-", "--body", "--id", id, "--query", "SELECT id FROM effect", "--value", id,
                              input="")


class Examples(Handlers):
    """Tests the handlers that came with the release."""

    def run_examples(self, kinds):
        """`kinds` maps each handler to its kind.  Message 7 is wrong for ledger and bulk."""
        for name, kind in kinds.items():
            self.consumers[name] = {"handler": name, **({"options": {"limit": 100}} if kind == "ledger" else {})}
        for kind in "ledger", "bulk":
            self.site.sql((breaks.recording() / f"examples/{kind}.sql").read_text())
        self.install()
        bodies = {"ledger": lambda name, i: json.dumps({"order": f"{name} {i}", "customer": name, "lines": [
                      {"article": "pen", "quantity": 1000 if i == 7 else 2, "price": "1.20"}]}),
                  "bulk": lambda name, i: "{" if i == 7 else json.dumps({"sensor": name, "at": "2024-05-01",
                                                                         "value": i})}
        for name, kind in kinds.items():
            for i in [*range(20), 3]:
                self.site.publish(name, bodies[kind](name, i), message_id=str(i))
        self.settle(self.site.start())
        good = [i for i in range(20) if i != 7]
        for name, kind in kinds.items():
            with self.subTest(name):
                self.assertEqual(len(self.stored("state", "parked", name)), 1)
                if kind == "ledger":
                    rows = self.site.sql("SELECT order_id, quantity FROM ledger_order JOIN ledger_line "
                                         "USING (order_id) WHERE customer = %s", name)
                    self.assertCountEqual(rows, [(f"{name} {i}", 2) for i in good])
                    self.assertEqual(self.stored("data", "result", name), [(b"2.40",)] * len(good))
                else:
                    rows = self.site.sql("SELECT value FROM measurement WHERE sensor = %s", name)
                    self.assertCountEqual(rows, [(i,) for i in good])

    def try_wholesale(self, handlers):
        """This example brings its own tests."""
        example = breaks.recording() / "examples"
        for name in handlers:
            with Site("wholesale") as site:
                site.sql((example / "wholesale.sql").read_text())
                site.configure({"handlers": {"directory": self.handlers},
                                "consumers": {"sales": {"queue": "sales", "handler": name}}})
                site.ctl("migrate")
                site.ctl("try", "sales", example / "wholesale.json")

    def test_sources_work_with_their_header_and_with_the_present_one(self):
        kinds = {}
        for source in breaks.recording().glob("examples/*.c"):
            for header in RELEASED, PRESENT:
                name = f"{source.stem}_{header.name}"
                header.compile_handler(self.handlers / f"{name}.so", "-D_GNU_SOURCE", source)
                kinds[name] = source.stem
        self.assertLessEqual({"ledger", "bulk", "wholesale"}, set(kinds.values()))
        self.try_wholesale(name for name, kind in kinds.items() if kind == "wholesale")
        self.run_examples({name: kind for name, kind in kinds.items() if kind != "wholesale"})
