# SPDX-License-Identifier: MIT
"""Defines a row of the benchmark, and keeps the list of all."""
import dataclasses
from collections.abc import Callable

from meters import Cost

Measure = Callable[[int], tuple[Cost, Cost]]


@dataclasses.dataclass
class Row:
    """`measure` gets a size, and returns the cost of the feature and that of its yardstick."""
    name: str
    yardstick: str
    unit: str
    size: int
    measure: Measure
    limit: float = 10


ROWS: list[Row] = []


def row(name: str, yardstick: str, unit: str, size: int, limit: float = 10) -> Callable[[Measure], Measure]:
    def add(measure: Measure) -> Measure:
        ROWS.append(Row(name, yardstick, unit, size, measure, limit))
        return measure
    return add
