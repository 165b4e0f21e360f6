# SPDX-License-Identifier: MIT
"""What a release has scheduled runs at its time, in its turn and once: groups, batches, debounce and timeouts."""
import witness
from stored_case import Base, cases, names, needs, queues
from witness import Message


class Groups(Base):
    @staticmethod
    def waiting(site, consumer):
        return dict(site.ask("read", "SELECT group_name, waiting FROM @.group_view WHERE consumer = %s", consumer))

    @needs("limited")
    def test_a_used_rate_and_a_refusal_hold_back_only_their_groups(self):
        site = self.migrated()
        site.environment["ANSWERS"] = "yes"
        daemon = site.run(["limited", "held", "trying"])
        site.send(Message("limited", "b.1", {"group": "b"}), Message("held", "held.other", {"group": "b"}),
                  Message("trying", "trying.2", {"group": "a"}))
        daemon.wait_for(lambda: site.effects() and len(witness.calls_of(daemon)) >= 2, "the other groups")
        self.assertEqual(daemon.stop(), 0)
        self.assertEqual(site.effects(), ["b.1"])
        self.assertCountEqual([key for key, _ in witness.calls_of(daemon)], ["held.other", "trying.2"])
        self.assertEqual(self.waiting(site, "limited"), {"a": 2, "": 2})
        self.assertEqual(site.ask("read", "SELECT held_until > now() FROM @.group_view WHERE consumer = 'held'"),
                         [(True,)])

    @needs("limited")
    def test_groups_get_their_turns_without_a_new_message(self):
        site = self.migrated("2 hours")
        site.environment["ANSWERS"] = "yes"
        second = [message for message in site.apart("limited") if message.name.endswith(".2")]
        daemon = site.run(["limited", "held"])
        self.await_done(site, daemon, second)
        self.await_attempts(site, daemon, "held")
        self.assertEqual(daemon.stop(), 0)
        self.assert_effects(site, second)
        self.assertEqual(self.waiting(site, "limited"), {"a": 1, "": 1})
        self.assertCountEqual([key for key, _ in witness.calls_of(daemon)], ["held.1", "held.2"])

    @needs("equal")
    def test_without_deduplication_equal_messages_all_run(self):
        site = self.migrated("2 hours")
        site.consumers["equal"]["group"]["rate"] = "100/s"
        self.await_done(site, site.run(["equal"]), site.apart("equal"))
        self.assertEqual(site.effects(), ["equal.2"] * 2)


class Debounce(Base):
    QUEUES = "quiet", "quiet_versions"

    @needs("debounced")
    def test_only_the_newest_message_runs_and_a_superseded_one_is_a_duplicate(self):
        site = self.migrated("2 hours")
        daemon = site.run(self.QUEUES)
        self.await_attempts(site, daemon, *self.QUEUES)
        site.send(*site.apart("debounced"))
        site.settle(daemon, "quiet")
        self.assertCountEqual(site.effects(), ["quiet.2", "a.30", "b.30"])
        self.assertEqual(self.states(site, *self.QUEUES), {})

    @needs("debounced")
    def test_a_newer_message_supersedes_a_stored_one_and_inherits_its_longest_wait(self):
        site = self.migrated("30 minutes")
        daemon = site.run(self.QUEUES)
        site.send(Message("quiet", "quiet.3", {"entity": "a"}), *(
            Message("quiet_versions", f"{entity}.{version}", {"entity": entity, "version": version})
            for entity, version in (("a", "25"), ("b", "35"))))
        site.settle(daemon, *self.QUEUES)
        site.sql("UPDATE @.parked SET next_at = next_at - interval '30 minutes', "
                 "debounce_until = debounce_until - interval '30 minutes' WHERE queue IN %s", self.QUEUES)
        self.await_attempts(site, daemon, *self.QUEUES)
        self.assertCountEqual(site.effects(), ["quiet.3", "a.30", "b.35"])

    @needs("folded")
    def test_an_older_message_runs_only_if_its_failed_successor_is_discarded(self):
        for command, effect in ("retry", "folded.2"), ("discard", "folded.1"):
            site = self.migrated()
            older, newer = site.apart("folded")
            site.mend()
            site.operate("parked", command, str(newer.parked))
            self.await_done(site, site.run(["folded"]), [older])
            self.assertEqual(site.effects(), [effect])


