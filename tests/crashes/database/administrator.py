# SPDX-License-Identifier: MIT
"""Follows docs/backup.md after a trader's loss, and notes what inboxd lists for a person."""
import contextlib
import json
import re
from dataclasses import dataclass, field

from firm import FIRE
from harness import connect, query

STOPPED = "SELECT consumer, key, state FROM messaging.parked_view WHERE state IN ('failed', 'unresolved')"
MISMATCHES = "SELECT consumer, key FROM messaging.parked_view WHERE state = 'mismatch'"
LISTED = "SELECT key FROM messaging.action_view WHERE action IN ('lost', 'doubt') AND key IS NOT NULL"
FULL_SUCCESS = re.compile("all lost messages are back|has all messages")


@dataclass
class Result:
    facts: dict[int, list] = field(default_factory=dict)  # Has what the tables and the world know of each subject.
    stopped: set[tuple[str, str]] = field(default_factory=set)  # Has the messages that have needed a person.
    mismatches: set[tuple[str, str]] = field(default_factory=set)  # These need a person, too.
    listed: set[int] = field(default_factory=set)  # inboxd has said that these subjects may differ.
    asked: set[int] = field(default_factory=set)  # It has asked whether their calls were made, and got the truth.
    overtaken: set[int] = field(default_factory=set)  # It has held their timeouts, whose receipts had run before.
    successes: list[str] = field(default_factory=list)  # Has the reports of commands that nothing is missing.
    complaints: list[str] = field(default_factory=list)


def subjects_of(keys) -> set[int]:
    numbers = [key.removeprefix("draft ") for key in keys if key]
    return {int(number) for number in numbers if number.isdigit()}


class Administrator:
    def __init__(self, trader):
        self.trader, self.result, self.has_reports = trader, Result(), False

    def ctl(self, *arguments):
        return self.trader.ctl(*arguments, status=None)

    def adopt(self, has_witness: bool) -> None:
        """Waits until the daemon works in the database, and adopts it if `status` asks for that."""
        trader = self.trader

        def is_taken_over() -> bool:
            if json.loads(self.ctl("database", "--json").stdout or "[{}]")[0].get("state") == "original":
                return True
            if any("inboxctl database adopt" in (each["reason"] or "") for each in trader.status()["consumers"]):
                if trader.way in ("standby", "sync"):
                    self.result.complaints.append("a failover has needed the command adopt")
                trader.ctl("database", "adopt", "--moved" if has_witness else "--restored", "--yes")
            return False
        trader.daemon.wait_for(is_taken_over, "the daemon's login")

    def await_reports(self) -> None:
        """Time is simulated, so it must not pass while inboxd waits for the reports of daemons, as `recover` does."""
        if self.trader.has_lost and not self.has_reports:
            self.ctl("recover", next(iter(self.trader.consumers)), "--dry-run")
            self.has_reports = True

    def resolve_early(self) -> None:
        self.await_reports()
        self.ctl("database", "resolve", "--timeouts", "send", "--yes")

    def start_recovery(self):
        return self.trader.spawn(self.trader.build.inboxctl, "-c", self.trader.config, "recover", "--yes")

    def start_slow_recovery(self):
        """The first receipt waits for a lock until the time of all timeouts has come."""
        trader = self.trader
        with contextlib.closing(connect(trader.conninfo())) as session:
            query(session, "BEGIN; LOCK receipts IN SHARE MODE")
            command = self.start_recovery()
            trader.wait_for(lambda: command.poll() is not None or trader.count(
                "pg_locks WHERE relation = 'receipts'::regclass AND NOT granted"), "a recovered receipt")
            trader.sql(FIRE)
            trader.wait_for(lambda: not trader.count("messaging.timeout_view WHERE NOT is_held AND due_at < now()"),
                            "the timeouts")
        return command

    def recover(self, is_slow: bool) -> None:
        plan = self.ctl("recover", "--dry-run", "--json")
        self.result.listed |= subjects_of(row["key"] for row in json.loads(plan.stdout or "[]")
                                          if row["verdict"] in ("failed", "erased"))
        command = self.start_slow_recovery() if is_slow else self.start_recovery()
        self.trader.wait_for(lambda: command.poll() is not None, "the end of recover")
        if command.returncode:
            self.result.complaints.append(f"recover has failed: {command.log()}")
        self.result.successes += FULL_SUCCESS.findall(command.log())

    def cancel_obsolete_timeouts(self) -> None:
        """inboxd holds the timeout of a lost order whose receipt has run first.  No other one may need the operator."""
        lost = {each.arguments[0] for each in self.trader.steps_in("gap", "order")}
        for number in lost & {each.arguments[0] for each in self.trader.steps_in("lost", "receipt")}:
            if self.trader.sql("SELECT messaging.cancel_timeout(name) FROM messaging.timeout_view "
                               "WHERE is_held AND name = %s", f"fee {number}"):
                self.result.overtaken.add(number)

    def repeat(self, *verbs: str) -> None:
        """The operator remembers the commands since the cut."""
        for each in self.trader.steps_in("gap", *verbs):
            getattr(self.trader, f"do_{each.verb}")(*each.arguments)

    def close_gap(self, is_slow: bool) -> None:
        """The manual asks for `recover` if inboxd reports a gap, and after each asynchronous failover."""
        trader = self.trader
        self.repeat("erase")
        if trader.way == "standby" or trader.steps_in("lost", "resolve") or self.ctl("database").returncode:
            self.recover(is_slow)
        self.result.listed |= subjects_of(key for key, in trader.sql(LISTED))
        self.cancel_obsolete_timeouts()
        self.ctl("database", "resolve", "--timeouts", "send", "--yes")
        trader.rest()
        self.repeat("retry", "discard", "shred")
        self.resolve_calls()
        if is_slow:
            trader.do_fire()

    def is_called(self, key: str) -> tuple[int, bool]:
        """Returns the subject of an unresolved message, and whether the bank has got its call."""
        if replayed := re.fullmatch(r"\(replay \d+ of history (\d+)\)", key):
            number = int(self.trader.value("SELECT key FROM messaging.history_view WHERE id = %s", int(replayed[1])))
            return number, self.trader.bank.count(number) > 1
        return int(key), self.trader.bank.count(int(key)) > 0

    def resolve_call(self, consumer: str, key: str) -> None:
        number, is_called = self.is_called(key)
        # A payment may have been made before its correction, so its amount may differ.
        (self.result.listed if consumer == "payments" else self.result.asked).add(number)
        if not is_called and not self.trader.has_vanished:
            self.result.complaints.append(f"{key} of {consumer} is unresolved, but was never called")
        self.trader.daemon.wait_for(lambda: not self.trader.sql(
            "SELECT messaging.parked_resolve(id, %s) FROM messaging.parked_view "
            "WHERE consumer = %s AND key = %s AND state = 'unresolved'", is_called, consumer, key), "the lease's end")

    def resolve_calls(self) -> None:
        """Notes what needs a person, and tells inboxd the truth about each unresolved call."""
        for consumer, key, state in self.trader.sql(STOPPED):
            if state == "unresolved":
                self.resolve_call(consumer, key)
            else:
                self.result.stopped.add((consumer, key))
        self.trader.rest()

    def conclude(self) -> Result:
        self.resolve_calls()
        self.result.mismatches = set(self.trader.sql(MISMATCHES))
        self.result.facts = self.trader.facts()
        return self.result
