# SPDX-License-Identifier: MIT
"""Compares what surrounds a task: variables, connection parameters, child processes, memory and the worker's end.

inboxd runs the file that `inboxctl init` prints, without the user's variables.
"""
import contextlib
import gzip
import json
import os
import re
import secrets
import shlex
import time
from pathlib import Path

import yaml

import celery_versions
import harness
from comparison import AT_END, OWN, REAL, Difference, Framework
from harness.processes import proportional_mib
from stage import Stage

HERE = Path(__file__).parent
# Each parameter of libpq 18 has a value that changes a connection, or that the proxy could not satisfy.  The address
# has the others.
ADDRESS = {"host", "port", "user", "password", "dbname"}
PARAMETERS = dict(word.split("=", 1) for word in """
    hostaddr=127.0.0.1 service=shop passfile=/dev/null require_auth=scram-sha-256 channel_binding=require
    connect_timeout=30 client_encoding=LATIN1 options=-cgeqo=off application_name=shop fallback_application_name=shop
    keepalives=0 keepalives_idle=5 keepalives_interval=5 keepalives_count=2 tcp_user_timeout=9000 replication=off
    gssencmode=disable sslmode=verify-full sslnegotiation={start} sslcompression=0 sslcert=/missing sslkey=/missing
    sslkeylogfile=/dev/null sslpassword=x sslcertmode=disable sslrootcert={authority} sslcrl=/missing sslcrldir=
    sslsni=0 requirepeer=postgres ssl_min_protocol_version=TLSv1.3 ssl_max_protocol_version=TLSv1.2
    min_protocol_version=3.0 max_protocol_version=latest krbsrvname=x gsslib=gssapi gssdelegation=0
    scram_client_key= scram_server_key= target_session_attrs=read-write load_balance_hosts=random
    oauth_issuer=x oauth_client_id=x oauth_client_secret=x oauth_scope=x""".split())
VARIABLES = {"PGTZ": "Asia/Tokyo", "PGDATESTYLE": "ISO, DMY", "PGGEQO": "off", "PGSYSCONFDIR": "/", "PGLOCALEDIR": "/"}
LIST_PARAMETERS = """import ctypes
defaults = ctypes.CDLL(psycopg2._psycopg.__file__).PQconndefaults
defaults.restype = ctypes.POINTER(ctypes.c_char_p * 7)
options, seen = defaults(), {}
while (each := options[len(seen)])[0]:
    seen[each[0].decode()] = each[1] and each[1].decode()"""
ENDINGS = {"time_limit": "time.sleep(60)", "exit": "os._exit(3)", "kill": "os.kill(os.getpid(), 9)",
           "abort": "os.abort()", "terminate": "os.kill(os.getpid(), 15); time.sleep(60)"}


def authority():
    """Turns TLS on at the server, and returns its certificate."""
    def turn_on(_):
        harness.run(["openssl", "req", "-x509", "-nodes", "-subj", "/CN=127.0.0.1", "-keyout", key, "-out", path])
        os.chown(key, os.stat(os.environ["INBOXD_TEST_PGDATA"]).st_uid, -1)
        for setting in f"ssl_cert_file = '{path}'", f"ssl_key_file = '{key}'", "ssl = on":
            harness.administer(f"ALTER SYSTEM SET {setting}")
        harness.administer("SELECT pg_reload_conf()")

    path, key = (f"{os.environ['INBOXD_TEST_PGDATA']}/server.{each}" for each in ("crt", "key"))
    with contextlib.suppress(FileExistsError):
        turn_on(os.mkdir(path + ".lock"))
    harness.wait_for(lambda: harness.administer("SHOW ssl") == [("on",)], "TLS")
    return path


