# SPDX-License-Identifier: MIT
"""Offers extreme values to a release, and records in extremes/ what it has stored and how it has run those messages.

The tables have candidates.  A release may refuse some, and expected.json lists those as `refused`.
"""
import dataclasses
import datetime
import gzip
import json
import struct
import zlib

import pika
import psycopg2

import extremes
import witness
from recorder import Recorder
from witness import Message, sized, table

LONGEST_NAME, LONGEST_QUEUE = "n" * 63, "q" * 255
# Each value is sent in these copies, with these faults.  An operator discards the copy `discarded`.
COPIES = {"done": None, "failed": "reject", "waiting": "retry", "discarded": "reject"}
HISTORY = {"keep": "36500d", "search": {"copy": "header:copy", "value": "header:value"}}
PROPERTIES = ["content_type", "content_encoding", "headers", "delivery_mode", "priority", "correlation_id", "reply_to",
              "expiration", "message_id", "timestamp", "type", "user_id", "app_id"]


def text(value):
    """Encodes a string as the value of a header."""
    return b"S" + sized(value if isinstance(value, bytes) else witness.wire(value))


def nested(depth, wrap):
    value = b"t\x01"
    for _ in range(depth):
        value = wrap(value)
    return value


def dead_letter(**headers):
    """Returns the headers of a dead letter of the queue `shapes`."""
    return {"headers": {"inboxd-queue": text("shapes"), "inboxd-consumer": text("shapes"),
                        **{f"inboxd-{name.replace('_', '-')}": value for name, value in headers.items()}}}


# A case has the keyword arguments of Extremes.offer.  witness.c shows the headers whose names begin with "typed".
SHAPES = {
    "empty": {"body": b"", "content_type": b"", "content_encoding": b"", "type": b"", "correlation_id": b"",
              "headers": {"": text(""), "typed": text("")}},
    "longest": dict.fromkeys(["content_type", "content_encoding", "type", "correlation_id", "app_id"], b"p" * 255) | {
        "headers": {"typed" + "h" * 123: text("v")}},
    "not-utf8": dict.fromkeys(["content_type", "content_encoding", "type", "correlation_id"], b"\xff\x00\xc3"),
    "largest-numbers": {"priority": 255, "timestamp": 2**64 - 1, "expiration": b"4294967295", "headers": {
        "typed-l": b"l" + struct.pack(">q", 2**63 - 1), "typed-T": b"T" + b"\xff" * 8, "typed-D": b"D" + b"\xff" * 5,
        "typed-d": b"d" + struct.pack(">d", 1.7e308), "typed-f": b"f" + struct.pack(">f", 1e-45)}},
    "smallest-numbers": {"priority": 0, "timestamp": 0, "delivery_mode": 1},
    "deep-table": {"headers": {"typed": nested(90, lambda value: b"F" + table({"a": value}))}},
    "deep-array": {"headers": {"typed": nested(90, lambda value: b"A" + sized(value))}},
    "many-headers": {"headers": {f"typed{i:x}": b"V" for i in range(1000)}, "copies": ["failed"]},
    "largest-header": {"headers": {"typed": text("x{126000}")}, "copies": ["failed"]},
    "broken-trace": {"headers": {"traceparent": text("00-z{600}"), "tracestate": b"A" + sized(b"")}},
    "broken-death": {"headers": {"x-death": text("no array"), "x-delivery-count": text("many")}},
    "broken-cause": {"headers": {"inboxd-key": b"F" + table({}), "inboxd-consumer": text("\xff{300}"),
                                 "inboxd-resend": text("-1"), "inboxd-entity": text("")}},
    "letter": dead_letter(exchange=text("e{255}"), routing_key=text("\xff{255}")),
    "letter-without-body": dead_letter(body_size=b"l" + struct.pack(">q", 2**40)) | {"body": b""},
    "letter-without-headers": dead_letter(headers_dropped=b"l" + struct.pack(">q", 3)),
    "not-gzip": {"body": b"\x1f\x8b broken", "content_encoding": b"gzip"},
}


def document(value="1", id="ID", charset="utf-8", pack=bytes, head=""):
    """Returns a function that makes a JSON body.  It replaces ID by the name of the message."""
    return lambda name: pack(f'{head}{{"id": "{id.replace("ID", name)}", "value": {value}}}'.encode(charset))


