# SPDX-License-Identifier: MIT
"""Adds the rules for the answer "wait", for not_after, on_failure and reply_errors to those of model.py.

No history changes these settings, so the first ones hold throughout.
"""
import itertools
import math
import re
from collections import Counter
from collections.abc import Iterator

import model
from configuration import HANDLER_TIMEOUT_S
from model import Violation
from record import Booking, Call, Change, Record
from stalls import may_be_leased
from steps import BREAKING_AMOUNT, WAIT_LIMIT_S, Content

ERRORS = {"mismatch": {"mismatch"}, "rejected": {"rejected"}, "retry": {"failed"}, "crashed": {"failed"},
          "timed_out": {"failed"}, "wait_limit": {"failed"}}  # these reasons of a row leave no doubt about the reply


def rows_with_snapshots(record: Record):
    return ((row, snapshot) for snapshot in record.snapshots for row in snapshot.rows)


def is_untouched(record: Record, content: Content, until: float) -> bool:
    return model.is_plain(record, content) and not any(
        content in each.contents and each.before.ended < until for each in record.commands)


def is_sound(record: Record) -> bool:
    """Returns whether no attempt has failed, except by the answer "wait"."""
    return model.is_undisturbed(record) and not record.has_failing_answers()


# ---- waiting

def waiting_holds_nothing_up(record: Record) -> Iterator[Violation]:
    """Failures may reach parked.max or open the breaker, which holds up everything."""
    may_be_held = record.settings()[0].limit != "none" and (not is_sound(record) or any(
        row.state == "failed" for row, _ in rows_with_snapshots(record)))
    if not may_be_held and not re.search(model.TIMEOUT, record.log()):
        for text, content in record.stalls:
            yield Violation(text, content)


def waiting_is_no_failure(record: Record) -> Iterator[Violation]:
    settings = record.settings()[0]
    for content in record.leftovers:
        yield Violation("the work of {} is committed, although it has answered wait", content)
    for row, snapshot in rows_with_snapshots(record):
        if row.is_asleep and settings.is_debounced:
            yield Violation("{} waits on a debounced route", row.content)
        if row.is_asleep and (row.state, row.reason) != ("delayed", "wait"):
            yield Violation(f"{{}} waits as {row.state} ({row.reason})", row.content)
        if not row.content.needs or settings.is_debounced or not is_sound(record):
            continue
        if row.is_asleep and row.attempts and not may_be_leased(record, row):
            yield Violation("{} has used an attempt by waiting", row.content)
        if row.state == "failed" and row.reason != "wait_limit" and model.is_plain(record, row.content):
            yield Violation(f"{{}} has failed ({row.reason}) by waiting", row.content)
    if (settings.waits != "no" and "event=breaker_open" in record.log() and is_sound(record) and
            not any(each.new == "failed" or each.by_daemon for each in record.changes)):
        yield Violation("waiting opens the breaker")


def the_limit_of_a_wait_is_kept(record: Record) -> Iterator[Violation]:
    limit_s = WAIT_LIMIT_S if record.settings()[0].patience == "short" else math.inf
    for row, snapshot in rows_with_snapshots(record):
        if (row.state, row.reason) == ("failed", "wait_limit"):
            starts = [min(each.begun for each in record.arrivals if each.content.message == row.content.message)]
            starts += [each.before.ended for each in record.commands_on(row.content, "retry")
                       if each.after.ended < snapshot.begun and each.target == row.content.number]
            if row.changed_at < max(starts) + limit_s:
                yield Violation("{} fails before wait.limit", row.content)


def no_wait_after_a_real_commit(record: Record) -> Iterator[Violation]:
    for row, snapshot in rows_with_snapshots(record):
        for run in [run for run in record.runs(row.content) if run.begun < snapshot.ended][-1:]:
            # A row keeps its reason while it runs.
            if (row.is_asleep and run.is_real and run.is_booked and (run.content, run.answer) == (row.content, "wait")
                    and not row.content.needs and run.ended < snapshot.begun and row.phase != "calling" and
                    model.is_recorded(row.content, record.settings()[0]) and not may_be_leased(record, row)):
                yield Violation("{} waits after a real commit", row.content)


def woken_messages_keep_their_order(record: Record) -> Iterator[Violation]:
    """A wake tries the waiting messages of an entity from the oldest on.  So a newer one is booked first only if the
    older one has just answered "wait" again, before its thing was committed."""
    settings, *others = set(record.settings())
    if others or settings.entity == "none" or model.has_versions(settings) or not model.is_undisturbed(record):
        return
    bookings = [each for each in model.effects(record) if isinstance(each, Booking)]
    for first, second in itertools.combinations(bookings, 2):
        newer, older = first.content, second.content
        asleep = {row.content for row in record.before(first.begun).rows if row.is_asleep}
        if (newer.account != older.account or record.first_sent(newer) < record.first_sent(older) or
                older not in asleep or not all(is_untouched(record, each, first.begun) for each in (newer, older))):
            continue
        givers = [each for each in bookings if each.content.gives == older.needs and each.begun <= first.begun]
        if older.needs not in first.things or any(each.xact == first.xact for each in givers):
            continue
        if any(each.content.account == older.account for each in givers):
            yield Violation("{} is booked ahead of {}, which its entity has woken", newer, older)
        if newer in asleep and first.last_waiter >= newer.number:
            yield Violation("{} is woken ahead of {}", newer, older)


