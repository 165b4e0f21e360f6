# SPDX-License-Identifier: MIT
"""Provides the programs that are tested, and other files that are made once for all tests."""
import dataclasses
import fcntl
import os
import shutil
from pathlib import Path

from .processes import run

ROOT = Path(__file__).resolve().parents[2]


@dataclasses.dataclass(frozen=True)
class Build:
    """A build has the programs of one commit.

    `directory` is where make has built them, or the PREFIX of an installation.
    """
    source: Path
    directory: Path
    is_installed: bool = False

    @property
    def inboxd(self):
        return self.directory / ("sbin/inboxd" if self.is_installed else "inboxd")

    @property
    def inboxctl(self):
        return self.directory / ("bin/inboxctl" if self.is_installed else "inboxctl")

    @property
    def handlers(self):
        return self.directory / ("lib/inboxd/handlers" if self.is_installed else "handlers")


def made_once(directory, make):
    """Returns a directory that make(directory) has filled.  Processes that ask meanwhile wait for the first one."""
    directory.parent.mkdir(parents=True, exist_ok=True)
    with open(f"{directory}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (directory / ".whole").exists():
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir(mode=0o755)
            make(directory)
            (directory / ".whole").touch()
    return directory


def shared(name, make):
    """Calls made_once for a directory outside the checkout, which is removed after the last test."""
    return made_once(Path(os.environ["INBOXD_TEST_SHARED"], name), make)


def present():
    """Returns the build that is tested."""
    return Build(ROOT, Path(os.environ["INBOXD_TEST_BUILD"]))


def installed():
    """Returns the tested build after `make install`, or the Debian package that INBOXD_TEST_DEB names."""
    def install(root):
        if package := os.environ.get("INBOXD_TEST_DEB"):
            run(["dpkg-deb", "--extract", package, root])
        else:
            run(["make", "-C", ROOT, "install", f"B={os.environ['INBOXD_TEST_B']}", f"DESTDIR={root}", "LOWDOWN=none"],
                timeout=None)
    return Build(ROOT, next(shared("installed", install).glob("**/sbin/inboxd")).parents[1], is_installed=True)
