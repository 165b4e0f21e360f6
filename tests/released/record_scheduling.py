# SPDX-License-Identifier: MIT
"""Stores groups, batches of parked messages, debounce, timeouts and rules, for test_stored_scheduling.py."""
import dataclasses
import json
import time

import witness
from recorder import BY_VERSION, Recorder
from witness import Message

BY_GROUP = {"by": "header:group"}
BY_ENTITY = {"entity": "header:entity"}
FAR = "2120-01-01T00:00:00Z"


class Scheduling(Recorder):
    def park(self, message):
        """Sends a message that is parked at once, and may be due without running."""
        with self.noting(message):
            self.site.send(message)
            self.site.settle(self.daemon, message.queue)
        assert message.parked, message
        return message

    def store_groups_that_have_used_their_rate(self):
        with self.apart("limited"), self.running(self.add("limited", group=BY_GROUP | {"rate": "1/1h"})):
            for group in {"group": "a"}, {}:
                name = group.get("group", "none")
                self.site.send(Message("limited", f"{name}.1", group))
                self.daemon.wait_for(lambda: f"{name}.1" in self.site.effects(), "the first message of a group")
                for number in 2, 3:
                    self.park(Message("limited", f"{name}.{number}", group))

    def store_equal_messages_without_deduplication(self):
        with self.apart("equal"), self.running(self.add("equal", dedup="none", group=BY_GROUP | {"rate": "1/1h"})):
            self.site.send(Message("equal", "equal.1"))
            self.daemon.wait_for(lambda: "equal.1" in self.site.effects(), "the first message of the group")
            for _ in range(2):
                self.park(Message("equal", "equal.2"))
        assert self.sql("SELECT FROM @.parked WHERE stands_alone")

    def store_a_group_that_is_held_back(self):
        queue = self.add("held", handler="exec", concurrency=4, group=BY_GROUP | {"concurrency": 1},
                         options={"command": witness.CALLER, "long_running": True, "outside": True})
        with self.apart("held"), self.running(queue):
            self.site.send(Message(queue, "held.1", {"group": "a", "outcome": "busy"}))
            self.daemon.wait_for(lambda: self.sql(
                "SELECT FROM @.parked_view WHERE reason = 'held_back' AND held_until IS NOT NULL"), "a refusal")
            self.park(Message(queue, "held.2", {"group": "a"}))
        # The first message of this group after the refusal has begun.
        queue = self.add("trying", **{**self.consumers["held"], "queue": "trying"})
        with self.running(queue):
            self.site.send(Message(queue, "trying.1", {"group": "a", "outcome": "busy"}))
            (parked,), = self.daemon.wait_for(lambda: self.sql(
                "SELECT id::text FROM @.parked_view WHERE queue = 'trying' AND reason = 'held_back' AND "
                "held_until IS NOT NULL"), "a refusal")
        self.site.environment["ANSWERS"] = "yes"
        self.ctl("parked", "retry", parked)
        with self.running(queue):
            self.daemon.wait_for(lambda: not self.sql("SELECT FROM @.parked_view WHERE queue = 'trying'"), "the retry")
        del self.site.environment["ANSWERS"]

    def send_due_together(self, queue, fault):
        """Sends messages that become due at once.  Batches grow, so the last ones with their fault share a batch."""
        at = str(int(time.time()) + 5)
        messages = [Message(queue, f"{queue}.{i}", {"group": str(i), "at": at, **({"fault": fault} if i > 7 else {})})
                    for i in range(16)]
        self.site.send(*messages)
        return messages

    def store_batches_of_parked_messages(self):
        """Stores batches that were taken when their daemon died, and messages whose batch has failed."""
        options = {"not_before": "header:at", "batch": {"max": 100, "time": "10s"}}
        with self.running(self.add("alone", **options)):
            messages = self.send_due_together("alone", "retry")
            self.site.settle(self.daemon, "alone")
            self.daemon.wait_for(lambda: not self.sql(
                "SELECT FROM @.parked_view WHERE queue = 'alone' AND next_at < now() + '50 min'"), "all attempts")
        for queue in self.add("batched", **options), self.add("turns", group=BY_GROUP | {"rate": "1/s"}, **options):
            self.start(queue)
            messages += self.send_due_together(queue, "hang")
            self.site.settle(self.daemon, queue)
            self.kill_while_hanging()
        assert len(self.sql("SELECT DISTINCT consumer FROM @.due_batch")) == 2, "no batch was taken"
        done = self.site.effects()
        self.facts["batches"] = [dataclasses.asdict(message) for message in messages if message.name not in done]

    def store_debounced_messages(self):
        options = {"debounce": {"quiet": "1h", "max_wait": "1h"}, "history": {"keep": "30d"}}
        with self.apart("debounced"), self.running(
                self.add("quiet", order=BY_ENTITY, **options),
                self.add("quiet_versions", order=BY_VERSION, **options)):
            self.park(Message("quiet", "quiet.1", {"entity": "a"}))
            self.site.send(Message("quiet", "quiet.2", {"entity": "a"}), *(
                Message("quiet_versions", f"{entity}.{version}", {"entity": entity, "version": version})
                for entity in "ab" for version in ("10", "30", "20")))
            self.site.settle(self.daemon, "quiet", "quiet_versions")

    def store_a_debounced_message_whose_successor_has_failed(self):
        with self.apart("folded"), self.running(self.add("folded", order=BY_ENTITY, debounce={"quiet": "5s"})):
            self.park(Message("folded", "folded.1", {"entity": "e"}))
            self.park(Message("folded", "folded.2", {"entity": "e", "fault": "reject"}))
            self.daemon.wait_for(lambda: self.sql(
                "SELECT FROM @.parked WHERE queue = 'folded' AND state = 'failed' AND replaces > 0"), "its failure")

    def store_timeouts(self):
        self.facts["timeouts"] = True
        for name, delay in ("due", "1 hour"), ("cancelled", "1 hour"), ("moved", "1 hour"), ("far", "30 days"):
            self.sql("SELECT @.set_timeout(%s, %s, 'reminders', %s, %s, %s, order_key => 'o')", name, delay, name,
                     b"\x00\xff", json.dumps({"type": "reminder", "headers": {"number": 1}}))

    def store_released_messages(self):
        """Stores messages whose wait an operator has ended.  One of them has failed since."""
        with self.apart("released"):
            with self.running(self.add("released", not_before="header:at")):
                failed = self.deliver(Message("released", "released.failed", {"at": FAR, "fault": "reject"}), "delayed")
                due = self.deliver(Message("released", "released.due", {"at": FAR}), "delayed")
                self.ctl("parked", "retry", str(failed.parked))
                self.await_attempts("released")
            self.ctl("parked", "retry", str(due.parked))

    def store_a_replaced_message(self):
        """Stores a failed message whose correction has run in its place in the order."""
        with self.apart("replaced"), self.running(self.add("replaced", order=BY_ENTITY)):
            self.deliver(Message("replaced", "replaced.1", {"entity": "e", "fault": "reject"}), "failed")
            correction = self.deliver(Message("replaced", "replaced.1", {"entity": "e", "fault": "once"}, "corrected"),
                                      "waiting")
            self.ctl("parked", "retry", str(correction.parked))
            self.await_attempts("replaced")

    def store_a_message_that_has_lost_its_session_and_its_daemon(self):
        with self.apart("unanswered"):
            self.start(self.add("unanswered", not_before="header:at", crash_limit=3))
            message = self.deliver(Message("unanswered", "unanswered.1", {"at": FAR, "fault": "hang"}), "delayed")
            self.ctl("parked", "retry", str(message.parked))
            self.await_hanging(self.daemon)
            self.end_hanging_sessions()
            self.kill_while_hanging()
            self.sql("UPDATE @.parked SET next_at = now() WHERE id = %s", message.parked)
            self.start("unanswered")
            self.kill_while_hanging()

    def store_a_call_under_an_older_key_rule(self):
        with self.apart("called"), self.running(self.add("called", handler="outside")):
            self.deliver(Message("called", "called.1", {"a": "new-key", "fault": "unknown"}), "unresolved")
        self.configure({self.add("called", handler="outside", key="header:a"): self.consumers["called"]})
        self.ctl("consumers", "accept", "called")
        with self.running("called"):
            self.daemon.wait_for(lambda: self.sql("SELECT FROM @.in_progress WHERE called_key IS NOT NULL"), "its key")

    def store_rules_in_a_rollout(self):
        """Stores a message under the rules of a daemon from which one with another order awaits a sign of life."""
        with self.apart("rollout"), self.running(self.add("rollout", order=BY_ENTITY), config="other"):
            self.deliver(Message("rollout", "rollout.1", {"entity": "e", "account": "a", "fault": "reject"}), "failed")
        with self.running(self.add("rollout", order={"entity": "header:account"})):
            self.daemon.wait_for(lambda: self.sql(
                "SELECT FROM @.rules WHERE entry = 'rollout' AND asked_at IS NOT NULL"), "the question")
