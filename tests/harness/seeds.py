# SPDX-License-Identifier: MIT
"""Chooses the cases of a generated test by the variables SEED and COUNT."""
import os


def seeds(usual_count: int) -> range:
    count = int(os.environ.get("COUNT") or usual_count)
    first = int(os.environ.get("SEED") or 0) * count
    return range(first, first + count)
