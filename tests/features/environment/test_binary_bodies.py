# SPDX-License-Identifier: MIT
"""Compares the sources `protobuf:` and `msgpack:` with what the usual libraries have written."""
import datetime
import gzip
import random
import struct
import unittest

import msgpack
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, timestamp_pb2

from harness import Site, run

Field = descriptor_pb2.FieldDescriptorProto
TYPES = "string bool double float int32 int64 sint32 sint64 sfixed32 sfixed64 uint32 uint64 fixed32 fixed64".split()
COLUMNS = {"string": "text", "bool": "boolean", "double": "float8", "float": "float4::float8"}


def message_class():
    """Has a field of each type, itself as field 100, and a Timestamp as field 101."""
    file = descriptor_pb2.FileDescriptorProto(name="m", syntax="proto3", dependency=[timestamp_pb2.DESCRIPTOR.name])
    fields = file.message_type.add(name="M").field
    for number, name in enumerate(TYPES, 1):
        fields.add(name=name, number=number, type=getattr(Field, f"TYPE_{name.upper()}"))
    fields.add(name="inner", number=100, type=Field.TYPE_MESSAGE, type_name="M")
    fields.add(name="at", number=101, type=Field.TYPE_MESSAGE, type_name=".google.protobuf.Timestamp")
    pool = descriptor_pool.Default()
    pool.AddSerializedFile(file.SerializeToString())
    return message_factory.MessageFactory(pool).GetPrototype(pool.FindMessageTypeByName("M"))


Message = message_class()


def scalar(rng, kind):
    if kind == "string":
        return "".join(rng.choices("aü€😀\"\\\n ", k=rng.choice([0, 1, 31, 32, 300])))
    if kind == "bool":
        return rng.random() < 0.5
    if kind in ("float", "double"):
        return struct.unpack(kind[0], struct.pack(kind[0], rng.uniform(-1, 1) * 10 ** rng.randint(-30, 30)))[0]
    is_signed = kind[0] in "is"
    value = rng.choice([0, -1, rng.getrandbits(rng.randint(1, 64))]) % 2 ** (int(kind[-2:]) - is_signed)
    return ~value if is_signed and rng.random() < 0.5 else value


def tree(rng, depth):
    if depth == 0 or rng.random() < 0.3:
        return rng.choice([None, scalar(rng, rng.choice(TYPES))])
    items = [tree(rng, depth - 1) for _ in range(rng.choice([0, 2, 17]))]
    return items if rng.random() < 0.5 else {f"é{n}": item for n, item in enumerate(items)}


