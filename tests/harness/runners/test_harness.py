# SPDX-License-Identifier: MIT
"""Tests the harness of the tests in Python."""
import re
import unittest

from harness import ROOT, Site, administer, console


class Harness(unittest.TestCase):
    def test_the_example_of_the_manual_runs_and_leaves_nothing(self):
        names = {}
        exec(re.search(r"(?s)```python\n(.*?)```", (ROOT / "docs/testing.md").read_text())[1], names)
        example = names["Orders"]("test_a_copy_has_no_effect")
        result = example.run()
        self.assertEqual(result.errors + result.failures, [])
        site = example.site
        self.assertEqual([process.poll() for process in site.processes], [-9])
        self.assertEqual(administer("SELECT FROM pg_roles WHERE rolname = %s", site.name), [])
        self.assertNotIn(site.name, console("rabbit_vhost:list_names()"))

    def test_a_wrong_configuration_shows_in_a_reload_and_in_a_wait(self):
        site = self.enterContext(Site("Wrong-file"))
        site.configure({"database": {"outbox": True}})
        daemon = site.start()
        daemon.wait_for(lambda: daemon.pids("publisher"))
        site.configure({"colour": "red"})
        self.assertFalse(daemon.reload())
        with self.assertRaisesRegex(AssertionError, "(?s)inboxd ended with 78 before its work.*colour"):
            site.start().wait_for(lambda: False, "its work")
