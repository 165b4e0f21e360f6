# SPDX-License-Identifier: MIT
"""Sends orders and payments to the example wholesale.c, and checks the tables that they leave."""
import contextlib
import json
import os
import random
import signal
import time
import uuid
from decimal import Decimal

import pika

from .builds import ROOT

EXAMPLE = ROOT / "src/handlers/examples/wholesale"
WAREHOUSES, DISTRICTS, CUSTOMERS, ITEMS = 4, 10, 100, 5000
TABLES = "warehouse, district, customer, item, stock, customer_order, new_order, order_line, payment"
SCHEMA = EXAMPLE.with_suffix(".sql").read_text() + """
CREATE VIEW booked AS SELECT reference, xmin FROM customer_order UNION ALL SELECT reference, xmin FROM payment"""

# Both queries of a pair must return the same rows.  These are the consistency conditions of TPC-C for a database
# without deliveries, and one for the stock.
CONDITIONS = {
    "a warehouse has the sum of its districts": (
        "SELECT id, ytd FROM warehouse", "SELECT warehouse, sum(ytd) FROM district GROUP BY 1"),
    "a district has the sum of its payments": (
        "SELECT warehouse, id, ytd FROM district WHERE ytd <> 0",
        "SELECT warehouse, district, sum(amount) FROM payment GROUP BY 1, 2"),
    "a customer has the sum of their payments": (
        "SELECT warehouse, district, id, -balance, payments FROM customer WHERE (balance, payments) <> (0, 0)",
        "SELECT warehouse, district, customer, sum(amount), count(*) FROM payment GROUP BY 1, 2, 3"),
    "order numbers have no gaps": (
        "SELECT warehouse, id, generate_series(1, next_order - 1) FROM district",
        "SELECT warehouse, district, id FROM customer_order"),
    "each order waits for its delivery": ("SELECT warehouse, district, id FROM customer_order", "TABLE new_order"),
    "each order has all its lines": (
        "SELECT warehouse, district, id, lines FROM customer_order",
        "SELECT warehouse, district, order_id, count(*) FROM order_line GROUP BY 1, 2, 3"),
    "the stock has lost what was ordered": (
        "SELECT warehouse, item, ytd, (quantity - 10 + ytd) % 91 FROM stock WHERE ytd <> 0",
        "SELECT warehouse, item, sum(quantity), item % 91 FROM order_line GROUP BY 1, 2"),
}
AMOUNTS = """SELECT reference, amount FROM payment UNION ALL
SELECT reference, (SELECT sum(quantity) FROM order_line l
  WHERE (l.warehouse, l.district, l.order_id) = (o.warehouse, o.district, o.id)) FROM customer_order o"""


class Sales:
    """Resets the tables of a site that has SCHEMA, and sends the same messages each time.

    Half of the messages are orders, of which 1 % end with an unknown item.  10 % of all messages are duplicates.
    """

    def __init__(self, site, queue):
        self.site, self.queue, self.random = site, queue, random.Random(0)
        self.messages, self.sent_at = [], {}
        self.expected = {}  # It maps each valid reference to the money of a payment, or the pieces of an order.
        site.sql(f"TRUNCATE {TABLES}; SELECT add_sample_data({WAREHOUSES}, {DISTRICTS}, {CUSTOMERS}, {ITEMS})")
        site.sql(f"VACUUM ANALYZE {TABLES}")

    def next_message(self):
        draw = self.random.randint
        if self.messages and draw(1, 10) == 1:
            return self.random.choice(self.messages[-100:] if draw(0, 1) else self.messages)
        reference = str(uuid.UUID(int=self.random.getrandbits(128), version=4))
        message = {"reference": reference, "warehouse": draw(1, WAREHOUSES), "district": draw(1, DISTRICTS),
                   "customer": draw(1, CUSTOMERS)}
        if draw(0, 1):
            self.expected[reference] = Decimal(draw(100, 500000)) / 100
            return message | {"kind": "payment", "amount": str(self.expected[reference])}
        items = sorted(self.random.sample(range(1, ITEMS + 1), draw(5, 15)))
        lines = [{"item": item, "quantity": draw(1, 10)} for item in items]
        if draw(1, 100) == 1:
            lines[-1]["item"] = ITEMS + 1
        else:
            self.expected[reference] = sum(line["quantity"] for line in lines)
        return message | {"kind": "order", "lines": lines}

    def send(self, count, rate=None):
        """Publishes messages, at once or `rate` in a second.  Returns when the queue has them."""
        for _ in range(count):
            self.messages.append(self.next_message())
        bodies = [(message["reference"], json.dumps(message)) for message in self.messages[-count:]]
        with self.site.broker() as connection:
            channel, begun = connection.channel(), time.monotonic()
            for i, (reference, body) in enumerate(bodies, 1):
                properties = pika.BasicProperties("application/json", message_id=reference, delivery_mode=2)
                if i == count:
                    channel.confirm_delivery()
                if rate:
                    time.sleep(max(0, begun + i / rate - time.monotonic()))
                self.sent_at.setdefault(reference, time.time())
                channel.basic_publish("", self.queue, body, properties)

    def wait_until_done(self):
        self.site.wait_for(lambda: self.site.queued(self.queue) == 0 and
                           self.site.count("booked") >= len(self.expected), "all orders and payments")

    def violations(self):
        """Returns the conditions that do not hold."""
        found = [name for name, (left, right) in CONDITIONS.items()
                 if sorted(self.site.sql(left)) != sorted(self.site.sql(right))]
        if sorted(self.site.sql(AMOUNTS)) != sorted(self.expected.items()):
            found.append("each valid message is booked once")
        return found

    def run_with_faults(self, faults, count):
        """Starts the site's daemon.  Sends `count` messages for each fault, and calls fault(daemon) during that
        backlog.  Waits until all are done."""
        daemon = self.site.start()
        for fault in faults:
            goal = len(self.expected) + count // 4
            self.send(count)
            daemon.wait_for(lambda: self.site.count("booked") >= goal, "a part of the backlog", every_s=0.01)
            fault(daemon)
            if daemon.poll() is not None:
                daemon = self.site.start()
        self.wait_until_done()
        daemon.stop()


def kill_workers(daemon):
    for pid in daemon.wait_for(lambda: daemon.pids("worker"), "a worker"):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
