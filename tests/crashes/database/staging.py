# SPDX-License-Identifier: MIT
"""Makes a staging copy of the firm, runs a daemon there for a simulated day, and finds its effects."""
import contextlib
import re
import shutil
from dataclasses import dataclass
from unittest import mock

from dumps import Dump
from firm import FIRE, HOUR, Firm
from harness import connect, query
from harness.postgres import Postgres

DUE_WORK = """
SELECT FROM messaging.parked_view WHERE next_at < now() + '10 min' AND consumer = ANY (%s)
UNION ALL SELECT FROM messaging.outbox_view WHERE %s AND error IS NULL
UNION ALL SELECT FROM messaging.timeout_view WHERE %s AND due_at < now() AND NOT is_held"""
REFUSAL = re.compile("inboxctl database adopt|inboxctl consumers accept|inboxctl recover|the original")
OTHER_HOST = "127.0.0.2"


@dataclass(frozen=True)
class Copy:
    """Says how staging is made."""
    by: str = "backup"    # backup, standby (which is promoted), dump, or plain (a dump for psql)
    place: str = "host"   # another "port"; another "host" with the same port; or that host under production's "name"
    broker: str = "own"   # staging has its "own" virtual host, or that of "production"
    state: str = "new"    # with "copied", staging's daemon has a copy of production's state directory
    adopt: str = "no"     # `adopt --copy` runs "first", or "late", after staging's daemon has started
    queue: str = "none"   # with "new", both get a further consumer after the copy

    @property
    def is_exempt(self) -> bool:
        """Only a copy with both the original's address and its broker cannot be noticed."""
        return self.place == "name" and self.broker == "production" and self.adopt != "first"


class Production(Firm):
    """Its server is called "db" if staging's has the same name."""

    def __init__(self, test, copy: Copy, steps: list):
        self.server_name = "db" if copy.place == "name" else None
        super().__init__(test, {each.verb for each in steps})
        self.start_on(self.host)
        self.daemon.wait_until_ready()
        for each in steps:
            self.take_step(each)
        self.sql("SELECT messaging.publish('', 'carrier', '0')")
        self.sql("SELECT messaging.set_timeout('pick-up', '1 day', '', 'carrier', '0')")
        self.rest()

    def login_at(self, server: Postgres) -> str:
        address = server.settings["listen_addresses"]
        place = {"host": self.server_name, "hostaddr": address} if self.server_name else {"host": address}
        return self.conninfo(port=server.port, **place)

    def write_configuration(self, name: str = "", conninfo=None, **more):
        return super().write_configuration(name, conninfo or self.login_at(self.server), **more)

    def add_consumer(self, name: str) -> None:
        self.consumers[name] = self.possible[name]
        self.daemon.stop()
        self.start_on(self.host)
        self.daemon.wait_until_ready()


class Staging:
    """Production's daemon is stopped while staging's runs, so whatever happens then is staging's work."""

    def __init__(self, test, production: Production, copy: Copy):
        self.production, self.copy = production, copy
        self.server = self.copy_database(test)
        if copy.queue == "new":
            production.add_consumer("packs")
        production.daemon.stop()
        with mock.patch.object(production, "name", f"{production.name}_staging"):
            uri = production.create_virtual_host() if copy.broker == "own" else production.uri
        self.config = production.write_configuration("staging", production.login_at(self.server), broker={"uri": uri})
        if copy.state == "copied":
            for path in (production.directory / f"{production.host}.run").glob("witness.*"):
                shutil.copy2(path, production.directory / "staging.run")

    def copy_database(self, test) -> Postgres:
        original, by = self.production.server, self.copy.by
        settings = {} if self.copy.place == "port" else {"listen_addresses": OTHER_HOST}
        is_dump = by in ("dump", "plain")
        server = Postgres(test, **settings) if is_dump else original.back_up(*["-R"] * (by == "standby"), **settings)
        if settings:
            server.port = original.port
        if is_dump:
            return Dump(self.production, is_plain=by == "plain").restore_in_new_cluster(server)
        server.start()
        if by == "standby":
            original.await_replay()
            server.promote()
        return server

    def sql(self, statement: str, *parameters) -> list:
        with contextlib.closing(connect(self.production.login_at(self.server))) as connection:
            return query(connection, statement, *parameters)

    def ctl(self, *arguments, **options):
        return self.production.ctl(*arguments, config=self.config, **options)

    def adopt(self) -> None:
        done = self.ctl("database", "adopt", "--copy", "--yes", status=None)
        if done.returncode:
            assert "--force" in done.stderr, done.stderr
            self.ctl("database", "adopt", "--copy", "--yes", "--force")

    def is_settled(self) -> bool:
        """Each consumer and the publisher has either refused to work, or has nothing left to do."""
        status = self.production.status(self.daemon)
        if len(status["consumers"]) < len(self.production.consumers) or not status.get("publishers"):
            return False
        working = [each for each in status["consumers"] if not REFUSAL.search(each["reason"] or "")]
        names = [each["consumer"] for each in working]
        publishes = not all(REFUSAL.search(str(each)) for each in status["publishers"])
        return (all(each["state"] == "consuming" for each in working) and
                not (self.copy.broker == "production" and any(map(self.production.queued, names))) and
                not self.sql(DUE_WORK, names, publishes, publishes) and
                not ((names or publishes) and self.sql("SELECT WHERE messaging.awaits_reports()")))

    def settle(self) -> None:
        self.daemon.wait_for(self.is_settled, "staging's refusal, or the end of its work")

    def start(self) -> None:
        self.daemon = self.production.start(config=self.config)
        self.settle()

    def accept_consumers(self) -> None:
        """Does what the log asks for, although that may be refused."""
        names = sorted(set(re.findall(r"inboxctl consumers accept (\w+)", self.daemon.log())))
        if 0 in [self.ctl("consumers", "accept", name, status=None).returncode for name in names]:
            self.daemon.stop()
            self.start()

    def work(self) -> None:
        if self.copy.adopt == "first":
            self.adopt()
        self.start()
        if self.copy.adopt == "late":
            self.daemon.stop()
            self.adopt()
            self.start()
        self.accept_consumers()
        self.sql(f"{HOUR}; {FIRE}; SELECT messaging.publish('', 'carrier', 'of staging')")
        self.settle()
        self.daemon.stop()

    def find_effects(self):
        """Leaves a message in each of production's queues, lets staging work, and yields all that it has changed."""
        production, probe = self.production, b'{"id": 0, "amount": 0}'
        for queue in production.consumers:
            production.publish(queue, probe, message_id="0")
        production.take("carrier")
        calls, mails = len(production.bank.booked), len(production.mails())
        self.work()
        if made := production.bank.booked[calls:]:
            yield f"staging has called the bank: {made}"
        if sent := production.mails()[mails:]:
            yield f"staging has sent mails: {sent}"
        for queue in [*production.consumers, "carrier"]:
            bodies = [body for _, _, body in production.take(queue)]
            if queue != "carrier" and probe not in bodies:
                yield f"staging has taken production's message from {queue}"
            if others := [body.decode() for body in bodies if body != probe]:
                yield f"staging has published to production's {queue}: {others}"
