# SPDX-License-Identifier: MIT
"""Tests `inboxctl rehearse`."""
import os
import re
import sys
from pathlib import Path

from harness import postgres_program, run
from harness.consumers import PROGRAM, SCHEMA
from shop import HISTORY, PUBLISHING, Shop, and_call, statement

BILLS = """CREATE TABLE bill (tenant text PRIMARY KEY, amount integer DEFAULT 0, at timestamptz);
INSERT INTO bill VALUES ('a'), ('b'); GRANT ALL ON bill TO PUBLIC"""


def sql(text):
    """Returns the options of a consumer whose statement has the message as the table m."""
    return {"options": statement("WITH m AS (SELECT $1::text AS id, $2::text AS tenant, $3::integer AS n) " + text,
                                 "json:/id", "json:/tenant", "json:/n")}


def inserting(n):
    return sql(f"INSERT INTO t (id, tenant, n) SELECT id, tenant, {n} FROM m")


def billing(amount):
    return sql(f"UPDATE bill SET amount = {amount}, at = now() FROM m WHERE bill.tenant = m.tenant")


def differences(report, index=0):
    return {(d["in"], d["name"]): (d["present"], d["new"]) for d in report["messages"][index]["differences"]}


def column(report, name):
    return [message[name] for message in report["messages"]]


class Rehearsal(Shop):
    def setUp(self):
        super().setUp()
        self.site.sql(BILLS)

    def given(self, tenants="a", numbers=(1,), **options):
        self.start(**options)
        self.handle(tenants, numbers)

    def rehearse(self, status, *arguments, **options):
        return self.json("rehearse", "--new-config", self.configure("new", **options), *arguments, status=status)

    def assert_inconclusive(self, words, *arguments, **options):
        self.assertIn(words, self.rehearse(os.EX_DATAERR, *arguments, **options)["messages"][0]["warning"])


class Builds(Rehearsal):
    def build(self, folder, *flags):
        path = self.site.directory / folder / "billing.so"
        path.parent.mkdir(mode=0o755)
        run(["cc", "-shared", "-fPIC", "-I", self.site.build.source / "src/include", *flags, "-o", path,
             Path(__file__).with_name("billing.c")])
        return path

    def ship(self, path, **options):
        consumer = {"queue": "q", "handler": "billing", "history": HISTORY, **options}
        self.site.configure({"handlers": {"directory": path.parent}, "consumers": {"c": consumer}}, role=self.role)
        self.daemon = self.site.start().wait_until_ready()

    def test_parameters_are_compared_if_both_handlers_meet_a_unique_key(self):
        def storing(n):
            return {"options": statement("INSERT INTO t (id, n) VALUES ($1, length($2))", "json:/id", n)}

        self.site.sql("ALTER TABLE t ADD UNIQUE (id)")
        self.given(**storing("json:/n"))
        self.assertEqual(differences(self.rehearse(1, **storing("json:/tenant"))),
                         {("parameters of statement 1", "$2"): ("1", "a")})
        self.assert_inconclusive("fails with both handlers", **storing("json:/n"))

    def test_a_bug_is_shipped_found_rehearsed_and_replayed(self):
        bug, fix = self.build("bug", '-DPRICE="10"'), self.build("fix", '-DPRICE="100"')
        self.ship(bug)
        self.handle("a", [3])
        self.handle("b", [0])
        self.assertEqual(self.find("tenant=a"), [("a:3", "done")])
        text = self.site.ctl("rehearse", "--new-handler", "billing.so", cwd=fix.parent, status=1).stdout
        self.assertIn("key a:3\n  public.bill: amount  30 -> 300\n\n", text)
        self.assertIn("0 same, 1 different, 1 inconclusive\n", text)
        self.assertEqual(self.site.value("SELECT sum(amount) FROM bill"), 30)
        self.daemon.stop()
        self.ship(fix)
        self.ctl("replay", "--consumer", "c", "--yes")
        self.assertEqual(self.site.value("SELECT sum(amount) FROM bill"), 300)
        self.assertEqual(self.json("rehearse", "--new-handler", fix, status=os.EX_DATAERR)["different"], 0)

    def test_a_crash_or_hang_is_an_outcome_and_after_commit_does_not_run(self):
        self.ship(self.build("old"), handler_timeout="2s")
        self.handle(["crash", "exit", "hang", "a"])
        report = self.json("rehearse", "--new-handler", self.build("new", "-DFRAGILE"), status=1)
        self.assertEqual({m["key"]: m["new"]["outcome"] for m in report["messages"]},
                         {"crash:0": "crashed", "exit:0": "crashed", "hang:0": "timed_out", "a:0": "done"})
        self.assertEqual((report["inconclusive"], report["different"]), (1, 3))


