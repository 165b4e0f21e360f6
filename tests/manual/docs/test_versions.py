# SPDX-License-Identifier: MIT
"""The manual names the least version of each library, and `make` says which one is too old."""
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from pages import ROOT

ROWS = re.findall(r"^\| [^|]+ \| ([\d.]+) \| (`.*`) \|", (ROOT / "docs/install.md").read_text(), re.M)
LEAST = {package: version for version, packages in ROWS for package in re.findall("`(.*?)`", packages)}


def look_for_libraries(versions, *variables):
    """Returns what `make` says on a host with these libraries."""
    with tempfile.TemporaryDirectory() as directory:
        for package, version in versions.items():
            Path(directory, f"{package}.pc").write_text(f"Name: {package}\nDescription:\nVersion: {version}\n")
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("MAKE", "MFLAGS"))}
        done = subprocess.run(["make", "-s", "-C", ROOT, f"B={directory}", f"{directory}/.libraries", *variables],
                              env=inherited | {"PKG_CONFIG_LIBDIR": directory, "PKG_CONFIG_PATH": ""},
                              text=True, capture_output=True)
    return done.stderr if done.returncode != 0 else ""


class Versions(unittest.TestCase):
    def test_those_of_the_manual_are_enough(self):
        self.assertEqual(look_for_libraries(LEAST), "")

    def test_make_names_each_library_that_is_older_or_missing(self):
        older = {package: re.sub(r"[1-9]\d*(?=(\.0)?$)", lambda last: str(int(last[0]) - 1), version)
                 for package, version in LEAST.items()}
        too_old, missing = look_for_libraries(older), look_for_libraries({})
        for package, version in LEAST.items():
            self.assertIn(f"{package} {older[package]} is too old: inboxd needs {version} or newer", too_old)
            self.assertIn(f"{package} is missing: inboxd needs {version} or newer", missing)
        self.assertEqual(look_for_libraries(LEAST | {"libpq": "13.20"}).count("inboxd needs"), 1)

    def test_make_names_an_old_or_missing_compiler(self):
        for compiler in "cc -U__GNUC__ -D__GNUC__=15 -U__clang_major__", "no-such-cc":
            self.assertIn(f"{compiler} is too old or missing: inboxd needs GCC 16",
                          look_for_libraries(LEAST, f"CC={compiler}"))

    def test_make_names_an_old_c_library(self):
        with tempfile.TemporaryDirectory() as directory:
            Path(directory, "features.h").write_text("#define __GLIBC__ 2\n#define __GLIBC_MINOR__ 28\n")
            said = look_for_libraries(LEAST, f"CPPFLAGS=-I{directory}")
        self.assertIn("glibc 2.28 is too old: inboxd needs 2.34", said)
