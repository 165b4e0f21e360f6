# SPDX-License-Identifier: MIT
"""Turns Settings into the options of a consumer, and a Content into an AMQP message."""
import datetime
import json
import math
import sys
from pathlib import Path

from steps import BREAKER_PAUSE_S, LIMIT, QUIET_S, WAIT_INTERVAL_S, WAIT_LIMIT_S, Content, Settings

CONSUMER = "payments"
HANDLER_TIMEOUT_S = 3
EXPIRATION_S = 3600  # the broker must not drop a message, so its timestamp is so much older than its deadline
FIRST_VERSION_S = 1769860800
LAST_TIME_S = 4200000000  # inboxd takes no greater number for a time in seconds
KEYS = {"message_id": "message_id", "json": "json:/id", "routed": ["routing_key", "json:/id"]}
TIMES = {"past": "2020-01-31T12:00:00Z", "far": "2099-01-31T12:00:00Z", "dotted": "31.01.2026",
         "digits": "20200131120000"}


def handler_of(settings: Settings, url: str) -> dict:
    if settings.has_program:
        command = [sys.executable, str(Path(__file__).with_name("program.py").resolve()), url, settings.commit,
                   "handshake" if settings.handshake == "yes" else settings.handler, settings.waits]
        options = {"command": command, "long_running": settings.handler == "service"}
        if settings.handler == "script" and settings.waits != "no":
            options["exit_codes"] = {"76": "wait"}
        commit = {"commit": settings.commit}
        if settings.commit == "real":
            commit["interrupted"] = settings.interrupted
        return {"handler": "exec", "options": options, **commit}
    if settings.handler != "sql":
        return {"handler": "http", "options": {
            "url": url, "idempotent": settings.handler == "idempotent",
            "headers": {"X-Content": "{header:content}", "X-Kind": "{routing_key}"}}}
    book = {"statement": "SELECT book($1, $2, $3)", "parameters": ["header:content", "routing_key", "json:/amount"]}
    if settings.waits != "no":
        book |= {"statement": "SELECT 1 WHERE book($1, $2, $3)", "on_no_rows": "wait"}
    if settings.dedup != "own_key":
        return {"handler": "sql", "options": book}
    return {"handler": "sql", "options": {
        "parameters": ["json:/id", "json:/amount"], "compare": "SELECT amount = $2 FROM own WHERE id = $1",
        "statements": ["INSERT INTO own VALUES ($1, $2) ON CONFLICT DO NOTHING", book]}}


def add_endings(consumer: dict, settings: Settings) -> None:
    if settings.waits != "no" and settings.handler == "sql":
        consumer["retry"]["sqlstates"] = {"23503": "wait"}
    if settings.waits == "named" and settings.handler != "service":  # a service gives the name in its answer
        consumer["wait"] = {"name": "thing {header:needs}"}
    if settings.patience == "short":
        consumer.setdefault("wait", {}).update(limit=f"{WAIT_LIMIT_S}s", interval=f"{WAIT_INTERVAL_S}s")
    if settings.not_after != "no":
        consumer["not_after"] = "header:until" if settings.not_after == "header" else "property:expiration"
    if settings.on_failure == "yes":
        consumer["on_failure"] = {"statement": "SELECT note_failure($1, $2, $3)",
                                  "parameters": ["header:content", "reason", "json:/amount"]}
    if settings.replies == "yes":
        consumer |= {"reply": True, "reply_errors": True}
    if "yes" in (settings.on_failure, settings.replies):
        consumer["crash_limit"] = 2


