# SPDX-License-Identifier: MIT
"""The language of histories.  A semicolon or the end of a line separates two steps.

start SETTING=VALUE...    the first step: start a daemon with these Settings
send N FIELD=VALUE...     publish Content number N
burst N FIELD=VALUE...    publish ten messages, with the numbers from N on
strand N FIELD=VALUE...   as send, but it expires into the dead-letter queue while the daemon is stopped
rush K                    the next K steps do not wait for parked messages to run
copy N                    publish content N again, byte for byte
move                      move all dead letters back to the queue, as a shovel does
answer A...               how the next attempts end; the last answer repeats.  endpoint.py and director.py list them,
                          and schema.sql those of the handler sql
release                   the endpoint books the calls that it holds, and answers them
wait                      until each time of at=soon, until=soon and patience=short has come; a pause makes due
                          messages late
provide | withdraw T      the application inserts thing T, whose trigger calls wake(); it deletes that thing
wake T                    it calls wake() for thing T, and provides nothing
begin [repeatable]        it takes those steps in a transaction, which has its snapshot from now on
commit | rollback         it ends that transaction
age                       make keys and discarded messages older than retention.keep, and restart the daemon
retry | discard | restore N | all | delayed | late
                          inboxctl parked: with the id of the row of content N, --all, or --state
discard N by=key          inboxctl parked discard --key, with the key of content N
retry | discard R by=reason
                          the same with --reason R
resolve N | all | late    inboxctl parked resolve done or again, whichever is true.  The work of a program is done if
                          it has ended well or committed twice
pass N                    inboxctl parked pass, with the id of the last row of content N
edit N M FIELD=VALUE...   inboxctl parked edit: content M replaces content N
mark | forget N           inboxctl message, with the key of content N
erase N                   inboxctl erase, with the search value of content N
erase N by=key            inboxctl erase --outcome discarded, with the key of content N
expire | drop             the records of the history expire; an administrator deletes all timeouts
replay rate=R             begin a replay of all handled messages, or kill and repeat its command; 0 is no limit
halt | abandon            stop the replay; kill its command for good
leave                     take the consumer out of the configuration, reload, and put it back
pause | resume | restart  the commands of inboxctl with these names
migrate | remove          inboxctl migrate; inboxctl consumers remove, which must refuse
rename                    stop the daemon, run inboxctl consumers rename, and start it with the new name
change SETTING=VALUE...   edit the configuration file
accept                    inboxctl consumers accept
reload                    send SIGHUP to the first daemon
standby SETTING=VALUE...  start a second daemon, which differs so from the first one and is never reloaded
dump                      hold a snapshot until the end, so that scans begin at a floor
kill daemon | workers     send SIGKILL; the daemon is started again

A step that does not apply, such as the retry of a content that is not parked, does nothing.
"""
import dataclasses
import re
from dataclasses import dataclass

BURST = 10
RESENT = 100  # the resend of content N is content N + RESENT, and its message has a number higher by as much
WITHOUT_BODY = 1000  # a dead letter of content N that lacks the body counts as content N + WITHOUT_BODY
LIMIT = 2  # the option that Settings.limit names has this value
BREAKER_PAUSE_S = 1
WAIT_LIMIT_S, WAIT_INTERVAL_S = 2, 1  # under patience=short
BREAKING_AMOUNT = 13  # the statement of on_failure has an error for this amount
QUIET_S = {"yes": 0.3, "long": 2}


