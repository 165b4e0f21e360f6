# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Runs the task process, which reads inboxd's lines and answers them."""
from __future__ import annotations

import contextlib
import faulthandler
import functools
import json
import math
import os
import pickle
import signal
import socket
import sys
import time
from types import SimpleNamespace
from typing import Any, Callable

from billiard.common import reset_signals
from billiard.compat import mem_rss
from billiard.pool import EX_RECYCLE, Worker, soft_timeout_sighandler
from celery import _state
from celery.concurrency.prefork import process_destructor, process_initializer

from .. import channel, serving
from ..message import Message
from . import description, orms, running
from .board import MUST_RETIRE, SETTINGS
from .ending import End
from .program import Program
from .tasks import Tasks

MOST_EVENT_BYTES = 1 << 18


class Events:
    """Passes the events of tasks to the parent process, which has the connection and the clock for them."""

    def __init__(self, parent: socket.socket | None) -> None:
        self.parent, self.enabled = parent, False

    def send(self, kind: str, **fields: Any) -> None:
        event = pickle.dumps((kind, {"timestamp": time.time(), **fields}))
        if self.parent is not None and len(event) <= MOST_EVENT_BYTES:
            with contextlib.suppress(OSError):  # The parent reads nothing while the broker is down.
                self.parent.send(event)


class Child:
    def __init__(self, program: Program, parent: socket.socket | None = None) -> None:
        self.program, self.events, self.settings = program, Events(parent), 0
        process_initializer(program.app, program.worker.hostname)
        _state._set_task_join_will_block(program.worker.pool.task_join_will_block)
        self.tasks = Tasks(program, orms.adapt(), self.events)

    def say_ready(self) -> None:
        program = self.program
        search_path = self.tasks.orms[0].check() if self.tasks.orms else None
        if program.consumer["describe"]:
            channel.send(description.for_check(program.app, program.consumer["queue"], search_path))
        warning = {"warning": "; ".join(program.warnings)} if program.warnings else {}
        channel.send({"inboxd": "ready", "pid": program.pid, "framework": True, **warning})

    def follow_settings(self) -> None:
        program = self.program
        if self.settings != program.board.values[SETTINGS]:
            self.settings = program.board.values[SETTINGS]
            program.load_settings(program.saved["worker"])
            self.events.enabled = program.saved["has_events"]
            self.tasks.update_strategies()

    def conclude(self, line: bytes, end: End) -> None:
        channel.write(b"\n")  # The previous process may have died within a line.
        self.follow_settings()
        running.line = json.loads(line)
        serving.handle(Message(running.line), functools.partial(self.tasks.run, end=end))

    def serve(self, sent_at: float | None = None) -> int:
        """Returns the exit code.  `sent_at` is the earliest time at which a waiting line was sent."""
        while (line := channel.read()) is not None:
            running.line = json.loads(line.decode())
            timeout = running.line.get("timeout_ms", math.inf) / 1000
            self.program.board.begin(line, (sent_at or time.monotonic()) + timeout - min(timeout / 5, 3))
            self.follow_settings()
            serving.handle(Message(running.line), self.tasks.run)
            sent_at = None
            if self.must_retire():
                return int(EX_RECYCLE)
        return 0

    def must_retire(self) -> bool:
        worker = self.program.worker
        return not self.program.is_rehearsal and bool(
            self.program.board.values[MUST_RETIRE] or self.tasks.count >= (worker.max_tasks_per_child or math.inf) or
            (worker.max_memory_per_child and mem_rss() > worker.max_memory_per_child))


class Loop(Worker):  # type: ignore[misc]
    """Runs within billiard's workloop, at whose end Sentry and others send what they have collected."""

    def __init__(self, serve: Callable[[], int]) -> None:
        self.outq, self.wait_for_job = SimpleNamespace(put=None), lambda: sys.exit(serve())

    def __getattr__(self, name: str) -> Any:
        return None


def main(program: Program, parent: socket.socket, is_first: bool, unfinished: tuple[bytes, End] | None) -> None:
    codes: list[int] = []
    started_at = channel.STARTED_AT if is_first else time.monotonic()
    try:
        child = Child(program, parent)
        sent_at = started_at if channel.has_input() else None
        if is_first:
            child.say_ready()
    except SystemExit as error:
        print(error, file=sys.__stderr__, flush=True)
        os._exit(1)
    reset_signals()
    signal.signal(signal.SIGUSR1, soft_timeout_sighandler)
    faulthandler.register(signal.SIGTERM, 2, chain=True)

    def serve() -> int:
        if unfinished is not None:
            child.conclude(*unfinished)
        codes.append(child.serve(sent_at))
        return codes[0]

    try:
        Loop(serve).workloop()
    except SystemExit:
        if not codes:
            raise
    finally:
        process_destructor(os.getpid(), codes[0] if codes else 1)
    os._exit(codes[0])
