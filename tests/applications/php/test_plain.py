# SPDX-License-Identifier: MIT
"""Tests Inboxd\\serve, with the program plain.php."""
import json

import pika

from php.application import HERE
from php.case import Case

PROGRAM = f"{HERE}/plain.php"
CONSUMER = f"""
handler: exec
outbox: true
retry: {{immediate: 0, delays: [1h]}}
options: {{command: [php, "{PROGRAM}"], long_running: true, result: true}}
"""


class Plain(Case):
    def setUp(self):
        super().setUp()
        self.out = self.stage.queue + ".out"
        self.stage.declare(self.out)
        self.stage.deploy(CONSUMER)

    def send(self, *steps, **properties):
        with self.stage.broker() as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for step in steps:
                body = json.dumps({"do": step}) if isinstance(step, str) else step
                channel.basic_publish("", self.stage.queue, body, pika.BasicProperties(message_id=step, **properties))

    def test_it_publishes_bytes_json_and_with_a_delay_and_stores_the_result(self):
        headers = {"text": "ä", "raw": b"\xff", "table": {"list": [1, True, None]}}
        self.send("publish", "publish", "print", type="order", headers=headers)
        self.stage.start()
        raw, data, late = self.take(self.out, 3)
        self.assertEqual((raw[2], raw[1].type), (b"\xff\0", "bytes"))
        self.assertEqual({name: raw[1].headers[name] for name in headers}, headers)
        self.assertEqual((json.loads(data[2]), data[1].content_type), (["publish", "order", True], "application/json"))
        self.assertEqual(late[2], b"late")
        self.stage.wait_for(lambda: self.orders() == ["print 1", "publish 1"])
        self.assertEqual(self.stage.sql("SELECT messaging.result('app', 'publish')"), [('{"did":"publish"}',)])
        self.assertEqual(self.stage.parked(), [])
        self.assertIn("Undefined variable", self.stage.log())

    def test_a_failure_is_rolled_back_with_its_messages(self):
        self.send("reject", "throw", b"no json", "retry")
        self.stage.start()
        self.stage.wait_for(lambda: self.orders() == ["retry 2"] and len(self.stage.parked()) == 3)
        self.assertEqual([(state, detail) for state, _, detail in self.stage.parked()], [
            ("failed", "no such article"), ("waiting", "DomainException: two lines \ufffd"),
            ("failed", "the body is not JSON: Syntax error")])
        self.assertIn("Stack trace:", self.stage.log())
        self.assertEqual(self.stage.count("messaging.outbox"), 0)
        self.take(self.out, 0)

    def test_a_message_knows_whether_its_failure_is_final(self):
        self.stage.deploy(CONSUMER + "batch: {max: 20, time: 10s}\n")
        self.send(*("reject" if n == 10 else json.dumps({"do": "publish", "n": n}).encode() for n in range(15)))
        self.stage.start()
        self.stage.wait_for(lambda: "fails alone" in self.stage.log())
        self.assertRegex(self.stage.log(), "(?s)fails in a batch.*fails alone")

    def test_a_hook_runs_after_the_real_commit(self):
        self.send("hook")
        self.stage.start(OBSERVER=self.stage.conninfo())
        self.assertEqual(self.take(self.out, 1)[0][2], b"after")
        self.assertEqual(self.orders(), ["hook 1", "visible 1"])

    def test_it_refuses_a_connection_of_its_own(self):
        self.assertEqual(self.stage.check().returncode, 0)
        self.assert_refused("connect with DATABASE_URL", OWN_CONNINFO=self.stage.conninfo())

    def test_outside_inboxd_it_says_one_line(self):
        done = self.stage.run("php", PROGRAM, check=False)
        self.assertEqual(done.returncode, 78)
        self.assertRegex(done.stdout, r"\Athis program runs under inboxd.*long_running.*\n\Z")
