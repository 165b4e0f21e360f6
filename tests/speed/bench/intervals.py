# SPDX-License-Identifier: MIT
"""Estimates a ratio from pairs of measurements, and judges it against a target."""
import math
import statistics
from typing import NamedTuple


class Interval(NamedTuple):
    low: float
    value: float
    high: float

    def verdict(self, target: float, is_upper_limit: bool) -> str:
        if self.low < target < self.high:
            return "undecided"
        return "met" if (self.high <= target if is_upper_limit else self.low >= target) else "missed"


def interval(ratios: list[float], confidence: float = 0.95) -> Interval:
    """Returns the Hodges-Lehmann estimate of the logarithms, with the interval of Wilcoxon's signed-rank test.  One
    disturbed pair hardly moves these.  Too few pairs give an interval without limits."""
    logs = [math.log(ratio) for ratio in ratios]
    means = sorted((a + b) / 2 for i, a in enumerate(logs) for b in logs[i:])
    ways = [1] + [0] * len(means)  # ways[s] counts the sets of ranks whose sum is s.
    for rank in range(1, len(logs) + 1):
        for total in range(len(means), rank - 1, -1):
            ways[total] += ways[total - rank]
    outside, room = -1, (1 - confidence) / 2 * 2 ** len(logs)
    while (room := room - ways[outside + 1]) >= 0:
        outside += 1
    value = math.exp(statistics.median(means))
    if outside < 0:
        return Interval(0, value, math.inf)
    return Interval(math.exp(means[outside]), value, math.exp(means[-1 - outside]))
