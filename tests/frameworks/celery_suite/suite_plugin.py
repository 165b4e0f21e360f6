# SPDX-License-Identifier: MIT
"""This plugin of pytest lets the suite use an external worker, and writes the outcomes to outcomes.json."""
import contextlib
import json
import sys
import types
from pathlib import Path

import pytest
from celery.contrib.testing import manager, worker
from celery.utils import nodenames

TIMEOUT_S = 150
outcomes = {}


def wait_until_idle(self):
    """The worker takes one task at a time, so it has finished all earlier tasks when it answers."""
    self.app.control.purge()
    self.app.send_task("celery.ping").get(TIMEOUT_S, interval=0.05)


def pytest_configure():
    worker.start_worker = lambda *_, **__: contextlib.nullcontext()
    nodenames.anon_nodename = lambda: nodenames.default_nodename(None)
    # The original takes a second after each test, and fails if a loaded machine needs longer.
    manager.Manager.wait_until_idle = wait_until_idle
    # This module has become a part of pytest.
    sys.modules["pytest_subtests"] = types.ModuleType("pytest_subtests")


def pytest_itemcollected(item):
    item.add_marker(pytest.mark.timeout(TIMEOUT_S), append=False)
    outcomes[item.nodeid] = "not run"


def pytest_runtest_logreport(report):
    if report.failed:
        print(f"\n{report.nodeid}\n{report.longreprtext}", flush=True)
    if outcomes[report.nodeid] != "failed" and (report.when == "call" or not report.passed):
        outcomes[report.nodeid] = report.outcome


def pytest_sessionfinish():
    Path("outcomes.json").write_text(json.dumps(outcomes))
