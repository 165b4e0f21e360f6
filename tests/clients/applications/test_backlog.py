# SPDX-License-Identifier: MIT
"""A shuffled backlog of messages that succeed, send, retry and fail leaves the same effects alone and in batches."""
import collections
import json
import os
import random
import unittest

import node.application
import php.application
import pika
import python.application
from stage import Stage

# A Kind says what one such message leaves in the tables, and how many are sent.
Kind = collections.namedtuple("Kind", "name count orders mails failed", defaults=((), (), 0))


class Celery:
    kinds = [
        Kind("shop.tasks.book b 12.50", 40, ["b"], ["b"]),
        Kind("shop.cases.replacements", 3, mails=["(12, 'chain')", "(3, 'again')", "(3, 'task')"]),
        Kind("shop.cases.flaky 7", 3, ["try 0 with 7", "try 1 with 8", "try 2 with 9"]),
        Kind("shop.cases.fail_and_record", 3, mails=["on_failure recorded"]),
        Kind("shop.cases.fail f", 2, failed=1),
        Kind("shop.cases.hopeless", 2, failed=1),
        Kind("shop.cases.hooks end", 1, ["file", "atomic", "program"],
             [prefix + name for name in ("file", "atomic", "program") for prefix in ("", "partial ")])]

    @staticmethod
    def send(stage, names):
        stage.environment.update(DIRECT=stage.conninfo(), SETTINGS=json.dumps({"CELERY_IMPORTS": ["shop.cases"]}))
        application = python.application.Application(stage)
        application.call(f"for task, *words in map(str.split, {names!r}):\n"
                         "  app.send_task(task, [int(word) if word.isdigit() else word for word in words])")
        return application.consumer()


class Symfony:
    kinds = [Kind("same", 40, ["same"]), Kind("delay", 5, ["delay", "delayed"]), Kind("fail", 3, failed=1)]

    @staticmethod
    def send(stage, names):
        stage.environment["APP_ENV"] = "trial"
        application = php.application.Application(stage)
        stage.run("php", php.application.CONSOLE, "trial:send", "retrying", *names)
        return application.consumer("retrying")


class Nest:
    kinds = [
        Kind("pool", 30, ["pool 1", "pool 2", "pool 3"]), Kind("twice", 5, ["first", "second"]),
        Kind("again", 5, ["again 0", "again 1", "again 2"]), Kind("filtered", 3, ["filtered"]), Kind("hook", 3),
        Kind("nack", 2, failed=1), Kind("rejects", 2, failed=1)]

    @staticmethod
    def send(stage, names):
        stage.declare(f"{stage.queue}.next")
        with stage.broker() as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for n, name in enumerate(names):
                channel.basic_publish("", stage.queue, json.dumps({"pattern": name, "data": False}),
                                      pika.BasicProperties(message_id=str(n)))
        return node.application.consumer(node.application.LAUNCHER, "dist/cases/main.js")


def effects(stage):
    return collections.Counter(stage.sql(
        "SELECT 'order', id FROM orders UNION ALL SELECT 'mail', order_id FROM mails "
        "UNION ALL SELECT 'parked', state::text FROM messaging.parked_view"))


def expected(kinds):
    return collections.Counter(effect for kind in kinds for effect in kind.count * [
        *(("order", each) for each in kind.orders), *(("mail", each) for each in kind.mails),
        *kind.failed * [("parked", "failed")]])


class Backlog(unittest.TestCase):
    def work_off(self, framework, most):
        stage = self.enterContext(Stage())
        names = [kind.name for kind in framework.kinds for _ in range(kind.count)]
        random.Random(1).shuffle(names)
        stage.deploy(framework.send(stage, names) + f"unprotected: allow\nworkers: 2\nbatch: {{max: {most}}}\n")
        daemon, wanted = stage.start(), expected(framework.kinds)
        stage.wait_for(lambda: effects(stage) >= wanted and stage.count("messaging.outbox") == 0)
        daemon.terminate()
        daemon.wait()
        self.assertEqual(effects(stage), wanted, stage.log()[-3000:])
        (have_shared,), = stage.sql("SELECT count(DISTINCT xmin::text) < count(*) FROM messaging.inbox")
        self.assertEqual(have_shared, most > 1)
        return stage

    def test_celery(self):
        for most in 1, 20:
            with self.subTest(most=most):
                with open(os.path.join(self.work_off(Celery, most).directory, "hooks"), encoding="utf-8") as file:
                    self.assertEqual(file.read().splitlines(), ["file True", "atomic True", "program True"])

    def test_symfony(self):
        for most in 1, 20:
            with self.subTest(most=most):
                self.work_off(Symfony, most)

    def test_nestjs(self):
        for most in 1, 20:
            with self.subTest(most=most):
                self.work_off(Nest, most)
