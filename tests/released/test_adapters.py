# SPDX-License-Identifier: MIT
"""The adapters from the packages of each release work with the present daemon.

The applications and their tests are those of the first release with adapters, so no later change can adjust them.
With the present adapters they show that an application which was written for that release keeps working.
"""
import os
import sys
import unittest

import names
from harness import installed, run, shared
from release import built, make, releases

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
IS_QUICK = os.environ.get("INBOXD_TEST_QUICK") == "1"


def with_adapters_of(commit):
    """Returns an installation of the present programs, with the adapters from a release's wheel and archives."""
    def install(prefix):
        packages, python = prefix / "packages", prefix / "share/inboxd/python"
        make(built(commit).source, "adapter-packages", f"B={prefix}/build", f"ADAPTER_PACKAGES={packages}")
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
    """load_tests gives this class the commit of the adapters, or None for the present ones."""
    commit = None

    def passes(self, language):
        folder = built(FIRST).source / "tests/applications"
        if language == "node":
            shared("node-packages", lambda _: run([folder / "../npm.sh", folder / "node"], timeout=None))
        prefix = with_adapters_of(self.commit) if self.commit else installed().directory
        tests = CORE[language] + ([] if IS_QUICK or not self.commit else FRAMEWORKS[language])
        run([sys.executable, "-m", "unittest", "--failfast", *tests], timeout=1800, cwd=folder,
            env={**os.environ, "INBOXD_TEST_PREFIX": str(prefix)})

    def test_python_and_celery(self):
        self.passes("python")

    def test_node_and_nestjs(self):
        self.passes("node")

    def test_php_and_symfony(self):
        self.passes("php")


def load_tests(loader, _tests, _pattern):
    commits = [folder.name for folder in releases() if "variable handshake INBOXD_PROTOCOL" in names.read(folder)]
    assert FIRST in commits
    return unittest.TestSuite(
        loader.loadTestsFromTestCase(type(f"Adapters_{commit or 'present'}", (Adapters, unittest.TestCase),
                                          {"commit": commit})) for commit in commits + ([] if IS_QUICK else [None]))
