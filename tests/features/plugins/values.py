# SPDX-License-Identifier: MIT
"""Generates values of the types of PostgreSQL and its extensions, as texts for their input functions."""
import contextlib
import json
import os
import struct
import tempfile
from pathlib import Path
from typing import NamedTuple

from harness import run

SEED = int(os.environ.get("SEED", 0))
SHARE = 0.2 if os.environ.get("INBOXD_TEST_QUICK") == "1" else 1
# The test's own session gets the first ones, too, because to_jsonb depends on them.  The zone once had an offset with
# seconds.
SHARED_SETTINGS = {"timezone": "Europe/Amsterdam", "lc_monetary": "de_DE.UTF-8"}
SETTINGS = {"lc_numeric": "de_DE.UTF-8", "lc_time": "de_DE.UTF-8", "datestyle": "German, DMY",
            "intervalstyle": "iso_8601", "bytea_output": "escape", "extra_float_digits": "-3",
            "standard_conforming_strings": "off", "array_nulls": "off"}
DEFINITIONS = """
CREATE EXTENSION hstore; CREATE EXTENSION citext; CREATE EXTENSION ltree; CREATE EXTENSION cube;
CREATE DOMAIN minutes AS interval hour to minute;
CREATE DOMAIN price AS money;
CREATE DOMAIN attributes AS hstore;
CREATE TYPE mood AS ENUM ('ok', 'NULL', 'a "b", {c}', '1');
CREATE DOMAIN cents AS bigint;
CREATE DOMAIN document AS jsonb;
CREATE DOMAIN blob AS bytea;
CREATE DOMAIN moment AS timestamptz;
CREATE DOMAIN tags AS text[];
CREATE TYPE entry AS (article text, gone int, price numeric, at timestamptz, tags text[], extra jsonb, raw bytea);
ALTER TYPE entry DROP ATTRIBUTE gone;
CREATE TYPE sale AS (id bigint, first entry, rest entry[]);
"""
PIECES = ["", " ", "a", "ä", "\U0001f600", "\u2028", "\\", "\\\\", '"', "'", "{", "}", "(", ")", ",", ";",
          "NULL", "\n", "\t", "\x01", "\\x41", "\\101", "1", "$1", "%s", "[", ":", "="]
TEXTS = ["", "89073", "red", "true", "null", "NULL", '"quoted"', '{"a": 1}', "{a,b}", " x ", "a\\b", "\\x00ff", "1.0E7"]
BYTES = [b"", b"\0", b"\xff\xfe", b"\\", b"\\\\", b'{"a": "\\""}', b"\\x41", b"\\x", b"\\101", "ä".encode(),
         bytes(range(256))]


class Type(NamedTuple):
    name: str
    values: list
    native: str = None  # Names the type of the languages that holds these values.
    delimiter: str = ","
    into: str = None  # The values go to a parameter of this other type.


def make_locale(name):
    """Puts a locale where the server looks for it.  Another test may do the same at this moment."""
    directory = Path(os.environ["INBOXD_TEST_PGDATA"]).parent / "locale"
    if not (directory / name).exists():
        directory.mkdir(exist_ok=True)
        directory.chmod(0o755)
        new = Path(tempfile.mkdtemp(dir=directory))
        run(["localedef", "-i", name.split(".")[0], "-f", "UTF-8", new])
        run(["chmod", "-R", "a+rX", new])
        with contextlib.suppress(OSError):
            new.rename(directory / name)


def use_unusual_settings(site):
    make_locale("de_DE.UTF-8")
    for name, value in (SHARED_SETTINGS | SETTINGS).items():
        site.sql(f"ALTER DATABASE {site.name} SET {name} = %s", value)
    for name, value in SHARED_SETTINGS.items():
        site.sql(f"SET {name} = %s", value)


def text(random):
    return "".join(random.choices(PIECES, k=random.randint(1, 6)))


def document(random, depth=0):
    kind = random.randrange(7 if depth < 3 else 5)
    if kind == 5:
        return [document(random, depth + 1) for _ in range(random.randrange(4))]
    if kind == 6:
        return {text(random): document(random, depth + 1) for _ in range(random.choice([0, 1, 3, 20]))}
    return [None, random.random() < 0.5, random.randint(-10**25, 10**25), random.random(), text(random)][kind]


def quoted(value):
    return '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'


def array(values, delimiter=","):
    return "{" + delimiter.join("NULL" if value is None else quoted(value) for value in values) + "}"


def record(*values):
    return "(" + ",".join("" if value is None else quoted(value) for value in values) + ")"


