# SPDX-License-Identifier: MIT
"""Runs histories of messages, operators and configurations against inboxd, and checks them by a reference model."""
import argparse
import collections
import dataclasses
import multiprocessing
import multiprocessing.util
import os
import signal
import sys
import textwrap
import time
import traceback
from pathlib import Path

import yaml

import model
import model_endings
import model_history
import model_waiting
import steps as language
from configuration import consumer_of
from driver import Driver, new_site
from generate import ENDINGS, Generator
from shrink import shrink
from steps import Settings, Step, parse, text_of

PROGRESS_S = 60
ENDINGS_EVERY = 6  # one in so many seeds brings along a seed of the endings
RULES = model.RULES + model_history.RULES + model_waiting.RULES + model_endings.RULES


@dataclasses.dataclass
class Result:
    name: str
    steps: list[Step]
    violations: dict[str, model.Violation]  # only the first violation of each rule is kept
    timeline: str
    seconds: float


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, epilog=language.__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=0, help=f"the first seed (0); endings begin at {ENDINGS}")
    parser.add_argument("--count", type=int, default=1, help="the number of seeds (1)")
    parser.add_argument("--every", type=int, default=1, metavar="N", help="only every Nth seed; 3 gives the themes (1)")
    parser.add_argument("--fixed", action="store_true", help="also run the histories of fixed.txt")
    parser.add_argument("--only", action="append", metavar="SEED|STEPS", help="run only this history; may be repeated")
    parser.add_argument("--rule", action="append", choices=[rule.__name__ for rule in RULES], metavar="NAME",
                        help="check only this rule of the model; may be repeated")
    parser.add_argument("--length", type=int, default=20, help="generated steps in a history, at most (20)")
    parser.add_argument("--keep-going", action="store_true", help="go on after violations, and group them by rule")
    parser.add_argument("--examples", type=int, default=1, help="the number of histories shown for each rule (1)")
    parser.add_argument("--shrink", type=int, default=240, metavar="SECONDS", help="for each that is shown (240)")
    # With more lanes, a program may need longer to start than its handler_timeout allows.
    parser.add_argument("--lanes", type=int, default=min(6 * len(os.sched_getaffinity(0)), 48),
                        help="histories that run side by side (six for each processor)")
    return parser.parse_args()


class Lane:
    """Does the work of one process of the pool."""
    site = None

    @classmethod
    def begin(cls, options: argparse.Namespace, must_stop) -> None:
        cls.options, cls.must_stop = options, must_stop
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        # Linux shares the processors among sessions.  In one session, all lanes would get as much as one daemon.
        os.setsid()

    @classmethod
    def run(cls, name: str, source: int | list[Step]) -> Result:
        begun = time.monotonic()
        if not cls.site:
            cls.site = new_site()
            multiprocessing.util.Finalize(None, cls.site.close, exitpriority=0)
        with Driver(cls.site) as driver:
            try:
                for each in Generator(source).steps(driver, cls.options.length) if isinstance(source, int) else source:
                    driver.run(each)
                driver.finish()
                violations = model.check(driver.record, RULES, cls.options.rule)
            except Exception:
                violations = {"each_step_works": model.Violation(traceback.format_exc())}
        timeline = driver.record.timeline() + "".join(f"log: {file.name}\n" for file in driver.logs)
        return Result(name, driver.record.steps, violations, timeline, time.monotonic() - begun)

    @classmethod
    def check(cls, task: tuple[str, int | list[Step]]) -> Result | None:
        if cls.must_stop.is_set():
            return None
        result = cls.run(*task)
        Path(os.environ["INBOXD_TEST_DIR"], f"{result.name.replace(' ', '-')}.txt").write_text(result.timeline)
        if result.violations and not cls.options.keep_going:
            cls.must_stop.set()
        return result

    @classmethod
    def explain(cls, finding: tuple[str, Result]) -> str:
        rule, result = finding

        def fails(steps: list[Step]) -> bool:
            nonlocal result
            if rule in (smaller := cls.run(result.name, steps)).violations:
                result = smaller
            return result is smaller
        shrink(result.steps, result.violations[rule].numbers, fails, cls.options.shrink)
        consumer = consumer_of(Settings(**result.steps[0].fields), "payments", "http://127.0.0.1:PORT/")
        return (f"--- {result.name}: {rule}: {result.violations[rule].text}\n" +
                textwrap.indent(yaml.dump(consumer, default_flow_style=True, width=100) + result.timeline, "    ") +
                f"    repeat: make check-histories HISTORY='{text_of(result.steps)}'\n")


def tasks_of(options: argparse.Namespace) -> list[tuple[str, int | list[Step]]]:
    if options.only:
        return [(f"seed {text}", int(text)) if text.isdigit() else (f"history {number}", parse(text))
                for number, text in enumerate(options.only, 1)]
    paragraphs = Path(__file__).with_name("fixed.txt").read_text().split("\n\n") if options.fixed else []
    seeds = list(range(options.seed, 2**63, options.every)[:options.count])
    seeds += [ENDINGS + seed // ENDINGS_EVERY for seed in seeds if seed < ENDINGS and seed % ENDINGS_EVERY == 0]
    return ([(f"fixed {number}", steps) for number, steps in enumerate(filter(None, map(parse, paragraphs)), 1)] +
            [(f"seed {seed}", seed) for seed in seeds])


def check_all(pool, options: argparse.Namespace) -> list[Result]:
    results, progress_at = [], time.monotonic() + PROGRESS_S
    for result in filter(None, pool.imap_unordered(Lane.check, tasks_of(options))):
        results.append(result)
        for rule, violation in result.violations.items():
            print(f"{result.name}: {rule}: {violation.text}", flush=True)
        if result.violations:
            print(f"{result.name}: steps: {text_of(result.steps)}", flush=True)
        if options.only or (result.violations and not options.keep_going):
            print(result.timeline, flush=True)
        if time.monotonic() > progress_at:
            progress_at += PROGRESS_S
            print(f"{len(results)} histories so far", flush=True)
    return results


def print_findings(pool, options: argparse.Namespace, results: list[Result]) -> None:
    """Shrinks and prints the shortest histories that violate each rule."""
    groups = collections.defaultdict(list)
    for result in sorted(results, key=lambda result: len(result.steps)):
        for rule in result.violations:
            groups[rule].append(result)
    for rule, group in groups.items():
        print(f"=== {rule}: {len(group)} ({', '.join(result.name for result in group[:10])})", flush=True)
    shown = [(rule, result) for rule, group in groups.items() for result in group[:options.examples]]
    for report in pool.imap_unordered(Lane.explain, shown if options.keep_going else shown[:1]):
        print(report, flush=True)


def main() -> int:
    options, begun = parse_arguments(), time.monotonic()
    with multiprocessing.Pool(options.lanes, Lane.begin, (options, multiprocessing.Event())) as pool:
        results = check_all(pool, options)
        seconds = time.monotonic() - begun
        print_findings(pool, options, results)
        pool.close()
        pool.join()
    slowest = sorted(results, key=lambda result: -result.seconds)[:5]
    print("the slowest:", ", ".join(f"{result.name} ({result.seconds:.0f} s)" for result in slowest))
    failed = sum(bool(result.violations) for result in results)
    print(f"{len(results)} histories in {seconds:.0f} s, {failed} violate a rule")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
