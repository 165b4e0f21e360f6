# SPDX-License-Identifier: MIT
"""Everything that a release has stored stays usable: after the present migrate, each row does what it did."""
import collections
import concurrent.futures
import contextlib
import dataclasses
import difflib
import hashlib
import itertools
import json
import os
import re
import threading
import unittest

import psycopg2

import harness
import release
import stored
import witness
from stored_case import Base, cases, for_each_recording, in_each_turn, names, needs, only_for_older_releases, queues
from witness import Message

# The migration of the first release was replaced by another one with the same number, so no file has its checksum.
FIRST_MIGRATION = "0001_inboxd"
# These columns have no value in the recordings.  They need a named cluster, a publisher that was killed, a very
# large body, expired rows, a wrong clock, a standby, or a rare course of a gap or a replay.  replay.skipped is unused.
NOT_RECORDED = """consumer.cluster consumer_entry.cluster outbox_lease.broker outbox_lease.token outbox_lease.until
    parked_chunk.seq original_queue.cluster lineage.swept_at lineage.pruned lineage.misdated lineage.misdated_at
    lineage.drop_after lineage.drop_asked_at gap.has_early_run replay.skipped replay.known_failures
    replay_count.duplicates daemon.is_synchronous daemon.former_seen_at daemon.asked_at lineage.awaited_since
    gap.is_presumed gap.corrected gap_key.failed_at gap.part_of consumer.expired_until""".split()
# A redelivered message is now parked before its attempt, instead of being counted in `started`.
NO_LONGER_STORED = {".: started"}

# Each statement describes one kind of object in the schema @.
TABLES = "FROM pg_class c WHERE c.relnamespace = '@'::regnamespace"
CATALOG = {
    "relations": f"SELECT relname, relkind, relpersistence, reloptions::text, obj_description(c.oid) {TABLES}",
    "columns": f"""
        SELECT relname, attname, format_type(atttypid, atttypmod), attnotnull, attidentity, attstorage,
            pg_get_expr(adbin, adrelid), col_description(attrelid, attnum)
        FROM (SELECT oid, relname {TABLES} AND relkind IN ('r', 'v')) c JOIN pg_attribute ON attrelid = c.oid
        LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE attnum > 0 AND NOT attisdropped""",
    "constraints": "SELECT conrelid::regclass::text, conname, pg_get_constraintdef(oid) FROM pg_constraint "
                   "WHERE connamespace = '@'::regnamespace AND contype <> 'n'",
    "indexes": "SELECT indexdef FROM pg_indexes WHERE schemaname = '@'",
    "triggers": f"SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal AND tgrelid IN "
                f"(SELECT oid {TABLES})",
    "functions": "SELECT pg_get_functiondef(oid) FROM pg_proc WHERE pronamespace = '@'::regnamespace",
    "views": "SELECT viewname, definition FROM pg_views WHERE schemaname = '@'",
    "migration": "SELECT max(version) FROM @.migration",
}

# This query lists object, right and column for all that the role %(role)s may do in the schema @.
RIGHTS = f"""
    SELECT relname::text, p, attname FROM (SELECT oid, relname {TABLES} AND relkind IN ('r', 'v')) c
    JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped,
        unnest(ARRAY['SELECT', 'INSERT', 'UPDATE']) p
    WHERE has_column_privilege(%(role)s, c.oid, attnum, p)
    UNION SELECT relname, 'DELETE', NULL {TABLES} AND has_table_privilege(%(role)s, c.oid, 'DELETE')
    UNION SELECT oid::regprocedure::text, 'EXECUTE', NULL FROM pg_proc
    WHERE pronamespace = '@'::regnamespace AND has_function_privilege(%(role)s, oid, 'EXECUTE')"""


def rights(site, kind):
    return set(site.sql(RIGHTS % {"role": f"'{site.role_of[kind]}'"}))