class Rows(Rehearsal):
    def test_serials_times_and_random_ids_hide_no_amount_and_are_no_difference(self):
        self.site.sql("ALTER TABLE t ADD uuid uuid DEFAULT gen_random_uuid()")
        self.given()
        self.assertIn("public.t: uuid", self.rehearse(0, **inserting("n"))["not_compared"])
        self.assertEqual(differences(self.rehearse(1, **inserting("n + 1"))), {("public.t", "n"): ("1", "2")})
        self.assertEqual(differences(self.rehearse(1, **inserting("nextval('t_serial_seq')"))),
                         {("public.t", "n"): ("1", "(varies)")})
        self.rehearse(0, "--ignore", "t.n", **inserting("n + 1"))

    def test_counts_deleted_rows_and_swapped_values_differ(self):
        self.given(**sql("DELETE FROM bill WHERE tenant = 'a'"))
        self.site.sql("INSERT INTO bill VALUES ('a')")
        self.assertEqual(differences(self.rehearse(1, **sql("DELETE FROM bill WHERE tenant = 'b'"))),
                         {("public.bill (removed)", "tenant"): ('"a"', '"b"')})
        self.assertEqual(differences(self.rehearse(1, "--ignore", "bill", **billing(1))),
                         {("public.bill", "deleted"): ("1", None), ("public.bill", "updated"): (None, "1")})
        self.configure(**sql("UPDATE bill SET at = now(), amount = (tenant = 'a')::integer"))
        report = self.rehearse(1, **sql("UPDATE bill SET at = now(), amount = (tenant = 'b')::integer"))
        self.assertEqual(list(differences(report)), [("public.bill", "rows")])

    def test_truncate_is_noticed(self):
        self.given(**sql("SELECT 1"))
        self.assertEqual(self.rehearse(0, **sql("SELECT 2"))["without_writes"], 1)
        self.site.sql("CREATE FUNCTION wipe() RETURNS void LANGUAGE sql AS 'TRUNCATE bill'")
        self.assertIn(("public.bill", "truncated or altered"), differences(self.rehearse(1, **sql("SELECT wipe()"))))

    def test_a_large_table_is_searched_by_its_keys_and_up_to_a_bound(self):
        self.site.sql("ALTER TABLE bill SET (fillfactor = 10); INSERT INTO bill SELECT generate_series(1, 10000)")
        self.given(**billing(1))
        self.assertEqual(differences(self.rehearse(1, "--scan", "1MiB", **billing(2))),
                         {("public.bill", "amount"): ("1", "2")})
        elsewhere = sql("UPDATE bill SET amount = 1 WHERE tenant = 'b'")
        self.assert_inconclusive("raise --scan", "--scan", "1MiB", **elsewhere)
        self.rehearse(1, **elsewhere)

    def test_a_partition_is_read_with_the_rights_on_its_table(self):
        self.site.sql("DROP TABLE t; CREATE TABLE t (id text, tenant text, n integer) PARTITION BY LIST (n);"
                      "CREATE TABLE rest PARTITION OF t DEFAULT; GRANT INSERT ON t TO PUBLIC")
        self.given()
        self.assert_inconclusive("grant SELECT", **inserting(2))
        self.rehearse(0, "--ignore", "t", **inserting(2))
        self.site.sql("GRANT SELECT ON t TO PUBLIC")
        self.assertEqual(differences(self.rehearse(1, **inserting(2))), {("public.rest", "n"): ("1", "2")})

    def test_a_sum_that_changes_meanwhile_is_not_taken_for_a_serial(self):
        self.given(**billing("nextval('t_serial_seq')"))
        self.assert_inconclusive("amount changed between two runs", **billing("nextval('t_serial_seq') + 100"))

    def test_rows_that_a_daemon_commits_meanwhile_are_not_ours(self):
        self.given()
        self.site.sql("SELECT pg_advisory_lock(7)")
        new = self.configure("new", **sql(", i AS (INSERT INTO t (id, tenant, n) TABLE m RETURNING n) "
                                          "SELECT pg_advisory_xact_lock(7) FROM i"))
        rehearsal = self.site.spawn(self.site.build.inboxctl, "-c", self.site.config, "rehearse", "--new-config", new)
        self.until("EXISTS (SELECT FROM pg_stat_activity JOIN pg_locks USING (pid) "
                   "WHERE datname = current_database() AND NOT granted)")
        self.handle("ab", [1])
        self.site.sql("SELECT pg_advisory_unlock(7)")
        self.site.wait_for(lambda: rehearsal.poll() is not None)
        self.assertIn("1 same", rehearsal.log())
        self.assertNotIn("tenant", rehearsal.log())

    def test_a_locked_row_is_no_difference(self):
        self.given(handler_timeout="2s", **billing(1))
        self.site.sql("BEGIN; UPDATE bill SET amount = 5")
        self.assert_inconclusive("other transactions held its rows", **billing(1))

    def test_content_is_inert(self):
        self.given(["\x1b[2J\x9b\u202e"])
        for new in (billing(1), inserting("tenant::integer")):
            for form in ([], ["--json"]):
                done = self.ctl("rehearse", "--new-config", self.configure("new", **new), *form, status=1)
                self.assertIn("[2J", done.stdout)
                self.assertNotRegex(done.stdout + done.stderr, "[\x1b\x9b\u202e]")


