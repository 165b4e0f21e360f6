# SPDX-License-Identifier: MIT
"""Each deliberate break has its upgrade step in the changelog."""
import re
import tempfile
import unittest
from pathlib import Path

import breaks
from harness import ROOT
from release import extract, last


class Breaks(unittest.TestCase):
    def test_each_has_a_step_that_the_changelog_gives_for_the_next_release(self):
        version = re.search(r'INBOXD_VERSION "(.*)"', (ROOT / "src/base/version.h").read_text())[1]
        section = (ROOT / "CHANGELOG.md").read_text().partition(f"\n## {version}\n")[2].partition("\n## ")[0]
        for (kind, step), *lines in breaks.paragraphs():
            with self.subTest(step):
                self.assertEqual(kind, "step", f"a paragraph of {breaks.FILE} must begin with its step")
                self.assertLessEqual({kind for kind, _ in lines}, {"name", "default", "edit"})
                self.assertTrue(step in " ".join(section.split()), f"CHANGELOG.md lacks this text for {version}")

    def test_each_edit_changes_a_file(self):
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        extract(last().name, directory)
        breaks.copy_recording(directory)
        self.assertEqual(set(breaks.edits()) - breaks.apply_edits(directory), set())
