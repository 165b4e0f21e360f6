# SPDX-License-Identifier: MIT
"""Tests the journal, and what an operator does after a loss."""
import json
import os
import random
import shutil
import signal
import tempfile
import time
import unittest
from pathlib import Path

from harness import Servers, console, run, wait_for
from shop import ACCOUNTS, WAITING, Shop, booking, send


class Case(unittest.TestCase):
    def begin(self, *kinds, journal="1d", **options):
        return self.start(Shop(self, kinds, journal=journal, **options))

    def start(self, shop):
        shop.others = [shop.server.add_standby()]
        shop.write_configuration()
        shop.daemon = shop.start().wait_until_ready()
        return shop

    def deliver(self, shop, numbers):
        with shop.broker() as connection:
            channel = connection.channel()
            channel.tx_select()
            for number in numbers:
                send(channel, number)
            channel.tx_commit()
        shop.settle(shop.daemon, *shop.consumers)

    def fail_over(self, shop):
        shop.fail_over()
        shop.daemon.wait_for(shop.has_gap, "the gap")

    def parked(self, shop):
        return sorted(shop.sql("SELECT coalesce(key, ''), state, reason FROM messaging.parked_view"))


class Recover(Case):
    def test_3000_of_5000_come_back_once_and_in_order_under_kills(self):
        shop = self.begin("order", parked={"max": 2000}, handler_timeout="3s")
        self.deliver(shop, range(2000))
        shop.server.cut_replication()
        self.deliver(shop, range(2000, 5000))
        shop.daemon.kill()
        shop.fail_over()
        shop.daemon = shop.start()
        shop.daemon.wait_for(shop.has_gap, "the gap")
        self.assertEqual(2000, len(shop.effects("order")))
        self.assertIn('inboxd_lost_messages{database="default"} 3000\n', shop.ctl("metrics").stdout)
        lost = [str(number) for number in range(2000, 5000)]
        for command in (("database", "lost"), ("recover", "--dry-run")):
            self.assertEqual(lost, sorted(row["key"] for row in json.loads(shop.ctl(*command, "--json").stdout)))
        self.assertIn("add --yes", shop.ctl("recover", status=1).stderr)
        self.assertEqual([], self.parked(shop))

        shop.sql("ALTER TABLE effects ALTER filler SET DEFAULT pg_sleep(0.005)::text")
        shop.load.count, shop.is_open = 5000, False
        shop.load.start()
        chance = random.Random(69)

        def kill_at(condition, command):
            wait_for(condition, "progress", command.explain)
            if chance.random() < 0.5:
                shop.daemon.kill()
                shop.daemon = shop.start()
            else:
                for pid in shop.daemon.pids("worker")[:1]:
                    os.kill(pid, signal.SIGKILL)
        for _ in range(2):
            known = shop.count("messaging.parked")
            command = shop.spawn(shop.build.inboxctl, "-c", shop.config, "recover", "--yes")
            wait_for(lambda: shop.count("messaging.parked") > known or command.poll() is not None or shop.sql(
                "SELECT FROM messaging.gap WHERE recovered <> '{}'"), "progress", command.explain, every_s=0.02)
            command.kill()
        command = shop.spawn(shop.build.inboxctl, "-c", shop.config, "recover", "--yes")
        for goal in range(2200, 3700, 300):
            kill_at(lambda: shop.count("effects WHERE number < 5000") >= goal, command)
        shop.daemon.wait_for(lambda: command.poll() is not None, "the end of the command")
        self.assertIn("the gap is resolved", command.log())
        shop.load.finish()
        shop.settle(shop.daemon, "order")
        shop.daemon.wait_for(lambda: not self.parked(shop), "the last messages")
        effects = shop.effects("order")
        self.assertEqual(list(range(shop.load.count)), sorted(effects))
        for account in range(ACCOUNTS):
            own = [number for number in effects if number % ACCOUNTS == account]
            self.assertEqual(sorted(own), own)
        shop.daemon.wait_until_ready()
        said = shop.ctl("recover").stderr
        self.assertIn("nothing to recover", said)
        self.assertNotIn("warning", said)

    def test_the_command_does_not_wait_for_newer_messages(self):
        self.recover_before_a_backlog(self.begin("order"))

    def test_the_command_waits_for_lost_messages_although_the_clock_of_the_database_is_behind(self):
        self.recover_before_a_backlog(self.begin_with_clock(-120, "order"))

    def test_all_messages_come_back_although_the_clocks_differ(self):
        for seconds in (-120, 900):
            shop = self.begin_with_clock(seconds, "c")
            shop.publish("c", "kept", message_id="1")
            shop.settle(shop.daemon, "c")
            shop.server.cut_replication()
            shop.publish("c", "other content", message_id="1")
            shop.publish("c", "without a key")
            shop.publish("c", "lost", message_id="2")
            shop.daemon.wait_for(lambda: shop.count("effect") == 2 and len(self.parked(shop)) == 2)
            shop.settle(shop.daemon, "c")
            self.fail_over(shop)
            said = shop.ctl("recover", "--yes", status=None).stderr  # The new journal may seem to begin too late.
            self.assertRegex(said, f"warning: the database's clock is .* {'ahead of' if seconds > 0 else 'behind'} ")
            shop.daemon.wait_for(lambda: shop.count("effect") == 2, "the lost message")
            self.assertEqual(["failed", "mismatch"], sorted(row[1] for row in self.parked(shop)), seconds)
            shop.daemon.stop()

    def begin_with_clock(self, seconds, kind):
        shop = Shop(self, (kind,), journal="1d")
        shop.server.step_clock(seconds)
        self.start(shop).others[0].step_clock(seconds)
        return shop

    def recover_before_a_backlog(self, shop):
        shop.server.cut_replication()
        self.deliver(shop, range(10))
        self.fail_over(shop)
        shop.sql("ALTER TABLE effects ALTER filler SET DEFAULT pg_sleep(0.5)::text")
        for number in range(10, 2000):
            send(shop.channel, number)
        shop.ctl("recover", "--yes", timeout=90)
        self.assertLessEqual(set(range(10)), set(shop.effects("order")))
        self.assertIn("behind", [reason for _, _, reason in self.parked(shop)])

    def test_without_an_order_few_messages_wait_at_a_time(self):
        shop = self.begin("c", parked={"max": 200})
        shop.server.cut_replication()
        self.deliver(shop, range(600))
        self.fail_over(shop)
        self.assertIn("all lost messages are back", shop.ctl("recover", "--yes").stderr)
        self.assertEqual(list(range(600)), sorted(shop.effects("c")))
        self.assertNotIn("event=parked_full", shop.log())

    def test_each_way_into_the_queue_and_each_kind_of_message(self):
        shop = self.begin("c", max_message_bytes="4MB")
        shop.declare("late", **{"x-message-ttl": 0, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "c"})
        shop.publish("c", "kept", message_id="1")
        shop.settle(shop.daemon, "c")
        shop.server.cut_replication()
        long, too_long = random.Random(1).randbytes(3 << 20), random.Random(2).randbytes(5 << 20)
        shop.publish("c", "kept", message_id="1")
        shop.publish("c", "other content", message_id="1")
        shop.publish("c", "direct", message_id="2")
        shop.publish("late", "dead-lettered", message_id="3")
        shop.publish("c", long, message_id="4")
        shop.publish("c", too_long, message_id="5")
        shop.publish("c", "rejected", message_id="6", headers={"act": "reject"})
        shop.publish("c", "without a key")
        shop.daemon.wait_for(lambda: shop.count("effect") == 4 and len(self.parked(shop)) == 4)
        shop.settle(shop.daemon, "c")
        before = shop.sql("SELECT key, md5(body), size FROM effect ORDER BY 1")
        self.fail_over(shop)
        for _ in range(2):
            shop.ctl("recover", "--yes")
            shop.daemon.wait_for(lambda: not shop.count("messaging.parked_view WHERE state = 'waiting'"))
            self.assertEqual(before, shop.sql("SELECT key, md5(body), size FROM effect ORDER BY 1"))
            self.assertEqual(["failed", "failed", "failed", "mismatch"], sorted(row[1] for row in self.parked(shop)))
        [(large,)] = shop.sql("SELECT id FROM messaging.parked_view WHERE body_size > 4 << 20")
        self.assertEqual(too_long, shop.ctl("parked", "show", large, "--body", text=False).stdout)

    def test_a_lost_call_is_unresolved_and_a_held_timeout_waits_for_the_operator(self):
        for decision, sent in (("send", WAITING), ("cancel", 0)):
            shop = self.begin("http")
            shop.sql("SELECT messaging.set_timeout('remind ' || n, '1 hour', '', 'reminders', n::text) "
                     "FROM generate_series(1, %s) n", WAITING)
            shop.server.cut_replication()
            self.deliver(shop, range(12))
            self.fail_over(shop)
            self.assertIn("timeouts are held", shop.ctl("recover", "--yes").stderr)
            self.deliver(shop, range(15))
            self.assertEqual((set(range(12)), list(range(15))), (shop.unresolved("http"), sorted(shop.calls["http"])))
            self.assertIn("--timeouts", shop.ctl("database", "resolve", "--yes", status=1).stderr)
            self.assertEqual(WAITING, shop.count("messaging.timeout_view WHERE is_held"))
            shop.ctl("database", "resolve", "--timeouts", decision, "--yes")
            shop.let_an_hour_pass()
            shop.come_to_rest()
            self.assertEqual(sent, len(shop.sent["reminders"]))
            shop.daemon.wait_for(lambda: not shop.has_gap(), "the end of the gap")

    def test_a_timeout_that_comes_back_after_its_cancellation_is_held(self):
        shop = Shop(self, ["c"])
        shop.consumers = {"orders": booking(
            "orders", "SELECT messaging.set_timeout('remind ' || $1::integer, '1 hour', '', 'reminders', '')",
            queue="orders", topology={"bindings": [{"exchange": "load"}]}, journal="1d")}
        self.start(shop)
        shop.server.cut_replication()
        self.deliver(shop, range(2))
        self.fail_over(shop)
        self.assertFalse(shop.value("SELECT messaging.cancel_timeout('remind 1')"))
        self.assertIn("timeouts are held", shop.ctl("recover", "--yes").stderr)
        for _ in range(2):
            self.assertEqual([("remind 0", False), ("remind 1", True)],
                             shop.sql("SELECT name, is_held FROM messaging.timeout_view ORDER BY 1"))
            shop.sql("SELECT messaging.set_timeout('remind 0', '1 hour', '', 'reminders', '')")

    def test_the_cancellation_of_a_timeout_that_may_have_been_sent_is_named(self):
        shop = Shop(self, ["c"])
        shop.consumers = {"receipts": booking(
            "receipts", "SELECT messaging.cancel_timeout('remind ' || $1::integer)",
            queue="receipts", topology={"bindings": [{"exchange": "load"}]}, journal="1d")}
        self.start(shop).daemon.stop()
        shop.sql("SELECT messaging.set_timeout('remind ' || n, n * interval '1 hour', '', 'reminders', n::text) "
                 "FROM generate_series(0, 1) n")
        shop.server.cut_replication()
        shop.daemon = shop.start()
        shop.daemon.wait_for(lambda: shop.queued("reminders") == 1, "the reminder")
        self.deliver(shop, range(2))
        self.fail_over(shop)
        self.assertIn("cancelled timeouts may have been sent", shop.ctl("recover", "--yes").stderr)
        self.assertEqual([('the cancelled timeout "remind 0" may have been sent in the gap',)],
                         shop.sql("SELECT detail FROM messaging.action_view WHERE action = 'doubt'"))
        self.assertTrue(shop.has_gap())

    def test_cancellations_are_noted_until_all_daemons_have_reported(self):
        shop = self.begin("c")
        shop.daemon.stop()
        shop.sql("SELECT messaging.set_timeout('remind ' || n, n * interval '1 hour', '', 'reminders', n::text) "
                 "FROM generate_series(0, 1) n")
        shop.sql("INSERT INTO messaging.daemon VALUES (7, 'silent', 0, 1, 0, now());"
                 "UPDATE messaging.lineage SET awaited_since = now()")
        shop.sql("SELECT messaging.cancel_timeout('remind ' || n) FROM generate_series(0, 1) n")
        self.assertEqual([('the cancelled timeout "remind 0" may have been sent in the gap',)],
                         shop.sql("SELECT detail FROM messaging.action_view WHERE action = 'doubt'"))
        for names in 2, 0:
            shop.sql("SELECT messaging.forget_witnesses()")
            self.assertEqual(names, shop.count("messaging.gap_key"))
            shop.sql("UPDATE messaging.daemon SET left_at = now()")

    def test_a_follow_up_that_is_sent_again_keeps_its_place_in_the_order(self):
        shop = Shop(self, ["order"], journal="1d")
        shop.consumers["order"]["topology"] = {}
        shop.consumers["cause"] = booking(
            "cause", "SELECT messaging.publish('', 'order', json_build_object('id', $1::integer, 'account', 0)::text)",
            queue="cause", topology={"bindings": [{"exchange": "load"}]})
        self.start(shop).server.cut_replication()
        self.deliver(shop, [1])
        shop.daemon.wait_for(lambda: shop.effects("order"), "the follow-up")
        shop.settle(shop.daemon, "order")
        self.fail_over(shop)
        send(shop.channel, 2, "", "order", account=0)
        shop.ctl("recover", "--yes")
        shop.daemon.wait_for(lambda: len(shop.effects("order")) == 2 and not self.parked(shop), "both messages")
        self.assertEqual([1, 2], shop.effects("order"))

    def test_a_timeout_that_was_sent_is_set_again_under_its_id(self):
        shop = Shop(self, ["c"])
        shop.consumers = {"orders": booking(
            "orders", "SELECT messaging.set_timeout('remind ' || $1::integer, '0', '', 'reminders', $1::text)",
            queue="orders", topology={"bindings": [{"exchange": "load"}]}, journal="1d")}
        self.start(shop)
        shop.server.cut_replication()
        self.deliver(shop, range(2))
        shop.come_to_rest()
        self.fail_over(shop)
        shop.ctl("recover", "--yes")
        shop.come_to_rest()
        self.assertEqual((4, 2), (len(shop.sent["reminders"]), len(set(shop.sent["reminders"]))))
        shop.ctl("message", "forget", "orders", "1", "--yes")
        self.deliver(shop, [1])
        shop.come_to_rest()
        self.assertEqual(3, len(set(shop.sent["reminders"])))

    def pay_later(self, shop, number, seconds=3600):
        send(shop.channel, number, "", "payments", at=int(time.time()) + seconds)
        shop.settle(shop.daemon, "payments")

    def await_notes(self, shop, *words):
        """Waits until the daemon has seen what an operator has done."""
        witness = shop.directory / "inboxd.run/witness.default"
        shop.daemon.wait_for(lambda: all(word.encode() + b"\0" in witness.read_bytes() for word in words), "notes")

    def test_what_an_operator_has_stopped_stays_stopped(self):
        shop = self.begin("payments")
        self.pay_later(shop, 1)
        shop.server.cut_replication()
        self.pay_later(shop, 2)
        self.pay_later(shop, 3)
        shop.sql("SELECT messaging.parked_discard(id) FROM messaging.parked_view WHERE key < '3'")
        shop.ctl("message", "mark", "payments", "4", "--yes")
        shop.ctl("pause", "payments")
        self.await_notes(shop, "discard", "mark", "pause")
        self.fail_over(shop)
        lost = shop.sql("SELECT split_part(detail, ' ', 1), key FROM messaging.action_view WHERE action = 'lost'")
        self.assertCountEqual([("discard", "1"), ("discard", "2"), ("mark", "4"), ("pause", None)], lost)
        self.assertIn("lists commands of operators", shop.ctl("database", status=1).stderr)
        shop.daemon.wait_for(lambda: shop.says("pause"), "the pause")
        shop.ctl("resume", "payments")
        self.assertIn("commands of operators are lost", shop.ctl("recover", "--yes").stderr)
        self.pay_later(shop, 4, seconds=0)
        shop.daemon.wait_for(lambda: [row[1] for row in self.parked(shop)] == [
            "failed", "failed", "delayed", "unresolved"], "the states")
        self.assertEqual([], shop.calls["payments"])

    def test_a_lost_correction_is_named_and_comes_back_unless_a_newer_one_is_there(self):
        shop = self.begin("payments", fingerprint="json:/id")
        for seconds in (3600, 7200):
            self.pay_later(shop, 1, seconds)
            self.pay_later(shop, 2, seconds)
            if seconds == 3600:
                shop.server.cut_replication()
        self.fail_over(shop)
        self.assertEqual(2, shop.count("messaging.lost_view"))
        self.pay_later(shop, 2, 10800)
        self.assertIn("the gap is resolved", shop.ctl("recover", "--yes").stderr)
        shop.daemon.wait_for(lambda: shop.sql(
            "SELECT DISTINCT ON (key) key, round(extract(epoch FROM not_before - now()) / 3600) "
            "FROM messaging.parked_view ORDER BY key, id DESC") == [("1", 2), ("2", 3)], "the newest times")

    def test_a_waiting_message_whose_failure_is_lost_does_not_run_again(self):
        shop = self.begin("history", not_before="json:/at")
        for number in 1, 2:
            send(shop.channel, number, at=int(time.time()) + 3600)
        shop.settle(shop.daemon, "history")
        shop.server.cut_replication()
        shop.sql("ALTER TABLE effects ADD CHECK (false)")
        shop.sql("UPDATE messaging.parked SET next_at = now(), is_released = true "
                 "WHERE id = (SELECT id FROM messaging.parked_view WHERE key = '1')")
        shop.daemon.wait_for(lambda: "failed" in [state for _, state, _ in self.parked(shop)], "the failure")
        shop.daemon.stop()
        shop.fail_over()
        shop.daemon = shop.start()
        shop.daemon.wait_for(shop.has_gap, "the gap")
        self.assertEqual([("1", "failed", "recovered"), ("2", "delayed", "not_before")], self.parked(shop))

    def test_a_lost_copy_that_had_restarted_a_discarded_payment_comes_back(self):
        shop, at = self.begin("payments"), int(time.time()) + 3600
        for number in (1, 2):
            send(shop.channel, number, "", "payments", at=at)
        shop.settle(shop.daemon, "payments")
        shop.ctl("parked", "discard", "--state", "delayed", "--yes")
        shop.server.cut_replication()
        send(shop.channel, 1, "", "payments", at=at)
        shop.settle(shop.daemon, "payments")
        before = self.parked(shop)
        self.assertEqual(["delayed", "discarded"], [row[1] for row in before])
        self.fail_over(shop)
        shop.ctl("recover", "--yes")
        self.assertEqual(before, self.parked(shop))

    def test_a_late_correction_does_not_replace_a_lost_message_that_was_done(self):
        shop = Shop(self, ["history"], journal="1d", not_before="json:/at", fingerprint="json:/id")
        self.start(shop).server.cut_replication()
        send(shop.channel, 1, at=int(time.time()) - 3600)
        send(shop.channel, 2, at=int(time.time()) + 3)  # The journal knows only that it was parked.
        shop.daemon.wait_for(lambda: len(shop.effects("history")) == 2, "both messages")
        shop.settle(shop.daemon, "history")
        self.fail_over(shop)
        for number in (1, 2):
            send(shop.channel, number, at=int(time.time()) + 3600)
        shop.settle(shop.daemon, "history")
        shop.ctl("recover", "--yes")
        self.assertEqual([1, 2], sorted(shop.effects("history")))
        shop.daemon.wait_for(lambda: not self.parked(shop), "the end of the duplicates")

    def test_messages_of_two_consumers_keep_their_order(self):
        shop = Shop(self, ["c"])
        shop.consumers = {name: booking(name, *more, queue=name, topology={}, journal="1d") for name, *more in (
            ("paid", "DELETE FROM effects WHERE work = 'placed' AND number = $1::integer"), ("placed",))}
        self.start(shop).server.cut_replication()
        for name, number in ("placed", 1), ("paid", 1), ("paid", 2), ("placed", 2):
            send(shop.channel, number, "", name)
            shop.settle(shop.daemon, name)
        self.fail_over(shop)
        shop.ctl("recover", "--yes")
        self.assertEqual(([2], [1, 2]), (shop.effects("placed"), shop.effects("paid")))

    def test_a_message_that_a_lost_call_has_superseded_does_not_run(self):
        for n_kept, version in ((0, {}), (2, {"version": "json:/id"}), (4, {})):
            with self.subTest(n_kept=n_kept):
                shop = self.begin("http", order={"entity": "json:/account", **version},
                                  debounce={"quiet": "1h", "max_wait": "1h"})
                numbers = [ACCOUNTS * n for n in range(4)]
                self.deliver(shop, numbers[:n_kept])
                shop.server.cut_replication()
                self.deliver(shop, numbers[n_kept:])
                shop.sql("UPDATE messaging.parked SET next_at = now(), debounce_until = now()")
                shop.daemon.wait_for(lambda: not self.parked(shop), "the call")
                self.fail_over(shop)
                self.assertIn("1 messages wait for you", shop.ctl("recover", "--yes").stderr)
                self.assertEqual([], [row for row in self.parked(shop) if row[1] in ("waiting", "delayed")])
                self.deliver(shop, numbers[:-1])
                self.assertEqual(["discarded"] * 3, [row[1] for row in self.parked(shop) if row[1] != "unresolved"])
                self.assertEqual((numbers[-1:], {numbers[-1]}), (shop.calls["http"], shop.unresolved("http")))
                shop.daemon.kill()

    def test_a_message_that_a_lost_transaction_has_superseded_does_not_run(self):
        shop = self.begin("order", debounce={"quiet": "1h", "max_wait": "1h"})
        shop.server.cut_replication()
        for first in (0, 3):
            self.deliver(shop, [ACCOUNTS * n for n in range(first, first + 3)])
            shop.sql("UPDATE messaging.parked SET next_at = now(), debounce_until = now()")
            shop.daemon.wait_for(lambda: not self.parked(shop), "the newest message")
        done = shop.effects("order")
        self.fail_over(shop)
        self.assertIn("all lost messages are back", shop.ctl("recover", "--yes").stderr)
        self.assertEqual([[2 * ACCOUNTS, 5 * ACCOUNTS]] * 2, [done, shop.effects("order")])

    def test_a_message_with_the_copied_headers_of_a_follow_up_comes_back(self):
        """Another service answers a follow-up with its headers, directly and through the outbox."""
        shop = Shop(self, ["payments"], journal="1d")
        shop.declare("elsewhere")
        shop.consumers = {
            "cause": booking("cause", "SELECT messaging.publish('', 'elsewhere', $1::integer::text)",
                             queue="cause", journal="1d", topology={"bindings": [{"exchange": "load"}]}),
            "answers": booking("answers", "SELECT", queue="answers", journal="1d", topology={})}
        self.start(shop).server.cut_replication()
        self.deliver(shop, [1])
        shop.daemon.wait_for(lambda: shop.queued("elsewhere") == 1, "the follow-up")
        (_, sent, _), = shop.take("elsewhere")
        shop.publish("answers", {"id": 2}, message_id="2", headers=sent.headers)
        shop.sql("""SELECT messaging.publish('', 'answers', '{"id": 3}', %s::jsonb)""",
                 json.dumps({"headers": sent.headers}))
        shop.daemon.wait_for(lambda: len(shop.effects("answers")) == 2, "the answers")
        shop.settle(shop.daemon, "answers")
        self.fail_over(shop)
        shop.ctl("recover", "--yes")
        self.assertEqual(([1], [2, 3]), (shop.effects("cause"), sorted(shop.effects("answers"))))

    def test_the_report_counts_what_has_stopped_after_it_came_back(self):
        shop = Shop(self, ["http"], journal="1d")
        shop.consumers["http"]["topology"] = {}
        shop.consumers["cause"] = booking(
            "cause", "SELECT messaging.publish('', 'http', json_build_object('id', $1::integer)::text)",
            queue="cause", topology={"bindings": [{"exchange": "load"}]})
        self.start(shop).server.cut_replication()
        self.deliver(shop, [1, 2])
        shop.daemon.wait_for(lambda: len(shop.calls["http"]) == 2, "the follow-ups")
        shop.settle(shop.daemon, "http")
        self.fail_over(shop)
        shop.sql("ALTER TABLE effects ADD CHECK (number <> 2)")
        self.assertIn("3 messages wait for you", shop.ctl("recover", "--yes").stderr)  # One cause, and both calls.

    def test_without_a_journal_a_lost_correction_holds_its_message_until_the_gap_is_resolved(self):
        shop = self.begin("payments", journal="off")
        self.pay_later(shop, 1)
        shop.server.cut_replication()
        self.pay_later(shop, 1, 7200)
        self.fail_over(shop)
        shop.let_an_hour_pass()
        shop.daemon.wait_for(lambda: shop.says("may have lost a correction"), "the reason")
        self.pay_later(shop, 2, 0)
        self.assertEqual(([2], 1), (shop.calls["payments"], shop.count("messaging.lost_view")))
        shop.ctl("database", "resolve", "--yes")
        shop.daemon.wait_for(lambda: shop.calls["payments"] == [2, 1], "the payment")

    def test_a_stream_without_keys_loses_nothing(self):
        shop = Shop(self, ["stream"])
        shop.consumers["stream"]["dedup"] = "none"
        self.start(shop).server.cut_replication()
        for number in range(3):
            send(shop.channel, number)
        shop.daemon.wait_for(lambda: len(shop.effects("stream")) == 3)
        shop.daemon.stop()
        shop.fail_over()
        shop.daemon = shop.start()
        shop.daemon.wait_for(lambda: shop.has_gap() and shop.effects("stream") == [0, 1, 2], "the messages")
        self.assertNotIn("published again", shop.ctl("database", status=1).stderr)

    def test_a_consumer_whose_rename_is_lost_does_not_begin_without_keys(self):
        shop = self.begin("http")
        self.deliver(shop, [0])
        shop.server.cut_replication()
        shop.daemon.stop()
        shop.ctl("consumers", "rename", "http", "new")
        options = shop.consumers.pop("http")
        shop.consumers["new"] = options
        shop.daemon = shop.start(config=shop.write_configuration()).wait_until_ready()
        send(shop.channel, 1)
        shop.settle(shop.daemon, "http")
        self.fail_over(shop)
        shop.daemon.wait_for(lambda: shop.says("identity: http"), "the advice")
        options["identity"] = "http"
        shop.write_configuration()
        self.assertTrue(shop.daemon.reload())
        shop.ctl("recover", "--yes")
        self.assertEqual(([0, 1], {1}), (shop.calls["http"], shop.unresolved("http")))

    def test_a_range_whose_keys_have_expired_is_refused(self):
        shop = self.begin("c")
        self.deliver(shop, range(3))
        self.assertIn("have expired", shop.ctl("recover", "--since", "8d", "--yes", status=1).stderr)
        [plan] = json.loads(shop.ctl("recover", "--since", "1h", "--yes", "--json").stdout)
        self.assertEqual((3, 0), (plan["read"], plan["lacking"]))

    def test_without_a_journal_the_lost_keys_are_named(self):
        shop = self.begin("c", journal="off")
        shop.server.cut_replication()
        self.deliver(shop, range(3))
        self.fail_over(shop)
        self.assertIn("inboxctl database lost", shop.ctl("recover", status=1).stderr)
        self.deliver(shop, [1])
        self.assertEqual(["0", "2"], [row["key"] for row in json.loads(shop.ctl("database", "lost", "--json").stdout)])
        self.assertIn("2 lost messages have not come back", shop.ctl("database", "resolve", status=1).stderr)
        self.assertIn("has lost commits", shop.ctl("doctor", status=1).stdout)
        shop.ctl("database", "resolve", "--yes")
        shop.daemon.wait_until_ready()


