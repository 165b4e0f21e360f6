# SPDX-License-Identifier: MIT
"""Each scenario acts as a client of the application, and returns what it sees.

Its decorator names the profiles of framework.py in which it runs.
"""
import contextlib
import datetime
import itertools
import socket
import time
import uuid

import celery
from celery import chord, group
from kombu import Queue

from . import tasks
from .app import EVENTS, app, note
from .client import DEADLINE_S, await_call, await_row, is_parked, lines, outcome, wait_for
from .tasks import add, errback, fail, record, sleep

STORES = "redis", "django-db", "db+"
BACKENDS = *STORES, "rpc"
SCENARIOS = []
ASKING = {"limit": 1, "timeout": DEADLINE_S}


def scenario(*profiles, since=(5, 2)):
    return lambda run: SCENARIOS.append((run, profiles if celery.VERSION[:2] >= since else ()))


@scenario("redis", "db+")
def start():
    return sorted(lines("starts"))


@scenario(*BACKENDS)
def result():
    return outcome(add.delay(1, 2), 3)


@scenario(*BACKENDS)
def failures_in_a_row():
    before = lines("starts").count("worker_ready")
    seen = [outcome(each, "ValueError") for each in [fail.delay() for _ in range(12)]]
    return seen, lines("starts").count("worker_ready") - before


@scenario("redis", "django-db")
def failure_after_a_commit():
    return outcome(fail.delay("committed"), "ValueError")


@scenario("django-db")
def expected_failure():
    return outcome(fail.delay("kept", True), "KeyError")


@scenario("redis")
def eager_failure():
    return outcome(tasks.call_eagerly.delay(), "FAILURE")


@scenario(*BACKENDS)
def links():
    add.apply_async((1, 1), link=record.s("link"))
    seen = outcome(fail.apply_async(link_error=[errback.s(), tasks.sent_errback.s()]), "ValueError")
    await_row("sent errback")
    return seen


@scenario(*STORES)
def progress():
    return outcome(tasks.progress.delay(), ["STARTED", {"done": 1}])


@scenario("redis", "db+")
def after_commit():
    tasks.commit_and_send.delay()
    await_row("sent")


@scenario("redis", "django-db", "rpc")
def retry():
    return outcome(tasks.retry_from.delay([0], countdown=1), 2), outcome(tasks.hopeless.delay(), "OSError")


@scenario("redis")
def retry_without_counting():
    return outcome(tasks.retry_from.delay([-1, -1]), 3)


@scenario("redis")
def retry_with_a_reset_count():
    return outcome(tasks.retry_from.delay([0, 1, 0, 1]), 5)


@scenario("redis")
def resend_with_the_same_id():
    return outcome(tasks.resend.delay(), 3)


@scenario("redis")
def requeue():
    return outcome(tasks.requeue.delay(1), True)


@scenario("redis", "rpc")
def countdown():
    sent_at = time.time()
    assert outcome(tasks.now.apply_async(countdown=1))[1] > sent_at + 0.9


@scenario("redis", "django-db")
def expiry():
    past = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=1)
    seen = outcome(record.apply_async(headers={"expires": past.isoformat()}), "TaskRevokedError")
    await_call("task_revoked")
    return seen


@scenario(*BACKENDS)
def chain():
    return outcome((add.s(1, 2) | add.s(3) | record.s()).delay(), "(6,)")


@scenario(*STORES)
def chords():
    nested = chord([add.s(1, 1) | add.s(1), chord([add.s(2, 2), add.s(3, 3)], record.s())], record.s())
    started = app.AsyncResult(outcome(tasks.start_chord.delay())[1])
    return outcome(started, "([2, 4],)"), outcome(nested.delay(), "([3, '([4, 6],)'],)")


@scenario(*STORES)
def chord_with_a_failure():
    seen = outcome(chord([add.s(1, 1), fail.s()], record.s().on_error(record.si("chord failed"))).delay())
    await_row("chord failed")
    return seen


