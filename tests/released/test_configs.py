# SPDX-License-Identifier: MIT
"""The configurations of the last release are accepted, and mean what they meant."""
import fnmatch
import unittest

import breaks
import configs
import names
from harness import present
from release import last


def values(value, path=""):
    """Maps "consumers.a.batch.max" to its text.  A text and its list are the same, and empty ones are left out."""
    if isinstance(value, list) and all(isinstance(item, str) for item in value):
        value = " | ".join(value)
    if isinstance(value, str):
        return {path: value} if value not in ("", "null") else {}
    if isinstance(value, list):
        inner = {f"{path}.{i}": item for i, item in enumerate(value)}
    else:
        inner = {f"{path}.{name}".lstrip("."): item for name, item in value.items()}
    return {name: text for inner_path, item in inner.items() for name, text in values(item, inner_path).items()}


def written(config):
    return {name: text for file in configs.files(config)
            for name, text in values(configs.load(file.read_text())).items()}


def changes(config):
    """Lists the options of a configuration that have another value, unless an upgrade step has edited them.

    Each has a description, and says whether the configuration leaves it to its default.
    """
    upgraded = breaks.recording() / "configs" / config.name
    before, after = written(config), written(upgraded)
    new = values(configs.load(configs.printed(present(), upgraded)))
    for option, value in values(configs.load((config / "printed.yaml").read_text())).items():
        if new.get(option) != value and before.get(option) == after.get(option):
            yield option, f"{config.name}: {option}: was {value}, is {new.get(option)}", option not in before


class Configs(unittest.TestCase):
    maxDiff = None

    def test_they_use_all_options_of_the_release(self):
        self.assertEqual(configs.unused(last(), names.read(last())), [])

    def test_the_release_has_accepted_them_as_they_are(self):
        for config in configs.of(last()):
            with self.subTest(config.name), open(config / "printed.yaml") as printed:
                self.assertEqual(printed.readline(), configs.first_line(config),
                                 f"run `make release-record COMMIT={last().name}`")

    def test_they_are_accepted_and_only_the_defaults_in_the_list_of_breaks_have_changed(self):
        patterns, needed = breaks.of_kind("default"), set()
        for config in configs.of(last()):
            with self.subTest(config.name):
                unexcused = []
                for option, description, is_default in changes(config):
                    fitting = {pattern for pattern in patterns if is_default and fnmatch.fnmatchcase(option, pattern)}
                    needed |= fitting
                    unexcused += [] if fitting else [description]
                self.assertEqual(unexcused, [])
        self.assertEqual(set(patterns) - needed, set(), f"{breaks.FILE} does not need these defaults")
