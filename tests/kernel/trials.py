# SPDX-License-Identifier: MIT
"""Builds a copy of the sources with counters in the kernel, runs single tests on it, and says what each has reached.

clang's counters live in a file that all processes of a test have mapped, so those of a killed process count, too.
"""
import bisect
import concurrent.futures
import contextlib
import filecmp
import json
import os
import re
import shutil
import subprocess
import threading
import time
from typing import NamedTuple

import kernel
from harness import ROOT, Servers
from harness.servers import connect, postgres_program, query

B = "build/kernel"
COPIED = "Makefile", "src/**/*", "sql/**/*", "conf/**/*", "docs/*", "tests/**/*"
PROGRAMS = "tests/unit", "tests/integration", "faults/tests/faults"


class Test(NamedTuple):
    name: str
    program: str


class Reach(NamedTuple):
    """Says what a test has done.  Conditions and segments are dictionaries by path."""
    seconds: float
    conditions: dict  # Each (start, end) has the set of values that it has had.
    segments: dict  # These are sorted pairs of a position, and whether the code from there on has run.
    sql_functions: set

    def has_run(self, path, position):
        segments = self.segments.get(path, [])
        index = bisect.bisect(segments, (position, True))
        return index > 0 and segments[index - 1][1]


def output_of(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


class Copy(contextlib.ExitStack):
    """A copy of the sources in `directory`, with its build and a pair of servers for each lane."""

    def __init__(self, directory, lanes):
        super().__init__()
        self.directory, self.root = directory, directory / "copy"
        self.build = self.root / B
        self.lanes = [None] * lanes
        self.template = 1  # The lanes migrate their databases again when this number changes.
        self.synchronize()
        self.beside = kernel.sources(self.root, "beside.txt")
        self.sources = kernel.sources(self.root) | self.beside
        if (made := self.make("check-programs")).returncode != 0:
            raise SystemExit(made.stdout)

    def synchronize(self):
        """Unchanged files keep their times, so that make does not build them again."""
        def files(root):
            return {path.relative_to(root) for name in COPIED for path in root.glob(name) if path.is_file()}
        for name in files(self.root) - files(ROOT):
            (self.root / name).unlink()
        for name in files(ROOT):
            if not (self.root / name).exists() or not filecmp.cmp(ROOT / name, self.root / name, shallow=False):
                (self.root / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(ROOT / name, self.root / name)

    def make(self, *goals):
        return subprocess.run(
            ["make", "-r", f"-j{os.cpu_count()}", "VARIANT=kernel", f"B={B}", "WERROR=",
             f"CC={os.environ.get('CLANG', 'clang-22')}", *goals],
            cwd=self.root, env=os.environ | {"MAKEFLAGS": ""}, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def tests(self, names):
        return [Test(name, program) for program in PROGRAMS for name in output_of(
            self.build / program, "--list", *names, env=os.environ | {
                "INBOXD_TEST_SOURCES": str(self.root / "tests"), "INBOXD_TEST_KERNEL": " ".join(names),
                "INBOXD_TEST_SLOW": "skip", "LLVM_PROFILE_FILE": os.devnull}).split()]

    # ---- running

    def servers_of(self, lane):
        """Returns the variables of a lane's servers, which start when a test first needs them."""
        if self.lanes[lane] is None:
            servers = Servers(self.directory / f"lane-{lane}")
            self.callback(servers.control, "stop")
            servers.control("start", "--owner", str(os.getpid()), "--set", "track_functions=all")
            self.lanes[lane] = servers.variables()
        return self.lanes[lane]

    def run(self, lane, test, profile=os.devnull, limit_s=None, is_over=lambda: False):
        """Returns the seconds that a test took, and its output if it has failed or exceeded the limit."""
        place, build = self.directory / f"run-{lane}", (self.build / test.program).parents[1]
        shutil.rmtree(place, ignore_errors=True)
        place.mkdir()
        variables = {
            **os.environ, **(self.servers_of(lane) if test.program != "tests/unit" else {}),
            "PATH": f"{postgres_program('psql').parent}:{os.environ['PATH']}", "LLVM_PROFILE_FILE": profile,
            "INBOXD_TEST_SOURCES": self.root / "tests", "INBOXD_TEST_BUILD": build, "INBOXD_TEST_DIR": place,
            "INBOXD_TEST_HANDLERS": build / "tests/handlers", "INBOXD_TEST_SHIPPED": self.build,
            "INBOXD_TEST_SLOW": "all", "INBOXD_TEST_TEMPLATE": str(self.template)}
        begun = time.monotonic()
        with open(place / "output", "w+", errors="replace") as output, subprocess.Popen(
                [self.build / test.program, test.name], cwd=self.root, env=variables, stdin=subprocess.DEVNULL,
                stdout=output, stderr=output, start_new_session=True) as process:
            while process.poll() is None and not is_over() and time.monotonic() < begun + (limit_s or 1e9):
                time.sleep(0.01)
            ending = "" if process.poll() is not None else "it did not end in time"
            process.terminate()
            output.seek(0)
            return time.monotonic() - begun, process.wait() != 0 and f"{output.read()}{ending}\n"

    def in_lanes(self, tests, work):
        """Calls work(lane, test, is_over) for the tests in their order, until it returns something.  Returns that."""
        waiting, results, over = iter(tests), [], threading.Event()

        def serve(lane):
            for test in waiting:
                if over.is_set():
                    break
                if result := work(lane, test, over.is_set):
                    results.append(result)
                    over.set()
        with concurrent.futures.ThreadPoolExecutor(len(self.lanes)) as pool:
            try:
                list(pool.map(serve, range(len(self.lanes))))
            finally:
                over.set()
        return results[0] if results else None

    # ---- counting

    def measure(self, tests):
        """Runs the tests, and returns the Reach of each that has passed."""
        reaches = {}

        def work(lane, test, is_over):
            profiles = self.directory / f"profiles-{lane}"
            shutil.rmtree(profiles, ignore_errors=True)
            profiles.mkdir()
            profiles.chmod(0o777)  # Some tests run the daemon as another user.
            seconds, failure = self.run(lane, test, f"{profiles}/%m%c.profraw", is_over=is_over)
            if failure:
                print(f"--- {test.name} fails without a defect\n{failure}", flush=True)
                return
            reaches[test] = Reach(seconds, *self.read_profiles(profiles), self.called_functions(lane, test))
        self.in_lanes(tests[::-1], work)
        return reaches

    def called_functions(self, lane, test):
        with contextlib.suppress(Exception):  # The test may have left its server stopped.
            if test.program != "tests/unit":
                with contextlib.closing(connect(self.lanes[lane]["INBOXD_TEST_ADMIN_CONNINFO"])) as connection:
                    return {name for name, in query(connection, "SELECT funcname FROM pg_stat_user_functions")}
        return set()

    def read_profiles(self, profiles):
        output_of("llvm-profdata-22", "merge", "-o", profiles / "all", *profiles.glob("*.profraw"))
        report = json.loads(output_of("llvm-cov-22", "export", "--skip-expansions", "--skip-functions",
                                      "--num-threads=1", f"--instr-profile={profiles}/all", self.build / "inboxd"))
        conditions, segments = {}, {}
        for file in report["data"][0]["files"]:
            if not (source := self.sources.get(os.path.relpath(file["filename"], self.root))):
                continue
            segments[source.path] = [(source.position(line, column), is_count(count))
                                     for line, column, count, *_ in file["segments"]]
            found = conditions[source.path] = {}
            for line, column, last_line, last_column, if_true, if_false, in_macro, *_ in file["branches"]:
                if not in_macro:
                    span = source.position(line, column), source.position(last_line, last_column)
                    found[span] = {value for value, count in ((True, if_true), (False, if_false)) if is_count(count)}
        return conditions, segments


def is_count(count):
    """clang derives some counts as differences, which are negative after a fork."""
    return 0 < count < 1 << 62


def is_label(source, span):
    """clang lists each label of a switch as a condition, and the switch itself if it has no default."""
    start = span[0]
    return re.match(r"case |default\b", source.code[start:start + 8]) or source.code.endswith("switch (", 0, start)
