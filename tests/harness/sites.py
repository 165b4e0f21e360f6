# SPDX-License-Identifier: MIT
"""A site is what one test has for itself: a database, a virtual host, a directory, and its daemons."""
import contextlib
import functools
import json
import os
import re
import secrets
import signal
import socket
from pathlib import Path

import pika
import psycopg2.extensions
import yaml

from .builds import present
from .poolers import start_pgbouncer
from .processes import Process, children, run, wait_for
from .servers import administer, connect, console, postgres_program, query


class Daemon(Process):
    """Controls a running inboxd.  Its `ctl` runs inboxctl with the daemon's build and configuration."""

    def wait_until_ready(self):
        """Waits until `inboxctl status` finds all its consumers healthy.  Returns the daemon."""
        self.wait_for(lambda: self.ctl("status", status=None).returncode == 0, "its consumers")
        return self

    def reload(self):
        """Lets the daemon read its configuration again.  Returns whether it has accepted the file."""
        self.wait_for(lambda: children(self.pid), "its start")  # SIGHUP may end a daemon that has no children yet
        known = len(self.log())
        self.send_signal(signal.SIGHUP)
        answers = {"event=reloaded", "event=reload_refused"}
        return "event=reloaded" in self.wait_for(lambda: answers & set(self.log()[known:].split()), "the reload")

    def pids(self, role):
        """Returns the pids of the daemon's processes of a role, such as "worker" or "consumer orders"."""
        found = []
        for pid in children(self.pid):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if Path(f"/proc/{pid}/cmdline").read_text().replace("\0", " ").startswith(f"inboxd: {role} "):
                    found.append(pid)
        return found

    def programs(self):
        """Returns the pids of the programs that the daemon's workers run."""
        return [program for worker in self.pids("worker") for program in children(worker)]


