# SPDX-License-Identifier: MIT
"""The manual and the SQL have the reasons for parking of src/ipc/reasons.h, from which inboxctl takes them."""
import re
import unittest

from pages import ROOT

REASONS = set(re.findall(r'X\(PARK_\w+, "(\w+)"', (ROOT / "src/ipc/reasons.h").read_text()))
IN_SQL = r"\b(?:p_|\w\.)?reason (?::=|=|<>|(?:NOT )?IN) *(\('[^)]*\)|'\w+')|stop_parked\([^;']*'\w+', ('\w+')"


class Reasons(unittest.TestCase):
    def test_the_manual_explains_each(self):
        table = (ROOT / "docs/inboxd-trouble.7.md").read_text().partition("| reason | meaning")[2].split("\n\n")[0]
        self.assertEqual(set(re.findall(r"`(\w+)`", "".join(re.findall(r"(?m)^\|[^|]*", table)))), REASONS)

    def test_the_sql_knows_no_other(self):
        text = "".join(path.read_text() for path in [*ROOT.glob("sql/functions/*/*.sql"), ROOT / "sql/views.sql"])
        found = {name for match in re.findall(IN_SQL, text) for name in re.findall(r"'(\w+)'", "".join(match))}
        self.assertLessEqual({"recovered", "mismatch", "sent_again"}, found)
        self.assertEqual(found - REASONS, set())
