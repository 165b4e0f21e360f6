# SPDX-License-Identifier: MIT
"""Runs the steps with the library and psycopg 3, which prepares each statement."""
import concurrent.futures
import contextlib
import os
import signal

import inboxd
import psycopg

from steps import NEXT, Steps

db = psycopg.connect("", autocommit=True, prepare_threshold=None if "POOLED" in os.environ else 0)


class Plain(Steps):
    def __init__(self, message):
        self.message, self.transaction, self.after_commit = message, db.transaction, message.after_commit

    def execute(self, statement, *parameters):
        return db.execute(statement, parameters)

    def send(self, word):
        self.message.publish(NEXT, word)

    def retry(self):
        if self.message.attempt == 1:
            raise inboxd.Retry("later")

    def threads(self):
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(self.send, [f"<{n:02}>" + " " * 200_000 for n in range(20)]))

    def alarms(self):
        signal.signal(signal.SIGALRM, signal.default_int_handler)
        for n in range(1, 20):
            with contextlib.suppress(KeyboardInterrupt):
                signal.setitimer(signal.ITIMER_REAL, n / 2000)
                while True:
                    self.message.publish("nobody", " " * 200_000, mandatory=False)
        self.send("<end>")


inboxd.serve(lambda message: getattr(Plain(message), message.text())(), connection=db)
