# SPDX-License-Identifier: MIT
"""Runs the scenarios of NestJS under its own worker or under inboxd, and collects their effects."""
import collections
import contextlib
import itertools
import json
import shutil
import signal
from pathlib import Path

import yaml

import harness
from comparison import AT_END, OWN, REAL, Difference, Framework
from stage import PREFIX, Stage

from .releases import RELEASES, install
from .scenarios import FORMS

ADAPTER = PREFIX / "share/nodejs/inboxd"
SCENARIOS = {each.name: each for queues in FORMS.values() for scenarios in queues.values() for each in scenarios}


def names_of(effects):
    return sorted(name for name, _ in effects)


def comparable(properties):
    """Leaves out what the outbox adds to each message, and what depends on the time or on the broker's version."""
    headers = {name: value for name, value in (properties.headers or {}).items()
               if not name.startswith(("inboxd-", "x-last-death", "x-delivery-count"))}
    for death in headers.get("x-death", []):
        death["time"] = type(death["time"]).__name__
    return {name: value for name, value in (vars(properties) | {"headers": headers}).items()
            if value and name not in ("message_id", "delivery_mode")}


class Run(Stage):
    """Runs one form of the application."""

    def __init__(self, version, side, form, queues):
        super().__init__()
        self.side, self.form, self.queues = side, form, queues
        self.scenarios = [each for scenarios in queues.values() for each in scenarios]
        self.received = []
        self.main = shutil.copytree(Path(__file__).parent / "app", self.directory / "app") / "main.js"
        (self.directory / "node_modules").symlink_to(install(version))
        (self.directory / "calls").touch()
        self.environment.update(HTTP_PORT=str(self.reserve_port()), TCP_PORT=str(self.reserve_port()))
        self.sql("CREATE TABLE words (scenario text, word text)")
        self.channel.queue_delete(self.queue)
        self.declare("out", "reply", "dead")
        self.declare("wait", **{"x-message-ttl": 10, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "loop"})

    def start_worker(self):
        if self.side == OWN:
            return self.spawn("node", self.main, self.form)
        config = yaml.safe_load(self.init("nestjs", "node", self.main, self.form, options=["--processes", "1"]))
        (self.directory / "calls").write_text("")
        for each in config["consumers"].values():  # The usual delays would take minutes.
            each.update(commit=self.side, retry={"immediate": 2, "delays": []})
        self.configure(config)
        self.ctl("migrate")
        return self.start()

    def send(self, queue, scenario):
        for number in range(scenario.messages):
            body = {"pattern": scenario.pattern or scenario.name, "data": {"name": scenario.name, "number": number}}
            properties = {"message_id": f"{scenario.name} {number}", "headers": {"tenant": 7}}
            if "reply" in scenario.effects:
                body["id"] = scenario.name
                properties.update(reply_to="reply", correlation_id=scenario.name)
            self.publish(queue, body, **properties)

    def listed(self, module, *columns):
        """Returns the broker's queues, exchanges or bindings, each as a string."""
        text = harness.console(f'lists:sort(rabbit_{module}:info_all(<<"{self.name}">>, [{", ".join(columns)}]))')
        return text.replace(self.name, "").split("],[")

    def calls(self):
        return [json.loads(line) for line in (self.directory / "calls").read_text().split("\n")[:-1]]

    def effects(self):
        """Returns the name and the details of each effect so far, by scenario."""
        has_new = '"new"' in str(self.listed("amqqueue", "name"))
        self.received += [(queue, *each[1:]) for queue in ["out", "reply", "dead"] + ["new"] * has_new
                          for each in self.take(queue)]
        found = collections.defaultdict(list)
        for scenario, word, detail in self.calls():
            found[scenario].append((f"call:{word}", detail))
        for scenario, word in self.sql("TABLE words ORDER BY word"):
            found[scenario].append((f"row:{word}", None))
        for queue, properties, body in sorted(self.received, key=lambda each: each[0]):
            data = json.loads(body).get("data", {})
            scenario = data.get("name", properties.correlation_id)
            details = {"body": body, **comparable(properties)}
            if self.side != OWN and ("inboxd-consumer" in (properties.headers or {})) == SCENARIOS[scenario].is_direct:
                details["error"] = "the message has taken the wrong way"
            found[scenario].append((f"{queue}:{data['word']}" if "word" in data else queue, details))
        return found

    def unfinished(self, scenarios):
        effects = self.effects()
        return {each.name: names_of(effects[each.name]) for each in scenarios if names_of(effects[each.name]) !=
                sorted((getattr(each, self.side, None) or [each.effects])[-1].split())}

    def wait_for_effects(self, scenarios, **options):
        harness.wait_for(lambda: not self.unfinished(scenarios), "the effects",
                         lambda: f"{self.unfinished(scenarios)}\n{self.log()[-2000:]}", every_s=0.3, **options)

    def finish_own(self, worker):
        withheld = [each for each in self.scenarios if each.name.startswith("withheld")]
        self.wait_for_effects([each for each in self.scenarios if each not in withheld])
        if withheld:
            worker.wait_for(lambda: self.queued("manual") == len(withheld) and
                            all(self.effects()[each.name] for each in withheld))
            worker.send_signal(signal.SIGUSR2)
            self.wait_for_effects(withheld)
        self.settle(worker, *self.queues)

    def finish_inboxd(self, daemon):
        self.settle(daemon, *self.queues)
        # The comparison shows what is still missing.
        with contextlib.suppress(AssertionError):
            self.wait_for_effects(self.scenarios, seconds=harness.DEADLINE_S / 3)
            daemon.wait_for(lambda: not self.leftovers(), seconds=harness.DEADLINE_S / 3)
        assert "has not been tested" not in daemon.log()

    def leftovers(self):
        return [] if self.side == OWN else self.sql(
            "SELECT routing_key FROM messaging.outbox UNION ALL "
            "SELECT detail FROM messaging.parked_view WHERE state <> 'failed'")

    def observe(self):
        worker = self.start_worker()
        worker.wait_for(lambda: any(word == "listens" for _, word, _ in self.calls()), "the application")
        for queue, scenarios in self.queues.items():
            for scenario in scenarios:
                self.send(queue, scenario)
        (self.finish_own if self.side == OWN else self.finish_inboxd)(worker)
        worker.stop()
        effects = self.effects()
        seen = {each.name: effects[each.name] for each in self.scenarios}
        # The scenario "channel declares" shows whether the queue "delay" was declared.
        self.channel.queue_delete("delay")
        seen[f"topology and outbox, {self.form}"] = [
            self.listed("amqqueue", "name", "durable", "arguments"), self.listed("exchange", "name", "type", "durable"),
            self.listed("binding", "source_name", "routing_key", "destination_name"), self.leftovers()]
        # A failure may restart a program, so the hooks of the last process are compared.
        hooks = effects[f"hooks, {self.form}"]
        seen[f"hooks, {self.form}"] = [(name, detail) for name, (pid, detail) in hooks if pid == hooks[-1][1][0]]
        return seen