class DeletedKeys(Case):
    """Tests that a key that was deleted on purpose is not taken for a lost one."""

    def begin_with_keys(self, shop=None):
        shop = self.start(shop or Shop(self, ["c"], journal="1h", retention={"keep": "1h"}))
        self.deliver(shop, range(10))
        return shop

    def expire(self, shop):
        """The janitor deletes the keys under a short retention.  The next start of a daemon raises that again."""
        shop.sql("UPDATE messaging.consumer SET keep_s = 1")
        wait_for(lambda: shop.sql("SELECT messaging.forget_keys('{1}')") and not shop.count("messaging.inbox"),
                 "the expiry")

    def assert_nothing_runs_again(self, shop):
        self.assertIn("give a later time", shop.ctl("recover", "--since", "10m", "--yes", status=1).stderr)
        self.assertIn("are not checked", shop.ctl("recover", "--yes").stderr)
        self.assertEqual(list(range(10)), sorted(shop.effects("c")))

    def test_a_longer_retention_does_not_make_them_lost(self):
        shop = self.begin_with_keys()
        shop.daemon.stop()
        self.expire(shop)
        self.assertIn("have expired", shop.ctl("recover", "--since", "10m", "--yes", status=1).stderr)
        shop.daemon = shop.start().wait_until_ready()
        self.assert_nothing_runs_again(shop)

    def test_a_shorter_retention_that_has_deleted_nothing_refuses_nothing(self):
        shop = self.begin_with_keys()
        shop.sql("UPDATE messaging.consumer SET keep_s = 1; UPDATE messaging.consumer SET keep_s = 3600")
        shop.ctl("recover", "--since", "10m", "--yes")
        self.assertEqual(list(range(10)), sorted(shop.effects("c")))

    def test_they_open_no_gap_after_a_restart_of_the_server(self):
        shop = self.begin_with_keys()
        shop.daemon.kill()
        self.expire(shop)
        shop.sql("UPDATE messaging.consumer SET keep_s = 3600")
        shop.server.stop()
        shop.server.start()
        shop.start().wait_for(lambda: shop.count("messaging.daemon WHERE former_seen_at IS NOT NULL"), "its report")
        self.assertEqual(0, shop.count("messaging.gap"))

    def test_those_of_a_removed_consumer_are_not_lost(self):
        shop = self.begin_with_keys()
        shop.daemon.stop()
        consumers, shop.consumers = shop.consumers, {"other": shop.consumers["c"] | {"queue": "other"}}
        shop.write_configuration()
        shop.ctl("consumers", "remove", "c", "--yes")
        shop.consumers = consumers
        shop.write_configuration()
        shop.daemon = shop.start().wait_until_ready()
        self.assert_nothing_runs_again(shop)

    def test_the_clock_of_the_database_is_behind(self):
        shop = Shop(self, ["c"], journal="1h", retention={"keep": "1h"})
        shop.server.step_clock(-120)
        self.begin_with_keys(shop)
        self.expire(shop)
        self.assert_nothing_runs_again(shop)