class Worker(Stage):
    def __init__(self, python, side):
        super().__init__()
        self.python, self.side, self.errors = python, side, []
        self.sql("CREATE SCHEMA shop; CREATE TABLE shop.own (id text)")
        harness.administer(f"SET password_encryption = 'scram-sha-256'; ALTER ROLE {self.name} PASSWORD %s",
                           os.environ["INBOXD_TEST_PGPASSWORD"])
        collector = self.enter_context(harness.HttpServer(self.collect)).url.replace("//", "//key@") + "/1"
        (self.directory / "services").write_text("[shop]\noptions=-cgeqo=off\n")
        self.url = self.environment.pop("DATABASE_URL")
        self.environment.update(COLLECTOR=collector, C_FORCE_ROOT="1", BALLAST="0", URL_IN="SHOP_URL", PATCH_IN="",
                                SHOP_URL=self.url, PGSERVICEFILE=f"{self.directory}/services")

    def collect(self, request):
        time.sleep(0.3)
        if not request.is_abandoned() and (request.body[:2] != b"\x1f\x8b" or b"Zero" in gzip.decompress(request.body)):
            self.errors.append(request)
        return 200

    def begin(self, processes, *arguments, **variables):
        self.environment.update(variables)
        command = [self.python, "-m", "celery", "-A", "app", "worker", "-c", processes, "--without-mingle", *arguments]
        if self.side == OWN:
            self.worker = self.spawn(*command, cwd=HERE)
        else:
            self.proposal = self.init("celery", *command, cwd=HERE)
            config = yaml.safe_load(self.proposal)
            config["consumers"][self.queue].update(commit=self.side, retry={"immediate": 0, "delays": []},
                                                   breaker={"failures": 1000})
            (self.directory / "events").unlink()
            self.environment = {**os.environ, "TMPDIR": os.environ["INBOXD_TEST_SHARED"]}
            self.configure(config)
            self.ctl("migrate")
            self.worker = self.start()
        self.worker.wait_for(lambda: self.events().count("process_init") >= processes, "its start")

    def events(self):
        path = self.directory / "events"
        return path.read_text().splitlines() if path.exists() else []

    def send(self, code, **headers):
        name = secrets.token_hex(8)
        self.publish(self.queue, [[name, code], {}, {}], content_type="application/json", content_encoding="utf-8",
                     headers={"task": "run", "id": name, "retries": 0, **headers})
        return self.directory / name

    def result(self, path):
        self.worker.wait_for(path.exists, "the task", every_s=0.01)
        return json.loads(path.read_text())

    def ask(self, code):
        return self.result(self.send(code))


def parameters(w, url_in="SHOP_URL"):
    w.begin(2, **{url_in: f"{w.url}?sslmode=verify-ca&sslrootcert={authority()}"}, URL_IN=url_in)
    known, variables = w.ask(LIST_PARAMETERS), dict(VARIABLES)
    assert known.keys() <= {*PARAMETERS, *ADDRESS}, known.keys() - {*PARAMETERS, *ADDRESS}
    start = "direct" if w.connection.server_version >= 170000 else "postgres"
    for name in sorted(known.keys() - ADDRESS):
        value = PARAMETERS[name].format(authority=authority(), start=start)
        variables.update({known[name]: value} if known[name] else {})
        yield name, w.ask(f"seen = sql(FACTS, {name}={value or None!r})")
    for name, value in variables.items():
        yield name, w.ask(f"seen = with_variable({name!r}, {value!r})")


def database_url(w):
    yield from parameters(w, "DATABASE_URL")
    # Both workers run one of these at the same time, and psql gets the address that the application has read.
    both = [w.send(f"""note("arrived")
while (SCRATCH / "events").read_text().count("arrived") < 2: time.sleep(0.05)
shell(f"psql '{{URL}}' -c 'INSERT INTO orders VALUES ({n})'")
seen = sql("SELECT id FROM orders WHERE id = '{n}'")""") for n in range(2)]
    yield "a child process in each worker", [w.result(each) for each in both]


def variables(w):
    warehouse, tool = w.create_database("_warehouse"), w.directory / "tool"
    tool.write_text("#!/bin/sh\necho $TZ $LC_TIME $PGP_KEY\n")
    tool.chmod(0o755)
    w.begin(1, **w.libpq_variables() | VARIABLES | {"PGDATABASE": warehouse}, PGSSLMODE="verify-full",
            PGSSLROOTCERT=authority(), SHOP_URL=w.url + "?options=-csearch_path%3Dshop", TZ="EST5", LC_TIME="C",
            PGP_KEY="k", PATH=f"{w.directory}:{os.environ['PATH']}")
    yield "a warehouse", w.ask("seen = shell('psql -Atc \"SELECT current_database()\"')") == warehouse
    yield "a second database", w.ask(f"seen = sql('SELECT current_database()', dbname={warehouse!r})") == [[warehouse]]
    yield "the session", w.ask("seen = sql(FACTS)")
    yield "a tool", w.ask("seen = subprocess.getoutput('tool')")
    yield "the certificate is verified", w.side == OWN or bool(re.search("conninfo: .*verify-full", w.proposal))
    yield "the check", w.side == OWN or "tables" not in w.check().stdout
    grants = [] if w.side == OWN else [shlex.split(each)[-1] for each in re.findall("^#  +psql .*", w.proposal, re.M)]
    role = w.role("_run")
    yield "the grants", all("shop" in each and not w.psql(each.replace("TO inboxd", f"TO {role}"), None).returncode
                            for each in grants)


