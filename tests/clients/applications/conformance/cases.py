# SPDX-License-Identifier: MIT
"""Lists what each library must do: see "Libraries" in docs/protocol.md.

The header `steps` of a message has a JSON list of steps.  Each step is a list of a name and its arguments:

sql STATEMENT           executes the statement; the connection is in autocommit mode
note VALUE              inserts a row with the message's key and this value into `notes`
tell NAME               notes a member of the message, which has the name that Python gives it
look                    notes how many notes of this message a direct connection sees
json                    notes the decoded body
publish BODY OPTIONS    publishes to QUEUE.next, or to the option `routing_key`; `delay` is in seconds
set BODY OPTIONS        sets a timeout for QUEUE.next that is named like the message's key, and notes the answer
cancel                  cancels that timeout, and notes the answer
echo                    publishes the body and the headers of the message
stale                   publishes through the previous message, and notes "refused" if that raises an exception
print TEXT              prints a line in the language's usual way, and then half a line to descriptor 1
hook STEP...            registers the steps as an after-commit hook
first STEP...           runs the steps only in the first attempt
batched STEP...         runs the steps only if the message is in a batch
unfinished              is the last step, and returns a generator
return VALUE            is the last step, and returns the value
reject REASON [TIMES]   raises Reject, and repeats the reason so many times
retry REASON SECONDS, wait NAME, throw REASON, exit CODE
"""
import dataclasses
import re

AT_END, REAL = "at_end", "real"


@dataclasses.dataclass
class Like:
    """Equals each string in which the regular expression matches."""
    pattern: str

    def __eq__(self, other):
        return isinstance(other, str) and bool(re.search(self.pattern, other, re.DOTALL))


class Has(dict):
    """Equals each dictionary that has at least these items."""

    def __eq__(self, other):
        return all(name in other and value == other[name] for name, value in self.items())


class Case:
    """`expected` has what differs from NOTHING, and `real` what differs again under `commit: real`."""
    # `parked` is (state, reason, hours until the next attempt), and `delayed` has the hours of each delayed message.
    NOTHING = {"notes": [], "sent": [], "delayed": [], "result": None, "parked": None}

    def __init__(self, *steps, body=b"", headers=None, properties=None, logged=None, real=None, **expected):
        self.steps, self.body, self.headers, self.properties = steps, body, headers or {}, properties or {}
        self.logged = logged
        self.expected = {AT_END: self.NOTHING | expected, REAL: self.NOTHING | expected | (real or {})}


def publish(body, **options):
    return "publish", body, options


def timeout(hours: int, body: object = "a", **options: object) -> tuple[str, object, dict[str, object]]:
    return "set", body, {"delay": hours * 3600, **options}


def bodies(*texts):
    return [Has(body=text.encode()) for text in texts]


def echo(body=b"", **headers):
    return Case(["echo"], body=body, headers=headers, sent=[Has(body=body, headers=Has(headers))])


BEGIN, COMMIT, ROLLBACK = (["sql", word] for word in ("BEGIN", "COMMIT", "ROLLBACK"))
WORK = ["note", "work"], publish("work")
KEPT = {"notes": ["work"], "sent": bodies("work")}
PROPERTIES = {"type": "order", "priority": 2, "correlation_id": "c", "reply_to": "r", "app_id": "a",
              "content_type": "text/plain", "timestamp": 1700000000}
TRACEPARENT = "00-" + "1" * 32 + "-" + "2" * 16 + "-01"

