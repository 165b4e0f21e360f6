# SPDX-License-Identifier: MIT
"""Lets all messages of a recording of extreme values run, and describes what they did.

The release takes these steps after it has written its dump, and test_stored_extremes.py takes them after a migration.
So the release itself says what is expected.
"""
import hashlib

from witness import Message

FOLDER = "extremes"
EXCHANGE = "extremes"


def digest(*values):
    return hashlib.sha256(repr(values).encode()).hexdigest()[:12]


def await_due(site, daemon, schema):
    """Waits until no parked message runs or is due.  Leases are shorter than 50 minutes, and delays are longer."""
    daemon.wait_for(lambda: not site.sql(
        f"SELECT FROM {schema}.parked_view WHERE next_at < now() + interval '50 min'"), "all due messages")


def run_all(site, daemon, facts, ctl):
    """Replays, restores, retries and releases all messages.  Returns the effects, and the published messages."""
    schema = facts["schema"]

    def command(verb, *states):
        if ids := site.sql(f"SELECT id::text FROM {schema}.parked_view WHERE state IN %s ORDER BY id", states):
            ctl("parked", verb, *(id for id, in ids), status=None)  # It refuses messages that are behind others.

    for name, options in facts["consumers"].items():
        if "history" in options:
            ctl("replay", "copy=done", "--consumer", name, "--yes", status=None)
    command("restore", "discarded")
    # After the first retry, a message that was discarded may wait for its time again.
    for _ in range(2):
        command("retry", "failed", "waiting", "delayed")
        await_due(site, daemon, schema)
    later = [Message(**message) for message in facts["later"]]
    site.send(*later)
    site.settle(daemon, *(message.queue for message in later))
    effects = [f"{name} {digest(*rest)}"
               for name, *rest in site.sql("SELECT name, idempotency_key, seen, body FROM public.effect")]
    return {"effects": sorted(effects), "published": sorted(published(site, daemon, facts))}


def published(site, daemon, facts):
    """Describes the messages of the outbox that were due."""
    if "outbox" not in facts:
        return
    untried = f"SELECT FROM {facts['schema']}.outbox_view WHERE exchange = '{EXCHANGE}' AND error = ''"
    if "outbox_delayed" in facts:
        untried += f" UNION ALL SELECT FROM {facts['schema']}.outbox_delayed WHERE due_at < now()"
    daemon.wait_for(lambda: not site.sql(untried), "the outbox")
    for method, properties, body in site.take(EXCHANGE):
        yield f"{properties.app_id} {digest(method.routing_key, vars(properties), body)}"
