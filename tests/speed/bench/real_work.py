# SPDX-License-Identifier: MIT
"""Measures the plugin wholesale.c and the plain consumer.  Each turn has new tables, and checks them."""
import contextlib
import itertools
import statistics
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bench
import harness
from harness.wholesale import SCHEMA, WAREHOUSES, Sales, kill_workers

CONNECTIONS = 4
UPDATE_EVERY_S = 0.01


class Plain(bench.Contestant):
    def __init__(self, work):
        self.work = work

    def start(self, stage, count):
        command = stage.programs / "plain", stage.uri, "bench", stage.conninfo(port=stage.peer_env["PGPORT"]), self.work
        return [stage.spawn(*command) for _ in range(CONNECTIONS)]


PLUGIN, PLAIN = bench.Defaults(CONNECTIONS, handler="wholesale"), Plain("wholesale")


def create_tables(stage):
    stage.psql(SCHEMA)


@contextlib.contextmanager
def checked_sales(stage, contestant, is_for_backlog):
    contestant.prepare(stage)
    stage.begin("classic", is_for_backlog=is_for_backlog)
    sales = Sales(stage, "bench")
    yield sales
    if violations := sales.violations():
        raise RuntimeError(f"these conditions do not hold: {'; '.join(violations)}")


@contextlib.contextmanager
def running(stage, contestant):
    processes = contestant.start(stage, 0)
    try:
        yield processes
    finally:
        bench.end(processes)


def commit_times(stage):
    return dict(stage.sql("SELECT reference, extract(epoch FROM pg_xact_commit_timestamp(xmin))::float FROM booked"))


def percentiles_ms(seconds):
    return {"p50": 1000 * statistics.median(seconds),
            "p99": 1000 * statistics.quantiles(seconds, n=100, method="inclusive")[-1]}


def postgres_seconds(stage):
    """Returns the processor time of all processes of the server, except the session that watches the turn.  Living
    ones count in nanoseconds, and those that have ended in ticks."""
    postmaster = harness.Servers().pid("postgres")
    seconds = sum(map(int, Path(f"/proc/{postmaster}/stat").read_text().rpartition(")")[2].split()[13:15])) / bench.TICK
    for pid in set(bench.tree_of(postmaster)) - {stage.connection.get_backend_pid()}:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            seconds += int(Path(f"/proc/{pid}/schedstat").read_text().split()[0]) / 1e9
    return seconds


def backlog(stage, contestant, count, distance_us=0, beside=contextlib.nullcontext(), after_s=0):
    """Measures the rate without the first and the last fifth of a backlog, and without its first `after_s` seconds.
    `beside` is entered during the work."""
    with checked_sales(stage, contestant, is_for_backlog=True) as sales:
        sales.send(count)
        with bench.distant(stage, distance_us), beside, running(stage, contestant) as processes:
            bench.until(lambda: stage.queued("bench") == 0 or processes[0].poll() is not None, 0.2)
            sales.wait_until_done()
            memory = bench.memory_mib(processes)
    times = sorted(commit_times(stage).values())
    first, *between, last = [at for at in times[len(times) // 5:-len(times) // 5] if at >= times[0] + after_s]
    return {"rate": (len(between) + 1) / (last - first) * count / len(times), "memory": memory, "window": (first, last)}


@contextlib.contextmanager
def application(stage, spans):
    """Updates one warehouse after the other, each with a commit, and adds the begin and the end of each to `spans`."""
    def update(session):
        for warehouse in itertools.cycle(range(1, WAREHOUSES + 1)):
            begun = time.time()
            harness.query(session, "UPDATE warehouse SET tax = tax WHERE id = %s", warehouse)
            spans.append((begun, time.time()))
            if is_over.wait(UPDATE_EVERY_S):
                return

    is_over = threading.Event()
    with contextlib.closing(harness.connect(stage.conninfo())) as session, ThreadPoolExecutor() as pool:
        updating = pool.submit(update, session)
        try:
            yield
        finally:
            is_over.set()
        updating.result()


def busy_row(stage, contestant, count):
    """Measures the application's own UPDATE during a backlog.  A median would hide rare, long waits for the lock."""
    spans = []
    result = backlog(stage, contestant, count, beside=application(stage, spans))
    first, last = result["window"]
    seconds = [ended - begun for begun, ended in spans if ended > first and begun < last]
    return result | percentiles_ms(seconds) | {"mean": 1000 * statistics.mean(seconds)}


def steady(stage, contestant, count, rate):
    """Measures the time from publishing to commit, and PostgreSQL's microseconds for a message, at a fixed rate."""
    with checked_sales(stage, contestant, is_for_backlog=False) as sales, running(stage, contestant):
        # A backlog warms up all connections, and single messages warm up the statements that only they use.
        for warm_up in (400, None), (60, 100):
            sales.send(*warm_up)
            sales.wait_until_done()
        begun, used = time.time(), postgres_seconds(stage)
        sales.send(count, rate)
        sales.wait_until_done()
        used = postgres_seconds(stage) - used
    seconds = [at - sales.sent_at[reference] for reference, at in commit_times(stage).items() if at > begun]
    return percentiles_ms(seconds) | {"postgres": used * 1e6 / count}


def after_a_backlog(stage, count):
    """Measures how long `workers: auto` keeps its further workers.  Returns a line for the report."""
    def sessions():
        return stage.sql("SELECT count(*) FROM pg_stat_activity WHERE application_name = 'inboxd bench'")[0][0]

    auto = bench.Defaults("auto", handler="wholesale")
    with checked_sales(stage, auto, is_for_backlog=True) as sales:
        sales.send(count)
        with bench.distant(stage, 1000), running(stage, auto):
            bench.until(lambda: stage.queued("bench") == 0, 0.2)
            sales.wait_until_done()
            most, ended = sessions(), time.monotonic()
            seconds = bench.until(lambda: sessions() == 1, 0.5, 300) - ended
    verdict = "undecided" if most == 1 else "met" if seconds <= 120 else "missed"
    return f"auto after a backlog: from {most} workers to 1 in {seconds:.0f} s  <= 120  {verdict}"


def under_kills(stage, count):
    """Checks the tables after kills during backlogs of `count` messages.  Returns a line for the report."""
    def crash_postgres(_daemon):
        harness.Servers().control("end", "postgres", "QUIT")
        harness.Servers().control("begin", "postgres")
        stage.connection = stage.enter_context(contextlib.closing(harness.connect(stage.admin_conninfo)))

    faults = [kill_workers, crash_postgres, harness.Daemon.kill] * 2
    with checked_sales(stage, PLUGIN, is_for_backlog=True) as sales:
        stage.config = PLUGIN.config(stage)
        sales.run_with_faults(faults, count)
    return f"kills of workers, daemon and PostgreSQL: consistent after {len(faults)}, in {len(sales.messages)} messages"
