# SPDX-License-Identifier: MIT
"""Finds and ends the processes that tasks have started."""
from __future__ import annotations

import contextlib
import glob
import os
import signal
import time
from importlib import import_module
from typing import Callable

PR_SET_CHILD_SUBREAPER = 36


def adopt_orphans() -> None:
    """Makes this process the parent of each descendant whose own parent ends."""
    with contextlib.suppress(ImportError):
        import_module("ctypes").CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def children(pid: int) -> list[int]:
    found: list[int] = []
    for path in glob.glob(f"/proc/{pid}/task/*/children"):
        with contextlib.suppress(OSError), open(path) as file:
            found += map(int, file.read().split())
    return found


def tree(pid: int) -> list[int]:
    found = [pid]
    for each in found:
        found += children(each)
    return found


def open_files(pid: int) -> set[str]:
    found = set()
    for path in glob.glob(f"/proc/{pid}/fd/*"):
        with contextlib.suppress(OSError):
            found.add(os.readlink(path))
    return found


def reap(pid: int) -> None:
    with contextlib.suppress(ChildProcessError):
        os.waitpid(pid, os.WNOHANG)


def end_children(is_meant: Callable[[int], bool]) -> None:
    """Kills these children with their descendants, and waits up to a second.  It needs adopt_orphans."""
    until = time.monotonic() + 1
    while (meant := list(filter(is_meant, children(os.getpid())))) and time.monotonic() < until:
        for pid in (each for child in meant for each in tree(child)):
            with contextlib.suppress(OSError):
                os.kill(pid, signal.SIGKILL)
        time.sleep(0.002)
        for pid in meant:
            reap(pid)
