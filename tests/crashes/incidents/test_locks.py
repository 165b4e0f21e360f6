# SPDX-License-Identifier: MIT
"""Each way to send a statement meets a lock, or is too slow, in a trigger that catches all errors."""
import itertools
import time
import unittest
from pathlib import Path

import harness
from bank import tested_build
from harness import Site, administer, postgres_program, query

TIMEOUT_S = 2
SCHEMA = """
CREATE TABLE entry (body jsonb);
CREATE TABLE account (id integer PRIMARY KEY, entries integer[] DEFAULT '{{}}');
INSERT INTO account SELECT generate_series(0, 99);
CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  PERFORM pg_sleep((new.body->>'sleep')::float8);
  UPDATE account SET entries = entries || (new.body->>'n')::integer WHERE id = (new.body->>'account')::integer;
  RETURN NULL;
{catcher} END $$;
CREATE CONSTRAINT TRIGGER book AFTER INSERT ON entry {timing} FOR EACH ROW EXECUTE FUNCTION book()"""
CATCHES_ALL = "EXCEPTION WHEN OTHERS OR query_canceled THEN RETURN NULL;"
PSQL = f"""echo "INSERT INTO entry SELECT '$(cat)'::jsonb" | {postgres_program("psql")} -Xq -v ON_ERROR_STOP=1"""
SQL = {"handler": "sql", "options": {"statement": "INSERT INTO entry SELECT $1::jsonb", "parameters": ["body"]}}
WAYS = {
    **{way: {"handler": "ways", "options": {"way": way}} for way in ("exec", "queue", "copy", "goes_on", "gives_up")},
    "raw": {"handler": "raw", "options": {"way": "raw"}},
    "sql": SQL,
    "a_batch": {**SQL, "batch": {"max": 10}},
    "a_program": {"handler": "exec", "commit": "at_end", "options": {"command": ["/bin/sh", "-c", PSQL]}},
    "a_deferred_trigger": {**SQL, "timing": "INITIALLY DEFERRED"},
    "a_pooler": {**SQL, "pool": 20},
    "a_deferred_trigger_behind_a_pooler": {**SQL, "pool": 20, "timing": "INITIALLY DEFERRED"},
}
ORDER = {"order": {"entity": "json:/account"}}


def compile_plugins(directory):
    libpq = harness.run(["pkg-config", "--cflags", "--libs", "libpq"]).stdout.split()
    for name in "ways", "raw":
        harness.run(["cc", "-shared", "-fPIC", f"-D{name.upper()}", "-I", tested_build().source / "src/include",
                     "-o", directory / f"{name}.so", Path(__file__).with_name("ways.c"), *libpq])


class Ledger(Site):
    def __init__(self, test, timing="", pool=0, catches=True, role=(), **consumer):
        super().__init__("ledger", tested_build())
        test.enterContext(self)
        self.test, self.numbers = test, itertools.count()
        catches &= consumer["options"].get("way") not in ("goes_on", "gives_up")
        self.sql(SCHEMA.format(catcher=CATCHES_ALL if catches else "", timing=timing))
        self.declare("q")
        database = {"conninfo": self.start_pooler(pool), "prepared_statements": False} if pool else {}
        self.configure({"handlers": {"directory": [harness.shared("ways", compile_plugins), self.build.handlers]},
                        "database": database,
                        "consumers": {"q": {"queue": "q", "handler_timeout": f"{TIMEOUT_S}s", **consumer}}})
        self.ctl("migrate")
        self.holder = self.connect(application_name="a report")
        for change in role:
            administer(f"ALTER ROLE {self.name} {change}")
        self.daemon = self.start().wait_until_ready()

    def send(self, *accounts, sleep=0):
        for account in accounts:
            number = next(self.numbers)
            self.publish("q", {"n": number, "account": account, "sleep": sleep}, message_id=str(number))

    def send_backlog(self, *accounts):
        self.ctl("pause", "q")
        self.send(*accounts)
        self.ctl("resume", "q")

    def lock(self, account):
        query(self.holder, "BEGIN; SELECT FROM account WHERE id = %s FOR UPDATE", account)

    def await_holder(self):
        self.wait_for(lambda: "a report" in self.ctl("status", status=None).stdout, "the holder in status")

    def entries(self):
        return dict(self.sql("SELECT id, entries FROM account WHERE entries <> '{}'"))

    def expect(self, entries):
        """Releases the lock.  Then these are all entries, and no message has used an attempt."""
        query(self.holder, "COMMIT")
        self.settle(self.daemon, "q")
        self.wait_for(lambda: self.count("messaging.parked WHERE state = 'waiting'") == 0, "the retries")
        self.test.assertEqual(self.entries(), entries)
        self.test.assertNotRegex(self.log(), r"event=parked .*attempt=[1-9]|event=process_died")


def waits_in_its_place(self, way):
    ledger = Ledger(self, **way)
    ledger.lock(0)
    ledger.send_backlog(1, 0, 1, 0)
    ledger.await_holder()
    time.sleep(2.5 * TIMEOUT_S)
    self.assertEqual(ledger.count("messaging.parked"), 0)
    ledger.expect({0: [1, 3], 1: [0, 2]})


def lets_other_entities_pass(self, way):
    ledger = Ledger(self, **way, **ORDER, handler_timeout="10m")
    ledger.lock(0)
    ledger.send_backlog(1, 0, 1, 0, 2)
    ledger.wait_for(lambda: ledger.entries().keys() == {1, 2}, "the other entities", seconds=30)
    ledger.expect({0: [1, 3], 1: [0, 2], 2: [4]})


