# SPDX-License-Identifier: MIT
"""`make bench-all`: inboxd beside the floor and beside what its users would write themselves, in one run.

    bench.py OUT [--quick] [--only PATTERN] [--memory COUNT] [--retention ROWS] [--large ROWS [--sized]] [--search ROWS]

OUT is where the results go as JSON.  In each round
every contestant empties a queue that was filled before; rounds are interleaved, so that what disturbs the machine
disturbs all of them.  A ratio is the median of the rounds' ratios.  After each turn the effects are counted: exactly
one for each id that was sent and nothing left in the queue, or the run ends.

Rates are messages (copies included) by the time between commits, latencies from just before publishing to the commit,
both as the database tells them.  A rate is that of steady work.  The first fifth of a turn does not count, because
processes start and compilers warm up.  The last 2000 rows (at most a fifth) do not count, because they may be delivered
already.
"""

import argparse
import collections
import contextlib
import functools
import itertools
import json
import os
import platform
import re
import signal
import statistics
import subprocess
import sys
import time

import harness

HERE = os.path.dirname(os.path.abspath(__file__))
DEADLINE_S = 240
RETENTION_S = 3600  # messages are published for so long at most, while old keys are deleted
ROUNDS = 5
PREFETCH = 2000  # no contestant of a ratio holds more messages at a time
TABLES = "bench_row, bench_inbox, bench_keys, bench_aged_keys, bench_account"
TICK = os.sysconf("SC_CLK_TCK")


# ---- the stage: servers, one queue at a time, tables --------------------------------------------------------


class Stage(harness.Site):
    def __init__(self):
        super().__init__("bench")
        self.connection.close()  # it would count as a session of the contestant
        self.admin_conninfo = self.conninfo("postgres", host=os.environ["INBOXD_TEST_PGSOCKETS"])
        self.connection = self.enter_context(contextlib.closing(harness.connect(self.admin_conninfo)))
        self.peer_env = dict(self.libpq_variables(), BENCH_AMQP_URI=self.uri, BENCH_QUEUE="bench")
        self.programs = self.build.directory / "tests/bench"
        self.sql(f"ALTER ROLE {self.name} REPLICATION")
        with open(os.path.join(HERE, "schema.sql"), encoding="utf-8") as f:
            self.sql(f.read())

    def row(self, text):
        return self.sql(text)[0]

    def with_channel(self, do):
        with self.broker() as connection:
            return do(connection.channel())

    def begin(self, queue_type, queues=("bench",), is_for_backlog=False):
        """Empty queues and empty tables.  A classic queue keeps a backlog on disk; from RabbitMQ 3.12 on it always
        does.  That costs 3.10 more, but steadily: in memory its cost varies by half, with its garbage collector."""
        arguments = {"x-queue-type": queue_type}
        if is_for_backlog and queue_type == "classic":
            arguments["x-queue-mode"] = "lazy"
        self.peer_env["BENCH_TYPE"] = queue_type

        def declare(channel):
            for queue in queues:
                channel.queue_delete(queue)
                channel.queue_declare(queue, durable=True, arguments=arguments)

        self.sql(f"TRUNCATE {TABLES}; INSERT INTO bench_account SELECT generate_series(0, 99), 0")
        self.with_channel(declare)

    def server_cpu(self):
        """Seconds so far, of the broker and of PostgreSQL without the session that watches the turn."""
        def of(name):
            return sum(map(cpu_of, set(tree_of(harness.Servers().pid(name))) - {self.connection.get_backend_pid()}))
        return {"broker": of("rabbitmq"), "postgres": of("postgres")}

    def forget_slots(self):
        """What a peer has left would keep all WAL from here on."""
        self.sql("SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_replication_slots WHERE NOT active")

    def left(self, queues=("bench",)):
        """What is ready in the queues, once nobody holds anything."""
        return self.with_channel(
            lambda channel: sum(channel.queue_declare(q, passive=True).method.message_count for q in queues))

    def load(self, count, percent=10, size=200, rate=0, failing=0, first=0, queue="bench"):
        return self.spawn(self.programs / "load", self.uri, queue, str(count), str(percent), str(size), str(rate),
                          str(failing), str(first), stdout=subprocess.PIPE, text=True)

    def fill(self, count, **mix):
        """How many different ids were sent."""
        return int(self.load(count, **mix).communicate()[0])

    def rows(self):
        return self.row("SELECT count(*) FROM bench_row")[0]

    def sessions(self):
        """Of the contestant."""
        return self.row("SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend' AND "
                        "pid <> pg_backend_pid() AND application_name <> 'endpoint'")[0]

    def effects(self):
        """Rows, and different ids."""
        return self.row("SELECT count(*), count(DISTINCT id) FROM bench_row")

    def rows_per_second(self, rows):
        untimed = rows // 5
        return self.row(
            "WITH r AS (SELECT pg_xact_commit_timestamp(xmin) AS t FROM bench_row) "
            "SELECT count(*) / extract(epoch FROM max(t) - min(first))::float "
            f"FROM r, (TABLE r ORDER BY t OFFSET {untimed} LIMIT 1) a (first), "
            f"(TABLE r ORDER BY t DESC OFFSET {min(untimed, PREFETCH)} LIMIT 1) b (last) "
            "WHERE t > first AND t <= last")[0]

    def latencies_ms(self, *windows_us):
        """p50 and p99 of the messages that were sent in these windows of time."""
        within = " OR ".join(f"sent_us BETWEEN {begin} AND {end_us}" for begin, end_us in windows_us)
        return self.row(
            "SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY l), percentile_cont(0.99) WITHIN GROUP (ORDER BY l) "
            "FROM (SELECT (extract(epoch FROM pg_xact_commit_timestamp(xmin)) * 1e6 - sent_us)::float / 1000 AS l "
            f"FROM bench_row WHERE {within}) r")


# ---- processes ----------------------------------------------------------------------------------------------


def tree_of(pid):
    return [pid, *(found for child in harness.children(pid) for found in tree_of(child))]


