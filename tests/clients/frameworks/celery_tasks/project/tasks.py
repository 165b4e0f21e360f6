# SPDX-License-Identifier: MIT
"""These are the tasks of the scenarios."""
import os
import time

from celery import Task, chord, exceptions
from celery.worker.request import Request
from kombu import Queue

from .app import EVENTS, SCRATCH, app, note
from .orm import transaction, write


class NotingRequest(Request):
    def on_timeout(self, soft, timeout):
        super().on_timeout(soft, timeout)
        note("Request.on_timeout", soft, timeout)

    def on_failure(self, exc_info, *arguments, **options):
        super().on_failure(exc_info, *arguments, **options)
        if exc_info.type is not exceptions.Terminated:  # Celery reports that some seconds later.
            note("Request.on_failure", exc_info.type.__name__)


class Noting(Task):
    Request = NotingRequest

    def before_start(self, *_):
        note("before_start")

    def on_failure(self, error, *_):
        note("on_failure", repr(error))

    def on_retry(self, error, *_):
        note("on_retry", repr(error))

    def after_return(self, state, *_):
        note("after_return", state)


def count_run(task):
    with open(f"{SCRATCH}/runs-{task.request.id}", "a") as file:
        file.write("x")
        return file.tell()


@app.task(ignore_result=True)
def quiet(word, hops):
    if hops:
        quiet.delay(word, hops - 1)
    else:
        note(word, file="quiet")


@app.task
def add(a, b):
    print('{"outcome": "reject"}')
    return a + b


@app.task
def record(*values):
    write(values)
    return repr(values)


@app.task(base=Noting, track_started=True, throws=(KeyError,))
def fail(row=None, is_expected=False):
    if row:
        write(row)
    raise (KeyError if is_expected else ValueError)("failed")


@app.task
def sent_errback(task_id):
    """Celery sends an errback with one parameter as a task, and calls any other directly."""
    write("sent errback")


@app.task
def errback(request, error, traceback):
    write(f"errback {type(error).__name__}")


@app.task(bind=True, base=Noting, max_retries=None)
def retry_from(self, counts, countdown=0):
    """Sets its number of retries to each of `counts` in turn, and retries."""
    write(self.request.retries)
    if (run := count_run(self)) > len(counts):
        return run
    self.request.retries = counts[run - 1]
    raise self.retry(countdown=countdown)


@app.task(base=Noting, autoretry_for=(OSError,), max_retries=2, default_retry_delay=0)
def hopeless():
    raise OSError("gone")


@app.task(bind=True)
def resend(self):
    if (run := count_run(self)) == 3:
        return run
    self.apply_async(task_id=self.request.id)
    raise exceptions.Ignore


@app.task(bind=True, acks_late=True)
def requeue(self, times):
    if count_run(self) <= times:
        raise exceptions.Reject("later", requeue=True)
    return self.request.delivery_info["redelivered"]


@app.task(bind=True, acks_late=True)
def reject_twice(self):
    if count_run(self) <= 2:
        raise exceptions.Reject("later", requeue=False)
    return [[each["queue"], each["reason"], each["count"]] for each in self.request.get("x-death")]


@app.task(bind=True, max_retries=None)
def wander(self, queues):
    """Retries in each of the queues in turn, and always as the first retry."""
    if (run := count_run(self)) > len(queues):
        return run
    self.request.retries = 0
    raise self.retry(countdown=0, queue=queues[run - 1], exchange="", routing_key=queues[run - 1])


@app.task
def send_to_expiring_queue():
    now.apply_async(queue=Queue("expiring", routing_key="expiring", queue_arguments={"x-expires": 600000}))


@app.task(bind=True)
def replace(self, signature):
    return self.replace(app.signature(signature))


@app.task
def start_chord():
    return chord([add.s(1, 1), add.s(2, 2)])(record.s()).id


@app.task
def commit_and_send():
    write("committed", after_commit=lambda: record.delay("sent"))


@app.task
def call_eagerly():
    return fail.apply().state


@app.task(bind=True, track_started=True)
def progress(self):
    seen = [self.AsyncResult(self.request.id).state]
    self.update_state(state="PROGRESS", meta={"done": 1})
    return [*seen, self.AsyncResult(self.request.id).info]


@app.task(bind=True)
def routed(self):
    request = self.request
    return [request.delivery_info, request.hostname.partition("@")[0], request.get("tenant"), request.timelimit]


@app.task
def publish(routing_key):
    with app.producer_or_acquire() as producer:
        producer.publish({"n": 1}, exchange=EVENTS, routing_key=routing_key, declare=[EVENTS], type="event")


@app.task(base=Noting)
def sleep(row=None, in_statement=False):
    try:
        if row:
            write(row)
        if in_statement:
            with transaction() as execute:
                execute("INSERT INTO mails VALUES ('uncommitted')")
                note("sleeping")
                execute("SELECT pg_sleep(100)")
        note("sleeping")
        time.sleep(100)
    except exceptions.SoftTimeLimitExceeded:
        return "interrupted"


@app.task(ignore_result=True)
def await_file(name):
    note("waiting")
    while not os.path.exists(f"{SCRATCH}/{name}"):
        time.sleep(0.02)


@app.task(base=Noting)
def die():
    os.kill(os.getpid(), 9)


@app.task(bind=True, acks_late=True, reject_on_worker_lost=True)
def die_once(self):
    if count_run(self) == 1:
        os._exit(3)
    return "survived"


@app.task(rate_limit="2/s")
def limited():
    return time.time()


@app.task
def now():
    return time.time()


@app.task
def pid(megabytes=0):
    pid.ballast = b"x" * (megabytes << 20)
    return os.getpid()
