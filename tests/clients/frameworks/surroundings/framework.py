# SPDX-License-Identifier: MIT
"""Compares what surrounds the handlers of all three frameworks: logins, variables, processes, sends and kills.

inboxd runs the file that `inboxctl init` prints, unedited, and without the user's variables.  Where init asks, its
example is taken.  A message is a list of steps, which each application here interprets in the same way.
"""
import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import uuid
from pathlib import Path

import celery_versions
import harness
from comparison import OWN, REAL, Framework
from harness.processes import children
from nestjs.releases import RELEASES, install
from stage import PREFIX, Stage

HERE = Path(__file__).parent
SCHEMA = """
CREATE TABLE head (id serial PRIMARY KEY, word text UNIQUE DEFERRABLE INITIALLY DEFERRED);
ALTER SEQUENCE head_id_seq RESTART 101;
CREATE TABLE total AS SELECT 0 AS n"""
NEST_PACKAGES = {"@nestjs/schedule": "12.0.5", "@nestjs/websockets": "12.8.0", "@nestjs/platform-ws": "12.6.3"}


class Worker(Stage):
    acknowledges_early = True

    def __init__(self, side):
        super().__init__()
        self.side, self.notes_file = side, self.directory / "notes"
        self.notes_file.touch()
        self.sql(SCHEMA)
        self.declare("a", "b", "out")
        url, role = self.environment["DATABASE_URL"], self.role("_limited")
        port = self.libpq_variables()["PGPORT"]
        self.environment.update(MODE="live", C_FORCE_ROOT="1", PGPORT=port,
                                OTHER_URL=url.replace(f"//{self.name}:", f"//{role}:").replace(f":{port}/", "/"),
                                DATABASE_URL=f"{url}?application_name=shop", ADAPTER=f"{PREFIX}/share/php/Inboxd")

    def begin(self, queues, **variables):
        self.queues = queues
        self.environment.update(variables, QUEUES=",".join(queues))
        if self.side != OWN:
            printed = self.init(self.framework, *self.command(), cwd=HERE)
            self.configure({"broker": None, "database": None}, text=printed)
            self.notes_file.write_text("")
            self.environment = {**os.environ, "TMPDIR": os.environ["INBOXD_TEST_SHARED"]}
            self.ctl("migrate")
        self.start_worker()

    def start_worker(self):
        self.worker = self.spawn(*self.command(), cwd=HERE) if self.side == OWN else self.start()
        self.finish()

    def send(self, *steps, queue="a", has_id=True):
        body, properties = self.encode(steps, str(uuid.uuid4()), has_id)
        self.publish(queue, body, content_type="application/json", content_encoding="utf-8", **properties)

    def notes(self, word):
        lines = [json.loads(line) for line in self.notes_file.read_text().split("\n")[:-1]]
        return [value for name, value in lines if name == word]

    def finish(self):
        """Waits until a new message of each queue has run.  A dying connection with `noAck` may lose some."""
        for queue in self.queues:
            marker = uuid.uuid4().hex
            self.worker.wait_for(lambda q=queue, m=marker: self.notes(m) or self.send(["note", m], queue=q),
                                 "the last message", every_s=0.3)

    def play(self, *steps):
        """Returns the notes, the rows, and the words that the steps have sent."""
        name = uuid.uuid4().hex
        self.send(*steps, ["note", name])
        self.worker.wait_for(lambda: self.notes(name), "the message")
        self.send(["send", "last"])
        sent = []

        def is_complete():
            sent.extend(re.search(r"<(\w+)>", body.decode())[1] for _, _, body in self.take("out"))
            return "last" in sent
        self.worker.wait_for(is_complete, "the sent messages")
        assert self.side == OWN or not self.parked(), self.parked()
        seen = self.notes("saw"), self.sql("DELETE FROM head RETURNING id, word"), sorted(sent)
        self.notes_file.write_text("")
        return seen


class Celery(Worker):
    framework = "celery"

    def command(self):
        return [celery_versions.SYSTEM_PYTHON, "-m", "celery", "-A", "celery_app", "worker", "--without-mingle",
                "--without-gossip", "-Q", ",".join(self.queues), "-c", self.environment.get("PROCESSES", "1")]

    def encode(self, steps, key, has_id):
        return [[steps], {}, {}], {"headers": {"task": "run", "id": key, **({"retries": 0} if has_id else {})}}


class Nest(Worker):
    framework = "nestjs"

    def __init__(self, side):
        super().__init__(side)
        shutil.copy(HERE / "nest_app.js", self.directory)
        (self.directory / "node_modules").symlink_to(install(next(iter(RELEASES)), NEST_PACKAGES))

    def command(self):
        return ["node", self.directory / "nest_app.js"]

    def encode(self, steps, key, has_id):
        return {"pattern": "run", "data": steps}, {"message_id": key if has_id else None}


class Symfony(Worker):
    framework, acknowledges_early = "symfony", False

    def command(self):
        return ["php", HERE / "symfony_app.php"]

    def encode(self, steps, key, has_id):
        return list(steps), {"message_id": key if has_id else None}


