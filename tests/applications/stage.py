# SPDX-License-Identifier: MIT
"""A database, a queue and a daemon for one test of an application."""
import os
import signal
import subprocess
import tempfile
import textwrap
import time
import urllib.parse
import uuid

import pika
import psycopg2
import psycopg2.extensions

HERE = os.path.dirname(os.path.abspath(__file__))
# What `make install` has put there.  The tests take programs and adapters from it, never from src/.
PREFIX = os.environ["INBOXD_TEST_PREFIX"]
# Every tutorial application writes an order, and sends a second message whose handler writes a mail.
TABLES = "CREATE TABLE orders (id text, total numeric); CREATE TABLE mails (order_id text)"


def connect(conninfo, **changes):
    connection = psycopg2.connect(conninfo, **changes)
    connection.autocommit = True
    return connection


class Stage:
    """Use it in a `with`, or call close."""

    def __init__(self):
        self.name = self.queue = "app_" + uuid.uuid4().hex[:12]
        self.scratch = tempfile.TemporaryDirectory(prefix="inboxd-app.")
        self.directory = self.scratch.name
        self.config = os.path.join(self.directory, "inboxd.yaml")
        self.amqp_url = os.environ["INBOXD_TEST_AMQP_URI"]
        self.processes, self.queues = [], []
        names = {**psycopg2.extensions.parse_dsn(os.environ["INBOXD_TEST_CONNINFO"]), "dbname": self.name}
        self.conninfo = psycopg2.extensions.make_dsn(**names)
        self.admin = connect(os.environ["INBOXD_TEST_ADMIN_CONNINFO"])
        self.admin.cursor().execute(f"CREATE DATABASE {self.name} OWNER {names['user']}")
        self.db = connect(self.conninfo)
        self.sql(TABLES)
        password = urllib.parse.quote(names["password"])
        # What an application reads.  Under inboxd, DATABASE_URL is another one.
        self.environment = {
            **os.environ, "AMQP_URL": self.amqp_url, "QUEUE": self.queue, "SCRATCH": self.directory,
            "DATABASE_URL": f"postgresql://{names['user']}:{password}@{names['host']}:{names['port']}/{self.name}",
            "PYTHONDONTWRITEBYTECODE": "1"}
        self.declare(self.queue)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        for process in self.processes:
            self.kill(process)
        with self.broker() as connection:
            for queue in self.queues:
                connection.channel().queue_delete(queue)
        self.db.close()
        self.admin.cursor().execute(f"DROP DATABASE {self.name} WITH (FORCE)")
        self.admin.close()
        self.scratch.cleanup()

    def sql(self, text, *values):
        with self.db.cursor() as cursor:
            cursor.execute(text, values or None)
            return cursor.fetchall() if cursor.description is not None else None

    def count(self, table):
        return self.sql(f"SELECT count(*) FROM {table}")[0][0]

    def broker(self):
        return pika.BlockingConnection(pika.URLParameters(self.amqp_url))

    def declare(self, queue):
        self.queues.append(queue)
        with self.broker() as connection:
            connection.channel().queue_declare(queue, durable=True)

    def configure(self, consumer):
        """consumer: its options as YAML, without the queue."""
        with open(self.config, "w", encoding="utf-8") as file:
            file.write(f'broker: {{uri: "{self.amqp_url}"}}\ndatabase: {{conninfo: "{self.conninfo}"}}\n'
                       f'handlers: {{directory: "{PREFIX}/lib/inboxd/handlers"}}\n'
                       f'runtime_directory: "{self.directory}"\nconsumers:\n  app:\n    queue: {self.queue}\n'
                       + textwrap.indent(textwrap.dedent(consumer), "    "))
        self.run(f"{PREFIX}/bin/inboxctl", "-c", self.config, "migrate")

    def run(self, *command, check=True, cwd=None, **variables):
        """Runs a command to its end.  The result has all its output in stdout."""
        done = subprocess.run(command, env={**self.environment, **variables}, cwd=cwd, text=True, timeout=300,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        assert not check or done.returncode == 0, f"{command}: {done.returncode}\n{done.stdout}"
        return done

    def check(self, **variables):
        """As a reload does, this starts the program once."""
        return self.run(f"{PREFIX}/sbin/inboxd", "-c", self.config, "--check", "--connect", check=False, **variables)

    def start(self, *command, cwd=None, **variables):
        """Starts a command whose output goes to the log; by default the daemon."""
        with open(os.path.join(self.directory, "log"), "ab") as log:
            self.processes.append(subprocess.Popen(
                command or [f"{PREFIX}/sbin/inboxd", "-c", self.config], env={**self.environment, **variables},
                cwd=cwd, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True))
        return self.processes[-1]

    @staticmethod
    def kill(process):
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()

    def log(self):
        with open(os.path.join(self.directory, "log"), "a+", encoding="utf-8", errors="replace") as log:
            log.seek(0)
            return log.read()

    def parked(self):
        return self.sql("SELECT state, reason, detail FROM messaging.parked_view ORDER BY id")

    def wait_for(self, condition, seconds=90):
        until = time.monotonic() + seconds
        while not condition():
            assert time.monotonic() < until, f"not within {seconds} s; the log ends with:\n{self.log()[-3000:]}"
            time.sleep(0.05)
