# SPDX-License-Identifier: MIT
"""Lists the scenarios.  A step is the name of a method of app/Handler.php, followed by its arguments."""
import signal
from typing import NamedTuple


class Scenario(NamedTuple):
    rows: int  # Symfony's own worker leaves this number of rows.
    steps: list  # The publisher runs these steps.
    since: str = "5.4"
    # The own worker may die.  It fails a redelivered message and then retries it, so the events are not compared.
    may_die: bool = False


def send(route, *steps, **stamps):
    return ["send", route, steps, stamps]


def once(*steps):
    return ["once", *steps]


def transaction(*steps):
    return ["transaction", *steps]


def unique(name):
    return send("Out", unique=name)


def with_id(name, routing_key=None, **properties):
    return [routing_key, {"message_id": f"chosen-{name}", **properties}]


WRITE, FAIL, GIVE_UP, KILL = ["write", 1], ["fail"], ["fail", "unrecoverable"], ["signal", signal.SIGKILL]
LARGE, LONG_ERROR = ["log", "php://memory", "x" * 150_000], ["fail", "", "x" * 150_000]
PROPERTIES = {"priority": 3, "correlation_id": "c", "reply_to": "r", "type": "t", "app_id": "a", "expiration": "900000",
              "headers": {"mine": {"n": 7, "list": ["a", "ü"], "empty": ""}}}

