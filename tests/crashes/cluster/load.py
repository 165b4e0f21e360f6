# SPDX-License-Identifier: MIT
"""Provides a publisher that survives failovers, and the oracle that compares its messages with their effects."""
import collections
import itertools
import json
import random
import threading
import time
from typing import NamedTuple

import pika

ACCOUNTS = 40
MESSAGES_MAX = 50000
COPIES = 0.2


class Findings(NamedTuple):
    lost: list
    doubled: list
    out_of_order: list
    unknown: list

    def __str__(self):
        return ", ".join(f"{name.replace('_', ' ')} {len(keys)}" for name, keys in self._asdict().items())


CLEAN = Findings([], [], [], [])


def account_of(number):
    return f"account-{number % ACCOUNTS}"


def compare(count, effects, is_ordered):
    """Compares the confirmed messages 0 to count - 1 with `effects`, their numbers in the order of the work."""
    times = collections.Counter(effects)
    newest, late = {}, []
    for number in times if is_ordered else []:  # a Counter keeps the order of first sight
        if number < newest.get(account_of(number), -1):
            late.append(number)
        else:
            newest[account_of(number)] = number
    return Findings([number for number in range(count) if number not in times],
                    [number for number in times if times[number] > 1], late,
                    [number for number in times if not 0 <= number < count])


class Publisher(threading.Thread):
    """Sends numbered messages, and copies of earlier ones of any age.

    Each is sent until it is confirmed, and only then the next one.  So the queue has the first copies in their order.
    Without a queue, the routing key is the account.
    """

    def __init__(self, urls, rate, exchange="", queue=None):
        super().__init__(daemon=True)
        self.urls, self.rate, self.exchange, self.queue = itertools.cycle(urls), rate, exchange, queue
        self.count = self.copies = 0
        self.channel = None
        self.is_ending, self.is_abandoned = threading.Event(), threading.Event()

    def run(self):
        chance = random.Random(self.queue or self.exchange)
        while self.count < MESSAGES_MAX and not self.is_ending.is_set():
            begun = time.monotonic()
            self.send(self.count)
            self.count += 1
            if chance.random() < COPIES:
                self.send(chance.choice([self.count - 1, chance.randrange(self.count)]))
                self.copies += 1
            self.is_ending.wait(begun + 1 / self.rate - time.monotonic())
        self.disconnect()

    def send(self, number):
        body = json.dumps({"id": number, "account": account_of(number), "amount": 1})
        properties = pika.BasicProperties(message_id=str(number), delivery_mode=2)
        while not self.is_abandoned.is_set():
            try:
                if not self.channel:
                    self.channel = pika.BlockingConnection(pika.URLParameters(next(self.urls))).channel()
                    self.channel.confirm_delivery()
                self.channel.basic_publish(self.exchange, self.queue or account_of(number), body, properties,
                                           mandatory=True)
                return
            except (pika.exceptions.AMQPError, pika.adapters.utils.connection_workflow.AMQPConnectorException, OSError):
                self.disconnect()
                self.is_abandoned.wait(0.2)

    def disconnect(self):
        channel, self.channel = self.channel, None
        try:
            if channel:
                channel.connection.close()
        except (pika.exceptions.AMQPError, OSError):
            pass

    def finish(self):
        """Stops when the present message is confirmed."""
        self.is_ending.set()
        self.join(180)
        assert not self.is_alive(), "the broker does not confirm"

    def abandon(self):
        self.is_ending.set()
        self.is_abandoned.set()
