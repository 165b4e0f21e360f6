# SPDX-License-Identifier: MIT
"""Tests what inboxd adds to NestJS.  tests/clients/frameworks/nestjs compares it with Nest's own worker."""
import json

from .application import LAUNCHER, Application, consumer, project
from .common import Case

MAIN = "dist/cases/main.js"


class Shop(Case):
    def test_its_own_worker_doubles_a_copy(self):
        shop = Application(self.stage)
        shop.worker()
        shop.publish(["a", "b", "a"])
        self.stage.wait_for(lambda: self.column("SELECT order_id FROM mails") == ["a", "a", "b"])

    def test_under_inboxd_the_same_files_do_not(self):
        shop = Application(self.stage)
        self.stage.deploy(shop.consumer() + "workers: 1\n")
        self.stage.start()
        shop.publish(["a", "b", "a", "c"])
        self.stage.wait_for(lambda: self.stage.count("mails") >= 3)
        self.assertEqual(self.column("SELECT id FROM orders"), ["a", "b", "c"])
        self.assertEqual(self.column("SELECT order_id FROM mails"), ["a", "b", "c"])
        self.assertNotRegex(self.stage.log(), "level=(warning|error)")


class Handlers(Case):
    def ask(self, *requests):
        done = self.stage.run("node", "dist/cases/ask.js", json.dumps(requests), cwd=project())
        return json.loads(done.stdout.splitlines()[-1])

    def emit(self, pattern, data=0):
        self.send(json.dumps({"pattern": pattern, "data": data}), message_id=f"{pattern} {data}")

    def test_a_duplicate_gets_the_stored_reply(self):
        self.stage.deploy(consumer(MAIN, "strategy", options=(
            "  result: true\nreply: true\nworkers: 1\nfingerprint: [json:/pattern, json:/data]\n")))
        self.stage.start()
        self.assertEqual(self.ask(["add", "a", "1"], ["add", "a", "1"]), [["added a"], ["added a"]])
        self.assertEqual(self.stage.count("orders"), 1)
        self.send(json.dumps({"pattern": "several", "data": 0, "id": "2"}), reply_to=self.next)
        self.stage.wait_for(lambda: "cannot be stored" in str(self.stage.parked()))

    def test_an_event_is_done_when_all_its_work_is(self):
        stage = self.stage
        stage.deploy(consumer(LAUNCHER, MAIN, options="workers: 1\n"))
        for pattern in "stream", "twice", "filtered", "pool", "hook", "unawaited":
            self.emit(pattern)
        stage.start()
        (_, hook), (properties, body) = sorted([self.receive(), self.receive()], key=lambda each: each[1])
        self.assertEqual([json.loads(hook), json.loads(body)],
                         [{"pattern": "hook", "data": 2}, {"pattern": "unawaited", "data": 1}])
        self.assertEqual((properties.priority, properties.delivery_mode, properties.headers["a"],
                          properties.headers["inboxd-key"]), (3, 2, "b", "unawaited 0"))
        self.assertTrue(properties.message_id)
        self.assertEqual(self.column("SELECT id FROM orders"),
                         ["filtered", "first", "pool 1", "pool 2", "pool 3", "second", "stream", "unawaited"])
        self.assertEqual(stage.parked(), [])
        self.emit("late")
        self.assertEqual(json.loads(self.receive()[1]), {"pattern": "late", "data": 3})
        self.emit("stream", 1)
        stage.wait_for(lambda: "bypassed the outbox" in stage.log())

    def test_a_message_that_is_sent_again_with_its_properties_is_no_duplicate(self):
        self.stage.deploy(consumer(LAUNCHER, MAIN))
        self.stage.start()
        self.emit("again")
        self.stage.wait_for(lambda: self.column("SELECT id FROM orders") == ["again 0", "again 1", "again 2"])

    def test_a_statement_after_its_message_causes_a_warning(self):
        stage = self.stage
        stage.deploy(consumer(LAUNCHER, MAIN, options="workers: 1\nunprotected: allow\n"))
        self.emit("forgotten")
        stage.start()
        stage.wait_for(lambda: "has read" in stage.log())
        self.emit("stream")
        stage.wait_for(lambda: "a statement ran after its message was done" in stage.log())

    def test_a_failed_event_is_rolled_back_and_parked_with_its_reason(self):
        stage = self.stage
        stage.deploy(consumer(LAUNCHER, MAIN, options="workers: 1\nretry: {delays: [10m]}\n"))
        cases = [("throws", 0, "waiting", "RangeError: too many"), ("rejects", 0, "failed", "no such customer"),
                 ("nack", True, "waiting", "with requeue"), ("nack", False, "failed", "without requeue"),
                 ("unknown", 0, "failed", "no handler"), ("send", 0, "failed", "client.send"),
                 ("foreign", 0, "failed", "another broker"), ("declares", 0, "failed", "channel.assertQueue")]
        for pattern, data, *_ in cases:
            self.emit(pattern, data)
        stage.start()
        stage.wait_for(lambda: len([row for row in stage.parked() if row[2]]) == len(cases))
        for *_, state, text in cases:
            self.assertEqual([row[0] for row in stage.parked() if text in row[2]], [state], (text, stage.parked()))
        self.assertEqual((stage.count("orders"), stage.count("messaging.outbox")), (0, 0))
        with stage.broker() as connection:
            self.assertIsNone(connection.channel().basic_get(self.next)[0])
        self.assertRegex(stage.log(), r"at Events\.throws")


class Start(Case):
    def test_each_connection_must_lead_through_inboxd(self):
        for way, text in [("direct", "DataSource of TypeORM .* set its url to process.env.DATABASE_URL"),
                          ("sequelize", "OTHER of Sequelize does not"), ("knex", "OTHER of Knex does not"),
                          ("pg", "OTHER of pg does not .* --except=OTHER")]:
            with self.subTest(way):
                self.stage.deploy(consumer(LAUNCHER, MAIN, way))
                self.assert_refused(text)
        self.stage.deploy(consumer(LAUNCHER, "--except=OTHER", MAIN, "pg"))
        done = self.stage.check()
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_the_reason_names_what_is_missing(self):
        for yaml, text in [(consumer(LAUNCHER, MAIN).replace("outbox: true\n", ""), "set .*outbox: true"),
                           (consumer(LAUNCHER, MAIN, "broken"), "code 1: Error: a setting is missing"),
                           (consumer(LAUNCHER, "dist/none.js"), "there is no .*none.js")]:
            with self.subTest(text):
                self.stage.deploy(yaml)
                self.assert_refused(text)
