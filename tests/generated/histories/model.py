# SPDX-License-Identifier: MIT
"""Says what may become of each message, according to the manuals.

Each rule reads the record of a whole history, and yields its violations.  Where the record does not prove the order of
two events, or which settings were in use, the rules assume whatever excuses inboxd.
"""
import itertools
import math
import re
from collections.abc import Iterator
from dataclasses import replace

from record import Call, Record, Row, Run, Snapshot
from states import reachable
from steps import BREAKER_PAUSE_S, LIMIT, QUIET_S, Content, Settings

TIMEOUT = "(timed.out|timeout(?!_ms))"
HOLD_S = 0.9  # the first hold after the answer busy lasts a second


class Violation:
    def __init__(self, text: str, *contents: Content):
        """Each {} in the text stands for one of the contents."""
        self.text = text.format(*(f"content {each.number}" for each in contents)) if contents else text
        self.numbers = {number for each in contents for number in (each.number, each.message)}


# ---- what the settings say about a content

def key_of(content: Content, settings: Settings) -> str | None:
    if content.lacks_body or content.lacks_key:
        return None
    resend = f", resend {content.generation}" if content.generation else ""
    if settings.key == "message_id":
        return content.name + content.id + resend
    if content.body == "damaged":
        return None
    return (content.name if settings.key == "json" else f"{content.kind}, {content.name}") + resend


def fingerprint_of(content: Content, settings: Settings) -> tuple:
    # With reply, the header that the handler sql gets as a parameter is a label.
    has_label = (settings.replies, settings.handler, settings.fingerprint) == ("yes", "sql", "auto")
    return (content.body, content.amount, settings.fingerprint != "amount" and (content.payee, content.size),
            has_label and content.number,
            (settings.route != "none" or settings.fingerprint == "auto") and content.kind)


def has_route(content: Content, settings: Settings) -> bool:
    return settings.route == "none" or content.kind == "book" or (content.kind, settings.refunds) == ("refund", "yes")


def is_too_large(content: Content, *all_settings: Settings) -> bool:
    """A dead letter that lacks its body stays unusable under any limit."""
    return content.lacks_body or (content.size == "large" and any(each.max_bytes == "1KiB" for each in all_settings))


def has_versions(settings: Settings) -> bool:
    return settings.version == "yes" and settings.entity != "none"


def never_asks(*all_settings: Settings) -> bool:
    return all((each.commit, each.interrupted) == ("real", "retry") for each in all_settings)


def is_ignored(content: Content, settings: Settings) -> bool:
    return settings.others == "ignore" and not has_route(content, settings) and not is_too_large(content, settings)


def is_usable(content: Content, settings: Settings) -> bool:
    return (has_route(content, settings) and content.body != "damaged" and not is_too_large(content, settings) and
            (settings.not_before == "no" or content.at not in ("dotted", "digits")) and
            (settings.keyless == "process" or not content.lacks_key))


def is_recorded(content: Content, settings: Settings) -> bool:
    """Returns whether inboxd keeps the key of the content, and marks its real commits."""
    return settings.dedup == "inbox" and not content.lacks_key


def share_key(a: Content, b: Content, *all_settings: Settings) -> bool:
    keys = {key_of(content, settings) for content in (a, b) for settings in all_settings}
    return len(keys) == 1 and None not in keys


def are_copies(a: Content, b: Content, *all_settings: Settings) -> bool:
    return share_key(a, b, *all_settings) and all(
        fingerprint_of(a, each) == fingerprint_of(b, each) for each in all_settings)


def is_late(row: Row, snapshot: Snapshot) -> bool:
    return row.next_at is not None and row.next_at < snapshot.ended - 60 and row.phase != "calling"


def is_selected(verb: str, target: str, row: Row, snapshot: Snapshot) -> bool:
    """Returns whether --all, or --state TARGET, selects the row."""
    if target == "late":
        return is_late(row, snapshot)
    states = {"retry": "failed waiting", "discard": "failed waiting mismatch unresolved", "restore": "discarded"}
    return row.state in (states.get(verb, "unresolved") if target == "all" else target).split()


# ---- what the record says about a content

def effects(record: Record) -> list[Call]:
    return sorted((call for call in record.calls if call.is_booked), key=lambda call: call.ended)


def completed(record: Record, until: float = math.inf) -> list[Content]:
    """Returns the contents that inboxd may take as done."""
    resolved = [row.content for command in record.commands if command.verb == "done" and command.before.ended <= until
                for row in command.before.rows if row.content.message in {each.message for each in command.contents}]
    return [call.content for call in record.calls if call.answer == 200 and call.ended <= until] + resolved


def is_partial(call: Call) -> bool:
    """Returns whether the call is an attempt of a program that has not ended well."""
    return isinstance(call, Run) and call.answer != 200


def may_be_interrupted(record: Record, run: Run) -> bool:
    """Returns whether inboxd may not have learned how the program has ended."""
    message = run.content.message
    settled = next((each.ended for each in record.snapshots if each.begun > run.ended and not each.queued and
                    not any(row.next_at for row in each.rows if row.content.message == message)), math.inf)
    name = "" if run.content.lacks_key else rf"\b{run.content.name}[ab]?\b.*"
    log = record.log(run.begun)
    # On a machine that is so slow, the log may have only the interruption: a busy key is not parked with its reason.
    was_found = "(handler_timeout)" in record.log(0) and bool(re.search("event=interrupted .*" + name, log))
    return (run.answer == "killed" or bool(re.search(name + TIMEOUT, log)) or was_found or
            any(time < settled and record.after(time).begun > run.begun for time in record.kills))


