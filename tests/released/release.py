# SPDX-License-Identifier: MIT
"""What the tests of releases share: the releases, their builds, and a place in which any build can run.

As a program, `release.py COMMIT` builds that commit and prints the directory of its sources.
"""
import contextlib
import dataclasses
import functools
import json
import os
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

import pika
import psycopg2
import psycopg2.extensions
import yaml

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
RECORDINGS = ROOT / "tests/recordings"
DEADLINE_S = int(os.environ.get("INBOXD_TEST_DEADLINE", "60"))

psycopg2.extensions.register_type(psycopg2.extensions.new_type(
    psycopg2.BINARY.values, "BYTES", lambda text, _: None if text is None else bytes.fromhex(text[2:])))


def releases():
    """The folders of the releases, the oldest first.  A folder's name is its commit.

    Its file `position` has the number of commits up to that one, so the order is known without the history.
    """
    return sorted(RECORDINGS.iterdir(), key=lambda folder: int((folder / "position").read_text()))


@dataclasses.dataclass(frozen=True)
class Build:
    """The programs of one commit."""
    source: Path
    directory: Path

    @classmethod
    def of(cls, source):
        """The build in an exported commit."""
        source = Path(source).resolve()
        return cls(source, source / "build" / "release")

    @property
    def inboxd(self):
        return self.directory / "inboxd"

    @property
    def inboxctl(self):
        return self.directory / "inboxctl"

    @property
    def handlers(self):
        return self.directory / "handlers"


def present():
    """The build that is tested."""
    return Build(ROOT, Path(os.environ["INBOXD_TEST_BUILD"]))


@functools.cache
def built(commit):
    """The build of a commit, made once in build/released/COMMIT/.  Skips the test if the history lacks it."""
    source = ROOT / "build" / "released" / commit
    if source.exists():
        return Build.of(source)
    git = ["git", "-C", str(ROOT)]
    if not shutil.which("git") or subprocess.run([*git, "cat-file", "-e", commit], capture_output=True).returncode:
        raise unittest.SkipTest(f"this test builds the release {commit}, and needs a git clone with the whole history")
    part = source.with_suffix(".part")
    shutil.rmtree(part, ignore_errors=True)
    part.mkdir(parents=True)
    print(f"building {commit} in {source}", file=sys.stderr)
    archive = subprocess.run([*git, "archive", commit], stdout=subprocess.PIPE, check=True).stdout
    subprocess.run(["tar", "-x", "-C", part], input=archive, check=True)
    # The variables of a make above us, such as VARIANT, are not meant for this one.
    env = {name: value for name, value in os.environ.items() if name in ("PATH", "HOME", "TMPDIR", "PKG_CONFIG_PATH")}
    run(["make", "-C", part, f"-j{len(os.sched_getaffinity(0))}", "all"], env=env, timeout=None)
    part.rename(source)
    return Build.of(source)


def run(command, status=0, timeout=DEADLINE_S, text=True, **options):
    """Runs a program to its end.  Fails unless it exits with `status`; None accepts any."""
    if "input" not in options:
        options["stdin"] = subprocess.DEVNULL
    done = subprocess.run(command, capture_output=True, text=text, timeout=timeout, **options)
    if status is not None and done.returncode != status:
        raise AssertionError(f"{' '.join(map(str, command))[:500]}: exit code {done.returncode}, not {status}\n"
                             f"{done.stdout[-2000:]}{done.stderr[-2000:]}")
    return done


def wait_for(what, condition, explain=lambda: ""):
    """Returns the first true value of condition().  Fails after the deadline, with `what` and explain()."""
    deadline = time.monotonic() + DEADLINE_S
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"waited {DEADLINE_S} s for {what}\n{explain()}")
        time.sleep(0.05)
    return value


def postgres_program(name):
    """psql or pg_dump, of the same version as the server."""
    versions = sorted(Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: float(path.parent.name))
    return Path(os.environ.get("INBOXD_TEST_PGBIN") or versions[-1]) / name


