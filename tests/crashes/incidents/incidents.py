# SPDX-License-Identifier: MIT
"""Each incident is a generator that acts on a bank, states what it expects, and yields the seconds to wait."""
import contextlib
import os
import time
from functools import partial

from bank import FACTOR, PAUSE_S, TIMEOUT_S
from harness import query

LONG_S = 14 * 60 / FACTOR  # The default retries end after about eleven minutes.
SHORT_S = 90 / FACTOR


def trigger(statement):
    return (f"CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN {statement}; RETURN new; END'; "
            "CREATE TRIGGER t BEFORE INSERT ON entry FOR EACH ROW EXECUTE FUNCTION f()")


def bad_messages(bank, count=1000 // FACTOR, cause="parked one after another", delay_s=45, **members):
    """A thousand in a row pause the queue, which only a good message that is already delivered ends at once."""
    bank.expect(cause, delay_s / FACTOR)
    for number in range(count):
        bank.send(**{name: value(number) if callable(value) else value for name, value in members.items()})
    yield 0


def refused_by(bank, damage, cause, **members):
    bank.sql(damage)
    return bad_messages(bank, 100, cause, 120, **members)


def hanging_messages(bank, act, count=5):
    bank.expect("time limit|timed out|handler_timeout", count * TIMEOUT_S)
    for _ in range(count):
        bank.send(act=act, account=99 + next(bank.numbers))
    yield (count + 3) * TIMEOUT_S


def broken_handler(bank, damage, repair, cause, seconds=LONG_S, every_s=None, may_fail="false"):
    """`may_fail` is the condition of the messages that an operator must retry after the repair."""
    bank.expect(cause, 1.5 * PAUSE_S, keeps_order=False)
    bank.every_s = every_s or bank.every_s
    bank.sql(damage)
    yield seconds
    bank.sql(repair)
    if gives_up := bank.sql(f"SELECT id FROM messaging.parked WHERE state = 'failed' AND ({may_fail})"):
        bank.ctl("parked", "retry", *(str(number) for number, in gives_up), "--yes")
    bank.repaired()


def missing_column(bank, table="entry", column="amount", **options):
    return broken_handler(bank, f"ALTER TABLE {table} RENAME {column} TO gone",
                          f"ALTER TABLE {table} RENAME gone TO {column}", "column does not exist", **options)


def partner_is_down(bank, **options):
    return broken_handler(bank, "UPDATE world SET act = 'retry'", "UPDATE world SET act = ''",
                          "breaker open|failing", **options)


def partner_is_down_at_night(bank):
    return partner_is_down_for_one_tenant(bank, every_s=240 / FACTOR)


def partner_is_down_for_one_tenant(bank, **options):
    """The breaker does not open, so the first messages fail when all of retry.delays have passed."""
    bank.expect("parked as|held back", 660 / FACTOR)
    return partner_is_down(bank, may_fail=f"changed_at > parked_at + interval '{0.8 * 670 / FACTOR} s'", **options)


def always_crashes(bank):
    """The first messages reach crash_limit before the breaker opens."""
    return broken_handler(bank, "UPDATE world SET act = 'crash'", "UPDATE world SET act = ''", "signal 9", 2 * SHORT_S,
                          may_fail="id IN (SELECT id FROM messaging.parked ORDER BY id LIMIT 9)")


def locked_row(bank):
    others_go_on = "order" in bank.settings
    holder = bank.connect(application_name="a report")
    bank.expect(f"{holder.get_backend_pid()}.*a report", 30 if others_go_on else 0)
    query(holder, "BEGIN; SELECT FROM account WHERE id = 3 FOR UPDATE")
    yield 120 / FACTOR + 30
    query(holder, "COMMIT")
    bank.repaired(*[[3]] if others_go_on else [])


def orphaned_session(bank):
    bank.sql("UPDATE world SET sleep_ms = 2000")
    for _ in range(20):
        bank.send()
    while not bank.sql("SELECT FROM pg_stat_activity WHERE datname = current_database() AND "
                       "state = 'idle in transaction' AND query LIKE 'UPDATE account%'"):
        yield 0.1
    bank.to_database.cut(tells_server=False)
    bank.sql("UPDATE world SET sleep_ms = 0")


def outage(bank, server):
    forwarder = getattr(bank, f"to_{server}")
    bank.expect(server)
    forwarder.is_open = False
    forwarder.cut()
    yield SHORT_S
    forwarder.is_open = True
    bank.repaired()


def restart(bank, count, how="stop"):
    bank.expect("starting|connecting|not running|no inboxd runs", keeps_order=how == "stop")
    for _ in range(count):
        getattr(bank.daemon, how)()
        bank.daemon = bank.start()
        bank.starts.append(time.time())
        until = time.time() + 10
        while time.time() < until and not {"event=consuming", "event=worker_down"} & set(bank.daemon.log().split()):
            yield 0.1
        yield 1


def lose_connections(bank, count):
    bank.expect("broker")
    for _ in range(count):
        bank.to_broker.cut()
        yield 4


def low_limit(bank, limit, disturb):
    bank.set_policy({"delivery-limit": limit})
    bank.sql("UPDATE world SET sleep_ms = 700")
    for _ in range(100):
        bank.send()
    yield from disturb(bank)
    bank.sql("UPDATE world SET sleep_ms = 0")
    bank.repaired()


def killed_often(bank):
    bank.expect("parked", TIMEOUT_S + 30)  # A parked message that was running waits for the end of its lease.
    return restart(bank, 7, "kill")


def full_disk(bank):
    bank.expect("53100|disk is full")
    filler = f"/proc/{bank.server.process.pid}/root{bank.server.disk}/filler"
    with contextlib.suppress(OSError), open(filler, "wb", buffering=0) as file:
        while True:
            file.write(bytes(4096))
    for _ in range(300):
        bank.send()
    yield from restart(bank, 25)
    os.remove(filler)
    bank.repaired()


def revoked_privilege(bank):
    bank.expect("permission denied|42501")
    bank.sql(f"REVOKE INSERT ON messaging.inbox, messaging.parked FROM {bank.name}")
    yield from restart(bank, 25)
    bank.sql(f"GRANT INSERT ON messaging.inbox, messaging.parked TO {bank.name}")
    bank.repaired()


INCIDENTS = {
    "a_missing_column": missing_column,
    "a_missing_column_and_few_messages": partial(missing_column, every_s=LONG_S / 3),
    "a_column_that_only_some_messages_miss": partial(missing_column, table="account", column="is_audited"),
    "a_partner_that_is_down": partner_is_down,
    "a_partner_that_is_down_and_few_messages": partner_is_down_at_night,
    "a_plugin_that_always_crashes": always_crashes,
    "hanging_messages": partial(hanging_messages, act="hang"),
    "hanging_statements": partial(hanging_messages, act="hang_in_sql"),
    "a_locked_row": locked_row,
    "a_full_disk": full_disk,
    "a_revoked_privilege": revoked_privilege,
    "an_outage_of_the_database": partial(outage, server="database"),
    "an_outage_of_the_broker": partial(outage, server="broker"),
    "restarts_at_the_limit_5": partial(low_limit, limit=5, disturb=partial(restart, count=7)),
    "restarts_at_the_limit_2": partial(low_limit, limit=2, disturb=partial(restart, count=7)),
    "kills_at_the_limit_5": partial(low_limit, limit=5, disturb=killed_often),
    "lost_connections_at_the_limit_5": partial(low_limit, limit=5, disturb=partial(lose_connections, count=9)),
    "an_orphaned_session": orphaned_session,
    "rejected_messages": partial(bad_messages, act="reject", account=99),
    "messages_without_a_key": partial(bad_messages, has_key=False, account=99),
    "messages_that_violate_a_check": partial(bad_messages, amount=-1, account=99),
    "messages_with_a_reused_key": partial(bad_messages, id="m0", amount=lambda number: 2 + number),
    "messages_for_unknown_accounts": partial(bad_messages, account=99, cause="foreign key", delay_s=120),
    "messages_that_violate_a_policy": partial(
        refused_by, damage="ALTER TABLE entry ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; "
        "CREATE POLICY small ON entry USING (amount < 100)", cause="42501", amount=100),
    "messages_that_need_a_missing_table": partial(
        refused_by, damage=trigger("IF new.amount = 100 THEN DELETE FROM missing; END IF"), cause="42P01", amount=100),
}
# Any two of these can happen at once.
CROSSED = {
    "a_missing_column": partial(missing_column, seconds=SHORT_S),
    "hanging_messages": partial(hanging_messages, act="hang", count=2),
    **{name: INCIDENTS[name] for name in ("a_locked_row", "an_outage_of_the_database", "an_outage_of_the_broker",
                                          "restarts_at_the_limit_5", "rejected_messages", "a_full_disk")},
}
