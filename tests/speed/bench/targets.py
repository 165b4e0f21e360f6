# SPDX-License-Identifier: MIT
"""`make bench`: decides for each target whether it is met, in a fixed time.

The two sides of a ratio take short turns, in the order A B, B A.  Each ratio gets PAIRS pairs of turns, spread over the
run.  The remaining time goes to the control, which has the same program on both sides, and to undecided ratios.
real_work.py and bench.py say how a turn is measured and checked.
"""
import argparse
import dataclasses
import functools
import json
import re
import statistics
import sys
import time
from pathlib import Path

import bench
import harness
import real_work
from bench import Defaults, Floor
from intervals import interval
from real_work import SMALL, pooled

PAIRS = 6  # Fewer pairs give no interval at 95 %.
CONTROL_WIDTH, MEMORY_MIB = 0.1, 30
QUICK_TURN = 16000  # A contestant that only inserts gets so many messages.
OTHERS = ("auto after a backlog", real_work.after_a_backlog, 4000), ("kills", real_work.under_kills, 800)


@dataclasses.dataclass
class Ratio:
    name: str
    target: float
    sides: tuple
    figures: tuple = ("rate",)
    pairs: list = dataclasses.field(default_factory=list)
    seconds: float = 0
    is_control: bool = False

    def play(self, stage):
        begun, step = time.monotonic(), -1 if len(self.pairs) % 2 else 1
        self.pairs.append([side(stage) for side in self.sides[::step]][::step])
        self.seconds += time.monotonic() - begun
        last = " and ".join(f"{self.ratios(figure)[-1]:.2f}" for figure in self.figures)
        print(f"  {self.name}: {last}, in {time.monotonic() - begun:.1f} s", file=sys.stderr)

    def ratios(self, figure):
        return [ours[figure] / theirs[figure] for ours, theirs in self.pairs]

    def verdict(self, figure, confidence=0.95):
        found = interval(self.ratios(figure), confidence)
        if not self.is_control:
            return found.verdict(self.target, is_upper_limit=figure != "rate")
        return "missed" if not found.low <= 1 <= found.high else \
            "met" if found.high - found.low <= CONTROL_WIDTH else "undecided"

    def needs_more(self):
        """Repeated looks would sooner or later find a decision by chance, so an early end needs a stricter level."""
        if self.is_control:
            return self.verdict("rate") != "met"
        return any(self.verdict(figure, 0.99) == "undecided" for figure in self.figures)

    def line(self, figure):
        low, value, high = interval(self.ratios(figure))
        medians = (statistics.median(turn[figure] for turn in side) for side in zip(*self.pairs))
        sign = "=" if self.is_control else ">=" if figure == "rate" else "<="
        name = f"{self.name}, {figure}" if len(self.figures) > 1 else self.name
        return (f"{name:52}{value:5.2f}  {low:4.2f} to {high:4.2f}  {sign:>2} {self.target:<5}{self.verdict(figure):10}"
                f"{len(self.pairs):5}" + "".join(f"{median:9.{0 if median > 99 else 2}f}" for median in medians))


def away_after_ten_seconds(stage, contestant):
    """The backlog must last longer than that on this machine, so a first turn finds its size."""
    if not hasattr(stage, "rate_away"):
        stage.rate_away = real_work.backlog(stage, Defaults(16, handler="wholesale"), 1500, 1000)["rate"]
    return real_work.backlog(stage, contestant, int(16 * stage.rate_away), 1000, after_s=10)


def ratios(scale):
    def turns(measure, count, contestants=(real_work.PLUGIN, real_work.PLAIN), **options):
        return tuple(functools.partial(measure, contestant=contestant, count=int(count * scale), **options)
                     for contestant in contestants)

    def inserts(other, queue_type):
        return turns(bench.run, QUICK_TURN, (Defaults(), other), queue_type=queue_type, checkpoints=False)

    yield Ratio("wholesale / plain: rate, four connections", 1.15, turns(real_work.backlog, 2000))
    yield Ratio("wholesale / plain: rate, database 1 ms away", 1.8, turns(real_work.backlog, 700, distance_us=1000))
    yield Ratio("wholesale / plain: PostgreSQL's time at 40/s", 1, turns(real_work.steady, 120, rate=40), ("postgres",))
    yield Ratio("wholesale / plain: UPDATE of a busy row", 1.2, turns(real_work.busy_row, 2000), ("mean",))
    yield Ratio("wholesale / plain: latency at 200/s", 1.2, turns(real_work.steady, 700, rate=200), ("p50", "p99"))
    yield Ratio("wholesale / plain: rate, behind a pooler", 1.15, turns(pooled(real_work.backlog), 2000))
    yield Ratio("small / plain: rate", 2.1, turns(real_work.small_backlog, 12000, SMALL))
    yield Ratio("small / plain: rate, behind a pooler", 1.5, turns(pooled(real_work.small_backlog), 8000, SMALL))
    yield Ratio("small / plain: PostgreSQL's time at 100/s", 1.1, turns(real_work.small_steady, 200, SMALL, rate=100),
                ("postgres",))
    auto, sixteen = (Defaults(workers, handler="wholesale") for workers in ("auto", 16))
    yield Ratio("auto / 4 workers: rate", 0.85, turns(real_work.backlog, 4000, (auto, real_work.PLUGIN)))
    yield Ratio("auto / 16 workers: rate after 10 s, 1 ms away", 0.85,
                (functools.partial(away_after_ten_seconds, contestant=auto),
                 *turns(real_work.backlog, 2000, [sixteen], distance_us=1000)))
    for kind in "classic", "quorum":
        yield Ratio(f"a handler in C / the floor, {kind}", 1, inserts(Floor(), kind))
    yield Ratio("control: a handler in C / the same", 1, inserts(Defaults(), "classic"), is_control=True)


