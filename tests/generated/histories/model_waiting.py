# SPDX-License-Identifier: MIT
"""Adds the rules for messages that wait in the database to those of model.py: debounce, turns and backlogs."""
import itertools
from collections.abc import Iterator

import model
from model import Violation
from record import Call, Record, Snapshot
from steps import Content


def contents_of(record: Record, content: Content) -> list[Content]:
    return [each.content for each in record.arrivals if each.content.message == content.message]


def first_sent(record: Record, content: Content) -> float:
    """Returns when the first content of the same message was sent."""
    return min(map(record.first_sent, contents_of(record, content)))


def failed_messages(record: Record) -> set[int]:
    """The failed attempts of the handler sql are rolled back, so only their parked rows show them."""
    return ({call.content.message for call in record.calls if call.answer != 200} |
            {row.content.message for each in record.snapshots for row in each.rows if row.reason == "sql_error"})


def is_at_rest(snapshot: Snapshot) -> bool:
    return not snapshot.queued and all(not row.next_at or row.next_at > snapshot.ended + 600 for row in snapshot.rows)


def debounce_folds_only_neighbours(record: Record) -> Iterator[Violation]:
    """A message is skipped only for the work of a newer one, with no message of another route between them."""
    settings, *others = set(record.settings())
    if others or not settings.is_debounced or record.has_step("mark age") or settings.outbox == "yes":
        return

    def is_newer(winner: Content, content: Content) -> bool:
        """Without a key, each copy is a new message."""
        arrival = record.arrivals_of(winner)[-1 if model.key_of(winner, settings) is None else 0]
        return arrival.begun > record.first_sent(content)

    def should_win(content: Content, other: Content) -> bool:
        """Of equal versions, the later one wins.  But one without a key may be a copy."""
        if model.key_of(content, settings) is None or model.key_of(other, settings) is None:
            return False
        return first_sent(record, content) > record.first_sent(other)

    def is_between(call: Call, content: Content, winner: Content) -> bool:
        return (call.content.account == content.account and call.content.kind != content.kind and
                record.first_sent(content) < first_sent(record, call.content) and
                record.first_sent(call.content) < first_sent(record, winner) and
                all(call.begun < each.begun for each in record.calls if each.content == winner))

    for content in (each for each in model.skipped_contents(record) if model.is_plain(record, each) and
                    not model.may_expire(record, each)):
        done = [each for each in model.completed(record) if each.account == content.account]
        if model.has_versions(settings):
            if all(each.version < content.version for each in done):
                yield Violation("{} is skipped, although no newer version is booked", content)
            later = [each for each in done if each.version >= content.version]
            if (len(later) == 1 and later[0].version == content.version and model.is_undisturbed(record) and
                    not record.commands and not failed_messages(record) & {content.message, later[0].message} and
                    not record.due_at[content] and should_win(content, later[0])):
                yield Violation("{} is skipped for {}, which has the same version", content, later[0])
            continue
        winners = [each for each in done if is_newer(each, content)]
        if not winners:
            yield Violation("{} is skipped, although no newer message is booked", content)
        for call in model.effects(record) if winners and settings.route != "none" else ():
            if all(is_between(call, content, each) or each.kind != content.kind for each in winners):
                yield Violation("{} is booked without {}, which came before it", call.content, content)


def turns_are_kept(record: Record) -> Iterator[Violation]:
    """In a group, first attempts run in the order of arrival, also if a message is sent again meanwhile."""
    settings, *others = set(record.settings())
    if (others or settings.group == "none" or settings.entity != "none" or not model.is_undisturbed(record) or
            settings.workers * settings.concurrency > 1 or
            record.has_step("restart age rename strand leave standby move retry")):
        return

    failed = failed_messages(record)

    def has_a_turn(content: Content) -> bool:
        return (content.message not in failed and not content.needs and
                all(model.is_usable(each, settings) and not record.due_at[each] and not each.generation and
                    model.share_key(each, content, settings) for each in contents_of(record, content)) and
                not record.commands_on(content, "discard edit mark forget erase") and
                [call.answer for call in record.calls if call.content.message == content.message] == [200])

    for a, b in itertools.combinations(filter(has_a_turn, (each.content for each in model.effects(record))), 2):
        groups = {getattr(each, settings.group) for each in contents_of(record, a) + contents_of(record, b)}
        if len(groups) == 1 and first_sent(record, b) < first_sent(record, a):
            yield Violation("{} passes {} in their group", a, b)


