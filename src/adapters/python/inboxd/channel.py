# SPDX-License-Identifier: MIT
"""Exchanges JSON lines with inboxd: see docs/protocol.md."""
from __future__ import annotations

import json
import os
import select
import signal
import sys
import threading
import time
from typing import Any, BinaryIO

PROTOCOL = 2
STARTED_AT = time.monotonic()

_pipes: tuple[BinaryIO, BinaryIO] | None = None
writing = threading.RLock()


def greet() -> None:
    """Takes standard input and output, so that neither the application nor its children can disturb them."""
    global _pipes
    if os.environ.pop("INBOXD_PROTOCOL", None) is None:
        return
    _pipes = open(os.dup(0), "rb"), open(os.dup(1), "wb")
    with open(os.devnull, "rb") as nothing:
        os.dup2(nothing.fileno(), 0)
    os.dup2(2, 1)
    send({"inboxd": "hello", "protocol": PROTOCOL})


def _open_pipes() -> tuple[BinaryIO, BinaryIO]:
    if _pipes is None:
        sys.exit("inboxd must start this program: make it the command of a consumer with handler: exec, "
                 "and set long_running: true")
    return _pipes


def descriptors() -> list[int]:
    return [each.fileno() for each in _open_pipes()]


def take_over(*others: int) -> None:
    """Continues the conversation of another process, whose descriptors these are."""
    for other, own in zip(others, descriptors()):
        os.dup2(other, own, inheritable=False)
        os.close(other)


def consumer() -> dict[str, Any]:
    """Returns the consumer's configuration as inboxd describes it."""
    _open_pipes()
    described = dict(json.loads(os.environ["INBOXD_CONSUMER"]))
    if "repeatable" not in described:
        sys.exit("this library is newer than the inboxd that has started it: upgrade the daemon first")
    return described


def probe_query() -> str:
    """Returns a query whose only value is 1 if the connection goes through inboxd."""
    return os.environ["INBOXD_PROBE"]


def send(line: dict[str, Any]) -> None:
    """Writes a whole line, which neither another thread nor the exception of a signal handler can split."""
    sys.stdout.flush()
    sys.stderr.flush()
    write(json.dumps(line).encode() + b"\n")


def write(rest: bytes) -> None:
    with writing:
        if len(rest) <= select.PIPE_BUF:
            os.write(_open_pipes()[1].fileno(), rest)
            return
        blocked = signal.pthread_sigmask(signal.SIG_BLOCK, [])
        try:
            signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
            while rest:
                rest = rest[os.write(_open_pipes()[1].fileno(), rest):]
        finally:
            signal.pthread_sigmask(signal.SIG_SETMASK, blocked)


def _input_has(event: int) -> bool:
    poll = select.poll()
    poll.register(_open_pipes()[0], event)
    return bool(poll.poll(0))


def has_input() -> bool:
    return _input_has(select.POLLIN)


def is_stopped() -> bool:
    """Returns whether inboxd has ended the input.  Then it ignores the outcome of the running message."""
    return _input_has(select.POLLHUP)


def read() -> bytes | None:
    """Returns the next line from inboxd, or None when inboxd stops."""
    line = _open_pipes()[0].readline()
    return line if line.endswith(b"\n") else None


def acknowledge() -> None:
    """Returns when inboxd has recorded that the running message must not run again after an interruption."""
    send({"inboxd": "acknowledge", "wait": True})
    if read() is None:
        os._exit(os.EX_TEMPFAIL)


def receive() -> dict[str, Any] | None:
    line = read()
    return None if line is None else dict(json.loads(line))
