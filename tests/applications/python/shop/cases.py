# SPDX-License-Identifier: MIT
"""Tasks that use what Celery and Django offer."""
import datetime
import decimal
import functools
import os
import subprocess
import time

import psycopg2
from celery import Task, exceptions, shared_task, signals
from django.db import transaction

from .models import Mail, Order
from .tasks import mail


def note(text):
    Mail.objects.create(order_id=text)


@shared_task
def add(a, b):
    print("noise", '{"outcome": "reject"}', sep="\n")
    return a + b


@shared_task
def record(*values):
    note(repr(values))


@shared_task
def flow():
    (add.s(1, 2) | add.s(10) | record.s("chain")).delay()
    record.chunks([("a",), ("b",), ("c",)], 2).group().delay()
    add.apply_async((5, 5), link=record.s("link"))
    fail.apply_async(("linked",), link_error=record.si("errback"))
    record.apply_async(("packed",), compression="gzip")
    record.apply_async(("bzip2",), compression="bzip2")
    record.apply_async((datetime.date(2020, 1, 2), b"\xff"), serializer="pickle")
    record.apply_async(("expired",), countdown=2, expires=1)
    family.apply_async(headers={"tenant": {"name": "é", "ids": [1, -1, 2.0, None, decimal.Decimal("1.25")]}})


@shared_task(bind=True)
def family(self):
    note(f"{self.request.root_id} {self.request.parent_id} {sorted(self.request.tenant.items())}")


@shared_task(bind=True, max_retries=2)
def flaky(self, n):
    Order.objects.create(id=f"try {self.request.retries} with {n}", total=time.time())
    if self.request.retries < 2:
        raise self.retry(args=(n + 1,), countdown=1)


@shared_task(autoretry_for=(KeyError,), max_retries=1, default_retry_delay=0)
def hopeless():
    raise KeyError("gone")


@shared_task
def fail(text):
    Order.objects.create(id=text)
    raise ValueError(f"no such {text}")


class Recording(Task):
    def on_failure(self, exc, *_):
        note(f"on_failure {exc}")


@shared_task(base=Recording)
def fail_and_record():
    raise ValueError("recorded")


@shared_task(bind=True)
def reject(self, requeue):
    if not requeue or not os.path.exists(seen := f"{os.environ['SCRATCH']}/seen") and open(seen, "w").close() is None:
        raise exceptions.Reject("not now", requeue=requeue)
    note("requeued")


@shared_task(soft_time_limit=0.2)
def slow():
    try:
        time.sleep(20)
    except exceptions.SoftTimeLimitExceeded:
        note("soft limit")


@shared_task(time_limit=0.2)
def stuck():
    time.sleep(20)


@shared_task
def elsewhere(queue):
    record.apply_async(("elsewhere",), queue=queue)


@shared_task
def unfit():
    record.apply_async(headers={"at": {1, 2}})


def is_visible(order_id):
    with psycopg2.connect(os.environ["DIRECT"]) as connection, connection.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM orders WHERE id = %s", (order_id,))
        return cursor.fetchone()[0] == 1


def write_file(order_id):
    with open(f"{os.environ['SCRATCH']}/hooks", "a") as file:
        print(order_id, is_visible(order_id), file=file)


def in_transaction(order_id):
    with transaction.atomic():
        write_file(order_id)


def run_program(order_id):
    subprocess.run(["psql", os.environ["DIRECT"], "-Atc",
                    f"SELECT '{order_id} ' || initcap((count(*) = 1)::text) FROM orders WHERE id = '{order_id}'"],
                   stdout=open(f"{os.environ['SCRATCH']}/hooks", "a"), check=True)


def notify(order_id):
    mail.delay(Order.objects.get(id=order_id).id)


@shared_task
def hooks(then):
    """Each hook must see the variable as it is at its commit."""
    for order_id, effect in ("file", write_file), ("atomic", in_transaction), ("program", run_program):
        with transaction.atomic():
            Order.objects.create(id=order_id)
            transaction.on_commit(lambda: effect(order_id))
            transaction.on_commit(lambda: notify(order_id))
            transaction.on_commit(functools.partial(mail.delay, f"partial {order_id}"))
    try:
        with transaction.atomic():
            transaction.on_commit(lambda: mail.delay("rolled back"))
            raise KeyError
    except KeyError:
        pass
    if then == "fail":
        raise ValueError("late")


@shared_task
def many_hooks(n):
    with transaction.atomic():
        Order.objects.create(id="many")
        for _ in range(n):
            transaction.on_commit(lambda: os.mkdir(f"{os.environ['SCRATCH']}/hook-{time.monotonic_ns()}"))
        transaction.on_commit(lambda: mail.delay(str(sum("hook-" in x for x in os.listdir(os.environ["SCRATCH"])))))


@shared_task
def die_after_commit():
    with transaction.atomic():
        Order.objects.create(id="dies")
        transaction.on_commit(functools.partial(os.kill, os.getpid(), 9))
        transaction.on_commit(lambda: notify("dies"))


@signals.task_prerun.connect
@signals.task_success.connect
@signals.task_postrun.connect
@signals.task_retry.connect
@signals.task_failure.connect
@signals.before_task_publish.connect
@signals.worker_process_init.connect
@signals.worker_ready.connect
def log_signal(signal, **_):
    with open(f"{os.environ['SCRATCH']}/signals", "a") as file:
        print(signal.name, file=file)
