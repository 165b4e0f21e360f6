# SPDX-License-Identifier: MIT
"""`make check-program-kills`: real_commits.py COUNT

Runs the messages and the kills of kills.py with `commit: real`.  With `interrupted: ask`, each message must be done
once or be unresolved, and only one with a commit may be unresolved.  With `retry`, each must be done.  That run is also
the control: it must repeat some work.
"""
import collections
import sys

from kills import HERE, Inboxd, Stage, play

WORKERS = 2


class RealCommits(Inboxd):
    def __init__(self, stage: Stage, interrupted: str):
        self.stage = stage
        stage.configure({"consumers": {"orders": {
            "queue": self.queue, "workers": WORKERS, "handler": "exec", "commit": "real", "interrupted": interrupted,
            "options": {"command": [sys.executable, f"{HERE}/two_commits.py"], "long_running": True},
            "retry": {"immediate": 100}, "crash_limit": 1000}}})
        stage.ctl("migrate")


def outcomes(stage: Stage) -> dict[str, list[str]]:
    """Groups the keys by what has become of them."""
    orders, totals = (dict(stage.sql(f"SELECT id, count(*) FROM {table} GROUP BY 1")) for table in ("orders", "totals"))
    done = {key for key, in stage.sql("SELECT key FROM messaging.inbox_view")}
    parked = dict(stage.sql("SELECT key, state FROM messaging.parked_view"))
    groups = collections.defaultdict(list)
    for key, total in {order["id"]: order["total"] for order in stage.orders}.items():
        rows, state = (orders.get(key, 0), totals.get(key, 0)), parked.get(key)
        if key in done and not state and rows == ((1, 1) if total % 3 else (0, 0)):
            outcome = "done once"
        elif key in done and not state and min(rows) > 0:
            outcome = "repeated"
        elif key not in done and state == "unresolved" and rows in ((1, 0), (1, 1)):
            outcome = "unresolved"
        else:
            outcome = f"with done={key in done} parked={state} rows={rows}"
        groups[outcome].append(key)
    return groups


def check(count: int, interrupted: str, expected: str) -> None:
    with Stage(count) as stage:
        kills, seconds = play(stage, RealCommits(stage, interrupted))
        groups = outcomes(stage)
    print(f"commit: real, interrupted: {interrupted}: {kills} kills in {seconds:.0f} s;",
          ", ".join(f"{len(keys)} {outcome}" for outcome, keys in groups.items()), flush=True)
    if wrong := {outcome: keys[:10] for outcome, keys in groups.items() if outcome not in ("done once", expected)}:
        sys.exit(f"wrong outcomes: {wrong}")
    if not groups[expected]:
        sys.exit("no kill has followed a commit: use more messages")
    if len(groups[expected]) > kills * WORKERS:
        sys.exit(f"more messages are {expected} than were running at the kills")


if __name__ == "__main__":
    check(int(sys.argv[1]), "ask", "unresolved")
    check(int(sys.argv[1]), "retry", "repeated")
