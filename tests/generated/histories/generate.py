# SPDX-License-Identifier: MIT
"""Makes the steps of a history from a seed.

Each history has only a few features and few messages, so that its steps meet each other.  Like an operator, the
generator looks at what is parked before it chooses a step.
"""
import random
from collections.abc import Iterator
from dataclasses import replace

from configuration import is_valid
from driver import Driver
from steps import BREAKING_AMOUNT, BURST, RESENT, Content, Settings, Step, content_of, fields_of, step

# Each feature occurs in this share of the histories.  A feature with the name of a setting changes that setting.
FEATURES = {
    "failures": 0.55, "delays": 0.5, "order": 0.35, "routes": 0.25, "copies": 0.35, "corrections": 0.5, "damage": 0.3,
    "retry": 0.45, "discard": 0.5, "edit": 0.12, "marks": 0.1, "pause": 0.1, "moves": 0.2, "kills": 0.1,
    "maintenance": 0.06, "limits": 0.1, "holds": 0.2, "standby": 0.5,
    "key": 0.12, "fingerprint": 0.08, "entity": 0.12, "refunds": 0.14, "others": 0.04, "not_before": 0.06,
    "version": 0.08, "max_bytes": 0.08, "late": 0.08}
# Each of these features has no effect without the other one.
NEEDS = {"limits": "failures", "key": "copies", "fingerprint": "corrections", "entity": "order", "refunds": "routes",
         "others": "routes", "not_before": "delays", "version": "order", "late": "delays",
         "keyless": "no_keys", "group": "groups", "debounce": "debounced", "debounced": "order"}
# A history changes each setting between these values.
CHANGES = {"key": ("message_id", "json", "routed"), "fingerprint": ("auto", "body", "amount"),
           "refunds": ("no", "yes"),
           "entity": ("account", "iban", "account", "iban", "none"), "others": ("park", "ignore"),
           "not_before": ("no", "yes"), "version": ("no", "yes"), "max_bytes": ("16MiB", "1KiB"),
           "commit": ("real", "at_end"), "interrupted": ("ask", "retry"), "keyless": ("park", "process"),
           "group": ("none", "account", "payee"), "debounce": ("no", "yes"), "search": ("content", "payee")}
# Every fourth seed has a program as its handler, and further chances of these features.
PROGRAM_FEATURES = {"failures": 0.9, "copies": 0.4, "kills": 0.25, "holds": 0.2, "commit": 0.3, "interrupted": 0.15,
                    "crashes": 0.15}
PROGRAM_ANSWERS = ["0-ok", "0-fail", "0-reject", "0-retry", "0-kill", "0-orphan", "1-fail", "1-fail", "1-reject",
                   "1-retry", "1-kill", "1-kill", "1-orphan", "2-ok", "2-fail", "2-retry", "2-kill", "2-orphan"]
# Every fifth seed has one of the first three features, and further chances of all.  Its handler is not http.
DATABASE_FEATURES = {"resends": 0.4, "no_keys": 0.2, "handshake": 0.2, "keyless": 0.1, "program": 0.3, "copies": 0.3,
                     "kills": 0.1, "limits": 0.15}
# Every third seed has bursts, so that due messages run in batches, and chances of these features.
SCHEDULING_FEATURES = {"groups": 0.45, "group": 0.15, "debounced": 0.35, "debounce": 0.1}
# Two of seven seeds have a history, and chances of these features.  A replay needs the handler sql.
HISTORY_FEATURES = {"erase": 0.7, "replay": 0.6}
# Every third seed has the features of one theme instead, and each other feature less often.
THEMES = ["debounced routes mixed rush discard", "debounced versions counts rush failures discard",
          "groups rate rush copies reasons", "groups delays retry leave", "groups order failures discard",
          "history erase corrections failures discard", "history erase edit pause failures discard",
          "history erase resends expire drop", "history replay forget corrections",
          "history replay bursts search abandon", "history replay order versions",
          "routes mixed refunds copies aging", "doubts edit corrections failures"]