@dataclass(frozen=True)
class Content:
    """A content is what a publisher sends.  Its number is in a header, so two contents are never exact copies."""
    number: int
    message: int = 0      # is sent as json:/id; the default is the content's number
    id: str = "a"         # ends the message_id, because some publishers make a new id for each copy; "none": no key
    amount: int = 100     # is a part of every fingerprint
    payee: str = "ann"    # is no part of the fingerprint "amount"
    account: str = "x"    # is sent in the headers account and iban, which name the same entity in two ways
    version: int = 0      # counts minutes after a fixed time; the default is the number of the message
    unit: str = "s"       # the version is written as s, ms, us or iso; "count" is a counter that looks like a time
    at: str = "none"      # the time is none, past, soon, far, or one of the unusable values dotted and digits
    kind: str = "book"    # routing key and type are book, refund, or bok, which never has a route
    body: str = "json"    # with "damaged", the body has the label gzip, and cannot be decoded
    size: str = "small"   # with "large", spaces make the body longer than 1 KiB
    resends: int = 0      # a handler publishes the message again with its work, for so many generations
    needs: int = 0        # the handler answers "wait" as long as the thing with this number is missing
    gives: int = 0        # its work provides this thing
    until: str = "none"   # the deadline is none, past, soon or far
    asks: str = "no"      # with "yes", it has reply_to

    @property
    def name(self) -> str:
        return f"m{self.message % RESENT}"

    @property
    def generation(self) -> int:
        return self.message // RESENT

    @property
    def resend(self) -> "Content":
        return dataclasses.replace(self, number=self.number + RESENT, message=self.message + RESENT,
                                   resends=self.resends - 1)

    @property
    def lacks_key(self) -> bool:
        return self.id == "none"

    @property
    def lacks_body(self) -> bool:
        return self.number > WITHOUT_BODY


@dataclass(frozen=True)
class Settings:
    """Describes a configuration, which configuration.py turns into options."""
    handler: str = "sql"       # sql, http, idempotent (http with that option), script (exec), service (long_running)
    handshake: str = "no"      # with "yes", a service speaks protocol 2
    outbox: str = "no"         # resends need "yes"
    commit: str = "at_end"
    interrupted: str = "ask"
    dedup: str = "inbox"
    workers: int = 1
    scaling: str = "no"        # with "yes", their number follows the load, from 1 on
    concurrency: int = 1
    key: str = "message_id"    # message_id, json, or routed: the routing key and json:/id
    keyless: str = "park"      # the option on_missing_key is park or process
    fingerprint: str = "auto"  # auto, body or amount
    entity: str = "none"       # none, account or iban
    version: str = "no"
    not_before: str = "no"
    route: str = "none"        # none, routing_key or type
    refunds: str = "no"        # with "yes", the kind refund has a route
    options: str = "differ"    # with "same", both routes share one instance of their handler
    others: str = "park"       # with "ignore", the kinds without a route are ignored
    retries: str = "quick"     # the second attempt follows at once, or with slow after an hour
    dead_letter: str = "no"
    limit: str = "none"        # none, parked (parked.max), breaker (breaker.failures), or auto: the default breaker
    max_bytes: str = "16MiB"   # the option max_message_bytes is 16MiB or 1KiB
    group: str = "none"        # none, account or payee; one message of a group runs at a time
    rate: int = 0              # so many messages of a group begin in a second; 0 is no limit
    debounce: str = "no"       # "yes" and "long" apply while there is an entity
    history: str = "no"        # replay needs "yes", and the handler sql
    search: str = "content"    # with "payee", history.search has that name, too
    clock: str = "right"       # with "ahead", the daemon's clock is an hour ahead
    schedule: str = "no"       # with "yes", each daemon also publishes a tick every second
    batch: str = "auto"        # auto, asked (batch.max, except for programs) or shared (batch.share_flush)
    stream: str = "no"         # with "yes", the queue is a stream
    waits: str = "no"          # a message that needs a thing waits "named" for it, or "nameless"; not for http
    patience: str = "long"     # with "short", wait.limit and wait.interval are a few seconds
    not_after: str = "no"      # no, header, or expiration: that property
    on_failure: str = "no"
    replies: str = "no"        # "yes" sets reply and reply_errors

    @property
    def is_debounced(self) -> bool:
        return self.debounce != "no" and self.entity != "none" and self.dedup == "inbox"

    @property
    def queues(self) -> bool:
        """Returns whether deliveries wait in the database."""
        return self.group != "none" or self.is_debounced

    @property
    def has_program(self) -> bool:
        return self.handler in ("script", "service")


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
    """Returns the fields that differ from their defaults, so that a step must name them."""
    usual = {"message": value.number, "version": value.message} if isinstance(value, Content) else {}
    return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)
            if field.name != "number" and getattr(value, field.name) != usual.get(field.name, field.default)}


def parse(text: str) -> list[Step]:
    lines = map(str.split, re.split("[;\n]", re.sub("#.*", "", text)))
    return [Step(words[0], tuple(words[1:])) for words in lines if words]


def text_of(steps: list[Step]) -> str:
    return "; ".join(map(str, steps))
