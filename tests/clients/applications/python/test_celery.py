# SPDX-License-Identifier: MIT
"""Tests Celery's behaviour under inboxd.  Where it must be the same, Celery's own worker runs the same test."""
import glob
import json
import os
import socket
import unittest

from python.application import FOR_CELERY, HERE, PYTHON, Alchemy, Application
from stage import PREFIX, Stage


class Case(unittest.TestCase):
    application = Application

    def setUp(self):
        self.stage = self.enterContext(Stage())
        self.stage.environment.update(DIRECT=self.stage.conninfo(), DIRECT_URL=self.stage.environment["DATABASE_URL"])
        self.app = self.application(self.stage)
        self.set()

    def tearDown(self):
        self.assertNotIn("Signal handler", self.stage.log())

    def set(self, **settings):
        self.stage.environment["SETTINGS"] = json.dumps(
            {"CELERY_IMPORTS": ["shop.cases"], "CELERY_ACCEPT_CONTENT": ["json", "pickle"], **settings})

    def start(self, *arguments, options=""):
        self.stage.deploy(self.app.consumer(*arguments) + "unprotected: allow\n" + options)
        self.stage.start()

    def send(self, task, *arguments, **options):
        self.app.send(f"shop.cases.{task}", *arguments, **options)

    def mails(self, n):
        self.stage.wait_for(lambda: self.stage.count("mails") >= n)
        return sorted(text for text, in self.stage.sql("SELECT order_id FROM mails"))

    def failed(self, n=1):
        def details():
            return [detail for state, _, detail in self.stage.parked() if state == "failed"]
        self.stage.wait_for(lambda: len(details()) >= n)
        return details()

    def lines(self, name, n):
        path = os.path.join(self.stage.directory, name)

        def read():
            with open(path, "a+", encoding="utf-8") as file:
                file.seek(0)
                return file.read().splitlines()
        self.stage.wait_for(lambda: len(read()) >= n)
        return read()

    def use_rpc(self, **settings):
        self.set(CELERY_RESULT_BACKEND="rpc://", **settings)

    def use_django(self, **settings):
        self.set(CELERY_RESULT_BACKEND="django-db", INSTALLED_APPS=["shop", "django_celery_results"], **settings)
        self.stage.run(PYTHON, "-m", "django", "migrate", "--settings=shop.settings", cwd=HERE)

    def use_redis(self, **settings):
        port = self.stage.reserve_port()
        self.stage.spawn("redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", "")
        self.stage.wait_for(lambda: "Ready to accept" in self.stage.log())
        self.set(CELERY_RESULT_BACKEND=f"redis://127.0.0.1:{port}", **settings)


class Same(Case):
    def test_chains_groups_links_serializers_and_headers(self):
        self.start()
        self.send("flow", task_id="root")
        self.assertEqual(self.mails(12), [
            "('\\x00',)", "('a',)", "('b',)", "('bzip2',)", "('c',)", "('child',)", "('errback',)", "('packed',)",
            "(10, 'link')", "(13, 'chain')", "(datetime.date(2020, 1, 2), b'\\xff')",
            "root root [('ids', [1, -1, 2.0, None, Decimal('1.25')]), ('name', 'é')]"])
        self.send("record", "last", countdown=2.5)
        self.assertNotIn("('expired',)", self.mails(13))

    def test_a_countdown_holds_back_its_task_alone(self):
        self.send("record", "in an hour", countdown=3600)
        self.send("record", "soon", countdown=2)
        self.start()
        self.assertEqual(self.mails(1), ["('soon',)"])

    def test_hooks_act_after_the_commit_and_send_with_it(self):
        self.start()
        self.send("hooks", "end")
        names = ["atomic", "file", "program"]
        self.assertEqual(self.mails(6), sorted(names + [f"partial {name}" for name in names]))
        self.assertEqual(self.lines("hooks", 3), ["file True", "atomic True", "program True"])

    def test_each_kind_of_hook_has_its_effect_once(self):
        self.start()
        self.send("kinds_of_hooks", "end")
        self.assertEqual(self.mails(12), [
            "('called',)", "(2,)", "00000000-0000-0000-0000-000000000001", "20", "calls 1", "de", "local", "order",
            "row order", "si", "total 1.5", '{"a": 1}'])
        self.assertEqual(glob.glob(f"{self.stage.directory}/acting-*"), [])
        self.assertNotIn("level=warning", self.stage.log())

    def test_no_task_passes_a_hook_before_it(self):
        self.start(options="workers: 2\n")
        self.app.call("(app.signature('shop.cases.upload') | app.signature('shop.cases.read_file')).delay()")
        self.assertEqual(self.mails(2), ["upload True"] * 2)

    def test_a_replacement_runs_under_the_same_id(self):
        self.start(options="fingerprint: [json:/0, json:/1]\n")
        self.send("replacements")
        self.assertEqual(self.mails(3), ["(12, 'chain')", "(3, 'again')", "(3, 'task')"])

    def test_on_failure_keeps_its_row(self):
        self.start()
        self.send("fail_and_record")
        self.send("reject", True)
        self.assertEqual(self.mails(2), ["on_failure recorded", "requeued"])

    def test_a_task_for_another_queue_declares_it(self):
        queue = self.stage.queue + "_other"
        self.start()
        self.send("elsewhere", queue)
        self.send("record", "behind")
        self.mails(1)
        with self.stage.broker() as broker:
            self.stage.wait_for(lambda: broker.channel().queue_declare(queue, passive=True).method.message_count == 1)


