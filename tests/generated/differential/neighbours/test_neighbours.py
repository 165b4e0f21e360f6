# SPDX-License-Identifier: MIT
"""Compares inboxd with a plain consumer, while a neighbour locks, migrates and limits, and while bad messages fail."""
import collections
import fcntl
import os
import unittest

import cases
from harness import Site, administer, poolers, seeds
from sides import Inboxd, Plain, has_setting, tested_build

# A good message may wait so much longer than under the plain consumer, and more on a loaded machine.  Only inboxd
# stores and retries bad messages, so each of them adds its work.  Behind a pooler, each attempt also examines and
# restores its session.  A long run then outlasts the first delay of a retry, so most messages get a second attempt.
SLACK_S, PARKING_S, POOLED_PARKING_S = 10, 0.02, 0.05
SPARE_LOGINS = 20  # Beyond these, a worker may log in once for each second of a neighbour, to look at the lock.


def overtaken(done, bodies, mode):
    """Returns the good messages that were done after a later one of their entity, or with one worker after any."""
    newest, found = {}, set()
    for n, _, _ in done:
        if bodies[n]["kind"] == "good":
            entity = None if mode == "one" else bodies[n]["entity"]
            newest[entity] = max(n, newest.get(entity, 0))
            found |= {n} if n < newest[entity] else set()
    return found


def compare_tables(ours, theirs, undetermined):
    for table in ours:
        mine, other = (collections.Counter(row for row in side[table] if table != "state" or
                                           f"row {row[0]}" not in undetermined) for side in (ours, theirs))
        if mine != other:
            missing, surplus = (sorted(rows.elements(), key=str) for rows in (other - mine, mine - other))
            yield (f"table {table}: {len(missing)} of {other.total()} rows are missing, such as {missing[:2]}; "
                   f"{len(surplus)} are there instead, such as {surplus[:2]}")


def differences(name, case, backlogs, inboxd, plain):
    bodies = {body["n"]: body for _, backlog in backlogs for body in backlog}
    good, bad = ({n for n in bodies if bodies[n]["kind"] == kind} for kind in ("good", "bad"))
    ours, theirs = inboxd.done(), plain.done()
    assert {n for n, _, _ in theirs} == bodies.keys() - bad, "the plain consumer has failed"

    # With four workers, a very loaded machine can make the plain consumer lose an order, too.
    undetermined = {bodies[n]["entity"] for n in overtaken(theirs, bodies, case.mode)}
    assert case.mode == "four" or not undetermined, "the plain consumer has lost the order"
    if case.mode == "four" and poolers.under_test() and "event=session_not_seen" in inboxd.daemon.log():
        # The worker has warned that it could not see a lock, so its message has lost its place.
        undetermined |= {bodies[n]["entity"] for n in overtaken(ours, bodies, case.mode)}
    yield from compare_tables(inboxd.tables(), plain.tables(), undetermined)
    if late := [n for n in overtaken(ours, bodies, case.mode) if bodies[n]["entity"] not in undetermined]:
        yield f"order: {len(late)} messages were overtaken, such as {sorted(late)[:5]}"

    excused = {body["n"] for each, backlog in backlogs for body in backlog
               if any(hold.fails_statements for hold in each.holds)}
    if used := {n: attempt - 1 for n, attempt, _ in ours if attempt > 1 and n in good - excused}:
        yield f"attempts: {len(used)} good messages have used {sum(used.values())}, such as {sorted(used)[:5]}"

    if given_up := inboxd.given_up():  # No case lasts as long as retry.delays.
        yield f"retries: {len(given_up)} messages have failed for good too soon, such as {sorted(given_up)[:5]}"

    plain_s = {n: seconds for n, _, seconds in theirs}
    longer_s = {n: seconds - plain_s[n] for n, _, seconds in ours if n in good}
    parking_s = POOLED_PARKING_S if poolers.under_test() else PARKING_S
    bound_s = (SLACK_S + parking_s * len(bad)) * (1 + max(inboxd.overload, plain.overload)) + case.pauses_s()
    if case.workers > 1 and poolers.under_test():  # Nobody makes way while all sessions of the pool wait for a lock.
        bound_s += max(each.seconds for each in case.rounds)
    if slow := [n for n in longer_s if longer_s[n] > bound_s]:
        yield (f"delay: {len(slow)} good messages have waited up to {max(longer_s.values()):.0f} s longer, where "
               f"{bound_s:.0f} s are allowed, such as {sorted(slow)[:5]}")
    if undone := (good & inboxd.sent_at.keys()) - longer_s.keys():
        yield f"delay: {len(undone)} of {len(good)} good messages are not done, such as {sorted(undone)[:5]}"
    elif len(ours) == len(theirs):
        inboxd.site.settle(inboxd.daemon, "q")
        for side, done in ((inboxd, ours), (plain, theirs)) if case.has_listener else ():
            yield from side.listener.differences(n for n, _, _ in done)
        if lost := bad - inboxd.parked():
            yield f"{len(lost)} bad messages are not parked, such as {sorted(lost)[:5]}"

    # Sessions that are ended when they are idle come back all the time.
    seconds = inboxd.seconds if "idle_session_timeout" in case.limits else sum(each.seconds for each in case.rounds)
    if inboxd.logins > (allowed := plain.logins + case.daemons * (SPARE_LOGINS + round(case.workers * seconds))):
        yield f"logins: {inboxd.logins}, where {allowed} are allowed; the plain consumer needs {plain.logins}"
    print(f"{name}: {len(ours)} messages, at most {max(longer_s.values(), default=0):.1f} s of "
          f"{bound_s:.0f} s longer, {inboxd.logins} of {allowed} logins", flush=True)


def as_test(name, case, selection):
    repeat = f"make check-neighbours {selection}"
    if checkout := os.environ.get("INBOXD_TEST_CHECKOUT"):
        repeat += f" INBOXD_TEST_CHECKOUT={checkout}"

    def test(self):
        if name.startswith(tuple(cases.LIMITS)) and not has_setting(*case.limits):
            self.skipTest("the server is too old for this limit")
        # One test starts at a time.  Otherwise the starts load the machine, which widens the bounds of the others.
        with open(os.path.join(os.environ["INBOXD_TEST_SHARED"], "start"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            site = self.enterContext(Site(name[:40], tested_build()))
            user = site.role("_user")
            administer(f"GRANT {user} TO {site.name}")
            inboxd, plain = Inboxd(site, site.name, case), Plain(site, site.create_database("_plain"), case)
            inboxd.start()
            plain.start()
        backlogs = case.backlogs(user)
        played = plain.threads.submit(plain.play, backlogs)
        inboxd.play(backlogs)
        played.result()
        plain.stop()
        for worker in plain.workers:
            worker.result()
        if found := list(differences(name, case, backlogs, inboxd, plain)):
            self.fail("\n".join(["inboxd differs from the plain consumer", *found, str(case), f"repeat: {repeat}"]))
    return test


Fixed = type("Fixed", (unittest.TestCase,), {
    f"test_{name}": as_test(name, case, f"INBOXD_TEST_ONLY=test_{name}") for name, case in cases.fixed().items()})
Seeds = type("Seeds", (unittest.TestCase,), {
    f"test_seed_{seed}": as_test(f"seed_{seed}", cases.generated(seed),
                                 f"INBOXD_TEST_ONLY=seed SEED={seed} COUNT=1")
    for seed in seeds(30)})
