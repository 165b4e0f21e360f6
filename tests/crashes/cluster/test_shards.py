# SPDX-License-Identifier: MIT
"""Follows docs/shards.md under load.

A block whose first line is "# NAME" is the content of that file.  The other blocks of sh are commands.
"""
import json
import os
import re
import shlex
import sys
import unittest

import pika

from cluster import INSTALLED, Cluster
from manual.docs.pages import ROOT, blocks
from harness import console, query, run
from load import ACCOUNTS, CLEAN, Publisher, account_of, compare

SHARDS = ["01", "02", "03"]
RATE = 100
PLUGINS = "rabbitmq_consistent_hash_exchange,rabbitmq_management"
TABLE = """CREATE TABLE bookings (
    id integer, account text, amount integer, at timestamptz DEFAULT clock_timestamp(), place bigserial)"""


class Shards(unittest.TestCase):
    def begin(self, name, changes=()):
        """Each of `changes` is a text of the page and its replacement."""
        self.cluster = cluster = Cluster(self, name, "--plugins", PLUGINS)
        self.host = cluster.directory
        self.steps = [block for block in blocks(ROOT / "docs/shards.md") if block.language]
        # The three hosts are three databases of one server.
        self.changes = [("/etc/inboxd/", f"{self.host}/"),
                        ("@localhost", f"@127.0.0.1:{os.environ['INBOXD_TEST_AMQP_PORT']}"),
                        *((f"host=pg-{shard} dbname=shop", f"dbname=shard_{shard}") for shard in SHARDS), *changes]
        self.databases = {}
        for shard in SHARDS:
            query(cluster.admin, f"CREATE DATABASE shard_{shard} OWNER inboxd")
            self.databases[shard] = cluster.connect("inboxd", dbname=f"shard_{shard}")
            self.sql(shard, TABLE)
        self.prepare_host()
        self.follow_until("systemctl restart")
        self.daemon = cluster.start()
        self.publisher = self.new_publisher()
        self.publisher.start()
        self.wait_for_new_work()

    def prepare_host(self):
        """Prepares what a reader of the page has: logins, and commands that find this test's servers."""
        password = os.environ["INBOXD_TEST_AMQP_PASSWORD"]
        for folder in ("bin", "conf.d", "run"):
            (self.host / folder).mkdir()
        for name, text in {
            "copy-keys.sh": (ROOT / "conf/copy-keys.sh").read_text(),
            "conf.d/place.yaml": f"handlers: {{directory: {INSTALLED.handlers}}}",
            "broker-password": password,
            "database-password": os.environ["INBOXD_TEST_PGPASSWORD"],
            ".pgpass": f"*:*:*:inboxd:{os.environ['INBOXD_TEST_PGPASSWORD']}",
            ".rabbitmqadmin.conf": f"[default]\nhostname = 127.0.0.1\nusername = inboxd\npassword = {password}\n"
                                   f"port = {os.environ['INBOXD_TEST_MANAGEMENT_PORT']}",
            "bin/inboxctl": f'#!/bin/sh\nexec {INSTALLED.inboxctl} -c {self.cluster.config} "$@"',
            "bin/rabbitmqctl": f'#!/bin/sh\nexec {shlex.quote(os.environ["INBOXD_TEST_RABBITMQCTL"])} "$@"',
            # The test itself starts the daemon.  A reload does what the unit does.
            "bin/systemctl": f"#!/bin/sh -e\n{INSTALLED.inboxd} -c {self.cluster.config} --check --connect\n"
                             '[ "$1" = restart ] || kill -HUP "$MAINPID"',
        }.items():
            (self.host / name).write_text(text + "\n")
            (self.host / name).chmod(0o700 if name.startswith("bin/") else 0o600)
        self.cluster.environment.update(
            PATH=f"{self.host}/bin:{os.environ['PATH']}", HOME=str(self.host), PGPASSFILE=f"{self.host}/.pgpass",
            RUNTIME_DIRECTORY=f"{self.host}/run", CREDENTIALS_DIRECTORY=str(self.host), no_proxy="127.0.0.1",
            PGHOST="127.0.0.1", PGPORT=os.environ["INBOXD_TEST_PGPORT"], PGUSER="inboxd")

    def placed(self, block):
        text = block.text
        for old, new in self.changes:
            text = text.replace(old, new)
        return text

    def shell(self, text, **options):
        return run(["bash", "-euc", text], cwd=self.host, env=self.cluster.environment, **options)

    def follow_until(self, words):
        """Follows the page up to and including the block that has these words."""
        while True:
            text = self.placed(self.steps.pop(0))
            if path := re.match(r"# (\S+)", text):
                (self.host / path[1]).write_text(text)
            else:
                self.shell(text)
            if words in text:
                return

    def new_publisher(self, exchange="orders"):
        publisher = Publisher([self.cluster.uri], RATE, exchange)
        self.addCleanup(publisher.abandon)
        return publisher

    def sql(self, shard, text, *values):
        return query(self.databases[shard], text, *values)

    def bookings(self):
        return sorted((*row, shard) for shard in SHARDS
                      for row in self.sql(shard, "SELECT at, place, id, account FROM bookings"))

    def parked(self):
        return [row for shard in SHARDS[:2]
                for row in self.sql(shard, "SELECT state FROM messaging.parked WHERE state <> 'discarded'")]

    def wait_for_new_work(self):
        """Waits until each account has a booking for a message that is published from now on."""
        wanted = set(range(self.publisher.count + 1, self.publisher.count + 1 + ACCOUNTS))
        self.cluster.wait_for(lambda: wanted <= {row[2] for row in self.bookings()})

    def findings(self):
        self.cluster.wait_for(lambda: all(self.cluster.is_empty(f"orders-b-{shard}") for shard in SHARDS))
        findings = compare(self.publisher.count, [row[2] for row in self.bookings()], is_ordered=True)
        print(f"\n  {self.publisher.count} messages: {findings}", end=" ", file=sys.stderr, flush=True)
        return findings

    def resend(self, numbers):
        publisher = self.new_publisher()
        for number in numbers:
            publisher.send(number)
        publisher.disconnect()

    def finish_the_page(self):
        """Follows the page from step 5 on.  Returns the accounts that have moved."""
        self.cluster.environment["MAINPID"] = str(self.daemon.pid)
        self.follow_until("delete queue")
        self.assertEqual([], self.steps)
        self.wait_for_new_work()
        self.publisher.finish()
        self.assertEqual(CLEAN, self.findings())
        homes = {}
        for _, _, _, account, shard in self.bookings():
            homes.setdefault(account, {})[shard] = True
        self.assertEqual({("01",), ("02",), ("01", "03"), ("02", "03")}, {tuple(each) for each in homes.values()})
        return sorted(account for account, each in homes.items() if "03" in each)

    def route_of_accounts(self, exchange):
        return [console(f'{{ok, X}} = rabbit_exchange:lookup(rabbit_misc:r(<<"/">>, exchange, '
                        f'<<"{exchange}">>)), rabbit_exchange:route(X, rabbit_basic:delivery(false, false, '
                        f'rabbit_basic:message(element(2, X), <<"{account_of(number)}">>, [], <<>>), 0))')
                for number in range(ACCOUNTS)]

    def test_a_shard_is_added_while_messages_are_parked_and_copies_come(self):
        self.begin("shards")
        self.follow_until("make-queues.sh b")
        # Some accounts that will move fail; few enough to leave the breaker closed.
        failing = tuple(account_of(number) for number, route in enumerate(self.route_of_accounts("orders-b"))
                        if "orders-b-03" in route)[:4]
        for shard in SHARDS[:2]:
            self.sql(shard, "ALTER TABLE bookings ADD CONSTRAINT closed CHECK (account NOT IN %s) NOT VALID", failing)
        self.cluster.wait_for(lambda: self.parked().count(("failed",)) == len(failing)
                              and ("waiting",) in self.parked())
        self.follow_until("until sleep")
        refused = self.shell(self.placed(self.steps[0]), status=None)
        self.assertNotEqual(0, refused.returncode)
        self.assertIn("this shard has parked messages", refused.stdout + refused.stderr)
        for shard in SHARDS[:2]:
            self.sql(shard, "ALTER TABLE bookings DROP CONSTRAINT closed")
            self.shell(f"inboxctl parked retry --database shard-{shard} --state failed --yes")
        self.cluster.wait_for(lambda: not self.parked())
        self.shell(self.placed(self.steps[0]))  # the step may be repeated
        self.follow_until("sh copy-keys.sh")
        moved = self.finish_the_page()
        self.assertLessEqual(set(failing), set(moved))
        oldest = "SELECT min(at) FROM messaging.inbox"
        self.assertEqual(min(self.sql(shard, oldest) for shard in SHARDS[:2]), self.sql("03", oldest))

        # A restart of the broker moves no key, unless the queues were bound in another order.
        self.shell("sh make-queues.sh reversed 03 02 01")
        before = self.route_of_accounts("orders-reversed")
        self.cluster.servers.control("end", "rabbitmq", "TERM")
        self.cluster.servers.control("begin", "rabbitmq")
        self.assertNotEqual(before, self.route_of_accounts("orders-reversed"))
        self.resend([*range(ACCOUNTS * 2), *range(self.publisher.count - ACCOUNTS, self.publisher.count)])
        self.assertEqual(CLEAN, self.findings())

        # This is the negative control: without the copied keys, exactly the messages that have moved are doubled.
        self.sql("03", "DELETE FROM messaging.inbox")
        self.resend(range(ACCOUNTS))
        self.assertEqual(moved, sorted(map(account_of, self.findings().doubled)))

    def test_versions_results_and_unknown_calls_move_too(self):
        self.begin("versions", [("{entity: json:/account}", "{entity: json:/account, version: json:/id}"),
                                ("VALUES ($1, $2, $3)", "VALUES ($1, $2, $3) RETURNING id\n    result: true")])
        # A discarded message whose call had no answer leaves such a row of in_progress.
        self.sql("01", "INSERT INTO messaging.in_progress (consumer, key, fingerprint, token, until, effect) "
                       "SELECT id, messaging.key_of('called'), '', 1, now(), 'unknown' FROM messaging.consumer")
        self.follow_until("until sleep")
        refused = self.shell(self.placed(self.steps[0]), status=None)
        self.assertNotEqual(0, refused.returncode)
        self.assertIn("unsettled calls", refused.stdout + refused.stderr)
        self.sql("01", "DELETE FROM messaging.in_progress")
        self.follow_until("sh copy-keys.sh")
        for rows in "key, at, data FROM messaging.result", "entity, version FROM messaging.entity":
            first, second, new = ({row[0] for row in self.sql(shard, f"SELECT x::text FROM (SELECT {rows}) x")}
                                  for shard in SHARDS)
            self.assertTrue(new, rows)
            self.assertEqual(first | second, new)
        self.finish_the_page()
        with self.cluster.broker() as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for number in range(ACCOUNTS):  # each account gets an old version under a new key
                body = json.dumps({"id": number, "account": account_of(number), "amount": 1})
                channel.basic_publish("orders", account_of(number), body,
                                      pika.BasicProperties(message_id=f"late-{number}"))
        self.assertEqual(CLEAN, self.findings())
