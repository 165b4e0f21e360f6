# SPDX-License-Identifier: MIT
"""With `order`, one daemon consumes a queue, and the others take over when the broker has its deliveries back."""
import os
import signal
import time
import urllib.request

from harness import children, console, query
from harness.consumers import SQL, Case

TENANTS = "abcd"
TAKEOVER_S = 15
WATCH_S = 10  # That is longer than the lease of the queue.


class Standby:
    """Each test runs for each kind of queue.  The broker's user may only read, once the messages are published."""
    options = {"workers": 2, "prefetch": 20, "order": {"entity": "json:/tenant"}}
    arguments = {}

    def setUp(self):
        super().setUp()
        self.site.channel.queue_delete("q")
        self.site.declare("q", **self.arguments)
        user, vhost = f'<<"{self.site.name}">>', f'<<"{self.site.name}">>'
        console(f'rabbit_auth_backend_internal:add_user({user}, <<"p">>, <<"test">>), rabbit_auth_backend_internal:'
                f'set_permissions({user}, {vhost}, <<"^$">>, <<"^$">>, <<"^q$">>, <<"test">>)')
        self.addCleanup(console, f'rabbit_auth_backend_internal:delete_user({user}, <<"test">>)')
        self.sent = 0

    def launch(self, name, heartbeat="30s", more=(), **options):
        consumer = {"queue": "q", "handler": "sql", "options": SQL, **self.options, **options}
        broker = {"user": self.site.name, "password": "p", "heartbeat": heartbeat}
        config = self.site.configure({"broker": broker, "consumers": {"c": consumer}, **dict(more)}, name=name,
                                     role=self.role)
        return self.site.start(config=config)

    def state(self, daemon):
        self.daemon = daemon
        return self.status()["state"]

    def pair(self, **options):
        """Returns the active daemon and the standby."""
        active = self.launch("inboxd", **options).wait_until_ready()
        standby = self.launch("second", **options).wait_until_ready()
        self.assertEqual((self.state(active), self.state(standby)), ("consuming", "standby"))
        return active, standby

    def backlog(self, count=30, sleep=0.02):
        self.send(TENANTS, range(self.sent, self.sent + count), sleep=sleep)
        self.sent += count

    def lock(self):
        """Makes the active daemon hold its prefetch, while further messages are in the queue."""
        session = self.site.connect()
        query(session, "BEGIN; LOCK t IN EXCLUSIVE MODE")
        self.backlog()
        self.site.wait_for(lambda: self.site.value("SELECT count(*) FROM pg_locks WHERE NOT granted AND relation = "
                                                   "'t'::regclass"), "a lock wait")
        return session

    def assert_stands_by(self, standby, seconds=WATCH_S):
        time.sleep(seconds)
        self.assertNotIn("event=consuming", standby.log())

    def assert_takes_over(self, standby):
        begun = time.monotonic()
        standby.wait_for(lambda: "event=consuming" in standby.log(), "the takeover")
        self.assertLess(time.monotonic() - begun, TAKEOVER_S)

    def finish(self, daemon):
        self.daemon = daemon
        self.drained()
        self.assert_once(self.sent * len(TENANTS))
        self.assert_in_order()

    @staticmethod
    def signal_all(daemon, number):
        for pid in daemon.pid, *children(daemon.pid):
            os.kill(pid, number)

    def consumers(self):
        return self.site.channel.queue_declare("q", passive=True).method.consumer_count

    def test_of_daemons_that_start_together_one_consumes(self):
        self.backlog(100, sleep=0)
        session = self.site.connect()
        query(session, "BEGIN; LOCK messaging.queue_lease")  # All have seen a queue without a consumer then.
        daemons = [self.launch(name, more={"database": {"conninfo": conninfo}}) for name, conninfo in (
            ("inboxd", self.site.conninfo(self.role)), ("second", self.site.start_pooler()),
            ("third", self.site.conninfo(self.role)))]
        self.site.wait_for(lambda: self.site.value("SELECT count(*) FROM pg_locks WHERE NOT granted AND relation = "
                                                   "'messaging.queue_lease'::regclass") == 3, "three requests")
        query(session, "COMMIT")
        self.finish(daemons[0])
        self.assertEqual(sorted(self.state(each.wait_until_ready()) for each in daemons),
                         ["consuming", "standby", "standby"])
        self.assertEqual(self.site.log().count("event=consuming"), 1)

    def test_a_standby_is_healthy(self):
        self.launch("inboxd").wait_until_ready()
        address = f"127.0.0.1:{self.site.reserve_port()}"
        standby = self.launch("second", more={"web": {"listen": address}}).wait_until_ready()
        self.assertRegex(standby.ctl("status").stdout, "c: standby since .*\n.*the queue has another one")
        standby.wait_for(lambda: "event=web_listening" in standby.log())
        self.assertEqual(urllib.request.urlopen(f"http://{address}/readyz").status, 200)
        self.assertIn('inboxd_consumer_up{consumer="c"} 1', standby.ctl("metrics").stdout)

    def test_a_kill(self):
        active, standby = self.pair()
        session = self.lock()
        self.assert_stands_by(standby)
        active.kill()
        query(session, "COMMIT")
        self.assert_takes_over(standby)
        self.finish(standby)

    def test_a_drain(self):
        active, standby = self.pair()
        self.backlog(1, sleep=0)
        self.send("a", [1], sleep=WATCH_S + 6)
        self.send("bcd", [1])
        self.sent += 1
        self.backlog()
        active.wait_for(lambda: self.state(active) and self.status()["batch_ms"] >= 1000, "the slow message")
        active.terminate()
        self.assert_stands_by(standby)
        self.assertEqual(active.wait(30), 0)
        self.assert_takes_over(standby)
        self.finish(standby)

    def test_a_freeze(self):
        active, standby = self.pair(heartbeat="8s")
        self.site.ctl("pause", "c")
        active.wait_for(lambda: "event=paused_by_operator" in active.log())
        self.backlog()
        active.wait_for(lambda: self.state(active) and self.status()["in_flight"] == 20, "a full prefetch")
        self.signal_all(active, signal.SIGSTOP)
        self.addCleanup(self.signal_all, active, signal.SIGCONT)
        self.site.ctl("resume", "c")
        self.assert_stands_by(standby)
        standby.wait_for(lambda: self.consumers() == 0 or "event=consuming" in standby.log(), "missed heartbeats")
        self.assert_takes_over(standby)
        self.signal_all(active, signal.SIGCONT)
        self.finish(standby)
        active.wait_for(lambda: self.state(active) == "standby")

    def test_reloads(self):
        active, standby = self.pair()
        self.backlog(150)
        for prefetch in 21, 22, 23:
            config = self.site.config
            config.write_text(config.read_text().replace(f"prefetch: {prefetch - 1}", f"prefetch: {prefetch}"))
            done = self.site.count("t")
            self.assertTrue(active.reload())
            active.wait_for(lambda: self.site.count("t") >= min(done + 40, 600), "progress")
        self.finish(standby)

    def test_an_open_breaker_keeps_the_queue(self):
        active, standby = self.pair(breaker={"failures": 2, "pause": "2s"}, retry={"immediate": 0, "delays": []})
        self.send("xy", [-1])
        active.wait_for(lambda: "event=breaker_open" in active.log())
        self.assert_stands_by(standby, 3)
        self.backlog()
        self.finish(active)
        self.assertNotIn("event=consuming", standby.log())

    def test_a_consumer_without_the_lease_has_the_queue(self):
        """That is how the last release consumes."""
        first = self.launch("inboxd").wait_until_ready()
        other = self.launch("second", order=None, workers=1).wait_until_ready()
        first.wait_for(lambda: self.state(first) == "standby")
        self.assertIn("event=second_consumer", first.log())
        self.assertEqual(other.stop(), 0)
        self.backlog()
        self.finish(first)


