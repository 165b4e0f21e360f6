# SPDX-License-Identifier: MIT
"""find, erase and replay read a message as the daemon does, wherever it is stored, or say that they could not."""
import gzip
import itertools
import json
import random
import struct
import urllib.request
import zlib

from shop import Shop, statement

SINCE = "--since", "1d"
TOKEN = "a-token-for-the-search"
ZSTD = b"\x28\xb5\x2f\xfd\x00\x58\x01\x02\x03"


def as_json(value, charset="utf-8", **options):
    return json.dumps({"who": value}, **{"ensure_ascii": False, **options}).encode(charset)


def short(prefix, data):
    return bytes([prefix, len(data)]) + data


# A format makes the body, the properties and the routing key that a source reads.
FORMATS = {
    "json:/who": lambda value: {"body": as_json(value)},
    "first:json:/absent|json:/other": lambda value: {"body": json.dumps({"other": value}).encode()},
    "json:/inner~/who": lambda value: {"body": json.dumps({"inner": json.dumps({"who": value})}).encode()},
    "msgpack:/who": lambda value: {"body": b"\x81\xa3who" + short(0xd9, value.encode())},
    "protobuf:7:string": lambda value: {"body": short(7 << 3 | 2, value.encode())},
    "first:header:absent|header:who": lambda value: {"body": as_json("") + value.encode(), "headers": {"who": value}},
}
# An encoding changes a body, and gives its label.  Those of CHARSETS are for text only.
PACKINGS = {
    "plain": lambda body: (body, {}),
    "gzip": lambda body: (gzip.compress(body), {"content_encoding": "gzip"}),
    "deflate": lambda body: (zlib.compress(body), {"content_encoding": "deflate"}),
    "twice": lambda body: (gzip.compress(zlib.compress(body)), {"content_encoding": "deflate, gzip"}),
    "celery": lambda body: (zlib.compress(body), {"headers": {"compression": "application/x-gzip"}}),
    "amqp1": lambda body: (b"\x00\x53\x75\xb0" + struct.pack(">I", len(body)) + body, {"type": "amqp-1.0"}),
}
CHARSETS = {
    "utf-16": lambda body: (body.decode().encode("utf-16"), {"content_encoding": "utf-16"}),
    "latin-1": lambda body: (body.decode().encode("latin-1"), {"content_encoding": "latin1"}),
    "ebcdic": lambda body: (body.decode().encode("cp037"), {"content_type": "text/json; charset=IBM037"}),
}
PLACES = "history", "parked", "outbox", "delayed", "timeout"
SEARCH = {f"by{number}": source for number, source in enumerate(FORMATS)}


def cases():
    """Yields the name of a search, the value that it must find, and the message."""
    for number, ((name, source), (label, encode)) in enumerate(
            itertools.product(SEARCH.items(), (PACKINGS | CHARSETS).items())):
        if label in PACKINGS or "json" in source:
            value = f"zo\xeb{number:03}@example.org"
            message = FORMATS[source](value)
            body, properties = encode(message["body"])
            headers = message.get("headers", {}) | properties.get("headers", {})
            yield name, value, properties | {"body": body, "headers": headers}


