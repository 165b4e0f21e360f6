# SPDX-License-Identifier: MIT
"""Provides a site whose consumers have the handler witness.c, and the messages for it."""
import dataclasses
import os
import re
import socket
import struct

import pika

import harness
import release


def wire(text):
    """Returns the bytes for a text of a message: a character is one byte, and x{300} stands for 300 of them."""
    return re.sub(r"(.)\{(\d+)\}", lambda match: match[1] * int(match[2]), text).encode("latin-1")


def sized(data):
    return struct.pack(">I", len(data)) + data


def table(fields):
    """Encodes a field table of AMQP, from names and values that begin with their type."""
    return sized(b"".join(bytes([len(name)]) + name.encode() + value for name, value in fields.items()))


# pika can write only some of the types.
TYPED_HEADERS = {f"typed-{value[:1].decode()}": value for value in (
    b"t\x01", b"b\xfe", b"B\xfe", b"s\xff\xfe", b"u\xff\xfe", b"I\xff\xff\xff\xfe", b"i\xff\xff\xff\xfe",
    b"l" + struct.pack(">q", -2**63), b"f" + struct.pack(">f", 1.5), b"d" + struct.pack(">d", -0.25),
    b"D\x02" + struct.pack(">I", 1250), b"T" + struct.pack(">Q", 1700000000), b"V", b"S" + sized("gr\xfcn".encode()),
    b"x" + sized(b"\x00\xff"), b"A" + sized(b"t\x00S" + sized(b"two")), b"F" + table({"inner": b"b\x07"}))}

# This program takes many calls at once, and logs each.  With the variable ANSWERS it completes each call; otherwise it
# answers only messages that have the header `outcome`.
CALLER = ["/usr/bin/python3", "-uc", """import json, os, sys
print('{"inboxd": "hello", "protocol": 2, "concurrent": true}', '{"inboxd": "ready"}', sep=os.linesep)
for line in map(json.loads, sys.stdin):
    os.write(2, f"called {line['key']} {line['idempotency_key']}{os.linesep}".encode())
    if "ANSWERS" in os.environ:
        print(json.dumps({"call": line["call"], "outcome": "done"}))
    elif outcome := line["message"]["headers"].get("outcome"):
        print(json.dumps({"call": line["call"], "outcome": outcome, "delay_ms": 3600000}))"""]

# This program commits an effect with the name of its key.  Then it fails as its argument or the header `fault` says,
# unless it has the variable ANSWERS.  With the fault `early` it hangs before that commit.
COMMITTER = ["/usr/bin/python3", "-c", """import os, sys, psycopg2
fault = "" if "ANSWERS" in os.environ else os.environ.get("INBOXD_HEADER_FAULT", sys.argv[-1])
db = psycopg2.connect("")
if fault != "early":
    db.cursor().execute("SELECT public.witness(%s, NULL, %s, '', '')",
                        (os.environ["INBOXD_KEY"], os.environ.get("INBOXD_IDEMPOTENCY_KEY")))
    db.commit()
if fault in ("early", "hang"):
    db.cursor().execute("SELECT pg_sleep(3600)")
if fault == "kill":
    os.kill(os.getpid(), 9)
sys.exit({"fail": 1, "retry": 75}.get(fault, 0))"""]


def calls_of(daemon):
    """Returns the key and idempotency key of each call of CALLER."""
    return re.findall(r"called (\S+) ([\w-]{43})", daemon.log())


@dataclasses.dataclass
class Message:
    """Holds a message, and what a release has made of it.  Its name is also its id, and the result of its work."""
    queue: str
    name: str
    headers: dict = dataclasses.field(default_factory=dict)  # each value is a text for wire(), or None for a table
    body: str = "body \x00\xff"
    is_typed: bool = False  # the message has TYPED_HEADERS and further properties
    reply_to: str = None

    state: str = None  # is "done", or the state of the parked row
    reason: str = None
    parked: int = None
    key: str = None  # is written as the views show it
    idempotency_key: str = None

    def changed(self, body=None, reply_to=None, **headers):
        """Returns a copy with another body, or other headers."""
        return dataclasses.replace(self, body=body or self.body, reply_to=reply_to, headers={**self.headers, **headers})

    def publish(self, channel):
        channel.basic_publish("", self.queue, wire(self.body), Properties(self), mandatory=True)


class Properties(pika.BasicProperties):
    """Holds the properties of a message in the wire form."""

    def __init__(self, message):
        super().__init__()
        self.message = message

    def encode(self):
        def short(text):
            return bytes([len(text)]) + text.encode()
        message = self.message
        headers = {name: b"F" + table({}) if text is None else b"S" + sized(wire(text))
                   for name, text in {"name": message.name, **message.headers}.items()}
        values = {self.FLAG_HEADERS: table(headers), self.FLAG_MESSAGE_ID: short(message.name)}
        if message.is_typed:
            values |= {self.FLAG_HEADERS: table(headers | TYPED_HEADERS), self.FLAG_PRIORITY: b"\x04",
                       self.FLAG_CONTENT_TYPE: short("text/plain"), self.FLAG_TIMESTAMP: struct.pack(">Q", 1600000000)}
        if message.reply_to:
            values |= {self.FLAG_REPLY_TO: short(message.reply_to), self.FLAG_CORRELATION_ID: short(message.name)}
        return [struct.pack(">H", sum(values)), *(values[flag] for flag in sorted(values, reverse=True))]