@scenario("redis")
def replacements():
    return [outcome((tasks.replace.s(each) | record.s()).delay(), wanted) for each, wanted in [
        (add.s(1, 1), "(2,)"), (add.s(1, 1) | add.s(1), "(3,)"), (group(add.s(1, 1), add.s(2, 2)), "([2, 4],)")]]


@scenario("redis")
def serializers():
    return [outcome(record.apply_async((b"\xff",), serializer="pickle", compression=each), "(b'\\xff',)")
            for each in (None, "gzip", "bzip2")]


@scenario("redis")
def request():
    return outcome(tasks.routed.apply_async(headers={"tenant": {"é": [1]}}, priority=3, time_limit=60))


@scenario("redis")
def other_clients():
    old, bare = str(uuid.uuid4()), str(uuid.uuid4())
    eta = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=1)
    with app.producer_or_acquire() as producer:
        producer.publish({"task": tasks.now.name, "id": old, "args": [], "eta": eta.isoformat()}, routing_key="celery")
        producer.publish([[1, 2], {}, None], headers={"task": add.name, "id": bare}, routing_key="celery")
        producer.publish({"no": "task"}, routing_key="celery")
    assert outcome(app.AsyncResult(old))[1] > eta.timestamp() - 0.1
    return outcome(app.AsyncResult(bare), 3)


@scenario("redis", "django-db", "rpc")
def unknown_task():
    return outcome(app.send_task("gone"), "NotRegistered")


@scenario("redis")
def published_events():
    with app.connection_for_read() as connection:
        queue = Queue("subscriber", EVENTS, "wanted")(connection.default_channel)
        queue.declare()
        tasks.publish.delay("unwanted")
        tasks.publish.delay("wanted")
        message = wait_for(lambda: queue.get(no_ack=True))
        return message.payload, message.properties["type"], message.delivery_info["routing_key"]


@scenario("redis")
def soft_limit():
    return outcome(sleep.apply_async(soft_time_limit=1), "interrupted")


@scenario(*BACKENDS)
def hard_limit():
    seen = outcome(sleep.apply_async(time_limit=1, link_error=errback.s()), "TimeLimitExceeded")
    await_call("Request.on_timeout")
    return seen


@scenario("django-db")
def hard_limit_in_a_statement():
    seen = outcome(sleep.apply_async(("committed", True), time_limit=2), "TimeLimitExceeded")
    await_call("Request.on_timeout")
    return seen


@scenario("redis", "django-db")
def killed():
    seen = outcome(tasks.die.apply_async(link_error=tasks.sent_errback.s()), "WorkerLostError")
    await_row("errback")
    return seen


@scenario("rpc")
def reject_on_worker_lost():
    return outcome(tasks.die_once.delay(), "survived")


@scenario(*STORES)
def revoke_with_a_countdown():
    task_id = str(uuid.uuid4())
    app.control.revoke(task_id, reply=True, **ASKING)
    sent = record.apply_async(task_id=task_id, countdown=0.5)
    await_call("task_revoked")
    return outcome(sent, "TaskRevokedError")


@scenario("redis", since=(5, 3))
def revoke_by_stamp():
    app.control.broadcast("revoke_by_stamped_headers", {"headers": {"batch": "7"}}, reply=True, **ASKING)
    stamped = record.s()
    stamped.stamp(batch="7")
    return outcome(stamped.delay(), "TaskRevokedError")


def terminate_with(signal, **arguments):
    sent = sleep.delay(**arguments)
    await_call("sleeping")
    (active,), = app.control.inspect(**ASKING).active().values()
    assert active["id"] == sent.id and abs(active["time_start"] - time.time()) < DEADLINE_S
    sent.revoke(terminate=True, signal=signal)
    await_call("task_revoked")
    return outcome(sent, "TaskRevokedError"), [active[each] for each in ("name", "kwargs", "acknowledged", "hostname")]


@scenario("redis", "db+")
def terminate():
    return terminate_with("TERM")


@scenario("django-db")
def terminate_in_a_statement():
    return terminate_with("KILL", in_statement=True)