# ---- deadlines

def may_outlast_its_deadline(record: Record, content: Content, until: float) -> bool:
    return bool(record.commands_on(content, "retry again done pass edit", ended=until)) or (
        model.unknown_since(record, content) < until or
        any(run.is_real and run.answer == "killed" and run.begun < until for run in record.runs(content)))


def earliest_start(record: Record, call: Call) -> float:
    """Returns the earliest time at which inboxd can have checked the deadline for this call."""
    last = record.before(call.begun)
    times = [record.first_sent(call.content), call.begun - HANDLER_TIMEOUT_S]
    for row in last.rows_of(call.content) if len(record.arrivals_of(call.content)) == 1 else ():
        if row.is_behind:
            times.append(last.begun)
        elif row.next_at and row.next_at < call.begun and not row.is_asleep:
            times.append(row.next_at)
    if isinstance(call, Booking) and model.is_undisturbed(record):
        lacking = [each.begun for each in record.snapshots[:-1]
                   if record.after(each.ended).ended < record.provided_at.get(call.content.needs, 0)]
        times += lacking[-1:]
    return max(times)


def expired_messages_do_not_run(record: Record) -> Iterator[Violation]:
    for call in (each for each in record.calls if model.deadline_of(record, each.content) < each.begun):
        if (model.deadline_of(record, call.content) <= earliest_start(record, call) and
                not may_outlast_its_deadline(record, call.content, call.begun)):
            yield Violation("{} runs after its deadline", call.content)


def nothing_is_due_after_its_deadline(record: Record) -> Iterator[Violation]:
    """The worker computes a delay, and the database adds it to its own time.  On a busy host, that is later."""
    for row, snapshot in rows_with_snapshots(record):
        deadline = model.deadline_of(record, row.content)
        if ((row.is_asleep or row.waits_for == "attempt") and row.next_at and row.phase != "calling" and
                row.next_at > max(deadline, snapshot.ended) + 1.5 and not may_be_leased(record, row) and
                not may_outlast_its_deadline(record, row.content, snapshot.ended)):
            yield Violation("{} is due after its deadline", row.content)


def expired_contents(record: Record) -> list[Content]:
    """Returns the contents that are gone for no other possible reason."""
    return [each for each in model.skipped_contents(record)
            if model.may_expire(record, each) and not model.is_stale(record, each, math.inf) and
            all(other.content == each for other in record.arrivals if other.content.message == each.message) and
            all(model.is_usable(each, one) and model.is_recorded(each, one) for one in record.settings()) and
            not record.commands_on(each, "discard mark forget erase age") and each not in record.refused()]


def an_expiry_is_recorded(record: Record) -> Iterator[Violation]:
    settings = record.settings()[0]
    keys = {model.key_of(content, each) for content in record.contents.values() for each in record.settings()
            if model.may_expire(record, content)}
    for key in set(record.expired) - keys - {None}:
        yield Violation(f"the history has {key} as expired, which must not expire")
    for content in expired_contents(record):
        key = model.key_of(content, settings)
        if key not in record.keys:
            yield Violation("{} has expired, but its key is not in the inbox", content)
        if settings.history == "yes" and record.expired.count(key) != 1:
            yield Violation(f"{{}} has expired, and the history has that {record.expired.count(key)} times", content)


# ---- final failures

def is_answered(change: Change) -> bool:
    return (change.by_daemon and change.new == "discarded" and change.content.asks == "yes" and
            change.reason != "superseded" and not change.is_replay)


def is_failure(change: Change) -> bool:
    return ((change.new == "failed" or is_answered(change)) and change.by_daemon and not change.is_replay and
            change.reason not in ("superseded", "mismatch"))


def on_failure_runs_once_with_the_failure(record: Record) -> Iterator[Violation]:
    if record.settings()[0].on_failure == "no":
        return
    if record.is_error_hidden:
        yield Violation("the status does not show the error of on_failure")
    failures = [each for each in record.changes if is_failure(each) and
                (each.content.amount != BREAKING_AMOUNT or each.content.body == "damaged")]
    # A row that was failed before may have failed again, or may only have been touched.
    needed = Counter((each.content, each.reason, each.xact) for each in failures
                     if each.old != each.new or each.has_run)
    allowed = Counter((each.content, each.reason, each.xact) for each in failures)
    noted = Counter((each.content, each.reason, each.xact) for each in record.notices)
    for content, reason, _ in needed - noted:
        yield Violation(f"{{}} has failed ({reason}) in a transaction without on_failure", content)
    for content, reason, _ in noted - allowed:
        yield Violation(f"on_failure has run for {'{}' if content else 'NULL'} ({reason}) without such a failure",
                        *[content] * bool(content))
    for each in (each for each in record.notices if each.content and each.content.size == "small"):
        if each.amount != (each.content.amount if each.content.body == "json" else None):
            yield Violation(f"on_failure gets the amount {each.amount} for {{}}", each.content)


