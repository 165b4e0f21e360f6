# SPDX-License-Identifier: MIT
"""In an empty build directory, `make demo` shows one line of progress, and all that the compiler says."""
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from pages import ROOT

# This compiler writes empty files, and warns about one of them.  It cannot link the daemon, so the demo never starts.
COMPILER = """#!/bin/sh
case " $* " in *" -o "*) ;; *) exec cc "$@" ;; esac
while [ "$1" != -o ]; do shift; done
case $2 in
*/inboxd) echo "ld: error: as planned" >&2 && exit 1 ;;
*/obj/src/main.o) echo "main.c:1: warning: as planned" >&2 ;;
esac
: >"$2"
"""


class Progress(unittest.TestCase):
    def make_demo(self, *variables):
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        compiler = directory / "compiler"
        compiler.write_text(COMPILER)
        compiler.chmod(0o755)
        inherited = {name: value for name, value in os.environ.items()
                     if not name.startswith(("MAKE", "MFLAGS")) and name != "V"}
        done = subprocess.run(["make", "--keep-going", "demo", f"B={directory}", f"CC={compiler}", "AR=true",
                               *variables], cwd=ROOT, env=inherited, text=True, capture_output=True)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("main.c:1: warning: as planned", done.stderr.splitlines())
        self.assertIn("ld: error: as planned", done.stderr.splitlines())
        return done.stdout

    def test_the_build_is_one_line_that_only_messages_interrupt(self):
        said = self.make_demo()
        self.assertRegex(said, r"\A(compiling inboxd:( \d+%)*\n){1,4}\Z")
        self.assertEqual([f"{10 * tenth}%" for tenth in range(1, 11)], [word for word in said.split() if "%" in word])

    def test_v_shows_each_command(self):
        said = self.make_demo("V=1")
        self.assertNotIn("compiling inboxd", said)
        self.assertGreater(said.count(" -c -o "), 100)