CASES = {
    # ---- the message
    "a copy has no effect": Case(*WORK, **KEPT),
    "members": Case(
        *(["tell", name] for name in ("attempt", "exchange", "routing_key", "idempotency_key")),
        notes=[1, "", Like("^app_"), Like(r"^[\w-]{43}$")]),
    "redelivered": Case(["tell", "redelivered"], notes=[False]),
    "traceparent": Case(["tell", "traceparent"], headers={"traceparent": TRACEPARENT}, notes=[TRACEPARENT]),
    "the kind of commit": Case(["tell", "has_real_commits"], notes=[False], real={"notes": [True]}),
    "properties": Case(["tell", "properties"], properties=PROPERTIES, notes=[Has(PROPERTIES)]),
    "a JSON body": Case(["json"], body='{"a": [1, "ä", null]}', notes=[{"a": [1, "ä", None]}]),
    "a body that is not JSON": Case(["json"], body="{", parked=("failed", Like("^the body is not JSON"), None)),
    "an empty body": echo(),
    "a binary body": echo(b"\xff\0"),
    "a body with line breaks": echo("a\0\r\n\u2028\x85b".encode()),
    "a large body": echo("ä€".encode() * 60000),
    "plain headers": echo(text="ä", number=7, negative=-7, large=2 ** 40, flag=True, nothing=None),
    "binary headers": echo(raw=b"\xff", text="a\0b"),
    "nested headers": echo(table={"list": [1, True, None, {"raw": b"\xff"}]}),
    "a header that looks typed": echo(table={"$type": "base64", "$value": "YQ=="}, other={"$type": "a", "b": b"\xff"}),

    # ---- outcomes
    "a string as the result": Case(["return", 'ä "b"'], result='ä "b"'),
    "an object as the result": Case(["return", {"a": 1}], result=Like(r'^{"a": ?1}$')),
    "zero as the result": Case(["return", 0], result="0"),
    "reject": Case(*WORK, ["reject", "never"], parked=("failed", Like("never$"), None), real=KEPT),
    "work that has not run": Case(*WORK, ["unfinished"], parked=("failed", Like("(?i)generator"), None), real=KEPT),
    "a long reason": Case(["reject", "x" * 1000, 2000], parked=("failed", Like("^xxx"), None)),
    "retry": Case(*WORK, ["retry", "later", None], parked=("waiting", Like("later$"), 1), real=KEPT),
    "wait": Case(*WORK, ["wait", "order 17"], parked=("delayed", 'it waits for "order 17"', 0),
                 real=KEPT | {"parked": ("failed", Like("commit"), None)}),
    "retry with a delay": Case(["retry", "later", 3 * 3600], parked=("waiting", "later", 3)),
    "retry at once": Case(["tell", "attempt"], ["first", ["retry", "now", 0]], notes=[2], real={"notes": [1, 2]}),
    "an exception": Case(
        ["throw", "two\nlines"], parked=("waiting", Like(r"^\w+: two.+lines"), 1), logged=r"program\.\w+\W.*\d"),
    "an exception after a commit": Case(
        *WORK, ["throw", "bug"], parked=("waiting", Like("bug"), 1),
        real=KEPT | {"parked": ("failed", Like("bug"), None)}),
    "an exception in a transaction": Case(BEGIN, *WORK, ["throw", "bug"], parked=("waiting", Like("bug"), 1)),
    "an SQL error": Case(["sql", "SELECT 1 / 0"], parked=("waiting", Like("division by zero"), 1)),
    "an exit": Case(
        ["note", "work"], ["exit", 3], parked=("waiting", Like(r"\b3\b"), 1),
        real={"notes": ["work"], "parked": ("unresolved", Like(r"\b3\b"), None)}),
    "output is no answer": Case(["print", '{"outcome": "reject", "reason": "noise"}'], *WORK, logged="noise", **KEPT),

    # ---- publishing
    "publish JSON": Case(publish([1]), sent=[Has(body=b"[1]", content_type="application/json")]),
    "publish a string": Case(publish("ä"), sent=[Has(body="ä".encode(), content_type=None, delivery_mode=2)]),
    "publish properties": Case(publish([1], message_id="m", **PROPERTIES), sent=[Has(PROPERTIES, message_id="m")]),
    "publish to an exchange": Case(publish("a", exchange="events", routing_key="any"), sent=bodies("a")),
    "publish with a delay": Case(publish("a", delay=2 * 3600), delayed=[2]),
    "publish without a subscriber": Case(
        publish("a", routing_key="nobody", mandatory=False, order_key="k"), publish("b", order_key="k"),
        sent=bodies("b")),
    "publish in transactions": Case(
        BEGIN, ["note", "a"], publish("a"), ROLLBACK, BEGIN, ["note", "b"], publish("b"), COMMIT,
        notes=["b"], sent=bodies("a", "b"), real={"sent": bodies("b")}),
    "publish after the end": Case(["stale"], notes=["refused"]),

    # ---- timeouts
    "a timeout is published": Case(
        timeout(0, [1], exchange="events", type="late", headers={"a": "ä"}, mandatory=False), notes=[False],
        sent=[Has(body=b"[1]", content_type="application/json", type="late", headers=Has(a="ä"))]),
    "a timeout with any bytes": Case(timeout(0, "ä\0\\"), notes=[False], sent=bodies("ä\0\\")),
    "a timeout is moved": Case(timeout(2), timeout(1000), notes=[False, True], delayed=[1000]),
    "a timeout is cancelled": Case(timeout(2), ["cancel"], ["cancel"], notes=[False, True, False]),
    "a cancel is rolled back": Case(timeout(2), BEGIN, ["cancel"], timeout(3), ROLLBACK, notes=[False], delayed=[2]),
    "a timeout of a failed message": Case(
        timeout(2), ["reject", "no"], parked=("failed", Like("no"), None), real={"notes": [False], "delayed": [2]}),

    # ---- hooks
    "the time of the commit": Case(["note", "a"], ["look"], notes=["a", 0], real={"notes": ["a", 1]}),
    "a hook sees the commit": Case(
        ["hook", ["look"], publish("b")], ["note", "a"], publish("a"), ["return", "r"],
        notes=["a", 1], sent=bodies("a", "b"), result="r"),
    "hooks run in order": Case(["hook", ["hook", ["note", 3]], ["note", 1]], ["hook", ["note", 2]], notes=[1, 2, 3]),
    "no hook after a failure": Case(["hook", *WORK], ["reject", "never"], parked=("failed", "never", None)),
    "a hook fails alone": Case(
        ["note", "a"], ["hook", *WORK], ["hook", ["throw", "broken hook"]], ["hook", ["note", "b"]],
        notes=["a", "work", "b"], sent=bodies("work"), logged="broken hook"),
}
