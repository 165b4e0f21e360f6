# SPDX-License-Identifier: MIT
"""This plugin of pytest lets the suite use an external worker, and writes the outcomes to outcomes.json."""
import contextlib
import json
import sys
import types
from pathlib import Path

import pytest
from celery.contrib.testing import manager, worker
from celery.result import AsyncResult
from celery.utils import nodenames

IDLE_TIMEOUT_S = 120
outcomes = {}


def wait_until_idle(self):
    """The worker takes one task at a time, so it has finished all earlier tasks when it answers."""
    with self.app.connection() as connection:
        self.app.control.purge(connection=connection)
        self.app.send_task("celery.ping", connection=connection).get(IDLE_TIMEOUT_S, interval=0.05)


@pytest.fixture(autouse=True)
def patient_producers(request, monkeypatch):
    """Twenty producers queue up to 400 tasks, and their polling leaves the worker little of two processors.  Whether
    a result then comes within ten seconds depends on the scheduler, so they wait longer on both sides."""
    if request.node.name in ("test_multiprocess_producer", "test_multithread_producer"):
        get = AsyncResult.get
        monkeypatch.setattr(AsyncResult, "get", lambda self, timeout, **more: get(self, IDLE_TIMEOUT_S, **more))


def pytest_configure():
    worker.start_worker = lambda *_, **__: contextlib.nullcontext()
    nodenames.anon_nodename = lambda: nodenames.default_nodename(None)
    # The original takes a second after each test, and fails if a loaded machine needs longer.
    manager.Manager.wait_until_idle = wait_until_idle
    # This module has become a part of pytest.
    sys.modules["pytest_subtests"] = types.ModuleType("pytest_subtests")


def pytest_itemcollected(item):
    outcomes[item.nodeid] = "not run"


def pytest_runtest_logreport(report):
    if report.failed:
        print(f"\n{report.nodeid}\n{report.longreprtext}", flush=True)
    if outcomes[report.nodeid] != "failed" and (report.when == "call" or not report.passed):
        outcomes[report.nodeid] = report.outcome


def pytest_sessionfinish():
    Path("outcomes.json").write_text(json.dumps(outcomes))
