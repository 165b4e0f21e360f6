# SPDX-License-Identifier: MIT
"""Tests the statistics of `make bench`."""
import random
import runpy
import unittest

from harness import ROOT

interval = runpy.run_path(str(ROOT / "tests/speed/bench/intervals.py"))["interval"]


class Intervals(unittest.TestCase):
    def test_an_interval_contains_the_true_ratio_as_often_as_it_says(self):
        chance = random.Random(1)
        for pairs in 6, 11, 25:
            found = [interval([0.8 * chance.lognormvariate(0, chance.choice([0.05, 0.05, 0.5])) for _ in range(pairs)])
                     for _ in range(1000)]
            self.assertIn(sum(each.low <= 0.8 <= each.high for each in found), range(935, 985))

    def test_a_verdict_needs_the_whole_interval(self):
        ratios = [1.1, 1.2, 1.3, 1.4, 1.5, 1.6]
        self.assertEqual([interval(ratios).verdict(target, is_upper_limit) for target in (1, 1.2, 2)
                          for is_upper_limit in (False, True)],
                         ["met", "missed", "undecided", "undecided", "missed", "met"])
        self.assertEqual(interval(ratios[:5]).verdict(1, False), "undecided")
