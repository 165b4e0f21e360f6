# SPDX-License-Identifier: MIT
"""`make bench`: decides for each target whether it is met, in a fixed time.

The two sides of a ratio take short turns, in the order A B, B A.  Each ratio gets PAIRS pairs of turns, spread over the
run.  The remaining time goes to the control, which has the same program on both sides, and to undecided ratios.
bench.py says how a turn is measured and checked.
"""
import argparse
import dataclasses
import functools
import json
import os
import re
import statistics
import sys
import time

import bench
import harness
from bench import LONG, PROGRAM, SQL, ByHand, Due, Floor, Inboxd, Peer
from intervals import interval

PAIRS = 6  # Fewer pairs give no interval at 95 %.
CONTROL_WIDTH, MEMORY_MIB = 0.1, 25
TURN_S = 0.5


@dataclasses.dataclass
class Ratio:
    name: str
    target: float
    sides: tuple
    figure: str = "rate"
    pairs: list = dataclasses.field(default_factory=list)
    seconds: float = 0
    is_control: bool = False

    def play(self, stage):
        begun, step = time.monotonic(), -1 if len(self.pairs) % 2 else 1
        self.pairs.append([side(stage) for side in self.sides[::step]][::step])
        self.seconds += time.monotonic() - begun
        print(f"  {self.name}: {self.ratios()[-1]:.2f}, in {time.monotonic() - begun:.1f} s", file=sys.stderr)

    def ratios(self):
        return [ours[self.figure] / theirs[self.figure] for ours, theirs in self.pairs]

    def verdict(self, confidence=0.95):
        found = interval(self.ratios(), confidence)
        if not self.is_control:
            return found.verdict(self.target, is_upper_limit=self.figure != "rate")
        return "missed" if not found.low <= 1 <= found.high else \
            "met" if found.high - found.low <= CONTROL_WIDTH else "undecided"

    def needs_more(self):
        """Repeated looks would sooner or later find a decision by chance, so an early end needs a stricter level."""
        return self.verdict() != "met" if self.is_control else self.verdict(0.99) == "undecided"

    def line(self):
        low, value, high = interval(self.ratios())
        medians = (statistics.median(turn[self.figure] for turn in side) for side in zip(*self.pairs))
        sign = "=" if self.is_control else ">=" if self.figure == "rate" else "<="
        return (f"{self.name:52}{value:5.2f}  {low:4.2f} to {high:4.2f}  {sign:>2} {self.target:<5}{self.verdict():10}"
                f"{len(self.pairs):5}" + "".join(f"{median:9.{0 if median > 99 else 2}f}" for median in medians))


class CeleryTasks(Inboxd):
    """Runs the application of the peer `celery` with real commits, and with as many processes as Celery starts."""
    peer = Peer("celery", "worker")

    def config(self, stage, i=0):
        options = {"command": ["/usr/bin/python3", "-B", "-m", "inboxd.celery", "-A", "orders", "worker",
                               "--without-mingle"],
                   "directory": f"{bench.HERE}/peers/celery", "long_running": True,
                   "environment": {"PYTHONPATH": harness.ROOT / "src/adapters/python", "BENCH_HAS_INBOX": "1",
                                   **{name: value for name, value in stage.peer_env.items() if "BENCH" in name}}}
        return stage.configure({"consumers": {"bench": {
            "queue": "bench", "key": ["first:header:inboxd-id|header:id", "header:retries"],
            "on_missing_key": "process", "not_before": "header:eta", "unprotected": "allow",
            "workers": os.cpu_count(), "handler": "exec", "commit": "real",
            "outbox": True, "options": options}}})

    def fill(self, stage, count, **mix):
        return self.peer.fill(stage, count, **mix)


