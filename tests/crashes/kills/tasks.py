# SPDX-License-Identifier: MIT
"""order.py as a Celery task that is acknowledged late, as Celery's documentation has it for work that must not be lost."""
import os

import psycopg2
from celery import Celery, signals

import order

app = Celery("tasks", broker=os.environ["KILLS_AMQP_URI"])
app.conf.update(task_default_queue="celery-orders", task_ignore_result=True, task_acks_late=True)


class Database:
    """One connection in each process, made after the fork."""

    connection = None


@signals.worker_process_init.connect
def connect(**_):
    Database.connection = psycopg2.connect("")


@app.task
def book(body):
    order.book(Database.connection, body)
