# SPDX-License-Identifier: MIT
"""The Makefile of a new project sees a change of any source."""
import tempfile
import unittest
from pathlib import Path

from author import BUILD_S, SOURCES, environment
from harness import present, run


class Stale(unittest.TestCase):
    def make(self, *arguments, status=0):
        return run(["make", "-C", self.project, *arguments], status, env=environment(), timeout=BUILD_S).stdout

    def check(self, language, main, name, text):
        """The main source needs a further file, whose text has a place for a mark."""
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.project = root / "shop"
        run([present().inboxctl, "init", language, self.project])
        for package in self.project.glob("Cargo.toml"):  # It would take long to compile serde.
            package.write_text(package.read_text().replace('default = ["serde"]', ""))
        (self.project / SOURCES[language][1].format("shop")).write_text(main)
        (self.project / name).parent.mkdir(parents=True)
        for mark in "first mark", "second mark":
            (self.project / name).write_text(text % mark)
            self.make("install", f"DESTDIR={root}", "HANDLER=staging")
            self.assertTrue(mark.encode() in (root / "staging.so").read_bytes(), mark)

    def test_a_header(self):
        for language in "c", "c++":
            self.check(language, '#include "a/deep.h"', "a/deep.h", '__attribute__((used)) char mark[] = "%s";')

    def test_a_module_of_rust(self):
        self.check("rust", "pub mod a { pub mod deep; }", "src/a/deep.rs",
                   '#[no_mangle] pub extern "C" fn mark() -> *const u8 { "%s".as_ptr() }')

    def test_a_package_of_go_and_its_tests(self):
        self.check("go", 'package main\nimport _ "example.invalid/plugin/a/deep"\nfunc main() {}', "a/deep/deep.go",
                   'package deep\nfunc init() { println("%s") }')
        (self.project / "a/deep/deep_test.go").write_text(
            'package deep\nimport "testing"\nfunc TestIt(t *testing.T) { t.Fatal("is run") }')
        self.assertIn("is run", self.make("unit", status=2))