@scenario("redis")
def inspect():
    node = f"main@{socket.gethostname()}"
    asking = app.control.inspect([node], **ASKING)
    before = asking.stats()[node]["total"].get(add.name, 0)
    outcome(add.delay(1, 1), 2)
    stats = asking.stats()[node]
    assert stats["total"][add.name] == before + 1
    return [asking.ping(), asking.registered(), sorted(stats), len(stats["pool"]["processes"]), asking.active_queues(),
            app.control.broadcast("double", {"n": 2}, reply=True, **ASKING)]


@scenario("redis")
def events():
    state, seen = app.events.State(), []
    with app.connection_for_read() as connection:
        receiver = app.events.Receiver(connection, {"*": lambda event: (state.event({**event}), seen.append(event))})
        with receiver.consumer_context(wakeup=False) as (listening, *_):
            def has_all():
                with contextlib.suppress(socket.timeout):
                    listening.drain_events(timeout=0.1)
                return {"task-failed", "worker-heartbeat"} <= {event["type"] for event in seen}

            app.control.enable_events(reply=True, **ASKING)
            ids = add.delay(1, 1).id, tasks.hopeless.delay().id
            wait_for(has_all)
    app.control.disable_events(reply=True, **ASKING)
    return [sorted((each["type"], sorted(each)) for each in seen if each.get("uuid") in ids), list(state.workers),
            [state.tasks[each].info(["name", "args", "result", "exception"]) for each in ids]]


@scenario("redis")
def rate_limit():
    limited, other = [tasks.limited.delay() for _ in range(5)], tasks.now.delay()
    times = sorted(outcome(each)[1] for each in limited)
    assert times[-1] - times[0] > 1.5 and outcome(other)[1] < times[-1], times


@scenario("django-db")
def rate_limit_by_remote_control():
    app.control.rate_limit(tasks.now.name, "1/s", reply=True, **ASKING)
    first, second = (outcome(each)[1] for each in [tasks.now.delay(), tasks.now.delay()])
    app.control.rate_limit(tasks.now.name, 0, reply=True, **ASKING)
    assert second - first > 0.5


@scenario("recycling")
def max_tasks_per_child():
    pids = [outcome(tasks.pid.delay())[1] for _ in range(8)]
    assert [len(list(same)) for _, same in itertools.groupby(pids)][1] == 5


@scenario("db+")
def max_memory_per_child():
    first, second, third = (outcome(tasks.pid.delay(megabytes))[1] for megabytes in (0, 200, 0))
    assert first == second != third


@scenario("routing")
def routes():
    return outcome(tasks.routed.delay()), outcome((add.s(1, 1) | tasks.routed.si()).delay())


@scenario("routing")
def retries_between_queues():
    return outcome(tasks.wander.delay(["mail", "celery", "mail", "celery"]), 5)


@scenario("routing")
def dead_letters_that_return():
    with app.connection_for_write() as connection:
        Queue("dead", message_ttl=0.1, queue_arguments={
            "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "fragile"})(connection.default_channel).declare()
    sent = tasks.reject_twice.apply_async(queue="fragile")
    wait_for(lambda: sent.ready() or is_parked(tasks.reject_twice))
    return outcome(sent, [["dead", "expired", 2], ["fragile", "rejected", 2]]) if sent.ready() else "parked"


@scenario("routing")
def queue_that_has_expired():
    with app.connection_for_read() as connection:
        queue = Queue("expiring")(connection.default_channel)
        for _ in range(2):
            outcome(tasks.send_to_expiring_queue.delay())
            wait_for(lambda: queue.get(no_ack=True))
            queue.delete()


@scenario("routing")
def broadcast():
    return outcome(record.apply_async(("all",), queue="everyone"), "('all',)")


@scenario("routing")
def priorities():
    tasks.await_file.delay("go")
    await_call("waiting")
    sent = [tasks.now.apply_async(priority=each) for each in (1, 1, 1, 1, 8)]
    note(file="go")
    times = [outcome(each)[1] for each in sent]
    assert times[-1] < times[-2]


@scenario("routing")
def beat():
    wait_for(lambda: lines("quiet").count("beat") >= 2)
