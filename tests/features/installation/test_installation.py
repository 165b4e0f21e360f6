# SPDX-License-Identifier: MIT
"""Tests many consumers that share a database with few connections, and with an application."""
import collections
import contextlib
import json
import os
import random
import re
import signal
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pika
import psycopg2

import traces
from harness import ROOT, Site, administer, connect, poolers, query, run, shared

SCHEMA = "CREATE TABLE done (place bigserial, queue text, entity integer, n integer)"
SEED = int(os.environ.get("SEED") or 0)
CONSUMERS = int(os.environ.get("INSTALLATION_CONSUMERS", 40))


def compile_plugin(directory):
    run(["cc", "-shared", "-fPIC", "-I", ROOT / "src/include", "-o", directory / "work.so",
         Path(__file__).with_name("work.c")])


class Case(unittest.TestCase):
    def setUp(self):
        self.site, self.sent = self.enterContext(Site("installation")), collections.Counter()
        self.site.sql(SCHEMA)
        self.conninfo = self.site.conninfo()
        self.configure({"c": {}})
        self.site.ctl("migrate")

    def limit(self, connections):
        administer(f"ALTER DATABASE {self.site.name} CONNECTION LIMIT {connections}")

    def configure(self, consumers, name="inboxd", **database):
        self.site.declare(*consumers)
        return self.site.configure({
            "database": {"conninfo": self.conninfo, **database},
            "handlers": {"directory": shared("work", compile_plugin)},
            "consumers": {queue: {"queue": queue, "handler": "work", **options}
                          for queue, options in consumers.items()}}, name=name)

    def send(self, queue, count, ms=0):
        with self.site.broker() as connection:
            channel = connection.channel()
            channel.tx_select()
            for n in range(self.sent[queue], self.sent[queue] + count):
                body = json.dumps({"q": queue, "e": n % 50, "n": n, "ms": ms})
                channel.basic_publish("", queue, body, pika.BasicProperties(message_id=str(n)))
            channel.tx_commit()
        self.sent[queue] += count

    def done(self):
        return collections.Counter(dict(self.site.sql("SELECT queue, count(*) FROM done GROUP BY 1")))

    def sessions(self):
        return collections.Counter(dict(self.site.sql(
            "SELECT substr(application_name, 8), count(*) FROM pg_stat_activity WHERE datname = current_database() "
            "AND application_name ~ '^inboxd (?!janitor|observer|--check)' GROUP BY 1")))

    def expect_each_once(self):
        self.site.wait_for(lambda: self.done() >= self.sent, "all messages")
        self.assertEqual(self.site.sql("SELECT count(*), count(DISTINCT (queue, n)) FROM done"),
                         [(self.sent.total(),) * 2])

    def check(self, config=None):
        return run([self.site.build.inboxd, "-c", config or self.site.config, "--check", "--connect"]).stderr

    @contextlib.contextmanager
    def application(self):
        """Logs in again and again, and fails at the end if it was ever refused."""
        def log_in():
            refusals = []
            while not is_over.wait(0.05):
                try:
                    connect(self.conninfo).close()
                except psycopg2.OperationalError as error:
                    refusals.append(str(error))
            return refusals

        is_over = threading.Event()
        with ThreadPoolExecutor() as threads:
            refusals = threads.submit(log_in)
            try:
                yield
            finally:
                is_over.set()
        self.assertEqual(refusals.result()[:1], [])


class Installation(Case):
    """Two daemons have half of the consumers each.  Every other consumer has `order`."""

    def play(self, workers):
        def configure(i, **options):
            return self.configure({queue: {"workers": workers, **options, **(ordered if queue in in_order else {})}
                                   for queue in queues[i::2]}, name=f"daemon{i}")

        def kill_worker(i):
            with contextlib.suppress(ProcessLookupError, IndexError):
                os.kill(chance.choice(daemons[i].pids("worker")), signal.SIGKILL)

        def kill_daemon(i):
            daemons[i].kill()
            daemons[i] = self.site.start(config=configs[i])

        def reload(i):
            configure(i, handler_timeout=f"{chance.randrange(31, 300)}s")
            self.assertTrue(daemons[i].reload())

        chance, queues = random.Random(SEED), [f"q{i}" for i in range(CONSUMERS)]
        in_order, ordered = queues[::4] + queues[1::4], {"order": {"entity": "json:/e"}}
        configs = [configure(0), configure(1)]
        self.limit(97)
        with self.application():
            daemons = [self.site.start(config=config) for config in configs]
            for fault in [lambda i: None, *chance.sample([kill_worker, kill_worker, kill_daemon, reload], 4)]:
                bursting = chance.sample(queues[:8], 3)
                for queue in bursting:
                    self.send(queue, 300, ms=20)
                fault(chance.randrange(2))
                for queue in queues[8:]:
                    self.send(queue, 1)
                self.site.wait_for(lambda: not (self.sent - self.done()).keys() - queues[:8], "the quiet queues")
            self.expect_each_once()
        overtaken = ("SELECT queue, n FROM (SELECT *, lag(n) OVER (PARTITION BY queue, entity ORDER BY place) AS last "
                     "FROM done) d WHERE last > n AND queue = ANY (%s)")
        self.assertEqual(self.site.sql(overtaken, in_order), [])
        self.assertNotIn("too many connections", self.site.log())

    def test_four_workers_each(self):
        self.play(4)

    def test_auto(self):
        self.play("auto")

    def test_auto_behind_a_pooler(self):
        pooler = poolers.start_pgbouncer(self.site, "/usr/sbin/pgbouncer", pool_mode="transaction",
                                         default_pool_size=10, max_client_conn=5000)
        self.conninfo = self.site.conninfo(port=pooler.port)
        self.play("auto")


