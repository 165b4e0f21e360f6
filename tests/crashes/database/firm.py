# SPDX-License-Identifier: MIT
"""Provides a small trading firm, and the steps of its business.  Semicolons separate the steps of a history.

order N amount=A stamp=S    books an order, publishes its serial number for an invoice, and sets a timeout for a fee
order N due=S               the same, but the timeout fires after so many seconds, which the step waits for
receipt N                   pays an order: cancels that timeout, and books whether that was in time
pack N                      packs an order; when it is both paid and packed, a message goes to the carrier
entry N account=A           goes into the ledger, which keeps the order of each account
pay N hours=H amount=A      calls the bank after so many hours; a later one with the same N corrects it
call N                      calls the bank at once
dial N                      the same, but the bank answers only after the next step
charge N                    a program calls the bank, and publishes a confirmation, which is booked
mail N                      a plugin books the message, and sends a mail from after_commit
letters COUNT               so many letters arrive, which are booked after an hour; their numbers begin at LETTERS
price N                     a draft and then the price of the one article arrive, and debounce supersedes the draft
refund N ttl=S              books a refund, which waits for order N; with a deadline in S seconds, or with 0 a past one
lapse                       the deadlines of all refunds pass
import N hours=H            an import is rejected after so many hours, and on_failure books that
close | open                while the firm is closed, orders fail
fire                        all timeouts become due
hour                        the payments, letters and imports of the first hour become due
erase | retry N             an operator erases the customer of an order, or retries the failed order
discard N                   an operator discards a payment
shred                       an operator discards all letters
replay                      an operator replays all calls, one a second; the bank answers only after the next step
"""
import contextlib
import json
import sys
import threading
import time
from collections import defaultdict
from pathlib import Path

from shop import Shop

SCHEMA = """
CREATE TABLE orders (serial bigserial, id integer, amount integer, stamp integer);
CREATE TABLE invoices (id integer, serial bigint);
CREATE TABLE fees (id integer);
CREATE TABLE receipts (id integer, is_punctual boolean);
CREATE TABLE parcels (id integer PRIMARY KEY, parts integer);
CREATE TABLE confirmations (id integer);
CREATE TABLE letters (id integer);
CREATE TABLE ledger (place bigserial, id integer, account text);
CREATE TABLE prices (place bigserial, id integer, is_draft boolean);
CREATE TABLE refunds (id integer);
CREATE TABLE imports (id integer CHECK (false));
CREATE TABLE failures (id integer);
CREATE TABLE firm (is_open boolean);
INSERT INTO firm VALUES (true);
CREATE FUNCTION book(id integer, amount integer, stamp integer, due_s integer) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  IF NOT (SELECT is_open FROM firm) THEN
    RAISE 'closed' USING ERRCODE = 'check_violation';
  END IF;
  INSERT INTO orders VALUES (DEFAULT, id, amount, stamp);
  PERFORM messaging.publish('', 'invoices', json_build_object('id', id, 'serial', lastval())::text);
  PERFORM messaging.set_timeout('fee ' || id, due_s * interval '1 s', '', 'fees', json_build_object('id', id)::text);
  PERFORM messaging.wake('order ' || id);
END $$;
CREATE FUNCTION advance(number integer) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO parcels AS p VALUES (number, 1) ON CONFLICT (id) DO UPDATE SET parts = p.parts + 1;
  PERFORM messaging.publish('', 'carrier', number::text) FROM parcels WHERE id = number AND parts = 2;
END $$;
CREATE FUNCTION receive(number integer) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO receipts VALUES (number, messaging.cancel_timeout('fee ' || number));
  PERFORM advance(number);
END $$"""
# Each query returns the number of a subject first.  Serial numbers differ between runs, so only their agreement counts.
FACTS = {"order": "SELECT id, amount, stamp FROM orders",
         "invoice": "SELECT i.id, i.serial IN (SELECT o.serial FROM orders o WHERE o.id = i.id) FROM invoices i",
         "fee": "SELECT id FROM fees",
         "receipt": "SELECT id, CASE WHEN is_punctual THEN 'punctual' ELSE 'late' END FROM receipts",
         "parcel": "SELECT id, parts FROM parcels",
         "confirmation": "SELECT id FROM confirmations",
         "letter": "SELECT id FROM letters",
         "refund": "SELECT id FROM refunds",
         "parked refund": "SELECT key::integer, state FROM messaging.parked_view WHERE consumer = 'refunds'",
         "failed import": "SELECT id FROM failures",
         "reason for a mail": "SELECT key::integer FROM effect",
         "entry and its predecessor": "SELECT id, lag(id) OVER (PARTITION BY account ORDER BY place) FROM ledger",
         "price and its predecessor": "SELECT id, is_draft, lag(id) OVER (ORDER BY place) FROM prices",
         "stored address": "SELECT DISTINCT substring(encode(body, 'escape') FROM 'street (\\d+)')::integer FROM ("
                           "SELECT body FROM messaging.history UNION ALL SELECT body FROM messaging.parked) b "
                           "WHERE position('street' IN body) > 0"}