SCENARIOS = {
    "equal messages": Scenario(2, [send("Fanout", WRITE)] * 2),
    "reset of services and Doctrine middleware": Scenario(2, [send("Fanout", ["persist"], bus="atomic")] * 2),
    "closed connection": Scenario(2, [send("Fanout", WRITE, ["close"], WRITE)]),
    "output": Scenario(1, [send("Fanout", ["log", "php://output", "{}"], ["log", "php://stdout", "no end"], WRITE)]),
    "JSON log on standard output": Scenario(1, [send("Fanout", ["log", "php://stdout", '{"level":200}\n'], WRITE)]),
    "two queues of a transport": Scenario(2, [send("Topic", WRITE, amqp=["both"])]),
    "two transports and from_transport": Scenario(1, [send("Fanout", send("Several", WRITE))]),
    "transport as a service": Scenario(1, [send("Fanout", ["inspect"], WRITE)]),

    **{f"retry on {route}": Scenario(1, [send(route, once(FAIL), WRITE, tenant="t")])
       for route in ("Fanout", "Topic", "Direct")},
    "retry of 150 kB": Scenario(1, [send("Fanout", once(LONG_ERROR), WRITE)]),
    "retry of 150 kB in JSON": Scenario(1, [send("Topic", once(FAIL), LARGE, WRITE)], may_die=True),
    "retry with an error of 150 kB in JSON": Scenario(1, [send("Topic", once(LONG_ERROR), WRITE)], may_die=True),
    "retry without delay": Scenario(1, [send("Immediate", once(FAIL), WRITE)]),
    "retry keeps properties": Scenario(1, [send("Topic", once(FAIL), WRITE, amqp=with_id("retry", **PROPERTIES))]),
    "retry of one of two handlers": Scenario(2, [send("Twice", once(FAIL), WRITE)]),
    "retry beyond the limit": Scenario(1, [send("Direct", *(once(["fail", "recoverable", n]) for n in "abc"), WRITE)]),
    "retry after an Error": Scenario(2, [send("Fanout", WRITE, once(["fail", "error"]))]),
    "retry after an SQL error": Scenario(1, [send("Fanout", WRITE, once(["sql", "SELECT 1 / 0"]), bus="atomic")]),
    "retry with a rollback by a listener": Scenario(1, [send("Fanout", once(["begin"], WRITE, FAIL), WRITE)]),
    "retry of a delayed follow-up": Scenario(1, [send("Fanout", send("Topic", once(FAIL), WRITE, delay=50))]),

    "last failure": Scenario(3, [send("Fanout", WRITE, FAIL)]),
    "failures in a row": Scenario(1, [send("Immediate", GIVE_UP)] * 15 + [send("Immediate", WRITE)]),
    "failure transport of AMQP": Scenario(2, [send("Topic", WRITE, FAIL, amqp=with_id("failure", **PROPERTIES))]),
    "failure transport of Doctrine": Scenario(2, [send("Direct", WRITE, FAIL)]),
    "failure that is unrecoverable": Scenario(1, [send("Topic", WRITE, GIVE_UP, amqp=with_id("first", **PROPERTIES))]),
    "failure without a handler": Scenario(0, [send("Unhandled")]),
    "failure with a dead letter exchange": Scenario(0, [send("Rejecting", GIVE_UP)]),

    "follow-ups that are equal": Scenario(2, [send("Fanout", send("Fanout", WRITE), send("Fanout", WRITE))]),
    "follow-up with the same id": Scenario(1, [send("Topic", send("Topic", WRITE, amqp=with_id(1)), amqp=with_id(1))]),
    "follow-up with properties": Scenario(0, [send("Fanout", send("Out", amqp=with_id(2, "out.own", **PROPERTIES)))]),
    "follow-up with a delay": Scenario(0, [send("Fanout", send("Out", delay=200, amqp=[None, PROPERTIES]))]),
    "follow-up without a subscriber": Scenario(1, [send("Fanout", send("Out", amqp=["nobody"]), WRITE)]),
    "follow-up after the bus": Scenario(1, [send("Fanout", WRITE, send("Out", after=1), once(FAIL), bus="atomic")]),
    "follow-up before a failure": Scenario(0, [send("Fanout", send("Out"), once(FAIL))]),
    "follow-up before a rollback": Scenario(1, [send("Fanout", transaction(WRITE, send("Out"), once(FAIL)))]),
    "follow-up that is synchronous": Scenario(2, [send("Fanout", send("Sync", WRITE), send("Sync", WRITE, after=1))]),
    "follow-up to Doctrine": Scenario(0, [send("Fanout", send("Stored"))]),
    "follow-up to another kind of transport": Scenario(1, [send("Fanout", send("Foreign"), WRITE)]),
    "follow-up to a named transport": Scenario(1, [send("Topic", send("Topic", WRITE, transports=["direct"]))], "6.4"),

    "batch handler": Scenario(3, [send("Batched", WRITE)] * 3),
    "batch handler that fails": Scenario(1, [send("Batched", once(FAIL), WRITE)]),
    "rate limiter": Scenario(3, [send("Limited", WRITE)] * 3, "6.4"),
    "an exception stops the worker": Scenario(1, [send("Direct", once(["fail", "stop"]), WRITE)]),
    "SIGTERM stops the worker": Scenario(1, [send("Direct", once(["signal", signal.SIGTERM]), WRITE)]),
    "listener that throws": Scenario(2, [send("Fanout", WRITE)], may_die=True),
    "kill": Scenario(1, [send("Direct", transaction(WRITE, once(KILL)), send("Out"))], may_die=True),

    "standalone with a retry": Scenario(2, [send("Alone", once(FAIL), WRITE, send("Alone", WRITE, delay=50))]),
    "standalone with a failure transport": Scenario(2, [send("Alone", WRITE, FAIL)]),
    "standalone with a kill": Scenario(1, [send("Alone", transaction(WRITE, once(KILL)))], may_die=True),

    "DeduplicateStamp": Scenario(2, [send("Fanout", transaction(WRITE, unique("a"), unique("a")))] * 2, "7.4"),
    "DeduplicateStamp and a retry": Scenario(1, [send("Fanout", unique("b"), once(FAIL), WRITE)], "7.4"),
    "DeduplicateStamp and a rollback":
        Scenario(1, [send("Fanout", transaction(WRITE, unique("c"), once(FAIL)))], "7.4"),
    "DeduplicateStamp and a repeated transaction":
        Scenario(1, [send("Fanout", ["begin"], WRITE, unique("g"), ["rollBack"], WRITE, unique("g"))], "7.4"),
    "DeduplicateStamp and the rollback of another message":
        Scenario(0, [send("Fanout", transaction(WRITE, unique("h"), GIVE_UP)), send("Fanout", unique("h"))], "7.4"),
    "DeduplicateStamp and a kill": Scenario(1, [send("Direct", unique("d"), once(KILL), WRITE)], "7.4", True),
    "DeduplicateStamp and a kill in a transaction":
        Scenario(1, [send("Fanout", transaction(WRITE, unique("e"), once(KILL)))], "7.4", True),
    "DeduplicateStamp after a trial": Scenario(1, [send("Fanout", WRITE, unique="i")], "7.4"),
    "DeduplicateStamp is released":
        Scenario(1, [send("Fanout", send("Topic", send("Topic", unique("f"), WRITE), unique="f"))], "7.4"),
}
