#!/usr/bin/python3 -B
# SPDX-License-Identifier: MIT
"""Runs the unittest tests of a folder side by side, or one script, with the harness and a private pair of servers.

The logs stay in BUILD/logs/FOLDER/.  With INBOXD_TEST_ENV=FILE (an env file of tests/servers.sh) it uses servers that
already run.  With INBOXD_TEST_ONLY=WORD only the tests with this word in their names run.  With INBOXD_TEST_SHARE=N
one in N tests runs, and INBOXD_TEST_TURN says which.  With INBOXD_TEST_REPEAT=N each test runs N times.
"""
import argparse
import collections
import contextlib
import copy
import ctypes
import multiprocessing
import multiprocessing.connection
import os
import runpy
import shutil
import signal
import sys
import tempfile
import time
import unittest
from pathlib import Path

import harness

SLOWEST = 20
STOP_SIGNALS = signal.SIGINT, signal.SIGTERM, signal.SIGHUP
PR_SET_PDEATHSIG = 1
Report = collections.namedtuple("Report", "test outcome seconds text")


class Lane(unittest.TestSuite):
    """Runs each test that no other lane has taken yet."""
    _cleanup = False

    def __init__(self, tests, taken):
        super().__init__()
        self.tests, self.taken = tests, taken

    def __iter__(self):
        while True:
            with self.taken.get_lock():
                index = self.taken.value
                self.taken.value += 1
            if index >= len(self.tests):
                return
            yield self.tests[index]


class Result(unittest.TestResult):
    """Sends a Report for each test."""

    def __init__(self, pipe):
        super().__init__()
        self.pipe, self.begun = pipe, time.monotonic()

    def send(self, name):
        failures = [f"--- {test.id()}\n{text}" for test, text in self.errors + self.failures]
        outcome = "passed" if self.wasSuccessful() else "failed"
        if outcome == "passed" and self.skipped:
            outcome = "skipped"
        text = "\n".join(failures or [reason for _, reason in self.skipped])
        if failures:
            text += "".join(f"logs: {directory}\n" for directory in harness.Site.directories)
        harness.Site.directories.clear()
        self.pipe.send(Report(name, outcome, time.monotonic() - self.begun, text))
        self.errors, self.failures, self.skipped, self.unexpectedSuccesses = [], [], [], []
        self.begun = time.monotonic()

    def send_fixtures(self):
        """Reports an error or a skip that has happened between two tests, as in setUpClass."""
        if found := self.errors + self.skipped:
            self.send(found[0][0].id())

    def startTest(self, test):
        self.send_fixtures()
        super().startTest(test)

    def stopTest(self, test):
        super().stopTest(test)
        self.send(test.id())


def run_lane(tests, taken, pipe):
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    with contextlib.suppress(KeyboardInterrupt):
        signal.pthread_sigmask(signal.SIG_UNBLOCK, STOP_SIGNALS)
        Lane(tests, taken).run(Result(pipe)).send_fixtures()


def reports_of(tests, lanes):
    """Runs the tests in lanes, and yields each report as it arrives."""
    context = multiprocessing.get_context("fork")
    taken, processes = context.Value("i"), {}
    try:
        signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)  # Python ignores an exception in the hooks of a fork.
        for _ in range(min(lanes, len(tests))):
            ours, theirs = context.Pipe(duplex=False)
            processes[ours] = context.Process(target=run_lane, args=(tests, taken, theirs))
            processes[ours].start()
            theirs.close()
        signal.pthread_sigmask(signal.SIG_UNBLOCK, STOP_SIGNALS)
        while processes:
            for pipe in multiprocessing.connection.wait(list(processes)):
                try:
                    yield pipe.recv()
                except EOFError:
                    process = processes.pop(pipe)
                    process.join()
                    if process.exitcode:
                        yield Report("a lane", "failed", 0, f"--- a lane has ended with {process.exitcode}")
    finally:
        for process in processes.values():
            process.kill()


def find_tests(folder, names):
    def leaves(suite):
        return [leaf for each in suite for leaf in leaves(each)] if isinstance(suite, unittest.TestSuite) else [suite]
    # Discovery would also import the packages of applications, which change the environment.
    files = sorted([*folder.glob("test_*.py"), *folder.glob("*/test_*.py")])
    modules = [".".join(file.relative_to(folder).with_suffix("").parts) for file in files]
    modules += [name for name in {name.split(".")[0] for name in names} - {*modules}
                if (folder / f"{name}.py").exists()]
    loader = unittest.TestLoader()
    tests = leaves(loader.loadTestsFromNames(modules))
    if loader.errors:
        sys.exit("\n".join(loader.errors))
    for name in names:
        if not any(test.id().startswith(name) for test in tests):
            sys.exit(f"no test begins with {name}; they are named FILE.CLASS.TEST, with the files {' '.join(modules)}")
    tests = [test for test in tests if test.id().startswith(tuple(names) or "") and
             os.environ.get("INBOXD_TEST_ONLY", "") in test.id()]
    share = int(os.environ.get("INBOXD_TEST_SHARE") or 1)
    tests = tests[int(os.environ.get("INBOXD_TEST_TURN") or 0) % share::share]
    return [copy.copy(test) for _ in range(int(os.environ.get("INBOXD_TEST_REPEAT") or 1)) for test in tests]


