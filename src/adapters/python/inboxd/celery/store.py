# SPDX-License-Identifier: MIT
"""Keeps revocations, rate limits and remote settings in files, which outlive a program and which its siblings share."""
from __future__ import annotations

import contextlib
import fcntl
import hashlib
import json
import os
import stat
import struct
import tempfile
import time
from typing import Any

MOST_REVOKED = 50000


def _digest(name: object) -> str:
    return hashlib.blake2s(str(name).encode(errors="replace"), digest_size=16).hexdigest()


def temporary_root() -> str:
    try:
        return tempfile.gettempdir()
    except FileNotFoundError:  # A container may have a read-only file system.
        return "/dev/shm"


def temporary_directory(identity: object) -> str:
    return f"{temporary_root()}/inboxd-celery-{_digest((os.getuid(), identity))}"


class Store:
    def __init__(self, directory: str) -> None:
        self.directory = os.path.abspath(directory)

    def prepare(self) -> None:
        """Creates the directory, which a cleaner of temporary files may also have removed."""
        os.makedirs(self.directory, 0o700, exist_ok=True)
        found = os.lstat(self.directory)
        if found.st_uid != os.geteuid() or not stat.S_ISDIR(found.st_mode) or found.st_mode & 0o002:
            raise PermissionError(f"{self.directory} is not a private directory: remove it, or pass --statedb")

    def path(self, kind: str, name: object) -> str:
        return f"{self.directory}/{kind}-{_digest(name)}"

    def has(self, kind: str, name: object) -> bool:
        return os.access(self.path(kind, name), os.F_OK)

    def save(self, kind: str, name: object, value: object) -> None:
        self.prepare()
        with open(self.path("new", os.getpid()), "w", encoding="utf-8") as file:
            json.dump(value, file, default=str)
        os.replace(file.name, self.path(kind, name))

    def load(self, kind: str, name: object) -> Any:
        return self._read(self.path(kind, name))

    @staticmethod
    def _read(path: str) -> Any:
        with contextlib.suppress(FileNotFoundError, ValueError), open(path, encoding="utf-8") as file:
            return json.load(file)
        return None

    def sweep_revoked(self, seconds: float) -> list[str]:
        """Removes the oldest revocations beyond MOST_REVOKED, and returns those of the last `seconds`."""
        self.prepare()
        found = []
        for entry in os.scandir(self.directory):
            with contextlib.suppress(FileNotFoundError):
                if entry.name.startswith("revoked-"):
                    found.append((entry.stat().st_mtime, entry.path))
        for _, path in sorted(found)[:-MOST_REVOKED]:
            with contextlib.suppress(FileNotFoundError):
                os.remove(path)
        return list(filter(None, (self._read(path) for at, path in found if at > time.time() - seconds)))

    def take_turn(self, task: str, interval: float, has_waited: bool) -> float:
        """Returns 0 when a rate-limited task may start, or else the seconds after which it should ask again.

        Postponed tasks return in bunches, so they sleep for their exact turn.
        """
        self.prepare()
        with open(os.open(self.path("rate", (task, interval)), os.O_RDWR | os.O_CREAT, 0o600), "r+b", 0) as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            now = time.time()
            free_at, queue_end = (max(now, each) for each in struct.unpack("dd", file.read() or bytes(16)))
            queue_end = max(queue_end, free_at)
            may_start = free_at - now <= 1 if has_waited else queue_end - now <= 0.005
            times = (free_at + interval, queue_end) if may_start else (free_at, queue_end + interval)
            os.pwrite(file.fileno(), struct.pack("dd", *times), 0)
        if not may_start:
            return float(queue_end - now)
        time.sleep(free_at - now)
        return 0
