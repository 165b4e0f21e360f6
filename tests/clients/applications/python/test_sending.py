# SPDX-License-Identifier: MIT
"""Tests that neither an open transaction nor a later attempt loses what a task sends under `commit: real`."""
import json

from python.test_celery import Case


class Sending(Case):
    def setUp(self):
        super().setUp()
        self.use_redis()
        self.stage.environment["BACKEND"] = json.loads(self.stage.environment["SETTINGS"])["CELERY_RESULT_BACKEND"]
        self.app.module, self.next = "careless", f"{self.stage.queue}.next"
        self.stage.declare(self.next)
        self.start(options="commit: real\nworkers: 1\n")

    def take_sent(self):
        """Returns the word and the id of each message.  A last task passes the outbox behind all others."""
        self.app.call("(app.signature('leak', ['last'], retries=1) | app.tasks['send'].si('last'))().get(90)")
        self.stage.wait_for(lambda: self.stage.count("messaging.outbox") == 0)
        sent = [(json.loads(body)[0][0], properties.headers.get("id", properties.message_id))
                for _, properties, body in self.stage.take(self.next)]
        return [each for each in sent if each[0] != "last"]

    def test_an_open_transaction_takes_no_later_message_with_it(self):
        self.app.call("from celery import chord\nleak = app.tasks['leak']\n"
                      "def then(word): return app.signature('next', [word], immutable=True)\n"
                      "for ending in 'retry', 'requeue', 'report': leak.delay(ending)\n"
                      "chord([leak.s('part'), leak.s('part')])(then('chord'))\n"
                      "leak.apply_async(['return'], link=then('link'))\n"
                      "app.tasks['send'].delay('next task')\n"
                      "leak.apply_async(['fail'], link_error=then('errback'))")
        self.failed()
        self.assertCountEqual([word for word, _ in self.take_sent()],
                              ["retry", "requeue", "on_success", "chord", "link", "next task", "errback", "on_failure"])
        self.assertEqual(self.stage.count("orders"), 0)

    def test_no_message_joins_the_transaction_of_another_thread(self):
        self.app.send("overlap")
        self.assertCountEqual([word for word, _ in self.take_sent()], ["thread", "main"])

    def test_a_copy_does_not_repeat_a_failure_that_was_reported(self):
        for sent in ["on_failure"], []:
            self.app.send("fail", task_id="same")
            self.assertEqual([word for word, _ in self.take_sent()], sent)

    def test_a_later_attempt_gives_no_used_id_to_another_message(self):
        self.stage.sql("INSERT INTO mails VALUES ('1'), ('2')")
        self.app.send("resume")
        self.failed()
        first = self.take_sent()
        self.stage.sql("DELETE FROM mails WHERE order_id = '1'")
        self.stage.ctl("parked", "retry", self.stage.value("SELECT id::text FROM messaging.parked_view"))
        self.stage.wait_for(lambda: self.stage.queued(self.next) == 3)
        self.assertEqual(self.take_sent(), first[3:])
