# SPDX-License-Identifier: MIT
"""Measures what a piece of work costs: buffers, statements and logins in PostgreSQL, and the time of all processes."""
import contextlib
import dataclasses
import os
import resource
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from harness import Servers, Site, children, query

TICK = os.sysconf("SC_CLK_TCK")
# The meter's own statements, and those with which a row waits for its end, have this comment.
UNCOUNTED = "/* uncounted */ "


@dataclasses.dataclass
class Cost:
    """The names of its fields are the units of the rows.  Times are in milliseconds."""
    processor: float = 0
    elapsed: float = 0
    buffers: float = 0
    statements: float = 0
    logins: float = 0
    memory: float = 0

    def each(self, count: int) -> "Cost":
        return Cost(*(value / count for value in dataclasses.astuple(self)))


def tree_of(pid: int) -> list[int]:
    return [pid, *(found for child in children(pid) for found in tree_of(child))]


def processor_s(pids: list[int]) -> float:
    """Living threads count in nanoseconds, and children that have ended in ticks."""
    seconds = 0.0
    for pid in pids:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            seconds += sum(map(int, Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15])) / TICK
            seconds += sum(int((task / "schedstat").read_text().split()[0]) / 1e9
                           for task in Path(f"/proc/{pid}/task").iterdir())
    return seconds


def peak_mib(pid: int) -> float:
    return int(Path(f"/proc/{pid}/status").read_text().partition("VmHWM:")[2].split()[0]) / 1024


class Meter:
    """Counts PostgreSQL, the site's daemons, and the commands that have ended.  The broker is left out."""

    def __init__(self, site: Site):
        self.site, self.session = site, site.connect("postgres")
        query(self.session, "CREATE EXTENSION IF NOT EXISTS pg_stat_statements")

    def ask(self, statement: str) -> object:
        """Returns the only value of a statement that is not counted."""
        return query(self.session, UNCOUNTED + statement)[0][0]

    def read(self) -> Cost:
        (statements, buffers), = query(self.session, UNCOUNTED + """
            SELECT coalesce(sum(calls), 0)::float8, coalesce(sum(shared_blks_hit + shared_blks_read), 0)::float8
            FROM pg_stat_statements
            WHERE dbid = (SELECT oid FROM pg_database WHERE datname = current_database()) AND
              userid <> 'postgres'::regrole""")
        logins = (Servers().directory / "postgres.log").read_text().count(f"authorized: user={self.site.name}")
        roots = [Servers().pid("postgres"), *(each.pid for each in self.site.processes if each.poll() is None)]
        pids = [pid for root in roots for pid in tree_of(root) if pid != self.session.get_backend_pid()]
        commands = resource.getrusage(resource.RUSAGE_CHILDREN)
        return Cost(1000 * (processor_s(pids) + commands.ru_utime + commands.ru_stime), 0, buffers, statements, logins)

    @contextlib.contextmanager
    def running(self) -> Iterator[Cost]:
        """The cost is known after the block."""
        cost, before, begun = Cost(), self.read(), time.monotonic()
        yield cost
        elapsed, after = time.monotonic() - begun, self.read()
        for name, value in vars(after).items():
            setattr(cost, name, getattr(cost, name) + value - getattr(before, name))
        cost.elapsed = 1000 * elapsed

    def cost_of(self, work: Callable[[], object], times: int = 1) -> Cost:
        """Returns the cheapest of several runs."""
        costs = []
        for _ in range(times):
            with self.running() as cost:
                work()
            costs.append(cost)
        return Cost(*map(min, zip(*map(dataclasses.astuple, costs))))
