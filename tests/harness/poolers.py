# SPDX-License-Identifier: MIT
"""Starts poolers in front of a site's database, and an application that shares their pool."""
import contextlib
import functools
import os
import threading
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
listen_addresses = '127.0.0.1'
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
num_init_children = 16
"""


@functools.cache
def pgbouncer(version):
    """Returns the program of version 1.18 or 1.24."""
    return run([ROOT / "tests/harness/pgbouncer.sh", version], timeout=None).stdout.strip()


def under_test():
    """Returns the PgBouncer behind which `make check-poolers` runs a suite, or None."""
    return os.environ.get("INBOXD_TEST_POOLER") or None


def start_pgbouncer(site, program, of_database="", **settings):
    """Returns the process, whose `port` leads to each database of the site's server, as the site's owner."""
    port = site.reserve_port()
    path = site.directory / f"pgbouncer-{port}.ini"
    path.write_text(PGBOUNCER.format(of_database=of_database, **site.libpq_variables()) +
                    "".join(f"{name} = {value}\n" for name, value in {"listen_port": port, **settings}.items()))
    pooler = site.spawn(program, *(["-u", "nobody"] if os.getuid() == 0 else []), path)
    pooler.wait_for(lambda: "process up" in pooler.log())
    pooler.port = port
    return pooler


def start_pgpool(site):
    port = site.reserve_port()
    (site.directory / "pgpool.conf").write_text(PGPOOL.format(
        port=port, directory=site.directory, shared=os.environ["INBOXD_TEST_SHARED"], **site.libpq_variables()))
    (site.directory / "pool_passwd").write_text(f"{site.name}:TEXT{os.environ['INBOXD_TEST_PGPASSWORD']}\n")
    pooler = site.spawn("/usr/sbin/pgpool", "-n", "-f", site.directory / "pgpool.conf")
    site.callback(pooler.wait, 10)
    site.callback(pooler.send_signal, 2)
    pooler.wait_for(lambda: "successfully started" in pooler.log())
    pooler.port = port
    return pooler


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