class Site(contextlib.ExitStack):
    """A site is a new database with its owner, a virtual host and a directory, which all have the name `name`.

    close() kills its processes, and removes all but the directory.  Methods use the site's `build` unless they get
    another one, and its `config`, the file inboxd.yaml.  Its processes get the variables in `environment`.
    """
    directories = []  # each site of the current test adds its directory

    def __init__(self, label="site", build=None):
        super().__init__()
        self.name = f"{re.sub('[^a-z]', '_', label.lower())}_{secrets.token_hex(4)}"
        self.build = build or present()
        self.directory = Path(os.environ["INBOXD_TEST_DIR"], self.name)
        self.directory.mkdir(parents=True)
        Site.directories.append(self.directory)
        self.config = self.directory / "inboxd.yaml"
        self.environment = dict(os.environ)
        self.processes = []
        self.on_servers = self.enter_context(contextlib.ExitStack())
        # Roles are dropped after the database.
        self.roles = self.on_servers.enter_context(contextlib.ExitStack())
        self.role("")
        self.create_database()
        self.connection = self.connect()
        self.uri = self.create_virtual_host()

    # ---- the database

    def create_database(self, suffix=""):
        """Returns the name of a new database of the site's owner."""
        administer(f"CREATE DATABASE {self.name}{suffix} OWNER {self.name}")
        self.on_servers.callback(administer, f"DROP DATABASE {self.name}{suffix} WITH (FORCE)")
        return self.name + suffix

    def role(self, suffix):
        """Creates a role that may log in, and returns its name."""
        name = self.name + suffix
        administer(f"SET password_encryption = md5; CREATE ROLE {name} LOGIN PASSWORD %s",
                   os.environ["INBOXD_TEST_PGPASSWORD"])
        self.roles.callback(administer, f"DROP ROLE {name}")
        return name

    def conninfo(self, role=None, **changes):
        return psycopg2.extensions.make_dsn(os.environ["INBOXD_TEST_CONNINFO"],
                                            **{"dbname": self.name, "user": role or self.name, **changes})

    def libpq_variables(self):
        """Returns the variables that let a program connect as the owner without a conninfo."""
        return {"PGUSER": self.name, "PGDATABASE": self.name,
                **{name: os.environ[f"INBOXD_TEST_{name}"] for name in ("PGHOST", "PGPORT", "PGPASSWORD")}}

    def connect(self, role=None, **changes):
        """Opens one more session, of the owner or of another role.  The superuser is postgres."""
        return self.enter_context(contextlib.closing(connect(self.conninfo(role, **changes))))

    def sql(self, statement, *parameters):
        """Returns the rows of a statement that the owner executes."""
        return query(self.connection, statement, *parameters)

    def value(self, statement, *parameters):
        """Returns the only value of a statement."""
        (value,), = self.sql(statement, *parameters)
        return value

    def count(self, table):
        return self.value(f"SELECT count(*) FROM {table}")

    def drop_inbox(self, schema="messaging"):
        """Drops a schema of inboxd, and what the site's daemons remember.  They would refuse a new inbox otherwise."""
        self.sql(f"DROP SCHEMA IF EXISTS {schema} CASCADE")
        for witness in self.directory.glob("*.run/witness.*"):
            witness.unlink()

    def hold_snapshot(self):
        """Holds a snapshot as pg_dump does, in the session that it returns.  Then it leaves so many deleted rows in
        the schema `messaging` that running daemons use floors."""
        holder = self.connect(application_name="a dump")
        query(holder, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT")
        self.sql("""
            INSERT INTO messaging.parked (consumer, rules, state, reason, lane, next_at, fingerprint, queue, exchange,
              routing_key, redelivered, properties, body_size)
            SELECT consumer, id, 'waiting', 'retry', 'awaited', '2001-01-01', '', 'deleted', '', '', false, '', 0
            FROM (SELECT * FROM messaging.rules ORDER BY since DESC LIMIT 1) r, generate_series(1, 600);
            INSERT INTO messaging.outbox (broker, next_at, exchange, routing_key, body)
            SELECT 'default', '2001-01-01', 'deleted', '', '' FROM generate_series(1, 600);
            DELETE FROM messaging.parked WHERE queue = 'deleted';
            DELETE FROM messaging.outbox WHERE exchange = 'deleted'""")
        return holder

    def psql(self, script, status=0):
        """Lets psql execute a script as the owner."""
        return run([postgres_program("psql"), "-Xq", "-v", "ON_ERROR_STOP=1", "-d", self.conninfo()], status,
                   input=script, encoding="utf-8")

    def start_pooler(self, size=20, mode="transaction"):
        """Starts PgBouncer, and returns the owner's conninfo for it."""
        pooler = start_pgbouncer(self, "/usr/sbin/pgbouncer", default_pool_size=size, pool_mode=mode,
                                 server_round_robin=1, ignore_startup_parameters="extra_float_digits,options")
        return self.conninfo(host="127.0.0.1", port=pooler.port)

    # ---- the broker

    def create_virtual_host(self):
        """Creates the site's virtual host, and returns its URI."""
        vhost = f'<<"{self.name}">>'
        console(f'rabbit_vhost:add({vhost}, <<"test">>), rabbit_auth_backend_internal:set_permissions('
                f'<<"inboxd">>, {vhost}, <<".*">>, <<".*">>, <<".*">>, <<"test">>)')
        self.on_servers.callback(console, f'rabbit_vhost:delete({vhost}, <<"test">>)')
        return os.environ["INBOXD_TEST_AMQP_URI"].removesuffix("%2F") + self.name

    def broker(self):
        """Returns a new connection of pika, which the caller closes."""
        return pika.BlockingConnection(pika.URLParameters(self.uri + "?heartbeat=0"))

    @functools.cached_property
    def channel(self):
        """Returns a cached channel with confirms.  After a restart of the broker, drop it by `del site.channel`."""
        connection = self.broker()

        @self.callback
        def close():
            with contextlib.suppress(pika.exceptions.AMQPError):
                connection.close()
        channel = connection.channel()
        channel.confirm_delivery()
        return channel

    def declare(self, *queues, **arguments):
        for queue in queues:
            self.channel.queue_declare(queue, durable=True, arguments=arguments)

    def bind(self, queue, exchange, routing_key="#", kind="topic"):
        """Declares a queue and an exchange, and binds the queue to the exchange."""
        self.declare(queue)
        self.channel.exchange_declare(exchange, kind)
        self.channel.queue_bind(queue, exchange, routing_key)

    def publish(self, routing_key, body, exchange="", **properties):
        """Sends a message, and waits until a queue has it.  A body that is neither text nor bytes is sent as JSON."""
        body = body if isinstance(body, (str, bytes)) else json.dumps(body)
        self.channel.basic_publish(exchange, routing_key, body, pika.BasicProperties(**properties), mandatory=True)

    def take(self, queue):
        """Empties a queue, and returns (method, properties, body) of each message."""
        messages = []
        while (message := self.channel.basic_get(queue, auto_ack=True))[0]:
            messages.append(message)
        return messages

    def queued(self, queue):
        """Counts the messages of a classic or quorum queue that are not acknowledged, delivered or not."""
        vhost = pika.URLParameters(self.uri).virtual_host
        # The usual statistics of a quorum queue are some seconds old.
        return int(console(
            f'{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"{vhost}">>, queue, <<"{queue}">>)), '
            "case amqqueue:get_type(Q) of rabbit_quorum_queue -> "
            "{ok, N, _} = ra:consistent_query(amqqueue:get_pid(Q), fun rabbit_fifo:query_messages_total/1), N; "
            "_ -> [{messages, N}] = rabbit_amqqueue:info(Q, [messages]), N end"))

    def settle(self, daemon, *queues):
        """Waits until all messages of these queues are acknowledged: done, or parked in any state."""
        assert queues, "settle() takes a daemon and at least one queue"
        for queue in sorted(set(queues)):
            daemon.wait_for(lambda: self.queued(queue) == 0, f"an empty queue {queue}")

    # ---- inboxd and other programs

    def configure(self, options, build=None, name="inboxd", role=None, text=""):
        """Writes NAME.yaml and returns its path.

        `options` are added to this site's servers and the build's handlers; None leaves one of those out.  `text` is
        further YAML.
        """
        runtime = self.directory / f"{name}.run"
        runtime.mkdir(exist_ok=True)
        config = {"broker": {"uri": self.uri}, "database": {"conninfo": self.conninfo(role)},
                  "handlers": {"directory": str((build or self.build).handlers)}, "runtime_directory": str(runtime)}
        # The options pass through JSON, because YAML would write a value that occurs twice as an alias.
        for option, value in json.loads(json.dumps(options, default=os.fspath)).items():
            config[option] = {**config.get(option, {}), **value} if isinstance(value, dict) else value
        config = {option: value for option, value in config.items() if value is not None}
        path = self.directory / f"{name}.yaml"
        path.touch(mode=0o600)  # the file contains passwords
        path.write_text(yaml.dump(config, Dumper=yaml.CSafeDumper, sort_keys=False, width=10000) + text, "utf-8")
        return path

    def ctl(self, *arguments, build=None, config=None, **options):
        """Runs inboxctl.  The options are those of run()."""
        return run([(build or self.build).inboxctl, "-c", config or self.config, *arguments],
                   **{"env": self.environment, **options})

    def start(self, build=None, config=None, **variables):
        """Starts a daemon, with further variables."""
        daemon = self.spawn((build or self.build).inboxd, "-c", config or self.config, kind=Daemon, variables=variables)
        daemon.ctl = functools.partial(self.ctl, build=build, config=config, env=self.environment | variables)
        return daemon

    def spawn(self, *command, variables=None, kind=Process, **options):
        """Starts any program.  The options are those of Popen."""
        log_file = self.directory / f"{len(self.processes) + 1}-{Path(command[0]).name}.log"
        process = kind(command, log_file, env=self.environment | (variables or {}), **options)
        self.processes.append(process)
        self.callback(process.kill)
        return process

    def log(self):
        """Returns the logs of all processes of the site, one after the other."""
        return "".join(process.log() for process in self.processes)

    def wait_for(self, condition, what="a condition", **options):
        """Waits for a condition.  A failure shows the ends of the last logs."""
        return wait_for(condition, what, lambda: "\n".join(map(Process.explain, self.processes[-3:])), **options)

    def reserve_port(self):
        """Returns a loopback port that refuses connections until a server of the test listens on it."""
        holder = self.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return holder.getsockname()[1]
