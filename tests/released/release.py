# SPDX-License-Identifier: MIT
"""Provides the recordings and the builds of the releases."""
import os
import shutil
import unittest
from pathlib import Path

from harness import ROOT, Build, made_once, run

HERE = Path(__file__).resolve().parent
RECORDINGS = ROOT / "tests/released/recordings"


def releases():
    """Returns the folders of the releases, the oldest first.  A folder's name is its commit.

    Its file `position` has the number of commits up to that one, so the order is known without the history.
    """
    return sorted(RECORDINGS.iterdir(), key=lambda folder: int((folder / "position").read_text()))


def git(*arguments, **options):
    return run(["git", "-C", ROOT, *arguments], **options)


def make(source, *arguments):
    # The variables of the calling make, such as VARIANT, must not reach the make of a release.
    env = {name: value for name, value in os.environ.items() if name in ("PATH", "HOME", "TMPDIR", "PKG_CONFIG_PATH")}
    run(["make", "-C", source, *arguments], env=env, timeout=None)


def built(commit):
    """Returns the build of a commit, made once in build/released/COMMIT/.  Skips the test if the history lacks it."""
    def build(source):
        if not shutil.which("git") or git("cat-file", "-e", commit, status=None).returncode:
            raise unittest.SkipTest(f"it builds the release {commit}, and needs a git clone with the whole history")
        run(["tar", "-x", "-C", source], input=git("archive", commit, text=False).stdout, text=False)
        # Optimising would take longer than the tests that use it.
        make(source, f"-j{len(os.sched_getaffinity(0))}", "CFLAGS=-O0 -g0 -U_FORTIFY_SOURCE", "all")
    source = made_once(ROOT / "build/released" / commit, build)
    return Build(source, source / "build/release")
