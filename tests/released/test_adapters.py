# SPDX-License-Identifier: MIT
"""The adapters from the packages of each release work with the present daemon.

The applications and their tests are those of that release, so no later change can adjust them.  With the present
adapters they show that an application which was written for the release keeps working.
"""
import fcntl
import os
import sys
import unittest

import names
from harness import installed, run, shared
from release import IS_QUICK, has_turn, make, releases, source_of

FIRST = "6c4886f"
# The tests of each library use the whole protocol.  The backlog runs a framework alone and in batches.
CORE = {"python": ["python.test_plain.Plain.test_each_outcome",
                   "python.test_plain.Plain.test_a_message_knows_whether_its_failure_is_final",
                   "python.test_plain.Plain.test_hooks_see_the_commit_and_fail_alone",
                   "python.test_plain.Plain.test_it_refuses_another_connection_and_a_start_by_hand",
                   "test_backlog.Backlog.test_celery"],
        "node": ["node.test_library.Library", "test_backlog.Backlog.test_nestjs"],
        "php": ["php.test_plain", "test_backlog.Backlog.test_symfony"]}
FRAMEWORKS = {"python": ["python.test_celery"], "node": ["node.test_nestjs"], "php": ["php.test_symfony"]}
# These tests compare the wording of errors, which later adapters have changed.
WORDING = {"python.test_plain.Plain.test_hooks_see_the_commit_and_fail_alone", "node.test_library.Library",
           "python.test_plain.Plain.test_it_refuses_another_connection_and_a_start_by_hand"}
CONFORMANCE = "test_real", "test_a_timeout_goes_to_the_schema_of_the_consumer"
# This script runs tests with the harness of a release, but gives them another installation.  Their shared files have a
# directory of their own, because they contain a copy of the adapter.
WITH_PREFIX = """
import os, pathlib, unittest, harness
prefix = pathlib.Path(os.environ["INBOXD_TEST_PREFIX"])
harness.installed = lambda: harness.Build(harness.ROOT, prefix, is_installed=True)
shared = pathlib.Path(os.environ["INBOXD_TEST_SHARED"], f"{prefix.name}-{harness.ROOT.name}")
harness.shared = lambda name, make: harness.made_once(shared / name, make)
unittest.main(None)"""


def with_adapters_of(commit):
    """Returns an installation of the present programs, with the adapters from a release's wheel and archives."""
    def install(prefix):
        packages, python = prefix / "packages", prefix / "share/inboxd/python"
        make(source_of(commit), "adapter-packages", f"B={prefix}/build", f"ADAPTER_PACKAGES={packages}")
        run([sys.executable, "-m", "pip", "install", "--no-index", "--target", python, *packages.glob("*.whl")])
        for pattern, place in ("*.tgz", "share/nodejs/inboxd"), ("*.tar.gz", "share/php/Inboxd"):
            (prefix / place).mkdir(parents=True)
            run(["tar", "-xf", *packages.glob(pattern), "--strip-components=1", "-C", prefix / place])
        (prefix / "lib/python3").mkdir(parents=True)
        (prefix / "lib/python3/dist-packages").symlink_to(python)
        for place in "bin", "sbin", "lib/inboxd":
            (prefix / place).symlink_to(installed().directory / place)
    return shared(f"adapters-{commit}", install)


class Adapters:
    """Runs the tests of the first release with adapters, with its adapters or with the present ones."""
    commit = FIRST
    has_present_adapters = False

    def prefix(self):
        return str(installed().directory if self.has_present_adapters else with_adapters_of(self.commit))

    def passes(self, language):
        folder = source_of(FIRST) / "tests/applications"
        if language == "node":
            shared("node-packages", lambda _: run([folder / "../npm.sh", folder / "node"], timeout=None))
        if self.has_present_adapters:
            tests = [test for test in CORE[language] if test not in WORDING]
        else:
            tests = CORE[language] + ([] if IS_QUICK else FRAMEWORKS[language])
        run([sys.executable, "-m", "unittest", "--failfast", *tests], timeout=1800, cwd=folder,
            env={**os.environ, "INBOXD_TEST_PREFIX": self.prefix()})

    def test_python_and_celery(self):
        self.passes("python")

    def test_node_and_nestjs(self):
        self.passes("node")

    def test_php_and_symfony(self):
        self.passes("php")


class Conformance(Adapters):
    """Runs the tests of conformance of a later release, which also cover real commits and timeouts."""

    def passes(self, language):
        tests = source_of(self.commit) / "tests"
        case = f"conformance.test_libraries.{language.capitalize()}"
        chosen = [f"{case}.{name}" for name in CONFORMANCE] if IS_QUICK or self.has_present_adapters else [case]
        with open(tests.parent / f"{language}.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # A release installs its packages without a lock.
            run([sys.executable, "-c", WITH_PREFIX, *chosen], timeout=1800, cwd=next(tests.glob("**/applications")),
                env={**os.environ, "INBOXD_TEST_PREFIX": self.prefix(), "PYTHONPATH": str(tests)})


def load_tests(_loader, _tests, _pattern):
    commits = [folder.name for folder in releases()
               if "variable handshake INBOXD_PROTOCOL" in names.of_release(folder)]
    assert commits[0] == FIRST
    cases = []
    for commit in commits:
        kind = Adapters if commit == FIRST else Conformance
        case = type(f"{kind.__name__}_{commit}", (kind, unittest.TestCase), {"commit": commit})
        cases += [case] if IS_QUICK else [
            case, type(f"{case.__name__}_with_present_adapters", (case,), {"has_present_adapters": True})]
    tests = [case(name) for case in cases for name in vars(Adapters) if name.startswith("test_")]
    # These tests are slow, so a quick run takes even those of the last release in turn.
    return unittest.TestSuite(test for number, test in enumerate(tests) if has_turn(number))
