# SPDX-License-Identifier: MIT
"""A handler may take the role of an end user, who has no right on inboxd's schema."""
import itertools
import os
import signal
import unittest

from harness import administer
from harness.poolers import pgbouncer, start_pgbouncer
from steps import DEFERRED, EXEC, Steps

WAYS = ["SET LOCAL ROLE {}", "SET ROLE {}", "SELECT set_config('role', '{}', true)", "SELECT become('{}')",
        "SET LOCAL SESSION AUTHORIZATION {}", "SET SESSION AUTHORIZATION {}"]
BECOME = """CREATE FUNCTION switch(who text) RETURNS text LANGUAGE sql RETURN set_config('role', who, true);
    CREATE FUNCTION become(who text) RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN switch(who); END'"""
# These host functions reach the database.  A step of steps.c has the number of its rows and of its publications.
FUNCTIONS = {"exec": (1, 0), "queue": (1, 0), "execute": (1, 0), "prepare": (0, 0), "copy": (1, 0),
             "publish": (0, 1), "publish_value": (0, 1), "set_timeout": (0, 1), "cancel_timeout": (0, 0),
             "set_result": (0, 0), "set_result_value": (0, 0),
             "SAVEPOINT s\npublish\nfail\nROLLBACK TO s": (0, 0)}
OF_PROGRAMS = {"exec": (1, 0), "publish": (0, 1), "set_result": (0, 0)}
ALL_PARTS = {"history": {"keep": "1d"}, "order": {"entity": "header:entity", "version": "header:version"}}
PATH = "public, pg_temp"
# Each tenth commit leaves a role and a path.  With another path, the server looks up inboxd's functions again.
SURPRISE = """CREATE FUNCTION surprise() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        PERFORM set_config('role', '{}', false), set_config('search_path', '{}', false)
        WHERE (SELECT count(*) FROM plain) % 10 = 0;
        RETURN NULL; END $$;
    CREATE CONSTRAINT TRIGGER surprise AFTER INSERT ON plain INITIALLY DEFERRED
    FOR EACH ROW EXECUTE FUNCTION surprise()"""


class Roles(unittest.TestCase):
    maxDiff = None

    def check(self, consumer, functions, timing="DEFERRED", ways=WAYS):
        """Each function is the last step of one message, and is followed by a statement in another one."""
        site = self.enterContext(Steps("roles"))
        user = site.role("_user")
        administer(f"ALTER ROLE {site.name} SUPERUSER")  # Only a superuser may change the session's user.
        site.sql(BECOME + ";" + DEFERRED % timing)
        site.prepare({"work": consumer})
        site.ctl("migrate")
        first = [f"SET LOCAL search_path = {PATH}", *(["SET CONSTRAINTS ALL DEFERRED"] if timing != "DEFERRED" else [])]
        rows, published = [], 0
        for way in ways:
            for function, (n_rows, n_published) in functions.items():
                for rest in [], ["exec"]:
                    id = site.send("work", *first, way.format(user), "exec", function, *rest)
                    rows += [(id, user, PATH)] * (1 + n_rows + len(rest))
                    published += n_published
            site.send("work", id=id)  # This copy has other content.
        daemon = site.start()
        site.settle(daemon, "work")
        site.sql("SELECT messaging.parked_discard(id) FROM messaging.parked_view WHERE state = 'mismatch'")
        daemon.wait_for(lambda: not site.sql("SELECT FROM messaging.parked_view WHERE state = 'waiting' UNION ALL "
                                             "SELECT FROM messaging.timeout_view UNION ALL "
                                             "SELECT FROM messaging.outbox_view"), "the end of all work")
        self.assertEqual(site.sql("SELECT key, detail FROM messaging.parked_view WHERE state <> 'discarded'"), [])
        self.assertNotIn("42501", daemon.log())
        self.assertCountEqual(site.sql("TABLE effect"), rows)
        self.assertCountEqual(site.sql("TABLE committed"), rows)
        self.assertEqual(site.queued("sink"), published)

    def test_each_function_works_in_a_transaction_of_its_own(self):
        self.check({"handler": "steps"}, FUNCTIONS)

    def test_each_function_works_with_a_history_and_versions(self):
        self.check({"handler": "steps", **ALL_PARTS}, FUNCTIONS)

    def test_each_function_works_in_batches(self):
        self.check({"handler": "steps", "batch": {"max": 5}, **ALL_PARTS}, FUNCTIONS)

    def test_a_trigger_that_the_handler_has_deferred_gets_its_role(self):
        self.check({"handler": "steps", **ALL_PARTS}, {"set_result": (0, 0)}, "IMMEDIATE")

    def test_each_function_works_beside_the_raw_connection(self):
        self.check({"handler": "raw_steps", **ALL_PARTS}, {**FUNCTIONS, "conn": (1, 0), "publish\nconn": (1, 1)})

    def test_a_program_commits_at_the_end(self):
        self.check({**EXEC, "commit": "at_end", **ALL_PARTS}, OF_PROGRAMS)

    def test_a_program_commits_in_batches(self):
        self.check({**EXEC, "commit": "at_end", "batch": {"max": 5}, **ALL_PARTS}, OF_PROGRAMS)

    def test_a_program_has_real_commits(self):
        self.check({**EXEC, "commit": "real", **ALL_PARTS}, OF_PROGRAMS)

    def test_a_role_that_a_trigger_leaves_now_and_then_is_reset_in_the_same_session(self):
        for path, is_pooled, at_once in itertools.product(("public", "pg_catalog"), (False, True), (1, 7)):
            with self.subTest(path=path, is_pooled=is_pooled, at_once=at_once), Steps("surprise") as site:
                user = site.role("_user")
                administer(f"GRANT {user} TO {site.name}")
                site.sql(SURPRISE.format(user, path))
                conninfo = site.conninfo(port=start_pgbouncer(
                    site, pgbouncer("1.24"), pool_mode="transaction").port) if is_pooled else site.conninfo()
                site.prepare({"work": {"handler": "steps"}}, database={"conninfo": conninfo})
                site.ctl("migrate")
                daemon = site.start().wait_until_ready()
                worker, = daemon.pids("worker")
                for _ in range(21 // at_once):
                    os.kill(worker, signal.SIGSTOP)
                    for _ in range(at_once):
                        site.send("work", "exec", "INSERT INTO plain (id) SELECT 'row'")
                    os.kill(worker, signal.SIGCONT)
                    site.settle(daemon, "work")
                self.assertEqual(site.sql("SELECT who, path, count(*) FROM effect GROUP BY 1, 2"),
                                 [(site.name, '"$user", public', 21)])
                self.assertNotRegex(daemon.log(), "level=(warning|error)")
