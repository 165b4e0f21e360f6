# SPDX-License-Identifier: MIT
"""Tests what managed servers demand: short-lived tokens, no fsync, and streams that withhold messages."""
import gzip
import json
import os
import secrets
import signal
import unittest
from pathlib import Path

from harness import Site, console, run
from harness.consumers import PROGRAM, SCHEMA, SQL
from harness.servers import administer


class Case(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Site("managed"))
        self.site.sql(SCHEMA)
        self.configure()
        self.site.ctl("migrate")

    def configure(self, consumer={}, **options):
        self.site.configure({"consumers": {"c": {"queue": "q", "topology": {}, "handler": "sql", "options": SQL,
                                                 **consumer}}, **options})

    def send(self):
        self.site.publish("q", {"id": "a", "tenant": "", "n": 1, "sleep": 0}, message_id=secrets.token_hex())


class Tokens(Case):
    def rotate(self, size):
        part = secrets.token_hex(5)
        self.token = part * (size // 10)
        (self.site.directory / "token").write_text(self.token + "\n")
        administer(f"ALTER ROLE {self.site.name} PASSWORD %s", self.token)
        console(f'rabbit_auth_backend_internal:change_password(<<"{self.site.name}">>, '
                f'binary:copy(<<"{part}">>, {size // 10}), <<"test">>)')

    def add_broker_user(self):
        name = f'<<"{self.site.name}">>'
        console(f'rabbit_auth_backend_internal:add_user({name}, <<"x">>, <<"test">>), rabbit_auth_backend_internal:'
                f'set_permissions({name}, {name}, <<".*">>, <<".*">>, <<".*">>, <<"test">>)')
        self.addCleanup(console, f'rabbit_auth_backend_internal:delete_user({name}, <<"test">>)')
        return name

    def test_each_login_takes_a_new_token(self):
        site, name = self.site, self.add_broker_user()
        self.rotate(3500)
        self.configure({"handler": "exec", "commit": "real", "options": {"command": [
                            "psql", "-c", "INSERT INTO t (id) VALUES ('a')"]}},
                       broker={"user": site.name, "password_command": 'cat "$TOKEN_FILE"'},
                       database={"password_command": ["cat", site.directory / "token"]})
        daemon = site.start(TOKEN_FILE=str(site.directory / "token")).wait_until_ready()
        self.rotate(3500)
        self.send()  # Only the program logs in.
        daemon.wait_for(lambda: site.count("messaging.inbox") == 1)
        self.rotate(3500)
        site.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = user AND "
                 "pid <> pg_backend_pid()")
        console(f'rabbit_networking:close_all_user_connections({name}, "test")')
        self.send()
        daemon.wait_for(lambda: site.count("t") == 2)
        self.assertNotIn(self.token[:20], daemon.log())

    def start_job(self, between, command):
        """The job has two logins, and a shell command between them."""
        insert = "psql -c 'INSERT INTO t (id) VALUES (random())'"
        self.add_broker_user()
        self.rotate(10)
        options = {"command": ["sh", "-ec", f"{insert}; {between}; {insert}"], "directory": self.site.directory}
        self.configure({"handler": "exec", "commit": "real", "handler_timeout": "12s", "options": options,
                        "retry": {"immediate": 0, "delays": []}},
                       database={"password_command": f"cd {self.site.directory}; {command}", "connect_timeout": "30s"})
        return self.site.start().wait_until_ready()

    def assert_job_is_done(self, daemon):
        daemon.wait_for(lambda: self.site.count("messaging.inbox") or self.site.count("messaging.parked"))
        self.assertEqual((self.site.count("t"), self.site.count("messaging.parked")), (2, 0))

    def test_a_job_gets_a_new_token_when_the_last_one_is_refused(self):
        daemon = self.start_job("""psql -c "ALTER ROLE current_user PASSWORD 'new'"; echo new >token""",
                                "sleep 0.3; cat token")
        self.send()
        self.assert_job_is_done(daemon)

    def test_a_job_goes_on_with_the_last_token_while_the_command_hangs(self):
        daemon = self.start_job("touch hang; sleep 1", "[ -e hang ] && sleep 600; cat token")
        self.send()
        self.assert_job_is_done(daemon)

    def test_a_refused_token_costs_no_attempt(self):
        daemon = self.start_job("true", "cat token")
        administer(f"ALTER ROLE {self.site.name} PASSWORD 'new'")
        self.send()
        daemon.wait_for(lambda: "28P01" in daemon.log() or self.site.count("messaging.parked"))
        self.rotate(10)
        self.assert_job_is_done(daemon)

    def test_the_command_has_neither_a_workers_memory_limit_nor_a_schedules_time_zone(self):
        seen = self.site.directory / "seen"
        command = f'echo "$(ulimit -d) $TZ" >>{seen}; echo {os.environ["INBOXD_TEST_PGPASSWORD"]}'
        self.configure({"options": {"statement": "SELECT"}}, database={"password_command": command},
                       schedules={"s": {"cron": "* * * * * *", "routing_key": "q", "time_zone": "Asia/Tokyo"}})
        self.site.start(TZ="UTC").wait_for(lambda: self.site.count("messaging.inbox"))
        publisher = "pg_stat_activity WHERE usename = user AND application_name = 'inboxd publisher'"
        self.site.sql(f"SELECT pg_terminate_backend(pid, 60000) FROM {publisher}")
        self.site.wait_for(lambda: self.site.count(publisher))
        self.assertEqual(set(seen.read_text().splitlines()), {run(["sh", "-c", "ulimit -Hd"]).stdout.strip() + " UTC"})

    def test_processes_that_log_in_together_share_one_run(self):
        site, password = self.site, os.environ["INBOXD_TEST_PGPASSWORD"]
        command = (f"cd {site.directory}; echo $PPID >>runs; until [ -e go$PPID -o -e go ]; do sleep 0.05; done; "
                   f"echo {password}")
        consumers = {name: {"queue": name, "topology": {}, "handler": "sql", "options": SQL} for name in "abcdef"}
        self.configure(consumers=consumers, database={"password_command": command, "connect_timeout": "80s"})
        daemon, runs = site.start(), site.directory / "runs"

        def are_waiting(n):
            """The listener and each connection to it have a line."""
            return Path("/proc/net/unix").read_text().count(f"@inboxd-command-{daemon.pid}-") == n

        daemon.wait_for(lambda: are_waiting(7) and runs.exists() and runs.read_text())
        [first] = runs.read_text().split()
        os.kill(int(first), signal.SIGKILL)
        daemon.wait_for(lambda: len(runs.read_text().split()) > 1 and are_waiting(7))
        [_, second] = runs.read_text().split()

        # A process may go on to log in once more, so runs cannot be counted.  But no other one's run ends.
        self.addCleanup((site.directory / "go").touch)
        (site.directory / f"go{second}").touch()
        sessions = set()

        def have_all_logged_in():
            sessions.update(site.sql("SELECT application_name, pid FROM pg_stat_activity WHERE usename = user AND "
                                     "application_name ~ '^inboxd ([a-f]|janitor)$'"))
            return len(sessions) >= 7

        daemon.wait_for(have_all_logged_in)

    def test_a_token_may_have_64_kib(self):
        administer(f"ALTER ROLE {self.site.name} PASSWORD %s", "0" * 65536)
        self.configure(database={"password_command": "printf '%065536d\\r\\n' 0"})
        self.site.ctl("parked", "list")

    def test_the_broker_takes_64_kib_with_the_setting_that_the_error_names(self):
        self.add_broker_user()
        self.rotate(65530)
        token = {"password_command": ["cat", self.site.directory / "token"]}
        self.configure(broker={"user": self.site.name, **token}, database=token)
        check = [self.site.build.inboxd, "-c", self.site.config, "--check", "--connect"]
        self.assertIn("initial_frame_max", run(check, 69).stderr)
        if '"3.' in console("rabbit_misc:version()"):
            self.skipTest("this RabbitMQ lacks that setting")
        console("application:set_env(rabbit, initial_frame_max, 131072)")
        run(check)

    def test_a_failed_command_is_explained(self):
        for command, said in [("echo not logged in >&2; exit 3", "not logged in"), ("true", "is empty"),
                              (["/missing", "token"], "No such file"), ("yes", "more than"), ("sleep 600", "within")]:
            with self.subTest(command):
                self.configure(database={"password_command": command, "connect_timeout": "2s"})
                errors = run([self.site.build.inboxd, "-c", self.site.config, "--check", "--connect"], 78).stderr
                self.assertRegex(errors, f"password_command.*{said}")

    def test_the_check_gives_the_command_the_variables_of_a_worker(self):
        self.configure(database={"conninfo": self.site.conninfo("${WHO}"), "password_command": 'set -u; echo "$WHO"'})
        check = [self.site.build.inboxd, "-c", self.site.config, "--check", "--connect"]
        self.assertIn("WHO", run(["env", f"WHO={self.site.name}", *check], 78).stderr)

    def test_another_login_keeps_the_configured_schema(self):
        self.configure(database={"schema": "other"})
        self.site.sql("DROP SCHEMA messaging CASCADE")  # Beside an inbox, migrate would ask for --schema.
        self.site.ctl("migrate", "--conninfo", self.site.conninfo())
        self.assertEqual(self.site.count("other.inbox"), 0)