def interruptions(record: Record) -> list[Run]:
    """Returns the runs that inboxd must report as interrupted.

    A later kill may come just before the report.  After a kill, an operator may settle the message before any worker,
    and a new rule may give the redelivery another key.
    """
    return [run for run in record.runs() if run.is_booked and run.answer == "killed" and
            is_recorded(run.content, record.settings()[0]) and all(time < run.ended for time in record.kills) and
            not (record.kills and (record.commands_on(run.content, "discard mark erase", run.begun) or
                                   not share_key(run.content, run.content, *record.settings(run.begun))))]


def may_repeat(record: Record, run: Call, until: float) -> bool:
    """Returns whether the program, the configuration or an operator has asked to repeat committed work."""
    if not isinstance(run, Run) or not run.is_real:
        return False
    settings = record.settings(run.begun, until)
    if run.answer in ("retry", "busy") or (not is_recorded(run.content, settings[0]) and is_partial(run)):
        return True
    has_failed = run.answer in ("fail", "reject", "wait")
    if has_failed and record.commands_on(run.content, "retry edit again", run.ended, until):
        return True
    return may_be_interrupted(record, run) and (
        any(map(never_asks, settings)) or bool(record.commands_on(run.content, "again", run.begun, until)))


def unknown_since(record: Record, content: Content) -> float:
    """Returns the time from which inboxd may not have known the outcome of a call for the message.

    Work that a program has committed without ending well counts as such a call.
    """
    if record.settings()[0].handler == "sql":
        return math.inf
    if record.settings()[0].has_program:
        return min((run.begun for run in record.runs(content) if run.is_real and (run.is_booked or run.answer == 200)
                    and (is_partial(run) or may_be_interrupted(record, run))), default=math.inf)
    calls = [call for call in record.calls if call.content.message == content.message]
    times = [call.begun for call in calls if call.answer in (502, "lost", "dropped")]
    # An answer that was sent may not have arrived.
    doubt = re.compile(rf"message_id={content.name}[ab] .*(unknown|crashed|timed.out|Timeout)")
    if record.kills or any(doubt.search(snapshot.log) for snapshot in record.snapshots):
        times += [arrival.begun for arrival in record.arrivals if arrival.content.message == content.message]
    return min(times, default=math.inf)


def settings_since_sent(record: Record, contents: list[Content], until: float) -> list[Settings]:
    return record.settings(min(map(record.first_sent, contents)), until)


def was_sent_too_large(record: Record, content: Content) -> bool:
    """Whether the content may have been parked without a key and an entity, because of its size."""
    return any(is_too_large(content, *record.settings(each.begun, each.ended)) for each in record.arrivals_of(content))


def may_be_erased(record: Record, content: Content, until: float) -> bool:
    """Returns whether the content was erased, or has come or come back as a copy of an erased one."""
    return any(content == other or (
        any(are_copies(content, other, each) for each in record.settings()) and
        (record.commands_on(content, "restore", erasure.before.begun, until) or any(
            each.ended > erasure.before.begun for each in record.arrivals_of(content))))
        for erasure in record.erasures() if erasure.before.begun < until for other in erasure.contents)


def is_revived(record: Record, content: Content, begun: float, ended: float) -> bool:
    return bool(record.may_have_arrived(content, begun, ended) or
                record.commands_on(content, "restore again", begun, ended))


def is_discard_undone(record: Record, content: Content, begun: float, ended: float) -> bool:
    """Returns whether an operator, or a copy from the publisher, may have undone a discard.

    A dead letter that is moved back counts only if inboxd may fail to find its discarded row.
    """
    settings = record.settings(0, ended)
    finds_row = (len({replace(each, limit="none") for each in settings}) == 1 and not content.lacks_key and
                 not record.commands_on(content, "age", begun, ended))
    return bool(record.commands_on(content, "restore again", begun, ended)) or any(
        each.begun <= ended and each.ended > begun and not (each.is_ours and finds_row) and
        (unknown_since(record, content) < ended or content == each.content or
         any(are_copies(content, each.content, one) for one in settings))
        for each in record.arrivals if each.content.message == content.message)


def departures(record: Record) -> Iterator[tuple[Content, Snapshot, Snapshot]]:
    """Yields a content each time that it has left both queue and table, with the snapshots before and after."""
    for content in dict.fromkeys(arrival.content for arrival in record.arrivals):
        arrivals, last = record.arrivals_of(content), None
        for before, now in itertools.pairwise(record.snapshots):
            if before.rows_of(content) or (not last and any(before.ended <= a.begun < now.begun for a in arrivals)):
                last = before
            if last and not now.rows_of(content) and not now.queued:
                yield content, last, now
                last = None


def skipped_contents(record: Record) -> dict[Content, Snapshot]:
    """Maps each content that has left without an effect and without an operator to the last snapshot before that."""
    done = completed(record)
    return {content: last for content, last, _ in departures(record)
            if content not in done and not any(row.state == "discarded" for row in last.rows_of(content)) and
            not record.commands_on(content, "erase")}


def is_stale(record: Record, content: Content, until: float) -> bool:
    settings = settings_since_sent(record, [content], until) if record.arrivals_of(content) else []
    version = content.version + bool(content.generation)  # a resend also runs if its entity has the same version
    return may_be_debounced(record, content, until) or any(map(has_versions, settings)) and any(
        other.account == content.account and other.version >= version for other in completed(record, until))


def deadline_of(record: Record, content: Content) -> float:
    return record.deadlines.get(content, math.inf) if record.settings()[0].not_after != "no" else math.inf


