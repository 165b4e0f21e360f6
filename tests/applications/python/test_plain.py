# SPDX-License-Identifier: MIT
"""Tests inboxd.serve, as `make install` and the wheel bring it."""
import glob
import os
import unittest

import pika

from python.application import ADAPTER, HERE, PYTHON, program
from stage import PREFIX, Stage


class Plain(unittest.TestCase):
    def setUp(self):
        self.stage = self.enterContext(Stage())
        self.stage.environment["DIRECT"] = self.stage.conninfo()
        self.consumer = "outbox: true\nretry: {immediate: 0, delays: [1h]}\n" + program(
            "plain.py", options="  result: true\n")

    def run_with(self, **bodies):
        self.stage.deploy(self.consumer)
        with self.stage.broker() as broker:
            channel = broker.channel()
            for key, body in [*bodies.items()] * 2:
                channel.basic_publish("", self.stage.queue, body, pika.BasicProperties(message_id=key))
        self.stage.start()

    def rows(self, table, n):
        self.stage.wait_for(lambda: self.stage.count(table) >= n)
        return sorted(row[0] for row in self.stage.sql(f"SELECT * FROM {table}"))

    def test_each_outcome(self):
        self.run_with(done="{}", rejected='{"reject": "no such article"}', text="no JSON", broken='{"divisor": 0}',
                      delayed='{"delay": 3600}', retried='{"retry": 0.3}')
        self.assertEqual(self.rows("mails", 2), ["b'\\xff\\x00' 1", "b'\\xff\\x00' 2"])
        self.assertEqual(self.rows("orders", 3), ["delayed 1", "done 1", "retried 2"])
        self.assertEqual([(state, detail[:20]) for state, _, detail in self.stage.parked()], [
            ("failed", "no such article"), ("failed", "the body is not JSON"), ("waiting", "ZeroDivisionError: i")])
        self.assertEqual(self.stage.count("messaging.outbox_delayed"), 1)
        self.assertIn("in handle", self.stage.log())
        self.assertEqual(self.stage.sql("SELECT DISTINCT convert_from(data, 'UTF8') FROM messaging.result"),
                         [('{"quotient": 6}',)])

    def test_a_message_knows_whether_its_failure_is_final(self):
        self.consumer += "batch: {max: 20, time: 10s}\n"
        self.run_with(**{f"m{n}": '{"reject": "never"}' if n == 10 else "{}" for n in range(15)})
        self.stage.wait_for(lambda: "rejects alone" in self.stage.log())
        self.assertRegex(self.stage.log(), "(?s)rejects in a batch.*rejects alone")

    def test_hooks_see_the_commit_and_fail_alone(self):
        self.run_with(hooked='{"hook": true, "delay": 3600}')
        self.assertEqual(self.rows("mails", 1), ["saw 1"])
        self.stage.wait_for(lambda: "a hook after the commit has raised ZeroDivisionError" in self.stage.log())

    def test_it_refuses_another_connection_and_a_start_by_hand(self):
        self.stage.deploy(self.consumer)
        self.assertIn("does not lead through inboxd", self.stage.check(CONNECT=self.stage.conninfo()).stdout)
        by_hand = self.stage.run(PYTHON, "plain.py", check=False, cwd=HERE, CONNECT=self.stage.conninfo(),
                                 PYTHONPATH=glob.glob(f"{PREFIX}/lib/python3*/dist-packages")[0])
        self.assertIn("inboxd must start this program", by_hand.stdout)

    def test_the_wheel_installs_without_a_network(self):
        venv = os.path.join(self.stage.directory, "venv")
        self.stage.run("make", "-s", "-C", f"{HERE}/../../..", "adapter-package-python",
                       f"ADAPTER_PACKAGES={self.stage.directory}")
        self.stage.run(PYTHON, "-m", "venv", "--system-site-packages", venv)
        self.stage.run(f"{venv}/bin/pip", "install", "--no-index", *glob.glob(f"{self.stage.directory}/*.whl"))
        installed, = glob.glob(f"{venv}/lib/*/site-packages/inboxd")
        self.stage.run("diff", "-r", "--exclude=__pycache__", installed, f"{ADAPTER}/inboxd")
        self.consumer = self.consumer.replace(PYTHON, f"{venv}/bin/python").replace(ADAPTER, "/nowhere")
        self.run_with(done="{}")
        self.assertEqual(self.rows("orders", 1), ["done 1"])
