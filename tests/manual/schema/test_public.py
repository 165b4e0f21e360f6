# SPDX-License-Identifier: MIT
"""The reference page, the comments in the catalog and last_release.sql agree on who may call a function."""
import collections
import re
import sys
import unittest

import tables
from harness import ROOT, present

sys.path.append(str(ROOT / "tests/released"))
import names_sql  # noqa: E402

PAGE = (ROOT / "docs/sql-reference.md").read_text()
OBJECTS = """
    SELECT proname, obj_description(oid, 'pg_proc'), pg_get_functiondef(oid), proargnames[:pronargs], pronargdefaults,
      prorettype = 'trigger'::regtype AND EXISTS (SELECT FROM pg_trigger WHERE tgfoid = p.oid)
    FROM pg_proc p WHERE pronamespace = 'messaging'::regnamespace
    UNION ALL SELECT relname, obj_description(oid, 'pg_class'), pg_get_viewdef(oid), NULL, NULL, false
    FROM pg_class WHERE relnamespace = 'messaging'::regnamespace AND relkind = 'v'"""
Object = collections.namedtuple("Object", "name comment source parameters n_defaults is_trigger")


class Public(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.site = self.enterContext(tables.migrated_site())
        self.site.sql("RESET search_path")  # PostgreSQL then prints each name with its schema
        self.objects = [Object(*row) for row in self.site.sql(OBJECTS)]
        self.names = {each.name for each in self.objects}
        self.public = {each.name for each in self.objects if not (each.comment or "").startswith("internal")}
        self.in_tables = set(re.findall(r"(?m)^\| `(\w+)", PAGE))

    def unused_besides(self, names):
        """Returns what neither today's programs and triggers nor these functions use."""
        names = names | names_sql.called_by_programs(ROOT) | {each.name for each in self.objects if each.is_trigger}
        reached = set()
        while new := names & self.names - reached:
            reached |= new
            names = {name for each in self.objects if each.name in new
                     for name in re.findall(r'\bmessaging"?\.(\w+)', re.sub(r"--.*", "", each.source))}
        return self.names - reached

    def test_each_function_and_view_has_a_comment(self):
        self.assertEqual([each.name for each in self.objects if not each.comment], [])
        self.assertGreater(len(self.names - self.public), 50)

    def test_the_page_lists_exactly_the_public_names(self):
        own = set(re.findall(r"`(\w+)`", PAGE.partition("## For inboxd's own programs")[2]))
        self.assertEqual(self.in_tables | own, self.public)
        self.assertEqual({each.name for each in self.objects if (each.comment or "").startswith("for inboxd's")}, own)

    def test_the_page_has_the_parameters_of_each_function(self):
        for each in self.objects:
            if each.name in self.in_tables and each.n_defaults is not None:
                parameters = each.parameters or []
                n_required = len(parameters) - each.n_defaults
                shown = parameters[:n_required] + [f"[{name}]" for name in parameters[n_required:]]
                self.assertTrue(f"| `{each.name}({', '.join(shown)})` |" in PAGE, (each.name, shown))

    def test_public_is_what_a_manual_names_or_a_grant_gives(self):
        options = [f"flag inboxctl migrate --grant-{part} ARGUMENT" for part in ("read", "operator", "client")]
        lines = names_sql.collect(present(), options)
        self.assertEqual({names_sql.subject(line) for line in lines if not line.startswith("internal ")}, self.public)
        for heading, part in ("applications", "client"), ("operators", "operator"), ("readers", "read"):
            listed = re.findall(r"(?m)^\| `(\w+)", re.search(rf"(?s)## For {heading}(.*?)##", PAGE)[1])
            granted = {names_sql.subject(line) for line in lines if line.startswith(f"grant {part} ")}
            self.assertEqual(set(listed) - granted, set(), heading)

    def test_only_the_functions_for_the_last_release_are_unused(self):
        text = "".join(file.read_text() for file in ROOT.glob("sql/functions/*/last_release.sql"))
        old = set(re.findall(r"CREATE OR REPLACE FUNCTION @schema@\.(\w+)", text))
        self.assertEqual(self.unused_besides(self.in_tables), old)

    def test_a_function_of_a_user_gets_no_comment(self):
        for signature in "messaging.mine()", "messaging.error_pattern(integer)":
            self.site.sql(f"CREATE FUNCTION {signature} RETURNS integer LANGUAGE sql RETURN 1")
            self.site.ctl("migrate", "--conninfo", self.site.conninfo())
            self.assertIsNone(self.site.value("SELECT obj_description(%s::regprocedure, 'pg_proc')", signature))