def is_spared_from_expiry(record: Record, content: Content) -> bool:
    """Returns whether an operator has certainly let the content run, or its effect may have happened."""
    if record.commands_on(content, "discard erase forget age") or not is_recorded(content, record.settings()[0]):
        return False
    deadline = deadline_of(record, content)
    # A command for many rows skips those that are behind, and one that runs by itself may have expired just before.
    return (any(content in each.contents and (isinstance(each.target, int) or all(
                row.state in ("failed", "unresolved") or (not row.is_behind and each.after.ended < deadline)
                for row in each.before.rows_of(content)))
                for each in record.commands_on(content, "retry again done pass")) or
            [bool(each.replaces) for each in record.arrivals_of(content)] == [True] or
            any(call.content == content and (call.is_booked or call.answer in ("lost", "dropped"))
                for call in record.calls))


def may_expire(record: Record, content: Content, until: float = math.inf) -> bool:
    return deadline_of(record, content) < min(until, record.snapshots[-1].ended) and not is_spared_from_expiry(
        record, content)


def may_have_waited(record: Record, content: Content, until: float) -> bool:
    """Returns whether the handler's last answer for the content may be "wait" at this time."""
    last = record.before(until)
    if (any(row.state == "failed" for row in last.rows_of(content)) and
            not any(each.content.message == content.message and each.ended > last.begun for each in record.arrivals) and
            not record.commands_on(content, "retry edit", last.begun, until)):
        return False
    is_lacking = content.needs and record.provided_at.get(content.needs, math.inf) > record.first_sent(content)
    return bool(is_lacking) or any(run.answer == "wait" and run.begun < until for run in record.runs(content))


def has_groups(record: Record) -> bool:
    return any(each.group != "none" for each in record.settings())


def may_stand_alone(record: Record, content: Content) -> bool:
    """Returns whether a copy may have waited only for its turn.  Without the inbox, each such copy runs."""
    return has_groups(record) or any(row.reason == "behind" and row.content.message == content.message
                                     for each in record.snapshots for row in each.rows)


def may_be_debounced(record: Record, content: Content, until: float) -> bool:
    """Returns whether a newer message of the same entity and route may have superseded the content."""
    return bool(record.arrivals_of(content)) and any(
        each.is_debounced and is_usable(other.content, each) and other.begun <= until and
        other.content.account == content.account and not share_key(other.content, content, each) and
        (other.content != content or len(record.arrivals_of(content)) > 1) and
        (each.route == "none" or other.content.kind == content.kind) and
        (other.content.version >= content.version if has_versions(each) else any(
            content.generation or (not other.content.generation and other.begun > own.begun)  # a resend is older
            for own in record.arrivals if own.content.message == content.message))
        for other in record.arrivals for each in record.settings(other.begun, other.ended))


def place_of(record: Record, content: Content) -> float:
    """Returns a content's latest possible place in its entity's order.  A correction takes a failed one's place."""
    arrival = record.arrivals_of(content)[0]
    if arrival.is_resent:
        return arrival.ended
    places = [arrival.begun]
    for row in record.before(arrival.begun).rows:
        if was_sent_too_large(record, row.content):
            continue
        settings = settings_since_sent(record, [row.content], arrival.ended)
        is_corrected = (row.state == "failed" and share_key(content, row.content, *settings) and
                        not record.commands_on(content, "retry discard edit", arrival.begun, arrival.ended))
        if (is_corrected or row.content == arrival.replaces) and was_always_open(record, row.content, arrival.begun):
            places.append(place_of(record, row.content))
    return min(places)


def was_always_open(record: Record, content: Content, until: float) -> bool:
    since = record.arrivals_of(content)[0].ended
    return all(each.is_open(content) for each in record.snapshots
               if each.ended <= until and (each.ended >= since or each.rows_of(content)))


def is_undisturbed(record: Record) -> bool:
    """Returns whether no attempt can have failed by a kill, or by the load of the machine."""
    return not record.kills and not re.search(TIMEOUT, record.log())


def is_plain(record: Record, content: Content) -> bool:
    """Returns whether only its own attempts can have made the content fail."""
    return (sum(each.content.message == content.message for each in record.arrivals) == 1 and
            all(is_usable(content, each) for each in record.settings()) and not record.commands_on(content, "restore"))


# ---- the rules

def at_most_one_effect(record: Record) -> Iterator[Violation]:
    for first, second in itertools.combinations(effects(record), 2):
        a, b = first.content, second.content
        if a.message != b.message or record.commands_on(a, "forget", first.begun, second.ended):
            continue
        if a.lacks_key or may_repeat(record, first, second.begun):
            continue
        settings = record.settings(min(first.begun, unknown_since(record, a)), second.ended)
        is_new = is_revived(record, b, first.begun, second.ended)
        if settings[0].dedup in ("none", "shadow"):  # only the copies of a parked message have one effect together
            settings = settings_since_sent(record, [a, b], second.ended)
            is_protected = (are_copies(a, b, *settings) and not is_new and unknown_since(record, a) > second.ended and
                            all(is_usable(b, each) for each in settings) and not may_stand_alone(record, b))
        else:
            has_kept_key = all(is_usable(b, each) and share_key(a, b, each, *settings) for each in record.settings())
            is_forgotten = record.commands_on(a, "age", first.begun, second.ended) and (is_new or not has_kept_key)
            is_protected = share_key(a, b, *settings) and not is_forgotten
        is_known = unknown_since(record, a) > second.ended or (is_partial(first) and not record.kills)
        if is_protected or (a == b and len(record.arrivals_of(a)) == 1 and is_known):
            yield Violation("{} is booked, and then {} with the same key", a, b)


