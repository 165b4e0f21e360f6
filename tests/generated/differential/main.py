# SPDX-License-Identifier: MIT
"""Runs generated programs under inboxd and directly on PostgreSQL, and reports where the two differ."""
import argparse
import collections
import contextlib
import itertools
import multiprocessing
import multiprocessing.util
import os
import signal
import sys
import textwrap
import time
from dataclasses import replace

import databases
from case import Message, steps_of, text_of
from compare import Difference, compare
from generate import MODES, SERIES, case_of
from modes import Lane, Stuck
from shrink import shrink

TRIES = 3  # a difference that depends on timing may not show in each run
PROGRESS_S = 60
JOINING = ("backlog-plugin", "backlog-sql", "backlog-batch")


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=0, help="the first seed (0)")
    parser.add_argument("--count", type=int, default=1, help="the number of seeds (1)")
    parser.add_argument("--mode", choices=[*MODES, "backlog", "all"],
                        help="by default each seed chooses one; with backlog, one of the backlogs")
    parser.add_argument("--keep-going", action="store_true", help="go on after differences, and group them")
    parser.add_argument("--groups", type=int, default=20, help="the number of groups that are shown (20)")
    parser.add_argument("--examples", type=int, default=1, help="the number of programs shown for each group (1)")
    parser.add_argument("--shrink", type=int, default=60, metavar="SECONDS", help="for each that is shown (60)")
    parser.add_argument("--lanes", type=int, default=min(3 * len(os.sched_getaffinity(0)), 16),
                        help="programs that run side by side (three for each processor)")
    parser.add_argument("--print", action="store_true", help="print the programs, and run none")
    return parser.parse_args()


class Tester:
    """Does the work of one process of the pool."""
    current = None

    def __init__(self, options, must_stop):
        self.options, self.must_stop = options, must_stop
        self.lane = None
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        Tester.current = self

    @contextlib.contextmanager
    def started(self, case):
        if not self.lane:
            self.lane = Lane()
            multiprocessing.util.Finalize(None, self.lane.close, exitpriority=0)
        with self.lane.started(case):
            self.warm_up(case)
            yield

    def check(self, case, counts):
        """Returns the difference of a case, or None."""
        try:
            result = self.lane.run(case)
            refusals = compare(case, result, self.lane.direct)
        except Stuck as stuck:
            return Difference("stuck", "", str(stuck))
        except Difference as difference:
            return difference
        counts.update(refusals)
        counts.update({(case.setup.mode, "done"): result.failures.count(None),
                       (case.setup.mode, "in a batch"): sum(len(batch) - 1 for batch in result.batches),
                       (case.setup.mode, "joinable"): int(case.topic == "joins"),
                       (case.setup.mode, "refused"): len(refusals)})
        return None

    def warm_up(self, case):
        """Sends messages with little work: a daemon that has just started has neither all workers nor full batches."""
        if case.setup.kind not in ("each", "once") and not case.setup.is_backlog:
            messages = tuple(Message(replace(message.work, body=())) for message in case.messages)
            with contextlib.suppress(Stuck):
                self.lane.run(replace(case, messages=messages))

    def check_series(self, seeds, mode):
        """Returns counts, and (case, difference, first seed of its daemon) for each case that differs."""
        cases, counts, found = [case_of(seed, mode) for seed in seeds], collections.Counter(), []
        while cases and not self.must_stop.is_set():
            first, difference = cases[0], None
            with self.started(first):
                while cases and not difference:
                    case = cases.pop(0)
                    difference = self.check(case, counts)
                    counts[case.setup.mode, "programs"] += 1
                    if case.setup.is_backlog:
                        break
            if difference:
                counts[case.setup.mode, "differ"] += 1
                found.append((case, difference, first.seed))
                if not self.options.keep_going:
                    self.must_stop.set()
        return counts, found

    def check_alone(self, case):
        with self.started(case):
            return self.check(case, collections.Counter())

    def explain(self, case, difference, first_seed):
        """Returns the report of a difference."""
        repeated = difference.kind != "stuck" and next(filter(None, map(self.check_alone, [case] * TRIES)), None)
        if repeated:
            seeds, note = f"--seed {case.seed} --count 1", ""
            case, difference = shrink(case, repeated, self.check_alone, self.options.shrink)
        else:
            seeds = f"--seed {first_seed} --count {case.seed - first_seed + 1}"
            note = "It has not been repeated alone: it may depend on a schedule, or on the programs before it.\n"
        return (f"seed {case.seed}, mode {case.setup.mode}: {difference.kind}\n{note}" +
                textwrap.indent(f"{text_of(case)}\n{difference.text}\n", "    ") +
                f"    repeat: make check-differential DIFFERENTIAL_OPTIONS='{seeds} --mode {case.setup.mode}'\n")