def errors_of(record: Record, content: Content) -> list[str | None]:
    return [each.error for each in record.replies if each.content == content]


def callers_hear_of_errors(record: Record) -> Iterator[Violation]:
    if record.settings()[0].replies == "no":
        return
    for row, snapshot in rows_with_snapshots(record):
        if (row.content.asks == "yes" and row.state in ("failed", "mismatch") and row.effect == "none" and
                row.reason not in ("broken", "superseded") and not record.commands_on(row.content, "restore") and
                model.unknown_since(record, row.content) > snapshot.ended):
            yield Violation(f"{{}} is a request, and needs an operator as {row.state} ({row.reason})", row.content)
    for change in filter(is_answered, record.changes):
        content, errors = change.content, errors_of(record, change.content)
        if change.old != "discarded" and ERRORS.get(change.reason, {"rejected", "failed"}).isdisjoint(errors):
            yield Violation(f"{{}} is discarded ({change.reason}), with the replies {errors}", content)
        if content in record.dead_letters and not any(
                each.content == content and each.new == "failed" for each in record.changes):
            yield Violation("{} has got an error reply and a dead letter", content)
    for content in expired_contents(record):
        if content.asks == "yes" and "expired" not in errors_of(record, content):
            yield Violation("{} has expired without a reply", content)


def error_replies_are_true(record: Record) -> Iterator[Violation]:
    settings = record.settings()[0]
    for reply in (each for each in record.replies if each.error):
        content = reply.content
        copies = [each for each in record.contents.values()
                  if each == content or model.are_copies(each, content, settings)]
        if reply.body or reply.error not in ("rejected", "failed", "mismatch", "expired"):
            yield Violation(f"the error reply {reply.error} to {{}} has {len(reply.body)} bytes", content)
        if reply.error == "expired" and not any(model.may_expire(record, each) for each in copies):
            yield Violation("{} is answered as expired, but must not expire", content)
        if reply.error != "expired" and all(each.content not in copies for each in filter(is_answered, record.changes)):
            yield Violation(f"{{}} is answered as {reply.error}, but the daemon has not discarded it", content)
        if reply.error == "mismatch" and all(
                each in copies for each in record.contents.values() if each.message == content.message):
            yield Violation("{} is answered as a mismatch, although its message has no other content", content)
        if (reply.error == "mismatch" or not model.is_recorded(content, settings) or
                not all(model.is_usable(content, each) for each in record.settings()) or
                record.commands_on(content, "forget age")):
            continue
        if model.key_of(content, settings) not in record.keys:
            yield Violation(f"{{}} is answered as {reply.error}, but its key is not in the inbox", content)
        # An operator who resolves a message has the last word on its effect.
        if any(each.content in copies for each in model.effects(record)) and not record.commands_on(content, "again"):
            yield Violation(f"{{}} is answered as {reply.error}, and is booked", content)
        if len(errors := {error for each in copies for error in errors_of(record, each)} - {"mismatch"}) > 1:
            yield Violation(f"{{}} and its copies get different replies: {sorted(map(str, errors))}", content)


def duplicates_get_the_error_again(record: Record) -> Iterator[Violation]:
    settings = record.settings()[0]
    for content in dict.fromkeys(record.refused() + expired_contents(record)):
        if (settings.replies == "no" or content.asks == "no" or not model.is_recorded(content, settings) or
                not model.is_usable(content, settings) or record.commands_on(content, "discard restore forget age")):
            continue
        for arrival in record.arrivals_of(content)[1:]:
            last = record.before(arrival.begun)
            is_over = record.arrivals_of(content)[0].ended < last.ended and not last.queued and not any(
                row.is_open for row in last.rows if row.content.message == content.message)
            if is_over and len(errors_of(record, content)) < 2:
                yield Violation("a duplicate of {} gets no reply", content)


RULES = [waiting_holds_nothing_up, waiting_is_no_failure, the_limit_of_a_wait_is_kept, no_wait_after_a_real_commit,
         woken_messages_keep_their_order, expired_messages_do_not_run, nothing_is_due_after_its_deadline,
         an_expiry_is_recorded, on_failure_runs_once_with_the_failure, callers_hear_of_errors, error_replies_are_true,
         duplicates_get_the_error_again]
