# SPDX-License-Identifier: MIT
"""Tests Symfony Messenger under inboxd.  The steps that the tests send are in shop/src/Trial/Steps.php."""
import json
import os
import shutil

import pika

from php.application import CONSOLE
from php.case import Case


class Shop(Case):
    def test_the_own_worker_handles_a_copy_again(self):
        self.application.publish(["a", "b", "a"])
        self.application.worker()
        self.stage.wait_for(lambda: self.stage.count("mails") == 3)
        self.assertEqual(self.orders(), ["a", "a", "b"])

    def test_under_inboxd_the_same_files_handle_it_once_also_if_the_worker_has_a_limit(self):
        self.stage.deploy(self.application.consumer("async", "--limit=2"))
        self.application.publish(["a", "b", "a"])
        self.stage.start()
        self.stage.wait_for(lambda: self.stage.count("mails") >= 2)
        self.assertEqual(self.orders(), ["a", "b"])
        self.assertEqual(self.stage.sql("SELECT order_id FROM mails ORDER BY 1"), [("a",), ("b",)])
        self.assertEqual(self.stage.parked(), [])

    def test_a_handler_with_a_syntax_error_fails_the_start_also_with_an_old_cache(self):
        shop = shutil.copytree(os.path.dirname(os.path.dirname(CONSOLE)), self.scratch("shop"))
        self.stage.environment["APP_CACHE_DIR"] = self.scratch("cache")
        self.stage.deploy(self.application.consumer().replace(CONSOLE, f"{shop}/bin/console"))
        self.assertEqual(self.stage.check().returncode, 0)
        with open(f"{shop}/src/Handlers.php", "a", encoding="utf-8") as file:
            file.write("}")
        self.assert_refused("src/Handlers.php, line 30: ParseError")


