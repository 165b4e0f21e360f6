# SPDX-License-Identifier: MIT
"""Adds the rules for the option history, and for the commands replay and erase, to those of model.py."""
from collections import Counter
from collections.abc import Iterator

import model
from model import Violation
from record import Record


def history_has_the_commits(record: Record) -> Iterator[Violation]:
    settings = record.settings()[0]
    if settings.history == "no":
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
        if replay.state != "finished" or len(replay.booked) + replay.stale > replay.done or (
                len(replay.booked) + replay.stale < replay.done and all(s.others == "park" for s in record.settings())):
            yield Violation(f"a replay is {replay.state} with {replay.done} done, and has booked {len(replay.booked)}")
        rest = iter(record.handled)
        if (len(set(record.settings())) == 1 and record.settings()[0].entity == "none" and not model.has_groups(record)
                and all(each.verb == "replay" for each in record.commands) and
                not all(content in rest for content in replay.booked)):
            yield Violation("a replay changes the order of its messages")


def erased_messages_stay_erased(record: Record) -> Iterator[Violation]:
    for command in (each for each in record.commands if each.verb == "erase" and not each.refusals):
        content, since = record.contents[command.target], command.before.begun
        rows = [row for row in command.before.rows_of(content) if row.is_open]
        has_key = rows and not record.commands_on(content, "forget age edit") and all(
            model.is_recorded(content, each) and model.is_usable(content, each) for each in record.settings()
        ) and model.share_key(content, content, *record.settings())
        if content.generation or (record.may_have_arrived(content, since, float("inf")) and not has_key):
            continue
        if any(call.content == content and call.begun > command.after.begun for call in record.calls):
            yield Violation("{} runs after it was erased", content)
        if not command.before.queued and (content in record.handled or record.snapshots[-1].rows_of(content)):
            yield Violation("{} is stored after it was erased", content)


RULES = [history_has_the_commits, replays_run_each_message_once, erased_messages_stay_erased]
