# SPDX-License-Identifier: MIT
"""Each route has its own circuit breaker, and only a long run of failures pauses the queue."""
import itertools
import time
import unittest
import urllib.request

import harness
from bank import SCHEMA, compile_plugin, tested_build
from harness import Answer, HttpServer, Site

PAUSE_S = 3


class Shop(Site):
    """The route `book` runs the bank's plugin, and `call` an endpoint that answers with `answer`."""

    def __init__(self, test, **settings):
        super().__init__("shop", tested_build())
        test.enterContext(self)
        self.numbers, self.calls, self.answer = itertools.count(), [], 200
        endpoint = self.enter_context(HttpServer(self.serve))
        self.sql(SCHEMA)
        self.declare("q")
        routes = {"book": {"handler": "bank"},
                  "call": {"handler": "http", "options": {"url": endpoint.url, "statuses": {"503": "busy"}}}}
        self.web = self.reserve_port()
        self.configure({"handlers": {"directory": [harness.shared("bank", compile_plugin), self.build.handlers]},
                        "web": {"listen": f"127.0.0.1:{self.web}"},
                        "consumers": {"q": {"queue": "q", "route": "property:type", "routes": routes,
                                            "breaker": {"pause": f"{PAUSE_S}s"}, **settings}}})
        self.ctl("migrate")
        self.daemon = self.start().wait_until_ready()

    def serve(self, request):
        answer = 408 if b"is_bad" in request.body else self.answer
        self.calls.append((request.body, answer))
        return answer

    def send(self, route, count=1, **members):
        for number in itertools.islice(self.numbers, count):
            self.publish("q", {"id": f"m{number}", "account": number % 10, "amount": 1, **members},
                         message_id=f"m{number}", type=route)

    def await_status(self, text):
        self.wait_for(lambda: text in self.ctl("status", status=None).stdout, f"{text} in status")


class Endpoint(unittest.TestCase):
    def live_through(self, answer, **settings):
        shop = Shop(self, **settings)
        shop.answer = answer
        for _ in range(100):
            shop.send("call")
            shop.send("book", account=9)
        shop.wait_for(lambda: shop.count("entry") == 100, "the other route", seconds=45)
        shop.await_status('the route "call"')
        begun, before = time.time(), len(shop.calls)
        shop.wait_for(lambda: len(shop.calls) >= before + 3, "further calls")
        self.assertGreater(time.time() - begun, 1.5 * PAUSE_S)
        shop.answer = 200
        shop.wait_for(lambda: shop.count("messaging.parked") == 0, "all calls", seconds=45)
        done = [body for body, status in shop.calls if status == 200]
        self.assertEqual((len(done), len(set(done))), (100, 100))
        shop.daemon.wait_until_ready()

    def test_one_that_fails_is_tried_once_in_each_pause(self):
        self.live_through(408)

    def test_so_is_one_that_stays_busy(self):
        self.live_through(503)

    def test_so_is_one_that_asks_for_a_long_wait(self):
        self.live_through(Answer(429, headers={"Retry-After": "5"}))

    def test_also_with_concurrency(self):
        self.live_through(408, concurrency=4)

    def test_messages_behind_older_ones_take_no_turn(self):
        shop = Shop(self, order={"entity": "json:/account"})
        shop.answer = 408
        shop.send("call", 40)
        shop.await_status('the route "call"')
        shop.answer = 200
        shop.wait_for(lambda: shop.send("call") or shop.calls[-1][1] == 200, "a call", seconds=10 * PAUSE_S,
                      every_s=0.2)
        shop.wait_for(lambda: shop.count("messaging.parked") == 0, "all calls")

    def test_bad_messages_do_not_take_all_turns(self):
        shop = Shop(self)
        shop.send("call", 10, is_bad=True)
        shop.await_status('the route "call"')
        before = len(shop.calls)
        shop.wait_for(lambda: len(shop.calls) > before, "a further call")
        shop.send("call", 5)
        shop.wait_for(lambda: [status for _, status in shop.calls].count(200) == 5, "good ones", seconds=7 * PAUSE_S)