class Effects(Rehearsal):
    def dump(self):
        """Leaves out the positions of sequences, which no rollback restores, and the random key of pg_dump."""
        text = run([postgres_program("pg_dump"), self.site.conninfo()]).stdout
        return re.sub(r"(?m)^(SELECT pg_catalog.setval|\\(un)?restrict).*", "", text)

    def test_a_dump_is_the_same_before_and_after(self):
        self.given(numbers=[1, -1], **PUBLISHING)
        self.until("NOT EXISTS (SELECT FROM messaging.outbox)")
        self.daemon.stop()
        before = self.dump()
        self.assertEqual(self.rehearse(1, **billing(5))["different"], 2)
        self.assertEqual(self.dump(), before)
        self.assertEqual(len(self.site.take("mail")), 1)

    def test_messages_delays_and_timeouts_are_compared(self):
        def calling(call, value):
            body = "jsonb_build_object('at', now(), 'of', $4::jsonb, 'n', 1)::text"
            return {"outbox": True, "options": and_call(call.replace("BODY", body).replace("?", value))}
        self.given()
        self.site.sql("SELECT messaging.set_timeout(n::text, '1 day', '', 'mail', '') FROM generate_series(1, 2) n")
        for call, subject, name in (
                ("publish('', 'mail', (BODY::jsonb || '{\"n\": ?}')::text)", "outbox (to /mail)", "body/n"),
                ("publish('', 'mail', BODY, '{\"delay\": \"? h\"}')", "outbox_delayed (to /mail)", "delay"),
                ("set_timeout('t?', '1 h', '', 'mail', BODY)", "outbox_delayed (to /mail)", "timeout"),
                ("cancel_timeout(left('?' || BODY, 1))", "outbox_delayed (removed)", "timeout")):
            self.configure(**calling(call, "1"))
            self.rehearse(0, **calling(call, "1"))
            # The id of a timeout's message is made from its name.
            ids = ("properties/headers/inboxd-sent-as", "properties/message_id") if "set_timeout" in call else ()
            self.assertEqual(list(differences(self.rehearse(1, **calling(call, "2")))),
                             [("messaging." + subject, each) for each in (*ids, name)])

    def test_no_endpoint_is_called(self):
        self.given()
        endpoint = self.endpoint()
        self.assert_inconclusive("outside call", "--programs", **endpoint.options)
        self.assertEqual(endpoint.calls, [])

    def test_a_program_starts_only_with_the_option_and_never_commits(self):
        self.given()
        mark = self.site.directory / "started"
        command = [sys.executable, "-c", f"open('{mark}', 'w')" + PROGRAM["command"][2]]
        new = self.configure("new", handler="exec", commit="real", options=PROGRAM | {"command": command})
        self.assertIn("add --programs", self.ctl("rehearse", "--new-config", new, status=os.EX_USAGE).stderr)
        self.assertFalse(mark.exists())
        self.assertEqual(self.json("rehearse", "--new-config", new, "--programs")["same"], 1)
        self.assertTrue(mark.exists())
        self.assert_once(1)

    def test_a_copy_answers_what_todays_rows_cannot(self):
        copy = self.site.create_database("_copy")
        self.site.connect(dbname=copy).cursor().execute(SCHEMA)
        self.site.ctl("migrate", "--conninfo", self.site.conninfo(dbname=copy))
        self.site.sql("ALTER TABLE t ADD UNIQUE (id)")
        self.given()
        self.assert_inconclusive("fails with both handlers", **inserting(2))
        report = self.rehearse(1, "--copy", self.site.conninfo(dbname=copy), **inserting(2))
        self.assertEqual(differences(report), {("public.t", "n"): ("1", "2")})


