# SPDX-License-Identifier: MIT
"""Sends generated messages of PostgreSQL's protocol to the server and through the proxy of `commit: real`.

The answers and the rows must be the same.  After each step, committed rows must have a mark, and a session that has
used only the usual ways to read must have none.
"""
import contextlib
import os
import random
import select
import struct
import subprocess
import unittest

from harness import seeds
from harness.servers import administer, connect, query
from harness.sites import Site

SCHEMA = """
CREATE TABLE t (n integer UNIQUE DEFERRABLE INITIALLY DEFERRED, q text DEFAULT current_query(),
                r name DEFAULT current_user);
GRANT ALL ON t TO PUBLIC;
CREATE FUNCTION w(n integer) RETURNS integer LANGUAGE sql AS 'INSERT INTO t VALUES (n, NULL) RETURNING n';
CREATE PROCEDURE p(n integer) LANGUAGE plpgsql AS 'BEGIN PERFORM w(n); COMMIT; PERFORM 1 / (n - 2); END';
CREATE FUNCTION late() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE USING MESSAGE = current_user;
  RETURN NULL; END$$;
CREATE CONSTRAINT TRIGGER late AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION late()"""
READS = ["SELECT count(*) FROM t", "SELECT 1 / 0", "SELEC 1", "SELECT 'a", "SELECT 1 +", "", "SELECT 1 -- x",
         "UPDATE t SET n = 0 WHERE false", "COPY t (n) TO STDOUT", "SHOW role", "SET ROLE {guest}", "RESET ROLE",
         "SET LOCAL ROLE {guest}", "SET TRANSACTION READ ONLY", "SET default_transaction_read_only = on", "DISCARD ALL",
         "DEALLOCATE ALL", "SET standard_conforming_strings = off", "LOCK t IN SHARE MODE", "LISTEN c",
         "DECLARE r CURSOR FOR SELECT 1", "FETCH r", "SELECT count(*) FROM pg_cursors",
         "SELECT count(*) FROM pg_prepared_statements", "DO $$BEGIN RAISE NOTICE 'n'; END$$",
         "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", "PREPARE s AS SELECT w(9)"]
CONTROLS = ["BEGIN", "BEGIN", "BEGIN ISOLATION LEVEL SERIALIZABLE", "BEGIN READ ONLY", "COMMIT", "COMMIT", "end",
            "COMMIT AND CHAIN", "COMMIT now", "ROLLBACK", "ROLLBACK AND CHAIN", "SAVEPOINT a", "ROLLBACK TO a",
            "RELEASE a"]
WRITES = ["INSERT INTO t VALUES ({n})", "SELECT w({n})", "SELECT w({n})", "INSERT INTO t VALUES (7), (7)",
          "CALL p({n})",
          "DO $$BEGIN PERFORM w({n}); COMMIT; END$$", "DO $$BEGIN PERFORM w({n}); END$$", "VACUUM t", "EXECUTE s",
          "DECLARE h CURSOR WITH HOLD FOR SELECT w({n})", "DECLARE v CURSOR FOR SELECT w({n})", "FETCH v",
          "COPY t (n) FROM STDIN", "NOTIFY c", "EXPLAIN (ANALYZE, COSTS off, TIMING off, SUMMARY off, BUFFERS off) "
          "SELECT w({n})", "SELECT w({n}), 'a\\'; COMMIT; --'"]


def message(kind, body=b""):
    return kind.encode() + struct.pack("!i", len(body) + 4) + body


def execute(name):
    return message("B", b"\0" + name + bytes(7)) + message("D", b"P\0") + message("E", bytes(5))


def make_step(rng, guest):
    """Returns the bytes of a Query or a series, and whether they may rightly leave a mark."""
    texts = [rng.choice(rng.choice([READS, CONTROLS, CONTROLS, WRITES])) for _ in range(rng.choice([1, 1, 1, 2, 3]))]
    may_mark = any(text in WRITES for text in texts)
    statements = [text.format(n=rng.randrange(5), guest=guest).encode() for text in texts]
    if rng.random() < 0.5:
        return message("Q", b"\n;".join(statements) + b"\0"), may_mark or len(texts) > 1 and set(texts) & set(CONTROLS)
    data = b""
    for statement in statements:
        name = rng.choice([b""] * 8 + [b"a", b"a" if statement.decode() in CONTROLS else b"s"])
        may_mark |= name != b""  # A name may be taken, or unknown.
        if name == b"" or rng.random() < 0.7:
            data += message("P", (b"" if b"STDIN" in statement else name) + b"\0" + statement + bytes(3))
            if b"STDIN" in statement:
                return data + execute(b"") + message("S"), True
        data += execute(name)
    return data + message("S"), may_mark


