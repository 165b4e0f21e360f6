# SPDX-License-Identifier: MIT
"""Runs a history in a small trading firm, undisturbed or with a loss of commits.  Steps are separated by semicolons.

start version=V group=G     the first step; with "yes", the ledger has order.version, and invoices have groups
order N amount=A stamp=S    books an order, publishes its serial number for an invoice, and sets a timeout for a fee
receipt N                   cancels that timeout
entry N account=A           goes into the ledger, which keeps the order of each account
pay N hours=H amount=A      calls a bank after so many hours; a later one with the same N corrects it
price N                     a draft and then the price of the one article arrive, and debounce supersedes the draft
close | open                while the firm is closed, orders fail
fire                        all timeouts become due
hour                        the payments of the first hour become due
erase | retry N             an operator erases the customer of an order, or retries the failed order
discard N                   an operator discards a payment
spare                       another daemon starts, and stops cleanly
replace                     the daemon stops cleanly, and one on a new host starts
kill                        the daemon is killed, and starts again
cut                         the standby gets no more commits
failover [vanish]           the standby is promoted; with "vanish", the daemon's host is lost, too
recover                     the operator follows docs/recovery.md

The last three steps change nothing in an undisturbed run.
"""
import json
import time
from dataclasses import dataclass, field

from shop import Shop

SCHEMA = """
CREATE TABLE orders (serial bigserial, id integer, amount integer, stamp integer);
CREATE TABLE invoices (id integer, serial bigint);
CREATE TABLE fees (id integer);
CREATE TABLE ledger (place bigserial, id integer, account text);
CREATE TABLE prices (place bigserial, id integer, is_draft boolean);
CREATE TABLE firm (is_open boolean);
INSERT INTO firm VALUES (true);
CREATE FUNCTION book(id integer, amount integer, stamp integer) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  IF NOT (SELECT is_open FROM firm) THEN
    RAISE 'closed' USING ERRCODE = 'check_violation';
  END IF;
  INSERT INTO orders VALUES (DEFAULT, id, amount, stamp);
  PERFORM messaging.publish('', 'invoices', json_build_object('id', id, 'serial', lastval())::text);
  PERFORM messaging.set_timeout('fee ' || id, '1 day', '', 'fees', json_build_object('id', id)::text);
END $$"""
# Each query returns the number of a subject first.  Serial numbers differ between runs, so only their agreement counts.
FACTS = {"order": "SELECT id, amount, stamp FROM orders",
         "invoice": "SELECT i.id, i.serial IN (SELECT o.serial FROM orders o WHERE o.id = i.id) FROM invoices i",
         "fee": "SELECT id FROM fees",
         "entry and its predecessor": "SELECT id, lag(id) OVER (PARTITION BY account ORDER BY place) FROM ledger",
         "price and its predecessor": "SELECT id, is_draft, lag(id) OVER (ORDER BY place) FROM prices",
         "stored address": "SELECT DISTINCT substring(encode(body, 'escape') FROM 'street (\\d+)')::integer FROM ("
                           "SELECT body FROM messaging.history UNION ALL SELECT body FROM messaging.parked) b "
                           "WHERE position('street' IN body) > 0"}
STOPPED = "SELECT consumer, key, state FROM messaging.parked_view WHERE state IN ('failed', 'unresolved')"
MISMATCHES = "SELECT consumer, key FROM messaging.parked_view WHERE state = 'mismatch'"
DOUBTS = "SELECT key FROM messaging.action_view WHERE action = 'doubt' AND key IS NOT NULL"


@dataclass
class Result:
    facts: dict[int, list] = field(default_factory=dict)  # Has what the tables and the bank know of each subject.
    stopped: set[tuple[str, str]] = field(default_factory=set)  # Has the messages that have needed a person.
    mismatches: set[tuple[str, str]] = field(default_factory=set)  # These need a person, too.
    named: set[int] = field(default_factory=set)  # Has the subjects about which inboxd has asked the operator.
    complaints: list[str] = field(default_factory=list)


def statement(text: str, *names: str, **options) -> dict:
    return {"handler": "sql", "options": {"statement": text, "parameters": [f"json:/{name}" for name in names]},
            **options}


def is_held(consumer: dict) -> bool:
    return "inboxctl recover" in (consumer["reason"] or "")


