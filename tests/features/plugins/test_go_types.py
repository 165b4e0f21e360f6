# SPDX-License-Identifier: MIT
"""A value of a type of Go is stored as pgx or database/sql store it.  go_types/go_types.go generates the values."""
import re
import shutil

import values
from author import BUILD_S, HERE, Author, environment
from harness import ROOT, run, shared

# For these, only database/sql counts.  pgx 4 does not always call Value in a slice or behind two pointers, and it
# rewrites raw JSON.
NOT_BY_PGX = re.compile(r"(\*?\[\]|\*\*)[][*]*(main\.(cents|card|answer|percent|counter|words|labels|broken)"
                        r"|interface)|\**json.RawMessage {")
# pgx 4 stores these as JSON's null, but every other nil as NULL.
NIL_AS_JSON = re.compile(r"\**(map.*|json.RawMessage) null as jsonb")


def build(directory):
    """Debian's libraries for Go are no modules."""
    project = directory / "src/example.invalid/plugin"
    shutil.copytree(HERE / "go_types", project)
    shutil.copytree(ROOT / "src/bindings/go", project / "inboxd")
    run(["go", "build", "-buildmode=c-shared", "-o", directory / "p.so", "example.invalid/plugin"], timeout=BUILD_S,
        env=environment() | {"GO111MODULE": "off", "GOFLAGS": "", "GOPATH": f"{directory}:/usr/share/gocode"})


class GoTypes(Author):
    def test_each_value_is_stored_as_by_the_drivers(self):
        shutil.copy(shared("go_types", build) / "p.so", self.handlers)
        self.site.sql("CREATE TABLE stored (n int, by text, v text); "
                      "CREATE DOMAIN minutes AS interval hour to minute; CREATE DOMAIN days AS interval day to hour")
        self.configure(workers=1, handler_timeout="5m")
        self.start()
        self.send({"seed": values.SEED, "conninfo": self.site.conninfo(sslmode="disable")})
        count = self.site.value("SELECT count(DISTINCT n) FROM stored")
        for n in range(count):
            self.site.publish("c", {"seed": values.SEED, "n": n}, message_id=str(n))
        self.site.settle(self.daemon, "c")
        reasons = dict(self.site.sql("SELECT key, detail FROM messaging.parked_view"))
        wrong, compared = [], 0
        for n, stored in self.site.sql("SELECT n, json_object_agg(by, v) FROM stored GROUP BY n ORDER BY n"):
            label = stored.pop("label")
            drivers = ["database/sql"] if NOT_BY_PGX.match(label) else ["pgx", "database/sql"]
            expected = [stored[driver] for driver in drivers if driver in stored][:1]
            expected = [None] if NIL_AS_JSON.match(label) else expected
            arrived = [stored["inboxd"]] if "inboxd" in stored else []
            compared += len(expected)
            if arrived != expected and (expected or "broken" in label):
                wrong.append(f"{label}: {stored} {reasons.get(str(n), '')}")
        self.assertEqual(len(wrong), 0, f"of {count} values with SEED={values.SEED}:\n" + "\n".join(wrong))
        self.assertGreater(compared, max(300, 0.9 * count))

    def test_a_map_fills_a_composite_type_with_its_values(self):
        shutil.copy(shared("go_types", build) / "p.so", self.handlers)
        self.site.sql("CREATE TYPE race AS (laps interval[]); CREATE TYPE one AS (\"A\" int); "
                      "CREATE TYPE job AS (raw bytea, took interval, price numeric, doc jsonb, race race, plain one); "
                      "CREATE TABLE jobs (single job, list job[], doc jsonb)")
        self.start()
        self.send({"seed": 0, "map": True})
        job = {"raw": "\\x00ff", "took": "00:00:02", "price": 12.3, "doc": 5, "race": {"laps": ["00:01:00"]},
               "plain": {"A": 1}}
        self.assertEqual(self.site.sql("SELECT to_jsonb(single), to_jsonb(list), doc FROM jobs"),
                         [(job, [job], {"a": [1], "b": "AP8="})], self.events("parked"))
