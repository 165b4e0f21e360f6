# SPDX-License-Identifier: MIT
"""Tests that commits share a flush only on request, and that kept statements change no result."""
import json

from author import Author, plugin
from harness import run
from harness.servers import query

# A deferred trigger runs behind inboxd's last statement, so it sees how the transaction commits.
LEVELS = """
CREATE TABLE level (name text); CREATE TABLE noted (n int);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
  $$ BEGIN INSERT INTO level SELECT current_setting('synchronous_commit'); RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER note AFTER INSERT ON noted INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note()"""
NOTE = 'inboxd_queue(in, "INSERT INTO noted VALUES (1)");'
TENANT = "CREATE FUNCTION tenant() RETURNS int LANGUAGE {} AS $$ {} $$; "
READ = "current_setting('app.tenant')::int"
FALSE, HONEST = TENANT.format("sql IMMUTABLE", f"SELECT {READ}"), TENANT.format("sql STABLE", f"SELECT {READ}")
DEFAULT = "ALTER TABLE t ALTER got SET DEFAULT tenant()"
INSERT = "INSERT INTO t (wanted) VALUES ($1)"
# Each has a schema, and a statement that stores the tenant of its message.
WAYS = {
    "call": (FALSE, "INSERT INTO t VALUES ($1, tenant())"),
    "default": (TENANT.format("plpgsql IMMUTABLE", f"BEGIN RETURN {READ}; END") + DEFAULT, INSERT),
    "domain": (FALSE + "CREATE DOMAIN d AS int DEFAULT tenant(); ALTER TABLE t ALTER got TYPE d", INSERT),
    "view": (FALSE + "CREATE VIEW a AS SELECT tenant(); CREATE VIEW b AS TABLE a", "INSERT INTO t SELECT $1, * FROM b"),
    "policy": (FALSE + "CREATE TABLE p AS SELECT generate_series(0, 2) AS n; CREATE POLICY p ON p USING (n = tenant());"
               "ALTER TABLE p ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY",
               "INSERT INTO t SELECT $1, n FROM p"),
    "inlined": (FALSE + "CREATE FUNCTION f() RETURNS int LANGUAGE sql STABLE AS 'SELECT tenant()'",
                "INSERT INTO t VALUES ($1, f())"),
    "callee": (HONEST + "CREATE FUNCTION f() RETURNS int IMMUTABLE RETURN tenant()", "INSERT INTO t VALUES ($1, f())"),
    "quoted": (FALSE + """ALTER FUNCTION tenant RENAME TO "Tenant";
               CREATE FUNCTION f() RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT "Tenant"()' """,
               "INSERT INTO t VALUES ($1, f())"),
    "table": (f"CREATE VIEW v AS SELECT {READ} AS n;" + TENANT.format("sql IMMUTABLE", "SELECT n FROM v") + DEFAULT,
              INSERT),
}
OPERATOR = (f"CREATE FUNCTION plus(int) RETURNS int IMMUTABLE RETURN $1 + {READ};"
            "CREATE OPERATOR !! (FUNCTION = plus, RIGHTARG = int)", "INSERT INTO t VALUES ($1, !! 0)")


class Case(Author):
    def check(self):
        return run([self.site.build.inboxd, "--check", "--connect", "-c", self.site.config]).stdout

    def fill(self, count, queue="c"):
        for _ in range(count):
            self.sent += 1
            self.site.publish(queue, json.dumps({"n": self.sent % 3}), message_id=f"m{self.sent}")

    def as_superuser(self, statement):
        query(self.site.connect("postgres"), statement)


class Flush(Case):
    def begin(self, code=NOTE, **consumer):
        self.site.sql(LEVELS)
        self.compile(plugin(code))
        self.configure(workers=1, **consumer)
        self.start()

    def levels(self):
        """Returns how the transactions of a backlog commit."""
        self.site.sql("TRUNCATE level")
        self.fill(100)
        self.site.settle(self.daemon, "c")
        return {name for name, in self.site.sql("TABLE level")}

    def test_each_commit_waits_for_the_disk_whatever_the_role_says(self):
        self.site.sql("ALTER ROLE CURRENT_USER SET synchronous_commit = off")
        self.begin()
        self.assertEqual(self.levels(), {"on"})
        self.assertIn("each commit waits for the disk", self.check())

    def test_the_option_shares_the_flush(self):
        self.begin(batch={"share_flush": True})
        self.daemon.wait_for(lambda: "off" in self.levels(), "a shared flush")

    def test_remote_apply_of_the_role_holds_for_each_commit(self):
        self.site.sql("ALTER ROLE CURRENT_USER SET synchronous_commit = remote_apply")
        self.begin()
        self.assertEqual(self.levels(), {"remote_apply"})
        self.assertNotIn("remote_apply", "".join(
            f["text"] for f in self.json("doctor", status=None) if f["check"] == "settings"))

    def test_so_does_that_of_the_handler(self):
        self.begin(NOTE + 'inboxd_queue(in, "SET LOCAL synchronous_commit = remote_apply");')
        self.assertEqual(self.levels(), {"remote_apply"})

    def test_so_does_the_option(self):
        self.site.sql(LEVELS)
        self.site.configure({"database": {"conninfo": self.site.conninfo(), "synchronous_commit": "remote_apply"},
                             "consumers": {"c": {"queue": "c", "handler": "sql",
                                                 "options": {"statement": "INSERT INTO noted VALUES (1)"}}}})
        self.start()
        self.assertEqual(self.levels(), {"remote_apply"})


