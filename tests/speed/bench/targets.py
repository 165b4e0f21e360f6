# SPDX-License-Identifier: MIT
"""`make bench`: inboxd, with and without share_flush, against a plain consumer in C.  Each has four connections.

All sides of a race keep running, each with its own queue.  In its turn, a side is stopped while its queue is filled.
So a turn takes less than a second, and what disturbs the machine mostly disturbs all sides of a round.
"""
import contextlib
import functools
import os
import signal
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager
from typing import NamedTuple

import bench
import harness
import races
import real_work
from bench import Stage
from harness import poolers
from harness.processes import Process
from harness.wholesale import Sales
from races import Figures, Race, Ratio, Turns
from real_work import CONNECTIONS

TURN_S = 0.6
WARM_UP = 300  # messages

# ---- the work


class Small:
    """Sends messages for small.c."""
    table = "small_entry"

    def __init__(self, stage: Stage) -> None:
        self.stage, self.sent, self.expected = stage, 0, 0

    def clear(self) -> None:
        self.check()
        self.stage.sql("TRUNCATE small_entry")
        self.expected = 0

    def send(self, queue: str, count: int, rate: int = 0) -> None:
        self.expected += self.stage.fill(count, percent=0, rate=rate, first=self.sent, queue=queue)
        self.sent += count

    def check(self) -> None:
        """Takes the entries off the balances, which must leave none."""
        self.stage.sql("UPDATE small_account a SET balance = balance - e.sum FROM (SELECT account::integer % 10000, "
                       "sum(amount) FROM small_entry GROUP BY 1) e (id) WHERE a.id = e.id")
        if self.stage.count("small_entry") != self.expected or self.stage.count("small_account WHERE balance <> 0"):
            raise RuntimeError("the balances are not the sum of one entry for each message")


class Orders:
    """Sends messages for wholesale.c and orders.c."""
    table = "booked"

    def __init__(self, stage: Stage) -> None:
        self.sales = Sales(stage, "")

    def clear(self) -> None:
        self.sales.messages.clear()  # Another side would not know copies of them as duplicates.

    def send(self, queue: str, count: int, rate: int = 0) -> None:
        self.sales.queue = queue
        self.sales.send(count, rate)

    def check(self) -> None:
        if violations := self.sales.violations():
            raise RuntimeError(f"these conditions do not hold: {'; '.join(violations)}")


# ---- the sides


class Daemon(NamedTuple):
    build: harness.Build
    options: dict[str, object]


class Side:
    """Is the plain consumer, unless it has a daemon."""

    def __init__(self, stage: Stage, name: str, handler: str, daemon: Daemon | None) -> None:
        self.stage, self.queue = stage, name
        conninfo = stage.conninfo(port=stage.peer_env["PGPORT"])
        self.processes: list[Process]
        if daemon is None:
            self.processes = [stage.spawn(stage.programs / "plain", stage.uri, name, conninfo, handler)
                              for _ in range(CONNECTIONS)]
            return
        consumer = {"queue": name, "handler": handler, "workers": CONNECTIONS} | daemon.options
        config = stage.configure({"database": {"schema": f"of_{name}", "conninfo": conninfo},
                                  "handlers": {"directory": [harness.present().handlers, stage.programs]},
                                  "consumers": {"bench": consumer}}, name=name)
        stage.drop_inbox(f"of_{name}")
        stage.ctl("migrate", build=daemon.build, config=config)
        self.processes = [stage.start(daemon.build, config)]

    @contextlib.contextmanager
    def stopped(self) -> Iterator[None]:
        pids = [pid for process in self.processes for pid in bench.tree_of(process.pid)]
        try:
            for pid in pids:
                os.kill(pid, signal.SIGSTOP)
            yield
        finally:
            for pid in pids:
                os.kill(pid, signal.SIGCONT)

    def wait(self) -> None:
        bench.until(lambda: self.stage.queued(self.queue) == 0, 0.1)


