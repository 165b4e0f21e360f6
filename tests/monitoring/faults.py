#!/usr/bin/python3
# SPDX-License-Identifier: MIT
"""Part of `make check-monitoring`: faults.py BUILD DIRECTORY WEB-PORT PROMETHEUS-PORT [FAULT...]

Provokes ten faults in turn.  For each one, status, metrics and log must show it, and its alert must fire in a real
Prometheus.  Then it is fixed, and every message must have one effect.  All that an operator would see is printed.
"""
import json
import os
import re
import subprocess
import sys
import time
import urllib.request

import pika

BUILD, DIRECTORY, WEB, PROMETHEUS = sys.argv[1:5]
SERVERS = os.environ["INBOXD_TEST_SERVERS"]
SERVERS_SH = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../servers.sh")
DEADLINE_S = 90


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def rabbitmqctl(*words):
    run(f"{SERVERS}/rabbitmqctl", *words)


def psql(statement):
    return run("psql", "-qAtX", os.environ["INBOXD_TEST_ADMIN_CONNINFO"], "-c", statement).strip()


def fix(function, *words):
    print("  fixed by:", function.__name__, *words)
    function(*words)


def broker():
    return pika.BlockingConnection(pika.URLParameters(os.environ["INBOXD_TEST_AMQP_URI"]))


def wait_for(pattern, read):
    """Waits until the text that `read` returns matches.  Returns the match, with the rest of its lines."""
    until = time.monotonic() + DEADLINE_S
    while not (found := re.search(f"^.*{pattern}.*$", text := read(), re.M)):
        if time.monotonic() > until:
            sys.exit(f"still no {pattern!r} in:\n{text}")
        time.sleep(0.2)
    return found


