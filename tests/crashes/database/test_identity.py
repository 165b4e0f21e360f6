# SPDX-License-Identifier: MIT
"""Tests which databases a daemon works in, and what inboxctl says about the others."""
import contextlib
import json
import shutil
import signal
import time
import unittest

from harness import connect, run, wait_for
from shop import WAITING, Shop, send

# Lists a statement that removes each object which a restore creates after the rows.
LATE_OBJECTS = """
SELECT format('ALTER TABLE %s DROP CONSTRAINT %I CASCADE', conrelid::regclass, conname) FROM pg_constraint
WHERE connamespace = 'messaging'::regnamespace AND contype IN ('p', 'u', 'f')
UNION ALL SELECT format('DROP INDEX %s', oid::regclass) FROM pg_class c
WHERE relnamespace = 'messaging'::regnamespace AND relkind = 'i' AND
  NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = c.oid)
UNION ALL SELECT format('DROP TRIGGER %I ON %s', tgname, tgrelid::regclass) FROM pg_trigger WHERE NOT tgisinternal"""


class Identity(unittest.TestCase):
    def findings(self, shop, check, **options):
        found = json.loads(shop.ctl("doctor", "--json", status=None, **options).stdout)
        return " ".join(f"{f['level']}: {f['text']} {f['next']}" for f in found if f["check"] == check)

    def copy(self, shop, name):
        """Returns the configuration of another host, for a copy of the database."""
        wait_for(lambda: shop.server.end_sessions(shop.database) or not shop.server.sql(
            "SELECT FROM pg_stat_activity WHERE datname = %s", shop.database))
        shop.server.sql(f"CREATE DATABASE {name} TEMPLATE {shop.database} OWNER {shop.name}")
        return shop.write_configuration(name, shop.server.conninfo(name, shop.name))

    def test_a_schema_without_any_one_index_trigger_or_foreign_key_is_incomplete(self):
        shop = Shop(self, ["c"])
        self.assertIsNone(shop.value("SELECT messaging.why_incomplete(true)"))
        removals = shop.sql(LATE_OBJECTS)
        self.assertGreater(len(removals), 60)
        with shop.connection.cursor() as cursor:
            for removal, in removals:
                cursor.execute(f"BEGIN; {removal}; SELECT messaging.why_incomplete(true)")
                self.assertIn("lacks", cursor.fetchone()[0] or removal)
                cursor.execute("ROLLBACK")

    def test_copies_of_an_unused_template_need_no_command_and_are_no_kin(self):
        shop = Shop(self, ["c"])
        for name in ("one", "two"):
            self.copy(shop, name)
            config = shop.write_configuration("host", shop.server.conninfo(name, shop.name))
            daemon = shop.start(config=config).wait_until_ready()
            send(shop.channel, 1)
            shop.settle(daemon, "c")
            self.assertEqual([(1,)], shop.server.sql("SELECT count(*) FROM effect", database=name))
            daemon.stop()
        self.assertNotIn("commits_lost", shop.log())

    def test_truncating_all_tables_is_a_new_beginning(self):
        shop = Shop(self, ["c"])
        tables = shop.value("SELECT string_agg('messaging.' || tablename, ', ') FROM pg_tables "
                            "WHERE schemaname = 'messaging' AND tablename <> 'migration'")
        for _ in range(2):
            shop.sql("TRUNCATE " + tables)
            daemon = shop.start().wait_until_ready()
            send(shop.channel, 1)
            shop.settle(daemon, "c")
            daemon.stop()
        self.assertEqual(([1, 1], 0), (shop.effects("c"), shop.count("messaging.gap")))

    def test_a_new_inbox_beside_the_rows_of_the_application_must_be_adopted(self):
        shop = Shop(self, ["c"])
        for has_rows in False, True:
            daemon = shop.start().wait_until_ready()
            send(shop.channel, 1)
            shop.settle(daemon, "c")
            daemon.stop()
            shop.sql("DROP SCHEMA messaging CASCADE" + "; TRUNCATE effect" * (not has_rows))
            shop.ctl("migrate")
        daemon = shop.start()
        send(shop.channel, 1)
        daemon.wait_for(lambda: shop.says("the inbox is new", daemon), "the refusal")
        self.assertEqual([1], shop.effects("c"))
        shop.ctl("database", "adopt", "--moved")
        shop.settle(daemon, "c")

    def test_a_server_that_hides_its_identity_is_worked_in_but_not_a_copy_on_it(self):
        shop = Shop(self, ["c"])
        shop.server.sql("REVOKE ALL ON FUNCTION pg_control_system FROM PUBLIC", database=shop.database)
        shop.start().wait_until_ready().stop()
        self.assertIn("note: the server hides its identity", self.findings(shop, "lineage"))
        staging = shop.start(config=self.copy(shop, "staging"))
        staging.wait_for(lambda: shop.says("inboxctl database adopt", staging), "the refusal")

    def test_a_copy_that_differs_only_by_its_address_takes_no_message(self):
        for function in ("pg_current_wal_lsn", "pg_control_system", ""):
            shop = Shop(self, ["c"])
            if function:
                shop.server.sql(f"REVOKE ALL ON FUNCTION {function} FROM PUBLIC", database=shop.database)
            shop.start().wait_until_ready().stop()
            self.assertEqual(bool(function), "hides its identity" in self.findings(shop, "lineage"))
            copy = shop.server.back_up(listen_addresses="", unix_socket_directories=shop.server.disk)
            copy.port = shop.server.port  # Only its socket file tells it from the original.
            copy.start()
            config = shop.write_configuration("staging", shop.conninfo(host=shop.server.disk))
            shutil.copy(shop.directory / "inboxd.run/witness.default", shop.directory / "staging.run")
            staging = shop.start(config=config)
            send(shop.channel, 1)
            staging.wait_for(lambda: shop.says("may be a copy", staging), "the refusal")
            self.assertEqual(1, shop.queued("c"))
            self.assertIn("not adopted", staging.ctl("database", status=1).stdout)
            staging.ctl("database", "adopt", "--moved")
            shop.settle(staging, "c")

    def test_a_copy_is_not_entered_by_a_new_entry_of_a_consumer(self):
        shop = Shop(self, ["c"])
        shop.start().wait_until_ready().stop()
        shop.sql("UPDATE messaging.consumer SET vhost = 'production'; DELETE FROM messaging.outbox_broker")
        shop.server.stop()
        shop.server.start()
        shop.consumers = {"new": shop.consumers["c"] | {"identity": "c"}}
        daemon = shop.start(config=shop.write_configuration())
        daemon.wait_for(lambda: shop.says("has used vhost 'production'", daemon), "the refusal")
        shop.ctl("database", "adopt", "--moved")
        daemon.wait_until_ready()

    def test_another_spelling_of_the_address_needs_no_command_beside_a_working_daemon(self):
        shop = Shop(self, ["c"])
        shop.start().wait_until_ready()
        shop.start(config=shop.write_configuration("other", shop.conninfo(host="localhost"))).wait_until_ready()

    def test_no_daemon_works_while_psql_may_be_restoring(self):
        shop = Shop(self, ["c"])
        shop.start().wait_until_ready().stop()
        self.copy(shop, "moved")
        shop.server.sql(f"ALTER DATABASE {shop.database} ALLOW_CONNECTIONS false")
        conninfo = shop.server.conninfo("moved", shop.name)
        with contextlib.closing(connect(conninfo, application_name="psql")):
            daemon = shop.start(config=shop.write_configuration(conninfo=conninfo))
            daemon.wait_for(lambda: shop.says("psql is connected", daemon), "the pause")
        daemon.wait_until_ready()

    def test_the_addresses_of_all_hosts_are_stored_in_one_form(self):
        for by_number in False, True:
            with self.subTest(by_number=by_number):
                shop = Shop(self, ["c"])
                disk, port, unused = shop.server.disk, shop.server.port, shop.reserve_port()
                login = shop.conninfo(host="", hostaddr="127.0.0.1,127.0.0.1", port=f"{port},{unused}") \
                    if by_number else shop.conninfo(host=f"127.0.0.1,{disk}", port=f"{port},")
                shop.start(config=shop.write_configuration("listed", login)).wait_until_ready()
                self.assertEqual([([f"127.0.0.1:{port}", f"127.0.0.1:{unused}" if by_number else f"{disk}:5432"],)],
                                 shop.sql("SELECT addresses FROM messaging.lineage"))

    def test_the_check_needs_the_rights_of_a_login(self):
        shop = Shop(self, ["c"])
        for function in ("pg_postmaster_start_time", "pg_conf_load_time", "pg_relation_filenode"):
            shop.server.sql(f"REVOKE ALL ON FUNCTION {function} FROM PUBLIC", database=shop.database)
            done = run([shop.build.inboxd, "-c", shop.config, "--check", "--connect"], status=None)
            self.assertTrue(done.returncode and function in done.stderr, function + done.stderr)
            shop.server.sql(f"GRANT ALL ON FUNCTION {function} TO PUBLIC", database=shop.database)

    def test_adopting_a_copy_shows_and_then_discards_what_would_act(self):
        shop = Shop(self, ["payments"]).open()
        shop.load.finish()
        shop.daemon.stop()
        config = self.copy(shop, "staging")
        self.assertIn("looks like the original", shop.ctl("database", "adopt", "--copy", "--yes", status=1).stderr)
        self.assertIn("still takes writes", shop.ctl("database", "adopt", "--moved", config=config, status=1).stderr)
        self.assertIn("inboxctl database adopt", self.findings(shop, "lineage", config=config))

        def adopt(*more, **options):
            done = shop.ctl("database", "adopt", "--copy", "--json", *more, config=config, **options)
            return {row["what"]: row["count"] for row in json.loads(done.stdout) if "outbox" not in row["what"]}
        pending = {"parked messages": WAITING, "timeouts": WAITING}
        self.assertEqual([pending] * 3, [adopt("--dry-run"), adopt(status=1), adopt("--yes")])
        self.assertEqual({}, adopt("--force", "--dry-run"))
        for how in "--moved", "--restored":
            self.assertIn("gone for good", shop.ctl("database", "adopt", how, "--yes", config=config, status=1).stderr)
        self.assertEqual(WAITING, shop.count("messaging.timeout_view"))

        shop.take("sales")
        shop.server.sql("SELECT messaging.publish('', 'sales', 'of staging')", database="staging")
        staging = shop.start(config=config)
        staging.wait_for(lambda: "virtual host of the original" in staging.ctl("status", status=None).stdout)
        self.assertEqual([], shop.take("sales"))

    def test_a_new_host_holds_all_calls_of_a_restored_database(self):
        shop = Shop(self, ["payments"]).open()
        backup = shop.server.back_up()
        shop.pay_and_cancel()
        shop.load.finish()
        shop.daemon.kill()
        shop.server.stop()
        shop.switch_to(backup.start())
        shop.let_an_hour_pass()
        shop.daemon = shop.start(config=shop.write_configuration("new"))
        shop.daemon.wait_for(lambda: shop.says("inboxctl database adopt"), "the advice")
        shop.daemon.ctl("database", "adopt", "--restored", "--yes")
        shop.daemon.wait_for(shop.has_gap, "the gap")
        send(shop.channel, WAITING, "", "payments", at=int(time.time()))
        shop.daemon.wait_for(lambda: WAITING in shop.calls["payments"], "a new payment")
        self.assertEqual(list(range(WAITING + 1)), sorted(shop.calls["payments"]))
        self.assertEqual(set(range(WAITING)), shop.unresolved("payments"))
        self.assertEqual(WAITING, shop.count("messaging.timeout_view WHERE is_held"))

    def test_a_former_primary_that_comes_back_is_refused(self):
        shop = Shop(self, ["c"])
        former, shop.others = shop.server, [shop.server.add_standby()]
        shop.open()
        shop.fail_over()
        shop.work()
        shop.server.stop(signal.SIGQUIT)
        former.start()
        shop.daemon.wait_for(lambda: shop.says("has taken the place of this one"), "the refusal")
        shop.server.start()  # The former primary stays the first host of the conninfo.
        shop.work()

    def test_doctor_gives_the_recipe_for_asynchronous_standbys(self):
        shop = Shop(self, ["c"], settings={"synchronous_commit": "local"})
        self.assertEqual("", self.findings(shop, "standby"))
        shop.server.add_standby()
        self.assertIn("synchronous_commit = local", self.findings(shop, "standby"))
        shop.server.set("synchronous_standby_names", "*")
        self.assertEqual("", self.findings(shop, "standby"))

    def test_a_read_only_database_runs_no_job(self):
        shop = Shop(self, ["c"])
        shop.server.sql(f"ALTER DATABASE {shop.database} SET default_transaction_read_only = on")
        self.assertIn("read-only", shop.ctl("once", "--consumer", "job", "--key", "1", "--", "true", status=69).stderr)
        self.assertIn("error: the database is read-only", self.findings(shop, "lineage"))
