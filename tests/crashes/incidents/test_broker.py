# SPDX-License-Identifier: MIT
"""The broker forgets its topology, moves messages, or has limits."""
import contextlib
import json
import os
import re
import shlex
import time
import unittest
from unittest import mock

import harness
from bank import Bank
from forwarder import Forwarder
from harness import console

SUBSCRIBERS, EVENTS, IDLE_S = 4, 60, 30
BOUND = {"bindings": [{"exchange": "events", "routing_key": "paid"}]}


def note(source):
    return {"handler": "sql", "options": {"statement": "INSERT INTO entry (id) VALUES ($1)", "parameters": [source]}}


def warnings(bank):
    return {warning["event"] for warning in json.loads(bank.ctl("status", "--json", status=None).stdout)["warnings"]}


def management(port=None):
    console('rabbit_auth_backend_internal:set_tags(<<"inboxd">>, [management], <<"test">>)')
    return {"management": f"http://127.0.0.1:{port or os.environ['INBOXD_TEST_MANAGEMENT_PORT']}"}


class Topology(unittest.TestCase):
    def setUp(self):
        self.bank = bank = Bank(self)
        bank.channel.exchange_declare("events", "topic", durable=True)
        bank.servers["database"]["outbox"] = True
        bank.configure({**bank.servers, "consumers": {
            f"s{i}": {"queue": f"s{i}", "topology": BOUND, **note("body")} for i in range(SUBSCRIBERS)}})
        bank.to_broker.recorded = {}
        bank.open()
        self.write_events(1)
        self.assert_each_has(1)

    def write_events(self, count):
        self.bank.sql("SELECT messaging.publish('events', 'paid', n::text) FROM generate_series(1, %s) n", count)

    def assert_each_has(self, count):
        self.bank.wait_for(lambda: self.bank.count("messaging.outbox") == 0, "an empty outbox")
        self.bank.daemon.wait_until_ready()
        self.bank.settle(self.bank.daemon, *(f"s{i}" for i in range(SUBSCRIBERS)))
        self.assertEqual(self.bank.sql("SELECT count(*) FROM messaging.inbox GROUP BY consumer"),
                         [(count,)] * SUBSCRIBERS)

    def come_back_empty(self, has_exchange):
        bank = self.bank
        bank.to_broker.is_open = False
        bank.to_broker.cut()
        self.write_events(EVENTS)
        for i in range(SUBSCRIBERS):
            bank.channel.queue_delete(f"s{i}")
        if not has_exchange:
            bank.channel.exchange_delete("events")
        bank.wait_for(lambda: bank.log().count("event=broker_unavailable") >= 5 * SUBSCRIBERS, "a long backoff")
        bank.to_broker.is_open = True

    def test_an_empty_broker_gets_all_bindings_before_the_outbox(self):
        self.come_back_empty(has_exchange=True)
        self.assert_each_has(1 + EVENTS)
        self.assertEqual(warnings(self.bank), {"queue_recreated"})

    def test_also_if_the_exchange_comes_later(self):
        self.come_back_empty(has_exchange=False)
        self.bank.wait_for(lambda: "event=publish_failed" in self.bank.log(), "a refusal")
        self.bank.bind("another_service", "other")
        self.bank.channel.exchange_declare("events", "topic", durable=True)
        self.bank.channel.queue_bind("another_service", "events", "#")
        self.assert_each_has(1 + EVENTS)

    def test_bindings_come_back_with_their_exchange(self):
        bank = self.bank
        bank.channel.exchange_delete("events")
        bank.wait_for(lambda: bank.log().count("event=binding_failed") == SUBSCRIBERS, "warnings", seconds=30)
        self.assertEqual(warnings(bank), {"binding_failed"})
        bank.channel.exchange_declare("events", "topic", durable=True)
        bank.wait_for(lambda: not warnings(bank), "the bindings", every_s=1)
        bank.publish("paid", "x", exchange="events", message_id="x")
        self.assert_each_has(2)

    def publisher_binds(self):
        queue_bind = b"\x00\x32\x00\x14\x00\x00\x02s"
        return sum(sent.count(queue_bind) for sent in list(self.bank.to_broker.recorded.values())
                   if b"inboxd publisher" in sent)

    def test_the_outbox_binds_only_once_in_normal_work(self):
        for count in range(2, 12):
            self.write_events(1)
            self.assert_each_has(count)
        time.sleep(IDLE_S + 2)  # A publisher without bindings would close its connection.
        self.write_events(EVENTS)
        self.assert_each_has(11 + EVENTS)
        self.assertEqual(self.publisher_binds(), SUBSCRIBERS)

    def replace_exchange(self):
        self.bank.channel.exchange_delete("events")
        self.bank.channel.exchange_declare("events", "topic", durable=True)

    def test_events_reach_all_right_after_an_exchange_was_replaced(self):
        for count in range(2, 5):
            self.replace_exchange()
            self.write_events(1)
            self.assert_each_has(count)

    def test_events_reach_all_if_one_has_met_the_missing_exchange(self):
        bank = self.bank
        bank.bind("another_service", "other")
        bank.channel.exchange_delete("events")
        self.write_events(EVENTS)
        bank.wait_for(lambda: "event=publish_failed" in bank.log(), "a refusal")
        self.replace_exchange()
        bank.channel.queue_bind("another_service", "events", "#")
        self.assert_each_has(1 + EVENTS)

    def test_doctor_names_what_a_replaced_exchange_may_cost(self):
        found = json.loads(self.bank.ctl("doctor", "--json", status=None).stdout)
        self.assertEqual([each["level"] for each in found if each["check"] == "bindings"], ["note"])

    def test_events_wait_while_a_queue_cannot_be_bound(self):
        bank = self.bank

        def permit(writing):
            console(f'rabbit_auth_backend_internal:set_permissions(<<"inboxd">>, <<"{bank.name}">>, '
                    f'<<".*">>, <<"{writing}">>, <<".*">>, <<"test">>)')
        permit("^(events|s[012])$")
        bank.to_broker.cut()  # An open channel remembers its permissions.
        self.write_events(EVENTS)
        bank.wait_for(lambda: bank.count("messaging.outbox WHERE error ~ '^403 .*s3'") == EVENTS, "refusals")
        permit(".*")
        self.assert_each_has(1 + EVENTS)

    def test_the_queue_of_a_paused_consumer_comes_back(self):
        bank = self.bank
        bank.ctl("pause", "s0")
        bank.daemon.stop()
        bank.open().wait_for(lambda: 'inboxd_queue_messages{consumer="s0"}' in bank.ctl("metrics").stdout, every_s=1)
        bank.channel.queue_delete("s0")
        bank.wait_for(lambda: "event=queue_recreated" in bank.log(), "the queue", seconds=30)