def number_of(version):
    return tuple(map(int, version.split(".")))


def check_tested_ranges():
    """The adapter's warning about another version must name the oldest and the newest compared release of each line."""
    lines = [list(line) for _, line in itertools.groupby(sorted(RELEASES, key=number_of), lambda v: number_of(v)[0])]
    warning = harness.run(["node", "-p", f"require('{ADAPTER}/lib/nest.js').versionWarnings('10.10.0')[0]"]).stdout
    assert warning.endswith(" are " + ", ".join(f"{line[0]} to {line[-1]}" for line in lines) + "\n"), warning


def difference(phrase, effects):
    return Difference(phrase, lambda seen: names_of(seen or []) == sorted(effects.split()))


class Subject(Framework):
    page = "docs/nestjs.md"
    versions = tuple(RELEASES)
    differences = {(side, each.name): difference(*getattr(each, side))
                   for each in SCENARIOS.values() for side in (REAL, AT_END) if getattr(each, side)}
    differences[AT_END, "hooks, two"] = Difference("without `enableShutdownHooks`",
                                                   lambda seen: seen[-1][0] == "call:onApplicationShutdown")

    def observe(self, version, side, wanted):
        check_tested_ranges()
        number, seen = number_of(version), {}
        for form, queues in FORMS.items():
            chosen = {queue: [each for each in scenarios if wanted(each.name) and each.since <= number]
                      for queue, scenarios in queues.items()}
            if any(chosen.values()) or wanted(f"hooks, {form}"):
                with Run(version, side, form, chosen) as run:
                    seen |= run.observe()
        return seen
