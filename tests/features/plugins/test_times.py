# SPDX-License-Identifier: MIT
"""A time or duration arrives as its writer meant it, or its message fails.  The oracle is the writer.

Each program in writers/ reads lines of seconds since 1970, nanoseconds, a zone, and a duration in nanoseconds.  For
each form of its language it prints the number of that line, what the form means, its smallest unit, its name, and its
JSON, with tabs between them.  A name begins with "!" if the form must be accepted, and with the order of day and month
if it has one.
"""
import json
import random
import shutil
import struct
import sys
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from typing import NamedTuple
from zoneinfo import ZoneInfo

import values
from author import BUILD_S, HERE, Author, built
from harness import run, shared

WRITERS = {"Python": [sys.executable, "write.py"], ".NET": [sys.executable, "dotnet.py"], "PHP": ["php", "write.php"],
           "JavaScript": ["node", "write.js"], "Go": ["go", "run", "write.go"], "Java": ["java", "Write.java"]}
ZONES = ["Europe/Berlin", "Asia/Kolkata", "Asia/Shanghai", "America/New_York", "America/Chicago", "Asia/Kathmandu"]
UNITS = {"us": Decimal("0.0000015"), "ms": Decimal("0.001"), "s": 1, "m": 60, "h": 3600}
# The first type is the one that must take the forms with "!".
TYPES = {"instant": ["timestamptz", "timestamp", "date", "time"], "local": ["timestamp", "timestamptz", "date"],
         "day": ["date", "timestamp", "timestamptz"], "clock": ["time"], "zoned clock": ["timetz", "time"],
         "zoned day": ["date", "timestamp"], "duration": ["interval"]}
TYPES |= {"utc": TYPES["instant"], "epoch": TYPES["instant"]}
# A parameter's type, the value for it if `json` is the time and `text` its literal, and how to get the time back.
SHAPES = {
    "single": ("{0}", "{json}", "v"), "domain": ("any_{0}", "{json}", "v"),
    "array": ("any_{0}[]", "[null, {json}]", "v[2]"), "row": ("with_{0}", '{{"s": "1/2/3", "t": {json}}}', "(v).t"),
    "rows": ("with_{0}[]", '[{{"t": {json}}}]', "v[1].t"), "array literal": ("{0}[]", "{{NULL, {text}}}", "v[2]"),
    "row literal": ("with_{0}", "(1/2/3,{text})", "(v).t"), "range literal": ("{0}_range", "[{text},)", "lower(v)"),
    "multirange literal": ("{0}_multirange", "{{(,{text}]}}", "upper(v)"),
}
DEFINITIONS = """CREATE DOMAIN any_{0} AS {0}; CREATE TYPE with_{0} AS (s text, t {0});
    CREATE TYPE {0}_range AS RANGE (subtype = {0});"""


class Sample(NamedTuple):
    seconds: int
    nanos: int
    zone: str
    duration: int


class Written(NamedTuple):
    sample: Sample
    meaning: str
    unit: str
    label: str
    json: str
    is_required: bool


def samples(rng):
    """Begins with a time that PostgreSQL reads as a date, and one whose day and month can be swapped."""
    def duration():
        return rng.choice([1, -1]) * rng.randrange(10 ** rng.choice([5, 8, 11, 13, 15, 16]))
    return [Sample(1893461201, 0, "UTC", 93784 * 10**9), Sample(1772661600, 250000000, "Asia/Kolkata", -3723 * 10**9),
            Sample(rng.randrange(-2 * 10**9, -10**8), rng.randrange(10**9), "UTC", -rng.randrange(10**14, 10**16)),
            *(Sample(rng.randrange(10**8, 4 * 10**9), rng.randrange(10**9), rng.choice(ZONES), duration())
              for _ in range(2 if values.SHARE < 1 else 9))]


def written():
    given = samples(random.Random(values.SEED))

    def write(directory):
        for language, command in WRITERS.items():
            done = run(command, cwd=HERE / "writers", timeout=BUILD_S,
                       input="".join(" ".join(map(str, sample)) + "\n" for sample in given))
            (directory / language).write_text(done.stdout)
    return [Written(given[int(n)], meaning, unit, f"{language}: {label}", text, label[0] == "!")
            for language in WRITERS for line in (shared("times", write) / language).read_text().splitlines()
            for n, meaning, unit, label, text in [line.split("\t")]]