class Trial(Case):
    def setUp(self):
        super().setUp()
        self.stage.environment["APP_ENV"] = "trial"

    def consume(self, transport, *steps, options="", **variables):
        self.stage.deploy(self.application.consumer(transport) + options)
        self.stage.run("php", CONSOLE, "trial:send", transport, *steps)
        self.stage.start(**variables)

    def events(self, name):
        with open(self.scratch("events"), "a+", encoding="utf-8") as file:
            file.seek(0)
            return [event for event in map(json.loads, file) if event["event"] == name]

    def spy(self):
        """Binds a second queue to the exchange of the consumed queue."""
        queue = self.stage.queue + ".spy"
        self.stage.declare(queue)
        with self.stage.broker() as connection:
            channel = connection.channel()
            channel.exchange_declare(self.stage.queue, "fanout", durable=True, auto_delete=True)
            channel.queue_bind(queue, self.stage.queue)
        return queue

    def test_equal_messages_get_ids_services_are_reset_and_a_delay_is_kept(self):
        self.consume("retrying", "same", "same", "delay")
        self.stage.wait_for(lambda: self.orders() == ["delay", "delayed", "same", "same"])
        self.assertEqual(self.stage.sql("SELECT DISTINCT total FROM orders"), [(1,)])
        *_, cause, delayed = self.events("received")
        self.assertGreaterEqual(delayed["at"] - cause["at"], 1.5)
        self.assertEqual(len(self.events("handled")), 4)

    def test_retries_are_new_messages_for_one_queue_and_the_last_failure_is_parked(self):
        spy = self.spy()
        self.consume("retrying", "fail")
        self.stage.wait_for(self.stage.parked)
        self.assertEqual([(row[0], row[2]) for row in self.stage.parked()],
                         [("failed", "DomainException: no such article")])
        first, second, third = received = self.events("received")
        self.assertEqual([event["retries"] for event in received], [0, 1, 2])
        self.assertEqual(len({event["id"] for event in received}), 1)
        (key,), = self.stage.sql("SELECT key FROM messaging.parked_view")
        self.assertRegex(key, f"^{first['id']}~[0-9a-f]+$")
        # Symfony 7 varies a delay by a tenth.
        self.assertGreaterEqual(second["at"] - first["at"], 0.27)
        self.assertGreaterEqual(third["at"] - second["at"], 0.54)
        self.assertEqual([event["will_retry"] for event in self.events("failed")], [True, True, False])
        self.assertEqual(self.orders(), [])
        self.assertIn("Steps.php", self.stage.log())
        self.take(spy, 1)

    def test_a_failure_transport_in_the_database_takes_the_last_failure(self):
        spy = self.spy()
        self.consume("json", "fail")
        self.stage.wait_for(lambda: "Step went to the failure transport after DomainException" in self.stage.log())
        self.stage.wait_for(lambda: self.stage.sql("SELECT to_regclass('messenger_messages')") != [(None,)])
        self.assertEqual(self.stage.count("messenger_messages"), 1)
        self.assertEqual([(event["retries"], event["type"]) for event in self.events("received")],
                         [(0, "Shop\\Trial\\Step"), (1, "Shop\\Trial\\Step")])
        shown = self.stage.run("php", CONSOLE, "messenger:failed:show", "--transport=failed")
        self.assertIn("Shop\\Trial\\Step", shown.stdout)
        self.assertEqual((self.stage.parked(), self.orders()), ([], []))
        self.take(spy, 1)

    def test_a_retry_runs_with_a_key_from_the_body(self):
        self.stage.deploy(self.application.consumer("json") + "key: json:/name")
        self.stage.run("php", CONSOLE, "trial:send", "json", "fail", "fail")
        self.stage.start()
        self.stage.wait_for(lambda: "went to the failure transport" in self.stage.log())
        self.assertEqual([event["retries"] for event in self.events("received")], [0, 1])

    def test_it_sends_what_the_amqp_transport_sends(self):
        def sent():
            return [(method.exchange, method.routing_key, body, properties.priority or 0, properties.delivery_mode,
                     [(properties.headers or {}).get(name) for name in ("n", "raw")], bool(properties.message_id))
                    for method, properties, body in self.take(topic, 2)]
        topic = self.stage.queue + ".topic"
        self.stage.declare(topic)
        self.consume("retrying", "topic")
        ours = sent()
        self.stage.processes[-1].kill()
        self.stage.run("php", CONSOLE, "trial:send", "retrying", "topic")
        self.stage.spawn("php", CONSOLE, "messenger:consume", "retrying")
        self.assertEqual(ours, sent()[-2:])
        self.assertEqual([message[1] for message in ours], ["order.default", "order.own"])

    def test_what_cannot_be_kept_is_parked_by_name(self):
        with self.stage.broker() as connection:
            connection.channel().basic_publish("", self.stage.queue, "{}", pika.BasicProperties(message_id="damaged"))
        self.consume("retrying", "memory", "elsewhere")
        self.stage.wait_for(lambda: len(self.stage.parked()) == 3)
        for (state, _, detail), text in zip(self.stage.parked(), [
                "MessageDecodingFailedException", "transport memory: it is neither AMQP nor Doctrine",
                "transport elsewhere: it is on the broker"]):
            self.assertEqual(state, "failed")
            self.assertIn(text, detail)
        self.assertEqual(self.orders(), [])

    def test_the_event_after_the_acknowledgement_follows_the_real_commit(self):
        # The listener's events are compiled into the container.
        self.stage.environment.update(OBSERVER=self.stage.conninfo(), APP_CACHE_DIR=self.scratch("cache"))
        self.consume("retrying", "one", "two", options="unprotected: allow\n")
        self.stage.wait_for(lambda: len(self.events("running")) == 2)
        self.assertEqual([event["visible"] for event in self.events("handled")], [0, 1])
        self.assertEqual([event["visible"] for event in self.events("running")], [1, 2])

    def test_stop_workers_ends_an_idle_worker_which_is_started_again(self):
        self.consume("retrying", "one")
        self.stage.wait_for(self.orders)
        self.stage.run("php", CONSOLE, "messenger:stop-workers")
        self.stage.wait_for(lambda: len(self.events("started")) == 2)
        self.stage.run("php", CONSOLE, "trial:send", "retrying", "two")
        self.stage.wait_for(lambda: self.orders() == ["one", "two"])
        self.assertEqual(self.stage.parked(), [])

    def test_a_refusal_to_start_names_the_setting(self):
        good = self.application.consumer("json")
        self.stage.deploy(good + "key: [header:tenant, message_id]")
        done = self.stage.check()
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assert_refused("set doctrine.dbal.url", OWN_DATABASE_URL=self.stage.environment["DATABASE_URL"])
        self.assert_refused("set another failure_transport", FAILED_DSN="in-memory://")
        for consumer, text in [(good.replace("outbox: true", ""), "set outbox: true"),
                               (self.application.consumer("json", "memory"), "name an AMQP transport"),
                               (self.application.consumer("topic"), "set the consumer's queue"),
                               (self.application.consumer("typo"), "check options.command")]:
            with self.subTest(text):
                self.stage.deploy(consumer)
                self.assert_refused(text)

    def test_outside_inboxd_the_command_says_one_line(self):
        done = self.stage.run("php", CONSOLE, "inboxd:consume", "async", check=False)
        self.assertEqual(done.returncode, 78)
        self.assertRegex(done.stdout, r"\Athis program runs under inboxd.*\n\Z")
