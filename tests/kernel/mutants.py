# SPDX-License-Identifier: MIT
"""Measures the tests of the kernel: which branches they take, and how many planted defects they notice.

It works on a copy of the sources.  Each mutant runs the tests that reach its defect, until one of them fails.
"""
import argparse
import collections
import hashlib
import os
import re
import sys
import time
from pathlib import Path

import kernel
from defects import defects_of
from harness import ROOT
from trials import B, Copy, is_label

LEAST_BRANCHES, LEAST_FOUND = 95, 90  # in percent
# PostgreSQL refuses the text of such a mutant, so any test would find it.
INVALID_SQL = re.compile(r"syntax error|must be type boolean|could not determine data type")


def conditions_of(source, reaches):
    """Returns the values that each condition of a file has had in any test."""
    values = collections.defaultdict(set)
    for reach in reaches.values():
        for span, seen in reach.conditions.get(source.path, {}).items():
            values[span] |= seen
    return {span: seen for span, seen in sorted(values.items()) if source.is_kernel(span[0])}


def report_coverage(copy, sources, reaches):
    """Each operand of && and || is a condition with two branches, and each case of a switch is one branch."""
    missed, total = [], 0
    for source in sources:
        branches = [(span, value, value in seen) for span, seen in conditions_of(source, reaches).items()
                    for value in (True, False)
                    if not is_label(source, span) or value and not source.code.endswith("switch (", 0, span[0])]
        total += len(branches)
        missed += [f"{source.path}:{source.line(start)}: never {str(value).lower()}: "
                   f"{' '.join(source.text[start:end].split())[:80]}\n"
                   for (start, end), value, is_taken in branches if not is_taken]
        if branches:
            print(f"{sum(branch[2] for branch in branches):5} of {len(branches):4}  {source.path}")
    (copy.directory / "missed.txt").write_text("".join(missed))
    percent = 100 * (1 - len(missed) / max(total, 1))
    print(f"{len(reaches)} tests take {total - len(missed)} of {total} branches: {percent:.1f} %; "
          f"the others are in {os.path.relpath(copy.directory)}/missed.txt", flush=True)
    return percent >= LEAST_BRANCHES


def uses_of(source, position):
    """Returns the positions in functions that use the constant or macro which is defined around a position."""
    if source.function_at(position) and not re.search(r"static const[^;]*$", source.code[:position]):
        return [position]
    *_, name = re.finditer(r"#define (\w+)|(\w+)\[\] =", source.code[:position])
    end = source.functions.get(source.function_at(position), (0, len(source.code)))[1]
    return [use for found in re.compile(rf"\b{name[1] or name[2]}\b").finditer(source.code, position, end)
            for use in uses_of(source, found.start())]


def tests_for(source, defect, reaches):
    """Returns the tests that can notice a defect.  The server counts no calls of a function that it inlines."""
    if source.is_sql:
        function = source.function_at(defect.start)
        return ([test for test, reach in reaches.items() if function in reach.sql_functions] or
                [test for test, reach in reaches.items() if reach.sql_functions])
    if source.path.endswith(".h"):
        return list(reaches)
    if defect.needs is not None:
        return [test for test, reach in reaches.items()
                if defect.needs in reach.conditions[source.path][defect.start, defect.end]]
    uses = uses_of(source, defect.start)
    return [test for test, reach in reaches.items() if any(reach.has_run(source.path, use) for use in uses)]


