# SPDX-License-Identifier: MIT
"""Tests upgrades from real builds of releases under load, and which schema is chosen if no option names one."""
import itertools
import json
import re
import threading
import unittest

import harness
import names
import release
import witness
from witness import Message

# The daemons of the first release must be stopped before a migration, and its schema is `inboxd` by default.
FIRST = "6a8179b"
# This is the first release whose default schema is `messaging`.
SECOND = "d704742"

ORDERS = {"queue": "orders", "handler": "witness"}
BUSY_ORDERS = {**ORDERS, "key": ["message_id", "header:shop"], "workers": 2, "prefetch": 20,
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
    """A daemon of a release works, with a role of its own, while the present inboxctl migrates."""

    def begin(self, commit):
        self.old = release.built(commit)
        site = self.site = self.enterContext(witness.Site("load"))
        options = {"consumers": {"orders": BUSY_ORDERS}}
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

    def roll(self, commit):
        old = self.begin(commit)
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

    def test_an_old_daemon_goes_on_while_a_new_one_starts_beside_it(self):
        for folder in release.releases():
            if folder.name != FIRST and release.may_build(folder.name):
                with self.subTest(folder.name):
                    self.roll(folder.name)

    def test_a_daemon_of_the_first_release_that_was_left_running_loses_and_doubles_nothing(self):
        old = self.begin(FIRST)
        self.site.ctl("migrate")
        since = len(self.traffic.sent)
        harness.wait_for(lambda: len(self.traffic.sent) > since + 50, "messages for the old daemon alone")
        new = self.start_new()
        self.traffic.await_progress(new)
        old.stop()
        self.assert_none_lost_or_doubled(new)

    def test_a_migration_that_waits_says_so_and_lets_daemons_work(self):
        old = self.begin(release.releases()[-1].name)
        site = self.site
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
    """The features of 0.3.0 work in its daemon while the present inboxctl migrates, and beside a present daemon."""
    TIMEOUTS = ("SELECT messaging.set_timeout('soon ' || $1, '10 ms', '', 'reminders', $1::text), "
                "messaging.set_timeout('late', '1 day', '', 'reminders', $1::text)")
    CONSUMERS = {
        "groups": {"handler": "witness", "group": {"by": "header:group", "rate": "100/s", "concurrency": 1}},
        "debounce": {"handler": "witness", "order": {"entity": "header:entity", "version": "header:version"},
                     "debounce": {"quiet": "300ms"}},
        "real": {"handler": "exec", "commit": "real", "options": {"command": witness.COMMITTER}},
        "timeouts": {"handler": "sql", "outbox": True,
                     "options": {"statement": TIMEOUTS, "parameters": ["message_id"]}}}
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

    def roll(self, build):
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

    def test_groups_debounce_real_commits_timeouts_and_the_history_go_on(self):
        for folder in release.releases():
            if "option consumer.history" in names.of_release(folder) and release.may_build(folder.name):
                with self.subTest(folder.name):
                    self.roll(release.built(folder.name))


class Schema(unittest.TestCase):
    """Tests which schema the programs use if the configuration names none."""

    def setUp(self):
        self.site = self.enterContext(witness.Site("schema"))
        self.site.declare("orders")
        self.site.configure({"consumers": {"orders": ORDERS}})

    def install(self, build, *names, **database):
        """Lets a build create its schema, and handle messages."""
        config = self.site.configure({"database": database, "consumers": {"orders": ORDERS}}, build, "installed")
        self.site.ctl("migrate", build=build, config=config)
        if names:
            self.handle(names, build, config)

    def handle(self, names, build=None, config=None):
        daemon = self.site.start(build, config)
        self.site.send(*(Message("orders", name) for name in names))
        self.site.settle(daemon, "orders")
        self.assertEqual(daemon.stop(), 0)

    def assert_chosen(self, schema, *known):
        """Asserts that migrate, daemon and inboxctl use this schema, which knows these keys, and change no other."""
        site = self.site
        schemas, others, effects = site.schemas(), site.dump("-N", schema, "-N", "public"), site.effects()
        self.assertIn(f"schema {schema} ", site.ctl("migrate").stdout)
        new = f"new-{len(effects)}"
        self.handle([*known, new])
        self.assertEqual(site.effects(), [*effects, new])
        self.assertTrue(site.sql(f"SELECT FROM {schema}.inbox_view WHERE key = %s", new))
        site.ctl("message", "show", "orders", new)
        self.assertEqual(site.schemas(), sorted({*schemas, schema}))
        self.assertEqual(site.dump("-N", schema, "-N", "public"), others)
        return new

    def test_an_empty_database_gets_messaging(self):
        self.assert_chosen("messaging")

    def test_a_schema_inboxd_without_an_inbox_is_left_alone(self):
        self.site.sql("CREATE SCHEMA inboxd; CREATE TABLE inboxd.orders (); CREATE TABLE inboxd.migration ()")
        self.assert_chosen("messaging")

    def test_all_programs_ask_for_migrate_and_then_use_the_inbox_in_inboxd(self):
        site = self.site
        self.install(release.built(FIRST), "old")
        message = site.directory / "message.json"
        message.write_text(json.dumps({"properties": {"message_id": "old"}, "body_base64": "Ym9keSAA/w=="}))
        commands = [[harness.present().inboxd, "-c", site.config, "--check", "--connect"], *(
            [harness.present().inboxctl, "-c", site.config, *arguments] for arguments in (
                ["consumers"], ["parked"], ["actions"], ["message", "show", "orders", "old"], ["pause", "orders"],
                ["resume", "orders"], ["try", "orders", message, "--expect", "duplicate"],
                ["once", "--consumer", "orders", "--key", "old", "--", "false"]))]
        for command in commands:
            with self.subTest(command[3]):
                refused = harness.run(command, None)
                self.assertNotEqual(refused.returncode, 0)
                self.assertIn("inboxctl migrate", refused.stdout + refused.stderr)
        self.assertIn("inboxctl migrate", site.ctl("doctor", status=1).stdout)
        daemon = site.start()
        site.send(Message("orders", "old"))
        harness.wait_for(lambda: "inboxctl migrate" in daemon.log(), "the daemon's refusal", daemon.log)
        daemon.stop()
        self.assertEqual((site.schemas(), site.effects(), site.queued("orders")), (["inboxd"], ["old"], 1))

        self.assert_chosen("inboxd", "old")
        for command in commands:
            with self.subTest(command[3]):
                harness.run(command)
        self.assertNotIn("inboxctl migrate", site.ctl("doctor", status=None).stdout)

    def test_an_inbox_that_the_second_release_has_put_into_inboxd_is_found(self):
        self.install(release.built(SECOND), "old", schema="inboxd")
        self.assert_chosen("inboxd", "old")

    def test_a_messaging_that_was_never_used_is_passed_over(self):
        self.install(release.built(FIRST), "old")
        self.install(release.built(SECOND))
        self.assert_chosen("inboxd", "old")

    def test_a_messaging_that_has_a_consumer_and_no_keys_needs_the_option(self):
        self.install(release.built(FIRST), "old")
        self.install(release.built(SECOND))
        daemon = self.site.start(release.built(SECOND), self.site.directory / "installed.yaml")
        daemon.wait_for(lambda: self.site.sql("SELECT FROM messaging.consumer"), "its consumer")
        self.assertIn('option "schema"', self.site.ctl("migrate", status=78).stderr)

    def test_a_messaging_that_has_taken_over_stays(self):
        self.install(release.built(FIRST), "old")
        self.install(release.built(SECOND), "later")
        self.assert_chosen("messaging", "later")

    def test_two_schemas_that_were_used_side_by_side_need_the_option(self):
        site = self.site
        self.install(release.built(SECOND), "in-messaging")
        self.install(release.built(FIRST), "in-inboxd")
        before = site.dump()
        refused = site.ctl("migrate", status=78)
        for word in "inboxd", "messaging", "option", "schema":
            self.assertIn(word, refused.stderr)
        self.assertEqual(site.dump(), before)
        for schema in "inboxd", "messaging":
            site.configure({"database": {"schema": schema}, "consumers": {"orders": ORDERS}})
            self.assert_chosen(schema, f"in-{schema}")

    def test_a_view_on_a_table_that_goes_is_named_with_the_next_step(self):
        self.install(release.built(FIRST))
        self.site.sql("CREATE VIEW public.mine AS SELECT * FROM inboxd.outgoing")
        self.assertRegex(self.site.ctl("migrate", status=78).stderr, "view public.mine .*hint: drop what depends on it")

    def test_a_later_messaging_does_not_change_the_choice(self):
        self.install(release.built(FIRST), "old")
        new = self.assert_chosen("inboxd", "old")
        self.install(release.built(SECOND), "elsewhere")
        self.assert_chosen("inboxd", "old", new)