def no_effect_after_discard(record: Record) -> Iterator[Violation]:
    for command, effect in itertools.product(record.commands, effects(record)):
        content, since = effect.content, command.before.begun
        if effect.ended < command.after.begun or content.message not in {each.message for each in command.contents}:
            continue
        if command.verb == "mark":
            settings = record.settings(min(since, unknown_since(record, content)), effect.ended)
            if ({key_of(content, each) for each in settings} == {command.target} and
                    not record.commands_on(content, "forget age", since, effect.ended)):
                yield Violation("{} is booked after its key was marked as done", content)
        for discarded in command.contents if command.verb in ("discard", "edit") else ():
            settings = settings_since_sent(record, [content, discarded], command.after.begun)
            is_copy = (command.verb == "discard" and are_copies(content, discarded, *settings) and
                       all(is_usable(each, one) for each in (content, discarded) for one in settings))
            # The discard of a correction takes the older contents along, but leaves their later copies.
            is_left = command.after.is_open(content) and any(
                each.message == content.message and not are_copies(each, content, *settings) and
                record.first_sent(discarded) < record.first_sent(each) < record.first_sent(content)
                for each in command.contents)
            is_meant = (is_copy and not is_left) or (content == discarded and not command.after.is_open(content))
            if is_meant and not is_discard_undone(record, content, since, effect.ended):
                yield Violation(f"{{}} is booked after the {command.verb} of {{}}", content, discarded)


def not_before_its_time(record: Record) -> Iterator[Violation]:
    for call in record.calls:
        content = call.content
        settings = record.settings(min(call.begun, unknown_since(record, content)), call.begun)
        spared = ("all", "late", "group", "debounce") + ("delayed",) * all(each.queues for each in record.settings())
        is_forced = any(each.target not in spared
                        for each in record.commands_on(content, "retry", ended=call.begun))
        if call.begun < record.due_at[content] and all(each.not_before == "yes" for each in settings):
            if not is_forced and content.at in ("soon", "far"):
                yield Violation("{} runs before its time", content)


def unusable_messages_fail(record: Record) -> Iterator[Violation]:
    for call in record.calls:
        settings = record.settings(min(call.begun, unknown_since(record, call.content)), call.begun)
        if not any(is_usable(call.content, each) for each in settings):
            yield Violation("{} runs, although its body, size, time or route is unusable", call.content)
    # An older content waits for the time of the newest.
    future = {content.message for content in record.contents.values() if content.at in ("soon", "far")}
    if has_groups(record) or any(each.is_debounced for each in record.settings()):
        future |= {content.message for content in record.contents.values() if content.number != content.message}
    for row in (row for snapshot in record.snapshots for row in snapshot.rows):
        if row.awaits_its_time and row.content.message not in future:
            yield Violation("{} is delayed, although it has no usable time in the future", row.content)


def older_messages_first(record: Record) -> Iterator[Violation]:
    for effect, older in itertools.product(effects(record), dict.fromkeys(each.content for each in record.arrivals)):
        content, time = effect.content, effect.begun
        if older.account != content.account or older.message == content.message or record.first_sent(older) > time:
            continue
        place = place_of(record, older)
        sent_from = min(each.begun for each in record.arrivals if each.content.message == content.message)
        if sent_from < place or was_sent_too_large(record, older) or record.commands_on(content, "pass", ended=time):
            continue
        # A correction has its place only from the moment when inboxd takes it.
        if record.first_sent(older) > record.first_sent(content) and record.arrivals_of(older)[0].ended > time:
            continue
        sent_until = max(each.ended for each in record.arrivals_of(content) if each.begun < time)
        if was_sent_too_large(record, content):  # its entity is not known before it is retried
            sent_until = time
        if any(map(has_versions, record.settings(sent_from, max(sent_until, time)))):
            continue
        # A body that is over the limit cannot be read by the rules of a new order.
        settings = record.settings(place, time)
        if is_too_large(older, *settings) and len({(each.entity, each.version) for each in settings}) > 1:
            continue
        entities = {each.entity for each in record.settings(place, sent_until)}
        is_ordered = "none" not in entities and not any(is_ignored(older, each) for each in settings)
        is_settled = (any(each.message == older.message for each in completed(record, time)) or
                      any(not row.is_open for row in record.after(time).rows_of(older)))
        # A message that debounce replaces stays parked until the commit, and its older contents a little longer.
        kinds = {each.content.kind for each in record.arrivals
                 if each.content.message == older.message and record.first_sent(older) <= each.begun < time}
        is_replaced = content.kind in kinds and any(each.is_debounced for each in settings)
        if is_replaced and record.commands_on(older, "restore", time):
            continue
        is_pending = record.after(time).is_open(older) and not is_replaced or any(
            other.content == older and other.begun > time for other in effects(record))
        if (is_ordered and is_pending and not is_settled and was_always_open(record, older, time) and
                not may_have_waited(record, older, time)):
            yield Violation("{} is booked ahead of {}", content, older)


def passed_message_first(record: Record) -> Iterator[Violation]:
    """A message that has passed others holds them back, until an operator or the settings change the order again."""
    for command, effect in itertools.product(record.commands, effects(record)):
        since, other = command.after.begun, effect.content
        for passed in command.contents if command.verb == "pass" and effect.begun > since else ():
            settings = set(record.settings(0, effect.ended))
            is_kept = len(settings) == 1 and not any(each.is_debounced or has_versions(each) for each in settings)
            is_undone = any(each.verb not in ("retry", "age") and each.contents and
                            since < each.after.begun and each.before.ended < effect.ended for each in record.commands)
            was_parked = command.after.is_open(other)
            is_pending = record.after(effect.ended).is_open(passed) or passed in completed(record)
            if (is_kept and was_parked and is_pending and not is_undone and other.account == passed.account and
                    other.message != passed.message and not may_have_waited(record, passed, effect.begun) and
                    not any(each.message == passed.message for each in completed(record, effect.begun))):
                yield Violation("{} is booked ahead of {}, which has passed it", other, passed)