class Budget(Case):
    def test_further_workers_leave_a_tenth_free_and_the_checks_say_so(self):
        self.limit(30)
        self.configure({f"q{i}": {"workers": 8} for i in range(4)})
        self.assertRegex(self.check(), "needs 34 connections, but CONNECTION LIMIT of database .* allows 30.* a tenth")
        self.assertIn("a tenth stays free", self.site.ctl("doctor", status=None).stdout)
        daemon = self.site.start().wait_until_ready()
        daemon.wait_for(lambda: sorted(self.sessions().values()) == [6] * 4, "27 with the test, janitor and observer")
        daemon.wait_for(lambda: "event=workers_limited" in daemon.log())
        self.assertRegex(daemon.ctl("status").stdout, r"q0 .* 6/8 +6\n")
        self.limit(10)
        daemon.wait_for(lambda: sorted(self.sessions().values()) == [2, 2, 2, 2], "fewer sessions")
        self.assertNotRegex(daemon.log(), "process_died|event=paused")
        self.limit(4)
        daemon.stop()
        self.assertIn("some consumers cannot run", self.check())

    def test_two_daemons_with_slow_logins_leave_room_for_the_application(self):
        self.limit(40)
        conninfo = self.site.conninfo(options="-c post_auth_delay=7", connect_timeout=30)
        configs = [self.configure({f"q{i}{k}": {"workers": 16} for k in range(2)}, f"daemon{i}", conninfo=conninfo)
                   for i in range(2)]
        with self.application():
            for config in configs:
                self.site.start(config=config)
            self.site.wait_for(lambda: self.sessions().total() >= 28, "most of the connections")
        self.assertNotIn("too many connections", self.site.log())

    def test_a_role_that_may_not_read_the_limits_gets_its_workers(self):
        query(self.site.connect("postgres"), "REVOKE SELECT ON pg_roles FROM PUBLIC")
        self.configure({"q": {"workers": 3}})
        self.assertIn("counting the connections", self.site.ctl("doctor", status=None).stdout)
        daemon = self.site.start()
        daemon.wait_for(lambda: self.sessions() == {"q": 3}, "three sessions")
        self.send("q", 10)
        self.expect_each_once()

    def test_the_option_is_shared_by_backlogs_and_changes_without_a_restart(self):
        consumers = {queue: {"workers": "auto"} for queue in ("a", "b", "quiet")}
        self.configure(consumers, max_connections=11)
        self.assertEqual(self.check(), "")
        daemon = self.site.start().wait_until_ready()
        self.send("a", 8000, ms=50)
        daemon.wait_for(lambda: self.sessions() == {"a": 7, "b": 1, "quiet": 1}, "all for one backlog")
        self.send("b", 5000, ms=50)
        daemon.wait_for(lambda: self.sessions() == {"a": 4, "b": 4, "quiet": 1}, "equal shares")
        leaders = set(daemon.pids("consumer"))
        self.configure(consumers, max_connections=7)
        self.assertTrue(daemon.reload())
        daemon.wait_for(lambda: self.sessions() == {"a": 2, "b": 2, "quiet": 1}, "smaller shares")
        self.assertEqual(set(daemon.pids("consumer")), leaders)
        self.assertNotRegex(daemon.log(), "level=(warning|error)")

    def test_waiting_workers_need_one_more_session_in_all(self):
        self.limit(30)
        self.configure({"q": {"workers": 20, "order": {"entity": "json:/e"}}})
        daemon, holder = self.site.start().wait_until_ready(), self.site.connect()
        daemon.wait_for(lambda: self.sessions() == {"q": 20}, "all workers")
        query(holder, "BEGIN; LOCK done")
        with self.application():
            self.send("q", 400)
            daemon.wait_for(lambda: self.site.count("messaging.parked") == 400, "their parking")
        query(holder, "COMMIT")
        self.expect_each_once()

    def test_the_janitor_displaces_no_worker(self):
        self.limit(11)
        self.configure({"q": {"workers": 9}})
        daemon = self.site.start().wait_until_ready()
        daemon.wait_for(lambda: self.sessions() == {"q": 6}, "six workers")
        workers, others = set(daemon.pids("worker")), [self.site.connect() for _ in ("janitor", "observer")]
        until = time.monotonic() + 6
        while time.monotonic() < until:
            self.assertEqual(set(daemon.pids("worker")), workers)
            time.sleep(0.2)
        for session in others:
            session.close()


