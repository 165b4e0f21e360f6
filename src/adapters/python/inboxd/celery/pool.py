# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Supervises the task process, as Celery's prefork pool does: it enforces hard limits and replaces the process."""
from __future__ import annotations

import contextlib
import json
import os
import pickle
import signal
import socket
import sys
import time
from typing import Any

import billiard
from billiard.common import human_status
from billiard.pool import EX_RECYCLE
from celery import signals
from celery.concurrency.base import BasePool
from celery.exceptions import WorkerShutdown
from celery.worker import state
from celery.worker.request import Request

from .. import channel
from ..message import Message
from . import child, orms, processes
from .board import LIMIT, MUST_RETIRE, SERIAL, STARTED_AT, TIMEOUT_AT
from .delivery import Delivery
from .ending import End
from .program import Program

WATCH_EVERY_S = 0.1
REAP_AFTER_S = 5  # A child that the application has started here must not lose its exit code.


class Pool(BasePool):  # type: ignore[misc]
    program: Program
    process: Any = None
    watcher: Any = None
    n_started = 0
    shown = 0.0  # Remote control sees the message with this serial as active.
    ended: tuple[float, End] | None = None  # The pool has signalled the message with this serial.

    def register_with_event_loop(self, hub: Any) -> None:
        """Celery calls this again after each loss of its connection."""
        self.hub = hub
        if self.watcher is not None:
            self.watcher.cancel()
        self.watcher = hub.call_repeatedly(WATCH_EVERY_S, self.watch)
        if self.process is not None:
            hub.add_reader(self.events.fileno(), self.on_readable)

    def fork(self, unfinished: tuple[bytes, End] | None = None) -> None:
        orms.close_connections()
        self.program.board.end()
        self.program.board.values[MUST_RETIRE] = 0
        if self.n_started == 0:
            processes.adopt_orphans()
            self.own_children = processes.children(os.getpid())  # Bootsteps, such as beat, have started these.
            self.orphans: dict[int, float] = {}  # The value is the time at which each was first seen.
        self.n_started += 1
        self.events: socket.socket
        self.events, other = socket.socketpair(type=socket.SOCK_SEQPACKET)
        with other:
            other.settimeout(0.5)
            self.process = billiard.get_context("fork").Process(
                target=child.main, name=f"ForkPoolWorker-{self.n_started}",
                args=(self.program, other, self.n_started == 1, unfinished))
            self.process.index = self.program.consumer["worker"]
            self.process.start()
        self.hub.add_reader(self.events.fileno(), self.on_readable)

    def forward_events(self) -> bool:
        """Returns False when the task process has closed its socket."""
        dispatcher = self.program.worker.consumer.event_dispatcher
        with contextlib.suppress(BlockingIOError):
            for _ in range(500):
                if not (event := self.events.recv(child.MOST_EVENT_BYTES, socket.MSG_DONTWAIT)):
                    return False
                kind, fields = pickle.loads(event)
                if dispatcher is not None:
                    dispatcher.send(kind, **fields)
        return True

    def on_readable(self) -> None:
        if not self.forward_events():
            self.hub.remove(self.events.fileno())
            self.await_exit(WATCH_EVERY_S)
            self.watch()

    def await_exit(self, seconds: float) -> None:
        """Replaces billiard's join(), which fails if it is called again after a timeout."""
        until = time.monotonic() + seconds
        while self.process.is_alive() and time.monotonic() < until:
            time.sleep(0.002)

    def watch(self) -> None:
        if self.process is None:
            return
        if self.process.is_alive():
            self.watch_orphans()
            self.enforce_limits()
        if not self.process.is_alive():
            state.maybe_shutdown()
            self.forward_events()
            self.hub.remove(self.events.fileno())
            self.events.close()
            self.replace(self.process.exitcode)

    def watch_orphans(self) -> None:
        now = time.monotonic()
        self.orphans = {pid: self.orphans.get(pid, now) for pid in processes.children(os.getpid())
                        if pid != self.process.pid and pid not in self.own_children}
        for pid, since in self.orphans.items():
            if now - since > REAP_AFTER_S:
                processes.reap(pid)

    def enforce_limits(self) -> None:
        values, now = self.program.board.values, time.monotonic()
        serial, limit, elapsed = values[SERIAL], values[LIMIT], now - values[STARTED_AT]
        if serial and 0 < limit <= elapsed:
            end = End("time_limit", int(limit) if limit.is_integer() else limit)
        elif serial and now >= values[TIMEOUT_AT]:
            end = End("handler_timeout", round(elapsed, 1))
        else:
            return
        for number in signal.SIGTERM, signal.SIGKILL:
            self.kill(serial, number, end)
            self.await_exit(WATCH_EVERY_S)

    def kill(self, serial: float, number: int, end: End) -> None:
        """Stops the task process first, so that the signal cannot hit the next message."""
        if self.process.is_alive():
            pid = self.process.pid
            os.kill(pid, signal.SIGSTOP)
            os.waitid(os.P_PID, pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
            if self.program.board.values[SERIAL] == serial:
                self.ended = serial, end
                os.kill(pid, number)
            os.kill(pid, signal.SIGCONT)

    def replace(self, code: int) -> None:
        self.process = None
        serial = self.program.board.values[SERIAL]
        if channel.is_stopped():
            signals.worker_shutting_down.send(
                sender=self.program.worker.hostname, sig="SIGTERM", how="Warm", exitcode=0)
            raise WorkerShutdown(0)
        if (line := self.program.board.line(serial)) is not None:
            # What the task has started must not go on beside the next message.  The serial is its start time.
            processes.end_children(lambda pid: pid not in self.own_children and self.orphans.get(pid, serial) >= serial)
            lost = End("lost", human_status(code))
            self.fork((line, self.ended[1] if self.ended and self.ended[0] == serial else lost))
        elif code == EX_RECYCLE:
            self.fork()
        else:  # Only inboxd knows whether a message is unanswered.  It reports the last line of standard error.
            if code != 1:
                print(f"the task process has ended with {human_status(code)}", file=sys.__stderr__, flush=True)
            os._exit(1)

    def show_state(self, **_: object) -> None:
        """Copies the running task and the totals to where Celery's remote control and heartbeats look for them."""
        program, board = self.program, self.program.board
        state.total_count.clear()
        state.total_count.update(board.counts())
        state.all_total_count[0] = sum(state.total_count.values())
        for request in list(state.requests.values()):
            state.task_ready(request)
        self.shown = board.values[SERIAL]
        if (line := board.line(self.shown)) is None:
            return
        message = Message(json.loads(line))
        try:
            request = Delivery(message, program.accept).started_request(
                Request, app=program.app, hostname=program.node, eventer=program.worker.consumer.event_dispatcher)
        except Exception:  # The task process reports a message that is not a task.
            return
        request.worker_pid = self.process.pid
        request.time_start = time.time() - (time.monotonic() - board.values[STARTED_AT])
        if not message.has_real_commits:
            request._announce_revoked = lambda *_: None  # The announcement must follow the rollback.
        state.task_reserved(request)
        state.active_requests.add(request)

    def terminate_job(self, pid: int, number: int | None = None) -> None:
        number = int(number or signal.SIGTERM)
        self.kill(self.shown, number, End("revoked", number))

    def on_stop(self) -> None:
        """Lets the running task finish."""
        if self.process is not None:
            values = self.program.board.values
            values[MUST_RETIRE] = 1
            while values[SERIAL] and self.process.is_alive():
                self.enforce_limits()
                self.forward_events()
                self.await_exit(WATCH_EVERY_S)
            self.await_exit(1)
            if self.process.is_alive():
                os.kill(self.process.pid, signal.SIGHUP)  # billiard lets it leave its loop.
                self.await_exit(3)
            self.on_terminate()

    def on_terminate(self) -> None:
        if self.process is not None and self.process.is_alive():
            os.kill(self.process.pid, signal.SIGKILL)

    def _get_info(self) -> dict[str, Any]:
        worker = self.program.worker
        return {**super()._get_info(), "max-concurrency": 1, "processes": [self.process.pid] if self.process else [],
                "max-tasks-per-child": worker.max_tasks_per_child or "N/A",
                "timeouts": (worker.soft_time_limit or 0, worker.time_limit or 0)}