class Waiting(Base):
    @needs("batches")
    def test_messages_that_were_taken_when_their_daemon_died_or_their_batch_failed_run_once(self):
        site = self.migrated("2 hours")
        messages = site.apart("batches") + site.apart("unanswered")
        site.mend()
        daemon = site.run(queues(messages))
        self.await_attempts(site, daemon, *queues(messages))
        site.send(*site.apart("batches"))
        site.settle(daemon, *queues(messages))
        self.await_attempts(site, daemon, *queues(messages))
        self.assert_effects(site, messages)

    @needs("released")
    def test_a_wait_that_an_operator_has_ended_stays_ended(self):
        site = self.migrated()
        failed, due = site.apart("released")
        site.mend()
        daemon = site.run(["released"])
        self.await_done(site, daemon, [due])
        site.operate("parked", "retry", str(failed.parked))
        self.await_done(site, daemon, [failed])
        self.assert_effects(site, [due, failed])

    @needs("replaced")
    def test_a_message_that_a_correction_has_replaced_neither_blocks_its_entity_nor_runs(self):
        site = self.migrated()
        original, _ = site.apart("replaced")
        site.mend()
        daemon = site.run(["replaced"])
        site.send(Message("replaced", "next", {"entity": "e"}))
        site.settle(daemon, "replaced")
        site.operate("parked", "retry", str(original.parked), status=None)  # a mismatch is refused
        self.await_attempts(site, daemon, "replaced")
        self.assertEqual(self.states(site, "replaced"), {original.key: "mismatch"})
        self.assertEqual(site.effects(), ["next"])

    @needs("called")
    def test_a_call_that_may_have_happened_is_repeated_with_the_key_of_the_old_rule(self):
        site = self.migrated("2 hours")
        message, = site.apart("called")
        site.environment["ANSWERS"] = "yes"
        site.consumers["called"] = site.consumers["repeated"] | {"queue": "called", "key": "header:a"}  # is idempotent
        site.operate("parked", "retry", str(message.parked))
        daemon = site.run(["called"])
        self.await_done(site, daemon, [message])
        self.assertEqual(daemon.stop(), 0)
        self.assertEqual([key for key, _ in witness.calls_of(daemon)], [message.name])

    @needs("rollout")
    def test_a_message_of_older_rules_gets_its_place_in_the_new_order(self):
        site = self.migrated("2 hours")
        message, = site.apart("rollout")
        follower = Message("rollout", "follower", {"account": "a"})
        site.mend()
        daemon = site.run(["rollout"])
        site.send(follower)
        site.settle(daemon, "rollout")
        self.assertEqual(site.effects(), [])
        site.operate("parked", "retry", str(message.parked))
        self.await_attempts(site, daemon, "rollout")
        self.assertEqual(site.effects(), names([message, follower]))

    @needs("timeouts")
    def test_timeouts_are_sent_at_their_time_unless_they_are_cancelled_or_moved(self):
        site = self.migrated("2 hours")
        for call in "cancel_timeout('cancelled')", "set_timeout('moved', '1 day', 'reminders', 'moved', '')":
            self.assertEqual(site.ask("client", f"SELECT @.{call}"), [(True,)])
        site.collect("reminders")
        daemon = site.run(["asked"])
        daemon.wait_for(lambda: site.queued("reminders"), "the timeout that is due")
        self.assertEqual(daemon.stop(), 0)
        (method, got, body), = site.take("reminders")
        own = {name: value for name, value in got.headers.items() if not name.startswith("inboxd-")}
        self.assertEqual((method.routing_key, got.type, own, body), ("due", "reminder", {"number": 1}, b"\x00\xff"))
        waiting = "SELECT name FROM @.timeout_view WHERE exchange = 'reminders' ORDER BY due_at"
        self.assertEqual(site.ask("read", waiting), [("moved",), ("far",)])
        self.assertEqual(site.ask("client", "SELECT @.cancel_timeout('due')"), [(False,)])


def load_tests(_loader, _suite, _pattern):
    return cases(Groups, Debounce, Waiting)
