# SPDX-License-Identifier: MIT
"""Generated values arrive equal on each way through a plugin, in each language.  PostgreSQL is the oracle.

    message, queued   from JSON in a message to a parameter, with and without waiting
    column, jsonb     from a column to a parameter of its own type, and to one of the type jsonb
    row, member       from a row to published JSON, whole and as a member of a new object
    native, list      from a column through a type of the language to a parameter, singly and as an array
    raw               from the body to a bytea
"""
import json
import random
import shutil
from typing import NamedTuple

import values
from author import Author, built
from values import SEED, SHARE

SAME_TEXT, SAME_JSON = "a.v::text IS NOT DISTINCT FROM s.v::text", "to_jsonb(a.v) IS NOT DISTINCT FROM to_jsonb(s.v)"
# JSON has only one null, so a message cannot say that it means the one of jsonb.
SAME_MESSAGE = "coalesce(to_jsonb(a.v), 'null') = coalesce(to_jsonb(s.v), 'null')"
ORACLES = {"message": SAME_MESSAGE, "queued": SAME_MESSAGE, "column": SAME_TEXT, "native": SAME_TEXT, "list": SAME_TEXT,
           "jsonb": SAME_JSON, "row": SAME_MESSAGE, "member": SAME_MESSAGE}
COMPARISONS = [SAME_TEXT, SAME_JSON, SAME_MESSAGE]
AS_JSON = ["jsonb", "row", "member"]


class Trip(NamedTuple):
    way: str
    type: str
    value: str
    source: str
    target: str


class RoundTrip:
    has_unusual_settings = True

    def setUp(self):
        super().setUp()
        shutil.copy(built("trip", self.language), self.handlers / "p.so")
        self.site.sql(values.DEFINITIONS)
        self.site.sql("CREATE TABLE raw (id text, v bytea); CREATE TABLE as_json (id int, v jsonb)")
        if self.has_unusual_settings:
            values.use_unusual_settings(self.site)
        self.site.declare("out")
        self.configure(outbox=True, workers=1)
        self.trips = []

    def send_type(self, number, of, n_native, rng):
        native = ["list" if of.name.endswith("[]") else "native"] if of.native else []
        trips = [Trip(way, of.name, value, f"source_{number}", "as_json" if way in AS_JSON else f"arrived_{number}")
                 for i, value in enumerate([*of.values, None])
                 for way in ["message", "queued", "column", *AS_JSON, *(native if i < n_native else [])]
                 if rng.random() < SHARE]
        self.site.sql(f"CREATE TABLE source_{number} (id int PRIMARY KEY, v {of.name}); "
                      f"CREATE TABLE arrived_{number} (id int, v {of.into or of.name})")
        rows = self.site.sql(f"INSERT INTO source_{number} SELECT id + %s - 1, v::{of.name} "
                             "FROM unnest(%s::text[]) WITH ORDINALITY u (v, id) RETURNING id, to_jsonb(v)::text",
                             len(self.trips), [trip.value for trip in trips])
        self.trips += trips
        for (id, given), trip in zip(rows, trips):
            head = json.dumps({"way": trip.way, "id": id, "as": of.native,
                               "insert": f"INSERT INTO {trip.target} VALUES ($1, $2)",
                               "select": f"SELECT id, v FROM {trip.source} WHERE id = $1"})
            self.site.publish("c", f'{head[:-1]}, "v": {given or "null"}}}'.encode(), message_id=str(id))

    def collect_published(self):
        self.daemon.wait_for(lambda: self.site.count("messaging.outbox") == 0, "an empty outbox")
        self.site.sql("INSERT INTO as_json SELECT (j->'id')::int, j->'v' FROM unnest(%s::jsonb[]) j",
                      [body.decode() for _, _, body in self.site.take("out")])

    def wrong_trips(self):
        reasons = dict(self.site.sql("SELECT key, detail FROM messaging.parked_view"))
        found = {}
        for source, target, name in {(trip.source, trip.target, trip.type) for trip in self.trips}:
            arrived = target if target == "as_json" else f"(SELECT id, v::{name} FROM {target})"
            for id, *facts in self.site.sql(f"SELECT id, a.v::text, {', '.join(COMPARISONS)} "
                                            f"FROM {arrived} a JOIN {source} s USING (id)"):
                found.setdefault(id, []).append(facts)
        for id, trip in enumerate(self.trips):
            if [facts[1 + COMPARISONS.index(ORACLES[trip.way])] for facts in found.get(id, [])] != [True]:
                end = f"arrived as {found[id][0][0]!r:.100}" if id in found else f"refused: {reasons.get(str(id))}"
                yield f"{trip.way} {trip.type} {trip.value!r:.100} {end}"

    def test_each_value_arrives_equal(self):
        rng = random.Random(SEED)
        for number, (of, n_native) in enumerate(values.types(rng)):
            self.send_type(number, of, n_native, rng)
        bodies = {f"raw {i}": body for i, body in enumerate(values.BYTES)}
        for name, body in bodies.items():
            self.site.publish("c", body, message_id=name, headers={"raw": 1})
        self.start()
        self.site.settle(self.daemon, "c")
        self.collect_published()
        stored = {name: bytes(body) for name, body in self.site.sql("SELECT * FROM raw")}
        wrong = [*self.wrong_trips(),
                 *(f"raw {body!r:.100} arrived as {stored.get(name)!r:.100}" for name, body in bodies.items()
                   if stored.get(name) != body)]
        self.assertEqual(len(wrong), 0, f"of {len(self.trips) + len(bodies)} trips with SEED={SEED}:\n" +
                         "\n".join(wrong))


class C(RoundTrip, Author):
    language = "c"


class DefaultSettings(C):
    has_unusual_settings = False


class Cxx(RoundTrip, Author):
    language = "c++"


class Go(RoundTrip, Author):
    language = "go"


class Rust(RoundTrip, Author):
    language = "rust"
