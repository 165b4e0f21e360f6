# SPDX-License-Identifier: MIT
"""The races of `make bench-all`: the options for a backlog, latency, `workers: auto`, and the floor."""
import contextlib
import functools
import re
from collections.abc import Callable, Iterator

import bench
import races
import real_work
import targets
from bench import Contestant, Defaults, Floor, Stage
from races import Figures, Race, Ratio
from real_work import PLAIN, PLUGIN

MEMORY_MIB = 30
QUICK_TURN = 16000  # A contestant that only inserts gets so many messages.
CHECKS = ("auto after a backlog", real_work.after_a_backlog, 4000), ("kills", real_work.under_kills, 800)


def race(name: str, ratios: list[Ratio], **sides: Callable[[Stage], Figures]) -> Race:
    return Race(name, lambda stage: contextlib.nullcontext(
        {side: functools.partial(turn, stage) for side, turn in sides.items()}), ratios)


def against_plain(name: str, measure: Callable[..., Figures], target: float, *figures: str, **options: int) -> Race:
    return race(f"wholesale: {name}", [Ratio("inboxd", "plain", target, figure) for figure in figures],
                inboxd=functools.partial(measure, contestant=PLUGIN, **options),
                plain=functools.partial(measure, contestant=PLAIN, **options))


def backlog(workers: int | str, count: int, **options: int) -> Callable[[Stage], Figures]:
    return functools.partial(real_work.backlog, contestant=Defaults(workers, handler="wholesale"), count=count,
                             **options)


@functools.cache
def rate_away(stage: Stage) -> float:
    return backlog(16, 1500, distance_us=1000)(stage)["rate"]


def inserts(contestant: Contestant, queue_type: str) -> Callable[[Stage], Figures]:
    return functools.partial(bench.run, contestant=contestant, count=QUICK_TURN, queue_type=queue_type,
                             checkpoints=False)


def choices(stage: Stage, row: targets.Row) -> Race:
    ordered = {"order": {"entity": "json:/account"}}
    options: dict[str, dict[str, object]] = {
        "one": {"workers": 1}, "four": ordered, "batch": {**ordered, "batch": {"max": 100}},
        "share_flush": {**ordered, "batch": {"share_flush": True}}}
    daemons: dict[str, targets.Daemon | None] = {
        name: targets.Daemon(stage.build, each) for name, each in options.items()}
    return Race(row.name, functools.partial(targets.running, row, daemons),
                [Ratio("four", "one", 1), Ratio("batch", "four", 1), Ratio("share_flush", "four", 1)])


def all_races(stage: Stage) -> Iterator[Race]:
    yield choices(stage, targets.Row("choices on one host", "small", targets.nearby))
    yield choices(stage, targets.Row("choices 1 ms away", "small", targets.away))
    yield choices(stage, targets.Row("choices with a flush of 1 ms", "small", targets.slow_flush))
    yield against_plain("at 40 a second", real_work.steady, 1, "postgres", count=120, rate=40)
    yield against_plain("the application's UPDATE of a busy row", real_work.busy_row, 1.2, "mean", count=2000)
    yield against_plain("latency at 200 a second", real_work.steady, 1.2, "p50", "p99", count=700, rate=200)
    yield race("workers on one host", [Ratio("auto", "four", 0.85)], auto=backlog("auto", 4000), four=backlog(4, 4000))
    yield race("workers after ten seconds, 1 ms away", [Ratio("auto", "sixteen", 0.85)],
               auto=lambda stage: backlog("auto", int(16 * rate_away(stage)), distance_us=1000, after_s=10)(stage),
               sixteen=backlog(16, 2000, distance_us=1000))
    for kind in "classic", "quorum":
        yield race(f"one INSERT, {kind} queue", [Ratio("inboxd", "floor", 1)],
                   inboxd=inserts(Defaults(), kind), floor=inserts(Floor(), kind))


def main() -> None:
    options = races.parse_arguments(540, quick="classic queue")
    with Stage() as stage:
        stage.build = options.daemon or stage.build
        played = races.run(all_races(stage), options, stage)
        if used := [turns["inboxd"]["memory"] for r in played if "INSERT" in r.name for turns in r.rounds]:
            verdict = "met" if max(used) <= MEMORY_MIB else "missed"
            print(f"memory: at most {max(used):.1f} MiB  <= {MEMORY_MIB}  {verdict}")
        for name, check, count in CHECKS:
            if re.search(options.only, name):
                print(check(stage, count))


if __name__ == "__main__":
    main()
