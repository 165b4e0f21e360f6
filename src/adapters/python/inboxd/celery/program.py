# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Holds what the parent process prepares, and each task process inherits."""
from __future__ import annotations

import argparse
import os
from typing import Any

from celery.utils.nodenames import nodesplit
from celery.worker import state
from kombu.serialization import prepare_accept_content

from . import links, queues
from .board import SETTINGS, Board
from .results import Results
from .sending import Sending
from .store import Store, temporary_directory

LIMITS = ("rate_limit", "time_limit", "soft_time_limit")


class Program:
    def __init__(self, worker: Any, consumer: dict[str, Any], options: argparse.Namespace) -> None:
        app = worker.app
        self.app, self.worker, self.consumer, self.options = app, worker, consumer, options
        self.is_rehearsal: bool = consumer["checking"] or consumer["trial"]
        self.pid = os.getpid()
        self.warnings: list[str] = []
        self.accept = prepare_accept_content(app.conf.accept_content)
        self.sending = Sending(app, consumer)
        self.results = Results(app, self.sending, consumer)
        self.board = Board(app.tasks)
        self.store = Store(f"{worker.statedb}.inboxd" if worker.statedb else temporary_directory(
            (app.main, sorted(map(str, self.sending.brokers)), worker.hostname)))
        # One of the programs with the same command line has the worker's name, and runs its beat.
        index = consumer["worker"]
        self.is_leader = index == 0 and consumer["queue"] == next(iter(queues.consumed(app)), None)
        name, host = nodesplit(worker.hostname)
        self.node: str = worker.hostname if self.is_leader else f"{name}-{consumer['name']}-{index}@{host}"
        self.first_limits = self._limits()
        self.saved: dict[str, Any] = {}

    def _limits(self) -> dict[str, list[Any]]:
        return {name: [getattr(task, limit) for limit in LIMITS] for name, task in self.app.tasks.items()}

    def save_settings(self, has_events: bool) -> None:
        """Passes what remote control has changed to the task process, and to the next program of inboxd's worker."""
        limits = {name: each for name, each in self._limits().items()
                  if each != self.first_limits.get(name) or name in self.saved.get("limits", ())}
        settings = {"worker": links.worker_pid, "has_events": has_events, "limits": limits,
                    "stamps": dict(getattr(state, "revoked_stamps", {}))}
        if settings != self.saved:
            self.store.save("settings", self.node, settings)
            self.saved = settings
            self.board.values[SETTINGS] += 1

    def load_settings(self, worker_pid: int) -> bool:
        """Applies the saved settings.  Returns False if this worker of inboxd has saved none."""
        settings = self.store.load("settings", self.node) or self.saved
        if settings.get("worker") != worker_pid:
            return False
        self.saved = settings
        getattr(state, "revoked_stamps", {}).update(settings["stamps"])
        for name in settings["limits"].keys() & self.app.tasks.keys():
            for limit, value in zip(LIMITS, settings["limits"][name]):
                setattr(self.app.tasks[name], limit, value)
        return True
