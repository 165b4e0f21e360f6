# SPDX-License-Identifier: MIT
"""Compares what an application does under its framework's own worker with what it does under inboxd."""
import dataclasses
import difflib
import os
import pprint
from pathlib import Path

import harness

OWN, REAL, AT_END = SIDES = "own", "real", "at_end"
CACHES = "/var/cache" if os.getuid() == 0 else os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")
CACHE = Path(os.environ.get("INBOXD_TEST_CACHE") or Path(CACHES, "inboxd-test"))


@dataclasses.dataclass(frozen=True)
class Difference:
    """Allows a difference.  The framework's page must contain `documented`, and `holds(observation)` must be true."""
    documented: str
    holds: object


class Framework:
    """Each folder has a subclass in its file framework.py, with the name Subject."""
    page = None  # The page, such as docs/celery.md, explains each difference.
    versions = ()  # The first version is that of a quick run.
    is_slow = False  # A quick run leaves a slow subject out, unless it is named.
    sides = SIDES
    differences = {}  # This maps (side, scenario) to a Difference.

    def observe(self, version, side, wanted):
        """Runs each scenario for whose name `wanted` is true, and returns their observations by name.

        It installs the version below CACHE.  Under the own worker it asserts that each scenario has had its effect.
        """
        raise NotImplementedError

    def judge(self, side, scenario, own, seen):
        """Returns "same", "documented", or else the text of a failure."""
        allowed = self.differences.get((side, scenario))
        if own == seen:
            return "same"
        if allowed and allowed.holds(seen):
            page = " ".join((harness.ROOT / self.page).read_text().split())
            return "documented" if allowed.documented in page else f"{self.page} lacks {allowed.documented!r}"
        own_lines, seen_lines = (pprint.pformat(each, width=116).splitlines() for each in (own, seen))
        return "\n".join(difflib.unified_diff(own_lines, seen_lines, OWN, side, lineterm=""))
