# SPDX-License-Identifier: MIT
"""Tests waiting messages while a snapshot is old, so that scans begin at a floor.  check-footprint counts the gain."""
import json

from harness import query
from harness.consumers import Case

GROUP = {"by": "json:/tenant", "concurrency": 1}


class OldSnapshot(Case):
    def await_floor(self, index):
        """Waits for three further whole scans: the one that finds deleted rows, and those that set the floor."""
        read = f"idx_tup_read FROM pg_stat_user_indexes WHERE indexrelname = '{index}'"
        self.until(f"{self.site.value('SELECT ' + read) + 3 * 600} <= {read}")

    def test_an_outbox_message_that_commits_below_the_floor_is_published_in_its_order(self):
        self.site.declare("out")
        self.start(outbox=True)
        self.site.hold_snapshot()
        late = self.site.connect()
        query(late, "BEGIN; SELECT messaging.publish('', 'out', 'late', order_key => 'k')")
        self.site.sql("SELECT messaging.publish('', 'out', 'first')")
        self.await_floor("outbox_due")
        query(late, "SELECT messaging.publish('', 'out', 'behind', order_key => 'k'); COMMIT")
        self.until("NOT EXISTS (TABLE messaging.outbox) AND NOT EXISTS (TABLE messaging.outbox_lease)")
        self.assertEqual([body for _, _, body in self.site.take("out")], [b"first", b"late", b"behind"])

    def test_the_floor_of_the_outbox_waits_for_a_transaction_that_has_published(self):
        floor = "SELECT to_timestamp(at / 1000.0) FROM messaging.outbox_floor('default')"
        late = self.site.connect()
        query(late, "BEGIN; SELECT messaging.publish('', 'out', 'first')")
        (written,), = query(late, "SELECT next_at FROM messaging.outbox")
        self.site.sql("SELECT pg_sleep(0.3)")
        self.assertLess(self.site.value(floor), written)
        query(late, "ROLLBACK")
        self.assertGreater(self.site.value(floor), written)

    def test_the_messages_of_a_long_transaction_keep_their_order(self):
        self.site.declare("out")
        self.start(outbox=True)
        self.site.hold_snapshot()
        late = self.site.connect()
        self.site.sql("SELECT messaging.publish('', 'out', '-1')")
        self.await_floor("outbox_due")
        for number in range(0, 12, 2):
            query(late, "BEGIN; SELECT messaging.publish('', 'out', %s::text), pg_sleep(1.4); "
                        "SELECT messaging.publish('', 'out', %s::text); COMMIT", number, number + 1)
        self.until("NOT EXISTS (TABLE messaging.outbox)")
        self.assertEqual([int(body) for _, _, body in self.site.take("out")], [-1, *range(12)])

    def test_a_delayed_message_does_not_pass_one_of_its_order_key_below_the_floor(self):
        for body, age in ("first", "1 h"), ("second", "1 s"):
            self.site.sql("INSERT INTO messaging.outbox_delayed (broker, due_at, order_key, exchange, routing_key, "
                          "properties, body) VALUES ('default', now() - %s::interval, 'k', '', 'out', '{}', %s)",
                          age, body)
        self.site.sql("SELECT set_config('inboxd.floor', messaging.floor_at(now() - interval '1 min')::text, true); "
                      "SELECT messaging.release_delayed('default', 10)")
        self.assertEqual(self.site.sql("SELECT body FROM messaging.outbox ORDER BY id"), [(b"first",), (b"second",)])

    def test_messages_of_groups_that_come_due_below_the_floor_keep_their_turns_and_limits(self):
        for name in "one", "two":
            self.start(name, workers=2, group=GROUP, not_before="json:/at")
        self.site.hold_snapshot()
        self.send("ab", range(60), at="2099-01-01T00:00:00Z", sleep=0.002)
        self.await_floor("parked_due")
        self.come_due()
        self.send("a", range(60, 70))
        self.drained()
        self.assert_once(130)
        self.assertEqual(self.site.count("t a JOIN t b USING (tenant) "
                                         "WHERE a.tx <> b.tx AND b.at BETWEEN a.began AND a.at"), 0)

    def test_the_followers_of_a_discarded_message_run_in_their_order(self):
        self.start(workers=2, group=GROUP, order={"entity": "json:/tenant"})
        self.site.hold_snapshot()
        self.send("a", range(-1, 100))
        self.until("count(*) = 101 FROM messaging.parked WHERE next_at IS NULL")
        self.await_floor("parked_due")
        self.site.ctl("parked", "discard", "--state", "failed", "--yes")
        self.drained()
        self.assert_once(100)
        self.assert_in_order()

    def test_status_and_doctor_name_the_holder_until_it_ends(self):
        def findings():
            return [found["text"] for found in json.loads(self.site.ctl("doctor", "--json", status=None).stdout)
                    if found["check"] == "snapshot"]
        self.start(batch={"max": 1})
        holder = self.site.hold_snapshot()
        name = f"server process {holder.get_backend_pid()} (a dump) holds a snapshot"
        self.send("a", range(30))
        self.daemon.wait_for(lambda: name in self.daemon.ctl("status").stdout, every_s=0.5)
        self.assertRegex(self.daemon.ctl("metrics").stdout, r"inboxd_snapshot_age_transactions\S* [1-9]")
        self.assertIn(name, str(findings()))
        holder.close()
        self.daemon.wait_for(lambda: name not in self.daemon.ctl("status").stdout, every_s=0.5)
        self.assertEqual(findings(), [])