PADDED = {"body": document(head=" ")}  # A body that begins with a bracket takes a shorter path.
DOCUMENTS = {
    "deep-value": {"body": document("[" * 1023 + "]" * 1023), "copies": ["failed"]},
    "deep-member": {"body": document('1, "other": ' + '{"a":' * 1023 + "1" + "}" * 1023), "copies": ["failed"]},
    "large-number": {"body": document("-" + "9" * 400 + "e-99999")},
    "null": {"body": document("null")},
    "repeated-member": {"body": document('1, "value": 2, "": {"": []}')},
    "escapes": {"body": document(id=r"ID\u0000\ud83d\ude00\\\"\/")},
    "flaws": {"body": document(r'[NaN, -Infinity, "\ud800"]')},
    "byte-order-mark": {"body": document(charset="utf-8-sig")},
    "utf-16": {"body": document(charset="utf-16")},
    "utf-32": {"body": document(charset="utf-32-be"), "content_encoding": b"utf-32-be"},
    "latin-1": {"body": document(id="ID\xfc", charset="latin-1"), "content_encoding": b"latin-1"},
    "ebcdic": {"body": document(charset="cp037"), "content_type": b"application/json; charset=IBM037"},
    "iso-2022": {"body": document(id="ID\u65e5", charset="iso2022_jp"), "content_encoding": b"iso-2022-jp"},
    "gzip": {"body": document(pack=lambda body: gzip.compress(body, mtime=0)), "content_encoding": b"x-gzip"},
    "twice-deflated": {"body": document(pack=lambda body: zlib.compress(zlib.compress(body))),
                       "content_encoding": b"gzip, deflate"},
    "amqp-1": {"body": document(pack=lambda body: b"\x00\x53\x75\xb0" + sized(body)), "type": b"amqp-1.0"},
    "labelled-amqp-1": PADDED | {"type": b"amqp-1.0"},
    "labelled-celery": PADDED | {"headers": {"compression": text("application/x-bz2")}},
    "labelled-binary": PADDED | {"content_type": b"application/octet-stream; charset=\"\xff"},
    # These bodies are plain UTF-8, whatever their labels say.
    **{f"encoding-{label}": {"body": document(id="ID\xfc", head=" "), "content_encoding": label.encode()}
       for label in ("gzip", "br", "base64", "UTF-8", "identity")},
    **{f"charset-{label}": {"body": document(id="ID\xfc+-"), "content_type": f"text/json; charset={label}".encode()}
       for label in ("utf-16", "utf-7", "iso-2022-jp", "IBM037", "latin1", "no//such")},
}
# Releases differ in how they decode this body, so only a consumer without body.decode gets it.
SHIFT_JIS = {"body": document('"~"', "ID\u65e5~", "shift_jis"), "content_encoding": b"shift_jis"}

KEYS = ["", "\x00", "\xff{255}", "x{20000}", " , \\", "(replay 1 of history 1)", ", resend 1", "\n\r\t"]
DATES = ["2026-1-5 1:2:3+01", " 2026-01-31T12:00:00.Z", "2026-01-31T12:00:00.1234567890123-23:59",
         "2026-01-31T12: 0:61\tZ", "2026-01-31t12:00z", "2026-01-31 12:00:00,5 +0100 CET", "20260131T120000",
         "20260131", "2026-01-31T12:00:00+01:00[Europe/Paris]", "Mon, 31 Jan 2026 12:00:00 GMT",
         "Saturday, 1 january 2026", "2026/01/31 12:00:00", "2026-01-31 12:00:00:250000 Z", "/Date(-1+0100)/",
         "Sat Jan 31 12:00:00 UTC 2026", "1969-12-31T23:59:59.999999999Z", "1.7e9", "1769860800.", "-0"]
TIMES = [*DATES, "", "0", "-1", "1", "0.001", "1e-30", "999999999", "990131", "-99999999999999999999",
         "0000-01-01", "0001-01-01T00:00:00+14:00", "1970-01-01T00:00:00.001Z", "/Date(-999999999999999)/",
         "9999-12-31T23:59:59.999999999-23:59", "Fri, 31 Dec 9999 23:59:59 GMT", "99991231",
         "99999999999", "99999999999999", "20260131120000", "639054576000000000", "9223372036854775807",
         "99999999999999999999", "9e10"]
VERSIONS = [*DATES, "0", "-1", "007", "9223372036854775807", "-9223372036854775807", "4199999999.999999999",
            "1677-09-21T00:12:44Z", "2262-04-11T23:47:16.854775807Z"]
ROUTES = ["r" * 255, "gr\xfcn", "a b,\\\"'", "0", "null"]

