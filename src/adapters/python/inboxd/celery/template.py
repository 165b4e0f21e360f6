# SPDX-License-Identifier: MIT
# mypy: disable-error-code="import"
"""Holds a loaded application, and forks a node for each stub: see sharing.py."""
from __future__ import annotations

import atexit
import contextlib
import fcntl
import functools
import gc
import os
import select
import signal
import socket
import sys
import threading
import weakref
from dataclasses import dataclass
from importlib import import_module
from pathlib import Path
from typing import Any

from celery import signals

from .. import channel
from . import database, forwarding, links, orms, processes

NAME = Path("/proc/self/comm")
EXIT_S = 3
RESTARTED = ("sentry", "raven", "Otel", "ddtrace")  # These libraries start their threads again after a fork.
BEGINNINGS = signals.celeryd_init, signals.worker_init
ENDINGS = signals.worker_shutting_down, signals.worker_shutdown


def is_used(event: Any) -> bool:
    """Returns whether a signal has a receiver that is not Celery's own."""
    receivers = (each() if isinstance(each, weakref.ref) else each for _, each in event.receivers)
    return any(each and not str(getattr(each, "__module__", "")).startswith("celery.") for each in receivers)


@dataclass
class Stub:
    link: socket.socket
    variables: dict[str, str]
    errors: int  # This descriptor is the stub's standard error.