def commands_reach_the_backlog(record: Record) -> Iterator[Violation]:
    for command in (each for each in record.commands if each.verb == "discard"):
        for row in (row for row in command.before.rows if row.id not in command.refusals):
            is_selected = (command.option, command.target) == ("--reason", row.reason) and row.is_open
            if is_selected and row in command.after.rows:
                yield Violation(f"discard --reason {row.reason} leaves {{}}", row.content)
            if (command.option == "--all" and row.is_behind and is_at_rest(command.before) and
                    all(each.state != "discarded" for each in command.after.rows if each.id == row.id)):
                yield Violation("discard --all leaves {}, which is behind another message", row.content)


def what_waits_runs_or_shows(record: Record) -> Iterator[Violation]:
    for row in record.hidden_backlog:
        yield Violation("{} waits for a consumer that was removed, and the log or doctor does not say so", row.content)


def parked_keys_do_not_expire(record: Record) -> Iterator[Violation]:
    for first, second in itertools.combinations(model.effects(record), 2):
        ages = record.commands_on(first.content, "age", first.begun, second.ended)
        if (ages and record.settings()[0].dedup == "inbox" and not record.settings()[0].has_program and
                model.share_key(first.content, second.content, *record.settings()) and
                not record.commands_on(first.content, "forget edit") and
                (first.ended < record.first_sent(second.content) or first.content == second.content) and
                all(each.is_open(second.content) for each in record.snapshots
                    if ages[0].before.begun <= each.begun and each.ended < second.begun)):
            yield Violation("{} is booked again as {}, which was parked while its key expired",
                            first.content, second.content)


def the_booked_content_is_the_done_one(record: Record) -> Iterator[Violation]:
    """An endpoint answers 200 to other content under an idempotency key that it has booked."""
    settings, *others = set(record.settings())
    for booked, later in itertools.combinations(record.calls if not others else [], 2):
        a, b = booked.content, later.content
        if (booked.is_booked and booked.answer == "lost" and later.answer == 200 and not later.is_booked and
                settings.dedup == "inbox" and model.share_key(a, b, settings) and
                not model.are_copies(a, b, settings) and not record.commands_on(a, "age forget mark erase")):
            yield Violation("{} is done, but the endpoint has booked {}", b, a)


def an_edit_keeps_the_time(record: Record) -> Iterator[Violation]:
    """That holds even if the option not_before has been removed."""
    for arrival, call in itertools.product(record.arrivals, record.calls):
        old, new = arrival.replaces, arrival.content
        if (old and call.content == new and old.at == new.at == "far" and len(record.arrivals_of(new)) == 1 and
                any(row.awaits_its_time and row.reason == "not_before"
                    for row in record.before(arrival.begun).rows_of(old)) and
                not record.commands_on(new, "retry", ended=call.begun)):
            yield Violation("{} runs before its time, after an edit of {}", new, old)


def each_tick_is_sent_once(record: Record) -> Iterator[Violation]:
    """The outbox repeats a message whose confirmation was lost in a kill."""
    for tick in record.ticks_due:
        if (count := record.ticks.count(tick)) == 0 or (count > 1 and not record.kills):
            yield Violation(f"tick {tick - record.ticks_due.start} of the schedule is sent {count} times")


RULES = [debounce_folds_only_neighbours, turns_are_kept, commands_reach_the_backlog, what_waits_runs_or_shows,
         parked_keys_do_not_expire, the_booked_content_is_the_done_one, an_edit_keeps_the_time,
         each_tick_is_sent_once]
