# SPDX-License-Identifier: MIT
"""Runs Celery's own integration tests.  The scenarios are the tests that pass under Celery's worker."""
import collections
import concurrent.futures
import functools
import json
import shutil
import urllib.parse
from pathlib import Path

from celery_versions import NEWEST, debian_source, python_of, start_redis
from comparison import OWN, REAL, Difference, Framework
from stage import PREFIX, Stage

HERE = Path(__file__).resolve().parent
# The other modules start their own workers with fixed addresses, need Azure, or configure a worker in their process.
MODULES = [f"t/integration/test_{name}.py" for name in ("canvas", "inspect", "loader", "tasks")]
# The tests mostly wait, so several workers share them.
LANES = 4
PYTEST_TIMEOUT_S = 3600
# Many tests depend on timing, and Celery's own CI repeats them, too.
TRIES = 3
# The page explains why inboxd fails these tests.
EXCEPTIONS = [f"t/integration/{test}" for test in (
    "test_canvas.py::test_chain::test_chord_header_id_duplicated_on_rabbitmq_msg_duplication[redis-group-ids]",
    "test_inspect.py::test_Inspect::test_scheduled")]


class Lane(Stage):
    """A lane has a copy of the suite, whose addresses all lead to the lane's own servers."""

    def __init__(self, version):
        release, backend = version.split("-")
        self.python, source = python_of(release), debian_source()
        super().__init__()
        shutil.copytree(source / "t", self.directory / "t", ignore=shutil.ignore_patterns("unit", "smoke"))
        shutil.copy(source / "pyproject.toml", self.directory)
        redis = start_redis(self)
        address = urllib.parse.urlsplit(redis)
        self.environment = {name: value for name, value in self.environment.items() if not name.startswith("CELERY_")}
        self.environment.update(
            TEST_BROKER=self.uri, CELERY_BROKER_URL=self.uri, REDIS_HOST=address.hostname, REDIS_PORT=str(address.port),
            TEST_BACKEND=redis if backend == "redis" else "db+" + self.environment["DATABASE_URL"],
            PYTHONPATH=f"{HERE}:{PREFIX}/share/inboxd/python", C_FORCE_ROOT="1")

    def start_own_worker(self):
        worker = self.spawn(self.python, "-m", "celery", "-A", "suite_app", "worker", "--pool=prefork",
                            "--concurrency=1", "--loglevel=INFO", cwd=self.directory)
        worker.wait_for(lambda: " ready." in worker.log(), "its start")

    def start_inboxd(self):
        self.declare("celery")
        self.configure({"consumers": {"celery": {
            "queue": "celery", "key": ["first:header:inboxd-id|header:id", "header:retries", "body"],
            "not_before": "header:eta", "outbox": True, "commit": "real", "workers": 1, "unprotected": "allow",
            "handler": "exec", "handler_timeout": "5m", "prefetch": 5,
            "options": {"command": [self.python, "-m", "inboxd.celery", "-A", "suite_app"],
                        "directory": self.directory, "long_running": True}}}})
        self.ctl("migrate")
        daemon = self.start()
        daemon.wait_for(lambda: "event=consuming" in daemon.log(), "the start of its program")

    def pytest(self, *arguments):
        """Returns the outcome of each test."""
        process = self.spawn(self.python, "-m", "pytest", "-p", "celery.contrib.pytest", "-p", "suite_plugin", "-v",
                             "--timeout=300", "--tb=short", "--no-summary", *arguments, cwd=self.directory)
        assert process.wait(PYTEST_TIMEOUT_S) in (0, 1), process.explain()
        return json.loads((self.directory / "outcomes.json").read_text())


def run_lane(version, side, tests):
    with Lane(version) as lane:
        (lane.start_own_worker if side == OWN else lane.start_inboxd)()
        return lane.pytest(*tests)


def run_tests(version, side, tests):
    shares = [tests[first::LANES] for first in range(min(LANES, len(tests)))]
    with concurrent.futures.ThreadPoolExecutor(LANES) as pool:
        return dict(collections.ChainMap(*pool.map(functools.partial(run_lane, version, side), shares)))


class Subject(Framework):
    page = "docs/testing.md"
    versions = f"{NEWEST}-redis", f"{NEWEST}-database"
    is_slow = True
    sides = OWN, REAL
    differences = {(REAL, test): Difference(test.rpartition("::")[2], lambda outcome: outcome == "failed")
                   for test in EXCEPTIONS}

    def observe(self, version, side, wanted):
        with Lane(version) as lane:
            tests = list(filter(wanted, lane.pytest("--collect-only", *MODULES)))
        outcomes = run_tests(version, side, tests)
        for number in range(2, TRIES + 1):
            failed = [test for test in tests if outcomes[test] == "failed" and (side, test) not in self.differences]
            outcomes |= run_tests(version, side, failed)
            for test in failed:
                if outcomes[test] == "passed":
                    print(f"celery_suite/{version} {test}, {side}: passed at try {number}")
        counts = ", ".join(f"{n} {outcome}" for outcome, n in collections.Counter(outcomes.values()).most_common())
        print(f"celery_suite/{version}, {side}: {len(tests)} tests, {counts}", flush=True)
        return {test: outcomes[test] for test in tests if side != OWN or outcomes[test] == "passed"}
