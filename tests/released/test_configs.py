# SPDX-License-Identifier: MIT
"""The configurations of all releases are accepted, and mean what they meant."""
import fnmatch
import unittest

import configs
import names
from harness import present
from release import releases

# These defaults have changed.  The table has the reason for each release, configuration and option.
CHANGED = {
    ("*", "*", "consumers.*.batch.max"): "a batch changes the results of some programs, so exec has none by default",
    ("*", "*", "consumers.*.breaker.failures"): "invalid messages must not stop the others",
    ("*", "*", "consumers.*.delivery_limit"): "a policy may set a lower one, so it is read or assumed to be low",
    ("*", "*", "consumers.*.topology.type"): "a new queue gets the default of its virtual host; a classic one opens",
    ("*", "*", "database*.schema"): "without the option, the database says which schema has the inbox",
    ("6a8179b", "*", "consumers.*.identity"): "it is printed only where it is set",
    ("6a8179b", "least", "consumers.computed.prefetch"): "d704742 holds at least 64 messages for each worker",
}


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


def is_excused(release, config, option):
    """Returns whether CHANGED names the option, and the configuration leaves it to its default."""
    written = {name for file in configs.files(config) for name in values(configs.load(file.read_text()))}
    return option not in written and any(
        all(map(fnmatch.fnmatchcase, (release.name, config.name, option), patterns)) for patterns in CHANGED)


class Configs(unittest.TestCase):
    maxDiff = None

    def test_they_use_all_options_of_their_release(self):
        for release in releases():
            with self.subTest(release.name):
                self.assertEqual(configs.unused(release, names.read(release)), [])

    def test_their_release_has_accepted_them_as_they_are(self):
        for release in releases():
            for config in configs.of(release):
                with self.subTest(f"{release.name} {config.name}"), open(config / "printed.yaml") as printed:
                    self.assertEqual(printed.readline(), configs.first_line(config),
                                     f"run `make release-record COMMIT={release.name}`")

    def test_they_are_accepted_and_give_each_option_the_same_value(self):
        for release in releases():
            for config in configs.of(release):
                with self.subTest(f"{release.name} {config.name}"):
                    # 0.4.0 has printed a masked boolean without quotes, which is not YAML.
                    old = values(configs.load((config / "printed.yaml").read_text().replace(
                        ": ********\n", ': "********"\n')))
                    new = values(configs.load(configs.printed(present(), config)))
                    self.assertEqual([f"{option}: was {value}, is {new.get(option)}" for option, value in old.items()
                                      if new.get(option) != value and not is_excused(release, config, option)], [])
