# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Finds the queues of an application."""
from __future__ import annotations

import contextlib
import socket
from typing import Any

from celery.exceptions import QueueNotFound
from kombu import Queue
from kombu.common import Broadcast


def _with_fixed_name(queue: Any) -> Any:
    """A Broadcast has a random name, but a consumer of inboxd needs a known one."""
    if isinstance(queue, Broadcast):
        return Queue(f"bcast.{queue.alias}.{socket.gethostname()}", queue.exchange)
    return queue


def consumed(app: Any) -> dict[str, Any]:
    """Returns the queues that Celery's worker would consume, with the default queue first."""
    found = map(_with_fixed_name, app.amqp.queues.consume_from.values())
    return {each.name: each for each in sorted(found, key=lambda q: (q.name != app.conf.task_default_queue, q.name))}


def broadcasts(app: Any) -> list[str]:
    return [each.alias for each in app.amqp.queues.consume_from.values() if isinstance(each, Broadcast)]


def declared(app: Any, name: str) -> list[Any]:
    """Returns the queues that the program of a queue declares.  A broadcast queue is left to its own consumer."""
    known = app.amqp.queues
    others = [each for each in known.consume_from.values() if not isinstance(each, Broadcast) and each.name != name]
    for each in known.values():
        if isinstance(each, Broadcast) and name.startswith(f"bcast.{each.alias}."):
            return [Queue(name, each.exchange), *others]
    with contextlib.suppress(KeyError):
        return [known[name], *others]
    return [Queue(name, no_declare=True), *others]


def routes(app: Any) -> list[dict[str, Any]]:
    """Returns the route of each task and of each entry of beat, as far as it does not depend on arguments."""
    calls = [(name, task._get_exec_options()) for name, task in app.tasks.items() if not name.startswith("celery.")]
    calls += [(each["task"], each["options"]) for each in app.conf.beat_schedule.values() if each.get("options")]
    found = []
    for name, options in calls:
        with contextlib.suppress(Exception):  # A router may need the arguments.
            found.append(app.amqp.router.route(dict(options), name, (), {}, app.tasks.get(name)))
    return found


def routed(app: Any) -> dict[str, Any]:
    """Returns the queues that the application's own tasks go to."""
    found = [_with_fixed_name(route["queue"]) for route in routes(app) if route.get("queue")]
    return {each.name: each for each in found}


def exchanges(app: Any) -> list[str]:
    found = routes(app)
    for router in app.amqp.routes:  # These also name the tasks of other applications.
        for route in [*getattr(router, "map", {}).values(), *getattr(router, "patterns", {}).values()]:
            with contextlib.suppress(QueueNotFound):
                found.append(app.amqp.router.expand_destination(route if isinstance(route, str) else dict(route)))
    known = [*app.amqp.queues.values(), *(route["queue"] for route in found if route.get("queue"))]
    used = [route.get("exchange") for route in found] + [each.exchange for each in known]
    used += [binding.exchange for each in known for binding in each.bindings]
    used += [(each.queue_arguments or {}).get("x-dead-letter-exchange") for each in known]
    has_quorum = any((each.queue_arguments or {}).get("x-queue-type") == "quorum" for each in known)
    if has_quorum and "broker_native_delayed_delivery_queue_type" in app.conf:
        used += ["celery_delayed_27", "celery_delayed_delivery"]
    return sorted({"", *(getattr(each, "name", each) for each in used if each)})
