# SPDX-License-Identifier: MIT
"""These tasks use what Celery and Django offer."""
import concurrent.futures
import datetime
import decimal
import functools
import json
import os
import pathlib
import subprocess
import threading
import time
import uuid

import psycopg2
from celery import Task, exceptions, shared_task
from django.core.cache import cache
from django.db import transaction
from django.db.models import F
from django.utils import timezone, translation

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
def lock_outside(path):
    """The isolation level makes inboxd stop the first run."""
    os.mkdir(path)
    try:
        with transaction.atomic():
            transaction.get_connection().cursor().execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")
            note("locked")
    finally:
        os.rmdir(path)
    return "has worked"


@shared_task
def flow():
    (add.s(1, 2) | add.s(10) | record.s("chain")).delay()
    record.chunks([("a",), ("b",), ("c",)], 2).group().delay()
    add.apply_async((5, 5), link=record.s("link"))
    fail.apply_async(("linked",), link_error=record.si("errback"))
    record.delay("\0")
    if (child := os.fork()) == 0:
        record.delay("child")
        os._exit(0)
    os.waitpid(child, 0)
    record.apply_async(("packed",), compression="gzip")
    record.apply_async(("bzip2",), compression="bzip2")
    record.apply_async((datetime.date(2020, 1, 2), b"\xff"), serializer="pickle")
    record.apply_async(("expired",), countdown=2, expires=1)
    family.apply_async(headers={"tenant": {"name": "é", "ids": [1, -1, 2.0, None, decimal.Decimal("1.25")]}})


@shared_task(bind=True)
def family(self):
    note(f"{self.request.root_id} {self.request.parent_id} {sorted(self.request.tenant.items())}")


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


@shared_task(base=Recording)
def add_to(*ids):
    for each in ids:
        Order.objects.filter(id=each).update(total=F("total") + 1)
        time.sleep(0.3 * (len(ids) - 1))


@shared_task
def fail_once():
    if not (seen := pathlib.Path(os.environ["SCRATCH"], "seen")).exists():
        seen.touch()
        raise ValueError("the first time")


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
def endless():
    time.sleep(600)


@shared_task(rate_limit="4/s")
def limited():
    Order.objects.create(id="limited", total=time.time())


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
def read_file(name):
    note(f"{name} {os.path.exists(os.path.join(os.environ['SCRATCH'], name))}")


def write_slowly(name):
    time.sleep(1)
    open(os.path.join(os.environ["SCRATCH"], name), "w").close()


@shared_task
def upload():
    transaction.on_commit(lambda: write_slowly("upload"))
    transaction.on_commit(lambda: read_file.delay("upload"))
    return "upload"


def remove_in_the_end(path):
    try:
        os.stat(path)
    finally:
        os.remove(path)


def remove_counted(path, counts):
    counts["calls"] += 1
    os.remove(path)


@shared_task
def kinds_of_hooks(then):
    """Registers hooks of two kinds: those in `acting` remove a file, and the others send a task."""
    counts, tenant, pool = {"calls": 0}, threading.local(), concurrent.futures.ThreadPoolExecutor()
    tenant.name = "local"
    order = Order.objects.create(id="order", total=decimal.Decimal("1.5"))
    acting = [lambda path: os.remove(path), lambda path: list(map(os.remove, [path])), remove_in_the_end,
              lambda path: functools.partial(os.remove, path)(), lambda path: pathlib.Path(path).unlink(),
              lambda path: remove_counted(path, counts), lambda path: pool.submit(os.remove, path).result(),
              lambda path: (cache.delete("key"), os.remove(path)), lambda path: subprocess.run(["rm", path]), os.remove]
    sending = [lambda: mail.delay(order.pk), lambda: mail.delay(f"total {order.total}"),
               lambda: mail.delay(tenant.name), lambda: mail.apply_async([str(uuid.UUID(int=1))], countdown=0),
               lambda: [mail.delay(f"row {row.id}") for row in Order.objects.filter(total__gt=1)], mail.si("si").delay,
               lambda: (add.s(1, 1) | record.s())(), lambda: mail.delay(translation.get_language()),
               lambda: mail.delay(timezone.now().isoformat()[:2]), lambda: mail.delay(json.dumps({"a": 1}))]
    with translation.override("de"), transaction.atomic():
        for hook in sending:
            transaction.on_commit(hook)
        for n, hook in enumerate(acting):
            open(path := f"{os.environ['SCRATCH']}/acting-{n}", "w").close()
            transaction.on_commit(functools.partial(hook, path))
        transaction.on_commit(record.s("called"))
        transaction.on_commit(lambda: note(f"calls {counts['calls']}"))
    cache.get("key")
    if then == "fail":
        raise ValueError("late")


@shared_task
def mixed():
    transaction.on_commit(lambda: (mail.delay("before"), os.stat("."), mail.delay("behind")))


@shared_task(bind=True)
def replaced(self, how):
    if how == "again":
        return self.replace(replaced.s("task"))
    return self.replace(add.s(1, 2) if how == "task" else add.s(3, 4) | add.s(5))


@shared_task
def replacements():
    for how in "task", "chain", "again":
        (replaced.s(how) | record.s(how)).delay()


@shared_task
def die_after_sending(queue):
    record.apply_async(queue=queue)
    mail.delay("once")
    if not os.path.exists(seen := f"{os.environ['SCRATCH']}/seen"):
        open(seen, "w").close()
        os._exit(1)


@shared_task
def die_after_commit():
    with transaction.atomic():
        Order.objects.create(id="dies")
        transaction.on_commit(functools.partial(os.kill, os.getpid(), 9))
        transaction.on_commit(lambda: notify("dies"))


@shared_task(bind=True, max_retries=2)
def flaky(self, n):
    Order.objects.create(id=f"try {self.request.retries} with {n}", total=time.time())
    if self.request.retries < 2:
        raise self.retry(args=(n + 1,), countdown=1)


@shared_task(autoretry_for=(KeyError,), max_retries=1, default_retry_delay=0)
def hopeless():
    raise KeyError("gone")
