# SPDX-License-Identifier: MIT
"""Configures an application that knows nothing of inboxd.  Its hooks write their calls to a file."""
import json
import os

import click
from celery import Celery, bootsteps, signals
from celery.worker.control import inspect_command
from kombu import Exchange, Queue
from kombu.common import Broadcast

from .orm import write

SCRATCH = os.environ["SCRATCH"]
EVENTS = Exchange("events", "topic")
app = Celery("project", broker=os.environ["AMQP_URL"], include=["project.tasks"])
app.conf.update(accept_content=["json", "pickle"], worker_lost_wait=0.5, worker_proc_alive_timeout=60,
                result_chord_retry_interval=0.2, broker_transport_options={"confirm_publish": True},
                **json.loads(os.environ["SETTINGS"]))
if os.environ["PROFILE"] == "routing":
    app.conf.task_queues = [Queue("celery", max_priority=9), Broadcast("everyone"),
                            Queue("mail", Exchange("mails", "topic"), "mail.#"),
                            Queue("fragile", routing_key="fragile", queue_arguments={
                                "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"})]
    app.conf.task_routes = {"*.routed": {"queue": "mail", "routing_key": "mail.sent"}}
    app.conf.beat_schedule = {"tick": {"task": "project.tasks.quiet", "schedule": 1, "args": ["beat", 0]}}
app.user_options["worker"].add(click.Option(["--colour"]))


def note(*words, file="calls"):
    with open(f"{SCRATCH}/{file}", "a") as output:
        output.write(" ".join(map(str, words)) + "\n")


class Step(bootsteps.StartStopStep):
    def __init__(self, parent, colour=None, **_):
        self.colour = colour

    def start(self, parent):
        note("bootstep", self.colour, file="starts")


app.steps["consumer"].add(Step)


@inspect_command(args=[("n", int)])
def double(state, n):
    return 2 * n


def note_start(signal, **_):
    note(signal.name, file="starts")
    if signal is signals.worker_ready and not os.path.exists(f"{SCRATCH}/quiet"):  # No task has run yet.
        write("ready")


def note_task(signal, sender, **details):
    name = details["request"].name if signal is signals.task_received else getattr(sender, "name", sender)
    name = name.rpartition(".")[2] if isinstance(name, str) else ""
    # A terminated task has no state, and reaches task_postrun only if it is faster than SIGKILL.
    if name not in ("quiet", "chord_unlock") and details.get("state", "") is not None:
        shown = [details[each] for each in ("state", "terminated", "expired", "exchange") if each in details]
        note(signal.name, name, *shown, *([type(details["exception"]).__name__] if "exception" in details else []))


for each in "celeryd_init celeryd_after_setup worker_init worker_process_init worker_ready".split():
    getattr(signals, each).connect(note_start)
for each in "received prerun postrun success failure retry revoked unknown rejected".split():
    getattr(signals, f"task_{each}").connect(note_task)
signals.after_task_publish.connect(note_task)