def console(expression):
    """Evaluates an Erlang expression in the tests' broker."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(DEADLINE_S)
        connection.connect(os.environ["INBOXD_TEST_CONSOLE"])
        connection.sendall(expression.encode() + b".\n")
        answer = connection.makefile().readline().strip()
    if answer.startswith("error "):
        raise AssertionError(f"{expression}: {answer}")
    return answer


def connect(conninfo):
    """A session in which each statement commits."""
    connection = psycopg2.connect(conninfo, client_encoding="UTF8")
    connection.autocommit = True
    return connection


def query(connection, statement, *parameters):
    """The rows of a statement, as tuples; %s stands for a parameter."""
    with connection.cursor() as cursor:
        cursor.execute(statement, parameters or None)
        return cursor.fetchall() if cursor.description is not None else []


def administer(statement):
    """Executes a statement as the superuser, outside the databases of the tests."""
    with contextlib.closing(connect(os.environ["INBOXD_TEST_ADMIN_CONNINFO"])) as connection:
        query(connection, statement)


class Daemon:
    """An inboxd that runs, with its log in a file."""

    def __init__(self, build, config):
        descriptor, name = tempfile.mkstemp(".log", config.stem + "-", config.parent)
        self.log_file = Path(name)
        self.process = subprocess.Popen([build.inboxd, "-c", config], stdin=subprocess.DEVNULL, stdout=descriptor,
                                        stderr=descriptor, start_new_session=True)
        os.close(descriptor)

    def log(self):
        return self.log_file.read_text(errors="replace")

    def wait_for(self, what, condition):
        """As wait_for, but fails at once if the daemon ends, and shows the end of its log."""
        def explain():
            return f"{self.log_file} ends with\n{self.log()[-3000:]}"

        def checked():
            value = condition()
            if not value and self.process.poll() is not None:
                raise AssertionError(f"inboxd ended with {self.process.returncode} before {what}\n{explain()}")
            return value
        return wait_for(what, checked, explain)

    def stop(self):
        """Stops it in order, and returns its exit code."""
        self.process.terminate()
        return self.process.wait(DEADLINE_S)

    def kill(self):
        """Ends all its processes at once."""
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()


class Site(contextlib.ExitStack):
    """A fresh database with its owner, a fresh virtual host and a directory.  close() removes all but the directory.

    All three have the name `name`.  `build` is the present one wherever it is not given.
    """

    def __init__(self, label="site"):
        super().__init__()
        self.name = f"{label}_{secrets.token_hex(4)}"
        self.directory = Path(os.environ.get("INBOXD_TEST_DIR") or self.enter_context(tempfile.TemporaryDirectory()))
        self.directory /= self.name
        self.directory.mkdir(parents=True)
        self.roles = self.enter_context(contextlib.ExitStack())
        self.role("")
        administer(f"CREATE DATABASE {self.name} OWNER {self.name}")
        self.callback(administer, f"DROP DATABASE {self.name} WITH (FORCE)")
        self.connection = self.connect()
        vhost = f'<<"{self.name}">>'
        console(f'rabbit_vhost:add({vhost}, <<"test">>), rabbit_auth_backend_internal:set_permissions('
                f'<<"inboxd">>, {vhost}, <<".*">>, <<".*">>, <<".*">>, <<"test">>)')
        self.callback(console, f'rabbit_vhost:delete({vhost}, <<"test">>)')
        self.uri = os.environ["INBOXD_TEST_AMQP_URI"].removesuffix("%2F") + self.name

    def role(self, suffix):
        """Creates a role that may log in, and returns its name."""
        name = self.name + suffix
        administer(f"SET password_encryption = md5; "
                   f"CREATE ROLE {name} LOGIN PASSWORD '{os.environ['INBOXD_TEST_PGPASSWORD']}'")
        self.roles.callback(administer, f"DROP ROLE {name}")
        return name

    def conninfo(self, role=None):
        return psycopg2.extensions.make_dsn(os.environ["INBOXD_TEST_CONNINFO"], dbname=self.name,
                                            user=role or self.name)

    def connect(self, role=None):
        """One more session, of the owner or of another role."""
        return self.enter_context(contextlib.closing(connect(self.conninfo(role))))

    def sql(self, statement, *parameters):
        """The rows of a statement that the owner executes."""
        return query(self.connection, statement, *parameters)

    def value(self, statement, *parameters):
        """The only value of a statement."""
        (value,), = self.sql(statement, *parameters)
        return value

    def psql(self, script, status=0):
        """Lets psql execute a script as the owner."""
        return run([postgres_program("psql"), "-Xq", "-v", "ON_ERROR_STOP=1", "-d", self.conninfo()], status,
                   input=script, encoding="utf-8")

    def configure(self, options, build=None, name="inboxd", role=None):
        """Writes NAME.yaml and returns its path.  `options` get this site's servers and the build's handlers."""
        runtime = self.directory / f"{name}.run"
        runtime.mkdir(exist_ok=True)
        config = {"broker": {"uri": self.uri}, "database": {"conninfo": self.conninfo(role)},
                  "handlers": {"directory": str((build or present()).handlers)}, "runtime_directory": str(runtime)}
        # By way of JSON, because YAML would write a value that occurs twice as an alias.
        for option, value in json.loads(json.dumps(options)).items():
            config[option] = {**config[option], **value} if isinstance(config.get(option), dict) else value
        path = self.directory / f"{name}.yaml"
        path.touch(mode=0o600)  # it has passwords
        path.write_text(yaml.safe_dump(config, sort_keys=False, width=10000))
        return path

    def ctl(self, *arguments, build=None, config=None, **options):
        """Runs inboxctl, by default with inboxd.yaml.  The options are those of run()."""
        return run([(build or present()).inboxctl, "-c", config or self.directory / "inboxd.yaml", *arguments],
                   **options)

    def start(self, build=None, config=None):
        """Starts a daemon, by default with inboxd.yaml.  It is killed with the site, if it still runs."""
        daemon = Daemon(build or present(), Path(config or self.directory / "inboxd.yaml"))
        self.callback(daemon.kill)
        return daemon

    @functools.cached_property
    def channel(self):
        """A channel of pika, with confirms."""
        connection = self.enter_context(pika.BlockingConnection(pika.URLParameters(self.uri + "?heartbeat=0")))
        channel = connection.channel()
        channel.confirm_delivery()
        return channel

    def declare(self, *queues, **arguments):
        for queue in queues:
            self.channel.queue_declare(queue, durable=True, arguments=arguments)

    def publish(self, queue, body, **properties):
        """Sends a message to a queue that exists, and waits until the queue has it."""
        self.channel.basic_publish("", queue, body, pika.BasicProperties(**properties), mandatory=True)

    def take(self, queue):
        """Empties a queue, and returns (method, properties, body) of each message."""
        messages = []
        while (message := self.channel.basic_get(queue, auto_ack=True))[0]:
            messages.append(message)
        return messages

    def queued(self, queue):
        """The messages of a classic queue that are not acknowledged, delivered or not."""
        return int(console(
            f'{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"{self.name}">>, queue, <<"{queue}">>)), '
            f'[{{messages, N}}] = rabbit_amqqueue:info(Q, [messages]), N'))


if __name__ == "__main__":
    print(built(sys.argv[1]).source)
