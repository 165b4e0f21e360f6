# SPDX-License-Identifier: MIT
"""Crosses what an administrator does to a database with each kind of work, under load.  shop.py has the oracle."""
import contextlib
import errno
import os
import re
import signal
import unittest

import psycopg2

from harness import ROOT, connect, poolers, postgres_program, query, run, wait_for
from harness.postgres import Postgres, as_server, can_mount
from shop import KINDS, Shop, booking

DAY_S = 24 * 3600


class Case(unittest.TestCase):
    maxDiff = None

    def judge(self, shop, **options):
        self.assertEqual([], shop.judge(**options))

    def expect(self, condition, what, seconds=90):
        """Notes a failure if a condition does not come true, but goes on, so that the oracle sees the result."""
        with self.subTest(what):
            wait_for(condition, what, seconds=seconds)

    def dump(self, shop):
        path = shop.directory / "dump"
        run([postgres_program("pg_dump"), "-Fc", "-f", path, shop.server.conninfo(shop.database)])
        return path

    def restore(self, shop, dump, *options, server=None, database=None):
        done = run([postgres_program("pg_restore"), *options, "-d",
                    (server or shop.server).conninfo(database or shop.database), dump], status=None)
        with self.subTest("pg_restore"):
            self.assertEqual("", done.stderr[:300])

    def other_cluster(self, shop):
        server = Postgres(self).create().start()
        server.sql(f"CREATE ROLE {shop.name} LOGIN")
        server.sql(f"CREATE DATABASE {shop.database} OWNER {shop.name}")
        return server


class Restore(Case):
    def create_anew(self, shop):
        shop.is_open = False
        shop.server.sql(f"DROP DATABASE {shop.database} WITH (FORCE)")
        shop.create_database()

    def adopt(self, shop):
        advised = set()  # Logins take turns, so on a busy machine some consumers always say that they wait.

        def are_all_advised():
            reasons = {each["consumer"]: each["reason"] or "" for each in shop.status()["consumers"]}
            advised.update(name for name, reason in reasons.items() if "inboxctl database adopt" in reason)
            return reasons and advised >= set(reasons)
        self.expect(are_all_advised, "the advice to adopt the database")
        shop.ctl("database", "adopt", "--moved", "--yes", status=None)
        shop.is_open = True

    def test_under_a_running_daemon(self):
        shop = Shop(self).open()
        dump = self.dump(shop)
        shop.pay_and_cancel()
        self.create_anew(shop)
        self.restore(shop, dump, "--section=pre-data", "--section=data")
        self.expect(lambda: shop.says("restore"), "a pause for the restore")
        self.restore(shop, dump, "--section=post-data")
        self.adopt(shop)
        self.judge(shop, may_lose=True)

    def test_in_one_transaction_which_ends_no_session(self):
        shop = Shop(self).open()
        dump = self.dump(shop)
        shop.pay_and_cancel()
        shop.is_open = False
        with shop.load.turn:  # The restore would lose a deadlock against each busy worker.
            wait_for(lambda: run([postgres_program("pg_restore"), "--clean", "--single-transaction", "-d",
                                  shop.server.conninfo(shop.database), dump], status=None).returncode == 0, "a restore")
        self.adopt(shop)
        self.judge(shop, may_lose=True)

    def test_of_an_old_dump_while_the_daemon_is_stopped(self):
        shop = Shop(self).open()
        dump = self.dump(shop)
        shop.pay_and_cancel()
        shop.daemon.kill()
        self.create_anew(shop)
        self.restore(shop, dump, "--jobs=2")
        shop.daemon = shop.start()
        self.adopt(shop)
        self.judge(shop, may_lose=True)

    def test_of_a_whole_dump_needs_no_command(self):
        shop = Shop(self).open()
        shop.is_open = False
        shop.daemon.stop()
        dump = self.dump(shop)
        self.create_anew(shop)
        self.restore(shop, dump)
        shop.is_open = True
        shop.daemon = shop.start()
        shop.pay_and_cancel()
        self.judge(shop)