OUTBOX = {
    "empty": {"routing_key": "", "body": b"", "order_key": "", "properties": {
        **dict.fromkeys(["content_type", "message_id", "type", "reply_to"], ""), "headers": {"": ""}}},
    "longest": {"routing_key": "\xfc" * 127 + "r", "order_key": "o" * 5000, "properties": {
        **dict.fromkeys(["content_type", "content_encoding", "message_id", "type", "correlation_id"], "p" * 255),
        "headers": {"h" * 128: "v" * 20000}}},
    "largest-numbers": {"properties": {
        "priority": 255, "timestamp": 10**18 - 1, "expiration": "4294967295",
        "headers": {"most": 2**63 - 1, "least": -2**63, "float": 1e18, "small": 1e-300}}},
    "beyond-numbers": {"properties": {"headers": {"more": 2**64 + 1}}},
    "smallest-numbers": {"properties": {"priority": 0, "timestamp": 0, "delivery_mode": 1}},
    "deep": {"properties": {"headers": {"deep": json.loads('{"a": [' * 30 + "null" + "]}" * 30)}}},
    "types": {"properties": {"headers": {"bytes": {"$type": "base64", "$value": ""},
                                         "least": {"$type": "int8", "$value": -128},
                                         "table": {"$type": "table", "$value": {"$type": "none"}}}}},
    **{f"x-delay-{delay}": {"properties": {"headers": {"x-delay": delay}}} for delay in (-1, 2**32 - 1, 2**32, "soon")},
    **{f"delay-{number}": {"properties": {"delay": delay}}
       for number, delay in enumerate(["1 microsecond", "-1000 years", "00:00", "1000 years", "290000 years"])},
}
TIMEOUTS = {"t" * 255: "1 microsecond", "\xfc \\'": "-1000 years", " ": "290000 years"}


class Properties(pika.BasicProperties):
    """Holds properties that pika would refuse or change."""

    def __init__(self, values):
        super().__init__()
        self.values = {name: values[name] for name in PROPERTIES if name in values}

    def encode(self):
        def encoded(name, value):
            if isinstance(value, int):
                return struct.pack(">Q" if name == "timestamp" else "B", value)
            return table(value) if name == "headers" else bytes([len(value)]) + value
        flags = sum(1 << 15 - PROPERTIES.index(name) for name in self.values)
        return [struct.pack(">H", flags), *(encoded(*item) for item in self.values.items())]