class Daemon:
    """An inboxd with one consumer.  Consumer, queue and table have the name of the fault."""

    def __init__(self, name):
        self.name, self.process, self.expected = name, None, 0
        self.config, self.log_file, self.flag = (f"{DIRECTORY}/{name}.{end}" for end in ("yaml", "log", "flag"))
        psql(f"CREATE TABLE {name} (key text, size bigint, body bytea, pid integer); GRANT ALL ON {name} TO inboxd")
        self.declare_queue()

    def declare_queue(self):
        with broker() as connection:
            connection.channel().queue_declare(self.name, durable=True)

    def start(self, **options):
        consumer = {"queue": self.name, "handler": "effect", "options": {"table": self.name}, **options}
        with open(os.open(self.config, os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="utf-8") as f:
            json.dump({"broker": {"uri": f"amqp://shop:secret@127.0.0.1:{os.environ['INBOXD_TEST_AMQP_PORT']}"},
                       "database": {"conninfo": os.environ["INBOXD_TEST_CONNINFO"]},
                       "handlers": {"directory": f"{BUILD}/tests/handlers"}, "runtime_directory": f"{DIRECTORY}/run",
                       "web": {"listen": f"127.0.0.1:{WEB}"}, "consumers": {self.name: consumer}}, f)
        with open(self.log_file, "w", encoding="utf-8") as log:
            self.process = subprocess.Popen([f"{BUILD}/inboxd", "-c", self.config], stderr=log)

    def start_well(self, **options):
        self.start(**options)
        wait_for(" consuming ", self.status)

    def publish(self, count, act="ok", size=1):
        with broker() as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for _ in range(count):
                properties = pika.BasicProperties(message_id=os.urandom(8).hex(), delivery_mode=2, headers={"act": act})
                channel.basic_publish("", self.name, os.urandom(size), properties)
        self.expected += count

    def inboxctl(self, *words):
        return subprocess.run([f"{BUILD}/inboxctl", "-c", self.config, *words], check=False, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout

    def status(self):
        return self.inboxctl("status")

    def log(self):
        with open(self.log_file, encoding="utf-8") as f:
            return f.read()

    def alerts(self):
        with urllib.request.urlopen(f"http://127.0.0.1:{PROMETHEUS}/api/v1/alerts") as answer:
            return " ".join(a["labels"]["alertname"] for a in json.load(answer)["data"]["alerts"]
                            if a["state"] == "firing" and a["labels"].get("consumer") == self.name)

    def mend_handler(self):
        os.mknod(self.flag)

    def shows(self, status, metric, log, alert):
        print("  alert: ", wait_for(alert, self.alerts)[0])
        print("  metric:", wait_for(metric, lambda: self.inboxctl("metrics"))[0])
        print("  log:   ", wait_for(log, self.log)[0])
        print("  status:", wait_for(status, self.status).string.strip().replace("\n", "\n          "))

    def is_well_again(self):
        self.publish(1)
        wait_for(f"<{self.expected} {self.expected}>",
                 lambda: psql(f"SELECT format('<%s %s>', count(*), count(DISTINCT key)) FROM {self.name}"))
        wait_for('"state": "consuming".*"queued": 0, "in_flight": 0,.*"parked": 0,',
                 lambda: self.inboxctl("status", "--json"))
        print(f"  then:    consuming, nothing parked, {self.expected} messages with one effect each")


def wrong_password(d):
    rabbitmqctl("change_password", "shop", "another")
    d.start()
    d.shows("reason: .*password.*403", "inboxd_broker_up{.*} 0", "event=broker_unavailable", "InboxdConsumerDown")
    fix(rabbitmqctl, "change_password", "shop", "secret")


def missing_right(d):
    rabbitmqctl("set_permissions", "shop", "^$", "^$", "^$")
    d.start()
    d.shows("reason: .*403.*permission `read`", "inboxd_consumer_up{.*} 0", "event=channel_closed", "InboxdConsumerDown")
    fix(rabbitmqctl, "set_permissions", "shop", "^$", "^$", ".*")


def queue_deleted(d):
    d.start_well()
    rabbitmqctl("delete_queue", d.name)
    d.shows("reason: .*404.*no queue", "inboxd_consumer_up{.*} 0", "event=cancelled_by_broker", "InboxdConsumerDown")
    fix(d.declare_queue)


def start_rabbitmq():
    run(SERVERS_SH, "begin", SERVERS, "rabbitmq")


def broker_down(d):
    d.start_well()
    run(SERVERS_SH, "end", SERVERS, "rabbitmq", "TERM")  # after a kill it may have forgotten the new queue
    d.shows("reason: .*refused", "inboxd_broker_up{.*} 0", "event=broker_unavailable", "InboxdConsumerDown")
    fix(start_rabbitmq)


def database_full(d):
    disk = os.path.realpath(os.environ["INBOXD_TEST_PGDATA"] + "/../full")
    os.mkdir(disk)
    run("mount", "-t", "tmpfs", "-o", f"size=256k,mode=700,uid={os.stat(disk + '/../postgres').st_uid}", "tmpfs", disk)
    try:
        psql(f"CREATE TABLESPACE small LOCATION '{disk}'")
        psql(f"ALTER TABLE {d.name} SET TABLESPACE small")
        d.start_well()
        d.publish(20, size=30000)
        d.shows("reason: disk is full", "inboxd_consumer_up{.*} 0", "event=worker_down.*53100", "InboxdConsumerDown")
        fix(psql, f"ALTER TABLE {d.name} SET TABLESPACE pg_default")
        psql("DROP TABLESPACE small")
    finally:
        run("umount", "--lazy", disk)


def table_missing(d):
    d.start_well(breaker={"failures": 5, "pause": "1s"})
    psql(f"ALTER TABLE {d.name} RENAME TO away")
    d.publish(20)
    d.shows("table does not exist", "inboxd_consumer_up{.*} 0", "42P01", "Inboxd(BreakerOpen|ConsumerDown)")
    fix(psql, f"ALTER TABLE away RENAME TO {d.name}")
    fix(d.inboxctl, "parked", "retry", "--consumer", d.name, "--yes")


def handler_fails(d):
    d.start_well(breaker={"failures": 5, "pause": "1s"})
    d.publish(20, f"reject-unless:{d.flag}")
    d.shows("last error.*parked as failed: rejected", "inboxd_consumer_breaker_open{.*} 1", "event=breaker_open",
            "InboxdBreakerOpen")
    fix(d.mend_handler)
    d.publish(1)
    wait_for("event=breaker_closed", d.log)
    fix(d.inboxctl, "parked", "retry", "--consumer", d.name, "--yes")


def poison_message(d):
    d.start_well(crash_limit=2)
    d.publish(1, "crash")
    d.publish(5)
    d.shows("last error.*signal 11", 'outcome="failed"} 1', "event=process_died", "InboxdMessagesFailed")
    fix(d.inboxctl, "parked", "discard", "--consumer", d.name, "--yes")
    d.expected -= 1


def stalled_handler(d):
    d.start_well(handler_timeout="5m")
    d.publish(3, f"wait:{d.flag}")
    d.shows("reason: slow", "inboxd_in_flight{.*} 3", "event=slow_batch", "InboxdStalled")
    fix(d.mend_handler)


def slow_database(d):
    psql("CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(11); RETURN NEW; END';"
         f"CREATE TRIGGER slow BEFORE INSERT ON {d.name} FOR EACH ROW EXECUTE FUNCTION slow()")
    d.start_well(prefetch=2, batch={"max": 1})
    d.publish(100)
    d.shows("reason: slow", r"inboxd_queue_messages{.*} 9\d", "event=slow_batch", "InboxdBacklog")
    fix(psql, f"DROP TRIGGER slow ON {d.name}")


def main():
    faults = [wrong_password, missing_right, queue_deleted, broker_down, database_full, table_missing, handler_fails,
              poison_message, stalled_handler, slow_database]
    faults = [fault for fault in faults if fault.__name__ in sys.argv[5:] or not sys.argv[5:]]
    if os.geteuid() != 0 and database_full in faults:
        print("database_full is skipped: only root can make a file system")
        faults.remove(database_full)
    rabbitmqctl("add_user", "shop", "secret")
    rabbitmqctl("set_permissions", "shop", "^$", "^$", ".*")
    for fault in faults:
        print(f"\n{fault.__name__}", flush=True)
        d = Daemon(fault.__name__)
        try:
            fault(d)
            d.is_well_again()
        finally:
            if d.process is not None:
                d.process.terminate()
                d.process.wait()
    print(f"\n{len(faults)} faults were shown and fixed")


main()