def scalars(random):
    def some(make):
        return [make() for _ in range(3)]

    def whole(bits):
        return [str(n) for n in (0, -2**(bits - 1), 2**(bits - 1) - 1, random.getrandbits(bits - 1))]

    def entry():
        return record(text(random), "12.30", random.choice(times), array([text(random), None]),
                      json.dumps({"k": document(random)}), random.choice(blobs))

    def pairs():
        return ", ".join(f"{quoted(text(random))}=>{quoted(text(random))}" for _ in range(random.randint(1, 40)))
    amounts = ["12.30", "-0.05", "1230", "1234567.89", f"{random.randrange(10**6)}.{random.randrange(100):02}"]
    stores = ["", 'a=>NULL, "NULL"=>"NULL", ""=>""', "n=>1, t=>true", *some(pairs)]
    texts = TEXTS + some(lambda: text(random))
    blobs = ["\\x" + value.hex() for value in BYTES + some(lambda: random.randbytes(9))]
    documents = ['"89073"', '"red"', "null", "1.10", "true", "[]", "{}", "[[1], 2]", '{"a": [1, {"b": null}]}', "1e400",
                 *some(lambda: json.dumps(document(random)))]
    times = ["2027-01-02 03:04:05.678901+05:30", "1880-01-01 00:00:00+00", "0044-03-15 12:00:00+00 BC", "infinity",
             "-infinity", "294276-12-30 23:59:59+00"]
    floats = ["0", "0.1", "-1e-7", "1e20", "NaN", "Infinity", "-Infinity"]
    doubles = some(lambda: repr(struct.unpack("d", random.randbytes(8))[0]))
    return [
        Type("boolean", ["true", "false"], "bool"),
        Type("smallint", whole(16), "int"), Type("integer", whole(32), "int"), Type("bigint", whole(64), "int"),
        Type("cents", whole(64), "int"),
        Type("real", [*floats, "3.4028235e38", "1e-45"], "double"),
        Type("double precision", [*floats, "1.7976931348623157e308", "5e-324", *doubles], "double"),
        Type("numeric", ["0", "12.30", "-0.000001", "1e100", "0." + "123456789" * 9, "NaN", "Infinity"]),
        Type("numeric(12, 2)", ["12.00", "-9999999999.99"]), Type("money", ["12.30", "-1000000.01"], "string"),
        Type("numeric(12, 2)", amounts, "double", into="money"), Type("numeric(12, 2)", amounts, into="price"),
        Type("hstore", stores, "string"), Type("attributes", stores, "string"), Type("citext", texts, "string"),
        Type("ltree", ["", "a.B.1"], "string"), Type("cube", ["(1, 2),(3, 4.5)"], "string"),
        Type("minutes", ["90 minutes", "-1 day"], "string"),
        Type("text", texts, "string"), Type("varchar(40)", texts, "string"),
        Type("char(4)", ["", "ab", "1234"], "string"),
        Type("bytea", blobs, "bytes"), Type("blob", blobs, "bytes"),
        Type("json", [*documents, ' {"a" : 1, "a": 2} ', " 1 "]), Type("jsonb", documents), Type("document", documents),
        Type("uuid", ["a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"], "string"),
        Type("date", ["2027-01-02", "0044-03-15 BC", "infinity", "5874897-12-31"], "string"),
        Type("time", ["00:00", "24:00", "03:04:05.678901"], "string"), Type("timetz", ["03:04:05+05:30"], "string"),
        Type("timestamp", times, "string"), Type("timestamptz", times, "string"), Type("moment", times, "string"),
        Type("interval", ["0", "1 year -2 months 3 days -04:05:06.7", "-178000000 years"], "string"),
        Type("inet", ["192.0.2.1", "2001:db8::/32"], "string"), Type("varbit", ["", "0", "101"], "string"),
        Type("int4range", ["empty", "[1,5)", "(,)"], "string"),
        Type("tstzrange", ["[2027-01-02 03:04+00,infinity)"], "string"),
        Type("point", ["(0.1,-2)"], "string"), Type("box", ["(1,2),(0,0)"], "string", ";"),
        Type("mood", ["ok", "NULL", 'a "b", {c}', "1"], "string"),
        Type("tags", ["{}", array(texts), array([None])]),
        Type("entry", [record(*[None] * 6), record("", "NaN", None, "{}", '"1"', "\\x"), entry()]),
        Type("sale", [record("1", entry(), array([entry(), None, entry()]))]),
    ]


def arrays(of, random):
    def some(count):
        return array(random.choices([*of.values, None], k=count), of.delimiter)
    values = ["{}", array([*of.values, None], of.delimiter), some(1)]
    shaped = [] if of.into else ["[0:1]=" + some(2)]  # An array keeps its bounds only in its own type.
    if of.name != "tags":  # JSON cannot say where the dimensions end and such an element begins.
        shaped.append("{" + some(3) + of.delimiter + some(3) + "}")
    return Type(of.name + "[]", values + shaped, of.native, into=of.into and of.into + "[]"), len(values)


def types(random):
    """Returns each type, and how many of its first values have a form in the languages."""
    return [pair for of in scalars(random) for pair in ((of, len(of.values)), arrays(of, random))]
