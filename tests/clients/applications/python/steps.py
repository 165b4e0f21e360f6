# SPDX-License-Identifier: MIT
"""Has the steps of real_commits.py for all programs in Python."""
import contextlib
import fcntl
import os
import time

import psycopg2

NEXT = os.environ["QUEUE"] + ".next"


class Steps:
    """A subclass has transaction(), execute(), send(), after_commit() and retry()."""

    def write(self, word):
        self.execute("INSERT INTO orders (id) VALUES (%s)", word)

    def commit(self, word):
        with self.transaction():
            self.write(word)

    def count(self):
        with open(os.path.join(os.environ["SCRATCH"], "lock"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            with self.transaction():
                self.execute("UPDATE counter SET n = %s", self.execute("SELECT n FROM counter").fetchone()[0] + 1)
        time.sleep(0.002)  # With commit: at_end, another worker now reads the old value.

    def look(self):
        with contextlib.closing(psycopg2.connect(os.environ["DIRECT"])) as other, other.cursor() as cursor:
            cursor.execute("SELECT count(*) FROM orders WHERE id = 'hook'")
            self.commit(f"saw {cursor.fetchone()[0]}")

    def hook(self):
        with self.transaction():
            self.write("hook")
            self.after_commit(self.look)
        self.commit("end")

    def sends(self):
        with contextlib.suppress(KeyError), self.transaction():
            self.write("undone")
            self.send("<undone>")
            raise KeyError
        with self.transaction():
            self.write("kept")
            self.send("<kept>")
        self.send("<outside>")

    def fail(self):
        self.commit("fail")
        self.send("<failing>")
        raise ValueError("a bug")

    def again(self):
        self.commit("again")
        with self.transaction():
            self.execute("UPDATE counter SET n = n")
            self.retry()

    def pid(self):
        self.commit(f"pid {os.getpgrp()}")
