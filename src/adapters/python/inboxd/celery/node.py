# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Adapts Celery's consumer in the parent process.  It declares, sends events and runs commands, but takes no task."""
from __future__ import annotations

import contextlib
import os
import socket
from typing import Any

import kombu
from amqp.exceptions import AccessRefused, PreconditionFailed
from celery import signals
from celery.utils.log import get_logger
from celery.worker import state
from kombu.utils.imports import symbol_by_name

from . import links, queues, template
from .program import Program

REFUSED = {"add_consumer", "cancel_consumer", "pool_grow", "pool_shrink", "pool_restart", "autoscale", "shutdown"}
SWEEP_EVERY = 1000
CONTROL_QUEUE_EXPIRES_S = 60


class IdleConsumer(kombu.Consumer):  # type: ignore[misc]
    def consume(self, no_ack: bool | None = None) -> None:
        """inboxd consumes the queue."""


class Node:
    def __init__(self, program: Program) -> None:
        self.program, self.pid, self.n_revoked = program, os.getpid(), 0
        self.consumer_class = symbol_by_name(program.worker.consumer_cls)
        self.is_restart = program.load_settings(links.worker_pid)
        state.revoked.update(program.store.sweep_revoked(state.REVOKE_EXPIRES))
        self.add_revoked, state.revoked.add = state.revoked.add, self.revoke
        mailbox = program.app.control.mailbox
        self.usual_control_queue, mailbox.get_queue = mailbox.get_queue, self.control_queue
        program.app.amqp.TaskConsumer = self.declare

    def create_consumer(self, *arguments: Any, **options: Any) -> Any:
        options.update(hostname=self.program.node, init_callback=self.on_ready)
        if self.is_restart:  # Mingling takes a second, and the store has what it would find.
            options.update(without_mingle=True, task_events=self.program.saved["has_events"] or options["task_events"])
        consumer = self.consumer = self.consumer_class(*arguments, **options)
        signals.heartbeat_sent.connect(consumer.pool.show_state, weak=False)
        for step in consumer.steps:
            if step.name == "celery.worker.consumer.control.Control":
                self.handle_command, step.box.node.handle = step.box.node.handle, self.on_command
        return consumer

    def control_queue(self, hostname: str) -> Any:
        """Returns a queue that keeps the commands while the program restarts."""
        queue = self.usual_control_queue(f"{hostname}.inboxd")
        queue.auto_delete, queue.expires = False, CONTROL_QUEUE_EXPIRES_S
        return queue

    def declare(self, connection: Any, **options: Any) -> Any:
        wanted = queues.declared(self.program.app, self.program.consumer["queue"])
        for queue in wanted:
            try:
                with connection.channel() as channel:
                    queue(channel).declare()
            except (AccessRefused, PreconditionFailed) as error:
                self.program.warnings.append(f"the application cannot declare the queue {queue.name}: {error}")
        return IdleConsumer(connection, wanted[:1], auto_declare=False)

    def on_ready(self, consumer: Any) -> None:
        for task_id in list(state.revoked):  # Celery's statedb does not call add().
            self.revoke(task_id)
        with contextlib.suppress(socket.timeout):
            for _ in range(state.REVOKES_MAX if self.is_restart else 0):
                consumer.connection.drain_events(timeout=0.02)
        self.save_settings()
        if self.program.is_leader:  # Celery's own worker sends it once for all its processes.
            signals.worker_ready.send(sender=consumer)
        elif template.is_used(signals.worker_ready):
            for ending in template.ENDINGS:  # They would undo the leader's work.
                ending.receivers.clear()
        get_logger("celery.apps.worker").info("%s ready.", self.program.node)
        consumer.pool.fork()

    def on_command(self, command: str, arguments: Any = None) -> Any:
        if command in REFUSED:
            raise ValueError(f"{command} is refused, because inboxd manages queues and processes: use inboxctl")
        self.consumer.pool.show_state()
        reply = self.handle_command(command, arguments)
        self.save_settings()
        return reply

    def save_settings(self) -> None:
        events = self.consumer.event_dispatcher
        self.program.save_settings(bool(events and events.enabled and (not events.groups or "task" in events.groups)))

    def revoke(self, task_id: str, *arguments: Any) -> None:
        self.add_revoked(task_id, *arguments)
        store = self.program.store
        if os.getpid() == self.pid and not store.has("revoked", task_id):
            store.save("revoked", task_id, task_id)
            self.n_revoked += 1
            if self.n_revoked % SWEEP_EVERY == 0:
                store.sweep_revoked(0)
