# SPDX-License-Identifier: MIT
"""Runs the scenarios of project/ under Celery's prefork worker, and under the consumers that init proposes."""
import json
import os
import socket
import subprocess
from pathlib import Path

import yaml

import celery_versions
from comparison import AT_END, OWN, Difference, Framework
from stage import PREFIX, Stage

HERE = Path(__file__).parent
ADAPTER = PREFIX / "share/inboxd/python/inboxd/celery"
WORKER = "-m celery -A project.app worker -c 1 -n main@%h --colour red --without-gossip".split()
# Each profile has a worker of its own, with these settings.
PROFILES = {
    "redis": {},
    "django-db": {"result_backend": "django-db"},
    "db+": {"worker_max_memory_per_child": 200000},
    "rpc": {"result_backend": "rpc://", "task_default_queue_type": "quorum", "task_default_exchange_type": "topic",
            "broker_native_delayed_delivery_queue_type": "classic"},
    "recycling": {"result_backend": "rpc://", "worker_max_tasks_per_child": 5},
    "routing": {"worker_prefetch_multiplier": 1},
}


def configure(stage, profile):
    url, settings = stage.environment.pop("DATABASE_URL"), dict(PROFILES[profile])
    if "result_backend" not in settings:
        settings["result_backend"] = f"db+{url}" if profile == "db+" else celery_versions.start_redis(stage)
    stage.environment.update(PROFILE=profile, PROJECT_DATABASE=url, SETTINGS=json.dumps(settings), C_FORCE_ROOT="1")
    stage.environment["TMPDIR"] = os.environ["INBOXD_TEST_SHARED"]
    if profile in ("redis", "django-db"):
        stage.environment["DJANGO_SETTINGS_MODULE"] = "project.settings"


def start_worker(stage, python, profile, side):
    command = [python, *WORKER, *(["-B", "-s", stage.directory / "beat"] if profile == "routing" else [])]
    if profile == "django-db":
        stage.run(python, "-m", "django", "migrate", cwd=HERE)
    if side == OWN:
        worker, starts = stage.spawn(*command, cwd=HERE), stage.directory / "starts"
        worker.wait_for(lambda: starts.exists() and "worker_ready" in starts.read_text(), "its start")
        return
    queues = ["-Q", "celery,mail,fragile"] if profile == "routing" else []
    proposal = yaml.safe_load(stage.init("celery", *command, *queues, cwd=HERE))
    if profile == "routing":  # init leaves a Broadcast queue to the user.
        consumers = proposal["consumers"]
        consumers["everyone"] = {**consumers["celery"], "queue": f"bcast.everyone.{socket.gethostname()}"}
    (stage.directory / "starts").unlink()
    for each in proposal["consumers"].values() if side == AT_END else ():
        each.update(commit=side, retry={"immediate": 1, "delays": []})
    stage.configure(proposal)
    stage.ctl("migrate")
    daemon = stage.start()
    daemon.wait_for(lambda: daemon.log().count("event=consuming") >= len(proposal["consumers"]), "its consumers")


def observe_profile(python, profile, side, wanted):
    seen = {}
    with Stage() as stage:
        configure(stage, profile)
        client = stage.spawn(python, "-m", "project", cwd=HERE, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                             text=True)
        for line in client.stdout:
            name = f"{profile}: {line.strip()}"
            if wanted(name) and not seen:
                start_worker(stage, python, profile, side)
            print(json.dumps(wanted(name)), file=client.stdin, flush=True)
            if wanted(name):
                seen[name] = json.loads(client.stdout.readline())
                assert side != OWN or "error" not in seen[name], f"{name}: {seen[name]}"
        assert client.wait() == 0, client.explain()
        if seen and side != OWN:
            stage.wait_for(lambda: stage.count("messaging.outbox") == 0, "an empty outbox")
    return seen


def check_tested_range():
    lines = sorted(tuple(map(int, each.split(".")[:2])) for each in celery_versions.VERSIONS)
    assert f"OLDEST, NEWEST = {lines[0]}, {lines[-1]}" in (ADAPTER / "description.py").read_text()


def has_no_rows(seen):
    return "error" not in seen and not seen["rows"]


def has_run_twice(seen):
    return "error" not in seen and seen["calls"].count("before_start") == 2 and seen["rows"] == ["sent errback"]


class Subject(Framework):
    page = "docs/celery.md"
    versions = celery_versions.VERSIONS
    differences = {(AT_END, f"{profile}: {name}"): difference for profile in PROFILES for name, difference in {
        "start": Difference("writes in `worker_ready`", has_no_rows),
        "failure_after_a_commit": Difference("rolled back, including its commits", has_no_rows),
        "hard_limit_in_a_statement": Difference("rolled back, including its commits", has_no_rows),
        "dead_letters_that_return": Difference("It is always parked", lambda seen: seen.get("seen") == "parked"),
        "killed": Difference("A killed task gets its final state and errback at the last attempt", has_run_twice),
    }.items()}

    def observe(self, version, side, wanted):
        python = celery_versions.python_of(version)
        check_tested_range()
        return {name: seen for profile in PROFILES
                for name, seen in observe_profile(python, profile, side, wanted).items()}
