# SPDX-License-Identifier: MIT
"""Tests how programs start: with a list of hosts, and slowly."""
import json
import os
import sys
import unittest
import urllib.parse
from pathlib import Path

from harness.sites import Site

PROGRAM = {"command": [sys.executable, str(Path(__file__).with_name("program.py")), "lines"], "long_running": True}
TIMEOUT_S, START_S = 30, 8
# The program writes down whether its first message came only after its start.
MEASURE = "commit(not has_waited)"
LOAD = f"import select; time.sleep({START_S}); has_waited = bool(select.select([0], [], [], 0)[0])"


class Starts(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Site("starts"))
        self.site.sql("CREATE TABLE t (key text, value text, id serial)")
        self.site.declare("q")

    def start(self, options, servers=(), **consumer):
        self.site.configure({**dict(servers), "consumers": {"c": {
            "queue": "q", "handler": "exec", "workers": 1, "options": PROGRAM | options,
            "retry": {"immediate": 0, "delays": []}, **consumer}}})
        self.site.ctl("migrate")
        self.daemon = self.site.start()

    def values(self, *bodies):
        for number, body in enumerate(bodies):
            self.site.publish("q", body, message_id=str(number))
        self.site.settle(self.daemon, "q")
        return [value for value, in self.site.sql("SELECT value FROM t ORDER BY id")]

    def test_a_program_logs_in_if_a_list_of_hosts_has_no_ports(self):
        hosts = [self.site.directory / name for name in "ab"]
        hosts[1].mkdir()
        (hosts[1] / ".s.PGSQL.5432").symlink_to(
            Path(os.environ["INBOXD_TEST_PGSOCKETS"], ".s.PGSQL." + os.environ["INBOXD_TEST_PGPORT"]))
        login = urllib.parse.urlencode({"user": self.site.name, "password": os.environ["INBOXD_TEST_PGPASSWORD"]})
        uri = f"postgresql://{','.join(urllib.parse.quote(str(host), '') for host in hosts)}/{self.site.name}?{login}"
        self.start({}, {"database": {"conninfo": uri}}, commit="real")
        self.assertEqual(self.values("commit('a')"), ["a"])

    def start_slowly(self, **consumer):
        self.start({"environment": {"AT_START": LOAD}}, handler_timeout=f"{TIMEOUT_S}s", **consumer)

    def test_a_slow_restart_after_a_failure_with_real_commits_takes_none_of_the_next_messages_time(self):
        self.start_slowly(commit="real")
        self.assertEqual(self.values("write(); end('reject')", MEASURE), ["True"])

    def test_nor_does_one_after_a_rollback(self):
        self.start_slowly(commit="at_end")
        self.assertEqual(self.values("commit(); end('reject')", MEASURE), ["True"])

    def test_nor_does_one_after_the_program_has_retired(self):
        self.start_slowly(commit="real")
        self.assertEqual(self.values(f"print({json.dumps({'outcome': 'done'})!r}, flush=True); os._exit(0)", MEASURE),
                         ["True"])

    def test_a_message_that_needs_another_isolation_level_does_not_restart_it_for_ever(self):
        self.start_slowly(commit="at_end")
        self.assertEqual(self.values("sql('SET TRANSACTION ISOLATION LEVEL SERIALIZABLE'); commit('a')"), ["a"])
