# SPDX-License-Identifier: MIT
"""`make compile_commands.json` gives an editor commands that work."""
import json
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class CompileCommands(unittest.TestCase):
    def test_the_programs_sources_are_listed_and_their_commands_compile(self):
        with tempfile.TemporaryDirectory() as directory:
            file = Path(directory, "commands.json")
            subprocess.run(["make", "-s", "compile_commands.json", f"COMPILE_COMMANDS={file}"], cwd=ROOT, check=True)
            entries = {entry["file"]: entry for entry in json.loads(file.read_text())}
        sources = {str(path.relative_to(ROOT)) for path in ROOT.glob("src/**/*.c") if "bindings" not in path.parts}
        self.assertEqual(sources - entries.keys(), set())
        # These need the installed places, a generated header, libcurl and the harness.
        for source in "src/main.c", "src/db/migrations.c", "src/handlers/http/http.c", "tests/unit/unit.c":
            entry = entries[source]
            subprocess.run([*entry["arguments"], "-fsyntax-only"], cwd=entry["directory"], check=True)
