# SPDX-License-Identifier: MIT
"""Gives a shared application database addresses that are right in every worker.

An application reads DATABASE_URL or PGHOST while it loads, but each worker has a proxy of its own.  So the template
listens on such addresses, and each connection is forwarded to the proxy of the process that has made it.  database.py
spares psycopg this detour.
"""
from __future__ import annotations

import contextlib
import fcntl
import glob
import os
import re
import socket
import threading

OWN_VARIABLES = ("DATABASE_URL", "JDBC_DATABASE_URL", "PGHOST", "INBOXD_CONSUMER")
DIRECTORY = re.compile(r"/[^=&\s]*/inboxd-exec-\w+")
PASSWORD = re.compile(r"(?<=[:=])[0-9a-f]{32}(?=@127\.0\.0\.1:|$)", re.MULTILINE)
PORT = re.compile(r"(?<=[@/]127\.0\.0\.1:)\d+")


def _addresses() -> dict[str, str]:
    """Returns the variables that lead to inboxd.  The configuration may have replaced some."""
    found = {name: os.environ.get(name, "") for name in OWN_VARIABLES[:3]}
    return {name: value for name, value in found.items() if DIRECTORY.search(value) or PASSWORD.search(value)}


def _find(part: re.Pattern[str]) -> str:
    found = part.search("\n".join(_addresses().values()))
    return found[0] if found else ""


def _copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 16):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_WR)


def forward(client: socket.socket) -> None:
    """Joins a connection to the proxy of this process."""
    def serve() -> None:
        with client, socket.socket(client.family) as proxy, contextlib.suppress(OSError):
            client.setblocking(True)
            if client.family == socket.AF_UNIX:
                proxy.connect(f"{_find(DIRECTORY)}/.s.PGSQL.5432")
            else:
                proxy.connect(("127.0.0.1", int(_find(PORT))))
                for each in client, proxy:
                    each.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            requests = threading.Thread(target=_copy, args=(client, proxy), daemon=True)
            requests.start()
            _copy(proxy, client)
            requests.join()

    threading.Thread(target=serve, daemon=True).start()


class Listeners:
    def __init__(self, password: str) -> None:
        self.sockets: list[socket.socket] = []
        self.variables, self.directory = _addresses(), ""
        if _find(PORT):
            self.sockets.append(socket.create_server(("127.0.0.1", 0)))
            self._replace(PORT, str(self.sockets[0].getsockname()[1]))
            self._replace(PASSWORD, password)
        if own := _find(DIRECTORY):
            # inboxd removes a directory with such a name when nobody has locked it.
            self.directory, unfinished = f"{own}_{os.getpid()}", own.replace("/inboxd-exec-", "/inboxd-new-")
            os.mkdir(unfinished, 0o700)
            self.lock = os.open(unfinished, os.O_RDONLY)
            fcntl.flock(self.lock, fcntl.LOCK_EX)
            os.rename(unfinished, self.directory)
            self.sockets += [socket.create_server(f"{self.directory}/{name}", family=socket.AF_UNIX)
                             for name in os.listdir(own)]
            self._replace(DIRECTORY, self.directory)

    def _replace(self, part: re.Pattern[str], text: str) -> None:
        self.variables = {name: part.sub(lambda _: text, value) for name, value in self.variables.items()}

    def close(self) -> None:
        for each in self.sockets:
            each.close()
        if self.directory:
            os.close(self.lock)

    def remove(self) -> None:
        with contextlib.suppress(OSError):
            for path in glob.glob(f"{self.directory}/.s.PGSQL.*") if self.directory else []:
                os.remove(path)
            os.rmdir(self.directory)
        self.close()


def leads_to_inboxd(connection: socket.socket, ports: set[str]) -> bool:
    peer = connection.getpeername()
    return "/inboxd-exec-" in str(peer) or (peer[:1] == ("127.0.0.1",) and str(peer[1]) in ports)


def other_end(accepted: socket.socket) -> str:
    """Returns the name that the client's end of a TCP connection has in /proc/PID/fd."""
    ports = [f"{each[1]:04X}" for each in (accepted.getpeername(), accepted.getsockname())]
    for table in glob.glob("/proc/self/net/tcp*"):
        with open(table) as file:
            for words in map(str.split, file):
                if [words[1][-4:], words[2][-4:]] == ports and words[9] != "0":
                    return f"socket:[{words[9]}]"
    return ""