class Bodies(unittest.TestCase):
    def handle(self, bodies, columns, properties={}, **options):
        """Returns a row for each handled body.  `columns` maps sources to SQL types."""
        site = self.site = self.enterContext(Site("bodies"))
        site.sql(f"CREATE TABLE t AS SELECT {', '.join(f'NULL::{t} c{n}' for n, t in enumerate(columns.values()))} "
                 "LIMIT 0; ALTER TABLE t ADD place serial")
        values = ", ".join(f"${n}::{kind}" for n, kind in enumerate(columns.values(), 1))
        site.declare("q")
        site.configure({"consumers": {"c": {
            "queue": "q", "handler": "sql", "breaker": {"failures": 1000}, **options,
            "options": {"statement": f"INSERT INTO t VALUES ({values})", "parameters": list(columns)}}}})
        site.ctl("migrate")
        for n, body in enumerate(bodies):
            site.publish("q", body, message_id=str(n), **properties)
        site.settle(site.start(), "q")
        return [row[:-1] for row in site.sql("SELECT * FROM t ORDER BY place")]

    def test_each_type_of_protobuf(self):
        rng, bodies, expected = random.Random(1), [], []
        for _ in range(200):
            # Joined messages are merged.
            bodies.append(b"".join(
                Message(string="outer", inner={kind: scalar(rng, kind) for kind in rng.sample(TYPES, 9)},
                        at={"seconds": rng.randint(-10**9, 10**10), "nanos": 1000 * rng.randrange(10**6)})
                .SerializeToString() for _ in range(rng.randint(1, 2))))
            read = Message.FromString(bodies[-1])
            expected.append((*(getattr(read.inner, kind) for kind in TYPES),
                             read.at.ToDatetime().replace(tzinfo=datetime.UTC)))
        columns = {f"protobuf:100.{n}:{kind}": COLUMNS.get(kind, "numeric") for n, kind in enumerate(TYPES, 1)}
        self.assertEqual(self.handle(bodies, {**columns, "protobuf:101:timestamp": "timestamptz"}), expected)

    def test_each_type_of_messagepack(self):
        rng = random.Random(1)
        rows = [(scalar(rng, rng.choice(TYPES[4:])), scalar(rng, "string"), scalar(rng, "double"), [tree(rng, 2)],
                 datetime.datetime.fromtimestamp(rng.randint(-10**9, 10**10) + rng.choice([0, 0.25]), datetime.UTC))
                for _ in range(200)]
        bodies = [msgpack.packb({"skipped": tree(rng, 2), "a/b": {7: row}}, datetime=True) for row in rows]
        kinds = "numeric", "text", "float8", "json", "timestamptz"
        self.assertEqual(self.handle(bodies, {f"msgpack:/a~1b/7/{n}": kind for n, kind in enumerate(kinds)}), rows)

    def test_keys_routes_and_entities_in_compressed_bodies(self):
        events = [("a", 1, 2), ("a", 1, 2), ("stale", 1, 1), ("ignored", 0, 3), ("b", 1, 4)]
        for pack, (key, route, version) in [
                (msgpack.packb, ("msgpack:/0", "msgpack:/1", "msgpack:/2")),
                (lambda each: Message(string=each[0], int32=each[1], int64=each[2]).SerializeToString(),
                 ("protobuf:1:string", "protobuf:5:enum", "protobuf:6:int64"))]:
            with self.subTest(key):
                rows = self.handle([gzip.compress(pack(each)) + bytes(9) for each in events], {key: "text"},
                                   {"content_encoding": "gzip", "content_type": "application/x; charset=latin1"},
                                   key=key, route=route, routes={"0": "ignore", "1": {"batch": {"max": 5}}},
                                   order={"entity": route, "version": version})
                self.assertEqual((rows, self.site.count("messaging.parked")), ([("a",), ("b",)], 0))

    def test_each_member_of_a_oneof_is_a_key_and_a_value(self):
        source = "required:first:protobuf:5:int32|protobuf:6:int64"
        bodies = [Message(**fields).SerializeToString() for fields in ({"int32": 7}, {"int64": 8}, {"int64": 9}, {})]
        self.assertEqual(self.handle(bodies, {source: "bigint"}, key=source), [(7,), (8,), (9,)])
        self.assertEqual(self.site.count("messaging.parked"), 1)
        # 0.4.0 has stored the key 0 for the second message, so its copy would run again.
        self.site.sql("UPDATE messaging.consumer SET key_rule = %s", source.replace("|", "\\|"))
        self.assertIn("inboxctl consumers accept c", self.site.ctl("doctor", status=1).stdout)

    def test_a_deciding_number_that_may_be_absent_draws_a_warning(self):
        site = self.site = self.enterContext(Site("bodies"))
        for source, warns in [("protobuf:1:int64", True), ("first:header:id|protobuf:1:bool", True),
                              ("required:protobuf:1:int64", False), ("protobuf:1:implicit_int64", False),
                              ("protobuf:1:optional_int64", False), ("protobuf:1:string", False)]:
            for name, options in [("key", {"key": ["message_id", source]}),
                                  ("key", {"route": "routing_key", "routes": {"a": {"key": source}}}),
                                  ("order.entity", {"order": {"entity": source}}),
                                  ("order.version", {"order": {"entity": "routing_key", "version": source}})]:
                with self.subTest(source, options=options):
                    site.configure({"consumers": {"c": {
                        "queue": "q", "handler": "sql", "options": {"statement": "SELECT"}, **options}}})
                    said = run([site.build.inboxd, "-c", site.config, "--check"], env=site.environment).stderr
                    self.assertEqual(said.count(f"{name}: {source} reads an absent field as zero"), warns, said)

    def test_a_character_set_changes_no_value_in_a_run_or_a_replay(self):
        label = {"content_type": "application/x; charset=latin1", "headers": {"secret": "s"}}
        for source, body in ("protobuf:2:int64", b"\x10\x96\x01"), ("msgpack:/0", msgpack.packb([150])):
            for decodes in True, False:
                with self.subTest(source, decodes=decodes):
                    self.assertEqual([(150,)], self.handle([body], {source: "bigint"}, label, body={"decode": decodes},
                                                           history={"keep": "1d", "omit": "header:secret"}))
                    self.site.ctl("replay", "--since", "1d", "--incomplete", "--yes")
                    self.assertEqual(self.site.sql("SELECT c0 FROM t"), [(150,)] * 2)

    def test_a_binary_search_value_is_erased_by_its_hexadecimal_form(self):
        for source, body, value in [("protobuf:1:bytes", b"\x0a\x02ab", "6162"),
                                    ("protobuf:1:string", b"\x0a\1a", "a"),
                                    ("first:header:user|msgpack:/0", msgpack.packb([b"\xff\0a"]), "ff0061")]:
            with self.subTest(source):
                self.handle([body], {"message_id": "text"}, history={"keep": "1d", "search": {"user": source}})
                self.site.ctl("erase", f"user={value}", "--yes")
                self.assertEqual(self.site.count("messaging.history WHERE erased_at IS NOT NULL"), 1)

    def test_whole_floats_are_integers_and_binary_names_are_text(self):
        bodies = [msgpack.packb({b"id": 1234567890123450.0}), msgpack.packb({"id": 1e6}, use_single_float=True)]
        self.assertEqual(self.handle(bodies, {"msgpack:/id": "bigint", "msgpack:": "json"}),
                         [(n, {"id": n}) for n in (1234567890123450, 10**6)])

    def test_a_bad_body_is_parked_whole_with_a_reason(self):
        for source, bodies in {
                "msgpack:/id": [b"", b'{"id": 1}', b"\x81\xa2id\xa5ab", b"\xdd\xff\xff\xff\xff", b"\x91" * 100000],
                "protobuf:1:string": [b'{"id": 1}', b"\x0a\x05ab", b"\x08\x01", b"\x0a" + b"\xff" * 11]}.items():
            with self.subTest(source):
                self.assertEqual(self.handle(bodies, {"message_id": "text"}, key=source), [])
                parked = self.site.sql("SELECT body, detail FROM messaging.parked ORDER BY id")
                self.assertEqual([bytes(body) for body, detail in parked if source in detail], bodies)
