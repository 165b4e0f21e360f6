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
        self.consumer = program("plain.py")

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

    def test_the_link_for_the_system_leads_to_the_library(self):
        by_hand = self.stage.run(PYTHON, "-c", "import inboxd; inboxd.serve(print)", check=False,
                                 PYTHONPATH=glob.glob(f"{PREFIX}/lib/python3*/dist-packages")[0])
        self.assertIn("inboxd must start this program", by_hand.stdout)

    def test_the_wheel_installs_without_a_network(self):
        venv = os.path.join(self.stage.directory, "venv")
        self.stage.run("make", "-s", "-C", f"{HERE}/../../../..", "adapter-package-python",
                       f"ADAPTER_PACKAGES={self.stage.directory}")
        self.stage.run(PYTHON, "-m", "venv", "--system-site-packages", venv)
        self.stage.run(f"{venv}/bin/pip", "install", "--no-index", *glob.glob(f"{self.stage.directory}/*.whl"))
        installed, = glob.glob(f"{venv}/lib/*/site-packages/inboxd")
        self.stage.run("diff", "-r", "--exclude=__pycache__", installed, f"{ADAPTER}/inboxd")
        self.consumer = self.consumer.replace(PYTHON, f"{venv}/bin/python").replace(ADAPTER, "/nowhere")
        self.run_with(rejected="no JSON", done="{}")
        self.assertEqual(self.rows("orders", 1), ["done 1"])
