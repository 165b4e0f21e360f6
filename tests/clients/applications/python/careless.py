# SPDX-License-Identifier: MIT
"""These tasks leave a session of SQLAlchemy open, or send other messages when they run again."""
import os
from concurrent.futures import ThreadPoolExecutor

from celery import Task, exceptions, signals
from sqlalchemy.orm import scoped_session

from alchemy import Mail, Order, Session, app

NEXT = os.environ["QUEUE"] + ".next"
app.conf.update(result_backend=os.environ["BACKEND"], task_routes={"next": NEXT})
session = scoped_session(Session)
signals.task_prerun.connect(lambda task, **_: task.name == "send" or session.remove(), weak=False)


@app.task(name="send")
def send(word, **options):
    app.send_task("next", (word,), **options)


def write():
    session.add(Order(id="undone"))
    session.flush()


class Reporting(Task):
    def on_failure(self, *_):
        send("on_failure")

    def on_success(self, ending, *_):
        if ending == "report":
            send("on_success")


@app.task(name="leak", bind=True, base=Reporting)
def leak(self, ending):
    if self.request.retries or self.request.delivery_info["redelivered"]:
        return send(ending)
    write()
    if ending == "retry":
        raise self.retry(countdown=0)
    if ending == "requeue":
        raise exceptions.Reject(requeue=True)
    if ending == "fail":
        raise ValueError
    return ending


@app.task(name="fail", base=Reporting)
def fail():
    raise ValueError


@app.task(name="overlap")
def overlap():
    """Each of two threads sends while the other has a write that it will roll back."""
    with ThreadPoolExecutor(1) as pool:
        write()
        pool.submit(send, "thread").result()
        session.remove()
        pool.submit(write).result()
        send("main")
        pool.submit(session.remove)


@app.task(name="resume")
def resume():
    """Sends three messages for each row of mails, and fails."""
    for row in session.query(Mail).order_by(Mail.order_id):
        send("tenant", headers={"schema": row.order_id, "sentry-trace": os.urandom(8).hex()})
        send("reminder", countdown=int(row.order_id))
        with app.producer_or_acquire() as producer:
            producer.publish([["event"]], routing_key=NEXT, type=row.order_id)
    raise ValueError