class Daemons(Case):
    """Tests what is known of a loss when daemons come and go."""

    def start_pod(self, shop, name):
        shop.config = shop.write_configuration(name)
        shop.daemon = shop.start(config=shop.config)

    def lose_host(self, shop, numbers):
        if not numbers:  # A tick of the schedule after the cut would be a lost commit.
            shop.daemon.kill()
        shop.server.cut_replication()
        self.deliver(shop, numbers)
        shop.daemon.kill()
        shop.fail_over()

    def test_a_failover_without_loss_needs_no_command_from_a_new_pod(self):
        shop = self.begin("order")
        self.deliver(shop, range(3))
        shop.daemon.stop()
        shop.server.await_replay()
        shop.fail_over()
        self.start_pod(shop, "new")
        self.deliver(shop, range(3, 6))
        self.assertEqual((list(range(6)), 0), (sorted(shop.effects("order")), shop.count("messaging.gap")))

    def test_the_gap_of_a_vanished_daemon_closes_if_it_returns_and_has_lost_nothing(self):
        shop = self.begin("c")
        shop.sql("SELECT messaging.set_timeout('remind', '1 hour', '', 'reminders', '')")
        self.lose_host(shop, [])
        self.start_pod(shop, "new")
        shop.daemon.wait_for(shop.has_gap, "the gap")
        self.assertEqual(1, shop.count("messaging.timeout_view WHERE is_held"))
        shop.start(config=shop.write_configuration())
        shop.daemon.wait_for(lambda: not shop.count("messaging.gap_view WHERE resolved_at IS NULL"), "its end")
        self.assertEqual(0, shop.count("messaging.timeout_view WHERE is_held"))

    def remind(self, shop, name):
        shop.sql("SELECT messaging.set_timeout(%s, '1 hour', '', 'reminders', '')", name)

    def return_after_the_gap(self, shop):
        """Resolves the gap of the lost host, sets a timeout, and lets the host report."""
        shop.ctl("database", "resolve", "--timeouts", "send", "--yes")
        self.remind(shop, "later")
        shop.start(config=shop.write_configuration())
        shop.daemon.wait_for(lambda: not shop.count("messaging.daemon WHERE incarnation <> messaging.incarnation()"),
                             "its report")

    def open_gaps_and_held_timeouts(self, shop):
        return shop.count("messaging.gap WHERE resolved_at IS NULL"), shop.count("messaging.timeout_view WHERE is_held")

    def test_a_host_that_returns_after_the_recovery_holds_nothing(self):
        shop = self.begin("history", not_before="json:/at")
        self.remind(shop, "earlier")
        self.remind(shop, "cancelled")
        later = int(time.time()) + 3600
        send(shop.channel, 1, at=later)
        shop.settle(shop.daemon, "history")
        shop.server.cut_replication()
        shop.sql("SELECT messaging.cancel_timeout('cancelled')")
        send(shop.channel, 1, at=later)  # The recovery has nothing to do for this copy.
        self.postpone(shop, 2, 3600)
        send(shop.channel, 3, at=0)
        shop.daemon.wait_for(lambda: shop.effects("history") == [3], "the due message")
        shop.settle(shop.daemon, "history")
        shop.daemon.kill()
        shop.fail_over()
        self.start_pod(shop, "new")
        shop.daemon.wait_for(shop.has_gap, "the gap")
        self.assertIn("timeouts are held", shop.ctl("recover", "--yes").stderr)
        self.return_after_the_gap(shop)
        self.assertEqual((0, 0), self.open_gaps_and_held_timeouts(shop))
        self.assertEqual([3], shop.effects("history"))

    def test_a_host_that_returns_late_names_what_is_still_lost(self):
        shop = self.begin("http", journal="off")
        self.lose_host(shop, range(3))
        self.start_pod(shop, "new")
        shop.daemon.wait_for(shop.has_gap, "the gap")
        self.return_after_the_gap(shop)
        self.assertEqual((1, 0), self.open_gaps_and_held_timeouts(shop))
        self.assertEqual(3, shop.count("messaging.lost_view"))
        self.deliver(shop, range(3))
        self.assertEqual(({0, 1, 2}, [0, 1, 2]), (shop.unresolved("http"), sorted(shop.calls["http"])))
        # A loss outside of the resolved gap may have cancelled any timeout.
        shop.sql("SELECT messaging.note_old_rows(), messaging.open_gap(now(), now())")
        self.assertEqual((1, 1), self.open_gaps_and_held_timeouts(shop))

    def postpone(self, shop, number, seconds):
        send(shop.channel, number, at=int(time.time()) + seconds)
        shop.daemon.wait_for(lambda: shop.count(f"messaging.parked_view WHERE key = '{number}'"), "its row")

    def make_due(self, shop, number):
        shop.sql("UPDATE messaging.parked SET next_at = now(), is_released = true "
                 "WHERE id = (SELECT id FROM messaging.parked_view WHERE key = %s)", str(number))

    def doubts(self, shop):
        return sorted(int(key) for key, in shop.sql("SELECT key FROM messaging.action_view WHERE action = 'doubt'"))

    def test_without_a_journal_a_due_message_is_named_before_it_runs_again(self):
        shop = self.start(Shop(self, ["history"], not_before="json:/at"))
        self.postpone(shop, 1, 3600)
        self.postpone(shop, 2, 3600)
        shop.daemon.kill()
        self.make_due(shop, 1)
        self.lose_host(shop, [])
        self.start_pod(shop, "new")
        shop.daemon.wait_for(lambda: self.doubts(shop) == [1], "the doubt")
        shop.sql("SELECT messaging.end_report(true, true, p_has_early_run => true), messaging.settle_gap(1)")
        self.assertEqual(([1, 2], []), (self.doubts(shop), shop.effects("history")))
        shop.ctl("database", "resolve", "--yes")
        shop.daemon.wait_for(lambda: shop.effects("history") == [1], "the due message")

    def test_only_messages_that_may_have_had_their_turn_are_named(self):
        shop = self.start(Shop(self, ["history"], not_before="json:/at"))
        for number in 1, 2, 3:
            self.postpone(shop, number, 3600)
        self.lose_host(shop, [])
        self.start_pod(shop, "new")
        shop.daemon.wait_for(lambda: shop.count("messaging.gap WHERE is_settled"), "the end of the reports")
        shop.daemon.stop()
        self.assertEqual([], self.doubts(shop))
        shop.sql("UPDATE messaging.gap SET since = found_at - interval '3 min', until = found_at - interval '2 min'")
        for number, change in ((1, "run_token = token"), (2, "next_at = g.until"),
                               (3, "next_at = g.until + interval '1 s'")):
            shop.sql(f"UPDATE messaging.parked p SET {change} FROM messaging.gap g "
                     "WHERE p.id = (SELECT id FROM messaging.parked_view WHERE key = %s)", str(number))
        # Once all daemons have reported, the end of the gap is known.
        for left_at, named in ("now()", [1, 2]), ("NULL", [1, 2, 3]):
            shop.sql(f"UPDATE messaging.daemon SET left_at = {left_at}; SELECT messaging.settle_gap(1)")
            self.assertEqual(named, self.doubts(shop))

    def test_messages_whose_outcome_only_a_vanished_daemon_knows_are_named(self):
        shop = self.begin("history", not_before="json:/at")
        self.postpone(shop, 1, 3600)
        self.postpone(shop, 2, 3600)
        shop.ctl("pause", "history")
        self.make_due(shop, 1)
        shop.server.cut_replication()
        shop.ctl("resume", "history")
        self.postpone(shop, 3, 4)
        self.postpone(shop, 4, 3600)
        send(shop.channel, 5, at=0)
        shop.daemon.wait_for(lambda: sorted(shop.effects("history")) == [1, 3, 5], "the due messages")
        shop.settle(shop.daemon, "history")
        shop.daemon.kill()
        shop.fail_over()
        self.start_pod(shop, "new")
        shop.daemon.wait_for(shop.has_gap, "the gap")
        shop.ctl("resume", "history")
        for _ in range(2):
            said = shop.ctl("recover", "--yes").stderr
            self.assertIn("may lack lost commands", said)
            self.assertIn("parked messages may have failed or been superseded there", said)
            self.assertEqual([1, 3], self.doubts(shop))
            shop.sql("SELECT messaging.settle_gap(1)")
        shop.daemon.wait_for(lambda: sorted(shop.effects("history")) == [1, 3, 5], "the due messages")

    def test_that_gap_also_closes_after_a_second_failover(self):
        shop = self.begin("c")
        self.lose_host(shop, [])
        self.start_pod(shop, "new")
        shop.daemon.wait_for(shop.has_gap, "the gap")
        shop.daemon.stop()
        shop.others = [shop.server.add_standby()]
        shop.server.await_replay()
        shop.fail_over()
        shop.daemon = shop.start(config=shop.write_configuration())
        shop.daemon.wait_for(lambda: not shop.count("messaging.gap_view WHERE resolved_at IS NULL"), "its end")

    def test_a_host_that_has_lost_its_power_may_have_lost_its_notes(self):
        shop = self.begin("c")
        witness = shop.directory / "inboxd.run/witness.default"
        on_disk = witness.read_bytes()
        self.lose_host(shop, range(3))
        witness.write_bytes(on_disk.replace(Path("/proc/sys/kernel/random/boot_id").read_bytes()[:8], b"previous"))
        shop.daemon = shop.start()
        shop.daemon.wait_for(shop.has_gap, "the gap")
        self.assertIn("all lost messages are back", shop.ctl("recover", "--yes").stderr)
        self.assertEqual([0, 1, 2], sorted(shop.effects("c")))

    def test_a_daemon_that_does_not_answer_has_left(self):
        shop = self.begin("c")
        shop.daemon.kill()
        shop.sql("UPDATE messaging.daemon SET seen_at = seen_at - interval '1 hour'")
        self.start_pod(shop, "new")
        shop.daemon.wait_for(lambda: shop.count("messaging.daemon WHERE asked_at IS NOT NULL") == 1, "the question")
        shop.daemon.stop()
        shop.server.step_clock(660)
        self.start_pod(shop, "third")
        shop.daemon.wait_for(lambda: shop.count("messaging.daemon WHERE left_at IS NOT NULL") == 2, "the silence")

    def test_a_new_journal_is_no_success(self):
        shop = self.begin("c")
        self.deliver(shop, range(3))
        self.lose_host(shop, range(3, 6))
        shop.channel.queue_delete("c.journal")
        shop.sql("UPDATE messaging.daemon SET seen_at = seen_at - interval '3 s'")
        self.start_pod(shop, "new")
        self.assertIn("the journal reaches back only to", shop.ctl("recover", "--yes", status=1).stderr)
        self.assertEqual(1, shop.count("messaging.gap_view WHERE resolved_at IS NULL"))

    def test_the_journal_shows_the_loss_of_a_daemon_that_the_database_never_knew(self):
        shop = self.begin("http")
        shop.daemon.stop()
        shop.server.cut_replication()
        self.start_pod(shop, "unknown")
        self.deliver(shop, range(3))
        shop.daemon.kill()
        shop.fail_over()
        self.start_pod(shop, "new")
        self.assertIn("3 messages wait for you", shop.ctl("recover", "--yes").stderr)
        self.assertEqual(({0, 1, 2}, [0, 1, 2]), (shop.unresolved("http"), sorted(shop.calls["http"])))

    def test_many_duplicates_hide_no_loss(self):
        shop = self.begin("c")
        self.deliver(shop, range(2300))
        shop.server.cut_replication()
        self.deliver(shop, range(2300, 2400))
        self.deliver(shop, range(2300))
        self.fail_over(shop)
        self.assertEqual(100, shop.count("messaging.lost_view"))

    def test_two_hosts_from_one_image_name_all_their_losses(self):
        shop = self.begin("c")
        shop.daemon.stop()
        configs = [shop.write_configuration(name) for name in ("inboxd", "clone")]
        shutil.copy(shop.directory / "inboxd.run/witness.default", shop.directory / "clone.run")
        for config in configs * 2:  # Whichever has the lower ticks has seen the other one now.
            shop.start(config=config).wait_until_ready().stop()
        daemons = [shop.start(config=config).wait_until_ready() for config in configs]
        shop.daemon = daemons[0]
        shop.server.cut_replication()
        self.deliver(shop, range(200))
        shop.fail_over()
        shop.daemon.wait_for(lambda: shop.count("messaging.lost_view") == 200, "both reports")