# One in seventeen seeds has one of these instead: what is known of a message must outlast its waiting.
FACT_THEMES = ["delays not_before edit", "delays damage order groups retry discard",
               "history replay order bursts failures retry"]
# The seeds from this one on are about endings.  Each has one of these themes, and chances of the features below.
ENDINGS = 1_000_000
ENDING_THEMES = [
    "waits order", "on_failure failures damage corrections copies retry discard", "deadlines order failures retry",
    "waits order versions", "replies failures copies corrections moves", "waits program failures order",
    "deadlines doubts failures retry", "waits groups bursts", "on_failure replies program failures crashes",
    "waits impatient on_failure retry order", "deadlines program failures", "waits routes mixed copies corrections",
    "replies on_failure deadlines doubts failures", "waits order failures retry discard", "waits stream order",
    "deadlines history replay bursts copies", "waits limits bursts", "waits deadlines order replies copies",
    "on_failure replies failures bursts stream", "waits order bursts rush kills", "waits debounced program",
    "deadlines groups bursts pause", "waits history replay order", "on_failure failures bursts order kills"]
ENDING_FEATURES = {
    "deadlines": 0.15, "on_failure": 0.3, "replies": 0.15, "failures": 0.15, "delays": 0.1, "order": 0.15,
    "routes": 0.1, "copies": 0.15, "corrections": 0.1, "damage": 0.1, "retry": 0.15, "discard": 0.15, "edit": 0.1,
    "pause": 0.05, "kills": 0.05, "history": 0.3}
THINGS = [1, 1, 2]
HANDSHAKE_ANSWERS = ["0-busy", "1-busy", "0-reject-spare", "0-retry-spare", "1-fail-spare", "1-retry-spare"]


