# SPDX-License-Identifier: MIT
"""Plants causes of a slow consumer, which `inboxctl profile` must name.  Also tests the times of routes."""
import json
import re
import subprocess
import time
import unittest
from pathlib import Path

import pika
from psycopg2.extensions import parse_dsn

from harness import ROOT, HttpServer, Site, query, run, shared

SCHEMA = """
CREATE TABLE counter (n bigint); INSERT INTO counter VALUES (0);
CREATE TABLE event (reference) AS SELECT generate_series(1, 200000); ANALYZE event"""
COUNT_UP = "UPDATE counter SET n = n + $1::integer"


def compile_plugin(directory):
    run(["cc", "-shared", "-fPIC", "-I", ROOT / "src/include", "-o", directory / "causes.so",
         Path(__file__).with_name("causes.c")])


def plugin(**options):
    return {"handler": "causes", "options": options}


class Case(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Site("profile"))
        self.site.sql(SCHEMA)
        self.site.declare("q")

    def configure(self, consumer, conninfo=None, **database):
        self.site.configure({"database": {"conninfo": conninfo or self.site.conninfo(), **database},
                             "handlers": {"directory": [shared("causes", compile_plugin), self.site.build.handlers]},
                             "consumers": {"c": {"queue": "q", **consumer}}})

    def start(self, consumer, count, conninfo=None, types=("",), **database):
        self.configure(consumer)
        self.site.ctl("migrate")
        self.configure(consumer, conninfo, **database)
        with self.site.broker() as connection:
            channel = connection.channel()
            channel.tx_select()
            for n in range(count):
                channel.basic_publish("", "q", json.dumps({"n": 1}),
                                      pika.BasicProperties(message_id=str(n), type=types[n % len(types)]))
            channel.tx_commit()
        self.daemon = self.site.start().wait_until_ready()


