# SPDX-License-Identifier: MIT
"""Follows "Shards" in docs/speed.md under load.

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
# A message with the member "do" does something else than a booking.  Each run of one leaves a row in `steps`.
HANDLER = """
CREATE TABLE steps (id integer, account text, step text);
CREATE FUNCTION handle(m jsonb) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  IF NOT m ? 'do' THEN
    INSERT INTO bookings (id, account, amount) VALUES ((m -> 'id')::integer, m ->> 'account', 1);
    RETURN NULL;
  END IF;
  INSERT INTO steps VALUES ((m -> 'id')::integer, m ->> 'account', m ->> 'do');
  CASE m ->> 'do'
  WHEN 'retry' THEN
    PERFORM messaging.publish('orders', m ->> 'account', (m || '{"do": "retried"}')::text,
      jsonb_build_object('message_id', concat(m ->> 'key', m ->> 'suffix'), 'delay', '1 day'));
  WHEN 'forward' THEN
    PERFORM messaging.publish('orders', m ->> 'to', jsonb_build_object(
      'id', 0, 'account', m ->> 'to', 'do', 'forwarded', 'about', m ->> 'customer')::text);
  WHEN 'set' THEN
    PERFORM messaging.set_timeout(m ->> 'account', '1 day', '', 'reminders', m ->> 'id');
  WHEN 'cancel' THEN
    PERFORM messaging.cancel_timeout(m ->> 'account');
  ELSE
  END CASE;
  RETURN m ->> 'customer';
