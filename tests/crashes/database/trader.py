# SPDX-License-Identifier: MIT
"""Runs a history in the firm, undisturbed or with a loss of commits.  It adds these steps to those of firm.py:

start by=WAY                the first step; WAY says how the database will be cut back:
                              standby  a failover to an asynchronous standby, which is the default
                              sync     a failover to a synchronous standby that was switched off at the cut
                              backup   a base backup
                              dump     pg_restore
                              plain    psql
start version=V group=G     with "yes", the ledger has order.version, and invoices have groups
start bystander=yes         a second daemon runs, but only stands by
spare                       another daemon starts, and stops cleanly
replace                     the daemon stops cleanly, and one on a new host starts
kill                        the daemon is killed, and starts again
cut                         all later commits will be lost
failover [FATE]             the standby is promoted
restore [FATE] place=P      the backup or dump is restored, at the same address or "elsewhere"
resolve                     the operator closes the gap too early
recover [slowly]            the operator follows docs/backup.md; with "slowly", all timeouts become due meanwhile

Without a FATE, the daemon keeps running.  With "crash", it is killed, and starts again.  With "vanish", its host is
lost: the bystander or the spare daemon goes on, or else one on a new host.

In an undisturbed run, the steps from "cut" on only open the firm and let time pass.
"""
import signal
import time

from administrator import Administrator, Result
from dumps import Dump
from firm import Firm
from harness.postgres import Postgres

SEEN_WITHIN_S = 3  # A daemon has seen a command, and written it to the journal, after this time.


def is_held(consumer: dict) -> bool:
    return "inboxctl recover" in (consumer["reason"] or "")


