# SPDX-License-Identifier: MIT
"""Finds what must soon change, because the answer "wait" holds up nothing, and a wake is never lost."""
from collections.abc import Iterator

from harness import Site
from record import Record, Row
from steps import WAIT_LIMIT_S, Content, Settings

STALL_S = 6  # is less than the first timer of a wait, which would hide a lost wake
LEASE_LIKE_S = 20  # a row that becomes due so much later is leased, or has waited that long
WOKEN = """
SELECT btrim(p.content, '<>')::integer FROM plan p JOIN thing t ON t.n = p.needs
WHERE %s OR %s AND (t.account = p.account OR EXISTS (
  SELECT FROM booking b JOIN plan q ON q.content = '<' || b.content || '>'
  WHERE q.account = p.account AND p.needs = ANY (b.things)))"""


def may_be_leased(record: Record, row: Row) -> bool:
    """While a row runs, and after the kill of its daemon, next_at is the end of its lease."""
    seen_at = next(each.ended for each in record.snapshots
                   if any((other.id, other.next_at) == (row.id, row.next_at) for other in each.rows))
    return row.next_at is not None and seen_at + LEASE_LIKE_S < row.next_at < seen_at + 600


def find(site: Site, record: Record, settings: Settings,
         asleep_since: dict[int, float]) -> Iterator[tuple[str, Content]]:
    """Yields a text and a content for each stall in the last snapshot."""
    now = record.snapshots[-1]
    asleep = [row for row in now.rows if row.is_asleep]
    if not asleep or (record.kills and any(may_be_leased(record, row) for row in now.rows)):
        return
    # After a kill, a program's thing may be committed although its message is not.
    by_entity = settings.entity != "none" and not (record.kills and settings.has_program)
    woken = {number for number, in site.sql(WOKEN, settings.waits == "named", by_entity)}
    for row in asleep:
        if row.content.number in woken and all(run.answer != "wait" for run in record.runs(row.content)):
            yield "{} is not woken", row.content
        if settings.patience == "short" and asleep_since.get(row.id, now.ended) + WAIT_LIMIT_S < now.ended:
            yield "{} waits beyond wait.limit", row.content
    for row in (row for row in now.rows if row.is_behind and not record.has_step("replay")):
        if all(other.is_asleep or other.is_behind for other in now.rows
               if other.is_open and other.content.account == row.content.account):
            yield "{} does not pass the messages that wait", row.content
    if now.queued and not record.kills and len(asleep) == len(now.rows):
        yield "the queue stands still while {} waits", asleep[0].content
