# SPDX-License-Identifier: MIT
"""Tests what a gap holds, and what it lets go on, where the generated histories have no step for it."""
import os
import signal
import struct
import time
import unittest
from unittest import mock

import pika

from harness import run
from shop import Shop, booking, send

SET = "SELECT messaging.set_timeout('remind ' || $1::integer, '{}', '', 'reminders', $1::text)"
COUNT_ORDERS = "INSERT INTO effects (work, number) SELECT 'closing', count(*) FROM effects WHERE work = 'orders'"


class Holds(unittest.TestCase):
    def begin(self, shop):
        shop.others = [shop.server.add_standby()]
        shop.daemon = shop.start(config=shop.write_configuration()).wait_until_ready()
        return shop

    def with_consumer(self, statement, **options):
        shop = Shop(self, ["c"])
        shop.consumers = {"orders": booking("orders", statement, queue="orders", **{"topology": {}, **options})}
        return self.begin(shop)

    def order(self, shop, number):
        send(shop.channel, number, "", "orders")
        shop.daemon.wait_for(lambda: number in shop.effects("orders"), "the order")

    def lose_host(self, shop):
        shop.daemon.kill()
        shop.fail_over()
        shop.daemon = shop.start(config=shop.write_configuration("new"))

    def await_gap(self, shop):
        shop.daemon.wait_for(lambda: shop.count("messaging.gap WHERE is_settled"), "the gap")

    def await_trace(self, shop):
        """Waits until the daemon has noted the last transaction of an application or an operator."""
        tick = struct.pack("=q", shop.value("SELECT max(tick) FROM messaging.witness WHERE daemon = 0") or -2)
        shop.daemon.wait_for(lambda: tick in (shop.directory / "inboxd.run/witness.default").read_bytes(), "the note")

    def timeouts(self, shop):
        return shop.sql("SELECT name, is_held FROM messaging.timeout_view ORDER BY 1")

    def test_the_timeout_of_a_new_message_is_neither_held_nor_cancelled(self):
        shop = self.with_consumer(SET.format("1 hour"), journal="1d")
        self.order(shop, 1)
        shop.server.cut_replication()
        self.lose_host(shop)
        self.order(shop, 2)  # The gap is not found yet.
        self.await_gap(shop)
        shop.sql("SELECT messaging.cancel_timeout('remind 3')")
        self.order(shop, 3)
        shop.ctl("database", "resolve", "--timeouts", "cancel", "--yes")
        self.assertEqual([("remind 2", False), ("remind 3", False)], self.timeouts(shop))

    def test_a_lost_message_does_not_undo_a_newer_deadline(self):
        shop = self.with_consumer(SET.format("1 hour"), journal="1d")
        shop.server.cut_replication()
        self.order(shop, 1)
        shop.settle(shop.daemon, "orders")
        shop.fail_over()
        self.await_gap(shop)
        shop.sql("SELECT messaging.set_timeout('remind 1', '9 hours', '', 'reminders', 'newer')")
        self.assertIn("doubt", shop.ctl("recover", "--yes").stderr)
        self.assertEqual(1, shop.count("messaging.timeout_view WHERE due_at > now() + '8 hours' AND NOT is_held"))

    def test_a_stream_that_is_read_again_sends_its_timeouts_under_their_ids(self):
        shop = self.with_consumer(SET.format("0"), topology={"type": "stream"})
        shop.server.cut_replication()
        self.order(shop, 1)
        shop.daemon.wait_for(lambda: shop.queued("reminders") == 1, "the timeout")
        shop.fail_over()
        shop.daemon.wait_for(lambda: self.timeouts(shop) == [("remind 1", True)], "the second run")
        shop.ctl("database", "resolve", "--timeouts", "send", "--yes")
        shop.daemon.wait_for(lambda: shop.queued("reminders") == 2, "the timeout")
        self.assertEqual(1, len({properties.message_id for _, properties, _ in shop.take("reminders")}))

    def test_an_unknown_gap_holds_old_messages_and_ticks_but_no_new_ones(self):
        shop = self.begin(Shop(self, ["history"], not_before="json:/at"))
        send(shop.channel, 1, at=int(time.time()) + 3600)
        shop.settle(shop.daemon, "history")
        shop.daemon.kill()
        shop.sql("SELECT messaging.publish('', 'sales', 'old'), "
                 """messaging.publish('', 'sales', 'delayed', '{"delay": "1 s"}')""")
        shop.server.cut_replication()
        self.lose_host(shop)
        self.await_gap(shop)
        shop.let_an_hour_pass()
        shop.sql("SELECT messaging.publish('', 'sales', 'new')")
        send(shop.channel, 2, at=int(time.time()) + 1)
        shop.daemon.wait_for(lambda: shop.effects("history") and shop.queued("sales"), "new work")
        self.assertEqual(([2], [b"new"]), (shop.effects("history"), [body for *_, body in shop.take("sales")]))
        self.assertTrue(shop.count("messaging.outbox WHERE routing_key = 'ticks' AND next_at = 'infinity'"))
        shop.daemon.wait_for(lambda: shop.says("inboxctl database resolve"), "the reason")
        self.assertIn("see inboxctl database", shop.status()["consumers"][0]["next"])
        self.assertIn("held messages go on", shop.ctl("database", "resolve", status=1).stderr)
        shop.ctl("database", "resolve", "--yes")
        shop.daemon.wait_for(lambda: shop.effects("history") == [2, 1] and shop.queued("sales") == 2, "the old work")

    def test_a_call_that_is_not_due_is_doubted_only_after_a_lost_retry(self):
        shop = self.begin(Shop(self, ["payments"], journal="1d"))
        for number in range(4):
            if number == 2:
                shop.server.cut_replication()
            send(shop.channel, number, "", "payments", at=int(time.time()) + 3600)
            shop.settle(shop.daemon, "payments")
        shop.sql("SELECT messaging.parked_retry(id) FROM messaging.parked_view WHERE key IN ('1', '3')")
        shop.daemon.wait_for(lambda: len(shop.calls["payments"]) == 2, "the early calls")
        shop.channel.basic_qos(prefetch_count=100)
        for _, _, page in shop.channel.consume("payments.journal", arguments={"x-stream-offset": "first"},
                                               inactivity_timeout=60):
            if b"retry\0" in page:
                break
        self.lose_host(shop)
        self.await_gap(shop)
        shop.ctl("recover", "--yes")
        self.assertEqual([("0", "delayed"), ("1", "unresolved"), ("2", "delayed"), ("3", "unresolved")],
                         shop.sql("SELECT key, state FROM messaging.parked_view ORDER BY 1"))

    def with_follow_ups(self, kind, **options):
        """Each order sends a message to the consumer of this kind."""
        shop = Shop(self, [kind])
        shop.consumers[kind] |= {"topology": {}, "journal": "1d"} | options
        shop.consumers["orders"] = booking(
            "orders", f"SELECT messaging.publish('', '{kind}', json_build_object('id', $1::integer, "
            "'at', extract(epoch FROM now())::bigint + 3600)::text)", queue="orders", topology={}, journal="1d")
        self.begin(shop).server.cut_replication()
        self.order(shop, 1)
        shop.daemon.wait_for(lambda: not shop.count("messaging.outbox WHERE routing_key <> 'ticks'"), "the follow-up")
        shop.settle(shop.daemon, "orders", kind)
        return shop

    def test_a_follow_up_repeats_no_call_of_an_unknown_gap(self):
        for journal in "1d", "off":
            shop = self.with_follow_ups("http", journal=journal)
            self.lose_host(shop)
            self.await_gap(shop)
            self.assertNotIn("all lost", shop.ctl("recover", "--yes", status=int(journal == "off")).stderr)
            shop.daemon.wait_for(lambda: shop.count("messaging.parked_view WHERE state = 'unresolved'"), "its end")
            self.assertEqual([1], shop.calls["http"])
            shop.daemon.kill()

    def test_a_follow_up_that_was_discarded_stays_stopped(self):
        shop = self.with_follow_ups("payments")
        shop.ctl("parked", "discard", "--state", "delayed", "--yes")
        witness = shop.directory / "inboxd.run/witness.default"
        shop.daemon.wait_for(lambda: b"discard\0" in witness.read_bytes(), "the note")
        shop.fail_over()
        self.await_gap(shop)
        shop.ctl("recover", "--yes")
        shop.ctl("database", "resolve", "--yes")
        self.order(shop, 2)
        shop.daemon.wait_for(lambda: shop.count("messaging.parked") == 2, "a later follow-up")
        self.assertEqual([("failed",), ("delayed",)], shop.sql("SELECT state FROM messaging.parked_view ORDER BY id"))

    def test_a_recovered_message_that_fails_keeps_the_timeouts_held(self):
        shop = Shop(self, ["c"], journal="1d", topology={})
        shop.consumers = {"orders": booking("orders", SET.format("1 hour"), queue="orders"), "receipts": booking(
            "receipts", "SELECT messaging.cancel_timeout('remind ' || $1::integer)", queue="receipts",
            retry={"immediate": 0, "delays": ["1h"], "sqlstates": {"23514": "retry"}})}
        self.begin(shop).server.cut_replication()
        self.order(shop, 1)
        send(shop.channel, 1, "", "receipts")
        shop.settle(shop.daemon, "orders", "receipts")
        shop.fail_over()
        self.await_gap(shop)
        shop.sql("ALTER TABLE effects ADD CHECK (work <> 'receipts')")
        self.assertIn("go on with inboxctl recover receipts", shop.ctl("recover", "orders", "--yes", status=1).stderr)
        self.assertIn("timeouts are held", shop.ctl("recover", "--yes").stderr)
        self.assertEqual([("remind 1", True)], self.timeouts(shop))

    def test_a_timeout_that_had_reached_a_consumer_without_a_journal_is_sent_again(self):
        shop = Shop(self, ["c"])
        shop.consumers = {"orders": booking("orders", SET.format("0").replace("reminders", "c"), queue="orders",
                                            topology={}, journal="1d"), "c": shop.consumers["c"]}
        self.begin(shop).server.cut_replication()
        self.order(shop, 1)
        shop.daemon.wait_for(lambda: shop.count("effect"), "the timeout")
        shop.settle(shop.daemon, "orders", "c")
        shop.fail_over()
        self.await_gap(shop)
        self.assertIn("all lost messages are back", shop.ctl("recover", "--yes").stderr)
        self.assertEqual(1, shop.count("effect"))

    def test_a_timeout_that_the_application_has_cancelled_in_the_gap_is_held(self):
        for canceller in "application", "handler":
            shop = Shop(self, ["c"], journal="1d", topology={})
            shop.consumers = {"orders": booking("orders", SET.format("1 hour"), queue="orders"), "receipts": booking(
                "receipts", "SELECT messaging.cancel_timeout('remind ' || $1::integer)", queue="receipts")}
            self.begin(shop).server.cut_replication()
            self.order(shop, 1)
            self.order(shop, 2)
            if canceller == "handler":
                send(shop.channel, 1, "", "receipts")
            else:
                shop.sql("SELECT messaging.cancel_timeout('remind 1')")
                self.await_trace(shop)
            shop.settle(shop.daemon, "orders", "receipts")
            shop.fail_over()
            self.await_gap(shop)
            shop.ctl("recover", "--yes")
            self.assertEqual([("remind 2", False)] if canceller == "handler" else
                             [("remind 1", True), ("remind 2", True)], self.timeouts(shop))
            shop.daemon.kill()

    def test_what_was_sent_in_the_gap_does_not_overtake_the_lost_messages(self):
        """Each message for `closing` books the number of orders."""
        for sender in "schedule", "outbox":
            shop = Shop(self, ["c"], journal="1d", topology={})
            shop.consumers = {"orders": booking("orders", queue="orders"), "closing": {
                "queue": "closing", "handler": "sql", "options": {"statement": COUNT_ORDERS}}}
            shop.others = [shop.server.add_standby()]
            shop.declare("closing")
            ticks = {"closing": {"cron": "* * * * * *", "routing_key": "closing", "missed": "all"}}
            config = shop.write_configuration(schedules=ticks if sender == "schedule" else None)
            shop.daemon = shop.start(config=config).wait_until_ready()
            [publisher] = shop.daemon.pids("publisher")
            os.kill(publisher, signal.SIGSTOP)
            if sender == "outbox":
                shop.sql("SELECT messaging.publish('', 'closing', '{}')")
            shop.server.cut_replication()
            self.order(shop, 1)
            tick_in_gap = int(time.time()) + 1  # Earlier ticks may be older than the gap.
            shop.daemon.wait_for(lambda: time.time() > tick_in_gap, "the time of a tick")
            os.kill(publisher, signal.SIGCONT)
            shop.daemon.wait_for(lambda: 1 in shop.effects("closing"), "a closing")
            shop.settle(shop.daemon, "orders", "closing")
            shop.fail_over()
            self.await_gap(shop)
            held = "messaging.outbox WHERE next_at = 'infinity'"
            shop.daemon.wait_for(lambda: shop.count(held), f"a held message of the {sender}")
            if sender == "outbox":
                self.assertEqual([], shop.effects("closing"))
            shop.ctl("recover", "--yes")
            shop.daemon.wait_for(lambda: 1 in shop.effects("closing") and not shop.count(held), "the held messages")
            shop.daemon.kill()

    def test_a_part_of_a_gap_that_was_given_up_is_no_success(self):
        shop = Shop(self, ["c"], journal="1d", topology={})
        shop.consumers = {name: booking(name, queue=name) for name in ("orders", "receipts")}
        self.begin(shop).server.cut_replication()
        self.order(shop, 1)
        first = int(time.time())
        shop.daemon.wait_for(lambda: time.time() > first + 3, "a later second")
        self.order(shop, 2)
        shop.settle(shop.daemon, "orders")
        shop.fail_over()
        self.await_gap(shop)
        shop.ctl("database", "resolve", "--yes")
        self.assertIn("inboxctl recover orders", shop.ctl("recover", "receipts", "--yes", status=1).stderr)
        since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(first + 2))
        self.assertIn("--since reaches back only", shop.ctl("recover", "--since", since, "--yes", status=1).stderr)
        shop.ctl("recover", "--yes")
        self.assertEqual([1, 2], sorted(shop.effects("orders")))
        self.assertIn("has all messages", shop.ctl("recover", "receipts", "--yes").stderr)

    def test_a_shard_that_has_lost_its_change_runs_nothing(self):
        """These statements do what copy-keys.sh does, in a new shard before its first daemon comes."""
        for is_new in True, False:
            shop = Shop(self, ["c"], journal="1d", topology={})
            shop.consumers = {"orders": booking("orders", queue="orders")}
            shop.others = [shop.server.add_standby()]
            config = shop.write_configuration()
            if not is_new:
                shop.daemon = shop.start(config=config).wait_until_ready()
                self.order(shop, 1)
            shop.server.cut_replication()
            if is_new:
                shop.sql("INSERT INTO messaging.consumer (name, queue, vhost, key_rule, fingerprint_rule, keep_s, "
                         "copied_from) VALUES ('orders', 'orders', %s, 'message_id', 'body', 1, '{\"old\": {}}')",
                         shop.name)
            shop.sql("SELECT messaging.record_action('shard', id) FROM messaging.consumer")
            if is_new:
                shop.daemon = shop.start(config=config).wait_until_ready()
            self.await_trace(shop)
            shop.fail_over()
            self.await_gap(shop)
            shop.daemon.wait_for(lambda: shop.says("a change of the shards"), "the reason")
            send(shop.channel, 2, "", "orders")
            self.assertIn("the gap stays open", shop.ctl("recover", "--yes").stderr)
            self.assertNotIn(2, shop.effects("orders"))
            shop.ctl("database", "resolve", "--yes")
            shop.daemon.wait_for(lambda: 2 in shop.effects("orders"), "the order")
            shop.daemon.kill()

    def test_a_copy_uses_only_a_journal_of_its_own(self):
        shop = self.with_consumer("SELECT", journal="1d")
        shop.daemon.stop()
        shop.ctl("database", "adopt", "--copy", "--force", "--yes")
        shop.channel.queue_delete("orders.journal")
        shop.daemon = shop.start()
        shop.daemon.wait_for(lambda: shop.says("the virtual host of the original"), "the refusal")
        self.assertIn("belongs to the original", shop.ctl("recover", "--yes", status=1).stderr)
        shop.daemon.stop()
        with shop.broker() as broker, self.assertRaisesRegex(pika.exceptions.ChannelClosedByBroker, "404"):
            broker.channel().queue_declare("orders.journal", passive=True)
        with mock.patch.object(shop, "name", shop.name + "_own"):
            shop.uri = shop.create_virtual_host()
        del shop.channel
        shop.write_configuration(schedules=None)
        shop.ctl("consumers", "accept", "orders")
        shop.daemon = shop.start().wait_until_ready()
        shop.server.cut_replication()
        self.order(shop, 1)
        shop.settle(shop.daemon, "orders")
        shop.fail_over()
        self.await_gap(shop)
        shop.ctl("recover", "--yes")
        self.assertEqual([1], shop.effects("orders"))

    def test_thousands_of_messages_keep_their_order(self):
        shop = self.with_consumer("SELECT", journal="1d", workers=1)
        shop.server.cut_replication()
        for number in range(5000):
            send(shop.channel, number, "", "orders")
        shop.settle(shop.daemon, "orders")
        shop.fail_over()
        self.await_gap(shop)
        shop.ctl("recover", "--yes", timeout=600)  # It takes 20 s alone, and the tests beside it load the machine.
        self.assertTrue(shop.effects("orders") == list(range(5000)))

    def test_a_lost_erase_holds_what_it_may_have_deleted(self):
        shop = self.with_consumer("""SELECT messaging.publish('', 'sales', 'secret', '{"delay": "1 hour"}')""",
                                  journal="1d", history={"keep": "1d"})
        self.order(shop, 1)
        shop.server.cut_replication()
        shop.ctl("erase", "--consumer", "orders", "--key", "1", "--yes")
        witness = shop.directory / "inboxd.run/witness.default"
        shop.daemon.wait_for(lambda: b"erase\0" in witness.read_bytes(), "the note")
        shop.fail_over()
        self.await_gap(shop)
        shop.ctl("recover", "--yes")
        self.assertEqual(1, shop.count("messaging.outbox_delayed WHERE due_at = 'infinity'"))

    def test_a_daemon_that_only_another_one_has_seen_must_report(self):
        shop = self.begin(Shop(self, ["c"]))
        witness = shop.directory / "inboxd.run/witness.default"
        shop.server.cut_replication()
        other = shop.start(config=shop.write_configuration("other")).wait_until_ready()
        others = {bytes(each) for each, in shop.sql("SELECT int8send(id) FROM messaging.daemon")}
        shop.daemon.wait_for(lambda: any(b"\0\x08" + each in witness.read_bytes() for each in others), "the note")
        other.kill()
        shop.fail_over()
        self.await_gap(shop)
        self.assertEqual([(False,)], shop.sql("SELECT has_all_keys FROM messaging.gap_view"))

    def test_a_crash_of_the_server_asks_for_killed_daemons_and_a_restart_does_not(self):
        for how, gaps in (signal.SIGINT, 0), (signal.SIGQUIT, 1):
            shop = Shop(self, ["http"])
            shop.start().wait_until_ready().kill()
            shop.server.stop(how)
            shop.server.start()
            shop.daemon = shop.start(config=shop.write_configuration("new"))
            send(shop.channel, 1)
            shop.daemon.wait_for(lambda: shop.calls["http"], "the call")
            self.assertEqual(gaps, shop.count("messaging.gap"))
            shop.daemon.kill()

    def test_a_journal_that_is_longer_than_its_stream_is_refused(self):
        shop = self.with_consumer("SELECT", journal="1m")
        self.order(shop, 1)
        shop.settle(shop.daemon, "orders")
        shop.daemon.stop()
        shop.consumers["orders"]["journal"] = "3d"
        done = run([shop.build.inboxd, "-c", shop.write_configuration(), "--check", "--connect"], status=None)
        self.assertTrue(done.returncode and "keeps messages for 60s" in done.stderr, done.stderr)
        shop.daemon = shop.start()
        self.order(shop, 2)
        shop.daemon.wait_for(lambda: shop.says("delete the stream"), "the reason")
        self.assertEqual(1, shop.queued("orders"))
        shop.channel.queue_delete("orders.journal")
        shop.settle(shop.daemon, "orders")
