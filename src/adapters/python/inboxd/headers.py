# SPDX-License-Identifier: MIT
"""Converts headers between Python's values and inboxd's JSON, which marks some types: see docs/protocol.md."""
from __future__ import annotations

import base64
import calendar
import math
from datetime import datetime, timezone
from decimal import Decimal
from typing import Any

_PLAIN = frozenset([str, int, type(None)])


def read_table(table: dict[str, Any]) -> dict[str, Any]:
    return {name: value if type(value) in _PLAIN else _read(value) for name, value in table.items()}


def _read(value: Any) -> Any:
    if isinstance(value, list):
        return [_read(each) for each in value]
    if not isinstance(value, dict):
        return value
    kind, content = value.get("$type"), value.get("$value")
    if not isinstance(kind, str) or kind == "table":
        return read_table(value if content is None else content)
    if kind.endswith("base64"):
        return base64.b64decode(value["$value"])
    if kind == "timestamp" and value["$value"] < 2 ** 37:  # A timestamp from 2 ** 37 on is not in seconds.
        return datetime.fromtimestamp(value["$value"], timezone.utc)
    if kind == "decimal":
        return Decimal(str(content))
    return float(value["$value"]) if kind in ("float", "double") else content


def write(value: object) -> Any:
    if value is None or (type(value) is str and "\0" not in value) or (type(value) is int and value >= 0):
        return value
    if isinstance(value, dict):
        table = {str(name): None if each is None else write(each) for name, each in value.items()}
        return _typed("table", table) if "$type" in table else table
    if isinstance(value, (list, tuple)):
        return [write(each) for each in value]
    if isinstance(value, (bytes, bytearray)):
        return _typed("base64", base64.b64encode(value).decode())
    if isinstance(value, datetime):
        return _typed("timestamp", calendar.timegm(value.utctimetuple()))
    if isinstance(value, Decimal):
        return _typed("decimal", f"{value:f}")
    if isinstance(value, float) and (not math.isfinite(value) or value.is_integer()):
        return _typed("double", repr(value))
    if isinstance(value, int) and -2 ** 31 <= value < 0:  # Some clients read an int64 without its sign.
        return _typed("int32", value)
    if isinstance(value, str) and "\0" in value:  # jsonb cannot store NUL.
        return _typed("string-base64", base64.b64encode(value.encode()).decode())
    if isinstance(value, (str, int, float)):
        return value
    raise TypeError(f"AMQP has no header of type {type(value).__name__}: make it a string or a number")


def _typed(kind: str, content: object) -> dict[str, object]:
    return {"$type": kind, "$value": content}
