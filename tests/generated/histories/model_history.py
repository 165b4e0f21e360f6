# SPDX-License-Identifier: MIT
"""Adds the rules for the option history, and for the commands replay and erase, to those of model.py."""
import math
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

import model
from model import Violation
from record import Record


def history_has_the_commits(record: Record) -> Iterator[Violation]:
    settings = record.settings()[0]
    if record.falsely_sent:
        yield Violation("the history says that a timeout was sent, which the broker has never had")
    if settings.history == "no" or record.has_step("expire"):
        return
    kept, booked = Counter(record.handled), Counter(effect.content for effect in model.effects(record))
    done = {content.message for content in model.completed(record)}
    for content in kept:
        if content and (content.message not in done or (settings.handler == "sql" and kept[content] > booked[content])):
            yield Violation("the history tells of work for {} that was not committed", content)
    if settings.handler == "sql" and kept.total() != booked.total():
        yield Violation(f"{booked.total()} messages are booked, and {kept.total()} are in the history")
    for content in (effect.content for effect in model.effects(record) if not model.is_partial(effect)):
        if (not any(each and each.message == content.message for each in kept) and
                not record.commands_on(content, "erase") and model.unknown_since(record, content) == float("inf")):
            yield Violation("{} is booked, but is not in the history", content)


def replays_run_each_message_once(record: Record) -> Iterator[Violation]:
    booked = [effect.content for effect in model.effects(record)]
    for replay in record.replays:
        for content in Counter(replay.booked) - Counter(booked):
            yield Violation("a replay books {} more often than it was handled", content)


def replays_count_what_has_run(record: Record) -> Iterator[Violation]:
    for replay in record.replays:
        if replay.state != "finished" or len(replay.booked) != replay.done:
            yield Violation(f"a replay is {replay.state} with {replay.done} done, and has booked {len(replay.booked)}")


def replays_keep_the_order(record: Record) -> Iterator[Violation]:
    if (all(each.entity == "none" and each.group == "none" for each in record.settings()) and
            len({replace(each, search="", fingerprint="", key="", limit="") for each in record.settings()}) == 1 and
            not record.has_step("erase expire")):
        for replay in record.replays:
            rest = iter(record.handled)
            if not all(content in rest for content in replay.booked):
                yield Violation("a replay changes the order of its messages")


def replays_leave_out_withdrawn_runs(record: Record) -> Iterator[Violation]:
    """A run is withdrawn if its key was forgotten."""
    effects = model.effects(record)
    for replay in record.replays:
        kept = Counter(first.content for first in effects if not any(
            model.share_key(first.content, first.content, *record.settings()) and
            first.ended < forget.before.begun and forget.after.ended < replay.started_at - 1 and
            forget.target == model.key_of(first.content, record.settings()[0])
            for forget in record.commands_on(first.content, "forget")))
        for content in Counter(replay.booked) - kept if not record.has_step("expire") else ():
            yield Violation("a replay books the run of {} that forget has withdrawn", content)


def replays_need_no_command(record: Record) -> Iterator[Violation]:
    if record.is_replay_stuck:
        yield Violation("a replay is running, but does not go on without its command")


def erased_messages_stay_erased(record: Record) -> Iterator[Violation]:
    for command in (each for each in record.erasures() if not each.refusals and not each.option):
        content, since = record.contents[command.target], command.before.begun
        rows = [row for row in command.before.rows_of(content) if row.is_open]
        # While another content of the key may run, the key is not committed.
        is_alone = all(each == content for each in record.contents.values() if each.message == content.message)
        has_key = rows and is_alone and not record.commands_on(content, "forget age edit") and all(
            model.is_recorded(content, each) and model.is_usable(content, each) for each in record.settings()
        ) and model.share_key(content, content, *record.settings())
        if content.generation or (record.may_have_arrived(content, since, float("inf")) and not has_key):
            continue
        if any(call.content == content and call.begun > command.after.begun for call in record.calls):
            yield Violation("{} runs after it was erased", content)
        if not command.before.queued and (content in record.handled or record.snapshots[-1].rows_of(content)):
            yield Violation("{} is stored after it was erased", content)


def erase_takes_what_find_shows(record: Record) -> Iterator[Violation]:
    for erasure in record.erasures():
        for row in erasure.before.rows:
            is_unchanged = not erasure.before.queued and (row.next_at or math.inf) > erasure.after.ended
            if row.id in erasure.erased and (row.content not in erasure.contents or
                                             (row.id not in erasure.found and is_unchanged)):
                yield Violation("erase deletes {}, which was not asked for, or which find does not show", row.content)
            if row.id in erasure.found and row in erasure.after.rows and not erasure.refusals:
                yield Violation("erase leaves {}, which find shows", row.content)


def erase_leaves_no_timeout(record: Record) -> Iterator[Violation]:
    for erasure in (each for each in record.erasures() if not each.refusals and not each.option):
        content = record.contents[erasure.target]
        if (content.resends and f"<{content.resend.number}>" in erasure.timeouts and not erasure.before.queued and
                all(call.ended < erasure.before.begun and call.answer == 200
                    for call in record.calls if call.content == content)):
            yield Violation("the timeout that {} has set waits after its erasure", content)


RULES = [history_has_the_commits, replays_run_each_message_once, replays_count_what_has_run, replays_keep_the_order,
         replays_leave_out_withdrawn_runs, replays_need_no_command, erased_messages_stay_erased,
         erase_takes_what_find_shows, erase_leaves_no_timeout]
