# SPDX-License-Identifier: MIT
"""Starts poolers in front of a site's database, and an application that shares their pool."""
import contextlib
import functools
import os
import socket
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import psycopg2

from .builds import ROOT
from .processes import run
from .servers import connect, query

PGBOUNCER = """[databases]
* = host={PGHOST} port={PGPORT} user={PGUSER} password={PGPASSWORD} {of_database}
[pgbouncer]
listen_addr = 127.0.0.1
unix_socket_dir =
auth_type = any
"""
PGPOOL = """backend_clustering_mode = streaming_replication
listen_addresses = '{host}'
pcp_listen_addresses = ''
port = {port}
socket_dir = '{shared}'
unix_socket_directories = '{shared}'
pcp_socket_dir = '{shared}'
pid_file_name = '{directory}/pgpool.pid'
logdir = '{directory}'
backend_hostname0 = '{PGHOST}'
backend_port0 = {PGPORT}
backend_flag0 = 'ALWAYS_PRIMARY'
backend_weight0 = 1
sr_check_period = 0
num_init_children = {children}
"""
STANDBY = """backend_hostname1 = '{PGHOST}'
backend_port1 = {port}
backend_weight1 = 1000
"""
HAPROXY = """listen database
  mode tcp
  bind 127.0.0.1:{port}
  maxconn 200
  timeout connect 10s
  timeout client 1h
  timeout server 1h
  server primary {PGHOST}:{PGPORT}
"""


@functools.cache
def pgbouncer(version):
    """Returns the program of version 1.18 or 1.24."""
    return run([ROOT / "tests/harness/pgbouncer.sh", version], timeout=None).stdout.strip()


def under_test():
    """Returns the PgBouncer behind which `make check-poolers` runs a suite, or None."""
    return os.environ.get("INBOXD_TEST_POOLER") or None


def start_pgbouncer(site, program, of_database="", port=None, **settings):
    """Returns the process, whose `port` leads to each database of the site's server, as the site's owner."""
    port = port or site.reserve_port()
    path = site.directory / f"pgbouncer-{len(site.processes)}.ini"
    path.write_text(PGBOUNCER.format(of_database=of_database, **site.libpq_variables()) +
                    "".join(f"{name} = {value}\n" for name, value in {"listen_port": port, **settings}.items()))
    pooler = site.spawn(program, *(["-u", "nobody"] if os.getuid() == 0 else []), path)
    pooler.wait_for(lambda: "process up" in pooler.log())
    pooler.port = port
    return pooler


def start_pgpool(site, standby=None, children=16):
    """Without a standby it has the server's port number, on another address, as in a cluster of containers."""
    server = site.libpq_variables()
    own_address = f"127.0.{os.getpid() // 250 % 250 + 1}.{os.getpid() % 250 + 1}"
    host, port = ("127.0.0.1", site.reserve_port()) if standby else (own_address, server["PGPORT"])
    (site.directory / "pgpool.conf").write_text(
        PGPOOL.format(host=host, port=port, children=children, directory=site.directory,
                      shared=tempfile.mkdtemp(dir=os.environ["INBOXD_TEST_SHARED"]), **server) +
        (STANDBY.format(port=standby.port, **server) if standby else ""))
    (site.directory / "pool_passwd").write_text(f"{site.name}:TEXT{os.environ['INBOXD_TEST_PGPASSWORD']}\n")
    pooler = site.spawn("/usr/sbin/pgpool", "-n", "-f", site.directory / "pgpool.conf")
    site.callback(pooler.wait, 10)
    site.callback(pooler.send_signal, 2)
    pooler.wait_for(lambda: "successfully started" in pooler.log())
    pooler.host, pooler.port = host, port
    return pooler


def start_haproxy(site):
    port = site.reserve_port()
    (site.directory / "haproxy.cfg").write_text(HAPROXY.format(port=port, **site.libpq_variables()))
    proxy = site.spawn("/usr/sbin/haproxy", "-db", "-f", site.directory / "haproxy.cfg")

    def answers():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0
    proxy.wait_for(answers)
    proxy.port = port
    return proxy


@contextlib.contextmanager
def writing_application(conninfo, most_s=15):
    """Logs in and writes again and again, and fails at the end if that was ever refused, or took too long."""
    def write():
        problems = []
        while not is_over.wait(0.05):
            begun = time.monotonic()
            try:
                with contextlib.closing(connect(f"{conninfo} connect_timeout={most_s}")) as session:
                    query(session, "INSERT INTO visit DEFAULT VALUES")
            except psycopg2.Error as error:
                problems.append(str(error))
            problems += ["no answer"] * (time.monotonic() - begun > most_s)
        return problems

    with contextlib.closing(connect(conninfo)) as first:
        query(first, "CREATE TABLE IF NOT EXISTS visit ()")
    is_over, threads = threading.Event(), ThreadPoolExecutor()
    writing = threads.submit(write)
    try:
        yield
    finally:
        is_over.set()
        threads.shutdown(wait=False)
    problems = writing.result(2 * most_s)
    assert not problems, f"the application was not served {len(problems)} times: {problems[0]}"


@contextlib.contextmanager
def application(conninfo, pause_s=0.005):
    """Looks at one session of the pool after the other, and fails at the end if it has found anything in one."""
    def look():
        sql, found, session = (ROOT / "tests/harness/leftovers.sql").read_text(), set(), None
        while not is_over.wait(pause_s):
            with contextlib.suppress(psycopg2.OperationalError, psycopg2.InterfaceError):
                if session is None or session.closed:
                    session = connect(f"{conninfo} application_name=application")
                found |= {text for text, in query(session, sql)}
        if session is not None:
            session.close()
        return found

    is_over = threading.Event()
    with ThreadPoolExecutor() as threads:
        looking = threads.submit(look)
        try:
            yield
        finally:
            is_over.set()
        assert not looking.result(), f"the application has found {sorted(looking.result())}"
