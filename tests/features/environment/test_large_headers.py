# SPDX-License-Identifier: MIT
"""The broker's x-death makes the headers of a message larger than a frame."""
import json

import pika

from harness.consumers import Case

FRAME = 131072


class LargeHeaders(Case):
    options = {"journal": "1h"}

    def send_by_dead_letter(self, n):
        to_q = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q"}
        self.site.declare("wait", **{"x-message-ttl": 0}, **to_q)
        body = json.dumps({"id": f"a:{n}", "tenant": "a", "n": n, "sleep": 0})
        properties = pika.BasicProperties(message_id=f"a:{n}", headers={"padding": "x" * (FRAME - 100)})
        self.site.channel.basic_publish("", "wait", body, properties)
        return body

    def test_the_message_runs(self):
        self.start()
        self.send_by_dead_letter(1)
        self.until("EXISTS (SELECT FROM t UNION ALL SELECT FROM messaging.parked)")
        self.stored()
        self.assertEqual(self.done(), ["a:1"])

    def test_a_failed_one_is_parked_whole_and_has_a_dead_letter(self):
        self.site.declare("dead")
        self.start(dead_letter={"exchange": "", "routing_key": "dead"})
        body = self.send_by_dead_letter(-1)
        (_, _, dead), = self.daemon.wait_for(lambda: self.site.take("dead"), "the dead letter")
        self.assertEqual(dead.decode(), body)
        self.assertEqual(self.site.sql("SELECT reason, length(properties) > %s FROM messaging.parked", FRAME),
                         [("sql_error", True)])