class Migration(Base):
    """Tests what migrate does to the schema."""

    def assert_same_dump(self, got, expected):
        if got != expected:
            self.fail("\n".join(difflib.unified_diff(expected.split("\n"), got.split("\n"), n=1))[:self.maxDiff])

    def test_the_views_show_the_same_rows(self):
        site = self.restored("40 minutes")  # no lease or delay ends near this age
        # The dump has the release's own views.  The sizes of files are no rows.  Which numbers of an error the
        # groups ignore differs between the releases.
        statements = [statement for statement, in site.sql(
            "SELECT format('SELECT %s FROM @.%I', string_agg(quote_ident(column_name) || '::text', ', '), table_name) "
            "FROM information_schema.columns JOIN information_schema.views USING (table_schema, table_name) "
            "WHERE table_schema = '@' AND column_name NOT IN ('inbox_rows', 'inbox_bytes') "
            "AND (table_name, column_name) <> ('parked_group_view', 'detail') GROUP BY table_name")]
        # The due work of a release lacks what a replay has yet to park.
        statements = [statement.replace("due::text", "CASE WHEN consumer <> 'replayed' THEN due END")
                      for statement in statements]
        # 0.2.0 did not notice that the time of a delayed message had come.
        statements = [statement.replace(" detail::text", " replace(detail, 'time has not come', 'time has come')")
                      for statement in statements]
        before = {statement: site.sql(statement) for statement in statements}
        site.migrate()
        self.assertEqual(site.schemas(), [site.schema])
        for statement, rows in before.items():
            with self.subTest(statement):
                self.assertTrue(rows or statement.endswith(("gap_view", "lost_view")))  # See test_stored_lineage.py.
                self.assertCountEqual(site.sql(statement), rows)
                if statement.endswith("parked_group_view"):  # Readers see no details, so their groups are larger.
                    total = f"SELECT sum(messages::bigint) FROM ({statement}) groups"
                    self.assertEqual(site.ask("read", total), site.sql(total))
                else:
                    role = "operator" if statement.endswith(("timeline_view", "search_view")) else "read"
                    self.assertEqual(len(site.ask(role, statement)), len(rows))

    @for_each_recording
    def test_no_table_is_rewritten_and_no_key_or_delayed_message_is_updated(self):
        site = self.restored()
        # Messages from before the column not_before get their time, so they are left out.
        has_time = site.sql("SELECT FROM pg_attribute WHERE attrelid = '@.parked'::regclass AND attname = 'not_before'")
        delayed = f"parked p WHERE reason = 'not_before' AND to_jsonb(p) ->> 'entity' IS NULL AND {bool(has_time)}"
        large = "inbox", "result", delayed, "parked_chunk"
        # Leases and marks exist only while work is under way or unresolved, so these tables are small.
        files = (f"SELECT oid, relfilenode {TABLES} AND relkind IN ('r', 'i') "
                 "AND relname !~ '^(in_progress|commit_mark)'")
        rows = " UNION ALL ".join(f"SELECT tableoid, ctid, xmin::text FROM @.{table}" for table in large)
        files_before, rows_before = dict(site.sql(files)), site.sql(rows)
        site.migrate()
        self.assertEqual([oid for oid, file in site.sql(files) if files_before.get(oid, file) != file], [])
        self.assertCountEqual(site.sql(rows), rows_before)
        for index, in site.sql("SELECT indexrelid FROM pg_index WHERE indrelid = '@.inbox'::regclass"):
            self.assertIn(index, files_before, "an index of the inbox was built")

    @for_each_recording
    def test_the_schema_and_the_rights_are_those_of_a_fresh_one(self):
        site, fresh = self.restored(), self.enterContext(stored.Site(self.folder))
        granted = {kind: {right[:2] for right in rights(site, kind)} for kind, role in site.role_of.items()
                   if site.value("SELECT has_schema_privilege(%s, '@', 'USAGE')", role)}
        site.migrate()
        for name in site.partitions():  # test_stored_history.py tests them.
            site.sql(f"DROP TABLE @.{name}")
        fresh.migrate("--schema", site.schema, *fresh.grant_options(harness.present()))
        for kind, statement in CATALOG.items():
            with self.subTest(kind):
                self.assertCountEqual(site.sql(statement), fresh.sql(statement))
        self.assertLessEqual({"run", "operator", "read"}, set(granted))
        for kind, before in granted.items():
            with self.subTest(f"--grant-{kind}"):
                got, needed = rights(site, kind), rights(fresh, kind)
                self.assertEqual(needed - got, set())
                # A role keeps what only its release has granted.
                self.assertEqual({right[:2] for right in got - needed} - before, set())

    @in_each_turn
    @for_each_recording
    def test_roles_get_their_rights_from_a_later_migration_whatever_internal_functions_it_finds(self):
        site = self.migrated()
        text = (harness.ROOT / "sql/functions/base/last_release.sql").read_text()
        site.sql("DROP FUNCTION " + ", ".join(f"@.{name}" for name in re.findall(r"FUNCTION @schema@\.(\w+)", text)))
        before = {kind: rights(site, kind) for kind in ("run", "operator")}
        # This stands for a table that the later migration adds.
        site.sql(f"REVOKE ALL ON @.entity FROM {site.role_of['run']}, {site.role_of['operator']}")
        site.migrate()
        for kind, expected in before.items():
            self.assertEqual(expected - rights(site, kind), set(), kind)

    @in_each_turn
    @for_each_recording
    def test_only_daemons_of_the_last_release_are_served_and_the_functions_of_others_are_gone(self):
        site = self.restored()
        version = site.value(f"SELECT max(version) FROM {site.schema}.migration")
        site.migrate()
        self.assertEqual(site.ask("run", "SELECT @.schema_serves(%s)", version),
                         [(self.folder.name == release.last().name,)])
        source = "".join(file.read_text() for file in harness.ROOT.glob("sql/functions/*/*.sql"))
        self.assertCountEqual(
            [name for name, in site.sql("SELECT proname FROM pg_proc WHERE pronamespace = '@'::regnamespace")],
            re.findall(r"CREATE OR REPLACE FUNCTION @schema@\.(\w+)", source))

    @for_each_recording
    def test_parked_messages_get_the_facts_that_their_release_has_not_stored(self):
        site = self.restored()
        expected = site.sql("SELECT id, to_jsonb(p) ->> 'admission', reason, "
                            "num_nonnulls(key, to_jsonb(p) ->> 'last_attempts') > 0 FROM @.parked p")
        site.migrate()
        self.assertEqual(dict(site.sql("SELECT id, coalesce(admission, 'passed') FROM @.parked")),
                         {id: site.sql("SELECT @.admission_of(%s, %s, %s)", *facts)[0][0] for id, *facts in expected})
        self.assertEqual(site.sql("SELECT id FROM @.parked WHERE place = 0 OR "
                                  "reason = 'not_before' AND attempts = 0 AND next_at IS NOT NULL AND "
                                  "not_before IS NULL"), [])

    def test_a_superuser_leaves_what_is_new_to_the_owner_of_the_tables(self):
        site = self.restored()
        admin = f"{os.environ['INBOXD_TEST_ADMIN_CONNINFO']} dbname={site.name}"
        with contextlib.closing(harness.connect(admin)) as connection:
            harness.query(connection, f"ALTER SCHEMA {site.schema} OWNER TO CURRENT_USER;"
                                      f"GRANT USAGE ON SCHEMA {site.schema} TO {site.name}")
        site.migrate("--conninfo", admin)
        owners = site.sql(f"SELECT relname, relowner::regrole::text {TABLES} UNION SELECT proname, "
                          "proowner::regrole::text FROM pg_proc WHERE pronamespace = '@'::regnamespace")
        self.assertEqual([], [name for name, owner in owners if owner != site.name])

    def test_another_role_is_sent_to_the_owner(self):
        site = self.restored()
        config = site.configure_consumers(name="run", role=site.role_of["run"])
        self.assertIn("--conninfo as the role that owns", site.ctl("migrate", config=config, status=77).stderr)

    def test_a_role_with_single_rights_keeps_what_worked_and_gets_no_table(self):
        site = self.restored()
        role = site.role_of["read"]
        site.sql(f"REVOKE ALL ON @.migration, @.parked_view FROM {role}; GRANT SELECT (key) ON @.parked_view TO {role}")
        statement = "SELECT key FROM @.parked_view UNION ALL SELECT key FROM @.inbox_view"
        tables = f"SELECT relname {TABLES} AND has_table_privilege(%s, c.oid, 'SELECT, INSERT, UPDATE, DELETE')"
        rows, readable = site.ask("read", statement), site.sql(tables, role)
        # The migration must have work even if no function has changed since the release.
        site.sql("UPDATE @.migration SET sha256 = '' WHERE version = 0")
        self.assertRegex(site.migrate().stderr, f"{role}: .*--grant option")
        self.assertCountEqual(site.ask("read", statement), rows)
        self.assertCountEqual(site.sql(tables, role), readable)

    def test_a_daemon_whose_rights_were_trimmed_gets_what_its_functions_need(self):
        site = self.restored()
        role = site.role_of["run"]
        site.sql(f"REVOKE DELETE ON @.inbox FROM {role}")
        self.assertRegex(site.migrate().stderr, f"{role}: .*--grant option")
        self.assertIn(("enter_database", "EXECUTE"),
                      {(name.partition("(")[0].rpartition(".")[2], right) for name, right, _ in rights(site, "run")})

    def test_transactions_that_overlap_on_any_table_do_not_keep_it_out(self):
        for table in "consumer", "parked":
            with self.subTest(table), concurrent.futures.ThreadPoolExecutor(3) as pool:
                site, is_over = self.restored(), threading.Event()

                def use(connection, first_s):
                    for seconds in itertools.chain([first_s], itertools.repeat(0.9, 100)):
                        harness.query(connection, f"SELECT pg_sleep(%s) FROM {site.schema}.{table} LIMIT 1", seconds)
                        if is_over.is_set():
                            return True
                    return False
                users = [pool.submit(use, site.connect(), 0.3 * (i + 1)) for i in range(3)]
                try:
                    site.migrate()
                finally:
                    is_over.set()
                self.assertEqual([user.result() for user in users], [True] * 3)

    def test_parked_messages_have_places_in_the_order_of_their_ids_when_they_run(self):
        site = self.migrated()
        messages = site.select("waiting", but=["stream"])
        site.sql("UPDATE @.parked SET next_at = now() - id * interval '1 ms' WHERE state = 'waiting' AND "
                 "next_at IS NOT NULL")
        tokens = dict(site.sql("SELECT id, token FROM @.parked"))
        for consumer, in site.sql("SELECT id FROM @.consumer"):
            for rules, in site.sql("SELECT DISTINCT rules FROM @.parked WHERE consumer = %s", consumer):
                while site.sql("SELECT FROM @.take_messages(%s, 1000, 1000, 60000, 1 << 29, true, true, %s, "
                               "'{urgent, retry, awaited, delayed}', 1, 0, NULL, NULL, NULL)", consumer, rules):
                    pass
        # The delayed copy is left out, because it has the place of its original.
        copy = site.apart("delayed")[1].parked if "delayed" in site.facts else 0
        taken = [(consumer, place) for parked, consumer, token, place in site.sql(
            "SELECT id, consumer, token, place FROM @.parked WHERE state = 'waiting' AND id <> %s ORDER BY 2, 1", copy)
            if token != tokens[parked]]
        self.assertGreater(len(taken), len(messages) // 2)
        self.assertEqual(taken, sorted(set(taken)))  # Different consumers have parked theirs side by side.

    @for_each_recording
    def test_a_second_migrate_changes_nothing(self):
        site = self.migrated()
        before = site.dump("--exclude-table-data", "*.migration"), site.sql("SELECT version, sha256 FROM @.migration")
        site.migrate()
        self.assert_same_dump(site.dump("--exclude-table-data", "*.migration"), before[0])
        self.assertCountEqual(site.sql("SELECT version, sha256 FROM @.migration"), before[1])

    @for_each_recording
    def test_the_printed_script_does_the_same(self):
        site, printed = self.restored(None), self.restored(None)
        site.migrate()
        printed.psql(printed.migrate("--print").stdout)
        for each in printed, site:
            each.sql("UPDATE @.consumer SET salt = NULL")  # It is random.
            each.sql("CLUSTER @.consumer USING consumer_pkey")  # The dump has the order of the rows.
        dumps = (each.dump("--exclude-table-data", "*.(migration|lineage|daemon)") for each in (printed, site))
        # The script leaves current views alone, and loading a dump has given names to their constants.
        self.assert_same_dump(*(re.sub(r" AS (text|timestamptz)\b", "", dump) for dump in dumps))
        self.assertCountEqual(*(each.sql("SELECT version, name, sha256 FROM @.migration") for each in (printed, site)))

    def test_released_migrations_have_their_checksums(self):
        applied = self.restored().sql("SELECT name, sha256 FROM @.migration WHERE version > 0")
        self.assertTrue(applied)
        for name, checksum in applied:
            file = harness.ROOT / "sql/migrations" / f"{name}.sql"
            if name != FIRST_MIGRATION:
                self.assertEqual(hashlib.sha256(file.read_bytes()).digest(), checksum, f"{file} was released")

    def test_views_of_users_survive(self):
        site = self.restored("40 minutes")  # no lease or delay ends near this age
        views = [name for name, in site.sql("SELECT viewname FROM pg_views WHERE schemaname = '@'")]
        for view in views:
            site.sql(f"CREATE VIEW public.my_{view} AS SELECT * FROM @.{view}")
        parked = "SELECT replace(v::text, 'time has not come', 'time has come') FROM my_parked_view v"
        before = site.sql(parked)
        counts = [site.value(f"SELECT count(*) FROM my_{view}") for view in views]
        site.migrate()
        self.assertCountEqual(site.sql(parked), before)
        self.assertEqual([len(site.sql(f"SELECT * FROM my_{view}")) for view in views], counts)

    def test_a_failed_migration_leaves_everything_as_it_was(self):
        site = self.restored()
        # Version 0, the functions and views, is noted after all changes.
        site.sql("CREATE FUNCTION public.refuse() RETURNS trigger LANGUAGE plpgsql AS "
                 "$$ BEGIN RAISE 'refused by the test'; END $$;"
                 "CREATE TRIGGER refuse BEFORE INSERT OR UPDATE ON @.migration FOR EACH ROW WHEN (NEW.version = 0) "
                 "EXECUTE FUNCTION public.refuse()")
        before = site.dump()
        failed = site.migrate(status=None)
        self.assertNotEqual(failed.returncode, 0)
        self.assertIn("refused by the test", failed.stderr)
        self.assert_same_dump(site.dump(), before)
        site.sql("DROP FUNCTION public.refuse CASCADE")
        site.migrate()


class Keys(Base):
    """Tests messages whose work is committed."""

    def test_a_copy_has_no_effect_and_other_content_is_a_mismatch(self):
        site = self.migrated()
        done = site.select("done", but=["paused"])
        before = site.parked()
        waiting = site.select("waiting")
        site.operate("parked", "discard", *(str(message.parked) for message in waiting))
        daemon = site.run(queues(done))
        site.send(*done)
        site.settle(daemon, *queues(done))
        self.assertEqual(site.effects(), [])
        self.assertEqual(site.parked().keys(), before.keys())

        expected = []
        for message in done:
            _, options = site.consumer_of(message)
            # A key that was marked as done has no fingerprint.
            rule = options.get("fingerprint", "body") if message.idempotency_key else "none"
            copies = [(message.changed(amount="3"), isinstance(rule, list))]
            if not message.key.startswith("body-") and not message.queue.startswith("mixed"):
                copies.append((message.changed(body="changed"), rule == "body"))
            site.send(*(copy for copy, _ in copies))
            expected += [(message.queue, message.key, "mismatch") for _, differs in copies if differs]
        site.settle(daemon, *queues(done))
        self.assertEqual(site.effects(), [])
        self.assertCountEqual(site.sql("SELECT queue, key, state FROM @.parked_view WHERE id > %s", max(before)),
                              expected)

    def test_a_copy_is_answered_with_the_stored_result(self):
        site = self.migrated()
        done = [message for message in site.select("done") if message.queue in ("single_none", "list_body", "left")]
        site.declare("results")
        daemon = site.run(queues(done), reply=True)
        site.send(*(message.changed(reply_to="results") for message in done))
        daemon.wait_for(lambda: site.queued("results") >= len(done), "all answers")
        self.assertCountEqual(
            [(got.correlation_id, got.content_type, body.decode()) for _, got, body in site.take("results")],
            [(name, "text/x-name", name) for name in names(done)])

    def test_inboxctl_finds_each_key_and_a_forgotten_one_runs_with_its_idempotency_key(self):
        site = self.migrated()
        # The fingerprint plays no part here.
        done = [message for message in site.select("done") if message.queue.endswith("_body") or
                message.queue in ("renamed", "left", "right", "outside")]
        for message in done:
            consumer, _ = site.consumer_of(message)
            shown, = json.loads(site.operate("--json", "message", "show", consumer, message.key).stdout)
            self.assertEqual((shown["key"], shown["state"], shown["result_bytes"]),
                             (message.key, "done", len(message.name)))
            site.operate("message", "forget", consumer, message.key, "--yes")
        daemon = site.run(queues(done))
        site.send(*done, *done)
        site.settle(daemon, *queues(done))
        self.assert_effects(site, done)

    def test_a_key_that_is_marked_is_that_of_the_parked_message_and_of_its_copies(self):
        site = self.migrated()
        failed = [message for message in site.select("failed") if message.queue.endswith("_fields")]
        for message in failed:
            site.operate("message", "mark", message.queue, message.key, "--yes")
        site.mend()
        daemon = site.run(queues(failed))
        site.send(*failed)
        site.settle(daemon, *queues(failed))
        states = site.parked()
        self.assertEqual({states[message.parked] for message in failed}, {"discarded"})
        self.assertEqual(site.effects(), [])

    def test_claim_shares_the_keys_of_a_daemon(self):
        site = self.migrated()
        for message in site.select("done", queues=["single_body"]):
            if ".bytes." in message.name:  # such a key is not valid text
                continue
            key = witness.wire(message.headers["a"]).decode()
            self.assertEqual(site.sql("SELECT @.claim('single_body', %s, %s), @.result('single_body', %s)",
                                      key, message.body, key), [(False, message.name)])
            with self.assertRaises(psycopg2.IntegrityError):
                site.sql("SELECT @.claim('single_body', %s, 'other')", key)
        self.assertTrue(site.value("SELECT @.claim('single_body', 'claimed', 'content')"))
        before = site.parked()
        daemon = site.run(["single_body"])
        site.send(*(Message("single_body", "claimed", {"a": "claimed"}, body) for body in ("content", "other")))
        site.settle(daemon, "single_body")
        self.assertEqual(site.effects(), [])
        self.assertEqual(site.sql("SELECT state, body_size FROM @.parked_view WHERE id > %s", max(before)),
                         [("mismatch", len("other"))])

    @needs("claims")
    def test_keys_and_results_of_claim_are_known(self):
        site = self.migrated()
        for key, result in site.facts["claims"].items():
            self.assertEqual(site.ask("client", "SELECT @.claim('job', %s, 'content'), @.result('job', %s)", key, key),
                             [(False, result)])
            with self.assertRaises(psycopg2.IntegrityError):
                site.ask("client", "SELECT @.claim('job', %s, 'other')", key)

    def test_each_consumer_keeps_its_retention_also_before_its_daemon_starts(self):
        site = self.migrated("20 days")
        kept = site.select("done", queues=["keep_30d", "keep_forever"])
        daemon = site.run(["keep_1d"])
        site.send(Message("keep_1d", "new"))
        site.settle(daemon, "keep_1d")
        daemon.stop()
        site.sql("UPDATE @.inbox SET at = at - interval '2 days' WHERE key = @.key_of('new')")
        # With another key the consumers are not registered, so the janitor goes by what migrate has left.
        for queue in queues(kept):
            site.consumers[queue]["key"] = "header:other"
        daemon = site.run(["keep_1d", *queues(kept)])
        daemon.wait_for(lambda: not site.sql("SELECT FROM @.inbox_view WHERE consumer = 'keep_1d'"), "the janitor")
        daemon.stop()
        for queue in queues(kept):
            del site.consumers[queue]["key"]
        daemon = site.run(queues(kept))
        site.send(*kept)
        site.settle(daemon, *queues(kept))
        self.assertEqual(site.effects(), ["new"])

    def test_consumers_start_again_and_again_without_accept(self):
        site = self.migrated()
        # The test uses the consumers that register more than a name, and one consumer that does not.
        used = {options["queue"] for options in site.consumers.values() if options.keys() & {
            "identity", "dead_letter", "retention"}} | {"single_body"}
        registered = "SELECT consumer, queue, dead_letter_exchange, dead_letter_routing_key FROM @.consumer_view"
        before = site.sql(registered)
        sent = []
        for start in range(2):
            daemon = site.run(used)
            sent += [Message(queue, f"{queue}.{start}", {"a": f"new.{start}"}) for queue in used]
            site.send(*sent)
            site.settle(daemon, *used)
            self.assertEqual(daemon.stop(), 0)
        self.assert_effects(site, sent)
        self.assertCountEqual(site.sql(registered), before)
        site.operate("consumers")

    def test_a_changed_rule_is_still_refused(self):
        site = self.migrated()
        site.consumers["single_body"]["key"] = "header:b"
        daemon = site.run(["single_body"])
        daemon.wait_for(lambda: "its keys were made by 'header:a'" in daemon.log(), "the refusal")

    @needs("former_names")
    def test_a_former_name_is_refused_unless_it_was_freed(self):
        site = self.migrated()
        site.consumers = {name: site.consumers[f"was_{name}"] for name in ("former", "freed")}
        daemon = site.run(site.consumers)
        site.send(Message("former", "refused"), Message("freed", "new"))
        daemon.wait_for(lambda: "was_former" in daemon.log() and site.effects(), "the refusal and the effect")
        self.assertEqual(site.effects(), ["new"])

    @in_each_turn
    @only_for_older_releases
    def test_keys_are_known_after_an_upgrade_by_way_of_the_last_release(self):
        site = self.restored()
        harness.run([release.built(release.last().name).inboxctl, "migrate", "--conninfo", site.conninfo()])
        site.migrate()
        done, before = site.select("done", queues=["list_body", "mixed_fields"]), site.parked()
        daemon = site.run(queues(done))
        site.send(*done)
        site.settle(daemon, *queues(done))
        self.assertEqual((site.effects(), site.parked()), ([], before))

    @needs("identities")
    def test_consumers_with_one_identity_share_their_keys(self):
        site = self.migrated()
        left, = site.select("done", queues=["left"])
        new = Message("right", "new")
        daemon = site.run(["left", "right"])
        site.send(Message("right", left.name), new)
        site.settle(daemon, "right")
        site.send(Message("left", new.name))
        site.settle(daemon, "left")
        self.assertEqual(site.effects(), [new.name])


class Parked(Base):
    """Tests messages that wait for an attempt or for a person."""

    def test_waiting_messages_run_once_when_they_are_due(self):
        site = self.migrated("2 hours")
        waiting = site.select("waiting", but=["bookings"])
        others = {id: state for id, state in site.parked().items() if id not in [each.parked for each in waiting]}
        site.mend()
        daemon = site.run(queues(waiting))
        self.await_done(site, daemon, waiting)
        site.send(*(message for message in waiting if message.key))
        site.settle(daemon, *queues(waiting))
        self.assert_effects(site, waiting)
        self.assertEqual(site.parked(), others)

    def test_failed_messages_run_once_after_retry_as_they_were_published(self):
        site = self.migrated()
        failed = [message for message in site.select("failed", but=["rivals", "bookings", "attempts"])
                  if message.reason != "unusable_key"]
        discarded, = site.select("discarded", queues=["states"])
        site.mend()
        site.consumers["states"]["max_message_bytes"] = "1MiB"
        site.consumers["keyless"]["on_missing_key"] = "process"
        site.operate("parked", "restore", str(discarded.parked))
        failed.append(discarded)
        site.operate("parked", "retry", *(str(message.parked) for message in failed))
        daemon = site.run(queues(failed))
        self.await_done(site, daemon, failed)
        site.send(*(message for message in failed if message.reason != "no_key"))
        site.settle(daemon, *queues(failed))
        # The messages that wait are not due yet.
        self.assert_effects(site, failed)

    def test_a_resent_copy_makes_no_second_row(self):
        site = self.migrated()
        # A message without key has a row for each copy.
        parked = [message for message in site.select("waiting", "failed", "mismatch", "unresolved", "discarded",
                                                     but=["operated", "ended_often"]) if message.key]
        before = site.parked()
        daemon = site.run(queues(parked))
        site.send(*parked)
        site.settle(daemon, *queues(parked))
        self.assertEqual(site.parked().keys(), before.keys())
        self.assertEqual(site.effects(), [])

    def test_inboxctl_shows_bodies_and_headers(self):
        site = self.migrated()
        for message in site.select("waiting", "failed", "mismatch", "discarded", queues=["states", "keyless"]):
            shown = site.operate("parked", "show", str(message.parked), "--body", text=False)
            self.assertEqual(shown.stdout, witness.wire(message.body))
        recorded = site.facts["shown"]
        shown = json.loads(site.operate("parked", "show", str(recorded["id"]), "--json").stdout)
        self.assertEqual(shown["message"], recorded["message"])
        self.assertLessEqual(witness.TYPED_HEADERS.keys(), shown["message"]["headers"].keys())

    def test_of_two_contents_of_a_parked_key_one_has_an_effect(self):
        site = self.migrated()
        first, second = site.select("failed", "mismatch", queues=["rivals"])
        # The first release made a correction a mismatch.
        is_first = site.parked()[second.parked] == "mismatch"
        newest, other = (first, second) if is_first else (second, first)
        site.mend()
        site.operate("parked", "retry", str(first.parked))
        daemon = site.run(["rivals"])
        self.await_done(site, daemon, [newest])
        site.operate("parked", "retry", str(other.parked), status=None)  # a mismatch is refused
        daemon.wait_for(lambda: site.parked()[other.parked] == "mismatch", "a mismatch")
        self.assert_effects(site, [newest])

    def test_dead_letters_are_sent_once_to_their_exchanges(self):
        site = self.migrated("2 hours")
        targets = {options["queue"]: options["dead_letter"] for options in site.consumers.values()
                   if "dead_letter" in options}
        for target in targets.values():
            site.collect(target["exchange"])
        # The messages that waited fail now for the last time, so each exchange also gets a new dead letter.
        messages = site.select("failed", "waiting", queues=targets)
        daemon = site.run(targets)
        unsent = ("SELECT FROM @.parked_view WHERE queue = ANY (%s) AND "
                  "(state = 'waiting' OR id IN (SELECT parked FROM @.outbox_view))")
        daemon.wait_for(lambda: not site.sql(unsent, list(targets.keys() - {"renamed"})), "dead letters")
        # After an hour a consumer takes over the dead letters of its former name.
        daemon.wait_for(lambda: not site.sql(
            "SELECT FROM @.parked_view WHERE queue = 'renamed' AND state = 'waiting'"), "the last attempts")
        site.sql("UPDATE @.outbox SET next_at = next_at - interval '1 hour'")
        daemon.wait_for(lambda: not site.sql(unsent, list(targets)), "dead letters of the former name")
        for queue, target in targets.items():
            letters = [(got.message_id, method.routing_key, body, got.headers["typed-F"], got.headers["inboxd-queue"])
                       for method, got, body in site.take(target["exchange"])]
            self.assertCountEqual(letters, [
                (message.name, target.get("routing_key", queue), witness.wire(message.body), {"inner": 7}, queue)
                for message in messages if message.queue == queue])

    @needs("started")
    def test_attempts_that_ended_with_the_daemon_still_count(self):
        site = self.migrated()
        message = Message(**site.facts["started"])
        site.mend()
        site.declare(message.queue)
        site.send_redelivered(message)
        site.settle(site.run([message.queue]), message.queue)
        self.assertEqual(site.sql("SELECT reason FROM @.parked_view WHERE key = %s", message.name),
                         [("daemon_crashed",)])
        self.assertEqual(site.effects(), [])

    @needs("leased")
    def test_a_lease_holds_and_an_unknown_effect_is_not_repeated(self):
        site = self.migrated()
        leased = Message(**site.facts["leased"])
        happened, lost = site.select("unresolved", queues=["outside"])
        site.mend()
        daemon = site.run(["outside"])
        site.send(leased, Message("outside", "new"))
        site.operate("parked", "resolve", "done", str(happened.parked))
        site.operate("parked", "resolve", "again", str(lost.parked))
        self.await_done(site, daemon, [happened])
        daemon.wait_for(site.effects, "the new message")
        daemon.stop()
        self.assertEqual(site.effects(), ["new"])
        self.assertEqual(site.sql("SELECT FROM @.parked_view WHERE key = %s AND state <> 'waiting'", leased.name), [])

        site.sql("UPDATE @.in_progress SET until = now(); UPDATE @.parked SET next_at = now() WHERE next_at > now()")
        daemon = site.run(["outside"])
        self.await_done(site, daemon, [lost])
        daemon.wait_for(lambda: site.sql(
            "SELECT FROM @.parked_view WHERE key = %s AND state = 'unresolved'", leased.name), "an unresolved message")
        self.assert_effects(site, [Message("outside", "new"), lost])

    @needs("performed")
    def test_an_effect_that_has_happened_is_completed_with_its_result_and_not_repeated(self):
        site = self.migrated("2 hours")
        message, = site.apart("performed")
        self.await_done(site, site.run(["performed"]), [message])
        self.assertEqual(site.effects(), [])
        self.assertEqual(site.value("SELECT @.result('performed', %s)", message.key), "performed")

    @needs("delayed")
    def test_delayed_messages_run_once_in_their_order_and_not_before_their_time(self):
        site = self.migrated("2 hours")
        due, copy, follower, far, discarded = site.apart("delayed")
        daemon = site.run(["delayed"])
        self.await_done(site, daemon, [due, copy, follower])
        site.send(due, far)
        site.settle(daemon, "delayed")
        self.assert_effects(site, [due, follower])
        self.assertEqual(site.effects(), names([due, follower]))
        self.assertCountEqual(site.sql("SELECT id, state FROM @.parked_view WHERE queue = 'delayed'"),
                              [(far.parked, "delayed"), (discarded.parked, "discarded")])

    @needs("unrouted")
    def test_a_message_without_a_route_runs_when_it_gets_one(self):
        site = self.migrated()
        message, = site.apart("unrouted")
        site.consumers["unrouted"]["routes"]["new"] = {"handler": "witness"}
        daemon = site.run(["unrouted"])
        site.operate("parked", "retry", "--route", "new", "--yes")
        self.await_done(site, daemon, [message])
        site.send(message)
        site.settle(daemon, "unrouted")
        self.assert_effects(site, [message])

    @needs("unrouted")
    def test_a_changed_key_of_a_route_is_still_refused(self):
        site = self.migrated()
        site.consumers["routed"]["routes"]["own"]["key"] = "header:other"
        daemon = site.run(["routed"])
        daemon.wait_for(lambda: "keys that were made by 'header:name'" in daemon.log(), "the refusal")

    @needs("copies")
    def test_copies_that_differ_keep_their_rows_and_have_one_effect_together(self):
        site = self.migrated()
        copies, before = site.apart("copies"), site.parked()
        daemon = site.run(["copies"])
        site.send(*copies)
        site.settle(daemon, "copies")
        self.await_attempts(site, daemon, "copies")
        self.assertEqual(site.parked(), before)
        site.mend()
        site.operate("parked", "retry", str(copies[-1].parked))
        self.await_done(site, daemon, copies)
        self.assert_effects(site, copies[-1:])

    @needs("sent_again")
    def test_a_copy_that_was_running_runs_again_and_takes_its_original_along(self):
        site = self.migrated("2 hours")
        original, copy = site.apart("sent_again")
        self.assertEqual(copy.reason, "sent_again")
        site.mend()
        self.await_done(site, site.run(["sent_again"]), [original, copy])
        self.assert_effects(site, [original])

    @needs("repeated")
    def test_calls_that_wait_are_repeated_with_their_idempotency_keys(self):
        site = self.migrated("2 hours")
        site.environment["ANSWERS"] = "yes"
        calls = site.apart("repeated")
        daemon = site.run(["repeated"])
        self.await_done(site, daemon, calls)
        self.assertEqual(daemon.stop(), 0)
        self.assertCountEqual(witness.calls_of(daemon), [(call.name, call.idempotency_key) for call in calls])

    @needs("revisions")
    def test_a_correction_keeps_the_idempotency_key_of_its_revision(self):
        site = self.migrated("2 hours")
        messages = site.apart("revisions")
        self.assertEqual(len({message.idempotency_key for message in messages} - {None}), len(messages))
        corrections = [message for message in messages if message.body == "correction"]
        site.mend()
        for message in corrections:
            command = ["resolve", "again"] if message.state == "unresolved" else ["retry"]
            site.operate("parked", *command, str(message.parked))
        self.await_done(site, site.run(["revised"]), corrections)
        self.assert_effects(site, corrections)

    @needs("rekeyed")
    def test_a_message_of_an_older_key_rule_runs_under_the_accepted_one(self):
        site = self.migrated()
        message, = site.apart("rekeyed")
        site.mend()
        site.operate("parked", "retry", str(message.parked))
        daemon = site.run(["rekeyed"])
        self.await_done(site, daemon, [message])
        site.send(dataclasses.replace(message, name="another id"))
        site.settle(daemon, "rekeyed")
        self.assertEqual(site.effects(), [message.name])

    @needs("calls")
    def test_calls_in_flight_keep_the_leases_of_their_keys_and_entities(self):
        site = self.migrated()
        site.environment["ANSWERS"] = "yes"
        calls = site.apart("calls")
        daemon = site.run(queues(calls))
        site.send(*(dataclasses.replace(call, name=f"after-{call.name}") for call in calls), *calls,
                  *(Message(queue, "free", {"entity": "free"}) for queue in queues(calls)))
        daemon.wait_for(lambda: site.count("@.inbox_view WHERE key = 'free'") == 2, "the calls of another entity")
        self.assertEqual(daemon.stop(), 0)
        self.assertEqual([key for key, _ in witness.calls_of(daemon)], ["free", "free"])

    @needs("calls")
    def test_a_call_that_was_in_flight_is_repeated_only_if_it_is_idempotent(self):
        site = self.migrated("2 hours")
        site.environment["ANSWERS"] = "yes"
        calls = site.apart("calls")
        daemon = site.run(queues(calls))
        site.send(*(call for call in calls if not call.parked))
        site.settle(daemon, *queues(calls))
        self.await_attempts(site, daemon, *queues(calls))
        self.assertEqual(daemon.stop(), 0)
        self.assertCountEqual(witness.calls_of(daemon),
                              [(call.name, call.idempotency_key) for call in calls if call.queue == "idempotent"])
        self.assertCountEqual(site.sql("SELECT key, state FROM @.parked_view WHERE key = ANY (%s)", names(calls)),
                              [(call.name, "unresolved") for call in calls if call.queue == "calls"])

    @needs("attempts")
    def test_the_last_attempts_are_shown_behind_a_new_one(self):
        site = self.migrated()
        parked, recorded = str(site.facts["attempts"]["id"]), site.facts["attempts"]["last_attempts"]
        self.assertEqual(len(recorded), 3)
        site.consumers["attempts"]["retry"] = {"delays": []}
        site.operate("parked", "retry", parked)
        self.await_attempts(site, site.run(["attempts"]), "attempts")
        _, *shown = json.loads(site.operate("parked", "show", parked, "--json").stdout)["last_attempts"]
        self.assertEqual([{name: attempt[name] for name in recorded[0]} for attempt in shown], recorded)


class Progress(Base):
    """Tests that consumers and publishers continue where the release has stopped."""

    @needs("outbox")
    def test_the_outbox_is_sent_once_and_in_order(self):
        site = self.migrated("1 minute")
        site.collect("events")
        site.declare("answers")
        daemon = site.run(["asked"])
        daemon.wait_for(lambda: not site.sql("SELECT FROM @.outbox_view WHERE exchange IN ('events', '')"),
                        "an empty outbox")
        sent = [(got.message_id, got.headers, method.routing_key, body) for method, got, body in site.take("events")]
        expected = collections.defaultdict(list)
        for row in site.facts["outbox"]:
            expected[row["order_key"]].append((row["properties"]["message_id"], row["properties"]["headers"],
                                               row["routing_key"], witness.wire(row["body"])))
        self.assertEqual(len(sent), len(site.facts["outbox"]))
        for rows in expected.values():
            self.assertEqual([row for row in sent if row in rows], rows)
        self.assertEqual([(got.correlation_id, body) for _, got, body in site.take("answers")],
                         [("asked.done", b"asked.done")])

    @needs("outbox_delayed")
    def test_the_delayed_outbox_is_sent_at_its_time(self):
        site = self.migrated("2 hours")
        *due, _ = site.facts["outbox_delayed"]
        site.collect("later")
        daemon = site.run(["asked"])
        daemon.wait_for(lambda: site.queued("later") >= len(due), "the messages that are due")
        self.assertEqual(daemon.stop(), 0)
        self.assertEqual([(got.message_id, method.routing_key, body) for method, got, body in site.take("later")],
                         [(delay, "key", b"\x00\xff") for delay in due])
        self.assertEqual(site.count("@.outbox_delayed WHERE exchange = 'later'"), 1)

    @needs("stream_starts")
    def test_a_stream_begins_where_its_first_start_has_found_it(self):
        site = self.migrated("2 hours")
        messages = [Message(queue, queue) for queue in site.facts["stream_starts"]]
        site.declare(*queues(messages), **{"x-queue-type": "stream"})
        site.send(*messages)
        for queue in queues(messages):
            site.consumers[queue]["stream_start"] = "end"
        site.run(queues(messages)).wait_for(lambda: len(site.effects()) >= len(messages), "the messages")
        self.assert_effects(site, messages)

    @needs("order")
    def test_versions_and_the_order_of_an_entity_hold(self):
        site = self.migrated()
        daemon = site.run(["versions", "bookings"])
        site.send(*(Message("versions", f"new.{version}", {"entity": "e", "version": version}) for version in "456"))
        site.send(Message("bookings", "bookings.4", {"entity": "e"}))
        site.settle(daemon, "versions", "bookings")
        self.assertEqual(site.effects(), ["new.6"])
        site.mend()
        first, = site.select("failed", queues=["bookings"])
        site.operate("parked", "retry", str(first.parked))
        daemon.wait_for(lambda: not site.sql("SELECT FROM @.parked_view WHERE queue = 'bookings'"), "all bookings")
        self.assertEqual(site.effects(), ["new.6", "bookings.1", "bookings.2", "bookings.3", "bookings.4"])

    @needs("stream")
    def test_a_stream_goes_on_at_its_offset(self):
        site = self.migrated()
        site.declare("stream", **{"x-queue-type": "stream"})
        site.send(*(Message(**message) for message in site.facts["stream"]), Message("stream", "new"))
        site.run(["stream"]).wait_for(lambda: "new" in site.effects(), "the new message")
        self.assertEqual(site.effects(), ["new"])

    @needs("paused")
    def test_a_pause_holds_until_it_is_ended(self):
        site = self.migrated()
        site.declare("paused")
        site.send(*site.select("done", queues=["paused"]), Message("paused", "new"))
        daemon = site.run(["paused"])
        daemon.wait_for(lambda: site.facts["paused"] in daemon.ctl("status", status=None).stdout, "the pause")
        self.assertEqual(site.effects(), [])
        site.operate("resume", "paused")
        site.settle(daemon, "paused")
        self.assertEqual(site.effects(), ["new"])
        actions = json.loads(site.operate("--json", "actions", "--consumer", "paused").stdout)
        self.assertEqual([action["action"] for action in actions], ["resume", "pause"])


class Recording(unittest.TestCase):
    maxDiff = None

    def test_the_last_release_is_recorded_whole(self):
        """A test is left out for a recording that lacks its file or fact, so nothing else would notice."""
        def contents(folder):
            files = [file.relative_to(folder) for file in folder.rglob("*")]
            return {*map(str, files), *(f"{file.parent}: {fact}" for file in files if file.name == "stored.json"
                                        for fact in stored.facts_of(folder / file.parent))}
        *older, last = (contents(release.unpacked(folder)) for folder in release.releases())
        self.assertEqual(set().union(*older) - last, NO_LONGER_STORED)

    def test_the_last_release_has_stored_a_value_in_each_column(self):
        """If a column has no value, the modules record*.py lack a kind of row."""
        with_value = set()
        last = release.unpacked(release.last())
        for folder in last, *last.glob("lineage/*/"):
            with stored.Site(folder) as site:
                site.restore(None)
                columns = site.sql(f"SELECT relname, attname FROM (SELECT oid, relname {TABLES} AND relkind = 'r' AND "
                                   "relpersistence = 'p' AND oid NOT IN (SELECT inhrelid FROM pg_inherits)) c "
                                   "JOIN pg_attribute ON attrelid = c.oid AND attnum > 0")
                with_value |= {(table, column) for table, column in columns
                               if site.count(f"@.{table} WHERE {column}::text NOT IN ('', '0', 'false', '{{}}')")}
        self.assertCountEqual(map(".".join, set(columns) - with_value), NOT_RECORDED)


def load_tests(_loader, suite, _pattern):
    suite.addTests(cases(Migration, Keys, Parked, Progress))
    return suite
