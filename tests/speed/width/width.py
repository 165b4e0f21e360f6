# SPDX-License-Identifier: MIT
"""`make bench-width`: measures each feature beside a yardstick, for a usual input and one ten times as large.

It prints the ratios, the worst first.  A feature is too slow if a ratio is above its limit, and it grows if the second
ratio is more than twice the first.  Single runs of some milliseconds are rough, so this finds factors, and no percents.
"""
import argparse
import importlib
import re
import sys
import traceback
from pathlib import Path

from harness import ROOT, Build
from meters import Cost
from rows import ROWS, Row
from stage import LASTING, Stage


def ratio(row: Row, costs: tuple[Cost, Cost]) -> float:
    ours, yardstick = (getattr(cost, row.unit) for cost in costs)
    return ours / yardstick


def line(row: Row, found: list[tuple[Cost, Cost]]) -> str:
    ratios = [ratio(row, costs) for costs in found]
    verdict = "grows" if ratios[-1] > 2 * max(ratios[0], 1) else "too slow" if max(ratios) > row.limit else ""
    ours, yardstick = found[-1]
    figures = "".join(f"{each:7.1f}" for each in ratios)
    return (f"{row.name:48}{figures:14}{row.limit:6g}  {verdict:9}{row.unit:10}{getattr(ours, row.unit):9.3f}"
            f"{ours.statements:8.1f}{ours.buffers:10.0f}{yardstick.buffers:9.0f}  {row.yardstick}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", default="", help="a regular expression for the names of the rows")
    parser.add_argument("--quick", action="store_true", help="leaves out the large inputs")
    parser.add_argument("--checkout", type=Path, help="measures the programs and headers of this built checkout")
    options = parser.parse_args()
    if options.checkout:
        Stage.chosen = Build(options.checkout, options.checkout / "build/release")
    for part in sorted((ROOT / "tests/speed/width").glob("of_*.py")):
        importlib.import_module(part.stem)
    measured, broken = [], []
    for row in (row for row in ROWS if re.search(options.only, row.name)):
        try:
            measured.append((row, [row.measure(row.size * times) for times in ((1,) if options.quick else (1, 10))]))
            print(" ", line(*measured[-1]), file=sys.stderr, flush=True)
        except Exception:  # One broken row must not cost the others of a long run.
            broken.append(row.name)
            traceback.print_exc(-1)
    print(f"{'':48}  usual  large limit  {'':9}{'unit':10}{'figure':>9}{'stmts':>8}{'buffers':>10}{'beside':>9}"
          "  yardstick")
    measured.sort(key=lambda each: -max(ratio(each[0], costs) for costs in each[1]) / each[0].limit)
    print(*(line(*each) for each in measured), sep="\n")
    sys.exit("not measured: " + "; ".join(broken) if broken else 0)


if __name__ == "__main__":
    with LASTING:
        main()