END $$"""
STATEMENT = """statement: INSERT INTO bookings (id, account, amount) VALUES ($1, $2, $3)
    parameters: [json:/id, json:/account, json:/amount]"""
ALL = [account_of(number) for number in range(ACCOUNTS)]


def with_handler(*options):
    """Returns the change of the page that gives the consumers HANDLER, and further options."""
    lines = ["statement: SELECT handle($1)", "parameters: ['json:']", "result: true"]
    return STATEMENT, "\n    ".join(lines) + "".join(f"\n  {option}" for option in options)


class Shards(unittest.TestCase):
    def begin(self, name, changes=()):
        """Each of `changes` is a text of the page and its replacement."""
        self.cluster = cluster = Cluster(self, name, "--plugins", PLUGINS)
        self.host = cluster.directory
        self.steps = [block for block in blocks(ROOT / "docs/speed.md", "Shards") if block.language in ("sh", "yaml")]
        # The three hosts are three databases of one server.
        self.changes = [("/etc/inboxd/", f"{self.host}/"),
                        ("@localhost", f"@127.0.0.1:{os.environ['INBOXD_TEST_AMQP_PORT']}"),
                        *((f"host=pg-{shard} dbname=shop", f"dbname=shard_{shard}") for shard in SHARDS), *changes]
        self.databases = {}
        for shard in SHARDS:
            query(cluster.admin, f"CREATE DATABASE shard_{shard} OWNER inboxd")
            self.databases[shard] = cluster.connect("inboxd", dbname=f"shard_{shard}")
            self.sql(shard, TABLE)
            self.sql(shard, HANDLER)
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

    def send(self, step, accounts=ALL, key=None, **members):
        """Sends each account a message for HANDLER."""
        with self.cluster.broker() as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for account in accounts:
                own_key = f"{key or step} {account}"
                body = {"id": 0, "account": account, "do": step, "key": own_key, **members}
                channel.basic_publish("orders", account, json.dumps(body), pika.BasicProperties(message_id=own_key))

    def everywhere(self, text, *values):
        return sorted((*row, shard) for shard in SHARDS for row in self.sql(shard, text, *values))

    def runs(self, step):
        """Returns the account and the shard of each run of a step."""
        return self.everywhere("SELECT account FROM steps WHERE step = %s", step)

    def wait_for_runs(self, step, count=ACCOUNTS):
        self.cluster.wait_for(lambda: len(self.runs(step)) >= count)

    def homes(self):
        """Returns each account with the shard of its last booking."""
        return sorted({account: shard for *_, account, shard in self.bookings()}.items())

    def command(self, words):
        """Returns the next block of the page that has these words."""
        return next(text for text in map(self.placed, self.steps) if words in text)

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
        self.shell(self.placed(self.steps[0]))  # the step may be repeated
        self.follow_until("sh copy-keys.sh '")
        self.assertEqual([], self.parked())
        for shard in SHARDS[:2]:
            self.sql(shard, "ALTER TABLE bookings DROP CONSTRAINT closed")
        self.cluster.environment["MAINPID"] = str(self.daemon.pid)
        self.follow_until("systemctl reload")
        # Later messages of these accounts wait behind the failed ones, which have moved.
        brought = self.sql("03", "SELECT max(id) FROM messaging.parked")[0][0]
        self.cluster.wait_for(lambda: self.sql("03", "SELECT FROM messaging.parked WHERE id > %s", brought))
        self.shell("inboxctl parked retry --database shard-03 --state failed --yes")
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
        for before in "make-queues.sh b", "until sleep":
            self.follow_until(before)
            self.sql("01", "INSERT INTO messaging.in_progress (consumer, key, fingerprint, token, until, effect) "
                           "SELECT id, messaging.key_of('called'), '', 1, now(), 'unknown' FROM messaging.consumer")
            refused = self.shell(self.placed(self.steps[0]), status=None)
            self.assertNotEqual(0, refused.returncode)
            self.assertIn("unsettled calls", refused.stdout + refused.stderr)
            self.sql("01", "DELETE FROM messaging.in_progress")
        self.follow_until("sh copy-keys.sh '")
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

    def test_retries_and_timeouts_follow_their_accounts(self):
        self.begin("timeouts", [with_handler("outbox: true")])
        self.cluster.declare("reminders")
        self.send("retry")
        self.send("set", id=1)
        self.wait_for_runs("set")
        self.sql("01", "SELECT messaging.set_timeout('nightly', '1 day', '', 'reminders', 'of the application')")
        for account, shard in self.homes():
            self.sql(shard, "SELECT messaging.set_timeout(%s, '1 day', 'orders', %s, %s)", f"own {account}", account,
                     json.dumps({"id": 0, "account": account, "do": "own"}))
        self.follow_until("until sleep")
        # Half of the retries are in the new queues already.
        self.everywhere("UPDATE messaging.outbox_delayed SET due_at = now() WHERE name IS NULL AND "
                        "routing_key = ANY (%s) RETURNING id", ALL[::2])
        self.follow_until("sh copy-keys.sh '")
        self.finish_the_page()
        homes = self.homes()
        with self.subTest("each timeout is on the shard of its account"):
            self.assertEqual(sorted([*homes, *((f"own {account}", shard) for account, shard in homes),
                                     ("nightly", "01")]), self.everywhere("SELECT name FROM messaging.timeout_view"))
        self.send("cancel", ALL[:20])
        self.send("set", ALL[20:30], key="move", id=2)
        self.wait_for_runs("cancel", 20)
        self.wait_for_runs("set", ACCOUNTS + 10)
        self.everywhere("UPDATE messaging.outbox_delayed SET due_at = now() RETURNING id")
        self.cluster.wait_for(lambda: not self.everywhere("SELECT FROM messaging.outbox_delayed UNION ALL "
                                                          "SELECT FROM messaging.outbox"))
        self.send("retry")  # These are copies.
        self.send("last")
        self.wait_for_runs("last")
        with self.subTest("each retry runs once"):
            self.assertEqual(homes, self.runs("retried"))
            self.assertEqual(ACCOUNTS, len(self.runs("retry")))
        with self.subTest("only the timeouts that were not cancelled are sent"):
            self.assertEqual([b"1"] * 10 + [b"2"] * 10 + [b"of the application"],
                             sorted(body for *_, body in self.cluster.take("reminders")))
            self.assertEqual(homes, self.runs("own"))

    def test_the_check_names_what_has_no_known_shard_and_changes_nothing(self):
        self.begin("check", [with_handler("outbox: true", "history: {keep: 1h}")])
        self.send("set")
        self.wait_for_runs("set")
        self.follow_until("make-queues.sh b")
        self.everywhere("UPDATE messaging.outbox_delayed SET cause_routing_key = NULL RETURNING id")  # as of 0.6.0
        self.sql("01", "SELECT messaging.set_timeout('nightly', '1 day', '', 'reminders', ''), "
                       """messaging.publish('', 'orders-a-01', '', '{"delay": "1 day"}')""")
        before = self.everywhere("SELECT d::text FROM messaging.outbox_delayed d")
        said = self.shell(self.command("--check")).stdout
        self.assertIn("orders-01: the shard of 1 timeouts is unknown, such as 'nightly'", said)
        self.assertIn("orders-01: 1 delayed messages or timeouts are addressed directly to the old queue", said)
        self.assertEqual(sum("orders-b-03" in route for route in self.route_of_accounts("orders-b")),
                         sum(map(int, re.findall(r"and (\d+) timeouts would move", said))))
        self.assertEqual(before, self.everywhere("SELECT d::text FROM messaging.outbox_delayed d"))
        self.assertEqual([], self.sql("03", "SELECT FROM messaging.consumer"))
        self.shell(re.search(r"^psql [^`]*", (ROOT / "docs/speed.md").read_text(), re.M)[0]
                   .replace("host=pg-01 dbname=shop", "dbname=shard_01").replace("remind %", "night%"))
        self.assertNotIn("is unknown", self.shell(self.command("--check")).stdout)

    def test_delayed_messages_move_once_also_if_the_script_fails(self):
        self.begin("delayed", [with_handler("not_before: json:/at", "fingerprint: [json:/account]"),
                               ("{entity: json:/account}", "{entity: 'first:json:/key|json:/account'}")])
        self.send("later", at="2100-01-01T00:00:00Z")
        self.cluster.wait_for(lambda: len(self.parked()) == ACCOUNTS)
        self.follow_until("until sleep")
        # The new shard commits, and the old one does not.  Then an operator discards half of the messages there.
        self.sql("01", "ALTER TABLE messaging.action ADD CONSTRAINT fails CHECK (action <> 'shard')")
        failed = self.shell(self.command("sh copy-keys.sh '"), status=None)
        self.assertIn('"fails"', failed.stderr)
        self.assertTrue(self.sql("03", "SELECT FROM messaging.parked"))
        self.sql("01", "ALTER TABLE messaging.action DROP CONSTRAINT fails")
        for shard in SHARDS[:2]:
            self.sql(shard, "SELECT messaging.parked_discard(id) FROM messaging.parked "
                            "WHERE encode(routing_key, 'escape') = ANY (%s)", ALL[:20])
        self.follow_until("sh copy-keys.sh '")
        self.finish_the_page()
        homes = self.homes()
        self.assertEqual(homes, self.everywhere("SELECT encode(routing_key, 'escape') FROM messaging.parked"))
        self.assertEqual([], self.runs("later"))
        # A new time reschedules the message that waits.  The others run when an operator releases them.
        self.send("later", ALL[20:30], at="2001-01-01T00:00:00Z")
        self.wait_for_runs("later", 10)
        for shard in SHARDS:
            self.shell(f"inboxctl parked retry --database shard-{shard} --state delayed --yes")
        self.cluster.wait_for(lambda: not self.everywhere("SELECT FROM messaging.parked WHERE state <> 'discarded'"))
        self.assertEqual([home for home in homes if home[0] in ALL[20:]], self.runs("later"))

    def test_debounce_groups_and_retries_at_the_same_version_go_on(self):
        self.begin("debounce", [with_handler("outbox: true"), (
            "{entity: json:/account}", "{entity: json:/account, version: json:/id, same_version: skip}")])
        self.publisher.finish()
        self.send("retry", ALL[:20], id=10 ** 6, suffix=" again")  # A framework's retry has a new key.
        self.wait_for_runs("retry", 20)
        with open(self.cluster.config, "a") as config:
            config.write("  debounce: {quiet: 1h, max_wait: 2h}\n  group: {by: json:/account}\n")
        self.daemon.stop()
        self.daemon = self.cluster.start()
        self.send("older", ALL[20:], id=10 ** 6)
        self.send("newer", ALL[20:], id=10 ** 6 + 1)
        self.cluster.wait_for(lambda: len(self.parked()) == 40)
        self.cluster.environment["MAINPID"] = str(self.daemon.pid)
        self.follow_until("delete queue")
        self.everywhere("UPDATE messaging.outbox_delayed SET due_at = now() RETURNING id")
        self.cluster.wait_for(lambda: len(self.everywhere("SELECT FROM messaging.parked")) == 60)
        for shard in SHARDS:
            self.shell(f"inboxctl parked retry --database shard-{shard} --state queued --yes")
        self.cluster.wait_for(lambda: not self.everywhere("SELECT FROM messaging.parked"))
        self.assertEqual([], self.runs("older"))
        for step, accounts in ("retried", ALL[:20]), ("newer", ALL[20:]):
            self.assertEqual(sorted(accounts), [account for account, _ in self.runs(step)])
            self.assertIn("03", [shard for _, shard in self.runs(step)])

    def test_the_script_has_a_treatment_for_each_table(self):
        lists = re.findall(r"^# (?:\w+:)? +([a-z_ ]+)$", (ROOT / "conf/copy-keys.sh").read_text(), re.M)
        self.assertEqual(sorted(re.findall(r"^CREATE (?:UNLOGGED )?TABLE (\w+)", (ROOT / "sql/schema.sql").read_text(),
                                           re.M)), sorted(" ".join(lists).split()))

    def test_erase_and_replay_know_the_other_shards(self):
        self.begin("commands", [with_handler("outbox: true",
                                             "history: {keep: 1h, search: {customer: json:/customer}}")])
        for customer in "ann", "bob", "eve":
            self.send("set" if customer == "ann" else "note", key=customer, customer=f"{customer}@example.org")
        self.wait_for_runs("note", 2 * ACCOUNTS)
        self.follow_until("sh copy-keys.sh '")
        self.finish_the_page()
        results = "SELECT FROM messaging.result WHERE position(%s::bytea IN data) > 0"

        with self.subTest("erase"):
            self.assertEqual(2 * ACCOUNTS, len(self.everywhere(results, "ann@")))
            for done in "--dry-run", "--yes":
                self.assertEqual(2 * ACCOUNTS, json.loads(
                    self.shell(f"inboxctl erase customer=ann@example.org --json {done}").stdout)["results"])
            self.assertEqual([], self.everywhere(results, "ann@"))
            self.assertEqual([], self.everywhere("SELECT name FROM messaging.timeout_view"))
            self.assertEqual(2 * ACCOUNTS, len(self.everywhere(results, "bob@")))
        with self.subTest("erase in one shard"):
            for where in "--conninfo dbname=shard_01 --schema messaging", "--database shard-03", "--consumer orders-01":
                self.assertIn("orders-0", self.shell(f"inboxctl erase customer=bob@example.org --yes {where} 2>&1",
                                                     status=1).stdout)
            self.shell("inboxctl erase --consumer orders-02 --text bob@ --since 1h --yes")
            self.assertEqual([], self.everywhere(results, "bob@"))
        with self.subTest("erase of follow-ups on other shards"):
            self.send("forward", customer="kim@example.org", to=ALL[0])
            self.wait_for_runs("forwarded")
            self.shell("inboxctl erase customer=kim@example.org --yes")
            self.assertEqual([], self.everywhere("SELECT FROM messaging.history WHERE position('kim@' IN body) > 0"))
        with self.subTest("replay"):
            self.send("note", key="again", customer="eve@example.org")
            self.wait_for_runs("note", 3 * ACCOUNTS)
            command = "inboxctl replay customer=eve@example.org --yes --consumer orders-"
            self.assertIn("orders-01", self.shell(command + "03", status=1).stderr)
            for shard in SHARDS:
                self.shell(command + shard)
            self.assertEqual(5 * ACCOUNTS, len(self.runs("note")))