class Template:
    def __init__(self, door: socket.socket, first: socket.socket, listeners: forwarding.Listeners) -> None:
        self.door, self.first, self.listeners = door, first, listeners
        self.stubs: dict[int, Stub] = {}  # The key is the pid of the node.
        self.own_name = NAME.read_text().strip()
        self.ports = {port for each in (os.environ, listeners.variables)
                      for port in forwarding.PORT.findall(each.get("DATABASE_URL", ""))}
        database.set_proxy(os.environ)
        database.add_alias(listeners.variables)
        os.environ.update(listeners.variables)
        self.variables = {name: os.environ.get(name) for name in forwarding.OWN_VARIABLES}
        self.errors: list[str] = []
        for each in BEGINNINGS:
            each.send = functools.partial(self.note_errors, each.send)

    def note_errors(self, send: Any, *arguments: Any, **options: Any) -> Any:
        """Celery ignores these.  But a port that the last template still has must be tried again by a later worker."""
        answers = send(*arguments, **options)
        self.errors += [repr(each) for _, each in answers if isinstance(each, Exception)]
        return answers

    def is_connected(self) -> bool:
        for name in os.listdir("/proc/self/fd"):
            with contextlib.suppress(OSError):
                is_blocking, connection = os.get_blocking(int(name)), socket.socket(fileno=int(name))
                try:
                    if forwarding.leads_to_inboxd(connection, self.ports):
                        return True
                finally:
                    os.set_blocking(connection.detach(), is_blocking)
        return False

    def obstacle(self) -> str | None:
        """Returns what ties the loaded application to the first worker."""
        orms.close_connections()
        if self.is_connected():
            gc.collect()
        if self.is_connected():
            return "keeps a database connection open"
        if self.errors:
            return f"gets {self.errors[0]} in a signal"
        if is_used(signals.worker_ready) and any(map(is_used, ENDINGS)):  # Those may undo the work of either process.
            return "connects to both worker_ready and a signal of the shutdown"
        return "starts a process" if processes.children(os.getpid()) else None

    def act_for(self, stub: Stub) -> None:
        """A variable that the application has changed stays as it is."""
        os.dup2(stub.errors, 1)
        os.dup2(stub.errors, 2)
        database.set_proxy(stub.variables)
        for name, value in stub.variables.items():
            if os.environ.get(name) == self.variables[name]:
                os.environ[name] = self.variables[name] = value

    def fork(self, link: socket.socket) -> bool:
        """Returns True in the new node."""
        message, descriptors = links.hear(link) if links.peer_of(link)[1] == os.geteuid() else ({}, [])
        if not message:
            link.close()
            return False
        lines, answers, errors, lifeline = descriptors
        stub = Stub(link, message["variables"], errors)
        if (pid := os.fork()) == 0:
            links.worker_pid, channel.STARTED_AT = message["worker"], message["started_at"]
            channel.take_over(lines, answers)
            self.become_node(stub, lifeline)
            return True
        for each in lines, answers, lifeline:
            os.close(each)
        self.stubs[pid] = stub
        links.tell(link, {"node": pid})
        return False

    def become_node(self, stub: Stub, lifeline: int) -> None:
        NAME.write_text(self.own_name)
        os.setpgid(0, 0)
        # The kernel kills the node's group when the stub's end of the pipe is closed.
        fcntl.fcntl(lifeline, fcntl.F_SETOWN, -os.getpid())
        fcntl.fcntl(lifeline, fcntl.F_SETSIG, signal.SIGKILL)
        fcntl.fcntl(lifeline, fcntl.F_SETFL, os.O_ASYNC)
        if select.select([lifeline], [], [], 0)[0]:
            os._exit(1)
        self.act_for(stub)
        signal.set_wakeup_fd(-1)
        signal.signal(signal.SIGCHLD, self.usual_handler)
        for each in stub, *self.stubs.values():
            each.link.close()
            os.close(each.errors)
        self.listeners.close()
        for other in self.door, *self.wakeup:
            other.close()
        atexit._clear()  # The template runs the application's handlers, once.
        for ending in ENDINGS if self.is_shared else ():
            ending.receivers.clear()
        import_module("multiprocessing.util")._run_after_forkers()

    def pass_connection(self, client: socket.socket) -> None:
        pid, file = (links.peer_of(client)[0], "") if client.family == socket.AF_UNIX else (
            0, forwarding.other_end(client))
        for root, stub in *self.stubs.items(), (os.getpid(), next(iter(self.stubs.values()))):
            if any(each == pid or (file and file in processes.open_files(each)) for each in processes.tree(root)):
                links.tell(stub.link, 0, client.fileno())
                return

    def collect(self) -> None:
        """The last stub waits until the template has exited."""
        for pid, stub in list(self.stubs.items()):
            has_ended, status = os.waitpid(pid, os.WNOHANG)
            if not has_ended:
                continue
            del self.stubs[pid]
            processes.end_children(lambda each: each not in self.stubs and os.getpgid(each) != os.getpgrp())
            if not self.stubs:
                self.door.close()
            links.tell(stub.link, status)
            os.close(stub.errors)
            if self.stubs:
                stub.link.close()
                self.act_for(next(iter(self.stubs.values())))
            else:
                stub.link.detach()

    def prepare(self) -> list[str]:
        obstacle = self.obstacle()
        self.is_shared = obstacle is None
        if self.is_shared:
            os.setsid()
            NAME.write_text("inboxd-template")  # inboxd lets a process with this name outlive its parent.
        else:
            self.door.close()
        processes.adopt_orphans()
        channel.take_over(os.open(os.devnull, os.O_RDONLY), os.open(os.devnull, os.O_WRONLY))
        self.wakeup = socket.socketpair()
        self.wakeup[1].setblocking(False)
        signal.set_wakeup_fd(self.wakeup[1].fileno(), warn_on_full_buffer=False)
        self.usual_handler = signal.signal(signal.SIGCHLD, lambda *_: None)
        for stream in sys.__stdout__, sys.__stderr__:
            stream.flush()
        orms.freeze()
        warnings = [f"the workers cannot share the application: it {obstacle} while it loads"] if obstacle else []
        if threads := [each.name for each in threading.enumerate()[1:] if not each.name.startswith(RESTARTED)]:
            warnings.append(f"the threads {', '.join(threads)} run only where the application was loaded: if "
                            "worker_ready or a bootstep needs them, pass --without sharing")
        return warnings

    def serve(self, worker: Any) -> list[str]:
        """Returns in each node, with warnings.  The template itself exits after its last node."""
        warnings = self.prepare()
        if self.fork(self.first):
            return warnings
        while self.stubs:
            waiting = [each for each in (self.door, self.wakeup[0], *self.listeners.sockets) if each.fileno() >= 0]
            ready = select.select(waiting, [], [])[0][0]
            if ready is self.wakeup[0]:
                ready.recv(4096)
                self.collect()
            elif ready is not self.door:
                with contextlib.suppress(OSError), ready.accept()[0] as client:
                    self.pass_connection(client)
            elif self.fork(ready.accept()[0]):
                return warnings
        self.listeners.remove()
        signal.signal(signal.SIGALRM, signal.SIG_DFL)
        signal.alarm(EXIT_S)  # A thread of the application must not keep the process.
        if self.is_shared:
            signals.worker_shutting_down.send(sender=worker.hostname, sig="SIGTERM", how="Warm", exitcode=0)
            signals.worker_shutdown.send(sender=worker)
        sys.exit(0)
