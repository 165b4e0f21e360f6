# SPDX-License-Identifier: MIT
"""Provides the recordings and the builds of the releases."""
import os
import shutil
import unittest
from pathlib import Path

from harness import ROOT, Build, made_once, run

HERE = Path(__file__).resolve().parent
RECORDINGS = ROOT / "tests/released/recordings"

IS_QUICK = os.environ.get("INBOXD_TEST_QUICK") == "1"
TURN = int(os.environ.get("INBOXD_TEST_TURN") or 0)
# Quick runs with so many successive values of INBOXD_TEST_TURN cover all tests of the older releases.
TURNS = 4
# Later releases record only what is new in them.
LAST_WHOLE = RECORDINGS / "4996dae"


def releases():
    """Returns the folders of the releases, the oldest first.  A folder's name is its commit.

    Its file `position` has the number of commits up to that one, so the order is known without the history.
    """
    return sorted(RECORDINGS.iterdir(), key=position)


def position(folder):
    return int((folder / "position").read_text())


def is_whole(folder):
    return position(folder) <= position(LAST_WHOLE)


def extended_by(folder):
    """Returns the earlier folders whose content this one does not repeat."""
    return [each for each in releases() if position(LAST_WHOLE) <= position(each) < position(folder)]


def adds_migration(folder, number):
    """Returns whether the folder is to have the rows that this migration has introduced."""
    return not any(git("ls-tree", "--name-only", each.name, "sql/migrations/").stdout.count(f"/{number:04}_")
                   for each in extended_by(folder))


def has_turn(number):
    """Returns whether this run has the part with this number, among parts that quick runs take in turn."""
    return not IS_QUICK or number % TURNS == TURN % TURNS


def may_build(commit):
    """A quick run builds the last release, and older ones in turn.  Some tests need the first two together."""
    older = [folder.name for folder in releases()[:-1]]
    return commit not in older or has_turn(max(older.index(commit), 1))


def git(*arguments, **options):
    return run(["git", "-C", ROOT, *arguments], **options)


def make(source, *arguments):
    # The variables of the calling make, such as VARIANT, must not reach the make of a release.
    env = {name: value for name, value in os.environ.items() if name in ("PATH", "HOME", "TMPDIR", "PKG_CONFIG_PATH")}
    run(["make", "-C", source, *arguments], env=env, timeout=None)


def extract(commit, directory):
    """Writes the files of a commit into a directory.  Skips the test if the history lacks the commit."""
    if not shutil.which("git") or git("cat-file", "-e", commit, status=None).returncode:
        raise unittest.SkipTest(f"it uses the release {commit}, and needs a git clone with the whole history")
    run(["tar", "-x", "-C", directory], input=git("archive", commit, text=False).stdout, text=False)


def source_of(commit):
    """Returns a directory with the files of a commit, for tests that need no build."""
    return made_once(ROOT / "build/released" / f"{commit}-source", lambda source: extract(commit, source))


def built(commit):
    """Returns the build of a commit, made once in build/released/COMMIT/.  Skips the test if it may not be built."""
    def build(source):
        extract(commit, source)
        # Optimising would take longer than the tests that use it.
        make(source, f"-j{len(os.sched_getaffinity(0))}", "CFLAGS=-O0 -g0 -U_FORTIFY_SOURCE", "all")
    if not may_build(commit):
        raise unittest.SkipTest(f"it builds the release {commit}, which has another INBOXD_TEST_TURN")
    source = made_once(ROOT / "build/released" / commit, build)
    return Build(source, source / "build/release")
