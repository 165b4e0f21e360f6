# SPDX-License-Identifier: MIT
"""Provides the tests of `commit: real` that each library and framework must pass.

Each has a program with these steps.  It writes words to `orders`, and sends words to the queue QUEUE.next.

count  takes a lock in the file system, adds one to the counter, commits, and unlocks
hook   writes "hook", and has a hook after the commit that writes "saw N": how often a direct connection sees that row
sends  writes and sends "undone" in a transaction that it rolls back, "kept" in one that it commits, and sends "outside"
fail   commits "fail", sends "failing", and raises an exception
again  commits "again", and asks for a retry the first time
pid    commits "pid N" with its process id
"""
import re
import uuid

from stage import Stage

ROUTES = "route: header:kind\nroutes: {atomic: {commit: at_end}, '#': {commit: real}}\n"


class RealCommits:
    """A subclass is also a TestCase, and has consumer().  The checks share a daemon, because starts are slow."""
    hook_rows = ["hook", "saw 1"]
    sent_words = ["kept", "outside", "undone"]  # A framework sends whatever becomes of the transaction.

    def setUp(self):
        stage = self.stage = self.enterContext(Stage())
        stage.environment.update(DIRECT=stage.conninfo(), DIRECT_URL=stage.environment["DATABASE_URL"])
        stage.sql("ALTER TABLE orders ADD n serial; CREATE TABLE counter AS SELECT 0 AS n")
        self.next = f"{stage.queue}.next"
        stage.declare(self.next)

    def encode(self, step, key):
        """Returns the body and the headers of a message."""
        return step, {}

    def id_of(self, properties):
        return properties.message_id

    def start(self, options, **settings):
        self.stage.deploy(self.consumer() + "unprotected: allow\n" + options, **settings)
        self.daemon = self.stage.start()

    def send(self, step, kind="real", **properties):
        key = uuid.uuid4().hex
        body, headers = self.encode(step, key)
        self.stage.publish(self.stage.queue, body, message_id=key, headers=headers | {"kind": kind},
                           content_type="application/json", content_encoding="utf-8", **properties)

    def settle(self):
        self.stage.settle(self.daemon, self.stage.queue)
        self.daemon.wait_for(lambda: self.stage.count("messaging.parked_view WHERE state <> 'failed'") +
                             self.stage.count("messaging.outbox") == 0)

    def take_rows(self, at_least=0):
        self.daemon.wait_for(lambda: self.stage.count("orders") >= at_least)
        self.settle()
        return [word for _, word in sorted(self.stage.sql("DELETE FROM orders RETURNING n, id"))]

    def take_sent(self):
        """Returns the word and the id of each message that was sent."""
        return sorted((re.search(r"<(\w+)>", body.decode())[1], self.id_of(properties))
                      for _, properties, body in self.stage.take(self.next))

    def replay(self):
        self.stage.ctl("replay", "--consumer", "app", "--since", "1h", "--effects", "exec", "--caused", "skip", "--yes",
                       status=None)

    def discard_failed(self):
        """Deletes the only parked message, and returns its effect."""
        effect = self.stage.value("SELECT effect FROM messaging.parked_view")
        self.stage.sql("DELETE FROM messaging.parked")
        return effect

    def check_a_file_lock_guards_a_counter(self):
        self.daemon.wait_until_ready()
        pids = set()

        def all_workers_work():
            for _ in range(4):
                self.send("pid")
            pids.update(self.take_rows(4))
            return len(pids) > 1
        self.daemon.wait_for(all_workers_work)
        for _ in range(100):
            self.send("count")
        self.settle()
        self.assertEqual((self.stage.value("TABLE counter"), self.stage.parked()), (100, []))

    def check_a_hook_runs_at_its_own_time(self):
        self.send("hook")
        self.assertEqual(self.take_rows(len(self.hook_rows)), self.hook_rows)

    def check_a_send_follows_its_transaction(self):
        self.send("sends")
        self.assertEqual(self.take_rows(1), ["kept"])
        sent = self.take_sent()
        self.assertEqual([word for word, _ in sent], self.sent_words)
        self.assertEqual(len({each for _, each in sent}), len(sent))

    def check_a_failure_keeps_its_commit_and_a_repetition_its_ids(self):
        self.send("fail")
        self.assertEqual(self.take_rows(1), ["fail"])
        sent = self.take_sent()
        self.assertEqual([word for word, _ in sent], ["failing"])
        self.stage.ctl("parked", "retry", self.stage.value("SELECT id::text FROM messaging.parked_view"))
        self.assertEqual((self.take_rows(1), self.take_sent()), (["fail"], sent))
        self.assertEqual(self.discard_failed(), "committed")

    def check_a_deliberate_retry_runs_again(self):
        self.send("again")
        self.assertEqual((self.take_rows(2), self.stage.parked()), (["again", "again"], []))

    def test_a_replay_without_follow_ups_loses_no_retry(self):
        self.start("commit: real\nworkers: 1\nhistory: {keep: 1d}\n")
        self.check_a_deliberate_retry_runs_again()
        self.replay()
        self.assertIn((len(self.take_rows(1)), len(self.stage.parked())), [(2, 0), (1, 1)])

    def check_all(self):
        self.check_a_file_lock_guards_a_counter()
        self.check_a_hook_runs_at_its_own_time()
        self.check_a_send_follows_its_transaction()
        self.check_a_failure_keeps_its_commit_and_a_repetition_its_ids()
        self.check_a_deliberate_retry_runs_again()

    def test_several_workers(self):
        self.start("commit: real\nworkers: 2\nretry: {immediate: 0, delays: [100ms]}\n")
        self.check_all()

    def test_behind_a_pooler_in_transaction_mode(self):
        stage = self.stage
        stage.environment["POOLED"] = "yes"
        self.start("commit: real\nworkers: 2\nretry: {immediate: 0, delays: [100ms]}\n",
                   database={"conninfo": stage.start_pooler(), "prepared_statements": False})
        self.check_all()

    def test_one_program_serves_routes_of_both_kinds(self):
        self.start(ROUTES + "workers: 1\nretry: {immediate: 0, delays: []}\n")
        for kind in ["real", "atomic"] * 4:
            self.send("pid", kind)
            self.send("count", "atomic" if kind == "real" else "real")
        self.settle()
        self.assertEqual((self.stage.value("TABLE counter"), self.stage.parked()), (8, []))
        self.assertEqual(self.take_rows(), [f"pid {pid}" for pid in self.daemon.programs()] * 8)
        self.send("fail", "atomic")
        self.daemon.wait_for(self.stage.parked)
        self.assertEqual((self.take_rows(), self.take_sent(), self.discard_failed()), ([], [], "none"))
        self.check_a_hook_runs_at_its_own_time()
        self.check_a_send_follows_its_transaction()
        self.check_a_failure_keeps_its_commit_and_a_repetition_its_ids()
