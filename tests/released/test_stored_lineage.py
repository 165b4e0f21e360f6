# SPDX-License-Identifier: MIT
"""The witness file, the journals, an open gap, an adopted copy and the schedules of a release keep their meaning."""
import gzip
import json

import lineage_files
import stored
from stored_case import Base, cases, names, needs
from witness import Message

QUEUES = "orders", "calls", "real"


class Lineage(Base):
    """Uses the folder lineage/ of a release."""

    def upgraded(self, state, age="2 hours", has_swept=False):
        site = self.enterContext(stored.Site(self.folder / "lineage" / state))
        site.restore(age)
        directory = site.options["state_directory"] = site.directory / "state"
        directory.mkdir()
        (directory / lineage_files.WITNESS).write_bytes(
            lineage_files.moved_witness(gzip.decompress((site.folder / "witness.gz").read_bytes()), site.shift_us))
        for stream, pages in json.loads(gzip.decompress((site.folder / "../journals.json.gz").read_bytes())).items():
            site.declare(stream, **lineage_files.STREAM)
            for kind, page in pages:
                site.publish(stream, lineage_files.moved_page(bytes.fromhex(page), site.shift_us), content_type=kind)
        if has_swept:
            site.sql("UPDATE @.lineage SET swept_at = now()")
            if "expired_until" in site.read(site.folder / "dump.sql"):  # Without it, migrate assumes the worst.
                site.sql("UPDATE @.consumer SET expired_until = now()")
        site.migrate()
        site.mend()
        return site

    def assert_gap(self, site):
        self.assertCountEqual([(row["key"], row["outside"]) for row in site.show("database", "lost", status=None)], [
            (each.name, {"calls": "call", "real": "program"}.get(each.queue)) for each in site.apart("lost")])
        self.assertEqual(site.ask("read", "SELECT messages, has_all_keys, timeouts, actions, resolved_at "
                                          "FROM @.gap_view"), [(5, True, 1, 1, None)])
        self.assertEqual(self.states(site, *QUEUES), {"orders.discarded": "failed"})
        site.operate("database", status=1)

    @needs("lineage/gap")
    def test_the_witness_file_names_the_lost_messages_calls_and_actions(self):
        site = self.upgraded("lost")
        daemons = site.sql("SELECT id FROM @.daemon")
        site.run(QUEUES).wait_for(lambda: site.sql("SELECT FROM @.gap WHERE is_settled"), "the gap")
        self.assert_gap(site)
        self.assertEqual((site.sql("SELECT id FROM @.daemon"), site.effects()), (daemons, []))

    @needs("lineage/gap")
    def test_an_open_gap_holds_calls_and_timeouts_until_an_operator_decides(self):
        site = self.upgraded("gap")
        site.collect("reminders")
        daemon = site.run(QUEUES, outbox=True)
        daemon.wait_for(lambda: "event=commits_lost" in daemon.log(), "the report")
        self.assert_gap(site)
        site.send(*site.apart("lost"))
        site.settle(daemon, *QUEUES)
        self.assertCountEqual(site.effects(), names(site.apart("lost")[:3]))
        self.assertEqual(self.states(site, "calls", "real"), {"calls.1": "unresolved", "real.1": "unresolved"})
        self.assertEqual(site.sql("SELECT name, is_held FROM @.timeout_view"), [("held", True)])
        site.operate("database", "resolve", "--timeouts", "send", "--yes")
        daemon.wait_for(lambda: site.take("reminders"), "the timeout")

    @needs("lineage/gap")
    def test_the_journal_brings_back_each_lost_message_once(self):
        site = self.upgraded("gap")
        daemon = site.run(QUEUES)
        daemon.wait_for(lambda: "event=commits_lost" in daemon.log(), "the report")
        # 0.4.0 has not stored that a lost message had failed, so that one runs again.
        failed = {key: "failed" for key in ["orders.failed"] if self.folder.name != "4996dae"}
        for _ in range(2):
            site.operate("recover", "--yes")
            self.assert_effects(site, [message for message in site.apart("lost")[:3] if message.name not in failed])
        self.assertEqual(self.states(site, *QUEUES),
                         {"orders.discarded": "failed", "calls.1": "unresolved", "real.1": "unresolved", **failed})
        self.assertEqual(site.count("@.lost_view"), 0)

    @needs("lineage/gap")
    def test_a_sweep_of_the_release_may_have_deleted_any_key(self):
        site = self.upgraded("gap", has_swept=True)
        daemon = site.run(QUEUES)
        daemon.wait_for(lambda: "event=commits_lost" in daemon.log(), "the report")
        self.assertIn("may have expired", site.operate("recover", "--yes", status=1).stderr)
        site.sql("UPDATE @.consumer SET expired_until = NULL")
        site.operate("recover", "--yes")
        self.assertEqual(site.count("@.lost_view"), 0)

    @needs("lineage/recovered")
    def test_what_was_recovered_does_not_run_again(self):
        site = self.upgraded("recovered")
        daemon = site.run(QUEUES)
        daemon.wait_for(lambda: "event=commits_lost" in daemon.log(), "the report")
        site.operate("recover", "--yes")
        site.send(*site.apart("lost")[:2], Message("orders", "new"))
        site.settle(daemon, *QUEUES)
        self.assertEqual((site.effects(), site.count("@.lost_view")), (["new"], 0))

    @needs("lineage/copy")
    def test_an_adopted_copy_leaves_the_queues_of_the_original_alone(self):
        site = self.upgraded("copy")
        self.assertEqual(site.show("database", status=None)[0]["state"], "adopted copy")
        daemon = site.run(["orders"])
        site.send(Message("orders", "new"))
        daemon.wait_for(lambda: "virtual host of the original" in daemon.log(), "the refusal")
        self.assertEqual((site.effects(), site.queued("orders")), ([], 1))

    @needs("lineage/copy")
    def test_schedules_go_on_after_their_last_tick(self):
        site = self.upgraded("gap", "5 hours")
        site.options["schedules"] = site.facts["schedules"]
        since = site.value("SELECT done_until FROM @.schedule WHERE name = 'all'")
        site.declare("ticks")
        daemon = site.run(["orders"])
        daemon.wait_for(lambda: not site.sql("SELECT FROM @.schedule WHERE done_until < now() - interval '1 hour' "
                                             "UNION ALL SELECT FROM @.outbox_view"), "the missed ticks")
        ticks = sorted({properties.message_id for _, properties, _ in site.take("ticks")})
        hours = [f"{hour:%Y-%m-%dT%H}:00:00Z" for hour, in site.sql(
            "SELECT (%s + n * interval '1 hour') AT TIME ZONE 'UTC' FROM generate_series(1, 5) n", since)]
        self.assertEqual(ticks[:5], [f"all@{hour}" for hour in hours])
        # A sixth hour may have begun meanwhile, and in the first moments of an hour its tick is not a missed one.
        self.assertGreaterEqual(min(tick for tick in ticks if tick.startswith("last@")), f"last@{hours[-2]}")


def load_tests(_loader, _suite, _pattern):
    return cases(Lineage)