class Trader(Firm):
    """`period` goes from "before" to "gap" at the cut, to "lost" with the loss, and to "after" with the recovery."""

    def __init__(self, test, steps: list, is_disturbed: bool):
        settings = steps[0].fields
        self.has_bystander = settings.get("bystander") == "yes"
        arguments = {"x-single-active-consumer": True} if self.has_bystander else {}
        super().__init__(test, {each.verb for each in steps}, settings.get("version") == "yes",
                         settings.get("group") == "yes", journal="1d",
                         topology={"type": "classic", "arguments": arguments})
        self.test, self.steps, self.is_disturbed = test, steps, is_disturbed
        self.way, self.period, self.spare = settings.get("by", "standby"), "before", ""
        self.has_vanished, self.seen_at, self.lost_at = False, 0.0, None
        self.done: list[tuple[str, object]] = []  # Has the period and each step that has been taken.
        self.administrator = Administrator(self)

    def run(self) -> Result:
        for each in self.steps:
            self.done.append((self.period, each))
            self.take_step(each)
        for let_time_pass in self.do_hour, self.do_fire:
            let_time_pass()
            self.rest()
        self.await_on_failure()
        return self.administrator.conclude()

    def steps_in(self, period: str, *verbs: str) -> list:
        return [each for when, each in self.done if when == period and each.verb in verbs]

    @property
    def has_lost(self) -> bool:
        return self.is_disturbed and self.period == "lost"

    def held_consumers(self) -> set[str]:
        consumers = self.status()["consumers"] if self.has_lost else []
        return super().held_consumers() | {each["consumer"] for each in consumers if is_held(each)}

    def outbox_held_until(self):
        return self.lost_at if self.has_lost else "-infinity"

    def do_fire(self) -> None:
        self.administrator.await_reports()
        super().do_fire()

    def do_hour(self) -> None:
        self.administrator.await_reports()
        super().do_hour()

    def command(self, *words) -> None:
        """A command is lost without a trace until a daemon has seen it, so that is waited for."""
        witness = self.directory / f"{self.host}.run/witness.default"
        note = f"{words[1] if words[0] == 'parked' else words[0]}\0".encode()
        actions, notes = self.count("messaging.action_view"), witness.read_bytes().count(note)
        super().command(*words)
        if self.is_disturbed and self.period == "gap" and self.count("messaging.action_view") > actions:
            self.seen_at = time.monotonic() + SEEN_WITHIN_S
            self.daemon.wait_for(lambda: witness.read_bytes().count(note) > notes, "a note")

    # ---- daemons

    def new_host(self) -> str:
        return f"host{len(self.processes) + 1}"

    def await_consumers(self) -> None:
        self.daemon.wait_for(lambda: len(self.consumers) == sum(
            each["state"] == "consuming" or is_held(each) for each in self.status()["consumers"]), "consumers")

    def await_journal(self) -> None:
        self.daemon.wait_for(lambda: time.monotonic() > self.seen_at, "the journal's record of a command")

    def do_start(self, **_) -> None:
        if self.is_disturbed and self.way in ("standby", "sync"):
            self.others = [self.server.add_standby()]
        if self.is_disturbed and self.way == "sync":
            self.server.set("synchronous_standby_names", "*")
        self.start_on(self.host)
        self.daemon.wait_until_ready()
        if self.has_bystander:
            self.bystander = self.start(config=self.write_configuration("bystander")).wait_until_ready()

    def do_spare(self) -> None:
        self.spare = self.new_host()
        self.start(config=self.write_configuration(self.spare)).wait_until_ready().stop()

    def do_replace(self) -> None:
        self.await_journal()
        self.daemon.stop()
        self.has_vanished |= self.period == "gap"  # The database will not know that it has stopped.
        self.start_on(self.new_host())
        self.await_consumers()

    def do_kill(self) -> None:
        self.await_journal()
        self.daemon.kill()
        self.start_on(self.host)
        self.await_consumers()

    # ---- the loss

    def do_cut(self) -> None:
        self.period = "gap"
        match self.way if self.is_disturbed else None:
            case "standby":
                self.server.cut_replication()
            case "sync":
                self.server.await_replay()
                self.others[0].stop()
                self.server.set("synchronous_standby_names", "")
            case "backup":
                self.backup = self.server.back_up()
            case "dump" | "plain":
                self.dump = Dump(self, is_plain=self.way == "plain")

    def bring_up(self, is_elsewhere: bool) -> None:
        """Provides the database as it was at the cut."""
        match self.way:
            case "standby" | "sync":
                standby = self.others[0] if self.way == "standby" else self.others[0].start()
                standby.promote()
                self.switch_to(standby)
            case "backup":
                self.backup.port = self.backup.port if is_elsewhere else self.server.port
                self.switch_to(self.backup.start())
            case _ if is_elsewhere:
                self.switch_to(self.dump.restore_in_new_cluster(Postgres(self.test)))
            case _:
                self.dump.restore(self.server)

    def do_restore(self, fate: str = "", place: str = "same") -> None:
        self.period, is_elsewhere = "lost", place == "elsewhere"
        if not self.is_disturbed:
            return
        self.await_journal()
        self.lost_at = self.value("SELECT now()")
        if self.way in ("dump", "plain") and not is_elsewhere:
            self.server.sql(f"DROP DATABASE {self.database} WITH (FORCE)")
        else:
            self.server.stop(signal.SIGQUIT)
        if fate or is_elsewhere:  # Another address needs another configuration.
            self.daemon.kill()
        self.bank.is_answering.set()
        self.bring_up(is_elsewhere)
        self.sql("UPDATE firm SET is_open = %s", self.is_trading)
        self.has_vanished |= fate == "vanish"
        if fate == "vanish" and self.steps_in("gap", "hour"):  # No daemon is left that has seen the simulated hour.
            super().do_hour()
        if self.has_bystander and (is_elsewhere or fate != "vanish"):
            raise ValueError("a bystander needs the fate vanish, and the same address")
        if self.has_bystander:
            self.host, self.daemon = "bystander", self.bystander
            self.config = self.write_configuration()
        elif fate or is_elsewhere:
            self.start_on(self.host if fate != "vanish" else self.spare or self.new_host())
        self.administrator.adopt(has_witness=fate != "vanish" or self.has_bystander or bool(self.spare))

    do_failover = do_restore

    def do_resolve(self) -> None:
        if self.is_disturbed:
            self.administrator.resolve_early()

    def do_recover(self, pace: str = "") -> None:
        self.do_open()
        self.administrator.await_reports()
        self.period = "after"
        if self.is_disturbed:
            self.administrator.close_gap(is_slow=pace == "slowly")
        elif pace == "slowly":
            self.do_fire()