def sql(*statements):
    return [["sql", each] for each in statements]


def write(word):
    return f"INSERT INTO head (word) VALUES ('{word}')"


LASTVAL = ["show", "SELECT lastval()::text"]
STORIES = {
    "a variable": [["variable", "MODE"]],
    "a parameter of the URL": [["show", "SHOW application_name"]],
    "a second role": [["other", "SELECT (current_user::text LIKE '%limited')::text"]],
    "a send before a rollback": [*sql("BEGIN", write("a")), ["send", "declined"], *sql("ROLLBACK")],
    "a send under a row lock": [*sql("BEGIN", "SELECT FROM total FOR UPDATE"), ["send", "due"], *sql("ROLLBACK")],
    "a send before a commit that fails": [*sql("BEGIN", write("a"), write("a")), ["send", "a"], *sql("COMMIT")],
    "a send in a failed transaction": [*sql("BEGIN", write("a"), "SELECT 1 / 0"), ["send", "a"], *sql("ROLLBACK")],
    "a send after a savepoint": [*sql("BEGIN", write("a"), "SAVEPOINT s", write("b")), ["send", "b"],
                                 *sql("ROLLBACK TO s", "COMMIT")],
    "a send before a close": [*sql("BEGIN", write("a")), ["send", "a"]],
    "a close after an error": sql("BEGIN", write("a"), "SELECT 1 / 0"),
    "a session that ends": [*sql("BEGIN", write("a")), ["send", "a"],
                            *sql("SELECT pg_terminate_backend(pg_backend_pid())")],
    "lastval around a commit": [*sql("BEGIN", write("a")), ["send", "a"], LASTVAL, *sql("COMMIT"), LASTVAL],
}


def two_queues(w):
    w.begin("ab")
    for name, steps in STORIES.items():
        yield name, w.play(*steps)
    for queue in "ab" * 20:
        w.send(["add"], ["note", "added"], queue=queue)
    w.worker.wait_for(lambda: len(w.notes("added")) == 40, "the sum")
    yield "a sum", w.value("TABLE total")


def kill(w):
    def tree(pid):
        return [pid, *(each for child in children(pid) for each in tree(child))]

    for pid in tree(w.worker.pid):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    w.worker.wait()
    w.start_worker()


def end_sessions(w):
    w.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = current_user AND "
          "pid <> pg_backend_pid()")


def end_connections(w):
    harness.console(f"""[rabbit_networking:close_connection(P, "test") || P <- rabbit_networking:connections(),
        [{{_, <<"{w.name}">>}}, {{_, C}}] <- [catch rabbit_reader:info(P, [vhost, client_properties])],
        {{<<"product">>, _, N}} <- C, N /= <<"Pika Python Client Library">>]""".replace("\n", ""))


def one_queue(w):
    w.begin("a", PROCESSES="2", JOBS="yes")
    yield "jobs of the start", len(w.notes("started"))
    for fault in (kill, end_sessions, end_connections) * w.acknowledges_early:
        for has_id in True, False:
            name = f"{fault.__name__} after a mail, with{'out' * (not has_id)} an id"
            w.send(["note", name], *sql("SELECT pg_sleep(1.5)"), has_id=has_id)
            w.worker.wait_for(lambda name=name: w.notes(name), "the mail", every_s=0.01)
            fault(w)
            w.finish()
            if w.side != OWN:
                w.settle(w.worker, "a")
            yield name, len(w.notes(name))


def gateway(w):
    """inboxd refuses to consume for it, and leaves it its clients in the process that only publishes."""
    w.environment.update(GATEWAY="yes", QUEUES="a")
    node, main = w.command()
    if w.side != OWN:
        refusal = w.run(w.build.inboxctl, "init", "nestjs", "--", node, main, check=False).stdout
        assert "could not reach the clients of Notices" in refusal, refusal
        w.notes_file.write_text("")
    launcher = [f"{PREFIX}/share/nodejs/inboxd/bin/nestjs.js", "--no-consume"] * (w.side != OWN)
    w.spawn(node, *launcher, main).wait_for(lambda: w.notes("port"), "its port")
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", *w.notes("port"), timeout=60)) as client:
        client.request("GET", "/", headers={"Connection": "Upgrade", "Upgrade": "websocket",
                                            "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "A" * 22 + "=="})
        yield "a client of a gateway", client.getresponse().status == 101


class Subject(Framework):
    versions = ("all",)
    sides = OWN, REAL

    def observe(self, version, side, wanted):
        seen = {}
        for kind in Celery, Nest, Symfony:
            for stories in [two_queues, one_queue] + [gateway] * (kind is Nest):
                if wanted(f"{kind.framework}: {stories.__name__}"):
                    with kind(side) as worker:
                        seen |= {f"{kind.framework}: {name}": value for name, value in stories(worker)}
        for name, value in seen.items():
            expected = 40 if "a sum" in name else 1 if isinstance(value, int) else value
            assert side != OWN or value == expected, (name, value)
        return seen