class OwnWorker(Same):
    def start(self, options=""):
        self.app.worker()


class UnderInboxd(Case):
    def test_a_failed_task_is_parked_with_its_trace_and_leaves_nothing(self):
        self.start()
        self.send("kinds_of_hooks", "fail")
        self.assertEqual(self.failed(), ["shop.cases.kinds_of_hooks has raised ValueError: late"])
        self.assertIn('raise ValueError(\\"late\\")', self.stage.log())
        self.send("record", "next")
        self.assertEqual(self.mails(1), ["('next',)"])
        self.assertEqual((self.stage.count("orders"), len(glob.glob(f"{self.stage.directory}/acting-*"))), (0, 10))

    def test_no_result_backend_keeps_a_failure_from_being_parked(self):
        for n, backend in enumerate([self.use_rpc, self.use_django, self.use_redis], 1):
            backend()
            self.start()
            self.assertIn("no such x", self.app.call(
                "print(app.send_task('shop.cases.fail', ('x',)).get(60, propagate=False))"))
            self.assertEqual((len(self.failed(n)), self.stage.count("orders")), (n, 0))
            self.stage.processes[-1].kill()

    def add_to_orders(self, tasks, options):
        self.stage.sql("INSERT INTO orders SELECT generate_series(0, 19), 0")
        self.app.call(f"for ids in {tasks!r}: app.send_task('shop.cases.add_to', ids)")
        self.start(options=options)
        self.stage.wait_for(lambda: self.stage.count("messaging.inbox") == len(tasks))
        self.assertEqual((self.mails(0), self.stage.parked()), ([], []))
        self.assertEqual(self.stage.sql("SELECT sum(total) FROM orders"), [(sum(map(len, tasks)),)])

    def test_tasks_that_commit_to_rows_in_another_order_all_succeed(self):
        self.add_to_orders([["0", "1"], ["1", "0"]] * 3, "workers: 2\nprefetch: 2\n")

    def test_batches_that_change_the_same_rows_fail_no_task(self):
        self.add_to_orders([[str(n * 7 % 20)] for n in range(300)], "workers: 4\nbatch: {max: 20}\n")

    def test_a_stopped_task_frees_its_lock_and_reports_no_failure(self):
        self.use_rpc()
        self.start()
        lock = os.path.join(self.stage.directory, "lock")
        self.assertIn("has worked", self.app.call(
            f"print(app.send_task('shop.cases.lock_outside', ({lock!r},)).get(60, propagate=False))"))

    def test_a_failure_in_a_batch_is_not_yet_the_result(self):
        self.use_rpc()
        self.stage.declare(replies := f"{self.stage.queue}.replies")
        self.app.call("for task in 3 * ['record'] + ['fail_once'] + 3 * ['record']:\n"
                      f"  app.send_task('shop.cases.' + task, reply_to={replies!r})")
        self.start(options="batch: {max: 20, time: 10s}\n")
        self.stage.wait_for(lambda: self.stage.count("messaging.inbox") == 7)
        self.stage.wait_for(lambda: self.stage.count("messaging.outbox") == 0)
        with self.stage.broker() as connection:
            channel = connection.channel()
            bodies = iter(lambda: channel.basic_get(replies, auto_ack=True)[2], None)
            self.assertEqual([json.loads(body)["status"] for body in bodies], 7 * ["SUCCESS"])

    def test_a_trial_changes_no_result(self):
        self.use_redis(CELERY_TASK_TRACK_STARTED=True)
        self.start()
        self.send("fail", "x", task_id="tried")
        self.failed()
        said = "print(app.AsyncResult('tried').date_done, app.AsyncResult('tried').state)"
        before = self.app.call(said)
        parked, = self.stage.sql("SELECT id::text FROM messaging.parked")[0]
        trial = self.stage.run(f"{PREFIX}/bin/inboxctl", "-c", self.stage.config, "try", "--parked", parked,
                               check=False)
        self.assertIn("no such x", trial.stdout)
        self.assertEqual(self.app.call(said), before)

    def test_failures_may_be_committed(self):
        self.start("--commit-failures")
        self.send("fail", "kept")
        self.stage.wait_for(lambda: self.stage.count("orders") == 1)
        self.stage.wait_for(lambda: "has raised ValueError, and is not parked" in self.stage.log())

    def test_a_kill_after_the_commit_loses_no_task_of_a_hook(self):
        self.start()
        self.send("die_after_commit")
        self.stage.wait_for(lambda: self.stage.count("messaging.outbox_delayed") == 1)
        self.stage.sql("UPDATE messaging.outbox_delayed SET due_at = now()")
        self.assertEqual(self.mails(1), ["dies"])
        self.assertEqual(self.stage.count("orders"), 1)

    def test_a_hook_that_acts_and_sends_runs_once_with_a_warning(self):
        self.start()
        self.send("mixed")
        self.stage.wait_for(lambda: "send them from a separate hook" in self.stage.log())
        self.send("record", "z")
        self.assertEqual(self.mails(3), ["('z',)", "before", "behind"])

    def test_a_task_behind_a_hook_runs_once_although_its_carrier_comes_twice(self):
        self.start()
        self.send("upload")
        self.mails(1)
        self.stage.sql("UPDATE messaging.outbox_delayed SET due_at = now()")
        self.stage.wait_for(lambda: self.stage.count("messaging.outbox_delayed") + self.stage.count("messaging.outbox")
                            == 0)
        self.app.call("(app.signature('shop.cases.add', (1, 1)) | app.signature('shop.cases.record')).delay()")
        self.assertEqual(self.mails(2), ["(2,)", "upload True"])

    def test_each_address_of_a_broker_leads_into_the_outbox(self):
        queue = self.stage.queue + "_other"
        self.send("die_after_sending", queue)
        with socket.socket() as refusing:
            refusing.bind(("127.0.0.1", 0))
            self.set(CELERY_BROKER_URL=f"amqp://127.0.0.1:{refusing.getsockname()[1]};{self.stage.uri}")
            self.start(options="retry: {delays: [100ms]}\n")
            self.stage.wait_for(lambda: self.stage.count("messaging.inbox") >= 2 and not self.stage.parked())
        self.set()
        self.send("record", "z")
        self.assertEqual(self.mails(2), ["('z',)", "once"])

    def test_time_limits(self):
        self.start(options="retry: {immediate: 0, delays: []}\n")
        self.send("slow")
        self.assertEqual(self.mails(1), ["soft limit"])
        self.send("stuck")
        self.stage.wait_for(lambda: "in stuck" in self.stage.log())
        self.assertIn("exceeded its time_limit", self.failed()[0])

    def test_what_cannot_run_is_parked_by_name(self):
        self.set(CELERY_ACCEPT_CONTENT=["json"])
        self.start()
        self.app.send("shop.gone")
        self.send("record", serializer="pickle")
        self.send("reject", False)
        self.send("unfit")
        for detail, part in zip(self.failed(4), ["no task shop.gone", "ContentDisallowed", "not now", "type set"],
                                strict=True):
            self.assertIn(part, detail)

    def test_an_answer_for_a_caller_who_has_gone_is_dropped(self):
        self.use_rpc()
        self.send("record", "late", reply_to="nobody")
        self.start()
        self.mails(1)
        self.stage.wait_for(lambda: self.stage.count("messaging.outbox") == 0)

    def test_the_check_names_what_to_change(self):
        rate = {"CELERY_TASK_DEFAULT_RATE_LIMIT": "5/s"}
        with open(os.path.join(self.stage.directory, "typo.py"), "w", encoding="utf-8") as file:
            file.write("\ndef book(:\n")
        cases = [
            *((self.app.consumer().replace(line, ""), {}, {}, line.strip()) for line in FOR_CELERY.splitlines(True)),
            (self.app.consumer(), {}, {"URL_IN": "DIRECT_URL"}, "DATABASES['default'] does not connect through inboxd"),
            (self.app.consumer(), {"CELERY_BROKER_URL": self.stage.uri + "_gone"}, {}, "refuses the application's"),
            (self.app.consumer("--no-such"), {}, {}, "No such option"),
            (self.app.consumer(), {"CELERY_BROKER_URL": "memory://"}, {}, "broker_url"),
            (self.app.consumer(), {"CELERY_IMPORTS": ["shop.missing"]}, {}, "shop.missing"),
            (self.app.consumer("--workdir", self.stage.directory, "-A", "typo"), {}, {}, "typo.py, line 2: Syntax"),
            (Alchemy(self.stage).consumer(), {}, {"URL_IN": "DIRECT_URL"}, "give create_engine the value of"),
            (self.app.consumer("--without", "rate_limit"), rate, {}, None)]
        for consumer, settings, variables, hint in cases:
            with self.subTest(hint):
                self.set(**settings)
                self.stage.deploy(consumer)
                done = self.stage.check(**variables)
                self.assertEqual(done.returncode, 78 if hint else 0, done.stdout)
                self.assertIn(hint or "", done.stdout)


class WithSqlAlchemy(Case):
    application = Alchemy

    def test_listeners_act_after_the_commit(self):
        self.start()
        self.app.send("alchemy.hooks")
        self.assertEqual(self.mails(4), ["first", "hooked", "saw 1", "second"])
