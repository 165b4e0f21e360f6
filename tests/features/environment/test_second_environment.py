# SPDX-License-Identifier: MIT
"""A later file overrides an earlier one, and a command needs only the variables that it uses."""
import json
import os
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
        self.attempt([{"message": {"body": body}, "expect": outcome} for body, outcome in bodies])

    def test_a_member_that_is_no_field_is_named(self):
        self.site.configure({"consumers": {"c": self.consumer | {"options": {
            "statement": "SELECT $1::pair", "parameters": ["json:"]}}}})
        self.attempt({"message": {"properties": {"message_id": "m"}, "body": {"b": 1}}, "expect": "reject",
                      "reason": 'no field of the composite type: "b"'})
