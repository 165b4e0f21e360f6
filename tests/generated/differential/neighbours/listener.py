# SPDX-License-Identifier: MIT
"""Listens like an application that acts on a NOTIFY, and notes each commit that it hears of before it is durable."""
import collections
import select
import threading

from harness import query

TRIGGER = """CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN PERFORM pg_notify('done', NEW.n || ' ' || pg_current_wal_insert_lsn()); RETURN NULL; END $$;
CREATE TRIGGER announce AFTER INSERT ON done FOR EACH ROW EXECUTE FUNCTION announce();"""
# The commit record lies behind the announced position, so a commit that is durable has been flushed past it.
UNFLUSHED = """SELECT split_part(said, ' ', 1)::integer FROM unnest(%s) said
WHERE split_part(said, ' ', 2)::pg_lsn > pg_current_wal_flush_lsn()"""


class Listener(threading.Thread):
    def __init__(self, side):
        super().__init__(daemon=True)
        self.session, self.heard, self.early, self.is_over = side.connect(), collections.Counter(), set(), False
        query(self.session, TRIGGER + "LISTEN done")
        side.site.callback(self.finish)
        self.start()

    def run(self):
        while not self.is_over:
            select.select([self.session], [], [], 0 if self.session.notifies else 0.2)
            self.session.poll()
            self.take()

    def take(self):
        said, self.session.notifies[:] = [each.payload for each in self.session.notifies], []
        if said:
            self.heard.update(int(each.split()[0]) for each in said)
            self.early.update(n for n, in query(self.session, UNFLUSHED, said))

    def finish(self):
        self.is_over = True
        self.join()

    def differences(self, done):
        self.finish()
        done = collections.Counter(done)
        query(self.session, "SELECT")
        self.take()
        if self.early:
            yield f"listener: {len(self.early)} commits were heard before their flush, such as {sorted(self.early)[:5]}"
        if wrong := (self.heard - done) + (done - self.heard):
            yield f"listener: {len(wrong)} messages were not announced exactly once, such as {sorted(wrong)[:5]}"