def consumer_of(settings: Settings, queue: str, url: str) -> dict:
    consumer = {
        "queue": queue, "dedup": settings.dedup, "key": KEYS[settings.key], "on_missing_key": settings.keyless,
        "fingerprint": ["json:/amount"] if settings.fingerprint == "amount" else settings.fingerprint,
        "body": {"decode": True},
        "workers": f"1..{settings.workers}" if settings.scaling == "yes" and settings.workers > 1 else settings.workers,
        "concurrency": settings.concurrency, "handler_timeout": f"{HANDLER_TIMEOUT_S}s",
        "max_message_bytes": settings.max_bytes,
        "retry": {"immediate": 0, "delays": ["50ms" if settings.retries == "quick" else "1h"]},
        "breaker": {"failures": {"breaker": LIMIT, "auto": "auto"}.get(settings.limit, 1000),
                    "pause": f"{BREAKER_PAUSE_S}s"}}
    handler = handler_of(settings, url)
    if settings.route == "none":
        consumer |= handler
    else:
        consumer["route"] = "property:type" if settings.route == "type" else "routing_key"
        consumer["routes"] = {"book": handler}
        if settings.refunds == "yes":
            consumer["routes"]["refund"] = handler if settings.options == "same" else handler_of(settings, url + "r")
        if settings.others == "ignore":
            consumer["routes"]["#"] = "ignore"
    if settings.entity != "none":
        consumer["order"] = {"entity": f"header:{settings.entity}"}
        if settings.version == "yes":
            consumer["order"]["version"] = "header:version"
    if settings.not_before == "yes":
        consumer["not_before"] = "header:at"
    if settings.group != "none":
        consumer["group"] = {"by": "header:account" if settings.group == "account" else "json:/payee", "concurrency": 1}
        consumer["group"] |= {"rate": f"{settings.rate}/s"} if settings.rate else {}
    if settings.is_debounced:
        consumer["debounce"] = {"quiet": f"{QUIET_S[settings.debounce] * 1000:.0f}ms", "max_wait": "1h"}
    if settings.history == "yes":
        consumer["history"] = {"keep": "1d", "search": {"content": "header:content"}}
        consumer["history"]["search"] |= {"payee": "json:/payee"} if settings.search == "payee" else {}
    if settings.outbox == "yes":
        consumer["outbox"] = True
    if settings.dead_letter == "yes":
        consumer["dead_letter"] = {"exchange": "dead"}
    if settings.batch == "shared":
        consumer["batch"] = {"share_flush": True}
    elif settings.batch == "asked" and not settings.has_program:
        consumer["batch"] = {"max": 100}
    if settings.limit in ("parked", "breaker"):
        consumer["batch"] = {"max": 1}
    if settings.limit == "parked":
        consumer["parked"] = {"max": LIMIT}
    if settings.stream == "yes":
        consumer["stream"] = True
    add_endings(consumer, settings)
    return consumer


def is_valid(settings: Settings) -> bool:
    """Returns whether inboxd accepts the settings, and the handler's own key is the same as the consumer's."""
    if settings.commit == "real" and not settings.has_program:
        return False
    if settings.handshake == "yes" and settings.handler != "service":
        return False
    if settings.concurrency > 1 and (settings.handler == "sql" or settings.has_program or settings.dedup != "inbox"):
        return False
    if settings.replies == "yes" and settings.dedup != "inbox":
        return False
    if settings.stream == "yes" and settings.workers * settings.concurrency > 1:
        return False
    if settings.is_debounced and (settings.replies == "yes" or settings.not_after != "no" or
                                  (settings.waits != "no" and settings.handler == "sql")):
        return False
    return settings.dedup != "own_key" or (settings.handler, settings.key, settings.fingerprint, settings.route) == (
        "sql", "json", "amount", "none")


def iso(seconds: float) -> str:
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).isoformat()


def message_of(content: Content, due_at: float, deadline: float = math.inf) -> tuple[bytes, dict, dict]:
    """Returns the body, the properties and the headers of the AMQP message for a content."""
    seconds = FIRST_VERSION_S + 60 * content.version
    version = {"s": seconds, "ms": seconds * 10**3, "us": seconds * 10**6, "iso": iso(seconds),
               "count": LAST_TIME_S + 1000 * (content.version - 3)}[content.unit]
    headers = {"content": f"<{content.number}>", "account": content.account, "iban": f"DE-{content.account}",
               "version": str(version)}
    if content.at != "none":
        headers["at"] = iso(due_at) if content.at == "soon" else TIMES[content.at]
    properties = {"type": content.kind} | ({} if content.lacks_key else {"message_id": content.name + content.id})
    if content.needs:
        headers["needs"] = str(content.needs)
    if deadline < math.inf:
        headers["until"] = iso(deadline)
        properties |= {"timestamp": int(deadline) - EXPIRATION_S - 1, "expiration": str(1000 * EXPIRATION_S)}
    if content.asks == "yes":
        properties |= {"reply_to": "replies", "correlation_id": f"<{content.number}>"}
    padding = b" " * 2048 * (content.size == "large")
    if content.body == "damaged":
        return b"\x1f\x8b damaged" + padding, properties | {"content_encoding": "gzip"}, headers
    body = {"id": "" if content.lacks_key else content.name, "amount": content.amount, "payee": content.payee}
    return json.dumps(body).encode() + padding, properties, headers
