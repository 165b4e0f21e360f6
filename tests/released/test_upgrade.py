# SPDX-License-Identifier: MIT
"""Tests a rolling upgrade under load, from a real build of the last release."""
import itertools
import json
import re
import threading
import unittest

import harness
import release
import witness
from witness import Message

ORDERS = {"queue": "orders", "handler": "witness", "key": ["message_id", "header:shop"], "workers": 2, "prefetch": 20,
          "dead_letter": {"exchange": "letters"}, "retry": {"immediate": 0, "delays": ["100ms"] * 3}}
LONGEST_WAIT_S = 5


class Traffic(threading.Thread):
    """Publishes until it is ended: good messages and those that fail once, each twice, and those that are rejected."""
    FAULTS = (None, None, None, "once", None, None, None, "reject")

    def __init__(self, site):
        super().__init__()
        self.site = site
        self.sent = []
        self.letters = set()
        self.is_ended = threading.Event()
        self.is_whole = False
        site.callback(self.end)
        self.start()

    def run(self):
        with self.site.broker() as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for number, fault in enumerate(itertools.cycle(self.FAULTS)):
                self.sent.append(Message("orders", str(number), {"shop": "s", **({"fault": fault} if fault else {})}))
                self.sent[-1].publish(channel)
                # Some copies meet their original, and some come long after it.
                copy = self.sent[number // 2 if number % 3 else number]
                if copy.headers.get("fault") != "reject":
                    copy.publish(channel)
                if self.is_ended.wait(0.02):
                    break
        self.is_whole = True

    def end(self):
        self.is_ended.set()
        self.join()

    def names(self, *faults, since=0):
        return {message.name for message in self.sent[since:] if message.headers.get("fault") in faults}

    def dead_letters(self):
        self.letters |= {properties.message_id for _, properties, _ in self.site.take("letters")}
        return self.letters

    def await_progress(self, daemon):
        """Waits until a message of each kind that is published from now on has come to its end."""
        since = len(self.sent)
        for fault, ended in (None, self.site.effects), ("once", self.site.effects), ("reject", self.dead_letters):
            daemon.wait_for(lambda: self.names(fault, since=since) & set(ended()), f"a new message with fault {fault}")


class UnderLoad(unittest.TestCase):
    """A daemon of the release works, with a role of its own, while the present inboxctl migrates."""

    def begin(self):
        self.old = release.built(release.last().name)
        site = self.site = self.enterContext(witness.Site("load"))
        options = {"consumers": {"orders": ORDERS}}
        self.old_config = site.configure(options, self.old, "old", site.role_of["run"])
        self.new_config = site.configure(options, None, "new", site.role_of["run"])
        site.ctl("migrate", *site.grant_options(self.old), build=self.old, config=site.configure(options, self.old))
        site.configure(options)
        self.schema, = site.schemas()
        site.sql(f"""
            CREATE TABLE public.parking (reason text, detail text);
            CREATE FUNCTION public.note_parking() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS
            'BEGIN INSERT INTO public.parking VALUES (NEW.reason, NEW.detail); RETURN NULL; END';
            CREATE TRIGGER note_parking AFTER INSERT OR UPDATE OF reason ON {self.schema}.parked
            FOR EACH ROW EXECUTE FUNCTION public.note_parking()""")
        site.declare("orders")
        site.collect("letters")
        self.traffic = Traffic(site)
        harness.wait_for(lambda: site.queued("orders") > 50, "a backlog")
        daemon = site.start(self.old, self.old_config)
        self.traffic.await_progress(daemon)
        return daemon

    def start_new(self):
        daemon = self.site.start(config=self.new_config)

        def processed():
            status = self.site.ctl("--json", "status", config=self.new_config, status=None).stdout
            return status and any(consumer["processed"] for consumer in json.loads(status)["consumers"])
        daemon.wait_for(processed, "work of the new daemon")
        return daemon

    def assert_none_lost_or_doubled(self, daemon):
        site, traffic = self.site, self.traffic
        traffic.end()
        self.assertTrue(traffic.is_whole)
        site.settle(daemon, "orders")
        daemon.wait_for(lambda: not site.sql(
            f"SELECT FROM {self.schema}.parked_view WHERE state = 'waiting' "
            f"UNION ALL SELECT FROM {self.schema}.outbox_view"), "all retries and dead letters")
        self.assertCountEqual(site.effects(), traffic.names(None, "once"))
        self.assertCountEqual(site.sql(f"SELECT key, state, reason FROM {self.schema}.parked_view"),
                              [(f"{name}, s", "failed", "rejected") for name in traffic.names("reject")])
        self.assertEqual(traffic.dead_letters(), traffic.names("reject"))
        self.assertEqual(site.schemas(), [self.schema])

    def assert_none_parked_by_the_upgrade(self):
        self.assertEqual(self.site.sql("SELECT * FROM parking WHERE reason NOT IN ('retry', 'rejected')"), [])

    def test_an_old_daemon_goes_on_while_a_new_one_starts_beside_it(self):
        old = self.begin()
        self.site.ctl("migrate")
        self.traffic.await_progress(old)
        self.assertEqual(old.stop(), 0)
        old = self.site.start(self.old, self.old_config)
        self.traffic.await_progress(old)
        new = self.start_new()
        self.traffic.await_progress(old)
        self.assertEqual(old.stop(), 0)
        self.traffic.await_progress(new)
        self.assert_none_lost_or_doubled(new)
        self.assert_none_parked_by_the_upgrade()

    def test_after_a_rollback_the_old_migrate_succeeds_with_its_grants(self):
        self.begin()
        self.site.ctl("migrate")
        self.site.ctl("migrate", *self.site.grant_options(self.old), build=self.old)

    def test_a_migration_that_waits_says_so_and_lets_daemons_work(self):
        old = self.begin()
        site = self.site
        # The migration must have work even if nothing has changed since the release.
        site.sql(f"UPDATE {self.schema}.migration SET sha256 = '' WHERE version = 0")
        # This session holds a lock, as a long report does.  Each migration replaces the views, so it waits even if it
        # changes no table.
        report = site.connect()
        tables = site.value("SELECT string_agg(schemaname || '.' || tablename, ', ') FROM pg_tables "
                            "WHERE schemaname = %s", self.schema)
        harness.query(report, f"BEGIN; LOCK {tables} IN ACCESS SHARE MODE; TABLE {self.schema}.action_view")
        migrate = site.spawn(site.build.inboxctl, "-c", site.config, "migrate")
        migrate.wait_for(lambda: "wait" in migrate.log(), "a word of migrate")

        since = len(self.traffic.sent)

        def has_worked_for_a_while():
            self.assertEqual(site.sql(
                "SELECT relation::regclass FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE usename = %s "
                "AND waitstart < now() - %s * interval '1 s'", site.role_of["run"], LONGEST_WAIT_S), [])
            return self.traffic.names("once", since=since + 100) & set(site.effects())
        old.wait_for(has_worked_for_a_while, "work while migrate waits")
        self.assertIsNone(migrate.poll(), migrate.log())
        harness.query(report, "COMMIT")
        self.assertEqual(migrate.wait(harness.DEADLINE_S), 0, migrate.log())
        self.traffic.await_progress(old)
        self.assert_none_lost_or_doubled(old)
        self.assert_none_parked_by_the_upgrade()


class Features(unittest.TestCase):
    """The features work in the release's daemon while the present inboxctl migrates, and beside a present one."""
    TIMEOUTS = ("SELECT messaging.set_timeout('soon ' || $1, '10 ms', '', 'reminders', $1::text), "
                "messaging.set_timeout('late', '1 day', '', 'reminders', $1::text)")
    CONSUMERS = {
        "groups": {"handler": "witness", "group": {"by": "header:group", "rate": "100/s", "concurrency": 1}},
        "debounce": {"handler": "witness", "order": {"entity": "header:entity", "version": "header:version"},
                     "debounce": {"quiet": "300ms"}},
        "real": {"handler": "exec", "commit": "real", "options": {"command": witness.COMMITTER}},
        "timeouts": {"handler": "sql", "outbox": True,
                     "options": {"statement": TIMEOUTS, "parameters": ["message_id"], "typed": True}}}
    OPTIONS = {"defaults": {"retry": {"immediate": 0, "delays": ["100ms"]}, "breaker": {"failures": 1000},
                            "history": {"keep": "1d", "search": {"name": "header:name"}}},
               "consumers": {name: {"queue": name, **options} for name, options in CONSUMERS.items()}}

    def send_round(self):
        """Sends messages for each feature, and a copy of each."""
        n = len(self.sent)
        messages = [
            *(Message("groups", f"groups.{n}.{i}", {"group": str(i % 2), **({} if i else {"fault": "once"})})
              for i in range(4)),
            *(Message("debounce", f"debounce.{n}.{version}", {"entity": str(n), "version": version})
              for version in "132"),
            Message("real", f"real.{n}"), Message("real", f"real.{n}.failed", {"fault": "fail"}),
            Message("timeouts", f"timeouts.{n}")]
        self.sent += messages
        # Each queue gets an odd number, or the broker would give all originals to the same daemon.
        self.site.send(*messages, *messages, *{message.queue: message for message in messages}.values())

    def await_rounds(self, daemon):
        self.site.settle(daemon, *self.CONSUMERS)
        daemon.wait_for(lambda: not self.site.sql(
            "SELECT FROM messaging.parked_view WHERE state <> 'failed' UNION ALL SELECT FROM messaging.outbox_view "
            "UNION ALL SELECT FROM messaging.timeout_view WHERE name <> 'late'"), "all messages and timeouts")

    def work(self, daemon):
        self.send_round()
        self.await_rounds(daemon)

    def test_groups_debounce_real_commits_timeouts_and_the_history_go_on(self):
        build = release.built(release.last().name)
        site = self.site = self.enterContext(witness.Site("features"))
        self.sent = []
        old_config = site.configure(self.OPTIONS, build, "old", site.role_of["run"])
        new_config = site.configure(self.OPTIONS, None, "new", site.role_of["run"])
        site.ctl("migrate", *site.grant_options(build), build=build, config=site.configure(self.OPTIONS, build))
        site.configure(self.OPTIONS)
        site.declare("reminders", *self.CONSUMERS)
        old = site.start(build, old_config)
        self.work(old)
        self.send_round()
        site.ctl("migrate")
        self.work(old)
        self.assertEqual(old.stop(), 0)
        old = site.start(build, old_config).wait_until_ready()
        new = site.start(config=new_config).wait_until_ready()

        def have_both_worked():
            self.work(old)
            return all(consumer["processed"] for daemon in (old, new)
                       for consumer in json.loads(daemon.ctl("--json", "status", status=None).stdout)["consumers"])
        old.wait_for(have_both_worked, "work of each consumer in both daemons")
        site.ctl("replay", "name=groups.0.1", "--yes", build=build, config=site.configure(self.OPTIONS, build, "ctl"))
        self.send_round()
        self.assertEqual(old.stop(), 0)
        self.work(new)
        self.assert_each_ran_once(replayed="groups.0.1")

    def assert_each_ran_once(self, replayed):
        site = self.site
        sent = [message.name for message in self.sent]
        failed = [name for name in sent if name.endswith(".failed")]
        timeouts = [name for name in sent if name.startswith("timeouts.")]
        history = site.sql("SELECT key, outcome FROM messaging.history_view")
        skipped = [name for name, outcome in history if outcome != "done"]
        self.assertCountEqual([name for name, _ in history] + failed, [*sent, replayed])
        self.assertCountEqual(site.effects() + skipped + timeouts, [*sent, replayed])
        self.assertEqual([name for name in skipped if not re.fullmatch(r"debounce\.\d+\.[12]", name)], [])
        self.assertIn("superseded", dict(history).values())
        self.assertCountEqual(site.sql("SELECT key, effect FROM messaging.parked_view"),
                              [(name, "committed") for name in failed])
        # The outbox may send a message twice, but then with one id.
        reminders = {properties.message_id: body.decode() for _, properties, body in site.take("reminders")}
        self.assertCountEqual(reminders.values(), timeouts)
        self.assertEqual(site.sql("SELECT name FROM messaging.timeout_view"), [("late",)])
