# SPDX-License-Identifier: MIT
"""A later file overrides an earlier one, and a command needs only the variables that it uses."""
import json
import os
import re
import unittest

from harness import Site, run

INSERT = {"statement": "INSERT INTO t VALUES ($1)", "parameters": ["routing_key:2"]}


class Environments(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Site("environments"))
        self.site.sql("CREATE TABLE t (what text); CREATE TYPE pair AS (a integer)")
        self.site.bind("q", "devices")
        self.consumer = {"queue": "q", "handler": "sql", "options": INSERT, "retry": {"immediate": 0, "delays": []}}
        self.site.configure({"consumers": {"c": self.consumer}})
        self.site.ctl("migrate")

    def write(self, name, content):
        (self.site.directory / name).write_text(json.dumps(content))
        return self.site.directory / name

    def attempt(self, message, *options, status=0):
        return self.site.ctl(*options, "try", "c", self.write("m.json", message), status=status)

    def test_a_further_file_holds_for_the_daemon_and_over_a_reload(self):
        self.site.configure({"consumers": {"c": self.consumer, "mail": {"queue": "${MAIL}", "handler": "missing"}},
                             "schedules": {"tick": {"cron": "* * * * * *", "routing_key": "q"}}})
        later = {"consumers": {"mail": {"enabled": "${ON:-false}"}}, "schedules": {"tick": {"enabled": False}}}
        files = "-c", self.site.config, "-c", self.write("staging.yaml", later)
        daemon = self.site.spawn(self.site.build.inboxd, *files)
        for n, (parameter, value) in enumerate([("routing_key:2", "lamp"), ("routing_key:4", None)]):
            later["consumers"]["c"] = {"options": {"parameters": [parameter]}}
            self.write("staging.yaml", later)
            self.site.wait_for(lambda: self.site.ctl(*files[2:], "reload", status=None).returncode == 0, "a reload")
            self.site.publish("hall.lamp.on", "", "devices", message_id=str(n))
            self.assertEqual(daemon.wait_for(lambda: self.site.sql("DELETE FROM t RETURNING what")), [(value,)])

    def test_each_command_names_only_a_variable_that_it_needs(self):
        plugin = {"queue": "other", "handler": "sql", "options": {"statement": "SELECT '${TOKEN}'"}}
        later = "-c", self.write("later.yaml", {"broker": {"uri": "${BROKER}"}, "web": {"listen": "${WEB}"},
                                                "consumers": {"other": plugin}})
        message = {"properties": {"message_id": "m"}}
        for command in ["migrate"], ["parked", "list"], ["consumers"]:
            self.site.ctl(*later, *command)
        self.attempt(message, *later)
        for command, name in ((["publish", "c", "-m", "{}"], "BROKER"), (["consumers", "accept", "c"], "BROKER"),
                              (["try", "other", self.write("m.json", message)], "TOKEN")):
            self.assertRegex(self.site.ctl(*later, *command, status=os.EX_CONFIG).stderr,
                             f"later.yaml:1: environment variable {name} is not set")
        said = run([self.site.build.inboxd, "-c", self.site.config, *later, "--check"], os.EX_CONFIG).stderr
        self.assertRegex(said, "(?s)BROKER.*WEB.*TOKEN")
        later = "-c", self.write("later.yaml", {"database": {"conninfo": "${DATABASE}"}})
        self.assertIn("DATABASE is not set", self.site.ctl(*later, "parked", "list", status=os.EX_CONFIG).stderr)
        self.site.ctl(*later, "parked", "list", "--conninfo", self.site.conninfo())

    def test_a_command_with_other_files_does_not_reach_the_daemon(self):
        staging, other = ("-c", self.write("staging.yaml", {})), ("-c", self.write("other.yaml", {}))
        for files in (), staging:
            daemon = self.site.spawn(self.site.build.inboxd, "-c", self.site.config, *files)
            self.site.wait_for(lambda: self.site.ctl(*files, "status", status=None).returncode == 0, "the daemon")
            self.site.ctl("status")
            for wrong in other, staging + other:
                for command in ["status"], ["reload"], ["rollback", "c"]:
                    self.assertIn("has other files", self.site.ctl(*wrong, *command, status=os.EX_UNAVAILABLE).stderr)
            daemon.stop()

    def test_a_reload_does_not_pretend_to_change_a_variable(self):
        statement = "SELECT '${OLD:-a}${OLD:-a}${NEW:-b}'"
        self.site.configure({"consumers": {"c": self.consumer | {"options": {"statement": statement}}}})
        self.site.start(OLD="1").wait_until_ready()
        inboxd, inboxctl = ([program, "-c", self.site.config]
                            for program in (self.site.build.inboxd, self.site.build.inboxctl))
        for variables, names in ({"OLD": "1"}, []), ({"OLD": "2"}, ["OLD"]), ({"OLD": "1", "NEW": "1"}, ["NEW"]):
            for command, is_reload in (([*inboxd, "--check", "--reload"], True), ([*inboxctl, "reload"], True),
                                       ([*inboxd, "--check"], False), ([*inboxctl, "doctor"], None)):
                status = None if is_reload is None else os.EX_CONFIG if names and is_reload else 0
                done = run(command, status, env=self.site.environment | variables)
                self.assertEqual(re.findall(r"(\w+) has another value", done.stdout + done.stderr), names, command)
        self.assertIn("OLD has another value", self.site.ctl("reload").stderr)

    def test_no_program_gets_a_variable_that_any_file_names(self):
        seen, message = self.site.directory / "seen", {"properties": {"message_id": "m"}}
        program = {"queue": "q", "handler": "exec", "unprotected": "allow",
                   "options": {"command": ["sh", "-c", f"env >{seen}.new; mv {seen}.new {seen}"]}}
        self.site.configure({"consumers": {"c": program, **{
            name: {"queue": name, "handler": "sql", "options": {"statement": f"SELECT '${{{name.upper()}}}'"}}
            for name in ("used", "gone", "changed")}}})
        self.site.declare("used", "changed")
        later = "-c", self.write("later.yaml", {"consumers": {"gone": {"enabled": False},
                                                              "changed": {"options": {"statement": "SELECT"}}}})
        self.site.environment.update(USED="secret", GONE="secret", CHANGED="secret", OTHER="plain")

        def by_daemon():
            self.site.spawn(self.site.build.inboxd, "-c", self.site.config, *later)
            self.site.publish("q", "", message_id="m")

        for start in (lambda: self.attempt(message, *later), by_daemon, lambda: self.site.ctl(
                *later, "try", "--process", self.write("p.json", [{"to": "c", "message": message}]))):
            start()
            self.site.wait_for(seen.exists, "the program")
            self.assertIn("OTHER=plain", seen.read_text())
            self.assertNotIn("=secret", seen.read_text())
            seen.unlink()

    def test_a_misspelt_name_turns_nothing_off_silently(self):
        for section in "consumers", "schedules":
            later = self.write("later.yaml", {section: {"mial": {"enabled": False}}})
            self.assertIn('"mial" is turned off, but no file defines it',
                          run([self.site.build.inboxd, "-c", self.site.config, "-c", later, "--check"],
                              os.EX_CONFIG).stderr)

    def test_doctor_finds_an_outbox_that_nobody_publishes(self):
        self.site.sql("SELECT messaging.publish('', 'q', 'x'); UPDATE messaging.outbox SET next_at = '2001-01-01'")
        for outbox in False, True:
            self.site.configure({"consumers": {"c": self.consumer | {"outbox": outbox}}})
            self.assertEqual("overdue (1)" in self.site.ctl("doctor", status=None).stdout, not outbox)

    def test_an_outbox_needs_no_consumer(self):
        self.site.configure({"consumers": {}, "database": {"conninfo": self.site.conninfo(), "outbox": True}})
        run([self.site.build.inboxd, "-c", self.site.config, "--check"])

    def test_the_directory_of_a_program_begins_beside_its_file(self):
        (self.site.directory / "work").mkdir()
        self.site.configure({"consumers": {"c": {"queue": "q", "handler": "exec", "options": {
            "command": ["pwd"], "directory": "work", "result": True}}}})
        self.assertIn(str(self.site.directory / "work"), self.attempt({"properties": {"message_id": "m"}}).stdout)

    def test_a_key_comes_from_an_event_or_else_from_the_body(self):
        self.site.configure({"consumers": {"c": self.consumer | {"key": "first:cloudevents|json:/id"}}})
        bodies = [({"specversion": "1.0", "source": source, "id": "1"}, "done") for source in "ab"]
        bodies += [({"id": "1"}, "done"), ({"id": "1"}, "duplicate"), (bodies[0][0], "duplicate")]
        said = self.attempt([{"message": {"body": body}, "expect": outcome} for body, outcome in bodies]).stdout
        self.assertRegex(said, r"key +a, 1\n")

    def test_a_member_that_is_no_field_is_named(self):
        self.site.configure({"consumers": {"c": self.consumer | {"options": {
            "statement": "SELECT $1::pair", "parameters": ["json:"]}}}})
        self.attempt({"message": {"properties": {"message_id": "m"}, "body": {"b": 1}}, "expect": "reject",
                      "reason": 'no field of the composite type: "b"'})