def compiled(build, name):
    """Returns a directory with the handler witness or outside, compiled with the header of a build."""
    include = build.source / "src/include"
    return harness.shared(f"{name}-{build.source.name}", lambda directory: harness.run([
        "cc", "-shared", "-fPIC", "-I", include, f"-D{name.upper()}", "-o", directory / f"{name}.so",
        release.HERE / "witness.c"]))


class Site(harness.Site):
    """Has the tables of witness.sql, and a role for each --grant option."""

    def __init__(self, label):
        super().__init__(label)
        self.sql((release.HERE / "witness.sql").read_text())
        self.role_of = {kind: self.role(f"_{kind}") for kind in ("run", "operator", "read", "client")}

    def grant_options(self, build):
        """Returns the --grant options that a build has, with the roles."""
        usage = harness.run([build.inboxctl, "migrate", "--help"]).stdout
        return [word for kind, role in self.role_of.items() if f"--grant-{kind}" in usage
                for word in (f"--grant-{kind}", role)]

    def configure(self, options, build=None, name="inboxd", role=None):
        """Writes a configuration as harness.Site does.  The handlers are compiled with the header of the build."""
        build = build or self.build
        names = {"witness", "outside"} & {consumer.get("handler") for consumer in options["consumers"].values()}
        directories = [build.handlers, *(compiled(build, name) for name in names)]
        return super().configure({**options, "handlers": {"directory": directories}}, build, name, role)

    def send(self, *messages):
        for message in messages:
            message.publish(self.channel)

    def send_redelivered(self, message):
        """Puts a message into an empty queue without consumer, as one that was delivered before."""
        self.send(message)
        method, _, _ = self.channel.basic_get(message.queue)
        self.channel.basic_nack(method.delivery_tag)

    def collect(self, exchange):
        """Creates an exchange, and a queue of the same name that gets all its messages."""
        self.bind(exchange, exchange, kind="fanout")

    def mend(self):
        """No message fails from now on."""
        self.sql("UPDATE public.cause SET is_mended = true")

    def effects(self):
        """Returns the names of the messages that had an effect, in that order."""
        return [name for name, in self.sql("SELECT name FROM public.effect ORDER BY position")]

    def schemas(self):
        """Returns the schemas that hold an inbox."""
        return [name for name, in self.sql(
            "SELECT schemaname FROM pg_tables WHERE tablename = 'inbox' ORDER BY 1")]

    def become_original(self, schema):
        """Lets a loaded dump pass for the database that it was taken from, on a server that has kept running."""
        if self.value("SELECT to_regclass(%s)", f"{schema}.lineage"):
            self.sql(f"""
                UPDATE {schema}.lineage SET (system, timeline, port, database, database_name, relation) =
                    (SELECT * FROM {schema}.server_identity());
                UPDATE {schema}.daemon SET incarnation = {schema}.incarnation();
                UPDATE {schema}.gap SET incarnation = {schema}.incarnation()""")
        if self.value("SELECT to_regproc(%s)", f"{schema}.note_old_rows"):
            self.sql(f"SELECT {schema}.note_old_rows()")

    def placeholders(self):
        """Returns the placeholders that a dump has for the site's names, and for the broker's address and node."""
        host, port = socket.gethostname(), os.environ["INBOXD_TEST_AMQP_PORT"]
        return {"recorded_daemon": f"{host}:{self.directory}", "recorded_site": self.name,
                "recorded_address": f"{host}:{port}", "recorded_node": os.environ["INBOXD_TEST_NODENAME"]}

    def with_placeholders(self, text):
        for placeholder, name in self.placeholders().items():
            text = text.replace(name, placeholder)
        return text

    def read(self, file):
        """Returns the text of a file of a recording, with the site's names for its placeholders."""
        text = file.read_text("utf-8")
        for placeholder, name in self.placeholders().items():
            text = text.replace(placeholder, name)
        return text

    def dump(self, *options):
        """Returns the output of pg_dump with placeholders, without comments and lines that some versions refuse."""
        text = harness.run([harness.postgres_program("pg_dump"), "--no-owner", *options, self.conninfo()],
                           encoding="utf-8").stdout
        text = re.sub(r"(?m)^(\\(un)?restrict .*|SET transaction_timeout .*|-- Dumped .*)\n", "", text)
        return re.sub(r"(?m)^\n*--\n-- .*\n--\n+", "\n", self.with_placeholders(text))

    def load(self, file):
        """Executes a dump."""
        self.psql(f"BEGIN;\n{self.read(file)}\nCOMMIT;")
