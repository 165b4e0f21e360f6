# SPDX-License-Identifier: MIT
"""Maintains the header x-death for dead letters that the adapter publishes in place of the broker.

RabbitMQ 4 ignores the x-death of a publisher, so the earlier deaths travel in the header HISTORY.
"""
from __future__ import annotations

from datetime import datetime, timezone
from typing import Any

HISTORY = "inboxd-deaths"


def _is_same(one: dict[str, Any], other: dict[str, Any]) -> bool:
    return all(one.get(name) == other.get(name) for name in ("queue", "reason"))


def _merged(new: list[dict[str, Any]], old: list[dict[str, Any]]) -> list[dict[str, Any]]:
    counted = [{**death, "count": sum(each.get("count", 1) for each in [death, *old] if _is_same(each, death))}
               for death in new]
    return counted + [each for each in old if not any(_is_same(each, death) for death in new)]


def add_rejection(headers: dict[str, Any], queue: str, exchange: str, routing_key: str) -> None:
    where = {"reason": "rejected", "queue": queue, "exchange": exchange}
    for name, value in where.items():
        headers.setdefault(f"x-first-death-{name}", value)
    death = {**where, "count": 1, "routing-keys": [routing_key], "time": datetime.now(timezone.utc)}
    headers[HISTORY] = _merged([death], headers.get("x-death") or [])
    headers["x-death"] = headers[HISTORY][:1]


def restore(headers: dict[str, Any]) -> None:
    """Adds the earlier deaths to those that the broker has recorded since."""
    if history := headers.pop(HISTORY, None):
        since = [each for each in headers.get("x-death") or [] if not _is_same(each, history[0])]
        headers["x-death"] = _merged(since, history)
