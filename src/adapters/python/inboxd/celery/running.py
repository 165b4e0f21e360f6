# SPDX-License-Identifier: MIT
"""The message whose task runs, for the calls of the application that do not know it.  It is the same in all threads."""
from __future__ import annotations

from ..message import Message

latest: Message | None = None
is_committed = False  # its hooks are running


def message() -> Message | None:
    return latest if latest is not None and not latest.is_over else None


def uncommitted() -> Message | None:
    return None if is_committed else message()