def check_series(task):
    return Tester.current.check_series(*task)


def explain(finding):
    return Tester.current.explain(*finding)


def tasks_of(options):
    seeds = range(options.seed, options.seed + options.count)
    series = [list(group) for _, group in itertools.groupby(seeds, lambda seed: seed // SERIES)]
    return list(itertools.product(series, MODES if options.mode == "all" else [options.mode]))


def check_all(pool, options):
    counts, findings = collections.Counter(), []
    progress_at = time.monotonic() + PROGRESS_S
    for more, found in pool.imap_unordered(check_series, tasks_of(options)):
        counts.update(more)
        findings += found
        for case, difference, _ in found:
            print(f"seed {case.seed}, mode {case.setup.mode}: {difference.kind}; more at the end\n{difference.text}",
                  flush=True)
        if time.monotonic() > progress_at:
            progress_at += PROGRESS_S
            print(f"{sum(counts[mode, 'programs'] for mode in MODES)} programs, {len(findings)} differ", flush=True)
    return counts, findings


def length_of(finding):
    return sum(len(steps_of(message.work)) for message in finding[0].messages)


def print_findings(pool, options, findings):
    """Shrinks and prints the shortest cases of each group; the largest groups come first."""
    groups = collections.defaultdict(list)
    for finding in sorted(findings, key=lambda finding: finding[0].seed):
        case, difference, _ = finding
        topic = case.topic or ("sql" if case.setup.is_sql else "programs")
        groups[topic, difference.kind, difference.place].append(finding)
    ordered = sorted(groups.items(), key=lambda item: -len(item[1]))
    shown = [sorted(group, key=length_of)[:options.examples]
             for _, group in ordered[:options.groups if options.keep_going else 1]]
    reports = pool.imap(explain, itertools.chain(*shown))
    for (name, group), examples in itertools.zip_longest(ordered, shown, fillvalue=()):
        seeds = " ".join(str(case.seed) for case, _, _ in group[:10])
        print(f"=== {', '.join(filter(None, name))}: {len(group)} (seeds {seeds})", flush=True)
        for _ in examples:
            print(next(reports), flush=True)


def print_counts(counts):
    columns = ("programs", "differ", "done", "in a batch", "refused")
    print(f"{'':36}messages of those that do not differ\n{'mode':14}" + "".join(f"{name:>11}" for name in columns))
    for mode in MODES:
        if counts[mode, "programs"]:
            print(f"{mode:14}" + "".join(f"{counts[mode, name]:11}" for name in columns))
    for (excuse, reason), count in sorted(counts.items()):
        if excuse not in MODES:
            print(f"{count:6} refused, as allowed ({excuse}): {reason}")


def main():
    options = parse_arguments()
    if options.print:
        for seeds, mode in tasks_of(options):
            for case in (case_of(seed, mode) for seed in seeds):
                print(f"-- seed {case.seed}, mode {case.setup.mode}\n{text_of(case)}\n")
        return 0
    begun = time.monotonic()
    databases.create_roles()
    with multiprocessing.Pool(options.lanes, Tester, (options, multiprocessing.Event())) as pool:
        counts, findings = check_all(pool, options)
        seconds = time.monotonic() - begun
        print_counts(counts)
        print_findings(pool, options, findings)
        pool.close()
        pool.join()
    print(f"{sum(counts[mode, 'programs'] for mode in MODES)} programs in {seconds:.0f} s, {len(findings)} differ")
    unjoined = [mode for mode in JOINING if counts[mode, "joinable"] and not counts[mode, "in a batch"]]
    for mode in unjoined:
        print(f"mode {mode}: no messages have shared a transaction, though a backlog had only plain INSERTs")
    return 1 if findings or unjoined else 0


if __name__ == "__main__":
    sys.exit(main())
