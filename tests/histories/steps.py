# SPDX-License-Identifier: MIT
"""The language of histories.  A semicolon or the end of a line separates two steps.

start SETTING=VALUE...    the first step: start a daemon with these Settings
send N FIELD=VALUE...     publish Content number N
burst N FIELD=VALUE...    publish ten messages, with the numbers from N on
strand N FIELD=VALUE...   as send, but it expires into the dead-letter queue while the daemon is stopped
copy N                    publish content N again, byte for byte
move                      move all dead letters back to the queue, as a shovel does
answer A...               how the next attempts end; the last answer repeats.  endpoint.py lists the answers
release                   the endpoint books the calls that it holds, and answers them
wait                      until the time of each message with at=soon has come; a pause makes due messages late
age                       make keys and discarded messages older than retention.keep, and restart the daemon
retry | discard | restore N | all | delayed | late
                          inboxctl parked: with the id of the row of content N, --all, or --state
discard N by=key          inboxctl parked discard --key, with the key of content N
resolve N | all | late    inboxctl parked resolve done or again, whichever is true
edit N M FIELD=VALUE...   inboxctl parked edit: content M replaces content N
mark | forget N           inboxctl message, with the key of content N
pause | resume | restart  the commands of inboxctl with these names
migrate | remove          inboxctl migrate; inboxctl consumers remove, which must refuse
rename                    stop the daemon, run inboxctl consumers rename, and start it with the new name
change SETTING=VALUE...   edit the configuration file
accept                    inboxctl consumers accept
reload                    send SIGHUP to the first daemon
standby SETTING=VALUE...  start a second daemon, which differs so from the first one and is never reloaded
kill daemon | workers     send SIGKILL; the daemon is started again

A step that does not apply, such as the retry of a content that is not parked, does nothing.
"""
import dataclasses
import re
from dataclasses import dataclass

BURST = 10
WITHOUT_BODY = 1000  # a dead letter of content N that lacks the body counts as content N + WITHOUT_BODY
LIMIT = 2  # the value of the option that Settings.limit names
BREAKER_PAUSE_S = 1


@dataclass(frozen=True)
class Content:
    """What a publisher sends.  The number is in a header, so two contents always differ in an irrelevant part."""
    number: int
    message: int = 0      # json:/id; by default the number
    id: str = "a"         # the end of message_id: some publishers make a new one for each copy
    amount: int = 100     # in each fingerprint
    payee: str = "ann"    # only in the fingerprint "body"
    account: str = "x"    # the headers account and iban, which name the same entity in two ways
    version: int = 0      # minutes after a fixed time; by default the number of the message
    unit: str = "s"       # of the version: s, ms, us or iso
    at: str = "none"      # its time: none, past, soon, far, or the unusable values dotted and digits
    kind: str = "book"    # routing key and type: book, refund, or bok, which never has a route
    body: str = "json"    # or damaged: it has the label gzip, and cannot be decoded
    size: str = "small"   # with "large", spaces make the body longer than 1 KiB

    @property
    def lacks_body(self) -> bool:
        return self.number > WITHOUT_BODY


@dataclass(frozen=True)
class Settings:
    """A configuration; configuration.py has its YAML."""
    handler: str = "sql"       # sql, http, or idempotent: http with that option
    dedup: str = "inbox"
    workers: int = 1
    concurrency: int = 1
    key: str = "message_id"    # message_id, json, or routed: the routing key and json:/id
    fingerprint: str = "body"  # body or amount
    entity: str = "none"       # none, account or iban
    version: str = "no"
    not_before: str = "no"
    route: str = "none"        # none, routing_key or type
    refunds: str = "no"        # whether the kind refund has a route
    options: str = "differ"    # or same: both routes share one instance of their handler
    others: str = "park"       # park or ignore: the kinds without a route
    retries: str = "quick"     # the second attempt follows at once, or with slow after an hour
    dead_letter: str = "no"
    limit: str = "none"        # none, parked (parked.max) or breaker (breaker.failures)
    max_bytes: str = "16MiB"   # the option max_message_bytes is 16MiB or 1KiB
    clock: str = "right"       # or ahead: the daemon's clock is an hour ahead


@dataclass(frozen=True)
class Step:
    verb: str
    words: tuple[str, ...] = ()

    def __str__(self) -> str:
        return " ".join((self.verb, *self.words))

    @property
    def arguments(self) -> list:
        return [value_of(word) for word in self.words if "=" not in word]

    @property
    def fields(self) -> dict:
        return {name: value_of(value) for name, sign, value in (word.partition("=") for word in self.words) if sign}


def value_of(word: str) -> int | str:
    return int(word) if word.isdigit() else word


def step(verb: str, *arguments, **fields) -> Step:
    return Step(verb, (*map(str, arguments), *(f"{name}={value}" for name, value in fields.items())))


def content_of(number: int, **fields) -> Content:
    message = fields.get("message", number)
    return Content(number, **{"message": message, "version": message} | fields)


def fields_of(value: Content | Settings) -> dict:
    """The fields that a step must name."""
    usual = {"message": value.number, "version": value.message} if isinstance(value, Content) else {}
    return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)
            if field.name != "number" and getattr(value, field.name) != usual.get(field.name, field.default)}


def parse(text: str) -> list[Step]:
    lines = map(str.split, re.split("[;\n]", re.sub("#.*", "", text)))
    return [Step(words[0], tuple(words[1:])) for words in lines if words]


def text_of(steps: list[Step]) -> str:
    return "; ".join(map(str, steps))
