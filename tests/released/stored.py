# SPDX-License-Identifier: MIT
"""Provides a site with the rows that a release has stored, as record.py has written them down."""
import datetime
import json

import harness
import witness

PARTITION = "history_until_%Y%m%d_%H%M%S"


def facts_of(folder):
    return json.loads((folder / "stored.json").read_text())


class Site(witness.Site):
    """The owner migrates.  Daemons and operators log in with the roles that the release has granted."""

    def __init__(self, folder):
        super().__init__("stored")
        self.folder = folder
        self.facts = json.loads(self.read(folder / "stored.json"))
        self.schema = self.facts["schema"]
        self.consumers = self.facts["consumers"]
        self.options = {}  # These are further options at the top of the configuration.
        self.messages = [witness.Message(**message) for message in self.facts["messages"]]

    def sql(self, statement, *parameters):
        """Runs a statement in which @ stands for the schema."""
        return super().sql(statement.replace("@", getattr(self, "schema", "@")), *parameters)

    def restore(self, age="0"):
        """Loads the rows as if the recording had ended `age` ago; None leaves their times as they are."""
        self.load(self.folder / "dump.sql")
        self.load(self.folder / "grants.sql")
        self.become_original(self.schema)
        if age is not None:
            seconds = self.value("SELECT extract(epoch FROM now() - %s::timestamptz - %s::interval)",
                                 self.facts["at"], age)
            self.shift(f"{seconds} seconds")
            self.shift_us = int(seconds * 1000000)

    def shift(self, interval):
        """Adds an interval to all times.  No trigger runs, because it could add rows that the release did not store."""
        for table, columns in self.sql(
                "SELECT c.oid::regclass, array_agg(a.attname::text) FROM pg_class c JOIN pg_attribute a "
                "ON a.attrelid = c.oid WHERE c.relnamespace = '@'::regnamespace AND c.relkind = 'r' "
                "AND a.atttypid = 'timestamptz'::regtype GROUP BY 1"):
            changes = ", ".join(f"{name} = {name} + '{interval}'" for name in columns)
            self.sql(f"ALTER TABLE {table} DISABLE TRIGGER USER; UPDATE ONLY {table} SET {changes}; "
                     f"ALTER TABLE {table} ENABLE TRIGGER USER")
        # A partition of the history expires at the time in its name.  No name may be taken when it is needed.
        for name in sorted(self.partitions(), reverse=not interval.startswith("-")):
            until = datetime.datetime.strptime(name, PARTITION) + self.value("SELECT %s::interval", interval)
            if until.strftime(PARTITION) != name:
                self.sql(f"ALTER TABLE @.{name} RENAME TO {until.strftime(PARTITION)}")

    def partitions(self):
        return [name for name, in self.sql(
            "SELECT tablename FROM pg_tables WHERE schemaname = '@' AND starts_with(tablename, 'history_until_')")]

    def configure_consumers(self, queues=None, name="inboxd", role=None, build=None, **defaults):
        """Writes the release's configuration, or its part for these queues, with further defaults."""
        consumers = {name: options for name, options in self.consumers.items()
                     if queues is None or options["queue"] in queues}
        named = {"database": {"schema": self.schema}} if self.schema != "messaging" else {}
        return self.configure({"defaults": self.facts["defaults"] | defaults, "consumers": consumers, **named,
                               **self.options}, build, name, role)

    def migrate(self, *options, status=0):
        return self.ctl("migrate", *options, config=self.configure_consumers(name="owner"), status=status)

    def operate(self, *arguments, **options):
        """Runs inboxctl as an operator."""
        if not (config := self.directory / "operator.yaml").exists():
            self.configure_consumers(name="operator", role=self.role_of["operator"])
        return self.ctl(*arguments, config=config, **options)

    def show(self, *arguments, **options):
        """Returns the JSON that inboxctl prints for an operator."""
        return json.loads(self.operate("--json", *arguments, **options).stdout)

    def run(self, queues, build=None, **defaults):
        """Starts a daemon for these queues."""
        queues = set(queues)
        self.declare(*queues - {options["queue"] for options in self.consumers.values() if "stream" in options})
        self.configure_consumers(queues, role=self.role_of["run"], build=build, **defaults)
        return self.start(build)

    def select(self, *states, queues=None, but=()):
        """Returns the messages that are in one of these states."""
        found = [message for message in self.messages if message.state in states and message.queue not in but and
                 (queues is None or message.queue in queues)]
        assert found, f"no message is {states}"
        return found

    def apart(self, fact):
        """Returns the messages that are recorded under a fact.  select() does not return them."""
        return [witness.Message(**message) for message in self.facts[fact]]

    def consumer_of(self, message):
        """Returns the name and the options of the consumer of a message."""
        return next(item for item in self.consumers.items() if item[1]["queue"] == message.queue)

    def parked(self):
        """Returns the state of each parked message, by its id."""
        return dict(self.sql("SELECT id, state FROM @.parked_view"))

    def ask(self, kind, statement, *parameters):
        """Returns the rows of a statement that the role of a --grant option executes."""
        return harness.query(self.connect(self.role_of[kind]), statement.replace("@", self.schema), *parameters)
