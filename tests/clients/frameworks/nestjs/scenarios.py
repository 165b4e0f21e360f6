# SPDX-License-Identifier: MIT
"""Lists the scenarios.  Their handlers are in app/handlers.js."""
import dataclasses


@dataclasses.dataclass(frozen=True)
class Scenario:
    """An effect is a call, a row, or a message in a queue.  `effects` names those under Nest's own worker.

    Where inboxd differs, `real` or `at_end` has a phrase of the page, and the effects under inboxd.
    """
    name: str
    effects: str
    pattern: object = None  # The default is the name.
    messages: int = 1
    since: tuple = ()  # Earlier versions of Nest lack the feature.
    is_direct: bool = False  # The scenario's messages do not pass through the outbox.
    real: tuple = None
    at_end: tuple = None


ROLLED_BACK = "Rolled back and retried"
NO_DEAD_LETTER = "Rolled back and parked as failed, without a dead letter"
AGAIN = "call:run call:run row:a"
NOT_AGAIN = "parked as failed if it has committed or sent something"

AUTO = [
    Scenario("plain", "row:a out:a"),
    Scenario("observable", "row:a"),
    Scenario("context", "call:saw"),
    Scenario("request scope", "row:use1 row:use1", messages=2),
    Scenario("unawaited", "row:a out:a"),
    Scenario("throws", "call:run " * 12, messages=12, at_end=(ROLLED_BACK, "call:run " * 36)),
    Scenario("throws after a write", "row:1 out:1", at_end=(ROLLED_BACK, "row:2 out:2")),
    Scenario("filtered", "row:a"),
    Scenario("two handlers", "row:a row:b"),
    Scenario("first handler throws", "row:a"),
    Scenario("second handler throws", "row:a"),
    Scenario("intercepted handler throws", "row:a"),
    Scenario("record", "out:a"),
    Scenario("emits again", "row:a"),
    Scenario("no subscriber", "row:a"),
    Scenario("new queue", "new:a"),
    Scenario("new exchange", "row:a"),
    Scenario("emit fails", "row:caught", at_end=("an `emit` that fails", "")),
    Scenario("emit in a rollback", "out:a row:b"),
    Scenario("emit beside a rollback", "out:a"),
    Scenario("emit beside the rollback of a job", "out:a"),
    Scenario("emit before a rollback", "out:a"),
    Scenario("callback of pg", "out:a"),
    Scenario("callback of a thread", "out:a"),
    Scenario("callback of a timer", "out:a", is_direct=True),
    Scenario("channel declares", "out:a", at_end=("`channel.assertQueue`", "")),
    Scenario("object pattern", "reply", pattern={"version": 1, "cmd": "sum"}),
    *(Scenario(name, "reply") for name in ("nothing", "reply record", "other exception", "pipe", "guard",
                                           "interceptor", "request without a handler")),
    Scenario("several values", "reply reply reply"),
    Scenario("stream", "reply reply reply"),
    Scenario("stream fails", "reply reply"),
    Scenario("RpcException", "row:a reply"),
    Scenario("timeout", "reply out:a"),
    Scenario("event for a request handler", "row:a"),
    Scenario("reply is no JSON", "reply", since=(12, 6), at_end=(ROLLED_BACK, "")),
    # These come last, because a restart after a rollback would cancel their timers.
    Scenario("emit after the end", "out:a", is_direct=True),
    Scenario("publish after the end", "out:a", is_direct=True, at_end=("the channel throws", "call:refused")),
]
MANUAL = [
    Scenario("ack", "row:a"),
    Scenario("ack first", "row:a"),
    Scenario("ack and throw", "call:run", at_end=(ROLLED_BACK, "call:run " * 3)),
    Scenario("ack on a kept channel", "row:a row:a", messages=2),
    Scenario("late ack", "row:a out:a"),
    Scenario("late ack by a timer", "row:a"),
    Scenario("late ack after an exception", "call:run", at_end=(ROLLED_BACK, "call:run " * 3)),
    Scenario("late nack", AGAIN),
    Scenario("withheld ack", AGAIN),
    Scenario("withheld after a write", f"{AGAIN} row:b", real=(NOT_AGAIN, "call:run row:b"),
             at_end=(ROLLED_BACK, AGAIN)),
    Scenario("withheld by a filter", AGAIN),
    Scenario("withheld by an exception", f"{AGAIN} row:b", real=(NOT_AGAIN, "call:run row:b"),
             at_end=(ROLLED_BACK, AGAIN)),
    Scenario("withheld by a request", f"{AGAIN} reply reply", real=(NOT_AGAIN, "call:run reply"),
             at_end=(ROLLED_BACK, f"{AGAIN} reply")),
    Scenario("withheld by a failed request", f"{AGAIN} reply reply", real=(NOT_AGAIN, "call:run reply"),
             at_end=("done even without `ack`", "call:run reply")),
    Scenario("requeue", AGAIN),
    Scenario("republishes", f"{AGAIN} call:run", at_end=("gets a new id", f"{AGAIN} call:run")),
    Scenario("republishes before a rollback", AGAIN),
    Scenario("dead letter", "row:a dead", at_end=(NO_DEAD_LETTER, "")),
    Scenario("dead letter by a filter", "dead", at_end=(NO_DEAD_LETTER, "")),
    Scenario("event without a handler", "dead", at_end=(NO_DEAD_LETTER, "")),
]
LOOP = [Scenario("dead letter loop", f"{AGAIN} call:run", at_end=(NO_DEAD_LETTER, "call:run"))]
BOUND = [
    Scenario("hybrid", "row:a out:a", pattern="plain"),
    Scenario("wildcards", "row:stock.low", since=(11, 1)),
    Scenario("asks", "row:a", at_end=("`client.send`", "")),
]
QUORUM = [
    Scenario("hybrid, second microservice", "row:a", pattern="ack"),
    Scenario("delivery limit", "call:run " * 3 + "dead", at_end=(NO_DEAD_LETTER, "call:run " * 3)),
    Scenario("nackOnInternalError", "dead", since=(12, 6), at_end=(NO_DEAD_LETTER, "")),
]
# This maps each form of app/main.js to its queues, and these to their scenarios.
FORMS = {"standalone": {"auto": AUTO}, "two": {"manual": MANUAL, "loop": LOOP},
         "hybrid": {"bound": BOUND, "quorum": QUORUM}}