class Federation(unittest.TestCase):
    def test_a_moved_message_keeps_its_routing_key(self):
        old, new = Bank(self), Bank(self, **note("routing_key"))
        old.bind("q", "events")
        for number in range(30):
            old.publish("order.paid", "x", exchange="events", message_id=str(number))
        harness.Servers().rabbitmqctl("set_parameter", "-p", new.name, "federation-upstream", "old",
                                      json.dumps({"uri": old.uri}))
        new.set_policy({"federation-upstream": "old"})
        new.open().wait_for(lambda: new.count("entry") == 30, "the move")
        self.assertEqual(new.sql("SELECT DISTINCT id FROM entry"), [("order.paid",)])


class DeliveryLimit(unittest.TestCase):
    def advice(self, bank):
        """Returns what the check, doctor and the log say.  The check must pass."""
        check = harness.run([bank.build.inboxd, "--check", "--connect", "-c", bank.config])
        bank.open().daemon.stop()
        return [check.stderr, bank.ctl("doctor", status=None).stdout, bank.daemon.log()]

    def assert_advised(self, bank, is_advised):
        for text in (texts := self.advice(bank)):
            self.assertEqual(text.count("drops a message after") + text.count("assumes the"), is_advised, text)
            self.assertEqual("rabbitmqctl set_operator_policy" in text, is_advised, text)
        return texts[0]

    def test_without_the_management_api_the_user_must_state_it(self):
        self.assertIn("assumes the delivery limit 4", self.assert_advised(Bank(self), True))
        self.assert_advised(Bank(self, delivery_limit=20), True)
        self.assert_advised(Bank(self, delivery_limit=1000000), False)

    def test_a_classic_queue_has_none(self):
        bank = Bank(self, queue="classic")
        bank.declare("classic", **{"x-queue-type": "classic"})
        self.assert_advised(bank, False)

    def assert_no_warning(self, bank):
        """The check and doctor run before the queue exists, and afterwards."""
        for _ in range(2):
            check = harness.run([bank.build.inboxd, "--check", "--connect", "-c", bank.config])
            self.assertNotIn("warning", check.stdout + check.stderr)
            found = json.loads(bank.ctl("doctor", "--json", status=None).stdout)
            self.assertEqual([each for each in found if each["level"] in ("warning", "error") and
                              "fsync" not in each["text"]], [])
            bank.open()
            self.assertEqual(warnings(bank), set())
            bank.daemon.stop()
            self.assertNotIn("warning", bank.daemon.log())

    def test_a_declared_queue_without_a_limit_gets_one_warning(self):
        self.assert_advised(Bank(self, queue="new", topology={"type": "quorum"}), True)
        self.assertIn("after 20", self.advice(Bank(self, broker=management()))[1])

    def test_a_declared_high_limit_needs_no_second_statement(self):
        for broker, limit in ({}, 1000000), (management(), 1000000), ({}, -1):
            topology = {"type": "quorum", "arguments": {"x-delivery-limit": limit}}
            self.assert_no_warning(Bank(self, queue="new", topology=topology, broker=broker))

    def test_a_policy_may_lower_an_argument(self):
        bank = Bank(self, topology={"type": "quorum", "arguments": {"x-delivery-limit": -1}}, broker=management())
        bank.channel.queue_delete("q")
        bank.set_policy({"delivery-limit": 5})
        self.assertIn("after 5 redeliveries", bank.open().daemon.log())

    def test_a_policy_that_the_queue_has_not_applied_does_not_count(self):
        if '"3.' in console("rabbit_misc:version()"):
            self.skipTest("this RabbitMQ does not report the limit that a queue applies")
        bank = Bank(self, broker=management())
        # This stores a policy without telling the queue, as if that were down.
        console(f'rabbit_db_queue:update(rabbit_misc:r(<<"{bank.name}">>, queue, <<"q">>), fun(Q) -> '
                'amqqueue:set_policy(Q, [{name, <<"p">>}, {definition, [{<<"delivery-limit">>, 1000000}]}]) end)')
        bank.wait_for(lambda: "has not applied its policy" in self.advice(bank)[0], "the queue's statistics")

    def test_a_new_queue_causes_no_false_alarm(self):
        bank = Bank(self, topology={"type": "quorum"}, broker=management())
        bank.channel.queue_delete("q")
        bank.set_policy({"delivery-limit": 1000000})
        self.assert_no_warning(bank)

    def test_an_api_that_starts_after_its_broker_causes_no_false_alarm(self):
        api = self.enterContext(contextlib.closing(Forwarder(os.environ["INBOXD_TEST_MANAGEMENT_PORT"])))
        bank = Bank(self, broker=management(api.port))
        bank.set_policy({"delivery-limit": 1000000})
        bank.open()
        api.is_open = False
        bank.to_broker.cut()
        bank.wait_for(lambda: api.refused, "a question", every_s=0.05)
        api.is_open = True
        bank.wait_for(lambda: bank.log().count("event=consuming") == 2, "a new connection")
        self.assertNotIn("event=delivery_limit", bank.log())
        api.is_open = False
        bank.to_broker.cut()
        bank.wait_for(lambda: "cannot read policies" in bank.log(), "a true alarm")

    def run_advice(self, bank):
        command = re.search("`rabbitmqctl (.*?)`", self.assert_advised(bank, True))[1]
        harness.Servers().rabbitmqctl(*shlex.split(command))

    def test_the_advised_command_ends_the_risk(self):
        name = "it's (a.b) $HOME"
        bank = Bank(self, queue=name, broker=management())
        bank.declare(name)
        self.run_advice(bank)
        self.assert_advised(bank, False)

    def test_the_advised_command_displaces_no_policy(self):
        bank = Bank(self, broker=management())
        console(f'ok = rabbit_policy:parse_set_op(<<"{bank.name}">>, <<"size">>, <<".*">>, '
                f'<<"{{\\"max-length\\": 77}}">>, 0, <<"queues">>, <<"test">>)')
        self.run_advice(bank)
        self.assertIn("77", console(f'{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"{bank.name}">>, queue, '
                                    '<<"q">>)), rabbit_policy:get(<<"max-length">>, Q)'))
        self.assertIn("hosted broker", self.assert_advised(bank, True))
        bank.set_policy({"delivery-limit": 1000000})
        self.assert_advised(bank, False)


class Consumers(unittest.TestCase):
    def test_a_broker_may_allow_only_one_on_a_channel(self):
        self.enterContext(mock.patch.dict(os.environ))
        self.enterContext(harness.Servers(f"{os.environ['INBOXD_TEST_DIR']}/one-consumer").running())
        console("application:set_env(rabbit, consumer_max_per_channel, 1)")
        bank = Bank(self, workers=2)
        for _ in range(500):
            bank.send()
        bank.open().wait_for(lambda: bank.count("entry") == 500, "the backlog")
        self.assertLessEqual(bank.log().count("event=broker_lost"), 1)

    def test_a_standby_with_a_lower_priority_gets_nothing_of_a_burst(self):
        bank = Bank(self, consumer_priority=5).open()
        bank.sql("UPDATE world SET sleep_ms = 100")
        config = bank.configure({**bank.servers, "consumers": {"bank": {**bank.consumer, "consumer_priority": 0}}},
                                name="standby")
        standby = bank.start(config=config).wait_until_ready()
        for _ in range(30):
            bank.send()
        bank.settle(bank.daemon, "q")
        self.assertIn('inboxd_deliveries_total{consumer="bank"} 0\n', standby.ctl("metrics").stdout)