def receive(fd, size):
    data = b""
    while len(data) < size:
        assert select.select([fd], [], [], 30)[0], "no answer"
        more = os.read(fd, size - len(data))
        assert more, "the connection has ended"
        data += more
    return data


def converse(connection, data, copied):
    fd, answers = connection.fileno(), []
    os.write(fd, data)
    while not answers or answers[-1][0] != b"Z":
        kind, size = struct.unpack("!ci", receive(fd, 5))
        body = receive(fd, size - 4)
        if kind == b"G":
            os.write(fd, message("d", copied) + message("c") + (message("S") if data[0] != ord("Q") else b""))
        if kind != b"S":
            answers.append((kind, body[4:] if kind == b"A" else body))  # A notification begins with a pid.
    return answers


class Wire(unittest.TestCase):
    def setUp(self):
        self.site = site = self.enterContext(Site("wire"))
        self.guest = site.role("_guest")
        administer(f"GRANT {self.guest} TO {site.name}")
        site.sql(SCHEMA)
        site.configure({"consumers": {"c": {"queue": "q", "handler": "exec", "options": {"command": ["true"]}}}})
        site.ctl("migrate")
        job = site.spawn(site.build.inboxctl, "-c", site.config, "once", "--consumer", "job", "--key", "k", "--commit",
                         "real", "--", "sh", "-c", "echo $PGHOST; read line", stdin=subprocess.PIPE)
        self.socket = job.wait_for(lambda: job.log().strip(), "the job")

    def play(self, steps, copied, **address):
        site, seen, may_mark = self.site, [], False
        site.sql("DELETE FROM t; DELETE FROM messaging.commit_mark")
        with contextlib.closing(connect(site.conninfo(sslmode="disable", **address))) as connection:
            for data, marks in steps:
                answers = converse(connection, data, copied)
                (rows, is_marked), = query(
                    site.connection, "SELECT ARRAY(SELECT t::text FROM t ORDER BY 1), "
                    "EXISTS (SELECT FROM messaging.commit_mark WHERE backend = %s)", connection.get_backend_pid())
                seen.append((data, answers, rows))
                may_mark = may_mark or marks
                if address:
                    self.assertFalse(rows and not is_marked, f"rows without a mark: {seen}")
                    self.assertFalse(is_marked and not may_mark, f"a mark for reading: {seen}")
        return seen

    def test_a_statement_that_works_at_the_commit_is_known_under_its_name(self):
        hold = message("P", b"s\0DECLARE h CURSOR WITH HOLD FOR SELECT w(1)" + bytes(3)) + message("S")
        refused = message("P", b"s\0SELECT 1" + bytes(3)) + message("S")
        for steps in [message("Q", b"EXECUTE s\0")], [refused, execute(b"s") + message("S")]:
            seen = self.play([(data, True) for data in (hold, *steps)], b"", host=self.socket)
            self.assertTrue(seen[-1][2])

    def test_generated_messages_get_the_answers_of_the_server_and_leave_marks(self):
        with_rows = 0
        for seed in seeds(600):
            rng = random.Random(seed)
            steps = [make_step(rng, self.guest) for _ in range(rng.randrange(2, 8))]
            copied = rng.choice([b"11\n", b"11\n", b"x\n"])
            with self.subTest(seed=seed, steps=[data for data, _ in steps]):
                direct = self.play(steps, copied)
                with_rows += bool(direct[-1][2])
                for alone, through in zip(direct, self.play(steps, copied, host=self.socket)):
                    self.assertTrue(alone == through, f"\n{alone}\n{through}")
        self.assertGreater(with_rows, 50)