def cpu_of(pid):
    """Seconds, with those of children that have ended."""
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8", errors="replace") as f:
            return sum(map(int, f.read().rsplit(")", 1)[1].split()[11:15])) / TICK
    except (FileNotFoundError, ProcessLookupError):
        return 0


def cpu_s(processes):
    return sum(cpu_of(pid) for p in processes for pid in tree_of(p.pid))


def memory_mib(processes):
    """What they share counts once."""
    kib = 0
    for pid in [pid for p in processes for pid in tree_of(p.pid)]:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError), open(f"/proc/{pid}/smaps_rollup", "rb") as f:
            kib += sum(int(line.split()[1]) for line in f if line.startswith(b"Pss:"))
    return kib / 1024


def end(processes):
    for p in processes:
        p.send_signal(signal.SIGTERM)
    for p in processes:
        try:
            p.wait(20)
        except subprocess.TimeoutExpired:
            p.kill()
            p.wait()


# ---- contestants --------------------------------------------------------------------------------------------


class Contestant:
    """Something that empties the queue."""

    def prepare(self, stage):
        """Before the queue is filled."""

    def fill(self, stage, count, **mix):
        return stage.fill(count, **mix)

    def start(self, stage, count):
        raise NotImplementedError


class Floor(Contestant):
    def __init__(self, mode="queue", batch=100, copies=1, table="bench_keys"):
        self.mode, self.batch, self.copies, self.table = mode, batch, copies, table

    def start(self, stage, count):
        command = [stage.programs / "floor", stage.uri, "bench", stage.conninfo(), self.mode,
                   str(self.batch), str(count + 1), self.table]
        return [stage.spawn(*command) for _ in range(self.copies)]


class Peer(Contestant):
    def __init__(self, peer, mode):
        self.peer, self.mode = peer, mode

    def run(self, stage, *arguments, **options):
        command = [os.path.join(HERE, "peers/run.sh"), harness.present().directory, self.peer, *arguments]
        return stage.spawn(*command, variables=stage.peer_env, **options)

    def prepare(self, stage):
        if self.peer == "outbox" and self.run(stage, "setup").wait() != 0:
            raise RuntimeError(f"{self.peer}: setup failed")

    def fill(self, stage, count, **mix):
        if self.peer != "celery":
            return stage.fill(count, **mix)
        with self.run(stage, "load", str(count), "10", stdout=subprocess.PIPE, text=True) as loader:
            return int(loader.communicate()[0])

    def start(self, stage, count):
        return [self.run(stage, self.mode)]


class Inboxd(Contestant):
    def __init__(self, workers=2, batch=100, handler="bench", options="{}", daemons=1, queues=("bench",), order="{}",
                 keep="7d", concurrency=1, schema="messaging", commit="at_end", more=""):
        self.workers, self.batch, self.handler, self.options = workers, batch, handler, options
        self.daemons, self.queues, self.order, self.keep = daemons, queues, order, keep
        self.concurrency, self.schema, self.commit, self.more = concurrency, schema, commit, more

    def config(self, stage, i=0):
        options = {"database": {"schema": self.schema, "conninfo": stage.conninfo(port=stage.peer_env["PGPORT"])},
                   "handlers": {"directory": [harness.present().handlers, stage.programs]}}
        return stage.configure(options, name=f"inboxd{i}", text="consumers:\n" + self.consumers())

    def consumers(self):
        return "".join(f"""  {queue}:
    queue: {queue}
    handler: {self.handler}
    commit: {self.commit}
    options: {self.options}
    workers: {self.workers}
    concurrency: {self.concurrency}
    order: {self.order}
    retention: {{keep: {self.keep}}}
    batch: {{max: {self.batch}}}
    {self.more}
""" for queue in self.queues)

    def prepare(self, stage):
        path = self.config(stage)
        stage.drop_inbox(self.schema)
        stage.ctl("migrate", config=path)

    def start(self, stage, count):
        return [stage.start(config=self.config(stage, i)) for i in range(self.daemons)]


class Defaults(Inboxd):
    """It has the default settings, apart from `workers`."""

    def consumers(self):
        return f"  bench: {{queue: bench, handler: {self.handler}, options: {self.options}, workers: {self.workers}}}\n"


class CeleryTasks(Inboxd):
    """Runs the application of the peer `celery` with real commits, and with as many processes as Celery starts."""
    peer = Peer("celery", "worker")

    def config(self, stage, i=0):
        options = {"command": ["/usr/bin/python3", "-B", "-m", "inboxd.celery", "-A", "orders", "worker",
                               "--without-mingle"],
                   "directory": f"{HERE}/peers/celery", "long_running": True,
                   "environment": {"PYTHONPATH": harness.ROOT / "src/adapters/python", "BENCH_HAS_INBOX": "1",
                                   **{name: value for name, value in stage.peer_env.items() if "BENCH" in name}}}
        return stage.configure({"consumers": {"bench": {
            "queue": "bench", "key": ["first:header:inboxd-id|header:id", "header:retries"],
            "on_missing_key": "process", "not_before": "header:eta", "unprotected": "allow",
            "workers": os.cpu_count(), "handler": "exec", "commit": "real",
            "outbox": True, "options": options}}})

    def fill(self, stage, count, **mix):
        return self.peer.fill(stage, count, **mix)


class Large(Inboxd):
    """Its inbox has many keys, which came in the last hour, and keeps them from turn to turn."""

    def __init__(self, stage, rows):
        super().__init__(schema="bench_large")
        super().prepare(stage)
        stage.begin("classic")
        processes = self.start(stage, 0)
        until(lambda: stage.row("SELECT EXISTS (SELECT FROM bench_large.consumer WHERE id = 1)")[0])
        end(processes)
        # These keys are spread as evenly as random ones, but in order, which fills an index quickly.  Random keys leave
        # its pages 70 % full on average.
        key = f"substr(int8send(i * ((1::bigint << 56) / {rows})), 2) || int8send(hashint8extended(i, 0)) || '\\x00'"
        stage.sql("ALTER INDEX bench_large.inbox_pkey SET (fillfactor = 70); INSERT INTO bench_large.inbox "
                  f"SELECT now() - random() * interval '1 hour', 1, '\\x02' || {key}, '\\x01' || {key} "
                  f"FROM (SELECT generate_series(0, {rows} - 1) OFFSET 0) s (i); "
                  "ALTER INDEX bench_large.inbox_pkey RESET (fillfactor)")
        stage.sql("VACUUM ANALYZE bench_large.inbox")

    def prepare(self, stage):
        pass

    def advice(self, stage):
        doctor = stage.ctl("doctor", "--json", config=self.config(stage), status=None)
        return [f"{found['text']}: {found.get('next')}" for found in json.loads(doctor.stdout)
                if found["check"] == "size"]


