# SPDX-License-Identifier: MIT
"""The adapters from the packages of the last release work with the present daemon.

The applications and their tests are those of that release, so no later change can adjust them.  With the present
adapters they show that an application which was written for the release keeps working.
"""
import fcntl
import os
import sys
import unittest

import breaks
from harness import installed, run, shared
from release import IS_QUICK, has_turn, make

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


def with_released_adapters():
    """Returns an installation of the present programs, with the adapters from the release's packages."""
    def install(prefix):
        packages, python = prefix / "packages", prefix / "share/inboxd/python"
        make(breaks.source(), "adapter-packages", f"B={prefix}/build", f"ADAPTER_PACKAGES={packages}")
        run([sys.executable, "-m", "pip", "install", "--no-index", "--target", python, *packages.glob("*.whl")])
        for pattern, place in ("*.tgz", "share/nodejs/inboxd"), ("*.tar.gz", "share/php/Inboxd"):
            (prefix / place).mkdir(parents=True)
            run(["tar", "-xf", *packages.glob(pattern), "--strip-components=1", "-C", prefix / place])
        (prefix / "lib/python3").mkdir(parents=True)
        (prefix / "lib/python3/dist-packages").symlink_to(python)
        for place in "bin", "sbin", "lib/inboxd":
            (prefix / place).symlink_to(installed().directory / place)
    return shared("adapters", install)


class Adapters(unittest.TestCase):
    """Runs the release's tests of conformance."""
    has_present_adapters = False

    def passes(self, language):
        tests = breaks.source() / "tests"
        prefix = installed().directory if self.has_present_adapters else with_released_adapters()
        case = f"conformance.test_libraries.{language}"
        chosen = [f"{case}.{name}" for name in CONFORMANCE] if IS_QUICK or self.has_present_adapters else [case]
        with open(tests.parent / f"{language}.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)  # A release installs its packages without a lock.
            run([sys.executable, "-c", WITH_PREFIX, *chosen], timeout=1800, cwd=tests / "clients/applications",
                env={**os.environ, "INBOXD_TEST_PREFIX": str(prefix), "PYTHONPATH": str(tests)})

    def test_python(self):
        self.passes("Python")

    def test_node(self):
        self.passes("Node")

    def test_php(self):
        self.passes("Php")


class PresentAdapters(Adapters):
    has_present_adapters = True


def load_tests(_loader, suite, _pattern):
    """These tests are slow, so a quick run takes them in turn."""
    tests = [test for case in suite for test in case]
    return unittest.TestSuite(test for number, test in enumerate(tests) if has_turn(number))