class Reading(Shop):
    options = {"history": {"keep": "1d", "search": SEARCH}, "breaker": {"failures": 1000},
               "options": statement("SELECT 1 / ($1 NOT LIKE 'parked%')::integer", "message_id")}

    def store(self, place, body, **properties):
        """The outbox keeps its messages, because no daemon publishes for their broker."""
        self.n_stored = getattr(self, "n_stored", 0) + 1
        if place in ("history", "parked"):
            self.site.publish("q", body, message_id=f"{place}-{self.n_stored}", **properties)
        elif place == "timeout":
            self.site.sql("SELECT messaging.set_timeout(%s, '1 h', '', 'mail', %s, %s)", str(self.n_stored), body,
                          json.dumps(properties))
        else:
            self.site.sql("SELECT messaging.publish('', 'mail', %s, %s)", body,
                          json.dumps(properties | ({"delay": "1 h"} if place == "delayed" else {})))

    def n_left(self):
        return sum(self.site.count(f"messaging.{table} WHERE body IS NOT NULL")
                   for table in ("history", "parked", "outbox", "outbox_delayed"))

    def test_each_source_finds_its_value_in_each_encoding_and_place_and_nothing_else_is_erased(self):
        self.start()
        everything = list(cases())
        for (_, _, message), place in itertools.product(everything, PLACES):
            self.store(place, **message)
        self.drained()
        self.assertEqual(len(self.find("--text", "@example.org", *SINCE, "--limit", 1000)), self.n_left())
        self.assertEqual(self.n_left(), len(everything) * len(PLACES))
        random.Random(1).shuffle(everything)
        for number, (name, value, message) in enumerate(everything):
            with self.subTest(value=value, source=SEARCH[name], message=message):
                before, selection = self.n_left(), ["--text", value, *SINCE] if number % 4 == 0 else [f"{name}={value}"]
                self.ctl("erase", *selection, "--outbox", "--yes")
                self.assertEqual(before - self.n_left(), len(PLACES))

    def test_a_large_body_a_variant_a_result_and_a_number_are_found_by_text(self):
        self.start(max_message_bytes="64KiB", options=statement(
            "SELECT 'for ' || $1 || '@example.org'", "message_id") | {"result": True})
        noise = random.Random(1).randbytes(1 << 20).hex()
        self.store("parked", gzip.compress(as_json(noise + "large@")), content_encoding="gzip")
        for value in "first", "variant@":
            self.site.publish("q", gzip.compress(as_json(value)), message_id="zoe", content_encoding="gzip")
        self.store("history", b"\x81\xa3who\xce" + struct.pack(">I", 47114711))
        self.store("history", gzip.compress(as_json("unlabelled@")))
        self.drained()
        for text, table in (("large@", "parked"), ("variant@", "parked"), ("zoe@example.org", "results"),
                            ("47114711", "history"), ("unlabelled@", "history")):
            with self.subTest(text):
                self.assertEqual(len(self.find("--text", text, *SINCE)), 1)
                self.assertEqual(self.json("erase", "--text", text, *SINCE, "--yes")[table], 1)
                self.assertEqual(self.find("--text", text, *SINCE), [])

    def test_the_option_body_encoding_applies(self):
        self.start(body={"encoding": "deflate"})
        for place in PLACES:
            self.store(place, zlib.compress(as_json("zoe@example.org" * 3)))
        self.drained()
        self.ctl("erase", "--text", "zoe@example.org", *SINCE, "--outbox", "--yes")
        self.assertEqual(self.n_left(), 0)

    def test_utf_16_without_a_label_is_named_as_unreadable(self):
        self.start()
        self.store("history", as_json("zoe", "utf-16"))
        self.drained()
        self.assertIn("1 that could not be read", self.ctl("erase", "--text", "zoe", *SINCE, "--yes", status=1).stdout)

    def test_utf_16_is_read_with_body_encoding(self):
        self.start(body={"encoding": "utf-16"})
        for name in "zoe", "ann":
            self.store("history", as_json(name, "utf-16"))
        self.drained()
        self.ctl("erase", "--text", "zoe", *SINCE, "--yes")
        self.assertEqual(self.n_left(), 1)

    def test_what_cannot_be_read_is_named_and_erase_fails(self):
        self.start()
        for place, properties in itertools.product(PLACES, ({"content_encoding": "zstd"}, {})):
            self.store(place, ZSTD, **properties)
        self.store("history", as_json("zoe"))
        self.drained()
        for selection in ["by0=zoe"], ["--text", "zoe", *SINCE]:
            self.assertIn("10 that could not be read", self.ctl("find", *selection).stderr)
            self.assertIn("2 that could not be read", self.ctl("replay", *selection, "--dry-run").stderr)
        self.assertRegex(self.ctl("erase", "by0=zoe", "--outbox", "--yes", status=1).stdout,
                         r"erased: 1 in the history(?s:.*)10 that could not be read.*history \d+.*parked \d+")
        self.ctl("erase", "--text", "zoe", *SINCE, "--outbox", "--yes", status=1)
        self.assertEqual(self.n_left(), 10)
        self.ctl("erase", "--text", "zoe", "--since", "2d", "--until", "1d", "--yes")

    def test_messages_from_before_the_search_value_are_read_with_its_source(self):
        self.start(history={"keep": "1d"})
        for place, value in itertools.product(("history", "parked"), ("zoe", "ann")):
            self.store(place, gzip.compress(as_json(value)), content_encoding="gzip")
        self.drained()
        self.restart()
        self.assertEqual(self.json("replay", "by0=zoe", "--yes")[0]["done"], 1)
        self.assertEqual(self.json("erase", "by0=zoe", "--yes")["history"], 2)
        self.assertEqual((self.n_left(), len(self.find("by0=ann"))), (2, 2))

    def test_many_matches_are_all_erased_and_find_shows_the_newest(self):
        self.start()
        for number in range(700):
            self.store("history", gzip.compress(as_json("zoe" if number % 7 else "ann")), content_encoding="gzip")
        self.drained()
        self.assertEqual(self.find("--text", "zoe", *SINCE, "--limit", 1), [("history-700", "done")])
        self.assertEqual(self.json("erase", "--text", "zoe", *SINCE, "--yes")["history"], 600)
        self.assertEqual(self.n_left(), 100)

    def test_the_web_ui_reads_them_too_and_says_what_it_has_not_read(self):
        port = self.site.reserve_port()
        (self.site.directory / "tokens").touch(0o600)
        (self.site.directory / "tokens").write_text(f"ann:{TOKEN}\n")
        self.daemon = self.site.start(config=self.site.configure({
            "web": {"listen": port, "database": "default", "token_file": "tokens"},
            "consumers": {"c": {"queue": "q", "handler": "sql", **self.options}}})).wait_until_ready()
        self.store("history", gzip.compress(as_json("zoe")), content_encoding="gzip")
        self.store("history", ZSTD, content_encoding="zstd")
        self.drained()

        def search(**selection):
            request = urllib.request.Request(
                f"http://127.0.0.1:{port}/api/search", json.dumps({"selection": selection, "most": 50}).encode(),
                {"Content-Type": "application/json", "Authorization": f"Bearer {TOKEN}"})
            with urllib.request.urlopen(request) as answer:
                return [row.get("key") or row["detail"] for row in json.load(answer)]
        self.assertRegex(str(search(text="zoe", since="2000-01-01")),
                         r"^\['history-1', '1 could not be read.*history 2'\]$")
        self.assertEqual(search(key="history-1"), ["history-1"])
        for _ in range(2):
            self.store("outbox", as_json("ann"))
        self.assertIn("Only a part of the outbox", search(values={"by0": "ann"}, outbox_rows=1)[-1])