# A firm has only the consumers that the verbs of its history need.
NEEDS = {"order": ["orders", "invoices", "fees"], "receipt": ["receipts"], "pack": ["packs"], "entry": ["ledger"],
         "pay": ["payments"], "call": ["calls"], "dial": ["calls"], "charge": ["charges", "confirmations"],
         "mail": ["mails"], "letters": ["letters"], "price": ["prices"], "refund": ["refunds"], "import": ["imports"]}
LETTERS = 10000
DAY_S = 24 * 3600
CALL_TIMEOUT = "15s"  # The bank holds a call for less than this, and an operator waits so long for a lease.
# Simulated time needs internal tables.
FIRE = ("UPDATE messaging.outbox_delayed SET due_at = now() WHERE due_at < 'infinity'; "
        "UPDATE messaging.outbox_delayed SET held_due_at = now() WHERE held_due_at > now()")
HOUR = ("UPDATE messaging.parked SET next_at = now(), is_released = true "
        "WHERE not_before < now() + '90 min' AND next_at IS NOT NULL")
STORED_WORK = """
SELECT FROM messaging.outbox_view WHERE created_at > %s
UNION ALL SELECT FROM messaging.timeout_view WHERE due_at < now() + '10 min' AND NOT is_held
UNION ALL SELECT FROM messaging.parked_view
WHERE next_at < now() + '10 min' AND consumer = ANY (%s) AND key NOT LIKE '(replay%%' AND
  (waits_for <> 'wake' OR next_at < now() OR key IN (SELECT id::text FROM orders))
UNION ALL SELECT FROM messaging.replay_view WHERE state = 'running' AND consumer = ANY (%s)"""


def statement(text: str, *names: str, **options) -> dict:
    return {"handler": "sql", "options": {"statement": text, "parameters": [f"json:/{name}" for name in names]},
            **options}


def all_consumers(bank: str, has_versions: bool, has_groups: bool) -> dict[str, dict]:
    charge = [sys.executable, Path(__file__).with_name("charge.py"), f"{bank}/charge"]
    return {
        "orders": statement("SELECT book($1, $2, $3, $4)", "id", "amount", "stamp", "due", fingerprint=["json:/amount"],
                            history={"keep": "1d", "search": {"customer": "json:/id"}}),
        "invoices": statement("INSERT INTO invoices VALUES ($1, $2)", "id", "serial",
                              **({"group": {"by": "json:/id"}} if has_groups else {})),
        "fees": statement("INSERT INTO fees VALUES ($1)", "id"),
        "receipts": statement("SELECT receive($1)", "id"),
        "packs": statement("SELECT advance($1)", "id"),
        "ledger": statement("INSERT INTO ledger VALUES (DEFAULT, $1, $2)", "id", "account",
                            order={"entity": "json:/account", **({"version": "json:/id"} if has_versions else {})}),
        "prices": statement("INSERT INTO prices VALUES (DEFAULT, $1, $2)", "id", "is_draft",
                            order={"entity": "json:/article"}, debounce={"quiet": "1h"}),
        "payments": {"handler": "http", "options": {"url": f"{bank}/payment"}, "not_before": "json:/at",
                     "fingerprint": "json:/id"},
        "calls": {"handler": "http", "options": {"url": f"{bank}/call"}, "history": {"keep": "1d"},
                  "handler_timeout": CALL_TIMEOUT},
        "charges": {"handler": "exec", "options": {"command": charge, "outside": True},
                    "handler_timeout": CALL_TIMEOUT},
        "confirmations": statement("INSERT INTO confirmations VALUES ($1)", "id"),
        "refunds": {"handler": "sql", "not_after": "json:/until", "wait": {"name": "order {json:/id}"}, "options": {
            "statement": "INSERT INTO refunds SELECT id FROM orders WHERE id = $1", "parameters": ["json:/id"],
            "on_no_rows": "wait"}},
        "imports": statement("INSERT INTO imports VALUES ($1)", "id", not_before="json:/at", on_failure={
            "statement": "INSERT INTO failures VALUES ($1)", "parameters": ["json:/id"]}),
        "mails": {"handler": "hook"},
        "letters": statement("INSERT INTO letters VALUES ($1)", "id", not_before="json:/at")}


