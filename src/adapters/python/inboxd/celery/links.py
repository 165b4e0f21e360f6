# SPDX-License-Identifier: MIT
"""Passes messages and descriptors between a stub and the template: see sharing.py."""
from __future__ import annotations

import contextlib
import json
import os
import socket
import struct
from typing import Any

MOST_BYTES = 1 << 16
worker_pid = os.getppid()  # This is inboxd's worker, also in a node.


def peer_of(link: socket.socket) -> tuple[int, ...]:
    """Returns the process, user and group."""
    return struct.unpack("iII", link.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))


def tell(link: socket.socket, message: object, *descriptors: int) -> None:
    with contextlib.suppress(OSError):  # Reading shows that the other process has ended.
        socket.send_fds(link, [json.dumps(message).encode()], descriptors)


def hear(link: socket.socket) -> tuple[dict[str, Any], list[int]]:
    """Returns an empty message at the end."""
    with contextlib.suppress(ConnectionError):
        text, descriptors, _, _ = socket.recv_fds(link, MOST_BYTES, 4)
        for each in descriptors:
            os.set_inheritable(each, False)
        return json.loads(text or "{}"), descriptors
    return {}, []
