# SPDX-License-Identifier: MIT
"""Stores the rows of programs and jobs with real commits, for test_stored_commits.py."""
import dataclasses

import witness
from recorder import Recorder
from witness import Message

REAL = {"handler": "exec", "commit": "real", "options": {"command": witness.COMMITTER}}


class Commits(Recorder):
    def store_attempts_that_have_committed(self):
        with self.apart("real"), self.running(self.add("real", **REAL),
                                              self.add("real_again", interrupted="retry", **REAL)):
            self.deliver(Message("real", "real.done"), "done")
            self.deliver(Message("real", "real.failed", {"fault": "fail"}), "failed")
            self.deliver(Message("real", "real.retry", {"fault": "retry"}), "waiting")
            for name in "real.complete", "real.incomplete":
                self.deliver(Message("real", name, {"fault": "kill"}), "unresolved")
            self.deliver(Message("real_again", "real_again.killed", {"fault": "kill"}), "waiting")
            for message in self.messages:
                message.idempotency_key = self.site.value(
                    "SELECT idempotency_key FROM effect WHERE name = %s", message.name)

    def store_attempts_whose_daemon_has_died(self):
        """Stores open attempts with and without a mark, and one that was closed before its message came back."""
        messages = [Message(self.add(queue, order={"entity": "header:entity"}, **REAL), f"{queue}.1",
                            {"entity": "e", "fault": fault})
                    for queue, fault in (("marked", "hang"), ("unmarked", "early"), ("undecided", "hang"))]
        for message in messages:
            self.start(message.queue)
            self.site.send(message)
            self.kill_while_hanging()
        self.site.wait_for(lambda: self.site.take("undecided"), "the message of the killed daemon")
        self.sql("UPDATE @.in_progress SET until = now() WHERE consumer = (SELECT id FROM @.consumer WHERE name = %s)",
                 "undecided")
        with self.running("undecided"):
            self.daemon.wait_for(lambda: self.sql("SELECT FROM @.in_progress WHERE is_undecided"), "a closed attempt")
        self.facts["interrupted"] = [dataclasses.asdict(message) for message in messages]

    def store_jobs(self):
        """The key of each job is the fault of its program."""

        def once(key):
            return ("once", "--consumer", "jobs", "--key", key, "--fingerprint", "content", "--commit", "real", "--",
                    *witness.COMMITTER, key)
        self.facts["jobs"] = True
        for key, status in ("done", 0), ("fail", 1), ("kill", 137):
            self.ctl(*once(key), status=status)
        for key in "hang", "early":
            self.kill_while_hanging(self.site.spawn(self.build.inboxctl, "-c", self.site.config, *once(key)))
