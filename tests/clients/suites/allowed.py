# SPDX-License-Identifier: MIT
"""Lists the differences that are allowed.  Each comes from the address, or from inboxd's own session."""
import re
from typing import NamedTuple, Optional


class Allowed(NamedTuple):
    unit: str
    lines: str  # Each removed (-) and added (+) line of the difference must match this regular expression.
    reason: str


ALLOWED: list[Allowed] = []


def reason_for(unit: str, difference: list[str]) -> Optional[str]:
    """Returns why a unified diff is allowed, or None."""
    changed = [line for line in difference if line.startswith(("-", "+"))]
    for allowed in ALLOWED:
        if allowed.unit == unit and all(re.fullmatch(allowed.lines, line) for line in changed):
            return allowed.reason
    return None