class Trader(Shop):
    """The method do_VERB runs a step."""

    def __init__(self, test, is_disturbed: bool):
        self.host, self.spare = "inboxd", ""
        super().__init__(test, ["payments"])
        self.is_disturbed, self.result, self.now = is_disturbed, Result(), int(time.time())
        self.phase, self.is_trading, self.has_vanished = "whole", True, False
        self.commands: list[tuple[str, int]] = []  # The operator remembers the commands of the gap.
        self.paid: list[tuple[int, int]] = []
        self.orders: dict[int, str] = {}  # Has the phase in which each order was first sent.
        self.receipts: set[int] = set()

    def write_configuration(self, name: str = "", conninfo=None, **more):
        return super().write_configuration(name or self.host, conninfo, schedules=None, **more)

    def respond(self, request) -> int:
        body = json.loads(request.body)
        self.paid.append((body["id"], body["amount"]))
        return 200

    def run(self, steps: list) -> Result:
        for each in steps:
            getattr(self, f"do_{each.verb}")(*each.arguments, **each.fields)
            self.rest()
        self.do_hour()
        self.rest()
        self.do_fire()
        self.rest()
        self.resolve_calls()
        self.result.mismatches = set(self.sql(MISMATCHES))
        facts = [(name, row) for name, text in FACTS.items() for row in self.sql(text)]
        for name, (number, *values) in sorted(facts + [("payment", row) for row in self.paid], key=repr):
            self.result.facts.setdefault(number, []).append((name, *values))
        return self.result

    def rest(self) -> None:
        """Waits until only those consumers have work that wait for the recovery."""
        def is_at_rest() -> bool:
            consumers = self.status()["consumers"] if self.phase == "lost" else []
            free = set(self.consumers) - {each["consumer"] for each in consumers if is_held(each)}

            def has_none_stored() -> bool:
                return not self.sql(
                    "SELECT FROM messaging.outbox UNION ALL SELECT FROM messaging.outbox_delayed WHERE due_at < now() "
                    "UNION ALL SELECT FROM messaging.parked p JOIN messaging.consumer c ON c.id = p.consumer "
                    "WHERE p.next_at < now() + '10 min' AND c.name = ANY (%s)", list(free))
            # A message may move from the database to a queue, and back.
            return all(has_none_stored() and not any(map(self.queued, sorted(free, reverse=True))) for _ in range(2))
        self.daemon.wait_for(is_at_rest, "the end of all work")

    # ---- daemons and servers

    def start_on(self, host: str) -> None:
        self.host = host
        self.config = self.write_configuration()
        self.daemon = self.start(config=self.config)

    def new_host(self) -> str:
        return f"host{len(self.processes) + 1}"

    def await_consumers(self) -> None:
        self.daemon.wait_for(lambda: len(self.consumers) == sum(
            each["state"] == "consuming" or is_held(each) for each in self.status()["consumers"]), "consumers")

    def do_start(self, version: str = "no", group: str = "no") -> None:
        self.sql(SCHEMA)
        self.defaults = {"journal": "1d", "topology": {"type": "classic"}}
        consumers = {
            "orders": statement("SELECT book($1, $2, $3)", "id", "amount", "stamp", outbox=True,
                                fingerprint=["json:/amount"],
                                history={"keep": "1d", "search": {"customer": "json:/id"}}),
            "invoices": statement("INSERT INTO invoices VALUES ($1, $2)", "id", "serial",
                                  **({"group": {"by": "json:/id"}} if group == "yes" else {})),
            "fees": statement("INSERT INTO fees VALUES ($1)", "id"),
            "receipts": statement("SELECT messaging.cancel_timeout('fee ' || $1::integer)", "id"),
            "ledger": statement("INSERT INTO ledger VALUES (DEFAULT, $1, $2)", "id", "account", order={
                "entity": "json:/account", **({"version": "json:/id"} if version == "yes" else {})}),
            "prices": statement("INSERT INTO prices VALUES (DEFAULT, $1, $2)", "id", "is_draft",
                                order={"entity": "json:/article"}, debounce={"quiet": "1h"}),
            "payments": self.consumers["payments"] | {"fingerprint": "json:/id"}}
        self.consumers = {name: options | {"queue": name, "workers": 1} for name, options in consumers.items()}
        self.others = [self.server.add_standby()] if self.is_disturbed else []
        self.start_on(self.host)
        self.daemon.wait_until_ready()

    def do_spare(self) -> None:
        self.spare = self.new_host()
        self.start(config=self.write_configuration(self.spare)).wait_until_ready().stop()

    def do_replace(self) -> None:
        self.daemon.stop()
        self.has_vanished |= self.phase == "cut"  # The database will not know that it has stopped.
        self.start_on(self.new_host())
        self.await_consumers()

    def do_kill(self) -> None:
        self.daemon.kill()
        self.start_on(self.host)
        self.await_consumers()

    def do_cut(self) -> None:
        if self.is_disturbed:
            self.server.cut_replication()
            self.phase = "cut"

    def do_failover(self, how: str = "") -> None:
        if not self.is_disturbed:
            return
        if how == "vanish":
            self.daemon.kill()
            self.has_vanished = True
        self.fail_over()
        self.phase = "lost"
        self.sql("UPDATE firm SET is_open = %s", self.is_trading)
        if how == "vanish":
            self.start_on(self.spare or self.new_host())
        self.daemon.wait_for(self.is_taken_over, "the daemon's login")

    def is_taken_over(self) -> bool:
        if self.says("inboxctl database adopt"):
            self.result.complaints.append("a failover has needed the command adopt")
            self.ctl("database", "adopt", "--moved")
        return self.value("SELECT messaging.kinship() = 'same'")

    def await_reports(self) -> None:
        """Time is simulated, so it must not pass while inboxd waits for the reports of daemons."""
        if self.phase == "lost":
            self.daemon.wait_for(lambda: not self.value("SELECT must_wait FROM messaging.end_entry(0, '', NULL)"))

    # ---- publishers and time

    def send(self, queue: str, number: int, **fields) -> None:
        self.publish(queue, {"id": number, **fields}, message_id=str(number))

    def do_order(self, number: int, amount: int = 10, stamp: int = 0) -> None:
        self.orders.setdefault(number, self.phase)
        self.send("orders", number, amount=amount, stamp=stamp, address=f"street {number}")

    def do_receipt(self, number: int) -> None:
        self.receipts.add(number)
        self.send("receipts", number)

    def do_entry(self, number: int, account: str = "x") -> None:
        self.send("ledger", number, account=account)

    def do_pay(self, number: int, hours: int = 1, amount: int = 10) -> None:
        self.send("payments", number, at=self.now + 3600 * hours, amount=amount)

    def do_price(self, number: int) -> None:
        self.publish("prices", {"id": number, "article": 1, "is_draft": True}, message_id=f"draft {number}")
        self.send("prices", number, article=1, is_draft=False)
        self.daemon.wait_for(lambda: self.count("messaging.parked WHERE debounce_until IS NOT NULL") == 2, "both")
        self.rest()
        self.sql("UPDATE messaging.parked SET next_at = now(), debounce_until = now() WHERE debounce_until IS NOT NULL")

    def do_close(self, is_trading: bool = False) -> None:
        self.is_trading = is_trading
        self.sql("UPDATE firm SET is_open = %s", is_trading)

    def do_open(self) -> None:
        self.do_close(True)

    def do_fire(self) -> None:
        self.await_reports()
        self.sql("UPDATE messaging.outbox_delayed SET due_at = now() WHERE due_at < 'infinity'")

    def do_hour(self) -> None:
        self.await_reports()
        self.sql("UPDATE messaging.parked SET next_at = now(), is_released = true "
                 "WHERE not_before < now() + '90 min' AND next_at IS NOT NULL")

    # ---- the operator

    def command(self, verb: str, number: int) -> None:
        words = {"erase": ["erase", f"customer={number}"],
                 "retry": ["parked", "retry", "--consumer", "orders", "--key", number, "--state", "failed"],
                 "discard": ["parked", "discard", "--consumer", "payments", "--key", number]}[verb]
        witness = self.directory / f"{self.host}.run/witness.default"
        actions, notes = self.count("messaging.action"), witness.read_bytes().count(verb.encode() + b"\0")
        done = self.ctl(*words, "--yes", status=None)
        assert done.returncode < 2, done.stderr
        if self.phase != "whole":
            self.commands.append((verb, number))
        if self.phase == "cut" and self.count("messaging.action") > actions:
            self.daemon.wait_for(lambda: witness.read_bytes().count(verb.encode() + b"\0") > notes, "a note")

    def do_erase(self, number: int) -> None:
        self.command("erase", number)

    def do_retry(self, number: int) -> None:
        self.command("retry", number)

    def do_discard(self, number: int) -> None:
        self.command("discard", number)

    def resolve_calls(self) -> None:
        """Notes what needs a person, and tells inboxd the truth about each unresolved payment."""
        for consumer, key, state in self.sql(STOPPED):
            self.result.stopped.add((consumer, key))
            if state == "unresolved":
                self.result.named.add(int(key))
                is_paid = int(key) in dict(self.paid)
                if not is_paid and not self.has_vanished:
                    self.result.complaints.append(f"payment {key} is unresolved, but was never called")
                self.daemon.wait_for(lambda: not self.sql(
                    "SELECT messaging.parked_resolve(id, %s) FROM messaging.parked_view "
                    "WHERE key = %s AND state = 'unresolved'", is_paid, key), "the end of a lease")
        self.rest()

    def cancel_obsolete_timeouts(self) -> None:
        """inboxd holds the timeout of a lost order whose receipt has run first.  No other one may need the operator."""
        self.rest()
        for number in self.receipts:
            if self.orders[number] == "cut":
                self.sql("SELECT messaging.cancel_timeout(name) FROM messaging.timeout_view "
                         "WHERE is_held AND name = %s", f"fee {number}")

    def do_recover(self) -> None:
        self.do_open()
        if not self.is_disturbed:
            return
        self.await_reports()
        self.phase, commands = "whole", self.commands
        for verb, number in commands:
            if verb == "erase":
                self.command(verb, number)
        keys = [row["key"] for row in json.loads(self.ctl("recover", "--dry-run", "--json").stdout or "[]")
                if row["verdict"] in ("failed", "erased")]
        keys += [key for key, in self.sql("SELECT key FROM messaging.action_view WHERE action = 'lost'")]
        self.result.named |= {int(key) for key in keys if key and key.isdigit()}
        done = self.ctl("recover", "--yes", status=None)
        if done.returncode:
            self.result.complaints.append(f"recover has failed: {done.stderr}")
        self.result.named |= {int(key.removeprefix("draft ")) for key, in self.sql(DOUBTS)}
        self.cancel_obsolete_timeouts()
        self.ctl("database", "resolve", "--timeouts", "send", "--yes", status=None)
        self.rest()
        for verb, number in commands:
            if verb != "erase":
                self.command(verb, number)
        self.resolve_calls()