class Generator(random.Random):
    def __init__(self, seed: int):
        super().__init__(seed)
        self.has_dump = seed % 3 == 2
        self.batch = random.Random(f"batch {seed}").choice(["auto", "auto", "auto", "asked", "asked", "shared"])
        self.has_default_breaker = random.Random(f"breaker {seed}").random() < 0.4
        self.passes = random.Random(f"pass {seed}")
        self.features = {name for name, share in FEATURES.items() if self.random() < share}
        if seed % 5 == 4:
            self.features |= {"database", self.choice(list(DATABASE_FEATURES)[:3])}
            self.features |= {name for name, share in DATABASE_FEATURES.items() if self.random() < share}
        if self.has("resends"):  # a resend is recognized only under the key rule of its original
            self.features.discard("key")
        if seed % 4 == 3 or self.features & {"program", "handshake"}:
            self.features |= {"program"} | {name for name, share in PROGRAM_FEATURES.items() if self.random() < share}
        if self.has("crashes"):  # workers are killed while their programs are held
            self.features |= {"holds", "kills"}
        if seed % 3 == 2:
            self.features |= {"bursts"} | {name for name, share in SCHEDULING_FEATURES.items() if self.random() < share}
        if seed % 7 in (1, 5):
            self.features |= {"history"} | {name for name, share in HISTORY_FEATURES.items() if self.random() < share}
        if seed % 3 == 0:
            self.features = {name for name, share in FEATURES.items() if self.random() < share / 5}
            self.features |= {"theme", *THEMES[seed // 3 % len(THEMES)].split()}
            self.features -= {"key"} if self.has("resends") else set()
        if seed % 17 == 16:
            self.features = {"theme", *FACT_THEMES[seed // 17 % len(FACT_THEMES)].split()}
        if seed >= ENDINGS:
            self.features = self.ending_features(seed - ENDINGS)
        self.features.update(needed for name, needed in NEEDS.items() if self.has(name))
        if not self.features & {"failures", "delays", "damage", "theme"}:  # something must make messages wait
            self.features.add(self.choice(["failures", "delays", "damage"]))
        self.settings = settings = replace(self.new_settings(), schedule="yes" if seed % 11 < 3 else "no")
        self.failures = [402, 500] + self.sample([429, 502, "lost", "lost"], 2) * (settings.handler != "sql")
        self.failures = ["lost", 500, 500] if self.has("doubts") else self.failures
        self.holds = ["hold"] * 2
        if settings.has_program:
            self.failures, self.holds = self.sample(PROGRAM_ANSWERS, 4), ["0-hold", "1-hold"]
            self.holds += ["0-hold", "1-hold", "0-retry"] * self.has("crashes")
        if self.has("handshake"):
            self.failures[2:] = self.sample(HANDSHAKE_ANSWERS, 4)
        if self.has("waits") and settings.has_program:
            self.failures += ["0-wait", "1-wait", "1-wait"]
        self.times = self.sample(["soon", "soon", "soon", "far", "far", "past"], 2) + ["none"]
        self.times += ["soon"] * 3 * self.has("late")
        self.changing = [name for name in CHANGES if self.has(name)]
        # New messages become rare once this many are parked.
        self.messages = self.choice([1, 2, 4]) + 2 * self.has("order")
        self.messages += 2 * self.has("waits")
        self.number = 0

    def ending_features(self, index: int) -> set[str]:
        features = {"theme", *ENDING_THEMES[index % len(ENDING_THEMES)].split()}
        features |= {name for name, share in ENDING_FEATURES.items() if self.random() < share}
        if "program" in features:
            features |= {"commit"} | ({"holds", "kills"} if "crashes" in features else set())
        return features - ({"replies", "deadlines"} if "debounced" in features else set())

    def has(self, feature: str) -> bool:
        return feature in self.features

    def new_settings(self) -> Settings:
        choices = {"handler": ["sql", "sql", "http", "idempotent", "idempotent"], "workers": [1, 3],
                   "dedup": ["inbox"] * 12 + ["none", "shadow", "own_key"], "concurrency": [1, 4],
                   "key": ["message_id", *CHANGES["key"]], "fingerprint": CHANGES["fingerprint"],
                   "retries": ["quick"] * 4 + ["slow"], "scaling": ["no", "yes"]}
        for feature, more in {
                "theme": {"handler": ["sql"] * 3 + ["idempotent"], "dedup": ["inbox"], "workers": [1, 1, 3],
                          "concurrency": [1]},
                "holds": {"handler": ["http", "idempotent"]},
                "history": {"history": ["yes"]}, "replay": {"handler": ["sql"]},
                "waits": {"handler": ["sql"], "waits": ["named", "named", "nameless"]},
                "impatient": {"patience": ["short"]}, "on_failure": {"on_failure": ["yes"]},
                "deadlines": {"not_after": ["header"] + ["expiration"] * (not self.has("moves"))},
                "replies": {"replies": ["yes"]}, "stream": {"stream": ["yes"], "workers": [1]},
                "doubts": {"handler": ["idempotent"], "retries": ["quick"]},
                "database": {"handler": ["sql"], "dedup": ["inbox"] * 12 + ["none", "shadow"]},
                "program": {"handler": ["script", "service"], "commit": ["real"], "dedup": ["inbox"] * 15 + ["none"],
                            "interrupted": ["ask", "ask", "retry"]},
                "commit": {"commit": ["real", "real", "at_end"]},
                "handshake": {"handler": ["service"], "handshake": ["yes"], "commit": CHANGES["commit"]},
                "resends": {"outbox": ["yes"], "dedup": ["inbox"], "commit": CHANGES["commit"]},
                "expire": {"handler": ["sql"]},
                "no_keys": {"keyless": ["process"]}, "keyless": {"keyless": CHANGES["keyless"]},
                "order": {"entity": ["account"], "version": ["no", "no", "yes"]},
                "delays": {"not_before": ["yes"] * 9 + ["no"], "clock": ["right"] * 15 + ["ahead"]},
                "routes": {"route": ["routing_key", "type"], "refunds": ["no", "no", "yes"],
                           "others": CHANGES["others"], "options": ["differ"] * 4 + ["same"]},
                "groups": {"group": ["account", "payee"]}, "debounced": {"debounce": ["yes"]},
                "mixed": {"refunds": ["yes"], "others": ["park"], "version": ["no"]}, "versions": {"version": ["yes"]},
                "rate": {"rate": [2]}, "rush": {"debounce": ["long"] if self.has("debounced") else ["no"]},
                "max_bytes": {"max_bytes": CHANGES["max_bytes"]},
                "moves": {"dead_letter": ["yes", "yes", "no"]}, "limits": {"limit": ["parked", "breaker"]}}.items():
            if self.has(feature):
                choices |= more
        settings = Settings(**{name: self.choice(values) for name, values in choices.items()}, batch=self.batch)
        if settings.limit == "none" and self.has_default_breaker:
            settings = replace(settings, limit="auto")
        if not settings.has_program:
            settings = replace(settings, commit="at_end")
        if settings.replies == "yes":
            settings = replace(settings, dedup="inbox")
        if settings.dedup == "own_key":
            settings = replace(settings, handler="sql", key="json", fingerprint="amount", route="none")
        return settings if is_valid(settings) else replace(settings, concurrency=1)

    def new_content(self) -> Content:
        self.number += 1
        fields: dict = {}
        if self.has("order"):
            fields["account"] = self.choice("xxxxy")
        if self.settings.version == "yes" or self.has("version"):
            fields |= {"version": max(self.number + self.choice([0, 0, 0, -2, 3]), 1),
                       "unit": "count" if self.has("counts") else self.choice(["s", "s", "ms", "us", "iso"])}
        if self.has("delays"):
            fields["at"] = self.choice(self.times)
        if self.has("routes"):
            fields["kind"] = self.choice(["book", "refund"])
        if self.has("max_bytes"):
            fields["size"] = self.choice(["small", "large", "large"])
        if self.has("no_keys") and self.random() < 0.6:
            fields["id"] = "none"
        elif self.has("resends"):
            fields["resends"] = self.choice([0, 1, 1, 2])
        if self.has("damage") and self.random() < 0.4:
            fields |= self.choice([{"body": "damaged"}] + [{"kind": "bok"}] * 2 * self.has("routes") +
                                  [{"at": "dotted"}, {"at": "digits"}] * self.has("delays"))
        return content_of(self.number, **fields, **self.ending_fields())

    def ending_fields(self) -> dict:
        fields: dict = {}
        if self.has("waits"):
            fields |= self.choice([{"needs": self.choice(THINGS)}] * 4 + [{"needs": 2, "gives": 1}, {}] +
                                  [{"gives": self.choice(THINGS)}] * min(self.number - 1, 3))
        if self.has("deadlines"):
            fields["until"] = self.choice(["none", "past", "soon", "soon", "soon", "far"])
        if self.has("on_failure") and self.random() < 0.2:
            fields["amount"] = BREAKING_AMOUNT
        if self.has("replies") and self.random() < 0.75:
            fields["asks"] = "yes"
        return fields

    def variant(self, content: Content, is_correction: bool) -> Content:
        """Returns another content of the same message.  A correction repairs the damage, if there is any."""
        self.number += 1
        content = replace(content, number=self.number)
        if not is_correction and not content.lacks_key:
            return replace(content, id=self.choice("ab" if "key" in self.changing else "aaab"))
        repaired = replace(content, body="json", at="none" if content.at in ("dotted", "digits") else content.at,
                           kind=content.kind if content.kind == "refund" and self.random() < 0.5 else "book")
        if repaired != content:
            return repaired
        if self.has("max_bytes"):
            content = replace(content, size=self.choice(["small", "large"]))
        return replace(content, **self.choice([{"amount": self.number}, {"payee": f"p{self.number}"}] * 2 +
                                              [{"at": self.choice(self.times)}] * self.has("delays")))

    def weights(self, driver: Driver) -> dict[str, float]:
        """Returns how likely each kind of step is now."""
        has, record = self.has, driver.record
        now = record.snapshots[-1]
        states = {row.state for row in now.rows}
        is_sent, is_parked, is_held = bool(record.contents), bool(states - {"discarded"}), bool(driver.endpoint.held)
        is_soon = driver.last_time() > now.ended
        is_asleep = any(row.is_asleep for row in now.rows)
        is_due = any(row.next_at and 0 < now.ended - row.next_at < 60 for row in now.rows)
        may_fail = has("failures") or (has("holds") and self.settings.handler != "sql")
        has_enough = len({row.content.message for row in now.rows if row.is_open}) >= self.messages
        is_queued = any(row.reason in ("group", "debounce") and row.is_open for row in now.rows)
        return {
            "send": 5 if not has_enough or driver.rushed else 0.5, "copy": has("copies") * is_sent,
            "rush": 15 * has("rush") * (not driver.rushed), "reason": 2 * has("reasons") * is_queued,
            "leave": 1.5 * has("leave") * is_parked, "abandon": 30 * has("abandon") * bool(driver.replaying),
            "expire": 2 * has("expire") * is_sent, "drop": 0.5 * has("drop") * is_sent,
            "twin": 3 * has("copies") * is_sent, "correct": (1.5 + 3 * is_parked) * has("corrections") * is_sent,
            "burst": 6 * (has("limits") or has("bursts") or bool(driver.standby)) *
            (self.number < 2 * BURST) * (len(now.rows) < BURST),
            "strand": has("moves"), "move": 3 * has("moves") * is_sent,
            "answer": may_fail * (2.5 if is_parked else 7), "release": (5 if is_parked else 20) * is_held,
            "wait": 3 * is_soon + 20 * (driver.is_paused and (is_soon or is_due)),
            "age": 2 * has("maintenance") * is_sent + 15 * has("aging") * is_parked * (not record.has_step("age")),
            "rename": has("maintenance") * is_parked, "migrate": 0.5 * has("maintenance") * is_parked,
            "remove": 0.3 * has("maintenance") * is_parked,
            "retry": 2.5 * has("retry") * is_parked, "discard": (2 + 10 * is_held) * has("discard") * is_parked,
            "restore": 2.5 * ("discarded" in states), "resolve": 2 * ("unresolved" in states),
            "edit": 3 * has("edit") * is_parked,
            "mark": 1.5 * has("marks") * is_sent, "forget": (has("marks") + 4 * has("forget")) * is_sent,
            "pause": (2 * has("pause") + 12 * has("late") * is_soon) * (not driver.is_paused),
            "resume": 2 * driver.is_paused, "late": 15 * any(row.phase == "late" for row in now.rows),
            "erase": 2.5 * has("erase") * is_sent, "halt": bool(driver.replaying),
            "replay": 3 * has("replay") * is_sent * (
                self.settings.handler == "sql" and self.settings.dedup != "own_key"),
            "restart": 0.5 * has("kills"),
            "kill": (1 + (4 + 40 * has("crashes")) * is_held) * has("kills") * is_sent,
            "change": bool(self.changing) * (driver.written == driver.loaded) * (4 if len(record.periods) < 2 else 1),
            "accept": 20 * (driver.written != driver.accepted),
            "reload": (driver.written != driver.loaded) * (8 if driver.written == driver.accepted else 3),
            "standby": 10 * has("standby") * (not driver.standby) * (
                (driver.loaded != self.settings) + 0.5 * (driver.written != driver.loaded)),
            "provide": has("waits") * (1.5 * is_asleep + 4 * driver.is_in_transaction), "wake": is_asleep,
            "begin": 1.5 * has("waits") * (not driver.is_in_transaction), "end": 3 * driver.is_in_transaction}

    def next_step(self, verb: str, driver: Driver) -> Step:
        rows = [row for row in driver.record.snapshots[-1].rows if not row.content.lacks_body]
        state = {"restore": "discarded", "resolve": "unresolved"}.get(verb)
        fitting = [row.content for row in rows if (row.state == state if state else row.state != "discarded")]
        known = [content for content in driver.record.contents.values() if not content.lacks_body]
        target = self.choice(fitting if fitting and self.random() < 0.85 else known) if known else None
        if verb in ("twin", "correct", "edit"):  # only a handler can make a resend
            target = driver.record.contents[target.number % RESENT]
        match verb:
            case "send" | "strand":
                content = self.new_content()
                return step(verb, content.number, **fields_of(content))
            case "burst":
                content = self.new_content()
                self.number += BURST - 1
                return step(verb, content.number, at=content.at, kind=content.kind, **self.ending_fields(),
                            **{"unit": "count"} if self.has("counts") else {})
            case "twin" | "correct":
                content = self.variant(target, verb == "correct")
                return step("send", content.number, **fields_of(content))
            case "edit":
                content = self.variant(target, True)
                return step(verb, target.number, content.number, **fields_of(content))
            case "erase" if self.random() < 0.3 and any(row.state == "discarded" for row in rows):
                row = self.choice([row for row in rows if row.state == "discarded"])
                return step(verb, row.content.number, by="key")
            case "provide" | "wake":
                return step(verb, self.choice(THINGS))
            case "begin":
                return step(verb, *self.choice([[], ["repeatable"]]))
            case "end":
                return step(self.choice(["commit", "commit", "rollback"]))
            case "rush":
                return step(verb, self.randint(2, 6))
            case "reason":
                return step(self.choice(["discard", "discard", "retry"]), "group", by="reason")
            case "replay":
                return step(verb, rate=self.choice([0, 0, 2] if self.has("abandon") else [0, 5]))
            case "copy" | "mark" | "forget" | "erase":
                return step(verb, target.number)
            case "late":
                return step(self.choice(["retry", "discard"] * 3 + ["restore", "resolve"]), "late")
            case "discard" if self.random() < 0.3:
                return step(verb, target.number, by="key")
            case "retry" | "discard" | "restore" | "resolve":
                groups = ["all"] * (4 if verb == "retry" or self.has("groups") else 1)
                groups += ["delayed"] * (self.has("delays") and not state) * (4 if self.settings.queues else 1)
                return step(verb, self.choice([target.number] * 4 + groups))
            case "answer":
                answers = self.failures * self.has("failures")
                answers += self.holds * (self.has("holds") and self.settings.handler != "sql")
                lasting = [answer for answer in answers if answer not in (429, "lost", "0-busy", "1-busy")]
                return step(verb, *self.choices(answers, k=self.choice([0, 1, 2, 2, 3])), self.choice([*lasting, 200]))
            case "change":
                name = self.choice(self.changing)
                fields = {name: self.choice([each for each in CHANGES[name] if each != getattr(driver.written, name)])}
                return step(verb, **fields if is_valid(replace(driver.written, **fields)) else {})
            case "standby" if driver.loaded == self.settings:  # the rollout begins with the standby
                return step(verb, **dict(sorted(vars(driver.written).items() - vars(driver.loaded).items())))
            case "standby":
                return step(verb, **dict(sorted(vars(self.settings).items() - vars(driver.loaded).items())))
            case "kill":
                return step(verb, self.choice(["daemon", "workers"]))
        return step(verb)

    def steps(self, driver: Driver, most: int) -> Iterator[Step]:
        """The caller runs each step before it asks for the next."""
        yield step("start", **fields_of(self.settings))
        if self.has_dump:
            yield step("dump")
        verb = ""
        if self.settings.has_program and self.has("failures"):
            yield self.next_step(verb := "answer", driver)
        for _ in range(min(self.randint(8, 20), most)):
            weights = self.weights(driver)
            if verb not in ("send", "correct"):
                weights.pop(verb, None)
            verb, = self.choices(list(weights), list(weights.values()))
            yield self.next_step(verb, driver)
            rows = [row for row in driver.record.snapshots[-1].rows if not row.content.lacks_body]
            if self.has("retry") and any(row.is_behind for row in rows) and self.passes.random() < 0.25:
                yield step("pass", self.passes.choice([row for row in rows if row.is_behind] * 4 + rows).content.number)
        if driver.last_time() > driver.record.snapshots[-1].ended:
            yield step("wait")