def ratios(count):
    """Yields the ratios.  count is the number of messages for a quick turn on a classic queue."""
    def turns(*contestants, queue_type="classic", count=count, **mix):
        return tuple(functools.partial(bench.run, contestant=contestant, queue_type=queue_type, count=count,
                                       checkpoints=False, **mix) for contestant in contestants)

    yield Ratio("control: a handler in C / the same", 1, turns(Inboxd(), Inboxd()), is_control=True)
    for kind, against_go in ("classic", 1.1), ("quorum", 1.5):
        yield Ratio(f"a handler in C / the floor, {kind}", 1, turns(Inboxd(), Floor(), queue_type=kind))
        yield Ratio(f"sql / Go, batched and set-based, {kind}", against_go,
                    turns(Inboxd(**SQL), Peer("go", "sets"), queue_type=kind))
    yield Ratio("PostgreSQL's time: sql / the set-based floor, quorum", 1.3,
                turns(Inboxd(**SQL), Floor("set"), queue_type="quorum"), "postgres")
    yield Ratio("waits for each row: in C / the floor", 0.85,
                turns(Inboxd(options="{wait: true}"), Floor("wait", copies=2), count=count * 2 // 3))
    yield Ratio("1 % of the messages fail / none", 0.8,
                turns(Inboxd(), percent=0, failing=10) + turns(Inboxd(), percent=0))
    for workers, name in (1, "one worker"), (2, "two workers"):
        yield Ratio(f"due messages / deliveries, {name}", 0.7,
                    turns(Due(workers, **SQL), Inboxd(workers, **SQL), count=count * 2 // 3, percent=0))
    yield Ratio("median latency at 2000/s / the floor's", 1.5, tuple(
        functools.partial(bench.latency, contestant=c, rate=2000, seconds=1) for c in (Inboxd(), Floor())), "p50")
    yield Ratio("real commits / by hand behind a forwarder", 0.8, (
        *turns(Inboxd(batch=1, commit="real", **LONG), count=800, percent=0),
        functools.partial(bench.run_far, contestant=ByHand(PROGRAM + ["lines", "own-key"]), count=800, distance_us=1,
                          checkpoints=False)))
    yield Ratio("a task of 10 ms, real commits / Celery's worker", 0.9,
                turns(CeleryTasks(), CeleryTasks.peer, count=150))


def play(stage, chosen, end_at):
    def has_time(ratio):
        return not ratio.pairs or time.monotonic() + 1.5 * ratio.seconds / len(ratio.pairs) < end_at

    for ratio in filter(has_time, chosen * PAIRS):
        ratio.play(stage)
    while waiting := [ratio for ratio in chosen if ratio.needs_more() and has_time(ratio)]:
        min(waiting, key=lambda ratio: ratio.seconds / (5 if ratio.is_control else 1)).play(stage)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", help="the file that gets all measurements as JSON")
    parser.add_argument("--only", default="", help="a regular expression for the names of the ratios")
    parser.add_argument("--seconds", type=int, default=850, help="the time limit")
    parser.add_argument("--quick", action="store_true", help="only a handler in C, in two minutes")
    options = parser.parse_args()
    if options.quick:
        options.only, options.seconds = options.only or "a handler in C", 110
    begun, steal = time.monotonic(), bench.steal_meter()
    with bench.Stage() as stage:
        stage.peer_env["BENCH_TASK_S"] = "0.01"
        count = max(12000, int(bench.run(stage, Floor(), "classic", bench.LEAST)["rate"] * TURN_S))
        chosen = [ratio for ratio in ratios(count) if re.search(options.only, ratio.name)]
        play(stage, chosen, begun + options.seconds)
    print(f"{bench.machine()}; {count} messages for a turn")
    print(f"{'':52}ratio  95 % interval  target  verdict   pairs  medians of the sides")
    print(*(ratio.line() for ratio in chosen), sep="\n")
    if used := [ours["memory"] for ratio in chosen if "a handler in C" in ratio.name for ours, _ in ratio.pairs]:
        print(f"memory: at most {max(used):.1f} MiB  <= {MEMORY_MIB}  {'met' if max(used) <= MEMORY_MIB else 'missed'}")
    print(f"took {time.monotonic() - begun:.0f} s; steal time {steal():.0f} %")
    with open(options.out, "w", encoding="utf-8") as file:
        json.dump({ratio.name: ratio.pairs for ratio in chosen}, file, indent=1)


if __name__ == "__main__":
    main()
