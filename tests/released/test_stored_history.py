# SPDX-License-Identifier: MIT
"""The history that a release has written can be searched, erased and replayed, and its replays go on."""
import re

from stored_case import Base, cases, names, needs
from witness import Message


def as_recorded(shown, recorded):
    """Returns JSON without the members that the release did not show.  Times differ, so they are taken from it."""
    if isinstance(shown, dict) and isinstance(recorded, dict):
        return {name: as_recorded(shown[name], recorded[name]) for name in recorded if name in shown}
    if isinstance(shown, list) and isinstance(recorded, list) and len(shown) == len(recorded):
        return list(map(as_recorded, shown, recorded))
    are_times = all(re.fullmatch(r"\d{4}-\d\d-\d\dT[\d:.]+Z", str(value)) for value in (shown, recorded))
    return recorded if are_times else shown


def found(site, *selection):
    return site.show("find", *selection, status=None)


class Records(Base):
    """Tests what needs no daemon."""

    @needs("history")
    def test_inboxctl_finds_and_shows_the_same(self):
        site = self.migrated()
        commands = [(["replay", "--list"], site.facts["replays"]),
                    *((["find", *selection.split()], rows) for selection, rows in site.facts["found"].items()),
                    *((["history", id], record) for id, record in site.facts["records"].items())]
        for command, recorded in commands:
            with self.subTest(" ".join(command)):
                self.assertEqual(as_recorded(site.show(*command, status=None), recorded), recorded)

    @needs("history")
    def test_erase_reaches_all_records_parked_messages_and_follow_ups(self):
        site = self.migrated()
        secret, follow_up = b"secret 4711".hex(), b"sender.waits".hex()
        self.assertIn(secret, site.dump("--data-only"))
        for selection in "customer=ann", "order=18":
            site.operate("erase", selection, "--yes")
            self.assertEqual(found(site, selection), [])
        self.assertNotIn(secret, site.dump("--data-only"))
        self.assertNotIn(follow_up, site.dump("--data-only", "--table", f"{site.schema}.outbox*"))
        self.assertEqual(self.states(site, "kept"), {})


class History(Base):
    @needs("history")
    def test_new_records_join_the_old_ones_and_each_is_counted_once(self):
        site = self.migrated()
        before = [row["key"] for row in found(site, "order=17", "--consumer", "kept", "--outcome", "done")]
        site.mend()
        site.operate("parked", "retry", "--consumer", "kept", "--yes")
        daemon = site.run(["kept"])
        self.await_attempts(site, daemon, "kept")
        self.assertEqual([row["key"] for row in found(site, "order=17", "--consumer", "kept", "--outcome", "done")],
                         [*before, "kept.failed"])
        self.assertEqual(daemon.stop(), 0)

        def counts():
            """Returns the totals of the web UI's chart: done, skipped, retried and sent."""
            (chart,), = site.ask("operator", "SELECT @.history_chart(86400)")
            return [sum(point[i] for line in chart["consumers"] for point in line["points"]) for i in range(1, 5)]
        done, skipped, retried, sent = site.facts["counts"]
        # The janitor counts at its start.  The new record has the attempts from before its retry.
        site.run(["kept"]).wait_for(lambda: counts() == [done + 1, skipped, retried + 1, sent], "the counts")

    @needs("history")
    def test_records_expire_at_their_time_with_and_without_a_partition(self):
        site = self.migrated("2 hours")
        kept = "SELECT id FROM @.history_view WHERE route IS DISTINCT FROM 'brief'"
        before = site.sql(kept)
        self.assertEqual(len(found(site, "--route", "brief")), 2)
        site.run(["kept"]).wait_for(lambda: not site.sql("SELECT FROM @.history_view WHERE route = 'brief'"), "expiry")
        self.assertCountEqual(site.sql(kept), before)

    @needs("history")
    def test_follow_ups_that_waited_are_sent_and_shown_as_sent(self):
        site = self.migrated("2 hours")

        def states():
            return sorted(row["state"] for row in found(site, "order=18"))
        self.assertEqual(states(), ["done", "outbox", "outbox"])
        site.collect("follow_ups")
        site.run(["sender"]).wait_for(lambda: states() == ["done", "sent", "sent"], "the follow-ups")
        self.assertCountEqual([(method.routing_key, got.headers["inboxd-key"], body) for method, got, body in
                               site.take("follow_ups")],
                              [(key, "sender.waits", b"sender.waits") for key in ("next", "late")])


class Replays(Base):
    @staticmethod
    def replay_of(site, consumer):
        return next(replay for replay in site.show("replay", "--list") if replay["consumer"] == consumer)

    @needs("history")
    def test_records_are_replayed_as_they_were_published(self):
        site = self.migrated()
        site.mend()
        daemon = site.run(["kept"])
        site.operate("replay", "--route", "private", "--yes", status=1)
        site.operate("replay", "order=17", "--route", "plain", "--yes", status=None)  # One message needs a retry.
        self.await_attempts(site, daemon, "kept")
        messages = site.apart("history")
        self.assert_effects(site, messages)
        self.assertEqual(site.effects(), names(messages))

    @needs("replayed")
    def test_a_replay_that_was_under_way_goes_on_and_runs_each_message_once(self):
        site = self.migrated()
        messages = site.apart("replayed")
        daemon = site.run(["replayed"])
        self.await_attempts(site, daemon, "replayed")
        self.assertIn(site.effects(), [names(messages[:n]) for n in range(1, len(messages) + 1)])
        for _ in range(2):
            site.operate("replay", "--consumer", "replayed", "--rate", "1000/s", "--yes")
        site.send(*messages)
        site.settle(daemon, "replayed")
        self.assertEqual(site.effects(), names(messages))
        self.assertEqual(self.replay_of(site, "replayed")["state"], "finished")

    @needs("stopped")
    def test_a_stopped_replay_waits_until_it_is_resumed_and_keeps_its_consent(self):
        site = self.migrated()
        _erased, *messages = site.apart("stopped")
        daemon = site.run(["stopped"])
        site.send(Message("stopped", "new"))
        site.settle(daemon, "stopped")
        self.assertEqual(site.effects(), ["new"])
        site.operate("replay", "--resume", str(self.replay_of(site, "stopped")["id"]), "--rate", "1000/s")
        self.assertEqual(site.effects(), ["new", *names(messages)])
        replay = self.replay_of(site, "stopped")
        self.assertEqual((replay["state"], replay["done"], replay["skipped"]), ("finished", len(messages), 1))

    @needs("outdated")
    def test_a_replay_of_stale_messages_leaves_out_a_forgotten_run(self):
        site = self.migrated()
        site.run(["outdated"]).wait_for(lambda: "outdated.3" in site.effects(), "the last message")
        self.assertEqual(site.effects(), ["outdated.1", "outdated.3"])

    @needs("rejected")
    def test_a_replayed_message_that_has_failed_runs_with_its_idempotency_key(self):
        site = self.migrated()
        message, = site.apart("rejected")
        self.assertTrue(message.idempotency_key)
        site.mend()
        site.operate("parked", "retry", str(message.parked))
        self.await_done(site, site.run(["rejected"]), [message])
        self.assert_effects(site, [message])
        self.assertEqual(self.replay_of(site, "rejected")["done"], 1)


def load_tests(_loader, _suite, _pattern):
    return cases(Records, History, Replays)