class Neon(Case):
    def errors(self):
        found = json.loads(self.site.ctl("doctor", "--json", status=None).stdout)
        return "\n".join(each["text"] for each in found if each["level"] == "error")

    def test_only_neon_may_run_without_fsync(self):
        """The test's server has no fsync.  The setting of the role stands for that of Neon's extension."""
        self.assertIn("fsync is off", self.errors())
        administer(f"ALTER ROLE {self.site.name} SET neon.timeline_id = 'b93d'")
        self.assertEqual(self.errors(), "")
        self.configure(database={"synchronous_commit": "local"})
        self.assertIn("on Neon a local commit is not durable", self.errors())


class Limits(Case):
    def test_a_stream_that_grows_without_deliveries_is_a_warning(self):
        self.configure({"topology": {"type": "stream"}, "handler": "exec", "options": PROGRAM})
        daemon = self.site.start().wait_until_ready()
        records = 5 * b"\0\0\0\7\0\x53\x75\xa0\2{}"
        console(f'{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"{self.site.name}">>, queue, <<"q">>)), '
                f"osiris:write(amqqueue:get_pid(Q), undefined, 0, "
                f"{{batch, 5, 1, {len(records)}, list_to_binary({list(gzip.compress(records))})}})")
        daemon.wait_for(lambda: "event=stream_withheld" in daemon.log() or "unable to deliver" in daemon.log())
        if "unable to deliver" in daemon.log():
            self.skipTest("this RabbitMQ closes the connection instead")
        for command in "status", "doctor":
            self.assertIn("compressed sub-entries", daemon.ctl(command, status=None).stdout)