def versions_only_rise(record: Record) -> Iterator[Violation]:
    for first, second in itertools.combinations(effects(record), 2):
        a, b = first.content, second.content
        if a.account == b.account and a.version > b.version:
            orders = {(each.entity, each.version) for each in record.settings(first.begun, second.ended)}
            if orders in ({("account", "yes")}, {("iban", "yes")}) and min(
                    unknown_since(record, a), unknown_since(record, b)) > second.ended:
                yield Violation("{} is booked after the newer version in {}", b, a)


def behind_has_a_cause(record: Record) -> Iterator[Violation]:
    """Snapshots lack the rows of a replay, which hold back their entities, too."""
    until = min((each.before.ended for each in record.commands if each.verb == "replay"), default=math.inf)
    for snapshot in (each for each in record.snapshots if each.ended <= until):
        for row in (row for row in snapshot.rows if row.is_behind):
            others = [other for other in snapshot.rows if other.is_open and other.content.account == row.content.account
                      and not other.is_behind]
            if others and any(each.is_debounced for each in record.settings(0, snapshot.ended)):
                continue  # a debounced message holds back its entity in spite of versions
            if all(other.state == "delayed" and snapshot.ended < record.due_at[other.content] and
                   all(map(has_versions, settings_since_sent(record, [other.content], snapshot.ended))) and
                   other.content.message != row.content.message and
                   not record.commands_on(other.content, "retry", ended=snapshot.ended) and
                   unknown_since(record, other.content) > snapshot.ended for other in others):
                yield Violation("{} is behind, although nothing may hold it back", row.content,
                                *(other.content for other in others))


def newest_content_first(record: Record) -> Iterator[Violation]:
    for effect in effects(record):
        old, time, last = effect.content, effect.begun, record.before(effect.begun)
        for new in (row.content for row in last.rows if row.is_open):
            settings = settings_since_sent(record, [old, new], time)
            is_correction = ((old.amount, old.payee, old.at) != (new.amount, new.payee, new.at) and
                             (share_key if settings[0].dedup == "inbox" else are_copies)(old, new, *settings) and
                             record.arrivals_of(old)[0].ended < record.first_sent(new) and
                             all(is_usable(new, each) for each in settings))
            if not is_correction or unknown_since(record, old) < time or not was_always_open(record, old, time):
                continue
            was_at_rest = any(each.ended < time and each.is_open(new) and
                              (row.next_at is None or (row.state == "delayed" and each.ended < record.due_at[old]))
                              for each in record.snapshots for row in each.rows_of(old))
            if (was_at_rest and was_always_open(record, new, time) and new not in completed(record, time) and
                    not record.commands_on(old, "discard edit", last.begun, time)):
                yield Violation("{} is booked while its correction, {}, is parked", old, new)


def nothing_is_lost(record: Record) -> Iterator[Violation]:
    for content, last, now in departures(record):
        done, settings = completed(record, now.ended), record.settings(0, now.ended)
        is_duplicate = any(content == other or are_copies(content, other, each) for other in done + [
            each for each in record.contents.values() if is_stale(record, each, now.ended) or
            may_expire(record, each, now.ended) or each in record.refused()] for each in settings)
        is_superseded = last.is_open(content) and any(
            share_key(content, other, each) and record.first_sent(other) > record.first_sent(content)
            for other in done for each in settings)
        is_expired = record.commands_on(content, "age", ended=now.ended) and not last.is_open(content)
        # A parked message is ignored only if an operator has let it run again.
        may_ignore = any(is_ignored(content, each) for each in record.settings(last.begun, now.ended)) and (
            not last.rows_of(content) or record.commands_on(content, "retry edit again", ended=now.ended))
        if not (is_duplicate or is_superseded or may_ignore or (is_expired and last.rows_of(content)) or
                record.commands_on(content, "mark", ended=now.ended) or may_be_erased(record, content, now.ended)):
            yield Violation("{} is gone without an effect", content)


def nothing_is_silent(record: Record) -> Iterator[Violation]:
    if record.kills:  # a process may have died between its commit and its report
        return
    skipped = skipped_contents(record)
    for content, last in skipped.items():
        is_same = any((other.message, other.amount, other.payee) == (content.message, content.amount, content.payee)
                      for other in completed(record))
        name = "event=(stale|ignored|superseded)" if content.lacks_key else f"{content.name}[ab]?"
        for row in last.rows_of(content) if not is_same else ():
            if not re.search(rf"\b{name}\b|\b(parked|id)={row.id}\b", record.log(last.begun)):
                yield Violation("the row of {} is deleted without a log line", content)
    if record.skipped is not None and record.skipped < len(skipped) and not record.has_step("leave"):
        yield Violation(f"{', '.join(['{}'] * len(skipped))}: skipped, but the count is {record.skipped}", *skipped)


