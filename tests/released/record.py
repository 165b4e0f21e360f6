# SPDX-License-Identifier: MIT
"""Lets the daemon and the inboxctl of a release write every kind of row, and keeps what test_stored*.py need."""
import dataclasses
import json
import time

import harness
import witness
from record_commits import Commits
from record_history import History
from record_origins import Origins
from record_scheduling import Scheduling
from recorder import BY_VERSION, Recorder
from witness import Message

# Each rule for keys has its values of the headers a and b.  A list is hashed above 255 bytes, lengths included; a
# length has 2 bytes in one release and 4 in another.
KEYS = {
    "single": ({"key": "header:a"}, {
        "given": ["k-1"], "uuid": ["0f8fad5b-d9cb-469f-a165-70867728950e"], "255": ["x{254}"], "256": ["x{255}"],
        "upper-uuid": ["0F8FAD5B-D9CB-469F-A165-70867728950E"], "bytes": ["\xff\x00\xc3"],
        "escaped": [" a, \\ \xc3\xa4"], "like-a-hash": ["sha256:00"]}),
    "list": ({"key": ["header:a", "header:b"]}, {
        "short": ["k-1", "shop"], "bytes": ["\xff\x00", "a, b\\"], "long": ["x{600}", "y"],
        "like-lengths": ["\x00\x00", "\x00\x01a"],
        **{str(size): ["x{99}", f"y{{{size - 100}}}"] for size in (247, 248, 251, 252)},
        **{str(size): ["k-1", f"y{{{size}}}"] for size in (65534, 65535, 70000)}}),
    "event": ({"key": "cloudevents"}, {
        "short": ["k-1", "/shop"], "249": ["x{148}", "y{100}"], "long": ["x{600}", "/shop"]}),
    "mixed": ({"key": ["header:a", "header:b", "body"]}, {
        "short": ["k-1", "shop"], **{str(size): ["x{99}", f"y{{{size - 132}}}"] for size in (243, 244, 249, 250)}}),
    "body": ({"key": "body"}, {"body": []}),
    "missing": ({"key": "header:a", "on_missing_key": "body"}, {"given": ["k-1"], "body": []}),
}
FINGERPRINTS = {"body": "body", "fields": ["header:amount", "header:absent"], "none": "none"}


def keyed_message(queue, case, values, digit, **headers):
    """Returns a message with these values in its key.  The first value's last byte tells it from similar messages."""
    name = f"{queue}.{case}.{digit}"
    values = [value[:-1] + digit if "uuid" in case else value + digit for value in values[:1]] + values[1:]
    headers |= zip(("ce-id", "ce-source") if queue.startswith("event") else "ab", values)
    return Message(queue, name, {**headers, "amount": "1"}, body=name)