class Due(Inboxd):
    """Its messages are parked before the turn, and are all due."""

    def fill(self, stage, count, **mix):
        """A daemon stores the messages for a group that never gets its turn.  Then the group is removed."""
        expected, storing = stage.fill(count, **mix), Inboxd(more="group: {by: json:/none}", **SQL)
        stage.sql("INSERT INTO messaging.group_limit VALUES (1, '', now() + interval '1 day', 0, 0)")
        processes = storing.start(stage, count)
        until(lambda: stage.count("messaging.parked") == expected, 0.2)
        end(processes)
        stage.sql("UPDATE messaging.parked SET group_name = NULL; "
                  "UPDATE messaging.rules SET definition = definition - 'group'")
        stage.sql("VACUUM FULL ANALYZE messaging.parked")
        return expected


class Routed(Inboxd):
    """Fifty kinds of messages that come in turn: the even ones for the handler sql, the odd ones for another table."""

    def __init__(self, odd):
        super().__init__(handler="sql")
        self.odd = odd

    def config(self, stage, i=0):
        path = super().config(stage, i)
        even = f"{{options: {SQL_OPTIONS.replace('bench_row', 'bench_other_row')}}}"
        with open(path, "a", encoding="utf-8") as f:
            f.write("    route: json:/e\n    routes:\n")
            f.writelines(f"      {kind}: {self.odd if kind % 2 else even}\n" for kind in range(50))
        return path


class ByHand(Contestant):
    """The program of `handler: exec` without inboxd, and without a queue: messages are lines of a file."""

    def __init__(self, command):
        self.command = command

    def fill(self, stage, count, **mix):
        with open(os.path.join(stage.directory, "lines"), "w", encoding="ascii") as f:
            for i in range(count):
                key = f"{i:036}"
                order = {"id": key, "account": str(i % 10007), "amount": f"{i % 997}.{i % 100:02}", "sent_us": "0",
                         "note": "a" * 70}
                print(json.dumps({"key": key, "idempotency_key": key, "attempt": 1, "message": {
                    "message_id": key, "body": json.dumps(order)}} if "lines" in self.command else order), file=f)
        return count

    def start(self, stage, count):
        with open(os.path.join(stage.directory, "lines"), encoding="ascii") as lines:
            return [stage.spawn(*self.command, variables=stage.peer_env, stdin=lines, stdout=subprocess.DEVNULL)]


SQL_OPTIONS = ('{statement: "INSERT INTO public.bench_row (id, account, amount, sent_us) VALUES ($1, $2, $3, $4)", '
               "parameters: [json:/id, json:/account, json:/amount, json:/sent_us]}")
ROW_OPTIONS = SQL_OPTIONS.replace("$4)", "$4 + 0::bigint)")  # it is no plain INSERT
SLOW_OPTIONS = SQL_OPTIONS.replace("VALUES ($1, $2, $3, $4)", "SELECT $1, $2, $3, $4 FROM pg_sleep(0.5)")


def until(is_done, every_s=0.02, most_s=DEADLINE_S):
    harness.wait_for(is_done, "the end of the turn", seconds=most_s, every_s=every_s)
    return time.monotonic()


def until_done(stage, processes, expected, queues=("bench",)):
    """Waits until the rows are there, and looks seldom, because looking takes a core from the contestant."""
    def is_done(channel):
        ready = sum(channel.queue_declare(q, passive=True).method.message_count for q in queues)
        return (ready == 0 and stage.rows() >= expected) or all(p.poll() is not None for p in processes)
    stage.with_channel(lambda channel: until(lambda: is_done(channel), 0.2))


def give_out(stage, count):
    """As if somebody had died who held them all."""
    connection = stage.broker()
    channel = connection.channel()
    for _ in range(count):
        channel.basic_get("bench")
    connection.close()


