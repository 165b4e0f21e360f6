# SPDX-License-Identifier: MIT
"""Provides a site with the tables, the queue and the variables that the applications expect."""
import shlex
import subprocess
import textwrap

import harness

# The tests take programs and adapters from what `make install` has put there, never from src/.
INSTALLED = harness.installed()
PREFIX = INSTALLED.directory
# Every tutorial application writes an order, and sends a second message whose handler writes a mail.
TABLES = "CREATE TABLE orders (id text, total numeric); CREATE TABLE mails (order_id text)"


class Stage(harness.Site):
    def __init__(self):
        super().__init__("app", INSTALLED)
        self.queue = self.name
        self.sql(TABLES)
        self.declare(self.queue)
        # Under inboxd, a program gets another DATABASE_URL than this one.
        url = "postgresql://{PGUSER}:{PGPASSWORD}@{PGHOST}:{PGPORT}/{PGDATABASE}".format(**self.libpq_variables())
        self.environment.update(AMQP_URL=self.uri, QUEUE=self.queue, SCRATCH=str(self.directory), DATABASE_URL=url)

    def deploy(self, consumer, **settings):
        """Configures the consumer `app`, and migrates.  `consumer` has its options as YAML, without the queue.

        It has `commit: at_end`, unless it says otherwise.
        """
        settings = {"defaults": {"commit": "at_end"}} | settings
        self.configure(settings, text=f"consumers:\n  app:\n    queue: {self.queue}\n" +
                       textwrap.indent(textwrap.dedent(consumer), "    "))
        self.ctl("migrate")

    def run(self, *command, check=True, cwd=None, **variables):
        """Runs a command to its end.  The result has all its output in stdout."""
        return harness.run(command, 0 if check else None, 300, env=self.environment | variables, cwd=cwd,
                           stderr=subprocess.STDOUT)

    def init(self, framework, *command, options=(), cwd=None, **variables):
        """Returns the file that `inboxctl init` prints.  If it asks for a choice, its example is taken."""
        words = ["init", framework, *options, "--", *command]
        for status in None, 0:
            done = harness.run([self.build.inboxctl, *words], status, 300, env=self.environment | variables, cwd=cwd)
            if done.returncode == 0:
                break
            assert "please choose" in done.stderr, done.stderr
            words = shlex.split(done.stderr.splitlines()[-1])[1:]
        return done.stdout

    def check(self, **variables):
        """As a reload does, this starts the program once."""
        return self.run(self.build.inboxd, "-c", self.config, "--check", "--connect", check=False, **variables)

    def parked(self):
        return self.sql("SELECT state, reason, detail FROM messaging.parked_view ORDER BY id")