class Profile(Case):
    def expect(self, step, words=".", part=None):
        """Returns the profile, whose first route must have most of its time in `part`."""
        self.daemon.wait_for(lambda: "event=consuming" in self.daemon.log(), "the consumer")
        profile = json.loads(self.daemon.ctl("profile", "c", "--seconds", "3", "--json").stdout)
        self.assertEqual(profile["step"], step, profile)
        self.assertRegex(profile["advice"], words)
        if part:
            self.assertGreater(profile["routes"][0][part], 50, profile)
        return profile

    def far(self, ms):
        port = parse_dsn(self.site.conninfo())["port"]
        distance = self.enterContext(subprocess.Popen(
            [self.site.build.inboxd.parent / "tests/bench/distance", port, str(ms * 1000)], stdout=subprocess.PIPE))
        self.addCleanup(distance.terminate)
        return self.site.conninfo(host="127.0.0.1", port=int(distance.stdout.readline()))

    def test_nothing_to_do(self):
        self.start(plugin(), 0)
        self.assertEqual(self.expect("none")["messages"], 0)
        self.assertIn("from 1 to 600", self.daemon.ctl("profile", "c", "--seconds", "601", status=64).stderr)
        self.assertIn('did you mean "c"', self.daemon.ctl("profile", "cc", status=78).stderr)
        self.site.ctl("pause", "c")
        self.daemon.wait_for(lambda: "paused" in self.daemon.ctl("status", status=None).stdout, "the pause")
        self.expect("status", "paused")
        watching = self.site.spawn(self.site.build.inboxctl, "-c", self.site.config, "profile", "c", "--seconds", "600")
        self.site.wait_for(lambda: self.site.count("pg_stat_activity WHERE query LIKE '%%*/WITH marked%%' AND "
                                                   "datname = current_database()"), "the first samples")
        self.daemon.kill()
        self.assertEqual(watching.wait(), 69)

    def test_workers_without_connections(self):
        self.start({**plugin(ms=50), "workers": 8}, 3000, max_connections=2)
        self.expect("connections", "Some workers have got no connections")

    def test_an_entity_that_is_blocked(self):
        self.start({**plugin(statement="SELECT $1::integer / 0"), "order": {"entity": "json:/n"}}, 5)
        self.site.settle(self.daemon, "q")
        self.expect("limits", "order")

    def test_a_rate(self):
        self.start({**plugin(), "rate": "5/s"}, 500)
        self.daemon.wait_for(lambda: re.search(r"work_left\S* \d{3}", self.daemon.ctl("metrics").stdout), "a backlog")
        self.expect("limits", "rate")

    def test_own_code(self):
        self.start(plugin(ms=50), 500)
        route = self.expect("workers", "the handler's own code.*workers: auto.*order", "handler")["routes"][0]
        self.assertGreater(route["ms_each"], 45)

    def test_many_round_trips(self):
        self.start(plugin(times=6), 1000, self.far(5))
        self.expect("queue", "causes waits for the database about [5-9] times.*inboxd_queue", "round_trips")

    def test_a_distant_database(self):
        self.start({"handler": "sql", "options": {"statement": "UPDATE counter SET n = n + 1"}}, 3000, self.far(5))
        self.expect("workers", "round trips", "round_trips")

    def test_only_statements_of_the_handler_are_listed(self):
        self.start(plugin(statement="SELECT $1::integer"), 30000, self.site.start_pooler())
        profile = json.loads(self.daemon.ctl("profile", "c", "--seconds", "3", "--json").stdout)
        listed = {row["statement"] for row in profile["statements"]}
        self.assertLessEqual(listed, {"(inboxd's own)", "COMMIT", "SELECT $1::integer"})

    def test_no_index(self):
        self.start(plugin(statement="SELECT * FROM event WHERE reference = $1"), 3000)
        self.expect("statement", "EXPLAIN.*FROM event WHERE reference", "server")

    def test_a_slow_statement_behind_a_pooler_shows_no_content(self):
        statement = "SELECT $1::integer, 'secret', $$secret$$, 4.711e3 FROM pg_sleep(0.05) /* secret */"
        statement += r" WHERE 'a\' <> ' secret '"
        self.start(plugin(statement=statement), 500, self.site.start_pooler())
        profile = self.expect("statement", "EXPLAIN", "server")
        self.assertEqual(profile["statements"][0]["statement"],
                         "SELECT $1::integer, ?, ?, ? FROM pg_sleep(?) WHERE ?")
        text = self.daemon.ctl("profile", "c", "--seconds", "1").stdout
        self.assertRegex(text, r"(?s)messages in 1 s.*ROUND_TRIPS.*STATEMENT.*pg_sleep.*EXPLAIN ANALYZE")
        self.assertNotRegex(text, "secret|711")

    def test_a_lock_of_the_application(self):
        query(self.site.connect(application_name="shop"), "BEGIN; LOCK counter IN SHARE MODE")
        self.start(plugin(statement=COUNT_UP), 10)
        self.expect("locks", 'application "shop".*UPDATE counter', "locks")

    def test_one_busy_row(self):
        self.start({**plugin(statement=f"{COUNT_UP} RETURNING pg_sleep(0.05)"), "workers": 4}, 500)
        self.daemon.wait_for(lambda: len(self.daemon.pids("worker")) == 4, "all workers")
        self.expect("contention", "each other.*UPDATE counter", "locks")

    def test_a_slow_endpoint(self):
        endpoint = self.enterContext(HttpServer(lambda request: time.sleep(0.2) or 200))
        self.start({"handler": "http", "options": {"url": endpoint.url}}, 500)
        self.expect("concurrency", "which is 1", "outside")
        self.daemon.stop()
        self.configure({"handler": "http", "options": {"url": endpoint.url}, "concurrency": 4})
        self.daemon = self.site.start().wait_until_ready()
        self.expect("concurrency", "which is 4", "outside")

    def test_routes_have_their_own_causes(self):
        routes = {"code": plugin(ms=30), "sleep": plugin(statement="SELECT $1::integer, pg_sleep(0.1)")}
        self.start({"route": "property:type", "routes": routes}, 500, types=("code", "sleep"))
        sleep, code = self.expect("statement", "pg_sleep", "server")["routes"]
        self.assertEqual((sleep["route"], code["route"]), ("sleep", "code"))
        self.assertGreater(code["handler"], 50)


class Routes(Case):
    def test_a_route_has_its_own_time_limit_and_its_own_times(self):
        once = {"immediate": 0, "delays": []}
        slow = {"statement": "SELECT $1::integer, pg_sleep(3)"}
        routes = {"patient": {**plugin(**slow), "handler_timeout": "1m"}, "usual": plugin(**slow),
                  "hangs": {**plugin(ms=60000), "handler_timeout": "700ms"}}
        self.start({"route": "property:type", "routes": routes, "handler_timeout": "1s", "retry": once,
                    "crash_limit": 1}, 3, types=tuple(routes))
        self.site.settle(self.daemon, "q")
        self.assertEqual(self.site.sql("SELECT route, reason, detail ~ '700 ms' FROM messaging.parked ORDER BY 1"),
                         [("hangs", "timed_out", True), ("usual", "timed_out", False)])
        sums = dict(re.findall(r'^inboxd_(\w+)_seconds_sum\{consumer="c",route="patient"\} (\S+)$',
                               self.daemon.ctl("metrics").stdout, re.MULTILINE))
        self.assertEqual({name for name, s in sums.items() if float(s) >= 3}, {"delivery", "transaction", "handler"})

    def test_a_time_limit_of_a_route_is_checked_like_the_consumers(self):
        for limit, more, error in ("1h", {}, "at most half"), ("1s", {"concurrency": 4}, "with concurrency"):
            self.configure({"route": "property:type", "routes": {"a": {**plugin(), "handler_timeout": limit}}, **more})
            said = run([self.site.build.inboxd, "-c", self.site.config, "--check"], 78).stderr
            self.assertRegex(said, f"routes.*handler_timeout.*{error}")
