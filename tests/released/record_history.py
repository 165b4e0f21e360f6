# SPDX-License-Identifier: MIT
"""Stores the history with its partitions and counts, and replays, for test_stored_history.py."""
import contextlib
import dataclasses
import json

import harness
import witness
from recorder import BY_VERSION, Recorder
from witness import Message

HISTORY = {"keep": "30d", "search": {"order": "header:order", "customer": "json:/customer"}}
BODY = '{"customer": "ann", "card": "secret 4711"}'
SELECTIONS = ["order=17", "customer=ann", "order=erased", "--key kept.erased", "--consumer sender", "--consumer quiet",
              "--outcome stale", "--outcome superseded", "--outcome withheld", "--route private",
              "--text 4711 --since 7d", "--consumer rejected"]


class History(Recorder):
    def handle(self, *messages):
        """Lets the daemon handle messages one after the other, also if they are parked first."""
        for message in messages:
            self.site.send(message)
            self.site.settle(self.daemon, message.queue)
            self.daemon.wait_for(lambda: not self.sql(
                "SELECT FROM @.parked_view WHERE queue = %s AND next_at < now() + '50 min'", message.queue), "its end")

    @contextlib.contextmanager
    def transaction(self, statement):
        """Keeps a transaction of the owner open during the `with` block."""
        with contextlib.closing(self.site.connect()) as connection:
            harness.query(connection, "BEGIN; " + statement.replace("@", self.schema))
            yield
            harness.query(connection, "COMMIT")

    def store_handled_messages(self):
        """Stores each outcome of a handled message, in the table history itself and in partitions."""

        def kept(name, kind="plain", **headers):
            return Message("kept", f"kept.{name}", {"kind": kind, "entity": name, "version": "5", "group": "g",
                                                    "order": "17", "secret": "4711", **headers}, BODY, is_typed=True)
        self.add("kept", history=HISTORY, order=BY_VERSION,
                 group={"by": "header:group"}, retry={"delays": ["10ms"]}, route="header:kind", routes={
                     "plain": {"handler": "witness"}, "brief": {"history": {"keep": "1h"}},
                     "private": {"history": {"omit": ["json:/card", "header:secret"]}}})
        # As a vacuum does, this lock keeps daemons from creating partitions.
        with self.transaction("LOCK ONLY @.history IN SHARE UPDATE EXCLUSIVE MODE"), self.running("kept"):
            self.handle(kept("unpartitioned"), kept("brief_unpartitioned", "brief"))
        self.sql("SELECT @.create_partitions()")
        with self.running("kept"):
            self.handle(kept("done"), kept("stale", entity="done", version="4"), kept("retried", fault="once"),
                        kept("private", "private"), kept("brief", "brief"), kept("erased", order="erased"),
                        kept("failed", fault="reject"))
        self.ctl("erase", "order=erased", "--yes")
        assert self.sql("SELECT FROM ONLY @.history WHERE route = 'brief'"), "each row has a partition"
        self.facts["history"] = [dataclasses.asdict(kept(name)) for name in ("unpartitioned", "done", "retried")]

    def store_follow_ups(self):
        """Stores follow-ups that were sent, cancelled or withheld, and some that still wait."""
        self.site.collect("delivered")
        statement = (f"SELECT {self.schema}.publish($1, 'next', $2::text), "
                     f"{self.schema}.set_timeout($2, '1 hour', 'follow_ups', 'late', $2::text)")
        options = {"statement": statement, "parameters": ["header:to", "message_id"], "typed": True}
        with self.running(self.add("sender", handler="sql", outbox=True, history=HISTORY, options=options)):
            self.handle(Message("sender", "sender.sent", {"to": "delivered", "order": "17"}),
                        Message("sender", "sender.waits", {"to": "follow_ups", "order": "18"}))
            self.daemon.wait_for(lambda: self.sql("SELECT exchange, error <> '' FROM @.outbox_view") ==
                                 [("follow_ups", True)], "the publisher")
            self.sql("SELECT @.cancel_timeout('sender.sent')")
            self.ctl("replay", "--key", "sender.sent", "--yes")

    def add_replayable(self, queue, **options):
        messages = [Message(queue, f"{queue}.{i}", {"order": f"{queue}.{i}", "entity": str(i % 2)}) for i in range(6)]
        with self.running(self.add(queue, history=HISTORY, **options)):
            self.handle(*messages)
        self.facts[queue] = [dataclasses.asdict(message) for message in messages]
        return queue

    def kill_replay(self, queue, *arguments):
        """Kills the command when it has parked its first messages, for which no daemon runs.  Returns its id."""
        command = self.site.spawn(self.build.inboxctl, "-c", self.site.config, "replay", *arguments)

        def has_parked():
            # A daemon parks them, but it would also run them.
            self.sql("SELECT @.feed_replay(id) FROM @.replay_view WHERE consumer = %s", queue)
            return self.sql("SELECT FROM @.parked_view WHERE queue = %s", queue)
        command.wait_for(has_parked, "parked messages")
        command.kill()
        return str(self.sql("SELECT max(id) FROM @.replay_view")[0][0])

    def store_a_replay_that_is_under_way(self):
        queue = self.add_replayable("replayed", order={"entity": "header:entity"})
        self.kill_replay(queue, "--consumer", queue, "--rate", "1/s", "--yes")

    def store_a_stopped_replay(self):
        """Its handler has outside effects, and its first message was erased before its turn."""
        queue = self.add_replayable("stopped", handler="exec", commit="at_end", options={"command": witness.COMMITTER})
        replay = self.kill_replay(queue, "--consumer", queue, "--rate", "1/s", "--follow-ups", "--effects", "exec",
                                  "--yes")
        self.ctl("replay", "--stop", replay)
        self.ctl("erase", "order=stopped.0", "--yes")
        self.ctl("replay", "--stop", self.kill_replay(queue, "--resume", replay))

    def store_a_replayed_message_that_has_failed(self):
        with self.apart("rejected"), self.running(self.add("rejected", history=HISTORY)):
            self.site.mend()
            self.handle(message := Message("rejected", "rejected.1", {"fault": "reject"}))
            self.sql("UPDATE public.cause SET is_mended = false")
            with self.noting(message):
                self.ctl("replay", "--consumer", "rejected", "--yes", status=1)

    def store_a_replay_of_stale_messages_and_a_forgotten_run(self):
        queue = self.add("outdated", history=HISTORY, order=BY_VERSION)
        self.facts[queue] = True
        with self.running(queue):
            self.handle(*(Message(queue, f"outdated.{n}", {"entity": "e", "version": n}) for n in "123"))
            self.ctl("replay", "--key", "outdated.1", "--yes", status=None)
        self.kill_replay(queue, "--consumer", queue, "--stale", "--rate", "1/3s", "--yes")
        self.ctl("message", "forget", queue, "outdated.2", "--yes")

    def leave_a_gap_in_the_counts(self):
        """Commits a row that the janitor has passed, and notes what inboxctl shows of the whole history."""
        # A handler's session has this setting.
        cause = json.dumps({"history": 30 * 86400, "headers": {"inboxd-consumer": "sender", "inboxd-key": "late"}})
        with self.transaction(f"SET LOCAL inboxd.cause = '{cause}'; SELECT @.publish('delivered', 'late', '')"):
            with self.running("kept"):
                self.handle(Message("kept", "kept.last", {"kind": "plain", "entity": "last", "version": "1"}))
                self.daemon.wait_for(lambda: self.sql("SELECT FROM @.history_gap WHERE writers <> '{}'"), "a gap")

        def shown(*arguments):
            return json.loads(self.ctl("--json", *arguments, status=None).stdout)
        self.configure(self.consumers)
        self.facts["found"] = {selection: shown("find", *selection.split()) for selection in SELECTIONS}
        self.facts["records"] = {id: shown("history", id) for id, in self.sql(
            "SELECT id::text FROM @.history_view WHERE consumer = 'kept' AND erased_at IS NULL")}
        self.facts["replays"] = shown("replay", "--list")
        self.facts["counts"] = [len(self.sql(f"SELECT FROM @.history WHERE {condition}")) for condition in (
            "outcome = 'done'", "outcome IN ('stale', 'superseded')", "outcome = 'done' AND attempts > 1",
            "outcome IN ('outbox', 'sent', 'cancelled')")]