class Rows(Recorder):
    """Stores keys, parked messages, leases, the outbox and the positions in streams."""

    def deliver_each_state(self, queue, name=None, **headers):
        for state, fault in ("done", {}), ("failed", {"fault": "reject"}), ("waiting", {"fault": "retry"}):
            self.deliver(Message(queue, f"{name or queue}.{state}", headers | fault, is_typed=True), state)

    def store_keys(self):
        for kind, (rule, cases) in KEYS.items():
            queues = [self.add(f"{kind}_{name}", fingerprint=value, **rule) for name, value in FINGERPRINTS.items()]
            with self.running(*queues):
                for queue in queues:
                    self.deliver_keys(queue, cases)

    def deliver_keys(self, queue, cases):
        for case, values in cases.items():
            done = self.deliver(keyed_message(queue, case, values, "1"), "done")
            if sum(len(witness.wire(value)) for value in values) < 1000:  # a parked row has the whole headers
                self.deliver(keyed_message(queue, case, values, "2", fault="reject"), "failed")
            if queue.endswith("fields") and case == next(iter(cases)):
                self.deliver(dataclasses.replace(done.changed(amount="2"), name=f"{queue}.mismatch"), "mismatch")

    def store_states(self):
        with self.running(self.add("states", max_message_bytes="1KiB")):
            self.deliver_each_state("states")
            self.facts["seen"] = self.site.value("SELECT seen FROM effect WHERE name = 'states.done'").decode("latin-1")
            self.deliver(Message("states", "states.done", body="other", is_typed=True), "mismatch")
            large = self.deliver(Message("states", "states.large", body="\x00\xffx{1200}", is_typed=True), "too_large")
            self.facts["shown"] = json.loads(self.ctl("parked", "show", str(large.parked), "--json").stdout)
            for fault, reason in ("sql_error", "sql_error"), ("broken", "broken"), ("crash", "crashed"):
                self.deliver(Message("states", f"states.{fault}", {"fault": fault}, is_typed=True), reason)
            discarded = self.deliver(Message("states", "states.discarded", {"fault": "reject"}), "failed")
            self.ctl("parked", "discard", str(discarded.parked))
            discarded.state = "discarded"
        with self.running(self.add("hasty", handler_timeout="1s", retry={"delays": []})):
            self.deliver(Message("hasty", "hasty.retry", {"fault": "retry"}), "failed")
            self.deliver(Message("hasty", "hasty.hang", {"fault": "hang"}), "failed")

    def store_messages_without_key(self):
        with self.running(self.add("keyless", key="header:a"),
                          self.add("unkeyed", key="header:a", on_missing_key="process")):
            self.deliver(Message("keyless", "keyless.missing", is_typed=True), "no_key")
            self.deliver(Message("keyless", "keyless.table", {"a": None}), "unusable_key")
            self.deliver(Message("unkeyed", "unkeyed.waiting", {"fault": "retry"}), "waiting")

    def store_two_contents_of_a_parked_key(self):
        with self.running(self.add("rivals")):
            self.deliver(Message("rivals", "rivals.1", {"fault": "reject"}), "failed")
            self.deliver(Message("rivals", "rivals.1", {"fault": "reject"}, body="other"), None)

    def store_retentions(self):
        names = [self.add(f"keep_{keep}", retention={"keep": keep}) for keep in ("1d", "30d", "forever")]
        with self.running(*names):
            for name in names:
                self.deliver(Message(name, f"{name}.done"), "done")

    def store_dead_letters(self):
        """Stores dead letters that stay in the outbox, because their exchanges do not exist."""
        with self.running(self.add("dead", dead_letter={"exchange": "dead_letters", "routing_key": "fixed"}),
                          self.add("dead_own", dead_letter={"exchange": "dead_own_letters"})):
            self.deliver_each_state("dead")
            self.deliver_each_state("dead_own")

    def store_identities(self):
        self.facts["identities"] = True
        options = {"queue": "renamed", "dead_letter": {"exchange": "renamed_letters", "routing_key": "fixed"}}
        with self.running(self.add("old_name", **options)):
            self.deliver_each_state("renamed")
        del self.consumers["old_name"]
        sides = [self.add(side, identity="shared", dead_letter={"exchange": f"{side}_letters"})
                 for side in ("left", "right")]
        with self.running(self.add("new_name", identity="old_name", **options), *sides):
            self.deliver(Message("renamed", "renamed.later"), "done")
            for side in sides:
                self.deliver_each_state(side)

    def store_attempts_that_ended_with_the_daemon(self):
        """A redelivered message is parked before its attempt."""
        with self.noting(message := Message(self.add("ended"), "ended.hang", {"fault": "hang"})):
            self.site.send_redelivered(message)
            self.start("ended")
            self.kill_while_hanging()

    def store_leases(self):
        self.start(self.add("outside", handler="outside"), self.add("performed", handler="outside"))
        self.deliver(Message("outside", "outside.done"), "done")
        for name in "outside.happened", "outside.lost":
            self.deliver(Message("outside", name, {"fault": "unknown"}), "unresolved")
        with self.apart("performed"):
            self.deliver(Message("performed", "performed.1", {"fails_after": "yes"}), "waiting")
        leased = Message("outside", "outside.leased", {"fault": "hang"})
        self.site.send(leased)
        self.kill_while_hanging()
        self.facts["leased"] = dataclasses.asdict(leased)
        with self.noting(expired := Message(self.add("expired", handler="outside"), "expired.1", {"fault": "hang"})):
            self.start("expired")
            self.site.send(expired)
            self.kill_while_hanging()
            self.sql("UPDATE @.in_progress SET until = now() WHERE key = @.key_of(%s)", expired.name)
            with self.running("expired"):
                self.site.settle(self.daemon, "expired")

    def store_order(self):
        self.facts["order"] = True
        with self.running(self.add("versions", order=BY_VERSION),
                          self.add("bookings", order={"entity": "header:entity"})):
            self.deliver(Message("versions", "versions.5", {"entity": "e", "version": "5"}), "done")
            self.deliver(Message("bookings", "bookings.1", {"entity": "e", "fault": "reject"}), "failed")
            for name in "bookings.2", "bookings.3":
                self.deliver(Message("bookings", name, {"entity": "e"}), "behind")

    def store_stream(self):
        messages = [Message("stream", f"stream.{i}") for i in range(3)]
        with self.running(self.add("stream", stream=True, dedup="none")):
            self.site.send(*messages)
            self.daemon.wait_for(lambda: messages[-1].name in self.site.effects(), "the end of the stream")
        self.facts["stream"] = [dataclasses.asdict(message) for message in messages]

    def store_actions(self):
        with self.running(self.add("paused"), self.add("operated")):
            self.deliver(Message("paused", "paused.done"), "done")
            original = self.deliver(Message("operated", "operated.edited", {"fault": "reject"}), "failed")
        self.facts["paused"] = "a table is changed"
        self.ctl("pause", "paused", "--reason", self.facts["paused"])
        with self.noting(Message("operated", "operated.marked")):
            self.ctl("message", "mark", "operated", "operated.marked", "--reason", "by hand", "--yes")
        with self.noting(dataclasses.replace(original, body="edited")):
            self.ctl("parked", "edit", str(original.parked), "-", "--body", input="edited")
        original.state = "discarded"

    def store_claims(self):
        keys = ["k-1", "0f8fad5b-d9cb-469f-a165-70867728950e", "x" * 256, "gr\xfcn, \\"]
        for key in keys:
            self.sql("SELECT @.claim('job', %s, 'content'); SELECT @.set_result('job', %s, %s)", key, key, key[:40])
        self.sql("SELECT @.keep_keys('job', '30 days')")
        self.facts["claims"] = {key: key[:40] for key in keys}

    def store_outbox(self):
        """Stores messages that stay in the outbox: their exchange is missing, or the queue for answers refuses them."""
        self.site.declare("answers", **{"x-max-length": 0, "x-overflow": "reject-publish"})
        self.facts["outbox"] = [{"routing_key": f"key.{i}", "body": f"\x00\xff{i}", "order_key": "e" if i else None,
                                 "properties": {"message_id": f"sent-{i}", "headers": {"number": i}}} for i in range(4)]
        with self.running(self.add("asked", reply=True)):
            self.deliver(Message("asked", "asked.done", reply_to="answers"), "done")
            for row in self.facts["outbox"]:
                self.sql("SELECT @.publish('events', %s, %s, %s, order_key => %s)", row["routing_key"],
                         witness.wire(row["body"]), json.dumps(row["properties"]), row["order_key"])
            self.daemon.wait_for(lambda: self.sql(
                "SELECT FROM @.outbox_view WHERE exchange = 'events' AND error <> ''"),
                "a failed attempt of the publisher")

    def store_delayed_messages(self):
        """Stores delayed messages, of which the first become due soon after their daemon has stopped."""
        queue = self.add("delayed", not_before="header:at", order={"entity": "header:entity"})
        soon, far = str(int(time.time()) + 20), "2099-01-01T00:00:00Z"
        with self.apart("delayed"), self.running(queue):
            due = self.deliver(Message(queue, "due", {"entity": "a", "at": soon}, is_typed=True), "delayed")
            self.deliver(dataclasses.replace(due.changed(sent="again"), state=None), "delayed")
            self.deliver(Message(queue, "follower", {"entity": "a"}), "behind")
            self.deliver(Message(queue, "far", {"entity": "b", "at": far}), "delayed")
            discarded = self.deliver(Message(queue, "discarded", {"entity": "c", "at": soon}), "delayed")
            self.ctl("parked", "discard", str(discarded.parked))
            discarded.state = "discarded"

    def store_routes(self):
        options = {"route": "header:kind", "routes": {
            "shared": {"handler": "witness"}, "own": {"key": "header:name"}, "noise": "ignore"}}
        with self.running(self.add("routed", **options), self.add("unrouted", **options)):
            for kind in "shared", "own":
                self.deliver_each_state("routed", f"routed.{kind}", kind=kind)
            with self.apart("unrouted"):
                self.deliver(Message("unrouted", "unrouted.new", {"kind": "new"}), "no_route")

    def store_copies_that_differ_outside_the_fingerprint(self):
        with self.apart("copies"), self.running(self.add("copies", fingerprint="header:amount")):
            for payee in "wrong", "right":
                self.deliver(Message("copies", "copies.1", {"amount": "1", "fault": "reject"}, payee), "failed")
        with self.apart("sent_again"):
            self.start(self.add("sent_again"))
            self.deliver(Message("sent_again", "sent_again.1", {"fault": "reject"}), "failed")
            with self.noting(copy := Message("sent_again", "sent_again.1", {"fault": "hang"})):
                self.site.send(copy)
                self.kill_while_hanging()

    def store_revisions(self):
        """Stores corrections of rejected calls.  A row has its revision from its second attempt on."""
        queue = self.add("revised", handler="outside")
        with self.apart("revisions"), self.running(queue):
            for name, fault, state, command in (("once", "reject", "failed", []),
                                                ("twice", "reject", "failed", ["retry"]),
                                                ("unknown", "unknown", "unresolved", ["resolve", "again"])):
                self.deliver(Message(queue, name, {"fault": "reject"}, "original"), "failed")
                correction = self.deliver(Message(queue, name, {"fault": fault}, "correction"), state)
                if command:
                    self.ctl("parked", *command, str(correction.parked))
                    self.sql("UPDATE @.parked SET next_at = now() WHERE id = %s AND state = 'waiting' "
                             "AND token IS DISTINCT FROM run_token", correction.parked)
                    self.await_attempts(queue)

    def store_a_message_of_an_older_key_rule(self):
        with self.apart("rekeyed"), self.running(self.add("rekeyed")):
            self.deliver(Message("rekeyed", "rekeyed.1", {"a": "new-key", "fault": "reject"}), "failed")
        self.configure({self.add("rekeyed", key="header:a"): self.consumers["rekeyed"]})
        self.ctl("consumers", "accept", "rekeyed")

    def store_calls_in_flight(self):
        """Stores running calls of deliveries and of parked messages.  Each has leased its key and its entity."""
        queues = [self.add(name, handler="exec", concurrency=4, not_before="header:at",
                           order={"entity": "header:entity"},
                           options={"command": witness.CALLER, "long_running": True, "outside": True,
                                    "idempotent": name == "idempotent"}) for name in ("calls", "idempotent")]
        self.start(*queues)
        messages = [Message(queue, f"{queue}.{kind}", {"entity": kind, **headers}) for queue in queues
                    for kind, headers in (("delivered", {}), ("parked", {"at": str(int(time.time()) + 5)}))]
        self.site.send(*messages)
        self.daemon.wait_for(lambda: len(witness.calls_of(self.daemon)) == len(messages), "all calls")
        self.daemon.kill()
        rows = dict(self.sql("SELECT key, id FROM @.parked_view WHERE queue = ANY (%s)", queues))
        assert len(rows) == len(queues), rows
        for message in messages:
            message.parked = rows.get(message.name)
            message.idempotency_key = dict(witness.calls_of(self.daemon))[message.name]
        self.facts["calls"] = [dataclasses.asdict(message) for message in messages]

    def store_calls_that_wait(self):
        """Stores a call that has had two unknown outcomes, and a call that has met a busy endpoint."""
        queue = self.add("repeated", handler="exec", concurrency=4, options=self.consumers["idempotent"]["options"],
                         retry={"delays": ["1h", "1h"]})
        with self.apart("repeated"), self.running(queue):
            unknown = self.deliver(Message(queue, "repeated.unknown", {"outcome": "unknown"}), "unknown")
            self.sql("UPDATE @.in_progress SET until = now() WHERE key = @.key_of(%s)", unknown.name)
            self.sql("UPDATE @.parked SET next_at = now() WHERE id = %s", unknown.parked)
            self.await_attempts(queue)
            self.deliver(Message(queue, "repeated.busy", {"outcome": "busy"}), "held_back")
            for message in self.messages:
                message.idempotency_key = dict(witness.calls_of(self.daemon))[message.name]

    def store_former_names(self):
        """Stores the former names of renamed consumers.  An operator has freed one name for a new consumer."""
        self.facts["former_names"] = True
        for name in "former", "freed":
            with self.running(self.add(name)):
                self.deliver(Message(name, f"{name}.done"), "done")
            harness.wait_for(lambda: not self.ctl("consumers", "rename", name, f"was_{name}", status=None).returncode)
            self.consumers[f"was_{name}"] = self.consumers.pop(name)
        self.ctl("consumers", "accept", "freed")

    def store_last_attempts(self):
        with self.running(self.add("attempts", retry={"delays": ["10ms", "10ms"]}, handler="exec", commit="at_end",
                                   options={"command": ["/bin/sh", "-c", "echo a stack trace >&2; exit 1"]})):
            message = self.deliver(Message("attempts", "attempts.1"), "failed")
        self.facts["attempts"] = json.loads(self.ctl("parked", "show", str(message.parked), "--json").stdout)

    def store_delayed_outbox(self):
        self.facts["outbox_delayed"] = ["1 hour", "90 minutes", "30 days"]
        for delay in self.facts["outbox_delayed"]:
            self.sql("SELECT @.publish('later', 'key', %s, %s, order_key => %s)", b"\x00\xff",
                     json.dumps({"message_id": delay, "delay": delay}), None if "days" in delay else "later")

    def store_the_start_of_a_stream(self):
        self.facts["stream_starts"] = [self.add(name, stream=True, stream_start=start)
                                       for name, start in (("from_end", "end"), ("from_time", "2020-01-01T00:00:00Z"))]
        with self.running(*self.facts["stream_starts"]):
            self.daemon.wait_for(lambda: len(self.sql("SELECT FROM @.stream WHERE queue LIKE 'from%'")) == 2)


class Recording(Origins, Commits, Scheduling, History, Rows):
    """Stores all kinds of rows in one schema."""


def record(build, out):
    with witness.Site("record") as site:
        recording = Recording(build, site)
        # The leases of Rows must be young at the end, and no janitor may run after the gap in the counts.
        recording.store(Origins, Commits, Scheduling, History, Rows)
        recording.leave_a_gap_in_the_counts()
        recording.write(out)
