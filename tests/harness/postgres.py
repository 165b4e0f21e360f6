# SPDX-License-Identifier: MIT
"""Provides PostgreSQL servers that one test may copy, promote, recover and upgrade."""
import contextlib
import os
import shutil
import signal
import socket
import struct
import subprocess
import tempfile
from pathlib import Path
from unittest import mock

import psycopg2

from .builds import ROOT, present
from .processes import Process, run, wait_for
from .servers import connect, postgres_program, query

# As root the servers run as Debian's user.  A change of the user clears the signal that ends them with the test.
AS_SERVER = ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "--pdeathsig=QUIT"] \
    if os.getuid() == 0 else []
SETTINGS = {"listen_addresses": "127.0.0.1", "unix_socket_directories": "", "fsync": "off", "wal_level": "logical",
            "shared_buffers": "32MB", "dynamic_shared_memory_type": "mmap", "wal_receiver_timeout": "0",
            "wal_retrieve_retry_interval": "100ms", "lc_messages": "C", "timezone": "UTC", "wal_keep_size": "256MB"}
MOUNT = 'mount -t tmpfs -o size=64m,mode=700,uid="$(stat -c %u "$0")" tmpfs "$0" && exec "$@"'


def as_server(program, *arguments, **options):
    return run([*AS_SERVER, postgres_program(program), *arguments], **{"cwd": "/", **options})


def can_mount():
    return run(["unshare", "--mount", "mount", "-t", "tmpfs", "tmpfs", ROOT / "docs"], status=None).returncode == 0


def use_server(test, server):
    """Lets the test's sites use this server."""
    test.enterContext(mock.patch.dict(os.environ, INBOXD_TEST_ADMIN_CONNINFO=server.conninfo(),
                                      INBOXD_TEST_CONNINFO=server.conninfo(), INBOXD_TEST_PGPORT=str(server.port)))


class Postgres:
    """Holds a data directory and a port until the end of a test.  Every role logs in without a password."""

    def __init__(self, test, **settings):
        self.home = Path(tempfile.mkdtemp(prefix="inboxd-database."))
        test.addCleanup(shutil.rmtree, self.home)
        test.addCleanup(self.stop, signal.SIGQUIT)
        self.test, self.settings, self.process = test, SETTINGS | settings, None
        self.data, self.disk, self.clock = self.home / "data", self.home / "disk", self.home / "clock"
        self.disk.mkdir()
        self.clock.write_bytes(bytes(8))
        shutil.copy(present().directory / "tests/handlers/preload_clock.so", self.home)
        for path in (self.home, self.disk) if AS_SERVER else ():
            shutil.chown(path, "postgres")
        holder = test.enterContext(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        self.port = holder.getsockname()[1]

    def create(self):
        as_server("initdb", "-D", self.data, "-U", "postgres", "-E", "UTF8", "--locale=C", "--no-sync", "-A", "trust")
        return self

    def start(self, has_own_disk=False):
        """With has_own_disk, `disk` is a small file system that only this server sees."""
        options = [f"--{name}={value}" for name, value in (self.settings | {"port": self.port}).items()]
        mount = ["unshare", "--mount", "sh", "-c", MOUNT, self.disk] if has_own_disk else []
        clock = ["env", f"LD_PRELOAD={self.home}/preload_clock.so", f"INBOXD_FAULT_CLOCK={self.clock}"]
        self.process = Process([*mount, *AS_SERVER, *clock, postgres_program("postgres"), "-D", self.data, *options],
                               Path(os.environ["INBOXD_TEST_DIR"], f"{self.home.name}.log"), cwd="/")
        self.process.wait_for(self.answers, "the start of a server")
        return self

    def stop(self, how=signal.SIGINT):
        """SIGINT is a fast shutdown, and SIGQUIT is as good as a crash."""
        if self.process is not None and self.process.poll() is None:
            self.process.send_signal(how)
            try:
                self.process.wait(10)
            except subprocess.TimeoutExpired:
                self.process.kill()

    def answers(self):
        with contextlib.suppress(psycopg2.OperationalError):
            return self.sql("SELECT")
        return False

    def conninfo(self, database="postgres", user="postgres"):
        host = self.settings["listen_addresses"] or self.settings["unix_socket_directories"]
        return f"host={host} port={self.port} dbname={database} user={user}"

    def sql(self, statement, *parameters, database="postgres"):
        with contextlib.closing(connect(self.conninfo(database))) as connection:
            return query(connection, statement, *parameters)

    def set(self, name, value):
        """Changes a setting of the server, and waits until new sessions have it."""
        self.sql(f"ALTER SYSTEM SET {name} = %s", value)
        self.sql("SELECT pg_reload_conf()")
        wait_for(lambda: self.sql(f"SHOW {name}") == [(value,)], name)

    def end_sessions(self, database):
        self.sql("SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity "
                 "WHERE datname = %s AND backend_type = 'client backend'", database)

    def step_clock(self, seconds):
        with self.clock.open("r+b") as file:
            file.write(struct.pack("q", seconds))

    def back_up(self, *options, **settings):
        """Returns a physical copy, which is not started."""
        copy = Postgres(self.test, **self.settings | settings)
        as_server("pg_basebackup", "-D", copy.data, "-c", "fast", "--no-sync", "-d", self.conninfo(), *options)
        return copy

    def add_standby(self, **settings):
        standby = self.back_up("-R", **settings).start()
        wait_for(lambda: self.sql("SELECT FROM pg_stat_replication WHERE state = 'streaming'"), "the standby")
        return standby

    def await_replay(self):
        [(position,)] = self.sql("SELECT pg_current_wal_insert_lsn()")
        self.sql("SELECT pg_logical_emit_message(true, 'test', '')")
        wait_for(lambda: self.sql("SELECT FROM pg_stat_replication WHERE replay_lsn >= %s", position), "the replay")

    def cut_replication(self):
        """From now on this server has commits that its standby will never get."""
        self.await_replay()
        [(sender,)] = self.sql("SELECT pid FROM pg_stat_replication")
        os.kill(sender, signal.SIGSTOP)

    def promote(self):
        assert self.sql("SELECT pg_promote(wait_seconds => 180)") == [(True,)]
