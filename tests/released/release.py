# SPDX-License-Identifier: MIT
"""Provides the recordings and the builds of the releases."""
import hashlib
import io
import os
import shutil
import tarfile
import unittest
from pathlib import Path

from harness import ROOT, Build, made_once, run

HERE = Path(__file__).resolve().parent
RECORDINGS = ROOT / "tests/released/recordings"
ARCHIVE = "stored.tar.xz"

IS_QUICK = os.environ.get("INBOXD_TEST_QUICK") == "1"
TURN = int(os.environ.get("INBOXD_TEST_TURN") or 0)
# Quick runs with so many successive values of INBOXD_TEST_TURN cover all tests of the older releases.
TURNS = 4


def releases():
    """Returns the folders of the releases, the oldest first.  A folder's name is its commit.

    Its file `position` has the number of commits up to that one, so the order is known without the history.
    """
    return sorted(RECORDINGS.iterdir(), key=position)


def position(folder):
    return int((folder / "position").read_text())


def last():
    """Returns the folder of the last release.  Only this one has programs, configurations and names."""
    return releases()[-1]


def pack(directory, folder):
    """Writes the files of a directory as the stored data of a release.  The same files give the same archive."""
    with tarfile.open(folder / ARCHIVE, "w:xz", preset=9) as archive:
        for file in sorted(filter(Path.is_file, directory.rglob("*"))):
            entry = tarfile.TarInfo(str(file.relative_to(directory)))
            entry.size = file.stat().st_size
            archive.addfile(entry, io.BytesIO(file.read_bytes()))


def unpacked(folder):
    """Returns a directory with the stored data of a release.  It has the same name as the folder."""
    digest = hashlib.sha256((folder / ARCHIVE).read_bytes()).hexdigest()[:8]
    return made_once(ROOT / "build/released" / f"stored-{digest}" / folder.name,
                     lambda directory: run(["tar", "-xmf", folder / ARCHIVE, "--no-same-owner", "-C", directory]))


def has_turn(number):
    """Returns whether this run has the part with this number, among parts that quick runs take in turn."""
    return not IS_QUICK or number % TURNS == TURN % TURNS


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


def built(commit):
    """Returns the build of a commit, made once in build/released/COMMIT/."""
    def build(source):
        extract(commit, source)
        # Optimising would take longer than the tests that use it.
        make(source, f"-j{len(os.sched_getaffinity(0))}", "CFLAGS=-O0 -g0 -U_FORTIFY_SOURCE", "all")
    source = made_once(ROOT / "build/released" / commit, build)
    return Build(source, source / "build/release")
