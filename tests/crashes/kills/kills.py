# SPDX-License-Identifier: MIT
"""`make check-program-kills`: kills.py COUNT

COUNT messages, a tenth of them sent twice, for a Python program that inboxd runs, and for the same program as a Celery
task.  While two workers of each are at it, every second the program, its worker or the whole daemon is killed (Celery
has no worker between the two).  Then the effects of each key are counted: with inboxd there must be one for each.

real_commits.py does the same with `commit: real`.
"""
import collections
import json
import os
import random
import signal
import sys
import time

import pika

from harness import Site, children

HERE = os.path.dirname(os.path.abspath(__file__))
DEADLINE_S = 300
KILL_EVERY_S = 1


def kill(pid):
    try:
        os.kill(pid, signal.SIGKILL)
        return True
    except ProcessLookupError:
        return False


class Stage(Site):
    """The servers, and what was sent."""

    def __init__(self, count):
        super().__init__("kills")
        rng = random.Random(1)
        orders = [{"id": f"o-{i}", "total": i % 997} for i in range(count)]
        twice = [(i + rng.uniform(1, count / 4), orders[i]) for i in rng.sample(range(count), count // 10)]
        places = sorted([*enumerate(orders), *twice], key=lambda place: place[0])
        self.orders = [order for _, order in places]


class Inboxd:
    name, queue = "inboxd", "orders"

    def __init__(self, stage):
        self.stage = stage
        stage.configure({}, text=f"""
consumers:
  orders:
    queue: orders
    workers: 2
    handler: exec
    commit: at_end
    options: {{command: [/usr/bin/python3, "{HERE}/order.py"], long_running: true}}
    retry: {{immediate: 100}}   # no message is to blame for being killed
    crash_limit: 1000
""")
        stage.ctl("migrate")

    def publish(self):
        connection = self.stage.broker()
        channel = connection.channel()
        channel.queue_declare(self.queue, durable=True)
        for order in self.stage.orders:
            channel.basic_publish("", self.queue, json.dumps(order).encode(),
                                  pika.BasicProperties(message_id=order["id"], delivery_mode=2))
        channel.close()
        connection.close()

    def start(self):
        return self.stage.start()

    def victims(self, daemon):
        """Programs, workers."""
        return daemon.programs(), daemon.pids("worker")

    def is_done(self):
        return self.stage.sql("SELECT count(*) FROM messaging.parked WHERE state = 'waiting'") == [(0,)]


class Celery:
    name, queue = "Celery, acks_late", "celery-orders"

    def __init__(self, stage):
        self.stage = stage
        self.env = dict(stage.libpq_variables(), KILLS_AMQP_URI=stage.uri)

    def publish(self):
        os.environ.update(self.env)
        from tasks import app, book  # pylint: disable=import-outside-toplevel
        with app.producer_or_acquire() as producer:
            for order in self.stage.orders:
                book.apply_async((order,), task_id=order["id"], producer=producer)
            # What the broker answers on the same channel comes after all it was sent before.
            producer.channel.queue_declare(self.queue, passive=True)

    def start(self):
        return self.stage.spawn("/usr/bin/python3", "-m", "celery", "-A", "tasks", "worker", "--concurrency", "2",
                                "--without-gossip", "--without-mingle", cwd=HERE, variables=self.env)

    def victims(self, daemon):
        return children(daemon.pid), []

    def is_done(self):
        return True


class Killer:
    """Every second, once there have been effects since the last kill: what never gets to work shows nothing."""

    def __init__(self, contestant):
        self.contestant, self.rng = contestant, random.Random(2)
        self.kills, self.next, self.effects = 0, time.monotonic() + KILL_EVERY_S, 0

    def move(self, daemon, effects):
        if time.monotonic() < self.next or effects == self.effects:
            return
        programs, workers = self.contestant.victims(daemon)
        of_kind = self.rng.choice([programs, workers or programs, [daemon.pid]])
        if of_kind and kill(self.rng.choice(of_kind)):
            self.kills += 1
            self.next, self.effects = time.monotonic() + KILL_EVERY_S, effects


def play(stage, contestant):
    """How often something was killed until the queue was empty, and in how many seconds."""
    stage.sql("DROP TABLE IF EXISTS orders, totals;"
              "CREATE TABLE orders (id text, total numeric); CREATE TABLE totals (id text, total numeric)")
    contestant.publish()
    begin, killer, daemon = time.monotonic(), Killer(contestant), contestant.start()

    def is_over():
        nonlocal daemon
        if stage.queued(contestant.queue) == 0 and contestant.is_done():
            return True
        if daemon.poll() is not None:
            daemon = contestant.start()
        killer.move(daemon, stage.count("orders"))
        return False
    stage.wait_for(is_over, f"the end of {contestant.name}", seconds=DEADLINE_S, every_s=0.1)
    daemon.stop()
    return killer.kills, time.monotonic() - begin


def judge(stage, contestant, kills, seconds):
    """Whether each key has one effect."""
    sent = collections.Counter(order["id"] for order in stage.orders)
    found = dict(stage.sql("SELECT id, count(*) FROM orders GROUP BY id"))
    halves = stage.sql("SELECT count(*) FROM (SELECT id, count(*) FROM orders GROUP BY id EXCEPT "
                       "SELECT id, count(*) FROM totals GROUP BY id) t")[0][0]
    lost = sum(key not in found for key in sent)
    doubled = sum(n - 1 for n in found.values())
    again = sum(max(0, n - sent[key]) for key, n in found.items())
    print(f"{contestant.name:18}{len(stage.orders):9}{len(sent):9}{sum(found.values()):9}{lost:7}{doubled:9}"
          f"{again:12}{kills:7}{seconds:6.0f} s", flush=True)
    return lost == doubled == halves == 0


def main(stage):
    print(f"{'':27}{'distinct':>9}{'':9}{'':7}{'':9}{'of these':>12}\n"
          f"{'':18}{'sent':>9}{'keys':>9}{'effects':>9}{'lost':>7}{'doubled':>9}{'by a kill':>12}{'kills':>7}",
          flush=True)
    outcomes = []
    for contestant in (Inboxd(stage), Celery(stage)):
        outcomes.append(judge(stage, contestant, *play(stage, contestant)))
    if not outcomes[0]:
        sys.exit("inboxd: not one effect for each key")


if __name__ == "__main__":
    with Stage(int(sys.argv[1])) as site:
        main(site)