class Selection(Rehearsal):
    def test_a_fix_cures_failed_and_waiting_messages(self):
        self.given(numbers=[-1, -2, 1])
        self.site.sql("UPDATE messaging.parked SET state = 'waiting', next_at = now() + '1 h' "
                      "WHERE messaging.key_text(key) = 'a:-2'")
        report = self.rehearse(1, **inserting("abs(n)"))
        self.assertEqual({m["state"]: m["result"] for m in report["messages"]},
                         {"failed": "different", "waiting": "different", "done": "same"})
        found = differences(self.rehearse(1, "--outcome", "failed", **inserting("abs(n)")))
        self.assertEqual((found[None, "outcome"], found[None, "sqlstate"]), (("reject", "done"), ("23514", None)))
        self.site.sql("ALTER TABLE t ADD CONSTRAINT small CHECK (n < 9)")
        present, new = differences(self.rehearse(1, "--outcome", "failed", **inserting(9)))[None, "reason"]
        self.assertIn("t_n_check", present)
        self.assertIn("small", new)

    def test_an_old_version_runs_in_its_route(self):
        def routed(n):
            return {"order": {"entity": "json:/tenant", "version": "json:/n"}, "route": "json:/tenant", "options": None,
                    "routes": {"a": inserting(n), "b": inserting("n")}}
        self.given("ab", **routed("n"))
        self.handle("a", [2])
        self.assertEqual(differences(self.rehearse(1, "--key", "a:1", **routed(7))), {("public.t", "n"): ("1", "7")})
        self.rehearse(0, "--route", "b", **routed(7))

    def test_the_limit_does_not_count_replays_and_erased_messages(self):
        self.start()
        for tenant in "abcd":
            self.handle(tenant)
        self.ctl("replay", "--consumer", "c", "--yes")
        self.ctl("erase", "tenant=d", "--yes")
        for limit, keys, is_reached in ((2, ["b:0", "c:0"], True), (3, ["a:0", "b:0", "c:0"], False)):
            report = self.rehearse(0, "--limit", limit)
            self.assertEqual((column(report, "key"), report["limit_reached"]), (keys, is_reached))

    def test_omitted_parts_and_the_limit_are_said(self):
        self.given("ab", history=HISTORY | {"omit": "json:/sleep"}, **inserting("n"))
        text = self.ctl("rehearse", "--new-config", self.site.config, "--limit", 1, status=os.EX_DATAERR).stdout
        self.assertIn("history.omit: 1\nolder messages match too", text)

    def test_bad_input_gets_one_error(self):
        self.given()
        new = ("--new-config", self.site.config)
        other = self.site.configure({"consumers": {"d": {"queue": "q", "handler": "sql"}}}, name="other")
        for arguments, status, words in (
                ((), os.EX_USAGE, "add --new-config"),
                ((*new, "tenant=z"), os.EX_NOINPUT, "no done, failed or waiting message"),
                ((*new, "--outcome", "sent"), os.EX_USAGE, "done, failed or waiting"),
                ((*new, "--consumer", "x"), os.EX_CONFIG, 'no consumer "x"'),
                ((*new, "--scan", "much"), os.EX_USAGE, "takes a size"),
                ((*new, "--copy", self.site.conninfo(dbname=self.site.name + "_no")), os.EX_UNAVAILABLE, "--copy: "),
                (("--new-config", other), os.EX_CONFIG, 'has no consumer "c"'),
                (("--new-config", self.configure("bad", **inserting("nope"))), os.EX_CONFIG, "the new handler of"),
                (("--new-handler", "absent.so"), os.EX_NOINPUT, "cannot read absent.so"),
                (("--new-handler", other), os.EX_USAGE, "NAME.so")):
            done = self.ctl("rehearse", *arguments, status=status)
            self.assertEqual((done.stdout, done.stderr.count("inboxctl rehearse: ")), ("", 1))
            self.assertIn(words, done.stderr)


