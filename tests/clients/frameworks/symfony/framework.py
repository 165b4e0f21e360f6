# SPDX-License-Identifier: MIT
"""Runs the scenarios under messenger:consume and under inboxd."""
import collections
import json
import re
from pathlib import Path

import yaml

import harness
from comparison import AT_END, CACHE, OWN, REAL, Difference, Framework
from php.application import ADAPTER
from stage import Stage
from symfony.scenarios import SCENARIOS

HERE = Path(__file__).parent
# Each version comes from these suites of Debian.  Debian has only one release of 5.4 and of 7.4.
SUITES = {"6.4-newest": ["trixie", "trixie-security"], "6.4-oldest": ["trixie"],
          "5.4": ["bookworm", "bookworm-security"], "7.4": ["sid"]}
CONSOLE = HERE / "app/console.php"
TRANSPORTS = "limited", "fanout", "topic", "direct", "immediate", "rejecting"
WORKERS = [[CONSOLE, "messenger:consume", *TRANSPORTS, "--sleep", "0.1"], [HERE / "app/standalone.php"]]
SUBSCRIPTIONS = [("fanout", "fanout", ""), ("immediate", "fanout", ""), ("alone", "fanout", ""),
                 ("topic", "topic", "#"), ("direct", "direct", "normal")]


def install(version):
    php = harness.made_once(CACHE / f"symfony-{version}",
                            lambda to: harness.run([HERE / "install.sh", to, *SUITES[version]], timeout=1800)) / "php"
    kernel = (php.parent / "usr/share/php/Symfony/Component/HttpKernel/Kernel.php").read_text()
    assert f"VERSION = '{version[:3]}." in kernel, f"Debian's {SUITES[version][0]} no longer has Symfony {version}"
    return php


def stamps_in(text):
    return " ".join(sorted(set(re.findall(r"\\(\w+)Stamp\b", text)) - {"TransportMessageId"}))


def summary(method, properties, body):
    """Leaves out what differs from run to run, and the headers that the broker and inboxd add."""
    headers = properties.headers or {}
    chosen = re.match(r"chosen-\w+", properties.message_id)
    facts = vars(properties) | {
        "message_id": chosen and chosen[0], "timestamp": bool(properties.timestamp),
        "headers": sorted((name, json.dumps(value, sort_keys=True)) for name, value in headers.items()
                          if not name.lower().startswith(("x-", "inboxd-"))),
        "exchange": method.exchange, "routing_key": method.routing_key,
        "stamps": stamps_in(f"{list(headers)} {body}"), "json": body.startswith(b"{") and (len(body), body[:80])}
    return {name: value for name, value in facts.items() if value}


def is_retried_alone(seen):
    return seen["rows"] == [1] and len(seen["spy_immediate"]) == 1


