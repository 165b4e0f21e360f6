# SPDX-License-Identifier: MIT
"""The present build has every public name of every release, and the internal functions that its programs call.

A release's withdrawn.txt has the exceptions, in paragraphs that begin with their reason as a comment:

    # Why.
    event old -> event new      the name on the right must exist
    json status [].* -> json status .consumers[].*      a star at the end stands for the rest of a name
    function catch_up(*
"""
import collections
import functools
import unittest

import names
from harness import present, shared
from release import releases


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
    if name.startswith("abbreviation "):
        return any(word.startswith(shortest) for shortest in now)
    if name.startswith("json ") and now:  # null does not show a member's type
        return word in now or word == "null" or now == {"null"}
    return word in now


def withdrawn(release):
    """Maps each pattern to the name that replaces it, or to ""."""
    file = release / "withdrawn.txt"
    patterns = {}
    for paragraph in file.read_text().strip().split("\n\n") if file.exists() else ():
        assert paragraph.startswith("# "), f"{file}: no reason stands above\n{paragraph}"
        patterns.update(line.partition(" -> ")[::2] for line in paragraph.splitlines() if not line.startswith("#"))
    return patterns


def find_pattern(name, patterns):
    """Returns the most exact pattern for a name if the build has the replacement that it names, or else None."""
    fitting = [pattern for pattern in patterns if pattern.endswith("*") and name.startswith(pattern[:-1])]
    pattern = name if name in patterns else max(fitting, key=len, default=None)
    if pattern is None or not patterns[pattern]:
        return pattern
    return pattern if is_served(patterns[pattern].replace("*", name[len(pattern) - 1:])) else None


def lost(release):
    return sorted(name for name in names.read(release) if not is_served(name))


class Names(unittest.TestCase):
    def assert_none(self, found, what):
        if found:
            self.fail(f"{what}:\n  " + "\n  ".join(found))

    def test_no_name_of_a_release_is_gone(self):
        for release in releases():
            with self.subTest(release.name):
                patterns = withdrawn(release)
                self.assert_none([name for name in lost(release) if find_pattern(name, patterns) is None],
                                 f"these names of {release.name} are gone or have changed")

    def test_each_withdrawn_name_is_gone(self):
        for release in releases():
            with self.subTest(release.name):
                patterns = withdrawn(release)
                needed = {find_pattern(name, patterns) for name in lost(release)}
                self.assert_none([pattern for pattern in patterns if pattern not in needed],
                                 f"{release.name}/withdrawn.txt does not need these lines")