class Statements(Case):
    def consumer(self, name, schema, statement):
        """Makes a schema of this name, and returns a consumer that sets a tenant and runs the statement there."""
        self.site.sql(f'CREATE SCHEMA "{name}"; SET search_path = "{name}"; CREATE TABLE t (wanted int, got int);'
                      f"{schema}; RESET search_path")
        statements = ["SELECT set_config('app.tenant', $1, true)", statement]
        return {"queue": name, "handler": "sql", "workers": 1, "database": name,
                "options": {"statements": statements, "parameters": ["json:/n"]}}

    def begin(self, ways):
        self.site.declare(*ways)
        self.site.configure({
            "database": None,
            "databases": {name: {"conninfo": self.site.conninfo(options=f"-csearch_path={name}")} for name in ways},
            "consumers": {name: self.consumer(name, *way) for name, way in ways.items()}})
        self.start()

    def wrong_rows(self, name):
        self.site.sql(f'DELETE FROM "{name}".t')
        for _ in range(3):
            self.fill(12, name)
            self.site.settle(self.daemon, name)
        return 36 - self.site.value(f'SELECT count(*) FROM "{name}".t WHERE got = wanted')

    def kept(self, name):
        """Returns whether the statement of PLANS has had generic plans, and more than five custom ones."""
        return self.site.sql(f'SELECT generic > 0, custom > 5 FROM "{name}".kept ORDER BY n DESC LIMIT 1')

    def test_no_plan_keeps_the_result_of_a_function_that_is_wrongly_immutable(self):
        self.begin(WAYS)
        self.assertEqual({name: self.wrong_rows(name) for name in WAYS}, dict.fromkeys(WAYS, 0))
        self.assertRegex(self.check(), r"wrongly IMMUTABLE: .*call.tenant\(\) uses current_setting")

    def test_nor_of_an_operator(self):
        self.begin({"operator": OPERATOR})
        self.assertEqual(self.wrong_rows("operator"), 0)

    def test_nor_if_it_appears_later(self):
        self.begin({"altered": (HONEST + DEFAULT, INSERT),
                    "added": (FALSE + f"ALTER TABLE t ALTER got SET DEFAULT {READ}", INSERT)})
        self.assertEqual((self.wrong_rows("altered"), self.wrong_rows("added")), (0, 0))
        self.site.sql(f"ALTER FUNCTION altered.tenant IMMUTABLE; SET search_path = added; {DEFAULT}")
        self.assertEqual((self.wrong_rows("altered"), self.wrong_rows("added")), (0, 0))

    PLANS = ("""CREATE TABLE kept (n serial, generic int, custom int);
                CREATE FUNCTION slug(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN -- not now()
                  IF $1 < 0 THEN RAISE 'no such user'; END IF;
                  RETURN length(public.unaccent(format('%s', $1))) + extract(day FROM date '2027-01-01'); END $$""",
             "INSERT INTO kept (generic, custom) SELECT generic_plans, custom_plans FROM pg_prepared_statements "
             "WHERE statement LIKE 'INSERT INTO kept%' AND slug($1) = 2")

    def test_statements_with_honest_functions_stay_prepared(self):
        self.as_superuser("CREATE EXTENSION unaccent; CREATE EXTENSION citext")
        self.begin({"honest": self.PLANS})
        self.assertNotIn("IMMUTABLE", self.check())
        self.site.sql(FALSE)  # No statement reaches it.
        self.wrong_rows("honest")
        self.assertEqual(self.kept("honest"), [(True, False)])

    def test_plan_cache_mode_of_the_role_outlasts_the_cleaning(self):
        self.as_superuser("CREATE EXTENSION unaccent")
        self.site.sql("ALTER ROLE CURRENT_USER SET plan_cache_mode = force_custom_plan")
        self.begin({"custom": self.PLANS})
        self.wrong_rows("custom")
        self.assertEqual(self.kept("custom"), [(False, True)])