def records_match_effects(record: Record) -> Iterator[Violation]:
    settings = record.settings()
    for call in record.calls:
        if call.kind != call.content.kind:
            yield Violation("{} runs with another routing key than its first", call.content)
    for content in (effect.content for effect in effects(record) if not is_partial(effect)):
        if not is_recorded(content, settings[0]):
            continue
        # The key waits behind an older message that an operator has restored while the call or the program ran.
        has_waited = any(row.is_behind for call in record.calls if call.content == content and call.is_booked
                         for each in record.snapshots if each.begun > call.ended for row in each.rows_of(content))
        verbs = "forget age discard" if has_waited or unknown_since(record, content) < math.inf else "forget age"
        if not {key_of(content, each) for each in settings} & {*record.keys} and not record.commands_on(content, verbs):
            yield Violation("{} is booked, but its key is not in the inbox", content)
    done = completed(record) + record.refused() + [
        content for content in record.contents.values() if is_stale(record, content, math.inf) or
        may_expire(record, content) or record.commands_on(content, "mark erase")]
    unrouted = {f"(no route) {key_of(content, each)}".replace(",", "\\,")
                for content in record.contents.values() for each in settings
                if record.commands_on(content, "erase") or content in record.refused()}
    for key in {*record.keys} - unrouted - {key_of(content, each) for content in done for each in settings}:
        yield Violation(f"the key {key} is in the inbox, but has had no effect")


def commits_last_as_configured(record: Record) -> Iterator[Violation]:
    for run in record.runs():
        if (run.is_real or run.is_booked) and len(run.commits) < run.confirmed:
            yield Violation("a commit of {} is lost", run.content)
        if not run.is_real and run.is_booked and is_partial(run):
            yield Violation("a failed attempt of {} leaves work under at_end", run.content)


def attempts_do_not_overlap(record: Record) -> Iterator[Violation]:
    for first, second in itertools.combinations(record.runs(), 2):
        settings = record.settings(0, second.begun)
        if settings[0].dedup == "inbox" and share_key(first.content, second.content, *settings):
            if any(time > second.begun for time in first.commits):
                yield Violation("{} commits after the next attempt, of {}, has begun", first.content, second.content)


def parked_rows_tell_of_commits(record: Record) -> Iterator[Violation]:
    if not record.settings()[0].has_program:
        return
    for snapshot, row in ((snapshot, row) for snapshot in record.snapshots for row in snapshot.rows):
        runs = [run for run in record.runs(row.content) if run.is_real and run.is_booked and run.begun < snapshot.ended]
        if not runs or row.content.lacks_key:
            if row.state == "unresolved" or row.effect in ("unknown", "committed") or row.committed_at:
                yield Violation(f"{{}} is {row.state} with the effect {row.effect}, without a mark", row.content)
            continue
        last, settings = runs[-1], record.settings(runs[0].begun, snapshot.ended)
        if row.state == "unresolved" and not any(may_be_interrupted(record, run) for run in runs):
            yield Violation("{} is unresolved, although no attempt was interrupted after a commit", row.content)
        # After a kill it is unresolved until a worker has reviewed it.  Driver.repairs requires that review.
        if row.state == "unresolved" and never_asks(*settings) and not record.kills:
            yield Violation("{} is unresolved in spite of interrupted: retry", row.content)
        if (row.state not in ("failed", "unresolved") or row.content != last.content or last.ended > row.changed_at or
                settings[0].dedup != "inbox" or
                any(each.message == row.content.message for each in completed(record, snapshot.ended)) or
                record.commands_on(row.content, "retry edit again done mark forget age", last.begun, snapshot.ended)):
            continue
        if row.reason == "no_route" and any(each.content == row.content and each.id < row.id for each in snapshot.rows):
            continue  # This copy has arrived after its route was removed, so it has no key.
        if row.effect != "committed":
            yield Violation(f"{{}} is {row.state} after a commit, but its effect is {row.effect}", row.content)
        if not runs[0].begun <= (row.committed_at or 0) <= [*last.commits, snapshot.ended][1]:
            yield Violation("{} does not show the time of its first commit", row.content)


def interruptions_are_reported(record: Record) -> Iterator[Violation]:
    contents = [run.content for run in interruptions(record)]
    logged = record.log().count("event=interrupted ")
    if logged < len(contents) or (record.interrupted is not None and record.interrupted < len(contents)):
        yield Violation(f"{len(contents)} attempts are interrupted; the log has {logged}, and the counter "
                        f"{record.interrupted}", *contents)


def resends_follow_the_work(record: Record) -> Iterator[Violation]:
    for content in (each for each in record.contents.values() if each.resends):
        booked = sum(effect.content == content and not (isinstance(effect, Run) and effect.plan.startswith("0-"))
                     for effect in effects(record))
        resent = sum(each.is_resent for each in record.arrivals_of(content.resend))
        # The line "publish" of a killed program may find its transaction closed, and is then committed alone.
        if resent < booked or (resent > booked and is_undisturbed(record)):
            yield Violation(f"{{}} is booked {booked} times, and resent {resent} times", content)


def timeouts_follow_the_work(record: Record) -> Iterator[Violation]:
    may_vanish = record.has_step("erase drop")
    waiting: set[str] = set()
    for name, sets, answer in record.timeout_calls:
        if answer != (name in waiting) and (answer or not may_vanish):
            yield Violation(f"a call for the timeout {name} answers {answer}")
        waiting = waiting | {name} if sets else waiting - {name}
    if record.timeouts - waiting or (waiting - record.timeouts and not may_vanish):
        yield Violation(f"the timeouts {sorted(record.timeouts)} wait, instead of {sorted(waiting)}")


