# SPDX-License-Identifier: MIT
"""Provides a site on servers that belong to one test."""
import contextlib
import json
import os
from pathlib import Path

import harness

INSTALLED = harness.installed()
# The nodes share the processors, and talk to each other on the loopback address only.
os.environ["INBOXD_TEST_ERL_ARGS"] = "+S 1:1 +SDcpu 1:1 +SDio 2 +P 65536 -kernel inet_dist_use_interface {127,0,0,1}"


class Cluster(harness.Site):
    """A cluster begins with one broker node and no standby, and ends with the test."""

    def __init__(self, test, name, *options):
        self.servers = test.enterContext(harness.Servers(Path(os.environ["INBOXD_TEST_DIR"], name)).running(*options))
        super().__init__(name, INSTALLED)
        test.addCleanup(self.close)
        self.on_servers.pop_all()  # the database goes with its server, which may be dead by then
        self.admin = self.connect("postgres")
        self.urls = {"rabbitmq": self.uri}

    def create_virtual_host(self):
        """Returns the URI of the default virtual host, because the manual uses that one."""
        return os.environ["INBOXD_TEST_AMQP_URI"]

    def join(self, node):
        self.servers.control("join", node)
        self.urls[node] = self.uri.replace(f":{os.environ['INBOXD_TEST_AMQP_PORT']}/", f":{self.servers.port(node)}/")

    def is_empty(self, queue):
        """A queue that is electing its leader gives no answer."""
        with contextlib.suppress(AssertionError):
            return self.queued(queue) == 0
        return False

    def states(self, runtime_directory):
        """Returns the states of a daemon's consumers, or none if the daemon does not run."""
        done = harness.run([self.build.inboxctl, "status", "--json", "--runtime-directory", runtime_directory], None)
        return [each["state"] for each in json.loads(done.stdout)["consumers"]] if done.returncode < 2 else []