def run_tests(tests, lanes):
    """Runs the tests, prints their results, and returns the exit code."""
    if not tests:
        sys.exit("no test of that name")
    reports = []
    for report in reports_of(tests, lanes):
        reports.append(report)
        reason = f"\n{report.text}" if report.text else ""
        print(f"[{len(reports)}/{len(tests)}] {report.outcome} {report.test}{reason}", flush=True)
    missing = {test.id() for test in tests} - {report.test for report in reports}
    # unittest calls a skipped class "setUpClass (FILE.CLASS)".
    skipped = tuple(f"{report.test.partition('(')[2][:-1]}." for report in reports if report.outcome == "skipped")
    reports += [Report(name, "failed", 0, f"--- {name}: no result") for name in sorted(missing)
                if not name.startswith(skipped)]
    print("\nthe slowest tests:")
    for report in sorted(reports, key=lambda report: -report.seconds)[:SLOWEST]:
        print(f"{report.seconds:7.1f} s  {report.test}")
    counts = collections.Counter(report.outcome for report in reports)
    if counts["failed"]:
        print("\nwhat failed:", *(report.text for report in reports if report.outcome == "failed"), sep="\n")
    print(f"\n{counts['passed']} passed, {counts['failed']} failed" +
          (f", {counts['skipped']} skipped" if counts["skipped"] else ""))
    return 1 if counts["failed"] else 0


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lanes", type=int, help="tests that run side by side; INBOXD_TEST_LANES, or three for each "
                        "processor", default=os.environ.get("INBOXD_TEST_LANES") or
                        min(3 * len(os.sched_getaffinity(0)), 8))
    parser.add_argument("--set", action="append", default=[], metavar="NAME=VALUE", help="a setting of PostgreSQL")
    parser.add_argument("--plugins", metavar="NAME,...", help="plugins of RabbitMQ")
    parser.add_argument("--no-servers", action="store_true", help="the tests start their own, or need none")
    parser.add_argument("build", type=Path, help="the directory with inboxd, inboxctl and handlers/")
    parser.add_argument("path", type=Path, help="a folder with files test_*.py, or a script")
    parser.add_argument("arguments", nargs=argparse.REMAINDER,
                        help="beginnings of the names of tests, such as test_upgrade.Schema; or the script's arguments")
    options = parser.parse_args()
    if not options.path.exists():
        parser.error(f"there is no folder or script {options.path}")
    if not options.build.is_dir():
        parser.error(f"there is no build {options.build}; run make first")
    if options.path.name.startswith("test_") and options.path.is_file():
        options.path, options.arguments = options.path.parent, options.arguments or [f"{options.path.stem}."]
    return options


@contextlib.contextmanager
def guarded():
    """Sets INBOXD_TEST_SHARED to a new directory.  However this process ends, the directory is removed, and every
    process that has inherited the variable is killed."""
    directory, runner = tempfile.mkdtemp(prefix="inboxd-shared."), os.getpid()
    if (guard := os.fork()) == 0:
        os.setsid()
        while os.getppid() == runner and not Path(directory, "over").exists():
            time.sleep(0.1)
        for _ in range(3):  # a process may fork before it is killed
            for pid in filter(str.isdigit, os.listdir("/proc")):
                with contextlib.suppress(OSError):
                    if f"INBOXD_TEST_SHARED={directory}\0".encode() in Path(f"/proc/{pid}/environ").read_bytes():
                        os.kill(int(pid), signal.SIGKILL)
        shutil.rmtree(directory, ignore_errors=True)
        os._exit(0)
    os.environ["INBOXD_TEST_SHARED"] = directory
    try:
        yield
    finally:
        Path(directory, "over").touch()
        os.waitpid(guard, 0)


def main():
    options = parse_arguments()
    build, path = options.build.resolve(), options.path.resolve()
    folder = path if path.is_dir() else path.parent
    logs = build / "logs" / folder.name
    sys.path.insert(0, str(folder))
    for number in signal.SIGTERM, signal.SIGHUP:
        signal.signal(number, signal.default_int_handler)
    with contextlib.ExitStack() as stack:
        shutil.rmtree(logs, ignore_errors=True)
        logs.mkdir(parents=True)
        os.environ.update(INBOXD_TEST_BUILD=str(build), INBOXD_TEST_DIR=str(logs), PYTHONDONTWRITEBYTECODE="1",
                          INBOXD_TEST_B=str(options.build))  # make compiles again if B is written in another way
        stack.enter_context(guarded())
        if running := os.environ.get("INBOXD_TEST_ENV"):
            harness.Servers(Path(running).parent).use()
        elif not options.no_servers and "--help" not in options.arguments:
            settings = [word for setting in options.set for word in ("--set", setting)]
            settings += ["--plugins", options.plugins] if options.plugins else []
            stack.enter_context(harness.Servers(f"{logs}-servers").running(*settings))
        if path.is_dir():
            return run_tests(find_tests(folder, options.arguments), options.lanes)
        sys.argv[1:] = options.arguments
        runpy.run_path(str(path), run_name="__main__")
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(143)