class Extremes(Recorder):
    """The name of a message is CONSUMER.CASE.COPY."""

    def __init__(self, build, site):
        super().__init__(build, site)
        self.offered, self.facts["later"] = [], []

    def offer(self, consumer, case, body=b"body", headers=None, copies=COPIES, **properties):
        """Publishes the copies of a case.  The body, and each header, may be a function of the message's name."""
        for copy in copies:
            name = f"{consumer[:10]}.{case}.{copy}"
            fields = {"name": text(name), "copy": text(copy), **({"fault": text(COPIES[copy])} if COPIES[copy] else {}),
                      **{field: value(name) if callable(value) else value for field, value in (headers or {}).items()}}
            self.site.channel.basic_publish(
                "", self.consumers[consumer]["queue"], body(name) if callable(body) else body,
                Properties({"message_id": name.encode(), **properties, "headers": fields}), mandatory=True)
            self.offered.append(name)

    def send_later(self, *arguments):
        """Notes a message that is sent after all others have run."""
        self.facts["later"].append(dataclasses.asdict(Message(*arguments)))

    def store_shapes(self):
        self.add("shapes", dead_letter={"exchange": "letters"}, history=HISTORY)
        for case, parts in SHAPES.items():
            self.offer("shapes", case, **parts)

    def store_documents(self):
        options = {"key": "json:/id", "fingerprint": ["json:/value"]}
        for consumer in self.add("json", **options), self.add("decoded", body={"decode": True}, **options):
            for case, parts in DOCUMENTS.items():
                self.offer(consumer, case, **parts)
        self.offer("json", "shift-jis", **SHIFT_JIS)

    def store_keys(self):
        self.add(LONGEST_NAME, queue=LONGEST_QUEUE, key="header:value", retention={"keep": "36500d"},
                 retry={"delays": ["30d"]}, history=HISTORY)
        for number, key in enumerate(KEYS):
            self.offer(LONGEST_NAME, number, headers={"value": lambda name: text(name + key)},
                       copies=["failed"] if "{20000}" in key else COPIES)
        name = f"{LONGEST_NAME[:10]}.2.done"
        self.send_later(LONGEST_QUEUE, "copy", {"value": name + KEYS[2]}, "body")

    def store_times(self):
        self.add("times", not_before="header:value", order={"entity": "header:entity"}, history=HISTORY)
        named = {"duration": "60000", "year-2999": "2999-01-01T00:00:00Z",
                 "in-99-years": f"{datetime.date.today().year + 99}-01-01"}
        for case, time in (dict(enumerate(TIMES)) | named).items():
            self.offer("times", case, headers={"value": text(time), "entity": text})
        for case, time in ("first", "0"), ("behind", "60000"), ("last", "0"):
            self.offer("times", case, headers={"value": text(time), "entity": text("shared")},
                       copies=["failed" if case == "first" else "done"])

    def store_versions(self):
        order = {"entity": "header:entity", "version": "header:value", "same_version": "skip"}
        debounce = {"quiet": "1d", "max_wait": "30d"}
        for consumer in self.add("versions", order=order), self.add("debounced", order=order, debounce=debounce):
            for number, version in enumerate(VERSIONS):
                self.offer(consumer, number, headers={"value": text(version), "entity": text},
                           copies=COPIES if consumer == "versions" else ["waiting"])
                if consumer == "versions":
                    entity = f"versions.{number}.done"
                    self.send_later(consumer, f"after-{entity}", {"entity": entity, "value": "5"})
            for number, entity in enumerate(KEYS):
                self.offer(consumer, f"entity-{number}", copies=["failed"],
                           headers={"value": text("1"), "entity": text(entity)})

    def store_routes(self):
        routes = {route: {"key": "header:name"} for route in ROUTES}
        self.add("routes", route="header:value", routes=routes)
        for number, route in enumerate(ROUTES):
            self.offer("routes", number, headers={"value": text(route.encode())})

    def store_groups(self):
        group = {"by": "header:value", "concurrency": 1000000, "max_waiting": 100000000}
        self.add("groups", group=group)
        for number, name in enumerate(KEYS):
            self.offer("groups", number, headers={"value": text(name)},
                       copies=["waiting"] if "{20000}" in name else COPIES)

    def store_all_offered(self):
        queues = [options["queue"] for options in self.consumers.values()]
        with self.running(*self.consumers):
            self.site.settle(self.daemon, *queues)
            extremes.await_due(self.site, self.daemon, self.schema)
            ids = self.sql("SELECT id::text FROM @.parked WHERE position(%s IN properties) > 0", text("discarded"))
            self.ctl("parked", "discard", *(id for id, in ids))
        self.facts["letters"] = len(self.sql("SELECT FROM @.parked_view WHERE queue = 'shapes' AND state = 'failed'"))

    def store_claims(self):
        self.facts["claims"] = [["c" * 63, "k" * 5000], ["0", " "]]
        for (consumer, key), keep in zip(self.facts["claims"], ("100 years", None)):
            self.sql("SELECT @.claim(%s, %s, ''); SELECT @.set_result(%s, %s, ''); SELECT @.keep_keys(%s, %s)",
                     consumer, key, consumer, key, consumer, keep)

    def store_outbox(self):
        self.facts["outbox"] = []
        self.facts["outbox_delayed"] = True
        for case, row in OUTBOX.items():
            try:
                self.sql("SELECT @.publish(%s, %s, %s, %s, order_key => %s)", extremes.EXCHANGE,
                         row.get("routing_key", "key"), row.get("body", b"\x00"),
                         json.dumps(row["properties"] | {"app_id": case}), row.get("order_key"))
            except psycopg2.DataError:
                continue
            self.facts["outbox"].append(case)

    def store_timeouts(self):
        self.facts["timeouts"] = [name for name, delay in TIMEOUTS.items() if delay == "290000 years"]
        for name, delay in TIMEOUTS.items():
            self.sql("SELECT @.set_timeout(%s, %s, %s, '', '', %s, order_key => %s)", name, delay,
                     extremes.EXCHANGE, json.dumps({"app_id": f"timeout {delay}", "priority": 255}), name)

    def run_all(self):
        """Returns what the release itself makes of the stored messages."""
        done = set(self.site.effects())
        self.sql("TRUNCATE public.effect")
        self.site.mend()
        self.site.collect(extremes.EXCHANGE)
        facts = {"schema": self.schema, "consumers": self.consumers, **self.facts}
        with self.running(*self.consumers):
            expected = extremes.run_all(self.site, self.daemon, facts, self.ctl)
        return expected | {"refused": sorted(set(self.offered) - done - set(self.site.effects()))}


def record(build, out):
    out /= extremes.FOLDER
    out.mkdir()
    with witness.Site("extremes") as site:
        recording = Extremes(build, site)
        recording.store(Extremes)
        recording.write(out)
        (out / "expected.json").write_text(json.dumps(recording.run_all(), indent=0) + "\n")