class Alarm(Case):
    """An alarm concerns a whole broker, so each test has its own."""

    def setUp(self):
        self.addCleanup(os.environ.update, dict(os.environ))
        directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="inboxd-alarm.")))
        directory.chmod(0o755)
        self.enterContext(Servers(directory).running())

    def set_alarm(self, is_on):
        alarm = "{resource_limit, memory, node()}"
        console(f"rabbit_alarm:set_alarm({{{alarm}, []}})" if is_on else f"rabbit_alarm:clear_alarm({alarm})")

    def test_the_queue_is_drained_and_what_the_journal_misses_is_named(self):
        for prefetch_bytes, restarts in (("64MiB", False), ("64MiB", True), ("1MiB", False)):
            is_whole = (prefetch_bytes, restarts) == ("64MiB", False)
            shop = self.begin("c", prefetch_bytes=prefetch_bytes, max_message_bytes="100kB")
            self.deliver(shop, [0])  # Now the journal has begun.
            shop.daemon.stop()
            for number in range(1, 150):
                send(shop.channel, number, filler="x" * 20000)
            self.set_alarm(True)
            shop.daemon = shop.start()
            shop.daemon.wait_for(lambda: "event=journal_blocked" in shop.daemon.log(), "the alarm")
            shop.settle(shop.daemon, "c")
            if restarts:
                shop.daemon.kill()
                shop.daemon = shop.start()
            self.set_alarm(False)
            self.deliver(shop, [150])
            self.assertEqual(is_whole, "event=journal_incomplete" not in shop.log())
            done = shop.ctl("recover", "--json", status=0 if is_whole else 1)
            self.assertEqual((is_whole, is_whole),
                             (json.loads(done.stdout)[0]["read"] == 151, "alarm of the broker" not in done.stderr))
        shop.sql("UPDATE messaging.consumer SET registered_at = now() - interval '1 hour'")
        self.assertRegex(shop.ctl("recover", status=1).stderr, "(?s)reaches back only.*alarm of the broker")