def run(stage, contestant, queue_type, count, queues=("bench",), is_restart=False, checkpoints=True, **mix):
    """One turn of one contestant.  CPU time is in microseconds for a message.  It counts from the second fifth on,
    because starting is no part of a message's cost."""
    stage.forget_slots()
    contestant.prepare(stage)
    stage.begin(queue_type, queues, is_for_backlog=True)
    expected = sum(contestant.fill(stage, count // len(queues), queue=queue, **mix) for queue in queues)
    if is_restart:
        give_out(stage, count)
    if checkpoints:
        stage.sql("CHECKPOINT")
    processes = contestant.start(stage, count)
    try:
        until(lambda: stage.rows() > expected // 5, 0.04)
        first_cpu, servers = cpu_s(processes), stage.server_cpu()
        rest, sessions = count * (1 - stage.rows() / (expected + 1)), stage.sessions()
        until_done(stage, processes, expected, queues)
        result = {"cpu": (cpu_s(processes) - first_cpu) * 1e6 / rest,
                  "memory": memory_mib(processes), "sessions": sessions,
                  **{name: (now - servers[name]) * 1e6 / rest for name, now in stage.server_cpu().items()}}
        until(lambda: not any(map(stage.queued, queues)))  # The last acknowledgements have come.
    finally:
        end(processes)
    rows, ids = stage.effects()
    left = stage.left(queues)
    if rows != expected or (ids != expected and len(queues) == 1) or left != 0:
        raise RuntimeError(f"{expected} ids sent, {rows} rows, {ids} ids, {left} messages left")
    return {"rate": stage.rows_per_second(rows) * count / rows, **result}


def run_calls(stage, contestant, count):
    """A turn in which each message is a request to an endpoint that takes 100 ms.  The endpoint writes the rows."""
    with Peer("node", "endpoint").run(stage, "endpoint", stdout=subprocess.PIPE, text=True) as endpoint:
        try:
            stage.peer_env["BENCH_ENDPOINT"] = stage.environment["BENCH_ENDPOINT"] = endpoint.stdout.readline().strip()
            return run(stage, contestant, "classic", count, percent=0)
        finally:
            endpoint.terminate()


@contextlib.contextmanager
def distant(stage, distance_us):
    """Contestants that start meanwhile reach the database through a forwarder with this delay."""
    port = stage.peer_env["PGPORT"]
    command = [stage.programs / "distance", port, str(distance_us)]
    with stage.spawn(*command, stdout=subprocess.PIPE, text=True) as distance:
        try:
            if distance_us != 0:
                stage.peer_env["PGPORT"] = distance.stdout.readline().strip()
            yield
        finally:
            stage.peer_env["PGPORT"] = port
            distance.terminate()


def run_far(stage, contestant, count, distance_us, **mix):
    """A turn in which a round trip to the database takes so much longer."""
    with distant(stage, distance_us):
        return run(stage, contestant, "classic", count, **mix)


def run_hot(stage, contestant, count, distance_us, **mix):
    """A turn in which each message inserts a row and updates one of 100."""
    result = run_far(stage, contestant, count, distance_us, **mix)
    if not stage.row("SELECT (SELECT sum(balance) FROM bench_account) = (SELECT sum(amount) FROM bench_row)")[0]:
        raise RuntimeError("the balances are not the sum of the rows")
    return result


def run_slow_commits(stage, contestant, count):
    """A turn in which each flush takes 100 ms, as with a throttled disk or a distant standby."""
    stage.sql(f"ALTER ROLE {stage.name} SET commit_delay = 100000; ALTER ROLE {stage.name} SET commit_siblings = 0")
    try:
        return run(stage, contestant, "classic", count)
    finally:
        stage.sql(f"ALTER ROLE {stage.name} RESET ALL")


def run_tasks(stage, contestant, count):
    """A turn in which each task of Celery takes 10 ms."""
    stage.peer_env["BENCH_TASK_S"] = "0.01"
    try:
        return run(stage, contestant, "classic", count)
    finally:
        del stage.peer_env["BENCH_TASK_S"]


def latency(stage, contestant, rate, seconds=2):
    contestant.prepare(stage)
    stage.begin("classic")
    processes = contestant.start(stage, rate * (seconds + 1))
    try:
        stage.with_channel(lambda channel: until(lambda: channel.queue_declare("bench", passive=True).method.consumer_count))
        begin_us = int(time.time() * 1e6) + 1000000  # the first second is for plans and pages
        until_done(stage, processes, stage.fill(rate * (seconds + 1), percent=0, rate=rate))
    finally:
        end(processes)
    return dict(zip(("p50", "p99"), stage.latencies_ms((begin_us, int(time.time() * 1e6)))))


class Outbox(Inboxd):
    """No consumer: what is in the outbox is published."""

    def config(self, stage, i=0):
        return stage.configure({"database": {"schema": self.schema, "outbox": True}})


def publish_outbox(stage, count, size=200):
    """From the taking of the first message to the deletion of the last row."""
    c = Outbox()
    c.prepare(stage)
    stage.begin("classic")
    stage.sql("SELECT count(messaging.publish('', 'bench', rpad('{\"id\":\"' || gen_random_uuid() || "
              f"'\",\"note\":\"', {size - 2}, 'a') || '\"}}')) FROM generate_series(1, {count})")
    stage.sql("VACUUM ANALYZE messaging.outbox")
    stage.sql("CHECKPOINT")
    processes = c.start(stage, count)
    try:
        begin = until(lambda: stage.row("SELECT EXISTS (SELECT FROM messaging.outbox_lease)")[0])
        end_at = until(lambda: not stage.row("SELECT EXISTS (SELECT FROM messaging.outbox)")[0])
    finally:
        end(processes)
    if stage.left() != count:
        raise RuntimeError(f"outbox: {count} rows, {stage.left()} messages")
    return {"rate": count / (end_at - begin)}


def publish_from_memory(stage, count):
    stage.begin("classic")
    begin = time.monotonic()
    stage.fill(count, percent=0)
    return {"rate": count / (time.monotonic() - begin)}


# ---- who runs, and what is compared -------------------------------------------------------------------------

LEAST, MOST, TURN_S = 16000, 40000, 1.4  # a turn has as many messages as the floor handles in this time
BACKLOG = 100000
SQL = {"handler": "sql", "options": SQL_OPTIONS}
HISTORY = "history: {keep: 30d, search: {order: json:/id}}"
PROGRAM = ["/usr/bin/python3", os.path.join(HERE, "program.py")]
ONCE = {"workers": 1, "handler": "exec", "options": json.dumps({"command": PROGRAM})}
LONG = {**ONCE, "options": json.dumps({"command": PROGRAM + ["lines"], "long_running": True})}
BATCHED = ["Go, batched, set-based", "Node, batched, set-based"]
SINGLES = ["Go, 10 connections"]
CALLS = ["inboxd, concurrency 500", "Node, 500 in flight"]
HOT = {"hot, near": 0, "hot, 1 ms": 1000}  # sections, and their distances in microseconds
QUICK = "^(classic|quorum): (floor|inboxd|inboxd, sql|Go, batched, set-based|Go, 10 connections)$|at 200/s"


def turns(fast):
    """Yields section, name, what runs a turn, and how many rounds it has.  Turns that are compared stand together.
    fast: the number of messages for a quick contestant."""
    slow = 5000  # a fifth of them is more than these contestants hold

    def queue(section, name, contestant, count=fast, rounds=ROUNDS, **more):
        queue_type = "quorum" if section == "quorum" else "classic"
        return section, name, functools.partial(run, contestant=contestant, queue_type=queue_type, count=count, **more), rounds

    for section in "quorum", "classic":
        # These two are slower than the other clients of their kind.
        yield queue(section, "Node, 10 connections", Peer("node", "pool"), slow, rounds=1)
        yield queue(section, "Go, batched", Peer("go", "batch"), rounds=1)
        yield queue(section, SINGLES[0], Peer("go", "pool"), slow)
        if section == "classic":
            yield queue(section, "inboxd, batch 1, 10 workers", Inboxd(workers=10, batch=1), slow)
        yield queue(section, BATCHED[1], Peer("node", "batch"))
        yield queue(section, BATCHED[0], Peer("go", "sets"))
        yield queue(section, "inboxd, sql, history", Inboxd(more=HISTORY, **SQL))
        yield queue(section, "inboxd, sql", Inboxd(**SQL))
        yield queue(section, "inboxd, routes: sql", Routed(f"{{options: {SQL_OPTIONS}}}"))
        yield queue(section, "inboxd, routes: sql and C", Routed("{handler: bench}"))
        yield queue(section, "floor", Floor())
        yield queue(section, "inboxd", Inboxd())
    yield queue("classic", "inboxd, 2 daemons", Inboxd(daemons=2))
    yield queue("classic", "inboxd, 4 workers", Inboxd(workers=4))
    yield queue("classic", "floor, set-based, one round trip", Floor("trip"))
    yield queue("classic", "inboxd, order by entity", Inboxd(workers=4, order="{entity: json:/e}"))
    yield queue("classic", "inboxd, order by version", Inboxd(workers=4, order="{entity: json:/e, version: json:/v}"))
    yield queue("classic", "inboxd, 1 % fail", Inboxd(), percent=0, failing=10)
    yield queue("classic", "inboxd, no duplicates", Inboxd(), percent=0)
    yield queue("classic", "inboxd, 50 % duplicates", Inboxd(), percent=50)
    yield queue("quorum", "floor, set-based", Floor("set"))
    yield queue("quorum", "floor, set-based, one round trip", Floor("trip"))
    for workers in 1, 2:
        yield queue("waiting", f"delivered, workers {workers}", Inboxd(workers, **SQL), BACKLOG, rounds=3, percent=0)
        yield queue("waiting", f"due, workers {workers}", Due(workers, **SQL), BACKLOG, rounds=3, percent=0)
    for name, source in ("50 groups", "json:/e"), ("100 000 groups", "json:/id"):
        grouped = Inboxd(more=f"group: {{by: {source}, concurrency: 2, rate: 10000/s}}", **SQL)
        yield queue("waiting", name, grouped, BACKLOG, rounds=3, percent=0)
    yield queue("classic", "floor, waits for each row, 2 copies", Floor("wait", copies=2))
    yield queue("classic", "inboxd, waits for each row", Inboxd(options="{wait: true}"))
    yield queue("classic", "inboxd, waits for each row, with resets", Inboxd(options="{wait: true, cast: true}"))
    for rate in 200, 2000:
        for name, contestant in ("floor", Floor()), ("inboxd", Inboxd()):
            yield f"at {rate}/s", name, functools.partial(latency, contestant=contestant, rate=rate), ROUNDS
    loop = f'while read -r line; do printf %s "$line" | {" ".join(PROGRAM)} || exit; done'
    for name, contestant, count in (
            ("long-running, singly", Inboxd(batch=1, **LONG), 2000),
            ("long-running, by hand", ByHand(PROGRAM + ["lines", "own-key"]), 2000),
            ("long-running, real commits", Inboxd(batch=1, commit="real", **LONG), 2000),
            ("long-running, in batches", Inboxd(**LONG), 2000),
            ("a start for each, shell loop", ByHand(["sh", "-c", loop]), 30),
            ("a start for each", Inboxd(**ONCE), 30)):
        yield queue("program", name, contestant, count, percent=0)
    by_hand, real = ByHand(PROGRAM + ["lines", "own-key"]), Inboxd(batch=1, commit="real", **LONG)
    for name, contestant, count, distance_us in (
            ("long-running, by hand, forwarded", by_hand, 2000, 1),
            ("long-running, by hand, 0.2 ms", by_hand, 1000, 200),
            ("long-running, real commits, 0.2 ms", real, 1000, 200)):
        yield "program", name, functools.partial(
            run_far, contestant=contestant, count=count, distance_us=distance_us, percent=0), ROUNDS
    for name, contestant in (
            (CALLS[0], Inboxd(workers=1, concurrency=500, handler="http", options='{url: "${BENCH_ENDPOINT}"}')),
            (CALLS[1], Peer("node", "calls"))):
        yield "calls", name, functools.partial(run_calls, contestant=contestant, count=LEAST), ROUNDS
    for section, distance_us in HOT.items():
        for name, contestant, count in (("inboxd", Inboxd(options="{hot: true}"), LEAST),
                                        (SINGLES[0], Peer("go", "hot"), slow)):
            yield section, name, functools.partial(
                run_hot, contestant=contestant, count=count, distance_us=distance_us), ROUNDS
    for name, contestant in ("real commits", CeleryTasks()), ("Celery's worker", CeleryTasks.peer):
        yield "tasks", name, functools.partial(run_tasks, contestant=contestant, count=150), ROUNDS
    for name, contestant in ("an INSERT", Defaults()), ("an UPDATE and an INSERT", Defaults(options="{hot: true}")):
        yield "defaults", f"slow commits, {name}", functools.partial(
            run_slow_commits, contestant=contestant, count=3000), 3
    yield "outbox", "published from memory", functools.partial(publish_from_memory, count=fast), ROUNDS
    yield "outbox", "inboxd", functools.partial(publish_outbox, count=fast), ROUNDS

    # For the picture only.
    queues = tuple(f"bench{i}" for i in range(16))
    for name, contestant, count, more in (
            ("floor, index on age", Floor(table="bench_aged_keys"), fast, {}),
            ("inboxd, sql, row by row", Inboxd(handler="sql", options=ROW_OPTIONS), fast, {}),
            ("inboxd, 1 worker", Inboxd(workers=1), fast, {}),
            ("inboxd, 16 consumers", Inboxd(workers=1, queues=queues), fast, {"queues": queues}),
            ("inboxd, bodies of 1 MiB", Inboxd(), 300, {"size": 1 << 20}),
            ("inboxd, 8 workers, 0.5 s each, redelivered", Inboxd(workers=8, handler="sql", options=SLOW_OPTIONS), 52,
             {"is_restart": True, "percent": 0}),
            ("Go, claim and row in one statement", Peer("go", "one"), slow, {}),
            ("Node, claim and row in one statement", Peer("node", "one"), slow, {}),
            ("Python, pika and psycopg2", Peer("python", "pika"), 2000, {}),
            ("Celery, acks_late", Peer("celery", "worker"), 2000, {}),
            ("pg-transactional-outbox, polling", Peer("outbox", "polling"), 600, {}),
            ("pg-transactional-outbox, replication", Peer("outbox", "replication"), 600, {}),
            ("amqp-consume and psql", Peer("shell", "psql"), 120, {})):
        yield queue("classic", name, contestant, count, rounds=1, **more)


def comparisons():
    """Yields section, who, against the best of whom, and by which figure.  others.py has the targets."""
    for section in "classic", "quorum":
        yield section, "inboxd", ["floor"], "rate"
        yield section, "inboxd, sql", ["floor"], "rate"
        yield section, "inboxd, sql", BATCHED, "rate"
        yield section, "inboxd, sql", SINGLES, "rate"
        yield section, "inboxd, sql, history", ["inboxd, sql"], "rate"
        yield section, "inboxd, routes: sql", ["inboxd, sql"], "rate"
        yield section, "inboxd, routes: sql and C", ["inboxd, sql"], "rate"
        yield section, "inboxd", [], "cpu"
        yield section, "inboxd", [], "memory"
    yield "classic", "inboxd, waits for each row", ["floor, waits for each row, 2 copies"], "rate"
    yield "classic", "inboxd, waits for each row, with resets", ["floor, waits for each row, 2 copies"], "rate"
    for workers in 1, 2:
        yield "waiting", f"due, workers {workers}", [f"delivered, workers {workers}"], "rate"
    yield "waiting", "100 000 groups", ["50 groups"], "postgres"
    for section in HOT:
        yield section, "inboxd", SINGLES, "rate"
    yield "classic", "inboxd, batch 1, 10 workers", SINGLES, "rate"
    yield "classic", "inboxd, 50 % duplicates", ["inboxd, no duplicates"], "rate"
    yield "classic", "inboxd, 1 % fail", ["inboxd, no duplicates"], "rate"
    yield "classic", "inboxd, 2 daemons", ["inboxd"], "rate"
    yield "classic", "inboxd, 4 workers", ["inboxd"], "rate"
    yield "classic", "inboxd, order by entity", ["inboxd, 4 workers"], "rate"
    yield "classic", "inboxd, order by version", ["inboxd, 4 workers"], "rate"
    yield "classic", "floor, set-based, one round trip", ["floor"], "rate"
    for figure in "rate", "postgres":
        yield "quorum", "floor, set-based, one round trip", ["floor, set-based"], figure
    yield "quorum", "inboxd, sql", ["floor, set-based"], "postgres"
    for figure in "p50", "p99":
        yield "at 200/s", "inboxd", ["floor"], figure
        yield "at 2000/s", "inboxd", ["floor"], figure
    yield "program", "long-running, singly", ["long-running, by hand"], "rate"
    yield "program", "long-running, real commits", ["long-running, by hand"], "rate"
    yield "program", "long-running, real commits", ["long-running, by hand, forwarded"], "rate"
    yield "program", "long-running, real commits, 0.2 ms", ["long-running, by hand, 0.2 ms"], "rate"
    yield "program", "long-running, in batches", ["long-running, by hand"], "rate"
    yield "program", "a start for each", ["a start for each, shell loop"], "rate"
    yield "tasks", "real commits", ["Celery's worker"], "rate"
    yield "calls", CALLS[0], CALLS[1:], "rate"
    yield "calls", CALLS[0], [], "sessions"
    yield "calls", CALLS[0], [], "memory"
    yield "outbox", "inboxd", ["published from memory"], "rate"


def play(stage, pattern, most_rounds):
    """The results of all rounds, by section and name.  Every other round goes backwards, so nobody is always first."""
    fast = max(LEAST, min(MOST, int(run(stage, Floor(), "classic", MOST)["rate"] * TURN_S) // 1600 * 1600))
    print(f"{fast} messages for a turn")
    chosen = [turn for turn in turns(fast) if re.search(pattern, f"{turn[0]}: {turn[1]}")]
    runs = {turn[:2]: [] for turn in chosen}
    for i in range(most_rounds):
        for section, name, play_turn, rounds in chosen[::-1] if i % 2 else chosen:
            if i < rounds:
                print(f"  {section}: {name}:", end="", file=sys.stderr, flush=True)
                runs[section, name].append(play_turn(stage))
                print("".join(f"  {k} {v:.2f}" for k, v in runs[section, name][-1].items()), file=sys.stderr)
    return runs


def judge(runs):
    def median(section, name, figure):
        return statistics.median(result[figure] for result in runs[section, name])

    for section, name, others, figure in comparisons():
        known = [other for other in others if (section, other) in runs]
        if (section, name) not in runs or (others and not known):
            continue
        values = [result[figure] for result in runs[section, name]]
        if known:
            best = max(known, key=functools.partial(median, section, figure=figure))
            values = [value / result[figure] for value, result in zip(values, runs[section, best])]
            name += f" / {best}"
        value = statistics.median(values)
        yield {"what": f"{section}: {name}: {figure}", "value": value, "least": min(values), "most": max(values)}


def table(runs, lines):
    columns = {"rate": ("messages/s", 0), "cpu": ("own us", 1), "postgres": ("PG us", 1), "broker": ("broker us", 1),
               "memory": ("MiB", 1), "sessions": ("sessions", 0), "p50": ("p50 ms", 2), "p99": ("p99 ms", 2)}
    yield f"{'medians; us: CPU time for one message':54}" + "".join(f"{head:>11}" for head, _ in columns.values())
    for (section, name), results in sorted(runs.items(), key=lambda item: item[0][0]):
        yield (f"{section:10}{name:44}" + "".join(
            f"{statistics.median(r[figure] for r in results):11.{digits}f}" if figure in results[0] else " " * 11
            for figure, (_, digits) in columns.items())).rstrip()
    yield ""
    for line in lines:
        yield f"{line['what']:76}{line['value']:6.2f}  ({line['least']:.2f} to {line['most']:.2f})"


def inbox_rows(stage, names, seconds, rows=0):
    sys.stdout.flush()
    subprocess.run([stage.programs / "inbox_rows", stage.admin_conninfo, str(seconds), str(rows),
                    *names], check=True)


def large(stage, rows, is_sized):
    """From queue to commit, in pairs of turns.  A checkpoint makes the next claims slow, so the pairs go on for a whole
    interval between two of them.  is_sized: the server is said to follow the advice of doctor."""
    print(*stage.row("SELECT 'shared_buffers', current_setting('shared_buffers'), 'max_wal_size', "
                     "current_setting('max_wal_size')"))
    contestants, pairs = {"empty": Inboxd(), "large": Large(stage, rows)}, []
    advice = contestants["large"].advice(stage)
    print(*advice or ["doctor has no advice"], sep="\n", flush=True)
    if is_sized and advice:
        raise RuntimeError("BENCH_SETTINGS does not follow the advice")
    stage.sql("CHECKPOINT")
    end_at = time.monotonic() + int(stage.row("SELECT setting FROM pg_settings WHERE name = 'checkpoint_timeout'")[0])
    for i in itertools.takewhile(lambda _: time.monotonic() < end_at, itertools.count()):
        pairs.append({name: run(stage, contestants[name], "classic", MOST, checkpoints=False, first=i * MOST)["rate"]
                      for name in sorted(contestants, reverse=i % 2 == 1)})
        print(f"  empty {pairs[-1]['empty']:.0f}, large {pairs[-1]['large']:.0f} messages/s", file=sys.stderr)
    if stage.row("SELECT max(consumer) FROM bench_large.inbox")[0] != 1:
        raise RuntimeError("the new keys are not among the old ones")
    ratios = [pair["large"] / pair["empty"] for pair in pairs]
    print(f"{rows} random keys / empty: rate {statistics.median(ratios):.2f}  ({min(ratios):.2f} to {max(ratios):.2f}, "
          f"{len(ratios)} pairs){'  >= 0.85' if is_sized else ''}"
          f"{'  MISSED' if is_sized and statistics.median(ratios) < 0.85 else ''}")
    stage.drop_inbox("bench_large")
    if not is_sized:
        print("\nclaims alone:")
        inbox_rows(stage, ["inboxd", "by-time", "narrow", "two"], 20, rows)


def steal_meter():
    """Returns a function that says what percentage of the CPU time from now on the host of a virtual machine has given
    to others.  Much of it makes all figures unsteady."""
    def ticks():
        with open("/proc/stat", encoding="ascii") as f:
            return int(f.readline().split()[8])
    begin, first = time.monotonic(), ticks()
    return lambda: 100 * (ticks() - first) / TICK / os.cpu_count() / (time.monotonic() - begin)


def machine():
    with open("/proc/cpuinfo", encoding="utf-8") as f:
        models = [line.split(":", 1)[1].strip() for line in f if line.startswith("model name")]
    return f"{len(models)} x {models[0] if models else platform.machine()}, Linux {platform.release()}"


# ---- measurements by themselves -----------------------------------------------------------------------------


def delivery_buckets(stage, c):
    """The histogram of the daemon that runs: for each bound in ms, how many messages were quicker."""
    text = stage.ctl("metrics", config=c.config(stage)).stdout
    return collections.Counter(
        {float(bound) * 1000: int(n) for bound, n in re.findall(r'inboxd_delivery_seconds_bucket.*le="(.*)"} (.*)', text)})


def p99_of(histogram):
    """As Prometheus estimates it."""
    buckets = sorted(histogram.items())
    rank = 0.99 * buckets[-1][1]
    (low, below), (high, n) = next(pair for pair in zip([(0, 0), *buckets], buckets) if pair[1][1] >= rank)
    return low + (high - low) * (rank - below) / (n - below)


def retention_windows(stage, c, rows):
    """Lets the janitor work and wait in turns, until it has deleted the rows.  Yields for each window of time whether
    the inbox was left alone, the window in microseconds, and the histogram of its messages."""
    def forgotten():
        status = stage.ctl("status", "--json", config=c.config(stage)).stdout
        return json.loads(status)["consumers"][0]["forgotten"]

    def vacuums():
        return stage.row("SELECT autovacuum_count + autoanalyze_count, relid IN (SELECT relid FROM pg_stat_progress_vacuum "
                         "UNION SELECT relid FROM pg_stat_progress_analyze) FROM pg_stat_user_tables "
                         "WHERE relid = 'messaging.inbox'::regclass")

    def window(seconds):
        first, begin = delivery_buckets(stage, c), time.time()
        time.sleep(seconds)
        return (int(begin * 1e6), int(time.time() * 1e6)), delivery_buckets(stage, c) - first

    while forgotten() < rows:
        # The janitor finds its lock taken, and rests until its next sweep.  A vacuum comes from the deleting, so
        # a window with one is not quiet.
        stage.sql("SELECT pg_advisory_lock(hashtext('{1}'), 'messaging.inbox'::regclass::integer)")
        time.sleep(2)
        count, measured = vacuums()[0], window(11)
        if vacuums() == (count, False):
            yield (True, *measured)
        before = forgotten()
        stage.sql("SELECT pg_advisory_unlock_all()")
        until(lambda: forgotten() != before or before == rows, 0.5)
        measured = window(30)
        if forgotten() < rows:
            yield (False, *measured)


def retention(stage, rows):
    """What old keys cost 500 messages a second while they are deleted.  The speed of a machine changes from minute to
    minute, so times with and without deleting are interleaved."""
    c = Inboxd()
    c.prepare(stage)
    stage.begin("classic")
    stage.sql("INSERT INTO messaging.inbox SELECT now() - interval '8 days', 1, '\\x02' || uuid_send(gen_random_uuid()), "
              f"'\\x01' || uuid_send(gen_random_uuid()) FROM generate_series(1, {rows})")
    stage.sql("VACUUM ANALYZE messaging.inbox")
    stage.sql("CHECKPOINT")
    processes = [*c.start(stage, 0), stage.load(500 * RETENTION_S, percent=0, rate=500)]
    try:
        until(stage.rows)
        time.sleep(2)  # for plans and pages
        windows = list(retention_windows(stage, c, rows))
    finally:
        end(processes)
    columns = []
    for is_quiet in True, False:
        chosen = [w for w in windows if w[0] == is_quiet]
        p50, p99 = stage.latencies_ms(*(w[1] for w in chosen))
        columns.append((p99_of(sum((w[2] for w in chosen), collections.Counter())), p99, p50,
                        sum(w[1][1] - w[1][0] for w in chosen) / 1e6))
    print(f"{rows} rows deleted beside 500 messages a second")
    print(f"{'':32}{'without':>9}{'with':>9}{'ratio':>9}")
    for what, quiet, busy in zip(("p99 from delivery to ack, ms", "p99 from publish to commit, ms",
                                  "p50 from publish to commit, ms", "measured for, s"), *columns):
        print(f"{what:32}{quiet:9.2f}{busy:9.2f}" + (f"{busy / quiet:9.2f}" if what.endswith("ms") else ""))
    print("target for p99: below 1.5.  The first is estimated from the daemon's histogram; the second is exact.")


def memory(stage, count):
    """Whether memory stays as it is over many messages: by the queue filled again and again."""
    c = Inboxd()
    c.prepare(stage)
    stage.begin("classic")
    processes = c.start(stage, count)
    sent = 0
    try:
        while sent < count:
            part = min(100000, count - sent)
            stage.sql("TRUNCATE bench_row")
            stage.sql("TRUNCATE messaging.inbox CASCADE")
            expected = stage.fill(part)
            until_done(stage, processes, expected)
            sent += part
            print(f"{sent} messages: {memory_mib(processes):.1f} MiB", flush=True)
    finally:
        end(processes)


def search(stage, rows):
    """How long inboxctl takes to find one value.  Copies of a real record fill as many partitions as a history has."""
    c = Inboxd(more=HISTORY, **SQL)
    run(stage, c, "classic", LEAST)
    stage.sql("CREATE TEMP TABLE one AS TABLE messaging.history LIMIT 1")
    for part in range(8):
        stage.sql(f"""CREATE TABLE messaging.part{part} () INHERITS (messaging.history);
            INSERT INTO messaging.part{part} (id, at, finished_at, expires_at, consumer, attempts, outcome, key, terms,
              properties, body)
            SELECT -n, at - n * interval '1 ms', at, expires_at, consumer, 1, outcome, '\\x01' || n::text::bytea,
              ARRAY[':key=' || n, 'order=' || n], properties, body
            FROM one, generate_series({part * rows // 8 + 1}, {(part + 1) * rows // 8}) n""")
        for definition, in stage.sql("SELECT indexdef FROM pg_indexes WHERE tablename = 'history'"):
            stage.sql(re.sub(r"\w+ ON messaging.history", f"ON messaging.part{part}", definition))
    stage.sql("ANALYZE")
    times, config = [], c.config(stage)
    for order in range(1, rows, rows // 50):
        begin = time.monotonic()
        stage.ctl("find", f"order={order}", config=config)
        times.append(1000 * (time.monotonic() - begin))
    print(f"inboxctl find among {rows} messages, with its start and login: median {statistics.median(times):.0f} ms, "
          f"at most {max(times):.0f} ms  <= 100{'  MISSED' if statistics.median(times) > 100 else ''}")


def main(stack):
    parser = argparse.ArgumentParser()
    parser.add_argument("out")
    parser.add_argument("--quick", action="store_true")
    parser.add_argument("--only", help="a regular expression for \"SECTION: NAME\" of the turns that run")
    parser.add_argument("--large", type=int, help="just this: an inbox with so many keys")
    parser.add_argument("--sized", action="store_true", help="the server follows the advice of doctor for that inbox")
    parser.add_argument("--memory", type=int, help="just this: so many messages, and the memory after each 100 000")
    parser.add_argument("--retention", type=int, help="just this: latency while so many old keys are deleted")
    parser.add_argument("--search", type=int, help="just this: a search in a history of so many messages")
    args = parser.parse_args()
    begin, steal = time.monotonic(), steal_meter()
    stage = stack.enter_context(Stage())
    print(machine())
    if args.memory:
        memory(stage, args.memory)
    elif args.retention:
        retention(stage, args.retention)
    elif args.search:
        search(stage, args.search)
    elif args.large:
        large(stage, args.large, args.sized)
    else:
        runs = play(stage, args.only or (QUICK if args.quick else ""), 2 if args.quick else ROUNDS)
        lines = list(judge(runs))
        print(*table(runs, lines), sep="\n")
        if not args.only and not args.quick:
            print("\nwhat an inbox row costs:")
            inbox_rows(stage, ["inboxd", "by-time", "narrow", "text"], 1)
        with open(args.out, "w", encoding="utf-8") as f:
            json.dump({"machine": machine(), "ratios": lines,
                       "runs": [{"section": s, "name": n, "runs": r} for (s, n), r in runs.items()]}, f, indent=1)
    print(f"took {time.monotonic() - begin:.0f} s; steal time {steal():.0f} %")


if __name__ == "__main__":
    with contextlib.ExitStack() as cleanup:
        main(cleanup)