class Classic(Standby, Case):
    def test_versions_need_no_standby(self):
        order = {"entity": "json:/tenant", "version": "json:/n"}
        for name in "inboxd", "second":
            self.assertEqual(self.state(self.launch(name, order=order).wait_until_ready()), "consuming")

    def test_the_lease_of_a_dead_daemon_ends(self):
        self.site.sql("INSERT INTO messaging.queue_lease VALUES ('q', 2, now() + interval '8 s')")
        ends_at = self.site.value("SELECT until FROM messaging.queue_lease")
        self.backlog(1)
        self.finish(self.launch("inboxd"))
        self.assertGreater(self.site.value("SELECT min(at) FROM t"), ends_at)
        self.until("NOT EXISTS (SELECT FROM messaging.queue_lease)")

    def test_a_lease_from_before_the_clock_was_set_back_is_void(self):
        self.site.sql("INSERT INTO messaging.queue_lease VALUES ('q', 2, now() + interval '1 h')")
        self.backlog(1)
        self.finish(self.launch("inboxd"))

    def test_without_a_second_channel_nothing_runs(self):
        console(f'rabbit_auth_backend_internal:set_user_limits(<<"{self.site.name}">>, '
                '#{<<"max-channels">> => 1}, <<"test">>)')
        self.backlog()
        daemon = self.launch("inboxd")
        daemon.wait_for(lambda: "event=order_impossible" in daemon.log())
        daemon.wait_for(lambda: "two channels" in daemon.ctl("status", status=1).stdout)
        self.assertEqual(self.site.count("t"), 0)


class Quorum(Standby, Case):
    arguments = {"x-queue-type": "quorum"}


class HiddenSingleActive(Standby, Case):
    """A user who may only read cannot see the argument."""
    arguments = {"x-queue-type": "quorum", "x-single-active-consumer": True}
    test_a_consumer_without_the_lease_has_the_queue = None  # The broker lets it wait.


class SingleActive(Case):
    """The broker chooses the active daemon, and both are subscribed."""
    arguments = {"x-single-active-consumer": True}
    options = {**Standby.options, "topology": {"type": "quorum", "arguments": arguments}}

    def test_an_existing_queue_shows_its_argument(self):
        self.site.channel.queue_delete("q")
        self.site.declare("q", **self.arguments)
        for name in "inboxd", "second":
            self.start(name, topology=None)
            self.assertEqual(self.status()["state"], "consuming")

    def test_a_pause_and_a_drain_keep_the_order(self):
        self.site.channel.queue_delete("q")
        active, standby = self.start(), self.start("second")
        self.assertEqual(self.status()["state"], "consuming")
        self.site.ctl("pause", "c")
        active.wait_for(lambda: "event=paused_by_operator" in active.log())
        self.send(TENANTS, range(60), sleep=0.05)
        self.site.ctl("resume", "c")
        self.until("count(*) > 0 FROM t")
        self.assertEqual(active.stop(), 0)
        self.drained()
        self.assert_once(240)
        self.assert_in_order()
        self.assertNotIn("event=standby", standby.log())