class Hidden(Rehearsal):
    def test_handlers_that_agree_on_rows_with_the_first_effect_are_not_the_same(self):
        """Each new handler forgets to charge for an upgrade, which it does not see on today's rows."""
        self.given(**billing(5))
        for text in (
                "UPDATE bill SET amount = amount + ? * (at IS NULL)::integer, at = '2030-01-01' WHERE tenant = 'a'",
                "INSERT INTO t (n) SELECT ? * count(*) FROM bill WHERE tenant = 'a' AND at IS NULL",
                "INSERT INTO bill VALUES ('a') ON CONFLICT (tenant) "
                "DO UPDATE SET amount = ? * (bill.at IS NULL)::int"):
            with self.subTest(text):
                self.configure(**sql(text.replace("?", "5")))
                self.assert_inconclusive("its first run may have changed", **sql(text.replace("?", "0")))

    def test_only_a_copy_from_before_the_message_shows_that_readers_agree(self):
        copy = self.site.create_database("_copy")
        session, conninfo = self.site.connect(dbname=copy).cursor(), self.site.conninfo(dbname=copy)
        session.execute(f"{SCHEMA}; {BILLS}")
        self.site.ctl("migrate", "--conninfo", conninfo)
        self.given(**billing("amount + n"))
        self.assertEqual(self.rehearse(0, "--copy", conninfo, **billing("n + amount"))["same"], 1)
        session.execute("SELECT messaging.claim('c', 'a:1')")
        self.assert_inconclusive("its first run may have changed", "--copy", conninfo, **billing("n + amount"))

    def test_the_check_of_a_foreign_key_is_no_reading(self):
        self.site.sql("ALTER TABLE t ALTER tenant SET NOT NULL, ADD FOREIGN KEY (tenant) REFERENCES bill")
        self.given()
        self.assertEqual(self.rehearse(0, **inserting("n"))["same"], 1)

    def test_a_time_is_compared_by_its_distance_from_now(self):
        def due(days):
            return sql(f"INSERT INTO t (id, at) VALUES ('2030-02-30T00:00:00.5Z', now() + '{days} days')")
        self.given(**due(7))
        self.rehearse(0, **due(7))
        self.assertEqual(differences(self.rehearse(1, **due(14))),
                         {("public.t", "at from now"): ('"10080 min"', '"20160 min"')})

    def test_a_deferred_trigger_is_compared(self):
        self.site.sql("""
            CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS
              $$ BEGIN INSERT INTO bill (tenant) VALUES (current_setting('app.user')); RETURN NULL; END $$;
            CREATE CONSTRAINT TRIGGER audit AFTER INSERT ON t INITIALLY DEFERRED
              FOR EACH ROW EXECUTE FUNCTION audit()""")
        text = "INSERT INTO t (id) SELECT id FROM m, set_config('app.user', '%s', true)"
        self.given(**sql(text % "ann"))
        self.site.sql("DELETE FROM bill")
        self.assertIn(('"ann"', '"bob"'), differences(self.rehearse(1, **sql(text % "bob"))).values())

    def test_a_statement_that_finds_no_row_is_inconclusive_beside_one_that_writes(self):
        text = (", u AS (UPDATE bill SET amount = %s WHERE tenant = 'a' AND amount = 0) "
                "INSERT INTO t (id) SELECT id FROM m")
        self.given(**sql(text % 1))
        self.assert_inconclusive("found no row to write", **sql(text % 100))

    def test_a_row_that_is_deleted_behind_a_savepoint_is_not_the_same(self):
        self.site.sql("""CREATE FUNCTION remove(name text) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
            PERFORM FROM bill WHERE tenant = name FOR UPDATE;
            BEGIN DELETE FROM bill WHERE tenant = name; EXCEPTION WHEN division_by_zero THEN END; END $$""")
        self.given(**sql("SELECT remove('none')"))
        self.restart(**sql("SELECT remove('a')"))
        done = self.ctl("rehearse", "--new-config", self.configure("new", **sql("SELECT remove('b')")), status=None)
        self.assertIn(done.returncode, (1, os.EX_DATAERR), done.stdout)