def rate_of(side: Side, work: Small | Orders, count: int) -> float:
    """Measures a backlog by the times of its commits, without the first and the last fifth."""
    work.clear()
    with side.stopped():
        work.send(side.queue, count)
        begun = time.time()
    side.wait()
    times: list[float] = [at for at, in side.stage.sql(
        f"SELECT at FROM (SELECT extract(epoch FROM pg_xact_commit_timestamp(xmin))::float FROM {work.table}) t (at) "
        "WHERE at > %s ORDER BY at", begun)]
    first, *between, last = times[len(times) // 5:-len(times) // 5]
    return (len(between) + 1) / (last - first) * count / len(times)


def backlogs(side: Side, work: Small | Orders) -> Callable[[], Figures]:
    """A first turn finds how many messages a side needs for TURN_S."""
    count = max(WARM_UP // 2, int(TURN_S * rate_of(side, work, WARM_UP)))
    return lambda: {"rate": rate_of(side, work, count)}


def hundred_a_second(side: Side, work: Small | Orders) -> Callable[[], Figures]:
    """Measures PostgreSQL's microseconds for a message.  A first one makes the plans that TRUNCATE has discarded."""
    def turn() -> Figures:
        work.clear()
        work.send(side.queue, 1)
        side.wait()
        used = real_work.postgres_seconds(side.stage)
        work.send(side.queue, 100, rate=100)
        side.wait()
        return {"postgres": (real_work.postgres_seconds(side.stage) - used) * 1e6 / 100}
    rate_of(side, work, WARM_UP)
    turn()
    return turn


# ---- where the database is


def nearby(_: Stage) -> AbstractContextManager[None]:
    return contextlib.nullcontext()


def away(stage: Stage) -> AbstractContextManager[None]:
    return bench.distant(stage, 1000)


@contextlib.contextmanager
def pooled(stage: Stage) -> Iterator[None]:
    """PgBouncer 1.24 is in transaction mode, and otherwise has its default settings."""
    pooler = poolers.start_pgbouncer(stage, poolers.pgbouncer("1.24"), pool_mode="transaction")
    port, stage.peer_env["PGPORT"] = stage.peer_env["PGPORT"], str(pooler.port)
    try:
        yield
    finally:
        stage.peer_env["PGPORT"] = port
        pooler.kill()


@contextlib.contextmanager
def slow_flush(stage: Stage) -> Iterator[None]:
    """The server waits 1 ms before each flush."""
    stage.sql(f"ALTER ROLE {stage.name} SET commit_delay = 1000; ALTER ROLE {stage.name} SET commit_siblings = 0")
    try:
        yield
    finally:
        stage.sql(f"ALTER ROLE {stage.name} RESET ALL")


# ---- the races


class Row(NamedTuple):
    name: str
    handler: str
    place: Callable[[Stage], AbstractContextManager[None]]
    targets: tuple[float, ...] = ()  # for the default, and for share_flush
    figure: str = "rate"


ROWS = (Row("an UPDATE and an INSERT, 1 ms away", "small", away, (3.3, 3.3)),
        Row("orders and payments, 1 ms away", "wholesale", away, (1.9, 1.6)),
        Row("the second plugin for them, 1 ms away", "orders", away, (1.9, 1.6)),
        Row("an UPDATE and an INSERT, at 100 a second", "small", nearby, (1.15,), "postgres"),
        Row("an UPDATE and an INSERT, with a flush of 1 ms", "small", slow_flush, (1, 1.8)),
        Row("an UPDATE and an INSERT, behind PgBouncer", "small", pooled, (1.15, 1.4)),
        Row("an UPDATE and an INSERT, on one host", "small", nearby, (1.1, 1.8)),
        Row("orders and payments, on one host", "wholesale", nearby, (1.05, 1)),
        Row("the second plugin for them, on one host", "orders", nearby, (1.05, 1)))


@contextlib.contextmanager
def running(row: Row, daemons: dict[str, Daemon | None], stage: Stage) -> Iterator[Turns]:
    stage.begin("classic", daemons, is_for_backlog=row.figure == "rate")
    stage.sql("TRUNCATE small_account; INSERT INTO small_account SELECT generate_series(0, 9999), 0")
    work = Small(stage) if row.handler == "small" else Orders(stage)
    with row.place(stage), contextlib.ExitStack() as cleanup:
        sides = {name: Side(stage, name, row.handler, daemon) for name, daemon in daemons.items()}
        cleanup.callback(bench.end, [process for side in sides.values() for process in side.processes])
        stage.with_channel(lambda channel: bench.until(lambda: all(
            channel.queue_declare(name, passive=True).method.consumer_count for name in sides)))
        turn_of = backlogs if row.figure == "rate" else hundred_a_second
        yield {name: turn_of(side, work) for name, side in sides.items()}
        work.check()


def all_races(build: harness.Build, other: harness.Build | None) -> Iterator[Race]:
    ours = {"default": Daemon(build, {}), "share_flush": Daemon(build, {"batch": {"share_flush": True}})}
    for row in ROWS:
        theirs, targets = ("other", (1,)) if other else ("plain", row.targets)
        ratios = [Ratio(side, theirs, target, row.figure) for side, target in zip(ours, targets)]
        daemons = {ratio.ours: ours[ratio.ours] for ratio in ratios} | {theirs: Daemon(other, {}) if other else None}
        yield Race(row.name, functools.partial(running, row, daemons), ratios)
    same: dict[str, Daemon | None] = {"one": ours["default"], "two": ours["default"]}
    yield Race("control: the same on both sides", functools.partial(running, Row("", "small", nearby), same),
               [Ratio("one", "two", None)])


def main() -> None:
    options = races.parse_arguments(540, quick="INSERT, on one host|control")
    with Stage() as stage:
        races.run(all_races(options.daemon or stage.build, options.against), options, stage)


if __name__ == "__main__":
    main()