class Journal(Case):
    def permit(self, shop, write):
        console(f'rabbit_auth_backend_internal:set_permissions(<<"inboxd">>, <<"{shop.name}">>, <<".*">>, '
                f'<<"{write}">>, <<".*">>, <<"test">>)')

    def test_nothing_is_acknowledged_while_the_journal_cannot_be_written(self):
        shop = self.begin("c")
        shop.daemon.stop()
        self.permit(shop, "^(load|c)$")
        shop.daemon = shop.start()
        for number in range(3):
            send(shop.channel, number)
        shop.daemon.wait_for(lambda: shop.says("journal") and len(shop.effects("c")) == 3, "a reason")
        self.assertEqual(3, shop.queued("c"))
        self.permit(shop, ".*")
        shop.settle(shop.daemon, "c")
        shop.daemon.wait_until_ready()

    def test_the_check_accepts_a_stream_with_a_longer_age(self):
        shop = self.begin("c")
        self.deliver(shop, range(3))
        for age in ("1d", "12h"):
            shop.defaults["journal"] = age
            run([shop.build.inboxd, "-c", shop.write_configuration(), "--check", "--connect"])
        self.assertTrue(shop.daemon.reload())
        shop.daemon.wait_for(lambda: "event=journal_differs" in shop.log(), "the warning")
        self.deliver(shop, range(3, 6))
        self.assertNotIn("journal_unavailable", shop.log())

    def test_a_deleted_journal_is_made_again(self):
        shop = self.begin("c")
        self.deliver(shop, range(3))
        shop.channel.queue_delete("c.journal")
        shop.server.cut_replication()
        self.deliver(shop, range(3, 6))
        self.fail_over(shop)
        shop.publish("c.journal", "no page")
        self.assertIn("no page of a journal", shop.ctl("recover", "--yes").stderr)
        self.assertEqual(list(range(6)), sorted(shop.effects("c")))

    def test_doctor_names_a_policy_that_shortens_the_journal(self):
        shop = Shop(self, ["c"], journal="1d")
        shop.declare("c.journal", **{"x-queue-type": "stream", "x-max-length-bytes": 70000,
                                     "x-stream-max-segment-size-bytes": 10000})
        self.start(shop)
        self.assertNotIn("max-length-bytes", shop.ctl("doctor", status=None).stdout)
        for number in range(8):
            send(shop.channel, number, filler="x" * 20000)
            shop.settle(shop.daemon, "c")
        shop.daemon.wait_for(lambda: "max-length-bytes" in shop.ctl("doctor", status=None).stdout, "the warning")

    def test_erase_says_that_it_cannot_reach_the_journal(self):
        shop = self.begin("history")
        self.deliver(shop, range(3))
        self.assertIn("journal", shop.ctl("erase", "--consumer", "history", "--key", "1", "--yes").stdout)

    def test_a_journal_that_could_not_help_is_refused(self):
        shop = Shop(self, ["c"])
        for options, why in (({"dedup": "none"}, "needs `dedup: inbox`"), ({"topology": {"type": "stream"}}, "stream"),
                             ({"retention": {"keep": "12h"}}, "longer than retention.keep")):
            shop.defaults = {"journal": "1d", **options}
            shop.write_configuration()
            self.assertIn(why, shop.ctl("migrate", status=78).stderr)
