# SPDX-License-Identifier: MIT
"""Tests the prefetch that follows the work, and the option consumer_priority."""
import json
import os
import re
import signal
import threading
import time
import unittest

import pika
from harness import HttpServer, Site
from harness.servers import console

WHOLE = 400  # the default prefetch of one worker
SLOW_S = 0.1
SINGLE = {"x-single-active-consumer": True}


class Classic(unittest.TestCase):
    # A quorum queue gets the same tests.
    kind = "classic"

    def setUp(self):
        self.site = self.enterContext(Site("prefetch"))
        self.site.sql("CREATE TABLE done (turn serial, n integer, daemon text, returns integer)")
        self.published = 0

    def declare(self, **arguments):
        self.site.declare("jobs", **{"x-queue-type": self.kind}, **arguments)

    def start(self, name="first", **options):
        statement = f"INSERT INTO done (n, daemon, returns) SELECT $1::integer, '{name}', $3::integer " \
                    "FROM pg_sleep($2::float8), pg_advisory_xact_lock_shared(1)"
        parameters = ["message_id", "json:/s", "header:x-delivery-count"]
        consumer = {"queue": "jobs", "handler": "sql", "options": {"statement": statement, "parameters": parameters}}
        config = self.site.configure({"consumers": {"jobs": consumer | options}}, name=name)
        self.site.ctl("migrate", config=config)
        return self.site.start(config=config).wait_until_ready()

    def start_idle(self, **options):
        daemon = self.start(**options)
        daemon.wait_for(lambda: self.prefetch() <= 20, "a small prefetch")
        return daemon

    def publish(self, count, seconds, **properties):
        """Waits only for the confirm of the last message, so that a backlog forms."""
        with self.site.broker() as connection:
            channel = connection.channel()
            for left in range(count, 0, -1):
                if left == 1:
                    channel.confirm_delivery()
                self.published += 1
                channel.basic_publish("", "jobs", json.dumps({"s": seconds}),
                                      pika.BasicProperties(message_id=str(self.published), **properties))

    def prefetch(self):
        """Returns the largest prefetch that the broker applies to a consumer."""
        answer = console(
            "lists:max([0 | [case catch rabbit_channel:info(proplists:get_value(channel_pid, C), "
            "[global_prefetch_count]) of [{_, G}] when is_integer(G), G > 0 -> G; "
            "_ -> proplists:get_value(prefetch_count, C) end "
            f'|| C <- rabbit_amqqueue:consumers_all(<<"{self.site.name}">>)]])')
        return int(answer)

    def ready(self):
        return self.site.channel.queue_declare("jobs", passive=True).method.message_count

    def held(self):
        """Counts the unfinished messages that have left the queue.  A slow test counts too few, never too many."""
        return self.published - self.ready() - self.site.count("done")

    def wait_for_done(self, count, rows="done"):
        self.site.wait_for(lambda: self.site.count(rows) >= count, f"{count} rows in {rows}")

    def publish_until(self, condition):
        """Keeps up a backlog of fast messages."""
        def is_reached():
            if self.published - self.site.count("done") < 1500:
                self.publish(1000, 0)
            return condition()
        self.site.wait_for(is_reached)

    def assert_in_order(self):
        self.wait_for_done(self.published)
        self.assertEqual(self.site.sql("SELECT * FROM (SELECT n, row_number() OVER (ORDER BY turn) AS place FROM done) "
                                       "AS d WHERE n <> place LIMIT 3"), [])

    def assert_delivered_once(self, *daemons):
        self.site.settle(daemons[0], "jobs")
        for daemon in daemons:
            daemon.stop()
        counts = re.findall(r"event=stopped .*delivered=(\d+)", self.site.log())
        self.assertEqual(sum(map(int, counts)), self.published)
        self.assertEqual(self.site.count("done WHERE returns > 0"), 0)

    def test_few_messages_pass_an_urgent_one(self):
        if self.kind == "quorum":
            self.skipTest("quorum queues have no x-max-priority")
        self.declare(**{"x-max-priority": 5})
        self.start_idle()
        self.publish(300, SLOW_S)
        self.wait_for_done(15)
        self.publish(1, 0, priority=5)
        before = self.site.count("done")
        self.wait_for_done(1, "done WHERE n = 301")
        self.assertLessEqual(self.site.value("SELECT turn - 1 FROM done WHERE n = 301") - before, 20)

    def test_a_second_daemon_takes_its_share(self):
        self.declare()
        self.start_idle()
        self.publish(350, SLOW_S)
        self.start("second")
        self.wait_for_done(20, "done WHERE daemon = 'second'")
        self.assertLessEqual(self.held(), 40)

    def test_two_idle_daemons_shrink_with_their_first_messages(self):
        self.declare()
        self.start_idle()
        self.start("second")
        self.site.wait_for(lambda: self.prefetch() <= 20 or self.publish(4, 0), "small prefetches", every_s=2)

    def test_several_workers_leave_a_backlog_in_the_queue_from_their_start(self):
        self.declare()
        self.publish(300, SLOW_S)
        self.start(workers=2)
        self.wait_for_done(50)
        self.assertLessEqual(self.held(), 50)

    def test_the_prefetch_follows_each_change_of_speed(self):
        self.declare()
        daemon = self.start_idle()
        self.publish_until(lambda: self.prefetch() >= 200)
        daemon.wait_for(lambda: self.prefetch() <= 10, "a small prefetch while idle")
        self.publish_until(lambda: self.prefetch() >= 200)
        self.publish(2 * WHOLE, 0.02)
        self.wait_for_done(self.published - 150)
        self.assertLess(self.held(), 100)
        self.assert_in_order()
        self.assert_delivered_once(daemon)

    def test_changes_under_load_cost_several_workers_no_delivery(self):
        self.declare()
        daemon = self.start_idle(workers=2)
        self.publish_until(lambda: self.prefetch() >= 200)
        daemon.wait_for(lambda: self.prefetch() <= 10, "a small prefetch while idle")
        self.assert_delivered_once(daemon)

    def test_a_rate_holds_the_messages_of_a_second(self):
        self.declare()
        self.start_idle(rate="10/s")
        self.publish(200, 0)
        self.wait_for_done(25)
        self.assertLessEqual(self.held(), 20)

    def test_all_calls_stay_in_flight(self):
        barrier, answered = threading.Barrier(16), []

        def respond(request):
            barrier.wait()
            time.sleep(1)
            answered.append(request.path)
            return 204

        server = self.enterContext(HttpServer(respond))
        self.declare()
        self.publish(300, 0)
        daemon = self.start(handler="http", concurrency=16, options={"url": server.url + "/"})
        daemon.wait_for(lambda: len(answered) >= 64, "four rounds of calls")
        self.assertEqual(self.prefetch(), 32)

    def test_a_single_active_consumer_keeps_its_order_and_speed_beside_a_standby(self):
        self.declare(**SINGLE)
        daemons = self.start(batch={"max": 100}), self.start("second", batch={"max": 100})
        self.publish(15, SLOW_S)
        self.wait_for_done(1)
        largest_batch = "SELECT count(*) FROM done GROUP BY xmin::text ORDER BY 1 DESC LIMIT 1"
        self.publish_until(lambda: self.site.value(largest_batch) > 20)
        self.assert_in_order()
        self.assert_delivered_once(*daemons)

    def test_a_standby_that_has_joined_a_backlog_takes_over_in_order(self):
        self.declare(**SINGLE)
        first = self.start()
        self.site.sql("SELECT pg_advisory_lock(1)")
        self.publish(100, 0)
        second = self.start("second")
        if self.kind == "quorum":
            second.wait_for(lambda: "event=prefetch_fixed" in second.log() and self.prefetch() == WHOLE)
        first.kill()
        self.site.sql("SELECT pg_advisory_unlock(1)")
        self.assert_in_order()

    def test_the_order_holds_over_a_kill_during_a_change(self):
        self.declare()
        self.publish(WHOLE + 300, 0.02)
        daemon = self.start()
        daemon.wait_for(lambda: self.site.count("done") >= 100 and self.held() < WHOLE - 30)
        self.assertGreater(self.ready(), 0)
        daemon.kill()
        self.start()
        self.assert_in_order()

    def test_a_prefetch_that_is_set_stays(self):
        self.declare()
        self.publish(200, SLOW_S)
        daemon = self.start(prefetch=WHOLE)
        self.wait_for_done(25)
        self.assertEqual(self.prefetch(), WHOLE)
        self.assertNotIn("prefetch_fixed", daemon.log())

    def test_the_log_says_once_that_an_order_keeps_the_prefetch_fixed(self):
        self.declare()
        daemon = self.start(order={"entity": "message_id"})
        self.assertEqual(self.prefetch(), WHOLE)
        self.assertEqual(daemon.log().count("event=prefetch_fixed"), 1)

    def test_the_daemon_with_the_higher_priority_gets_the_messages(self):
        self.declare()
        self.start()
        daemon = self.start("preferred", consumer_priority=5)
        for _ in range(12):
            self.publish(1, 0)
            self.site.settle(daemon, "jobs")
        self.assertEqual(self.site.sql("SELECT DISTINCT daemon FROM done"), [("preferred",)])


class Quorum(Classic):
    kind = "quorum"

    def test_a_queue_that_is_replaced_between_two_connections_is_asked_again(self):
        self.declare()
        daemon = self.start_idle()
        consumer, = daemon.pids("consumer jobs")
        os.kill(consumer, signal.SIGSTOP)
        try:
            console('[rabbit_networking:close_connection(P, "test") || '
                    f'C <- rabbit_amqqueue:consumers_all(<<"{self.site.name}">>), '
                    '{_, P} <- rabbit_channel:info(proplists:get_value(channel_pid, C), [connection])]')
            self.site.wait_for(lambda: self.prefetch() == 0, "the end of the consumer")
            self.site.channel.queue_delete("jobs")
            self.declare(**SINGLE)
        finally:
            os.kill(consumer, signal.SIGCONT)
        daemon.wait_for(lambda: "event=prefetch_fixed" in daemon.log() and self.prefetch() == WHOLE)
