# SPDX-License-Identifier: MIT
"""Runs the test suites of other projects directly and under `inboxctl once`, and compares each unit's results."""
import argparse
import collections
import concurrent.futures
import difflib
import os
import sys
import time
from pathlib import Path

from allowed import reason_for
from sides import TIMED_OUT, Result, Side, Unit
from suites import SUITES, Suite

SHOWN_LINES = 30


def judge(name: str, direct: Result, proxied: Result) -> str:
    """Prints the difference of a unit, if it has one.  Returns "same", "allowed" or "different"."""
    if TIMED_OUT in (direct.code, proxied.code):
        print(f"TIMED OUT {name}, {'directly' if direct.code == TIMED_OUT else 'under inboxd'}", flush=True)
        return "different"
    if direct == proxied:
        return "same"
    before, after = (f"{result.output}exit code {result.code}".split("\n") for result in (direct, proxied))
    difference = list(difflib.unified_diff(before, after, lineterm=""))[2:]
    if reason := reason_for(name, difference):
        print(f"allowed {name}: {reason}", flush=True)
        return "allowed"
    print(f"DIFFERENT {name} (- directly, + under inboxd)", *difference[:SHOWN_LINES], sep="\n    ", flush=True)
    return "different"


def choose(suite: Suite, beginnings: list[str]) -> list[Unit]:
    units = suite.units()
    for beginning in beginnings:
        assert any(unit.name.startswith(beginning) for unit in units), f"no unit begins with '{beginning}'"
    return suite.needed_for([unit for unit in units if unit.name.startswith(tuple(beginnings))])


def compare(suite: Suite, beginnings: list[str], sides: list[Side]) -> tuple[bool, str]:
    """Returns whether the suite has passed, and a summary."""
    begun, units = time.monotonic(), choose(suite, beginnings)
    print(f"{suite.name}: {len(units)} units of {suite.source}", flush=True)
    for side in sides:
        side.renew_databases()
    variables = [suite.prepare(side) for side in sides]
    counts: collections.Counter[str] = collections.Counter()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for unit in units:
            direct, proxied = pool.map(lambda side, own: side.run(suite.name, unit, own), sides, variables)
            counts[judge(f"{suite.name}/{unit.name}", direct, proxied)] += 1
            counts["passed"] += suite.has_passed(unit, direct)
    # Units that fail in the same way on both sides prove little.
    least = suite.least if "" in beginnings else 1
    return counts["different"] == 0 and counts["passed"] >= least, (
        f"{counts['same']} same, {counts['allowed']} allowed, {counts['different']} different; {counts['passed']} "
        f"pass directly (at least {least} must); {time.monotonic() - begun:.0f} s")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--commit", choices=["real", "at_end", "none"], default="real",
                        help="at_end is known to differ; none runs both sides directly, to find unstable units")
    parser.add_argument("--source", nargs=2, action="append", default=[], metavar=("SUITE", "DIRECTORY"),
                        help="take this unpacked source tree instead of Debian's source package")
    parser.add_argument("names", nargs="*", default=list(SUITES), metavar="SUITE[/UNIT]",
                        help=f"{', '.join(SUITES)}; UNIT is the beginning of a unit's name")
    options = parser.parse_args()
    options.source = {name: Path(directory).resolve() for name, directory in options.source}
    options.chosen = collections.defaultdict(list)
    for name in options.names:
        suite, _, beginning = name.partition("/")
        options.chosen[suite].append(beginning)
    for name in {*options.chosen, *options.source} - {*SUITES}:
        parser.error(f"there is no suite {name}, only {', '.join(SUITES)}")
    return options


def main() -> int:
    options = parse_arguments()
    results = {}
    with Side(None) as direct, Side(options.commit) as proxied:
        direct.start()
        proxied.start()
        version = int(direct.setting("server_version_num")) // 10000
        for name in filter(options.chosen.get, SUITES):
            try:
                suite = SUITES[name](options.source.get(name), version)
                results[name] = compare(suite, options.chosen[name], [direct, proxied])
            except (AssertionError, OSError) as error:
                print(f"{name}: {error}", flush=True)
                results[name] = False, "it could not be fetched or set up; see above"
    print(f"\nThe output of each unit is in {os.environ['INBOXD_TEST_DIR']}.")
    for name, (has_passed, summary) in results.items():
        print(f"{'passed' if has_passed else 'FAILED'}  {name}: {summary}")
    return 0 if all(has_passed for has_passed, _ in results.values()) else 1


if __name__ == "__main__":
    sys.exit(main())
