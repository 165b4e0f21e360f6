# SPDX-License-Identifier: MIT
"""Holds the message of the running task, for the patched calls of the application.  All threads share this state."""
from __future__ import annotations

from typing import Any

from ..message import Message

latest: Message | None = None
line: dict[str, Any] = {}  # inboxd has sent this line for the latest message.
task: Any = None
is_committed = False  # The task has ended, and its after-commit hooks may be running.
is_storing = False  # A result is being written in the message's transaction.
is_direct = False  # Messages go straight to the broker.
sent_before_hooks = 0  # Counts the messages that were sent before the first deferred hook.
replaced: list[str] = []  # Lists the ids of the running task and its predecessors, if they have reused their ids.


def message() -> Message | None:
    return latest if latest is not None and latest.is_running() else None


def has_real_commits() -> bool:
    current = message()
    return current is not None and current.has_real_commits


def uncommitted() -> Message | None:
    """Returns the running message if inboxd still has to commit its work."""
    return None if is_committed or is_direct or has_real_commits() else message()
