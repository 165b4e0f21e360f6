# SPDX-License-Identifier: MIT
"""`make check-frameworks` runs scenarios under each framework's own worker and under inboxd, and compares them."""
import argparse
import collections
import concurrent.futures
import importlib
import os
import sys
import traceback
from pathlib import Path

from comparison import OWN, SIDES

HERE = Path(__file__).parent
sys.path.append(str(HERE.parent / "applications"))


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", action="append", metavar="WORD", help="the scenarios with this word in their names")
    parser.add_argument("--commit", choices=SIDES[1:], help="only this kind of commit")
    parser.add_argument("--verbose", action="store_true", help="prints a row for each scenario")
    parser.add_argument("names", nargs="*", metavar="FOLDER[/VERSION]", help="such as symfony or nestjs/11")
    return parser.parse_args()


def subject_of(folder):
    return importlib.import_module(f"{folder}.framework").Subject()


def selected(names):
    for name in names or sorted(path.parent.name for path in HERE.glob("*/framework.py")):
        folder, _, beginning = name.partition("/")
        versions = [version for version in subject_of(folder).versions if version.startswith(beginning)]
        if not versions:
            sys.exit(f"{folder} has only the versions {', '.join(subject_of(folder).versions)}")
        if os.environ.get("INBOXD_TEST_QUICK") == "1":
            versions = versions[:1] if names or not subject_of(folder).is_slow else []
        for version in versions:
            yield folder, version


def observe(folder, version, side, words):
    return subject_of(folder).observe(version, side, lambda name: not words or any(word in name for word in words))


def compare(folder, version, options):
    """Returns the number of scenarios, and for each side of inboxd how many have each result."""
    subject = subject_of(folder)
    sides = [side for side in subject.sides if side == OWN or options.commit in (None, side)]
    with concurrent.futures.ProcessPoolExecutor(len(sides)) as pool:
        runs = {side: pool.submit(observe, folder, version, side, options.only) for side in sides}
    seen = {side: run.result() for side, run in runs.items()}
    own, counts = seen.pop(OWN), collections.defaultdict(collections.Counter)
    assert own, "no scenario has run"
    for scenario in own:
        for side in seen:
            result = subject.judge(side, scenario, own[scenario], seen[side].get(scenario))
            is_good = result in ("same", "documented")
            counts[side][result if is_good else "DIFFERENT"] += 1
            if options.verbose or not is_good:
                print(f"{folder}/{version} {scenario}, {side}:", result, sep=" " if is_good else "\n", flush=True)
    return len(own), counts


def main():
    options, rows, has_failed = parse_arguments(), [], False
    subjects = list(selected(options.names))
    share = min(int(os.environ.get("INBOXD_TEST_SHARE") or 1), len(subjects)) or 1
    for folder, version in subjects[int(os.environ.get("INBOXD_TEST_TURN") or 0) % share::share]:
        try:
            number, counts = compare(folder, version, options)
        except Exception:
            traceback.print_exc()
            number, counts = "FAILED", {}
        has_failed |= not counts or any("DIFFERENT" in each for each in counts.values())
        cells = [", ".join(f"{n} {result}" for result, n in sorted(counts.get(side, {}).items(), reverse=True))
                 for side in SIDES[1:]]
        rows.append(f"| {folder} | {version} | {number} | {' | '.join(cells)} |")
        print(rows[-1], flush=True)
    print("\n| scenarios | version | own worker | commit: real | commit: at_end |")
    print("|---|---|--:|---|---|", *rows, sep="\n")
    sys.exit(has_failed)


if __name__ == "__main__":
    main()