def each_keyless_copy_runs_once(record: Record) -> Iterator[Violation]:
    for content in (each for each in record.contents.values() if each.lacks_key):
        discarded = {row.id for snapshot in record.snapshots for row in snapshot.rows_of(content) if not row.is_open}
        sent, done = len(record.arrivals_of(content)), completed(record).count(content)
        may_skip = any(has_versions(each) or each.is_debounced or is_ignored(content, each)
                       for each in record.settings()) or record.commands_on(content, "erase")
        is_missing = done + len(discarded) < sent and not may_skip and not may_expire(record, content)
        if is_missing or (done > sent and is_undisturbed(record)):
            yield Violation(f"{{}} has no key, is sent {sent} times, and is done {done} times", content)


def busy_is_no_attempt(record: Record) -> Iterator[Violation]:
    for row in (row for snapshot in record.snapshots for row in snapshot.rows if row.state in ("failed", "unresolved")):
        answers = [run.answer for run in record.runs(row.content) if run.begun < row.changed_at]
        if ("busy" in answers and [each for each in answers if each != "busy"] in ([], ["retry"]) and
                is_plain(record, row.content) and is_undisturbed(record)):
            yield Violation(f"{{}} is {row.state} after the answers {', '.join(answers)}", row.content)


def busy_holds_back(record: Record) -> Iterator[Violation]:
    """Checks the first hold of a single worker.  Later ones may apply only to retries."""
    for busy, run in [pair for pair in itertools.pairwise(record.runs()) if pair[0].answer == "busy"][:1]:
        is_of_another = (run.content.account, run.content.payee) != (busy.content.account, busy.content.payee)
        if has_groups(record) and is_of_another:
            continue
        if (run.begun < busy.ended + HOLD_S and [each.workers for each in record.settings(busy.begun, run.begun)] == [1]
                and is_undisturbed(record) and all(each.verb != "restart" for each in record.steps)):
            yield Violation("{} runs at once after the answer busy for {}", run.content, busy.content)


def breaker_is_spared(record: Record) -> Iterator[Violation]:
    for snapshot in [each for each in record.snapshots if "event=breaker_open" in each.log][:1]:
        failures = sum(is_partial(run) and not run.spares_breaker
                       for run in record.runs() if run.begun < snapshot.ended)
        if (record.settings()[0].has_program and failures < LIMIT and is_undisturbed(record) and
                all(is_plain(record, each.content) for each in record.arrivals if each.begun < snapshot.ended)):
            yield Violation(f"the breaker opens after {failures} failures that count")


def limits_hold_for_delayed(record: Record) -> Iterator[Violation]:
    first, *others = record.periods
    if first.settings.limit in ("none", "auto"):
        return
    retries = [each.before.ended for each in record.commands if each.contents and each.verb != "discard"]
    until = min([*(period.begun for period in others), *record.kills, *retries], default=math.inf)
    # Each worker may be running messages, and may not yet know what the others have parked.
    allowed = LIMIT + first.settings.workers * (first.settings.concurrency + 1)
    delayed, failed_at = set(), {}
    for snapshot in (each for each in record.snapshots if each.ended < until):
        delayed |= {row.id for row in snapshot.rows if row.awaits_its_time}
        rows = [row for row in snapshot.rows if row.id in delayed and row.state in ("failed", "unresolved")]
        if rows and first.settings.limit == "breaker":
            if any(run.spares_breaker for run in record.runs()):
                return
            begun = min(record.due_at[row.content] for row in rows)
            if any(call.answer == 200 and call.ended > begun for call in record.calls if call.begun < snapshot.ended):
                return
            pauses = (max(failed_at.setdefault(row.id, row.changed_at) for row in rows) - begun) / BREAKER_PAUSE_S
            rows = rows[2 ** max(math.ceil(pauses), 0) - 1:]
        if len(rows) > allowed:
            yield Violation(f"more than {allowed} delayed messages fail in spite of the limit {LIMIT}")


def groups_keep_their_limit(record: Record) -> Iterator[Violation]:
    """A call or a program that was given up has no known end."""
    for first, second in itertools.combinations(record.calls, 2):
        names = {each.group for each in record.settings(0, second.begun)}
        if (names in ({"account"}, {"payee"}) and first.begun < second.begun < first.ended and
                first.answer not in ("dropped", "killed") and
                len({getattr(each.content, *names) for each in (first, second)}) == 1):
            yield Violation("{} runs beside {} of the same group", second.content, first.content)


def debounce_waits_and_skips(record: Record) -> Iterator[Violation]:
    if len(set(record.settings())) > 1 or not record.settings()[0].is_debounced or record.commands or record.kills:
        return
    quiet_s = QUIET_S[record.settings()[0].debounce]
    for call in (call for call in record.calls if is_plain(record, call.content)):
        content, last = call.content, record.before(call.begun)
        if call.begun < record.first_sent(content) + quiet_s:
            yield Violation("{} runs before its entity is quiet", content)
        is_at_rest = any(row.reason == "debounce" and last.ended < row.next_at < last.ended + quiet_s
                         for row in last.rows_of(content))
        for row in last.rows if is_at_rest else ():
            between = [each.content for each in record.arrivals if each.content.account == content.account and
                       record.first_sent(content) < each.begun <= record.first_sent(row.content)]
            if (row.reason == "debounce" and row.content.version > content.version and row.content in between and
                    all(each.kind == content.kind and is_plain(record, each) for each in between)):
                yield Violation("{} runs, although the newer {} was stored", content, row.content)


def late_shows(record: Record) -> Iterator[Violation]:
    for row in record.hidden_late:
        yield Violation("{} is late, and status, metrics or the list do not say so", row.content)


