# SPDX-License-Identifier: MIT
"""Tests that dumps, standbys and the application's sessions work as they do without inboxd."""
import contextlib
import unittest

from harness import connect, postgres_program, query, run, wait_for
from shop import Shop, booking, send

PARTITIONS = "SELECT inhrelid::regclass::text FROM pg_inherits WHERE inhparent = 'messaging.history'::regclass"
EXPIRED = "messaging.history_until_20200101_000000"


class Neighbours(unittest.TestCase):
    def expire_a_partition(self, shop):
        shop.sql(f"CREATE TABLE {EXPIRED} () INHERITS (messaging.history)")
        if shop.server.sql("SELECT FROM pg_stat_replication"):
            shop.server.await_replay()

    def sweep(self, shop):
        """Returns whether the partition is gone after the janitor's statement."""
        shop.sql("SELECT messaging.forget_history()")
        return (EXPIRED,) not in shop.sql(PARTITIONS)

    def test_a_backup_role_can_dump_new_partitions(self):
        shop = Shop(self, ["history"])
        backup = shop.role("_backup")
        shop.sql(f"GRANT USAGE ON SCHEMA messaging TO {backup}; "
                 f"GRANT SELECT ON ALL TABLES IN SCHEMA messaging TO {backup}; "
                 f"GRANT SELECT ON ALL SEQUENCES IN SCHEMA messaging TO {backup}")
        shop.open().daemon.wait_for(lambda: shop.sql(PARTITIONS), "a partition")
        dump = run([postgres_program("pg_dump"), "-n", "messaging", shop.conninfo(backup)]).stdout
        self.assertIn("COPY messaging.history_until_", dump)

    def test_no_partition_is_dropped_or_waited_for_during_a_dump(self):
        shop = Shop(self, ["history"], settings={"log_lock_waits": "on", "deadlock_timeout": "10ms"})
        self.expire_a_partition(shop)
        with contextlib.closing(connect(shop.conninfo(), application_name="pg_dump")):
            self.assertFalse(self.sweep(shop))
        with contextlib.closing(connect(shop.conninfo())) as reader:
            query(reader, f"BEGIN; LOCK TABLE {EXPIRED} IN ACCESS SHARE MODE")
            wait_for(lambda: not shop.sql("SELECT FROM pg_stat_activity WHERE application_name = 'pg_dump'"))
            self.assertFalse(self.sweep(shop))
        self.assertNotIn("still waiting", shop.server.process.log())
        wait_for(lambda: self.sweep(shop), "the drop")

    def test_a_dump_on_a_standby_is_not_cancelled(self):
        shop = Shop(self, ["outbox", "history"])
        standby = shop.server.add_standby(hot_standby_feedback="on", max_standby_streaming_delay="0",
                                          wal_receiver_status_interval="1s")
        shop.open().load.finish()
        shop.let_an_hour_pass()
        shop.come_to_rest()
        shop.daemon.stop()
        self.expire_a_partition(shop)
        tables = ["messaging." + name for name, in shop.sql(
            "SELECT tablename FROM pg_tables WHERE schemaname = 'messaging'")]
        with contextlib.closing(connect(standby.conninfo(shop.database))) as dump:
            query(dump, f"BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT; LOCK {', '.join(tables)} IN ACCESS SHARE MODE")
            wait_for(lambda: shop.server.sql("SELECT FROM pg_stat_replication WHERE backend_xmin IS NOT NULL"))
            shop.sql("VACUUM " + ", ".join(tables))
            self.assertEqual([False] * 3, [self.sweep(shop) for _ in range(3)])
            shop.server.await_replay()
            self.assertEqual([(0,)], query(dump, f"SELECT count(*) FROM {EXPIRED}"))
        wait_for(lambda: self.sweep(shop), "the drop")

    def test_consumers_together_leave_half_of_the_lock_table(self):
        shop = Shop(self, ["c"], settings={"max_connections": 25})
        room = 25 * 64
        shop.consumers = {f"c{n}": booking(
            "c", "SELECT pg_sleep(0.002)", queue=f"c{n}", order={"entity": "json:/id"}, prefetch=1000,
            batch={"max": 400, "time": "10s"}) for n in range(12)}
        for queue in shop.consumers:
            shop.bind(queue, "load", kind="fanout")
        for number in range(1500):
            send(shop.channel, number)
        shop.write_configuration()
        self.assertIn("half of the lock table", shop.ctl("doctor", status=None).stdout)
        daemon, seen = shop.start(), []

        def is_done():
            seen.append(shop.value("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"))
            return shop.value("SELECT count(*) FROM effects") == 12 * 1500
        daemon.wait_for(is_done, "the end of the backlog")
        self.assertTrue(room / 8 < max(seen) < room * 0.6, max(seen))