class Hunt:
    """Plants one defect after the other."""

    def __init__(self, copy, reaches):
        self.copy, self.reaches = copy, reaches
        self.finds = collections.Counter()  # A test that has found a defect in a file runs earlier for the next one.

    def run(self, lane, test, is_over):
        _, failure = self.copy.run(lane, test, limit_s=4 * self.reaches[test].seconds + 15, is_over=is_over)
        return failure and not is_over() and (test, failure)

    def judge(self, source, defect):
        """Returns "found", "SURVIVED" or "invalid", and a remark."""
        tests = sorted(tests_for(source, defect, self.reaches), key=lambda test: self.reaches[test].seconds /
                       (1 + self.finds[source.path, test]) / (10 if test.name.startswith("kernel/") else 1))
        path = self.copy.root / source.path
        try:
            path.write_text(source.text[:defect.start] + defect.replacement + source.text[defect.end:])
            self.copy.template += source.is_sql
            for program, goals in ("tests/unit", ()), ("tests/integration", ["all"]), (
                    "faults/tests/faults", ["faults-programs"]):
                if not (chosen := [test for test in tests if test.program == program]):
                    continue
                if self.copy.make(f"{B}/{program}", *goals).returncode != 0:
                    return "invalid", "it does not compile"
                if found := self.copy.in_lanes(chosen, self.run):
                    test, failure = found
                    self.finds[source.path, test] += 1
                    return "invalid" if INVALID_SQL.search(failure) else "found", test.name
            return "SURVIVED", f"{len(tests)} tests reach it"
        finally:
            path.write_text(source.text)
            self.copy.template += source.is_sql


def report_mutants(copy, sources, reaches, count, options):
    defects = {name: (source, defect) for source in sources for name, defect in defects_of(
        source, [span for span in conditions_of(source, reaches) if not is_label(source, span)]).items()
        if re.search(options.only, name)}
    harmless = kernel.read_list(ROOT, "harmless.txt")
    hunt, counts = Hunt(copy, reaches), collections.Counter()
    for name in sorted(defects, key=lambda name: hashlib.sha256(f"{options.seed} {name}".encode()).digest()):
        if counts.total() - counts["invalid"] == count:
            break
        source, defect = defects[name]
        begun = time.monotonic()
        verdict, remark = ("harmless", "see harmless.txt") if name in harmless else hunt.judge(source, defect)
        counts[verdict] += 1
        print(f"{verdict:8}  {name}")
        print(f"{'':10}line {source.line(defect.start)}, {time.monotonic() - begun:.0f} s: {remark}", flush=True)
    judged = counts["found"] + counts["SURVIVED"]
    print(f"seed {options.seed}, of {len(defects)} possible defects: {counts['found']} found, {counts['SURVIVED']} "
          f"survived, {counts['harmless']} harmless: {100 * counts['found'] // max(judged, 1)} %")
    return bool(defects) and 100 * counts["found"] >= LEAST_FOUND * judged


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--count", type=int, default=60, help="the kernel's mutants; 0 only measures the coverage")
    parser.add_argument("--beside", type=int, help="the mutants from beside.txt; by default half as many")
    parser.add_argument("--files", default="", metavar="PATTERN", help="only the files whose paths match")
    parser.add_argument("--only", default="", metavar="PATTERN", help="only the defects whose names match")
    parser.add_argument("tests", nargs="*", help="suites or tests, in place of those of tests.txt")
    options = parser.parse_args()
    os.environ.setdefault("INBOXD_TEST_ERL_ARGS", "+S 1:1 +SDcpu 1:1 +SDio 2 +P 65536")  # as in tests/run.sh
    lanes = int(os.environ.get("INBOXD_TEST_LANES") or 2 * len(os.sched_getaffinity(0)))
    with Copy(Path(os.environ["INBOXD_TEST_BUILD"]), lanes) as copy:
        sources = [source for path, source in copy.sources.items() if re.search(options.files, path)]
        tests = copy.tests(options.tests or kernel.read_list(ROOT, "tests.txt"))
        if not sources or not tests:
            parser.error("no listed file matches" if tests else "no test of that name")
        reaches = copy.measure(tests)
        inside = [source for source in sources if source.path not in copy.beside]
        beside = [source for source in sources if source.path in copy.beside]
        is_covered = report_coverage(copy, inside or beside, reaches)
        samples = (inside, options.count), (beside, options.count // 2 if options.beside is None else options.beside)
        results = [report_mutants(copy, some, reaches, count, options) for some, count in samples if some and count]
        return 0 if all(results or [is_covered]) and len(reaches) == len(tests) else 1


if __name__ == "__main__":
    sys.exit(main())
