# SPDX-License-Identifier: MIT
"""The present build has every public name of the last release, and the internal functions that its programs call."""
import collections
import functools
import re
import unittest

import breaks
import names
from harness import present, shared
from release import last


@functools.cache
def present_names():
    return names.read(shared("names", lambda directory: names.write(names.collect(present()), directory)))


@functools.cache
def last_words():
    """Maps each present name without its last word to these words."""
    words = collections.defaultdict(set)
    for name in present_names():
        start, _, word = name.rpartition(" ")
        words[start].add(word)
    return words


def is_served(name):
    if name.startswith("internal ") and is_served(name.removeprefix("internal ")):
        return True
    start, _, word = name.rpartition(" ")
    now = last_words().get(start, set())
    if name.startswith("json ") and now:  # null does not show a member's type
        return word in now or word == "null" or now == {"null"}
    return word in now


def find_pattern(name, patterns):
    """Returns the most exact pattern for a name if the build has the replacement that it names, or else None."""
    fitting = [pattern for pattern in patterns if re.fullmatch(".*".join(map(re.escape, pattern.split("*"))), name)]
    pattern = name if name in patterns else max(fitting, key=len, default=None)
    if pattern is None or not patterns[pattern]:
        return pattern
    return pattern if is_served(patterns[pattern].replace("*", name[len(pattern) - 1:])) else None


class Names(unittest.TestCase):
    def assert_none(self, found, what):
        if found:
            self.fail(f"{what}:\n  " + "\n  ".join(found))

    def test_exactly_the_names_in_the_list_of_breaks_are_gone(self):
        patterns = dict(line.partition(" -> ")[::2] for line in breaks.of_kind("name"))
        lost = {name: find_pattern(name, patterns) for name in sorted(names.read(last())) if not is_served(name)}
        self.assert_none([name for name, pattern in lost.items() if pattern is None],
                         "these names are gone or have changed")
        self.assert_none(patterns.keys() - lost.values(), f"{breaks.FILE} does not need these names")
