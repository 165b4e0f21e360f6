# SPDX-License-Identifier: MIT
"""Lets the workers of a consumer share one loaded application.

The process that inboxd starts stays a small stub.  The first stub forks the template, which loads the application,
and forks a Celery node for each stub.  The node gets the stub's pipes and variables, and each dies with the other.
"""
from __future__ import annotations

import hashlib
import os
import select
import socket
import sys
import threading
import time
from typing import Any

from .. import channel
from . import links, stub
from .forwarding import OWN_VARIABLES, Listeners, forward


def _ask_for_node(link: socket.socket, listeners: Listeners | None) -> None:
    """Returns only if the template has ended, or shares nothing.  Its first stub serves it while it loads."""
    lifeline = os.pipe()
    variables = {name: os.environ[name] for name in OWN_VARIABLES if name in os.environ}
    links.tell(link, {"variables": variables, "worker": links.worker_pid, "started_at": channel.STARTED_AT},
               *channel.descriptors(), 2, lifeline[0])
    os.close(lifeline[0])
    if listeners is not None:
        while link not in (ready := select.select([link, *listeners.sockets], [], [])[0]):
            forward(ready[0].accept()[0])
        listeners.close()
    if node := links.hear(link)[0].get("node"):
        if threading.active_count() == 1:  # It forwards nothing, so a smaller interpreter can take its place.
            for each in link.fileno(), lifeline[1]:
                os.set_inheritable(each, True)
            os.execv(sys.executable, [sys.executable, "-SB", stub.__file__, str(node), str(link.fileno())])
        stub.stand_for(node, link.detach())
    os.close(lifeline[1])


def _fork_template(door: socket.socket, password: str) -> Any:
    listeners = Listeners(password)
    link, other_end = socket.socketpair(type=socket.SOCK_SEQPACKET)
    if (pid := os.fork()) == 0:
        link.close()
        from .template import Template  # It imports Celery, which a stub must not load.
        return Template(door, other_end, listeners)
    door.close()
    other_end.close()
    _ask_for_node(link, listeners)
    stub.exit_like(os.waitpid(pid, 0)[1])


def _reach(link: socket.socket, name: str) -> bool:
    for _ in range(100):  # The first stub may be between bind and listen.
        if link.connect_ex(name) == 0:
            return links.peer_of(link)[1] == os.geteuid()
        time.sleep(0.01)
    return False


def join() -> Any:
    """Returns a Template in the template, and None in a process that loads the application for itself."""
    consumer = channel.consumer()
    if "generation" not in consumer or consumer["workers"] < 2 or consumer["checking"] or consumer["trial"]:
        return None
    same = sorted(each for each in os.environ.items() if each[0] not in OWN_VARIABLES)
    identity = [{**consumer, "worker": 0}, sys.executable, sys.argv, os.getcwd(), same]
    name = f"\0inboxd-celery-{hashlib.blake2s(ascii(identity).encode()).hexdigest()}"
    door = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    try:
        door.bind(name)
    except OSError:
        with door:
            if _reach(door, name):
                _ask_for_node(door, None)
        return None
    door.listen(128)
    return _fork_template(door, consumer["generation"])
