# SPDX-License-Identifier: MIT
"""Says which messages inboxd may refuse.  It must give the result of PostgreSQL for all others.

Besides the tags of statements.py, generate.py sets these: overlap, idle_reader and abandoned on a group; levelN where
a transaction asks for LEVELS[N]; careless on a COMMIT that is sent also after an error; released on a session's lock
that is unlocked at once; shared_name if all connections use the same names for cursors and statements;
many_locks on transactions that each take a part of the lock table.
"""
from case import LEVELS, Group, steps_of, walk


def excuses(case, index, detail):
    """Returns the reasons for which message `index` may fail as `detail` says.  Without any it must be done."""
    if case.setup.is_sql or case.setup.is_parallel:
        return set()
    work = case.messages[index].work
    if case.setup.is_real:
        return of_missing_work(work, detail)
    earlier = case.messages[:index] if case.setup.is_long_running else ()
    before = [step for message in earlier for step in steps_of(message.work)]
    return (of_shape(case.setup, work) | of_levels(case.setup, work) | of_sessions(before, steps_of(work)) |
            of_settings(before, steps_of(work), detail) | of_numbers(case.setup, steps_of(work), detail) |
            of_commits(steps_of(work), detail))


def of_missing_work(work, detail):
    """With real commits, only a program that reports success although its work is not committed may fail."""
    tags = {tag for node in walk(work) for tag in node.tags}
    found = {
        "a connection is closed inside a transaction":
            "abandoned" in tags and ("left a transaction open" in detail or "neither rolled back" in detail),
        "COMMIT may follow an error": "careless" in tags and "neither rolled back" in detail,
    }
    return {reason for reason, applies in found.items() if applies}


def of_commits(steps, detail):
    tags = {tag for step in steps for tag in step.tags}
    found = {
        "a deferred trigger sets off deferred work": "chain" in tags and "a deferred trigger" in detail,
        "the locks of many transactions add up": "many_locks" in tags and "lock table" in detail,
    }
    names_remedy = "commit: real" in detail or "--commit real" in detail
    return {reason for reason, applies in found.items() if applies and names_remedy}


def of_numbers(setup, steps, detail):
    """inboxd uses sequences, too, when it parks a message.  That cannot disturb a lastval right after a nextval."""
    asks_alone = any("lastval" in step.tags and "write" not in step.tags for step in steps)
    applies = setup.is_long_running and asks_alone and "lastval or currval" in detail
    return {"lastval or currval of a connection that has outlived a message"} if applies else set()


def of_settings(earlier, steps, detail):
    found = {
        "an earlier message has made a setting whose name is computed":
            "is computed" in detail and any("computed" in step.tags for step in earlier),
        "an earlier message has made a setting of unknown scope beside another connection":
            "for that transaction only" in detail and len({step.slot for step in earlier}) > 1 and
            any(step.tags & {"computed", "stays"} for step in earlier),
        "a function sets for the session what a local setting has set already":
            "for that transaction only" in detail and
            any("stays" in step.tags and position > 0 for position, step in enumerate(steps)),
    }
    return {reason for reason, applies in found.items() if applies}


def of_shape(setup, work):
    tags = {tag for node in walk(work) for tag in node.tags}
    found = {
        "transactions overlap in turns": "overlap" in tags or ("idle_reader" in tags and setup.level != LEVELS[0]),
        "a connection is closed inside a transaction": "abandoned" in tags,
        "COMMIT may follow an error": "careless" in tags,
        "the name or scope of a setting is computed": "computed" in tags,
    }
    return {reason for reason, applies in found.items() if applies}


def of_levels(setup, work):
    steps, default = steps_of(work), LEVELS.index(setup.level)
    levels, has_written, rises_after_write = {default}, False, False
    for step in steps:
        asked = {level for level in range(len(LEVELS)) if f"level{level}" in step.tags}
        rises_after_write |= has_written and any(level > default for level in asked)
        has_written |= bool(step.tags & {"write", "lock"}) or "WITH HOLD" in (step.sql or "")
        levels |= asked
    tags = {tag for step in steps for tag in step.tags}
    # Any thread may be the first to write.
    rises_after_write |= max(levels) > default and any(
        isinstance(node, Group) and node.kind == "threads" for node in walk(work))
    found = {
        "LOCK TABLE or a session's advisory lock above READ COMMITTED":
            max(levels) > 0 and bool(tags & {"table_lock", "session_lock"}),
        "locks in a message that mixes isolation levels": len(levels) > 1 and "lock" in tags,
        "a higher isolation level after a write, a lock or a held cursor, under once":
            setup.mode == "once" and rises_after_write,
    }
    return {reason for reason, applies in found.items() if applies}


def of_sessions(earlier, steps):
    """Returns the reasons for a refusal that come from connections that are open at the same time.

    The `earlier` steps are those of other messages, which the same process may have run or not.  So a connection that
    they close counts as open.
    """
    done, found = {}, set()  # `done` has the tags of each open connection
    for position, step in enumerate(earlier + steps):
        is_own = position >= len(earlier)
        if step.how in ("close", "drop"):
            if is_own:
                done.pop(step.slot, None)
            continue
        own = done.setdefault(step.slot, set())
        others = {tag for slot, tags in done.items() if slot != step.slot for tag in tags}
        if is_own:
            found |= of_step(step, own, others)
        own |= step.tags - ({"session_lock"} if "released" in step.tags else set())
        for slot, tags in done.items():
            if slot != step.slot and "write" in step.tags:
                tags.add("another_wrote")
    return found


def of_step(step, own, others):
    found = {
        "advisory locks on two connections": "advisory" in step.tags and "session_lock" in others,
        "lastval or currval after another connection wrote":
            "lastval" in step.tags and ("another_wrote" in own or "write" in others),
        "the same name of a cursor or statement on two connections":
            "shared_name" in step.tags and bool(step.tags & others & {"cursor", "prepare"}),
    }
    return {reason for reason, applies in found.items() if applies}
