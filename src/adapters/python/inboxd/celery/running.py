# SPDX-License-Identifier: MIT
"""The message whose task runs, for the calls of the application that do not know it.  It is the same in all threads."""
from __future__ import annotations

from typing import Any

from ..message import Message

latest: Message | None = None
task: Any = None
is_committed = False  # its hooks are running
is_storing = False  # a result goes into its transaction
sent_before_hooks = 0  # so many messages need not wait for its hooks
replaced: list[str] = []  # the ids of this task and of those before it that have called replace


def message() -> Message | None:
    return latest if latest is not None and latest.is_running() else None


def uncommitted() -> Message | None:
    return None if is_committed else message()
