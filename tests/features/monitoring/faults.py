# SPDX-License-Identifier: MIT
"""`make check-monitoring`: faults.py [FAULT...]

Checks the alert rules, and that Prometheus finds every series that rules and dashboard name.
Provokes ten faults in turn.  For each one, status, metrics and log must show it, and its alert must fire in a real
Prometheus.  Then it is fixed, and every message must have one effect.  All that an operator would see is printed.
"""
import json
import os
import re
import subprocess
import sys
import urllib.request

import harness

MONITORING = harness.ROOT / "conf/monitoring"
RULES = MONITORING / "inboxd.rules.yaml"
SERVERS = harness.Servers()
SITE = harness.Site("monitoring")
WEB, PROMETHEUS = SITE.reserve_port(), SITE.reserve_port()


def run(*command):
    harness.run(command)


def rabbitmqctl(*words):
    SERVERS.rabbitmqctl("-p", SITE.name, *words)


def psql(statement):
    return "\n".join(value for value, in harness.administer(statement, dbname=SITE.name))


def ask_prometheus(path):
    with urllib.request.urlopen(f"http://127.0.0.1:{PROMETHEUS}/api/v1/{path}") as answer:
        return json.load(answer)["data"]


def fix(function, *words):
    print("  fixed by:", function.__name__, *words)
    function(*words)


def wait_for(pattern, read):
    """Waits until the text that `read` returns matches.  Returns the match, with the rest of its lines."""
    return harness.wait_for(lambda: re.search(f"^.*{pattern}.*$", read(), re.M), repr(pattern), read, every_s=0.2)


class Daemon:
    """An inboxd with one consumer.  Consumer, queue and table have the name of the fault."""

    def __init__(self, name):
        self.name, self.process, self.expected = name, None, 0
        self.flag = SITE.directory / f"{name}.flag"
        SITE.sql(f"CREATE TABLE {name} (key text, size bigint, body bytea, pid integer)")
        self.declare_queue()

    def declare_queue(self):
        SITE.declare(self.name)

    def start(self, **options):
        consumer = {"queue": self.name, "handler": "effect", "options": {"table": self.name}, **options}
        SITE.configure({"broker": {"uri": re.sub("//.*@", "//shop:secret@", SITE.uri)},
                        "handlers": {"directory": SITE.build.directory / "tests/handlers"},
                        "web": {"listen": f"127.0.0.1:{WEB}"}, "consumers": {self.name: consumer}})
        self.process = SITE.start()

    def start_well(self, **options):
        self.start(**options)
        wait_for(" consuming ", self.status)

    def publish(self, count, act="ok", size=1):
        for _ in range(count):
            SITE.publish(self.name, os.urandom(size), message_id=os.urandom(8).hex(), delivery_mode=2,
                         headers={"act": act})
        self.expected += count

    def inboxctl(self, *words):
        return SITE.ctl(*words, status=None, stderr=subprocess.STDOUT).stdout

    def status(self):
        return self.inboxctl("status")

    def log(self):
        return self.process.log()

    def alerts(self):
        return " ".join(a["labels"]["alertname"] for a in ask_prometheus("alerts")["alerts"]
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
    SERVERS.control("begin", "rabbitmq")
    del SITE.channel


def broker_down(d):
    d.start_well()
    SERVERS.control("end", "rabbitmq", "TERM")  # after a kill it may have forgotten the new queue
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


def check_rules():
    """They do what their tests say.  The manual says what to do for each alert, warning and error."""
    run("promtool", "check", "rules", RULES)
    run("promtool", "test", "rules", MONITORING / "inboxd.rules.test.yaml")
    sources = "".join(file.read_text() for file in harness.ROOT.glob("src/**/*.[ch]"))
    names = {*re.findall(r"alert: (\w+)", RULES.read_text()),
             *re.findall(r'log_event\(L_(?:WARNING|ERROR), "(\w+)"', sources)}
    missing = names - set(re.findall(r"\w+", (harness.ROOT / "docs/inboxd-trouble.7.md").read_text()))
    assert not missing, f"inboxd-trouble(7) does not explain {sorted(missing)}"


def start_prometheus():
    """The rules run sixty times as fast."""
    (SITE.directory / "rules.yaml").write_text(re.sub(r"\b(\d+)m\b", r"\1s", RULES.read_text()))
    (SITE.directory / "prometheus.yml").write_text(json.dumps({
        "global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": ["rules.yaml"],
        "scrape_configs": [{"job_name": "inboxd", "static_configs": [{"targets": [f"127.0.0.1:{WEB}"]}]}]}))
    prometheus = SITE.spawn("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data",
                            f"--web.listen-address=127.0.0.1:{PROMETHEUS}", cwd=SITE.directory)
    wait_for("Server is ready", prometheus.log)


def check_series():
    SITE.sql("CREATE TABLE orders (key text, size bigint, body bytea, pid integer)")
    SITE.configure({"database": {"outbox": True}, "web": {"listen": f"127.0.0.1:{WEB}"},
                    "handlers": {"directory": SITE.build.directory / "tests/handlers"}, "consumers": {
        "orders": {"queue": "orders", "handler": "effect", "options": {"table": "orders"}}}})
    SITE.ctl("migrate")
    SITE.declare("orders")
    SITE.publish("orders", "ok", message_id="1")
    daemon = SITE.start()
    names = set(re.findall(r"\binboxd_[a-z_]+", RULES.read_text() + (MONITORING / "dashboard.json").read_text()))
    for name in sorted(names):
        daemon.wait_for(lambda: name in ask_prometheus("label/__name__/values"), f"the series {name}")
    harness.run(["promtool", "check", "metrics"], input=SITE.ctl("metrics").stdout)
    print(f"Prometheus has all {len(names)} series that rules and dashboard name")
    assert daemon.stop() == 0


def main():
    check_rules()
    start_prometheus()
    check_series()
    faults = [wrong_password, missing_right, queue_deleted, broker_down, database_full, table_missing, handler_fails,
              poison_message, stalled_handler, slow_database]
    faults = [fault for fault in faults if fault.__name__ in sys.argv[1:] or not sys.argv[1:]]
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
                d.process.stop()
    print(f"\n{len(faults)} faults were shown and fixed")


with SITE:
    main()