class Run(Stage):
    def __init__(self, version, side):
        super().__init__()
        self.php, self.side, self.workers = install(version), side, {}
        self.notes = self.directory / "notes"
        locks = self.conninfo(dbname=self.create_database("_locks"))
        self.environment.update(ADAPTER=f"{ADAPTER}/autoload.php", LOCK_DSN=f"pgsql:{locks}")
        self.bind("spy_dead", "fanout_dead", kind="fanout")
        self.run(self.php, CONSOLE, "messenger:setup-transports", "stored")
        # Other services subscribe to the exchanges, too.
        for exchange, kind, key in SUBSCRIPTIONS:
            self.declare(f"spy_{exchange}")
            self.channel.exchange_declare(exchange, kind, durable=True)
            self.channel.queue_bind(f"spy_{exchange}", exchange, key)

    def start_inboxd(self):
        consumers = {}
        for each in self.described():
            each.update({"commit": self.side, "retry": {"delays": ["100ms"] * 3}})
            if self.side != AT_END:
                each["interrupted"] = "retry"
            consumers[each["queue"]] = each
        self.configure({"consumers": consumers})
        self.ctl("migrate")
        self.start()

    def try_out(self, steps):
        path, body = self.directory / "trial.json", json.dumps({"scenario": "trial", "steps": steps})
        path.write_text(json.dumps({"headers": {"type": "App\\Topic"}, "body": body}))
        self.ctl("try", "orders", path)
        self.notes.unlink()

    def described(self):
        for command in WORKERS:
            yield from yaml.safe_load(self.init("symfony", self.php, *command))["consumers"].values()

    def supervise(self):
        for number, command in enumerate(WORKERS):
            if number not in self.workers or self.workers[number].poll() is not None:
                self.workers[number] = self.spawn(self.php, *command)

    def queues(self):
        """Returns the number of unacknowledged messages in each queue."""
        listed = harness.console(f'rabbit_amqqueue:info_all(<<"{self.name}">>, [name, messages])')
        return {name: int(count) for name, count in re.findall(r'<<"([^"]+)">>}},\s*{messages,(\d+)}', listed)}

    def pending(self):
        count = sum(count for name, count in self.queues().items() if not name.startswith("spy"))
        if self.side == OWN:
            self.supervise()
            return count
        return count + self.value(
            "SELECT (SELECT count(*) FROM messaging.outbox WHERE attempts = 0) + count(*) + "
            "(SELECT count(*) FROM messaging.parked_view WHERE state NOT IN ('failed', 'mismatch', 'unresolved')) "
            "FROM messaging.outbox_delayed")

    def play(self, scenarios):
        """Sends the messages, and waits until nothing is left to do.  One count can miss a message that is moving."""
        path, states = self.directory / "steps.json", collections.deque(maxlen=4)
        path.write_text(json.dumps({f"<{name}>": SCENARIOS[name].steps for name in scenarios}))
        self.run(self.php, CONSOLE, "send", path)

        def is_quiet():
            states.append((self.pending(), self.notes.stat().st_size))
            return states.count((0, states[0][1])) == states.maxlen
        self.wait_for(is_quiet, "the end of all messages", seconds=300, every_s=0.3)

    def findings(self):
        """Yields a text that contains the name of a scenario, the kind of a finding, and the finding."""
        for name, *facts in map(json.loads, self.notes.read_text().splitlines()):
            if not SCENARIOS[name[1:-1]].may_die:
                yield name, "events", json.dumps(facts)
        for name, total in self.sql("SELECT id, total::int FROM orders"):
            yield name, "rows", total
        for body, in self.sql("SELECT body FROM messenger_messages"):
            yield body, "stored", stamps_in(body)
        for queue in filter(lambda name: name.startswith("spy"), self.queues()):
            for message in self.take(queue):
                yield repr(message[2]), queue, summary(*message)
        if self.side != OWN:
            for body, in self.sql("SELECT encode(body, 'escape') FROM messaging.outbox"):
                yield body, "unsent", True
            for body, state, detail in self.sql("SELECT encode(body, 'escape'), state, detail FROM messaging.parked"):
                if state != "failed" or not re.search("no such article|No handler for message", detail):
                    yield body, "parked", f"{state}: {detail}"


def check_own_lock_store(version, side):
    with Run(version, side) as run:
        run.deploy(f"handler: exec\ncommit: {side}\noptions:\n  long_running: true\n"
                   f"  command: [{run.php}, {HERE}/app/own_store.php]\n")
        run.publish(run.queue, "", message_id="1")
        run.settle(run.start(), run.queue)
        assert ["lock store" in detail for _, _, detail in run.parked()] == [True] * (side == AT_END), run.parked()


class Subject(Framework):
    page = "docs/symfony.md"
    versions = tuple(SUITES)
    differences = {
        (AT_END, "DeduplicateStamp and the rollback of another message"):
            Difference("The locks of a parked message stay", lambda seen: "spy_out" not in seen),
        **{(side, "retry without delay"): Difference("only to its own queue", is_retried_alone)
           for side in (REAL, AT_END)},
        (AT_END, "listener that throws"): Difference("The attempt is rolled back", lambda seen: seen["rows"] == [1]),
        (AT_END, "last failure"): Difference("The last attempt is rolled back", lambda seen: seen["rows"] == [1, 1]),
        (AT_END, "follow-up to another kind of transport"):
            Difference("sending to Redis", lambda seen: "neither AMQP nor Doctrine" in seen["parked"][0]),
    }

    def observe(self, version, side, wanted):
        seen = {name: {} for name, scenario in SCENARIOS.items() if wanted(name) and scenario.since <= version}
        if side != OWN and "DeduplicateStamp" in seen:
            check_own_lock_store(version, side)
        with Run(version, side) as run:
            if side != OWN:
                run.start_inboxd()
                if "DeduplicateStamp after a trial" in seen:
                    run.try_out(SCENARIOS["DeduplicateStamp after a trial"].steps)
            # A kill would also interrupt the messages that wait in a batch handler.
            for may_die in sorted({SCENARIOS[name].may_die for name in seen}):
                run.play(name for name in seen if SCENARIOS[name].may_die == may_die)
            if side != OWN and "rate limiter" in seen:
                assert "waits for its rate_limiter" in run.log(), "the wait has counted toward handler_timeout"
            for text, kind, finding in sorted(run.findings(), key=lambda each: repr(each[2])):
                seen[re.search(r"<([\w -]+)>", text)[1]].setdefault(kind, []).append(finding)
        for name, found in seen.items():
            has_run = SCENARIOS[name].may_die or '["running"]' in found["events"]
            assert side != OWN or (has_run and len(found.get("rows", [])) == SCENARIOS[name].rows), (name, found)
        return seen