def meant(w, type):
    """Returns SQL for the value that the writer has meant."""
    if w.meaning == "duration":
        return f"interval '{Decimal(w.sample.duration).scaleb(-9):f} seconds'"
    utc = datetime(1970, 1, 1, tzinfo=timezone.utc) + timedelta(0, w.sample.seconds, w.sample.nanos // 1000)
    t = utc if w.meaning == "utc" else utc.astimezone(ZoneInfo(w.sample.zone))
    if w.meaning.endswith("day") or (type == "date" and w.meaning != "epoch"):
        return f"date '{t.date()}'::{type}"
    if type == "timetz":
        return f"timetz '{t.isoformat()[11:]}'"
    return f"'{t}'::{'timestamp' if w.meaning in ('local', 'clock') else 'timestamptz'}::{type}"


def text_of(w):
    value = json.loads(w.json)
    return value if isinstance(value, str) else w.json


def packed(w):
    value = json.loads(w.json)
    if isinstance(value, float):
        return b"\xcb" + struct.pack(">d", value)
    if isinstance(value, int):
        return b"\xd3" + struct.pack(">q", value)
    return b"\xda" + struct.pack(">H", len(text_of(w).encode())) + text_of(w).encode()


def varint(n):
    return bytes([n]) if n < 128 else bytes([n & 127 | 128]) + varint(n >> 7)


class Times:
    settings, order, share = {"timezone": "UTC"}, None, 1

    def setUp(self):
        super().setUp()
        self.rng, self.cases, self.tables = random.Random(f"{values.SEED} {type(self).__name__}"), [], {}
        for name in {name for names in TYPES.values() for name in names}:
            self.site.sql(DEFINITIONS.format(name))
        for name, value in self.settings.items():
            self.site.sql(f"ALTER DATABASE {self.site.name} SET {name} = %s", value)
        self.site.sql("SET timezone = %s", self.settings["timezone"])

    def add(self, w, type, shape):
        """Returns the id of a new case, its INSERT, and its value as JSON."""
        parameter, form, back = SHAPES[shape]
        table = f"{type}_{list(SHAPES).index(shape)}"
        if table not in self.tables:
            self.site.sql(f"CREATE TABLE {table} (id int, v {parameter.format(type)})")
            self.tables[table] = back
        self.cases.append((w, type, shape, table))
        value = form.format(json=w.json, text=values.quoted(text_of(w)))
        return (len(self.cases) - 1, f"INSERT INTO {table} VALUES ($1, $2)",
                json.dumps(value) if "literal" in shape else value)

    def generate(self):
        """Who states an order says that all dates have it."""
        others = {"DMY", "MDY", "YMD"} - {self.order} if self.order else set()
        for w in written():
            if w.label.split()[1] not in others and self.rng.random() < self.share:
                for type in {TYPES[w.meaning][0]: 0, self.rng.choice(TYPES[w.meaning]): 0}:
                    yield w, type, self.rng.choice(["single"] * 8 + list(SHAPES))

    def wrong_cases(self):
        reasons = dict(self.site.sql("SELECT key::int, detail FROM messaging.parked_view"))
        stored = {}
        for table, back in self.tables.items():
            rows = ", ".join(f"({id}, {meant(w, type)})" for id, (w, type, _, of) in enumerate(self.cases)
                             if of == table)
            stored |= {id: rest for id, *rest in self.site.sql(
                f"SELECT id, ({back})::text, m::text, abs(extract(epoch FROM {back}) - extract(epoch FROM m)) "
                f"FROM {table} JOIN (VALUES {rows}) meant (id, m) USING (id)")}
        self.assertEqual(sorted([*stored, *reasons]), list(range(len(self.cases))))
        self.assertGreater(len(stored), len(self.cases) / 3)
        for id, (w, type, shape, _) in enumerate(self.cases):
            case = f"{w.label}, {w.json:.80} as {type}, {shape}"
            is_second_dimension = shape == "array" and w.json.startswith("[")
            if id in stored and not stored[id][2] <= UNITS[w.unit]:
                yield f"WRONG {case}: {stored[id][0]} instead of {stored[id][1]}"
            elif id in reasons and w.is_required and type == TYPES[w.meaning][0] and not is_second_dimension:
                yield f"REFUSED {case}: {reasons[id]}"
            elif id in reasons and (not reasons[id].startswith("parameter $2: ") or
                                    len(text_of(w)) > 3 and text_of(w) in reasons[id]):
                yield f"UNCLEAR {case}: {reasons[id]}"

    def compare(self):
        self.start()
        self.site.settle(self.daemon, "c")
        wrong = sorted(self.wrong_cases(), reverse=True)
        self.assertEqual(len(wrong), 0, f"of {len(self.cases)} with SEED={values.SEED}:\n" + "\n".join(wrong))


class Sql(Times, Author):
    def carry(self, w, value, shape):
        """Returns a source, a body and properties.  All but JSON have single values only."""
        given = json.loads(w.json)
        carrier = self.rng.choice(["json", "msgpack", "protobuf", "header"]) if shape == "single" else "json"
        if carrier == "msgpack":
            return "msgpack:/0", b"\x91" + packed(w), {}
        if carrier == "protobuf" and isinstance(given, int):
            return "protobuf:1:int64", b"\x08" + varint(given % 2**64), {}
        if carrier == "protobuf":
            return "protobuf:1:string", b"\x0a" + varint(len(text_of(w).encode())) + text_of(w).encode(), {}
        if carrier == "header":
            return "header:v", b"", {"headers": {"v": given if isinstance(given, int) else text_of(w)}}
        return "json:/v", f'{{"v": {value}}}'.encode(), {}

    def own_forms(self):
        """Yields the times that AMQP, MessagePack and Protobuf have types for."""
        for s in samples(random.Random(values.SEED)):
            w = Written(s, "epoch", "s", "AMQP", str(s.seconds), s.seconds >= 10**9)
            stamp = b"\x08" + varint(s.seconds % 2**64) + b"\x10" + varint(s.nanos)
            if s.seconds > 0:
                yield w, ("property:timestamp", b"", {"timestamp": s.seconds})
                yield w, ("header:v", b"", {"headers": {"v": datetime.fromtimestamp(s.seconds, timezone.utc)}})
            w = w._replace(meaning="utc", unit="us", label="Timestamp", is_required=True)
            yield w, ("msgpack:/0", b"\x91\xc7\x0c\xff" + struct.pack(">Iq", s.nanos, s.seconds), {})
            yield w, ("protobuf:1:timestamp", b"\x0a" + varint(len(stamp)) + stamp, {})

    def test_each_time_arrives_as_it_was_meant_or_fails(self):
        routes = {}

        def send(id, insert, source, body, properties):
            route = routes.setdefault((insert, source), f"r{len(routes)}")
            self.site.publish("c", body, message_id=str(id), type=route, **properties)
        for w, type, shape in self.generate():
            id, insert, value = self.add(w, type, shape)
            send(id, insert, *self.carry(w, value, shape))
        for w, carried in self.own_forms():
            for type in "timestamptz", "timestamp", "date":
                send(*self.add(w, type, "single")[:2], *carried)
        self.site.configure({"consumers": {"c": {
            "queue": "c", "route": "property:type", "workers": 1, "retry": {"immediate": 0, "delays": []},
            "breaker": {"failures": 1000000},
            "routes": {route: {"handler": "sql", "options": {"statement": insert, "parameters": ["message_id", source]}}
                       for (insert, source), route in routes.items()}}}})
        self.compare()


class SqlInGermany(Sql):
    settings = {"timezone": "Europe/Berlin", "datestyle": "German, DMY", "intervalstyle": "sql_standard"}
    order, share = "DMY", 0.5


class Plugin(Times):
    """The plugin passes a node of the message, a column, or a string or integer of its language."""
    share = 0.25

    def test_each_time_arrives_as_it_was_meant_or_fails(self):
        shutil.copy(built("trip", self.language), self.handlers / "p.so")
        self.site.sql("CREATE TABLE source (id int PRIMARY KEY, v text)")
        for w, type, shape in self.generate():
            id, insert, value = self.add(w, type, shape)
            given = json.loads(value)
            native = {int: "int", str: "string"}.get(given.__class__)
            way = self.rng.choice(["queued", "message", *["column", "native", "native"] * bool(native)])
            if way in ("column", "native"):
                self.site.sql("INSERT INTO source VALUES (%s, %s)", id, str(given))
            head = json.dumps({"way": way, "id": id, "insert": insert, "as": native,
                               "select": f"SELECT v{'::bigint' * (native == 'int')} FROM source WHERE id = $1"})
            self.site.publish("c", f'{head[:-1]}, "v": {value}}}'.encode(), message_id=str(id))
        self.configure(outbox=True, workers=1, breaker={"failures": 1000000})
        self.compare()


class C(Plugin, Author):
    language = "c"


class Cxx(Plugin, Author):
    language, order = "c++", "MDY"
    settings = {"timezone": "America/New_York", "datestyle": "SQL, MDY", "intervalstyle": "iso_8601"}


class Go(Plugin, Author):
    language, order, settings = "go", "YMD", {"timezone": "Etc/UTC", "datestyle": "ISO, YMD"}


class Rust(Plugin, Author):
    language, settings = "rust", {"timezone": "Asia/Kolkata", "intervalstyle": "postgres_verbose"}
