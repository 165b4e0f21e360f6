# SPDX-License-Identifier: MIT
"""Decides whether ratios meet their targets, in a fixed time.

The sides of a race take short turns, in an order that changes from round to round.  A race ends when all its ratios are
decided, or when it has had its share of the remaining time.
"""
import argparse
import dataclasses
import itertools
import json
import re
import statistics
import sys
import time
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager
from pathlib import Path

import bench
import harness
import real_work
from intervals import interval

ROUNDS = 6  # Fewer give no interval at 95 %.
CONTROL_WIDTH = 0.1

Figures = dict[str, float]
Turns = dict[str, Callable[[], Figures]]


@dataclasses.dataclass
class Ratio:
    """Divides a figure of one side by that of another.  A rate should be above the target, and a time below it.  The
    control has no target, and the same program on both sides."""
    ours: str
    theirs: str
    target: float | None
    figure: str = "rate"

    def of(self, rounds: list[dict[str, Figures]]) -> list[float]:
        return [turns[self.ours][self.figure] / turns[self.theirs][self.figure] for turns in rounds]

    def verdict(self, rounds: list[dict[str, Figures]], confidence: float = 0.95) -> str:
        found = interval(self.of(rounds), confidence)
        if self.target is not None:
            return found.verdict(self.target, is_upper_limit=self.figure != "rate")
        return "missed" if not found.low <= 1 <= found.high else \
            "met" if found.high - found.low <= CONTROL_WIDTH else "undecided"


@dataclasses.dataclass
class Race:
    name: str
    sides: Callable[[bench.Stage], AbstractContextManager[Turns]]
    ratios: list[Ratio]
    rounds: list[dict[str, Figures]] = dataclasses.field(default_factory=list)

    def is_decided(self) -> bool:
        """Repeated looks would sooner or later find a decision by chance, so an early end needs a stricter level."""
        return all(ratio.verdict(self.rounds) == "met" if ratio.target is None else
                   ratio.verdict(self.rounds, 0.99) != "undecided" for ratio in self.ratios)

    def play(self, stage: bench.Stage, least: int, end_at: float) -> None:
        with self.sides(stage) as turns:
            for order in itertools.cycle(itertools.permutations(turns)):
                self.rounds.append({side: turns[side]() for side in order})
                last = " ".join(f"{ratio.of(self.rounds)[-1]:.2f}" for ratio in self.ratios)
                print(f"  {self.name}: {last}", file=sys.stderr)
                if len(self.rounds) >= least and (time.monotonic() >= end_at or self.is_decided()):
                    return

    def line(self, ratio: Ratio) -> str:
        low, value, high = interval(ratio.of(self.rounds))
        medians = (statistics.median(turns[side][ratio.figure] for turns in self.rounds)
                   for side in (ratio.ours, ratio.theirs))
        sign = "=" if ratio.target is None else ">=" if ratio.figure == "rate" else "<="
        return (f"  {f'{ratio.ours} / {ratio.theirs}: {ratio.figure}':36}{value:5.2f}  {low:4.2f} to {high:4.2f}  "
                f"{sign:>2} {ratio.target or 1:<5}{ratio.verdict(self.rounds):10}{len(self.rounds):5}" +
                "".join(f"{median:9.{0 if median > 99 else 2}f}" for median in medians))


def parse_arguments(seconds: int, quick: str) -> argparse.Namespace:
    def build(directory: str) -> harness.Build:
        return harness.Build(harness.ROOT, Path(directory).resolve())

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("out", type=Path, help="the file that gets all measurements as JSON")
    parser.add_argument("--only", default="", help="a regular expression for the names of the races")
    parser.add_argument("--seconds", type=int, default=seconds, help="the time for all races")
    parser.add_argument("--rounds", type=int, default=ROUNDS, help="each race has at least so many")
    parser.add_argument("--side", help="only turns of this side, for a profiler")
    parser.add_argument("--daemon", type=build, metavar="BUILD", help="takes inboxd and inboxctl from this directory")
    parser.add_argument("--against", type=build, metavar="BUILD", help="compares with that inboxd, in make bench")
    parser.add_argument("--quick", action="store_true", help="only a few races, in two minutes")
    options = parser.parse_args()
    if options.quick:
        options.only, options.seconds = options.only or quick, 110
    return options


def run(races: Iterable[Race], options: argparse.Namespace, stage: bench.Stage) -> list[Race]:
    """Plays the races that the options select, reports them, and returns them."""
    begun, steal = time.monotonic(), bench.steal_meter()
    chosen = [race for race in races if re.search(options.only, race.name)]
    real_work.create_tables(stage)
    for done, race in enumerate(chosen):
        if options.side:
            with race.sides(stage) as turns:
                for _ in range(options.rounds):
                    print(f"{race.name}: {turns[options.side]()}", flush=True)
        else:
            now = time.monotonic()
            race.play(stage, options.rounds, now + (begun + options.seconds - now) / (len(chosen) - done))
    chosen = [race for race in chosen if race.rounds]
    print(bench.machine())
    print(f"{'':38}ratio  95 % interval  target  verdict  rounds  medians of the sides")
    for race in chosen:
        print(race.name, *map(race.line, race.ratios), sep="\n")
    print(f"took {time.monotonic() - begun:.0f} s; steal time {steal():.0f} %")
    options.out.write_text(json.dumps({race.name: race.rounds for race in chosen}, indent=1))
    return chosen