def own_options(w):
    w.begin(1, **w.libpq_variables(), SHOP_URL=w.url + "?options=-csearch_path%3Dshop", PGSSLMODE="verify-full",
            PGSSLROOTCERT=authority())
    yield "another login", w.ask("seen = psycopg2.connect(URL, dbname='postgres').get_dsn_parameters()['sslmode']")
    yield "they do not reach psql", w.ask("seen = sql(FACTS), shell('psql -Atc \"SHOW search_path\"')")


def endings(w):
    w.begin(1)
    for name, code in ENDINGS.items():
        before = len(w.events())
        w.send(f"leave_child(False); leave_child(True); time.sleep(1); {code}", timelimit=[3, None])
        w.worker.wait_for(lambda: "process_init" in w.events()[before:], "a new process")
        w.ask("")
        left = [int(each.split()[1]) for each in w.events()[before:] if each.startswith("child")]
        assert len(left) == 2
        yield f"children after {name}", sum(os.path.exists(f"/proc/{pid}/cwd") for pid in left)
        for pid in left:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, 9)


def stop(w, processes=2, *arguments):
    w.begin(processes, *arguments)
    for _ in range(4):
        w.send("note('failing'); 1 / 0")
    w.worker.wait_for(lambda: w.events().count("failing") == 4)
    w.worker.stop()
    yield "errors at Sentry", len(w.errors)
    yield "atexit", w.events().count("atexit")
    if not arguments:
        yield "worker_process_shutdown", w.events().count("process_shutdown")


def recycling(w):
    yield from stop(w, 1, "--max-tasks-per-child=1")


def patches(w, place="application"):
    w.begin(1, PATCH_IN=place)
    yield "Celery's modules before them", w.ask("seen = import_module('patches').LOADED")
    for moment in "at first", "after remote control":
        w.send("1 / 0")
        seen = w.ask("p = import_module('patches'); seen = p.transactions[-1:], p.active")
        assert w.side != OWN or seen == [["run"], ["__trace__", "build_tracer"]], seen
        yield f"Sentry's transaction and the wrappers {moment}", seen
        harness.run([w.python, "-m", "celery", "-b", w.uri, "control", "-t", "3", "time_limit", "run", "50"])


def patches_in_tasks(w):
    yield from patches(w, "tasks")


def patches_in_worker_init(w):
    yield from patches(w, "worker_init")


def memory(w):
    w.begin(4, BALLAST="300000")
    for each in [w.send("sql('SELECT pg_sleep(0.05)')") for _ in range(40)]:
        w.result(each)
    yield "MiB", round(proportional_mib(w.worker.pid))


class Subject(Framework):
    page = "docs/celery.md"
    versions = celery_versions.VERSIONS
    is_slow = True
    differences = {(side, f"endings: children after {name}"): Difference("ends the processes that", lambda n: n == 0)
                   for side in (REAL, AT_END) for name in ENDINGS}

    def observe(self, version, side, wanted):
        seen = {}
        for scenario in (parameters, database_url, variables, own_options, endings, stop, recycling, patches,
                         patches_in_tasks, patches_in_worker_init, memory):
            if wanted(scenario.__name__):
                with Worker(celery_versions.python_of(version), side) as worker:
                    seen |= {f"{scenario.__name__}: {name}": value for name, value in scenario(worker)}
        refused = {name: value for name, value in seen.items() if "refused:" in str(value)}
        assert side != OWN or not refused, refused
        return seen

    def judge(self, side, scenario, own, seen):
        if "children after" in scenario and seen != 0:
            return f"{seen} child processes go on"
        if "errors at Sentry" in scenario:  # On a loaded machine, Celery's own worker may miss this.
            return "same" if seen == 4 else f"{seen} of 4 errors arrive"
        if scenario != "memory: MiB":
            return super().judge(side, scenario, own, seen)
        print(f"memory of four workers: {seen} MiB under {side}, {own} MiB in Celery's pool")
        return "same" if seen <= 1.3 * own else "more than 1.3 times the memory"