def late_selects_the_late(record: Record) -> Iterator[Violation]:
    for command in (each for each in record.commands if each.target == "late"):
        name = f"{command.verb} --state late"
        late = {row.content.message for row in command.before.rows if is_late(row, command.before)}
        # What a message has replaced by debounce is discarded with it, if it may have had its effect.
        acted = {row.content.account for row in command.before.rows
                 if is_late(row, command.before) and row.effect != "none" and command.verb == "discard"}
        late |= {row.content.message for row in command.after.rows if row.content.account in acted and
                 (row.state, row.reason) == ("discarded", "superseded") and
                 any(each.is_debounced for each in record.settings())}
        for content in command.contents:
            if command.verb not in ("retry", "discard") or content.message not in late:
                yield Violation(f"{name} acts on {{}}", content)
        for row in command.after.rows:
            if is_late(row, command.after) and row in command.before.rows and row.id not in command.refusals:
                yield Violation(f"{name} neither changes nor refuses {{}}", row.content)


def key_selects_all_contents(record: Record) -> Iterator[Violation]:
    for command in (each for each in record.commands if each.option == "--key" and not each.before.queued):
        before, after = command.before, command.after
        known = {row.id for row in before.rows if row.state != "discarded"}
        for row in (row for row in after.rows if row.id in known):
            # The copy of an edit has the key of its original until a daemon takes it.
            contents = [content := row.content] + [
                other for each in record.commands_on(content, "edit") for other in each.contents]
            settings = settings_since_sent(record, contents, after.ended)
            keys = {key_of(one, each) for one in contents for each in settings}
            has_key = keys == {command.target} and all(
                has_route(one, each) and not was_sent_too_large(record, one) for one in contents for each in settings)
            if row.state == "discarded" and command.target not in keys:
                yield Violation("discard --key discards {}, which has another key", content)
            if row.state != "discarded" and has_key and row.id not in command.refusals:
                yield Violation("discard --key neither discards nor refuses {}", content)


def commands_follow_the_table(record: Record) -> Iterator[Violation]:
    for command in (each for each in record.commands if each.verb not in ("erase", "pass")):
        before, after = command.before, command.after
        event = "resolve" if command.verb in ("done", "again") else command.verb
        # The state in which the command has found the row is certain only if no daemon has had work.
        is_at_rest = not before.queued and len(set(record.settings(0, after.ended))) == 1 and all(
            row.next_at is None or row.next_at > after.ended + 600 for row in before.rows)
        rows = [row for row in before.rows if row.content.number == command.target]
        if not is_at_rest or len(rows) != 1:
            continue
        row, = rows
        is_resolvable = (event, row.phase) == ("resolve", "failed") and row.effect in ("committed", "unknown")
        allowed = record.transitions.get(("unresolved" if is_resolvable else row.phase, event), set())
        phase = next((each.phase for each in after.rows if each.id == row.id), "gone")
        if row.id in command.refusals:
            may_refuse = (event, row.phase) == ("retry", "mismatch") or unknown_since(record, row.content) < math.inf
            # An error reply is final, also for the other contents of its key.
            may_refuse |= event == "restore" and any(each.replies == "yes" for each in record.settings())
            # The committed work may be that of another content.
            may_refuse |= is_resolvable and len(before.rows) > 1
            if allowed and not may_refuse:
                yield Violation(f"{event} refuses {{}}, which is {row.phase}", row.content)
        elif phase not in (allowed if allowed == {"discarded"} else reachable(record.transitions, allowed)):
            yield Violation(f"{event} takes {{}} from {row.phase} to {phase}", row.content)


def daemons_follow_the_table(record: Record) -> Iterator[Violation]:
    for before, after in itertools.pairwise(record.snapshots):
        if not any(command.after is after for command in record.commands):
            for row in before.rows:
                phase = next((each.phase for each in after.rows if each.id == row.id), "gone")
                if phase not in reachable(record.transitions, {row.phase}):
                    yield Violation(f"a daemon takes {{}} from {row.phase} to {phase}", row.content)


def everything_ends(record: Record) -> Iterator[Violation]:
    last = record.snapshots[-1]
    if last.queued:
        yield Violation(f"{last.queued} messages stay in the queue after all repairs")
    for row in last.rows:
        if row.is_open:
            yield Violation(f"{{}} is still {row.state} ({row.reason}) after all repairs", row.content)
        elif record.commands_on(row.content, "mark") and len({each.key for each in record.settings()}) > 1:
            continue  # The mark stands for work under its old key, whose content inboxd does not know.
        elif row.state == "mismatch" and not any(other.message == row.content.message and other != row.content
                                                 for other in record.contents.values()) and len({
                                                     each.fingerprint for each in record.settings()}) == 1:
            yield Violation("{} is a mismatch, although its message has no other content", row.content)


RULES = [at_most_one_effect, no_effect_after_discard, not_before_its_time, unusable_messages_fail, older_messages_first,
         passed_message_first, versions_only_rise, behind_has_a_cause, newest_content_first, nothing_is_lost,
         nothing_is_silent, records_match_effects, limits_hold_for_delayed, late_shows, late_selects_the_late,
         key_selects_all_contents, commands_follow_the_table, daemons_follow_the_table, commits_last_as_configured,
         attempts_do_not_overlap, parked_rows_tell_of_commits, interruptions_are_reported, resends_follow_the_work,
         timeouts_follow_the_work, each_keyless_copy_runs_once, busy_is_no_attempt, busy_holds_back, breaker_is_spared,
         groups_keep_their_limit, debounce_waits_and_skips, everything_ends]


def check(record: Record, rules: list, names: list[str] | None) -> dict[str, Violation]:
    """Returns the first violation of each rule, or of the rules with these names."""
    return {rule.__name__: violation for rule in rules if not names or rule.__name__ in names
            for violation in itertools.islice(rule(record), 1)}
