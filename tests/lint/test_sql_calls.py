#!/usr/bin/env python3
# SPDX-License-Identifier: MIT
"""`make check-lint`: tests/lint/sql_calls.py on small trees."""
import unittest

from sql_calls import findings, lacking_grants


def function(name, body=""):
    return f"CREATE OR REPLACE FUNCTION @schema@.{name}() RETURNS void AS $$ {body} $$;\n"


def kinds(files, programs=None):
    return [found.split(":")[0] for found in findings({f"functions/{name}": text for name, text in files.items()},
                                                      programs or {})]


class SqlCalls(unittest.TestCase):
    def test_calls_downwards_pass(self):
        self.assertEqual(kinds({"base/a.sql": function("a"), "commands/b.sql": function("b", "@schema@.a()")}), [])

    def test_a_call_upwards_is_found(self):
        self.assertEqual(kinds({"base/a.sql": function("a", "@schema@.b()"), "commands/b.sql": function("b")}),
                         ["upwards"])

    def test_a_circle_within_a_folder_is_found(self):
        self.assertEqual(kinds({"base/a.sql": function("a", "@schema@.b()"),
                                "base/b.sql": function("b", "@schema@.a()")}), ["circle"])

    def test_a_table_with_the_name_of_a_function_is_no_call(self):
        self.assertEqual(kinds({"base/a.sql": function("a", "INSERT INTO @schema@.b (x)"),
                                "commands/b.sql": function("b")}), [])

    def test_a_folder_without_a_layer_is_found(self):
        self.assertEqual(kinds({"new/a.sql": function("a")}), ["unlisted"])

    def test_only_the_owner_writes(self):
        for statement in "UPDATE @schema@.parked x", "insert into\n @schema@.parked (", "DELETE FROM ONLY @.parked":
            with self.subTest(statement):
                self.assertEqual(kinds({"parked/owner.sql": statement}), [])
                self.assertEqual(kinds({"commands/a.sql": statement}), ["writer"])
                self.assertEqual(kinds({}, {"src/a.c": statement}), ["writer"])
        self.assertEqual(kinds({"commands/a.sql": "DELETE FROM @schema@.parked_chunk"}), [])

    def test_only_transitions_compose_a_row(self):
        for call in "@schema@.settle_parked(r)", "@schema@.amend_parked(r)":
            with self.subTest(call):
                self.assertEqual(kinds({"parked/transitions.sql": function("a", call)}), [])
                self.assertEqual(kinds({"scheduling/a.sql": function("readmit", call) + function("a")}), [])
                self.assertEqual(kinds({"scheduling/a.sql": function("readmit") + function("a", call)}), ["composer"])

    def test_a_role_needs_the_functions_that_run_with_its_rights(self):
        for rights, granted, found in (("", "@schema@.a", ["grant: role lacks b, which a calls"]),
                                       ("", "@schema@.a, @schema@.b", []),
                                       ("", "@schema@.b", []),
                                       ("SECURITY DEFINER", "@schema@.a", [])):
            with self.subTest(rights=rights, granted=granted):
                files = {"a.sql": function("a", f"{rights} @schema@.b()") + function("b")}
                self.assertEqual(list(lacking_grants(files, "role", f"GRANT EXECUTE ON FUNCTION {granted};")), found)


if __name__ == "__main__":
    unittest.main()