class Failover(Case):
    def lose_commits(self, kinds=KINDS, **defaults):
        shop = Shop(self, kinds, **defaults)
        shop.others = [shop.server.add_standby()]
        shop.open()
        shop.server.cut_replication()
        shop.pay_and_cancel()
        shop.fail_over()
        return shop

    def test_to_a_lagging_standby(self):
        self.judge(self.lose_commits(), may_lose=True)

    def test_to_a_lagging_standby_with_a_journal(self):
        shop = self.lose_commits(journal="1d")
        # Each of the consumers may need five seconds to notice its messages.
        self.judge(shop, may_lose=True, repair=lambda: shop.ctl("recover", "--yes", status=None, timeout=300))

    def test_behind_a_pooler_that_keeps_the_sessions(self):
        shop = Shop(self, set(KINDS) - {"at_end"})
        shop.others, port = [shop.server.add_standby()], shop.reserve_port()
        path = shop.directory / "pgbouncer.ini"

        def point_to(server):
            path.write_text(f"[databases]\n{shop.database} = {server.conninfo(shop.database, shop.name)}\n"
                            f"[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\n"
                            "auth_type = any\npool_mode = transaction\nserver_login_retry = 1\n")
        point_to(shop.server)
        pooler = shop.spawn(poolers.under_test() or "/usr/sbin/pgbouncer", *["-u", "nobody"] * (os.getuid() == 0), path)
        shop.pooled = {"conninfo": shop.conninfo(host="127.0.0.1", port=port)}
        shop.open()
        shop.server.cut_replication()
        shop.pay_and_cancel()
        pooler.send_signal(signal.SIGUSR1)  # It lets the transactions end, and holds the next ones.
        wait_for(lambda: not shop.server.sql("SELECT FROM pg_stat_activity WHERE application_name LIKE 'inboxd%'"))
        shop.fail_over()
        point_to(shop.server)
        pooler.send_signal(signal.SIGHUP)
        pooler.wait_for(lambda: "re-reading config" in pooler.log())
        pooler.send_signal(signal.SIGUSR2)
        self.judge(shop, may_lose=True)

    def test_while_an_idle_daemon_is_the_first_to_come_back(self):
        shop = Shop(self, ["payments", "c"])
        shop.others = [shop.server.add_standby()]
        shop.open()
        other = shop.write_configuration("other")
        shop.start(config=other).wait_until_ready().stop()
        shop.server.cut_replication()
        shop.pay_and_cancel()
        shop.daemon.stop()
        shop.fail_over()
        shop.let_an_hour_pass()
        idle = shop.start(config=other)
        known = shop.load.count
        idle.wait_for(lambda: max(shop.effects("c")) > known)
        shop.daemon = shop.start()
        self.judge(shop, may_lose=True)

    def keep_commits(self, **settings):
        shop = Shop(self, settings=settings)
        shop.others = [shop.server.add_standby()]
        shop.server.set("synchronous_standby_names", "*")
        shop.open().pay_and_cancel()
        shop.server.cut_replication()
        wait_for(lambda: shop.server.sql("SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))
        sales = shop.count("sales")
        wait_for(lambda: shop.count("sales") > sales + 10, "commits of the application")
        shop.fail_over()
        self.judge(shop)

    def test_to_a_synchronous_standby(self):
        self.keep_commits()

    def test_to_a_standby_for_which_only_inboxd_waits(self):
        self.keep_commits(synchronous_commit="local")

    def test_beside_a_logical_subscriber_by_the_settings_of_the_manual(self):
        names, = re.findall(r"^synchronous_standby_names = '(.*)'", (ROOT / "docs/backup.md").read_text(), re.M)
        shop = Shop(self, ["c", "http"], settings={"synchronous_commit": "local"})
        shop.others = [shop.server.add_standby(cluster_name="pg-2")]
        subscriber = self.other_cluster(shop)
        subscriber.sql("CREATE TABLE sales (number integer PRIMARY KEY)", database=shop.database)
        shop.server.sql("CREATE PUBLICATION sales FOR TABLE sales", database=shop.database)
        [(sender,)] = shop.server.sql("SELECT pid FROM pg_stat_replication")
        subscriber.sql("CREATE SUBSCRIPTION sales CONNECTION %s PUBLICATION sales",
                       shop.server.conninfo(shop.database), database=shop.database)
        shop.server.set("synchronous_standby_names", "ANY 1 (*)")
        wait_for(lambda: "cannot be promoted" in shop.ctl("doctor", status=None).stdout, "the warning")
        shop.server.set("synchronous_standby_names", names)
        self.assertNotIn("cannot be promoted", shop.ctl("doctor", status=None).stdout)
        shop.open()
        os.kill(sender, signal.SIGSTOP)
        wait_for(lambda: shop.server.sql("SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))
        sales = shop.count("sales")
        wait_for(lambda: shop.count("sales") > sales + 25, "commits of the application")
        shop.fail_over()
        self.judge(shop)

    def test_planned_to_an_asynchronous_standby(self):
        shop = Shop(self)
        shop.others = [shop.server.add_standby()]
        shop.open()
        shop.server.stop()
        shop.fail_over()
        shop.pay_and_cancel()
        self.judge(shop)


def alone(kind):
    """No other consumer may notice the loss for this one."""
    def test(self):
        shop = Shop(self, [kind])
        shop.others = [shop.server.add_standby()]
        shop.is_open = False
        shop.open()
        shop.server.cut_replication()
        shop.work()
        shop.fail_over()
        self.judge(shop, may_lose=True)
    return test


for each in sorted(set(KINDS) - {"payments"}):
    setattr(Failover, f"test_to_a_lagging_standby_of_{each}_alone", alone(each))


class PointInTime(Case):
    def recover(self, is_stopped):
        shop = Shop(self)
        backup = shop.server.back_up(recovery_target_name="before", recovery_target_action="promote",
                                     restore_command=f"cp {shop.server.data}/pg_wal/%f %p")
        shop.open()
        shop.server.sql("SELECT pg_create_restore_point('before')")
        shop.pay_and_cancel()
        if is_stopped:
            shop.daemon.kill()
        shop.server.stop()
        (backup.data / "recovery.signal").touch(0o644)
        backup.port = shop.server.port
        backup.start()
        wait_for(lambda: backup.sql("SELECT WHERE NOT pg_is_in_recovery()"), "the end of the recovery")
        shop.switch_to(backup)
        if is_stopped:
            shop.daemon = shop.start()
        self.judge(shop, may_lose=True)

    def test_under_a_running_daemon(self):
        self.recover(is_stopped=False)

    def test_while_the_daemon_is_stopped(self):
        self.recover(is_stopped=True)

    def test_by_a_snapshot_of_the_disk_which_keeps_the_timeline(self):
        shop = Shop(self).open()
        snapshot = shop.server.back_up()
        shop.pay_and_cancel()
        shop.server.stop(signal.SIGQUIT)
        snapshot.port = shop.server.port
        shop.switch_to(snapshot.start())
        self.judge(shop, may_lose=True)


class Copy(Case):
    """A daemon of another host starts on the copy, with the broker and the endpoint of the original."""

    def start_on(self, shop, server, database):
        shop.let_an_hour_pass(host="127.0.0.1", port=server.port, dbname=database)
        config = shop.write_configuration("staging", server.conninfo(database, shop.name))
        staging = shop.start(config=config)
        self.expect(lambda: shop.says("inboxctl database adopt", staging), "the advice to adopt the copy")
        shop.pay_and_cancel()
        staging.ctl("database", "adopt", "--copy", "--yes", status=None)
        self.expect(lambda: shop.says("the original", staging), "the refusal of the original's queues")
        self.judge(shop)

    def test_in_the_same_cluster(self):
        shop = Shop(self).open()
        shop.server.sql(f"CREATE DATABASE staging OWNER {shop.name}")
        self.restore(shop, self.dump(shop), database="staging")
        self.start_on(shop, shop.server, "staging")

    def test_in_another_cluster(self):
        shop = Shop(self).open()
        self.restore(shop, self.dump(shop), server=(server := self.other_cluster(shop)))
        self.start_on(shop, server, shop.database)

    def test_of_the_files(self):
        shop = Shop(self).open()
        self.start_on(shop, shop.server.back_up().start(), shop.database)

    def test_by_a_promoted_standby(self):
        shop = Shop(self).open()
        standby = shop.server.add_standby()
        standby.promote()
        self.start_on(shop, standby, shop.database)


class Move(Case):
    def freeze(self, shop):
        shop.server.sql(f"ALTER DATABASE {shop.database} SET default_transaction_read_only = on")
        shop.server.end_sessions(shop.database)

    def let_messages_come(self, shop, messages=25):
        number = shop.load.count + messages
        wait_for(lambda: shop.load.count > number)

    def move_to(self, shop, server):
        shop.switch_to(server)
        shop.write_configuration()
        self.assertTrue(shop.daemon.reload())
        shop.pay_and_cancel()
        self.judge(shop)

    def test_by_a_dump_of_a_read_only_database(self):
        shop = Shop(self).open()
        server = self.other_cluster(shop)
        self.freeze(shop)
        self.restore(shop, self.dump(shop), server=server)
        self.expect(lambda: shop.says("read-only"), "a pause with its reason")
        self.move_to(shop, server)

    def test_with_slow_handlers_by_the_steps_of_the_manual(self):
        shop = Shop(self, ["c", "calls"])
        shop.consumers["slow"] = booking("slow", "SELECT pg_sleep(CASE $1::integer WHEN 40 THEN 8 ELSE 0 END)",
                                         queue="slow", topology={"bindings": [{"exchange": "load"}]})
        server = self.other_cluster(shop)
        shop.open()
        shop.call_s = 0.3
        wait_for(lambda: shop.load.count > 45)
        shop.daemon.stop()
        self.freeze(shop)
        self.restore(shop, self.dump(shop), server=server)
        shop.call_s = 0
        shop.switch_to(server)
        shop.daemon = shop.start(config=shop.write_configuration())
        self.judge(shop)
        self.assertEqual(set(), shop.unresolved("calls"))

    def test_by_a_dump_of_a_read_only_server_that_ends_no_session(self):
        shop = Shop(self).open()
        server = self.other_cluster(shop)
        shop.server.set("default_transaction_read_only", "on")
        wait_for(lambda: not shop.server.sql(
            "SELECT FROM pg_stat_activity WHERE xact_start < pg_conf_load_time() AND backend_xid IS NOT NULL"))
        self.restore(shop, self.dump(shop), server=server)
        self.let_messages_come(shop)
        self.move_to(shop, server)

    def test_by_logical_replication(self):
        shop = Shop(self)
        shop.server.sql("CREATE PUBLICATION everything FOR ALL TABLES", database=shop.database)
        shop.open()
        server = self.other_cluster(shop)
        self.restore(shop, self.dump(shop), "--schema-only", "--no-publications", server=server)
        server.sql("CREATE SUBSCRIPTION everything CONNECTION %s PUBLICATION everything",
                   shop.server.conninfo(shop.database), database=shop.database)
        wait_for(lambda: not server.sql("SELECT FROM pg_subscription_rel WHERE srsubstate <> 'r'",
                                        database=shop.database), "the first copy")
        shop.consumers["history"]["history"]["keep"] = "14d"  # This asks for another partition.
        shop.write_configuration()
        self.assertTrue(shop.daemon.reload())
        shop.work()
        self.freeze(shop)
        shop.server.await_replay()
        server.sql("DROP SUBSCRIPTION everything", database=shop.database)
        # Sequences are not replicated.  The administrator knows only those of the application.
        server.sql("SELECT setval('effects_place_seq', 1e6::bigint), setval('effect_id_seq', 1e6::bigint)",
                   database=shop.database)
        self.let_messages_come(shop)
        self.move_to(shop, server)

    def test_by_pg_upgrade(self):
        shop = Shop(self).open()
        new = Postgres(self).create()
        shop.server.stop()
        programs = postgres_program("postgres").parent
        as_server("pg_upgrade", "-b", programs, "-B", programs, "-d", shop.server.data, "-D", new.data,
                  "-U", "postgres", "-p", new.port, "-P", new.port, "--link", cwd=new.home, timeout=None)
        new.port = shop.server.port
        shop.switch_to(new.start())
        shop.pay_and_cancel()
        self.judge(shop)


class Outage(Case):
    """Each message has a single attempt, so one that an outage has used up is missing in the end."""
    ONE_ATTEMPT = {"retry": {"immediate": 0, "delays": []}}

    def sit_out(self, shop):
        number = shop.load.count + 100
        wait_for(lambda: shop.load.count > number)

    def test_of_a_database_that_is_read_only_for_new_sessions(self):
        shop = Shop(self, **self.ONE_ATTEMPT).open()
        shop.server.sql(f"ALTER DATABASE {shop.database} SET default_transaction_read_only = on")
        shop.server.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = ''"
                        " AND usename = %s", shop.name)
        self.expect(lambda: shop.says("read-only"), "a pause with its reason")
        shop.server.sql(f"ALTER DATABASE {shop.database} RESET default_transaction_read_only")
        shop.pay_and_cancel()
        self.judge(shop)

    def test_of_a_full_disk(self):
        if not can_mount():
            self.skipTest("it needs the right to mount a file system")
        shop = Shop(self, has_own_disk=True, **self.ONE_ATTEMPT).open()
        filler = f"/proc/{shop.server.process.pid}/root{shop.server.disk}/filler"
        with self.assertRaises(OSError) as full, open(filler, "wb", buffering=0) as file:
            while True:
                file.write(bytes(4096))
        self.assertEqual(errno.ENOSPC, full.exception.errno)
        self.sit_out(shop)
        os.remove(filler)
        self.assertIn("53100", shop.log())
        shop.pay_and_cancel()
        self.judge(shop)

    def test_without_a_free_connection(self):
        shop = Shop(self, settings={"max_connections": 40}, **self.ONE_ATTEMPT).open()
        with contextlib.ExitStack() as taken:
            def take_all():
                with contextlib.suppress(psycopg2.OperationalError):
                    while True:
                        taken.enter_context(contextlib.closing(connect(shop.server.conninfo())))
            admin = taken.enter_context(contextlib.closing(connect(shop.server.conninfo())))
            take_all()
            query(admin, "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = %s AND "
                  "application_name IN ('', 'inboxd c', 'inboxd http')", shop.name)
            take_all()
            self.sit_out(shop)
        shop.pay_and_cancel()
        self.judge(shop)


class Clock(Case):
    def sweep(self, shop):
        """Waits for a whole round of the janitor, which connects for each."""
        for pid in shop.daemon.pids("janitor"):
            os.kill(pid, signal.SIGTERM)
        for _ in range(2):
            known = shop.server.process.log().count("application_name=inboxd janitor")
            wait_for(lambda: shop.server.process.log().count("application_name=inboxd janitor") > known, "a sweep")

    def step(self, seconds):
        shop = Shop(self, settings={"log_connections": "on"}).open()
        shop.pay_and_cancel()
        shop.server.step_clock(seconds)
        shop.work()
        return shop

    def check(self, shop):
        self.judge(shop)
        self.assertEqual(shop.load.count, shop.count("messaging.history_view"))

    def test_ahead(self):
        shop = self.step(30 * DAY_S)
        self.sweep(shop)
        shop.server.step_clock(0)
        self.check(shop)
        self.assertIn("event=clock_differs", shop.log())

    def test_ahead_in_the_middle_of_a_sweep(self):
        shop = Shop(self, {"history"}, settings={"log_connections": "on"}).open()
        shop.sql("CREATE OR REPLACE FUNCTION messaging.mend_times() RETURNS void LANGUAGE plpgsql AS $$ BEGIN "
                 "WHILE clock_timestamp() < now() + '1 day' LOOP PERFORM pg_sleep(0.01); END LOOP; END $$")
        wait_for(lambda: shop.count("pg_stat_activity WHERE wait_event = 'PgSleep' AND query ~ 'mend_times'"), "a step")
        known = shop.count("messaging.history")
        shop.server.step_clock(30 * DAY_S)
        wait_for(lambda: "event=clock_differs" in shop.log(), "the next sweep")
        self.assertGreater(known, 0)
        self.assertNotIn("event=history_dropped", shop.log())

    def test_back_to_before_the_login_of_a_worker_whose_program_runs(self):
        shop = Shop(self, {"real"}).open()
        shop.server.step_clock(-120)
        wait_for(lambda: shop.count("messaging.inbox WHERE at < now()"), "a message at the earlier time")
        with contextlib.closing(connect(shop.conninfo())) as holder:
            query(holder, "BEGIN; LOCK effects")
            wait_for(lambda: shop.count("pg_stat_activity WHERE wait_event = 'relation'"), "the program")
            self.assertEqual({verdict for verdict, in query(
                holder, "SELECT r.verdict FROM messaging.in_progress i, "
                "messaging.review_attempt(i.consumer, i.key, i.fingerprint, true) r")}, {"busy"})
        shop.server.step_clock(0)
        self.judge(shop)

    def test_behind(self):
        shop = self.step(-30 * DAY_S)
        shop.server.step_clock(0)
        self.sweep(shop)
        self.check(shop)
