# SPDX-License-Identifier: MIT
"""Provides a site whose handlers do the steps in the body of a message: the plugin steps.c, and a program."""
from pathlib import Path

from harness import Site, run, shared

# A row has the role and the search path of its statement.  A deferred trigger notes those of the commit.
TABLES = """
    CREATE DOMAIN label AS text;
    CREATE TABLE effect (id text, who text DEFAULT current_user, path text DEFAULT current_setting('search_path'));
    CREATE TABLE committed (LIKE effect INCLUDING ALL);
    CREATE FUNCTION note_commit() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN INSERT INTO committed (id) VALUES (NEW.id); RETURN NULL; END';
    CREATE TABLE plain (id text, at date);
    GRANT ALL ON effect, committed, plain TO PUBLIC"""
DEFERRED = """CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON effect DEFERRABLE INITIALLY %s
    FOR EACH ROW EXECUTE FUNCTION note_commit()"""

# The step `other` goes on in a second connection.
PROGRAM = ["/usr/bin/python3", "-uc", """import json, os, sys, psycopg2
db = first = psycopg2.connect("")
db.cursor().execute(os.environ["INBOXD_PROBE"])
db.rollback()
print('{"inboxd": "hello", "protocol": 2}', '{"inboxd": "ready"}', sep=os.linesep)
for line in map(json.loads, sys.stdin):
    id, answer, db = line["key"], {"outcome": "done"}, first
    for step in line["message"]["body"].splitlines():
        if step == "exec":
            db.cursor().execute("INSERT INTO effect (id) VALUES (%s)", [id])
        elif step == "publish":
            answer["publish"] = [{"routing_key": "sink", "body": id}]
        elif step == "set_result":
            answer["result"] = id
        elif step == "commit":
            db.commit()
        elif step == "other":
            db = psycopg2.connect("")
        else:
            db.cursor().execute(step)
    db.commit()
    print(json.dumps(answer))"""]
EXEC = {"handler": "exec", "options": {"command": PROGRAM, "long_running": True, "result": True}}


def plugins(build):
    def compile_both(directory):
        libpq = run(["pkg-config", "--cflags", "--libs", "libpq"]).stdout.split()
        for name, flags in ("steps", "0"), ("raw_steps", "INBOXD_USES_CONN"):
            run(["cc", "-shared", "-fPIC", f"-I{build.source}/src/include", f"-DFLAGS={flags}", "-o",
                 directory / f"{name}.so", Path(__file__).with_name("steps.c"), *libpq])
    return shared("steps", compile_both)


class Steps(Site):
    def __init__(self, label):
        super().__init__(label)
        self.sql(TABLES)
        self.sent = 0

    def prepare(self, consumers, **options):
        """Each consumer has the queue of its name, and an outbox."""
        self.declare("sink", *(name for name, consumer in consumers.items() if "stream" not in consumer))
        self.configure({"handlers": {"directory": [self.build.handlers, plugins(self.build)]},
                        "defaults": {"outbox": True, "workers": 1, "retry": {"immediate": 0, "delays": ["10ms"]}},
                        "consumers": {name: {"queue": name, **consumer} for name, consumer in consumers.items()},
                        **options})

    def send(self, queue, *steps, id=None, **properties):
        """Returns the id of the message."""
        self.sent += 1
        id = id or f"{queue}.{self.sent}"
        headers = {"entity": id, "version": 1, "at": "2001-01-01T00:00:00Z", "day": "2001-01-01"}
        self.publish(queue, "\n".join(steps), message_id=id, headers=headers, content_type="text/plain", **properties)
        return id

    def finish(self, daemon, *queues):
        """Waits until nothing is left to do.  Returns the details of the failed messages."""
        self.settle(daemon, *queues)
        daemon.wait_for(lambda: not self.sql("SELECT FROM messaging.parked_view WHERE state <> 'failed' "
                                             "UNION ALL SELECT FROM messaging.outbox_view "
                                             "UNION ALL SELECT FROM messaging.timeout_view"), "the end of all work")
        return dict(self.sql("SELECT key, detail FROM messaging.parked_view"))