class Runs(unittest.TestCase):
    def test_an_open_breaker_saves_attempts_and_stops_nothing(self):
        shop = Shop(self, retry={"immediate": 1, "delays": ["1s"]})
        shop.sql("UPDATE world SET act = 'retry'")
        shop.send("book", 60)
        shop.send("call")
        shop.wait_for(lambda: shop.calls, "the other route")
        shop.await_status('the route "book"')
        shop.wait_for(lambda: shop.log().count("event=parked") > 300, "many retries")
        failed = shop.count("messaging.parked WHERE state = 'failed'")
        self.assertLess(failed, 10)
        shop.sql("UPDATE world SET act = ''")
        shop.wait_for(lambda: shop.count("entry") == 60 - failed, "all messages")

    def pause_after(self, count, shop, **members):
        shop.send("book", count + 150, **members)
        shop.await_status("one is tried at a time")
        self.assertIn(f"parked_in_a_row={count} ", shop.log())
        self.assertGreater(shop.queued("q"), 25)

    def test_a_thousand_failures_pause_the_queue(self):
        self.pause_after(1000, Shop(self, breaker={}, routes={"book": {"handler": "bank"}}), act="retry")

    def test_but_a_broken_route_stops_no_other_and_leaves_the_daemon_ready(self):
        shop = Shop(self, breaker={"failures": 50, "pause": "1h"}, parked={"max": 100}, retry={"delays": ["5s"] * 9})
        shop.sql("UPDATE world SET act = 'retry'")
        shop.send("book", 300)
        shop.send("call")
        shop.wait_for(lambda: shop.calls, "the other route")
        shop.await_status('the route "book"')
        self.assertEqual(shop.ctl("status", status=None).returncode, 1)
        with urllib.request.urlopen(f"http://127.0.0.1:{shop.web}/readyz") as answer:
            self.assertEqual(answer.status, 200)
        shop.sql("UPDATE world SET act = ''")
        shop.wait_for(lambda: shop.count("entry") == 300, "all messages", seconds=45)

    def test_with_an_order_it_stops_no_other_either_and_recovers(self):
        shop = Shop(self, breaker={"pause": "2s"}, parked={"max": 200}, order={"entity": "json:/e"}, prefetch=10,
                    retry={"delays": ["2s"] * 30})
        shop.sql("UPDATE world SET act = 'retry'")
        for number in range(400):
            shop.send("book", e=number % 20)
        shop.send("call", e="other")
        shop.wait_for(lambda: shop.calls, "the other route")
        shop.sql("UPDATE world SET act = ''")
        shop.wait_for(lambda: shop.count("entry") == 400, "all messages")

    def test_resume_also_wakes_the_messages_beyond_parked_max(self):
        shop = Shop(self, breaker={"pause": "1h"}, parked={"max": 60}, retry={"immediate": 0, "delays": ["1h"]})
        shop.sql("UPDATE world SET act = 'retry'")
        shop.send("book", 100)
        shop.wait_for(lambda: shop.count("messaging.parked") == 100, "all failures")
        shop.sql("UPDATE world SET act = ''")
        shop.ctl("resume", "q")
        shop.wait_for(lambda: shop.count("entry") == 100, "all messages")

    def test_resume_starts_afresh(self):
        shop = Shop(self, breaker={"failures": 20, "pause": "1h"})
        shop.send("book", 35, act="reject")
        shop.send("book")
        shop.await_status("one is tried at a time")
        shop.ctl("resume", "q")
        shop.wait_for(lambda: shop.count("entry") == 1, "the good message")

    def test_so_do_a_thousand_invalid_messages(self):
        self.pause_after(1000, Shop(self, breaker={}), act="reject")

    def test_a_configured_number_pauses_it_earlier(self):
        self.pause_after(5, Shop(self, breaker={"failures": 5}), act="reject")

    def test_a_build_that_only_crashes_pauses_it(self):
        self.pause_after(10, Shop(self, breaker={}), act="crash")

    def test_good_messages_pass_a_run_of_crashes(self):
        shop = Shop(self, breaker={"pause": "1h"})
        shop.send("book")
        shop.send("book", 15, act="crash")
        shop.send("book")
        shop.wait_for(lambda: shop.count("entry") == 2, "the last message")