def against(build, ratio):
    """Returns a ratio that has inboxd on both sides, the second one from another build."""
    def other_side(stage):
        ours, stage.build = stage.build, build
        try:
            return ratio.sides[0](stage)
        finally:
            stage.build = ours
    name = re.sub("/ [^:,]*", "/ other build", ratio.name)
    return Ratio(name, 1, (ratio.sides[0], other_side), ratio.figures)


def play(stage, chosen, end_at):
    def has_time(ratio):
        return not ratio.pairs or time.monotonic() + 1.5 * ratio.seconds / len(ratio.pairs) < end_at

    for ratio in filter(has_time, chosen * PAIRS):
        ratio.play(stage)
    while waiting := [ratio for ratio in chosen if ratio.needs_more() and has_time(ratio)]:
        min(waiting, key=lambda ratio: ratio.seconds / (5 if ratio.is_control else 1)).play(stage)


def report(chosen):
    print(bench.machine())
    print(f"{'':52}ratio  95 % interval  target  verdict   pairs  medians of the sides")
    print(*(ratio.line(figure) for ratio in chosen for figure in ratio.figures), sep="\n")
    if used := [ours["memory"] for ratio in chosen if "a handler in C" in ratio.name for ours, _ in ratio.pairs]:
        print(f"memory: at most {max(used):.1f} MiB  <= {MEMORY_MIB}  {'met' if max(used) <= MEMORY_MIB else 'missed'}")


def parse_arguments():
    def build(directory):
        return harness.Build(harness.ROOT, Path(directory).resolve())

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="the file that gets all measurements as JSON")
    parser.add_argument("--only", default="", help='a regular expression for the ratios, "kills" and "after a backlog"')
    parser.add_argument("--seconds", type=int, default=540, help="the time limit of the ratios")
    parser.add_argument("--pairs", type=int, help="so many pairs for each ratio, without a time limit")
    parser.add_argument("--scale", type=float, default=1, help="multiplies the number of messages in a turn")
    parser.add_argument("--side", type=int, choices=(1, 2), help="only one turn of this side, for a profiler")
    parser.add_argument("--daemon", type=build, metavar="BUILD", help="takes inboxd and inboxctl from this directory")
    parser.add_argument("--against", type=build, metavar="BUILD", help="the second side is the inboxd of that build")
    parser.add_argument("--quick", action="store_true", help="only the first ratio and the control, in two minutes")
    options = parser.parse_args()
    if options.quick:
        options.only, options.seconds = options.only or "four connections|control", 110
    return options


def main():
    options, begun, steal = parse_arguments(), time.monotonic(), bench.steal_meter()
    chosen = [ratio for ratio in ratios(options.scale) if re.search(options.only, ratio.name)]
    others = [(measure, count) for name, measure, count in OTHERS if re.search(options.only, name)]
    if not chosen and not others:
        sys.exit(f"no ratio matches {options.only}")
    if options.against:
        chosen = [ratio if ratio.is_control else against(options.against, ratio) for ratio in chosen]
    with bench.Stage() as stage:
        stage.build = options.daemon or stage.build
        real_work.create_tables(stage)
        if options.side:
            for ratio in chosen:
                print(f"{ratio.name}: {ratio.sides[options.side - 1](stage)}")
            return
        if options.pairs:
            for ratio in chosen * options.pairs:
                ratio.play(stage)
        else:
            play(stage, chosen, begun + options.seconds)
        report(chosen)
        options.out.write_text(json.dumps({ratio.name: ratio.pairs for ratio in chosen}, indent=1))
        for measure, count in others:
            print(measure(stage, int(count * options.scale)))
    print(f"took {time.monotonic() - begun:.0f} s; steal time {steal():.0f} %")


if __name__ == "__main__":
    main()
