# SPDX-License-Identifier: MIT
"""Drives the programs of a release for the modules record*.py, and writes down what they have stored.

dump.sql     the schema with its rows; loads for any owner
grants.sql   the rights that the --grant options have given
stored.json  the configuration, each message with what became of it, and what else was stored
"""
import contextlib
import dataclasses
import json
import os
import re

DEFAULTS = {"retry": {"immediate": 0, "delays": ["1h"], "jitter": "0%"}, "breaker": {"failures": 1000},
            "crash_limit": 1, "handler_timeout": "10m"}
BY_VERSION = {"entity": "header:entity", "version": "header:version", "same_version": "skip"}
HANGING = "FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'"


def without_host(text):
    """The last attempts of a parked message name the host that made them."""
    return re.sub(r'"host": "[^"]*"', '"host": "recorded_host"', text)


class Recorder:
    """In a subclass, each method store_* adds consumers and their rows.

    A consumer states each option that its rows or its tests rely on, because a later release may have other defaults.
    """

    def __init__(self, build, site):
        self.build, self.site = build, site
        self.consumers, self.messages, self.facts = {}, [], {}
        self.options = {}  # These are further options at the top of the configuration.
        self.daemon = None
        self.configure({"first": self.consumer("first")})
        self.ctl("migrate", *site.grant_options(build))
        self.schema, = site.schemas()

    @staticmethod
    def consumer(queue, **options):
        return {"queue": queue, "handler": "witness", **options}

    def configure(self, consumers, name="inboxd"):
        return self.site.configure({"defaults": DEFAULTS, "consumers": consumers, **self.options}, self.build, name)

    def ctl(self, *arguments, **options):
        return self.site.ctl(*arguments, build=self.build, env={**os.environ, "SUDO_USER": "ann"}, **options)

    def sql(self, statement, *parameters):
        return self.site.sql(statement.replace("@", self.schema), *parameters)

    def add(self, name, **options):
        """Adds a consumer, by default with a classic queue of its name."""
        self.consumers[name] = self.consumer(**{"queue": name, **options})
        self.site.declare(self.consumers[name]["queue"], **({"x-queue-type": "stream"} if "stream" in options else {}))
        return name

    def start(self, *names, config="inboxd"):
        consumers = {name: self.consumers[name] for name in names}
        self.daemon = self.site.start(self.build, self.configure(consumers, config))

    @contextlib.contextmanager
    def running(self, *names, **options):
        self.start(*names, **options)
        yield
        if self.daemon.stop() != 0:
            raise AssertionError(self.daemon.log())

    def await_hanging(self, process):
        process.wait_for(lambda: self.sql(f"SELECT {HANGING}"), "a handler that hangs")

    def end_hanging_sessions(self):
        self.sql(f"SELECT pg_terminate_backend(pid, 10000) {HANGING}")

    def kill_while_hanging(self, process=None):
        """Kills the daemon or another process, as soon as its handler hangs."""
        process = process or self.daemon
        self.await_hanging(process)
        process.kill()
        self.end_hanging_sessions()

    @contextlib.contextmanager
    def noting(self, message):
        """Stores in a Message the row that appears during the `with` block, as the release's views show it."""
        keys = set(self.sql("SELECT consumer, key FROM @.inbox_view"))
        last = self.sql("SELECT coalesce(max(id), 0) FROM @.parked_view")[0][0]
        yield
        for row in self.sql("SELECT id, key, state, reason, detail FROM @.parked_view WHERE id > %s", last):
            message.parked, message.key, message.state, message.reason, detail = row
            if found := re.search(r"(?<![\w-])[\w-]{43}(?![\w-])", detail):
                message.idempotency_key = found[0]
        for _, key in set(self.sql("SELECT consumer, key FROM @.inbox_view")) - keys:
            message.state, message.key = "done", key
            message.idempotency_key = self.site.value(
                "SELECT min(idempotency_key) FROM effect WHERE name = %s", message.name)
        if message.state:
            self.messages.append(message)

    @contextlib.contextmanager
    def apart(self, fact):
        """Records the messages of the `with` block under this fact, because they have tests of their own."""
        others, self.messages = self.messages, []
        yield
        self.facts[fact], self.messages = [dataclasses.asdict(message) for message in self.messages], others

    def await_attempts(self, queue):
        self.daemon.wait_for(lambda: not self.sql(
            "SELECT FROM @.parked_view WHERE queue = %s AND state = 'waiting' AND next_at < now() + interval '50 min'",
            queue), "the end of all attempts")

    def deliver(self, message, expected):
        """Lets the daemon handle a message, which must end in this state or with this reason."""
        with self.noting(message):
            self.site.send(message)
            self.site.settle(self.daemon, message.queue)
            self.await_attempts(message.queue)
        if expected is not None and expected not in (message.state, message.reason):
            raise AssertionError(f"expected {expected}: {message}\n{self.daemon.log()[-2000:]}")
        return message

    def store(self, *kinds):
        """Calls the methods store_* of these classes, in the order of their definitions."""
        for kind in kinds:
            for name, method in vars(kind).items():
                if name.startswith("store_"):
                    method(self)

    def write(self, out):
        head = "-- SPDX-License-Identifier: MIT\n-- Written by this release for tests/released/record.py: {}.\n"
        self.sql("UPDATE @.history SET host = 'recorded_host' WHERE host IS NOT NULL")
        self.sql("UPDATE @.daemon SET host = 'recorded_host'")
        self.facts["lineage"] = True
        dump = self.site.dump("--schema", self.schema, "--no-privileges")
        (out / "dump.sql").write_text(head.format("every kind of row") + without_host(dump), "utf-8")
        grants = re.findall(r"(?m)^(?:GRANT|REVOKE) .*;\n", self.site.dump("--schema", self.schema, "--schema-only"))
        (out / "grants.sql").write_text(head.format("the rights of roles") + "".join(grants), "utf-8")
        facts = {"schema": self.schema, "at": self.site.value("SELECT now()::text"), "defaults": DEFAULTS,
                 "consumers": self.consumers, **self.facts}
        lines = [f"{json.dumps(name)}: {json.dumps(value)}" for name, value in facts.items()]
        messages = [json.dumps({name: value for name, value in dataclasses.asdict(message).items() if value})
                    for message in self.messages]
        lines.append('"messages": [\n' + ",\n".join(messages) + "]")
        text = self.site.with_placeholders(without_host(",\n".join(lines)))
        (out / "stored.json").write_text("{\n" + text + "\n}\n")
