# SPDX-License-Identifier: MIT
"""Shares the running message between the task process and its parent, without waking the parent."""
from __future__ import annotations

import mmap
import os
import tempfile
import time
from typing import Any, Iterable

from .store import temporary_root

# SERIAL identifies the running message, and is 0 between messages.  LIMIT is the task's hard time limit, and TIMEOUT_AT
# is shortly before handler_timeout.  The parent writes only SETTINGS, a version number, and MUST_RETIRE.
SERIAL, SIZE, STARTED_AT, LIMIT, TIMEOUT_AT, SETTINGS, MUST_RETIRE, TOTALS = range(8)


def _anonymous_file() -> int:
    if hasattr(os, "memfd_create"):  # Portable builds of Python lack it.
        return os.memfd_create("line")
    with tempfile.TemporaryFile(dir=temporary_root()) as file:
        return os.dup(file.fileno())


class Board:
    def __init__(self, tasks: Iterable[str]) -> None:
        self.totals = {name: index for index, name in enumerate(tasks, TOTALS)}
        self.values: Any = memoryview(mmap.mmap(-1, 8 * (TOTALS + len(self.totals)))).cast("d")
        self.file = _anonymous_file()

    def begin(self, line: bytes, timeout_at: float) -> None:
        values = self.values
        values[SIZE], values[LIMIT], values[TIMEOUT_AT] = os.pwrite(self.file, line, 0), 0, timeout_at
        values[STARTED_AT] = values[SERIAL] = time.monotonic()

    def start_task(self, name: str, limit: float | None) -> None:
        self.values[STARTED_AT], self.values[LIMIT] = time.monotonic(), float(limit or 0)
        if name in self.totals:
            self.values[self.totals[name]] += 1

    def end(self) -> None:
        self.values[SERIAL] = 0

    def line(self, serial: float) -> bytes | None:
        """Returns the line of a message, unless that message has ended."""
        line = os.pread(self.file, int(self.values[SIZE]), 0)
        return line if serial and self.values[SERIAL] == serial else None

    def counts(self) -> dict[str, int]:
        return {name: int(self.values[index]) for name, index in self.totals.items() if self.values[index]}
