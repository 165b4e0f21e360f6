# SPDX-License-Identifier: MIT
"""The stage of the applications, on servers that belong to one test."""
import json
import os
import re
import shutil
import socket
import subprocess
from pathlib import Path

from stage import PREFIX, Stage

SERVERS = Path(__file__).resolve().parents[1] / "servers.sh"
DEADLINE_S = int(os.environ["INBOXD_TEST_DEADLINE"])


class Cluster(Stage):
    """Has one node and no standby at first.  It ends with the test."""

    def __init__(self, test, name, *options):
        self.place = Path(os.environ["INBOXD_TEST_LOGS"], name)
        test.addCleanup(self.servers, "stop")
        self.servers("start", "--owner", str(os.getpid()), *options)
        os.environ.update(re.findall(r"^export (\w+)='(.*)'$", (self.place / "env").read_text(), re.M))
        super().__init__()
        test.addCleanup(self.close)
        self.urls = {"rabbitmq": self.amqp_url}

    def close(self):
        """The queues and databases go with their servers, which may be dead by now."""
        for process in self.processes:
            self.kill(process)
        (self.place / "inboxd.log").write_text(self.log())
        self.db.close()
        self.admin.close()
        shutil.rmtree(self.directory, ignore_errors=True)
        self.scratch.cleanup()

    def servers(self, command, *arguments):
        subprocess.run([SERVERS, command, self.place, *arguments], check=True, stdin=subprocess.DEVNULL)

    def port(self, server):
        return (self.place / f"{server}.port").read_text().strip()

    def join(self, node):
        self.servers("join", node)
        self.urls[node] = self.amqp_url.replace(f":{os.environ['INBOXD_TEST_AMQP_PORT']}/", f":{self.port(node)}/")

    def erlang(self, expression, node="rabbitmq"):
        with socket.socket(socket.AF_UNIX) as console:
            console.settimeout(DEADLINE_S)
            console.connect(os.environ["INBOXD_TEST_CONSOLE"] + node.removeprefix("rabbitmq"))
            console.sendall(f"{expression}.\n".encode())
            with console.makefile() as answer:
                return answer.readline().strip()

    def ask_queue(self, queue, question, node="rabbitmq"):
        """question: an Erlang expression about the quorum queue's process Server."""
        return self.erlang(f'{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"{queue}">>)), '
                           f"Server = amqqueue:get_pid(Q), {question}", node)

    def is_empty(self, queue):
        """Unlike rabbitmqctl, this has the present number, with the unacknowledged messages."""
        return self.ask_queue(queue, "element(2, ra:consistent_query(Server, "
                                     "fun rabbit_fifo:query_messages_total/1))") == "0"

    def start_daemon(self, **variables):
        """It ends with this process, however that ends."""
        return self.start("setpriv", "--pdeathsig", "KILL", f"{PREFIX}/sbin/inboxd", "-c", self.config, **variables)

    def states(self, runtime_directory):
        """Those of its consumers, or none if the daemon is not there."""
        done = self.run(f"{PREFIX}/bin/inboxctl", "status", "--json", "--runtime-directory", runtime_directory,
                        check=False)
        return [each["state"] for each in json.loads(done.stdout)["consumers"]] if done.returncode < 2 else []

    def wait_for(self, condition, seconds=DEADLINE_S):
        super().wait_for(condition, seconds)