def is_ended_when_it_is_too_slow(self, way):
    ledger = Ledger(self, **way, retry={"immediate": 0, "delays": []})
    ledger.send(0, sleep=3600)
    ledger.send(1)
    ledger.settle(ledger.daemon, "q")
    self.assertEqual(ledger.entries(), {1: [1]})
    self.assertEqual(ledger.sql("SELECT state, attempts FROM messaging.parked"), [("failed", 1)])
    self.assertEqual(ledger.count("entry"), 1)


class Ways(unittest.TestCase):
    pass


for check, (name, settings) in itertools.product(
        (waits_in_its_place, lets_other_entities_pass, is_ended_when_it_is_too_slow), WAYS.items()):
    setattr(Ways, f"test_{name}_{check.__name__}", lambda self, check=check, way=settings: check(self, way))


class Waits(unittest.TestCase):
    def meet_limit_of_role(self, setting):
        ledger = Ledger(self, **SQL, catches=False, role=[f"SET {setting}"])
        ledger.lock(0)
        ledger.send(0, 1, 0)
        ledger.wait_for(lambda: ledger.log().count("event=lock_timeout") >= 4, "several waits")
        ledger.expect({0: [0, 2], 1: [1]})

    def test_a_statement_timeout_before_the_first_look_uses_no_attempt(self):
        self.meet_limit_of_role("statement_timeout = '400ms'")

    def test_a_lock_timeout_uses_no_attempt(self):
        self.meet_limit_of_role("lock_timeout = '20ms'")

    def test_a_statement_timeout_without_a_lock_uses_one(self):
        ledger = Ledger(self, **SQL, catches=False, role=["SET statement_timeout = '400ms'"],
                        retry={"immediate": 0, "delays": []})
        ledger.send(0, sleep=1)
        ledger.wait_for(lambda: ledger.sql("SELECT state, reason FROM messaging.parked") == [("failed", "timed_out")])

    def test_short_waits_do_not_add_up(self):
        statement = ("WITH w AS (SELECT count(pg_advisory_xact_lock(n)) FROM generate_series(1, 12) n) "
                     "INSERT INTO entry SELECT $1::jsonb FROM w")
        ledger = Ledger(self, handler="sql", options={**SQL["options"], "statement": statement})
        query(ledger.holder, "SELECT pg_advisory_lock(n) FROM generate_series(1, 12) n")
        ledger.send(0)
        query(ledger.holder, "SELECT pg_sleep(0.5), pg_advisory_unlock(n) FROM generate_series(1, 12) n")
        ledger.expect({0: [0]})

    def test_without_a_second_session_no_message_is_blamed(self):
        ledger = Ledger(self, **SQL)
        administer(f"ALTER ROLE {ledger.name} CONNECTION LIMIT 0")
        ledger.lock(0)
        ledger.send(0, 0)
        ledger.wait_for(lambda: "event=session_not_seen" in ledger.log())
        ledger.wait_for(lambda: ledger.count("pg_stat_activity WHERE application_name = 'inboxd q' "
                                             "AND datname = current_database()") == 0, "the end of the session")
        administer(f"ALTER ROLE {ledger.name} CONNECTION LIMIT -1")
        ledger.expect({0: [0, 1]})

    def test_a_full_pool_does_not_delay_slow_work(self):
        ledger = Ledger(self, **WAYS["exec"], pool=1, handler_timeout="30s")
        ledger.send(*range(6), sleep=1.5)
        ledger.wait_for(lambda: len(ledger.entries()) == 6, "all messages", seconds=6 * 1.5 + 15)

    def test_a_full_pool_does_not_hide_a_hanging_message(self):
        ledger = Ledger(self, **SQL, pool=1, retry={"immediate": 0, "delays": []})
        ledger.send(0, sleep=3600)
        ledger.wait_for(lambda: ledger.count("messaging.parked WHERE state = 'failed'") == 1, "its failure")

    def test_other_workers_get_the_rest_of_a_series(self):
        ledger = Ledger(self, **WAYS["queue"], workers=2)
        ledger.lock(0)
        accounts = [1 + n % 99 if n != 300 else 0 for n in range(600)]
        ledger.send_backlog(*accounts)
        ledger.wait_for(lambda: ledger.count("entry") == 599, "all other messages", seconds=30)
        query(ledger.holder, "COMMIT")
        ledger.settle(ledger.daemon, "q")
        self.assertEqual(sorted(itertools.chain(*ledger.entries().values())), list(range(600)))

    def test_a_pause_takes_effect_when_the_lock_is_free(self):
        ledger = Ledger(self, **WAYS["queue"], workers=2)
        ledger.lock(0)
        ledger.send(0)
        ledger.await_holder()
        ledger.send(0, 0)
        ledger.sql("SELECT messaging.pause_consumer('q', 'a migration')")
        query(ledger.holder, "COMMIT")
        ledger.wait_for(lambda: "paus" in ledger.ctl("status", status=None).stdout, "the pause", seconds=40)
        ledger.ctl("resume", "q")
        ledger.settle(ledger.daemon, "q")
        self.assertEqual(ledger.entries()[0][0], 0)

    def test_a_table_that_stays_missing_holds_up_the_queue_only_once(self):
        ledger = Ledger(self, **WAYS["queue"])
        ledger.sql("ALTER TABLE account RENAME TO gone; CREATE OR REPLACE FUNCTION book() RETURNS trigger "
                   "LANGUAGE plpgsql AS $$ BEGIN IF new.body->>'account' = '0' THEN DELETE FROM account; END IF; "
                   "RETURN NULL; END $$")
        ledger.send(*[0, 1] * 20)
        ledger.wait_for(lambda: ledger.count("entry") == 20, "the good messages", seconds=30)
        self.assertEqual(ledger.log().count("event=object_missing"), 1)