class Bank:
    """Books each call when it arrives.  It ignores idempotency keys, but tells the calls of a replay by them."""

    def __init__(self):
        self.booked: list[tuple] = []  # Has the subject, the kind of call, and its details.
        self.keys: dict[int, list[str]] = defaultdict(list)
        self.is_answering = threading.Event()
        self.is_answering.set()

    def respond(self, request) -> int:
        kind, body = request.path[1:], json.loads(request.body)
        details = [body["amount"]] if kind == "payment" else []
        if kind == "call":
            keys, key = self.keys[body["id"]], request.headers["Idempotency-Key"]
            keys += [key] * (key not in keys)
            details = [keys.index(key) + 1]
        self.booked.append((body["id"], kind, *details))
        self.is_answering.wait()
        return 200

    def count(self, number: int) -> int:
        return sum(each[0] == number for each in self.booked)


class Firm(Shop):
    """The method do_VERB runs a step.  `host` names the runtime directory of the daemon, which has its state."""

    def __init__(self, test, verbs: set[str], has_versions: bool = False, has_groups: bool = False, **defaults):
        self.host, self.bank = "inboxd", Bank()
        super().__init__(test, ["payments"], **{"topology": {"type": "classic"}, "workers": 1} | defaults)
        self.callback(self.bank.is_answering.set)
        self.sql(SCHEMA)
        self.declare("carrier")
        url = self.consumers["payments"]["options"]["url"].removesuffix("/payments")
        self.possible = {name: options | {"queue": name}
                         for name, options in all_consumers(url, has_versions, has_groups).items()}
        self.consumers = {name: self.possible[name] for verb in NEEDS if verb in verbs for name in NEEDS[verb]}
        self.now, self.is_trading = int(time.time()), True
        self.last_deadline = 0.0
        self.shipments: set[tuple[int, str]] = set()  # The outbox may repeat a message under the same id.

    def write_configuration(self, name: str = "", conninfo=None, **more):
        more |= {} if self.consumers else {"consumers": None}
        return super().write_configuration(name or self.host, conninfo, schedules=None, **more)

    def respond(self, request) -> int:
        return self.bank.respond(request)

    def start_on(self, host: str) -> None:
        self.host = host
        self.config = self.write_configuration()
        self.daemon = self.start(config=self.config)

    def take_step(self, step) -> None:
        was_answering = self.bank.is_answering.is_set()
        getattr(self, f"do_{step.verb}")(*step.arguments, **step.fields)
        if not was_answering:
            self.bank.is_answering.set()
        self.rest()

    def held_consumers(self) -> set[str]:
        """Returns the consumers whose work is not expected to end."""
        return set() if self.bank.is_answering.is_set() else {"calls"}

    def outbox_held_until(self):
        return "-infinity"

    def rest(self) -> None:
        """Waits until all work is done that is neither held nor due much later."""
        def is_at_rest() -> bool:
            free = sorted(set(self.consumers) - self.held_consumers(), reverse=True)
            # A message may move from the database to a queue, and back.
            return all(not self.sql(STORED_WORK, self.outbox_held_until(), free, free) and
                       not any(map(self.queued, free)) for _ in range(2))
        self.daemon.wait_for(is_at_rest, "the end of all work")

    def await_on_failure(self) -> None:
        """After a recovery, on_failure runs a little later.  The comparison reports what is still missing then."""
        with contextlib.suppress(AssertionError):
            self.wait_for(lambda: not self.count("messaging.parked_view WHERE consumer = 'imports' AND "
                                                 "state = 'failed' AND key NOT IN (SELECT id::text FROM failures)"))

    def mails(self) -> list[int]:
        return [int(text.partition(".")[0]) for text in self.log().split("a mail about ")[1:]]

    def facts(self) -> dict[int, list[tuple]]:
        """Returns what the tables and the outside world know of each subject."""
        self.shipments |= {(int(body), properties.message_id) for _, properties, body in self.take("carrier")}
        rows = [(number, name, *values) for name, text in FACTS.items() for number, *values in self.sql(text)]
        rows += self.bank.booked + [(number, "mail") for number in self.mails()]
        rows += [(number, "shipment", message_id) for number, message_id in self.shipments]
        facts: dict[int, list[tuple]] = {}
        for number, *fact in sorted(rows, key=repr):
            facts.setdefault(number, []).append(tuple(fact))
        return facts

    # ---- publishers and time

    def send(self, queue: str, number: int, **fields) -> None:
        self.publish(queue, {"id": number, **fields}, message_id=str(number))

    def do_order(self, number: int, amount: int = 10, stamp: int = 0, due: int = DAY_S) -> None:
        self.send("orders", number, amount=amount, stamp=stamp, due=due, address=f"street {number}")

    def do_receipt(self, number: int) -> None:
        self.send("receipts", number)

    def do_pack(self, number: int) -> None:
        self.send("packs", number)

    def do_entry(self, number: int, account: str = "x") -> None:
        self.send("ledger", number, account=account)

    def do_pay(self, number: int, hours: int = 1, amount: int = 10) -> None:
        self.send("payments", number, at=self.now + 3600 * hours, amount=amount)

    def do_call(self, number: int) -> None:
        self.send("calls", number)

    def do_dial(self, number: int) -> None:
        self.bank.is_answering.clear()
        self.do_call(number)
        self.daemon.wait_for(lambda: self.bank.count(number), "the call")

    def do_charge(self, number: int) -> None:
        self.send("charges", number)

    def do_mail(self, number: int) -> None:
        self.publish("mails", f"a mail about {number}.", message_id=str(number))
        self.daemon.wait_for(lambda: number in self.mails(), "the mail")

    def do_letters(self, count: int) -> None:
        for number in range(LETTERS, LETTERS + count):
            self.send("letters", number, at=self.now + 3600)

    def do_price(self, number: int) -> None:
        self.publish("prices", {"id": number, "article": 1, "is_draft": True}, message_id=f"draft {number}")
        self.send("prices", number, article=1, is_draft=False)
        self.daemon.wait_for(lambda: self.count("messaging.parked WHERE debounce_until IS NOT NULL") == 2, "both")
        self.rest()
        self.sql("UPDATE messaging.parked SET next_at = now(), debounce_until = now() WHERE debounce_until IS NOT NULL")

    def do_refund(self, number: int, ttl: int | None = None) -> None:
        if ttl is None:
            self.send("refunds", number)
            return
        until = round(time.time() + (ttl or -60), 3)
        self.last_deadline = max(self.last_deadline, until)
        self.send("refunds", number, until=until)

    def do_lapse(self) -> None:
        """A deadline is in its message, so this time cannot be simulated."""
        self.daemon.wait_for(lambda: time.time() > self.last_deadline, "the deadlines")

    def do_import(self, number: int, hours: int = 0) -> None:
        self.send("imports", number, at=self.now + 3600 * hours)

    def do_close(self, is_trading: bool = False) -> None:
        self.is_trading = is_trading
        self.sql("UPDATE firm SET is_open = %s", is_trading)

    def do_open(self) -> None:
        self.do_close(True)

    def do_fire(self) -> None:
        self.sql(FIRE)

    def do_hour(self) -> None:
        self.sql(HOUR)

    # ---- operators' commands

    def command(self, *words) -> None:
        done = self.ctl(*words, "--yes", status=None)
        assert done.returncode < 2, done.stderr

    def do_erase(self, number: int) -> None:
        self.command("erase", f"customer={number}")

    def do_retry(self, number: int) -> None:
        self.command("parked", "retry", "--consumer", "orders", "--key", number, "--state", "failed")

    def do_discard(self, number: int) -> None:
        self.command("parked", "discard", "--consumer", "payments", "--key", number)

    def do_shred(self) -> None:
        self.command("parked", "discard", "--consumer", "letters", "--state", "delayed")

    def do_replay(self) -> None:
        self.bank.is_answering.clear()
        known = len(self.bank.booked)
        command = self.spawn(self.build.inboxctl, "-c", self.config, "replay", "--consumer", "calls", "--since", "1h",
                             "--effects", "http", "--rate", "1/s", "--yes")
        command.wait_for(lambda: len(self.bank.booked) > known, "the first call of the replay")
        command.kill()  # The daemons go on without it.