class Pools(Case):
    """The application shares a pool, or a server behind a proxy, with two backlogs."""

    def share(self, pooler, most=10):
        self.conninfo = self.site.conninfo(host=getattr(pooler, "host", "127.0.0.1"), port=pooler.port)
        self.configure({"a": {"workers": "auto"}, "b": {"workers": "auto"}})
        for queue in "ab":
            self.send(queue, 800, ms=50)
        daemon, seen = self.site.start(), []
        with poolers.writing_application(self.conninfo):
            daemon.wait_for(lambda: seen.append(len(daemon.pids("worker"))) or self.done() >= self.sent, "all messages")
        self.assertIn(max(seen), range(most - 2, most + 1))

    def test_pgbouncer_with_its_defaults(self):
        self.share(poolers.start_pgbouncer(self.site, "/usr/sbin/pgbouncer"))

    def test_pgpool(self):
        self.share(poolers.start_pgpool(self.site, children=20))

    def test_haproxy(self):
        self.share(poolers.start_haproxy(self.site))

    def test_a_proxy_that_invents_a_pid_and_has_no_pool(self):
        self.limit(10)
        self.share(poolers.start_pgbouncer(self.site, "/usr/sbin/pgbouncer", server_lifetime=0), most=6)


class Auto(Case):
    def workers(self, daemon):
        return len(daemon.pids("worker"))

    def test_workers_come_with_a_backlog_survive_a_restart_and_go_after_it(self):
        self.configure({"q": {"workers": "2..8", "order": {"entity": "json:/e"}}})
        daemon = self.site.start().wait_until_ready()
        self.send("q", 2500, ms=50)
        daemon.wait_for(lambda: self.workers(daemon) == 8, "eight workers")
        old = set(daemon.pids("worker"))
        daemon.ctl("restart", "q")
        daemon.wait_for(lambda: not old & set(daemon.pids("worker")), "new workers")
        self.expect_each_once()
        daemon.wait_for(lambda: self.workers(daemon) == 2, "two workers", seconds=120)
        status = json.loads(daemon.ctl("status", "--json").stdout)["consumers"][0]
        self.assertEqual([status[name] for name in ("processed", "workers", "workers_running", "connections")],
                         [2500, 2, 2, 2])
        self.assertNotRegex(daemon.log(), "level=(warning|error)")

    def test_quick_messages_do_not_wait_for_slow_ones(self):
        self.configure({"q": {"workers": "auto"}})
        daemon = self.site.start().wait_until_ready()
        for busy in 1, 2:
            self.send("q", 1, ms=25000)
            daemon.wait_for(lambda busy=busy: self.site.count("pg_stat_activity WHERE wait_event = 'PgSleep' AND "
                                                              "datname = current_database()") == busy)
        self.send("q", 100)
        daemon.wait_for(lambda: self.done()["q"] == 100, "the quick ones", seconds=15)

    def test_workers_that_need_one_row_stay_few(self):
        self.site.sql(traces.LOADS["busy_row"])
        self.configure({"q": {"workers": "8..32"}})
        self.send("q", 400)
        daemon, seen = self.site.start(), []
        daemon.wait_for(lambda: seen.append(self.workers(daemon)) or self.done() >= self.sent, "all messages")
        self.assertLessEqual(max(seen), 16)

    def test_a_locked_table_adds_few_and_an_outage_none(self):
        self.configure({"q": {"workers": "auto"}})
        daemon, holder = self.site.start().wait_until_ready(), self.site.connect()
        query(holder, "BEGIN; LOCK done")
        self.send("q", 500)
        daemon.wait_for(lambda: "event=slow_batch" in daemon.log(), "a long wait")
        self.assertLessEqual(self.workers(daemon), 4)
        self.limit(0)
        self.site.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'inboxd q' "
                      "AND datname = current_database()")
        daemon.wait_for(lambda: "event=paused" in daemon.log(), "the outage")
        time.sleep(2)  # A period of the measurement is shorter.
        self.assertLessEqual(self.workers(daemon), 4)
        self.limit(-1)
        query(holder, "COMMIT")
        self.expect_each_once()

    def test_the_forms_of_the_option(self):
        for written, shown in {"auto": "auto", "AUTO": "auto", 3: "3", "2..8": "2..8", "2-8": "2..8",
                               "2 .. 8": "2..8"}.items():
            self.configure({"q": {"workers": written}})
            printed = run([self.site.build.inboxd, "-c", self.site.config, "--print-config"]).stdout
            self.assertRegex(printed, f'workers: "?{re.escape(shown)}"?\n')
        for wrong in 0, 65, "8..2", "0..4", "2..65", "2...4", "2..", "many", {"min": 2}:
            self.configure({"q": {"workers": wrong}})
            said = run([self.site.build.inboxd, "-c", self.site.config, "--check"], 78).stderr
            self.assertIn("a range such as 2..8, or auto", said)
